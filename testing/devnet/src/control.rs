//! The control interface of `igra-devnet node`: HTTP with JSON bodies, for demos and tests in other processes.
//!
//! `POST /mine {"blocks": 5}`, `POST /fund {"address": "kaspasim:…", "amountKas": "100"}`, `POST /reorg {"depth": 3}`,
//! `GET /utxos?address=…`, `GET /transaction?id=…`, `GET /state`. Errors are `{"error": "…"}`, with status 400 for a
//! mistake of the caller and 500 for a failure of the node.
//!
//! `POST /refill {"descriptor": {…}, "secretKey": "…", "amountKas": "5"}` submits a refill that the reserve may forbid.

use std::{net::SocketAddr, sync::Arc};

use anyhow::Context;
use axum::{
    Json, Router,
    extract::{Query, State, rejection::JsonRejection},
    http::StatusCode,
    response::{IntoResponse, Response},
    routing::{get, post},
};
use igra_group::Sompi;
use igra_scripts::reserve::Reserve;
use secp256k1::{Keypair, SECP256K1};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::{net::TcpListener, sync::oneshot, task::JoinHandle};

use crate::{Node, reserve::submit_unchecked_refill};

/// A running control interface.
pub struct Control {
    address: SocketAddr,
    stop: oneshot::Sender<()>,
    server: JoinHandle<std::io::Result<()>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Mine {
    blocks: u64,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Fund {
    address: String,
    /// A decimal number in quotes.
    amount_kas: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Reorg {
    depth: usize,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Refill {
    descriptor: Reserve,
    secret_key: String,
    amount_kas: String,
}

#[derive(Deserialize)]
struct AtAddress {
    address: String,
}

#[derive(Deserialize)]
struct ById {
    id: String,
}

type Outcome = Result<Json<Value>, Failure>;

/// A request that failed: the status and the reason.
struct Failure(StatusCode, String);

impl Control {
    /// Serves a node's control interface on an address; port 0 takes a free one.
    pub async fn serve(node: Arc<Node>, listen: SocketAddr) -> anyhow::Result<Self> {
        let listener =
            TcpListener::bind(listen).await.with_context(|| format!("could not listen on {listen}"))?;
        let address = listener.local_addr()?;
        let (stop, stopped) = oneshot::channel();
        let stopping = async {
            // A sender that was dropped means the same as one that sent something.
            let _ = stopped.await;
        };
        let server = axum::serve(listener, router(node)).with_graceful_shutdown(stopping);
        Ok(Self { address, stop, server: tokio::spawn(server.into_future()) })
    }

    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Finishes the open requests and releases the node.
    pub async fn stop(self) -> anyhow::Result<()> {
        let _ = self.stop.send(());
        self.server.await.context("the control interface broke down")??;
        Ok(())
    }
}

fn router(node: Arc<Node>) -> Router {
    Router::new()
        .route("/mine", post(mine))
        .route("/fund", post(fund))
        .route("/reorg", post(reorg))
        .route("/refill", post(refill))
        .route("/utxos", get(utxos))
        .route("/transaction", get(transaction))
        .route("/state", get(state))
        .with_state(node)
}

async fn mine(State(node): State<Arc<Node>>, body: Result<Json<Mine>, JsonRejection>) -> Outcome {
    let Json(mine) = body?;
    node.mine(mine.blocks).await.map_err(of_node)?;
    state(State(node)).await
}

async fn fund(State(node): State<Arc<Node>>, body: Result<Json<Fund>, JsonRejection>) -> Outcome {
    let Json(fund) = body?;
    let amount = Sompi::from_kas(&fund.amount_kas).map_err(|error| of_caller(error.to_string()))?;
    let transaction = node.fund(&fund.address, amount).await.map_err(of_node)?;
    Ok(Json(json!({ "transaction": transaction })))
}

async fn reorg(State(node): State<Arc<Node>>, body: Result<Json<Reorg>, JsonRejection>) -> Outcome {
    let Json(reorg) = body?;
    let done = node.reorg(reorg.depth, &[]).await.map_err(of_node)?;
    Ok(Json(json!(done)))
}

async fn refill(State(node): State<Arc<Node>>, body: Result<Json<Refill>, JsonRejection>) -> Outcome {
    let Json(Refill { descriptor, secret_key, amount_kas }) = body?;
    let amount = Sompi::from_kas(&amount_kas).map_err(|error| of_caller(error.to_string()))?;
    let key =
        Keypair::from_seckey_str(SECP256K1, &secret_key).map_err(|error| of_caller(error.to_string()))?;
    let transaction = submit_unchecked_refill(&node, &descriptor, &key, amount).await.map_err(of_node)?;
    Ok(Json(json!({ "transaction": transaction })))
}

async fn utxos(State(node): State<Arc<Node>>, Query(at): Query<AtAddress>) -> Outcome {
    let coins = node.utxos(&at.address).await.map_err(of_node)?;
    Ok(Json(json!({ "utxos": coins })))
}

async fn transaction(State(node): State<Arc<Node>>, Query(by): Query<ById>) -> Outcome {
    Ok(Json(json!(node.transaction(&by.id).await.map_err(of_node)?)))
}

async fn state(State(node): State<Arc<Node>>) -> Outcome {
    Ok(Json(json!(node.state().await.map_err(of_node)?)))
}

fn of_caller(text: String) -> Failure {
    Failure(StatusCode::BAD_REQUEST, text)
}

fn of_node(error: anyhow::Error) -> Failure {
    Failure(StatusCode::INTERNAL_SERVER_ERROR, format!("{error:#}"))
}

impl From<JsonRejection> for Failure {
    fn from(rejection: JsonRejection) -> Self {
        Self(rejection.status(), rejection.body_text())
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        (self.0, Json(json!({ "error": self.1 }))).into_response()
    }
}
