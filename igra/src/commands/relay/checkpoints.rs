//! Reads the files that one validator publishes: in a folder, over HTTP, or on S3.

use std::{
    fmt,
    io::ErrorKind,
    path::PathBuf,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
    time::Duration,
};

use anyhow::{Context, Result, anyhow, bail, ensure};
use igra_events::hyperlane::SignedCheckpoint;
use object_store::{ObjectStoreExt, aws::AmazonS3, prefix::PrefixStore};
use reqwest::StatusCode;
use tokio::io::AsyncReadExt;

use crate::web;

const PATIENCE: Duration = Duration::from_secs(5);
/// A checkpoint has about 600 bytes.
const MAX_BYTES: usize = 16 * 1024;

pub struct Location {
    shown: String,
    files: Files,
    has_checkpoints: AtomicBool,
}

enum Files {
    Folder(PathBuf),
    Http(reqwest::Client),
    S3(PrefixStore<AmazonS3>),
}

impl Location {
    /// It takes the forms in which validators announce their places. A public bucket needs no credentials.
    pub fn open(text: &str) -> Result<Self> {
        let shown = text.trim_end_matches('/').to_owned();
        let files = match shown.split_once("://") {
            None => Files::Folder(text.into()),
            Some(("file", folder)) => Files::Folder(folder.into()),
            Some(("http" | "https", _)) => Files::Http(web::http(PATIENCE)?),
            Some(("s3", path)) => {
                let mut parts = path.splitn(3, '/');
                let (Some(bucket), Some(region)) = (parts.next(), parts.next()) else {
                    bail!(
                        "{text} has no region: use the form s3://BUCKET/REGION/FOLDER, as validators \
                         announce it"
                    );
                };
                let s3 = web::s3(bucket, PATIENCE, Duration::ZERO)?.with_region(region);
                let s3 = s3.with_skip_signature(!web::has_s3_credentials()).build()?;
                Files::S3(PrefixStore::new(s3, parts.next().unwrap_or_default()))
            }
            Some(_) => bail!("{text} is not a directory, an HTTP URL or s3://BUCKET/REGION/FOLDER"),
        };
        Ok(Self { shown, files, has_checkpoints: false.into() })
    }

    /// Whether it has shown one since the start. A wrong or forbidden place looks like one without files.
    pub fn has_checkpoints(&self) -> bool {
        self.has_checkpoints.load(Relaxed)
    }

    /// Whether the validator says that the chain has undone something that it had signed.
    pub async fn has_flag(&self) -> Result<bool> {
        Ok(self.read("reorg_flag.json").await?.is_some())
    }

    /// None if the validator has not signed that leaf yet.
    pub async fn checkpoint(&self, index: u32) -> Result<Option<SignedCheckpoint>> {
        // Validators leave the beginning out in a folder, and a web server may show such a folder.
        for name in [format!("checkpoint_{index}_with_id.json"), format!("{index}_with_id.json")] {
            if let Some(json) = self.read(&name).await? {
                self.has_checkpoints.store(true, Relaxed);
                return SignedCheckpoint::parse(&json)
                    .map(Some)
                    .with_context(|| format!("{self}/{name} is not a valid checkpoint"));
            }
        }
        Ok(None)
    }

    /// A public bucket that nobody may list calls a missing file forbidden.
    async fn read(&self, name: &str) -> Result<Option<Vec<u8>>> {
        let read = async {
            match &self.files {
                Files::Folder(folder) => match tokio::fs::File::open(folder.join(name)).await {
                    Err(error) if error.kind() == ErrorKind::NotFound && folder.is_dir() => Ok(None),
                    file => {
                        let mut content = Vec::new();
                        file?.take(MAX_BYTES as u64).read_to_end(&mut content).await?;
                        Ok(Some(content))
                    }
                },
                Files::Http(client) => {
                    let answer = client
                        .get(format!("{self}/{name}"))
                        .send()
                        .await
                        .map_err(reqwest::Error::without_url)?;
                    match answer.status() {
                        StatusCode::NOT_FOUND | StatusCode::FORBIDDEN => Ok(None),
                        StatusCode::OK => web::body(answer, MAX_BYTES).await.map(Some),
                        status => Err(anyhow!("the server responded with {status}")),
                    }
                }
                Files::S3(bucket) => match bucket.get(&name.into()).await {
                    Err(
                        object_store::Error::NotFound { .. } | object_store::Error::PermissionDenied { .. },
                    ) => Ok(None),
                    // The errors of the store have their causes in their text.
                    Err(error) => Err(anyhow!("{error}")),
                    Ok(file) => {
                        ensure!(
                            file.meta.size <= MAX_BYTES as u64,
                            "the file is larger than {MAX_BYTES} bytes"
                        );
                        Ok(Some(file.bytes().await?.into()))
                    }
                },
            }
        };
        read.await.with_context(|| format!("could not read {self}/{name}"))
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.shown)
    }
}
