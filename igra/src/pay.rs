//! `igra pay`: pays one address, or a list of payments.

use std::{path::PathBuf, time::Duration};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_events::{Request, RequestJson, event_key};
use igra_group::Sompi;
use serde_json::json;

use crate::{
    Output,
    access::Access,
    cluster::Target,
    follow::{self, Event, SAME_ID},
    manifest, payouts,
    progress::Progress,
    request::{Source, Wallet},
    rules,
    signer::{Refused, Signer},
};

pub const EXAMPLES: &str = "Examples:
  igra pay kaspa:qq… 12.5
  igra pay kaspa:qq… 12.5 --id invoice-42 --memo \"rent for May\"
  igra pay kaspa:qq… 12.5 --id invoice-43 --manifest > invoice-43.yaml
  igra pay --file payouts.csv --check
  igra pay --file payouts.csv

The same command pays only once, however often you run it: a payment is known by its id. Without --id, the id is made from
address, amount and memo.

A list has a head and one payment in each line:
  id,address,amount,memo
  may-anna,kaspa:qq…,12.5,salary
The whole list is checked before anything is paid. After an interruption, run the command again.";

#[derive(Args, Debug)]
pub struct Pay {
    /// The address to pay
    #[arg(required_unless_present = "file", requires = "amount")]
    address: Option<String>,
    /// How much, in KAS
    #[arg(value_name = "KAS")]
    amount: Option<String>,
    /// Pay this list instead: a CSV file with the columns id, address, amount and memo
    #[arg(long, value_name = "FILE", conflicts_with_all = ["address", "amount", "id", "memo"])]
    file: Option<PathBuf>,
    /// The payment's own name. Another payment of the same amount to the same address needs another one
    #[arg(long, value_name = "ID")]
    id: Option<String>,
    /// What the payment is for
    #[arg(long, value_name = "TEXT", default_value = "")]
    memo: String,
    #[command(flatten)]
    pub from: From,
    #[command(flatten)]
    list: payouts::Options,
    /// Print a signed PaymentRequest for kubectl or Git, and send nothing
    #[arg(long, conflicts_with = "file")]
    manifest: bool,
    /// How long from now that PaymentRequest may be paid
    #[arg(long, value_name = "TIME", default_value = "7d", requires = "manifest", conflicts_with = "file")]
    valid_for: humantime::Duration,
    /// How long to wait until the payment is settled; 0s does not wait
    #[arg(long, value_name = "TIME", default_value = "10m")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

/// Which wallet pays, and by which rule.
#[derive(Args, Debug)]
pub struct From {
    /// The group that pays [default: the only one]
    #[arg(long, value_name = "NAME")]
    group: Option<String>,
    /// The source of the policy under which you ask [default: the only one]
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    #[command(flatten)]
    target: Target,
}

/// Everything that is needed to ask a group for payments.
pub struct Desk {
    pub wallet: Wallet,
    pub policy: igra_crds::GroupPolicySpec,
    pub source: Source,
    pub signers: Vec<Signer>,
    pub group: String,
    pub namespace: String,
}

impl From {
    /// Takes the group and the source of a PaymentRequest, unless the arguments name others.
    pub fn default_to(&mut self, spec: &igra_crds::PaymentRequestSpec) {
        self.group.get_or_insert_with(|| spec.group_ref.name.clone());
        self.source.get_or_insert_with(|| spec.source.clone());
    }

    pub async fn open(&self) -> Result<Desk> {
        let (cluster, group) = self.target.group(self.group.as_deref()).await?;
        let wallet = Wallet::of(&group)?;
        let name = group.metadata.name.clone().unwrap_or_default();
        let access = Access::to(&name, wallet.group)?;
        let policy = &group.spec.policy_ref.name;
        let policy = cluster
            .policies()
            .get(policy)
            .await
            .with_context(|| format!("could not read the policy {policy}"))?;
        let source = Source::choose(&policy, self.source.as_deref(), access.approver()?)?;
        let signers = Signer::ready_ones(&cluster, &group, &access.token()?)?;
        Ok(Desk { wallet, policy: policy.spec, source, signers, group: name, namespace: cluster.namespace })
    }
}

impl Pay {
    pub async fn run(self) -> Result<()> {
        let mut desk = self.from.open().await?;
        let timeout: Duration = self.timeout.into();
        if let Some(file) = &self.file {
            return payouts::pay(desk, file, &self.list, timeout, self.output).await;
        }
        let request = self.request(&desk)?;
        if let Some(refusal) = rules::refusal(&desk.policy, &request.recipient, request.amount) {
            anyhow::bail!(refusal);
        }
        if self.manifest {
            return self.print_manifest(&desk, request);
        }
        let (id, amount) = (request.id.clone(), request.amount);
        let key = event_key(desk.wallet.network, &request.source, &request.id).to_string();
        let signed = desk.source.sign(desk.wallet, request)?;
        if signed.approvals.len() < desk.source.needed {
            return save(&signed, &id, desk.source.needed);
        }
        let progress = Progress::new();
        let sent = send(&mut desk.signers, &signed).await?;
        let paid_earlier = follow::is_done(sent.state);
        match paid_earlier {
            true => progress.warn(format!("{id} was paid earlier, so nothing is paid now")),
            false => progress.done(format!("{amount} asked for, as {id}")),
        }
        let event = match timeout.is_zero() {
            true => sent,
            false => follow::until_settled(&mut desk.signers, &key, timeout, &progress).await?,
        };
        self.show(&event, &id, paid_earlier)
    }

    fn request(&self, desk: &Desk) -> Result<Request> {
        let (Some(recipient), Some(amount)) = (&self.address, &self.amount) else {
            anyhow::bail!("name an address and an amount, or --file");
        };
        let amount = Sompi::from_kas(amount)?;
        let id = self.id.clone().unwrap_or_else(|| id_of(recipient, amount, &self.memo));
        Ok(Request {
            source: desk.source.name.clone(),
            id,
            recipient: recipient.clone(),
            amount,
            deadline: None,
            memo: self.memo.clone(),
        })
    }

    fn print_manifest(&self, desk: &Desk, request: Request) -> Result<()> {
        let Source { name, needed, without_token, .. } = &desk.source;
        ensure!(
            *without_token,
            "the source {name} takes no PaymentRequests: it needs approvers and `api.withoutToken: true`"
        );
        let resource = manifest::new(desk, request, self.valid_for.into())?;
        match self.output {
            Output::Text => print!("{}", serde_yaml::to_string(&resource)?),
            Output::Json => print!("{}", serde_json::to_string(&resource)? + "\n"),
        }
        if *needed > 1 {
            eprintln!("{needed} approvers must sign, and you did. The next one runs: igra approve FILE");
        }
        Ok(())
    }

    fn show(&self, event: &Event, id: &str, paid_earlier: bool) -> Result<()> {
        let transaction = event.transaction.as_deref().unwrap_or("none yet");
        let state = serde_json::to_value(event.state)?;
        match self.output {
            Output::Json => println!(
                "{}",
                json!({"id": id, "event": event.event, "state": state, "transaction": event.transaction, "paidEarlier": paid_earlier})
            ),
            Output::Text => {
                println!("{}, transaction {transaction}", state.as_str().unwrap_or_default());
                if self.id.is_none() {
                    eprintln!(
                        "To pay the same amount to the same address again, give that payment a name: --id NAME"
                    );
                }
            }
        }
        Ok(())
    }
}

/// Sends a request to the first member that takes it.
pub async fn send(signers: &mut [Signer], request: &RequestJson) -> Result<Event> {
    let mut last = None;
    for signer in signers {
        match signer.post::<Event>("/v1/events", request).await {
            Ok(event) => return Ok(event),
            // Another member may have taken it already, or may have another policy.
            Err(error) if error.downcast_ref().is_some_and(Refused::is_about_request) => {
                anyhow::bail!("{} refuses it: {error}\n{SAME_ID}", signer.member)
            }
            Err(error) => last = Some(error),
        }
    }
    anyhow::bail!("{:#}\n{SAME_ID}", last.context("the group has no members here")?)
}

/// Somebody else has to sign too, so the request goes into a file.
fn save(request: &RequestJson, id: &str, needed: usize) -> Result<()> {
    let file =
        PathBuf::from(format!("{}.json", id.replace(|letter: char| !letter.is_ascii_alphanumeric(), "-")));
    ensure!(!file.exists(), "{} is there already: send that one to the other approvers", file.display());
    std::fs::write(&file, serde_json::to_string_pretty(request)? + "\n")
        .with_context(|| format!("could not write {}", file.display()))?;
    println!(
        "Nothing is paid yet: {needed} approvers must sign, and {} did.\nSend {file} to the next one: igra approve {file}",
        request.approvals.len(),
        file = file.display()
    );
    Ok(())
}

/// The same payment gets the same id, so that a repeated command does not pay again.
fn id_of(recipient: &str, amount: Sompi, memo: &str) -> String {
    let digest = igra_group::tagged_hash(
        "igra.dev 2026 id of a payment",
        format!("{recipient}\n{}\n{memo}", amount.0).as_bytes(),
    );
    format!("pay-{}", &hex::encode(digest)[..16])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_same_payment_has_the_same_id() {
        let id = |to, kas, memo| id_of(to, Sompi::from_kas(kas).unwrap(), memo);
        assert_eq!(id("a", "1", ""), id("a", "1.0", ""));
        for other in [id("b", "1", ""), id("a", "2", ""), id("a", "1", "rent")] {
            assert_ne!(other, id("a", "1", ""));
        }
    }
}
