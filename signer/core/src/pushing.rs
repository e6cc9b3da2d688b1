//! Answers the digests of peers: sends a peer what it lacks, and asks it for what this signer lacks.
//!
//! Everything that is sent proves itself: events by their evidence, bodies by their hash, approvals and partials by
//! their signatures. So it does not matter which member sends it.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use igra_group::MemberIndex;
use igra_tx::{EventKey, Proposal, ProposalId};

use crate::{
    Coordinator, Effect, Ignored, Step, To,
    catch_up::{MAX_PROPOSALS, MAX_PUSHED},
    internal::INTERNAL,
    messages::{Announce, Body, Digest, Entry, KnownProposal, MAX_DIGEST_ENTRIES, Message, Propose, bit},
    rules::Rules,
    tracked::TrackedProposal,
};

impl<R: Rules> Coordinator<R> {
    /// Sends a peer what it lacks, and asks it for what this signer lacks.
    pub(crate) fn on_digest(
        &mut self,
        from: MemberIndex,
        digest: Digest,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        if digest.entries.len() > MAX_DIGEST_ENTRIES || digest.from > digest.to {
            return Err(Ignored::TooMany);
        }
        self.views.report(from, digest.view);
        self.may_answer(from)?;
        let theirs: BTreeMap<EventKey, &Entry> =
            digest.entries.iter().map(|entry| (entry.event, entry)).collect();
        let range = (Bound::Included(digest.from), Bound::Included(digest.to));
        let internal = (digest.from == INTERNAL && !self.internal.proposals.is_empty()).then_some(INTERNAL);
        let ours: Vec<EventKey> = internal.into_iter().chain(self.ours_first(range)).collect();
        let before = step.effects.len();
        for event in ours {
            if step.effects.len() - before >= MAX_PUSHED {
                break;
            }
            self.push(from, event, theirs.get(&event).copied(), step);
        }
        let mut lacking = BTreeSet::new();
        for entry in &digest.entries {
            if self.has_ended(&entry.event) {
                self.state_end(from, entry.event, step);
                continue;
            }
            for known in entry.proposals.iter().take(MAX_PROPOSALS) {
                self.state_death(from, entry.event, &known.proposal, step);
            }
            if self.lacks(entry) && !self.reopen(&entry.event, from, step) {
                lacking.insert(entry.event);
            }
        }
        if !digest.answer {
            self.ask(from, &lacking, step);
        }
        Ok(())
    }

    /// This signer's events in a range, as many as one digest may concern, the waiting ones first. Lapsed ones come
    /// last, because they are told with every digest.
    fn ours_first(&self, range: (Bound<EventKey>, Bound<EventKey>)) -> Vec<EventKey> {
        let most = MAX_DIGEST_ENTRIES + MAX_PUSHED;
        let waiting: Vec<EventKey> = self.waiting.range(range).take(most).copied().collect();
        let rest = most - waiting.len();
        let others = self.open_keys(range, most).into_iter();
        let others = others.filter(|event| !self.waiting.contains(event)).take(rest);
        let (lapsed, waiting): (Vec<EventKey>, Vec<EventKey>) =
            waiting.into_iter().partition(|event| self.has_lapsed(event));
        waiting.into_iter().chain(others).chain(lapsed).collect()
    }

    fn push(&mut self, to: MemberIndex, event: EventKey, theirs: Option<&Entry>, step: &mut Step) {
        let nothing = Entry { event, proposals: Vec::new() };
        let Some(entry) = theirs.or((event == INTERNAL).then_some(&nothing)) else {
            return self.announce(To::Member(to), &event, step);
        };
        let has: BTreeMap<ProposalId, &KnownProposal> =
            entry.proposals.iter().map(|known| (known.proposal, known)).collect();
        if self.has_lapsed(&event) {
            self.show_evidence(To::Member(to), &event, Message::Lapsed, step);
        }
        let ids: Vec<ProposalId> = self.tellable(&event).into_iter().map(|(id, _)| id).collect();
        for id in ids {
            self.push_proposal(to, event, id, has.get(&id).copied(), step);
        }
    }

    fn push_proposal(
        &mut self,
        to: MemberIndex,
        event: EventKey,
        id: ProposalId,
        theirs: Option<&KnownProposal>,
        step: &mut Step,
    ) {
        let Some(tracked) = self.proposals.get(&id) else { return };
        let Some(body) = tracked.body.clone() else { return };
        let none = KnownProposal { proposal: id, body: false, approvals: 0, partials: 0 };
        let theirs = *theirs.unwrap_or(&none);
        let lacking = |has: u16, member: &MemberIndex| *member != to && has & bit(*member) == 0;
        // If quorum and threshold are equal, the approval carries the partial.
        let approvals = tracked.approvals.iter().filter(|(member, _)| lacking(theirs.approvals, member));
        let partials =
            tracked.partial_envelopes.iter().filter(|(member, _)| lacking(theirs.partials, member));
        let envelope: Vec<Vec<u8>> = approvals
            .map(|(_, promise)| promise.envelope.clone())
            .chain(partials.map(|(_, envelope)| envelope.clone()))
            .collect();
        step.effects
            .extend(envelope.into_iter().map(|envelope| Effect::Relay { to: To::Member(to), envelope }));
        if lacking(theirs.approvals, &self.me) {
            self.send_approval(To::Member(to), id, step);
        }
        if lacking(theirs.partials, &self.me) {
            self.send_partial(To::Member(to), id, step);
        }
        if !theirs.body {
            self.send_body(to, event, id, &body, step);
        }
    }

    /// Sends the body of a proposal. The proposer proposes it again to a peer in the same view. In any other case the
    /// body is only shown, and only if the proposal has an approval, because a peer does not take a body that no
    /// approval names.
    fn send_body(
        &mut self,
        to: MemberIndex,
        event: EventKey,
        id: ProposalId,
        body: &Proposal,
        step: &mut Step,
    ) {
        let engaged = self.proposals.get(&id).is_some_and(TrackedProposal::has_approvals);
        let view = self.views.view;
        let proposed = match event {
            INTERNAL => self.internal.proposed_in(view),
            _event => self.sessions.get(&event).and_then(|session| session.proposed_in(view)),
        };
        let proposed = proposed == Some(id);
        let proposal = borsh::to_vec(body).expect("a vector takes all bytes");
        let all_tracked = proposed && self.views.proposer(&self.group) == self.me;
        if all_tracked {
            let propose = Propose { view, proposal: proposal.clone() };
            self.send(To::Member(to), &Message::Propose(propose), step);
        }
        if engaged && !(all_tracked && self.views.reported(to) == view) {
            self.send(To::Member(to), &Message::Body(Body { proposal }), step);
        }
    }

    pub(crate) fn announce(&mut self, to: To, event: &EventKey, step: &mut Step) {
        if !self.is_overdue(event) {
            self.show_evidence(to, event, Message::Announce, step);
        } else if self.has_lapsed(event) {
            self.show_evidence(to, event, Message::Lapsed, step);
        }
    }

    fn show_evidence(&mut self, to: To, event: &EventKey, message: fn(Announce) -> Message, step: &mut Step) {
        let known = self.sessions.get(event).map(|session| session.event.evidence.clone());
        let known = known.or_else(|| self.unloaded_event(event).map(|record| record.event.evidence));
        let Some(evidence) = known else { return };
        let announce = Announce { event: *event, evidence };
        self.send(to, &message(announce), step);
    }

    /// Whether a peer's entry names something that this signer lacks.
    fn lacks(&self, entry: &Entry) -> bool {
        if self.unloaded.events.contains(&entry.event) {
            return false;
        }
        if entry.event != INTERNAL && !self.sessions.contains_key(&entry.event) {
            let approved = entry.proposals.iter().any(|theirs| theirs.approvals != 0);
            return approved || !self.stays_closed(&entry.event);
        }
        entry.proposals.iter().any(|theirs| {
            let Some(tracked) = self.proposals.get(&theirs.proposal) else {
                return theirs.body || theirs.approvals != 0;
            };
            let known = self.known(theirs.proposal, tracked);
            let others = !bit(self.me);
            let new = |theirs: u16, ours: u16| theirs & !ours & others != 0;
            tracked.is_live()
                && (theirs.body && !known.body
                    || new(theirs.approvals, known.approvals)
                    || new(theirs.partials, known.partials))
        })
    }
}
