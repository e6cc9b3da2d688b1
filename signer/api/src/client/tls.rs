//! Makes the TLS handshake of a client. It trusts the usual public CAs, and those of this machine or of `SSL_CERT_FILE`.

use std::{io, path::Path, sync::Arc};

use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
    client::{
        WebPkiServerVerifier,
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    },
    crypto::ring,
    pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject},
};
use tokio::net::TcpStream;
use tokio_rustls::{TlsConnector, client::TlsStream};
use webpki_root_certs::TLS_SERVER_ROOT_CERTS;

use super::Cause;

/// Accepts one known certificate under any name, and verifies every other one as usual. In both cases the server must
/// prove that it has the certificate's key.
#[derive(Debug)]
struct Verifier {
    usual: Arc<WebPkiServerVerifier>,
    known: Option<CertificateDer<'static>>,
}

pub(super) async fn connect(
    stream: TcpStream,
    host: &str,
    own_certificate: Option<&Path>,
) -> Result<TlsStream<TcpStream>, Cause> {
    // The files are read for each connection, so a renewed CA needs no restart.
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    roots.add_parsable_certificates(TLS_SERVER_ROOT_CERTS.iter().cloned());
    let own_ca =
        own_certificate.and_then(|file| CertificateDer::pem_file_iter(file.with_file_name("ca.crt")).ok());
    roots.add_parsable_certificates(own_ca.into_iter().flatten().flatten());
    #[expect(deprecated, reason = "kube and iroh use this provider, and the tree has no other")]
    let provider = Arc::new(ring::default_provider());
    let verifier = Verifier {
        usual: WebPkiServerVerifier::builder_with_provider(roots.into(), provider.clone()).build()?,
        known: own_certificate.and_then(|file| CertificateDer::from_pem_file(file).ok()),
    };
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier))
        .with_no_client_auth();
    let secured =
        TlsConnector::from(Arc::new(config)).connect(ServerName::try_from(host.to_owned())?, stream);
    secured.await.map_err(|error| format!("TLS failed ({error}). {}", advice(&error)).into())
}

fn advice(error: &io::Error) -> &'static str {
    match error.get_ref().and_then(|error| error.downcast_ref()) {
        // rustls has no variant for this.
        Some(Error::InvalidCertificate(other)) if other.to_string().contains("CaUsedAsEndEntity") => {
            "The server's certificate is marked as a CA. Create it again, and add to `openssl req`: \
             -addext basicConstraints=critical,CA:FALSE"
        }
        Some(Error::InvalidCertificate(CertificateError::UnknownIssuer | CertificateError::BadSignature)) => {
            "For a private CA, name the file with its certificate in SSL_CERT_FILE"
        }
        Some(Error::InvalidCertificate(_)) => "Use a host name that the certificate has, and check its dates",
        _ => "A member without TLS needs http://",
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.known.as_ref() == Some(certificate) {
            return Ok(ServerCertVerified::assertion());
        }
        self.usual.verify_server_cert(certificate, intermediates, name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.usual.verify_tls12_signature(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.usual.verify_tls13_signature(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.usual.supported_verify_schemes()
    }
}
