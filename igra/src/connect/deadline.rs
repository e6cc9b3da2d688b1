//! Bounds the waits of a command that must end quickly, whatever hangs.

use std::{pin::pin, time::Duration};

use anyhow::{Result, anyhow};
use tokio::time::{Instant, timeout, timeout_at};

/// The time by which the command must have all responses.
#[derive(Clone, Copy)]
pub struct Deadline(Instant);

impl Deadline {
    /// A member that hangs leaves time for further requests to the others.
    pub const FOR_MEMBERS: Duration = Duration::from_secs(5);
    const FOR_ALL: Duration = Duration::from_secs(9);

    pub fn start() -> Self {
        Self(Instant::now() + Self::FOR_ALL)
    }

    /// Waits until the deadline at most. `who` is named in the error.
    pub async fn wait<T>(self, who: &str, response: impl Future<Output = Result<T>>) -> Result<T> {
        timeout_at(self.0, response).await.map_err(|_| anyhow!("{who} did not respond in time"))?
    }

    pub async fn wait_briefly<T>(self, who: &str, response: impl Future<Output = Result<T>>) -> Result<T> {
        Self(self.0.min(Instant::now() + Self::FOR_MEMBERS)).wait(who, response).await
    }
}

/// Says what the command waits for, if that takes more than a second.
pub async fn with_notice<T>(who: &str, response: impl Future<Output = T>) -> T {
    let mut response = pin!(response);
    match timeout(Duration::from_secs(1), &mut response).await {
        Ok(response) => response,
        Err(_) => {
            eprintln!("  waiting for {who}");
            response.await
        }
    }
}
