//! Runs SeaweedFS as an S3 server that pods can reach.

pub mod strict;

use std::{fs, net::SocketAddr, path::Path};

use anyhow::Result;
use igra_ports::free_port_on;
use tokio::process::{Child, Command};

use crate::{api::http_client, environment::Environment, process, wait::until};

pub const BUCKET: &str = "backups";

const CREDENTIALS: [(&str, &str); 2] =
    [("AWS_ACCESS_KEY_ID", "igra"), ("AWS_SECRET_ACCESS_KEY", "only-for-this-test")];

/// It ends when the value is dropped.
pub struct S3 {
    _server: Child,
    /// The files that it leaves in `/tmp` when it is killed.
    sockets: Vec<String>,
    /// Where it serves plain HTTP.
    address: SocketAddr,
    /// Where it serves its files without S3's signatures.
    filer: SocketAddr,
}

impl S3 {
    /// Starts the server with an empty bucket, and writes `s3.env` for its clients into the folder.
    pub async fn start(environment: &Environment, folder: &Path) -> Result<Self> {
        Self::start_with(environment, folder, &[]).await
    }

    /// Deletes all objects with this prefix.
    pub async fn empty(&self, prefix: &str) -> Result<()> {
        let url = format!("http://{}/buckets/{BUCKET}/{prefix}?recursive=true", self.filer);
        Ok(http_client()?.delete(url).send().await?.error_for_status().map(drop)?)
    }

    async fn start_with(environment: &Environment, folder: &Path, options: &[String]) -> Result<Self> {
        let (ip, data) = (environment.host_ip, folder.join("s3-server"));
        fs::create_dir_all(&data)?;
        let mut weed = Command::new(environment.s3_server()?);
        weed.args([
            "server",
            "-s3",
            "-master.telemetry=false",
            "-s3.port.iceberg=0",
            "-volume.minFreeSpace=100MiB",
        ]);
        weed.args(["-volume.max=32", &format!("-ip={ip}"), &format!("-dir={}", data.display())])
            .args(options)
            .envs(CREDENTIALS);
        let (mut sockets, mut addresses) = (Vec::new(), Vec::new());
        for part in ["filer", "s3", "master", "volume"] {
            let (http, grpc) = (free_port_on(ip)?, free_port_on(ip)?.port());
            weed.args([format!("-{part}.port={}", http.port()), format!("-{part}.port.grpc={grpc}")]);
            sockets.extend([format!("{part}-{}", http.port()), format!("{part}-grpc-{grpc}")]);
            addresses.push(http);
        }
        let child = process::keep(weed.current_dir(&data), &folder.join("s3-server.log"))?;
        let server = Self { _server: child, sockets, address: addresses[1], filer: addresses[0] };
        let (http, filer, s3) = (http_client()?, addresses[0], &format!("http://{}", server.address));
        until("the S3 server answers", 90, async || {
            Ok(http.get(s3).send().await.map_err(|error| error.to_string()))
        })
        .await?;
        http.post(format!("http://{filer}/buckets/{BUCKET}/")).send().await?.error_for_status()?;
        let settings = CREDENTIALS.into_iter().chain([("AWS_ENDPOINT_URL", s3.as_str())]);
        fs::write(
            folder.join("s3.env"),
            String::from_iter(settings.map(|(name, value)| format!("{name}={value}\n"))),
        )?;
        Ok(server)
    }
}

impl Drop for S3 {
    fn drop(&mut self) {
        for socket in &self.sockets {
            let _ = fs::remove_file(format!("/tmp/seaweedfs-{socket}.sock"));
        }
    }
}
