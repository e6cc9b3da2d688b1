//! `igra-signer cancel`, `forbid`, `lost`, `paid` and `quarantine`: admin commands for a running signer.

use anyhow::Context;
use clap::{Args, Subcommand};
use igra_api::{
    AdminRequest, EventAnswer, GroupAnswer, Open, SavedStop,
    routes::{self, Route},
};
use igra_core::Missing;
use igra_tx::EventKey;
use serde_json::Value;

use crate::{
    audit::visible,
    cli::{Output, connect::Target},
};

pub(crate) const CANCEL_EXAMPLES: &str = "Examples:
  igra-signer cancel --reason \"sent twice by mistake\" 4f0c…
  kubectl exec treasury-alpha-0 -- igra-signer cancel --reason \"sent twice by mistake\" 4f0c…

This command affects one member only, and the other members can still pay the request. Run it on a quorum of
members. The group then voids the request with a transaction. If the payment is still due, use
`igra pay --replaces ID`, which waits for the void and pays only once.";

pub(crate) const FORBID_EXAMPLES: &str = "Examples:
  igra-signer forbid --reason \"anna: paid by hand as refund-7\" 4f0c…

The signatures of a refused request or bridge message stay valid, so a later policy could allow the payment. Run
this command on each member, and wait until the state is `void` before you make the payment in another way.

The event key is `details.event` in the API's refusal, or a Hyperlane message id without 0x. The signer cannot
detect a wrong key, so check by sending the request again: the response must be `cancelled` or `void`.";

pub(crate) const LOST_EXAMPLES: &str = "Examples:
  igra-signer lost --reason \"the exchange spent its deposit again; block 8d21… shows it\" 4f0c…
  kubectl exec treasury-alpha-0 -- igra-signer lost --reason \"the exchange spent its deposit again\" 4f0c…

The request's `missingCoins` lists the UTXOs that its transactions spend but that this signer's Kaspa node does not
show. Such a UTXO may be gone permanently:
- It is a deposit that was reverted, and its sender spent the funds elsewhere.
- It is the group's change, and was spent in a part of the chain that the node has pruned. Too few other members
  remember by which transaction.

The request can then be neither paid nor voided. Run this command on a quorum of members, and the group pays the
request from other UTXOs.

The request may be paid twice if the UTXOs reappear, or if the transaction that spent them has paid it. Check the
chain first, on other Kaspa nodes too, or in a block explorer that keeps the full history. The signer refuses the
command until the UTXOs have been missing for the group's `final` depth, which is about an hour on mainnet.";

pub(crate) const PAID_EXAMPLES: &str = "Examples:
  igra-signer paid --reason \"anna: transaction 8d21… is in the explorer\" 4f0c…
  kubectl exec treasury-alpha-0 -- igra-signer paid --reason \"anna: transaction 8d21… is in the explorer\" 4f0c…

If all members are down for longer than the pruning window of their Kaspa nodes, no member sees the outcome of the
last payments. Most outcomes can be inferred from the group's UTXOs. For any other payment,
`igra-signer debug inspect-request` shows the transaction id. Look it up in a block explorer that keeps the full
history. The command also applies to a `disputed` request, whose denial names the transaction.

If the transaction is there and pays the request, run this command on each member. The request then counts as
paid. If you are wrong, the payment is never made.";

pub(crate) const QUARANTINE_EXAMPLES: &str = "Examples:
  igra-signer quarantine status
  igra-signer quarantine rejoin --reason \"anna: moved to the new host, and wiped the old one\"
  igra-signer quarantine confirm --reason \"anna: the freeze and both cancels are repeated\"
  igra-signer quarantine release --reason \"the data volume is intact and was only renamed\"

A quarantine ends automatically when the group has swept its UTXOs. A copy of a database first needs `rejoin`. If too few
members have kept their databases, the quarantine also needs `igra recover` or `confirm`. After `confirm`, the group
pays what was halted, cancelled, vetoed, frozen or under a timelock, unless you have repeated that.

`release` does the same, and skips the sweep too. Use it only if all members are waiting for `history`, or if the signer
has lost no signing records. Otherwise the group may pay a request twice.

A signer that is released without its payment history holds every request, because the request may already have been
paid. `igra-signer unpaid` releases held requests.";

const RESTORE_STOP_EXAMPLES: &str = "Examples:
  igra-signer quarantine restore-stop --by anna \"$(cat ruling.json)\"

A signer with a new database cannot tell whose a removed key was, so it rejects the vetoes and freezes that this key
signed. Run this command on each member to put one in force again. `igra recover` does so for those in the backup.";

const IS_COPY: &str = "\
This signer's database is a copy, so the signer signs nothing and does not connect to the other members.
- If this is a restore drill, and the original still runs, the drill has succeeded: stop this signer.
- If the original will never run again, run `igra-signer quarantine rejoin --reason TEXT`.";

const NEEDS_CONFIRMATION: &str = "\
This signer's database is new or restored, and too few other members show that they have kept theirs. The group may have
forgotten its halts, freezes and vetoes, the cancels that are not void yet, and the timelock of its newest policy.
- If other members still have their databases, start them. If they are halted, halt this member too, and resume the
  group only when the cause is fixed.
- If you have a backup from `igra backup`, run `igra recover`.
- Otherwise, repeat each halt, freeze, veto and cancel. If the group has owners, ask them whether they signed the newest
  policy and whether its timelock has ended. Then run this on each member. The group pays whatever is not forbidden again.
    igra-signer quarantine confirm --reason TEXT";

const WAITS_FOR_HISTORY: &str = "\
This signer needs the group's payment history from before the pruning window of its Kaspa node. The other members
supply it, unless they are waiting for it too. In that case:
- If you have a file that `igra-signer successor history` exported from a member earlier, import it with
  `igra-signer predecessor history`.
- Otherwise, run `igra-signer quarantine release` on each member. The signers then hold every request until you list
  the unpaid ids with `igra-signer unpaid`.";

const LACKS_HISTORY: &str = "\
This signer lacks part of its group's payment history. Any request may already have been paid, so the signer holds
every request until you declare it unpaid. If you have a backup, run `igra recover`. Otherwise repeat each halt, cancel, veto
and freeze that the database has lost, and then run one of these commands on each member:
  igra-signer unpaid --reason TEXT --source NAME 'PREFIX*'    for ids that are new
  igra-signer unpaid --reason TEXT '*'                        for a wallet that never paid";

/// An admin command about one payment request.
#[derive(Debug, Args)]
pub(super) struct ForEvent {
    #[command(flatten)]
    order: AdminCommand,
    /// The request's event key (64 hex digits)
    #[arg(value_name = "EVENT")]
    event: EventKey,
}

#[derive(Debug, Subcommand)]
pub(super) enum Quarantine {
    /// Shows whether the signer is quarantined, why, and the progress of the recovery sweep.
    #[command(after_help = QUARANTINE_EXAMPLES)]
    Status(Status),
    /// Lets a copy of a database replace its original, which must never run again.
    #[command(after_help = QUARANTINE_EXAMPLES)]
    Rejoin(AdminCommand),
    /// Confirms that the cancels, vetoes and freezes which the database has lost were repeated, or are no longer needed.
    #[command(after_help = QUARANTINE_EXAMPLES)]
    Confirm(AdminCommand),
    /// Restores a saved veto or freeze that a guardian signed with a former key.
    #[command(after_help = RESTORE_STOP_EXAMPLES)]
    RestoreStop(RestoreStop),
    /// Ends the quarantine manually, overriding the signer's own checks.
    #[command(after_help = QUARANTINE_EXAMPLES)]
    Release(AdminCommand),
}

#[derive(Debug, Args)]
pub(super) struct RestoreStop {
    #[command(flatten)]
    target: Target,
    /// The name of the guardian who signed the veto or freeze
    #[arg(long, value_name = "NAME")]
    by: String,
    /// The signed veto or freeze in JSON: the field `ruling` of an entry of `stops`
    #[arg(value_name = "RULING")]
    ruling: String,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

#[derive(Debug, Args)]
pub(super) struct Status {
    #[command(flatten)]
    pub target: Target,
    #[arg(long, value_enum, default_value_t)]
    pub output: Output,
}

#[derive(Debug, Args)]
pub(super) struct AdminCommand {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub why: ReasonFlags,
}

/// The reason of an admin command. It is kept and shown forever.
#[derive(Debug, Args)]
pub(super) struct ReasonFlags {
    /// The reason, which is recorded permanently for later review
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[arg(long, value_enum, default_value_t)]
    pub output: Output,
}

impl ForEvent {
    /// Sends the admin command, and prints the request's new state.
    pub(super) async fn send(self, route: Route<AdminRequest, EventAnswer>) -> anyhow::Result<()> {
        let AdminCommand { target, why } = self.order;
        let event = target.call(route.of(self.event).verbatim(), &AdminRequest::new(why.reason)).await?;
        match (why.output, event.typed.explanation) {
            (Output::Text, Some(explanation)) => println!("{}", visible(&explanation.text)),
            (output, _) => show(&event.json, output)?,
        }
        Ok(())
    }
}

impl Quarantine {
    pub(super) async fn run(self) -> anyhow::Result<()> {
        let fields = ["quarantine", "interventions"];
        match self {
            Self::Status(Status { target, output }) => {
                let group = target.connect().await?.group().await?;
                show(&part(&group.json, &fields), output)?;
                let quarantine = group.typed.quarantine.as_ref().and_then(Open::known);
                if group.typed.is_copy() {
                    eprintln!("\n{IS_COPY}");
                } else if group.typed.needs_confirmation() {
                    eprintln!("\n{NEEDS_CONFIRMATION}");
                } else if quarantine.is_some_and(|quarantine| quarantine.missing.contains(&Missing::History))
                {
                    eprintln!("\n{WAITS_FOR_HISTORY}");
                }
                advise_on_lost_history(&group.typed);
                Ok(())
            }
            Self::Rejoin(order) => order.send(routes::REJOIN, &fields).await,
            Self::Confirm(order) => order.send(routes::CONFIRM_RECORDS, &fields).await,
            Self::RestoreStop(RestoreStop { target, by, ruling, output }) => {
                let ruling = serde_json::from_str(&ruling).context("could not parse the veto or freeze")?;
                let receipt =
                    target.call(routes::RESTORE_STOP.verbatim(), &SavedStop::new(ruling, by)).await?;
                show(&receipt.json, output)
            }
            Self::Release(order) => order.send(routes::RELEASE_QUARANTINE, &fields).await,
        }
    }
}

impl Status {
    pub(super) async fn show(&self, fields: &[&str]) -> anyhow::Result<()> {
        show(&part(&self.target.connect().await?.group().await?.json, fields), self.output)
    }
}

impl AdminCommand {
    pub(super) async fn send(
        self,
        route: Route<AdminRequest, GroupAnswer>,
        fields: &[&str],
    ) -> anyhow::Result<()> {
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

/// Picks the member's name and these fields from a response about the group.
pub(super) fn part(group: &Value, fields: &[&str]) -> Value {
    let named = ["member"].iter().chain(fields);
    named.map(|field| ((*field).to_owned(), group[*field].clone())).collect::<serde_json::Map<_, _>>().into()
}

pub(super) fn show(value: &Value, output: Output) -> anyhow::Result<()> {
    match output {
        Output::Text => print!("{}", serde_yaml::to_string(value)?),
        Output::Json => println!("{}", serde_json::to_string_pretty(value)?),
    }
    Ok(())
}
