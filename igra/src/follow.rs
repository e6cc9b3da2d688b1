//! Follows one payment from request to the end, and shows where it is.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use igra_core::SessionState;
use igra_tx::PayloadHash;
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
    pub event: String,
    pub state: SessionState,
    #[serde(default)]
    pub transaction: Option<String>,
    #[serde(default)]
    pub recipient: Option<String>,
    #[serde(default)]
    pub amount_sompi: Option<String>,
    #[serde(default)]
    pub memo: Option<String>,
    #[serde(default)]
    pub payload_hash: Option<PayloadHash>,
    #[serde(default)]
    pub denial: Option<Denial>,
    #[serde(default)]
    pub explanation: Option<Explanation>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Denial {
    pub code: String,
    pub rule: String,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Explanation {
    pub text: String,
}

#[derive(Deserialize)]
struct Page {
    events: Vec<Event>,
    next: Option<String>,
}

impl Event {
    /// Why the payment is where it is.
    pub fn why(&self) -> &str {
        self.explanation.as_ref().map_or("", |explanation| &explanation.text)
    }
}

/// Whether the recipient can rely on a payment in this state.
pub fn is_done(state: SessionState) -> bool {
    matches!(state, SessionState::Settled | SessionState::Paid)
}

/// Waits until a payment is settled. Fails if it is void, or if that takes too long. Only `void` ends a payment for good: one
/// member may deny it while the others pay.
pub async fn until_settled(
    signers: &mut [Signer],
    key: &str,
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
            bail!("it is not settled yet: {why}\n{SAME_ID}");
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
