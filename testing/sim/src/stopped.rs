//! Checks that a stop binds each member that has it, and that it holds for the group once a quorum has it: invariants 21
//! and 22.

use std::collections::{BTreeMap, BTreeSet};

use igra_group::{Digest, MemberIndex};
use igra_tx::{EventKey, Proposal, ProposalId, ProposalKind};

/// A cancel, a veto, a freeze or a halt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stop {
    Cancel(EventKey),
    /// A veto of this event, or a freeze.
    Guardian(Digest, Option<EventKey>),
    /// There is one at a time.
    Halt,
}

/// The stops that nobody has lifted.
#[derive(Debug, Default)]
pub(crate) struct Stopped {
    stops: BTreeMap<Stop, Standing>,
    /// The approvals, and the partials (`true`), that have left their members.
    left: BTreeSet<(MemberIndex, ProposalId, bool)>,
}

#[derive(Debug, Default)]
struct Standing {
    /// The members that have it on their disks.
    holders: BTreeSet<MemberIndex>,
    /// The members that had it when its command would have reported success.
    confirmed_by: BTreeSet<MemberIndex>,
    /// Payments that one of those has newly approved or signed since.
    undermined_by: BTreeSet<ProposalId>,
}

impl Stop {
    fn covers(self, proposal: &Proposal) -> bool {
        let event = match self {
            Self::Cancel(event) => Some(event),
            Self::Guardian(_, event) => event,
            Self::Halt => None,
        };
        proposal.kind == ProposalKind::Pay && event.is_none_or(|event| proposal.events.contains(&event))
    }

    fn name(self) -> &'static str {
        match self {
            Self::Cancel(_) => "cancel",
            Self::Guardian(_, Some(_)) => "veto",
            Self::Guardian(_, None) => "freeze",
            Self::Halt => "halt",
        }
    }
}

impl Stopped {
    pub(crate) fn issue(&mut self, stop: Stop) {
        self.stops.entry(stop).or_default();
    }

    pub(crate) fn lift(&mut self, stop: Stop) {
        self.stops.remove(&stop);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.stops.is_empty()
    }

    pub(crate) fn has(&self, stop: Stop) -> bool {
        self.stops.contains_key(&stop)
    }

    /// A member has stored a stop. Returns whether that makes the stop binding.
    pub(crate) fn stored(&mut self, member: MemberIndex, stop: Stop, quorum: usize) -> bool {
        let Some(standing) = self.stops.get_mut(&stop) else { return false };
        standing.holders.insert(member);
        let binds = standing.confirmed_by.is_empty() && standing.holders.len() >= quorum;
        if binds {
            standing.confirmed_by.clone_from(&standing.holders);
        }
        binds
    }

    pub(crate) fn holds_any(&self, member: MemberIndex) -> bool {
        self.stops.values().any(|standing| standing.holders.contains(&member))
    }

    pub(crate) fn went_back(&mut self, member: MemberIndex) {
        self.stops.values_mut().for_each(|standing| _ = standing.holders.remove(&member));
    }

    /// The stops whose commands have reported success.
    pub(crate) fn binding(&self) -> Vec<Stop> {
        self.stops.iter().filter(|(_, it)| !it.confirmed_by.is_empty()).map(|(stop, _)| *stop).collect()
    }

    /// The events that enough of these members have cancelled. Each must end on the chain, also a forbidden one.
    pub(crate) fn cancelled_at(&self, members: &[MemberIndex], enough: usize) -> Vec<EventKey> {
        let has_enough =
            |it: &Standing| members.iter().filter(|at| it.holders.contains(at)).count() >= enough;
        let cancels = self.stops.iter().filter(|(_, standing)| has_enough(standing));
        cancels
            .filter_map(|(stop, _)| if let Stop::Cancel(event) = stop { Some(*event) } else { None })
            .collect()
    }

    /// Checks an honest member that sends or forwards an approval or a partial.
    pub(crate) fn passes_on(&self, member: MemberIndex, proposal: &Proposal) -> Result<(), String> {
        match self.stops.iter().find(|(stop, it)| stop.covers(proposal) && it.holders.contains(&member)) {
            Some((stop, _)) => Err(format!(
                "{member:?} sends a promise although it has a {}: {:?}",
                stop.name(),
                proposal.id()
            )),
            None => Ok(()),
        }
    }

    /// An honest member's own approval or partial leaves it. One that has left before cannot be recalled anyway.
    pub(crate) fn leaves(&mut self, member: MemberIndex, proposal: &Proposal, is_partial: bool) {
        if self.left.insert((member, proposal.id(), is_partial)) {
            let stops = self.stops.iter_mut();
            let confirmed =
                stops.filter(|(stop, it)| stop.covers(proposal) && it.confirmed_by.contains(&member));
            confirmed.for_each(|(_, standing)| _ = standing.undermined_by.insert(proposal.id()));
        }
    }

    /// Checks a payment that has enough signatures, whether or not the chain has taken it yet.
    pub(crate) fn completes(&self, proposal: &ProposalId) -> Result<(), String> {
        match self.stops.iter().find(|(_, standing)| standing.undermined_by.contains(proposal)) {
            Some((stop, _)) => {
                Err(format!("a payment is signed after a binding {}: {proposal:?}", stop.name()))
            }
            None => Ok(()),
        }
    }
}
