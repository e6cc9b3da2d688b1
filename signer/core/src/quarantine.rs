//! Puts a signer into quarantine if its store may have lost promises, for example because an older copy of its disk was
//! restored.
//!
//! In quarantine a signer promises only sweeps. It leaves once every coin that a lost promise could spend has moved
//! under a tag that was drawn after the loss.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::tagged_hash;
use igra_tx::Tag;
use schemars::JsonSchema;
use serde::Serialize;

use crate::{
    AcceptedTransaction, BlockId, Coordinator, Effect, Ignored, InterventionKind, Missing, Note, Row, Step,
    StoreWarnings, UnixSeconds,
    gaps::{Gap, Gaps, Known},
    records::ChainRecord,
    rules::{Rule, Rules},
};

const TAG_TAG: &str = "igra.dev 2026 washing tag v1";

/// The reason why a signer thinks that its store lost promises.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    BorshSerialize,
    BorshDeserialize,
    JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum QuarantineCause {
    /// A peer showed a promise of this signer that the store lacks, or has with another content.
    PromiseUnknown,
    /// A peer showed a message of this signer from an epoch that the store had not reached.
    EpochUnknown,
    /// The store is empty, and the node shows coins or transactions of the group.
    StoreEmpty,
    /// The node shows a transaction with this signer's signature that the store does not know.
    SignatureUnknown,
    /// The store is a checkpoint that was made as a backup.
    Backup,
    /// The volume is not the one on which the store was made.
    OtherVolume,
    /// The store lacks writes that were synced.
    StoreBehind,
    /// The group's coins changed in a gap, no known transaction is the reason, and no other member can tell it.
    CoinsUnexplained,
}

/// The quarantine as it is recorded.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Quarantine {
    pub causes: BTreeSet<QuarantineCause>,
    pub since: UnixSeconds,
    /// None until it is drawn. It must be drawn after the last warning, and in this process.
    pub tag: Option<Tag>,
}

/// The quarantine, as the API shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct QuarantineView {
    /// All causes that were noticed.
    pub causes: BTreeSet<QuarantineCause>,
    /// When the first one was noticed.
    pub since: UnixSeconds,
    /// The tag under which the group's coins have to move. None until it is drawn.
    pub tag: Option<Tag>,
    /// Everything that the signer still waits for. If the list is empty, it leaves quarantine with the next update from
    /// its node.
    pub missing: Vec<Missing>,
}

/// Facts about this store's losses, and about the end of its payments. They are kept forever.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Past {
    /// The highest promise number of this signer that a peer showed and the store lacks. New promises get higher
    /// numbers.
    pub promise: u64,
    /// The epoch in which the last tag was drawn. The sweep under that tag covers all promises signed in earlier
    /// epochs.
    pub swept_from: u64,
    /// Whether the group moves to its successor. This signer then approves no more payments.
    pub moved: bool,
}

/// Whether a store that was empty at its first start is known to be as new as its group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum FirstStart {
    /// The store was empty at its first start, and the node has not shown the wallet since.
    Undecided,
    #[default]
    Decided,
    /// The node showed no coin, so the signer assumed that the group is as new as the store. But the node did not show
    /// the chain up to this DAA score.
    Assumed { unseen: u64 },
}

impl QuarantineCause {
    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::PromiseUnknown => "promise_unknown",
            Self::EpochUnknown => "epoch_unknown",
            Self::StoreEmpty => "store_empty",
            Self::SignatureUnknown => "signature_unknown",
            Self::Backup => "backup",
            Self::OtherVolume => "other_volume",
            Self::StoreBehind => "store_behind",
            Self::CoinsUnexplained => "coins_unexplained",
        }
    }
}

impl<R: Rules> Coordinator<R> {
    /// Handles the warnings that are there at a start. A start in quarantine needs another tag, because the store may
    /// have gone back in time once more.
    pub(crate) fn suspect_at_start(&mut self, warnings: StoreWarnings, step: &mut Step) {
        if R::holds(Rule::FreshTag)
            && let Some(quarantine) = &mut self.quarantine
        {
            quarantine.tag = None;
        }
        if self.quarantine.is_some() {
            self.miss_what_ended(step);
        }
        if warnings.backup {
            self.suspect(QuarantineCause::Backup, step);
        }
        if warnings.other_volume {
            self.suspect(QuarantineCause::OtherVolume, step);
        }
    }

    /// Enters quarantine, or starts it again with another tag.
    pub(crate) fn suspect(&mut self, cause: QuarantineCause, step: &mut Step) {
        if !R::holds(Rule::Quarantine) {
            return;
        }
        let since = self.now.utc;
        let quarantine =
            self.quarantine.get_or_insert(Quarantine { causes: BTreeSet::new(), since, tag: None });
        quarantine.causes.insert(cause);
        if R::holds(Rule::FreshTag) {
            quarantine.tag = None;
        }
        step.writes.push(Row::quarantine(quarantine));
        step.note(Note::Quarantined { cause });
        self.miss_what_ended(step);
        self.drop_doubted_date(step);
        self.end_comparison(step);
        self.recheck_all();
    }

    /// Drops the assumption that the group is as new as the store. Everything before its node's memory becomes a gap.
    pub(crate) fn miss_what_ended(&mut self, step: &mut Step) {
        let FirstStart::Assumed { unseen } = self.first_start else { return };
        self.first_start = FirstStart::Decided;
        self.gaps.add(Gap { from: 0, to: unseen, known: Known::Not });
        self.histories.clear();
        step.writes.push(Row::first_start(self.first_start));
        step.writes.push(Row::gaps(&self.gaps));
    }

    /// Checks that the store knows each transaction with this signer's signature. Once a tag is drawn, an unknown one
    /// is not a new warning, because it was signed before the tag was drawn.
    pub(crate) fn look_for_own_signature(&mut self, transaction: &AcceptedTransaction, step: &mut Step) {
        let own = transaction.signers.contains(&self.me) && !self.has_signed(&transaction.id);
        if own && self.own_tag().is_none() {
            self.suspect(QuarantineCause::SignatureUnknown, step);
        }
    }

    /// Decides once whether an empty store can be trusted, from the first wallet and chain that the node shows. The
    /// group must be as new as the store.
    pub(crate) fn decide_birth(&mut self, step: &mut Step) {
        if self.first_start != FirstStart::Undecided || !self.chain.synced || self.sink.is_none() {
            return;
        }
        self.first_start = FirstStart::Decided;
        self.recheck_all();
        let shown = |record: &ChainRecord| record.by_group || !record.pays.is_empty();
        if !self.chain.view.coins.is_empty() || self.chain.accepted.values().any(shown) {
            self.suspect(QuarantineCause::StoreEmpty, step);
        } else if self.quarantine.is_none() && self.gaps != Gaps::default() {
            // The node has shown no coins, so there is no history to miss, unless the wallet was emptied before.
            self.first_start =
                self.gaps.untold().map_or(FirstStart::Decided, |unseen| FirstStart::Assumed { unseen });
            if let FirstStart::Assumed { unseen } = self.first_start {
                self.lose_history(unseen, step);
            }
            self.gaps = Gaps::default();
            step.writes.push(Row::gaps(&self.gaps));
        }
        step.writes.push(Row::first_start(self.first_start));
    }

    /// Asks for random bytes if a tag is needed, once the node has shown the tip of its chain.
    pub(crate) fn draw_due(&mut self, step: &mut Step) {
        let needed = self.quarantine.as_ref().is_some_and(|quarantine| quarantine.tag.is_none());
        if needed && !self.drawing && self.sink.is_some() {
            self.drawing = true;
            step.effects.push(Effect::Draw);
        }
    }

    /// Draws the tag from random bytes and the latest block. So it could not be known before, neither by guessing nor
    /// from an older chain.
    pub(crate) fn on_drawn(&mut self, random: [u8; 32], step: &mut Step) -> Result<(), Ignored> {
        self.drawing = false;
        let (Some(quarantine), Some(sink)) = (&mut self.quarantine, self.sink) else {
            return Err(Ignored::NothingToDraw);
        };
        if quarantine.tag.is_some() {
            return Err(Ignored::NothingToDraw);
        }
        let tag = new_tag(&random, &sink);
        quarantine.tag = Some(tag);
        self.past.swept_from = self.epoch;
        step.writes.push(Row::quarantine(quarantine));
        step.writes.push(Row::past(&self.past));
        step.note(Note::TagDrawn { tag });
        self.greet_all(step);
        self.recheck_all();
        Ok(())
    }

    pub(crate) fn own_tag(&self) -> Option<Tag> {
        self.quarantine.as_ref().and_then(|quarantine| quarantine.tag)
    }

    pub(crate) fn quarantine_view(&self) -> Option<QuarantineView> {
        let Quarantine { causes, since, tag } = self.quarantine.clone()?;
        Some(QuarantineView { causes, since, tag, missing: self.missing() })
    }

    pub(crate) fn on_release(&mut self, reason: String, step: &mut Step) -> Result<(), Ignored> {
        let quarantine = self.quarantine.as_ref().ok_or(Ignored::NothingToClear)?;
        let causes: Vec<&str> = quarantine.causes.iter().map(|cause| cause.as_str()).collect();
        let about = causes.join(", ");
        self.past.swept_from = self.epoch;
        if let Some(through) = self.gaps.open().and(self.gaps.untold()) {
            self.lose_history(through, step);
        }
        self.gaps.close_on_word();
        step.writes.push(Row::gaps(&self.gaps));
        self.end_quarantine(step);
        self.intervene(InterventionKind::QuarantineReleased, about, reason, step);
        Ok(())
    }

    pub(crate) fn end_quarantine(&mut self, step: &mut Step) {
        self.quarantine = None;
        self.histories.clear();
        step.writes.push(Row::past(&self.past));
        step.writes.push(Row::end_quarantine());
        self.greet_all(step);
        self.ask_for_waiting_signatures(step);
        self.recheck_all();
    }
}

fn new_tag(random: &[u8; 32], sink: &BlockId) -> Tag {
    Tag::from_bytes(tagged_hash(TAG_TAG, &[random.as_slice(), sink.as_bytes()].concat()))
}
