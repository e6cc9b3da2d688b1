//! The program that pays and follows the feed throughout the lifecycle scenario. It also watches the chain.

use std::{
    cell::{Cell, RefCell},
    collections::BTreeMap,
    fs,
    time::{Duration, SystemTime},
};

use anyhow::{Context, Result, ensure};
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde_json::{Value, json};

use super::{
    INHERITED, LARGE, LARGER, REPLACEMENT,
    bank::{Bank, GROUP, SUCCESSOR},
};
use crate::{api::http_client, recipient, wait::until};

const EVERY: Duration = Duration::from_secs(10);

pub struct Client<'a> {
    bank: &'a Bank<'a>,
    token: String,
    /// The group whose feed it follows.
    group: Cell<&'static str>,
    /// The number of its requests that a member has accepted. The next one is repeated until that happens.
    accepted: Cell<u64>,
    cursors: RefCell<BTreeMap<&'static str, String>>,
    /// The items of both groups' feeds.
    pub feed: RefCell<Vec<Value>>,
    /// When the recipient was first seen to have each amount, in seconds since 1970.
    pub arrivals: RefCell<BTreeMap<u64, u64>>,
}

impl<'a> Client<'a> {
    pub fn new(bank: &'a Bank<'a>) -> Result<Self> {
        let folder = &bank.shell.folder;
        let resource: Value = serde_yaml::from_str(&fs::read_to_string(folder.join("git/policy.yaml"))?)?;
        let source = json!({"name": "desk", "api": {"approvers": ["desk"], "approvals": 1}});
        let policy = json!({"approvers": resource["spec"]["approvers"], "sources": [source], "destinations": {"anyone": true}});
        fs::write(folder.join("client-policy.yaml"), policy.to_string())?;
        let home = crate::fleet::home(&bank.shell.stage.environment, GROUP);
        let access = fs::read_dir(home)?.next().context("the requester has no folder")??.path();
        Ok(Self {
            bank,
            token: fs::read_to_string(access.join("api.token"))?.trim().to_owned(),
            group: Cell::new(GROUP),
            accepted: Cell::new(0),
            cursors: RefCell::default(),
            feed: RefCell::default(),
            arrivals: RefCell::default(),
        })
    }

    /// Returns only if the Kaspa node fails. The group may be unreachable or halted at any time.
    pub async fn run<T>(&self) -> Result<T> {
        loop {
            if self.send(self.accepted.get()).await.is_ok() {
                self.accepted.update(|count| count + 1);
            }
            let _ = self.read_feed(self.group.get()).await;
            // A stranger's transaction.
            self.bank.node.fund(&recipient::new_address(), "1").await?;
            for _ in 0..EVERY.as_secs() {
                for (_, sompi) in self.bank.node.coins(&self.bank.landlord).await? {
                    self.arrivals.borrow_mut().entry(sompi).or_insert_with(now);
                }
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
        }
    }

    /// The id of each accepted request, by its amount in sompi.
    pub fn accepted(&self) -> BTreeMap<u64, String> {
        (0..self.accepted.get()).map(|number| (amount_of(number).0, format!("rent-{number}"))).collect()
    }

    /// Waits until the successor responds at this IP address, which the first group's Service had before the move.
    pub async fn follow_successor(&self, ip: &str) -> Result<()> {
        self.group.set(SUCCESSOR);
        let (shell, token, address) = (&self.bank.shell, &self.token, self.bank.address(SUCCESSOR).await?);
        for condition in ["Ready", "ServicesInherited"] {
            shell
                .run(&format!(
                    "kubectl wait signergroup firm2 -n firm --for=condition={condition} --timeout 3m"
                ))
                .await?;
        }
        let ask = format!(
            "curl -sS --max-time 10 --cacert tls.crt --connect-to ::{ip}: --oauth2-bearer {token} \
             https://127.0.0.1:8080/v1/group 2>&1 || true"
        );
        until("the successor to respond at the old URL", 60, async || {
            let response = shell.run(&ask).await?;
            let group: Value = serde_json::from_str(&response).unwrap_or_default();
            Ok(if group["address"] == address { Ok(()) } else { Err(response) })
        })
        .await
    }

    pub async fn send_everything_again(&self) -> Result<()> {
        // The last one may have been on its way when the client stopped.
        self.accepted.update(|count| count + 1);
        for number in 0..self.accepted.get() {
            self.send(number).await?;
        }
        self.bank.shell.run("kubectl replace --force -f git/stale.yaml -f git/inherited.yaml").await?;
        for request in [LARGE, LARGER, REPLACEMENT] {
            self.bank.user(&self.bank.pay(request, SUCCESSOR)).await?;
        }
        self.bank.cancelled_requests_fail(SUCCESSOR).await?;
        self.bank.request_is(INHERITED.0, "paid").await
    }

    /// Reads both feeds until they have so many payments.
    pub async fn await_payments(&self, count: usize) -> Result<()> {
        until("all payments in the feeds", 180, async || {
            self.read_feed(GROUP).await?;
            self.read_feed(SUCCESSOR).await?;
            let paid = self.feed.borrow().iter().filter(|item| item["kind"] == "paid").count();
            Ok(if paid >= count { Ok(()) } else { Err(format!("{paid} of {count}")) })
        })
        .await
    }

    async fn send(&self, number: u64) -> Result<String> {
        let (to, kas) = (&self.bank.landlord, amount_of(number).to_kas());
        let pay = format!("igra pay {to} {kas} --id rent-{number} --policy client-policy.yaml --timeout 0s");
        self.bank.over_tls(&pay).await
    }

    async fn read_feed(&self, group: &'static str) -> Result<()> {
        let forward = self.bank.forward(group).await?;
        let after = self.cursors.borrow().get(group).map(|cursor| format!("&after={cursor}"));
        // A new group's feed may begin with a gap, but a later gap would lose items.
        let url = format!("{}/v1/feed?limit=2000{}", forward.url(), after.as_deref().unwrap_or("&gaps=true"));
        let page: Value = http_client()?.get(url).bearer_auth(&self.token).send().await?.json().await?;
        let items = page["items"].as_array().with_context(|| format!("the feed of {group} says {page}"))?;
        if items.is_empty() && after.is_none() {
            return Ok(());
        }
        let mut feed = self.feed.borrow_mut();
        ensure!(page["next"].is_string(), "{page}");
        feed.extend(items.iter().cloned());
        self.cursors.borrow_mut().extend(page["next"].as_str().map(|next| (group, next.to_owned())));
        Ok(())
    }
}

/// No two requests have the same amount, so the chain shows which were paid.
fn amount_of(number: u64) -> Sompi {
    Sompi(SOMPI_PER_KAS + (number + 1) * 10_000)
}

pub fn now() -> u64 {
    SystemTime::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_secs())
}
