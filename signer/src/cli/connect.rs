//! Connects commands to the API of a running signer: over the socket in its data folder, or at an address with a token.

use std::{
    io::{Read, stdin},
    path::{Path, PathBuf},
    str::FromStr,
    time::Duration,
};

use anyhow::{Context, bail};
use clap::Args;
use igra_api::{
    Client, ErrorCode, GroupAnswer, Refusal, Verbatim,
    client::{Error, Token, Url},
    routes::{self, Route},
};
use igra_config::{Config, HostPort, defaults::CONFIG_FILE};
use serde::{Serialize, de::DeserializeOwned};
use tokio::time::sleep;
use zeroize::Zeroizing;

use crate::api::socket;

const TLS_PROBES: usize = 5;

/// Which signer a command calls.
#[derive(Debug, Args)]
pub(super) struct Target {
    /// The config.yaml of the local signer, which is reached through the socket in its data directory
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    /// Connect to the signer API at this URL or HOST:PORT instead; --config is then ignored
    #[arg(long, visible_alias = "url", value_name = "URL")]
    api: Option<Address>,
    /// The token for that API: a file, or - for standard input
    #[arg(long, value_name = "FILE", requires = "api")]
    token_file: Option<PathBuf>,
}

#[derive(Clone, Debug)]
pub(super) enum Address {
    Url(Url),
    /// Without a scheme. `requires_tls` detects whether the signer needs TLS.
    HostPort(HostPort),
}

pub(super) struct SignerClient {
    client: Client,
    place: String,
}

#[derive(Debug, thiserror::Error)]
#[error("the signer refuses ({}): {}", .0.code, .0.message)]
pub(super) struct ApiRefusal(pub Refusal);

impl Target {
    pub(super) async fn connect(&self) -> anyhow::Result<SignerClient> {
        let Some(api) = &self.api else { return Ok(SignerClient::local(&Config::load(&self.config)?)) };
        api.connect(self.token_file.as_deref().map(read_token).transpose()?, None).await
    }

    pub(super) async fn call<In: Serialize, Out: DeserializeOwned>(
        &self,
        route: Route<In, Out>,
        request: &In,
    ) -> anyhow::Result<Out> {
        self.connect().await?.call(route, request).await
    }
}

impl Address {
    /// Connects to the API. A member passes its own certificate to trust, because the others usually have the same one.
    pub(super) async fn connect(
        &self,
        token: Option<Token>,
        own_certificate: Option<PathBuf>,
    ) -> anyhow::Result<SignerClient> {
        let url: Url = match self {
            Self::Url(url) => url.clone(),
            Self::HostPort(address) => {
                let has_tls = requires_tls(address).await?.or(own_certificate.as_ref().map(|_| true));
                let has_tls = has_tls.with_context(|| {
                    format!(
                        "could not detect whether {address} requires TLS, because it is too busy: specify \
                         its http:// or https:// URL"
                    )
                })?;
                format!("{}://{address}", if has_tls { "https" } else { "http" }).parse()?
            }
        };
        Ok(SignerClient {
            place: url.to_string(),
            client: Client::at(url.sharing(own_certificate)).with_token(token),
        })
    }
}

/// Probes without a token, so that no token for a TLS port is sent in plain text. `None` if the responses are unclear.
async fn requires_tls(address: &HostPort) -> anyhow::Result<Option<bool>> {
    let mut client = Client::at(format!("http://{address}").parse()?);
    for _ in 0..TLS_PROBES {
        match client.call(routes::IDENTITY, &()).await {
            Ok(_) => return Ok(Some(false)),
            Err(Error::Refused(refusal)) if refusal.is(ErrorCode::TlsRequired) => return Ok(Some(true)),
            Err(Error::Refused(refusal)) if refusal.is(ErrorCode::Unauthorized) => return Ok(Some(false)),
            // The rate limit comes before the check for TLS.
            Err(Error::Refused(_)) => sleep(Duration::from_millis(300)).await,
            Err(error) => return Err(error).with_context(|| format!("no signer responds at {address}")),
        }
    }
    Ok(None)
}

impl FromStr for Address {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        Ok(if text.contains("://") { Self::Url(text.parse()?) } else { Self::HostPort(text.parse()?) })
    }
}

impl SignerClient {
    /// Connects to the local signer with this configuration, over its Unix socket.
    pub(super) fn local(config: &Config) -> Self {
        Self::at_socket(socket::path(&config.data_dir))
    }

    pub(super) fn at_socket(path: PathBuf) -> Self {
        Self { place: path.display().to_string(), client: Client::at_socket(path) }
    }

    /// Names the member that must respond, because the address may be a load balancer.
    pub(super) fn for_member(self, name: &str) -> Self {
        Self { client: self.client.for_member(name), ..self }
    }

    pub(super) async fn call<In: Serialize, Out: DeserializeOwned>(
        &mut self,
        route: Route<In, Out>,
        request: &In,
    ) -> anyhow::Result<Out> {
        self.client.call(route, request).await.map_err(|error| match error {
            Error::Refused(refusal) => ApiRefusal(refusal).into(),
            other => anyhow::Error::new(other).context(format!("no signer responds at {}", self.place)),
        })
    }

    pub(super) async fn group(&mut self) -> anyhow::Result<Verbatim<GroupAnswer>> {
        self.call(routes::GROUP.verbatim(), &()).await
    }
}

/// Makes one call from a command that is not async.
pub(crate) fn call_now<In: Serialize, Out: DeserializeOwned>(
    socket: &Path,
    route: Route<In, Out>,
    request: &In,
) -> anyhow::Result<Out> {
    wait_for(SignerClient::at_socket(socket.to_owned()).call(route, request))
}

/// Blocks until a command's calls have ended.
pub(super) fn wait_for<T>(calls: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(calls)
}

/// Reads the first line of a file, or of standard input if the file is `-`.
pub(super) fn read_token(file: &Path) -> anyhow::Result<Token> {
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

#[cfg(test)]
mod tests {
    use axum::{Json, Router, http::StatusCode};
    use serde_json::json;
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn only_a_clear_response_says_that_a_signer_has_no_tls() {
        for (status, code, expected) in [
            (401, "unauthorized", Some(false)),
            (403, "tls_required", Some(true)),
            (429, "rate_limited", None),
            (503, "busy", None),
        ] {
            let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let address: HostPort = listener.local_addr().unwrap().to_string().parse().unwrap();
            let refusal = json!(Refusal::new(status, ErrorCode::RateLimited, "no"));
            let body = Json(
                serde_json::from_str::<serde_json::Value>(&refusal.to_string().replace("rate_limited", code))
                    .unwrap(),
            );
            let refuse = async move || (StatusCode::from_u16(status).unwrap(), body);
            let server = tokio::spawn(axum::serve(listener, Router::new().fallback(refuse)).into_future());

            assert_eq!(requires_tls(&address).await.unwrap(), expected, "{code}");
            server.abort();
        }
    }
}
