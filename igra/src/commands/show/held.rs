//! `igra show held`: shows which payments are held, for whom and until when, and the stops.

use anyhow::Result;
use clap::Args;
use igra_api::{EventAnswer, EventQuery, routes};
use igra_config::text::{plural, visible};
use igra_core::{DenialCode, UnixSeconds};
use igra_group::Sompi;
use serde_json::json;

use crate::{
    approvals::{Contact, GroupFile, confirmed_stops::GuardianStop},
    connect::{Target, first_answer},
    payments::{event_json, summary},
    terminal::{Output, now, time},
};

pub const EXAMPLES: &str = "Examples:
  igra show held
  igra show held --url https://alpha.example.org --config group.yaml --access anna

Approve a payment with `igra approve ID`, or veto it with `igra veto ID`. Both also take the event key, or a
whole list with --file.";

const MAX_SHOWN: usize = 5_000;
/// Members repeat their stops every few seconds. This leaves room for clocks that differ.
const FRESH_SECONDS: u64 = 120;

#[derive(Args, Debug)]
pub struct Held {
    #[command(flatten)]
    group_file: GroupFile,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    target: Target,
}

impl Held {
    pub async fn run(self) -> Result<()> {
        let mut contact = Contact::open(&self.target, &self.group_file).await?;
        let stops = contact.stops(UnixSeconds(now().saturating_sub(FRESH_SECONDS)), None).await?;
        let (mut held, mut after) = (Vec::new(), Some(EventQuery::held(None)));
        while let Some(query) = after.as_ref().filter(|_| held.len() < MAX_SHOWN) {
            let page = first_answer(&mut contact.signers, routes::EVENTS, query).await?;
            after = page.next.filter(|_| !page.events.is_empty()).map(|next| EventQuery::held(Some(next)));
            held.extend(page.events);
        }
        held.sort_by(|a: &EventAnswer, b| (&a.source, &a.id).cmp(&(&b.source, &b.id)));
        let total = held
            .iter()
            .filter_map(|it| it.amount_sompi)
            .fold(Sompi::ZERO, |sum, it| sum.saturating_add(it.0));
        if self.output == Output::Json {
            println!(
                "{}",
                json!({"held": Vec::from_iter(held.iter().map(event_json)), "totalSompi": total.0.to_string(), "more": after.is_some(), "stops": stops})
            );
            return Ok(());
        }
        let mut lines: Vec<String> =
            stops.iter().flat_map(about_stop).chain(held.iter().flat_map(about_payment)).collect();
        lines.push(match held.len() {
            0 => "No payment is held.".to_owned(),
            count => format!("{} held: {total}.", plural(count, "payment is", "payments are")),
        });
        lines.extend(after.map(|_| format!("More payments are held than the {MAX_SHOWN} shown.")));
        println!("{}", Vec::from_iter(lines.iter().map(|line| visible(line))).join("\n").trim_end());
        Ok(())
    }
}

fn about_stop(stop: &GuardianStop) -> [String; 4] {
    [
        format!("{} has {}", stop.by, stop.ruling.says),
        format!("  hash     {}", stop.hash),
        format!("           {}", stop.standing()),
        String::new(),
    ]
}

fn about_payment(event: &EventAnswer) -> Vec<String> {
    let mut lines = vec![summary(event), format!("  event    {}", event.event)];
    for line in &event.above {
        let lacks = usize::from(line.approvals).saturating_sub(line.answered.len());
        lines.extend(
            (!line.answered.is_empty()).then(|| format!("  approved by {}", line.answered.join(", "))),
        );
        lines.extend((lacks > 0).then(|| format!("  needs    {lacks} of {}", line.unanswered.join(", "))));
        lines.extend(line.until.map(|until| format!("  waits    until {}", time(until.0))));
    }
    let other = event
        .denial
        .as_ref()
        .filter(|denial| denial.code != DenialCode::AwaitsApprovers && denial.code != DenialCode::Wait);
    lines.extend(other.map(|denial| format!("  held by  {} ({})", denial.rule, denial.code)));
    lines.extend(event.deadline.map(|deadline| format!("  expires  {}", time(deadline.0))));
    lines.push(String::new());
    lines
}
