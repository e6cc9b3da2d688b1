//! An S3 server with a private CA and Object Lock, and a proxy that refuses what other such servers refuse.

use std::net::SocketAddr;

use anyhow::Result;
use igra_ports::free_port_on;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt, copy},
    net::{TcpListener, TcpStream},
    task::{JoinHandle, JoinSet},
};

use super::S3;
use crate::shell::Shell;

/// It keeps each version of a file for a day.
pub const LOCKED_BUCKET: &str = "locked";
const RETENTION: &str = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>\
                         <Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";

/// It ends when the value is dropped.
pub struct StrictS3 {
    _server: S3,
    proxy: JoinHandle<()>,
    /// The proxy's URL. SeaweedFS itself takes bulk deletes, and uploads without a checksum.
    pub proxy_url: String,
    /// Where the server itself serves TLS.
    pub https: SocketAddr,
}

impl StrictS3 {
    /// Writes the CA to `ca.crt`, and the settings of the guide to `s3.env`.
    pub async fn start(shell: &Shell<'_>) -> Result<Self> {
        let (environment, folder) = (&shell.stage.environment, &shell.folder);
        let (ip, issue) = (environment.host_ip, "openssl req -x509 -newkey rsa:2048 -nodes");
        shell
            .run(&format!(
                "{issue} -keyout ca.key -out ca.crt -subj /CN=ca
                 {issue} -keyout s3.key -out s3.crt -subj /CN=s3 -CA ca.crt -CAkey ca.key \
                   -addext subjectAltName=IP:{ip} -addext basicConstraints=critical,CA:FALSE"
            ))
            .await?;
        let https = free_port_on(ip)?;
        let options = [
            format!("-s3.port.https={}", https.port()),
            format!("-s3.cert.file={}", folder.join("s3.crt").display()),
            format!("-s3.key.file={}", folder.join("s3.key").display()),
        ];
        let server = S3::start_with(environment, folder, &options).await?;
        let put = "curl --fail --silent --show-error --request PUT --aws-sigv4 aws:amz:us-east-1:s3 \
                   --user $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY -H x-amz-content-sha256:UNSIGNED-PAYLOAD";
        let bucket = format!("$AWS_ENDPOINT_URL/{LOCKED_BUCKET}");
        shell
            .run(&format!(
                ". ./s3.env
                 {put} -H x-amz-bucket-object-lock-enabled:true {bucket}
                 {put} -H content-type:application/xml --data '{RETENTION}' \"{bucket}?object-lock=\"
                 sed -i 's|URL=.*|URL=https://{https}|' s3.env
                 printf 'AWS_CA_BUNDLE=/etc/igra-ca/ca.crt\\nAWS_CHECKSUM_ALGORITHM=sha256\\n' >> s3.env"
            ))
            .await?;
        let (listener, behind) = (TcpListener::bind((ip, 0)).await?, server.address);
        let proxy_url = format!("http://{}", listener.local_addr()?);
        let proxy = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((client, _)) = listener.accept().await {
                connections.spawn(forward(client, behind));
            }
        });
        Ok(Self { _server: server, proxy, proxy_url, https })
    }
}

impl Drop for StrictS3 {
    fn drop(&mut self) {
        self.proxy.abort();
    }
}

async fn forward(mut client: TcpStream, server: SocketAddr) -> Result<()> {
    let mut server = TcpStream::connect(server).await?;
    let ((mut from_client, mut to_client), (mut from_server, mut to_server)) =
        (client.split(), server.split());
    let requests = async {
        let mut buffer = vec![0; 65_536];
        loop {
            // A client waits for each response, so a request's headers begin a read.
            let length = from_client.read(&mut buffer).await?;
            let refusal = refusal(&String::from_utf8_lossy(&buffer[..length]));
            if length == 0 || refusal.is_some() {
                return anyhow::Ok(refusal);
            }
            to_server.write_all(&buffer[..length]).await?;
        }
    };
    let refusal = tokio::select! {
        refusal = requests => refusal?,
        _ = copy(&mut from_server, &mut to_client) => None,
    };
    if let Some(message) = refusal {
        let head =
            format!("HTTP/1.1 400 Bad Request\r\nconnection: close\r\ncontent-length: {}", message.len());
        to_client.write_all(format!("{head}\r\n\r\n{message}").as_bytes()).await?;
        // Unread input would reset the connection before the client has the response.
        copy(&mut from_client, &mut tokio::io::sink()).await?;
    }
    Ok(())
}

fn refusal(request: &str) -> Option<&'static str> {
    let (first_line, rest) = request.split_once("\r\n")?;
    if first_line.starts_with("POST /") && first_line.contains("?delete") {
        return Some("bulk deletes are not supported");
    }
    (first_line.starts_with("PUT /") && !rest.contains("x-amz-checksum-"))
        .then_some("an upload under Object Lock needs the header Content-MD5 or a checksum")
}
