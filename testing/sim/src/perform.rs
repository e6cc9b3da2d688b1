//! Carries out steps as a signer's loop does. Several steps may share one commit, then all their effects follow. A
//! crash anywhere loses what was not committed.

use std::collections::BTreeSet;

use igra_core::{
    Alarm, Coordinator, Effect, EvidenceFault, Family, Input, MessageKind, Note, Row, SessionState, Step, To,
    UnixSeconds, VerifiedEvent, messages, rules::Rules,
};
use igra_group::{MemberIndex, Sompi};
use igra_tx::{EventKey, Proposal, ProposalKind, sign};
use rand::Rng;

use crate::{
    checks::Approvals,
    disk::approvals_in,
    fault::Fault,
    feed::read,
    keys::name,
    miners::BLOCK_MS,
    network::Way,
    promised::without_tombstone,
    story,
    world::{Order, ScheduledEvent, World},
};

impl<R: Rules> World<R> {
    /// Adds a step to the signer's turn, which ends at once or a little later.
    pub(crate) fn take_step(&mut self, member: MemberIndex, step: Step) {
        self.fingerprint.add(member, &step);
        self.alarms(member, &step.alarms);
        if !self.liars.has(member) {
            self.watch(member, &step.effects);
        }
        self.trace_phases(member, &step.effects);
        self.judge_notes(member, &step.effects);
        let wait = self.scenario.turn_ms;
        let signer = self.signer(member);
        let (life, opens) = (signer.life, signer.turn.is_none());
        let turn = signer.turn.get_or_insert_default();
        turn.writes.extend(step.writes);
        turn.effects.extend(step.effects);
        if wait == 0 {
            self.end_turn(member);
        } else if opens {
            self.soon(wait, ScheduledEvent::TurnEnds { signer: member, life });
        }
    }

    /// Updates the phases of the signer's events after a step.
    fn trace_phases(&mut self, member: MemberIndex, effects: &[Effect]) {
        let mut moved = BTreeSet::new();
        for effect in effects {
            match effect {
                Effect::Verify { evidence, .. } => {
                    let event = read(evidence).map(|event| event.payment.event);
                    event.into_iter().for_each(|event| self.phases.verifies(member, event));
                }
                Effect::Note(Note::PeerApproved { from, proposal }) => {
                    self.phases.is_heard(*from, *proposal);
                    // The hello of a faulty member may come from its second copy, or be a lie.
                    if !self.scenario.faulty.contains_key(&member) {
                        self.checks.promised.heard(member, *from, *proposal);
                    }
                    moved.extend([member, *from]);
                }
                Effect::Note(_) => drop(moved.insert(member)),
                _unseen => {}
            }
        }
        for member in moved {
            if let Some(coordinator) = &self.signers[&member].coordinator {
                self.phases.look(member, coordinator);
            }
        }
    }

    fn alarms(&mut self, member: MemberIndex, alarms: &[Alarm]) {
        for alarm in alarms {
            let expected = match alarm {
                // The faults of the scenario cause these alarms on purpose.
                Alarm::Equivocation { member, .. } | Alarm::LogCut { member, .. } => {
                    self.scenario.faulty.contains_key(member) || self.checks.went_back.contains(member)
                }
                Alarm::OwnPromiseUnknown { .. } | Alarm::OwnEpochUnknown { .. } | Alarm::OwnLogCut { .. } => {
                    self.scenario.faulty.contains_key(&member) || self.checks.went_back.contains(&member)
                }
                Alarm::OwnPartialBad { .. }
                | Alarm::SignFailed { .. }
                | Alarm::CombineFailed { .. }
                | Alarm::PaidTwice { .. } => false,
            };
            self.tell(name(member), |_| format!("raises an alarm: {}", story::shown(alarm)));
            if !expected && !self.liars.has(member) {
                self.checks.fail(format!("{} raises an alarm: {alarm:?}", name(member)));
            }
        }
    }

    /// Checks what a member may do only at some times: pay although its group moves, and leave quarantine.
    fn judge_notes(&mut self, member: MemberIndex, effects: &[Effect]) {
        for effect in effects {
            let Effect::Note(note) = effect else { continue };
            match note {
                Note::PaymentsEnded => self.checks.promised.moves(member, None),
                Note::Approved { kind: ProposalKind::Migrate, proposal, .. } => {
                    self.checks.promised.moves(member, Some(*proposal))
                }
                Note::Approved { kind, .. } => self.checks.pays_no_more(&self.chain, member, *kind),
                Note::Refused { detail, .. } if detail == "internal.fees" && !self.liars.has(member) => {
                    self.checks.out_of_fees_at = Some(self.time);
                }
                Note::QuarantineLeft => self.leaves_quarantine(member),
                Note::Quarantined { .. } => self.checks.had_quarantine = true,
                Note::TagDrawn { tag } => self.checks.own.announced(Some(*tag.as_bytes())),
                _other => {}
            }
        }
    }

    fn leaves_quarantine(&mut self, member: MemberIndex) {
        let signer = &self.signers[&member];
        self.checks.leaves_quarantine(&self.chain, member, &signer.disk);
        let ended = |event: &EventKey| {
            let session = signer.coordinator.as_ref().and_then(|coordinator| coordinator.session(event));
            // A liar can keep a member from learning how an event ended. Its history then lists the event as disputed.
            let is_listed =
                |it: &Coordinator<R>| it.ended_events(None, 1_000).iter().any(|ended| ended.event == *event);
            session.is_some_and(|view| matches!(view.state, SessionState::Paid | SessionState::Void))
                || self.liars.count() > 0 && signer.coordinator.as_ref().is_some_and(is_listed)
        };
        let at = self.chain.block(&signer.node_tip).daa;
        if let Some(event) = without_tombstone(&self.chain, &self.group, at, ended) {
            self.checks.fail(format!("{} leaves quarantine and knows no end of {event:?}", name(member)));
        }
    }

    /// Compares each approval with deadlines and volumes at the moment it is made.
    fn watch(&mut self, member: MemberIndex, effects: &[Effect]) {
        let (signer, now) = (&self.signers[&member], self.now(member));
        let now = signer.coordinator.as_ref().map_or(now.utc, |coordinator| coordinator.utc(now));
        let waiting = signer.turn.as_ref().map_or(&[][..], |turn| &turn.writes);
        let mut approvals: Approvals = signer.disk.approvals().chain(approvals_in(waiting)).collect();
        let unpaying = effects.iter().filter_map(|effect| match effect {
            Effect::Note(Note::Approved { kind, proposal, .. }) if *kind != ProposalKind::Pay => {
                Some(*proposal)
            }
            _other => None,
        });
        self.checks.unpaying.extend(unpaying);
        approvals.retain(|id, _| !self.checks.unpaying.contains(id));
        for effect in effects {
            if let Effect::Send { kind: MessageKind::Propose, body, .. } = effect {
                self.checks.said(MessageKind::Propose, body);
            }
            let Effect::Note(note) = effect else { continue };
            if let Note::Dead { proposal, .. } = note {
                self.checks.dead.insert((member, *proposal));
            }
            if let Note::Accepted { events, transaction, daa_score } = note
                && self.chain.is_payment(transaction)
            {
                let age = self.chain.tip_daa().saturating_sub(*daa_score) * BLOCK_MS / 1_000;
                let at = UnixSeconds(now.0.saturating_sub(age));
                let spent = events.iter().map(|event| ((member, *event), (*transaction, at)));
                self.checks.spent.extend(spent);
            }
            if let Note::Reorganised { transaction, .. } = note {
                self.checks.spent.retain(|(other, _), (paid, _)| *other != member || paid != transaction);
            }
            if let Note::Final { events, transaction } = note {
                for event in events {
                    if !self.chain.is_payment(transaction) {
                        self.checks.voided.insert((member, *event));
                    }
                    // A payment that only other members told of was accepted before any window began.
                    let long_ago = (*transaction, UnixSeconds(0));
                    self.checks.spent.entry((member, *event)).or_insert(long_ago);
                }
            }
            // A void or a sweep pays nobody.
            if let Note::Approved { kind: ProposalKind::Pay, events, proposal, .. } = note {
                for event in events {
                    let deadline = self.model.told(event).and_then(|told| told.deadline);
                    self.checks.approves_in_time(member, event, deadline, now, &approvals);
                    self.check_people_allow(member, *event);
                }
                self.check_surplus(member, events, &approvals);
                approvals.insert(*proposal, events.clone());
                self.checks.limits.approved(*proposal, self.time);
                if self.scenario.volume > 0 {
                    let limit = Sompi(self.scenario.volume);
                    self.checks.approves_within(member, proposal, limit, now, &approvals, &self.model);
                }
            }
        }
    }

    /// Ends the turn: one commit for all its writes, then its effects. A crash may come anywhere.
    pub(crate) fn end_turn(&mut self, member: MemberIndex) {
        let Some(turn) = &self.signers[&member].turn else { return };
        let (writes, effects) = (!turn.writes.is_empty(), turn.effects.len());
        let at = if self.strikes(Fault::Kill, member) {
            Some(self.rng.gen_range(0..=effects + 1))
        } else {
            // Nothing is written of a torn batch, or of one that has no room.
            let fails =
                writes && (self.strikes(Fault::TornWrite, member) || self.strikes(Fault::DiskFull, member));
            fails.then_some(0)
        };
        self.finish_turn(member, at);
    }

    /// Carries out the commit and the effects, up to the place at which the process dies.
    pub(crate) fn finish_turn(&mut self, member: MemberIndex, dies_at: Option<usize>) {
        let Some(step) = self.signer(member).turn.take() else { return };
        match (self.order, dies_at) {
            (Order::WritesFirst, Some(0)) => {}
            (Order::WritesFirst, at) => {
                self.commit(member, step.writes);
                self.effects(member, step.effects, at.map(|at| at - 1));
            }
            (Order::EffectsFirst, at) => {
                self.effects(member, step.effects, at);
                if at.is_none() {
                    self.commit(member, step.writes);
                }
            }
        }
        if dies_at.is_some() {
            self.crash(member);
        }
    }

    fn commit(&mut self, member: MemberIndex, writes: Vec<Row>) {
        if !writes.is_empty() {
            self.recorder.iter_mut().for_each(|recorder| recorder.written(&writes));
            let signer = self.signer(member);
            signer.disk.commit(writes);
            signer.coordinator.iter_mut().for_each(Coordinator::committed);
        }
    }

    fn effects(&mut self, member: MemberIndex, effects: Vec<Effect>, most: Option<usize>) {
        let most = most.unwrap_or(effects.len());
        for effect in effects.into_iter().take(most) {
            self.effect(member, effect);
        }
    }

    fn effect(&mut self, member: MemberIndex, effect: Effect) {
        match effect {
            Effect::Send { to, kind, epoch, sequence, body } => {
                self.send(member, to, kind, (epoch, sequence), &body)
            }
            Effect::Relay { to, envelope } => {
                self.checks.relays(&self.group, member, to, &envelope);
                self.carry(member, to, &envelope);
            }
            Effect::Verify { from, evidence } => {
                let proven = |event: &VerifiedEvent| self.model.proves(&evidence, &event.payment.event);
                let input = match read(&evidence).filter(proven) {
                    Some(event) => Input::Verified { from, event },
                    None => {
                        let (code, fault) = ("shape".to_owned(), EvidenceFault::Malformed);
                        Input::VerifyFailed { from, evidence, code, fault }
                    }
                };
                self.answer(member, 100, input);
            }
            Effect::Sign { proposal } => self.sign(member, &proposal),
            Effect::Submit { transaction, replaces } => {
                let id = transaction.id();
                if !self.signers[&member].disk.had(Family::Outbox, id.as_bytes()) {
                    self.checks.fail(format!("{} submits what is not on its disk", name(member)));
                }
                let outcome = self.submit(member, transaction, replaces);
                self.answer(member, 50, Input::Submitted { transaction: id, outcome });
            }
            Effect::SubmitRaw { transaction, .. } => self.chain.hand_in_again(&transaction),
            Effect::Draw => {
                let mut drawn = [0; 32];
                rand::RngCore::fill_bytes(&mut self.rng, &mut drawn);
                self.answer(member, 5, Input::Drawn(drawn));
            }
            Effect::Note(note) => self.note(member, note),
        }
    }

    fn answer(&mut self, member: MemberIndex, most_ms: u64, input: Input) {
        let life = self.signers[&member].life;
        self.soon(most_ms, ScheduledEvent::Answer { signer: member, life, input: Box::new(input) });
    }

    fn sign(&mut self, member: MemberIndex, proposal: &Proposal) {
        self.checks.bodies.insert(proposal.id(), proposal.clone());
        let keys = &self.signers[&member].keys;
        match sign(&self.group, proposal, member, |hash| keys.sign(hash)) {
            Ok(partial) => self.answer(member, 20, Input::Signed(partial)),
            // A liar may propose something that is no valid transaction.
            Err(_) if self.liars.has(member) => {}
            Err(error) => self.checks.fail(format!("{} cannot sign: {error}", name(member))),
        }
    }

    fn send(&mut self, member: MemberIndex, to: To, kind: MessageKind, numbers: (u64, u64), body: &[u8]) {
        if self.liars.has(member) {
            return self.send_as_liar(member, to, kind, body);
        }
        let signer = &self.signers[&member];
        self.checks.leaves(&self.chain, &self.group, member, &signer.disk, kind, body);
        self.sign_and_carry(member, to, kind, numbers, body);
    }

    pub(crate) fn sign_and_carry(
        &mut self,
        member: MemberIndex,
        to: To,
        kind: MessageKind,
        (epoch, sequence): (u64, u64),
        body: &[u8],
    ) {
        let (network, group) = (self.group.network(), self.group.id());
        let header = messages::Header { network, group, member, epoch, sequence, kind };
        self.checks.said(kind, body);
        let keys = &self.signers[&member].keys;
        match messages::sign_message(&header, body, |bytes| keys.sign_message(bytes)) {
            Ok(envelope) => self.carry(member, to, &envelope),
            Err(error) => self
                .checks
                .fail(format!("{} makes a {kind:?} that no message carries: {error}", name(member))),
        }
    }

    pub(crate) fn carry(&mut self, member: MemberIndex, to: To, envelope: &[u8]) {
        match to {
            To::All => {
                for other in self.others(member) {
                    self.transmit(member, other, envelope, Way::Gossip);
                }
            }
            To::Member(other) => self.transmit(member, other, envelope, Way::Stream),
        }
    }

    fn note(&mut self, member: MemberIndex, note: Note) {
        if note == Note::PaymentsEnded {
            self.checks.promised.has_written_move(member, None);
        }
        if let Note::Approved { kind: ProposalKind::Migrate, proposal, .. } = &note {
            self.checks.promised.has_written_move(member, Some(*proposal));
        }
        if let Note::Approved { proposal, .. } = &note {
            self.note_if_untraceable(member, *proposal);
        }
        self.follow_stops(member, &note);
        if let Note::Final { transaction, .. } = &note
            && !self.liars.has(member)
        {
            self.checks.says_final(&self.chain, member, transaction);
        }
    }
}
