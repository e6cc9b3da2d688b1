//! Asks the members which messages they have taken.
//!
//! A member that was away does not know every message. So the answers count only if one is from each possible quorum.

use std::{collections::BTreeSet, time::Duration};

use anyhow::{Context, Result, anyhow};
use futures::future::join_all;
use igra_api::rpc::{self, ByRoute, TakenMessages};
use igra_events::hyperlane::Route;
use tokio::time::timeout;

use crate::connect::Signer;

/// A member that hangs delays each round by this.
const PATIENCE: Duration = Duration::from_secs(5);
/// No further page is asked for, because a node that is still syncing lacks all of the group's messages.
const MAX_MESSAGES: usize = 5_000;

/// Asks for the messages of a route from a nonce on. Without `wants_all`, one page is enough.
///
/// Only those that answer stay `present`, so that one which hangs gets no delivery. Returns also why one is `away`.
pub async fn ask(
    present: &mut Vec<Signer>,
    away: &mut Vec<Signer>,
    route: Route,
    from: u32,
    wants_all: bool,
) -> Result<(Vec<TakenMessages>, Option<anyhow::Error>)> {
    let mut all = Vec::from_iter(present.drain(..).chain(away.drain(..)));
    let asked = join_all(all.iter_mut().map(|signer| ask_one(signer, route, from, wants_all))).await;
    let (mut answers, mut failure) = (Vec::new(), None);
    for (answer, signer) in asked.into_iter().zip(all) {
        if answer.is_ok() { &mut *present } else { &mut *away }.push(signer);
        match answer {
            Ok(taken) => answers.push(taken),
            Err(error) => failure = Some(error),
        }
    }
    let heard = BTreeSet::from_iter(answers.iter().map(|taken| &taken.member)).len();
    let too_few = match answers.iter().map(|taken| taken.members_needed).max() {
        Some(needed) if heard >= needed => return Ok((answers, failure)),
        Some(needed) => {
            format!(
                "only {heard} of the {needed} members that the relayer needs reported their accepted messages"
            )
        }
        None => "no member reported its accepted messages".to_owned(),
    };
    Err(failure
        .unwrap_or_else(|| {
            anyhow!(
                "pass a separate --url for each member, or start more of the members behind the load balancer"
            )
        })
        .context(too_few))
}

async fn ask_one(signer: &mut Signer, route: Route, from: u32, wants_all: bool) -> Result<TakenMessages> {
    let mut taken = page(signer, route, from).await?;
    let mut asked = from;
    // Two messages may have one nonce, so a page begins with the last nonce of the one before.
    while let Some(last) = taken.messages.last().filter(|last| taken.more && last.nonce > asked)
        && wants_all
        && taken.messages.len() < MAX_MESSAGES
    {
        asked = last.nonce;
        let next = page(signer, route, asked).await?;
        taken.messages.extend(next.messages);
        taken.more = next.more;
    }
    Ok(taken)
}

async fn page(signer: &mut Signer, route: Route, from: u32) -> Result<TakenMessages> {
    let params = ByRoute::new(route, from);
    let answers = timeout(PATIENCE, signer.batch(&rpc::TAKEN, &[params])).await;
    let answer = answers.with_context(|| format!("{} does not respond", signer.member))??.remove(0);
    answer.with_context(|| format!("{} rejected the request", signer.member))
}
