//! The client of one signer: at a URL, at a Unix socket, or over any other connection.

mod tls;
mod url;

use std::{collections::BTreeSet, error::Error as StdError, path::PathBuf, time::Duration};

use futures::future::{BoxFuture, join_all};
use http_body_util::{BodyExt, Limited};
use hyper::{
    Method, Request, StatusCode,
    body::Bytes,
    client::conn::http1::{self, SendRequest},
    header::{AUTHORIZATION, CONTENT_TYPE, HOST},
};
use hyper_util::rt::TokioIo;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::json;
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::UnixStream,
    task::JoinSet,
    time::{Instant, sleep, timeout},
};
use zeroize::Zeroizing;

pub use self::url::{Url, UrlError};
use crate::{
    refusal::{ErrorCode, Refusal},
    routes::{self, MEMBER_HEADER, Route},
    rpc,
};

/// For one call, until its whole response is there.
const TIMEOUT: Duration = Duration::from_secs(15);
const MAX_BODY_BYTES: usize = 8 * 1024 * 1024;
const MAX_HEAD_BYTES: usize = 64 * 1024;
/// How often a request is sent until a load balancer passes it to the right member.
const MAX_MISDIRECTED: usize = 100;
/// The search for the members behind a URL sends this many requests at once.
const PROBES: usize = 8;
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// No member can have this name.
const NOBODY: &str = "?";

/// A bearer token, which is wiped when it is dropped.
pub type Token = Zeroizing<String>;
pub type Cause = Box<dyn StdError + Send + Sync>;

/// Calls the API of one signer, and keeps its connection open between calls.
pub struct Client {
    connector: Box<dyn Connect>,
    host: String,
    prefix: String,
    token: Option<Token>,
    member: Option<String>,
    max_body_bytes: usize,
    /// The task in the set drives the connection, and ends when it is dropped.
    connection: Option<(SendRequest<String>, JoinSet<hyper::Result<()>>)>,
}

/// Opens connections to a signer.
pub trait Connect: Send + Sync {
    fn connect(&mut self) -> BoxFuture<'_, Result<Box<dyn Stream>, Cause>>;
}

pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// Why a call has no result. Except after a refusal, the signer may have carried out the request.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    #[error(transparent)]
    Refused(Refusal),
    #[error(transparent)]
    Connection(Cause),
    #[error("no answer in time")]
    Timeout,
    #[error("the response has the status {0}, and does not come from a signer")]
    Foreign(StatusCode),
    #[error("could not read the response: is it from a signer, and of a known version?")]
    Unreadable(#[from] serde_json::Error),
}

/// The response to one call of a JSON-RPC batch.
#[derive(Deserialize)]
struct Reply<T> {
    id: usize,
    result: Option<T>,
    error: Option<Fault>,
}

#[derive(Deserialize)]
struct Fault {
    data: Refusal,
}

impl Client {
    pub fn at(url: Url) -> Self {
        Self { host: url.authority(), prefix: url.prefix.clone(), ..Self::over(url) }
    }

    /// The client for the socket in a signer's data folder.
    pub fn at_socket(path: PathBuf) -> Self {
        Self::over(Socket(path))
    }

    pub fn over(connector: impl Connect + 'static) -> Self {
        Self {
            connector: Box::new(connector),
            host: "signer".to_owned(),
            prefix: String::new(),
            token: None,
            member: None,
            max_body_bytes: MAX_BODY_BYTES,
            connection: None,
        }
    }

    pub fn with_token(self, token: Option<Token>) -> Self {
        Self { token, ..self }
    }

    /// Repeats each request until a load balancer has passed it to this member. The other members see the request and
    /// its token, but do not carry it out, unless their version is older than 0.2.0.
    pub fn for_member(self, name: &str) -> Self {
        Self { member: Some(name.to_owned()), ..self }
    }

    /// Refuses larger responses. The default is 8 MiB.
    pub fn with_max_body_bytes(self, max_body_bytes: usize) -> Self {
        Self { max_body_bytes, ..self }
    }

    /// Every request of the API is safe to repeat, so one that fails on a reused connection is sent again.
    pub async fn call<In: Serialize, Out: DeserializeOwned>(
        &mut self,
        route: Route<In, Out>,
        request: &In,
    ) -> Result<Out, Error> {
        let (target, body) = if route.method == Method::GET {
            let query =
                serde_urlencoded::to_string(request).map_err(|error| Error::Connection(error.into()))?;
            (format!("{}{}{query}", route.path, if query.is_empty() { "" } else { "?" }), String::new())
        } else {
            (route.path.to_string(), serde_json::to_string(request)?)
        };
        let (began, mut misdirected) = (Instant::now(), 0);
        loop {
            let had_connection = self.connection.is_some();
            let (status, text) = match self.exchange(&route.method, &target, &body).await {
                Err(_) if had_connection => self.exchange(&route.method, &target, &body).await,
                response => response,
            }?;
            if status.is_success() || route.path.starts_with(&*routes::HEALTH.path) {
                return Ok(serde_json::from_slice(&text)?);
            }
            let refusal: Refusal = serde_json::from_slice(&text).map_err(|_| Error::Foreign(status))?;
            misdirected += 1;
            let gives_up = misdirected == MAX_MISDIRECTED
                || began.elapsed() > TIMEOUT
                || self.member.as_deref() == Some(NOBODY);
            if gives_up || !refusal.is(ErrorCode::Misdirected) {
                return Err(Error::Refused(Refusal { status: status.as_u16(), ..refusal }));
            }
            // Some load balancers choose a member for each connection. The pause keeps clients from taking turns in step.
            self.connection = None;
            sleep(Duration::from_millis(rand::random::<u64>() % 10)).await;
        }
    }

    /// Calls a JSON-RPC method once for each of the parameters, in one request. The results have the same order.
    pub async fn batch<Params: Serialize, Out: DeserializeOwned>(
        &mut self,
        method: &rpc::Method<Params, Out>,
        params: &[Params],
    ) -> Result<Vec<Result<Out, Refusal>>, Error> {
        let call =
            |(id, params)| json!({"jsonrpc": "2.0", "id": id, "method": method.name, "params": params});
        let calls = params.iter().enumerate().map(call).collect();
        let replies: Vec<Reply<Out>> = serde_json::from_value(self.call(routes::RPC, &calls).await?)?;
        let is_complete = replies.iter().map(|reply| reply.id).eq(0..params.len());
        let result = |reply: Reply<Out>| reply.result.map(Ok).or(reply.error.map(|fault| Err(fault.data)));
        let results = replies.into_iter().map(result).collect::<Option<_>>().filter(|_| is_complete);
        results.ok_or_else(|| Error::Unreadable(serde::de::Error::custom("a call has no result of its own")))
    }

    /// The names that the members behind a URL give themselves, which are several for a load balancer. It sends no
    /// token. Members that are down, or older than 0.2.0, are not found.
    pub async fn members_at(url: &Url) -> BTreeSet<String> {
        let probe = async |_| {
            let mut client = Self::at(url.clone()).for_member(NOBODY);
            match timeout(PROBE_TIMEOUT, client.call(routes::IDENTITY, &())).await {
                Ok(Err(Error::Refused(refusal))) => refusal.detail("member").map(str::to_owned),
                _ => None,
            }
        };
        let (mut members, mut rounds) = (BTreeSet::new(), 0);
        // A load balancer may choose at random, so the more members it has shown, the longer the search goes on.
        while rounds == 0
            || (2..=usize::from(igra_group::MAX_MEMBERS)).contains(&members.len())
                && rounds < members.len() * 2
        {
            members.extend(join_all((0..PROBES).map(probe)).await.into_iter().flatten());
            rounds += 1;
        }
        members
    }

    async fn exchange(
        &mut self,
        method: &Method,
        target: &str,
        body: &str,
    ) -> Result<(StatusCode, Bytes), Error> {
        let mut request = Request::builder().method(method).uri(format!("{}{target}", self.prefix));
        request = request.header(HOST, &self.host).header(CONTENT_TYPE, "application/json");
        if let Some(token) = &self.token {
            request = request.header(AUTHORIZATION, format!("Bearer {}", **token));
        }
        if let Some(member) = &self.member {
            request = request.header(MEMBER_HEADER, member);
        }
        let exchange = async {
            // It is dropped if anything goes wrong or takes too long.
            let (mut sender, driver) = match self.connection.take().filter(|(sender, _)| !sender.is_closed())
            {
                Some(connection) => connection,
                None => {
                    let stream = TokioIo::new(self.connector.connect().await?);
                    let (sender, driver) =
                        http1::Builder::new().max_buf_size(MAX_HEAD_BYTES).handshake(stream).await?;
                    (sender, JoinSet::from_iter([driver]))
                }
            };
            sender.ready().await?;
            let (head, text) = sender.send_request(request.body(body.to_owned())?).await?.into_parts();
            let text = Limited::new(text, self.max_body_bytes).collect().await?.to_bytes();
            self.connection = Some((sender, driver));
            Ok((head.status, text))
        };
        timeout(TIMEOUT, exchange).await.map_err(|_| Error::Timeout)?.map_err(Error::Connection)
    }
}

struct Socket(PathBuf);

impl Connect for Socket {
    fn connect(&mut self) -> BoxFuture<'_, Result<Box<dyn Stream>, Cause>> {
        Box::pin(async { Ok(Box::new(UnixStream::connect(&self.0).await?) as Box<dyn Stream>) })
    }
}
