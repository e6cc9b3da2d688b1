//! Runs a job until it is stopped, and keeps it connected to a Kaspa node.

use std::{convert::Infallible, time::Duration};

use anyhow::Result;
use igra_group::Network;
use tokio::{
    signal::unix::{Signal, SignalKind, signal},
    time::sleep,
};

use crate::{
    kaspad::{Kaspad, NodeFlags},
    terminal::in_words,
};

/// The time between a failure of the Kaspa node and the next connection.
const RECONNECT: Duration = Duration::from_secs(2);

/// The signal that stops a job.
pub struct Sigterm(Signal);

impl Sigterm {
    /// From now on, SIGTERM does not kill the process. It waits for [`Self::ends`].
    pub fn catch() -> Result<Self> {
        Ok(Self(signal(SignalKind::terminate())?))
    }

    /// Does the work until SIGTERM drops it, which is a success.
    pub fn ends(mut self, work: impl Future<Output = Result<()>>) -> impl Future<Output = Result<()>> {
        // A job's future is large, and an `async fn` would hold it twice.
        let work = Box::pin(work);
        async move {
            tokio::select! {
                result = work => result,
                _ = self.0.recv() => Ok(()),
            }
        }
    }
}

/// Lets the job work with a Kaspa node. Whenever that fails, it tells the job the cause, and connects to the next node.
pub async fn keep_connected<J>(
    kaspad: &NodeFlags,
    network: Network,
    job: &mut J,
    mut work: impl AsyncFnMut(&mut J, &Kaspad) -> Result<Infallible>,
    failed: impl Fn(&mut J, String),
) -> Infallible {
    let mut nodes = kaspad.on(network);
    loop {
        let error = match nodes.connect().await {
            Ok(node) => {
                let Err(error) = work(job, &node).await;
                node.close().await;
                error
            }
            Err(error) => error,
        };
        failed(job, in_words(&error));
        sleep(RECONNECT).await;
    }
}
