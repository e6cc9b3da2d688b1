//! Calls the API of a signer: through the API server of its cluster, as `kubectl port-forward` does, or at its URL.

use std::{
    fmt,
    time::{Duration, SystemTime},
};

use anyhow::{Context, Result, anyhow, bail, ensure};
use http_body_util::{BodyExt, Limited};
use hyper::{
    Method, Request, StatusCode,
    client::conn::http1::{self, SendRequest},
    header::{AUTHORIZATION, CONTENT_TYPE, HOST},
};
use hyper_util::rt::TokioIo;
use igra_crds::SignerGroup;
use k8s_openapi::api::core::v1::Pod;
use kube::{Api, ResourceExt, api::Portforwarder};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::json;
use tokio::{
    io::{AsyncRead, AsyncWrite},
    task::JoinHandle,
    time::timeout,
};
use zeroize::Zeroizing;

use crate::{cluster::Cluster, progress::Progress, url::Url};

/// For one call, until its whole answer is there.
const PATIENCE: Duration = Duration::from_secs(15);
/// How often one call waits a second for the signer's rate limit.
const MAX_PAUSES: usize = 3;
/// Kubernetes brings a changed Secret into the pods within this time.
const TOKENS_ARRIVE: Duration = Duration::from_secs(150);
const BETWEEN_PAGES: Duration = Duration::from_millis(200);
const MAX_ANSWER_BYTES: usize = 8 * 1024 * 1024;

/// The signer of one member.
pub struct Signer {
    pub member: String,
    route: Route,
    token: Option<Zeroizing<String>>,
    connection: Option<Connection>,
    /// Until then the signer may not know the token yet.
    token_is_new_until: Option<SystemTime>,
}

enum Route {
    Pod { pods: Box<Api<Pod>>, pod: String, port: u16 },
    Direct(Url),
}

/// It ends when the value is dropped.
struct Connection {
    sender: SendRequest<String>,
    driver: JoinHandle<()>,
    forward: Option<Portforwarder>,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.driver.abort();
        self.forward.iter().for_each(Portforwarder::abort);
    }
}

impl Connection {
    async fn over(
        stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static,
        forward: Option<Portforwarder>,
    ) -> Result<Self> {
        let (sender, driver) = http1::handshake(TokioIo::new(stream)).await?;
        let driver = tokio::spawn(async move {
            // An error shows in the call that needs the connection.
            let _ = driver.await;
        });
        Ok(Self { sender, driver, forward })
    }
}

/// The signer answered, and refused.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Refused {
    #[serde(default)]
    pub status: u16,
    pub code: String,
    pub message: String,
    #[serde(default)]
    pub details: serde_json::Value,
}

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.message, self.code)
    }
}

impl std::error::Error for Refused {}

impl Refused {
    /// Whether an error is a signer's refusal with this code.
    pub fn is(error: &anyhow::Error, code: &str) -> bool {
        error.downcast_ref().is_some_and(|refused: &Self| refused.code == code)
    }

    /// Whether the refusal is about the request itself, so that sending it again now is of no use.
    pub fn is_about_request(&self) -> bool {
        matches!(self.status, 400 | 409 | 413 | 422)
    }
}

/// The answer to one call of a batch.
#[derive(Deserialize)]
struct Reply<T> {
    id: usize,
    result: Option<T>,
    error: Option<Fault>,
}

#[derive(Deserialize)]
struct Fault {
    data: Refused,
}

/// Asks one member after the other until one answers. That one is asked first next time.
pub async fn first_answer<T: DeserializeOwned>(signers: &mut [Signer], path: &str) -> Result<T> {
    let mut last = None;
    for _ in 0..signers.len() {
        match signers[0].get(path).await {
            Ok(answer) => return Ok(answer),
            Err(error) => last = Some(error),
        }
        signers.rotate_left(1);
    }
    Err(last.context("the group has no members here")?)
}

impl Signer {
    /// The signers of all members in this cluster that are ready.
    pub fn ready_ones(
        cluster: &Cluster,
        group: &SignerGroup,
        token: &Zeroizing<String>,
    ) -> Result<Vec<Self>> {
        let members = group.status.iter().flat_map(|status| &status.members);
        let ready: Vec<Self> = members
            .filter(|member| member.ready)
            .map(|member| Self::of(cluster, group, &member.name, token))
            .collect();
        if ready.is_empty() {
            bail!("no member of {0} is ready here: `igra status {0}` says why", group.name_any());
        }
        Ok(ready)
    }

    pub fn of(cluster: &Cluster, group: &SignerGroup, member: &str, token: &Zeroizing<String>) -> Self {
        let (pods, pod) = (Box::new(cluster.api()), format!("{}-{member}-0", group.name_any()));
        let route = Route::Pod { pods, pod, port: group.spec.api.port };
        Self {
            member: member.to_owned(),
            route,
            token: Some(token.clone()),
            connection: None,
            token_is_new_until: None,
        }
    }

    /// It is called by its URL until it has told its name.
    pub fn at(url: &Url, token: Option<Zeroizing<String>>) -> Self {
        Self {
            member: url.to_string(),
            route: Route::Direct(url.clone()),
            token,
            connection: None,
            token_is_new_until: None,
        }
    }

    /// Makes calls wait until the signer knows a token that was made at this time.
    pub fn with_token_of(self, made: Option<SystemTime>) -> Self {
        Self { token_is_new_until: made.map(|made| made + TOKENS_ARRIVE), ..self }
    }

    pub async fn get<T: DeserializeOwned>(&mut self, path: &str) -> Result<T> {
        self.call(Method::GET, path, None).await
    }

    /// For one of many pages. All callers through the API server share one rate limit, and this leaves them half of it.
    pub async fn get_gently<T: DeserializeOwned>(&mut self, path: &str) -> Result<T> {
        tokio::join!(self.get(path), tokio::time::sleep(BETWEEN_PAGES)).0
    }

    /// Every call of ours can be repeated safely, so a broken connection is tried a second time.
    pub async fn post<T: DeserializeOwned>(&mut self, path: &str, body: &impl serde::Serialize) -> Result<T> {
        self.call(Method::POST, path, Some(serde_json::to_string(body)?)).await
    }

    /// Calls a method of JSON-RPC once for each of the parameters, in one request. The answers have the same order.
    pub async fn batch<T: DeserializeOwned>(
        &mut self,
        method: &str,
        params: &[impl serde::Serialize],
    ) -> Result<Vec<Result<T, Refused>>> {
        let call = |(id, params)| json!({"jsonrpc": "2.0", "id": id, "method": method, "params": params});
        let calls: Vec<_> = params.iter().enumerate().map(call).collect();
        let replies: Vec<Reply<T>> = match self.post("/rpc", &calls).await {
            Err(error) if Refused::is(&error, "not_found") => {
                bail!("the signer of {} is too old for lists: upgrade the group", self.member)
            }
            replies => replies?,
        };
        ensure!(
            replies.iter().map(|reply| reply.id).eq(0..calls.len()),
            "{} answers other calls",
            self.member
        );
        let answer = |reply: Reply<T>| reply.result.map(Ok).or(reply.error.map(|fault| Err(fault.data)));
        replies
            .into_iter()
            .map(answer)
            .collect::<Option<_>>()
            .context("an answer has neither a result nor an error")
    }

    async fn call<T: DeserializeOwned>(
        &mut self,
        method: Method,
        path: &str,
        body: Option<String>,
    ) -> Result<T> {
        let had_connection = self.connection.is_some();
        let mut answer = match self.try_once(&method, path, body.clone()).await {
            Err(_) if had_connection => self.try_once(&method, path, body.clone()).await,
            answer => answer,
        };
        if self.awaits_token(&answer) {
            Progress::new().warn(format!("waiting until {} knows your new token", self.member));
        }
        while self.awaits_token(&answer) {
            tokio::time::sleep(Duration::from_secs(2)).await;
            answer = self.try_once(&method, path, body.clone()).await;
        }
        for _ in 0..MAX_PAUSES {
            if matches!(answer, Ok((StatusCode::TOO_MANY_REQUESTS, _))) {
                tokio::time::sleep(Duration::from_secs(1)).await;
                answer = self.try_once(&method, path, body.clone()).await;
            }
        }
        let (status, text) =
            answer.with_context(|| format!("could not reach the signer of {}", self.member))?;
        if !status.is_success() {
            let mut refused: Refused = serde_json::from_slice(&text)
                .with_context(|| format!("the signer of {} answers {status}", self.member))?;
            refused.status = status.as_u16();
            if status == StatusCode::UNAUTHORIZED && matches!(self.route, Route::Pod { .. }) {
                refused.message += ". A token works about a minute after `igra token add`";
            }
            return Err(refused.into());
        }
        serde_json::from_slice(&text).context("could not read the signer's answer: is it of another version?")
    }

    fn awaits_token(&self, answer: &Result<(StatusCode, Vec<u8>)>) -> bool {
        matches!(answer, Ok((StatusCode::UNAUTHORIZED, _)))
            && self.token_is_new_until > Some(SystemTime::now())
    }

    async fn try_once(
        &mut self,
        method: &Method,
        path: &str,
        body: Option<String>,
    ) -> Result<(StatusCode, Vec<u8>)> {
        // Dropped if anything goes wrong or takes too long.
        let connection = self.connection.take().filter(|connection| !connection.sender.is_closed());
        let exchange = async {
            let mut connection = match connection {
                Some(connection) => connection,
                None => self.connect().await?,
            };
            let host = match &self.route {
                Route::Pod { .. } => "signer".to_owned(),
                Route::Direct(url) => url.to_string(),
            };
            let mut request = Request::builder()
                .method(method)
                .uri(path)
                .header(HOST, host)
                .header(CONTENT_TYPE, "application/json");
            if let Some(token) = &self.token {
                request = request.header(AUTHORIZATION, format!("Bearer {}", **token));
            }
            let request = request.body(body.unwrap_or_default())?;
            connection.sender.ready().await?;
            let answer = connection.sender.send_request(request).await?;
            let status = answer.status();
            let text = Limited::new(answer.into_body(), MAX_ANSWER_BYTES).collect().await;
            let text = text.map_err(|error| anyhow!("{error}"))?.to_bytes().to_vec();
            anyhow::Ok((connection, status, text))
        };
        let (connection, status, text) = timeout(PATIENCE, exchange).await.context("no answer in time")??;
        self.connection = Some(connection);
        Ok((status, text))
    }

    async fn connect(&self) -> Result<Connection> {
        match &self.route {
            Route::Pod { pods, pod, port } => {
                let mut forward = pods.portforward(pod, &[*port]).await?;
                let stream = forward.take_stream(*port).context("the port was not forwarded")?;
                Connection::over(stream, Some(forward)).await
            }
            Route::Direct(url) => Connection::over(url.connect().await?, None).await,
        }
    }
}
