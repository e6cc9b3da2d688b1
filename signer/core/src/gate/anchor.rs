//! The anchor rule decides whether a signer may approve another proposal for the same request.

use std::collections::VecDeque;

use crate::{
    facts::{Facts, tracked::Tracked},
    parts::signing_records::parents::creators,
    prelude::*,
};

/// The most ancestors that are searched for a conflict, the nearest first. A busy wallet has tens of thousands.
const MAX_PARENTS: usize = 1_024;

/// A proposal that this signer approved for the same payment request, or is about to approve.
#[derive(Clone, Copy, Debug)]
pub struct Earlier<'a> {
    pub id: ProposalId,
    pub proposal: &'a Proposal,
    /// Whether the proposal can never become final, because another final transaction spent a UTXO that it needs.
    pub dead: bool,
}

/// The earlier approval that forbids a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no input shared with prior proposal {with}")]
pub struct AnchorConflict {
    pub with: ProposalId,
}

impl<R: Rules> Facts<'_, R> {
    pub(crate) fn is_anchored(&self, proposal: &Proposal) -> Result<(), AnchorConflict> {
        if !R::holds(Rule::Anchor) {
            return Ok(());
        }
        let binding = self.naming_any(&proposal.events).filter(Tracked::binds);
        let earlier = binding.filter_map(|tracked| {
            Some(Earlier { id: tracked.id, proposal: tracked.body()?, dead: !tracked.is_live() })
        });
        anchor_rule_with_parents(proposal, earlier, |id| self.inputs_of(id))
    }

    /// Whether the chain can never accept both proposals, as the anchor rule sees it.
    pub(crate) fn excludes(&self, proposal: &Proposal, earlier: &Proposal) -> bool {
        excludes(proposal, earlier, |id| self.inputs_of(id))
    }

    /// The inputs of a transaction that is accepted, or was before a reorganisation. Its id commits to them.
    fn inputs_of(&self, id: &TransactionId) -> Option<Vec<Outpoint>> {
        let accepted = self.chain.accepted.get(id).map(|record| record.spends.as_slice());
        accepted.or_else(|| self.signing_records.parents.spends(id)).map(<[Outpoint]>::to_vec)
    }
}

/// Checks a proposal for a request against the proposals that this signer approved for that request before. Each of
/// them must be equal to it, share an input with it, or be *dead* (unable ever to become final).
///
/// The chain accepts only one of two transactions that share an input, and it never accepts a dead one. So at most one
/// of the proposals that a signer approved for a request can become final, whichever partial signatures exist.
///
/// Signers also allow a proposal that builds on a transaction which has spent an input of the earlier one. This
/// function does not know such ancestors, so it refuses more proposals than signers do.
pub fn anchor_rule<'a>(
    proposal: &Proposal,
    earlier: impl IntoIterator<Item = Earlier<'a>>,
) -> Result<(), AnchorConflict> {
    anchor_rule_with_parents(proposal, earlier, |_| None)
}

/// The rule that signers use. Unlike [`anchor_rule`], it also allows two proposals of which one builds on a transaction
/// that has spent an input of the other. `inputs_of` returns the inputs of such ancestors.
#[doc(hidden)]
pub fn anchor_rule_with_parents<'a>(
    proposal: &Proposal,
    earlier: impl IntoIterator<Item = Earlier<'a>>,
    inputs_of: impl Fn(&TransactionId) -> Option<Vec<Outpoint>>,
) -> Result<(), AnchorConflict> {
    let bound = |earlier: &Earlier| {
        !earlier.dead && earlier.proposal != proposal && !excludes(proposal, earlier.proposal, &inputs_of)
    };
    match earlier.into_iter().find(bound) {
        Some(conflict) => Err(AnchorConflict { with: conflict.id }),
        None => Ok(()),
    }
}

fn excludes(
    one: &Proposal,
    other: &Proposal,
    inputs_of: impl Fn(&TransactionId) -> Option<Vec<Outpoint>>,
) -> bool {
    one.shares_input_with(other)
        || builds_on_rival(one, other, &inputs_of)
        || builds_on_rival(other, one, &inputs_of)
}

/// Whether an ancestor of the proposal spends an input of `other`. A chain with the proposal has all its ancestors, so
/// it cannot also have `other`, whatever the depth of that ancestor.
fn builds_on_rival(
    proposal: &Proposal,
    other: &Proposal,
    inputs_of: impl Fn(&TransactionId) -> Option<Vec<Outpoint>>,
) -> bool {
    let (mut open, mut seen) = (VecDeque::from(creators(proposal.outpoints().iter())), BTreeSet::new());
    while let Some(parent) = open.pop_front().filter(|_| seen.len() < MAX_PARENTS) {
        let Some(inputs) = seen.insert(parent).then(|| inputs_of(&parent)).flatten() else { continue };
        // A proposal that builds on the other transaction itself would pay a second time.
        if spends_any(other, &inputs) && parent != other.transaction_id() {
            return true;
        }
        open.extend(creators(inputs.iter()));
    }
    false
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::tests::kit::{coin, event, group};
    use igra_tx::{Proposal, ProposalKind};
    use proptest::prelude::*;

    /// A proposal that spends these UTXOs. All its other fields are the same in each test.
    fn spending(coins: &[u8]) -> Proposal {
        let group = group(3, 2, None);
        Proposal {
            group: group.id(),
            kind: ProposalKind::Pay,
            events: vec![event(1).payment.event],
            inputs: coins.iter().map(|number| coin(&group, *number, 10)).collect(),
            outputs: Vec::new(),
            payload: Vec::new(),
        }
    }

    fn earlier(proposal: &Proposal, dead: bool) -> Earlier<'_> {
        Earlier { id: proposal.id(), proposal, dead }
    }

    #[test]
    fn the_first_proposal_is_allowed() {
        assert_eq!(anchor_rule(&spending(&[1]), []), Ok(()));
    }

    #[test]
    fn peers_keep_the_whole_text_of_a_conflict() {
        let text = AnchorConflict { with: spending(&[1]).id() }.to_string();
        assert!(text.len() <= crate::parts::proposals::responses::MAX_DETAIL, "{text}");
    }

    #[test]
    fn the_same_proposal_is_allowed_again() {
        let proposal = spending(&[1]);
        assert_eq!(anchor_rule(&proposal, [earlier(&proposal, false)]), Ok(()));
    }

    #[test]
    fn one_shared_input_is_enough_and_none_is_not() {
        let first = spending(&[1, 2]);
        assert_eq!(anchor_rule(&spending(&[2, 3]), [earlier(&first, false)]), Ok(()));
        assert_eq!(
            anchor_rule(&spending(&[3]), [earlier(&first, false)]),
            Err(AnchorConflict { with: first.id() })
        );
    }

    #[test]
    fn every_earlier_approval_counts_and_not_only_the_last() {
        let (first, second) = (spending(&[1]), spending(&[1, 2]));
        let earlier = [earlier(&first, false), earlier(&second, false)];
        assert_eq!(anchor_rule(&spending(&[2]), earlier), Err(AnchorConflict { with: first.id() }));
    }

    #[test]
    fn a_dead_proposal_does_not_bind_any_more() {
        assert_eq!(anchor_rule(&spending(&[2]), [earlier(&spending(&[1]), true)]), Ok(()));
    }

    #[test]
    fn a_proposal_may_build_on_the_transaction_that_took_the_input_of_an_earlier_one() {
        let (lost, winner, other) = (spending(&[1]), spending(&[1, 2]), spending(&[3]));
        let (child, stranger) = (child_of(&winner), child_of(&other));
        let known = [&lost, &winner, &other, &child];
        let allows = |proposal: &Proposal, known: &[&Proposal]| {
            let inputs_of = |id: &TransactionId| {
                let parent = known.iter().find(|parent| parent.transaction_id() == *id)?;
                Some(Vec::from_iter(parent.outpoints()))
            };
            anchor_rule_with_parents(proposal, [earlier(&lost, false)], inputs_of).is_ok()
        };
        assert!(allows(&child, &known) && allows(&child_of(&child), &known));
        assert!(!allows(&stranger, &known));
        assert!(!allows(&child_of(&lost), &known), "both would be paid");
        assert!(!allows(&child_of(&child), &known[..3]), "a parent is unknown");
        let inputs_of =
            |id: &TransactionId| (*id == winner.transaction_id()).then(|| Vec::from_iter(winner.outpoints()));
        assert_eq!(
            anchor_rule_with_parents(&lost, [earlier(&child, false)], inputs_of),
            Ok(()),
            "after a reorganisation"
        );
    }

    fn child_of(parent: &Proposal) -> Proposal {
        let mut child = spending(&[9]);
        child.inputs[0].outpoint.transaction = parent.transaction_id();
        child
    }

    proptest! {
        #[test]
        fn invariant_3_whatever_is_approved_in_a_row_shares_inputs_pairwise(
            sets in prop::collection::vec(prop::collection::btree_set(0u8..6, 1..3), 1..8),
        ) {
            let mut approved: Vec<Proposal> = Vec::new();
            for coins in sets {
                let coins: Vec<u8> = BTreeSet::into_iter(coins).collect();
                let next = spending(&coins);
                if anchor_rule(&next, approved.iter().map(|proposal| earlier(proposal, false))).is_ok() {
                    approved.push(next);
                }
            }
            for one in &approved {
                prop_assert!(approved.iter().all(|other| one == other || one.shares_input_with(other)));
            }
        }
    }
}
