//! Turns the facts of each step into audit entries.

use std::{
    borrow::Cow,
    collections::{BTreeMap, VecDeque},
};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;
use igra_tx::{EventKey, ProposalKind, TransactionId};

use super::{AuditEntry, AuditFact, AuditHash, AuditHead, PeerLog, Refusals};
use crate::{
    Alarm, Coordinator, DenialCode, Effect, Millis, Note, PolicyDigest, Row, Step, UnixSeconds, rules::Rules,
};

// Number of refused events that are remembered. So a client that repeats a refused request makes only one entry.
const REFUSED_KEPT: usize = 1_000;

/// The end of the log. It is recorded in addition to the entries: without it, nothing would show that the last ones are
/// lost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct AuditLog {
    pub head: AuditHead,
    /// The policy in the last policy entry.
    pub policy: Option<PolicyDigest>,
    /// The newest entry that others have shown since the start and that the log lacks. 0 if there is none. What the
    /// store says about it does not count, because somebody who changed the log may have changed that as well.
    pub lost: u64,
}

/// This member's audit log, and the ends of the others' logs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Audit {
    pub log: AuditLog,
    /// The newest entry that a power failure cannot remove, once the last step's writes are durable.
    pub durable: AuditHead,
    /// The entry that was last reported to the others.
    pub told: AuditHead,
    /// The earliest time for the next report.
    pub tell_at: Millis,
    pub peers: BTreeMap<MemberIndex, PeerLog>,
    /// When this process last raised an alarm about a member's log.
    pub alarmed: BTreeMap<MemberIndex, Millis>,
    refusals: Refusals,
    refused: VecDeque<(EventKey, DenialCode)>,
}

impl AuditLog {
    fn append(&mut self, utc: UnixSeconds, fact: AuditFact<'_>) -> Row {
        let AuditHead { number, hash: before } = self.head;
        let entry = AuditEntry { number: number + 1, before, utc, fact };
        let value = entry.encode();
        self.head = AuditHead { number: entry.number, hash: AuditHash::of(&value) };
        Row::audit_entry(entry.number, value)
    }
}

impl Audit {
    /// Continues the log of a store.
    pub(crate) fn restore(log: AuditLog, refusals: Refusals, peers: BTreeMap<MemberIndex, PeerLog>) -> Self {
        Self { log: AuditLog { lost: 0, ..log }, durable: log.head, refusals, peers, ..Self::default() }
    }

    /// Remembers a refusal at this signer's API. Returns whether it is not a repetition of a recent one.
    pub(crate) fn is_first_refusal(&mut self, event: EventKey, code: DenialCode) -> bool {
        let is_first = !self.refused.contains(&(event, code));
        if is_first {
            self.refused.truncate(REFUSED_KEPT - 1);
            self.refused.push_front((event, code));
        }
        is_first
    }
}

impl<R: Rules> Coordinator<R> {
    /// The newest entry of this signer's audit log.
    pub fn audit_head(&self) -> AuditHead {
        self.audit.log.head
    }

    /// The newest entry that a power failure cannot remove, once the last step's writes are durable.
    pub fn audit_on_disk(&self) -> AuditHead {
        self.audit.durable
    }

    /// Writes an entry for each fact of the step. It runs last, when all facts are known.
    pub(crate) fn audit(&mut self, step: &mut Step) {
        let (mut log, utc, mut rows) = (self.audit.log, self.now.utc, Vec::new());
        if log.policy != Some(self.policy_digest) {
            let (network, rules) = (self.group.network(), Cow::Borrowed(&self.policy));
            rows.push(log.append(utc, AuditFact::Policy { network, rules }));
            log.policy = Some(self.policy_digest);
        }
        let mut refusals = std::mem::take(&mut self.audit.refusals);
        let counted = refusals.begin_day(utc);
        let mut counts_changed = !counted.is_empty();
        let facts = step.effects.iter().filter_map(|effect| {
            let Effect::Note(note) = effect else { return None };
            self.fact(note)
        });
        let is_kept = |fact: &AuditFact<'_>| {
            let AuditFact::Refused { event, .. } = fact else { return true };
            counts_changed = true;
            refusals.count(&event.source)
        };
        let facts = facts.chain(step.alarms.iter().filter_map(fact_of_alarm)).filter(is_kept);
        rows.extend(counted.into_iter().chain(facts).map(|fact| log.append(utc, fact)));
        if counts_changed {
            step.writes.push(Row::refusals(&refusals));
        }
        self.audit.refusals = refusals;
        self.write_audit(log, rows, step);
    }

    /// Begins the audit log of a store that has none yet, with an entry for each open event.
    pub(crate) fn begin_audit(&mut self, step: &mut Step) {
        if self.audit.log.head != AuditHead::EMPTY {
            return;
        }
        let (mut log, utc) = (self.audit.log, self.now.utc);
        let accepted = self.unloaded.events.iter().filter_map(|event| self.unloaded_event(event));
        let accepted = accepted.map(|record| AuditFact::Taken {
            event: Cow::Owned(record.event),
            from: None,
            verdict: None,
        });
        let open = self.sessions.keys().filter_map(|event| self.taken(event, None)).chain(accepted);
        let rows = open.map(|fact| log.append(utc, fact)).collect();
        self.write_audit(log, rows, step);
    }

    fn write_audit(&mut self, log: AuditLog, rows: Vec<Row>, step: &mut Step) {
        if log != self.audit.log {
            step.writes.extend(rows);
            step.writes.push(Row::audit_log(&log));
            self.audit.log = log;
        }
        // A synced batch also makes all earlier writes durable.
        if step.writes.iter().any(|row| row.promise) {
            self.audit.durable = log.head;
        }
    }

    fn fact<'a>(&'a self, note: &'a Note) -> Option<AuditFact<'a>> {
        Some(match note {
            Note::EventTaken { event, from, .. } => self.taken(event, *from)?,
            Note::EventDenied { denial, refused, .. } => {
                let event = Cow::Borrowed(refused.as_deref()?);
                AuditFact::Refused { event, denial: Cow::Borrowed(denial) }
            }
            Note::Approved { kind, events, proposal, promise } => AuditFact::Approved {
                kind: *kind,
                events: events.into(),
                proposal: *proposal,
                promise: *promise,
                signed: self.signs_at_once(),
            },
            Note::PartialMade { proposal } => AuditFact::Signed { proposal: *proposal },
            Note::Assembled { events, proposal, transaction } => {
                AuditFact::Assembled { events: events.into(), proposal: *proposal, transaction: *transaction }
            }
            Note::Accepted { events, transaction, daa_score } => AuditFact::Accepted {
                events: events.into(),
                transaction: *transaction,
                daa_score: *daa_score,
            },
            Note::Reorganised { events, transaction } => {
                AuditFact::TakenBack { events: events.into(), transaction: *transaction }
            }
            Note::Final { events, transaction } => AuditFact::Final {
                kind: self.kind_of_end(events, transaction),
                events: events.into(),
                transaction: *transaction,
            },
            Note::Closed { event, denial } => {
                AuditFact::Closed { event: *event, denial: Cow::Borrowed(denial) }
            }
            Note::Deposited { transaction, amount } => {
                AuditFact::Deposited { transaction: *transaction, amount: *amount }
            }
            Note::Cancelled { event, by } => AuditFact::Cancelled { event: *event, by: by.into() },
            Note::Halted { halt } => AuditFact::Halted { halt: Cow::Borrowed(halt) },
            Note::Intervened(intervention) => {
                AuditFact::Intervened { intervention: Cow::Borrowed(intervention) }
            }
            Note::Quarantined { cause } => AuditFact::Quarantined { cause: *cause },
            Note::QuarantineLeft => AuditFact::QuarantineLeft,
            Note::PaymentsEnded => AuditFact::PaymentsEnded,
            Note::PredecessorMoved => AuditFact::PredecessorMoved,
            // `audit` writes the policy entry. It compares the present policy with the last one in the log, because the
            // policy may also change between two starts.
            Note::PolicyChanged { .. } => return None,
            // These verdicts may change again. The end of the event has its own entry.
            Note::EventHeld { .. } | Note::Expired { .. } => return None,
            // Messages of others, proposals, and steps between promises.
            Note::EvidenceRejected { .. }
            | Note::Replayed { .. }
            | Note::Proposed { .. }
            | Note::DraftFailed { .. }
            | Note::Refused { .. }
            | Note::PeerRefused { .. }
            | Note::PeerApproved { .. }
            | Note::Certified { .. }
            | Note::Submitted { .. }
            | Note::Settled { .. }
            | Note::Dead { .. }
            | Note::ViewMoved { .. }
            | Note::TagDrawn { .. }
            | Note::GapClosed { .. } => return None,
        })
    }

    /// A step that takes an event does not end it, so the session still exists.
    fn taken(&self, event: &EventKey, from: Option<MemberIndex>) -> Option<AuditFact<'_>> {
        let session = self.sessions.get(event)?;
        let verdict = self.verdict_on(event);
        Some(AuditFact::Taken { event: Cow::Borrowed(&session.event), from, verdict })
    }

    fn kind_of_end(&self, events: &[EventKey], transaction: &TransactionId) -> Option<ProposalKind> {
        match events.first() {
            Some(event) => self.tombstone(event).map(|tombstone| tombstone.kind),
            None => self.accepted(transaction)?.link.as_ref().map(|link| link.kind),
        }
    }
}

fn fact_of_alarm<'a>(alarm: &Alarm) -> Option<AuditFact<'a>> {
    match alarm {
        Alarm::LogCut { member, had, has } => {
            Some(AuditFact::LogCut { member: *member, had: *had, has: *has })
        }
        Alarm::OwnLogCut { had, has } => Some(AuditFact::OwnLogCut { had: *had, has: *has }),
        // The proofs are kept elsewhere, and a dishonest member could cause entries without end.
        Alarm::Equivocation { .. } => None,
        // It is about what this member knows, not about money.
        Alarm::KeyDateTooLate { .. } => None,
        // The halt or the quarantine that follows has an entry.
        Alarm::OwnPromiseUnknown { .. }
        | Alarm::OwnEpochUnknown { .. }
        | Alarm::OwnPartialBad { .. }
        | Alarm::SignFailed { .. }
        | Alarm::CombineFailed { .. }
        | Alarm::PaidTwice { .. } => None,
    }
}
