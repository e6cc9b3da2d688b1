//! Notices the changes that a backup should have at once: cancels, vetoes, freezes, halts, policies and tokens.

use std::{collections::BTreeSet, time::Duration};

use futures::future::join_all;
use igra_api::routes;
use tokio::time::{Instant, sleep, timeout};

use super::BackupJob;
use crate::connect::Signer;

const EVERY: Duration = Duration::from_secs(2);
/// One member that hangs must not hide a change at the others.
const PATIENCE: Duration = Duration::from_secs(3);
/// If no member responds for so long, the token or the certificate may have become invalid. A backup then shows the cause.
const SILENCE: Duration = Duration::from_secs(30);

/// The state of the group just before a backup read it.
pub struct StateBeforeBackup {
    /// A mounted file may change later than the members' policy.
    pub policy_file: Option<Vec<u8>>,
    pub revisions: BTreeSet<(String, Option<String>)>,
}

/// The name and the revision of each member that responds.
pub async fn revisions(signers: &mut [Signer]) -> BTreeSet<(String, Option<String>)> {
    let ask = async |signer: &mut Signer| {
        let last = timeout(PATIENCE, signer.call(routes::LAST_BACKUP, &())).await.ok()?.ok()?;
        Some((signer.member.clone(), last.revision))
    };
    join_all(signers.iter_mut().map(ask)).await.into_iter().flatten().collect()
}

impl StateBeforeBackup {
    pub async fn until_outdated(&self, job: &BackupJob) {
        let (mut signers, mut heard) = (Vec::new(), Instant::now());
        while heard.elapsed() < SILENCE {
            let found = revisions(&mut signers).await;
            if !found.is_subset(&self.revisions) || job.files.policy_file() != self.policy_file {
                return;
            }
            // This also picks up a new token or certificate.
            if found.is_empty() {
                signers = job.source().await.map(|source| source.signers).unwrap_or_default();
            } else {
                heard = Instant::now();
            }
            sleep(EVERY).await;
        }
    }
}
