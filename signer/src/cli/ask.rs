//! Connects commands to the API of a running signer: over the socket in its data folder if it runs here, or at an
//! address with a token.

use std::{
    io::{Read, stdin},
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, bail};
use axum::body::{Body, to_bytes};
use clap::Args;
use hyper::{
    Method, Request,
    header::{AUTHORIZATION, CONTENT_TYPE, HOST},
};
use hyper_util::rt::TokioIo;
use igra_config::{Config, HostPort, defaults::CONFIG_FILE};
use serde_json::{Value, json};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpStream, UnixStream},
    time::timeout,
};
use zeroize::Zeroizing;

use crate::api::socket;

/// For one call, until its whole answer is there.
const PATIENCE: Duration = Duration::from_secs(15);
const LARGEST_ANSWER: usize = 1024 * 1024;

/// Which signer to ask.
#[derive(Debug, Args)]
pub struct Whom {
    /// The config.yaml of the signer that runs here, which is asked over the socket in its data folder
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    /// Ask the signer whose API is at this address; --config is then not read
    #[arg(long, value_name = "HOST:PORT")]
    api: Option<HostPort>,
    /// The token for that API: a file, or - for standard input
    #[arg(long, value_name = "FILE", requires = "api")]
    token_file: Option<PathBuf>,
}

/// How a command reaches a signer's API.
pub enum Way {
    /// Over the Unix socket at this path in the signer's data folder. It needs no token.
    Socket(PathBuf),
    /// Over TCP, in plain HTTP.
    Address {
        /// The address of the API's port.
        api: HostPort,
        /// The bearer token. With `None`, requests have no `Authorization` header.
        token: Option<Token>,
    },
}

/// A bearer token, which is wiped when it is dropped.
pub type Token = Zeroizing<String>;

/// The signer answered, and refused. `igra move` finds the code in this text.
#[derive(Debug, thiserror::Error)]
#[error("the signer refuses ({code}): {message}")]
pub struct Refused {
    pub code: String,
    message: String,
    /// Why an order would change nothing.
    pub why: String,
}

impl Whom {
    /// Asks a question and returns the answer.
    pub fn get(&self, path: &str) -> anyhow::Result<Value> {
        wait_for(self.way()?.get(path))
    }

    /// Gives an order with its reason, and returns the answer.
    pub fn order(&self, path: &str, reason: &str) -> anyhow::Result<Value> {
        wait_for(self.way()?.order(path, reason))
    }

    /// Sends something to take or to do, and returns the answer.
    pub fn post(&self, path: &str, body: Value) -> anyhow::Result<Value> {
        wait_for(self.way()?.post(path, body))
    }

    fn way(&self) -> anyhow::Result<Way> {
        let Some(api) = &self.api else { return Ok(Way::beside(&Config::load(&self.config)?)) };
        let token = self.token_file.as_deref().map(read_token).transpose()?;
        Ok(Way::Address { api: api.clone(), token })
    }
}

/// Blocks until a command's calls have ended.
pub fn wait_for<T>(calls: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(calls)
}

/// Reads the first line of a file, or of standard input if the file is `-`.
pub fn read_token(file: &Path) -> anyhow::Result<Token> {
    let mut text = Zeroizing::new(String::new());
    match file.as_os_str() == "-" {
        true => stdin().read_to_string(&mut text).map(drop).context("could not read standard input")?,
        false => {
            text = std::fs::read_to_string(file)
                .map(Zeroizing::new)
                .with_context(|| format!("could not read {}", file.display()))?;
        }
    }
    let token = text.lines().next().unwrap_or_default().trim();
    if token.is_empty() {
        bail!("there is no token in {}", file.display());
    }
    Ok(Zeroizing::new(token.to_owned()))
}

impl Way {
    /// The way to the signer that runs here with this configuration: the socket in its data folder, without a token.
    pub fn beside(config: &Config) -> Self {
        Self::Socket(socket::path(&config.data_dir))
    }

    /// Asks a question and returns the answer.
    pub async fn get(&self, path: &str) -> anyhow::Result<Value> {
        self.ask(Method::GET, path, None).await
    }

    /// Sends something to take or to do, and returns the answer.
    pub async fn post(&self, path: &str, body: Value) -> anyhow::Result<Value> {
        self.ask(Method::POST, path, Some(body)).await
    }

    /// Gives an order with its reason, and returns the answer.
    pub async fn order(&self, path: &str, reason: &str) -> anyhow::Result<Value> {
        self.post(path, json!({"reason": reason})).await
    }

    /// Asks a question, and returns the answer even if its status is an error. `/health` needs that.
    pub async fn look(&self, path: &str) -> anyhow::Result<Value> {
        Ok(self.answer(Method::GET, path, None).await?.1)
    }

    async fn ask(&self, method: Method, path: &str, body: Option<Value>) -> anyhow::Result<Value> {
        let (ok, answer) = self.answer(method, path, body).await?;
        if !ok {
            let text = |field: &str| answer[field].as_str().unwrap_or("?").to_owned();
            let why = answer["details"]["why"].as_str().unwrap_or_default().to_owned();
            return Err(Refused { code: text("code"), message: text("message"), why }.into());
        }
        Ok(answer)
    }

    /// Returns whether the status is a success, and the answer.
    async fn answer(&self, method: Method, path: &str, body: Option<Value>) -> anyhow::Result<(bool, Value)> {
        let request = self.request(method, path, body)?;
        let answered = timeout(PATIENCE, self.send(request)).await;
        let (ok, text) = answered.with_context(|| format!("{} did not answer in time", self.name()))??;
        let answer = serde_json::from_slice(&text)
            .with_context(|| format!("{} is not a signer's API", self.name()))?;
        Ok((ok, answer))
    }

    fn request(&self, method: Method, path: &str, body: Option<Value>) -> anyhow::Result<Request<Body>> {
        let mut request = Request::builder().method(method).uri(path).header(HOST, "igra-signer");
        if let Self::Address { token: Some(token), .. } = self {
            request = request.header(AUTHORIZATION, format!("Bearer {}", **token));
        }
        let body = body.map_or_else(Body::empty, |body| Body::from(body.to_string()));
        Ok(request.header(CONTENT_TYPE, "application/json").body(body)?)
    }

    /// Returns whether the status is a success, and the answer's bytes.
    async fn send(&self, request: Request<Body>) -> anyhow::Result<(bool, Vec<u8>)> {
        let away = || format!("no signer answers at {}", self.name());
        match self {
            Self::Socket(path) => {
                exchange(UnixStream::connect(path).await.with_context(away)?, request).await
            }
            Self::Address { api, .. } => {
                exchange(TcpStream::connect((api.host(), api.port())).await.with_context(away)?, request)
                    .await
            }
        }
    }

    fn name(&self) -> String {
        match self {
            Self::Socket(path) => path.display().to_string(),
            Self::Address { api, .. } => api.to_string(),
        }
    }
}

async fn exchange(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    request: Request<Body>,
) -> anyhow::Result<(bool, Vec<u8>)> {
    let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    let serving = tokio::spawn(connection);
    let response = sender.send_request(request).await?;
    let ok = response.status().is_success();
    let body = to_bytes(Body::new(response.into_body()), LARGEST_ANSWER).await?;
    serving.abort();
    Ok((ok, body.to_vec()))
}
