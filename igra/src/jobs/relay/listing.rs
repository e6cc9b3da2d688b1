//! Says of each message what it pays, what it waits for, and what a person can do: for `--list`, and for `igra why`.

use std::{collections::BTreeMap, path::Path};

use anyhow::{Context, Result};
use axum::{Json, Router, extract, routing::get};
use igra_api::Amount;
use igra_config::HexBytes;
use igra_events::hyperlane::{Message, Numbered};
use serde_json::{Value, json};
use tokio::sync::watch;

use super::{
    by_hand,
    state::{self, End, PendingMessage, RelayerState, Remark, Waits},
    takeover,
};
use crate::{
    payments::bridge_message::{Lookup, MESSAGES, MessageReport, Verdict},
    terminal::Output,
};

const IF_CANCELLED: &str = "Read why it was cancelled before you pay the user by hand: it may be reverted, a duplicate, \
    or paid by hand already";
const IF_OLD: &str = "An earlier wallet, or this group before it lost its history, has probably paid it. If it is unpaid, \
    cancel it and wait until it is void before you pay the user by hand";
const IF_DROPPED: &str = "Cancel it, and wait until it is void before you pay the user by hand. To retry all such messages \
    instead, see \"Start with a new state file\" in docs/guides/run-a-bridge.md";

pub fn routes(saved: watch::Receiver<Option<RelayerState>>) -> Router {
    let look_up = async move |extract::Path(id): extract::Path<HexBytes<32>>| {
        let state = saved.borrow();
        let message = state.as_ref().and_then(|state| MessageReport::find(id, state));
        let (first_block, next_block) = state.as_ref().map(|it| (it.first_block, it.next_block)).unzip();
        Json(Lookup { message, first_block: first_block.flatten(), next_block })
    };
    Router::new().route(&format!("{MESSAGES}/{{id}}"), get(look_up))
}

pub fn print(path: &Path, output: Output) -> Result<()> {
    let state = state::read(path)?
        .with_context(|| format!("{} does not exist: has the relayer run yet?", path.display()))?;
    let gone = state.has_searched.then_some(&state.unfound);
    let mut messages =
        Vec::from_iter(state.messages.iter().map(|(id, it)| MessageReport::pending(*id, it, &state)));
    let mut upcoming =
        Vec::from_iter(state.upcoming.iter().map(|(id, it)| MessageReport::upcoming(*id, it, &state)));
    messages.sort_by_key(|it| (it.state, it.nonce));
    upcoming.sort_by_key(|it| it.nonce);
    if output == Output::Json {
        let messages =
            BTreeMap::from_iter(messages.iter().map(|it| (it.id, with_stored(it, &state.messages[&it.id]))));
        println!(
            "{}",
            json!({"nextBlock": state.next_block, "messages": messages, "upcoming": upcoming, "gone": gone})
        );
        return Ok(());
    }
    println!(
        "The next block to read is {}. Messages that are not final: {}",
        state.next_block,
        messages.len()
    );
    match gone {
        Some(gone) => {
            println!("Messages that the group accepted but the origin chain no longer has: {}", gone.len())
        }
        None => println!("The relayer has not compared the group's messages with the whole origin chain."),
    }
    for Numbered { nonce, id } in gone.into_iter().flatten() {
        println!("  {id} with the nonce {nonce}");
    }
    messages.iter().for_each(|report| println!("\n{report}"));
    if !upcoming.is_empty() {
        println!("\nUnconfirmed messages, whose ids a reorganisation can still change: {}", upcoming.len());
    }
    upcoming.iter().for_each(|report| println!("\n{report}"));
    Ok(())
}

fn with_stored(report: &MessageReport, stored: &PendingMessage) -> Value {
    let fields = [json!(stored), json!(report)].into_iter().filter_map(|it| it.as_object().cloned());
    Value::Object(fields.flatten().collect())
}

impl MessageReport {
    fn find(id: HexBytes<32>, state: &RelayerState) -> Option<Self> {
        let is_meant = |it: &&PendingMessage| Message::parse(&it.message.0).is_ok_and(|it| it.id == id);
        let mut ended = state.ended.iter().filter_map(|(end, all)| Some((*end, all.iter().find(is_meant)?)));
        (state.messages.get(&id).map(|it| Self::pending(id, it, state)))
            .or_else(|| state.upcoming.get(&id).map(|it| Self::upcoming(id, it, state)))
            .or_else(|| ended.next().map(|(end, it)| Self::ended(id, it, end, state)))
    }

    fn pending(id: HexBytes<32>, pending: &PendingMessage, state: &RelayerState) -> Self {
        let (report, nonce) = (Self::waiting(id, pending, state), pending.nonce().unwrap_or_default());
        let by_hand = format!(
            "run `igra cancel {id} --key --reason TEXT`, and wait until it is void. Then pay the user by hand, unless a \
             person or an earlier wallet has done so"
        );
        let next = match pending.waits {
            None => None,
            Some(Waits::Finality) => return Self { state: Verdict::Paid, ..report },
            Some(Waits::Unpayable) => {
                let next = match report.recipient {
                    _ if pending.remarks.contains(&Remark::Cancelled) => {
                        format!("Wait until it is void. {IF_CANCELLED}")
                    }
                    Some(_) => format!("If no change of the policy allows the payment, {by_hand}"),
                    None => {
                        format!("Ask the sender of the origin transaction for a Kaspa address, {by_hand}")
                    }
                };
                return Self { state: Verdict::Refused, next: Some(next), ..report };
            }
            Some(Waits::Origin) => Some(
                "If the relayer has caught up, see \"A relayer has stopped\" in docs/runbook.md".to_owned(),
            ),
            Some(Waits::Confirmation) if takeover::holds(state, nonce) => Some(takeover::ADVICE.to_owned()),
            Some(Waits::Confirmation) => Some(by_hand::advice(nonce, state)),
            Some(Waits::Validators) => {
                Some("If that lasts, ask the validators why they do not sign".to_owned())
            }
            Some(Waits::Payment) => Some(format!("`igra why {id}` shows what the members wait for")),
        };
        Self { next, ..report }
    }

    fn upcoming(id: HexBytes<32>, message: &PendingMessage, state: &RelayerState) -> Self {
        let why = format!(
            "its block {} on the origin chain is not confirmed yet",
            message.block.unwrap_or_default()
        );
        Self { why, ..Self::waiting(id, message, state) }
    }

    fn ended(id: HexBytes<32>, message: &PendingMessage, end: End, state: &RelayerState) -> Self {
        let (why, next) = match end {
            End::Paid => ("the payment is final", None),
            End::Zero => ("the amount is less than one sompi", None),
            End::Dropped => (
                "the group has rejected it, and the relayer retries only the 10 000 largest such messages",
                Some(IF_DROPPED),
            ),
            End::Cancelled => ("the message is void", Some(IF_CANCELLED)),
            End::NonceTooLow => ("its nonce is below the policy's firstNonce", Some(IF_OLD)),
            End::Dismissed => {
                ("the message is dismissed", Some("Ask whoever dismissed it whether the user was paid"))
            }
        };
        Self {
            state: Verdict::Ended,
            why: why.to_owned(),
            next: next.map(str::to_owned),
            ..Self::waiting(id, message, state)
        }
    }

    fn waiting(id: HexBytes<32>, message: &PendingMessage, state: &RelayerState) -> Self {
        let transfer = state.transfer(message);
        let script = transfer.as_ref().and_then(|it| it.recipient.as_ref().ok());
        let script = script.filter(|_| !message.remarks.contains(&Remark::InvalidRecipient));
        Self {
            id,
            nonce: message.nonce(),
            state: Verdict::Waits,
            recipient: script
                .zip(state.body_format)
                .and_then(|(script, format)| script.to_address(format.network)),
            amount_sompi: transfer.map(|it| Amount(it.amount)),
            why: message.why.clone(),
            next: None,
            transaction: message.transaction,
            found: message.found,
            held: message.waits == Some(Waits::Confirmation),
        }
    }
}
