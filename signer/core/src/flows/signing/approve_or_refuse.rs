//! Approves or refuses a proposal, and remembers the refusals of all members.

use crate::{
    coordinator::Coordinator, gate::permit::SigningStage, parts::proposals::responses::MAX_DETAIL, prelude::*,
};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_refuse(&mut self, from: MemberIndex, refuse: Refuse) -> Result<(), Ignored> {
        self.on_view(from, refuse.view);
        self.proposals.by_id.get(&refuse.proposal).ok_or(Ignored::UnknownProposal)?;
        self.proposals.add_refusal(from, &refuse, self.setup.now.monotonic);
        let Refuse { proposal, code, mut detail, .. } = refuse;
        if code == RefusalCode::NoVoidReason {
            self.show_contradictions(from, &proposal);
        }
        detail.truncate(detail.char_indices().nth(MAX_DETAIL).map_or(detail.len(), |(at, _)| at));
        self.out.note(Note::PeerRefused { from, proposal, code, detail });
        Ok(())
    }

    pub(crate) fn approve_or_refuse(&mut self, id: ProposalId, view: u64) {
        let Some(tracked) = self.facts().tracked(&id) else { return };
        let Some(proposal) = tracked.body() else { return };
        if tracked.own_under(self.setup.config).is_some() {
            return self.progress(id);
        }
        // The proposal is checked again when the verifier's result arrives.
        if tracked.is_asked || self.facts().awaits_proofs(proposal) {
            return;
        }
        match self.facts().gate(proposal, SigningStage::First { view }) {
            Ok(permit) => self.begin_approval(permit),
            Err(refusal) => self.refuse(id, view, &proposal.events.clone(), refusal),
        }
    }

    fn refuse(&mut self, id: ProposalId, view: u64, events: &[EventKey], refusal: Refusal) {
        self.turns.note_refused(events);
        if !self.proposals.refuse_once(events, (view, id, refusal.code)) {
            return;
        }
        let Refusal { code, detail, outpoints, events } = refusal;
        self.out.note(Note::Refused {
            proposal: id,
            code,
            detail: detail.clone(),
            outpoints: outpoints.clone(),
        });
        let refuse = Refuse { proposal: id, view, code, detail, outpoints, events };
        self.proposals.add_refusal(self.setup.me, &refuse, self.setup.now.monotonic);
        // The proposer has a different payment for these requests, and may not know of this signer's version.
        let differing = if code == RefusalCode::Check { refuse.events.clone() } else { Vec::new() };
        self.out.send(To::All, &Message::Refuse(refuse));
        for event in differing {
            if !self.facts().is_contested(&event) {
                self.announce(To::All, &event);
            }
        }
    }
}
