//! A round has the proposals for one event, or those that name no event.

use crate::prelude::*;

/// The key that stands for internal proposals in digests.
pub(crate) const INTERNAL: EventKey = EventKey::from_bytes([0; 32]);

/// The proposals for one open event, or all that name no event.
#[derive(Clone, Debug, Default)]
pub(crate) struct Round {
    /// The known proposals, also those that only an approval has named.
    pub known: BTreeSet<ProposalId>,
    /// The proposal that the proposer of a view proposed, with the view.
    pub proposed: Option<(u64, ProposalId)>,
    /// The proposal that came for a view that this signer has not reached, with the view.
    pub early: Option<(u64, ProposalId)>,
    /// The last refusal that this signer sent, so that it does not send the same one again.
    pub refused: Option<(u64, ProposalId, RefusalCode)>,
    /// The last refusals by members, each with its detail.
    pub refusals: BTreeMap<MemberIndex, (RefusalCode, String)>,
    /// Members that named the event as the reason of a refusal, with the view of the refusal.
    pub refused_by_name: BTreeMap<MemberIndex, u64>,
    /// Members that say that the event has lapsed at them.
    pub lapsed_at: BTreeSet<MemberIndex>,
}

impl Round {
    /// The proposal that was proposed in this view.
    pub(crate) fn proposed_in(&self, view: u64) -> Option<ProposalId> {
        let of_view = |(proposed, id): (u64, ProposalId)| (proposed == view).then_some(id);
        self.proposed.and_then(of_view).or_else(|| self.early.and_then(of_view))
    }

    /// Whether a proposer has proposed it, in this view or for a later one.
    pub(crate) fn waits_for(&self, id: ProposalId) -> bool {
        [self.proposed, self.early].iter().flatten().any(|(_, proposed)| *proposed == id)
    }
}
