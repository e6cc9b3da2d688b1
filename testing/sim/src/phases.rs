//! Follows the phase of each event at each signer, to know what a fault hit.

use std::collections::{BTreeMap, BTreeSet};

use igra_core::{Coordinator, SessionState, rules::Rules};
use igra_group::MemberIndex;
use igra_tx::{EventKey, ProposalId};
use strum::{IntoStaticStr, VariantArray};

/// A phase of an event's life at one signer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Phase {
    /// The event exists, and this signer has not heard of it.
    Intake,
    /// This signer's verifier has its evidence.
    Verify,
    /// Verified, and not approved yet.
    Reserve,
    Approved,
    /// This signer has made its partial.
    Signed,
    /// Another member has this signer's approval.
    Gossiped,
    Assembled,
    Submitted,
    Accepted,
    Settled,
}

impl Phase {
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The name in the matrix.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The phase of every event that has not ended, at every signer.
#[derive(Debug, Default)]
pub(crate) struct Phases {
    of: BTreeMap<MemberIndex, BTreeMap<EventKey, Phase>>,
    /// Approvals that another member has received, by member and proposal.
    heard: BTreeSet<(MemberIndex, ProposalId)>,
}

impl Phases {
    /// A new event exists.
    pub fn begin(&mut self, members: impl Iterator<Item = MemberIndex>, event: EventKey) {
        for member in members {
            self.of.entry(member).or_default().entry(event).or_insert(Phase::Intake);
        }
    }

    /// A signer's verifier has the evidence now.
    pub fn verifies(&mut self, member: MemberIndex, event: EventKey) {
        if let Some(phase) = self.of.entry(member).or_default().get_mut(&event)
            && *phase == Phase::Intake
        {
            *phase = Phase::Verify;
        }
    }

    /// Another member has received this member's approval of a proposal.
    pub fn is_heard(&mut self, member: MemberIndex, proposal: ProposalId) {
        self.heard.insert((member, proposal));
    }

    /// Updates the phases of a signer's events.
    pub fn look<R: Rules>(&mut self, member: MemberIndex, coordinator: &Coordinator<R>) {
        let heard = &self.heard;
        self.of.entry(member).or_default().retain(|event, phase| {
            let Some(view) = coordinator.session(event) else {
                *phase = (*phase).min(Phase::Verify);
                return true;
            };
            let heard = || view.proposal.is_some_and(|proposal| heard.contains(&(member, proposal)));
            *phase = match view.state {
                SessionState::Verified
                | SessionState::Held
                | SessionState::Denied
                | SessionState::Expired => Phase::Reserve,
                SessionState::Approved => Phase::Approved,
                SessionState::Signed if heard() => Phase::Gossiped,
                SessionState::Signed => Phase::Signed,
                SessionState::Assembled => Phase::Assembled,
                SessionState::Submitted => Phase::Submitted,
                SessionState::Accepted => Phase::Accepted,
                SessionState::Settled => Phase::Settled,
                SessionState::Paid | SessionState::Void => return false,
            };
            true
        });
    }

    /// The phases in which a signer has an event now.
    pub fn at(&self, member: MemberIndex) -> impl Iterator<Item = Phase> + '_ {
        self.of.get(&member).into_iter().flatten().map(|(_, phase)| *phase)
    }
}
