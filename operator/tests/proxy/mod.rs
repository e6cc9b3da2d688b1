//! A proxy in front of the API server that cuts its client off at one request. The server still gets that request, but
//! the client gets no answer to it or to any later one.

use std::sync::{
    Arc,
    atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst},
};

use anyhow::Result;
use axum::{
    Router,
    body::{Body, to_bytes},
    extract::{Request, State},
    http::{Method, header},
    response::Response,
};
use kube::Client;
use tempfile::NamedTempFile;
use tokio::{net::TcpListener, sync::Notify, task::JoinSet};

use crate::server;

#[derive(Clone, Copy, Debug)]
pub enum Cut {
    Never,
    /// At the first request that changes or deletes an object.
    FirstWrite,
    /// At the first such request whose path has this part.
    FirstWriteTo(&'static str),
    /// After this many requests of any kind.
    After(usize),
}

pub struct Proxy {
    pub kubeconfig: NamedTempFile,
    line: Arc<Line>,
    _server: JoinSet<std::io::Result<()>>,
}

struct Line {
    upstream: Client,
    cut: Cut,
    requests: AtomicUsize,
    is_cut: AtomicBool,
    was_cut: Notify,
}

impl Proxy {
    pub async fn start(upstream: Client, cut: Cut) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let kubeconfig = NamedTempFile::new()?;
        std::fs::write(
            &kubeconfig,
            server::kubeconfig(&format!("http://{}", listener.local_addr()?), "none"),
        )?;
        let line = Arc::new(Line {
            upstream,
            cut,
            requests: 0.into(),
            is_cut: false.into(),
            was_cut: Notify::new(),
        });
        let mut server = JoinSet::new();
        server.spawn(
            axum::serve(listener, Router::new().fallback(forward).with_state(line.clone())).into_future(),
        );
        Ok(Self { kubeconfig, line, _server: server })
    }

    /// Returns when the API server has handled the request at which the client is cut off.
    pub async fn was_cut(&self) {
        self.line.was_cut.notified().await;
    }

    /// Answers no new request from now on. Open watches go on.
    pub fn cut_now(&self) {
        self.line.is_cut.store(true, SeqCst);
    }
}

async fn forward(State(line): State<Arc<Line>>, request: Request) -> Response {
    let number = line.requests.fetch_add(1, SeqCst);
    let is_write = [Method::PATCH, Method::DELETE].contains(request.method());
    let is_last = match line.cut {
        Cut::Never => false,
        Cut::FirstWrite => is_write,
        Cut::FirstWriteTo(part) => is_write && request.uri().path().contains(part),
        Cut::After(count) => number == count,
    };
    if !line.is_cut.fetch_or(is_last, SeqCst) {
        let (mut head, body) = request.into_parts();
        head.headers.remove(header::AUTHORIZATION);
        let body = to_bytes(body, usize::MAX).await.unwrap_or_default();
        let answer = line.upstream.send(Request::from_parts(head, body.into())).await;
        if !is_last {
            return answer.expect("the API server runs").map(Body::new);
        }
        line.was_cut.notify_one();
    }
    std::future::pending().await
}
