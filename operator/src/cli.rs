//! The command line of `igra-operator`.

pub(crate) mod check;
pub(crate) mod crd_files;
pub(crate) mod plan;

use std::{io::IsTerminal, net::SocketAddr, path::PathBuf, time::Duration};

use anyhow::Context as _;
use clap::{Args, Parser, Subcommand, ValueEnum};
use kube::{Client, Config};
use tokio::signal::unix::{SignalKind, signal};
use tracing::Subscriber;
use tracing_subscriber::{
    EnvFilter,
    filter::{LevelFilter, ParseError},
    fmt::MakeWriter,
    util::SubscriberInitExt,
};

use self::check::check;
use crate::{Election, Options, SignerImages, run};

/// The Kubernetes operator for Igra: runs the signers of m-of-n Kaspa multisig wallets (SignerGroups).
#[derive(Debug, Parser)]
#[command(name = "igra-operator", version = igra_version::VERSION)]
pub struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run the operator, inside a cluster or against the cluster of the current kubeconfig.
    Run {
        /// The default signer image, for groups that do not set spec.image.
        #[arg(long, value_name = "IMAGE")]
        signer_image: String,
        /// An additional image that groups may set in spec.image. Can be repeated.
        #[arg(long, value_name = "IMAGE")]
        allow_signer_image: Vec<String>,
        #[command(flatten)]
        reach: Reach,
        /// The listen address for /livez, /readyz and /metrics. [::] also accepts IPv4, even on a host without IPv6.
        #[arg(long, default_value = "[::]:8081")]
        admin: SocketAddr,
        /// The format of the log.
        #[arg(long, value_enum, default_value = "json")]
        log_format: LogFormat,
        /// The log level (off, error, warn, info, debug, trace), or a filter such as info,igra_operator=debug.
        #[arg(long, default_value = "info")]
        log_level: String,
        /// Has no effect: this version always rejects resources with unknown fields. The Helm chart passes the flag so
        /// that an older version, which would ignore such fields, fails to start.
        #[arg(long)]
        refuse_unknown_fields: bool,
    },
    /// Check an installation: permissions, CRDs and leader election. Run it with the operator's ServiceAccount.
    Check(Reach),
    /// Print the CRDs, or write them to files.
    Crds {
        /// Write one file per CRD to this directory.
        #[arg(long)]
        out: Option<PathBuf>,
        /// Write the CRDs as Helm templates to templates/crds in this chart directory.
        #[arg(long)]
        chart: Option<PathBuf>,
    },
    /// Print the objects that the operator would create for a SignerGroup. Needs no cluster.
    Plan {
        /// A YAML file that contains the SignerGroup and its GroupPolicy.
        file: PathBuf,
        /// The default signer image, for groups that do not set spec.image.
        #[arg(long, default_value = "igra-signer")]
        signer_image: String,
    },
}

#[derive(Debug, Args)]
struct Reach {
    /// Manage only the groups in this namespace. Can be repeated. Defaults to all namespaces.
    #[arg(long, value_name = "NAMESPACE")]
    watch_namespace: Vec<String>,
    /// The Lease for leader election among several replicas. Without it, run only one replica.
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = election)]
    lease: Option<Election>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum LogFormat {
    Json,
    Text,
}

impl Cli {
    pub fn execute(self) -> anyhow::Result<()> {
        match self.command {
            Command::Run {
                signer_image,
                allow_signer_image,
                reach: Reach { watch_namespace, lease },
                admin,
                log_format,
                log_level,
                refuse_unknown_fields: _,
            } => {
                start_log(log_format, &log_level)?;
                // One thread is enough, because the operator mostly waits for the API server.
                let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
                let signer_images = SignerImages { default: signer_image, others: allow_signer_image };
                runtime.block_on(run_until_signal(Options {
                    signer_images,
                    admin: Some(admin),
                    namespaces: watch_namespace,
                    election: lease,
                }))
            }
            Command::Check(Reach { watch_namespace, lease }) => tokio::runtime::Runtime::new()?
                .block_on(async { check(connect().await?, &watch_namespace, lease).await }),
            Command::Crds { out, chart } => crd_files::write(out.as_deref(), chart.as_deref()),
            Command::Plan { file, signer_image } => {
                let text = std::fs::read_to_string(&file)
                    .with_context(|| format!("could not read {}", file.display()))?;
                print!("{}", plan::plan(&text, &signer_image)?);
                Ok(())
            }
        }
    }
}

fn election(text: &str) -> Result<Election, &'static str> {
    let (namespace, lease) =
        text.split_once('/').ok_or("expected NAMESPACE/NAME, for example igra-system/igra-operator")?;
    // In a cluster this is the name of the pod.
    let host = std::env::var("HOSTNAME").unwrap_or_default();
    let identity = format!("{host}_{:016x}", rand::random::<u64>());
    Ok(Election { namespace: namespace.to_owned(), lease: lease.to_owned(), identity })
}

fn start_log(format: LogFormat, level: &str) -> anyhow::Result<()> {
    let filter = filter(level).context("could not read --log-level")?;
    log(format, filter, std::io::stdout, std::io::stdout().is_terminal()).init();
    if names_a_crate(level) {
        tracing::warn!(
            "--log-level {level} is treated as a crate name: the levels are off, error, warn, info, debug and trace"
        );
    }
    Ok(())
}

/// A mistyped level must not silence the operator.
fn filter(level: &str) -> Result<EnvFilter, ParseError> {
    EnvFilter::try_new(if names_a_crate(level) { format!("info,{level}") } else { level.to_owned() })
}

fn names_a_crate(level: &str) -> bool {
    level.bytes().all(|byte| byte.is_ascii_alphabetic()) && level.parse::<LevelFilter>().is_err()
}

/// A line of JSON names only the innermost span, and does not repeat it in a list of all spans.
fn log<W>(
    format: LogFormat,
    filter: EnvFilter,
    writer: W,
    is_terminal: bool,
) -> Box<dyn Subscriber + Send + Sync>
where
    W: for<'writer> MakeWriter<'writer> + Send + Sync + 'static,
{
    let log = tracing_subscriber::fmt().with_env_filter(filter).with_writer(writer);
    // The default is colours unless NO_COLOR is set, which `with_ansi(true)` would override.
    let log = if is_terminal { log } else { log.with_ansi(false) };
    match format {
        LogFormat::Json => Box::new(log.json().flatten_event(true).with_span_list(false).finish()),
        LogFormat::Text => Box::new(log.finish()),
    }
}

async fn connect() -> anyhow::Result<Client> {
    let mut config = Config::infer().await.context("could not find a cluster to connect to")?;
    // The operator has its own back-off for each class of error.
    config.default_retry = false;
    config.connect_timeout = Some(Duration::from_secs(10));
    // A watch ends sooner. Without a limit, a list over a dead connection would wait for ever.
    config.read_timeout = Some(Duration::from_secs(300));
    // Kubernetes takes the default field manager from this name, so it must differ from `FIELD_MANAGER`.
    let agent = concat!("igra/", env!("CARGO_PKG_VERSION"));
    config.headers.push(("user-agent".parse()?, agent.parse()?));
    Client::try_from(config).context("could not create a Kubernetes client")
}

async fn run_until_signal(options: Options) -> anyhow::Result<()> {
    let client = connect().await?;
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let stop = async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        tracing::info!("stopping");
    };
    run(client, options, stop).await
}

#[cfg(test)]
mod tests {
    use std::{
        io,
        sync::{Arc, Mutex},
    };

    use super::*;

    #[derive(Clone, Default)]
    struct Lines(Arc<Mutex<Vec<u8>>>);

    impl io::Write for Lines {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.lock().unwrap().extend(bytes);
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn a_word_that_is_no_level_names_a_crate_and_does_not_silence_the_operator() {
        for (level, expected) in
            [("kube", [true, true]), ("verbose", [true, false]), ("WARN", [false, false])]
        {
            let lines = Lines::default();
            let writer = lines.clone();
            let log = log(LogFormat::Text, filter(level).unwrap(), move || writer.clone(), false);
            tracing::subscriber::with_default(log, || {
                tracing::info!("ours");
                tracing::debug!(target: "kube", "theirs");
            });
            let text = String::from_utf8(lines.0.lock().unwrap().clone()).unwrap();
            assert_eq!(["ours", "theirs"].map(|line| text.contains(line)), expected, "{level}");
        }
    }

    #[test]
    fn a_log_line_names_its_object_once_and_has_no_colour_codes() {
        for format in [LogFormat::Json, LogFormat::Text] {
            let lines = Lines::default();
            let writer = lines.clone();
            let log = log(format, EnvFilter::new("info"), move || writer.clone(), false);
            tracing::subscriber::with_default(log, || {
                // kube opens a span like this around each reconcile.
                let span = tracing::info_span!("reconciling object", "object.ref" = "treasury.money");
                span.in_scope(|| tracing::info!("looked at"));
            });
            let text = String::from_utf8(lines.0.lock().unwrap().clone()).unwrap();
            assert_eq!((text.lines().count(), text.matches("treasury.money").count()), (1, 1), "{text}");
            assert!(!text.contains('\u{1b}'), "{text}");
        }
    }
}
