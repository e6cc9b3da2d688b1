//! Maps a step's notes and alarms to entries of the audit log.

use std::borrow::Cow;

use super::Facts;
use crate::prelude::*;

impl<R: Rules> Facts<'_, R> {
    pub(crate) fn audit_fact<'a>(&'a self, note: &'a Note) -> Option<AuditFact<'a>> {
        Some(match note {
            Note::EventTaken { event, from, .. } => self.audit_fact_of_intake(event, *from)?,
            Note::EventDenied { denial, refused, .. } => {
                let event = Cow::Borrowed(refused.as_deref()?);
                AuditFact::Refused { event, denial: Cow::Borrowed(denial) }
            }
            Note::Approved { kind, events, proposal, promise } => AuditFact::Approved {
                kind: *kind,
                events: events.into(),
                proposal: *proposal,
                promise: *promise,
                signed: self.setup.signs_at_once(),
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
            Note::PolicySigned(signature) => AuditFact::PolicySigned { signature: Cow::Borrowed(signature) },
            Note::BaselineMoved(signature) => AuditFact::BaselineMoved { hash: signature.hash },
            Note::Ruled { by, hash, ruling } => {
                AuditFact::Ruled { by: by.into(), hash: *hash, ruling: Cow::Borrowed(ruling) }
            }
            Note::PaymentsEnded => AuditFact::PaymentsEnded,
            Note::PredecessorMoved => AuditFact::PredecessorMoved,
            // `write_audit` writes the policy entry. It compares the present policy with the last one in the log,
            // because the policy may also change between two starts.
            Note::PolicyChanged { .. } => return None,
            // A hold or an expiry may be reversed. The request's final outcome has its own entry.
            Note::EventHeld { .. } | Note::Expired { .. } => return None,
            // Peers' messages, proposals, and intermediate steps that create no signing record.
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

    /// The entry for a newly stored request. No step both stores and ends a request, so it is still in memory.
    pub(crate) fn audit_fact_of_intake(
        &self,
        event: &EventKey,
        from: Option<MemberIndex>,
    ) -> Option<AuditFact<'_>> {
        let session = self.events.sessions.get(event)?;
        let verdict = self.verdict_on(event);
        Some(AuditFact::Taken { event: Cow::Borrowed(&session.event), from, verdict })
    }

    fn kind_of_end(&self, events: &[EventKey], transaction: &TransactionId) -> Option<ProposalKind> {
        match events.first() {
            Some(event) => self.archive.tombstone(event).map(|tombstone| tombstone.kind),
            None => self.accepted(transaction)?.link.as_ref().map(|link| link.kind),
        }
    }
}

pub(crate) fn audit_fact_of_alarm<'a>(alarm: &Alarm) -> Option<AuditFact<'a>> {
    match alarm {
        Alarm::LogCut { member, had, has } => {
            Some(AuditFact::LogCut { member: *member, had: *had, has: *has })
        }
        Alarm::OwnLogCut { had, has } => Some(AuditFact::OwnLogCut { had: *had, has: *has }),
        // The proofs are stored elsewhere, and a dishonest member could cause an unlimited number of entries.
        Alarm::Equivocation { .. } => None,
        // The halt or the quarantine that follows has an entry.
        Alarm::OwnPromiseUnknown { .. }
        | Alarm::OwnEpochUnknown { .. }
        | Alarm::OwnPartialBad { .. }
        | Alarm::SignFailed { .. }
        | Alarm::CombineFailed { .. }
        | Alarm::PaidTwice { .. } => None,
    }
}
