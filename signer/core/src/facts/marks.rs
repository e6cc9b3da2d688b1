//! Decides which marks the group's next transaction carries, and when a mark needs a transaction of its own.

use igra_tx::Draft;

use crate::{
    facts::{Facts, proposing::internal::InternalDraft},
    parts::marks::{Wish, are_marks, is_mark},
    prelude::*,
};

/// A mark waits so long for a payment to carry it, and for the other members to get the same stop.
const GATHERS_FOR: Millis = Millis(1_000);
/// A peer that has not repeated its wish for so many catch-ups has seen its mark, or is gone.
const LASTS_CATCH_UPS: u64 = 3;

impl<R: Rules> Facts<'_, R> {
    /// Whether this member has a stop that the rollback of all members would undo unnoticed.
    pub(crate) fn has_unmarked_stop(&self) -> bool {
        self.marks.wishes.get(&self.setup.me).is_some_and(|wish| !self.is_on_chain(wish))
            && self.has_stop_by_person()
    }

    pub(crate) fn has_stop_by_person(&self) -> bool {
        self.readiness.halt_stops.0.iter().any(|stop| stop.kind == StopKind::Halt)
            || !self.events.cancels.is_empty()
            || self.has_stops()
    }

    /// The mark that this member asks for. One that may be a second copy asks for none, or the original would find a
    /// mark that it does not know. Nor does one that has not read the chain, which may have that number already.
    pub(crate) fn own_mark(&self) -> Option<Tag> {
        let asks = self.has_unmarked_stop() && self.chain.is_read() && self.may_sign_mark().is_ok();
        self.marks.wishes.get(&self.setup.me).filter(|_| asks).map(|wish| wish.tag)
    }

    pub(crate) fn wanted_marks(&self) -> BTreeSet<Tag> {
        self.open_wishes().map(|wish| wish.tag).collect()
    }

    /// The tags of a new transaction: those of quarantines, and as many marks as fit beside them.
    pub(crate) fn tags_to_carry(&self) -> BTreeSet<Tag> {
        let mut tags = self.readiness.served_tags();
        let room = self.setup.members().saturating_sub(tags.len());
        tags.extend(self.wanted_marks().into_iter().take(room));
        tags
    }

    /// Drafts a sweep of one UTXO for the marks that no other transaction carries.
    pub(crate) fn draft_mark(&self) -> InternalDraft {
        let is_due =
            |wish: &Wish| wish.since.plus(GATHERS_FOR) <= self.setup.now.monotonic && !self.is_signed(wish);
        if !self.open_wishes().any(is_due) || self.may_sign_mark().is_err() || !self.can_mark() {
            return InternalDraft::Nothing;
        }
        let (tags, spendable) = (self.wanted_marks(), || self.chain.view.spendable(&self.setup.group));
        let all_in = |taken: &BTreeSet<Outpoint>| spendable().all(|coin| taken.contains(&coin.outpoint));
        let drafted = self.draft_avoiding(all_in, |avoid| {
            // The large UTXOs are left to payments.
            let free = spendable().filter(|coin| !avoid.contains(&coin.outpoint));
            let coin = BTreeSet::from_iter(free.min_by_key(|coin| coin.amount).map(|coin| coin.outpoint));
            let order = Draft { tags: &tags, avoid, ..Draft::new(Purpose::Sweep(&coin), &self.policy.fee) };
            self.chain.draft(&self.setup.group, &order)
        });
        match drafted {
            InternalDraft::Draft(Ok(mark)) if self.check_internal_fee(&mark).is_err() => {
                InternalDraft::Nothing
            }
            drafted => drafted,
        }
    }

    /// The draft, which carries the marks. If it must wait for `internalFees`, a mark that is due goes first.
    pub(crate) fn or_mark(&self, drafted: InternalDraft) -> InternalDraft {
        let must_wait =
            matches!(&drafted, InternalDraft::Draft(Ok(it)) if self.check_internal_fee(it).is_err());
        match must_wait.then(|| self.draft_mark()) {
            Some(mark @ InternalDraft::Draft(Ok(_))) => mark,
            Some(_) | None => drafted,
        }
    }

    fn open_wishes(&self) -> impl Iterator<Item = &Wish> {
        let lasts = Millis(self.setup.timing.catch_up.0.saturating_mul(LASTS_CATCH_UPS));
        let is_open = move |(member, wish): &(&MemberIndex, &Wish)| match **member == self.setup.me {
            true => self.own_mark().is_some(),
            false => self.setup.now.monotonic <= wish.asked.plus(lasts) && !self.is_on_chain(wish),
        };
        self.marks.wishes.iter().filter(is_open).map(|(_, wish)| wish)
    }

    fn is_on_chain(&self, wish: &Wish) -> bool {
        wish.carrier.is_some_and(|carrier| self.chain.accepted.contains_key(&carrier))
    }

    /// Whether a signed transaction that the chain can still accept carries the mark.
    fn is_signed(&self, wish: &Wish) -> bool {
        self.has_pending(|proposal| proposal.tags().contains(&wish.tag))
    }

    /// Whether such a transaction is signed, and the chain can still accept it.
    fn has_pending(&self, fits: impl Fn(&Proposal) -> bool) -> bool {
        let signed = self.outbox.due.iter().filter_map(|(_, id)| self.outbox.get(id));
        signed
            .filter(|it| fits(&it.record.transaction.proposal))
            .filter_map(|it| self.tracked(&it.record.proposal))
            .any(|tracked| self.awaits_acceptance(&tracked) && self.may_be_accepted(&tracked))
    }

    /// Whether a quorum knows marks, and the last one is old enough. The pause bounds the fees for a stream of cancels.
    fn can_mark(&self) -> bool {
        let was_mark = |record: &ChainRecord| {
            record.link.as_ref().is_some_and(|link| link.kind == ProposalKind::Sweep && are_marks(&link.tags))
        };
        self.is_quorum_in_reach(|member| !self.peers.has_previous_release(member))
            && !self.has_pending(is_mark)
            && !self.chain.younger_than(self.setup.group.depths().coin).any(was_mark)
    }
}
