//! Leaves the records of accepted events on disk when a signer starts. A group may have more of them than fit into
//! memory; see `flows/events/unloading.rs`.

use std::collections::BTreeMap;

use igra_tx::{EventKey, Proposal, TransactionId};

use super::{
    chain::events_of,
    event::EventRecord,
    journal::Journal,
    open::Records,
    promise::{ApprovalRecord, OutboxRecord, spends_any},
    reading::Stored,
    row::{Family, RecordError},
    single::read_row,
};
use crate::messages::KnownProposal;

impl Records {
    /// Finds the accepted transactions whose events stay on disk: nobody objects to these events, and no other accepted
    /// transaction names them.
    pub(crate) fn find_accepted(&mut self) {
        let mut names: BTreeMap<EventKey, usize> = BTreeMap::new();
        for event in self.chain.values().flat_map(events_of) {
            *names.entry(event).or_default() += 1;
        }
        let is_plain =
            |event: &EventKey| names.get(event) == Some(&1) && !self.objections.contains_key(event);
        let open = self.chain.iter().filter(|(_, record)| !record.is_final);
        let named = open.map(|(id, record)| (*id, events_of(record)));
        let plain = named.filter(|(_, events)| events.iter().all(is_plain));
        self.accepted.with =
            plain.flat_map(|(id, events)| events.into_iter().map(move |event| (event, id))).collect();
    }

    /// The transaction with whose events a proposal stays on disk. It names all events of the proposal, and spends one
    /// of its coins.
    fn accepted_instead_of(&self, proposal: &Proposal) -> Option<TransactionId> {
        let id = self.accepted.with.get(proposal.events.first()?)?;
        let is_covered = proposal.events.iter().all(|event| self.accepted.with.get(event) == Some(id));
        (is_covered && spends_any(proposal, &self.chain.get(id)?.spends)).then_some(*id)
    }

    pub(crate) fn take_event(&mut self, key: &[u8], value: &[u8]) -> Result<(), RecordError> {
        let record: EventRecord = Stored { family: Family::Event, key, value }.read()?;
        let event = record.event.payment.event;
        let Some(id) = self.accepted.with.get(&event).copied().filter(|_| event.as_bytes() == key) else {
            return self.take(Family::Event, key, value);
        };
        let unloaded = self.accepted.transactions.entry(id).or_default();
        unloaded.first_seen = unloaded.first_seen.min(record.seen);
        self.accepted.events.insert(event);
        Ok(())
    }

    pub(crate) fn take_approval(
        &mut self,
        journal: &dyn Journal,
        key: &[u8],
        value: &[u8],
    ) -> Result<(), RecordError> {
        let approval: ApprovalRecord = Stored { family: Family::Approval, key, value }.read()?;
        let body = match approval.events.first() {
            Some(event) if self.accepted.with.contains_key(event) => {
                read_row::<Proposal>(journal, Family::Proposal, approval.proposal.as_bytes())?
            }
            Some(_) | None => None,
        };
        let in_place = |body: &Proposal| {
            approval.promise.to_be_bytes() == key
                && body.id() == approval.proposal
                && body.events == approval.events
        };
        let accepted = body.filter(in_place).and_then(|body| Some((self.accepted_instead_of(&body)?, body)));
        let Some((id, body)) = accepted else { return self.take(Family::Approval, key, value) };
        let unloaded = self.accepted.transactions.entry(id).or_default();
        unloaded.promises.push(approval.promise);
        if body.transaction_id() == id {
            let partials = journal.get(Family::Partial, approval.proposal.as_bytes()).is_some().into();
            let proposal = approval.proposal;
            unloaded.proposal = Some(KnownProposal { proposal, body: true, approvals: 1, partials });
        }
        Ok(())
    }

    pub(crate) fn take_signed(&mut self, key: &[u8], value: &[u8]) -> Result<(), RecordError> {
        let record: OutboxRecord = Stored { family: Family::Outbox, key, value }.read()?;
        let (signed, body) = (record.transaction.id(), &record.transaction.proposal);
        let in_place = signed.as_bytes() == key && body.id() == record.proposal;
        let Some(id) = self.accepted_instead_of(body).filter(|_| in_place) else {
            return self.take(Family::Outbox, key, value);
        };
        let unloaded = self.accepted.transactions.entry(id).or_default();
        if signed != id {
            unloaded.signed.push(signed);
        } else {
            let proposal = record.proposal;
            let known = KnownProposal { proposal, body: true, approvals: 0, partials: 0 };
            unloaded.proposal.get_or_insert(known);
        }
        Ok(())
    }
}
