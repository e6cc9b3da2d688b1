//! Shows what keeps a service from its work: in a metric, in its probes, and in its log.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    time::{Duration, Instant},
};

use anyhow::Result;
use prometheus::{IntGaugeVec, Opts, Registry, register_int_gauge_vec_with_registry};

use crate::{
    jobs::health::{self, Failure},
    terminal::Progress,
};

/// The log gets at most one line about each kind of trouble in this time.
const QUIET: Duration = Duration::from_secs(10);
const STARTING: &str = "not connected yet";

/// The kinds of trouble of one service.
pub trait Kind: Copy + Ord + 'static {
    /// The service starts with the first one.
    const ALL: &'static [Self];

    /// The alerts in `manifests/monitoring/rules.yaml` match these labels.
    fn label(self) -> &'static str;

    /// Whether the service is not ready meanwhile.
    fn pauses(self) -> bool;

    /// The words in front of the cause.
    fn effect(self) -> &'static str;
}

pub struct Troubles<K> {
    /// The cause of each present trouble.
    causes: BTreeMap<K, String>,
    /// The last cause that the log shows, and since when.
    logged: BTreeMap<K, (Option<String>, Instant)>,
    failure: Failure,
    warning: Failure,
    gauge: IntGaugeVec,
}

impl<K: Kind> Troubles<K> {
    /// Serves the probes and the registry, to which it adds a gauge for each kind.
    pub async fn serve(listen: Option<SocketAddr>, registry: &Registry, gauge: Opts) -> Result<Self> {
        let warning = Failure::default();
        let troubles = Self {
            causes: K::ALL.iter().take(1).map(|kind| (*kind, STARTING.to_owned())).collect(),
            logged: BTreeMap::new(),
            failure: health::serve_with_warning(listen, registry.clone(), STARTING, warning.clone()).await?,
            warning,
            gauge: register_int_gauge_vec_with_registry!(gauge, &["kind"], registry)?,
        };
        troubles.show();
        Ok(troubles)
    }

    /// Notes that a trouble has this cause, or is over.
    pub fn note(&mut self, kind: K, cause: Option<String>) {
        self.causes.remove(&kind);
        self.causes.extend(cause.clone().map(|cause| (kind, cause)));
        for (pauses, shown) in [(true, &self.failure), (false, &self.warning)] {
            let first = self.causes.iter().find(|(kind, _)| kind.pauses() == pauses);
            shown.send_replace(first.map(|(kind, cause)| format!("{}: {cause}", kind.effect())));
        }
        self.show();
        self.log(kind, cause);
    }

    fn show(&self) {
        for kind in K::ALL {
            self.gauge.with_label_values(&[kind.label()]).set(self.causes.contains_key(kind).into());
        }
    }

    fn log(&mut self, kind: K, cause: Option<String>) {
        let (before, may_log) = match self.logged.get(&kind) {
            Some((before, since)) => (before.clone(), since.elapsed() >= QUIET),
            None => (None, true),
        };
        if cause == before || !may_log {
            return;
        }
        match &cause {
            Some(cause) => Progress::new().warn(format!("{}: {cause}", kind.effect())),
            None => Progress::new().done(format!("resolved: {}", before.unwrap_or_default())),
        }
        self.logged.insert(kind, (cause, Instant::now()));
    }
}
