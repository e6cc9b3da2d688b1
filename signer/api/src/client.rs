//! The client of one signer: at a URL, at a Unix socket, or over any other connection.

mod balancer;
mod tls;
mod url;

use std::{error::Error as StdError, path::PathBuf, time::Duration};

use futures::future::BoxFuture;
use http_body_util::{BodyExt, Limited};
use hyper::{
    Method, Request, StatusCode,
    body::Bytes,
    client::conn::http1::{self, SendRequest},
    header::{AUTHORIZATION, CONTENT_TYPE, HOST, USER_AGENT},
};
use hyper_util::rt::TokioIo;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::json;
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::UnixStream,
    task::JoinSet,
    time::timeout,
};
use zeroize::Zeroizing;

pub use self::url::{Url, UrlError};
use crate::{
    refusal::Refusal,
    routes::{self, MEMBER_HEADER, Route},
    rpc,
};

/// Some firewalls refuse a request without a `User-Agent`.
const AGENT: &str = concat!("igra/", env!("CARGO_PKG_VERSION"));
/// The time limit of one request, including its whole response.
const TIMEOUT: Duration = Duration::from_secs(15);
const MAX_BODY_BYTES: usize = 8 * 1024 * 1024;
/// An entry of the audit log can hold two policies, and releases before 0.5 did not limit their size.
const AUDIT_FACTOR: usize = 8;
const MAX_HEAD_BYTES: usize = 64 * 1024;

/// A bearer token, which is wiped when it is dropped.
pub type Token = Zeroizing<String>;
pub type Cause = Box<dyn StdError + Send + Sync>;

/// Calls the API of one signer, and keeps its connection open between calls.
pub struct Client {
    connector: Box<dyn Connect>,
    url: Option<Url>,
    token: Option<Token>,
    member: Option<String>,
    is_balanced: bool,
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

/// Why a call has no result. The signer may have executed the request, even after an error response: that can be the
/// response to a second attempt, and `late` means that the signer is still processing the request.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    #[error(transparent)]
    Refused(Refusal),
    #[error(transparent)]
    Connection(Cause),
    #[error("the request timed out")]
    Timeout,
    #[error("the response has status {0} and does not come from a signer")]
    Foreign(StatusCode),
    #[error("could not parse the response: check that it comes from a signer of a supported version")]
    Unreadable(#[from] serde_json::Error),
}

/// A request, ready to be sent any number of times.
struct Outgoing {
    method: Method,
    /// The path and the query.
    target: String,
    body: String,
}

struct Response {
    status: StatusCode,
    /// Whether the member that the request names has confirmed that the response is its own.
    is_from_member: bool,
    body: Bytes,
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
        Self { url: Some(url.clone()), ..Self::over(url) }
    }

    /// The client for the socket in a signer's data folder.
    pub fn at_socket(path: PathBuf) -> Self {
        Self::over(Socket(path))
    }

    pub fn over(connector: impl Connect + 'static) -> Self {
        Self {
            connector: Box::new(connector),
            url: None,
            token: None,
            member: None,
            is_balanced: false,
            max_body_bytes: MAX_BODY_BYTES,
            connection: None,
        }
    }

    pub fn with_token(self, token: Option<Token>) -> Self {
        Self { token, ..self }
    }

    /// Repeats each request until a load balancer has passed it to this member. The other members see the request and
    /// its token, but do not carry it out.
    pub fn for_member(self, name: &str) -> Self {
        Self { member: Some(name.to_owned()), ..self }
    }

    /// Declares that the URL leads to several members. A request for one member is then repeated after a failure too,
    /// for up to 30 seconds, because another member may have caused the failure.
    pub fn behind_load_balancer(self) -> Self {
        Self { is_balanced: true, ..self }
    }

    /// Refuses larger responses. The default is 8 MiB. A page of the audit log may be eight times as large.
    pub fn with_max_body_bytes(self, max_body_bytes: usize) -> Self {
        Self { max_body_bytes, ..self }
    }

    /// Every request of the API is safe to repeat, so one that fails on a reused connection is sent again.
    pub async fn call<In: Serialize, Out: DeserializeOwned>(
        &mut self,
        route: Route<In, Out>,
        request: &In,
    ) -> Result<Out, Error> {
        let response = self.send(&Outgoing::of(&route, request)?).await?;
        if response.status.is_success() || route.accepts_any_status {
            return Ok(serde_json::from_slice(&response.body)?);
        }
        Err(response.refusal().map_or(Error::Foreign(response.status), Error::Refused))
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
        results.ok_or_else(|| {
            Error::Unreadable(serde::de::Error::custom("a call in the batch has no matching result"))
        })
    }

    async fn send(&mut self, request: &Outgoing) -> Result<Response, Error> {
        let url = self.url.clone().filter(|_| self.member.is_some());
        if let Some(url) = url.as_ref().filter(|_| self.is_balanced) {
            return self.search(url, request).await;
        }
        let had_connection = self.connection.is_some();
        let response = match self.exchange(request).await {
            Err(Error::Connection(_)) if had_connection => self.exchange(request).await,
            response => response,
        }?;
        let Some(url) = url.filter(|_| response.other_member().is_some()) else { return Ok(response) };
        self.is_balanced = true;
        self.search(&url, request).await
    }

    async fn exchange(&mut self, Outgoing { method, target, body }: &Outgoing) -> Result<Response, Error> {
        let (host, prefix) =
            self.url.as_ref().map_or(("signer".to_owned(), ""), |url| (url.authority(), &url.prefix));
        let mut request = Request::builder().method(method).uri(format!("{prefix}{target}"));
        request =
            request.header(HOST, host).header(USER_AGENT, AGENT).header(CONTENT_TYPE, "application/json");
        if let Some(token) = &self.token {
            request = request.header(AUTHORIZATION, format!("Bearer {}", **token));
        }
        if let Some(member) = &self.member {
            request = request.header(MEMBER_HEADER, member);
        }
        let exchange = async {
            // The connection is dropped after any error or timeout.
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
            let factor = if target.starts_with(&*routes::AUDIT.path) { AUDIT_FACTOR } else { 1 };
            let text =
                Limited::new(text, self.max_body_bytes.saturating_mul(factor)).collect().await?.to_bytes();
            self.connection = Some((sender, driver));
            Ok(Response {
                status: head.status,
                is_from_member: head.headers.contains_key(MEMBER_HEADER),
                body: text,
            })
        };
        timeout(TIMEOUT, exchange).await.map_err(|_| Error::Timeout)?.map_err(Error::Connection)
    }
}

impl Outgoing {
    fn of<In: Serialize, Out>(route: &Route<In, Out>, request: &In) -> Result<Self, Error> {
        let method = route.method.clone();
        if method != Method::GET {
            return Ok(Self {
                method,
                target: route.path.to_string(),
                body: serde_json::to_string(request)?,
            });
        }
        let query = serde_urlencoded::to_string(request).map_err(|error| Error::Connection(error.into()))?;
        let target = format!("{}{}{query}", route.path, if query.is_empty() { "" } else { "?" });
        Ok(Self { method, target, body: String::new() })
    }
}

impl Response {
    fn refusal(&self) -> Option<Refusal> {
        let refusal = (!self.status.is_success()).then(|| serde_json::from_slice(&self.body).ok())??;
        Some(Refusal { status: self.status.as_u16(), ..refusal })
    }
}

struct Socket(PathBuf);

impl Connect for Socket {
    fn connect(&mut self) -> BoxFuture<'_, Result<Box<dyn Stream>, Cause>> {
        Box::pin(async { Ok(Box::new(UnixStream::connect(&self.0).await?) as Box<dyn Stream>) })
    }
}
