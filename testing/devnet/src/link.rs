//! A TCP relay on loopback that can delay, hold or cut all its connections.

use std::{net::SocketAddr, time::Duration};

use tokio::{
    io::{self, AsyncReadExt, AsyncWriteExt},
    net::{
        TcpListener, TcpStream,
        tcp::{OwnedReadHalf, OwnedWriteHalf},
    },
    sync::{mpsc, watch},
    task::JoinSet,
    time::{Instant, sleep, sleep_until},
};

/// How many pieces of a stream may be under way in one direction, and the size of each.
const UNDER_WAY: usize = 1_024;
const PIECE_BYTES: usize = 64 * 1_024;

/// The way to a server. It closes its connections when it is dropped.
pub struct Link {
    address: SocketAddr,
    flow: watch::Sender<Flow>,
    /// One task.
    _relay: JoinSet<()>,
}

/// What a [`Link`] does with its bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flow {
    /// A request and its response take so much longer. So does a new connection.
    Delayed(Duration),
    /// The connections stay open, and their bytes wait.
    Held,
    /// Every connection is closed, also a new one.
    Cut,
}

impl Flow {
    /// Bytes pass at once.
    pub const OPEN: Self = Self::Delayed(Duration::ZERO);

    fn round_trip(self) -> Duration {
        match self {
            Self::Delayed(round_trip) => round_trip,
            Self::Held | Self::Cut => Duration::ZERO,
        }
    }
}

impl Link {
    /// An open link to a server.
    pub async fn to(target: SocketAddr) -> io::Result<Self> {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await?;
        let (address, (flow, flows)) = (listener.local_addr()?, watch::channel(Flow::OPEN));
        let mut relay = JoinSet::new();
        relay.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((client, _)) = listener.accept().await {
                while connections.try_join_next().is_some() {}
                connections.spawn(until_cut(client, target, flows.clone()));
            }
        });
        Ok(Self { address, flow, _relay: relay })
    }

    /// The address that leads to the server.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The same as the URL of a Kaspa node: `grpc://host:port`.
    pub fn rpc_url(&self) -> String {
        format!("grpc://{}", self.address)
    }

    pub fn flow(&self) -> Flow {
        *self.flow.borrow()
    }

    /// Changes the flow of all connections.
    pub fn set(&self, flow: Flow) {
        self.flow.send_replace(flow);
    }
}

async fn until_cut(client: TcpStream, target: SocketAddr, flow: watch::Receiver<Flow>) {
    let mut changes = flow.clone();
    tokio::select! {
        biased;
        _ = changes.wait_for(|flow| *flow == Flow::Cut) => {}
        _ = connect(client, target, flow) => {}
    }
}

async fn connect(client: TcpStream, target: SocketAddr, flow: watch::Receiver<Flow>) -> io::Result<()> {
    let round_trip = flow.borrow().round_trip();
    sleep(round_trip).await;
    let server = TcpStream::connect(target).await?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let ((from_client, to_client), (from_server, to_server)) = (client.into_split(), server.into_split());
    tokio::try_join!(pass(from_client, to_server, flow.clone()), pass(from_server, to_client, flow))?;
    Ok(())
}

/// Passes each piece on when its own delay is over, so that delays do not add up.
async fn pass(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    flow: watch::Receiver<Flow>,
) -> io::Result<()> {
    let ((sender, mut pieces), mut changes) = (mpsc::channel::<(Instant, Vec<u8>)>(UNDER_WAY), flow.clone());
    let reading = async move {
        let mut buffer = vec![0; PIECE_BYTES];
        loop {
            let length = from.read(&mut buffer).await?;
            let due = Instant::now() + flow.borrow().round_trip() / 2;
            if length == 0 || sender.send((due, buffer[..length].to_vec())).await.is_err() {
                return io::Result::Ok(());
            }
        }
    };
    let writing = async move {
        while let Some((due, piece)) = pieces.recv().await {
            if due > Instant::now() {
                sleep_until(due).await;
            }
            changes.wait_for(|flow| *flow != Flow::Held).await.map_err(io::Error::other)?;
            to.write_all(&piece).await?;
        }
        io::Result::Ok(())
    };
    tokio::try_join!(reading, writing)?;
    Ok(())
}
