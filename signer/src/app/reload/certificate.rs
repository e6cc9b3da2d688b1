//! Reads the API's certificate, and reads it again when it is renewed. The API is closed to the network until a valid one
//! was read.

use std::error::Error;

use igra_config::TlsConfig;
use tokio::sync::watch;
use zeroize::Zeroizing;

use crate::{
    api::server::tls::{Certificate, Newest},
    health::{CheckStatus, Concern},
    log::in_one_line,
    metrics::{ErrorKind, Metrics, WatchedFile},
    watched_file::Reread,
};

/// Watches the two files.
pub(crate) struct CertificateWatch {
    chain: Reread,
    key: Reread,
    newest: watch::Sender<Option<Certificate>>,
    concern: Concern,
    metrics: Metrics,
}

impl CertificateWatch {
    /// Reads the files for the first time.
    pub(crate) fn open(files: &TlsConfig, concern: Concern, metrics: Metrics) -> Self {
        let (chain, key) = (Reread::unread(&files.certificate_file), Reread::unread(&files.key_file));
        let mut watch = Self { chain, key, newest: watch::channel(None).0, concern, metrics };
        watch.take();
        watch
    }

    pub(crate) fn newest(&self) -> Newest {
        self.newest.subscribe()
    }

    /// New connections get a new certificate. While the files are not valid, the last good one stays.
    pub(crate) async fn run(mut self) {
        loop {
            tokio::select! {
                _ = self.chain.next() => {}
                key = self.key.next() => drop(Zeroizing::new(key)),
            }
            self.take();
        }
    }

    fn take(&mut self) {
        let read = self.read();
        self.metrics.process.refused(WatchedFile::Certificate, read.is_err());
        match read {
            Ok(certificate) => {
                self.metrics.process.certificate_ends(certificate.ends);
                self.newest.send_replace(Some(certificate));
                self.concern.set(Some((CheckStatus::Pass, "loaded from the configured files".to_owned())));
                tracing::info!("loaded the TLS certificate");
            }
            Err(error) => {
                let (status, result) = match *self.newest.borrow() {
                    Some(_) => {
                        (CheckStatus::Warn, "the new certificate is refused, and the last good one is in use")
                    }
                    None => (CheckStatus::Fail, "the API is closed, because its certificate cannot be used"),
                };
                let error = in_one_line(&*error);
                tracing::error!(error, "{result}");
                self.metrics.error(ErrorKind::Config);
                self.concern.set(Some((status, format!("{result}: {error}"))));
            }
        }
    }

    fn read(&mut self) -> Result<Certificate, Box<dyn Error>> {
        let (chain, key) = (self.chain.read(), self.key.read().map(Zeroizing::new));
        Ok(Certificate::from_pem(&chain?, &key?)?)
    }
}
