//! The actions of administrators: pauses, other policies, other fee bounds, another configuration, all undone later;
//! and orders.

use igra_core::{DenialCode, Input, Policy, SessionView, rules::Rules};
use igra_group::{MemberIndex, Sompi};
use igra_tx::{Coin, Proposal, ProposalId};
use rand::Rng;

use crate::{
    fault::Fault,
    feed::{policy_of, stranger},
    keys::{DEPTHS, name},
    model::Reason,
    scenario::Scenario,
    world::{ScheduledEvent, World},
};

const UNUSUAL_MS: u64 = 8_000;

impl<R: Rules> World<R> {
    /// The policy that every member should have.
    pub(crate) fn usual_policy(&self) -> Policy {
        let mut policy = policy_of(&self.scenario);
        policy.internal.successor = self.successor();
        self.with_reserve(self.with_people(policy))
    }

    /// Sometimes somebody changes something at this member.
    pub(crate) fn meddle(&mut self, member: MemberIndex) {
        if self.signers[&member].odd || self.signers[&member].policy != self.usual_policy() {
            return;
        }
        let changes = [
            Fault::Pause,
            Fault::OtherPolicy,
            Fault::OtherFeeBounds,
            Fault::OtherSuccessor,
            Fault::OtherDigest,
        ];
        for fault in changes {
            if !self.strikes(fault, member) {
                continue;
            }
            self.tell("world", |_| format!("somebody at {}: {}", name(member), fault.name()));
            match fault {
                Fault::OtherDigest => self.restart_as(member, true),
                _policy => self.change_policy(member, fault),
            }
            return self.soon(UNUSUAL_MS, ScheduledEvent::Usual(member));
        }
    }

    pub(crate) fn note_if_untraceable(&mut self, member: MemberIndex, proposal: ProposalId) {
        let tip = self.signers[&member].node_tip;
        let is_undone = |coin: &Coin| self.chain.accepted_at(tip, &coin.outpoint.transaction).is_none();
        if self.checks.bodies.get(&proposal).is_some_and(|body| body.inputs.iter().any(is_undone)) {
            self.checks.untraceable.insert((member, proposal));
        }
    }

    /// An administrator gives up coins that are gone for good, unless the member must find this out itself. It stores
    /// where a coin came from only for its own approvals, and only if its node still has that transaction. If disks
    /// are replaced in turn, too few peers may remember the transaction that spent the coin.
    pub(crate) fn give_up_untraced_coins(&mut self, member: MemberIndex, view: &SessionView) {
        let body = |id: &ProposalId| self.checks.bodies.get(id);
        let needs_them =
            |body: &Proposal| body.inputs.iter().any(|coin| view.missing_coins.contains(&coin.outpoint));
        let is_gone = |body: &Proposal| needs_them(body) && self.chain.is_dead(body, DEPTHS.final_);
        let is_traceable = |id: &&ProposalId| {
            !self.scenario.upheavals.disks_in_turn && !self.checks.untraceable.contains(&(member, **id))
        };
        let mut bodies = self.checks.bodies.values().filter(|body| body.events.contains(&view.event));
        if view.missing_for >= Some(DEPTHS.final_)
            && bodies.any(is_gone)
            && !view.own_approvals.iter().filter(is_traceable).filter_map(body).any(needs_them)
        {
            self.input(member, Input::CoinsLost { event: view.event, reason: "spent elsewhere".to_owned() });
        }
    }

    /// An administrator cancels a request that expired before more than f members had it. The others cannot believe
    /// these members, but a liar's approval can make them approve a void, which then never gets its quorum.
    pub(crate) fn cancel_if_stranded(&mut self, sound: &[MemberIndex], view: &SessionView) {
        let has_it = |member: &&MemberIndex| {
            self.signers[member].coordinator.as_ref().is_some_and(|it| it.session(&view.event).is_some())
        };
        let has_expired =
            view.denial.as_ref().is_some_and(|denial| denial.code == DenialCode::DeadlinePassed);
        if has_expired
            && sound.iter().filter(has_it).count() <= usize::from(self.scenario.shape.tolerates_lying())
        {
            for member in sound {
                self.input(*member, Input::Forbid { event: view.event, by: "an administrator".to_owned() });
            }
        }
    }

    fn change_policy(&mut self, member: MemberIndex, fault: Fault) {
        let mut policy = self.usual_policy();
        match fault {
            Fault::Pause => policy.allow.clear(),
            Fault::OtherSuccessor => policy.internal.successor = Some(stranger()),
            Fault::OtherFeeBounds => {
                let low = self.rng.gen_bool(0.5);
                policy.fee.max = if low { Sompi(1_000) } else { Sompi(1_000_000_000) };
                policy.fee.max_sompi_per_gram = if low { 1 } else { 1_000_000 };
            }
            _other_policy => {
                policy.allow.pop_first();
                policy.amount_max = Some(Sompi(700_000_000));
            }
        }
        self.model.allows_fee(policy.fee.max);
        self.give_policy(member, policy);
        if fault == Fault::OtherSuccessor && self.may_call_off_move(member) {
            // The member then approves no payment, as if it had halted.
            self.model.has_unknown_members();
            self.input(
                member,
                Input::ConfirmSuccessor { successor: stranger(), reason: "in error".to_owned() },
            );
        }
        // Events that it denies now may also be voided.
        if self.somebody_denies() {
            self.model.may_stop_all(Reason::Denied);
        }
    }

    /// One member may confirm a move that nobody follows, if the others can pay without it until its migration is dead.
    fn may_call_off_move(&self, member: MemberIndex) -> bool {
        let Scenario { shape, survivors, faulty, moves_ms, .. } = &self.scenario;
        let is_spare = (2..shape.members).contains(&shape.quorum) && *survivors == shape.members;
        member == MemberIndex(0)
            && is_spare
            && faulty.is_empty()
            && *moves_ms == 0
            && self.scenario.chance(Fault::FalseCoins) == 0
    }

    /// Whether a member's policy allows less than the usual one.
    pub(crate) fn somebody_denies(&self) -> bool {
        let usual = self.usual_policy().allow;
        self.signers.values().any(|signer| signer.policy.allow != usual)
    }

    /// Gives a member its usual policy and configuration again.
    pub(crate) fn usual(&mut self, member: MemberIndex) {
        if self.signers[&member].odd {
            self.restart_as(member, false);
        }
        if self.signers[&member].policy != self.usual_policy() {
            self.give_policy(member, self.usual_policy());
            self.confirm_successor(member);
        }
    }

    /// Rolls out another configuration: the process stops in order and starts with it.
    fn restart_as(&mut self, member: MemberIndex, odd: bool) {
        self.end_turn(member);
        if self.signers[&member].coordinator.is_some() {
            self.stop(member);
            self.soon(1_000, ScheduledEvent::Restart(member));
        }
        self.signer(member).odd = odd;
    }
}
