//! Shows the forwarder's state: as metrics, as probes, and in its log.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    time::{Duration, Instant},
};

use anyhow::Result;
use igra_config::text::plural;
use igra_scripts::deposit::Account;
use prometheus::{
    IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry, register_int_counter_vec_with_registry,
    register_int_gauge_vec_with_registry, register_int_gauge_with_registry,
};

use super::{feeds::BLOCKS_PER_SECOND, schedule::Schedule, survey::Holding};
use crate::{
    commands::deposits::waiting::State,
    health::{self, Failure},
    terminal::{Bar, Progress, now},
};

/// The log gets at most one line about each kind of trouble in this time.
const QUIET: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Trouble {
    Node,
    Members,
    Capacity,
    Rejected,
}

/// The cause of each present trouble.
type Causes = BTreeMap<Trouble, String>;

pub struct Admin {
    causes: Causes,
    failure: Failure,
    /// The last cause that the log shows, and since when.
    logged: BTreeMap<Trouble, (Option<String>, Instant)>,
    scan: Option<Bar>,
    trouble: IntGaugeVec,
    utxos: IntGaugeVec,
    submissions: IntCounterVec,
    small: IntGauge,
    oldest: IntGauge,
    highest: IntGauge,
    pages_left: IntGauge,
    scanned: IntGauge,
}

impl Trouble {
    const ALL: [Self; 4] = [Self::Node, Self::Members, Self::Capacity, Self::Rejected];

    /// The alerts in `manifests/monitoring/rules.yaml` match these labels.
    fn label(self) -> &'static str {
        match self {
            Self::Node => "node",
            Self::Members => "members",
            Self::Capacity => "capacity",
            Self::Rejected => "rejected",
        }
    }

    fn pauses(self) -> bool {
        self != Self::Rejected
    }
}

impl Admin {
    pub async fn start(listen: Option<SocketAddr>, accounts: u32, watched: u32) -> Result<Self> {
        let opts = |name: &str, help: &str| Opts::new(format!("igra_forwarder_{name}"), help);
        let registry = Registry::new();
        let gauge = |name, help| register_int_gauge_with_registry!(opts(name, help), registry);
        let gauges =
            |name, help, label| register_int_gauge_vec_with_registry!(opts(name, help), &[label], registry);
        gauge("accounts", "The value of --accounts.")?.set(accounts.into());
        gauge("watched_accounts", "The accounts that are forwarded, including the margin.")?
            .set(watched.into());
        let submissions =
            opts("submissions_total", "Submitted forwards, including repeated ones, by result.");
        let starting = "not connected yet";
        let admin = Self {
            causes: Causes::from([(Trouble::Node, starting.to_owned())]),
            failure: health::serve(listen, registry.clone(), starting).await?,
            logged: BTreeMap::new(),
            scan: None,
            trouble: gauges("trouble", "1 while the forwarder has a problem of this kind.", "kind")?,
            utxos: gauges("utxos", "UTXOs at deposit addresses, by what they wait for.", "state")?,
            submissions: register_int_counter_vec_with_registry!(submissions, &["result"], registry)?,
            small: gauge("below_minimum_sompi", "The sum of the UTXOs that are too small to forward.")?,
            oldest: gauge(
                "oldest_waiting_seconds",
                "For how long the oldest ready UTXO has been ready, or 0.",
            )?,
            highest: gauge(
                "highest_account",
                "The highest account that has held a UTXO since the start, or 0.",
            )?,
            pages_left: gauge(
                "scan_pages_left",
                "Pages of addresses that the current scan has not read yet.",
            )?,
            scanned: gauge("scan_timestamp_seconds", "When the last scan of all addresses ended, or 0.")?,
        };
        admin.show_troubles();
        Ok(admin)
    }

    /// Notes that a trouble has this cause, or is over.
    pub fn note(&mut self, trouble: Trouble, cause: Option<String>) {
        self.causes.remove(&trouble);
        self.causes.extend(cause.clone().map(|cause| (trouble, cause)));
        let pause = self.causes.iter().find(|(trouble, _)| trouble.pauses());
        self.failure.send_replace(pause.map(|(_, cause)| format!("forwarding is paused: {cause}")));
        self.show_troubles();
        let (before, may_log) = match self.logged.get(&trouble) {
            Some((before, since)) => (before.clone(), since.elapsed() >= QUIET),
            None => (None, true),
        };
        if cause == before || !may_log {
            return;
        }
        match &cause {
            Some(cause) if trouble.pauses() => Progress::new().warn(format!("forwarding is paused: {cause}")),
            Some(cause) => Progress::new().warn(format!("the Kaspa node rejects forwards: {cause}")),
            None => Progress::new().done(format!("resolved: {}", before.unwrap_or_default())),
        }
        self.logged.insert(trouble, (cause, Instant::now()));
    }

    pub fn count(&self, result: &str) {
        self.submissions.with_label_values(&[result]).inc();
    }

    pub fn began_scan(&mut self, pages: usize) {
        Progress::new().done(format!("scanning {} of addresses", plural(pages, "page", "pages")));
        self.scan = Some(Bar::new("pages of addresses", pages));
        self.pages_left.set(pages as i64);
    }

    pub fn scanned_page(&mut self, pages_left: usize, schedule: &Schedule) {
        self.scan.iter().for_each(Bar::step);
        self.pages_left.set(pages_left as i64);
        if pages_left == 0 {
            self.scan = None;
            self.scanned.set(now().cast_signed());
            let total = schedule.total();
            let counts = State::ALL.map(|state| format!("{} {}", total.count(state), state.as_str()));
            Progress::new().done(format!("scanned all addresses. UTXOs: {}", counts.join(", ")));
        }
    }

    pub fn show(&self, total: &Holding, highest: Option<Account>, daa_score: u64) {
        for state in State::ALL {
            self.utxos.with_label_values(&[state.as_str()]).set(total.count(state).into());
        }
        self.small.set(total.small.0.cast_signed());
        self.oldest.set((daa_score.saturating_sub(total.ready_since) / BLOCKS_PER_SECOND).cast_signed());
        self.highest.set(highest.map_or(0, |account| account.0.into()));
    }

    fn show_troubles(&self) {
        for trouble in Trouble::ALL {
            let is_present = self.causes.contains_key(&trouble);
            self.trouble.with_label_values(&[trouble.label()]).set(is_present.into());
        }
    }
}
