//! The URL of a signer's API, and the connection to it: direct, or through the proxy in `HTTPS_PROXY`.

use std::{env, fmt, path::PathBuf, str::FromStr};

use futures::future::BoxFuture;
use hyper::{
    Uri,
    header::{HeaderMap, HeaderValue, USER_AGENT},
};
use hyper_util::client::{
    legacy::connect::{HttpConnector, proxy::Tunnel},
    proxy::matcher::{Intercept, Matcher},
};
use tokio::net::TcpStream;
use tower::ServiceExt;

use super::{AGENT, Cause, Connect, Stream, tls};

/// `http://HOST:PORT` or `https://HOST:PORT`. The port is optional, and a path before the routes may follow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Url {
    host: String,
    port: u16,
    has_tls: bool,
    /// Empty, or a path without a slash at its end.
    pub(super) prefix: String,
    own_certificate: Option<PathBuf>,
    authorities: Option<String>,
}

#[derive(Debug, thiserror::Error)]
#[error("expected http://HOST:PORT or https://HOST:PORT, optionally followed by a path")]
#[non_exhaustive]
pub struct UrlError;

impl Url {
    /// For a member that calls the others, which usually share its certificate. TLS then accepts the certificate in this
    /// file under any host name, and trusts a `ca.crt` beside it.
    pub fn sharing(self, certificate_file: Option<PathBuf>) -> Self {
        Self { own_certificate: certificate_file, ..self }
    }

    /// TLS then trusts only the CAs in this PEM text.
    pub fn trusting(self, authorities: Option<String>) -> Self {
        Self { authorities, ..self }
    }

    pub(super) fn authority(&self) -> String {
        let is_usual = self.port == if self.has_tls { 443 } else { 80 };
        if is_usual { self.host.clone() } else { format!("{}:{}", self.host, self.port) }
    }

    async fn open(&self) -> Result<Box<dyn Stream>, Cause> {
        let address = format!("{}:{}", self.host, self.port);
        let uri: Uri = format!("https://{address}").parse()?;
        // A proxy for plain HTTP would see the token, so `HTTP_PROXY` is not used.
        let stream = match self.has_tls.then(|| proxy_for(&uri)).transpose()?.flatten() {
            None => TcpStream::connect(address).await?,
            Some(proxy) => {
                let headers = HeaderMap::from_iter([(USER_AGENT, HeaderValue::from_static(AGENT))]);
                let tunnel = Tunnel::new(proxy.uri().clone(), HttpConnector::new()).with_headers(headers);
                let tunnel = proxy.basic_auth().into_iter().cloned().fold(tunnel, Tunnel::with_auth);
                let failed = |error| {
                    format!(
                        "could not connect through the proxy {} ({error}): check HTTPS_PROXY and NO_PROXY",
                        proxy.uri()
                    )
                };
                tunnel.oneshot(uri).await.map_err(failed)?.into_inner()
            }
        };
        stream.set_nodelay(true)?;
        if !self.has_tls {
            return Ok(Box::new(stream));
        }
        let host = self.host.trim_matches(['[', ']']);
        Ok(Box::new(
            tls::connect(stream, host, self.own_certificate.as_deref(), self.authorities.as_deref()).await?,
        ))
    }
}

/// `ALL_PROXY` is not used, because it usually names a SOCKS proxy.
fn proxy_for(uri: &Uri) -> Result<Option<Intercept>, Cause> {
    let variable = |name: &str| env::var(name).or_else(|_| env::var(name.to_lowercase())).unwrap_or_default();
    let through =
        |proxy: &str| Matcher::builder().https(proxy).no(variable("NO_PROXY")).build_lossy().intercept(uri);
    let proxy = variable("HTTPS_PROXY");
    // The matcher returns `None` both for a host in `NO_PROXY` and for a proxy URL that it cannot parse.
    if proxy.is_empty() || through("http://proxy").is_none() {
        return Ok(None);
    }
    let usable = through(&proxy).filter(|proxy| proxy.uri().scheme_str() == Some("http"));
    usable.map(Some).ok_or_else(|| "HTTPS_PROXY must be an http:// URL".into())
}

impl Connect for Url {
    fn connect(&mut self) -> BoxFuture<'_, Result<Box<dyn Stream>, Cause>> {
        Box::pin(self.open())
    }
}

impl FromStr for Url {
    type Err = UrlError;

    fn from_str(text: &str) -> Result<Self, UrlError> {
        let uri: Uri = text.parse().ok().filter(|_| !text.contains(['@', '?', '#'])).ok_or(UrlError)?;
        let (has_tls, usual_port) = match uri.scheme_str() {
            Some("http") => (false, 80),
            Some("https") => (true, 443),
            _ => return Err(UrlError),
        };
        let (host, authority) =
            uri.host().filter(|host| !host.is_empty()).zip(uri.authority()).ok_or(UrlError)?;
        let port = if authority == host { usual_port } else { uri.port_u16().ok_or(UrlError)? };
        let prefix = uri.path().trim_end_matches('/').to_owned();
        Ok(Self { host: host.to_owned(), port, has_tls, prefix, own_certificate: None, authorities: None })
    }
}

/// Without the scheme.
impl fmt::Display for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}{}", self.host, self.port, self.prefix)
    }
}
