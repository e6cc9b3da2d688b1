//! Hands closed events on to signers that begin with an empty store. Otherwise a cancelled request would be new there.
//!
//! The receiver takes them as objections and not as ended events, because no transaction paid or voided them.

use std::{collections::BTreeMap, ops::Bound};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Digest, tagged_hash};
use igra_tx::{EventKey, PayloadHash};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Coordinator, Denial, DenialCode, Ignored, Intervention, InterventionKind, Row, Step, UnixSeconds,
    closed::Closed,
    rules::Rules,
    void::{Cancelled, Objection},
};

const PAGE_TAG: &str = "igra.dev 2026 history page v1";

/// An event that was cancelled, or closed before anybody approved it.
#[derive(
    Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase")]
pub struct ClosedEvent {
    /// The event.
    pub event: EventKey,
    /// The hash of the payment that it asked for.
    pub payload: PayloadHash,
    /// When it was first seen. Its deadline may count from then.
    pub first_seen: UnixSeconds,
    /// The cancellation, if an administrator cancelled it.
    pub cancelled: Option<Cancelled>,
}

impl<R: Rules> Coordinator<R> {
    /// Closed and cancelled events in the order of their keys, after the given one.
    pub fn closed_events(&self, after: Option<EventKey>, limit: usize) -> Vec<ClosedEvent> {
        let range = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        let cancelled = self.sessions.range(range).filter_map(|(event, session)| {
            let (payload, first_seen) = (session.event.payment.payload, session.seen);
            let cancelled = Some(session.objection.cancelled.clone()?);
            Some((*event, ClosedEvent { event: *event, payload, first_seen, cancelled }))
        });
        let mut events: BTreeMap<EventKey, ClosedEvent> = cancelled.take(limit).collect();
        for (event, note) in self.closed_after(after, limit) {
            let Closed { payload, seen: first_seen, objection, .. } = note;
            let closed = ClosedEvent { event, payload, first_seen, cancelled: objection.cancelled };
            events.entry(event).or_insert(closed);
        }
        events.into_values().take(limit).collect()
    }

    /// Takes over events that another signer closed. They can only prevent payments, so they are accepted at any time.
    pub(crate) fn on_closed_elsewhere(
        &mut self,
        closed: Vec<ClosedEvent>,
        reason: String,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        self.note_page(InterventionKind::ClosedElsewhere, &closed, reason, step);
        for ClosedEvent { event, payload, first_seen, cancelled } in closed {
            if self.has_ended(&event) {
                continue;
            }
            if cancelled.is_some() {
                self.reload_event(&event, step);
            }
            if self.knows(&event) {
                self.set_cancelled(&event, cancelled, step);
                continue;
            }
            let note = match self.closed(&event) {
                Some(note) => Closed {
                    seen: note.seen.min(first_seen),
                    objection: Objection {
                        cancelled: note.objection.cancelled.or(cancelled),
                        ..note.objection
                    },
                    ..note
                },
                None => self.closed_now(payload, first_seen, cancelled),
            };
            // The administrator gets a confirmation, so this row must be durable.
            self.write(Row { promise: true, ..Row::closed(&event, &note) }, step);
        }
        Ok(())
    }

    /// Records that an administrator gave a page of events that must not be paid. A list may have thousands of pages.
    /// Each has an entry in the audit log, and the interventions keep only the last one.
    pub(crate) fn note_page<T: BorshSerialize>(
        &mut self,
        kind: InterventionKind,
        page: &[T],
        reason: String,
        step: &mut Step,
    ) {
        if page.is_empty() {
            return;
        }
        let hash = Digest(tagged_hash(PAGE_TAG, &borsh::to_vec(page).expect("a vector takes all bytes")));
        let goes_on = |last: &Intervention| last.kind == kind && last.reason == reason;
        if self.interventions.last().is_some_and(goes_on) {
            self.interventions.pop();
        }
        self.intervene(kind, format!("a page of {} events with hash {hash}", page.len()), reason, step);
    }

    pub(crate) fn closed_now(
        &self,
        payload: PayloadHash,
        seen: UnixSeconds,
        cancelled: Option<Cancelled>,
    ) -> Closed {
        let objection = Objection { cancelled, ..Objection::default() };
        // This denial is only for people. If the request comes again, the note's time is its deadline.
        let closed =
            || Denial::new(DenialCode::DeadlinePassed, "deadline", "closed by another signer", seen.0);
        let denial = objection.denial().unwrap_or_else(closed);
        Closed { payload, seen, since: self.now.utc, denial, objection, event: None }
    }
}
