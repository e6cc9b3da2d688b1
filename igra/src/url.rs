//! The URL of a signer's API, and the connection to it.

use std::{fmt, str::FromStr, sync::Arc};

use anyhow::{Context, Result};
use hyper::Uri;
use rustls::{ClientConfig, RootCertStore, crypto::ring, pki_types::ServerName};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::TcpStream,
};
use tokio_rustls::TlsConnector;

/// The host and the port of a signer's API.
#[derive(Clone, Debug)]
pub struct Url {
    host: String,
    port: u16,
    has_tls: bool,
}

pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

impl Url {
    /// With TLS it trusts this machine's certificates, or those that `SSL_CERT_FILE` names.
    pub async fn connect(&self) -> Result<Box<dyn Stream>> {
        let stream = TcpStream::connect(self.to_string()).await?;
        stream.set_nodelay(true)?;
        if !self.has_tls {
            return Ok(Box::new(stream));
        }
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        #[expect(deprecated, reason = "kube and iroh use this provider, and the tree has no other")]
        let provider = ring::default_provider();
        let config = ClientConfig::builder_with_provider(Arc::new(provider))
            .with_safe_default_protocol_versions()?
            .with_root_certificates(roots)
            .with_no_client_auth();
        let name = ServerName::try_from(self.host.trim_matches(['[', ']']).to_owned())?;
        let secured = TlsConnector::from(Arc::new(config)).connect(name, stream).await;
        Ok(Box::new(secured.context(
            "TLS failed. A member without TLS needs http://, and your own authority needs SSL_CERT_FILE",
        )?))
    }
}

impl FromStr for Url {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let read = |uri: Uri| {
            let (has_tls, port) = match uri.scheme_str()? {
                "http" => (false, 80),
                "https" => (true, 443),
                _ => return None,
            };
            let url = Self { host: uri.host()?.to_owned(), port: uri.port_u16().unwrap_or(port), has_tls };
            (uri.path() == "/" && !text.contains(['@', '?'])).then_some(url)
        };
        text.parse().ok().and_then(read).ok_or("it is http://HOST:PORT, or https://HOST:PORT")
    }
}

impl fmt::Display for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}
