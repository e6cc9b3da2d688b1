//! Reads the API's certificate, and reads it again when it is renewed. The API is closed to the network until a valid one
//! was read.

use std::{error::Error, time::Duration};

use igra_api::CheckStatus;
use igra_config::TlsConfig;
use igra_core::UnixSeconds;
use igra_status::{Finding, check::CERTIFICATE};
use tokio::{sync::watch, time::sleep};
use zeroize::Zeroizing;

use crate::{
    api::server::tls::{Certificate, CertificateReceiver},
    date::utc_now,
    health::Reports,
    log::in_one_line,
    metrics::{ErrorKind, Metrics, WatchedFile},
    watched_file::FileWatcher,
};

const EXPIRY_EVERY: Duration = Duration::from_secs(10);

pub(crate) struct CertificateWatch {
    chain: FileWatcher,
    key: FileWatcher,
    newest: watch::Sender<Option<Certificate>>,
    reports: Reports,
    metrics: Metrics,
}

impl CertificateWatch {
    pub(crate) fn open(files: &TlsConfig, reports: Reports, metrics: Metrics) -> Self {
        let (chain, key) =
            (FileWatcher::unread(&files.certificate_file), FileWatcher::unread(&files.key_file));
        let mut watch = Self { chain, key, newest: watch::channel(None).0, reports, metrics };
        watch.reload();
        watch
    }

    pub(crate) fn newest(&self) -> CertificateReceiver {
        self.newest.subscribe()
    }

    /// Reloads the certificate for new connections. While the files are not valid, the last good one stays in use.
    pub(crate) async fn run(mut self) {
        loop {
            let is_good =
                self.reports.get(CERTIFICATE).is_some_and(|check| check.status == CheckStatus::Pass);
            tokio::select! {
                _ = self.chain.next() => {}
                key = self.key.next() => drop(Zeroizing::new(key)),
                () = expiry(self.newest.subscribe()), if is_good => {}
            }
            self.reload();
        }
    }

    fn reload(&mut self) {
        let read = self.read();
        self.metrics.process.refused(WatchedFile::Certificate, read.is_err());
        match read {
            Ok(certificate) => {
                self.metrics.process.certificate_ends(certificate.ends);
                match expired(certificate.ends) {
                    Some(at) => _ = self.reports.set(Finding::CertificateExpired { at }),
                    None => self.reports.pass(CERTIFICATE, "loaded from the configured files"),
                }
                self.newest.send_replace(Some(certificate));
                tracing::info!("loaded the TLS certificate");
            }
            Err(error) => {
                let cause = in_one_line(&*error);
                let finding = match *self.newest.borrow() {
                    Some(_) => Finding::CertificateRefused { cause },
                    None => Finding::CertificateUnusable { cause },
                };
                tracing::error!("{finding}");
                self.metrics.error(ErrorKind::Config);
                self.reports.set(finding);
            }
        }
    }

    fn read(&mut self) -> Result<Certificate, Box<dyn Error>> {
        let (chain, key) = (self.chain.read(), self.key.read().map(Zeroizing::new));
        Ok(Certificate::from_pem(&chain?, &key?)?)
    }
}

/// Waits until the certificate in use has expired. It polls, because the clock may be set meanwhile.
async fn expiry(newest: CertificateReceiver) {
    let ends = newest.borrow().as_ref().and_then(|certificate| certificate.ends);
    while expired(ends).is_none() {
        sleep(EXPIRY_EVERY).await;
    }
}

fn expired(ends: Option<u64>) -> Option<UnixSeconds> {
    ends.map(UnixSeconds).filter(|ends| *ends < utc_now())
}
