//! Shows how a relay is: as metrics, and as one line of its log whenever a trouble begins, changes or ends.

use std::{collections::BTreeMap, net::SocketAddr};

use anyhow::{Context, Result};
use axum::{Router, routing::get};
use prometheus::{
    IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry, TextEncoder,
    register_int_counter_vec_with_registry, register_int_gauge_vec_with_registry,
    register_int_gauge_with_registry,
};
use tokio::net::TcpListener;

use super::{
    scan::Scanner,
    state::{Pending, State, Waits},
};
use crate::terminal::Progress;

/// With any but `Validator` and `Member`, nothing is delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Trouble {
    Origin,
    Reorganisation,
    Flag,
    Validator,
    Member,
    Members,
}

/// The alerts in `manifests/monitoring/rules.yaml` match these labels, and those of [`WAITS`].
const TROUBLES: [(Trouble, &str); 6] = [
    (Trouble::Origin, "origin"),
    (Trouble::Reorganisation, "reorganisation"),
    (Trouble::Flag, "flag"),
    (Trouble::Validator, "validator"),
    (Trouble::Member, "member"),
    (Trouble::Members, "members"),
];
const WAITS: [(Option<Waits>, &str); 6] = [
    (None, "new"),
    (Some(Waits::Origin), "origin"),
    (Some(Waits::Validators), "validators"),
    (Some(Waits::Payment), "payment"),
    (Some(Waits::Finality), "finality"),
    (Some(Waits::Unpayable), "unpayable"),
];

pub struct Admin {
    troubles: BTreeMap<Trouble, String>,
    trouble: IntGaugeVec,
    messages: IntGaugeVec,
    ended: IntCounterVec,
    behind: IntGauge,
    oldest: IntGauge,
    head: IntGauge,
}

impl Admin {
    pub async fn start(listen: Option<SocketAddr>) -> Result<Self> {
        let opts = |name: &str, help: &str| Opts::new(format!("igra_relay_{name}"), help);
        let registry = Registry::new();
        let gauge = |name, help| register_int_gauge_with_registry!(opts(name, help), registry);
        let gauges =
            |name, help, label| register_int_gauge_vec_with_registry!(opts(name, help), &[label], registry);
        let ended = opts("ended_total", "Messages that the relayer has finished processing, by result.");
        let admin = Self {
            troubles: BTreeMap::new(),
            trouble: gauges("trouble", "1 while the relayer has a problem of this kind.", "kind")?,
            messages: gauges("messages", "Messages that are not final, by what they wait for.", "state")?,
            ended: register_int_counter_vec_with_registry!(ended, &["result"], registry)?,
            behind: gauge("blocks_behind", "Blocks that are deep enough and not read yet.")?,
            oldest: gauge(
                "oldest_timestamp_seconds",
                "When the relayer found the oldest payable message that is not settled, or 0.",
            )?,
            head: gauge(
                "head_timestamp_seconds",
                "The timestamp of the origin chain's newest block when a block last reached the required \
                 depth, or 0.",
            )?,
        };
        if let Some(address) = listen {
            let listener =
                TcpListener::bind(address).await.with_context(|| format!("could not listen on {address}"))?;
            let text =
                async move || TextEncoder::new().encode_to_string(&registry.gather()).unwrap_or_default();
            tokio::spawn(axum::serve(listener, Router::new().route("/metrics", get(text))).into_future());
        }
        Ok(admin)
    }

    /// Notes that a trouble has this cause now, or is over.
    pub fn note(&mut self, trouble: Trouble, cause: Option<String>) {
        match cause {
            Some(cause) if self.troubles.get(&trouble) == Some(&cause) => {}
            Some(cause) => {
                let result = match trouble {
                    Trouble::Validator => "continuing without a validator",
                    Trouble::Member => "continuing without a member",
                    _ => "deliveries are paused",
                };
                Progress::new().warn(format!("{result}: {cause}"));
                self.troubles.insert(trouble, cause);
            }
            None => {
                if let Some(cause) = self.troubles.remove(&trouble) {
                    Progress::new().done(format!("resolved: {cause}"));
                }
            }
        }
    }

    pub fn count(&self, result: &str) {
        self.ended.with_label_values(&[result]).inc();
    }

    pub fn show(&self, state: &State, scanner: &Scanner) {
        for (trouble, kind) in TROUBLES {
            self.trouble.with_label_values(&[kind]).set(self.troubles.contains_key(&trouble).into());
        }
        for (waits, label) in WAITS {
            let count = state.messages.values().filter(|message| message.waits == waits).count();
            self.messages.with_label_values(&[label]).set(count as i64);
        }
        let is_due = |message: &&Pending| !matches!(message.waits, Some(Waits::Finality | Waits::Unpayable));
        let oldest = state.messages.values().filter(is_due).map(|message| message.found).min();
        self.oldest.set(oldest.unwrap_or(0).cast_signed());
        self.behind.set(scanner.behind(state).cast_signed());
        self.head.set(scanner.head_time.cast_signed());
    }
}
