//! Sends one HTTP request to a signer's pod.

use std::net::SocketAddr;

use axum::body::{Body, Bytes, to_bytes};
use hyper::{StatusCode, client::conn::http1, header::HOST, http::request::Builder};
use hyper_util::rt::TokioIo;
use tokio::{net::TcpStream, task::JoinSet};

const MAX_ANSWER_BYTES: usize = 64 * 1024;
const MAX_HEAD_BYTES: usize = 16 * 1024;

/// The size of the answer is limited. The caller limits the time.
pub(crate) async fn send(
    address: SocketAddr,
    request: Builder,
    body: String,
) -> anyhow::Result<(StatusCode, Bytes)> {
    let stream = TcpStream::connect(address).await?;
    let (mut sender, connection) =
        http1::Builder::new().max_buf_size(MAX_HEAD_BYTES).handshake(TokioIo::new(stream)).await?;
    // The connection ends when this function returns, also after an error.
    let mut serving = JoinSet::new();
    serving.spawn(connection);
    let answer =
        sender.send_request(request.header(HOST, address.to_string()).body(Body::from(body))?).await?;
    Ok((answer.status(), to_bytes(Body::new(answer.into_body()), MAX_ANSWER_BYTES).await?))
}
