//! An HTTP proxy, as a company has one around its clusters.

use std::{
    net::{IpAddr, SocketAddr},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

use anyhow::{Context, Result, ensure};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader, copy_bidirectional},
    net::{TcpListener, TcpStream},
    task::JoinSet,
};

/// It runs until the value is dropped.
pub struct Proxy {
    address: SocketAddr,
    tunnels: Arc<AtomicUsize>,
    _task: JoinSet<()>,
}

impl Proxy {
    /// Starts a proxy that connects only to `server`, which is `HOST:PORT`.
    pub async fn to(server: &str, listen: IpAddr) -> Result<Self> {
        let listener = TcpListener::bind((listen, 0)).await?;
        let (address, tunnels) = (listener.local_addr()?, Arc::new(AtomicUsize::new(0)));
        let (server, counted, mut task) = (server.to_owned(), tunnels.clone(), JoinSet::new());
        task.spawn(async move {
            let mut open = JoinSet::new();
            while let Ok((client, _)) = listener.accept().await {
                counted.fetch_add(1, Ordering::Relaxed);
                open.spawn(tunnel(client, server.clone()));
            }
        });
        Ok(Self { address, tunnels, _task: task })
    }

    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    pub fn port(&self) -> u16 {
        self.address.port()
    }

    /// How many connections it has taken.
    pub fn tunnels(&self) -> usize {
        self.tunnels.load(Ordering::Relaxed)
    }
}

async fn tunnel(client: TcpStream, server: String) -> Result<()> {
    let mut client = BufReader::new(client);
    let mut lines = (&mut client).lines();
    let request = lines.next_line().await?.context("no request")?;
    ensure!(request.starts_with(&format!("CONNECT {server} ")), "{request}");
    while lines.next_line().await?.is_some_and(|header| !header.is_empty()) {}
    let mut server = TcpStream::connect(server).await?;
    client.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
    copy_bidirectional(&mut client, &mut server).await?;
    Ok(())
}
