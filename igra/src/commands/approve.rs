//! `igra approve`: adds a signature to a request that somebody else has begun, or approves a held payment.

use std::{
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, anyhow, ensure};
use clap::Args;
use hex::FromHex;
use igra_crds::PaymentRequest;
use igra_events::{ApprovalJson, Request, RequestJson};
use igra_group::{Approver, PublicKey};
use igra_tx::EventKey;
use k8s_openapi::jiff::Timestamp;

use crate::{
    approvals::{Contact, GroupFile},
    keys::personal,
    payments::{
        Payer, PayerFlags,
        consent::Consent,
        follow::{self, send},
        known_ids, lists, manifest,
        originals::check_originals,
        transaction_of,
    },
    policy::group_file,
    terminal::{Output, Progress, confirm, in_words},
};

pub const EXAMPLES: &str = "Examples:
  igra approve invoice-42.json
  igra approve invoice-43.yaml
  igra approve invoice-42.json --key anna.key
  igra approve invoice-17
  igra approve --file payouts.csv
  igra approve invoice-17 --url https://alpha.example.org --config group.yaml --access anna

`igra pay` writes a request file if the policy requires several approvers. With --key, the command only signs the file,
which needs no cluster and no token. `igra show held` lists the payments that are waiting for approval.
The command shows the payment and asks for confirmation before it signs.

An id that ends in -replaced is refused while the group has its original in another state than void, and needs the same
confirmations as in `igra pay --replaces`. With --key, the command contacts no member and checks neither.";

const NAME: &str = "With --file: the list's name. With --key and a request: your name in the policy, which the next \
                    `igra approve` with access to the policy otherwise fills in";

#[derive(Args, Debug)]
#[command(mut_arg("name", |name| name.help(NAME)), mut_arg("check", |check| check.requires("file").conflicts_with_all(["request", "event"])))]
pub struct Approve {
    /// The id or event key of a held payment, or the payment request to sign: a JSON file or a PaymentRequest manifest
    #[arg(value_name = "PAYMENT|FILE", required_unless_present_any = ["event", "file"])]
    request: Option<PathBuf>,
    /// Approve the held payment with this event key, which is never taken for an id; can be repeated
    #[arg(long, value_name = "KEY", conflicts_with_all = ["request", "source", "policy", "name"])]
    event: Vec<EventKey>,
    /// Approve the held payments that match your own copy of this list
    #[arg(long, value_name = "FILE", conflicts_with_all = ["request", "event"])]
    file: Option<PathBuf>,
    #[command(flatten)]
    group_file: GroupFile,
    #[command(flatten)]
    consent: Consent,
    /// How long to wait until the payment is settled; 0s does not wait
    #[arg(long, value_name = "TIME", default_value = "10m")]
    timeout: humantime::Duration,
    #[command(flatten)]
    from: PayerFlags,
    #[command(flatten)]
    list: lists::Options,
}

impl Approve {
    pub async fn run(mut self) -> Result<()> {
        if let Some(list) = self.file.take() {
            return self.approve_list(&list).await;
        }
        ensure!(
            self.list.format.name.is_none() || self.from.key_file.key.is_some(),
            "--name needs --key or --file"
        );
        let file = match self.request.take() {
            Some(file) if is_file(&file) => file,
            payment => return self.approve_held(payment.as_deref()).await,
        };
        let place = || file.display().to_string();
        let content = igra_config::limits::read(&file).with_context(|| {
            format!("could not read {} (for a held payment with this id, pass its event key)", place())
        })?;
        let text =
            igra_config::text::unicode(&content).ok_or(igra_config::text::NotUnicode).with_context(place)?;
        let is_resource =
            serde_yaml::from_str(&text).is_ok_and(|yaml: serde_yaml::Value| yaml["kind"].is_string());
        let resource: Option<PaymentRequest> =
            is_resource.then(|| serde_yaml::from_str(&text)).transpose().with_context(place)?;
        let json = match &resource {
            Some(resource) => manifest::request(resource)?,
            None => RequestJson::parse(&content).with_context(place)?,
        };
        let mut asked = RequestFile { file, resource, json };
        if let Some(key) = &self.from.key_file.key {
            return self.sign_alone(&mut asked, key);
        }
        asked.resource.iter().for_each(|resource| self.from.default_to(&resource.spec));
        self.from.check_has_policy("verifying the other signatures")?;
        let payer = self.from.open().await;
        let mut payer =
            payer.map_err(|error| anyhow!("{}\nTo sign without a cluster, use --key.", in_words(&error)))?;
        self.sign(&mut asked, &mut payer).await?;
        let (signed, needed, file) = (asked.json.approvals.len(), payer.source.needed, asked.file.display());
        match &asked.resource {
            _ if signed < needed => {
                println!("{signed} of {needed} approvers have signed. Send {file} to the next approver.")
            }
            Some(_) => println!("The request has enough signatures. To pay it: kubectl apply -f {file}"),
            None => self.pay(&asked.json, &mut payer).await?,
        }
        Ok(())
    }

    async fn approve_list(&mut self, list: &Path) -> Result<()> {
        if lists::signatures_of(list).exists() {
            self.from.check_has_policy("verifying the other signatures")?;
            let (payer, timeout) = (self.from.open().await?, Some(self.timeout.into()));
            return lists::pay(
                (payer, &self.from.target),
                (list, &self.list),
                &mut self.consent,
                timeout,
                Output::Text,
            )
            .await;
        }
        let mut contact = Contact::open(&self.from.target, &self.group_file).await?;
        let review = contact.review((list, &self.list.format), self.from.source.as_deref()).await?;
        if self.list.check {
            ensure!(review.show() == 0, "the list differs from the group's requests");
            return Ok(());
        }
        contact.approve_list(&review, &self.from.key_file, self.list.yes).await
    }

    /// Signs with nothing but the key.
    fn sign_alone(&self, asked: &mut RequestFile, key: &Path) -> Result<()> {
        ensure!(
            !self.from.target.urls.are_given(),
            "with --key, the command only signs the file: omit --url, or use --access instead of --key"
        );
        let known = self.group_file.config.as_deref().map(group_file::read).transpose()?;
        let known = known.map(|(group, _)| (group.network(), group.id()));
        let (network, group) = match &asked.resource {
            None => asked.json.signed_for()?,
            Some(_) => known.filter(|_| self.list.format.name.is_some()).context(
                "a PaymentRequest does not identify its wallet: pass the SignerGroup with --config, and \
                 your name with --name",
            )?,
        };
        ensure!(
            known.is_none_or(|known| known == (network, group)),
            "this request is for a different group than the one in --config"
        );
        let request = asked.json.request()?;
        request.check(network)?;
        self.ask(&request, &format!("the group {group} on {network}"), None)?;
        let key = personal::read(key, self.from.key_file.scheme.into())?;
        let approver = self.list.format.name.clone().unwrap_or_else(|| key.public_key());
        let (hash, scheme) = (request.hash(network, group), key.scheme());
        let mine = PublicKey::of(&Approver { name: String::new(), scheme, public_key: key.public_key() });
        let is_mine = |other: &ApprovalJson| {
            mine.as_ref()
                .zip(FromHex::from_hex(&other.signature).ok())
                .is_some_and(|(key, it)| key.verifies(&hash, &it))
        };
        asked.json.approvals.retain(|other| !is_mine(other));
        ensure!(
            asked.json.approvals.iter().all(|other| other.approver != approver),
            "another key has signed as {approver}: check your --key and --name, or omit --name"
        );
        asked.json.approvals.push(ApprovalJson { approver, signature: hex::encode(key.sign(&hash)) });
        asked.save()?;
        println!(
            "Signed. Send {0} to the next approver, or to the requester, who runs: igra approve {0}",
            asked.file.display()
        );
        Ok(())
    }

    async fn approve_held(&mut self, payment: Option<&Path>) -> Result<()> {
        let mut contact = Contact::open(&self.from.target, &self.group_file).await?;
        if let Some(payment) = payment.map(Path::to_string_lossy) {
            let event = contact.event_of(&payment, self.from.source.as_deref()).await;
            self.event
                .push(event.with_context(|| format!("{payment} is no file, so it was taken for a payment"))?);
        }
        for event in &self.event {
            contact.approve(*event, &self.from.key_file, self.list.yes).await?;
        }
        Ok(())
    }

    async fn sign(&mut self, asked: &mut RequestFile, payer: &mut Payer) -> Result<()> {
        let (request, group) = (asked.json.request()?, payer.group.clone());
        if let Some(PaymentRequest { metadata, spec, .. }) = &asked.resource {
            let namespace =
                payer.namespace.as_ref().context("a PaymentRequest needs Kubernetes: omit --url")?;
            let is_same = spec.group_ref.name == group
                && metadata.namespace.as_ref().is_none_or(|its| its == namespace);
            ensure!(is_same, "this request is not for the group {group} in namespace {namespace}");
        } else {
            let is_same = asked.json.signed_for()? == (payer.wallet.network, payer.wallet.group);
            ensure!(is_same, "this request is not for the group {group}");
            known_ids::ask_all(payer, &request.source, &request.id).await?;
        }
        ensure!(
            request.source == payer.source.name,
            "this request belongs to the source {:?}: select that source with --source",
            request.source
        );
        request.check(payer.wallet.network)?;
        if let Some(refusal) = payer.rules.refusal(&request.recipient, request.amount) {
            anyhow::bail!(refusal);
        }
        check_originals(payer, &request.id, &mut self.consent).await?;
        self.ask(&request, &group, payer.rules.policy.destinations.name_of(&request.recipient))?;
        for name in payer.source.name_signatures(&payer.rules, payer.wallet, &mut asked.json)? {
            Progress::new().warn(format!(
                "the signature of {name:?} was removed: it is not a valid signature by any approver \
                 of this source"
            ));
        }
        payer.source.add_signature(payer.wallet, &mut asked.json)?;
        asked.save()
    }

    /// Shows the payment, and fails unless the person agrees.
    fn ask(&self, request: &Request, from: &str, name: Option<&str>) -> Result<()> {
        eprintln!("{} from {from} to {}", request.amount, follow::named(&request.recipient, name));
        eprintln!("source {}, id {:?}, memo {:?}", request.source, request.id, request.memo);
        if let Some(deadline) = request.deadline {
            let deadline = Timestamp::from_second(deadline.try_into()?)?;
            ensure!(
                deadline > Timestamp::now(),
                "this request expired at {deadline}: ask the requester for a new one"
            );
            eprintln!("valid until {deadline}");
        }
        confirm::ask("Sign this payment?", self.list.yes)
    }

    async fn pay(&self, json: &RequestJson, payer: &mut Payer) -> Result<()> {
        let (request, progress, timeout) = (json.request()?, Progress::new(), Duration::from(self.timeout));
        let witnesses = payer.witnesses_at_hand().await;
        send(&mut payer.signers, witnesses, json).await?;
        progress.done("sent to the group");
        if !timeout.is_zero() {
            let key = request.event_key(payer.wallet.network);
            let event = follow::until_settled(&mut payer.signers, witnesses, key, timeout, &progress).await?;
            let event = known_ids::confirm(payer, &request, &event).await?;
            println!("settled, transaction {}", transaction_of(&event));
        }
        Ok(())
    }
}

/// An id may have dots and slashes too.
fn is_file(argument: &Path) -> bool {
    argument.exists()
        || argument.extension().is_some_and(|it| ["json", "yaml", "yml"].iter().any(|known| it == *known))
}

struct RequestFile {
    file: PathBuf,
    resource: Option<PaymentRequest>,
    json: RequestJson,
}

impl RequestFile {
    fn save(&mut self) -> Result<()> {
        let text = match &mut self.resource {
            Some(resource) => {
                resource.spec.approvals = manifest::approvals(&self.json);
                serde_yaml::to_string(resource)?
            }
            None => serde_json::to_string_pretty(&self.json)? + "\n",
        };
        fs::write(&self.file, text).with_context(|| format!("could not write {}", self.file.display()))
    }
}
