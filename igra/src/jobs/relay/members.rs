//! Sends requests to all members at once, and limits the time and the memory that each of them can cost.

use std::{collections::BTreeMap, time::Duration};

use anyhow::{Context, Result, anyhow};
use futures::future::join_all;
use igra_api::{
    ErrorCode, Refusal,
    client::Token,
    rpc::{self, ByRoute, TakenMessages},
};
use igra_events::hyperlane::{BodyFormat, Route};
use igra_group::Sompi;
use serde::{Serialize, de::DeserializeOwned};
use tokio::time::{Instant, timeout};

use super::compare::{MAX_UNFOUND, MemberReport};
use crate::{
    connect::{Signer, UrlFlags},
    members::{
        pool::{PATIENCE, SEARCH_AGAIN, search},
        replies::{Reply, count, quoted, shared_urls},
        trust::Trust,
    },
    terminal::in_words,
};

/// A member that responds slowly delays each round by at most this.
const ROUND_TIMEOUT: Duration = Duration::from_secs(10);
/// A batch of this many calls stays below a member's limits, and its response below the relayer's.
const BATCH_CALLS: usize = 32;
const BATCH_BYTES: usize = 128 * 1024;
const MAX_RESPONSE_BYTES: usize = 1024 * 1024;

pub struct MemberClients {
    urls: UrlFlags,
    token: Option<Token>,
    all: Vec<MemberClient>,
    /// When the relayer last discovered the members behind the URLs. `None` forces a new discovery.
    searched: Option<Instant>,
    /// Whether two members have ever reported that the group tolerates a dishonest member.
    tolerates_dishonest: bool,
    /// Whether the relayer has checked, since the last discovery, that no URL leads to several members.
    is_probed: bool,
    /// The last fault tolerance and number of required reports on which enough members have agreed.
    trust: Option<Trust>,
    /// The ways of reading the messages that enough members report. There are several while a new policy spreads.
    pub body_formats: Vec<BodyFormat>,
    /// The ways that any member reports.
    claimed_formats: Vec<BodyFormat>,
    /// The funds that enough members have last reported.
    pub backing: Option<Sompi>,
}

struct MemberClient {
    signer: Signer,
    member_id: usize,
    /// How long the relayer has waited for this member in this round.
    waited: Duration,
    /// Why this member's URL is not used.
    excluded: Option<String>,
    /// Why this member gets no further request in this round.
    failure: Option<String>,
    /// The member's last error response in this round that was not about the call itself, such as a halt.
    refusal: Option<String>,
}

/// The members' results for each call. Every refusal among them is about the call itself, or about its method.
pub struct Replies<Key, T>(pub BTreeMap<Key, Vec<Reply<Result<T, Refusal>>>>);

pub trait Ask {
    /// Calls a JSON-RPC method at each member. `calls` returns the calls for the member with a given index.
    async fn ask<Key: Ord + Copy, P: Serialize, T: DeserializeOwned>(
        &mut self,
        method: &rpc::Method<P, T>,
        calls: impl Fn(usize) -> Vec<(Key, P)>,
    ) -> Replies<Key, T>;
}

impl<Key: Ord, T> Replies<Key, T> {
    pub fn of(&self, key: &Key) -> &[Reply<Result<T, Refusal>>] {
        self.0.get(key).map(Vec::as_slice).unwrap_or_default()
    }
}

impl MemberClients {
    pub fn new(urls: UrlFlags, token: Option<Token>) -> Self {
        Self {
            urls,
            token,
            all: Vec::new(),
            searched: None,
            tolerates_dishonest: false,
            is_probed: false,
            trust: None,
            body_formats: Vec::new(),
            claimed_formats: Vec::new(),
            backing: None,
        }
    }

    /// Begins a round, and lists each member's accepted messages from the nonce `from`: one page, unless `wants_all`.
    pub async fn reports(
        &mut self,
        route: Route,
        from: u32,
        wants_all: bool,
    ) -> Result<(Vec<Reply<MemberReport>>, Trust)> {
        self.begin_round().await;
        let mut lists = self.each(async |_, signer| list(signer, route, from, wants_all).await).await;
        self.tolerates_dishonest |= Trust::tolerates_dishonest(&lists, self.all.len());
        if self.tolerates_dishonest && !self.is_probed {
            self.exclude_shared_urls().await;
            lists.retain(|list| self.all[list.place].excluded.is_none());
        }
        let mut member_ids = BTreeMap::new();
        for list in &mut lists {
            list.member_id = *member_ids.entry(list.value.member.clone()).or_insert(list.place);
            self.all[list.place].member_id = list.member_id;
        }
        self.trust = Trust::agreed(&lists, self.all.len()).or(self.trust);
        let reports =
            Vec::from_iter(lists.iter().map(|list| list.with(MemberReport::new(&list.value, from))));
        let trust = self.check_enough(&reports)?;
        (self.body_formats, self.backing) =
            (trust.body_formats(&lists), trust.backing(&lists).or(self.backing));
        self.claimed_formats = lists.iter().filter_map(|list| list.value.body_format).collect();
        Ok((reports, trust))
    }

    /// The values of `decimals` with which the group may pay. A single member counts only while too few agree. Members of
    /// 0.4 report none.
    pub fn decimals(&self) -> impl Iterator<Item = u8> {
        let formats = if self.body_formats.is_empty() { &self.claimed_formats } else { &self.body_formats };
        formats.iter().filter_map(|format| format.decimals)
    }

    pub fn name(&self, place: usize) -> String {
        quoted(&self.all[place].signer.member)
    }

    /// How long the slowest member has held up the last round.
    pub fn waited(&self) -> Duration {
        self.all.iter().map(|member| member.waited).max().unwrap_or_default()
    }

    /// Why members are absent in this round.
    pub fn failures(&self) -> Option<String> {
        joined(self.all.iter().filter_map(|member| member.failure.as_deref()))
    }

    /// Like `failures`, but also with the error responses of the members that are present.
    pub fn failures_and_refusals(&self) -> Option<String> {
        joined(self.all.iter().filter_map(|member| member.failure.as_deref().or(member.refusal.as_deref())))
    }

    async fn begin_round(&mut self) {
        // The token's Secret can change while the pod runs.
        if let Ok(token @ Some(_)) = self.urls.token()
            && token != self.token
        {
            (self.token, self.searched) = (token, None);
        }
        if self.searched.is_none_or(|searched| searched.elapsed() > SEARCH_AGAIN) {
            let signers = search(&self.urls, &self.token, MAX_RESPONSE_BYTES).await;
            self.all = Vec::from_iter(signers.into_iter().map(|signer| MemberClient {
                signer,
                member_id: 0,
                waited: Duration::ZERO,
                excluded: None,
                failure: None,
                refusal: None,
            }));
            (self.searched, self.is_probed) = (Some(Instant::now()), false);
        }
        for member in &mut self.all {
            (member.waited, member.failure, member.refusal) = (Duration::ZERO, member.excluded.clone(), None);
        }
    }

    /// Runs `call` at all members at once. A member that fails or times out gets no further request in this round.
    async fn each<T>(&mut self, call: impl AsyncFn(usize, &mut Signer) -> Result<T>) -> Vec<Reply<T>> {
        let call = &call;
        let present = self.all.iter_mut().enumerate().filter(|(_, member)| member.failure.is_none());
        let calls = present.map(|(place, member)| async move {
            let (began, patience) =
                (Instant::now(), PATIENCE.min(ROUND_TIMEOUT.saturating_sub(member.waited)));
            let result = timeout(patience, call(place, &mut member.signer)).await;
            member.waited += began.elapsed();
            match result.unwrap_or_else(|_| Err(anyhow!("{} does not respond", member.signer.member))) {
                Ok(value) => Some(Reply { place, member_id: member.member_id, value }),
                Err(error) => {
                    member.failure = Some(quoted(&in_words(&error)));
                    None
                }
            }
        });
        join_all(calls).await.into_iter().flatten().collect()
    }

    /// Excludes URLs through which one member could count twice: at two URLs, or in the name of others behind a load
    /// balancer. A dishonest member can make its own URL look shared, so the other URLs stay in use.
    async fn exclude_shared_urls(&mut self) {
        let causes = shared_urls(&self.urls, ROUND_TIMEOUT).await;
        for (place, member) in self.all.iter_mut().enumerate() {
            // Several members may be behind the only URL.
            let Some(cause) = &causes[place.min(causes.len() - 1)] else { continue };
            (member.excluded, member.failure) = (Some(cause.clone()), Some(cause.clone()));
        }
        self.is_probed = true;
    }

    fn check_enough(&mut self, reports: &[Reply<MemberReport>]) -> Result<Trust> {
        let heard = count(reports, |_| true);
        let needed = self.trust.map_or(Trust::half_of(self.all.len()), Trust::needed).max(1);
        let too_few = match self.trust {
            Some(trust) if heard >= needed => return Ok(trust),
            None if heard >= needed => "the members disagree about the group's size and quorum".to_owned(),
            _ if heard == 0 => "no member reported its accepted messages".to_owned(),
            _ => format!(
                "only {heard} of the {needed} members that the relayer needs reported their accepted messages"
            ),
        };
        // A load balancer may have other members by now.
        self.searched = None;
        let advice = "pass a separate --url for each member of one group, or start more of the members behind \
             the load balancer";
        Err(anyhow!("{too_few}: {}", self.failures_and_refusals().as_deref().unwrap_or(advice)))
    }
}

impl Ask for MemberClients {
    async fn ask<Key: Ord + Copy, P: Serialize, T: DeserializeOwned>(
        &mut self,
        method: &rpc::Method<P, T>,
        calls: impl Fn(usize) -> Vec<(Key, P)>,
    ) -> Replies<Key, T> {
        let mut replies = Replies(BTreeMap::new());
        let all = self.each(async |place, signer| in_batches(signer, method, calls(place)).await).await;
        for Reply { place, member_id, value: results } in all {
            for (key, value) in results {
                match value {
                    Err(refused) if !is_about_call(&refused) => {
                        let member = &mut self.all[place];
                        member.refusal = Some(quoted(&format!("{}: {refused}", member.signer.member)));
                    }
                    value => replies.0.entry(key).or_default().push(Reply { place, member_id, value }),
                }
            }
        }
        replies
    }
}

/// Whether an error response is about the call. Any other error, such as a halt or a rate limit, counts as no response.
fn is_about_call(refused: &Refusal) -> bool {
    refused.is_about_request()
        || refused.is(ErrorCode::MethodNotAllowed)
        || refused.is(ErrorCode::UnknownEvent)
}

async fn list(signer: &mut Signer, route: Route, from: u32, wants_all: bool) -> Result<TakenMessages> {
    let (began, mut asked) = (Instant::now(), from);
    let mut taken = page(signer, route, from).await?;
    // Two messages may share a nonce, so each page starts at the last nonce of the previous page. A long list stays
    // truncated, because an origin node that is still syncing lacks all of the group's messages.
    while let Some(last) = taken.messages.last().filter(|last| taken.more && last.nonce > asked)
        && wants_all
        && taken.messages.len() < MAX_UNFOUND
        && began.elapsed() < PATIENCE / 2
    {
        asked = last.nonce;
        let next = page(signer, route, asked).await?;
        taken.messages.extend(next.messages);
        taken.more = next.more;
    }
    Ok(taken)
}

async fn page(signer: &mut Signer, route: Route, from: u32) -> Result<TakenMessages> {
    let page = signer.batch(&rpc::TAKEN, &[ByRoute::new(route, from)]).await;
    let page = page.and_then(|mut pages| Ok(pages.remove(0)?));
    page.with_context(|| format!("could not list the messages of {}", signer.member))
}

/// A message that is too large for any member gets a batch of its own, so that it blocks no other message.
async fn in_batches<Key: Copy, P: Serialize, T: DeserializeOwned>(
    signer: &mut Signer,
    method: &rpc::Method<P, T>,
    calls: Vec<(Key, P)>,
) -> Result<Vec<(Key, Result<T, Refusal>)>> {
    let (keys, params): (Vec<Key>, Vec<P>) = calls.into_iter().unzip();
    let (mut rest, mut results) = (params.as_slice(), Vec::<Result<T, Refusal>>::new());
    while !rest.is_empty() {
        let (batch, later) = rest.split_at(batch_length(rest));
        match signer.batch(method, batch).await.map_err(|error| error.downcast::<Refusal>()) {
            Ok(replies) => results.extend(replies),
            Err(Ok(refused)) => results.extend(batch.iter().map(|_| Err(refused.clone()))),
            Err(Err(error)) => return Err(error),
        }
        rest = later;
    }
    Ok(keys.into_iter().zip(results).collect())
}

fn batch_length<P: Serialize>(params: &[P]) -> usize {
    let mut bytes = 0;
    let fitting = params.iter().take(BATCH_CALLS).take_while(|it| {
        bytes += serde_json::to_vec(it).map_or(0, |json| json.len());
        bytes <= BATCH_BYTES
    });
    fitting.count().max(1)
}

fn joined<'a>(causes: impl Iterator<Item = &'a str>) -> Option<String> {
    let mut causes = Vec::from_iter(causes);
    causes.dedup();
    (!causes.is_empty()).then(|| causes.join("; "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_message_shares_its_batch_with_no_other() {
        let (small, large) = ("0x03".to_owned(), "0".repeat(BATCH_BYTES));

        assert_eq!(batch_length(&[&small, &small, &large, &small]), 2);
        assert_eq!(batch_length(&[&large, &small]), 1);
        assert_eq!(batch_length(&[&small; 100]), BATCH_CALLS);
    }
}
