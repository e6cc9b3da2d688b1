//! An application in a pod that pays at a fixed rate, and measures how long each payment waits.
//!
//! A wait begins when the application first tries to send the request, and ends when the miner shows the recipient's UTXO.

use std::{
    cell::Cell,
    collections::{BTreeMap, BTreeSet},
    fmt,
    time::{Duration, Instant},
};

use anyhow::{Result, ensure};
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde_json::{Value, json};
use tokio::{task::JoinSet, time::sleep};

use super::site::{CONTROL_PLANE, Site};
use crate::{process, progress::Progress, wait::until};

const EVERY: Duration = Duration::from_secs(5);
/// By then the members must also have told the application that the payment is settled.
const SETTLED_WITHIN: Duration = Duration::from_secs(180);

pub struct Client<'a> {
    site: &'a Site<'a>,
    recipient: String,
    /// The number of the last payment.
    last: Cell<u64>,
}

/// What some payments have waited.
#[derive(Clone, Copy, Default)]
pub struct Waits {
    payments: u64,
    longest: Duration,
}

/// The error for a payment that has waited too long.
#[derive(Debug)]
pub struct Late {
    number: u64,
    limit: Duration,
    /// The last error of `igra pay`.
    complaint: String,
}

impl<'a> Client<'a> {
    /// Connects the application as the manual does, and makes a first payment. Its pod runs on the machine that stays.
    pub async fn start(site: &'a Site<'a>, progress: &Progress) -> Result<Self> {
        let (shell, group, namespace) = (&site.shell, site.shell.group, site.client_namespace());
        let create = format!("igra access create shop --role submit,read --group {group} --out shop.json");
        let entry: Value = serde_yaml::from_str(&shell.run(&create).await?)?;
        let recipient = crate::recipient::new_address();
        shell.edit("git/policy.yaml", |spec| {
            spec["destinations"] = json!({"allow": [recipient, shell.stage.recipient]});
            spec["approvers"] = json!([spec["approvers"][0], entry[0]]);
            spec["sources"][0]["api"]["approvers"] = json!(["desk", "shop"]);
        })?;
        let pod = json!({"spec": {
            "nodeSelector": {CONTROL_PLANE: ""},
            "tolerations": [{"key": CONTROL_PLANE, "operator": "Exists"}],
            "terminationGracePeriodSeconds": 0,
            "volumes": [{"name": "igra", "secret": {"secretName": "igra"}}],
            "containers": [{
                "name": "shop",
                "image": shell.stage.environment.signer_image,
                "imagePullPolicy": "Never",
                "command": ["sleep", "infinity"],
                "volumeMounts": [{"name": "igra", "mountPath": "/igra"}],
            }],
        }});
        shell
            .run(&format!(
                "kubectl apply -k git
                 kubectl create namespace {namespace}; kubectl label namespace {namespace} igra.dev/client-of={group}
                 kubectl create secret generic igra -n {namespace} --from-file shop.json
                 kubectl wait serviceaccount default -n {namespace} --for=create
                 kubectl run shop -n {namespace} --image unused --overrides '{pod}'
                 kubectl wait pod shop -n {namespace} --for=condition=Ready --timeout 2m
                 kubectl wait grouppolicy {group} -n {group} --for=condition=Programmed --timeout 3m"
            ))
            .await?;
        let client = Self { site, recipient, last: Cell::new(0) };
        until("the first payment", 180, async || {
            Ok(client.send(0).await.1.map_err(|error| format!("{error:#}")))
        })
        .await?;
        progress.say("the application has made its first payment");
        Ok(client)
    }

    /// Pays until the work is done, and waits until each payment is settled. Fails at once with [`Late`] if one waits longer than
    /// `limit`.
    pub async fn pay_during(&self, limit: Duration, work: impl Future<Output = Result<()>>) -> Result<Waits> {
        let is_over = Cell::new(false);
        let work = async {
            work.await?;
            is_over.set(true);
            anyhow::Ok(())
        };
        let (waits, ()) = tokio::try_join!(self.pay_until(&is_over, limit), work)?;
        Ok(waits)
    }

    async fn pay_until(&self, is_over: &Cell<bool>, limit: Duration) -> Result<Waits> {
        let (mut unpaid, mut unsettled) = (BTreeMap::<u64, Instant>::new(), BTreeMap::<u64, Instant>::new());
        let (mut sending, mut complaint) = (JoinSet::new(), String::from("none"));
        let (mut waits, mut due) = (Waits::default(), Instant::now());
        while !is_over.get() || !unpaid.is_empty() || !unsettled.is_empty() {
            if !is_over.get() && Instant::now() >= due {
                let (number, now) = (self.last.get() + 1, Instant::now());
                self.last.set(number);
                unpaid.insert(number, now);
                unsettled.insert(number, now);
                sending.spawn(self.send(number));
                due = now + EVERY;
            }
            while let Some(sent) = sending.try_join_next() {
                let (number, sent) = sent?;
                if let Err(error) = sent {
                    complaint = format!("{error:#}");
                    sending.spawn(self.send(number));
                } else {
                    unsettled.remove(&number);
                }
            }
            if let Some((&number, _)) = unpaid.iter().find(|(_, since)| since.elapsed() > limit) {
                return Err(Late { number, limit, complaint }.into());
            }
            for (number, since) in &unsettled {
                ensure!(
                    since.elapsed() < SETTLED_WITHIN,
                    "pay-{number} is not reported as settled: {complaint}"
                );
            }
            let paid = self.paid_amounts().await?;
            for (_, since) in unpaid.extract_if(.., |number, _| paid.contains(&amount_of(*number).0)) {
                waits = waits.and(Waits { payments: 1, longest: since.elapsed() });
            }
            sleep(Duration::from_millis(500)).await;
        }
        let (paid, requested) = (self.paid_amounts().await?.len() as u64, self.last.get() + 1);
        ensure!(paid == requested, "the recipient has {paid} of {requested} payments");
        Ok(waits)
    }

    /// Succeeds when the payment is settled. An application repeats a request until then.
    fn send(&self, number: u64) -> impl Future<Output = (u64, Result<()>)> + use<> {
        let (namespace, id) = (self.site.client_namespace(), format!("pay-{number}"));
        let mut pay =
            self.site.shell.stage.kubectl.command(&["exec", "shop", "--namespace", &namespace, "--"]);
        pay.args(["igra", "pay", "--connection", "/igra/shop.json", "--id", &id, "--timeout", "30s"]);
        pay.arg(&self.recipient).arg(amount_of(number).to_kas());
        async move {
            let sent = process::output(&mut pay).await.map(drop);
            if sent.is_err() {
                sleep(Duration::from_secs(2)).await;
            }
            (number, sent)
        }
    }

    async fn paid_amounts(&self) -> Result<BTreeSet<u64>> {
        let coins = self.site.network.miner.coins(&self.recipient).await?;
        let amounts = BTreeSet::from_iter(coins.iter().map(|(_, sompi)| *sompi));
        ensure!(amounts.len() == coins.len(), "a request was paid twice: {coins:?}");
        Ok(amounts)
    }
}

impl Waits {
    pub fn and(self, other: Self) -> Self {
        Self { payments: self.payments + other.payments, longest: self.longest.max(other.longest) }
    }
}

impl fmt::Display for Waits {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(to, "{} payments, the longest wait {:.1} s", self.payments, self.longest.as_secs_f64())
    }
}

impl fmt::Display for Late {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self { number, complaint, .. }, seconds) = (self, self.limit.as_secs());
        write!(
            to,
            "pay-{number} has waited for more than {seconds} s; the application's last error: {complaint}"
        )
    }
}

impl std::error::Error for Late {}

/// No two requests have the same amount, so the chain shows which were paid.
fn amount_of(number: u64) -> Sompi {
    Sompi(SOMPI_PER_KAS + number * 10_000)
}
