//! Finds the members behind a load balancer, and repeats a request until it reaches one of them.

use std::{collections::BTreeSet, time::Duration};

use futures::{StreamExt, stream::FuturesUnordered};
use hyper::StatusCode;
use igra_group::MAX_MEMBERS;
use tokio::time::{Instant, sleep, timeout};

use super::{Client, Error, Outgoing, Response, Url};
use crate::{refusal::ErrorCode, routes};

/// The search for one member ends after this time, or after this many attempts.
const DEADLINE: Duration = Duration::from_secs(30);
const MAX_ATTEMPTS: usize = 200;
/// An attempt may have reached a member that hangs, so a parallel attempt starts after this time.
const HEDGE_AFTER: Duration = Duration::from_secs(2);
/// The longest pause after a failure, which may be due to the load balancer's rate limit.
const PAUSE: Duration = Duration::from_millis(500);
/// The search for all members ends when this many probes per known member have shown no new name.
const PROBES: usize = 8;
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// No member can have this name.
const NOBODY: &str = "?";

impl Client {
    /// The names that the members behind a URL report. A load balancer has several. The probes carry no token. Members
    /// that are down are not found.
    pub async fn members_at(url: &Url) -> BTreeSet<String> {
        let (mut members, mut in_vain, mut probes) = (BTreeSet::new(), 0, FuturesUnordered::new());
        while members.len() <= usize::from(MAX_MEMBERS) {
            while probes.len() < PROBES && in_vain + probes.len() < PROBES * members.len().max(1) {
                probes.push(probe(url));
            }
            let Some(name) = probes.next().await else { break };
            in_vain = if name.is_some_and(|name| members.insert(name)) { 0 } else { in_vain + 1 };
        }
        members
    }

    /// Sends a request until the response is from this client's member. Every other outcome may be due to another member.
    pub(super) async fn search(&mut self, url: &Url, request: &Outgoing) -> Result<Response, Error> {
        let attempt = async |mut client: Self, pause: Duration| {
            sleep(pause).await;
            let began = Instant::now();
            (client.exchange(request).await, client, began.elapsed())
        };
        let first = Self { connection: self.connection.take(), ..self.without_connection(url) };
        let mut attempts = FuturesUnordered::from_iter([attempt(first, Duration::ZERO)]);
        let (began, mut last, mut reached) = (Instant::now(), Err(Error::Timeout), None);
        for _ in (0..MAX_ATTEMPTS).take_while(|_| began.elapsed() < DEADLINE) {
            let Ok(Some((outcome, mut client, took))) = timeout(HEDGE_AFTER, attempts.next()).await else {
                attempts.push(attempt(self.without_connection(url), Duration::ZERO));
                continue;
            };
            if outcome.as_ref().is_ok_and(|response| response.is_from_member) {
                self.connection = client.connection;
                return outcome;
            }
            let other = outcome.as_ref().ok().and_then(Response::other_member);
            // Some load balancers choose a member for each connection, and not for each request.
            if other.is_none() || other == reached {
                client.connection = None;
            }
            // The pause is random, so that the clients for several members do not take turns in step.
            let pause = if other.is_some() { took.min(PAUSE) } else { PAUSE };
            attempts.push(attempt(client, pause.mul_f64(rand::random())));
            (last, reached) = (outcome, other);
        }
        last.and_then(|response| match response.status.is_success() {
            true => Err(Error::Connection(
                "the responses at this URL lack the header Igra-Member: let the proxy pass it, or use a URL for each member".into(),
            )),
            false => Ok(response),
        })
    }

    /// The same client, without a connection.
    fn without_connection(&self, url: &Url) -> Self {
        let Self { token, member, max_body_bytes, .. } = self;
        Self {
            token: token.clone(),
            member: member.clone(),
            max_body_bytes: *max_body_bytes,
            ..Self::at(url.clone())
        }
    }
}

impl Response {
    /// The name of the member that has rejected the request because it is addressed to another member.
    pub(super) fn other_member(&self) -> Option<String> {
        let refusal = self.refusal().filter(|refusal| refusal.is(ErrorCode::Misdirected))?;
        refusal.detail("member").map(str::to_owned)
    }
}

/// The name of the member that a new connection leads to.
async fn probe(url: &Url) -> Option<String> {
    let mut client = Client::at(url.clone()).for_member(NOBODY).with_max_body_bytes(64 * 1024);
    let request = Outgoing::of(&routes::IDENTITY, &()).ok()?;
    let response = timeout(PROBE_TIMEOUT, client.exchange(&request)).await.ok()?.ok()?;
    if [StatusCode::TOO_MANY_REQUESTS, StatusCode::SERVICE_UNAVAILABLE].contains(&response.status) {
        sleep(PAUSE).await;
    }
    response.other_member()
}
