//! Runs a long-lived `igra` command beside a group, such as the forwarder or the refill job.

use std::{
    fs::{self, File},
    net::SocketAddr,
    path::PathBuf,
    process::{ExitStatus, Stdio},
    time::{Duration, Instant},
};

use anyhow::{Context, ensure};
use igra_ports::free_port;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use tokio::{
    process::{Child, Command},
    time::{sleep, timeout},
};

use crate::{Fleet, fleet::status_kib, http_client};

const RESPONDS_WITHIN: Duration = Duration::from_secs(30);

/// A process with probes and metrics. It is killed when it is dropped.
pub struct Service {
    /// Its metrics begin with `igra_NAME_`.
    name: &'static str,
    command: Command,
    process: Child,
    admin: SocketAddr,
    client: reqwest::Client,
    log_file: PathBuf,
}

impl Service {
    /// Adds the group of `fleet`, and the URLs and credentials of `members`, to the arguments.
    pub(crate) fn start(
        name: &'static str,
        arguments: &[&str],
        fleet: &Fleet,
        members: &Fleet,
    ) -> anyhow::Result<Self> {
        let (admin, mut command) = (free_port()?, members.igra(arguments)?);
        command.arg("--metrics").arg(admin.to_string()).arg("--config").arg(&fleet.signers[0].config_file);
        for signer in &members.signers {
            command.arg("--url").arg(signer.api.url());
        }
        if members.is_secured() {
            command.args(["--access", "."]);
        }
        let log_file = fleet.folder().join(format!("{name}-{}.log", admin.port()));
        let log = File::options().create(true).append(true).open(&log_file)?;
        crate::children::prepare(&mut command).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        let process = command.spawn().context("could not start the service")?;
        Ok(Self { name, command, process, admin, client: http_client(), log_file })
    }

    /// Waits until its readiness probe succeeds.
    pub async fn await_ready(&self, within: Duration) -> anyhow::Result<()> {
        let began = Instant::now();
        while !matches!(self.get("/health/ready").await, Ok((200, _))) {
            ensure!(began.elapsed() < within, "the service is not ready\n{}", self.log());
            sleep(Duration::from_millis(100)).await;
        }
        Ok(())
    }

    /// Ends the process with SIGKILL, if it runs.
    pub async fn kill(&mut self) -> anyhow::Result<()> {
        if self.process.try_wait()?.is_none() {
            self.process.kill().await?;
        }
        Ok(())
    }

    pub(crate) fn is_running(&mut self) -> bool {
        matches!(self.process.try_wait(), Ok(None))
    }

    /// Kills the process if it runs, and starts it again.
    pub async fn restart(&mut self) -> anyhow::Result<()> {
        self.kill().await?;
        self.process = self.command.spawn().context("could not start the service")?;
        Ok(())
    }

    /// With `true`, the process gets no processor time until this is called with `false`.
    pub fn suspend(&self, is_suspended: bool) -> anyhow::Result<()> {
        self.signal(if is_suspended { Signal::SIGSTOP } else { Signal::SIGCONT })
    }

    /// Sends SIGTERM, and waits until the process has ended.
    pub async fn stop(mut self) -> anyhow::Result<ExitStatus> {
        self.signal(Signal::SIGTERM)?;
        Ok(timeout(RESPONDS_WITHIN, self.process.wait()).await.context("the service did not end")??)
    }

    /// The status and the body of a response at `--metrics`, such as that for `/health/ready`.
    pub async fn get(&self, path: &str) -> anyhow::Result<(u16, String)> {
        let response =
            self.client.get(format!("http://{}{path}", self.admin)).timeout(RESPONDS_WITHIN).send().await?;
        Ok((response.status().as_u16(), response.text().await?))
    }

    /// The value of a series, such as `utxos{state="ready"}`, which is named without the service's prefix.
    pub async fn metric(&self, series: &str) -> Option<f64> {
        let (start, (_, text)) = (format!("igra_{}_{series} ", self.name), self.get("/metrics").await.ok()?);
        text.lines().find_map(|line| line.strip_prefix(&start)?.parse().ok())
    }

    /// Waits until the value of a series fits.
    pub async fn await_metric(
        &self,
        series: &str,
        fits: impl Fn(f64) -> bool,
        within: Duration,
    ) -> anyhow::Result<()> {
        let began = Instant::now();
        loop {
            let value = self.metric(series).await;
            if value.is_some_and(&fits) {
                return Ok(());
            }
            ensure!(began.elapsed() < within, "{series} is {value:?}\n{}", self.log());
            sleep(Duration::from_millis(100)).await;
        }
    }

    /// Everything that it has printed, also before a restart.
    pub fn log(&self) -> String {
        fs::read_to_string(&self.log_file).unwrap_or_default()
    }

    /// The highest resident memory of the running process, in KiB.
    pub fn peak_memory_kib(&self) -> Option<u64> {
        status_kib(self.process.id()?, "VmHWM:")
    }

    fn signal(&self, signal: Signal) -> anyhow::Result<()> {
        let id = self.process.id().with_context(|| format!("the service has ended\n{}", self.log()))?;
        Ok(kill(Pid::from_raw(i32::try_from(id)?), signal)?)
    }
}
