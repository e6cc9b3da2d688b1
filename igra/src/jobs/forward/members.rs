//! Asks each member, independently, whether it records accounts, how far it has read, and how full its memory is.

use std::{
    cell::RefCell,
    convert::Infallible,
    future::pending,
    time::{Duration, Instant},
};

use anyhow::{Result, ensure};
use futures::future::join_all;
use igra_api::{Capacity, DepositsQuery, FeedQuery, routes};
use igra_group::GroupId;
use tokio::time::sleep;

use super::{
    capacity::{Capacities, Load},
    feeds::{FeedReport, Feeds},
};
use crate::{connect::Signer, members::pool::Pool, terminal::in_words};

const POLL: Duration = Duration::from_secs(3);
const MAX_RESPONSE_BYTES: usize = 1024 * 1024;

pub struct FeedReports {
    pub feeds: Feeds,
    pub capacities: Capacities,
}

pub async fn watch(mut members: Pool, group: GroupId, reports: &RefCell<FeedReports>) -> Infallible {
    let poll_all = async |signers: Vec<Signer>| {
        reports.borrow_mut().keep(&Vec::from_iter(signers.iter().map(|signer| signer.member.as_str())));
        join_all(signers.into_iter().map(|signer| poll(signer, group, reports))).await;
        pending().await
    };
    members.with_signers(MAX_RESPONSE_BYTES, poll_all).await
}

async fn poll(mut signer: Signer, group: GroupId, reports: &RefCell<FeedReports>) {
    loop {
        // A member above its limits may not show its feed, but its capacity must still count.
        let (capacity, report) = match ask_capacity(&mut signer, group).await {
            Ok((name, capacity)) => (Some(capacity), ask_feed(&mut signer, name).await),
            Err(error) => (None, Err(error)),
        };
        reports.borrow_mut().note(&signer.member, capacity, report.map_err(|error| in_words(&error)));
        sleep(POLL).await;
    }
}

/// Also returns the name that the member gives itself.
async fn ask_capacity(signer: &mut Signer, group: GroupId) -> Result<(String, Capacity)> {
    let identity = signer.call(routes::IDENTITY, &()).await?;
    ensure!(
        identity.group == group,
        "it is a member of another group, so correct --url. After a move, this forwarder needs the old group's members"
    );
    let capacity = signer.call(routes::CAPACITY, &()).await?;
    ensure!(capacity.utxos.is_some(), "it has not read the group's UTXOs yet");
    Ok((identity.member, capacity))
}

async fn ask_feed(signer: &mut Signer, name: String) -> Result<FeedReport> {
    let (mut deposits, mut feed) = (DepositsQuery::new(0), FeedQuery::default());
    (deposits.limit, feed.limit, feed.gaps) = (Some(1), Some(0), true);
    let daa_score = signer.call(routes::DEPOSITS, &deposits).await?.daa_score;
    Ok(FeedReport { name, daa_score, through: signer.call(routes::FEED, &feed).await?.through.0 })
}

impl FeedReports {
    fn note(&mut self, member: &str, capacity: Option<Capacity>, report: Result<FeedReport, String>) {
        let daa_score = report.as_ref().ok().map(|report| report.daa_score);
        self.capacities.note(member, capacity.map(|capacity| Load { capacity, daa_score }));
        self.feeds.note(member, report, Instant::now());
    }

    fn keep(&mut self, members: &[&str]) {
        self.capacities.keep(members);
        self.feeds.keep(members);
    }
}
