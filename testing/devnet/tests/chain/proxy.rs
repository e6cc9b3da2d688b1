//! A proxy in front of a real node. It holds back or refuses answers of one kind until it is told to let them pass.

use std::{
    collections::BTreeSet,
    net::SocketAddr,
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use futures::{Stream, StreamExt, future::ready};
use igra_devnet::Node;
use kaspa_consensus_core::utxo::utxo_inquirer::UtxoInquirerError;
use kaspa_grpc_core::{
    RPC_MAX_MESSAGE_SIZE,
    protowire::{
        GetUtxoReturnAddressResponseMessage, GetUtxosByAddressesResponseMessage, KaspadRequest,
        KaspadResponse, RpcError,
        kaspad_response::Payload,
        rpc_client::RpcClient,
        rpc_server::{Rpc, RpcServer},
    },
};
use tokio::{
    sync::watch,
    task::{AbortHandle, JoinSet},
};
use tonic::{
    Request, Response, Status, Streaming,
    codec::CompressionEncoding::Gzip,
    transport::{Server, server::TcpIncoming},
};

/// More calls than an edge makes at once on one connection.
const AT_ONCE: usize = 64;

/// A little longer than an edge waits for a page at first.
const SLOW: Duration = Duration::from_secs(16);

/// The way in which the proxy treats answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mischief {
    None,
    HoldCoins,
    RefuseCoins,
    /// As a node does whose chain has lost the accepting block.
    RefuseReturnAddresses,
    /// The same, only so many times.
    RefuseNextReturnAddresses(u8),
    HoldReturnAddresses,
    HoldSubmissions,
    HoldChain,
    /// Each page of the virtual chain takes [`SLOW`].
    SlowChain,
}

/// A running proxy. It closes its connections when it is dropped.
pub struct Proxy {
    url: String,
    shared: Shared,
    /// The task that serves.
    _server: JoinSet<()>,
}

#[derive(Clone)]
struct Shared {
    node: String,
    mischief: watch::Sender<Mischief>,
    /// How many answers were held back or refused.
    met: watch::Sender<usize>,
    /// The connections over which the chain was read.
    chain: watch::Sender<BTreeSet<usize>>,
    connections: Arc<AtomicUsize>,
}

impl Proxy {
    pub async fn before(node: &Node) -> Self {
        let shared = Shared {
            node: node.rpc_url().replace("grpc://", "http://"),
            mischief: watch::Sender::new(Mischief::None),
            met: watch::Sender::new(0),
            chain: watch::Sender::default(),
            connections: Arc::default(),
        };
        let incoming = TcpIncoming::bind(SocketAddr::from(([127, 0, 0, 1], 0))).unwrap();
        let url = format!("grpc://{}", incoming.local_addr().unwrap());
        let service = RpcServer::new(shared.clone()).accept_compressed(Gzip).send_compressed(Gzip);
        let mut server = JoinSet::new();
        let serving = Server::builder().add_service(service).serve_with_incoming(incoming);
        let _: AbortHandle = server.spawn(async move { serving.await.unwrap() });
        Self { url, shared, _server: server }
    }

    pub fn url(&self) -> String {
        self.url.clone()
    }

    /// Changes what the proxy does with answers. Answers that it holds back pass as soon as it has something else to
    /// do.
    pub fn set(&self, mischief: Mischief) {
        self.shared.mischief.send_replace(mischief);
    }

    /// Waits until this many answers were held back or refused since the start.
    pub async fn met(&self, answers: usize) {
        self.shared.met.subscribe().wait_for(|met| *met >= answers).await.unwrap();
    }

    /// The number of connections over which the chain was read.
    pub fn connections_of_chain(&self) -> usize {
        self.shared.chain.borrow().len()
    }
}

type Answers = Pin<Box<dyn Stream<Item = Result<KaspadResponse, Status>> + Send>>;

#[tonic::async_trait]
impl Rpc for Shared {
    type MessageStreamStream = Answers;

    async fn message_stream(
        &self,
        requests: Request<Streaming<KaspadRequest>>,
    ) -> Result<Response<Answers>, Status> {
        let unavailable = |error: tonic::transport::Error| Status::unavailable(error.to_string());
        let mut node = RpcClient::connect(self.node.clone())
            .await
            .map_err(unavailable)?
            .max_decoding_message_size(RPC_MAX_MESSAGE_SIZE);
        let requests = requests.into_inner().filter_map(|request| ready(request.ok()));
        let answers = node.message_stream(requests).await?.into_inner();
        let (shared, connection) = (self.clone(), self.connections.fetch_add(1, Ordering::Relaxed));
        let passed = answers.map(move |answer| {
            let shared = shared.clone();
            async move { Ok(shared.pass(answer?, connection).await) }
        });
        Ok(Response::new(Box::pin(passed.buffer_unordered(AT_ONCE))))
    }
}

impl Shared {
    async fn pass(&self, mut answer: KaspadResponse, connection: usize) -> KaspadResponse {
        let mischief = *self.mischief.borrow();
        match (&answer.payload, mischief) {
            (
                Some(
                    Payload::GetVirtualChainFromBlockResponse(_)
                    | Payload::GetVirtualChainFromBlockV2Response(_),
                ),
                Mischief::SlowChain,
            ) => {
                self.met.send_modify(|met| *met += 1);
                tokio::time::sleep(SLOW).await;
            }
            (Some(Payload::GetVirtualChainFromBlockV2Response(_)), other) if other != Mischief::HoldChain => {
                self.chain.send_if_modified(|connections| connections.insert(connection));
            }
            (Some(Payload::GetUtxosByAddressesResponse(_)), Mischief::RefuseCoins) => {
                let error = Some(RpcError { message: "the index is being built".to_owned() });
                let refusal = GetUtxosByAddressesResponseMessage { entries: vec![], error };
                answer.payload = Some(Payload::GetUtxosByAddressesResponse(refusal));
                self.met.send_modify(|met| *met += 1);
            }
            (Some(Payload::GetUtxosByAddressesResponse(_)), Mischief::HoldCoins)
            | (Some(Payload::GetVirtualChainFromBlockV2Response(_)), Mischief::HoldChain)
            | (Some(Payload::GetUtxoReturnAddressResponse(_)), Mischief::HoldReturnAddresses)
            | (Some(Payload::SubmitTransactionResponse(_)), Mischief::HoldSubmissions) => {
                self.met.send_modify(|met| *met += 1);
                // The proxy is gone if this fails, and nobody hears the answer.
                let _ = self.mischief.subscribe().wait_for(|now| *now != mischief).await;
            }
            (
                Some(Payload::GetUtxoReturnAddressResponse(_)),
                Mischief::RefuseReturnAddresses | Mischief::RefuseNextReturnAddresses(1..),
            ) => {
                if let Mischief::RefuseNextReturnAddresses(left) = mischief {
                    self.mischief.send_replace(Mischief::RefuseNextReturnAddresses(left - 1));
                }
                let error = Some(RpcError { message: UtxoInquirerError::NoTxAtScore.to_string() });
                let refusal = GetUtxoReturnAddressResponseMessage { return_address: String::new(), error };
                answer.payload = Some(Payload::GetUtxoReturnAddressResponse(refusal));
                self.met.send_modify(|met| *met += 1);
            }
            (_, _) => {}
        }
        answer
    }
}
