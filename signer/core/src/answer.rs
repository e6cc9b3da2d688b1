//! Approves or refuses a proposal, and remembers the refusals of all members.

use igra_group::MemberIndex;
use igra_tx::{EventKey, ProposalId};

use crate::{
    Coordinator, Note, RefusalCode, Step, To,
    gate::{Moment, Refusal},
    messages::{Message, Refuse},
    rules::Rules,
};

// So many characters of the cause of a refusal are kept.
const MAX_DETAIL: usize = 100;

impl<R: Rules> Coordinator<R> {
    /// Judges a proposal: approves it, or says once why not.
    pub(crate) fn answer(&mut self, id: ProposalId, view: u64, step: &mut Step) {
        let Some(tracked) = self.proposals.get(&id) else { return };
        let Some(proposal) = tracked.body.clone() else { return };
        if tracked.own_under(self.config).is_some() {
            return self.progress(id, step);
        }
        // The verifier's answer brings the proposal here again.
        if self.signing.contains_key(&id) || self.awaits_proofs(&proposal) {
            return;
        }
        match self.gate(&proposal, Moment::First { view }) {
            Ok(permit) => self.begin_approval(permit, step),
            Err(refusal) => self.refuse(id, view, &proposal.events, refusal, step),
        }
    }

    fn refuse(&mut self, id: ProposalId, view: u64, events: &[EventKey], refusal: Refusal, step: &mut Step) {
        let said = (view, id, refusal.code);
        if events.is_empty() && self.internal.refused.replace(said) == Some(said) {
            return;
        }
        for event in events {
            let Some(session) = self.sessions.get_mut(event) else { continue };
            if session.refused == Some(said) {
                return;
            }
            session.refused = Some(said);
        }
        let Refusal { code, detail, outpoints, events } = refusal;
        step.note(Note::Refused { proposal: id, code, detail: detail.clone(), outpoints: outpoints.clone() });
        let refuse = Refuse { proposal: id, view, code, detail, outpoints, events };
        self.take_refusal(self.me, &refuse);
        // The proposer holds another payment of these events, and may not know that this signer does.
        let differing = if code == RefusalCode::Check { refuse.events.clone() } else { Vec::new() };
        self.send(To::All, &Message::Refuse(refuse), step);
        for event in differing {
            if !self.is_contested(&event) {
                self.announce(To::All, &event, step);
            }
        }
    }

    /// Remembers the refusal of a member, so that later proposals can avoid its cause.
    pub(crate) fn take_refusal(&mut self, from: MemberIndex, refuse: &Refuse) {
        let Some(tracked) = self.proposals.get_mut(&refuse.proposal) else { return };
        tracked.refusals.insert(from, refuse.view);
        // People read this text of a peer in terminals and pages.
        let is_plain = |letter: &char| letter.is_ascii_graphic() || *letter == ' ';
        let detail: String = refuse.detail.chars().filter(is_plain).take(MAX_DETAIL).collect();
        let named = |event: &&EventKey| refuse.events.is_empty() || refuse.events.contains(event);
        for event in tracked.events.iter().filter(named) {
            let Some(session) = self.sessions.get_mut(event) else { continue };
            session.refusals.insert(from, (refuse.code, detail.clone()));
            // It says so again if that still holds.
            session.lapsed_at.remove(&from);
            if !refuse.events.is_empty() {
                session.refused_by_name.insert(from, refuse.view);
            }
        }
        let Some(body) = &tracked.body else { return };
        let concerned = body.outpoints();
        for outpoint in refuse.outpoints.iter().filter(|outpoint| concerned.contains(outpoint)) {
            self.refused_coins.entry(*outpoint).or_default().insert(from, self.now.monotonic);
        }
    }
}
