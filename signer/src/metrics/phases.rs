//! Measures how long payment requests take to reach each phase.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use igra_core::Note;
use igra_tx::{EventKey, TransactionId};
use prometheus::{Histogram, HistogramVec, Registry};
use strum::AsRefStr;

use crate::metrics::build::{histogram, long_histogram, long_histograms};

/// The most requests that are timed at once. Further ones are not timed.
const MAX_EVENTS: usize = 10_000;

/// Records when each request arrived, and measures its phases from that time.
pub(super) struct Phases {
    durations: HistogramVec,
    finalization: Histogram,
    submission: Histogram,
    taken: BTreeMap<EventKey, Instant>,
    /// The transactions that are not submitted yet, with their requests and the time when they had enough signatures.
    transactions: BTreeMap<TransactionId, (Vec<EventKey>, Instant)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(AsRefStr)]
#[strum(serialize_all = "snake_case")]
enum PaymentPhase {
    Proposed,
    Approved,
    Assembled,
    Submitted,
    Accepted,
    Settled,
    Final,
}

impl Phases {
    pub(super) fn new(registry: &Registry) -> Self {
        Self {
            durations: long_histograms(
                registry,
                "event_phase_duration_seconds",
                "Histogram of the time from a payment request's arrival at this signer to each `phase`: proposed, \
                 approved, assembled, submitted, accepted, settled and final. The buckets range from 1 ms to one \
                 day. Under load, the last two phases are measured for only a sample of the requests.",
                &["phase"],
            ),
            finalization: long_histogram(
                registry,
                "finalization_duration_seconds",
                "Histogram of the time from a payment request's arrival at this signer until it is final.",
            ),
            submission: histogram(
                registry,
                "submission_duration_seconds",
                "Histogram of the time from a transaction's last signature to the Kaspa node's response to \
                 its submission.",
            ),
            taken: BTreeMap::new(),
            transactions: BTreeMap::new(),
        }
    }

    pub(super) fn note(&mut self, note: &Note, now: Instant) {
        match note {
            Note::EventTaken { event, .. } => self.start(*event, now),
            Note::Proposed { events, .. } => self.reached(PaymentPhase::Proposed, events, now),
            Note::Approved { events, .. } => self.reached(PaymentPhase::Approved, events, now),
            Note::Assembled { events, transaction, .. } => {
                self.reached(PaymentPhase::Assembled, events, now);
                self.transactions.insert(*transaction, (events.clone(), now));
            }
            Note::Submitted { transaction, .. } => {
                let Some((events, assembled)) = self.transactions.remove(transaction) else { return };
                self.submission.observe(now.saturating_duration_since(assembled).as_secs_f64());
                self.reached(PaymentPhase::Submitted, &events, now);
            }
            Note::Accepted { events, transaction, .. } => {
                self.reached(PaymentPhase::Accepted, events, now);
                self.transactions.remove(transaction);
                // Finality takes an hour. Only a sample is timed until then, so that new requests can still be timed.
                if self.taken.len() > MAX_EVENTS / 2 {
                    events.iter().for_each(|event| self.forget(event));
                }
            }
            Note::Settled { events, .. } => self.reached(PaymentPhase::Settled, events, now),
            Note::Final { events, transaction } => {
                self.reached(PaymentPhase::Final, events, now);
                self.transactions.remove(transaction);
                self.finish(events, now);
            }
            Note::Expired { event } | Note::Closed { event, .. } => self.forget(event),
            Note::EventDenied { event, .. } => self.forget(event),
            Note::EventHeld { .. }
            | Note::Replayed { .. }
            | Note::EvidenceRejected { .. }
            | Note::DraftFailed { .. }
            | Note::Refused { .. }
            | Note::PeerRefused { .. }
            | Note::PeerApproved { .. }
            | Note::Certified { .. }
            | Note::PartialMade { .. }
            | Note::Reorganised { .. }
            | Note::Deposited { .. }
            | Note::Dead { .. }
            | Note::ViewMoved { .. }
            | Note::PolicyChanged { .. }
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
            | Note::Cancelled { .. } => {}
        }
    }

    fn start(&mut self, event: EventKey, now: Instant) {
        if self.taken.len() < MAX_EVENTS {
            self.taken.entry(event).or_insert(now);
        }
    }

    fn reached(&self, phase: PaymentPhase, events: &[EventKey], now: Instant) {
        for took in self.times(events, now) {
            self.durations.with_label_values(&[phase]).observe(took.as_secs_f64());
        }
    }

    fn finish(&mut self, events: &[EventKey], now: Instant) {
        for took in self.times(events, now) {
            self.finalization.observe(took.as_secs_f64());
        }
        events.iter().for_each(|event| self.forget(event));
    }

    fn times(&self, events: &[EventKey], now: Instant) -> impl Iterator<Item = Duration> {
        events
            .iter()
            .filter_map(|event| self.taken.get(event))
            .map(move |taken| now.saturating_duration_since(*taken))
    }

    fn forget(&mut self, event: &EventKey) {
        self.taken.remove(event);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use igra_core::{SourceName, SubmitOutcome};
    use igra_group::Sompi;
    use igra_tx::ProposalId;

    const EVENT: EventKey = EventKey::from_bytes([1; 32]);
    const TRANSACTION: TransactionId = TransactionId::from_bytes([2; 32]);

    fn taken() -> Note {
        Note::EventTaken { event: EVENT, source: SourceName("desk".to_owned()), amount: Sompi(1), from: None }
    }

    #[test]
    fn the_phases_of_a_request_are_timed_from_its_arrival() {
        let mut phases = Phases::new(&Registry::new());
        let start = Instant::now();
        let after = |seconds| start + Duration::from_secs(seconds);

        phases.note(&taken(), start);
        let proposal = ProposalId::from_bytes([3; 32]);
        phases.note(&Note::Assembled { events: vec![EVENT], proposal, transaction: TRANSACTION }, after(2));
        phases
            .note(&Note::Submitted { transaction: TRANSACTION, outcome: SubmitOutcome::InMempool }, after(3));
        phases.note(&Note::Submitted { transaction: TRANSACTION, outcome: SubmitOutcome::Known }, after(4));
        phases.note(&Note::Final { events: vec![EVENT], transaction: TRANSACTION }, after(60));

        let sum = |phase: &str| phases.durations.with_label_values(&[phase]).get_sample_sum();
        assert_eq!((sum("assembled"), sum("submitted"), sum("final")), (2.0, 3.0, 60.0));
        assert_eq!((phases.submission.get_sample_sum(), phases.finalization.get_sample_sum()), (1.0, 60.0));
        assert!(phases.taken.is_empty() && phases.transactions.is_empty());
    }

    #[test]
    fn new_events_are_timed_while_many_wait_for_finality() {
        let (mut phases, now) = (Phases::new(&Registry::new()), Instant::now());
        for number in 0..2 * MAX_EVENTS as u64 {
            let id: [u8; 32] = number.to_be_bytes().repeat(4).try_into().unwrap();
            let (events, transaction) = (vec![EventKey::from_bytes(id)], TransactionId::from_bytes(id));
            phases.start(events[0], now);
            phases.note(
                &Note::Assembled {
                    events: events.clone(),
                    proposal: ProposalId::from_bytes(id),
                    transaction,
                },
                now,
            );
            phases.note(&Note::Accepted { events, transaction, daa_score: number }, now);
        }
        assert_eq!(
            phases.durations.with_label_values(&["accepted"]).get_sample_count(),
            2 * MAX_EVENTS as u64
        );
        assert_eq!((phases.taken.len(), phases.transactions.len()), (MAX_EVENTS / 2, 0));
    }

    #[test]
    fn the_buckets_distinguish_an_hour_from_two_minutes() {
        let registry = Registry::new();
        let mut phases = Phases::new(&registry);
        let start = Instant::now();
        phases.note(&taken(), start);
        phases.note(
            &Note::Settled { events: vec![EVENT], transaction: TRANSACTION },
            start + Duration::from_secs(110),
        );
        phases.note(
            &Note::Final { events: vec![EVENT], transaction: TRANSACTION },
            start + Duration::from_secs(3_590),
        );
        let text = prometheus::TextEncoder::new().encode_to_string(&registry.gather()).unwrap();
        for (phase, below, up_to) in [("settled", 60, 120), ("final", 1_800, 3_600)] {
            for (bucket, count) in [(below, 0), (up_to, 1)] {
                let line = format!(
                    "igra_event_phase_duration_seconds_bucket{{phase=\"{phase}\",le=\"{bucket}\"}} {count}"
                );
                assert!(text.contains(&line), "{line} is not in\n{text}");
            }
        }
    }

    #[test]
    fn a_request_that_arrived_before_this_start_is_not_timed() {
        let mut phases = Phases::new(&Registry::new());
        phases.note(&Note::Final { events: vec![EVENT], transaction: TRANSACTION }, Instant::now());
        assert_eq!(phases.finalization.get_sample_count(), 0);
    }
}
