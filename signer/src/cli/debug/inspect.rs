//! `igra-signer debug inspect-request`: shows what this member knows about one payment, and explains what it waits for.

use anyhow::Context;
use clap::Args;
use igra_api::{CheckStatus, Client, EventAnswer, HealthCheck, Open, routes};
use igra_core::inspect::{EventRecords, Outcome, PromiseView};
use serde_json::json;

use super::{
    database_flags::{DatabaseFlags, InspectedMember},
    views::Views,
};
use crate::{
    audit::visible,
    cli::{
        Output,
        connect::wait_for,
        table::{Table, list, or_empty, short},
    },
    date::time,
    events::event_key,
};

/// Which event is meant.
#[derive(Debug, Args)]
pub(super) struct RequestSelector {
    /// The request's event key, or a prefix of it
    #[arg(value_name = "EVENT", required_unless_present = "id", conflicts_with_all = ["id", "source"])]
    event: Option<String>,
    /// The source of the request
    #[arg(long, value_name = "NAME", requires = "id")]
    source: Option<String>,
    /// The id of the request within its source
    #[arg(long, value_name = "ID", requires = "source")]
    id: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct Inspect {
    #[command(flatten)]
    place: DatabaseFlags,
    #[command(flatten)]
    which: RequestSelector,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl RequestSelector {
    /// Returns the request in the form of the API. The error says what to check if the member does not know it.
    pub(super) fn find(&self, member: &InspectedMember, views: &Views) -> anyhow::Result<EventAnswer> {
        let key = match (&self.event, &self.source, &self.id) {
            (Some(event), _, _) => views.find(event)?,
            (None, Some(source), Some(id)) => event_key(member.group.network(), source, id),
            (None, _, _) => unreachable!("the command line asks for one of them"),
        };
        views.event(&key)?.with_context(|| {
            format!(
                "{} does not know the request with event key {key}: check that the source and id match the \
                 request exactly, and query the member that received it",
                member.config.member
            )
        })
    }
}

impl Inspect {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        let member = self.place.member()?;
        let views = Views::of(&member)?;
        let event = self.which.find(&member, &views)?;
        let records = EventRecords::find(&member.store()?, &event.event)?;
        let checks = failing_checks(&member);
        let name = &member.config.member;
        let mut text = facts(&event);
        if !records.promises.is_empty() {
            text += &format!("\nSigning records of {name}:\n{}", signing_records_table(&records.promises));
        }
        if !checks.is_empty() {
            text += &format!("\nHealth checks of {name} that do not pass:\n{}", health(&checks));
        }
        let data = json!({
            "member": name, "from": views.source(), "event": event, "promises": records.promises, "checks": checks,
        });
        self.output.say(&data, format!("{text}\n{}\n", visible(event.why())))
    }
}

fn facts(event: &EventAnswer) -> String {
    let refusals = event.refusals.iter().map(|refusal| format!("{} ({})", refusal.member, refusal.code));
    list(&[
        ("event key", event.event.to_string()),
        ("state", event.state_name()),
        ("amount", or_empty(event.amount_sompi)),
        ("recipient", or_empty(event.recipient.as_ref())),
        ("source", or_empty(event.source.as_ref().map(|source| &source.0))),
        ("id", or_empty(event.id.as_ref())),
        ("memo", or_empty(event.memo.as_ref())),
        ("first seen", or_empty(event.first_seen.map(time))),
        ("deadline", or_empty(event.deadline.map(time))),
        ("transaction", or_empty(event.transaction)),
        ("approved by", event.approvals.join(", ")),
        ("signed by", event.partials.join(", ")),
        ("refused by", Vec::from_iter(refusals).join(", ")),
        ("missing UTXOs", event.missing_coins.join(", ")),
        ("maybe paid by", or_empty(event.maybe_paid_by)),
    ])
}

pub(crate) fn signing_records_table(promises: &[PromiseView]) -> Table {
    let mut table = Table::new(["NUMBER", "TIME", "KIND", "AMOUNT", "SIGNED", "OUTCOME", "TRANSACTION"]);
    for promise in promises {
        table.row([
            promise.promise.to_string(),
            time(promise.at),
            format!("{:?}", promise.kind).to_lowercase(),
            promise.amount.to_string(),
            if promise.signed { "yes" } else { "no" }.to_owned(),
            outcome(&promise.outcome),
            promise.transaction.to_string(),
        ]);
    }
    table
}

fn outcome(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Open => "open".to_owned(),
        Outcome::Accepted { daa_score } => format!("accepted at {daa_score}"),
        Outcome::Final { daa_score } => format!("final at {daa_score}"),
        Outcome::Dead { by } => format!("invalidated by {}", short(&by.to_string())),
    }
}

/// The running signer's health checks that do not pass. Empty if it does not respond, as the explanation then says.
fn failing_checks(member: &InspectedMember) -> Vec<HealthCheck> {
    let listen = member.config.admin.listen;
    let port = format!("127.0.0.1:{}", listen.port());
    let place = if listen.ip().is_unspecified() { port } else { listen.to_string() };
    let (Some(_), Ok(url)) = (member.signer(), format!("http://{place}").parse()) else { return Vec::new() };
    let checks = wait_for(async { Ok(Client::at(url).call(routes::HEALTH, &()).await?.checks) });
    checks.into_iter().flatten().filter(|check| check.status != CheckStatus::Pass).collect()
}

fn health(checks: &[HealthCheck]) -> Table {
    let mut table = Table::new(["CHECK", "STATUS", "MESSAGE"]);
    for check in checks {
        table.row([check.name.clone(), Open::Known(check.status).to_string(), check.message.clone()]);
    }
    table
}
