//! Takes the statements of other members about history that this member's node does not show any more.
//!
//! A member that was away for longer than nodes remember has a gap in its history. About what became final in the gap,
//! it believes f + 1 members that say the same and are not quarantined themselves. At least one of them is honest.
//! Outside of a gap only its own node decides. Statements of fewer members are no more than a hint.

use crate::{coordinator::Coordinator, prelude::*};

// No transaction of the group spends this many coins.
const MAX_SPENDS: usize = 256;

impl<R: Rules> Coordinator<R> {
    /// Tells a member that an event has ended, and which transaction ended it.
    pub(crate) fn state_end(&mut self, to: MemberIndex, event: EventKey) {
        let Some(tombstone) = self.archive.tombstone(&event) else { return };
        let claim =
            self.facts().claim(event, tombstone.transaction, Some(tombstone.kind), tombstone.daa_score);
        self.out.send(To::Member(to), &Message::Final(claim));
    }

    /// Tells a member that a proposal is dead, and which transaction made it dead. The member still takes it for live.
    pub(crate) fn state_death(&mut self, to: MemberIndex, event: EventKey, proposal: &ProposalId) {
        let Some(by) = self.facts().tracked(proposal).and_then(|tracked| tracked.dead) else { return };
        let Some(daa_score) = self.facts().accepted(&by).map(|record| record.daa_score) else { return };
        let claim = self.facts().claim(event, by, None, daa_score);
        self.out.send(To::Member(to), &Message::Final(claim));
    }

    pub(crate) fn on_final_claim(
        &mut self,
        from: MemberIndex,
        claim: FinalClaim,
        envelope: Vec<u8>,
    ) -> Result<(), Ignored> {
        // An event whose end the node did not show may be only on disk.
        if self.chain.link(&claim.event).is_some_and(|(_, record)| record.unseen) {
            self.reload_event(&claim.event);
        }
        self.events.is_open(&claim.event).then_some(()).ok_or(Ignored::UnknownEvent)?;
        if claim.ended.as_ref().is_none_or(|ended| ended.kind.is_some()) {
            self.events.note_final_claim(&claim.event, from);
        }
        let Some(ended) = &claim.ended else { return Ok(()) };
        if ended.spends.len() > MAX_SPENDS {
            return Err(Ignored::TooMany);
        }
        if !self.gaps.list.contains(ended.daa_score) {
            return Ok(());
        }
        let event = claim.event;
        let kept = self.gaps.keep_statement(from, Statement { claim, envelope }, &mut self.out);
        // Even if it is not new, the member may have said only now whether it is in quarantine.
        self.believe(event);
        kept
    }

    /// Looks again at the statements of a member, once it has said whether it is in quarantine.
    pub(crate) fn weigh_statements_of(&mut self, from: MemberIndex) {
        let stated = self.gaps.statements.keys().filter(|(_, member)| *member == from);
        let events: Vec<EventKey> = stated.map(|(event, _)| *event).collect();
        for event in events {
            self.believe(event);
        }
    }

    /// Believes a statement about an event if enough members say the same.
    fn believe(&mut self, event: EventKey) {
        let Some((claim, ended)) = self.facts().stated(&event) else { return };
        let transaction = claim.transaction;
        self.note_spends(&transaction, &ended.spends);
        if let Some(kind) = ended.kind {
            self.end(event, kind, transaction, ended.daa_score);
            self.out.note(Note::Final { events: vec![event], transaction });
        }
        self.gaps.forget_statements(&event, &mut self.out);
        self.turns.recheck_all();
    }
}
