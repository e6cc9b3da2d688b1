//! Keeps the *marks* that members wait for. A mark is a tag in a transaction of the group which says how many stops a
//! member has stored.
//!
//! Only the chain is outside every snapshot. A member that finds a higher number there than in its database has been
//! rolled back, even if all its peers were rolled back with it.

use igra_group::{Digest, tagged_hash};

use crate::prelude::*;

/// A mark's tag is this prefix, the number, and a MAC, so that no other member can put its owner into quarantine.
const PREFIX: [u8; 8] = *b"stopmark";
const MAC_TAG: &str = "igra.dev 2026 mark of a stop v1";

#[readonly::make]
#[derive(Default)]
pub(crate) struct Marks {
    key: Option<Digest>,
    record: MarkRecord,
    /// The mark of each member that may not be on the chain yet, including this member's.
    pub wishes: BTreeMap<MemberIndex, Wish>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Wish {
    pub tag: Tag,
    /// Since when the member has waited for this mark or for an earlier one.
    pub since: Millis,
    /// When the member last asked for it.
    pub asked: Millis,
    /// The last transaction with the tag that the chain accepted. A reorganisation may have removed it since.
    pub carrier: Option<TransactionId>,
}

impl Marks {
    pub(crate) fn restore(record: MarkRecord) -> Self {
        Self { record, ..Self::default() }
    }

    pub(crate) fn set_key(&mut self, key: Digest, setup: &Setup<impl Rules>) {
        self.key = Some(key);
        self.wish_own(setup);
    }

    /// Counts a new stop, which needs a new mark.
    pub(crate) fn count_stop(&mut self, setup: &Setup<impl Rules>, out: &mut Out) {
        self.set_number(self.record.number.saturating_add(1), setup, out);
    }

    pub(crate) fn has_counted(&self) -> bool {
        self.record.number > 0
    }

    /// Notes that a transaction may now carry this member's mark.
    pub(crate) fn release(&mut self, out: &mut Out) {
        if self.record.released != self.record.number {
            self.record.released = self.record.number;
            out.write(Row::mark(&self.record));
        }
    }

    /// Notes that the chain has a mark of any member at this DAA score.
    pub(crate) fn note_seen(&mut self, daa_score: u64, out: &mut Out) {
        if self.record.last_seen < Some(daa_score) {
            self.record.last_seen = Some(daa_score);
            out.write(Row::mark(&self.record));
        }
    }

    pub(crate) fn last_seen(&self) -> Option<u64> {
        self.record.last_seen
    }

    /// Notes the mark that a member asks for.
    pub(crate) fn ask(&mut self, member: MemberIndex, tag: Tag, now: Millis) {
        let new = Wish { tag, since: now, asked: now, carrier: None };
        let wish = self.wishes.entry(member).or_insert(new);
        *wish = match wish.carrier {
            _ if wish.tag == tag => Wish { asked: now, ..*wish },
            None => Wish { since: wish.since, ..new },
            Some(_) => new,
        };
    }

    /// Notes the tags of a transaction that the chain has accepted. Returns whether one of them counts more stops of
    /// this member than its database does.
    pub(crate) fn note_accepted(
        &mut self,
        transaction: TransactionId,
        tags: &BTreeSet<Tag>,
        setup: &Setup<impl Rules>,
        out: &mut Out,
    ) -> bool {
        let own =
            tags.iter().filter_map(|tag| number_of(tag).filter(|it| self.tag(*it, setup) == Some(*tag)));
        let unknown = own.max().filter(|number| *number > self.record.released);
        if let Some(number) = unknown {
            let since_rollback = self.record.number - self.record.released;
            self.record.released = number;
            self.set_number(number.saturating_add(since_rollback), setup, out);
        }
        for wish in self.wishes.values_mut().filter(|wish| tags.contains(&wish.tag)) {
            wish.carrier = Some(transaction);
        }
        unknown.is_some()
    }

    pub(crate) fn note_final(&mut self, tags: &BTreeSet<Tag>, me: MemberIndex, out: &mut Out) {
        if self.wishes.get(&me).is_some_and(|wish| tags.contains(&wish.tag)) {
            self.wishes.remove(&me);
            self.record.is_final = true;
            out.write(Row::mark(&self.record));
        }
    }

    fn set_number(&mut self, number: u64, setup: &Setup<impl Rules>, out: &mut Out) {
        self.record = MarkRecord { number, is_final: false, ..self.record };
        out.write(Row::mark(&self.record));
        self.wish_own(setup);
    }

    fn wish_own(&mut self, setup: &Setup<impl Rules>) {
        if let Some(tag) =
            self.tag(self.record.number, setup).filter(|_| self.has_counted() && !self.record.is_final)
        {
            self.ask(setup.me, tag, setup.now.monotonic);
        }
    }

    fn tag(&self, number: u64, setup: &Setup<impl Rules>) -> Option<Tag> {
        let (key, number) = (self.key?, number.to_be_bytes());
        let mut tag =
            tagged_hash(MAC_TAG, &[key.0.as_slice(), setup.group.id().as_bytes(), &number].concat());
        tag[..16].copy_from_slice(&[PREFIX, number].concat());
        Some(Tag::from_bytes(tag))
    }
}

/// Whether a proposal is a sweep that only carries marks.
pub(crate) fn is_mark(proposal: &Proposal) -> bool {
    proposal.kind == ProposalKind::Sweep && are_marks(&proposal.tags())
}

/// Whether there are tags, and all of them are marks.
pub(crate) fn are_marks(tags: &BTreeSet<Tag>) -> bool {
    !tags.is_empty() && tags.iter().all(|tag| number_of(tag).is_some())
}

/// The number of stops that a tag counts. None for the tag of a quarantine.
pub(crate) fn number_of(tag: &Tag) -> Option<u64> {
    tag.as_bytes().strip_prefix(&PREFIX)?.first_chunk().map(|number| u64::from_be_bytes(*number))
}
