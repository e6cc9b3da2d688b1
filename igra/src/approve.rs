//! `igra approve`: adds a signature to a request that somebody else has begun.

use std::{fs, path::PathBuf, time::Duration};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_crds::PaymentRequest;
use igra_events::RequestJson;
use k8s_openapi::jiff::Timestamp;

use crate::{
    confirm,
    desk::{Desk, From},
    earlier, follow, manifest,
    pay::send,
    progress::Progress,
};

pub const EXAMPLES: &str = "Examples:
  igra approve invoice-42.json
  igra approve invoice-43.yaml

`igra pay` writes such a file if the policy asks for several approvers. The command shows the payment and asks before it signs.";

#[derive(Args, Debug)]
pub struct Approve {
    /// The request in JSON, or a PaymentRequest
    #[arg(value_name = "FILE")]
    request: PathBuf,
    #[command(flatten)]
    from: From,
    /// Sign without asking first
    #[arg(long)]
    yes: bool,
    /// How long to wait until the payment is settled; 0s does not wait
    #[arg(long, value_name = "TIME", default_value = "10m")]
    timeout: humantime::Duration,
}

impl Approve {
    pub async fn run(self) -> Result<()> {
        let file = self.request.display().to_string();
        let content = fs::read(&self.request).with_context(|| format!("could not read {file}"))?;
        let text = igra_config::text::decode(&content);
        let is_resource =
            serde_yaml::from_str(&text).is_ok_and(|yaml: serde_yaml::Value| yaml["kind"].is_string());
        match is_resource {
            true => self.resource(serde_yaml::from_str(&text).context(file)?).await,
            false => self.plain(RequestJson::parse(&content).context(file)?).await,
        }
    }

    async fn resource(mut self, mut resource: PaymentRequest) -> Result<()> {
        self.from.default_to(&resource.spec);
        let desk = self.from.open().await?;
        let namespace =
            desk.namespace.as_ref().context("a PaymentRequest needs Kubernetes: leave --url out")?;
        let is_same = resource.spec.group_ref.name == desk.group
            && resource.metadata.namespace.as_ref().is_none_or(|its| its == namespace);
        ensure!(is_same, "this is a request to another group than {} in namespace {namespace}", desk.group);
        let mut json = manifest::request(&resource)?;
        self.sign(&desk, &mut json)?;
        resource.spec.approvals = manifest::approvals(&json);
        if self.save(&serde_yaml::to_string(&resource)?, &json, &desk)? {
            println!("It has enough signatures. To pay it: kubectl apply -f {}", self.request.display());
        }
        Ok(())
    }

    async fn plain(self, mut json: RequestJson) -> Result<()> {
        let mut desk = self.from.open().await?;
        let (network, group) = json.signed_for()?;
        ensure!(
            (network, group) == (desk.wallet.network, desk.wallet.group),
            "this is a request to another group than {}",
            desk.group
        );
        let request = json.request()?;
        earlier::find(&mut desk, &request).await?;
        self.sign(&desk, &mut json)?;
        if !self.save(&(serde_json::to_string_pretty(&json)? + "\n"), &json, &desk)? {
            return Ok(());
        }
        let progress = Progress::new();
        send(&mut desk.signers, &json).await?;
        progress.done("sent to the group");
        let timeout: Duration = self.timeout.into();
        if !timeout.is_zero() {
            let event =
                follow::until_settled(&mut desk.signers, request.event_key(network), timeout, &progress)
                    .await?;
            let event = earlier::confirm(&mut desk, &request, event).await?;
            println!("settled, transaction {}", event.transaction.unwrap_or_default());
        }
        Ok(())
    }

    /// Shows the payment, asks, and adds this person's signature.
    fn sign(&self, desk: &Desk, json: &mut RequestJson) -> Result<()> {
        ensure!(
            json.source == desk.source.name,
            "this is a request of the source {:?}: use --source",
            json.source
        );
        let request = json.request()?;
        request.check(desk.wallet.network)?;
        if let Some(refusal) = desk.rules.refusal(&request.recipient, request.amount) {
            anyhow::bail!(refusal);
        }
        eprintln!("{} from {} to {}", request.amount, desk.group, request.recipient);
        eprintln!("source {}, id {:?}, memo {:?}", request.source, request.id, request.memo);
        if let Some(deadline) = request.deadline {
            let deadline = Timestamp::from_second(deadline.try_into()?)?;
            ensure!(deadline > Timestamp::now(), "this request expired at {deadline}: ask for a new one");
            eprintln!("valid until {deadline}");
        }
        confirm::ask("Sign this payment?", self.yes)?;
        desk.source.add_signature(desk.wallet, json)
    }

    /// Writes the file, and returns whether the request has enough signatures.
    fn save(&self, text: &str, json: &RequestJson, desk: &Desk) -> Result<bool> {
        let (file, signed, needed) = (self.request.display(), json.approvals.len(), desk.source.needed);
        fs::write(&self.request, text).with_context(|| format!("could not write {file}"))?;
        if signed < needed {
            println!("{signed} of {needed} approvers have signed. Send {file} to the next one.");
        }
        Ok(signed >= needed)
    }
}
