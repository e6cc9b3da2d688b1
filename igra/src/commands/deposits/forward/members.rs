//! Asks each member whether it records accounts, how far it has read the chain, and how full its memory is. A slow member
//! delays no other.

use std::{
    cell::RefCell,
    collections::BTreeSet,
    convert::Infallible,
    time::{Duration, Instant},
};

use anyhow::{Result, bail, ensure};
use futures::future::join_all;
use igra_api::{Capacity, DepositsQuery, ErrorCode, FeedQuery, client::Token, routes};
use igra_group::GroupId;
use tokio::time::{sleep, timeout};

use super::{
    capacity::{Capacities, Load},
    feeds::{Feeds, Report},
};
use crate::{
    connect::{Signer, UrlFlags, is_refusal},
    terminal::in_words,
};

const POLL: Duration = Duration::from_secs(3);
/// After this time, a load balancer may have other members.
const SEARCH_AGAIN: Duration = Duration::from_secs(300);
/// The next search begins after this time if too few members were found behind a load balancer.
const SEARCH_SOON: Duration = Duration::from_secs(15);
const MAX_RESPONSE_BYTES: usize = 1024 * 1024;

/// The members' last responses.
pub struct Reports {
    pub feeds: Feeds,
    pub capacities: Capacities,
}

/// Fails if the URLs lead to so few members that the forwarder would pause for ever.
pub async fn check_enough(urls: &UrlFlags, needed: usize) -> Result<()> {
    let found = BTreeSet::from_iter(urls.signers(&None).await.into_iter().map(|signer| signer.member)).len();
    ensure!(
        found >= needed,
        "{needed} members must record which account has paid, but --url leads to only {found}: pass --url once \
         for each member. Behind a load balancer, {needed} members must be running when the forwarder starts"
    );
    Ok(())
}

/// Keeps `reports` up to date.
pub async fn watch(
    urls: &UrlFlags,
    mut token: Option<Token>,
    group: GroupId,
    needed: usize,
    reports: &RefCell<Reports>,
) -> Infallible {
    loop {
        let signers = urls.signers(&token).await;
        reports.borrow_mut().keep(&Vec::from_iter(signers.iter().map(|signer| signer.member.as_str())));
        let until_search = if signers.len() < needed { SEARCH_SOON } else { SEARCH_AGAIN };
        let polls = signers.into_iter().map(|signer| poll(signer, group, reports));
        tokio::select! {
            _ = timeout(until_search, join_all(polls)) => {}
            new = next_token(urls, &token, POLL) => token = new,
        }
    }
}

/// Waits until the token file has another token. A file that cannot be read changes nothing.
async fn next_token(urls: &UrlFlags, current: &Option<Token>, interval: Duration) -> Option<Token> {
    loop {
        sleep(interval).await;
        match urls.token() {
            Ok(token) if token != *current => return token,
            Ok(_) | Err(_) => {}
        }
    }
}

async fn poll(signer: Signer, group: GroupId, reports: &RefCell<Reports>) {
    let mut signer = signer.with_max_body_bytes(MAX_RESPONSE_BYTES);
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
    let capacity = match signer.call(routes::CAPACITY, &()).await {
        Err(error) if is_refusal(&error, ErrorCode::NotFound) => {
            bail!("its signer version does not record accounts, so upgrade the group")
        }
        response => response?,
    };
    ensure!(capacity.utxos.is_some(), "it has not read the group's UTXOs yet");
    Ok((identity.member, capacity))
}

async fn ask_feed(signer: &mut Signer, name: String) -> Result<Report> {
    let (mut deposits, mut feed) = (DepositsQuery::new(0), FeedQuery::default());
    (deposits.limit, feed.limit, feed.gaps) = (Some(1), Some(0), true);
    let daa_score = signer.call(routes::DEPOSITS, &deposits).await?.daa_score;
    Ok(Report { name, daa_score, through: signer.call(routes::FEED, &feed).await?.through.0 })
}

impl Reports {
    fn note(&mut self, member: &str, capacity: Option<Capacity>, report: Result<Report, String>) {
        let daa_score = report.as_ref().ok().map(|report| report.daa_score);
        self.capacities.note(member, capacity.map(|capacity| Load { capacity, daa_score }));
        self.feeds.note(member, report, Instant::now());
    }

    fn keep(&mut self, members: &[&str]) {
        self.capacities.keep(members);
        self.feeds.keep(members);
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Flags {
        #[command(flatten)]
        urls: UrlFlags,
    }

    #[tokio::test]
    async fn a_replaced_token_is_used_at_once_and_a_removed_one_is_kept() {
        let folder = tempfile::tempdir().unwrap();
        let (access, file) = (folder.path().to_str().unwrap(), folder.path().join("api.token"));
        let Flags { urls } = Flags::parse_from(["igra", "--url", "http://127.0.0.1:1", "--access", access]);
        fs::write(&file, "old").unwrap();
        let old = urls.token().unwrap();
        let next = || next_token(&urls, &old, Duration::from_millis(1));

        assert!(timeout(Duration::from_millis(50), next()).await.is_err());
        fs::remove_file(&file).unwrap();
        assert!(timeout(Duration::from_millis(50), next()).await.is_err());
        fs::write(&file, "new\n").unwrap();

        assert_eq!(next().await.unwrap().as_str(), "new");
    }
}
