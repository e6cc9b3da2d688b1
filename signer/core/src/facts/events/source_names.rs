//! Refuses a request whose id was used for the same invoice under another source.
//!
//! An event's key is a hash of its source's name and its id, so a renamed source would make every old id payable again. A
//! member therefore keeps the name of each source that it or a peer ever had, and looks for an id under all of them.

use crate::{facts::Facts, prelude::*};

impl<R: Rules> Facts<'_, R> {
    /// The denial of a request that repeats one of another source.
    ///
    /// Two sources may well use the same ids. So under a source that the policy has, the same recipient and the same
    /// amount count, and under a former one either of them. An event whose payment is not known here always counts.
    pub(crate) fn repeat_of_other_source(&self, event: &VerifiedEvent) -> Option<Denial> {
        let mut others = self.policy.source_names.0.keys().filter(|name| **name != event.source).peekable();
        let id = others.peek().and_then(|_| event.evidence.request_id())?;
        let repeats = |name: &&SourceName| {
            let key = EventKey::of_request(self.setup.group.network(), &name.0, &id);
            let (asked, is_former) = (&event.payment, !self.policy.rules.sources.contains_key(*name));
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
        event < twin
            && self.events.waiting.contains(event)
            && self.events.waiting.contains(twin)
            && self.is_fresh(twin)
    }

    fn known_payment(&self, event: &EventKey) -> Option<Payment> {
        let open = || self.events.sessions.get(event).map(|session| session.event.payment.clone());
        self.accepted_payment(event).or_else(open).or_else(|| self.archive.tombstone(event)?.payment)
    }

    fn has_note_of(&self, event: &EventKey) -> bool {
        self.archive.has_ended(event)
            || self.chain.link(event).is_some()
            || self.events.disputed.contains_key(event)
            || self.own_approvals(event).next().is_some()
            || self.archive.closed(event).is_some_and(|note| note.denial.code != DenialCode::IdOfOtherSource)
    }
}
