//! Decides whether a member in quarantine may have lost what people forbade: cancels, vetoes, freezes and a timelock.
//!
//! The chain shows none of these, so a sweep does not make up for them. Their loss is harmless if more than n − q peers
//! have kept their stores, because every quorum then includes one of those. Otherwise a person must bring them back.

use crate::{facts::Facts, prelude::*};

impl<R: Rules> Facts<'_, R> {
    /// The state after a cause for quarantine is found. A known cause does not undo a confirmation.
    pub(crate) fn prohibitions_after(&self, cause: QuarantineCause) -> Prohibitions {
        if self.readiness.quarantine.as_ref().is_some_and(|it| it.causes.contains(&cause)) {
            return self.readiness.prohibitions;
        }
        let is_by_igra = |record: &ChainRecord| record.by_group && record.link.is_some();
        let found = match cause {
            QuarantineCause::StoreEmpty if self.chain.accepted.values().any(is_by_igra) => Prohibitions::Lost,
            QuarantineCause::StoreEmpty if self.gaps.list.open().is_some() => Prohibitions::LostIfUsed,
            // The wallet was funded before its signers ran, or the member was down for long.
            QuarantineCause::StoreEmpty | QuarantineCause::CoinsUnexplained => Prohibitions::Kept,
            QuarantineCause::PromiseUnknown
            | QuarantineCause::EpochUnknown
            | QuarantineCause::SignatureUnknown
            | QuarantineCause::Backup
            | QuarantineCause::OtherVolume
            | QuarantineCause::StoreBehind => Prohibitions::Lost,
        };
        found.max(self.readiness.prohibitions)
    }

    /// Whether an administrator must confirm the store before its quarantine ends.
    pub(crate) fn needs_confirmation(&self) -> bool {
        let may_have_lost = match self.readiness.prohibitions {
            Prohibitions::Kept => false,
            Prohibitions::LostIfUsed => {
                self.gaps.list.open().is_some() || !self.archive.tombstones_after(None, 1).is_empty()
            }
            Prohibitions::Lost => true,
        };
        let keepers = self.peers.known.keys().filter(|peer| self.peers.shows_kept_store(**peer));
        may_have_lost && keepers.count() <= self.setup.members() - self.setup.quorum()
    }
}
