//! Estimates the memory that open events and transactions need until they are final.

use crate::{facts::Facts, parts::proposals::round::INTERNAL, prelude::*};

// How much memory events need at most, in bytes: one with its evidence and its proposals, and the key of an accepted one.
// The tests in `tests/unloading.rs` measure these sizes and the next ones.
const LOADED: usize = 10 << 10;
const ACCEPTED: usize = 64;
// Until it is final: any transaction, each of its inputs, and the summary of one that the group made.
const TRANSACTION: usize = 704;
const INPUT: usize = 256;
const OWN: usize = 640;
// A deposit with one input, kept as the parent of an approved proposal. `OWN` covers a parent that the group made.
const PARENT: usize = 512;
// A proposal that names no event stays loaded until it is final: each of its inputs, and each member's signature of one.
const LOADED_INPUT: usize = 768;
const SIGNATURE: usize = 256;
// One of at most 65 536 counters of unloaded events.
const BUCKET: usize = 24;

/// However short memory is, sweeps and migrations may take one part in so many of it. The requests that fill the rest may
/// be waiting for them.
const RESERVED_SHARE: usize = 10;

impl<R: Rules> Facts<'_, R> {
    /// An upper bound, in bytes.
    pub(crate) fn memory(&self) -> usize {
        let events = self.events.sessions.len() * LOADED
            + self.chain.linked.len() * ACCEPTED
            + self.events.unloaded.buckets.len() * BUCKET;
        // The predecessor's payments have summaries too, and are only in `open_signed`.
        let summaries = self.chain.view.own.len().max(self.chain.open_signed.len());
        let transactions =
            self.chain.accepted.len() * TRANSACTION + self.chain.spent.len() * INPUT + summaries * OWN;
        let internal = self.proposals.internal.known.len() * LOADED
            + self.memory_of_inputs(self.proposals.internal_inputs);
        let kept = &self.promises.parents;
        let further_inputs = kept.by_outpoint.len().saturating_sub(kept.by_id.len());
        let parents = kept.deposits.len() * PARENT + further_inputs * INPUT;
        events + transactions + internal + parents + self.policy.volumes.memory(self.events.unloaded.count)
    }

    /// Whether the next sweep or migration waits until earlier ones are final. Only accepted ones count, because the others
    /// may never free their memory. Consolidations do not count, so that they cannot delay the start of an urgent move.
    pub(crate) fn lacks_memory_to_move_coins(&self) -> bool {
        if !self.turns.is_memory_short {
            return false;
        }
        let is_open = |id| self.chain.accepted.get(&id).is_some_and(|it| !it.is_final && !it.unseen);
        let accepted = self.listed(&INTERNAL).filter(|tracked| tracked.transaction.is_some_and(is_open));
        let moving = accepted.filter(|tracked| !tracked.is(ProposalKind::Consolidate));
        let inputs = moving.filter_map(|tracked| tracked.body()).map(|body| body.inputs.len()).sum();
        self.memory_of_inputs(inputs) > self.memory() / RESERVED_SHARE
    }

    fn memory_of_inputs(&self, internal_inputs: usize) -> usize {
        internal_inputs * (LOADED_INPUT + self.setup.members() * SIGNATURE)
    }
}
