//! Follows one payment from request to the end, and shows where it is.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, bail};
use igra_api::{ErrorCode, EventAnswer, EventQuery, Reason, Refusal, routes};
use igra_config::text::visible;
use igra_core::SessionState;
use igra_events::{Request, RequestJson, Submission};
use igra_group::Network;
use igra_tx::EventKey;
use serde_json::{Value, json};

use crate::{
    connect::{Signer, first_answer, is_refusal},
    payments::{
        explanation::with_other_views,
        stops::{ASK_FIRST, describe},
        views::{agreed_end, other_views},
    },
    terminal::Progress,
};

pub const SAME_ID: &str = "A payment that is not void may still be paid. Repeat it only with the same id.";

pub const OTHER_ID: &str = "Another id would be paid in addition, so use one only for a different invoice";
/// The advice for a void request whose id is not at hand.
pub const REPLACE: &str =
    "If the payment is still due, use `igra pay --replaces ID`, which pays it only once";
/// The advice for a void request whose stops and replacement are not at hand.
pub const SEE_WHY: &str = "`igra why ID` shows whether somebody has stopped it, and how to replace it";

const EVERY: Duration = Duration::from_millis(500);
/// A payment that advances needs no explanation.
const STALLED_AFTER: Duration = Duration::from_secs(10);
/// The members have signed the void of a cancelled request by then, unless the wallet cannot pay its fee.
const VOIDS_WITHIN: Duration = Duration::from_secs(90);

/// The error for a request that is void.
#[derive(Debug, thiserror::Error)]
#[error("the request is void, so it will never be paid. {0}")]
pub struct Voided(pub String);

/// How a member's event compares with a request of the same id. A later variant outweighs an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// The member knows only the id.
    Unknown,
    /// The member knows from the chain that the same amount went to the same address.
    SameMoney,
    Same,
    Other,
}

/// Id, amount, recipient and memo in one line. The key stands for a request that the member has not seen.
pub fn summary(event: &EventAnswer) -> String {
    let memo = event.memo.as_deref().filter(|memo| !memo.is_empty());
    let memo = memo.map(|memo| format!(" ({memo})")).unwrap_or_default();
    let id = event.id.as_deref().map(|id| format!("{id}: ")).unwrap_or_default();
    let Some(recipient) = &event.recipient else { return visible(&format!("{id}event {}", event.event)) };
    let to = named(recipient, event.recipient_name.as_deref());
    visible(&format!("{id}{} to {to}{memo}", event.amount_sompi.unwrap_or_default()))
}

/// The output of `igra` has `explanation` also where it is null.
pub fn event_json(event: &EventAnswer) -> Value {
    let mut json = json!(event);
    json["explanation"] = json!(event.explanation);
    json
}

/// The state for people. A void goes through the same states as a payment, which would read as paid.
pub fn state_of(event: &EventAnswer) -> String {
    if event.is_voiding() && event.state != SessionState::Void {
        "voiding".to_owned()
    } else {
        event.state_name()
    }
}

pub fn transaction_of(event: &EventAnswer) -> String {
    event.transaction.map_or("(id unknown)".to_owned(), |id| id.to_string())
}

/// Whether an event has the request's address and amount, if the member knows them.
pub fn moves_same_money(event: &EventAnswer, request: &Request) -> Option<bool> {
    let (recipient, amount) = event.recipient.as_ref().zip(event.amount_sompi)?;
    Some(*recipient == request.recipient && amount.0 == request.amount)
}

impl Likeness {
    pub fn of(event: &EventAnswer, request: &Request, network: Network) -> Self {
        let is_ours = |theirs| request.check(network).is_ok_and(|to| request.payload_hash(&to) == theirs);
        match (event.payload_hash.map(is_ours), moves_same_money(event, request)) {
            (Some(false), _) | (_, Some(false)) => Self::Other,
            (Some(true), _) => Self::Same,
            (None, Some(true)) => Self::SameMoney,
            (None, None) => Self::Unknown,
        }
    }

    /// Why a paid id does not show that the request is paid.
    pub fn doubt(self, id: &str, transaction: &str) -> Option<String> {
        let doubt = match self {
            Self::Same | Self::SameMoney => return None,
            Self::Other => "a member has another payment with this id",
            Self::Unknown => {
                "its amount and address are not known to any queried member. Look up the transaction on the \
                 chain"
            }
        };
        Some(format!("the id {id} was paid by the transaction {transaction}, but {doubt}. {OTHER_ID}"))
    }
}

/// An address, with its name if it has one. The address comes first, so that a name cannot pass for it.
pub fn named(address: &str, name: Option<&str>) -> String {
    name.map_or(address.to_owned(), |name| format!("{address} [{name}]"))
}

/// Whether the recipient can rely on a payment in this state.
pub fn is_done(state: SessionState) -> bool {
    matches!(state, SessionState::Settled | SessionState::Paid)
}

/// Sends a request to the first member that accepts it. A member that responds with an outcome may have dropped the
/// request, so the next member gets it too, until `witnesses` members show that outcome.
pub async fn send(signers: &mut [Signer], witnesses: usize, request: &RequestJson) -> Result<EventAnswer> {
    let (submission, mut last) = (Submission::Request(request.clone()), None);
    let mut ends: Vec<EventAnswer> = Vec::new();
    for signer in signers {
        match signer.call(routes::SUBMIT, &submission).await {
            Ok(receipt) if has_ended(receipt.state) => {
                ends.push(receipt.into());
                if let Some(end) = agreed_end(&ends, witnesses) {
                    return Ok(end.clone());
                }
                last = Some(anyhow!(unconfirmed_end(witnesses)));
            }
            Ok(receipt) => return Ok(receipt.into()),
            // This member knows only that the id was paid. Another one may know more.
            Err(error) if is_refusal(&error, ErrorCode::PaymentUnknown) => last = Some(error),
            // Another member may have accepted it already, or may have another policy.
            Err(error) if error.downcast_ref().is_some_and(Refusal::is_about_request) => {
                bail!(
                    "{} rejected the request: {error}\nIt is not known whether another member has \
                     accepted it. {SAME_ID}",
                    signer.member
                )
            }
            Err(error) => last = Some(error),
        }
    }
    bail!("{:#}\n{SAME_ID}", last.context("the group has no members in this cluster")?)
}

/// Waits until a payment is settled. Fails if it is void, or if that takes too long. Only `void` ends a payment for good: one
/// member may deny it while the others pay. An end counts once `witnesses` members show it.
pub async fn until_settled(
    signers: &mut [Signer],
    witnesses: usize,
    key: EventKey,
    timeout: Duration,
    progress: &Progress,
) -> Result<EventAnswer> {
    let began = Instant::now();
    let (mut reached, mut advanced, mut cancelled) = (None, began, None);
    loop {
        let is_late = began.elapsed() > timeout;
        let why = match first_answer(signers, routes::EVENT.of(key), &()).await {
            Ok(event) if has_ended(event.state) => {
                let mut views = vec![event];
                if witnesses > 1 {
                    views.extend(other_views(signers, key).await);
                }
                match agreed_end(&views, witnesses) {
                    Some(event) if is_done(event.state) => return Ok(event.clone()),
                    Some(_void) => {
                        let stops = with_other_views(views.swap_remove(0), signers).await.all_stops();
                        let stopped = format!("{}. {ASK_FIRST}", describe("It", &stops));
                        bail!(Voided(if stops.is_empty() { SEE_WHY.to_owned() } else { stopped }))
                    }
                    None => unconfirmed_end(witnesses),
                }
            }
            Ok(event)
                if is_cancelled(&event)
                    && cancelled.get_or_insert_with(Instant::now).elapsed() > VOIDS_WITHIN
                    && other_views(signers, key).await.iter().all(is_cancelled) =>
            {
                let why = with_other_views(event, signers).await.why().to_owned();
                bail!("the outcome is not certain until the request is void. {why}\n{SAME_ID}")
            }
            // A payment that is under way needs no second opinion.
            Ok(event) if is_late || event.denial.is_some() => {
                with_other_views(event, signers).await.why().to_owned()
            }
            Ok(event) => {
                if reached.replace((event.state, event.depth)) != reached {
                    advanced = Instant::now();
                }
                match advanced.elapsed() < STALLED_AFTER && !event.is_voiding() {
                    true => event.depth.map_or("waiting for its transaction".to_owned(), |depth| {
                        format!("waiting until it is settled: depth {depth}")
                    }),
                    false => event.why().to_owned(),
                }
            }
            Err(error) => format!("{error:#}"),
        };
        if is_late {
            bail!("the outcome of the payment is not known yet: {why}\n{SAME_ID}");
        }
        progress.doing(why);
        tokio::time::sleep(EVERY).await;
    }
}

/// Whether a cancel is all that has happened to the request: neither a payment nor a void is signed.
fn is_cancelled(event: &EventAnswer) -> bool {
    event.explanation.as_ref().is_some_and(|it| it.reason == Reason::Cancelled)
}

fn has_ended(state: SessionState) -> bool {
    is_done(state) || state == SessionState::Void
}

fn unconfirmed_end(witnesses: usize) -> String {
    format!("a member says that the request has ended, and {witnesses} must confirm that")
}

/// Calls `each` with the events of a query, page by page. Returns whether these were all.
pub async fn read_events(
    signers: &mut [Signer],
    query: fn(Option<EventKey>) -> EventQuery,
    max_pages: usize,
    mut each: impl FnMut(EventAnswer),
) -> Result<bool> {
    let mut after = None;
    for _ in 0..max_pages {
        let page = first_answer(signers, routes::EVENTS, &query(after)).await?;
        page.events.into_iter().for_each(&mut each);
        let Some(next) = page.next else { return Ok(true) };
        after = Some(next);
    }
    Ok(false)
}
