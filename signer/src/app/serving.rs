//! Starts and stops the HTTP servers of a signer.

use std::{net::SocketAddr, sync::Arc, time::Duration};

use igra_config::Config;
use igra_group::{Group, MemberIndex};
use rustix::io::Errno;
use tokio::{
    net::{TcpListener, TcpSocket},
    sync::watch,
    time::timeout,
};

use super::tasks::Tasks;
use crate::{
    api::{Access, Api, Identity, RateLimit, serve_admin, server::tls, socket},
    error::RunError,
    health::Health,
    log::in_one_line,
    metrics::Metrics,
    policy::Rules,
    runtime::handle::ApiHandle,
};

/// How long open requests may take when the signer stops.
const CLOSING: Duration = Duration::from_secs(2);

/// The most connections that wait to be accepted. Further clients retry after one second, then two, and so on.
const BACKLOG: u32 = 4096;

pub(crate) struct Serving {
    // Dropping this sender stops the servers.
    stop: watch::Sender<()>,
    servers: Tasks,
}

pub(crate) fn api(
    config: &Config,
    (group, me): (&Group, MemberIndex),
    handle: ApiHandle,
    metrics: &Metrics,
    rules: watch::Receiver<Rules>,
    access: Access,
) -> Result<Api, RunError> {
    let identity = Identity::new(group, me).ok_or_else(|| RunError::NoSuchMember(config.member.clone()))?;
    let verifier = Arc::new(move || rules.borrow().verifier.clone());
    Ok(Api { handle, verifier, access, identity: Arc::new(identity), metrics: metrics.clone() })
}

impl Serving {
    pub(crate) fn start(config: &Config, health: Health, metrics: Metrics) -> Result<Self, RunError> {
        let mut serving = Self { stop: watch::channel(()).0, servers: Tasks::default() };
        let listener = listen(config.admin.listen)?;
        let admin = serve_admin(listener, health, metrics, serving.told_to_stop());
        serving.servers.spawn("the health and metrics server", admin);
        Ok(serving)
    }

    /// Opens the API's port, and the Unix socket for local CLI commands.
    pub(crate) fn open_api(
        &mut self,
        config: &Config,
        api: Api,
        tls: Option<tls::CertificateReceiver>,
    ) -> Result<(), RunError> {
        let rate = RateLimit {
            per_second: config.api.rate_limit_per_second,
            burst: config.api.rate_limit_burst,
            proxies: config.api.trusted_proxies.clone().into(),
        };
        let listener = listen(config.api.listen)?;
        match socket::listen(&config.data_dir) {
            Ok(listener) => {
                let commands = api.clone().serve_socket(listener, self.told_to_stop());
                self.servers.spawn("the admin command socket server", commands);
            }
            // A member that cannot write here must not look healthy, or a rollout would give all members a wrong user.
            Err(source) if Errno::from_io_error(&source) == Some(Errno::ACCESS) => {
                return Err(RunError::DataFolder { folder: config.data_dir.clone(), source });
            }
            // A member with owners accepts no admin token, so it needs the socket for admin commands.
            Err(source) if matches!(api.access, Access::WithoutOrders(_)) => {
                return Err(RunError::Socket { socket: socket::path(&config.data_dir), source });
            }
            // Some file systems have no sockets. The group still pays, and admin commands can use the API's port.
            Err(error) => {
                let socket = socket::path(&config.data_dir);
                tracing::warn!(error = in_one_line(&error), socket = %socket.display(), "could not open the socket for commands");
            }
        }
        self.servers.spawn("the API server", api.serve_with(listener, rate, tls, self.told_to_stop()));
        Ok(())
    }

    fn told_to_stop(&self) -> impl Future<Output = ()> + Send + 'static {
        let mut stopped = self.stop.subscribe();
        // The channel carries no values. Its error means that the sender was dropped.
        async move { while stopped.changed().await.is_ok() {} }
    }

    /// Waits until a server ends although nobody stopped it, and returns its name.
    pub(crate) async fn ended(&mut self) -> &'static str {
        self.servers.ended().await
    }

    pub(crate) async fn shutdown(self) {
        let Self { stop, mut servers } = self;
        drop(stop);
        if timeout(CLOSING, servers.all_ended()).await.is_err() {
            tracing::debug!("a client held on to its connection");
        }
    }
}

fn listen(listen: SocketAddr) -> Result<TcpListener, RunError> {
    let socket = || {
        let socket = if listen.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
        // The last run's connections may still be closing.
        socket.set_reuseaddr(true)?;
        socket.bind(listen)?;
        socket.listen(BACKLOG)
    };
    socket().map_err(|source| RunError::Listen { listen, source })
}
