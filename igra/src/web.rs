//! Makes the clients for servers on the web. Our images have no certificates of their own, so these bring the usual ones.

use std::{env, time::Duration};

use anyhow::{Context, Result};
use object_store::{
    Certificate, ClientOptions, RetryConfig,
    aws::{AmazonS3Builder, AmazonS3ConfigKey},
};
use webpki_root_certs::TLS_SERVER_ROOT_CERTS;

/// Some firewalls refuse a request without a `User-Agent`.
pub const USER_AGENT: &str = concat!("igra/", env!("CARGO_PKG_VERSION"));

/// Without one of these an S3 client would ask the machine's metadata service, and fail only after a long time.
const CREDENTIALS: [&str; 5] = [
    "AWS_ACCESS_KEY_ID",
    "AWS_WEB_IDENTITY_TOKEN_FILE",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "AWS_METADATA_ENDPOINT",
];

pub fn has_s3_credentials() -> bool {
    CREDENTIALS.iter().any(|name| env::var_os(name).is_some())
}

/// A client with the settings of the variables `AWS_…`. Unless they forbid plain HTTP, the endpoint's scheme decides on TLS.
pub fn s3(bucket: &str, one_request: Duration, tries_for: Duration) -> Result<AmazonS3Builder> {
    choose_tls();
    let mut options = ClientOptions::new()
        .with_allow_http(true)
        .with_timeout(one_request)
        .with_user_agent(USER_AGENT.parse()?);
    // `with_client_options` replaces what `from_env` has read.
    for (name, value) in env::vars_os() {
        let key = name
            .to_str()
            .filter(|name| name.starts_with("AWS_"))
            .map(|name| name.to_ascii_lowercase().parse());
        if let (Some(Ok(AmazonS3ConfigKey::Client(key))), Some(value)) = (key, value.to_str()) {
            options = options.with_config(key, value);
        }
    }
    let usual = TLS_SERVER_ROOT_CERTS.iter().map(|root| Certificate::from_der(root));
    let roots = usual.collect::<Result<Vec<_>, _>>()?.into_iter().chain(private_cas()?);
    let builder = AmazonS3Builder::from_env()
        .with_client_options(roots.fold(options, ClientOptions::with_root_certificate));
    let retry = RetryConfig { retry_timeout: tries_for, ..RetryConfig::default() };
    // Some servers lack bulk deletes, and old backups would then pile up.
    Ok(builder.with_disable_bulk_delete(true).with_retry(retry).with_bucket_name(bucket))
}

fn private_cas() -> Result<Vec<Certificate>> {
    let Some(file) = env::var_os("AWS_CA_BUNDLE") else { return Ok(Vec::new()) };
    let shown = || format!("could not read certificates from AWS_CA_BUNDLE, {}", file.display());
    let found =
        Certificate::from_pem_bundle(&std::fs::read(&file).with_context(shown)?).with_context(shown)?;
    anyhow::ensure!(!found.is_empty(), "{}: the file contains no certificate in PEM format", shown());
    Ok(found)
}

pub fn http(one_request: Duration) -> Result<reqwest::Client> {
    choose_tls();
    let roots = TLS_SERVER_ROOT_CERTS.iter().map(|root| reqwest::Certificate::from_der(root));
    Ok(reqwest::Client::builder()
        .user_agent(USER_AGENT)
        .timeout(one_request)
        .tls_certs_merge(roots.collect::<Result<Vec<_>, _>>()?)
        .build()?)
}

/// Reads an answer, unless it is longer than this.
pub async fn body(mut answer: reqwest::Response, most_bytes: usize) -> Result<Vec<u8>> {
    let mut body = Vec::new();
    while let Some(chunk) = answer.chunk().await.map_err(reqwest::Error::without_url)? {
        body.extend_from_slice(&chunk);
        anyhow::ensure!(body.len() <= most_bytes, "the response is larger than {most_bytes} bytes");
    }
    Ok(body)
}

fn choose_tls() {
    // It fails only if there is a provider already.
    #[allow(deprecated, reason = "the tree has no other library for TLS")]
    let _ = rustls::crypto::ring::default_provider().install_default();
}

#[cfg(test)]
mod tests {
    use axum::{Router, http::HeaderMap};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn a_request_names_the_program_and_its_version() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let echo = |headers: HeaderMap| async move { headers["user-agent"].as_bytes().to_vec() };
        let app: Router = Router::new().fallback(echo);
        tokio::spawn(async move { axum::serve(listener, app).await });

        let response = http(Duration::from_secs(30)).unwrap().get(url).send().await.unwrap();

        assert_eq!(response.text().await.unwrap(), concat!("igra/", env!("CARGO_PKG_VERSION")));
    }
}
