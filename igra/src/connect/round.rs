//! Asks several members at once, so that one that hangs delays a command only once, and only briefly.

use anyhow::Result;
use futures::future::join_all;
use igra_api::Refusal;
use tokio::sync::watch;

use crate::connect::{Signer, others::Others};

/// One question to several members.
pub struct Round {
    /// How many more responses the round needs. After these, the other members get only a short grace period.
    missing: watch::Sender<usize>,
}

/// Reads from each member. One response is enough to give up on a member that hangs.
pub async fn ask_each<T>(
    signers: &mut [Signer],
    ask: impl AsyncFn(&mut Signer) -> Result<T>,
) -> Vec<Result<T>> {
    Round::needing(1).ask_each(signers, ask).await
}

impl Round {
    pub fn needing(responses: usize) -> Self {
        Self { missing: watch::Sender::new(responses) }
    }

    /// For a command, which may need a larger quorum than a majority.
    pub fn needing_all_but_one_of(members: usize) -> Self {
        Self::needing(members.saturating_sub(1).max(members / 2 + 1))
    }

    pub fn needing_majority_of(members: usize) -> Self {
        Self::needing(members / 2 + 1)
    }

    /// The results are in the order of the signers.
    pub async fn ask_each<T>(
        &self,
        signers: &mut [Signer],
        ask: impl AsyncFn(&mut Signer) -> Result<T>,
    ) -> Vec<Result<T>> {
        join_all(signers.iter_mut().map(|signer| self.ask(signer, &ask))).await
    }

    /// One member's part in the round.
    pub async fn ask<T>(
        &self,
        signer: &mut Signer,
        ask: impl AsyncFnOnce(&mut Signer) -> Result<T>,
    ) -> Result<T> {
        signer.others = Some(Others(self.missing.subscribe()));
        let answer = ask(signer).await;
        signer.others = None;
        if answer.as_ref().err().is_none_or(|error| error.is::<Refusal>()) {
            self.missing.send_modify(|missing| *missing = missing.saturating_sub(1));
        }
        answer
    }
}
