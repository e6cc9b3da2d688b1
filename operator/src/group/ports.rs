//! Finds the port of a URL. A NetworkPolicy cannot name a host, so it allows that port.

use axum::http::Uri;

pub(crate) const HTTPS_PORT: u16 = 443;
const HTTP_PORT: u16 = 80;

/// `None` if the text is not a URL to which a connection is possible.
pub(crate) fn port_of(url: &str) -> Option<u16> {
    let url: Uri = url.parse().ok()?;
    let default = if url.scheme_str()? == "http" { HTTP_PORT } else { HTTPS_PORT };
    Some(url.port_u16().unwrap_or(default)).filter(|port| *port != 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_without_a_port_has_that_of_its_scheme() {
        let urls =
            ["http://a/b:1", "https://[fd00::1]", "s3://a/b", "grpc://[fd00::1]:16110", "http://a:0", "a"];

        assert_eq!(urls.map(port_of), [Some(80), Some(443), Some(443), Some(16110), None, None]);
    }
}
