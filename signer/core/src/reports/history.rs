//! Exports the group's payment history for other signers, and reports whether it is complete.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{coordinator::Coordinator, prelude::*};

/// Why a signer's payment history is incomplete.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Incomplete {
    /// The signer's Kaspa node did not show part of the chain, and no other member has reported yet which requests were
    /// paid or voided in that part.
    Gap,
    /// An administrator released the signer from quarantine, or from waiting for a predecessor, before its payment
    /// history was complete.
    Released,
    /// The signer's database was new, and its Kaspa node showed no UTXOs and only part of the chain, so the signer
    /// assumed that the group was new.
    Assumed,
    /// The signer is still waiting for the funds of the group's predecessor, or has not seen them move.
    Waits,
    /// Other members report that the group made payments before the date of this member's key.
    KeyDate,
}

/// The state of a signer's payment history.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct HistoryView {
    /// Whether the Kaspa node has shown enough of the chain to determine which payments this member lacks.
    pub decided: bool,
    /// The DAA score up to which this member lacks payments of the group or its predecessor. An imported payment
    /// history must reach that score.
    pub lacks_through: Option<u64>,
    /// Why the payment history is incomplete.
    pub incomplete: Option<Incomplete>,
    /// Whether this member has stopped paying because of a move: it approved a transaction to the successor that can
    /// become final, or saw the chain accept one.
    pub moved: bool,
    /// Whether the chain has accepted a transaction that moves funds to the successor. Until then, the move can be
    /// called off.
    #[serde(default)]
    pub migrated: bool,
}

impl<R: Rules> Coordinator<R> {
    /// Whether this member has stopped paying, because a transaction to the successor is accepted or can become final.
    pub fn has_moved(&self) -> bool {
        self.readiness.has_moved()
    }

    pub(crate) fn history_view(&self) -> HistoryView {
        HistoryView {
            decided: self.chain.is_read() && self.readiness.first_start != FirstStart::Undecided,
            lacks_through: self.facts().missing_through().max(self.facts().predecessor_missing_through()),
            incomplete: self.knows_ended_through().err(),
            moved: self.has_moved(),
            migrated: self.readiness.past.moved,
        }
    }

    /// One page of the requests that this group has paid or voided, by event key, for the successor.
    pub fn ended_events(&self, after: Option<EventKey>, limit: usize) -> Vec<EndedEvent> {
        self.with_unsure(&self.archive.tombstones_after(after, limit), after, limit)
    }

    /// Like [`Self::past_events`] and [`Self::closed_events`], but of the stored requests only those in `changed`.
    pub fn changed_events(
        &self,
        changed: &BTreeSet<EventKey>,
        after: Option<EventKey>,
        limit: usize,
    ) -> (Vec<PastEvent>, Vec<ClosedEvent>) {
        let changed = || changed.range(keys_after(after));
        let ended = changed().filter_map(|event| Some((*event, self.archive.tombstone(event)?)));
        let closed = changed().filter_map(|event| Some((*event, self.archive.closed(event)?)));
        let ended = self.with_unsure(&Vec::from_iter(ended.take(limit)), after, limit);
        (self.with_payments(ended), self.with_ruled_out(closed.take(limit).collect(), after, limit))
    }

    /// Until this is true, the stops of any void request may change without a new row.
    pub fn has_read_all_stops(&self) -> bool {
        !self.audit.has_unread_stops()
    }

    /// Adds the requests whose outcome is uncertain to a page of tombstones.
    fn with_unsure(
        &self,
        sure: &[(EventKey, Tombstone)],
        after: Option<EventKey>,
        limit: usize,
    ) -> Vec<EndedEvent> {
        let page_end = sure.last().filter(|_| sure.len() == limit).map(|(event, _)| *event);
        // The successor must not pay a request whose outcome is uncertain either. Some of these requests are only on
        // disk.
        let unseen: BTreeSet<EventKey> = self.chain.unseen_events().collect();
        let loaded = self.events.sessions.range(keys_after(after)).map(|(event, _)| *event);
        let is_in_page = |event: &EventKey| page_end.is_none_or(|end| *event < end);
        let in_doubt =
            |event: EventKey| Some((event, self.facts().payment_not_ruled_out(&event)?.transaction));
        let signed = loaded.take_while(is_in_page).filter_map(in_doubt).take(limit);
        let accepted = unseen.range(keys_after(after)).copied().take_while(is_in_page).filter_map(in_doubt);
        let hidden = signed.chain(accepted.take(limit));
        let disputed = self.events.disputed.range(keys_after(after)).map(|(event, by)| (*event, *by));
        let unsure = hidden.chain(disputed.take(limit)).map(|(event, transaction)| EndedEvent {
            event,
            transaction,
            kind: ProposalKind::Void,
            daa_score: 0,
        });
        let all = unsure.chain(sure.iter().map(|(event, stone)| EndedEvent::of(*event, stone)));
        let by_key: BTreeMap<EventKey, EndedEvent> = all.map(|ended| (ended.event, ended)).collect();
        by_key.into_values().take(limit).collect()
    }

    /// The same as [`Self::ended_events`], with the amounts, the recipients and the stops that this signer knows.
    pub fn past_events(&self, after: Option<EventKey>, limit: usize) -> Vec<PastEvent> {
        self.with_payments(self.ended_events(after, limit))
    }

    fn with_payments(&self, ended: Vec<EndedEvent>) -> Vec<PastEvent> {
        let with_payment = |ended: EndedEvent| {
            let tombstone = self.archive.tombstone(&ended.event).filter(|it| it.kind == ProposalKind::Pay);
            let payment = tombstone.and_then(|tombstone| tombstone.payment);
            let recipient =
                payment.as_ref().and_then(|it| it.recipient.to_address(self.setup.group.network()));
            let stops =
                (ended.kind == ProposalKind::Void).then(|| self.facts().stops_of(&ended.event)).flatten();
            PastEvent { ended, recipient, amount_sompi: payment.map(|it| it.amount.0.to_string()), stops }
        };
        ended.into_iter().map(with_payment).collect()
    }

    /// The DAA score up to which this signer knows every paid or voided request.
    ///
    /// # Errors
    /// The reason why the payment history is incomplete.
    pub fn knows_ended_through(&self) -> Result<u64, Incomplete> {
        match self.gaps.list.state() {
            GapState::Open => Err(Incomplete::Gap),
            GapState::ClosedByAdmin => Err(Incomplete::Released),
            GapState::Filled if self.facts().awaits_predecessor() => Err(Incomplete::Waits),
            GapState::Filled if self.readiness.released_through().is_some() => Err(Incomplete::Released),
            GapState::Filled => match self.readiness.first_start {
                FirstStart::Assumed { .. } => Err(Incomplete::Assumed),
                FirstStart::Undecided | FirstStart::Decided => Ok(self.facts().final_point()),
            },
        }
    }

    /// One page of the closed, cancelled and expired requests, in the order of their event keys. If a request
    /// duplicates one that another source sent under the same id, its cancel is omitted. Otherwise a signer that
    /// imports the page would void the duplicate.
    pub fn closed_events(&self, after: Option<EventKey>, limit: usize) -> Vec<ClosedEvent> {
        self.with_ruled_out(self.archive.closed_after(after, limit), after, limit)
    }

    fn with_ruled_out(
        &self,
        closed: Vec<(EventKey, Closed)>,
        after: Option<EventKey>,
        limit: usize,
    ) -> Vec<ClosedEvent> {
        // Cancelled and expired requests stay open while they wait for their void, which can take a week.
        let ruled_out = self.events.sessions.range(keys_after(after)).filter_map(|(event, session)| {
            let (payload, first_seen) = (session.event.payment.payload, session.seen);
            let cancelled = session.objection.cancelled.clone();
            let has_expired =
                || self.facts().is_overdue(event) || self.facts().state_of(event) == SessionState::Expired;
            (cancelled.is_some() || has_expired()).then(|| {
                let cancelled =
                    cancelled.filter(|_| self.facts().duplicate_of_other_source(&session.event).is_none());
                (*event, ClosedEvent { event: *event, payload, first_seen, cancelled })
            })
        });
        let mut events: BTreeMap<EventKey, ClosedEvent> = ruled_out.take(limit).collect();
        for (event, note) in closed {
            let Closed { payload, seen: first_seen, objection, denial, .. } = note;
            let cancelled = objection.cancelled.filter(|_| denial.code != DenialCode::IdOfOtherSource);
            events.entry(event).or_insert(ClosedEvent { event, payload, first_seen, cancelled });
        }
        events.into_values().take(limit).collect()
    }

    /// Whether a request that is unknown or closed here may nevertheless have been paid or approved, or paid by the
    /// successor after a move. Even if this is false, other members may know of approvals that this member has not
    /// received.
    pub fn may_have_missed(&self, event: &EventKey) -> bool {
        let lacks_chain = !self.chain.synced || self.readiness.first_start == FirstStart::Undecided;
        let lacks_past = self.readiness.quarantine.is_some() || self.knows_ended_through().is_err();
        let has_signs = self.events.doubt(event).is_some() || self.facts().maybe_paid(event).is_some();
        lacks_chain || lacks_past || self.has_moved() || has_signs || self.facts().may_still_end(event)
    }
}
