//! Sends this signer's stored approvals and partial signatures.

use crate::{coordinator::Coordinator, facts::tracked::Tracked, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Resends this signer's approvals and partial signatures. The outbox resubmits signed transactions by itself.
    pub(crate) fn resend_signing_records(&mut self) {
        let live = self.signing_records.own.keys().filter(|id| !self.signing_records.dead.contains_key(id));
        Vec::from_iter(live.copied()).into_iter().for_each(|id| self.send_signing_record(id));
        self.resume_proposals();
    }

    pub(crate) fn send_signing_record(&mut self, id: ProposalId) {
        self.send_approval(To::All, id);
        self.send_partial(To::All, id);
    }

    /// Sends a stored approval, with its partial signature if the quorum equals the threshold.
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

    /// Sends a stored partial signature, unless the approval carries it.
    pub(crate) fn send_partial(&mut self, to: To, id: ProposalId) {
        let own = self.to_send(&id).and_then(|tracked| tracked.own_partial());
        let Some(partial) = own.filter(|_| !self.setup.signs_at_once()) else { return };
        let signatures = partial.signatures.clone();
        self.out.send(to, &Message::Partial(PartialMessage { proposal: id, signatures }));
    }

    /// The proposal, if its approval and partial signature may be sent, however old they are. Quarantine allows only
    /// sweeps. A cancel, veto, freeze or halt blocks them, because a member that lacks it could finish the payment.
    fn to_send(&self, id: &ProposalId) -> Option<Tracked<'_>> {
        let withholds = R::holds(Rule::SweepsOnly) && self.readiness.quarantine.is_some();
        let tracked =
            self.facts().tracked(id).filter(|tracked| !withholds || tracked.is(ProposalKind::Sweep))?;
        tracked.body.as_ref().is_none_or(|body| !self.facts().is_stopped(body)).then_some(tracked)
    }
}
