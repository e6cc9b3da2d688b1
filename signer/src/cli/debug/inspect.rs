//! `igra-signer debug inspect-request`: shows what this member knows about one payment, and explains what it waits for.

use anyhow::Context;
use clap::Args;
use igra_config::HostPort;
use igra_core::{
    UnixSeconds,
    inspect::{EventRecords, Outcome, PromiseView},
};
use igra_tx::EventKey;
use serde_json::{Value, json};

use super::{
    place::{Member, Place},
    views::Views,
};
use crate::{
    audit::visible,
    cli::{
        Output,
        ask::{Way, wait_for},
        table::{Facts, Table, amount, say, say_json, short},
    },
    date::time,
    events::event_key,
};

/// Which event is meant.
#[derive(Debug, Args)]
pub struct Which {
    /// The event's key, or the first digits of it
    #[arg(value_name = "EVENT", required_unless_present = "id", conflicts_with_all = ["id", "source"])]
    event: Option<String>,
    /// The source that the request names
    #[arg(long, value_name = "NAME", requires = "id")]
    source: Option<String>,
    /// The id that the request has there
    #[arg(long, value_name = "ID", requires = "source")]
    id: Option<String>,
}

#[derive(Debug, Args)]
pub struct Inspect {
    #[command(flatten)]
    place: Place,
    #[command(flatten)]
    which: Which,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Which {
    pub fn of(event: String) -> Self {
        Self { event: Some(event), source: None, id: None }
    }

    /// The event's key, whether or not the event is known here.
    pub fn key(&self, member: &Member, views: &Views) -> anyhow::Result<EventKey> {
        match (&self.event, &self.source, &self.id) {
            (Some(event), _, _) => views.find(event),
            (None, Some(source), Some(id)) => Ok(event_key(member.group.network(), source, id)),
            (None, _, _) => unreachable!("the command line asks for one of them"),
        }
    }
}

impl Inspect {
    pub fn run(self) -> anyhow::Result<()> {
        let member = self.place.member()?;
        let views = Views::of(&member)?;
        let key = self.which.key(&member, &views)?;
        let event = known(&views, &member, &key)?;
        let records = EventRecords::find(&member.store()?, &key)?;
        let checks = failing_checks(&member);
        match self.output {
            Output::Json => say_json(&json!({
                "member": member.config.member, "from": views.source(), "event": event, "promises": records.promises,
                "checks": checks,
            })),
            Output::Text => {
                let name = &member.config.member;
                let mut text = facts(&event).to_string();
                if !records.promises.is_empty() {
                    text += &format!("\nPromises of {name}:\n{}", promises(&records.promises));
                }
                if !checks.is_empty() {
                    text += &format!("\nHealth checks of {name} that do not pass:\n{}", health(&checks));
                }
                let why = event["explanation"]["text"].as_str().unwrap_or_default();
                say(format!("{text}\n{}\n", visible(why)))
            }
        }
    }
}

/// Returns the event in the form of the API. The error says what to check if the member does not know it.
pub fn known(views: &Views, member: &Member, key: &EventKey) -> anyhow::Result<Value> {
    views.event(key)?.with_context(|| {
        format!(
            "{} does not know event {key}: check that source and id are exactly those of the request, and ask the member to \
             which it was sent",
            member.config.member
        )
    })
}

fn facts(event: &Value) -> Facts {
    let text = |field: &str| event[field].as_str().unwrap_or_default().to_owned();
    let moment = |field: &str| event[field].as_u64().map(|at| time(UnixSeconds(at))).unwrap_or_default();
    let names = |field: &str| list(&event[field], |name| name.as_str().unwrap_or_default().to_owned());
    let mut facts = Facts::default();
    facts.add("event", text("event"));
    facts.add("state", text("state"));
    facts.add("amount", amount(&text("amountSompi")));
    facts.add("recipient", text("recipient"));
    facts.add("source", text("source"));
    facts.add("id", text("id"));
    facts.add("memo", text("memo"));
    facts.add("first seen", moment("firstSeen"));
    facts.add("deadline", moment("deadline"));
    facts.add("transaction", text("transaction"));
    facts.add("approved by", names("approvals"));
    facts.add("signed by", names("partials"));
    let refusal = |refusal: &Value| {
        let part = |field: &str| refusal[field].as_str().unwrap_or_default().to_owned();
        format!("{} ({})", part("member"), part("code"))
    };
    facts.add("refused by", list(&event["refusals"], refusal));
    facts.add("missing coins", names("missingCoins"));
    facts.add("maybe paid by", text("maybePaidBy"));
    facts
}

fn list(values: &Value, text: impl Fn(&Value) -> String) -> String {
    values.as_array().into_iter().flatten().map(text).collect::<Vec<_>>().join(", ")
}

/// One line for each promise.
pub fn promises(promises: &[PromiseView]) -> Table {
    let mut table = Table::new(["NUMBER", "TIME", "DOES", "AMOUNT", "SIGNED", "OUTCOME", "TRANSACTION"]);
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
        Outcome::Dead { by } => format!("dead by {}", short(&by.to_string())),
    }
}

/// The health checks of the running signer that do not pass. There are none if it does not answer, and then the
/// explanation says so.
fn failing_checks(member: &Member) -> Vec<Value> {
    let listen = member.config.admin.listen;
    let port = format!("127.0.0.1:{}", listen.port());
    let place = if listen.ip().is_unspecified() { port } else { listen.to_string() };
    let Ok(api) = place.parse::<HostPort>() else { return Vec::new() };
    let answer = match member.signer() {
        Some(_) => wait_for(async { Way::Address { api, token: None }.look("/health").await }),
        None => return Vec::new(),
    };
    let checks = answer.ok().and_then(|health| health["checks"].as_array().cloned()).unwrap_or_default();
    checks.into_iter().filter(|check| check["status"] != "pass").collect()
}

fn health(checks: &[Value]) -> Table {
    let mut table = Table::new(["CHECK", "STATUS", "MESSAGE"]);
    for check in checks {
        table.row(["name", "status", "message"].map(|field| check[field].as_str().unwrap_or("").to_owned()));
    }
    table
}
