//! `igra-signer probe`: serves the readiness probe of a Kaspa node until a signal stops it.

use std::net::SocketAddr;

use anyhow::Context;
use clap::Args;
use igra_config::{HostPort, LogConfig};
use tokio::net::TcpListener;

use crate::{app::process::stop_signal, chain::SyncCheck, log::Log, probe::serve};

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer probe --node grpc://127.0.0.1:16110 --listen 0.0.0.0:8081
  curl http://127.0.0.1:8081/ready";

#[derive(Debug, Args)]
pub(super) struct Probe {
    /// The Kaspa node, as grpc://HOST:PORT
    #[arg(long, value_name = "URL", value_parser = node_url)]
    node: String,
    /// The address at which to serve GET /ready
    #[arg(long, value_name = "IP:PORT", default_value = "127.0.0.1:8081")]
    listen: SocketAddr,
}

impl Probe {
    pub(super) async fn run(self) -> anyhow::Result<()> {
        // As the first process of a container, the program receives only the signals that it handles.
        let stop = stop_signal();
        Log::start(&LogConfig::default())?;
        let listener = TcpListener::bind(self.listen)
            .await
            .with_context(|| format!("could not listen on {}; choose another --listen", self.listen))?;
        tokio::select! {
            served = serve(listener, SyncCheck::new(self.node)) => served.context("could not serve the probe"),
            () = stop => Ok(()),
        }
    }
}

fn node_url(text: &str) -> Result<String, &'static str> {
    let is_valid = text.strip_prefix("grpc://").is_some_and(|rest| rest.parse::<HostPort>().is_ok());
    is_valid.then(|| text.to_owned()).ok_or("it is not of the form grpc://HOST:PORT")
}
