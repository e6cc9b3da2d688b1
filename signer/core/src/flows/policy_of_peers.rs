//! Confirms the owners' policy at a member that has lost its database, if a quorum of its peers endorses it.
//!
//! A peer endorses only a policy under which it would sign now, with no timelock running. Such a quorum can pay without
//! this member, so the confirmation gets round no later policy, timelock or halt that binds the group.

use crate::{coordinator::Coordinator, messages::Endorsement, prelude::*};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn ask_for_policy(&mut self) {
        let Some(tag) = self.facts().policy_to_confirm().map(|(_, tag)| tag) else { return };
        for peer in self.peers.up().into_iter().filter(|peer| !self.peers.has_previous_release(peer)) {
            self.out.send(To::Member(peer), &Message::AskPolicy(*tag.as_bytes()));
        }
    }

    pub(crate) fn on_ask_policy(&mut self, from: MemberIndex, tag: [u8; 32]) -> Result<(), Ignored> {
        if self.facts().own_trouble().is_some() || self.policy.timelocked_until().is_some() {
            return Err(Ignored::Stopped);
        }
        let signature = self.readiness.endorsement.ok_or(Ignored::OtherPolicy)?;
        self.facts().may_answer(from)?;
        self.out.send(To::Member(from), &Message::Endorsement(Endorsement { tag, signature }));
        Ok(())
    }

    pub(crate) fn on_endorsement(&mut self, from: MemberIndex, told: Endorsement) -> Result<(), Ignored> {
        let (facts, group) = (self.facts(), &self.setup.group);
        let asked = facts.policy_to_confirm().filter(|(_, tag)| *tag.as_bytes() == told.tag);
        let (policy, tag) = asked.ok_or(Ignored::NotAsked)?;
        let is_valid = group.member(from).is_some_and(|member| {
            igra_tx::verifies(group.wallet().scheme(), &member.key, &policy.endorsed(), &told.signature)
                == Ok(true)
        });
        let policy = is_valid.then_some(policy.hash).ok_or(Ignored::OtherPolicy)?;
        self.peers.note_endorsed(from, policy, tag);
        let endorsers = self.peers.known.values().filter(|peer| peer.endorsed == Some((policy, tag)));
        if endorsers.count() >= self.setup.quorum() {
            self.confirm_policy();
        }
        Ok(())
    }
}
