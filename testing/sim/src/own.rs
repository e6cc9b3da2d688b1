//! Checks the group's internal transactions in the chain: each sweep brings its coins a tag that they lack, and all of
//! them together cost no more than the policies allow.

use std::collections::{BTreeMap, BTreeSet};

use igra_group::{Group, Sompi};
use igra_tx::{ProposalKind, SignedTransaction, Tag, TransactionId};

use crate::feed::policy;

/// The tags that were seen so far.
#[derive(Debug, Default)]
pub(crate) struct OwnTransactions {
    /// Tags that a member told the others.
    announced: BTreeSet<Tag>,
    /// The marks that a member asked for.
    marks: BTreeSet<Tag>,
    /// Some node did not show all of the chain, or showed it again. Its signer may then think that a coin lacks a tag.
    pub unsure: bool,
}

impl OwnTransactions {
    pub fn announced(&mut self, tag: Option<[u8; 32]>) {
        self.announced.extend(tag.map(Tag::from_bytes));
    }

    pub fn asked_for_mark(&mut self, tag: [u8; 32]) {
        self.marks.insert(Tag::from_bytes(tag));
    }

    /// Checks the group's transactions in the present chain, oldest first. `sound` is the number of members that have
    /// all their records.
    pub fn check(
        &self,
        group: &Group,
        sound: usize,
        payments: &[(u64, SignedTransaction)],
    ) -> Result<(), String> {
        let own: Vec<&SignedTransaction> = payments.iter().map(|(_, signed)| signed).collect();
        if !self.unsure {
            self.sweeps_are_needed(group, &own)?;
        }
        let (marks, others): (Vec<_>, Vec<_>) =
            own.into_iter().partition(|signed| self.is_mark(group, signed));
        fees_are_bounded(group, sound, &marks).and(fees_are_bounded(group, sound, &others))
    }

    fn is_mark(&self, group: &Group, signed: &SignedTransaction) -> bool {
        let (proposal, tags) = (&signed.proposal, signed.proposal.tags());
        proposal.kind == ProposalKind::Sweep
            && proposal.inputs.len() <= 2
            // A proposer may add its own mark without asking for it, and needs no other if it is the only member.
            && (!tags.is_disjoint(&self.marks) || group.threshold().members() == 1 && !tags.is_empty())
            && tags.is_disjoint(&self.announced)
    }

    fn sweeps_are_needed(&self, group: &Group, own: &[&SignedTransaction]) -> Result<(), String> {
        let mut under: BTreeMap<TransactionId, BTreeSet<Tag>> = BTreeMap::new();
        let none = BTreeSet::new();
        for signed in own {
            let proposal = &signed.proposal;
            let above = |id: &TransactionId| under.get(id).unwrap_or(&none);
            let carries: BTreeSet<Tag> = proposal.tags().intersection(&self.announced).copied().collect();
            let creators = proposal.inputs.iter().map(|coin| above(&coin.outpoint.transaction));
            let idle = creators.filter(|creator| carries.is_subset(creator)).count();
            // One coin may help to pay the fee for the others.
            let is_idle = idle > 1 || idle == proposal.inputs.len();
            if proposal.kind == ProposalKind::Sweep && is_idle && !self.is_mark(group, signed) {
                return Err(format!("{:?} sweeps coins under no tag that they lack", signed.id()));
            }
            let inherited = proposal.inputs.iter().flat_map(|coin| above(&coin.outpoint.transaction));
            let all = inherited.copied().chain(carries).collect();
            under.insert(signed.id(), all);
        }
        Ok(())
    }
}

/// Checks the fees of all internal transactions together. Each was approved by q members, and a member with all its
/// records approves no more than its policy's limit in a run.
fn fees_are_bounded(group: &Group, sound: usize, own: &[&SignedTransaction]) -> Result<(), String> {
    let others = usize::from(group.threshold().members()) - sound;
    let Some(needed) = usize::from(group.quorum().get()).checked_sub(others).filter(|needed| *needed > 0)
    else {
        return Ok(());
    };
    let internal = own.iter().filter(|signed| !signed.proposal.kind.names_events());
    let fees = internal.filter_map(|signed| signed.proposal.fee()).fold(Sompi::ZERO, Sompi::saturating_add);
    let most = Sompi(policy().internal.fees.max.0.saturating_mul(sound as u64) / needed as u64);
    if fees > most {
        return Err(format!("the group's own transactions cost {fees}, and {most} are allowed"));
    }
    Ok(())
}
