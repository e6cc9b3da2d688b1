//! Scans `events.folder` periodically, and reports in `/health` if files are stuck there.

use std::time::Duration;

use igra_status::{Finding, check::FOLDER};
use tokio::time::sleep;

use crate::{api::folder::Folder, health::Reports};

const EVERY: Duration = Duration::from_secs(1);
/// The scan interval while files wait. It is longer, because each scan reads those files again.
const WHILE_FILES_WAIT: Duration = Duration::from_secs(5);

pub(crate) async fn watch(mut folder: Folder, reports: Reports) {
    loop {
        let finding = match folder.scan().await {
            Ok(files) => {
                files.first().map(|first| Finding::FilesWaiting { count: files.len(), first: first.clone() })
            }
            Err(error) => Some(Finding::FolderUnusable { cause: error.to_string() }),
        };
        match &finding {
            Some(finding) if reports.set(finding.clone()) => {
                tracing::warn!(trouble = %finding, "the directory events.folder needs attention");
            }
            Some(_) => {}
            None => reports.pass(FOLDER, "no files are waiting"),
        }
        sleep(if finding.is_some() { WHILE_FILES_WAIT } else { EVERY }).await;
    }
}
