//! Follows one payment from request to the end, and shows where it is.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use igra_config::text::visible;
use igra_core::SessionState;
use igra_events::Request;
use igra_group::{Network, Sompi};
use igra_tx::{EventKey, PayloadHash};
use serde::{Deserialize, Serialize};

use crate::{
    progress::Progress,
    signer::{Signer, first_answer},
};

pub const SAME_ID: &str = "A payment that is not void may still be paid. Repeat it only with the same id.";

const EVERY: Duration = Duration::from_millis(500);

/// A payment as a signer shows it.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Event {
    pub event: EventKey,
    pub state: SessionState,
    #[serde(default)]
    pub transaction: Option<String>,
    #[serde(default)]
    pub recipient: Option<String>,
    #[serde(default)]
    pub amount_sompi: Option<String>,
    #[serde(default)]
    pub memo: Option<String>,
    /// Signers of earlier versions do not tell it.
    pub id: Option<String>,
    #[serde(default)]
    pub payload_hash: Option<PayloadHash>,
    #[serde(default)]
    pub denial: Option<Denial>,
    #[serde(default)]
    pub explanation: Option<Explanation>,
    /// The fee of the whole transaction.
    #[serde(default)]
    pub fee_sompi: Option<String>,
    /// The number of payments in that transaction.
    #[serde(default)]
    pub fee_shared_by: Option<u32>,
    /// `pay` or `void`, once it has a proposal.
    #[serde(default, skip_serializing)]
    pub kind: Option<String>,
    /// The members whose partial is known.
    #[serde(default, skip_serializing)]
    pub partials: Vec<serde_json::Value>,
    pub source: Option<String>,
    pub recipient_name: Option<String>,
    pub deadline: Option<u64>,
    /// The deadline that the request itself has.
    pub own_deadline: Option<u64>,
    #[serde(default)]
    pub above: Vec<Above>,
}

/// A line of the policy's `above` that a payment must meet.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Above {
    pub approvals: u8,
    pub answered: Vec<String>,
    pub unanswered: Vec<String>,
    pub until: Option<u64>,
}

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

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Denial {
    pub code: String,
    pub rule: String,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Explanation {
    #[serde(default)]
    pub reason: String,
    pub text: String,
}

/// A page of events, in the order of their keys.
#[derive(Deserialize)]
pub struct Page {
    pub events: Vec<Event>,
    pub next: Option<EventKey>,
}

impl Event {
    /// Why the payment is where it is.
    pub fn why(&self) -> &str {
        self.explanation.as_ref().map_or("", |explanation| &explanation.text)
    }

    /// Id, amount, recipient and memo in one line.
    pub fn summary(&self) -> String {
        let amount =
            self.amount_sompi.as_deref().and_then(|text| text.parse().ok()).map(Sompi).unwrap_or_default();
        let memo = self.memo.as_deref().filter(|memo| !memo.is_empty());
        let memo = memo.map(|memo| format!(" ({memo})")).unwrap_or_default();
        let id = self.id.as_deref().map(|id| format!("{id}: ")).unwrap_or_default();
        let to = named(self.recipient.as_deref().unwrap_or("?"), self.recipient_name.as_deref());
        visible(&format!("{id}{amount} to {to}{memo}")).to_string()
    }

    pub fn fee(&self) -> Option<Sompi> {
        self.fee_sompi.as_ref()?.parse().ok().map(Sompi)
    }

    pub fn likeness(&self, request: &Request, network: Network) -> Likeness {
        let is_ours = |theirs| request.check(network).is_ok_and(|to| request.payload_hash(&to) == theirs);
        match (self.payload_hash.map(is_ours), self.moves_same_money(request)) {
            (Some(false), _) | (_, Some(false)) => Likeness::Other,
            (Some(true), _) => Likeness::Same,
            (None, Some(true)) => Likeness::SameMoney,
            (None, None) => Likeness::Unknown,
        }
    }

    /// Whether it has the request's address and amount, if the member knows them.
    pub fn moves_same_money(&self, request: &Request) -> Option<bool> {
        let (recipient, amount) = self.recipient.as_ref().zip(self.amount_sompi.as_ref())?;
        Some(*recipient == request.recipient && amount.parse() == Ok(request.amount.0))
    }
}

impl Likeness {
    /// Why a paid id does not show that the request is paid.
    pub fn doubt(self, id: &str, transaction: Option<&str>) -> Option<String> {
        let paid = || {
            format!("the id {id} was paid by the transaction {}", transaction.unwrap_or("of another member"))
        };
        match self {
            Self::Same | Self::SameMoney => None,
            Self::Other => Some(format!(
                "{}, but a member has another payment under it. A new payment needs a new id",
                paid()
            )),
            Self::Unknown => Some(format!(
                "{}, but its amount and address are not known to any member here. Look at the chain: only if that was \
                 another payment, give this one a new id",
                paid()
            )),
        }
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

/// Waits until a payment is settled. Fails if it is void, or if that takes too long. Only `void` ends a payment for good: one
/// member may deny it while the others pay.
pub async fn until_settled(
    signers: &mut [Signer],
    key: EventKey,
    timeout: Duration,
    progress: &Progress,
) -> Result<Event> {
    let began = Instant::now();
    loop {
        let why = match first_answer::<Event>(signers, &format!("/v1/events/{key}")).await {
            Ok(event) if is_done(event.state) => return Ok(event),
            Ok(event) if event.state == SessionState::Void => bail!("it will never be paid: {}", event.why()),
            Ok(event) => event.why().to_owned(),
            Err(error) => format!("{error:#}"),
        };
        if began.elapsed() > timeout {
            bail!("it is not known yet whether it is paid: {why}\n{SAME_ID}");
        }
        progress.doing(why);
        tokio::time::sleep(EVERY).await;
    }
}

/// Calls `each` with the open events, page by page. Returns whether these were all.
pub async fn open_events(
    signers: &mut [Signer],
    max_pages: usize,
    mut each: impl FnMut(Event),
) -> Result<bool> {
    let mut after = String::new();
    for _ in 0..max_pages {
        let page: Page = first_answer(signers, &format!("/v1/events?open=true&limit=500{after}")).await?;
        page.events.into_iter().for_each(&mut each);
        let Some(next) = page.next else { return Ok(true) };
        after = format!("&after={next}");
    }
    Ok(false)
}
