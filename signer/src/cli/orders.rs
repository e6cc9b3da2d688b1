//! `igra-signer cancel`, `forbid`, `lost`, `paid` and `quarantine`: orders of an administrator to a running signer.

use clap::{Args, Subcommand};
use igra_api::{
    AdminRequest, EventAnswer, GroupAnswer, Open,
    routes::{self, Route},
};
use igra_core::Missing;
use igra_tx::EventKey;
use serde_json::Value;

use crate::{
    audit::visible,
    cli::{Output, connect::Target},
};

pub const CANCEL_EXAMPLES: &str = "Examples:
  igra-signer cancel --reason \"sent twice by mistake\" 4f0c…
  kubectl exec treasury-alpha-0 -- igra-signer cancel --reason \"sent twice by mistake\" 4f0c…

Each member's administrator speaks for that member alone: the others can still pay the event. So give this order at q members.
The group then voids it with a transaction. Use a new id only when its state is `void`.";

pub const FORBID_EXAMPLES: &str = "Examples:
  igra-signer forbid --reason \"anna: paid by hand as refund-7\" 4f0c…

A refused request or message keeps its valid signatures, and a later policy may allow it. Give this order at each member, and
wait until the event is `void` before you pay it in another way. The key is `details.event` of the refusal, or a Hyperlane message
id without 0x. The signer cannot notice a wrong key, so send the event again: the response must be `cancelled` or `void`.";

pub const LOST_EXAMPLES: &str = "Examples:
  igra-signer lost --reason \"the exchange spent its deposit again; block 8d21… shows it\" 4f0c…
  kubectl exec treasury-alpha-0 -- igra-signer lost --reason \"the exchange spent its deposit again\" 4f0c…

`missingCoins` of the event lists the coins that its transactions spend and that this signer's node does not show. Such a coin
may be gone for good: the transaction that made it was undone, and its sender spent the money otherwise. Then the event can be
neither paid nor voided. Give this order at q members, and the event is paid with other coins.
If the missing coins come back after that, the event may be paid twice. Check the chain first, also with other nodes. The signer
refuses the order until the coins have been missing for the group's final depth, which is about an hour on the main network.";

pub const PAID_EXAMPLES: &str = "Examples:
  igra-signer paid --reason \"anna: transaction 8d21… is in the explorer\" 4f0c…
  kubectl exec treasury-alpha-0 -- igra-signer paid --reason \"anna: transaction 8d21… is in the explorer\" 4f0c…

If all members stand still for longer than Kaspa nodes remember, nobody sees how the last payments ended. Most of them show in
the group's coins. `igra-signer debug inspect-request` names the transaction of one that does not. Look for that transaction in
a block explorer that keeps all history. If it is there, give this order at each member. The event then counts as paid. If you
are wrong, the payment is never made.";

pub const QUARANTINE_EXAMPLES: &str = "Examples:
  igra-signer quarantine status
  igra-signer quarantine release --reason \"the volume is whole: its name alone was changed\"

A quarantine ends by itself when the group has moved its coins. Release it only if all members wait for `history`, or if no
promise was forgotten. Otherwise the group may pay twice.

A signer that is released without its history holds every request, because it may have been paid. `igra-signer unpaid` lets
requests go on.";

const WAITS_FOR_HISTORY: &str = "This signer needs the history: what its group paid before the time that its Kaspa node remembers. Other members tell it, unless
they wait for it too. If they do:
- `igra-signer predecessor history` reads a file that `igra-signer successor history` printed at a member earlier.
- Without such a file, give `igra-signer quarantine release` at each member. The signers then hold every request, until you name
  the ids that were not paid with `igra-signer unpaid`.";

const LACKS_HISTORY: &str = "This signer lacks a part of its group's history. So it holds each request that may have been paid, and that is every request
until you say otherwise. At each member:
  igra-signer unpaid --reason TEXT --source NAME 'PREFIX*'    for ids that are new
  igra-signer unpaid --reason TEXT '*'                        for a wallet that never paid";

/// An order about one event.
#[derive(Debug, Args)]
pub struct ForEvent {
    #[command(flatten)]
    order: Order,
    /// The event's key: 64 digits of hex
    #[arg(value_name = "EVENT")]
    event: EventKey,
}

#[derive(Debug, Subcommand)]
pub enum Quarantine {
    /// Shows whether the signer is quarantined, why, and how far the recovery sweep is.
    #[command(after_help = QUARANTINE_EXAMPLES)]
    Status(Status),
    /// Ends the quarantine on the administrator's word.
    #[command(after_help = QUARANTINE_EXAMPLES)]
    Release(Order),
}

#[derive(Debug, Args)]
pub struct Status {
    #[command(flatten)]
    pub target: Target,
    #[arg(long, value_enum, default_value_t)]
    pub output: Output,
}

#[derive(Debug, Args)]
pub struct Order {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub why: Why,
}

/// The reason of an order. It is kept and shown forever.
#[derive(Debug, Args)]
pub struct Why {
    /// The reason, for people who look at this later; it is kept forever
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[arg(long, value_enum, default_value_t)]
    pub output: Output,
}

impl ForEvent {
    /// Gives an order, and says how the event stands now.
    pub async fn give(self, route: Route<AdminRequest, EventAnswer>) -> anyhow::Result<()> {
        let Order { target, why } = self.order;
        let event = target.call(route.of(self.event).verbatim(), &AdminRequest::new(why.reason)).await?;
        match (why.output, event.typed.explanation) {
            (Output::Text, Some(explanation)) => println!("{}", visible(&explanation.text)),
            (output, _) => show(&event.json, output)?,
        }
        Ok(())
    }
}

impl Quarantine {
    pub async fn run(self) -> anyhow::Result<()> {
        let fields = ["quarantine", "interventions"];
        match self {
            Self::Status(Status { target, output }) => {
                let group = target.connect().await?.group().await?;
                show(&part(&group.json, &fields), output)?;
                let quarantine = group.typed.quarantine.as_ref().and_then(Open::known);
                if quarantine.is_some_and(|quarantine| quarantine.missing.contains(&Missing::History)) {
                    eprintln!("\n{WAITS_FOR_HISTORY}");
                }
                advise_on_lost_history(&group.typed);
                Ok(())
            }
            Self::Release(order) => order.give(routes::RELEASE_QUARANTINE, &fields).await,
        }
    }
}

impl Status {
    pub async fn show(&self, fields: &[&str]) -> anyhow::Result<()> {
        show(&part(&self.target.connect().await?.group().await?.json, fields), self.output)
    }
}

impl Order {
    pub async fn give(self, route: Route<AdminRequest, GroupAnswer>, fields: &[&str]) -> anyhow::Result<()> {
        let group = self.target.call(route.verbatim(), &AdminRequest::new(self.why.reason)).await?;
        show(&part(&group.json, fields), self.why.output)?;
        advise_on_lost_history(&group.typed);
        Ok(())
    }
}

fn advise_on_lost_history(group: &GroupAnswer) {
    if group.lacks_history {
        eprintln!("\n{LACKS_HISTORY}");
    }
}

/// Picks the member's name and these fields from an answer about the group.
pub fn part(group: &Value, fields: &[&str]) -> Value {
    let named = ["member"].iter().chain(fields);
    named.map(|field| ((*field).to_owned(), group[*field].clone())).collect::<serde_json::Map<_, _>>().into()
}

/// Prints an answer.
pub fn show(value: &Value, output: Output) -> anyhow::Result<()> {
    match output {
        Output::Text => print!("{}", serde_yaml::to_string(value)?),
        Output::Json => println!("{}", serde_json::to_string_pretty(value)?),
    }
    Ok(())
}
