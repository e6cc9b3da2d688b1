//! Handles messages from peers. It opens each message, checks whether it is new, and passes it on by its kind.

use std::collections::BTreeSet;

use igra_group::MemberIndex;
use igra_tx::{EventKey, Proposal, ProposalId};

use crate::{
    AuditHead, Coordinator, Effect, Ignored, MessageKind, Note, RefusalCode, Step, To,
    equivocation::Promised,
    health::Told,
    messages::{Announce, Body, Heard, Hello, Message, Opened, Propose, Refuse, Seen, Status, Unread, open},
    rate_limit::Answered,
    rules::Rules,
    session::Session,
    tracked::TrackedProposal,
    views::proposer,
};

// Proposals that are kept until the verifier has answered for their event.
const MAX_UNVERIFIED: usize = 256;
// The newest message of a member is kept, to be shown to it later, unless it is longer than this.
const MAX_SHOWN_BYTES: usize = 4_096;
// Proposals kept for one event.
const MAX_TRACKED: usize = 256;

/// The state that this signer keeps about another member.
#[derive(Clone, Debug, Default)]
pub(crate) struct Peer {
    pub up: bool,
    pub hello: Option<Hello>,
    /// The highest promise number seen under the member's signature. `last_approval` is the message with it.
    pub promise: u64,
    pub last_approval: Option<Vec<u8>>,
    pub promised: Promised,
    /// Its newest short message. If the member seems to have lost its store, this signer sends it back to the member.
    pub newest: Option<(Heard, Vec<u8>)>,
    /// Whether its newest messages were sent back to it since the last regular exchange.
    pub reminded: bool,
    /// Whether it was asked for proposals that name no event since the last regular exchange.
    pub asked: bool,
    pub answered: Answered,
    pub told: Told,
    /// Requests that have lapsed at it, and were not known here when it said so.
    pub lapsed: BTreeSet<igra_tx::EventKey>,
    /// The earliest DAA score at which it has said that the group paid.
    pub first_paid: Option<u64>,
}

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_peer(&mut self, member: MemberIndex, up: bool, step: &mut Step) -> Result<(), Ignored> {
        if self.group.member(member).is_none() || member == self.me {
            return Err(Ignored::UnknownMember);
        }
        let peer = self.peers.entry(member).or_default();
        (peer.up, peer.reminded, peer.asked) = (up, false, false);
        peer.told.last_heard = Some(self.now.utc);
        if up {
            // The peer may have missed where this signer's audit log ends, so that is sent again.
            self.audit.told = AuditHead::EMPTY;
            self.own_health.tell_again();
            self.say_hello(member, false, step);
        }
        Ok(())
    }

    pub(crate) fn promise_seen(&self, member: MemberIndex) -> u64 {
        if member == self.me { self.promise } else { self.peers.get(&member).map_or(0, |peer| peer.promise) }
    }

    pub(crate) fn on_received(&mut self, envelope: Vec<u8>, step: &mut Step) -> Result<(), Ignored> {
        let Opened { header, body } = open(&self.group, &envelope).map_err(Ignored::Unopened)?;
        if header.member == self.me {
            return self.on_own_message(&header, &body, step);
        }
        let last = self.duplicates.heard(header.member);
        let seen = self.duplicates.take(header.member, header.epoch, header.sequence);
        // A promise is valid however old it is and whoever relays it, so it does no harm to look at one again.
        let carries_promise = matches!(header.kind, MessageKind::Approve | MessageKind::Partial);
        let heard = Heard { epoch: header.epoch, sequence: header.sequence };
        if heard < last && header.kind == MessageKind::Hello || seen == Seen::OldEpoch && !carries_promise {
            self.remind(header.member, step);
        }
        match seen {
            Seen::New => self.note_heard(header.member, header.kind, heard, &envelope),
            Seen::Duplicate | Seen::OldEpoch if carries_promise => {}
            Seen::Duplicate => return Err(Ignored::Duplicate),
            Seen::OldEpoch => return Err(Ignored::OldEpoch),
        }
        let message = Message::read(header.kind, &body).map_err(|unread| match unread {
            Unread::Malformed => Ignored::Malformed(header.kind),
            Unread::Newer => Ignored::NewerVersion(header.kind),
        })?;
        let before = step.effects.len();
        if heard.epoch > last.epoch {
            self.show_audit_head(header.member, step);
            self.own_health.tell_again();
        }
        let heard = self.hear(header.member, heard, message, envelope, step);
        self.count_answers(header.member, &step.effects[before..]);
        heard
    }

    fn note_heard(&mut self, member: MemberIndex, kind: MessageKind, heard: Heard, envelope: &[u8]) {
        let peer = self.peers.entry(member).or_default();
        peer.told.last_heard = Some(self.now.utc);
        // Members of an earlier version do not know these kinds, which could not show them that they lost their store.
        if matches!(
            kind,
            MessageKind::Health
                | MessageKind::Ability
                | MessageKind::Lapsed
                | MessageKind::FormerSources
                | MessageKind::Reopen
                | MessageKind::FirstPaid
        ) {
            return;
        }
        if envelope.len() <= MAX_SHOWN_BYTES && peer.newest.as_ref().is_none_or(|(last, _)| *last < heard) {
            peer.newest = Some((heard, envelope.to_vec()));
        }
    }

    /// Sends a member its own newest messages. It sent messages that are older than ones already seen, so it may have
    /// lost its store or a part of it. It notices the loss from its own signatures.
    fn remind(&mut self, member: MemberIndex, step: &mut Step) {
        let peer = self.peers.entry(member).or_default();
        if std::mem::replace(&mut peer.reminded, true) {
            return;
        }
        let newest = peer.newest.as_ref().map(|(_, envelope)| envelope.clone());
        let shown: BTreeSet<Vec<u8>> = newest.into_iter().chain(peer.last_approval.clone()).collect();
        let relays = shown.into_iter().map(|envelope| Effect::Relay { to: To::Member(member), envelope });
        step.effects.extend(relays);
    }

    fn hear(
        &mut self,
        from: MemberIndex,
        at: Heard,
        message: Message,
        envelope: Vec<u8>,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        match message {
            Message::Hello(hello) => self.on_hello(from, hello, step),
            Message::Status(status) => self.on_status(from, status, step),
            Message::Announce(announce) => self.on_announce(from, announce, step),
            Message::Propose(propose) => self.on_propose(from, propose, step),
            Message::Approve(approve) => self.on_approve(from, approve, envelope, step),
            Message::Refuse(refuse) => self.on_refuse(from, refuse, step),
            Message::Certificate(certificate) => self.on_certificate(certificate, step),
            Message::Partial(partial) => self.on_partial(from, partial, envelope, step),
            Message::Final(claim) => self.on_final_claim(from, claim, envelope, step),
            Message::Hint(hint) => self.on_hint(from, hint),
            Message::Digest(digest) => {
                let heard = self.on_digest(from, digest, step);
                self.jump(step);
                heard
            }
            Message::Body(body) => self.on_body(body, step),
            Message::AskHistory(asked) => self.on_ask_history(from, asked, step),
            Message::History(page) => self.on_history(from, page, step),
            Message::Health(health) => self.on_health(from, health),
            Message::Ability(ability) => self.on_ability(from, at, ability),
            Message::Lapsed(announce) => self.on_lapsed(from, announce, step),
            Message::Reopen(announce) => self.on_reopen(from, announce, step),
            Message::FirstPaid(daa_score) => {
                self.on_first_paid(from, daa_score, step);
                Ok(())
            }
            Message::FormerSources(names) => self.on_former_sources(from, names, step),
            Message::Audit(head) => self.on_audit_head(from, at, head, envelope, step),
        }
    }

    /// Moves to a later view if enough members report one.
    pub(crate) fn jump(&mut self, step: &mut Step) {
        if self.views.jump(&self.group, self.now.monotonic) {
            self.view_moved(step);
        }
    }

    fn on_status(&mut self, from: MemberIndex, status: Status, step: &mut Step) -> Result<(), Ignored> {
        self.views.report(from, status.view);
        self.jump(step);
        Ok(())
    }

    fn on_announce(&mut self, from: MemberIndex, announce: Announce, step: &mut Step) -> Result<(), Ignored> {
        if self.unloaded.events.contains(&announce.event) {
            return Err(Ignored::KnownEvent);
        }
        if self.has_ended(&announce.event) {
            return Err(Ignored::FinalEvent);
        }
        if self.stays_closed(&announce.event) {
            return Err(Ignored::ClosedEvent);
        }
        if let Some(payload) = self.other_payment(&announce.event, &announce.evidence) {
            self.note_other_payment(&announce.event, from, payload, &announce.evidence, step);
            return Err(Ignored::Replayed);
        }
        // Other evidence for a known event may prove another payload, so the verifier has to see it.
        let known = self.sessions.get(&announce.event);
        if known.is_some_and(|session| session.event.evidence == announce.evidence) {
            self.note_same_payment(&announce.event, from);
            return Err(Ignored::KnownEvent);
        }
        self.verify(from, announce.evidence, step)
    }

    pub(crate) fn on_propose(
        &mut self,
        from: MemberIndex,
        propose: Propose,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let view = propose.view;
        if proposer(&self.group, view) != from {
            return Err(Ignored::NotTheProposer);
        }
        self.views.report(from, view);
        self.jump(step);
        let proposal =
            Proposal::decode(&propose.proposal).map_err(|_| Ignored::Malformed(MessageKind::Propose))?;
        if view < self.views.view {
            let status = Status { view: self.views.view };
            self.send(To::Member(from), &Message::Status(status), step);
            return Err(Ignored::StaleView);
        }
        if proposal.events.is_empty() {
            return self.on_internal_proposal(from, view, proposal, step);
        }
        if proposal.events.iter().any(|event| self.has_ended(event)) {
            return Err(Ignored::FinalEvent);
        }
        let id = proposal.id();
        if self.refuse_unloaded(from, id, &proposal, step)? {
            return Ok(());
        }
        self.wait_for_verifier(from, &propose, &proposal, step)?;
        for event in &proposal.events {
            let known = self.sessions.get(event).is_some_and(|session| session.proposals.contains(&id));
            if !known && !self.make_room(event) {
                return Err(Ignored::TooMany);
            }
        }
        if view > self.views.view {
            return self.keep_for_later(id, proposal, view, step);
        }
        // Only the first proposal counts for each event and view.
        let proposed = |event| self.sessions.get(event).and_then(|session| session.proposed_in(view));
        if proposal.events.iter().filter_map(proposed).any(|known| known != id) {
            return Err(Ignored::TooMany);
        }
        for event in &proposal.events {
            if let Some(session) = self.sessions.get_mut(event) {
                session.proposed = Some((view, id));
            }
        }
        self.know(id, proposal, view, step);
        if self.proposals.entry(id).own.is_some() && self.may_answer(from).is_ok() {
            // The proposer proposes it again, so some member lacks this signer's approval or partial.
            self.send_approval(To::All, id, step);
            self.send_partial(To::All, id, step);
        }
        self.answer(id, view, step);
        Ok(())
    }

    /// Refuses a proposal with accepted events that are only on disk, and returns whether it did. It loads none of them,
    /// so that the proposer cannot fill this signer's memory.
    fn refuse_unloaded(
        &mut self,
        from: MemberIndex,
        id: ProposalId,
        proposal: &Proposal,
        step: &mut Step,
    ) -> Result<bool, Ignored> {
        let unloaded = proposal.events.iter().filter(|event| self.unloaded_with(event).is_some());
        let events: Vec<EventKey> = unloaded.copied().collect();
        if events.is_empty() {
            return Ok(false);
        }
        self.may_answer(from)?;
        let (view, code) = (self.views.view, RefusalCode::Accepted);
        let detail = "an accepted transaction names the event".to_owned();
        let refuse = Refuse { proposal: id, view, code, detail, outpoints: Vec::new(), events };
        self.send(To::All, &Message::Refuse(refuse), step);
        Ok(true)
    }

    /// If a proposal names an unknown event, keeps it until the verifier has answered, and asks the proposer for the
    /// evidence.
    fn wait_for_verifier(
        &mut self,
        from: MemberIndex,
        propose: &Propose,
        proposal: &Proposal,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let unknown = |event: &&EventKey| !self.sessions.contains_key(event);
        let unknown: BTreeSet<EventKey> = proposal.events.iter().filter(unknown).copied().collect();
        let Some(first) = unknown.first().copied() else { return Ok(()) };
        if self.may_answer(from).is_ok() {
            self.ask(from, &unknown, step);
        }
        self.note_missed(&unknown);
        if self.unverified.len() < MAX_UNVERIFIED {
            self.unverified.insert(first, (from, propose.clone()));
        }
        Err(Ignored::UnknownEvent)
    }

    /// Keeps a proposal for a later view that too few members report so far.
    fn keep_for_later(
        &mut self,
        id: ProposalId,
        proposal: Proposal,
        view: u64,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        // A proposal for a distant view must not replace one for a nearer view.
        let here = self.views.view;
        let round = u64::from(self.group.threshold().members());
        let early = |event| self.sessions.get(event).and_then(|session: &Session| session.early);
        let nearer = |known: u64| known > here && known < view;
        if view > here.saturating_add(round)
            || proposal.events.iter().filter_map(early).any(|(known, _)| nearer(known))
        {
            return Err(Ignored::TooMany);
        }
        for event in &proposal.events {
            if let Some(session) = self.sessions.get_mut(event) {
                session.early = Some((view, id));
            }
        }
        self.know(id, proposal, view, step);
        Err(Ignored::EarlyView)
    }

    /// Whether an event has room for one more proposal. If it is full, this forgets proposals that do not bind this
    /// signer, those with the fewest approvals first.
    pub(crate) fn make_room(&mut self, event: &EventKey) -> bool {
        let Some(session) = self.sessions.get(event) else { return true };
        let excess = (session.proposals.len() + 1).saturating_sub(MAX_TRACKED);
        if excess == 0 {
            return true;
        }
        let kept = [session.proposed, session.early].map(|proposed| proposed.map(|(_, id)| id));
        let loose = |(id, tracked): &(ProposalId, &TrackedProposal)| {
            let bound = tracked.own.is_some() || tracked.assembled.is_some() || self.signing.contains_key(id);
            !bound && !kept.contains(&Some(*id))
        };
        let all_tracked =
            session.proposals.iter().filter_map(|id| self.proposals.get(id).map(|tracked| (*id, tracked)));
        let mut loose: Vec<_> = all_tracked.filter(loose).collect();
        loose.sort_by_key(|(id, tracked)| (tracked.approvals.len(), tracked.view, *id));
        let dropped: Vec<ProposalId> = loose.into_iter().take(excess).map(|(id, _)| id).collect();
        let enough = dropped.len() == excess;
        for id in dropped {
            self.drop_proposal(id);
        }
        enough
    }

    pub(crate) fn know(&mut self, id: ProposalId, proposal: Proposal, view: u64, step: &mut Step) {
        let tracked = self.proposals.entry(id);
        tracked.view = tracked.view.max(Some(view));
        if tracked.body.is_none() {
            self.adopt(id, proposal, step);
        }
    }

    fn on_refuse(&mut self, from: MemberIndex, refuse: Refuse, step: &mut Step) -> Result<(), Ignored> {
        self.views.report(from, refuse.view);
        self.jump(step);
        self.proposals.get(&refuse.proposal).ok_or(Ignored::UnknownProposal)?;
        self.take_refusal(from, &refuse);
        let Refuse { proposal, code, mut detail, .. } = refuse;
        detail.truncate(detail.char_indices().nth(100).map_or(detail.len(), |(at, _)| at));
        step.note(Note::PeerRefused { from, proposal, code, detail });
        Ok(())
    }

    /// Takes the body of a proposal whose id is known from approvals.
    fn on_body(&mut self, body: Body, step: &mut Step) -> Result<(), Ignored> {
        let proposal = Proposal::decode(&body.proposal).map_err(|_| Ignored::Malformed(MessageKind::Body))?;
        let id = proposal.id();
        let tracked = self.proposals.get(&id).ok_or(Ignored::UnknownProposal)?;
        if tracked.body.is_some() {
            return Err(Ignored::Duplicate);
        }
        let events = proposal.events.clone();
        self.adopt(id, proposal, step);
        events.into_iter().for_each(|event| self.recheck(event));
        Ok(())
    }
}
