//! Follows the group's transactions on the chain of this member's Kaspa node: accepted, settled, final, or removed by a
//! reorganisation. Messages of peers play no part here.

use igra_tx::{Output, payload};

use crate::{coordinator::Coordinator, prelude::*};

// For how many final depths a transaction stays in memory if it carries a sweep tag or came after one that does. The
// sweep checks need these transactions, and peers notice a member in quarantine long before this time is over.
const KEPT_DEPTHS: u64 = 4;
pub(crate) const MAX_FINAL: usize = 128;

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_chain(&mut self, update: ChainUpdate) {
        self.note_gap(&update);
        self.chain.begin_update(&update);
        // Remove descendants first, because they determine whether their parent must be stored for resubmission.
        let (removed, lost) = self.chain.removed_by(&update, &mut self.out);
        removed.into_iter().rev().for_each(|transaction| self.revert(transaction));
        self.mark_unseen(lost);
        self.chain.set_tip(update.virtual_daa);
        update.added.into_iter().for_each(|block| self.accept_block(block));
        self.chain.follow(update.cursor, update.cursor_daa, &mut self.out);
        let demand = self.facts().demand();
        self.turns.peak.note(demand, update.virtual_daa, self.setup.group.depths().coin);
        self.settle();
        self.finalise();
        self.forget_ended_internals();
        self.policy.forget_uncounted(self.chain.highest_daa(), self.setup.now.utc, &self.archive);
        self.update_is_migrating();
        self.forget_old_transactions();
        self.decide_first_start();
        self.refresh_tags();
        self.leave_quarantine_due();
        self.end_predecessor_wait_due();
        self.turns.note_block();
    }

    pub(crate) fn on_wallet(&mut self, update: WalletUpdate) {
        self.chain.update_wallet(&self.setup.group, update);
        self.chain.note_missing(&self.facts().unspent_inputs());
        self.resolve_unseen();
        self.turns.try_coins_again();
        self.turns.recheck_awaiting_change();
        self.outbox.note_fee_rate(self.chain.view.fee_rate, self.setup.now.monotonic);
        self.proposals.keep_refusals_of(&self.chain.view.coins);
        self.turns.note_block();
        self.decide_first_start();
        self.leave_quarantine_due();
        self.end_predecessor_wait_due();
    }

    pub(crate) fn on_node_down(&mut self) {
        self.chain.lose_node();
        self.turns.recheck_all();
    }

    pub(crate) fn revert(&mut self, transaction: TransactionId) {
        self.reload_transaction(&transaction);
        let body = self.facts().accepted_body(&transaction);
        let Some(record) = self.chain.remove(&transaction) else { return };
        let record = ChainRecord { body, ..record };
        self.out.write(self.archive.keep(Row::reorganised(&transaction)));
        self.out.write(Row::not_live(Family::Chain, &accepted_key(&transaction)));
        if record.unseen {
            self.out.write(Row::forget_unseen(&transaction));
        }
        self.keep_dropped(transaction, &record);
        let events = events_of(&record);
        events.iter().for_each(|event| self.events.wait_again(*event));
        // Submit the same transaction again: it is signed, and any other signed one for its requests conflicts with it.
        self.outbox.begin_again(&transaction, self.setup.now.monotonic);
        let named = events.iter().filter_map(|event| self.proposals.by_event.get(event)).flatten();
        let signed = named.filter_map(|id| self.proposals.by_id.get(id)?.assembled);
        signed.chain([transaction]).for_each(|id| self.outbox.schedule(&id));
        // A request may have ended by another transaction, which counts against the spending limits instead.
        let open: Vec<EventKey> =
            events.iter().filter(|event| !self.archive.has_ended(event)).copied().collect();
        self.policy.take_back_spent(&open, record.daa_score, &mut self.archive, &mut self.out);
        for event in &events {
            self.free(*event);
        }
        if accepted_note(transaction, &record).is_some() {
            self.out.note(Note::Reorganised { events, transaction });
        }
    }

    fn accept_block(&mut self, block: AcceptedBlock) {
        for transaction in block.transactions {
            if self.facts().accepted(&transaction.id).is_some_and(|known| known.is_final) {
                continue;
            }
            self.look_for_own_signature(&transaction);
            if self.chain.confirm(&transaction.id) {
                continue;
            }
            let counts = transaction.by_group || transaction.by_predecessor;
            let link = payload::read(&transaction.payload).filter(|_| counts);
            let record = ChainRecord {
                block: block.block,
                daa_score: block.daa_score,
                spends: transaction.spends,
                pays: transaction.pays,
                link,
                by_group: transaction.by_group,
                is_final: false,
                body: transaction.body,
                by_predecessor: transaction.by_predecessor,
                unseen: false,
            };
            self.accept(transaction.id, record, &transaction.outputs);
        }
    }

    pub(crate) fn accept(&mut self, transaction: TransactionId, record: ChainRecord, outputs: &[Output]) {
        let (events, kind) = (events_of(&record), record.link.as_ref().map(|link| link.kind));
        self.revert_unseen(transaction, &record.spends);
        self.reload(&transaction);
        for event in &events {
            self.reload_event(event);
        }
        match record.unseen {
            true => self.out.write(Row::unseen(&transaction, &record)),
            false => self.out.write_all(self.archive.keep_live(Row::accepted(&transaction, &record))),
        }
        accepted_note(transaction, &record).into_iter().for_each(|note| self.out.note(note));
        self.look_for_marks(transaction, &record);
        let is_strange = !record.by_group && record.pays.is_empty();
        let (by_group, daa_score) = (record.by_group, record.daa_score);
        // The Kaspa node may report a block again without removing it first. The new record replaces the old one.
        self.chain.remove(&transaction);
        self.chain.insert(transaction, record);
        // After a deep reorganisation, the transaction must reach depth `settled` again.
        self.chain.set_settled_below(self.chain.settled_below.min(daa_score), &mut self.out);
        self.events.unloaded.plan(daa_score, transaction);
        self.signing_records.parents.note_back(&transaction);
        for event in &events {
            self.events.stop_waiting(event);
            self.turns.forget(*event);
        }
        if kind == Some(ProposalKind::Pay) {
            self.spend(&events, outputs, daa_score);
        }
        // A migration of the predecessor does not end this group's payments.
        match kind.filter(|_| by_group) {
            Some(ProposalKind::Migrate) => self.readiness.end_payments(&mut self.out),
            Some(ProposalKind::Sweep | ProposalKind::Consolidate) => {}
            // A foreign transaction that only spends a watched UTXO is no progress for the group.
            None if is_strange => {}
            Some(ProposalKind::Pay | ProposalKind::Void) | None => self.turns.views.progress(),
        }
    }

    pub(crate) fn settle(&mut self) {
        let mut below = self.chain.settled_below;
        while let Some(id) = self.chain.next_settled(self.setup.group.depths().settled) {
            let record = self.chain.accepted.get(&id).filter(|record| concerns_group(record));
            if let Some(record) = record {
                below = below.max(record.daa_score.saturating_add(1));
                self.out.note(Note::Settled { events: events_of(record), transaction: id });
            }
        }
        self.chain.set_settled_below(below, &mut self.out);
    }

    /// Finalises the transactions that have reached final depth, at most `MAX_FINAL` per step to bound its memory.
    pub(crate) fn finalise(&mut self) {
        for _ in 0..MAX_FINAL {
            let Some(id) = self.chain.next_final(self.setup.final_depth()) else { return };
            self.make_final(id);
        }
    }

    pub(crate) fn make_final(&mut self, id: TransactionId) {
        self.reload(&id);
        let record = self.chain.finalise(&id).expect("what becomes final was accepted");
        self.out.write(self.archive.keep(Row::accepted(&id, &record)));
        self.on_final(id, &record);
    }

    /// Removes old final transactions from memory. While a member is in quarantine or this group waits for its
    /// predecessor, all of them stay, because both need every transaction since some point in time.
    fn forget_old_transactions(&mut self) {
        let sweeps = self.readiness.quarantine.is_some()
            || !self.readiness.served_tags().is_empty()
            || !self.readiness.handshake_done;
        if sweeps || self.readiness.first_start == FirstStart::Undecided || self.facts().awaits_predecessor()
        {
            return;
        }
        let depth = self.setup.group.depths().final_.saturating_mul(KEPT_DEPTHS);
        for id in self.chain.evict_final(depth) {
            self.out.write(Row::not_live(Family::Chain, &accepted_key(&id)));
        }
    }
}

/// Whether a transaction is reported: it is the group's, or the predecessor paid or voided requests with it.
fn concerns_group(record: &ChainRecord) -> bool {
    record.by_group || !events_of(record).is_empty()
}

/// The `Note` for an accepted transaction or deposit. None if the transaction is only watched for its inputs.
fn accepted_note(transaction: TransactionId, record: &ChainRecord) -> Option<Note> {
    if concerns_group(record) {
        let events = events_of(record);
        return Some(Note::Accepted { events, transaction, daa_score: record.daa_score });
    }
    let amounts = record.pays.iter().map(|(_, amount)| *amount);
    let amount = amounts.fold(Sompi::ZERO, Sompi::saturating_add);
    (!record.pays.is_empty()).then_some(Note::Deposited { transaction, amount })
}
