//! Checks what must hold: after every step nothing is unsafe, and in the end everything that must be paid is paid.

use std::collections::{BTreeMap, BTreeSet};

use igra_core::{
    Coordinator, DenialCode, Family, MessageKind, SessionState, SessionView, To, UnixSeconds,
    messages::{Approve, Message, open},
    rules::Rules,
};
use igra_group::{Group, MemberIndex, Sompi};
use igra_tx::{EventKey, Proposal, ProposalId, ProposalKind, SignedTransaction, TransactionId};

use crate::{
    chain::Chain, disk::Disk, keys::DEPTHS, limits::Limits, model::Model, own::OwnTransactions,
    promised::Promised, scenario::Scenario, stopped::Stopped,
};

/// A signer's approvals: the events of each proposal.
pub(crate) type Approvals = BTreeMap<ProposalId, Vec<EventKey>>;

/// The observations of a run so far, and the first violation.
#[derive(Default)]
pub(crate) struct Checks {
    pub violation: Option<String>,
    pub crashes: u64,
    /// When `internalFees` last kept an honest member from approving a sweep.
    pub out_of_fees_at: Option<u64>,
    pub reorganisations: u64,
    /// Every proposal that a member sent to others or was asked to sign.
    pub bodies: BTreeMap<ProposalId, Proposal>,
    /// The members that sent an approval of a proposal.
    approvals: BTreeMap<ProposalId, BTreeSet<MemberIndex>>,
    /// The members that sent a partial for a proposal.
    partials: BTreeMap<ProposalId, BTreeSet<MemberIndex>>,
    /// The members that recorded a proposal as dead.
    pub dead: BTreeSet<(MemberIndex, ProposalId)>,
    /// Approvals of a coin that the member's node had already undone, while its list of coins still showed it.
    pub untraceable: BTreeSet<(MemberIndex, ProposalId)>,
    /// The payment of an event that a signer saw accepted, and the time of that by its own clock.
    pub spent: BTreeMap<(MemberIndex, EventKey), (TransactionId, UnixSeconds)>,
    /// Approved proposals that pay nobody.
    pub unpaying: BTreeSet<ProposalId>,
    /// Events that a signer saw voided by a final transaction.
    pub voided: BTreeSet<(MemberIndex, EventKey)>,
    /// Members that lie. They may have signed anything.
    liars: BTreeSet<MemberIndex>,
    /// Liars, and members that lost records or run twice and may not notice it.
    faulty: BTreeSet<MemberIndex>,
    pub promised: Promised,
    pub stopped: Stopped,
    pub limits: Limits,
    window_seconds: u64,
    pub own: OwnTransactions,
    /// Members whose disk went back in time.
    pub went_back: BTreeSet<MemberIndex>,
    /// Members whose node showed false coins.
    pub misled: BTreeSet<MemberIndex>,
    /// A running member has entered quarantine.
    pub had_quarantine: bool,
}

impl Checks {
    pub fn of(scenario: &Scenario) -> Self {
        let faulty = scenario.faulty.keys().copied().collect();
        let window_seconds = scenario.upheavals.window_seconds();
        Self { liars: scenario.liars().collect(), faulty, window_seconds, ..Self::default() }
    }

    pub fn fail(&mut self, violation: String) {
        self.violation.get_or_insert(violation);
    }

    /// Checks a message that leaves a signer: its promises must be on disk.
    pub fn leaves(
        &mut self,
        chain: &Chain,
        group: &Group,
        member: MemberIndex,
        disk: &Disk,
        kind: MessageKind,
        body: &[u8],
    ) {
        let at_once = group.quorum().get() == group.threshold().needed();
        match Message::decode(kind, body) {
            Some(Message::Approve(approve)) => {
                let written = disk.approval(approve.promise).map(|(proposal, _)| proposal);
                if written != Some(approve.proposal) {
                    self.fail(format!("{member:?} sends an approval that is not on its disk"));
                }
                self.approvals.entry(approve.proposal).or_default().insert(member);
                if approve.signatures.is_some() != at_once {
                    self.fail(format!("{member:?} sends an approval in the wrong form"));
                }
                self.promise_leaves(chain, group, member, &approve);
                self.check_stops(group, member, approve.proposal, false);
                if approve.signatures.is_some() {
                    self.partial_leaves(chain, group, member, disk, approve.proposal);
                }
            }
            Some(Message::Partial(partial)) => {
                // If the event has ended meanwhile, its certificate is deleted.
                let ended = self.bodies.get(&partial.proposal).is_some_and(|body| {
                    body.events.iter().all(|event| disk.has(Family::Tombstone, event.as_bytes()))
                });
                if !ended && !disk.has(Family::Certificate, partial.proposal.as_bytes()) {
                    self.fail(format!("{member:?} sends a partial without a certificate"));
                }
                self.quorum_approved(group, member, disk, partial.proposal);
                self.partial_leaves(chain, group, member, disk, partial.proposal);
            }
            Some(Message::Certificate(certificate)) => self.passes_on(member, &certificate.proposal),
            Some(
                Message::Hello(_)
                | Message::Status(_)
                | Message::Announce(_)
                | Message::Announces(_)
                | Message::Propose(_)
                | Message::Refuse(_)
                | Message::Final(_)
                | Message::Hint(_)
                | Message::Digest(_)
                | Message::Body(_)
                | Message::AskHistory(_)
                | Message::History(_)
                | Message::Health(_)
                | Message::Ability(_)
                | Message::Lapsed(_)
                | Message::FormerSources(_)
                | Message::Reopen(_)
                | Message::FirstPaid(_)
                | Message::Rulings(_)
                | Message::Stops(_)
                | Message::AskStops(_)
                | Message::Withheld(_)
                | Message::Mark(_)
                | Message::AskRequestStops(_)
                | Message::RequestStops(_)
                | Message::PaidHistory(_)
                | Message::MarkedHistory(_)
                | Message::AskPolicy(_)
                | Message::Endorsement(_)
                | Message::Audit(_),
            ) => {}
            None => self.fail(format!("{member:?} sends a {kind:?} that does not read")),
        }
    }

    /// Checks an approval against all earlier promises of the member, also those that its disk has lost.
    fn promise_leaves(&mut self, chain: &Chain, group: &Group, member: MemberIndex, approve: &Approve) {
        let (members, quorum) = (usize::from(group.threshold().members()), usize::from(group.quorum().get()));
        if self.went_back.contains(&member) && self.promised.repeats(member, approve, members, quorum) {
            self.fail(format!("{member:?} uses promise number {} again", approve.promise));
        }
        let body = self.bodies.get(&approve.proposal).filter(|_| !self.faulty.contains(&member));
        let rival = body.and_then(|body| self.promised.rival_of(chain, &self.bodies, member, body));
        if let Some(rival) = rival {
            let second = approve.proposal;
            self.fail(format!("{member:?} approves {second:?} although it promised {rival:?}"));
        }
        self.promised.leaves(member, approve);
    }

    /// Checks that a member pays nothing once it has seen a migration, or while one that it approved is live.
    pub fn pays_no_more(&mut self, chain: &Chain, member: MemberIndex, kind: ProposalKind) {
        let is_dead =
            |id: &ProposalId| self.bodies.get(id).is_some_and(|it| chain.is_dead(it, DEPTHS.final_));
        let has_moved = self.promised.has_moved(member, is_dead);
        if has_moved && !self.went_back.contains(&member) && kind != ProposalKind::Sweep {
            self.fail(format!("{member:?} approves a {kind:?} although the group moves"));
        }
    }

    /// Notes the proposals and tags that members send.
    pub fn said(&mut self, kind: MessageKind, body: &[u8]) {
        let proposal = match Message::decode(kind, body) {
            Some(Message::Propose(propose)) => Proposal::decode(&propose.proposal).ok(),
            Some(Message::Body(body)) => Proposal::decode(&body.proposal).ok(),
            Some(Message::Hello(hello)) => return self.own.announced(hello.tag),
            Some(Message::Mark(tag)) => return self.own.asked_for_mark(tag),
            _no_proposal => None,
        };
        self.bodies.extend(proposal.map(|proposal| (proposal.id(), proposal)));
    }

    /// Checks a member that leaves quarantine: nothing that it forgot can still become final.
    pub fn leaves_quarantine(&mut self, chain: &Chain, member: MemberIndex, disk: &Disk) {
        let forgotten = self.promised.forgotten(chain, &self.bodies, member, disk);
        if let Some(forgotten) = forgotten.filter(|_| !self.faulty.contains(&member)) {
            self.fail(format!(
                "{member:?} leaves quarantine, and {forgotten:?} that it forgot may become final"
            ));
        }
    }

    /// Checks that q members approved: the others sent their approvals, and the member's own one is written.
    fn quorum_approved(&mut self, group: &Group, member: MemberIndex, disk: &Disk, id: ProposalId) {
        let approved = self.approvals.get(&id).into_iter().flatten().chain(&self.liars);
        let others = approved.filter(|other| **other != member).collect::<BTreeSet<_>>().len();
        let own = disk.approvals().any(|(proposal, _)| proposal == id);
        if !own || others + 1 < usize::from(group.quorum().get()) {
            self.fail(format!(
                "{member:?} sends a partial that too few approved: {others} others, own: {own}"
            ));
        }
    }

    /// The first approval of an event may not come after the deadline; `before` are the approvals made until now.
    pub fn approves_in_time(
        &mut self,
        member: MemberIndex,
        event: &EventKey,
        deadline: Option<UnixSeconds>,
        now: UnixSeconds,
        before: &Approvals,
    ) {
        let late = deadline.is_some_and(|deadline| now > deadline);
        if late && !self.went_back.contains(&member) && !before.values().any(|events| events.contains(event))
        {
            self.fail(format!("{member:?} approves {event:?} for the first time after its deadline"));
        }
    }

    /// Checks that the approvals of a signer are within the limit. Those that it saw dead, or accepted longer ago than
    /// the window, do not count, nor do those that the chain cannot accept together with the `new` one.
    pub fn approves_within(
        &mut self,
        member: MemberIndex,
        new: &ProposalId,
        limit: Sompi,
        now: UnixSeconds,
        approvals: &Approvals,
        model: &Model,
    ) {
        if self.went_back.contains(&member) {
            return;
        }
        let dead = approvals.iter().filter(|(id, _)| self.dead.contains(&(member, **id)));
        let freed: BTreeSet<EventKey> = dead.flat_map(|(_, events)| events.iter().copied()).collect();
        let counts = |event: &EventKey| {
            let past = |(_, at): &(TransactionId, UnixSeconds)| at.0 + self.window_seconds <= now.0;
            !freed.contains(event)
                && !self.voided.contains(&(member, *event))
                && !self.spent.get(&(member, *event)).is_some_and(past)
        };
        let conflicts = |id: &ProposalId| {
            let both = self.bodies.get(new).zip(self.bodies.get(id));
            id != new && both.is_some_and(|(new, other)| new.shares_input_with(other))
        };
        let possible = approvals.iter().filter(|(id, _)| !conflicts(id)).flat_map(|(_, events)| events);
        let events: BTreeSet<EventKey> = possible.copied().filter(counts).collect();
        let sum = model.sum(&events);
        if sum > limit {
            self.fail(format!("{member:?} approves {sum}, beyond its volume of {limit}"));
        }
    }

    fn partial_leaves(
        &mut self,
        chain: &Chain,
        group: &Group,
        member: MemberIndex,
        disk: &Disk,
        id: ProposalId,
    ) {
        if !disk.has(Family::Partial, id.as_bytes()) || !disk.has(Family::Proposal, id.as_bytes()) {
            self.fail(format!("{member:?} sends a partial that is not on its disk"));
        }
        if self.partials.entry(id).or_default().insert(member) {
            self.no_two_complete(chain, group, id);
        }
        self.check_stops(group, member, id, true);
    }

    /// Checks a message of another member that this one forwards. Its author may get it back, to notice a lost store.
    pub fn relays(&mut self, group: &Group, member: MemberIndex, to: To, envelope: &[u8]) {
        if self.stopped.is_empty() {
            return;
        }
        let Some(opened) = open(group, envelope).ok().filter(|it| To::Member(it.header.member) != to) else {
            return;
        };
        match Message::decode(opened.header.kind, &opened.body) {
            Some(Message::Approve(approve)) => self.passes_on(member, &approve.proposal),
            Some(Message::Partial(partial)) => self.passes_on(member, &partial.proposal),
            _no_promise => {}
        }
    }

    fn passes_on(&mut self, member: MemberIndex, id: &ProposalId) {
        let body = self.bodies.get(id).filter(|_| !self.faulty.contains(&member));
        if let Some(Err(violation)) = body.map(|body| self.stopped.passes_on(member, body)) {
            self.fail(violation);
        }
    }

    /// Checks a member's own approval or partial against the stops.
    fn check_stops(&mut self, group: &Group, member: MemberIndex, id: ProposalId, is_partial: bool) {
        self.passes_on(member, &id);
        if let Some(body) = self.bodies.get(&id).filter(|_| !self.faulty.contains(&member)) {
            self.stopped.leaves(member, body, is_partial);
        }
        if let Some(violation) = self.stopped.completes(&id).err().filter(|_| self.is_complete(group, &id)) {
            self.fail(violation);
        }
    }

    /// Checks that m members did not sign two transactions for one event that could both become final. That would be a
    /// payment made twice, even if the chain has not taken both yet.
    fn no_two_complete(&mut self, chain: &Chain, group: &Group, id: ProposalId) {
        if !self.is_complete(group, &id) {
            return;
        }
        // No chain accepts a transaction with a coin that a lying node has invented.
        let dead = |proposal: &Proposal| {
            chain.is_dead(proposal, DEPTHS.final_) || !chain.was_possible(proposal, &BTreeSet::new())
        };
        let Some(body) = self.bodies.get(&id) else { return };
        let others = self.partials.keys().filter(|other| **other != id && self.is_complete(group, other));
        let others = others.filter_map(|other| self.bodies.get(other));
        let mut rivals = others.filter(|other| other.events.iter().any(|event| body.events.contains(event)));
        let twice = rivals.find(|other| {
            let same = other.transaction_id() == body.transaction_id();
            !same && !chain.are_exclusive(other, body) && !dead(other) && !dead(body)
        });
        if let Some(other) = twice {
            let pair = (other.id(), id);
            self.fail(format!("two transactions for one event are signed and could both be final: {pair:?}"));
        }
    }

    /// Whether m members may have signed it. Liars have signed everything.
    fn is_complete(&self, group: &Group, id: &ProposalId) -> bool {
        let signed = self.partials.get(id).into_iter().flatten().chain(&self.liars);
        let signed: BTreeSet<_> = signed.collect();
        signed.len() >= usize::from(group.threshold().needed())
    }

    /// Checks that no crash leaves a flaw in a member's audit log.
    pub fn audit_log(&mut self, member: MemberIndex, disk: &Disk) {
        let excused = self.faulty.contains(&member) || self.went_back.contains(&member);
        if let Some(flaw) = disk.audit_flaws().first().filter(|_| !excused) {
            self.fail(format!("the audit log of {member:?} is not whole: {flaw}"));
        }
    }

    /// Checks what the chain accepted: payments are exact and allowed, and each event ends once.
    pub fn chain(&mut self, chain: &Chain, model: &mut Model, group: &Group, highest: u64, final_depth: u64) {
        let payments = chain.payments(group);
        for (daa, signed) in &payments {
            let judged = model.accepts(group, signed);
            let ended = if daa + final_depth <= highest { model.ends(signed) } else { Ok(()) };
            if let Err(violation) = judged.and(ended) {
                self.fail(violation);
            }
        }
        if let Err(violation) = self.judge_own(group, &payments) {
            self.fail(violation);
        }
    }

    fn judge_own(&self, group: &Group, payments: &[(u64, SignedTransaction)]) -> Result<(), String> {
        let lacks_nothing =
            |member: &MemberIndex| !self.faulty.contains(member) && !self.went_back.contains(member);
        let sound = group.indices().filter(lacks_nothing).count();
        self.own.check(group, sound, payments)
    }

    /// Checks a transaction that a signer calls final: no reorganisation may be able to undo it.
    pub fn says_final(&mut self, chain: &Chain, member: MemberIndex, transaction: &TransactionId) {
        let at = chain.accepted_at(chain.tip, transaction);
        if at.is_none_or(|daa| daa + DEPTHS.final_ > chain.highest()) {
            self.fail(format!("{member:?} calls {transaction:?} final, and it is not"));
        }
    }

    /// Whether a liar has kept a member from learning how an event ended. The member then refuses the event for good.
    fn is_disputed(&self, view: &SessionView) -> bool {
        !self.liars.is_empty() && view.denial.as_ref().is_some_and(|it| it.code == DenialCode::Disputed)
    }

    /// Events that must end, and that one of these signers knows but does not see ended. `cancelled` are those that must
    /// end on the chain because a quorum has cancelled them.
    pub fn unpaid<'a, R: Rules + 'a>(
        &self,
        coordinators: impl Iterator<Item = (MemberIndex, &'a Coordinator<R>)> + Clone,
        model: &Model,
        cancelled: &[EventKey],
    ) -> Vec<(MemberIndex, Box<SessionView>)> {
        let views = |event: &EventKey| {
            let views = coordinators
                .clone()
                .filter_map(|(member, coordinator)| Some((member, Box::new(coordinator.session(event)?))));
            // Expired means that everything it approved is dead and its deadline has passed. A liar may go on
            // approving.
            let lies = |member: &MemberIndex| self.liars.contains(member);
            let unbound = |view: &SessionView| {
                view.own_approvals.is_empty()
                    || view.state == SessionState::Expired && view.approvals.iter().all(lies)
            };
            let lapsed = |view: &SessionView| model.may_stay(event) && unbound(view);
            let open = views.filter(|(_, view)| !self.is_disputed(view)).filter(|(_, view)| match cancelled
                .contains(event)
            {
                true => !matches!(view.state, SessionState::Paid | SessionState::Void),
                false => !model.may_end_as(event, view.state) && !lapsed(view),
            });
            open.collect::<Vec<_>>()
        };
        model.must_end().chain(cancelled).flat_map(views).collect()
    }
}

#[cfg(test)]
mod tests {
    use igra_core::{Row, messages::Approve};

    use super::*;
    use crate::keys::{SHAPES, group};

    const ME: MemberIndex = MemberIndex(0);

    /// A disk whose first approval is of this proposal, for this event.
    fn disk(proposal: ProposalId, event: EventKey) -> Disk {
        let mut value = vec![1];
        value.extend(proposal.as_bytes());
        value.extend(1u32.to_le_bytes());
        value.extend(event.as_bytes());
        let key = 1u64.to_be_bytes().to_vec();
        let mut disk = Disk::default();
        disk.commit(vec![Row { family: Family::Approval, key, value: Some(value), promise: true }]);
        disk
    }

    fn approve(proposal: ProposalId, event: EventKey) -> Vec<u8> {
        let (group, _) = group(SHAPES[2]);
        let config = group.config_digest();
        let approve =
            Approve { proposal, events: vec![event], config, promise: 1, view: 0, signatures: None };
        Message::Approve(approve).encode()
    }

    #[test]
    fn an_approval_under_the_number_of_another_is_noticed() {
        let (group, _) = group(SHAPES[2]);
        let (event, chain) = (EventKey::from_bytes([1; 32]), Chain::new(vec![group.clone()]));
        let [written, other] = [2, 3].map(|byte| ProposalId::from_bytes([byte; 32]));
        for (sent, noticed) in [(written, false), (other, true)] {
            let mut checks = Checks::default();
            let (disk, body) = (disk(written, event), approve(sent, event));
            checks.leaves(&chain, &group, ME, &disk, MessageKind::Approve, &body);
            assert_eq!(checks.violation.is_some(), noticed);
        }
    }

    #[test]
    fn a_first_approval_after_the_deadline_is_noticed_and_a_second_one_is_allowed() {
        let [event, other] = [1, 2].map(|byte| EventKey::from_bytes([byte; 32]));
        let disk = disk(ProposalId::from_bytes([3; 32]), event);
        let deadline = Some(UnixSeconds(10));
        for (event, now, noticed) in [(other, 10, false), (other, 11, true), (event, 11, false)] {
            let mut checks = Checks::default();
            checks.approves_in_time(ME, &event, deadline, UnixSeconds(now), &disk.approvals().collect());
            assert_eq!(checks.violation.is_some(), noticed);
        }
    }
}
