//! Puts a node far away: a relay on loopback that delays all bytes in both directions.

use std::{net::SocketAddr, time::Duration};

use anyhow::Context;
use tokio::{
    io::{self, AsyncReadExt, AsyncWriteExt},
    net::{
        TcpListener, TcpStream,
        tcp::{OwnedReadHalf, OwnedWriteHalf},
    },
    sync::mpsc,
    task::JoinSet,
    time::{Instant, sleep, sleep_until},
};

use crate::Node;

/// How many pieces of a stream may be under way in one direction, and the size of each.
const UNDER_WAY: usize = 1_024;
const PIECE_BYTES: usize = 64 * 1_024;

/// The way to a node. It closes its connections when it is dropped.
pub struct Distance {
    address: SocketAddr,
    /// One task.
    _relay: JoinSet<()>,
}

impl Distance {
    /// Opens a way on which a call to the node and its answer take `round_trip` longer. So does a new connection.
    pub async fn to(node: &Node, round_trip: Duration) -> anyhow::Result<Self> {
        let target = node.options().rpc.context("a started node has an address")?;
        let listener = TcpListener::bind(("127.0.0.1", 0)).await?;
        let address = listener.local_addr()?;
        let mut relay = JoinSet::new();
        relay.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((client, _)) = listener.accept().await {
                while connections.try_join_next().is_some() {}
                connections.spawn(connect(client, target, round_trip));
            }
        });
        Ok(Self { address, _relay: relay })
    }

    /// The URL for a signer's configuration: `grpc://host:port`.
    pub fn rpc_url(&self) -> String {
        format!("grpc://{}", self.address)
    }
}

async fn connect(client: TcpStream, target: SocketAddr, round_trip: Duration) -> io::Result<()> {
    sleep(round_trip).await;
    let node = TcpStream::connect(target).await?;
    client.set_nodelay(true)?;
    node.set_nodelay(true)?;
    let ((from_client, to_client), (from_node, to_node)) = (client.into_split(), node.into_split());
    tokio::try_join!(pass(from_client, to_node, round_trip / 2), pass(from_node, to_client, round_trip / 2))?;
    Ok(())
}

/// Passes each piece on when its own delay is over, so that delays do not add up.
async fn pass(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, delay: Duration) -> io::Result<()> {
    let (sender, mut pieces) = mpsc::channel::<(Instant, Vec<u8>)>(UNDER_WAY);
    let reading = async move {
        let mut buffer = vec![0; PIECE_BYTES];
        loop {
            let length = from.read(&mut buffer).await?;
            if length == 0 || sender.send((Instant::now() + delay, buffer[..length].to_vec())).await.is_err()
            {
                return io::Result::Ok(());
            }
        }
    };
    let writing = async move {
        while let Some((due, piece)) = pieces.recv().await {
            sleep_until(due).await;
            to.write_all(&piece).await?;
        }
        io::Result::Ok(())
    };
    tokio::try_join!(reading, writing)?;
    Ok(())
}
