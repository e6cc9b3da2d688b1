//! Remembers everything that members ever promised. A promise still holds if the member's disk has lost it.

use std::collections::{BTreeMap, BTreeSet};

use igra_core::messages::Approve;
use igra_group::{Group, MemberIndex};
use igra_tx::{EventKey, Proposal, ProposalId, TransactionId};

use crate::{chain::Chain, disk::Disk, keys::DEPTHS};

/// All promises, and the members that know of them.
#[derive(Debug, Default)]
pub(crate) struct Promised {
    /// The approvals that each member sent, with their numbers, oldest first.
    of: BTreeMap<MemberIndex, BTreeSet<(u64, ProposalId)>>,
    /// The members that received an approval and have not died since.
    heard: BTreeMap<(MemberIndex, ProposalId), BTreeSet<MemberIndex>>,
    /// Approvals that a disk lost when it went back in time, with the members that knew of them then.
    lost: BTreeMap<(MemberIndex, u64), (ProposalId, BTreeSet<MemberIndex>)>,
    /// The migrations that members approved. None stands for one that the member knows as accepted.
    moved: BTreeSet<(MemberIndex, Option<ProposalId>)>,
    /// Those that are on the members' disks.
    moved_for_good: BTreeSet<(MemberIndex, Option<ProposalId>)>,
    /// Deposits that a reorganisation took back once. A promise that spends one stays open, and no sweep can end it.
    /// The threat model names this risk.
    undone: BTreeSet<TransactionId>,
}

impl Promised {
    pub fn heard(&mut self, by: MemberIndex, from: MemberIndex, proposal: ProposalId) {
        self.heard.entry((from, proposal)).or_default().insert(by);
    }

    /// A process died. It may have lost the approvals of its peers, because they are not its own promises.
    pub fn died(&mut self, member: MemberIndex) {
        let known = self.heard.values_mut().chain(self.lost.values_mut().map(|(_, heard)| heard));
        known.for_each(|heard| heard.retain(|other| *other != member));
        self.moved.retain(|moved| moved.0 != member || self.moved_for_good.contains(moved));
    }

    pub fn undone(&mut self, deposit: TransactionId) {
        self.undone.insert(deposit);
    }

    /// A disk went back in time.
    pub fn went_back(&mut self, member: MemberIndex, disk: &Disk) {
        let kept: BTreeSet<ProposalId> = disk.approvals().map(|(proposal, _)| proposal).collect();
        let promised = || self.of.get(&member).into_iter().flatten();
        for (number, proposal) in promised() {
            // An approval that was repeated under another configuration has several numbers, and others heard only one
            // of them.
            let once = promised().all(|(other, same)| same != proposal || other == number);
            if once && !kept.contains(proposal) {
                let heard = self.heard.get(&(member, *proposal)).cloned().unwrap_or_default();
                self.lost.insert((member, *number), (*proposal, heard));
            }
        }
    }

    /// Releases a member from the promises that its disk lacks, because nothing can remind it of them.
    pub fn excuse(&mut self, member: MemberIndex, disk: &Disk) {
        let kept: BTreeSet<ProposalId> = disk.approvals().map(|(proposal, _)| proposal).collect();
        self.of.entry(member).or_default().retain(|(_, proposal)| kept.contains(proposal));
    }

    /// Whether a promise uses a lost number again although enough members knew of the first one. Of any q − 1 others
    /// that said hello, one knew of it and would have told. An approval that is only sent again uses no number.
    pub fn repeats(&self, member: MemberIndex, approve: &Approve, members: usize, quorum: usize) -> bool {
        let is_new =
            !self.of.get(&member).is_some_and(|sent| sent.contains(&(approve.promise, approve.proposal)));
        let first = self.lost.get(&(member, approve.promise)).filter(|_| is_new);
        first.is_some_and(|(proposal, heard)| *proposal != approve.proposal && heard.len() > members - quorum)
    }

    pub fn leaves(&mut self, member: MemberIndex, approve: &Approve) {
        self.of.entry(member).or_default().insert((approve.promise, approve.proposal));
    }

    /// An earlier approval of this member, remembered or not, that is for one of the same events and could become final
    /// as well.
    pub fn rival_of(
        &self,
        chain: &Chain,
        bodies: &BTreeMap<ProposalId, Proposal>,
        member: MemberIndex,
        proposal: &Proposal,
    ) -> Option<ProposalId> {
        let promised = self.of.get(&member)?;
        // A restored member sends its approvals again, also those that died after the backup. They promise nothing new.
        let left_before = promised.iter().any(|(_, id)| *id == proposal.id());
        if left_before && chain.is_dead(proposal, DEPTHS.final_) {
            return None;
        }
        let earlier = promised.iter().filter_map(|(_, id)| bodies.get(id));
        let same_event = |other: &&Proposal| other.events.iter().any(|event| proposal.events.contains(event));
        let free = |other: &&Proposal| {
            let same = other.transaction_id() == proposal.transaction_id();
            !same && !chain.are_exclusive(other, proposal) && self.is_open(chain, other)
        };
        earlier.filter(same_event).find(free).map(Proposal::id)
    }

    /// A promise that this disk lacks and that could still become final.
    pub fn forgotten(
        &self,
        chain: &Chain,
        bodies: &BTreeMap<ProposalId, Proposal>,
        member: MemberIndex,
        disk: &Disk,
    ) -> Option<ProposalId> {
        let kept: BTreeSet<ProposalId> = disk.approvals().map(|(proposal, _)| proposal).collect();
        let lost = self.of.get(&member)?.iter().filter(|(_, id)| !kept.contains(id));
        lost.filter_map(|(_, id)| bodies.get(id)).find(|body| self.is_open(chain, body)).map(Proposal::id)
    }

    fn is_open(&self, chain: &Chain, proposal: &Proposal) -> bool {
        let stands = chain.accepted_at(chain.tip, &proposal.transaction_id());
        let is_final = stands.is_some_and(|daa| daa + DEPTHS.final_ <= chain.highest());
        !is_final && chain.was_possible(proposal, &self.undone) && !chain.is_dead(proposal, DEPTHS.final_)
    }

    /// A member has agreed to the migration, or has seen it.
    pub fn moves(&mut self, member: MemberIndex, approved: Option<ProposalId>) {
        self.moved.insert((member, approved));
    }

    /// The member's disk says that it has agreed.
    pub fn has_written_move(&mut self, member: MemberIndex, approved: Option<ProposalId>) {
        self.moved_for_good.insert((member, approved));
    }

    pub fn has_moved(&self, member: MemberIndex, is_dead: impl Fn(&ProposalId) -> bool) -> bool {
        self.moved.iter().any(|(who, approved)| *who == member && !approved.as_ref().is_some_and(&is_dead))
    }
}

/// An event that has ended in the chain, but not for this member.
pub(crate) fn without_tombstone(
    chain: &Chain,
    group: &Group,
    at_daa: u64,
    has: impl Fn(&EventKey) -> bool,
) -> Option<EventKey> {
    let payments = chain.payments(group).into_iter().filter(|(daa, _)| daa + DEPTHS.final_ <= at_daa);
    payments.flat_map(|(_, signed)| signed.proposal.events).find(|event| !has(event))
}

#[cfg(test)]
mod tests {
    use igra_group::{ConfigDigest, Digest};

    use super::*;

    const MEMBER: MemberIndex = MemberIndex(0);

    fn first_promise(proposal: u8) -> Approve {
        let (proposal, config) = (ProposalId::from_bytes([proposal; 32]), ConfigDigest(Digest([0; 32])));
        Approve { proposal, events: Vec::new(), config, promise: 1, view: 0, signatures: None }
    }

    #[test]
    fn an_approval_that_a_restored_member_only_sends_again_uses_no_number() {
        let (mut promised, lost, resent) = (Promised::default(), first_promise(2), first_promise(1));
        [&resent, &lost].into_iter().for_each(|approve| promised.leaves(MEMBER, approve));
        (1..3).for_each(|by| promised.heard(MemberIndex(by), MEMBER, lost.proposal));

        promised.went_back(MEMBER, &Disk::default());

        assert!(!promised.repeats(MEMBER, &resent, 3, 2));
        assert!(promised.repeats(MEMBER, &first_promise(3), 3, 2));
    }
}
