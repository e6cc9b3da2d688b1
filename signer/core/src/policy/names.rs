//! Refuses a request whose id was used for the same invoice under another source.
//!
//! An event's key is a hash of its source's name and its id, so a renamed source would make every old id payable again. A
//! member therefore keeps the name of each source that it or a peer ever had, and looks for an id under all of them.

use std::collections::{BTreeMap, BTreeSet};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;
use igra_tx::{EventKey, Payment};

use crate::{
    Coordinator, Denial, DenialCode, Family, Ignored, Row, SourceName, Step, To, VerifiedEvent,
    messages::Message, rules::Rules, volume::VolumeEntry,
};

// Maximum number of names that are kept on the word of one peer, and their greatest length in bytes.
const MAX_TOLD: usize = 64;
const MAX_NAME_BYTES: usize = 128;
// Maximum number of names in one message.
const MAX_SENT: usize = 256;
const PAGE: usize = 1_000;

/// The names of all sources, each with the member from which this signer has it.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct SourceNames(pub BTreeMap<SourceName, MemberIndex>);

impl<R: Rules> Coordinator<R> {
    /// The denial of a request that repeats one of another source.
    ///
    /// Two sources may well use the same ids. So under a source that the policy has, the same recipient and the same
    /// amount count, and under a former one either of them. An event whose payment is not known here always counts.
    pub(crate) fn repeat_of_other_source(&self, event: &VerifiedEvent) -> Option<Denial> {
        let mut others = self.source_names.0.keys().filter(|name| **name != event.source).peekable();
        let id = others.peek().and_then(|_| event.evidence.request_id())?;
        let repeats = |name: &&SourceName| {
            let key = EventKey::of_request(self.group.network(), &name.0, &id);
            let (asked, is_former) = (&event.payment, !self.policy.sources.contains_key(*name));
            if !is_former && self.goes_before(&asked.event, &key) {
                return false;
            }
            match self.known_payment(&key) {
                Some(first) if is_former => {
                    first.recipient == asked.recipient || first.amount == asked.amount
                }
                Some(first) => first.recipient == asked.recipient && first.amount == asked.amount,
                None => self.has_note_of(&key),
            }
        };
        let source = others.find(repeats)?;
        Some(Denial::new(DenialCode::IdOfOtherSource, "sources", &source.0, "a new id"))
    }

    /// Different members may have taken the same id under two sources. The lower key goes on, so all choose the same.
    fn goes_before(&self, event: &EventKey, twin: &EventKey) -> bool {
        event < twin && self.waiting.contains(event) && self.waiting.contains(twin) && self.is_fresh(twin)
    }

    fn known_payment(&self, event: &EventKey) -> Option<Payment> {
        let open = || self.sessions.get(event).map(|session| session.event.payment.clone());
        self.accepted_payment(event).or_else(open).or_else(|| self.tombstone(event)?.payment)
    }

    fn has_note_of(&self, event: &EventKey) -> bool {
        self.has_ended(event)
            || self.chain.link(event).is_some()
            || self.disputed.contains_key(event)
            || self.own_approvals(event).next().is_some()
            || self.closed(event).is_some_and(|note| note.denial.code != DenialCode::IdOfOtherSource)
    }

    /// Records the sources of the present policy. Stores of earlier versions keep no names, but their open events and
    /// their last payments have them.
    pub(crate) fn keep_source_names(&mut self, step: &mut Step) {
        let mut names: BTreeSet<SourceName> = self.policy.sources.keys().cloned().collect();
        if self.source_names.0.is_empty() {
            names.extend(self.sessions.values().map(|session| session.event.source.clone()));
            let mut page = self.archive.after::<VolumeEntry>(Family::Paid, None, PAGE);
            while let Some((last, _)) = page.last() {
                let next = self.archive.after(Family::Paid, Some(last), PAGE);
                names.extend(std::mem::replace(&mut page, next).into_iter().map(|(_, paid)| paid.source));
            }
        }
        self.keep_names(names, step);
    }

    /// Records names on this signer's own word.
    pub(crate) fn keep_names(&mut self, names: impl IntoIterator<Item = SourceName>, step: &mut Step) {
        let (before, me) = (self.source_names.clone(), self.me);
        self.source_names
            .0
            .extend(names.into_iter().filter(|name| !name.0.is_empty()).map(|name| (name, me)));
        if self.source_names != before {
            step.writes.push(Row::source_names(&self.source_names));
        }
    }

    /// Tells a peer the former names, which it lacks if its store is younger than a rename.
    pub(crate) fn tell_former_sources(&mut self, peer: MemberIndex, step: &mut Step) {
        let mut names: Vec<SourceName> = self
            .source_names
            .0
            .keys()
            .filter(|name| !self.policy.sources.contains_key(*name))
            .cloned()
            .collect();
        // A liar's names must not push out those that this signer had itself.
        names.sort_by_key(|name| self.source_names.0.get(name) != Some(&self.me));
        names.truncate(MAX_SENT);
        if !names.is_empty() {
            self.send(To::Member(peer), &Message::FormerSources(names), step);
        }
    }

    /// One member's word is enough. A name that no source ever had finds no event.
    pub(crate) fn on_former_sources(
        &mut self,
        from: MemberIndex,
        mut names: Vec<SourceName>,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let known = &mut self.source_names.0;
        names.retain(|name| name.0.len() <= MAX_NAME_BYTES && !known.contains_key(name));
        names.truncate(MAX_TOLD.saturating_sub(known.values().filter(|teller| **teller == from).count()));
        if names.is_empty() {
            return Err(Ignored::Duplicate);
        }
        known.extend(names.into_iter().map(|name| (name, from)));
        step.writes.push(Row::source_names(&self.source_names));
        self.recheck_all();
        Ok(())
    }
}
