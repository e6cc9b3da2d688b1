//! Puts a signer into quarantine if its database may have lost signing records, for example because an older copy of
//! its disk was restored.
//!
//! In quarantine a signer signs only sweeps. It leaves once every UTXO that a forgotten transaction could spend has
//! been swept under a *tag*: a random value in the payload, which was generated after the loss.

use igra_group::tagged_hash;

use super::{Readiness, tags::ActiveTags};
use crate::prelude::*;

const TAG_TAG: &str = "igra.dev 2026 washing tag v1";

impl Readiness {
    pub(crate) fn own_tag(&self) -> Option<Tag> {
        self.quarantine.as_ref().and_then(|quarantine| quarantine.tag)
    }

    /// The known tags that the group's transactions carry: this signer's, and one of each peer in quarantine.
    pub(crate) fn served_tags(&self) -> BTreeSet<Tag> {
        self.active_tags.served().chain(self.own_tag()).collect()
    }

    pub(crate) fn assumed_through(&self) -> Option<u64> {
        match self.first_start {
            FirstStart::Assumed { unseen } => Some(unseen),
            FirstStart::Undecided | FirstStart::Decided => None,
        }
    }

    /// Enters quarantine, or restarts it with a new tag.
    pub(crate) fn enter_quarantine<R: Rules>(
        &mut self,
        cause: QuarantineCause,
        setup: &Setup<R>,
        out: &mut Out,
    ) {
        let quarantine = self.quarantine.get_or_insert(Quarantine {
            causes: BTreeSet::new(),
            since: setup.now.utc,
            tag: None,
        });
        quarantine.causes.insert(cause);
        quarantine.tag.take_if(|_| R::holds(Rule::FreshTag));
        out.write(Row::quarantine(quarantine));
        out.note(Note::Quarantined { cause });
        self.unconfirm_policy(out);
    }

    pub(crate) fn draw_due(&mut self, out: &mut Out) {
        if self.quarantine.as_ref().is_some_and(|quarantine| quarantine.tag.is_none()) && !self.drawing {
            self.drawing = true;
            out.draw();
        }
    }

    /// Derives the quarantine tag from random bytes and the latest block, so that it can neither be guessed nor be
    /// known from an older chain.
    pub(crate) fn draw_tag(
        &mut self,
        random: [u8; 32],
        sink: Option<BlockId>,
        out: &mut Out,
    ) -> Result<(), Ignored> {
        self.drawing = false;
        let needy = self.quarantine.as_mut().filter(|quarantine| quarantine.tag.is_none());
        let (quarantine, sink) = needy.zip(sink).ok_or(Ignored::NothingToDraw)?;
        let tag = Tag::from_bytes(tagged_hash(TAG_TAG, &[random.as_slice(), sink.as_bytes()].concat()));
        quarantine.tag = Some(tag);
        self.note_swept_from(out.epoch);
        let quarantine = self.quarantine.as_ref().expect("it has just got its tag");
        out.write_all([Row::quarantine(quarantine), Row::past(&self.past)]);
        out.note(Note::TagDrawn { tag });
        Ok(())
    }

    /// Ends the quarantine. After an administrator's release, the approvals of earlier epochs count as swept.
    pub(crate) fn end_quarantine(&mut self, is_released: bool, out: &mut Out) {
        if is_released {
            self.note_swept_from(out.epoch);
        }
        self.last_tag = self.quarantine.take().and_then(|quarantine| quarantine.tag);
        self.set_copy(false, out);
        self.set_prohibitions(Prohibitions::Kept, out);
        out.write_all([Row::past(&self.past), Row::end_quarantine()]);
    }

    fn note_swept_from(&mut self, epoch: u64) {
        self.past.swept_from = epoch;
        if self.has_doubted {
            self.recovered_below = epoch;
        }
    }

    /// Whether the present quarantine already deals with everything that the database lost before this start.
    pub(crate) fn is_recovering(&self) -> bool {
        self.quarantine.is_some() && self.has_doubted
    }

    pub(crate) fn set_copy(&mut self, is_copy: bool, out: &mut Out) {
        if std::mem::replace(&mut self.is_copy, is_copy) != is_copy {
            out.write(if is_copy { Row::copy() } else { Row::rejoined() });
        }
    }

    pub(crate) fn set_prohibitions(&mut self, state: Prohibitions, out: &mut Out) {
        self.has_doubted |= state == Prohibitions::Lost;
        if std::mem::replace(&mut self.prohibitions, state) != state {
            out.write(if state == Prohibitions::Kept {
                Row::prohibitions_kept()
            } else {
                Row::prohibitions(state)
            });
        }
    }

    pub(crate) fn set_first_start(&mut self, first_start: FirstStart, out: &mut Out) {
        self.first_start = first_start;
        out.write(Row::first_start(first_start));
    }

    /// Records the highest promise number of this signer that a peer has shown and the database lacks.
    pub(crate) fn note_lost_promise(&mut self, promise: u64, out: &mut Out) {
        self.past.promise = promise;
        out.write(Row::past(&self.past));
    }

    pub(crate) fn active_tags_mut(&mut self) -> &mut ActiveTags {
        &mut self.active_tags
    }
}
