//! Submits the payment requests in the JSON files of `events.folder`.
//!
//! A complete file moves to `working/`, so that a new file of the same name cannot be mistaken for it. When each
//! request has a result, the file moves to `done/` or `rejected/`. Rereading it after a crash pays nothing twice.

use std::{
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
    time::SystemTime,
};

use igra_events::{FileError, Submission, VerifyCode, limits, split_file};
use rustix::fs::OFlags;
use serde_json::{Value, json};
use tokio::{
    fs,
    io::{AsyncReadExt, AsyncWriteExt},
};

use super::{Api, error::ApiError};

const WORKING: &str = "working";
const DONE: &str = "done";
const REJECTED: &str = "rejected";
const MAX_FILE_BYTES: usize = limits::MAX_SUBMISSIONS * limits::EVIDENCE_BYTES;
const CALLER: &str = "folder";

pub(crate) struct Folder {
    path: PathBuf,
    api: Api,
    /// The files that the last scan found.
    seen: BTreeMap<PathBuf, Version>,
}

/// The size of a file, and the time of its last change.
type Version = (u64, SystemTime);

/// Why a file stays where it is for now.
#[derive(Debug, thiserror::Error)]
enum Delay {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("{}", FileError::Unfinished)]
    Unfinished,
    #[error("{}", .0.refusal.message)]
    Signer(ApiError),
}

impl Folder {
    pub(crate) fn new(path: PathBuf, api: Api) -> Self {
        Self { path, api, seen: BTreeMap::new() }
    }

    /// Processes the files that have not changed since the last scan. Returns the reason for each file that must wait.
    pub(crate) async fn scan(&mut self) -> io::Result<Vec<String>> {
        for name in [WORKING, DONE, REJECTED] {
            fs::create_dir_all(self.path.join(name)).await?;
            if fs::symlink_metadata(self.path.join(name)).await?.is_symlink() {
                return Err(io::Error::other(format!("its subdirectory {name} is a symbolic link")));
            }
        }
        let mut waiting = Vec::new();
        let mut note = |file: &Path, done: Result<(), Delay>| {
            waiting.extend(done.err().map(|why| format!("{}: {why}", file.display())))
        };
        let before = std::mem::replace(&mut self.seen, json_files(&self.path).await?);
        for (file, version) in &self.seen {
            if before.get(file) == Some(version) {
                note(file, self.claim(file).await);
            }
        }
        for file in json_files(&self.path.join(WORKING)).await?.keys() {
            note(file, self.finish(file).await);
        }
        Ok(waiting)
    }

    async fn claim(&self, file: &Path) -> Result<(), Delay> {
        let content = read(file).await?;
        if content.len() <= MAX_FILE_BYTES && split_file(&content) == Err(FileError::Unfinished) {
            return Err(Delay::Unfinished);
        }
        Ok(fs::rename(file, self.free_place(WORKING, file).await?).await?)
    }

    async fn finish(&self, file: &Path) -> Result<(), Delay> {
        let content = read(file).await?;
        let answers = match split_file(&content) {
            _ if content.len() > MAX_FILE_BYTES => {
                vec![unreadable(format!("the file is larger than {MAX_FILE_BYTES} bytes"))]
            }
            Err(error) => vec![unreadable(error.to_string())],
            Ok(submissions) => self.submit_all(&submissions).await?,
        };
        let refused = answers.iter().filter(|answer| answer.is_err()).count();
        let place = self.free_place(if refused == 0 { DONE } else { REJECTED }, file).await?;
        let answers: Value =
            answers.into_iter().map(|answer| answer.unwrap_or_else(ApiError::of_item)).collect();
        // A crash may have left a result file.
        let _ = fs::remove_file(place.with_extension("result")).await;
        let mut result = fs::File::create_new(place.with_extension("result")).await?;
        result.write_all(format!("{answers:#}\n").as_bytes()).await?;
        result.flush().await?;
        fs::rename(file, &place).await?;
        match refused {
            0 => tracing::info!(file = %place.display(), "accepted the payment requests in a file"),
            _ => tracing::warn!(file = %place.display(), refused, "rejected payment requests in a file"),
        }
        Ok(())
    }

    async fn submit_all(&self, submissions: &[&str]) -> Result<Vec<Result<Value, ApiError>>, Delay> {
        let mut answers = Vec::new();
        for json in submissions {
            match self.api.submit(Submission::parse(json.as_bytes()), Some(CALLER)).await {
                Err(error) if error.status.is_server_error() => return Err(Delay::Signer(error)),
                answer => answers.push(answer.map(|(_, receipt)| json!(receipt))),
            }
        }
        Ok(answers)
    }

    /// The file's path in a subfolder. If an earlier file has the same name, a timestamp is added.
    async fn free_place(&self, subfolder: &str, file: &Path) -> io::Result<PathBuf> {
        let place = self.path.join(subfolder).join(file.file_name().unwrap_or_default());
        let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_nanos();
        Ok(if fs::try_exists(&place).await? { place.with_extension(format!("{now}.json")) } else { place })
    }
}

async fn json_files(folder: &Path) -> io::Result<BTreeMap<PathBuf, Version>> {
    let (mut entries, mut files) = (fs::read_dir(folder).await?, BTreeMap::new());
    while let Some(entry) = entries.next_entry().await? {
        let name = entry.file_name().to_string_lossy().to_lowercase();
        if name.ends_with(".json")
            && !name.starts_with('.')
            && let Ok(data) = entry.metadata().await
        {
            files.insert(entry.path(), (data.len(), data.modified()?));
        }
    }
    Ok(files)
}

/// Reads at most `MAX_FILE_BYTES + 1` bytes, so that the caller can detect an oversized file.
async fn read(file: &Path) -> io::Result<Vec<u8>> {
    // Other programs write to the folder. A symbolic link could lead to the signer's key, and a pipe would block.
    let flags = (OFlags::NOFOLLOW | OFlags::NONBLOCK).bits().cast_signed();
    let file = fs::OpenOptions::new().read(true).custom_flags(flags).open(file).await?;
    let mut content = Vec::new();
    file.take(MAX_FILE_BYTES as u64 + 1).read_to_end(&mut content).await?;
    // An oversized file is not decoded: it was read only in part, and decoding could shrink it below the limit.
    let text = igra_config::text::unicode(&content).filter(|_| content.len() <= MAX_FILE_BYTES);
    Ok(text.map(|text| text.into_owned().into_bytes()).unwrap_or(content))
}

fn unreadable(why: String) -> Result<Value, ApiError> {
    Err(ApiError::new(axum::http::StatusCode::BAD_REQUEST, VerifyCode::MalformedJson, why))
}
