//! Tells a call to one member when enough other members have responded to the same question.

use std::{future::pending, time::Duration};

use tokio::sync::watch;

/// How long a request may still take once enough other members have responded. Its member then counts as silent.
pub(super) const GRACE: Duration = Duration::from_secs(2);

/// The number of responses that the round still lacks.
pub(super) struct Others(pub watch::Receiver<usize>);

impl Others {
    /// False if the round was abandoned.
    pub(super) fn are_asked(&self) -> bool {
        self.0.has_changed().is_ok()
    }

    pub(super) async fn until_enough(&mut self) {
        if self.0.wait_for(|missing| *missing == 0).await.is_err() {
            pending().await
        }
    }
}
