//! `igra reserve run`: keeps the group's balance between the policy's marks, with refills from the reserve and by returning
//! a surplus.
//!
//! The job stores nothing. It reads balances from its own Kaspa node, and everything else from several members that agree.
//!
//! `agreement`, `decide`, `mempool` and `surplus` decide. `job`, `members` and `admin` do the I/O.

mod admin;
mod agreement;
mod decide;
mod job;
mod members;
mod mempool;
mod surplus;

use std::{net::SocketAddr, path::PathBuf};

use anyhow::{Result, ensure};
use clap::Args;
use tokio::signal::unix::{SignalKind, signal};

use self::{admin::Admin, job::Job};
use super::key::Key;
use crate::{
    connect::urls::CompanionUrlFlags, kaspad::NodeFlags, service::members::Members, wallet::WalletFlags,
};

pub const EXAMPLES: &str = "Examples:
  igra reserve run --key refill.key --config group.yaml --node grpc://localhost:16110 \\
    --url http://alpha:8080 --url http://beta:8080 --url http://gamma:8080 --access refill --metrics 127.0.0.1:9090

The job runs until it is stopped, and its token needs the roles read and submit. It stores nothing, and you can run
several copies. It needs each member's own URL, not a load balancer.

The reserve is optional and unaudited. See docs/guides/refill-from-a-reserve.md.";

#[derive(Args, Debug)]
#[command(mut_arg("url", |url| url.help("The API of a member, as https://HOST or NAME=https://HOST:PORT/PREFIX. Repeat it for each member")))]
pub struct Run {
    /// The refill key, which signs refills and the requests that return a surplus
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    #[command(flatten)]
    wallet: WalletFlags,
    #[command(flatten)]
    kaspad: NodeFlags,
    #[command(flatten)]
    urls: CompanionUrlFlags,
    /// Serve /metrics, /health/live and /health/ready at this address
    #[arg(long, value_name = "IP:PORT")]
    metrics: Option<SocketAddr>,
}

impl Run {
    pub async fn run(self) -> Result<()> {
        let (urls, key, group) = (self.urls.resolve()?, Key::read(&self.key)?, self.wallet.group().await?);
        let mut terminated = signal(SignalKind::terminate())?;
        let quorum = group.quorum().get().into();
        ensure!(
            urls.url.len() >= quorum,
            "pass --url once for each member, and for at least {quorum}: behind one load balancer, a dishonest member \
             could pose as several"
        );
        let members = Members::find(urls, quorum, "job", "agree on the reserve").await?;
        let job = Job::new(group, key, Admin::start(self.metrics).await?);
        tokio::select! {
            never = job.run(&self.kaspad, members) => match never {},
            _ = terminated.recv() => Ok(()),
        }
    }
}
