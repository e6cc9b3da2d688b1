//! Reports the relayer's health: as metrics and probes, and as a log line whenever a problem begins, changes or ends.

use std::{collections::BTreeMap, net::SocketAddr, time::Duration};

use anyhow::Result;
use axum::Router;
use igra_group::Sompi;
use prometheus::{
    IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry, register_int_counter_vec_with_registry,
    register_int_gauge_vec_with_registry, register_int_gauge_with_registry,
};

use super::{
    scan::BlockScanner,
    state::{End, PendingMessage, RelayerState, Remark, Waits},
};
use crate::jobs::health::{self, Course, Kind, Probes};

/// A kind of problem. Those whose effect is [`PAUSED`] pause all deliveries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RelayerProblem {
    Origin,
    Reorganisation,
    Flag,
    Validator,
    Member,
    Members,
    Unconfirmed,
    Takeover,
    Decimals,
    ByHand,
    /// No checkpoint location can be read.
    Validators,
    Token,
}

/// The alerts in `manifests/monitoring/rules.yaml` match these labels.
const WAITS: [(Option<Waits>, &str); 7] = [
    (None, "new"),
    (Some(Waits::Origin), "origin"),
    (Some(Waits::Confirmation), "confirmation"),
    (Some(Waits::Validators), "validators"),
    (Some(Waits::Payment), "payment"),
    (Some(Waits::Finality), "finality"),
    (Some(Waits::Unpayable), "unpayable"),
];

const PAUSED: &str = "deliveries are paused";

pub struct RelayerMonitor {
    troubles: BTreeMap<RelayerProblem, Course>,
    probes: Probes,
    trouble: IntGaugeVec,
    messages: IntGaugeVec,
    ended: IntCounterVec,
    behind: IntGauge,
    oldest: IntGauge,
    head: IntGauge,
    /// These four have no label. As vectors they are absent while their value is unknown.
    unpaid: IntGaugeVec,
    unpayable: IntGaugeVec,
    supply: IntGaugeVec,
    backing: IntGaugeVec,
    silence: IntGaugeVec,
}

impl Kind for RelayerProblem {
    const ALL: &'static [Self] = &[
        Self::Origin,
        Self::Reorganisation,
        Self::Flag,
        Self::Validator,
        Self::Member,
        Self::Members,
        Self::Unconfirmed,
        Self::Takeover,
        Self::Decimals,
        Self::ByHand,
        Self::Validators,
        Self::Token,
    ];

    fn label(self) -> &'static str {
        match self {
            Self::Origin => "origin",
            Self::Reorganisation => "reorganisation",
            Self::Flag => "flag",
            Self::Validator => "validator",
            Self::Member => "member",
            Self::Members => "members",
            Self::Unconfirmed => "unconfirmed",
            Self::Takeover => "takeover",
            Self::Decimals => "decimals",
            Self::ByHand => "by_hand",
            Self::Validators => "validators",
            Self::Token => "token",
        }
    }

    fn pauses(self) -> bool {
        self.effect() == PAUSED
    }

    fn effect(self) -> &'static str {
        match self {
            Self::Validator => "continuing without a validator",
            Self::Member => "continuing without a member",
            Self::Unconfirmed => "unconfirmed report",
            Self::ByHand => "messages wait for a confirmation",
            Self::Token => "the policy's decimals and the backing are not checked",
            Self::Origin
            | Self::Validators
            | Self::Reorganisation
            | Self::Flag
            | Self::Members
            | Self::Takeover
            | Self::Decimals => PAUSED,
        }
    }
}

impl RelayerMonitor {
    pub async fn start(listen: Option<SocketAddr>, routes: Router) -> Result<Self> {
        let opts = |name: &str, help: &str| Opts::new(format!("igra_relay_{name}"), help);
        let registry = Registry::new();
        let gauge = |name, help| register_int_gauge_with_registry!(opts(name, help), registry);
        let gauges =
            |name, help, label| register_int_gauge_vec_with_registry!(opts(name, help), &[label], registry);
        let if_known = |name, help| register_int_gauge_vec_with_registry!(opts(name, help), &[], registry);
        let ended = opts("ended_total", "Messages that the relayer has finished processing, by `result`.");
        Ok(Self {
            probes: health::serve(listen, registry.clone(), "the origin chain has not been read yet", routes)
                .await?,
            troubles: BTreeMap::new(),
            trouble: gauges("trouble", "1 while the relayer has a problem of this `kind`.", "kind")?,
            messages: gauges(
                "messages",
                "Messages that are not final, by `state`: `new` (not tried yet), `origin`, `confirmation`, \
                 `validators`, `payment`, `finality` (the payment is settled) or `unpayable`. See \
                 docs/runbook.md#a-bridge-message-is-not-paid.",
                "state",
            )?,
            ended: register_int_counter_vec_with_registry!(ended, &["result"], registry)?,
            behind: gauge("blocks_behind", "Confirmed blocks that the relayer has not read yet.")?,
            oldest: gauge(
                "oldest_timestamp_seconds",
                "When the relayer found the oldest payable message whose payment is not settled, or 0.",
            )?,
            head: gauge(
                "head_timestamp_seconds",
                "The timestamp of the origin chain's newest block, sampled whenever a further block is \
                 confirmed, or 0 before that. It stops advancing when the chain or its finality stalls.",
            )?,
            unpaid: if_known(
                "unpaid_sompi",
                "What is burned but unpaid: the sum of the messages in confirmed blocks whose payment the chain \
                 has not accepted. A void or dismissed message does not count.",
            )?,
            unpayable: if_known(
                "unpayable_sompi",
                "The part of `igra_relay_unpaid_sompi` that the group rejects, and that is not cancelled.",
            )?,
            supply: if_known(
                "supply_sompi",
                "The token's total supply at the newest block. Absent unless the sender is the token itself, as a \
                 HypERC20 is.",
            )?,
            backing: if_known("backing_sompi", "The funds of the group and of its reserve.")?,
            silence: gauges(
                "validator_silent_seconds",
                "For how long this `location` has lacked a checkpoint for a confirmed block, or 0.",
                "location",
            )?,
        })
    }

    /// Records the current cause of a problem. `None` ends the problem.
    pub fn note(&mut self, trouble: RelayerProblem, cause: Option<String>) {
        self.troubles.entry(trouble).or_insert_with(Course::new).note(trouble, cause);
    }

    pub fn count(&self, result: End) {
        self.ended.with_label_values(&[result.to_string()]).inc();
    }

    pub fn show_funds(&self, state: &RelayerState, supply: Option<Sompi>, backing: Option<Sompi>) {
        let [mut unpaid, mut unpayable] = [state.dropped_sompi.unwrap_or(Sompi::ZERO).0; 2];
        let is_paid =
            |it: &PendingMessage| it.waits == Some(Waits::Finality) || it.remarks.contains(&Remark::Accepted);
        for message in state.messages.values().filter(|it| !is_paid(it)) {
            let amount = state.amount(message).0;
            unpaid = unpaid.saturating_add(amount);
            if message.waits == Some(Waits::Unpayable) && !message.remarks.contains(&Remark::Cancelled) {
                unpayable = unpayable.saturating_add(amount);
            }
        }
        let [unpaid, unpayable] = [unpaid, unpayable].map(|sum| state.body_format.map(|_| Sompi(sum)));
        let gauges = [&self.unpaid, &self.unpayable, &self.supply, &self.backing];
        for (gauge, amount) in gauges.into_iter().zip([unpaid, unpayable, supply, backing]) {
            match amount {
                Some(amount) => {
                    gauge.with_label_values::<&str>(&[]).set(amount.0.try_into().unwrap_or(i64::MAX))
                }
                None => gauge.reset(),
            }
        }
    }

    pub fn show_silence(&self, location: &str, silence: Duration) {
        self.silence.with_label_values(&[location]).set(silence.as_secs().cast_signed());
    }

    pub fn show(&self, state: &RelayerState, scanner: &BlockScanner) {
        self.show_troubles();
        for (waits, label) in WAITS {
            let count = state.messages.values().filter(|message| message.waits == waits).count();
            self.messages.with_label_values(&[label]).set(count as i64);
        }
        let is_due =
            |message: &&PendingMessage| !matches!(message.waits, Some(Waits::Finality | Waits::Unpayable));
        let oldest = state.messages.values().filter(is_due).map(|message| message.found).min();
        self.oldest.set(oldest.unwrap_or(0).cast_signed());
        self.behind.set(scanner.behind(state).cast_signed());
        self.head.set(scanner.head_time.cast_signed());
    }

    fn show_troubles(&self) {
        self.probes
            .show(self.troubles.iter().filter_map(|(kind, course)| Some((kind, course.cause.as_ref()?))));
        for trouble in RelayerProblem::ALL {
            let is_present = self.troubles.get(trouble).is_some_and(|course| course.cause.is_some());
            self.trouble.with_label_values(&[trouble.label()]).set(is_present.into());
        }
    }
}

#[cfg(test)]
mod tests {
    use igra_api::{CheckStatus, Client, routes};

    use super::*;

    #[tokio::test]
    async fn every_problem_shows_in_the_health_check_until_it_is_over() {
        let address = igra_ports::free_port().unwrap();
        let mut monitor = RelayerMonitor::start(Some(address), Router::new()).await.unwrap();
        let mut client = Client::at(format!("http://{address}").parse().unwrap());
        let mut check = async |trouble, cause: Option<&str>| {
            monitor.note(trouble, cause.map(str::to_owned));
            monitor.show_troubles();
            client.call(routes::HEALTH, &()).await.unwrap().checks.remove(0)
        };

        for &trouble in RelayerProblem::ALL {
            let (during, after) = (check(trouble, Some("no response")).await, check(trouble, None).await);

            let delivers = [
                RelayerProblem::Validator,
                RelayerProblem::Member,
                RelayerProblem::Unconfirmed,
                RelayerProblem::ByHand,
                RelayerProblem::Token,
            ]
            .contains(&trouble);
            assert_eq!(during.status, if delivers { CheckStatus::Warn } else { CheckStatus::Fail });
            assert!(during.message.ends_with(": no response"), "{trouble:?}: {}", during.message);
            assert_eq!(after.status, CheckStatus::Pass);
        }
    }
}
