//! Decides whether a member in quarantine may have lost its *prohibitions*: cancels, vetoes, freezes, halts and a
//! timelock.
//!
//! None of these is on the chain, so a sweep does not restore them. Their loss is harmless once enough peers with
//! intact databases have sent their cancels, vetoes and freezes to cover each one that a quorum had. Otherwise an
//! administrator must restore them.

use crate::{facts::Facts, prelude::*};

impl<R: Rules> Facts<'_, R> {
    /// The state of the prohibitions after a cause for quarantine is found. Only a confirmation since this start outlasts
    /// it, because the database may be a copy from an earlier quarantine.
    pub(crate) fn prohibitions_after(&self, cause: QuarantineCause) -> Prohibitions {
        if self.readiness.is_recovering() {
            return self.readiness.prohibitions;
        }
        let is_by_igra = |record: &ChainRecord| record.by_group && record.link.is_some();
        let found = match cause {
            QuarantineCause::StoreEmpty if self.chain.accepted.values().any(is_by_igra) => Prohibitions::Lost,
            QuarantineCause::StoreEmpty => Prohibitions::LostIfUsed,
            // A long outage looks like a rollback whose marks the Kaspa node has pruned.
            QuarantineCause::CoinsUnexplained
            | QuarantineCause::PromiseUnknown
            | QuarantineCause::EpochUnknown
            | QuarantineCause::SignatureUnknown
            | QuarantineCause::Backup
            | QuarantineCause::OtherVolume
            | QuarantineCause::StoreBehind => Prohibitions::Lost,
        };
        found.max(self.readiness.prohibitions)
    }

    /// Whether an administrator must confirm the database before the quarantine ends.
    pub(crate) fn needs_confirmation(&self) -> bool {
        let may_have_lost = match self.readiness.prohibitions {
            Prohibitions::Kept => false,
            Prohibitions::LostIfUsed => !self.is_new_group(),
            Prohibitions::Lost => true,
        };
        let keepers = || self.peers.known.keys().filter(|peer| self.has_stops_of(**peer));
        may_have_lost && keepers().count() < self.keepers_needed()
    }

    /// Whether the wallet was funded before its signers first ran: it has never paid, and this member is not the only
    /// one whose database is new.
    fn is_new_group(&self) -> bool {
        // Without a gap, the chain proves the wallet unused. A successor's tombstones are then its predecessor's.
        let is_unused = self.gaps.list == GapList::default()
            || self.gaps.list.open().is_none() && self.archive.tombstones_after(None, 1).is_empty();
        is_unused && (self.setup.members() == 1 || self.peers.has_quarantined())
    }

    /// The number of peers that must include an honest holder of each cancel, veto or freeze that a quorum had: the
    /// members outside that quorum may never have had it, and `max_faulty` more may be dishonest. A member without
    /// peers always needs an administrator.
    fn keepers_needed(&self) -> usize {
        (self.setup.max_down() + self.setup.max_faulty() + 1).min(self.setup.members() - 1).max(1)
    }

    /// Whether a peer kept its database, and this member has all its cancels, vetoes and freezes.
    fn has_stops_of(&self, peer: MemberIndex) -> bool {
        if !R::holds(Rule::StopsShared) {
            return self.peers.ability(peer).is_some_and(|ability| ability.trouble().is_none());
        }
        self.has_listed_stops(peer)
            && !self.peers.known[&peer].stops.unadopted().any(|it| self.lacks_stop(it))
    }

    pub(crate) fn has_listed_stops(&self, peer: MemberIndex) -> bool {
        let known = self.peers.known.get(&peer).zip(self.readiness.own_tag());
        known.is_some_and(|(peer, tag)| peer.stops.in_force.next_question(tag).is_none())
    }

    /// This member's unconfirmed policy, and the tag with which it asks for endorsements. The peers' sweeps can end the
    /// quarantine before their timelock ends, so its tag stays in use until a restart.
    pub(crate) fn policy_to_confirm(&self) -> Option<(&PolicySignature, Tag)> {
        let readiness = self.readiness;
        let tag = readiness.quarantine.as_ref().map_or(readiness.last_tag, |quarantine| quarantine.tag)?;
        let policy = readiness.signed_policy.as_ref().filter(|policy| policy.confirmed.is_none())?;
        let knows_loss = self.chain.synced && readiness.first_start != FirstStart::Undecided;
        (readiness.has_read_policy() && readiness.has_own_database() && knows_loss)
            .then_some((&policy.signature, tag))
    }

    /// The request for the next page of a peer's cancels, vetoes and freezes, while this member may have lost its own.
    pub(crate) fn stops_request_for(&self, peer: MemberIndex) -> Option<AskStops> {
        let asks = self.readiness.prohibitions != Prohibitions::Kept;
        let tag = self.readiness.own_tag().filter(|_| asks && R::holds(Rule::StopsShared))?;
        self.peers.known.get(&peer)?.stops.in_force.next_question(tag)
    }
}
