//! Calls the API of one member, and waits while it is over its rate limit or does not know a new token yet.
//!
//! A member that has not responded in time is *silent*. Calls to it fail at once, until it responds to a probe.

use std::{
    future::pending,
    time::{Duration, SystemTime},
};

use anyhow::{Context, Result, anyhow};
use igra_api::{
    Client, ErrorCode, Refusal,
    client::{Error, Token, Url},
    refusal::Code,
    routes::{self, Route},
    rpc,
};
use igra_crds::SignerGroup;
use igra_group::{UPGRADE_FIRST, is_too_old};
use serde::{Serialize, de::DeserializeOwned};
use tokio::{
    task::JoinSet,
    time::{sleep, timeout},
};

use crate::{
    cluster::Cluster,
    connect::{
        others::{GRACE, Others},
        port_forward::PortForward,
    },
    terminal::Progress,
};

/// How often one call waits a second for the signer's rate limit.
const MAX_PAUSES: usize = 3;
/// Kubernetes brings a changed Secret into the pods within this time.
const TOKENS_ARRIVE: Duration = Duration::from_secs(150);
/// How long a round without enough responses waits for a silent member.
const FOR_SILENT: Duration = Duration::from_secs(15);
const BETWEEN_PAGES: Duration = Duration::from_millis(200);

pub struct Signer {
    pub member: String,
    /// None while the member is silent, and the probe has the client.
    client: Option<Client>,
    probe: JoinSet<Client>,
    pub(super) others: Option<Others>,
    is_pod: bool,
    /// Until then the signer may not know the token yet.
    token_is_new_until: Option<SystemTime>,
}

pub fn is_refusal(error: &anyhow::Error, code: impl Code) -> bool {
    error.downcast_ref().is_some_and(|refusal: &Refusal| refusal.is(code))
}

fn is_unreadable(error: &anyhow::Error) -> bool {
    matches!(error.downcast_ref(), Some(Error::Unreadable(_)))
}

/// Asks one member after the other until one answers. That one is asked first next time.
pub async fn first_answer<In: Serialize, Out: DeserializeOwned>(
    signers: &mut [Signer],
    route: Route<In, Out>,
    request: &In,
) -> Result<Out> {
    let mut last = None;
    for _ in 0..signers.len() {
        match signers[0].call(route.clone(), request).await {
            Ok(answer) => return Ok(answer),
            Err(error) => last = Some(error),
        }
        signers.rotate_left(1);
    }
    Err(last.context("the group has no members in this cluster")?)
}

impl Signer {
    pub fn of(cluster: &Cluster, group: &SignerGroup, member: &str, token: &Token) -> Self {
        let client = Client::over(PortForward::to(cluster, group, member)).with_token(Some(token.clone()));
        Self { is_pod: true, ..Self::new(member.to_owned(), client) }
    }

    /// Without a name, it is called by its URL.
    pub fn at(url: &Url, name: Option<&str>, token: Option<Token>) -> Self {
        let client = name.into_iter().fold(Client::at(url.clone()).with_token(token), Client::for_member);
        Self::new(name.map_or(url.to_string(), str::to_owned), client)
    }

    fn new(member: String, client: Client) -> Self {
        Self {
            member,
            client: Some(client),
            probe: JoinSet::new(),
            others: None,
            is_pod: false,
            token_is_new_until: None,
        }
    }

    pub fn behind_load_balancer(self) -> Self {
        Self { client: self.client.map(Client::behind_load_balancer), ..self }
    }

    pub fn with_max_body_bytes(self, bytes: usize) -> Self {
        Self { client: self.client.map(|client| client.with_max_body_bytes(bytes)), ..self }
    }

    /// Makes calls wait until the signer knows a token that was made at this time.
    pub fn with_token_of(self, made: Option<SystemTime>) -> Self {
        Self { token_is_new_until: made.map(|made| made + TOKENS_ARRIVE), ..self }
    }

    pub fn is_silent(&self) -> bool {
        self.client.is_none()
    }

    pub async fn call<In: Serialize, Out: DeserializeOwned>(
        &mut self,
        route: Route<In, Out>,
        request: &In,
    ) -> Result<Out> {
        match self.patiently(async |client| client.call(route.clone(), request).await).await {
            Err(error) if is_refusal(&error, ErrorCode::NotFound) || is_unreadable(&error) => {
                Err(self.too_old().await.unwrap_or(error))
            }
            response => response,
        }
    }

    /// Asked only after a call has failed, so that it delays and blocks no command that would work.
    async fn too_old(&mut self) -> Option<anyhow::Error> {
        let version =
            self.patiently(async |client| client.call(routes::IDENTITY, &()).await).await.ok()?.version;
        is_too_old(&version).then(|| anyhow!("{} runs version {version}: {UPGRADE_FIRST}", self.member))
    }

    /// For one of many pages. All callers through the API server share one rate limit, and this leaves them half of it.
    pub async fn call_gently<In: Serialize, Out: DeserializeOwned>(
        &mut self,
        route: Route<In, Out>,
        request: &In,
    ) -> Result<Out> {
        tokio::join!(self.call(route, request), sleep(BETWEEN_PAGES)).0
    }

    /// See [`Client::batch`].
    pub async fn batch<Params: Serialize, Out: DeserializeOwned>(
        &mut self,
        method: &rpc::Method<Params, Out>,
        params: &[Params],
    ) -> Result<Vec<Result<Out, Refusal>>> {
        self.patiently(async |client| client.batch(method, params).await).await
    }

    async fn patiently<T>(&mut self, call: impl AsyncFn(&mut Client) -> Result<T, Error>) -> Result<T> {
        let (mut pauses, mut has_warned) = (0, false);
        loop {
            let mut refusal = match self.unless_silent(&call).await {
                Err(Error::Refused(refusal)) => refusal,
                // A proxy may have a rate limit of its own, for which nginx responds with 503.
                Err(Error::Foreign(status)) if (status == 429 || status == 503) && pauses < MAX_PAUSES => {
                    Refusal::new(429, ErrorCode::RateLimited, "too many requests")
                }
                other => {
                    return other.with_context(|| format!("could not reach the signer of {}", self.member));
                }
            };
            match refusal.status {
                401 if self.token_is_new_until > Some(SystemTime::now()) => {
                    if !std::mem::replace(&mut has_warned, true) {
                        Progress::new().warn(format!("waiting for {} to load your new token", self.member));
                    }
                }
                429 if pauses < MAX_PAUSES => pauses += 1,
                status => {
                    if status == 401 && self.is_pod {
                        refusal.message +=
                            ". A new token starts to work about a minute after `igra access grant`";
                    }
                    return Err(refusal.into());
                }
            }
            sleep(Duration::from_secs(1)).await;
        }
    }

    async fn unless_silent<T>(
        &mut self,
        call: impl AsyncFn(&mut Client) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let mut others = self.others.as_mut().filter(|others| others.are_asked());
        if self.client.is_none() {
            let given_up = async {
                if let Some(others) = &mut others {
                    _ = timeout(FOR_SILENT, others.until_enough()).await;
                }
            };
            tokio::select! {
                biased;
                Some(Ok(client)) = self.probe.join_next() => self.client = Some(client),
                () = given_up => {}
            }
        }
        let client = self.client.as_mut().ok_or(Error::Timeout)?;
        let too_late = async {
            let Some(others) = others else { return pending().await };
            others.until_enough().await;
            sleep(GRACE).await;
        };
        let response = tokio::select! {
            response = call(client) => response,
            () = too_late => Err(Error::Timeout),
        };
        if let Some(client) = self.client.take_if(|_| matches!(response, Err(Error::Timeout))) {
            self.probe.spawn(until_responsive(client));
        }
        response
    }
}

async fn until_responsive(mut client: Client) -> Client {
    while let Err(Error::Timeout) = client.call(routes::GROUP, &()).await {}
    client
}
