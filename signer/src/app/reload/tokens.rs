//! Reads the API's tokens, and reads them again when their file changes, so that a token can be removed without a
//! restart. The API is closed until a valid file was read.

use std::path::Path;

use igra_config::{ConfigError, TokensFile};
use igra_status::{Finding, check::TOKENS};
use tokio::sync::watch;

use crate::{
    api::Tokens,
    health::{IN_FORCE, Reports},
    log::in_one_line,
    metrics::{ErrorKind, Metrics, WatchedFile},
    watched_file::FileWatcher,
};

pub(crate) struct TokensWatch {
    file: FileWatcher,
    member: String,
    newest: watch::Sender<Option<Tokens>>,
    reports: Reports,
    metrics: Metrics,
}

impl TokensWatch {
    pub(crate) fn open(file: &Path, member: &str, reports: Reports, metrics: Metrics) -> Self {
        let (file, newest) = (FileWatcher::unread(file), watch::channel(None).0);
        let mut watch = Self { file, member: member.to_owned(), newest, reports, metrics };
        let content = watch.file.read();
        watch.reload(content);
        watch
    }

    pub(crate) fn newest(&self) -> watch::Receiver<Option<Tokens>> {
        self.newest.subscribe()
    }

    /// Applies new tokens whenever the file changes. Reports an invalid file, and keeps the old tokens.
    pub(crate) async fn run(mut self) {
        loop {
            let content = self.file.next().await;
            self.reload(Ok(content));
        }
    }

    fn reload(&self, content: Result<Vec<u8>, ConfigError>) {
        match content.and_then(|content| TokensFile::parse(self.file.file(), &content)) {
            Ok(file) => {
                self.metrics.process.refused(WatchedFile::Tokens, false);
                self.newest.send_replace(Some(Tokens::new(&file, &self.member)));
                match Vec::from_iter(file.in_clear().map(str::to_owned)) {
                    names if names.is_empty() => self.reports.pass(TOKENS, IN_FORCE),
                    names => {
                        let finding = Finding::TokensInClear { names };
                        tracing::warn!("{finding}");
                        self.reports.set(finding);
                    }
                }
                tracing::info!(count = file.tokens.len(), "loaded the tokens file");
            }
            Err(error) => {
                let cause = in_one_line(&error);
                let finding = match *self.newest.borrow() {
                    Some(_) => Finding::TokensRefused { cause },
                    None => Finding::TokensUnreadable { cause },
                };
                tracing::error!("{finding}");
                // The metric is updated before the health check, so that whoever sees the message also finds the count.
                self.metrics.error(ErrorKind::Config);
                self.metrics.process.refused(WatchedFile::Tokens, true);
                self.reports.set(finding);
            }
        }
    }
}
