//! Follows one payment from request to the end, and shows where it is.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use igra_core::SessionState;
use serde::{Deserialize, Serialize};

use crate::{progress::Progress, signer::Signer};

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
    pub explanation: Option<Explanation>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Explanation {
    pub text: String,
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

/// Whether a payment in this state will never be paid.
pub fn has_failed(state: SessionState) -> bool {
    matches!(state, SessionState::Denied | SessionState::Expired | SessionState::Void)
}

/// Waits until a payment is settled. Fails if it never will be, or if that takes too long.
pub async fn until_settled(
    signers: &mut [Signer],
    key: &str,
    timeout: Duration,
    progress: &Progress,
) -> Result<Event> {
    let began = Instant::now();
    let mut last = None;
    loop {
        // Members restart, so another one is asked if this one does not answer.
        let mut found = None;
        for signer in &mut *signers {
            match signer.get::<Event>(&format!("/v1/events/{key}")).await {
                Ok(event) => {
                    found = Some(event);
                    break;
                }
                Err(error) => last = Some(format!("{error:#}")),
            }
        }
        if let Some(event) = found {
            if is_done(event.state) {
                return Ok(event);
            }
            if has_failed(event.state) {
                bail!("it will not be paid: {}", event.why());
            }
            last = Some(event.why().to_owned());
        }
        let last = last.clone().unwrap_or_default();
        if began.elapsed() > timeout {
            bail!("it is not settled yet, and goes on by itself. Run the same command again to look. {last}");
        }
        progress.doing(last);
        tokio::time::sleep(EVERY).await;
    }
}
