//! `igra status`: shows a group as a person wants to see it.

use anyhow::{Context, Result};
use clap::Args;
use igra_core::SessionState;
use igra_crds::{MemberStatus, SettingsState, SignerGroup, SignerGroupStatus};
use igra_group::Sompi;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{
    Output,
    access::Access,
    cluster::{Cluster, Target},
    follow::Event,
    ready::condition,
    request::Wallet,
    signer::Signer,
};

pub const EXAMPLES: &str = "Examples:
  igra status
  igra status treasury --namespace pay
  igra status --output json | jq .funds

Money and payments are shown if you have a token for the group: `igra init` makes one.";

/// Payments that are shown with their reason.
const MAX_SHOWN: usize = 10;

#[derive(Args, Debug)]
pub struct Status {
    /// The group [default: the only one]
    group: Option<String>,
    #[command(flatten)]
    target: Target,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

/// What a signer knows of the group.
#[derive(Debug, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
struct Seen {
    balance_sompi: String,
    spendable_sompi: String,
    members: Vec<Peer>,
}

#[derive(Debug, Deserialize, Serialize)]
struct Peer {
    name: String,
    up: bool,
    version: Option<String>,
}

#[derive(Deserialize)]
struct Page {
    events: Vec<Event>,
    next: Option<String>,
}

/// Money and waiting payments.
struct Inside {
    seen: Seen,
    /// The first ones, each with its explanation.
    waiting: Vec<Event>,
    /// Whether there are more events than were looked at.
    more: bool,
}

impl Status {
    pub async fn run(self) -> Result<()> {
        let (cluster, group) = self.target.group(self.group.as_deref()).await?;
        let inside = look_inside(&cluster, &group).await;
        let status = group.status.clone().unwrap_or_default();
        match self.output {
            Output::Json => println!("{}", as_json(&cluster, &group, &inside)),
            Output::Text => {
                print_group(&cluster, &group, &status);
                if let Ok(inside) = &inside {
                    print_money(inside);
                }
                print_members(&group, &status, inside.as_ref().ok());
                match &inside {
                    Ok(inside) => print_payments(inside),
                    Err(error) => println!("\nMoney and payments are not shown: {error:#}"),
                }
            }
        }
        Ok(())
    }
}

async fn look_inside(cluster: &Cluster, group: &SignerGroup) -> Result<Inside> {
    let name = group.metadata.name.clone().unwrap_or_default();
    let token = Access::to(&name, Wallet::of(group)?.group)?.token()?;
    let mut last = None;
    // A halted member is not ready, and still knows the money and the payments.
    let mut members: Vec<&MemberStatus> = group.status.iter().flat_map(|status| &status.members).collect();
    members.sort_by_key(|member| !member.ready);
    for member in members {
        match ask(&mut Signer::of(cluster, group, &member.name, &token)).await {
            Ok(inside) => return Ok(inside),
            Err(error) => last = Some(error),
        }
    }
    Err(last.context("the group has no members here")?)
}

async fn ask(signer: &mut Signer) -> Result<Inside> {
    let seen = signer.get("/v1/group").await?;
    let page: Page = signer.get("/v1/events?open=true&limit=500").await?;
    let mut waiting = Vec::new();
    for event in page.events.iter().filter(|event| event.state < SessionState::Submitted).take(MAX_SHOWN) {
        waiting.push(signer.get(&format!("/v1/events/{}", event.event)).await?);
    }
    Ok(Inside { seen, waiting, more: page.next.is_some() })
}

fn print_group(cluster: &Cluster, group: &SignerGroup, status: &SignerGroupStatus) {
    let name = group.metadata.name.as_deref().unwrap_or_default();
    let threshold = status.threshold.as_deref().unwrap_or("?");
    let network = serde_json::to_value(group.spec.network).unwrap_or_default();
    println!(
        "{name}: {threshold} on {}, in namespace {}\n",
        network.as_str().unwrap_or("?"),
        cluster.namespace
    );
    match condition(status, "Ready") {
        Some(ready) if ready.status == "True" => println!("state    ready"),
        Some(ready) => println!("state    not ready: {}", ready.message),
        None => println!("state    the operator has not looked at it yet"),
    }
    if let Some(bad) = condition(status, "Available").filter(|condition| condition.status == "False") {
        println!("         cannot pay: {}", bad.message);
    }
    if let Some(policy) = condition(status, "PolicyProgrammed") {
        println!("policy   {}", policy.message);
    }
    println!("address  {}", status.address.as_deref().unwrap_or("not known yet"));
}

fn print_money(Inside { seen, .. }: &Inside) {
    let kas = |text: &str| text.parse().map(Sompi).unwrap_or_default();
    let (balance, spendable) = (kas(&seen.balance_sompi), kas(&seen.spendable_sompi));
    match spendable == balance {
        true => println!("money    {balance}"),
        false => println!("money    {balance}, of which {spendable} can be spent now"),
    }
}

fn print_members(group: &SignerGroup, status: &SignerGroupStatus, inside: Option<&Inside>) {
    println!();
    for member in &group.spec.members {
        let known = status.members.iter().find(|known| known.name == member.name);
        let peer = inside.and_then(|inside| inside.seen.members.iter().find(|peer| peer.name == member.name));
        let text = match (&member.remote, known) {
            (Some(_), _) => elsewhere(peer),
            (None, Some(known)) => here(known),
            (None, None) => "no pod yet".to_owned(),
        };
        println!("{:<15}  {text}", member.name);
    }
}

fn here(member: &MemberStatus) -> String {
    let state = if member.ready { "ready" } else { "not ready" };
    let settings = match member.settings {
        Some(SettingsState::Outdated) => ", still has older settings",
        Some(SettingsState::Updating) => ", restarts with new settings",
        Some(SettingsState::Updated) | None => "",
    };
    let message = member.message.as_ref().map(|message| format!(": {message}")).unwrap_or_default();
    let version = member.version.as_ref().map(|version| format!(", version {version}")).unwrap_or_default();
    let address = member.gossip_address.as_ref().map(|address| format!(", at {address}")).unwrap_or_default();
    format!("{state}{version}{address}{settings}{message}")
}

fn elsewhere(peer: Option<&Peer>) -> String {
    match peer {
        Some(peer) if peer.up => "runs in another cluster, and answers".to_owned(),
        Some(_) => "runs in another cluster, and does not answer".to_owned(),
        None => "runs in another cluster".to_owned(),
    }
}

fn print_payments(Inside { waiting, more, .. }: &Inside) {
    if waiting.is_empty() {
        println!("\nNo payment waits.");
        return;
    }
    println!("\nPayments that wait:");
    for event in waiting {
        let amount =
            event.amount_sompi.as_deref().and_then(|text| text.parse().ok()).map(Sompi).unwrap_or_default();
        let memo = event.memo.as_deref().filter(|memo| !memo.is_empty());
        let memo = memo.map(|memo| format!(" ({memo})")).unwrap_or_default();
        println!("- {amount} to {}{memo}\n  {}", event.recipient.as_deref().unwrap_or("?"), event.why());
    }
    if *more || waiting.len() == MAX_SHOWN {
        println!("There may be more.");
    }
}

fn as_json(cluster: &Cluster, group: &SignerGroup, inside: &Result<Inside>) -> Value {
    let mut all = json!({
        "namespace": cluster.namespace,
        "group": group.metadata.name,
        "status": group.status,
    });
    match inside {
        Ok(Inside { seen, waiting, .. }) => {
            all["funds"] =
                json!({"balanceSompi": seen.balance_sompi, "spendableSompi": seen.spendable_sompi});
            all["peers"] = json!(seen.members);
            all["waiting"] = json!(waiting);
        }
        Err(error) => all["unknown"] = format!("{error:#}").into(),
    }
    all
}
