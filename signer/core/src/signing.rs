//! Takes a proposal from its checks to a signed transaction. Each promise is durable before another member can see it.
//!
//! If quorum and threshold are equal, the partial is made first and kept in memory. Approval, proposal, reservation and
//! partial are then written in one batch, and the approval carries the partial. If the quorum is larger, the approval
//! comes first. The partial follows once a certificate of q approvals is durable.

use std::collections::BTreeSet;

use igra_group::MemberIndex;
use igra_tx::{
    EventKey, Partial, Proposal, ProposalId, ProposalKind, TransactionId, combine, verify_partial,
};

use crate::{
    Alarm, Coordinator, Earlier, Effect, Ignored, Note, RefusalCode, Row, Step, To, anchor_rule,
    gate::{Moment, Permit},
    messages::{Approve, Certificate, Message, PartialMessage},
    records::{ApprovalRecord, CertificateRecord, OutboxRecord},
    rules::{Rule, Rules},
    submit::Submission,
    tracked::TrackedProposal,
    volume::{VolumeEntry, VolumeState},
};

impl<R: Rules> Coordinator<R> {
    /// The proposals of an event that this signer approved.
    pub(crate) fn own_approvals(
        &self,
        event: &EventKey,
    ) -> impl Iterator<Item = (ProposalId, &TrackedProposal)> {
        self.proposals.naming(event).filter(|(_, tracked)| tracked.own.is_some())
    }

    /// Those of them that can still become final.
    pub(crate) fn own_live_approvals(&self, event: &EventKey) -> impl Iterator<Item = ProposalId> {
        self.own_approvals(event).filter(|(_, tracked)| tracked.is_live()).map(|(id, _)| id)
    }

    /// The proposals that bind this signer for an event: those that it approved, and those that wait for their
    /// signature.
    fn earlier(&self, event: &EventKey) -> impl Iterator<Item = Earlier<'_>> {
        let all_tracked = self.proposals.naming(event);
        let bound =
            all_tracked.filter(|(id, tracked)| tracked.own.is_some() || self.signing.contains_key(id));
        bound.filter_map(|(id, tracked)| {
            let proposal = tracked.body.as_ref()?;
            Some(Earlier { id, proposal, dead: !tracked.is_live() })
        })
    }

    /// Checks the anchor rule for each event of a proposal.
    pub(crate) fn is_anchored(&self, proposal: &Proposal) -> Result<(), crate::AnchorConflict> {
        if !R::holds(Rule::Anchor) {
            return Ok(());
        }
        proposal.events.iter().try_for_each(|event| anchor_rule(proposal, self.earlier(event)))
    }

    /// Begins to approve a proposal that passed every check.
    pub(crate) fn begin_approval(&mut self, permit: Permit, step: &mut Step) {
        let proposal = permit.proposal();
        // The payments count from now on. Otherwise two events that wait for their signatures could both take the last
        // room in a volume.
        if proposal.kind == ProposalKind::Pay {
            self.reserve(&proposal.events);
        }
        match self.signs_at_once() {
            true => self.ask_key(permit, step),
            false => self.record_approval(permit, None, step),
        }
    }

    /// Whether q = m, so that the approval carries the partial.
    pub(crate) fn signs_at_once(&self) -> bool {
        self.group.quorum().get() == self.group.threshold().needed()
    }

    pub(crate) fn on_signed(&mut self, partial: Partial, step: &mut Step) -> Result<(), Ignored> {
        let id = partial.proposal;
        let moment = self.signing.remove(&id).ok_or(Ignored::NothingToSign)?;
        let proposal =
            self.proposals.get(&id).and_then(|tracked| tracked.body.clone()).ok_or(Ignored::FinalEvent)?;
        let good = self.own_partial_is_good(&proposal, &partial, step);
        match good.and_then(|()| self.gate(&proposal, moment).map_err(|refusal| ignored_for(refusal.code))) {
            Ok(permit) if moment == Moment::Partial => self.record_partial(permit, partial, step),
            Ok(permit) => self.record_approval(permit, Some(partial), step),
            Err(reason) => {
                proposal.events.into_iter().for_each(|event| self.free(event, step));
                return Err(reason);
            }
        }
        Ok(())
    }

    /// Halts this signer, because its key could not sign. The key of the member can sign every proposal that passes the
    /// checks, so the fault is here.
    pub(crate) fn on_sign_failed(
        &mut self,
        id: ProposalId,
        reason: String,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        self.signing.remove(&id).ok_or(Ignored::NothingToSign)?;
        self.raise(Alarm::SignFailed { proposal: id, reason }, step);
        let events = self.proposals.get(&id).map(|tracked| tracked.events.clone()).unwrap_or_default();
        for event in events {
            self.free(event, step);
        }
        Ok(())
    }

    /// Checks the partial that this signer's key made. If it is bad, the key may not be the member's, and this signer
    /// halts.
    fn own_partial_is_good(
        &mut self,
        proposal: &Proposal,
        partial: &Partial,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let verified = verify_partial(&self.group, proposal, partial).map_err(|error| error.to_string());
        let mine =
            if partial.member == self.me { verified } else { Err("it is another member's".to_owned()) };
        mine.map_err(|reason| {
            self.raise(Alarm::OwnPartialBad { proposal: partial.proposal, reason }, step);
            Ignored::BadPartial
        })
    }

    /// Writes the approval in one batch, and then sends it.
    fn record_approval(&mut self, permit: Permit, partial: Option<Partial>, step: &mut Step) {
        let (id, proposal, Moment::First { view } | Moment::Signed { view }) = permit.spend() else {
            panic!("the permit for a partial does not allow an approval");
        };
        self.promise += 1;
        let record = ApprovalRecord {
            proposal: id,
            events: proposal.events.clone(),
            config: self.config,
            promise: self.promise,
            view,
            utc: self.now.utc,
        };
        self.write_live(Row::approval(&record), step);
        step.writes.push(Row::proposal(&id, &proposal));
        self.keep_parents(&proposal, step);
        self.count_internal(&record, &proposal, step);
        if proposal.kind == ProposalKind::Pay {
            let reserved =
                proposal.events.iter().filter_map(|event| Some((event, self.volumes.reserved(event)?)));
            step.writes.extend(reserved.map(|(event, entry)| Row::reservation(event, &entry)));
        }
        if let Some(partial) = &partial {
            self.write_partial(partial, Some(proposal.transaction_id()), step);
        }
        let (kind, events, promise) = (proposal.kind, record.events.clone(), self.promise);
        step.note(Note::Approved { kind, events, proposal: id, promise });
        for event in &record.events {
            if let Some(session) = self.sessions.get_mut(event) {
                session.blocked = None;
            }
        }
        let tracked = self.proposals.entry(id);
        tracked.own = Some(record);
        tracked.partials.extend(partial.map(|partial| (self.me, partial)));
        if proposal.kind.names_events() {
            self.views.progress();
        }
        self.send_approval(To::All, id, step);
        self.progress(id, step);
    }

    pub(crate) fn reserve(&mut self, events: &[EventKey]) {
        if !R::holds(Rule::Reserve) {
            return;
        }
        for event in events {
            let Some(session) = self.sessions.get(event) else { continue };
            let entry = VolumeEntry::of(&session.event, VolumeState::Reserved);
            if self.volumes.get(event).is_none() {
                self.volumes.insert(*event, entry, 0);
            }
        }
    }

    /// Whether a promise must not be sent, because this signer is in quarantine. It then sends only promises for
    /// sweeps. That also holds for promises made before.
    fn withholds(&self, tracked: &TrackedProposal) -> bool {
        let sweep = tracked.body.as_ref().is_some_and(|body| body.kind == ProposalKind::Sweep);
        R::holds(Rule::SweepsOnly) && self.quarantine.is_some() && !sweep
    }

    /// Sends a recorded approval, with its partial if q = m.
    pub(crate) fn send_approval(&mut self, to: To, id: ProposalId, step: &mut Step) {
        let Some(tracked) = self.proposals.get(&id) else { return };
        let Some(own) = tracked.own_under(self.config) else { return };
        if self.withholds(tracked) {
            return;
        }
        let partial = tracked.partials.get(&self.me).filter(|_| self.signs_at_once());
        let approve = Approve {
            proposal: id,
            events: own.events.clone(),
            config: own.config,
            promise: own.promise,
            view: self.views.view,
            signatures: partial.map(|partial| partial.signatures.clone()),
        };
        self.send(to, &Message::Approve(approve), step);
    }

    /// Sends a recorded partial, unless the approval carries it.
    pub(crate) fn send_partial(&mut self, to: To, id: ProposalId, step: &mut Step) {
        if self.signs_at_once() {
            return;
        }
        let tracked = self.proposals.get(&id).filter(|tracked| !self.withholds(tracked));
        let own = tracked.and_then(|tracked| tracked.partials.get(&self.me));
        let Some(signatures) = own.map(|partial| partial.signatures.clone()) else { return };
        self.send(to, &Message::Partial(PartialMessage { proposal: id, signatures }), step);
    }

    /// Takes the next step for a proposal, if it is possible now.
    pub(crate) fn progress(&mut self, id: ProposalId, step: &mut Step) {
        self.certify(id, step);
        self.assemble(id, step);
    }

    /// Writes a certificate and asks for the signature, once q members have approved, this signer included.
    fn certify(&mut self, id: ProposalId, step: &mut Step) {
        let Some(tracked) = self.proposals.get(&id) else { return };
        let Some(proposal) = tracked.body.clone() else { return };
        let quorum = usize::from(self.group.quorum().get()) - usize::from(!R::holds(Rule::Quorum));
        let own = tracked.own_under(self.config).is_some();
        let ripe = own && tracked.approvals.len() + 1 >= quorum;
        let signed = tracked.partials.contains_key(&self.me) || self.signing.contains_key(&id);
        if self.signs_at_once() || !ripe || signed || !tracked.is_live() {
            return;
        }
        let Ok(permit) = self.gate(&proposal, Moment::Partial) else { return };
        if tracked.certified {
            // The certificate is older, but this signer could not sign when it was written.
            return self.ask_key(permit, step);
        }
        let envelope =
            tracked.approvals.values().take(quorum - 1).map(|promise| promise.envelope.clone()).collect();
        let record = CertificateRecord { approvals: envelope };
        step.writes.push(Row::certificate(&id, &record));
        step.note(Note::Certified { proposal: id });
        self.proposals.entry(id).certified = true;
        let certificate = Certificate { proposal: id, approvals: record.approvals };
        self.send(To::All, &Message::Certificate(certificate), step);
        self.ask_key(permit, step);
    }

    /// Asks the key for a signature, and remembers at which moment the gate has to see the answer.
    pub(crate) fn ask_key(&mut self, permit: Permit, step: &mut Step) {
        let (id, proposal, moment) = permit.spend();
        let answered = match moment {
            Moment::First { view } | Moment::Signed { view } => Moment::Signed { view },
            Moment::Partial => Moment::Partial,
        };
        self.signing.insert(id, answered);
        step.effects.push(Effect::Sign { proposal });
    }

    fn write_partial(&mut self, partial: &Partial, transaction: Option<TransactionId>, step: &mut Step) {
        step.writes.push(Row::partial(partial));
        if let Some(transaction) = transaction {
            self.write(Row::signed(&transaction, &partial.proposal), step);
        }
    }

    fn record_partial(&mut self, permit: Permit, partial: Partial, step: &mut Step) {
        let (id, proposal, _) = permit.spend();
        self.write_partial(&partial, Some(proposal.transaction_id()), step);
        step.note(Note::PartialMade { proposal: id });
        self.proposals.entry(id).partials.insert(self.me, partial);
        self.send_partial(To::All, id, step);
        self.progress(id, step);
    }

    /// Combines m partials into the signed transaction. It goes into the outbox first, and then to the node.
    fn assemble(&mut self, id: ProposalId, step: &mut Step) {
        let Some(tracked) = self.proposals.get(&id) else { return };
        let ready = tracked.partials.len() >= usize::from(self.group.threshold().needed());
        let Some(proposal) =
            tracked.body.as_ref().filter(|_| ready && tracked.is_live() && tracked.assembled.is_none())
        else {
            return;
        };
        let view = tracked.view;
        let transaction = match combine(&self.group, proposal, &tracked.partials) {
            Ok(transaction) => transaction,
            Err(error) => {
                self.raise(Alarm::CombineFailed { proposal: id, reason: error.to_string() }, step);
                return;
            }
        };
        let (events, name, pays) = (proposal.events.clone(), transaction.id(), proposal.kind.names_events());
        let record = OutboxRecord { proposal: id, transaction };
        step.writes.push(Row::outbox(&name, &record));
        step.note(Note::Assembled { events: events.clone(), proposal: id, transaction: name });
        self.proposals.entry(id).assembled = Some(name);
        let first = self.first_submission(view);
        self.chain.on_its_way = None;
        self.outbox.insert(name, Submission::new(&self.group, record, first));
        self.schedule(&name);
        match pays {
            true => self.views.progress(),
            false => self.recheck_all(),
        }
        events.into_iter().for_each(|event| self.recheck(event));
    }

    /// Adds the body to a proposal, and checks the approvals that waited for it.
    pub(crate) fn adopt(&mut self, id: ProposalId, proposal: Proposal, step: &mut Step) {
        for event in &proposal.events {
            if let Some(session) = self.sessions.get_mut(event) {
                session.proposals.insert(id);
            }
        }
        match proposal.kind.names_events() {
            true => self.internal.proposals.remove(&id),
            false => self.internal.proposals.insert(id),
        };
        self.proposals.adopt(id, proposal);
        self.note_if_dead(id, step);
        let waiting: BTreeSet<MemberIndex> = self.proposals.entry(id).approvals.keys().copied().collect();
        for member in waiting {
            if self.settle_promise(id, member).is_err() {
                self.drop_promise(id, member);
            }
        }
        self.progress(id, step);
    }

    /// Drops an approval that does not match its proposal, and its traces at the events that it named.
    pub(crate) fn drop_promise(&mut self, id: ProposalId, member: MemberIndex) {
        let Some(tracked) = self.proposals.get_mut(&id) else { return };
        let Some(promise) = tracked.approvals.remove(&member) else { return };
        for event in promise.events.iter().filter(|event| !tracked.events.contains(event)) {
            if let Some(session) = self.sessions.get_mut(event) {
                session.proposals.remove(&id);
            }
        }
        if tracked.known_from_peers_only() && tracked.approvals.is_empty() && tracked.partials.is_empty() {
            self.drop_proposal(id);
        }
    }

    /// Forgets a proposal that does not bind this signer.
    pub(crate) fn drop_proposal(&mut self, id: ProposalId) {
        for event in self.proposals.get(&id).map(|tracked| tracked.events.clone()).unwrap_or_default() {
            if let Some(session) = self.sessions.get_mut(&event) {
                session.proposals.remove(&id);
            }
        }
        self.proposals.forget(&id);
        self.internal.proposals.remove(&id);
    }

    /// Checks an approval against the body of its proposal. It must name the same events. It must carry a valid partial
    /// if q = m, and none otherwise.
    pub(crate) fn settle_promise(&mut self, id: ProposalId, member: MemberIndex) -> Result<(), Ignored> {
        let at_once = self.signs_at_once();
        let tracked = self.proposals.get_mut(&id).ok_or(Ignored::UnknownProposal)?;
        let Some(body) = &tracked.body else { return Ok(()) };
        let promise = tracked.approvals.get_mut(&member).ok_or(Ignored::UnknownProposal)?;
        if promise.events != body.events {
            return Err(Ignored::Mismatch);
        }
        match (at_once, promise.signatures.take()) {
            (true, Some(signatures)) => {
                let partial = Partial { proposal: id, member, signatures };
                verify_partial(&self.group, body, &partial).map_err(|_| Ignored::BadPartial)?;
                tracked.partials.insert(member, partial);
                Ok(())
            }
            // The partial was checked before.
            (true, None) if tracked.partials.contains_key(&member) => Ok(()),
            (true, None) | (false, Some(_)) => Err(Ignored::Mismatch),
            (false, None) => Ok(()),
        }
    }
}

/// Why a signature is thrown away, if the gate refuses it with this code.
fn ignored_for(code: RefusalCode) -> Ignored {
    use RefusalCode::*;
    match code {
        Stopped | Starting | Predecessor | Quarantined | Moved => Ignored::Stopped,
        Final | Accepted => Ignored::FinalEvent,
        Anchor => Ignored::NothingToSign,
        UnknownEvent | Expired | Policy | Held | Check | Spent | SameTransaction | NodeNotSynced
        | NoVoidReason | Tags | Reserved => Ignored::Denied,
    }
}
