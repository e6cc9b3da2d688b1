//! Read-only queries and decisions that need several parts of the state. [`Facts`] holds only shared references.

pub(crate) mod audit;
pub(crate) mod chain;
pub(crate) mod events;
pub(crate) mod marks;
pub(crate) mod memory;
pub(crate) mod peers;
pub(crate) mod predecessor;
pub(crate) mod proposing;
pub(crate) mod recovery;
pub(crate) mod stops;
pub(crate) mod submission;
pub(crate) mod tracked;

use std::borrow::Cow;

use crate::{
    parts::{
        audit::Audit,
        chain::Chain,
        events::{Events, Stage},
        gaps::Gaps,
        marks::Marks,
        outbox::Outbox,
        peers::Peers,
        policy::PolicyInForce,
        proposals::Proposals,
        readiness::Readiness,
        rulings::Rulings,
        signing_records::SigningRecords,
        turns::Turns,
    },
    prelude::*,
};

pub(crate) struct Facts<'a, R> {
    pub setup: &'a Setup<R>,
    pub out: &'a Out,
    pub archive: &'a Archive,
    pub events: &'a Events,
    pub policy: &'a PolicyInForce,
    pub rulings: &'a Rulings,
    pub chain: &'a Chain,
    pub gaps: &'a Gaps,
    pub proposals: &'a Proposals,
    pub signing_records: &'a SigningRecords,
    pub marks: &'a Marks,
    pub outbox: &'a Outbox,
    pub peers: &'a Peers,
    pub readiness: &'a Readiness,
    pub turns: &'a Turns,
    pub audit: &'a Audit,
}

impl<'a, R: Rules> Facts<'a, R> {
    pub(crate) fn stage(&self, event: &EventKey) -> Stage<'a> {
        let unloaded = || self.is_unloaded(event).then_some(Stage::Unloaded);
        let ended = || self.archive.tombstone(event).map(Stage::Ended);
        let closed = || self.archive.closed(event).map(Stage::Closed);
        let open = self.events.sessions.get(event).map(Stage::Open);
        open.or_else(unloaded).or_else(ended).or_else(closed).unwrap_or(Stage::Unknown)
    }

    /// Whether a final transaction has paid or voided the request. An open request needs no database lookup.
    pub(crate) fn has_ended(&self, event: &EventKey) -> bool {
        !self.events.sessions.contains_key(event) && self.archive.has_ended(event)
    }

    /// An accepted transaction, from memory or from the database.
    pub(crate) fn accepted(&self, id: &TransactionId) -> Option<Cow<'a, ChainRecord>> {
        let known = self.chain.accepted.get(id).map(Cow::Borrowed);
        known.or_else(|| self.archive.get(Family::Chain, &accepted_key(id)).map(Cow::Owned))
    }
}
