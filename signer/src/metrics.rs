//! The signer's Prometheus metrics. Labels come from our enums, from the group and from the policy, never from a
//! client's request.
//!
//! The main loop passes each step's notes, alarms and ignored inputs to [`Metrics`]. The I/O modules set their own
//! gauges, and `chain` registers its metrics in [`Metrics::registry`].

mod build;
mod group;
mod optional;
mod phases;
mod process;
mod reserve;

use std::{
    sync::{Arc, Mutex},
    time::Instant,
};

use igra_core::{Alarm, DenialCode, Ignored, Note};
use prometheus::{Histogram, IntCounter, IntCounterVec, IntGauge, IntGaugeVec, Registry, TextEncoder};
use strum::{IntoStaticStr, VariantArray};

pub(crate) use self::{
    build::{BUCKETS, register},
    reserve::ReserveGauges,
};
use self::{
    build::{counter, counters, gauge, gauges, histogram, now_seconds},
    phases::Phases,
};
pub use self::{
    group::GroupGauges,
    optional::OptionalGauge,
    process::{ProcessGauges, WatchedFile},
};

/// Counters, gauges and histograms of one signer. Clones count together.
#[derive(Clone)]
pub struct Metrics {
    registry: Registry,
    proposals: IntCounter,
    proposals_accepted: IntCounter,
    proposals_rejected: IntCounterVec,
    /// Counts this signer's partial signatures: one for each proposal that it signs, not one for each input.
    pub signatures_created: IntCounter,
    transactions_finalized: IntCounter,
    policy_changes: IntCounter,
    errors: IntCounterVec,
    events: IntCounterVec,
    refusals: IntCounterVec,
    ignored_messages: IntCounterVec,
    alarms: IntCounterVec,
    last_alarm: IntGaugeVec,
    rate_limited: IntCounterVec,
    view: IntGauge,
    phases: Arc<Mutex<Phases>>,
    /// The gauges for members, halt and quarantine, open payment requests and spending limits.
    pub group: GroupGauges,
    /// The gauges for memory, disk and refused files.
    pub process: ProcessGauges,
    /// API requests that are queued for the main loop.
    pub pending_requests: IntGauge,
    /// The size of the database's files, and of its data in memory that has not been written to them yet.
    pub storage_size_bytes: IntGauge,
    /// Entries of the audit log that are not in its daily files yet.
    pub audit_unwritten_entries: IntGauge,
    /// The seconds from a proposal's arrival to the result of its validation.
    pub proposal_validation: Histogram,
    /// The seconds taken to sign all inputs of a proposal.
    pub signature_creation: Histogram,
    /// The seconds taken by one synced database write.
    pub storage_commit: Histogram,
}

/// The kinds of errors. Calls to Kaspa nodes have counters of their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum ErrorKind {
    /// The database could not be opened, read or written.
    Storage,
    /// Gossip did not start, or a message of this signer was too large to send.
    Gossip,
    /// The API answered with a server error, or an HTTP port could not be opened.
    Api,
    /// A key could not be loaded, or a proposal could not be signed.
    Keys,
    /// The configuration, the policy or the tokens could not be loaded, or the data folder does not match them.
    Config,
    /// An essential task ended unexpectedly.
    Fault,
    /// A copy of the audit log could not be written.
    Audit,
}

/// The outcome of a payment request from this signer's API or from a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum EventOutcome {
    /// The request is new, and is now stored.
    Taken,
    /// Known already, with the same payload.
    Same,
    /// Known already, with another payload.
    Replayed,
    /// A rule of the policy forbids the payment.
    Denied,
    /// The request is held, for example by a spending limit, or because this member lacks payment history.
    Held,
    /// Its form or its evidence is not valid.
    Invalid,
    /// Its deadline passed before this signer approved it.
    Expired,
}

/// Where a rate limit was exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum LimitedAt {
    /// A client address exceeded the rate limit of the API.
    Api,
    /// Peers sent faster than the filter allows. A stream then waits, and a message from gossip is dropped.
    Gossip,
}

/// The only kind of source so far. Names of sources come from the policy and are not labels.
const SOURCE: &str = "request";

impl Metrics {
    /// Registers all metrics in a new registry. The counters that alerts need start at 0.
    pub fn new() -> Self {
        let registry = Registry::new();
        let r = &registry;
        let build_info =
            gauges(r, "build_info", "Always 1. The label `version` is the signer's version.", &["version"]);
        build_info.with_label_values(&[env!("CARGO_PKG_VERSION")]).set(1);
        let metrics = Self {
            proposals: counter(
                r,
                "proposals_total",
                "Proposals (unsigned transactions) that this signer made.",
            ),
            proposals_accepted: counter(
                r,
                "proposals_accepted_total",
                "Proposals that this signer approved.",
            ),
            proposals_rejected: counters(
                r,
                "proposals_rejected_total",
                "Proposals that this signer refused, by `reason`.",
                &["reason"],
            ),
            signatures_created: counter(
                r,
                "signatures_created_total",
                "Proposals for which this signer created its partial signatures.",
            ),
            transactions_finalized: counter(
                r,
                "transactions_finalized_total",
                "Transactions of the group that this signer saw become final.",
            ),
            policy_changes: counter(
                r,
                "policy_changes_total",
                "Policy changes that the signer has loaded since it started.",
            ),
            errors: counters(
                r,
                "errors_total",
                "Errors, by `kind`: `storage`, `gossip`, `api`, `keys`, `config`, `fault` or `audit`. An \
                 error that made the signer exit is counted after its restart. See \
                 docs/runbook.md#a-signer-has-many-errors.",
                &["kind"],
            ),
            events: counters(
                r,
                "events_total",
                "Payment requests, by `outcome`: `taken` (new), `same` (a repeat), `replayed` (a known id \
                 with different content), `denied`, `held`, `invalid` (malformed or wrongly signed) or \
                 `expired`. The label `source` is always `request`.",
                &["source", "outcome"],
            ),
            refusals: counters(
                r,
                "refusals_total",
                "Payment requests that the policy denied or held, by the API's denial `code`.",
                &["code"],
            ),
            ignored_messages: counters(
                r,
                "ignored_messages_total",
                "Messages and other inputs that had no effect, by `reason`.",
                &["reason"],
            ),
            alarms: counters(
                r,
                "alarms_total",
                "Alarms, which are failed safety checks, by `kind`.",
                &["kind"],
            ),
            last_alarm: gauges(
                r,
                "last_alarm_timestamp_seconds",
                "When the latest alarm of this `kind` was raised since the signer started.",
                &["kind"],
            ),
            rate_limited: counters(
                r,
                "rate_limited_total",
                "API requests and members' messages that exceeded a rate limit, by `where`: `api` or \
                 `gossip`.",
                &["where"],
            ),
            view: gauge(r, "view", "The current view number, which determines the proposer."),
            phases: Arc::new(Mutex::new(Phases::new(r))),
            group: GroupGauges::new(r),
            process: ProcessGauges::new(r),
            pending_requests: gauge(r, "pending_requests", "API requests queued for the signer's main loop."),
            storage_size_bytes: gauge(r, "storage_size_bytes", "The size of the database."),
            audit_unwritten_entries: gauge(
                r,
                "audit_unwritten_entries",
                "Audit log entries that are in the database but not yet in a copy of the log.",
            ),
            proposal_validation: histogram(
                r,
                "proposal_validation_duration_seconds",
                "Histogram of the time taken to validate a proposal.",
            ),
            signature_creation: histogram(
                r,
                "signature_creation_duration_seconds",
                "Histogram of the time taken to sign all inputs of a proposal.",
            ),
            storage_commit: histogram(
                r,
                "storage_commit_duration_seconds",
                "Histogram of the duration of database writes.",
            ),
            registry,
        };
        metrics.start_at_zero();
        metrics
    }

    /// Creates the series that rates and alerts need before anything is counted.
    fn start_at_zero(&self) {
        let zero = |counters: &IntCounterVec, labels: &[&str]| counters.with_label_values(labels).reset();
        EventOutcome::VARIANTS.iter().for_each(|outcome| zero(&self.events, &[SOURCE, outcome.into()]));
        ErrorKind::ALL.iter().for_each(|kind| zero(&self.errors, &[kind.as_str()]));
        LimitedAt::VARIANTS.iter().for_each(|at| zero(&self.rate_limited, &[at.into()]));
        DenialCode::ALL.iter().for_each(|code| zero(&self.refusals, &[code.as_str()]));
        Alarm::KINDS.iter().for_each(|kind| zero(&self.alarms, &[*kind]));
    }

    /// The registry, for modules that register metrics of their own.
    pub fn registry(&self) -> &Registry {
        &self.registry
    }

    /// Everything in Prometheus' text format.
    pub fn text(&self) -> String {
        let encoded = TextEncoder::new().encode_to_string(&self.registry.gather());
        encoded.expect("every family has a name and at least one metric")
    }

    /// Counts one error in `igra_errors_total`.
    pub fn error(&self, kind: ErrorKind) {
        self.errors.with_label_values(&[kind.as_str()]).inc();
    }

    /// Counts one payment request in `igra_events_total`. [`Self::note`] already counts the core's outcomes.
    pub fn event(&self, outcome: EventOutcome) {
        self.events.with_label_values(&[SOURCE, outcome.into()]).inc();
    }

    /// Counts one input without effect in `igra_ignored_messages_total`.
    pub fn ignored(&self, reason: &Ignored) {
        self.ignored_messages.with_label_values(&[reason.as_str()]).inc();
    }

    /// Counts an alarm, and sets the time of the last alarm of its kind to now.
    pub fn alarm(&self, alarm: &Alarm) {
        let kind = [alarm.as_str()];
        self.alarms.with_label_values(&kind).inc();
        self.last_alarm.with_label_values(&kind).set(now_seconds());
    }

    /// Counts one request or message over a rate limit in `igra_rate_limited_total`.
    pub(crate) fn rate_limited(&self, at: LimitedAt) {
        self.rate_limited.with_label_values(&[<&str>::from(at)]).inc();
    }

    /// Counts a note of the core, and records how long its payment requests took to reach that phase.
    pub fn note(&self, note: &Note) {
        self.phases.lock().expect("nothing panics while it holds the phases").note(note, Instant::now());
        match note {
            Note::PolicyChanged { .. } => self.policy_changes.inc(),
            Note::EventTaken { .. } => self.event(EventOutcome::Taken),
            Note::EventDenied { denial, .. } => {
                self.event(EventOutcome::Denied);
                self.refusals.with_label_values(&[denial.code.as_str()]).inc();
            }
            Note::EventHeld { denial, .. } => {
                self.event(EventOutcome::Held);
                self.refusals.with_label_values(&[denial.code.as_str()]).inc();
            }
            Note::EvidenceRejected { .. } => self.event(EventOutcome::Invalid),
            Note::Expired { .. } => self.event(EventOutcome::Expired),
            Note::Proposed { .. } => self.proposals.inc(),
            Note::Refused { code, .. } => self.proposals_rejected.with_label_values(&[code.as_str()]).inc(),
            Note::Approved { .. } => self.proposals_accepted.inc(),
            Note::Final { .. } => self.transactions_finalized.inc(),
            Note::ViewMoved { view, .. } => self.view.set(i64::try_from(*view).unwrap_or(i64::MAX)),
            Note::Replayed { from: Some(_), .. } => self.event(EventOutcome::Replayed),
            // The API counts what its clients send.
            Note::Replayed { from: None, .. }
            | Note::DraftFailed { .. }
            | Note::PeerRefused { .. }
            | Note::PeerApproved { .. }
            | Note::Certified { .. }
            | Note::PartialMade { .. }
            | Note::Assembled { .. }
            | Note::Submitted { .. }
            | Note::Accepted { .. }
            | Note::Reorganised { .. }
            | Note::Settled { .. }
            | Note::Deposited { .. }
            | Note::Dead { .. }
            | Note::Quarantined { .. }
            | Note::TagDrawn { .. }
            | Note::GapClosed { .. }
            | Note::QuarantineLeft
            | Note::PaymentsEnded
            | Note::PolicySigned(_)
            | Note::BaselineMoved(_)
            | Note::Ruled { .. }
            | Note::PredecessorMoved
            | Note::Halted { .. }
            | Note::Intervened(_)
            | Note::Closed { .. }
            | Note::Cancelled { .. } => {}
        }
    }
}

impl Default for Metrics {
    fn default() -> Self {
        Self::new()
    }
}

impl ErrorKind {
    /// Every kind, in the order of declaration.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use igra_tx::{EventKey, TransactionId};

    #[test]
    fn the_text_names_what_was_counted() {
        let metrics = Metrics::new();
        let event = EventKey::from_bytes([1; 32]);
        metrics.alarm(&Alarm::OwnPromiseUnknown { promise: 1 });
        metrics.note(&Note::Final { events: vec![event], transaction: TransactionId::from_bytes([2; 32]) });
        metrics.clone().rate_limited(LimitedAt::Api);

        let text = metrics.text();

        for line in [
            "igra_alarms_total{kind=\"own_promise_unknown\"} 1",
            "igra_alarms_total{kind=\"log_cut\"} 0",
            "igra_transactions_finalized_total 1",
            "igra_rate_limited_total{where=\"api\"} 1",
            concat!("igra_build_info{version=\"", env!("CARGO_PKG_VERSION"), "\"} 1"),
        ] {
            assert!(text.lines().any(|found| found == line), "{line} is not in\n{text}");
        }
        let alarmed = |kind| text.contains(&format!("igra_last_alarm_timestamp_seconds{{kind=\"{kind}\"}}"));
        assert_eq!([alarmed("own_promise_unknown"), alarmed("log_cut")], [true, false], "{text}");
    }

    #[test]
    fn refusals_have_a_series_before_the_first_one() {
        let text = Metrics::new().text();
        for code in DenialCode::ALL {
            assert!(text.contains(&format!("igra_refusals_total{{code=\"{}\"}} 0", code.as_str())), "{text}");
        }
    }

    #[test]
    fn another_module_may_register_its_own_metrics() {
        let metrics = Metrics::new();
        let own = prometheus::IntGauge::new("igra_other", "Other.").unwrap();
        metrics.registry().register(Box::new(own)).unwrap();
        assert!(metrics.text().contains("igra_other 0"));
    }
}
