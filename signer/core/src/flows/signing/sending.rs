//! Sends the promises that this signer has recorded.

use crate::{coordinator::Coordinator, facts::tracked::Tracked, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Sends this signer's approval and partial to all, as far as it has them.
    pub(crate) fn send_promises(&mut self, id: ProposalId) {
        self.send_approval(To::All, id);
        self.send_partial(To::All, id);
    }

    /// Sends a recorded approval, with its partial if q = m.
    pub(crate) fn send_approval(&mut self, to: To, id: ProposalId) {
        let Some(tracked) = self.to_send(&id) else { return };
        let Some(own) = tracked.own_under(self.setup.config) else { return };
        let partial = tracked.own_partial().filter(|_| self.setup.signs_at_once());
        let approve = Approve {
            proposal: id,
            events: own.events.clone(),
            config: own.config,
            promise: own.promise,
            view: self.turns.views.view,
            signatures: partial.map(|partial| partial.signatures.clone()),
        };
        self.out.send(to, &Message::Approve(approve));
    }

    /// Sends a recorded partial, unless the approval carries it.
    pub(crate) fn send_partial(&mut self, to: To, id: ProposalId) {
        let own = self.to_send(&id).and_then(|tracked| tracked.own_partial());
        let Some(partial) = own.filter(|_| !self.setup.signs_at_once()) else { return };
        let signatures = partial.signatures.clone();
        self.out.send(to, &Message::Partial(PartialMessage { proposal: id, signatures }));
    }

    /// A signer in quarantine sends only promises for sweeps. That also holds for promises made before. A member
    /// that lacks a stop could complete the payment, so it gets no promise of a stopped one.
    fn to_send(&self, id: &ProposalId) -> Option<Tracked<'_>> {
        let withholds = R::holds(Rule::SweepsOnly) && self.readiness.quarantine.is_some();
        let tracked =
            self.facts().tracked(id).filter(|tracked| !withholds || tracked.is(ProposalKind::Sweep))?;
        tracked.body.as_ref().is_none_or(|body| !self.facts().is_stopped(body)).then_some(tracked)
    }
}
