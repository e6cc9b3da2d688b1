//! Calls a signer's API from inside its pod, through an exec. With owners, most admin commands are accepted only there.

use std::{
    cell::Cell,
    io::{self, Read, Write},
    pin::pin,
    time::Duration,
};

use anyhow::{Context, Result, bail};
use futures::future::BoxFuture;
use igra_api::{
    Client, GroupAnswer,
    client::{Cause, Connect, Error, Stream},
    routes::{self, Route},
};
use igra_crds::SignerGroup;
use k8s_openapi::api::core::v1::Pod;
use kube::{
    Api, ResourceExt,
    api::{AttachParams, AttachedProcess},
    client::UpgradeConnectionError,
};
use serde::{Serialize, de::DeserializeOwned};
use tokio::{
    io::{AsyncReadExt, AsyncWrite, AsyncWriteExt, join},
    time::timeout,
};

use crate::cluster::Cluster;

const CONTAINER: &str = "signer";
const PATIENCE: Duration = Duration::from_secs(30);
/// The command may still have to work through all that the network has buffered.
const PATIENCE_WITH_INPUT: Duration = Duration::from_secs(300);
const MAX_OUTPUT_BYTES: u64 = 8 * 1024 * 1024;
const CHUNK_BYTES: usize = 32 * 1024;

pub struct PodExec {
    pub member: String,
    pods: Api<Pod>,
    pod: String,
    container: &'static str,
}

/// The one connection of an exec session.
struct Opened(Option<Box<dyn Stream + Sync>>);

/// `igra-signer` does not know the command.
#[derive(Debug, thiserror::Error)]
#[error("the signer of {0} is older than this command: upgrade the group first, see docs/guides/upgrade.md")]
struct TooOld(String);

#[derive(Debug, thiserror::Error)]
#[error("{told}")]
struct Failed {
    code: String,
    told: String,
}

impl PodExec {
    pub fn new(cluster: &Cluster, group: &SignerGroup, member: &str) -> Self {
        Self {
            member: member.to_owned(),
            pods: cluster.api(),
            pod: format!("{}-{member}-0", group.name_any()),
            container: CONTAINER,
        }
    }

    pub fn in_container(self, container: &'static str) -> Self {
        Self { container, ..self }
    }

    /// A refusal is an error of the type `Refusal`, as over any other connection.
    pub async fn call<In: Serialize, Out: DeserializeOwned>(
        &self,
        route: Route<In, Out>,
        request: &In,
    ) -> Result<Out> {
        let mut process = self.start(&["igra-signer", "socket"], true).await?;
        let (mut stdout, stdin) =
            process.stdout().zip(process.stdin()).context("the exec session lacks a stream")?;
        if self.within(PATIENCE, stdout.read_u8()).await?.is_err() {
            // A signer exits with this code if it does not know a subcommand.
            self.within(PATIENCE, ending(&mut process, &self.member)).await?.map_err(|error| match error
                .downcast_ref()
            {
                Some(Failed { code, .. }) if code == "2" => TooOld(self.member.clone()).into(),
                _ => error,
            })?;
            bail!("the signer in the pod {} has closed the connection", self.pod);
        }
        let response = Client::over(Opened(Some(Box::new(join(stdout, stdin))))).call(route, request).await;
        process.abort();
        response
            .map_err(|error| if let Error::Refused(refusal) = error { refusal.into() } else { error.into() })
    }

    pub async fn group(&self) -> Result<GroupAnswer> {
        self.call(routes::GROUP, &()).await
    }

    /// What a documented command prints with `--output json`. Unlike [`Self::call`], this works in a pod of 0.4.
    pub async fn json<T: DeserializeOwned>(&self, arguments: &[&str]) -> Result<T> {
        let (command, mut printed) =
            ([&["igra-signer"], arguments, &["--output", "json"]].concat(), Vec::new());
        self.within(PATIENCE, self.attach(&command, None, &mut printed, MAX_OUTPUT_BYTES)).await??;
        serde_json::from_slice(&printed)
            .with_context(|| format!("could not parse the output of the pod {}", self.pod))
    }

    /// Streams a file to a command that imports it, and that knows by itself where it ends. Calls would need a round
    /// trip through the Kubernetes API server for every few lines.
    pub async fn import(&self, arguments: &[&str], mut input: impl Read) -> Result<()> {
        self.attach(&[&["igra-signer"], arguments].concat(), Some(&mut input), &mut io::sink(), u64::MAX)
            .await
    }

    /// Runs a shell script, which may print any amount. It must know by itself where its input ends.
    pub async fn shell(
        &self,
        script: &str,
        input: Option<&mut dyn Read>,
        output: &mut dyn Write,
    ) -> Result<()> {
        self.attach(&["sh", "-ec", script], input, output, u64::MAX).await
    }

    /// Whether the pod is ready. `None` if there is no such pod.
    pub async fn is_ready(&self) -> Result<Option<bool>> {
        let pod = self.pods.get_opt(&self.pod).await?;
        let conditions = pod.map(|pod| pod.status.and_then(|status| status.conditions).unwrap_or_default());
        Ok(conditions.map(|all| all.iter().any(|one| one.type_ == "Ready" && one.status == "True")))
    }

    async fn start(&self, command: &[&str], has_input: bool) -> Result<AttachedProcess> {
        let params = AttachParams::default().container(self.container).stdin(has_input);
        let params = params.max_stdin_buf_size(CHUNK_BYTES).max_stdout_buf_size(CHUNK_BYTES);
        let process = self.within(PATIENCE, self.pods.exec(&self.pod, command.to_vec(), &params)).await?;
        process.with_context(|| {
            format!(
                "could not exec into the pod {} (the pod must be running, and you need permission to \
                 create pods/exec)",
                self.pod
            )
        })
    }

    async fn attach(
        &self,
        command: &[&str],
        input: Option<&mut dyn Read>,
        output: &mut dyn Write,
        max_bytes: u64,
    ) -> Result<()> {
        let mut process = self.start(command, input.is_some()).await?;
        // It stays open to the end, because some API servers close the whole connection with it.
        let mut stdin = process.stdin();
        let has_printed = Cell::new(false);
        let print = |bytes: &[u8]| {
            has_printed.set(true);
            output.write_all(bytes)
        };
        let mut ended = pin!(outcome(&mut process, &self.member, print, max_bytes));
        if let Some((input, stdin)) = input.zip(stdin.as_mut()) {
            tokio::select! {
                ended = &mut ended => return ended,
                written = self.write(input, stdin) => written?,
            }
        }
        loop {
            match self.within(PATIENCE_WITH_INPUT, &mut ended).await {
                Err(_) if has_printed.take() => {}
                ended => return ended?,
            }
        }
    }

    async fn write(&self, input: &mut dyn Read, stdin: &mut (impl AsyncWrite + Unpin)) -> Result<()> {
        let mut chunk = vec![0; CHUNK_BYTES];
        loop {
            let length = input.read(&mut chunk)?;
            // If the command has ended, its outcome says why.
            if length == 0
                || self.within(PATIENCE_WITH_INPUT, stdin.write_all(&chunk[..length])).await?.is_err()
            {
                return Ok(());
            }
        }
    }

    async fn within<T>(&self, patience: Duration, work: impl Future<Output = T>) -> Result<T> {
        timeout(patience, work).await.with_context(|| format!("the pod {} does not respond", self.pod))
    }
}

/// Passes on what the command prints, and returns its error.
async fn outcome(
    process: &mut AttachedProcess,
    member: &str,
    mut print: impl FnMut(&[u8]) -> io::Result<()>,
    max_bytes: u64,
) -> Result<()> {
    let mut stdout = process.stdout().context("the exec session lacks a stream")?.take(max_bytes);
    let printing = async {
        let mut chunk = vec![0; CHUNK_BYTES];
        while let length @ 1.. = stdout.read(&mut chunk).await? {
            print(&chunk[..length])?;
        }
        Ok(())
    };
    tokio::try_join!(printing, ending(process, member)).map(drop)
}

/// Waits for the end of a command. Its error has what the command has written to its standard error.
async fn ending(process: &mut AttachedProcess, member: &str) -> Result<()> {
    let (stderr, status) =
        process.stderr().zip(process.take_status()).context("the exec session lacks a stream")?;
    let mut told = Vec::new();
    stderr.take(MAX_OUTPUT_BYTES).read_to_end(&mut told).await?;
    let status = status.await.unwrap_or_default();
    let mut causes = status.details.iter().flat_map(|details| &details.causes).flatten();
    let code = causes.find(|it| it.reason.as_deref() == Some("ExitCode")).and_then(|it| it.message.clone());
    match String::from_utf8_lossy(&told).trim() {
        _ if status.status.as_deref() == Some("Success") => Ok(()),
        "" => bail!(
            "the command in the pod of {member} was interrupted, perhaps by a restart: run this command again"
        ),
        told => bail!(Failed { code: code.unwrap_or_default(), told: told.to_owned() }),
    }
}

/// Whether it is of no use to try again, because this person may not exec, or the signer is too old.
pub fn is_hopeless(error: &anyhow::Error) -> bool {
    error.is::<TooOld>() || error.downcast_ref().and_then(status_of) == Some(403)
}

/// The HTTP status with which the Kubernetes API server has refused an exec or a port-forward.
pub fn status_of(error: &kube::Error) -> Option<u16> {
    match error {
        kube::Error::UpgradeConnection(UpgradeConnectionError::ProtocolSwitch(status)) => {
            Some(status.as_u16())
        }
        kube::Error::Api(status) => Some(status.code),
        _ => None,
    }
}

impl Connect for Opened {
    fn connect(&mut self) -> BoxFuture<'_, Result<Box<dyn Stream>, Cause>> {
        Box::pin(async { Ok(self.0.take().ok_or("the exec session has ended")? as Box<dyn Stream>) })
    }
}
