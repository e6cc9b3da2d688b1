//! Decides whether this signer approves or signs a proposal. No signature is asked for or kept without a [`Permit`],
//! and only this module can make one.

mod permit;

pub(crate) use permit::{Moment, Permit};

use igra_tx::{CheckError, EventKey, Outpoint, Payment, Proposal, ProposalKind, Terms, check, check_again};

use crate::{
    Coordinator, DenialCode, RefusalCode, Verdict,
    rules::{Rule, Rules},
    session::Session,
    tracked::TrackedProposal,
    volume::{VolumeEntry, VolumeState},
};

/// Why a proposal is not approved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Refusal {
    pub code: RefusalCode,
    pub detail: String,
    pub outpoints: Vec<Outpoint>,
    /// The events that are the reason. Empty if the reason is the transaction.
    pub events: Vec<EventKey>,
}

impl Refusal {
    pub(crate) fn new(code: RefusalCode, detail: impl ToString) -> Self {
        Self { code, detail: detail.to_string(), outpoints: Vec::new(), events: Vec::new() }
    }

    fn about(self, event: &EventKey) -> Self {
        Self { events: vec![*event], ..self }
    }
}

impl<R: Rules> Coordinator<R> {
    /// The permit for a proposal, if it passes every check of this moment.
    ///
    /// After the first time the coins are not checked again, because an accepted rival may spend them only for a while.
    /// After the approval the policy's verdict is not asked again, because the approval relied on it.
    pub(crate) fn gate(&self, proposal: &Proposal, moment: Moment) -> Result<Permit, Refusal> {
        self.may_promise(proposal.kind)?;
        match moment {
            Moment::First { .. } => {
                self.refuse_without_node()?;
                self.judge_purpose(proposal)?;
                self.judge_transaction(proposal)?;
                self.refuse_reserved(proposal)?;
            }
            Moment::Signed { .. } => {
                self.judge_purpose(proposal)?;
                self.judge_transaction_again(proposal)?;
            }
            Moment::Partial => {
                self.judge_purpose_again(proposal)?;
                self.judge_transaction_again(proposal)?;
            }
        }
        self.is_anchored(proposal).map_err(|conflict| Refusal::new(RefusalCode::Anchor, conflict))?;
        Ok(Permit::new(proposal, moment))
    }

    /// Whether this signer would approve a proposal now.
    pub(crate) fn would_approve(&self, proposal: &Proposal) -> bool {
        self.gate(proposal, Moment::First { view: self.views.view }).is_ok()
    }

    fn refuse_without_node(&self) -> Result<(), Refusal> {
        let refusal = || Refusal::new(RefusalCode::NodeNotSynced, "this member's node is not synced");
        self.chain.synced.then_some(()).ok_or_else(refusal)
    }

    /// Checks the purpose of a proposal: all its events together, or what the group does with its own coins.
    pub(crate) fn judge_purpose(&self, proposal: &Proposal) -> Result<(), Refusal> {
        match proposal.kind {
            ProposalKind::Pay => self.judge_payments(&proposal.events),
            ProposalKind::Void => self.judge_voids(&proposal.events),
            ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => {
                self.judge_internal(proposal)
            }
        }
    }

    /// Checks that each event is allowed together with those before it. The refusal names all events that are not.
    fn judge_payments(&self, events: &[EventKey]) -> Result<(), Refusal> {
        if events.len() > usize::from(self.policy.batch.most) {
            return Err(Refusal::new(RefusalCode::Policy, "batch"));
        }
        let mut beside = Vec::new();
        let mut refused: Option<Refusal> = None;
        for event in events {
            match self.judge_payment(event, &beside) {
                Ok(entry) => beside.push(entry),
                Err(refusal) => match &mut refused {
                    Some(first) => first.events.push(*event),
                    None => refused = Some(refusal.about(event)),
                },
            }
        }
        refused.map_or(Ok(()), Err)?;
        if events.iter().any(|event| self.exit_prefix(event) != self.exit_prefix_of_all(events)) {
            return Err(Refusal::new(RefusalCode::Policy, "exits share no transaction with other events"));
        }
        Ok(())
    }

    /// Checks whether an event may be paid together with others, and returns its entry for the volumes.
    pub(crate) fn judge_payment(
        &self,
        event: &EventKey,
        beside: &[(EventKey, VolumeEntry)],
    ) -> Result<(EventKey, VolumeEntry), Refusal> {
        self.refuse_ended(event)?;
        if self.chain.link(event).is_some() {
            return Err(Refusal::new(RefusalCode::Accepted, "an accepted transaction names the event"));
        }
        let session = self.proven(event)?;
        match self.verdict_beside(event, beside).expect("an event with a session has a verdict") {
            Verdict::Allow => {}
            Verdict::Hold { denial, .. } => {
                return Err(Refusal::new(RefusalCode::Held, denial.code.as_str()));
            }
            Verdict::Deny { denial } if denial.code == DenialCode::DeadlinePassed => {
                return Err(Refusal::new(RefusalCode::Expired, denial.code.as_str()));
            }
            Verdict::Deny { denial } => {
                return Err(Refusal::new(RefusalCode::Policy, denial.code.as_str()));
            }
        }
        Ok((*event, VolumeEntry::of(&session.event, VolumeState::Reserved)))
    }

    fn judge_voids(&self, events: &[EventKey]) -> Result<(), Refusal> {
        for event in events {
            self.refuse_ended(event)?;
            if R::holds(Rule::VoidReason) && self.void_reason(event).is_none() {
                return Err(Refusal::new(RefusalCode::NoVoidReason, "no reason for a void").about(event));
            }
        }
        Ok(())
    }

    fn refuse_ended(&self, event: &EventKey) -> Result<(), Refusal> {
        if self.has_ended(event) {
            return Err(Refusal::new(RefusalCode::Final, "a final transaction names the event"));
        }
        // This signer's promises for the event are only on disk.
        if self.unloaded_with(event).is_some() {
            return Err(Refusal::new(RefusalCode::Accepted, "an accepted transaction names the event"));
        }
        // The event may have ended while this member's node showed nothing, so it is neither paid nor voided.
        if self.disputed.contains_key(event) {
            return Err(Refusal::new(RefusalCode::Policy, DenialCode::Disputed.as_str()).about(event));
        }
        Ok(())
    }

    /// Checks the events of an approved proposal: none has ended, and this signer objects to none.
    fn judge_purpose_again(&self, proposal: &Proposal) -> Result<(), Refusal> {
        match proposal.kind {
            ProposalKind::Pay => proposal.events.iter().try_for_each(|event| {
                self.refuse_ended(event)?;
                let denial = self.proven(event)?.objection.denial();
                denial.map_or(Ok(()), |denial| Err(Refusal::new(RefusalCode::Policy, denial.code.as_str())))
            }),
            ProposalKind::Void => self.judge_voids(&proposal.events),
            ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => Ok(()),
        }
    }

    /// The session of an event for which the verifier has answered.
    fn proven(&self, event: &EventKey) -> Result<&Session, Refusal> {
        let session = self.sessions.get(event).filter(|_| !self.awaits_proof(event));
        session.ok_or_else(|| Refusal::new(RefusalCode::UnknownEvent, "the event is not verified here"))
    }

    /// Checks form, outputs, fee and mass against the present policy.
    fn judge_transaction_again(&self, proposal: &Proposal) -> Result<(), Refusal> {
        let payments = self.payments_of(proposal);
        let terms = self.terms(proposal, &payments);
        check_again(&self.group, proposal, &terms)
            .map_err(|error| Refusal::new(RefusalCode::Check, error.code()))
    }

    fn terms<'a>(&'a self, proposal: &Proposal, payments: &'a [Payment]) -> Terms<'a> {
        Terms {
            payments,
            exit: self.exit_prefix_of_all(&proposal.events),
            successor: self.successor(),
            limits: &self.policy.fee,
        }
    }

    /// The payments that were verified here for the events of a proposal.
    fn payments_of(&self, proposal: &Proposal) -> Vec<Payment> {
        let sessions = proposal.events.iter().filter_map(|event| self.sessions.get(event));
        sessions.map(|session| session.event.payment.clone()).collect()
    }

    /// Checks the transaction itself: form, coins, outputs, fee and mass. Its signatures must not serve another purpose
    /// too.
    pub(crate) fn judge_transaction(&self, proposal: &Proposal) -> Result<(), Refusal> {
        let payments = self.payments_of(proposal);
        let terms = self.terms(proposal, &payments);
        check(&self.group, &self.chain.view, proposal, &terms).map_err(|error| Refusal {
            outpoints: error.outpoints(),
            events: paid_otherwise(proposal, &payments, &error),
            ..Refusal::new(RefusalCode::Check, error.code())
        })?;
        let outpoints = proposal.inputs.iter().map(|coin| coin.outpoint);
        let spent: Vec<Outpoint> =
            outpoints.filter(|outpoint| self.chain.spent.contains_key(outpoint)).collect();
        if !spent.is_empty() {
            let refusal = Refusal::new(RefusalCode::Spent, "an accepted transaction spends a coin of it");
            return Err(Refusal { outpoints: spent, ..refusal });
        }
        self.refuse_double_use(proposal)
    }

    /// Refuses the same transaction under another kind or for other events, because one set of signatures must not
    /// serve two purposes.
    fn refuse_double_use(&self, proposal: &Proposal) -> Result<(), Refusal> {
        let transaction = proposal.transaction_id();
        let shared = proposal.inputs.iter().flat_map(|coin| self.proposals.spending(&coin.outpoint));
        let approved = shared.filter(|(id, tracked)| tracked.own.is_some() || self.signing.contains_key(id));
        let mut bodies = approved.filter_map(|(_, tracked)| tracked.body.as_ref());
        let other = bodies.any(|body| {
            let same_purpose = body.kind == proposal.kind && body.events == proposal.events;
            !same_purpose && body.transaction_id() == transaction
        });
        if other {
            return Err(Refusal::new(RefusalCode::SameTransaction, "approved before under another proposal"));
        }
        Ok(())
    }

    /// Refuses coins that this signer promised to a transaction for other events, for one round of views. The chain
    /// accepts only one of two signed transactions that share a coin, and the events of the other one then wait until
    /// it is dead. With a longer reservation, a promise that comes to nothing could hold up everything else.
    pub(crate) fn refuse_reserved(&self, proposal: &Proposal) -> Result<(), Refusal> {
        let round = u64::from(self.group.threshold().members());
        let is_fresh = |tracked: &TrackedProposal| {
            tracked.own.as_ref().is_some_and(|own| self.views.view <= own.view.saturating_add(round))
        };
        let apart =
            |tracked: &TrackedProposal| !tracked.events.iter().any(|event| proposal.events.contains(event));
        // A transaction that names no event only reserves its coins once it is signed, and only against proposals that
        // name events. Otherwise such transactions that came to nothing would hold each other's coins forever.
        let matters = |tracked: &TrackedProposal| {
            !tracked.events.is_empty() || (tracked.assembled.is_some() && proposal.kind.names_events())
        };
        let reserved = |outpoint: &Outpoint| {
            let mut spending = self.proposals.spending(outpoint).filter(|(id, _)| **id != proposal.id());
            spending.any(|(id, tracked)| {
                let promised = is_fresh(tracked) || self.signing.contains_key(id);
                promised
                    && matters(tracked)
                    && apart(tracked)
                    && tracked.is_live()
                    && !self.is_outspent(tracked)
                    && !self.lacks_quorum(tracked)
            })
        };
        let reserved: Vec<Outpoint> = proposal.outpoints().into_iter().filter(reserved).collect();
        if reserved.is_empty() {
            return Ok(());
        }
        let refusal = Refusal::new(RefusalCode::Reserved, "a coin of it is promised to another transaction");
        Err(Refusal { outpoints: reserved, ..refusal })
    }

    /// The policy's verdict on an event now.
    pub(crate) fn verdict_on(&self, event: &EventKey) -> Option<Verdict> {
        self.verdict_beside(event, &[])
    }

    /// The verdict on an event if others were paid in the same transaction. The deadline counts while no approval of a
    /// payment is live. This signer's own objections always count.
    pub(crate) fn verdict_beside(
        &self,
        event: &EventKey,
        beside: &[(EventKey, VolumeEntry)],
    ) -> Option<Verdict> {
        let session = self.sessions.get(event)?;
        if let Some(denial) = self.doubt(event) {
            return Some(Verdict::Deny { denial });
        }
        if let Some(denial) = session.objection.denial() {
            return Some(Verdict::Deny { denial });
        }
        // A dead proposal does not count, because it can never be completed.
        let pays = |tracked: &TrackedProposal| {
            tracked.is_live() && tracked.body.as_ref().is_some_and(|body| body.kind == ProposalKind::Pay)
        };
        let approved = self.own_approvals(event).any(|(_, tracked)| pays(tracked));
        Some(self.judge(&session.event, session.dates(), approved, beside, self.now.utc))
    }
}

/// If a check failed because of a payment: all events that the proposal pays otherwise than they were verified here.
fn paid_otherwise(proposal: &Proposal, payments: &[Payment], error: &CheckError) -> Vec<EventKey> {
    if !matches!(error, CheckError::Amount { .. } | CheckError::Recipient(_)) {
        return Vec::new();
    }
    // The check came so far, so there is one payment for each event, in the order of the outputs.
    let pairs = payments.iter().zip(&proposal.outputs);
    let differing =
        pairs.filter(|(due, output)| (&due.recipient, due.amount) != (&output.script, output.amount));
    differing.map(|(due, _)| due.event).collect()
}
