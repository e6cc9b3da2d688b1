//! The log of this process: on stderr, as JSON objects or as lines for people. Level and format can change while it runs.

use std::{
    io::{self, IsTerminal},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use igra_config::{LogConfig, LogFormat};
use tracing::{Metadata, Subscriber};
use tracing_subscriber::{
    EnvFilter, Layer, Registry,
    filter::ParseError,
    fmt::{self, MakeWriter},
    layer::{Context, Filter, SubscriberExt},
    reload,
    util::{SubscriberInitExt, TryInitError},
};

/// Changes the running log. Clones change the same one.
#[derive(Clone)]
pub struct Log {
    filter: reload::Handle<EnvFilter, Registry>,
    is_json: Arc<AtomicBool>,
}

#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// The setting `log.level` cannot be parsed. A running log stays as it is.
    #[error("log.level {level:?} is neither a level nor a filter")]
    Level { level: String, source: ParseError },
    /// This process has a global log already.
    #[error("could not start the log")]
    Start(#[source] TryInitError),
    /// The subscriber that holds the filter was dropped, or its lock is poisoned.
    #[error("the log settings cannot be changed any more")]
    Gone(#[source] reload::Error),
}

impl Log {
    /// Starts the log of this process. That works only once.
    pub fn start(config: &LogConfig) -> Result<Self, LogError> {
        let (subscriber, log) = subscriber(config, io::stderr, io::stderr().is_terminal())?;
        subscriber.try_init().map_err(LogError::Start)?;
        Ok(log)
    }

    /// Changes level and format from the next line on.
    pub fn change(&self, config: &LogConfig) -> Result<(), LogError> {
        self.filter.reload(filter(&config.level)?).map_err(LogError::Gone)?;
        self.is_json.store(config.format == LogFormat::Json, Ordering::Relaxed);
        Ok(())
    }
}

/// Sets up both formats, of which only the one in use gets log events. A span appears only in the format that was in
/// use when the span began.
fn subscriber<W>(
    config: &LogConfig,
    writer: W,
    is_terminal: bool,
) -> Result<(impl Subscriber + Send + Sync + use<W>, Log), LogError>
where
    W: for<'writer> MakeWriter<'writer> + Clone + Send + Sync + 'static,
{
    let (filter, handle) = reload::Layer::new(filter(&config.level)?);
    let is_json = Arc::new(AtomicBool::new(config.format == LogFormat::Json));
    let in_use = |json| InUse { is_json: is_json.clone(), json };
    let json = fmt::layer().json().flatten_event(true).with_span_list(false).with_writer(writer.clone());
    let text = fmt::layer().with_target(false).with_writer(writer);
    // The default is colours unless NO_COLOR is set, which `with_ansi(true)` would override.
    let text = if is_terminal { text } else { text.with_ansi(false) };
    let subscriber = tracing_subscriber::registry()
        .with(filter)
        .with(json.with_filter(in_use(true)))
        .with(text.with_filter(in_use(false)));
    Ok((subscriber, Log { filter: handle, is_json }))
}

/// Lets events through only to the format in use.
struct InUse {
    is_json: Arc<AtomicBool>,
    json: bool,
}

impl<S> Filter<S> for InUse {
    fn enabled(&self, _: &Metadata<'_>, _: &Context<'_, S>) -> bool {
        self.is_json.load(Ordering::Relaxed) == self.json
    }
}

/// A bare level applies to our own crates. Libraries log only warnings, and iroh only errors: it warns of every aborted
/// handshake, which a stranger can cause, or a peer that dials at the same moment.
fn filter(level: &str) -> Result<EnvFilter, LogError> {
    const OURS: [&str; 4] = ["igra_signer", "igra_core", "igra_tx", "igra_config"];
    let bare = level.bytes().all(|byte| byte.is_ascii_alphabetic());
    let directives = match level {
        "off" | "error" | "warn" => level.to_owned(),
        level if bare => {
            OURS.iter().fold("warn,iroh=error".to_owned(), |all, ours| format!("{all},{ours}={level}"))
        }
        level => level.to_owned(),
    };
    EnvFilter::try_new(directives).map_err(|source| LogError::Level { level: level.to_owned(), source })
}

pub fn in_one_line(error: &dyn std::error::Error) -> String {
    let causes = std::iter::successors(error.source(), |error| error.source());
    causes.fold(error.to_string(), |so_far, cause| format!("{so_far}: {cause}"))
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use serde_json::Value;
    use std::sync::{Mutex, OnceLock};

    #[derive(Clone, Default)]
    pub(crate) struct Lines(Arc<Mutex<Vec<u8>>>);

    impl Lines {
        pub(crate) fn text(&self) -> String {
            String::from_utf8(self.0.lock().unwrap().clone()).unwrap()
        }
    }

    impl io::Write for Lines {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.lock().unwrap().extend(bytes);
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    /// Everything that the tests of this program log after the first call. A log for one thread alone would miss lines
    /// that another test reaches first, because tracing remembers for each line whether somebody wants it.
    pub(crate) fn all_lines() -> &'static Lines {
        static LINES: OnceLock<Lines> = OnceLock::new();
        LINES.get_or_init(|| {
            let lines = Lines::default();
            let writer = lines.clone();
            let (subscriber, _) = subscriber(&LogConfig::default(), move || writer.clone(), false).unwrap();
            tracing::subscriber::set_global_default(subscriber).expect("no test starts a log of its own");
            lines
        })
    }

    fn config(level: &str, format: LogFormat) -> LogConfig {
        LogConfig { format, level: level.to_owned() }
    }

    #[test]
    fn a_bare_level_is_for_our_crates_only() {
        let text = filter("debug").unwrap().to_string();
        assert!(text.contains("igra_signer=debug") && text.contains("warn"), "{text}");
        assert_eq!(filter("error").unwrap().to_string(), "error");
    }

    #[test]
    fn an_invalid_filter_is_refused() {
        assert!(filter("igra_signer=loud").unwrap_err().to_string().contains("igra_signer=loud"));
    }

    #[test]
    fn level_and_format_change_while_a_span_is_open() {
        let lines = Lines::default();
        let writer = lines.clone();
        let (subscriber, log) =
            subscriber(&config("info", LogFormat::Text), move || writer.clone(), false).unwrap();
        tracing::subscriber::with_default(subscriber, || {
            let request = tracing::error_span!("request", id = "r-1");
            let _open = request.enter();
            tracing::info!("one");
            tracing::debug!("not shown");
            log.change(&config("debug", LogFormat::Json)).unwrap();
            tracing::debug!("two");
            let _next = tracing::error_span!("request", id = "r-2").entered();
            tracing::info!("three");
            log.change(&config("warn", LogFormat::Text)).unwrap();
            tracing::info!("not shown");
            tracing::warn!("four");
        });

        let text = lines.text();
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines.len(), 4, "{text}");
        assert!(lines[0].contains("r-1") && lines[0].ends_with("one"), "{text}");
        let json = |line: &str| serde_json::from_str::<Value>(line).unwrap();
        assert_eq!(json(lines[1])["message"], "two");
        assert_eq!(
            (&json(lines[2])["message"], &json(lines[2])["span"]["id"]),
            (&"three".into(), &"r-2".into())
        );
        assert!(lines[3].ends_with("four"), "{text}");
    }
}
