//! Handles an event for which members were told different payments.
//!
//! Each member keeps the payment that it verified first, and sends its evidence to members that hold another one. If no
//! payment can get a quorum, the event cannot be paid any more. Members then void it if an approval of it
//! holds a coin. `aside.rs` keeps it from holding up other events.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use igra_group::MemberIndex;
use igra_tx::{EventKey, PayloadHash};

use crate::{Coordinator, Evidence, Millis, Step, To, intake::hash, rules::Rules};

// Maximum number of events about which one regular exchange asks.
const MAX_ASKED: usize = 32;

/// The payment of a contradicted event that one member holds.
#[derive(Clone, Debug)]
pub(crate) struct HeldPayment {
    payload: PayloadHash,
    /// A hash of its evidence, which was verified here.
    evidence: [u8; 32],
    /// When this signer last sent its own evidence to that member.
    answered: Option<Millis>,
}

impl<R: Rules> Coordinator<R> {
    /// Records that a member holds another payment for a known event. Its evidence was verified here.
    pub(crate) fn note_other_payment(
        &mut self,
        event: &EventKey,
        from: MemberIndex,
        payload: PayloadHash,
        evidence: &Evidence,
        step: &mut Step,
    ) {
        let Some(session) = self.sessions.get_mut(event) else { return };
        let (now, pause) = (self.now.monotonic, self.timing.catch_up.0);
        let answered = session.held_payments.get(&from).and_then(|other| other.answered);
        let is_due = answered.is_none_or(|at| at.0.saturating_add(pause) <= now.0);
        let answered = if is_due { Some(now) } else { answered };
        session.held_payments.insert(from, HeldPayment { payload, evidence: hash(evidence), answered });
        if is_due {
            self.announce(To::Member(from), event, step);
        }
        self.recheck(*event);
    }

    /// Records that a member holds the same payment. This matters only if other members hold another one.
    pub(crate) fn note_same_payment(&mut self, event: &EventKey, from: MemberIndex) {
        let Some(session) = self.sessions.get_mut(event) else { return };
        if session.objection.contradicted {
            let (payload, evidence) = (session.event.payment.payload, hash(&session.event.evidence));
            session.held_payments.insert(from, HeldPayment { payload, evidence, answered: None });
            self.recheck(*event);
        }
    }

    /// The payload of this evidence, if it was verified here as another payment for a known event.
    pub(crate) fn other_payment(&self, event: &EventKey, evidence: &Evidence) -> Option<PayloadHash> {
        let others = &self.sessions.get(event)?.held_payments;
        let known = hash(evidence);
        others.values().find(|other| other.evidence == known).map(|other| other.payload)
    }

    /// Whether members hold different payments for the event, so that none of these can get a quorum.
    pub(crate) fn is_split(&self, event: &EventKey) -> bool {
        let Some(held) = self.payments_by_member(event) else { return false };
        let spare = usize::from(self.group.threshold().members() - self.group.quorum().get());
        let payloads: BTreeSet<&PayloadHash> = held.values().collect();
        payloads.into_iter().all(|payload| held.values().filter(|other| *other != payload).count() > spare)
    }

    /// The payment that each member is known to hold, this signer included. None if no other member has shown one.
    pub(crate) fn payments_by_member(&self, event: &EventKey) -> Option<BTreeMap<MemberIndex, PayloadHash>> {
        let session = self.sessions.get(event).filter(|session| !session.held_payments.is_empty())?;
        let others = session.held_payments.iter().map(|(member, other)| (*member, other.payload));
        Some(others.chain([(self.me, session.event.payment.payload)]).collect())
    }

    /// The members that are known to hold another payment than this signer.
    pub(crate) fn told_otherwise(&self, event: &EventKey) -> impl Iterator<Item = MemberIndex> {
        self.sessions.get(event).into_iter().flat_map(|session| {
            let differs =
                |(_, other): &(&MemberIndex, &HeldPayment)| other.payload != session.event.payment.payload;
            session.held_payments.iter().filter(differs).map(|(member, _)| *member)
        })
    }

    /// Whether some member is known to hold another payment than this signer.
    pub(crate) fn is_contested(&self, event: &EventKey) -> bool {
        self.told_otherwise(event).next().is_some()
    }

    /// Sends this signer's evidence to members whose payment is not known here. Members with another payment answer
    /// with their evidence. Each exchange covers some of the events, and the next one continues after them.
    pub(crate) fn ask_for_other_payments(&mut self, step: &mut Step) {
        self.contradicted.retain(|event| self.sessions.contains_key(event));
        let after = self.contradictions_asked.map_or(Bound::Unbounded, Bound::Excluded);
        let next: Vec<EventKey> =
            self.contradicted.range((after, Bound::Unbounded)).take(MAX_ASKED).copied().collect();
        self.contradictions_asked = next.last().copied().filter(|_| next.len() == MAX_ASKED);
        for event in next {
            for member in self.silent_on(&event) {
                self.announce(To::Member(member), &event, step);
            }
        }
    }

    fn silent_on(&self, event: &EventKey) -> Vec<MemberIndex> {
        let known = |member: &MemberIndex| {
            self.sessions.get(event).is_some_and(|session| session.held_payments.contains_key(member))
        };
        let there = self.peers.iter().filter(|(_, peer)| peer.up).map(|(member, _)| *member);
        there.filter(|member| !known(member)).collect()
    }
}
