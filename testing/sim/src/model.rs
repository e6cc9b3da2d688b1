//! The reference model. It says which events must, may and must not be paid, and nothing about how signers agree.
//!
//! An event is what the outside world told first under a key. It must be paid if every policy allows it and there is no
//! reason against it. It may be paid or voided if its deadline passes, its source takes it back, or somebody with the
//! right to do so cancels it. It must not be paid if the policy forbids it. Nothing else is ever paid, and nothing is
//! paid twice. A bridge's message is voided only if it was cancelled, and an exit is paid only in the form of exits.

use std::collections::{BTreeMap, BTreeSet};

use igra_core::{Evidence, SessionState, UnixSeconds};
use igra_group::{Group, Sompi};
use igra_tx::{
    EventKey, MAX_CHANGE, Payment, ProposalKind, Script, SignedTransaction, TransactionId, payload,
};

use crate::feed::{Fact, LANE, Origin, PREFIX, policy};

/// Whether an event has to be paid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// Allowed, and nothing may stop it.
    Must,
    /// Allowed, but something may stop it first.
    May,
    /// The policy forbids it.
    MustNot,
}

/// Why an event may end without a payment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    Deadline,
    Cancelled,
    /// Its source took it back.
    Withdrawn,
    /// There is valid evidence of the same event with another payload.
    OtherPayload,
    /// Some signer's policy denied it for a while.
    Denied,
    /// Each member was told a different payment.
    ToldDifferently,
}

/// An event as it was told to the group.
#[derive(Clone, Debug)]
pub struct Told {
    pub payment: Payment,
    /// Other payments that members were told at the same moment. Any of them may be the one that is made.
    pub or_else: Vec<Payment>,
    pub deadline: Option<UnixSeconds>,
    pub forbidden: bool,
    pub origin: Origin,
    pub reasons: BTreeSet<Reason>,
}

/// Every event of a run, and how it ended in the chain.
#[derive(Default)]
pub struct Model {
    events: BTreeMap<EventKey, Told>,
    /// The evidence that a verifier accepts: only what was told.
    proofs: BTreeSet<Evidence>,
    withdrawn: BTreeSet<EventKey>,

    ended: BTreeMap<EventKey, (TransactionId, ProposalKind)>,
    /// The highest fee that some member's policy allowed beyond the usual.
    raised_fee: Sompi,
    /// The successor to which the group's coins go from now on.
    successor: Option<Script>,
    /// Some members are gone for good, lie or may have halted, so a payment that they were told may lack their approval.
    members_unknown: bool,
}

impl Model {
    /// The world tells a fact; the first payload of a key is the one that counts.
    pub fn tell(&mut self, fact: &Fact) {
        let event = fact.event();
        self.proofs.insert(event.evidence.clone());
        let told = Told {
            payment: event.payment.clone(),
            or_else: Vec::new(),
            deadline: event.deadline,
            forbidden: fact.is_forbidden(),
            origin: fact.origin(),
            reasons: event.deadline.map(|_| Reason::Deadline).into_iter().collect(),
        };
        let known = self.events.entry(event.payment.event).or_insert(told);
        if known.payment != event.payment {
            known.reasons.insert(Reason::OtherPayload);
        }
    }

    /// Another member is told a different payment at the same moment.
    pub fn tell_differently(&mut self, fact: &Fact) {
        let payment = fact.event().payment;
        self.tell(fact);
        if let Some(told) = self.events.get_mut(&payment.event) {
            told.or_else.push(payment);
            told.reasons.insert(Reason::ToldDifferently);
        }
    }

    /// From now on the source's verifiers refuse it.
    pub fn withdraw(&mut self, event: EventKey) {
        self.withdrawn.insert(event);
        self.may_stop(event, Reason::Withdrawn);
    }

    /// A member's policy allows fees up to this amount.
    pub fn allows_fee(&mut self, most: Sompi) {
        self.raised_fee = self.raised_fee.max(most);
    }

    pub fn moves_to(&mut self, successor: Script) {
        self.successor = Some(successor);
    }

    pub fn has_unknown_members(&mut self) {
        self.members_unknown = true;
    }

    /// Notes a reason against an event.
    pub fn may_stop(&mut self, event: EventKey, reason: Reason) {
        if let Some(told) = self.events.get_mut(&event) {
            told.reasons.insert(reason);
        }
    }

    /// Notes a reason against every event that has not ended.
    pub fn may_stop_all(&mut self, reason: Reason) {
        for event in self.open() {
            self.may_stop(event, reason);
        }
    }

    /// Whether evidence is valid now.
    pub fn proves(&self, evidence: &Evidence, event: &EventKey) -> bool {
        self.proofs.contains(evidence) && !self.withdrawn.contains(event)
    }

    pub fn told(&self, event: &EventKey) -> Option<&Told> {
        self.events.get(event)
    }

    /// Whether an event has to be paid. One that was never told must not be.
    pub fn fate(&self, event: &EventKey) -> Fate {
        match self.events.get(event) {
            None => Fate::MustNot,
            Some(told) if told.forbidden => Fate::MustNot,
            Some(told) if !told.reasons.is_empty() => Fate::May,
            Some(_) => Fate::Must,
        }
    }

    /// Events that must end: those that must be paid, and those with reasons that are over or that do not prevent an
    /// end.
    pub fn must_end(&self) -> impl Iterator<Item = &EventKey> {
        let members_unknown = self.members_unknown;
        let ends = move |reason: &Reason| match reason {
            Reason::Denied | Reason::Deadline | Reason::OtherPayload => true,
            // One of the unknown members may have been told the payment that lacks an approval.
            Reason::ToldDifferently => !members_unknown,
            Reason::Cancelled | Reason::Withdrawn => false,
        };
        // Members do not void a message by themselves.
        let open_end = move |told: &Told| {
            told.reasons.iter().all(|reason| told.origin == Origin::Client && ends(reason))
        };
        self.events.iter().filter(move |(_, told)| !told.forbidden && open_end(told)).map(|(event, _)| event)
    }

    /// Whether an event may end like this.
    pub fn may_end_as(&self, event: &EventKey, state: SessionState) -> bool {
        match state {
            SessionState::Paid => true,
            SessionState::Void => self.fate(event) == Fate::May,
            _not_over => false,
        }
    }

    /// Events that no final transaction names.
    pub fn open(&self) -> Vec<EventKey> {
        self.events.keys().copied().filter(|event| !self.ended.contains_key(event)).collect()
    }

    /// The number of events that a final transaction paid.
    pub fn paid(&self) -> usize {
        self.ended.values().filter(|(_, kind)| *kind == ProposalKind::Pay).count()
    }

    /// The number of events that a final transaction voided.
    pub fn voided(&self) -> usize {
        self.ended.values().filter(|(_, kind)| *kind == ProposalKind::Void).count()
    }

    /// Whether an event may stay open if nobody approved it: its deadline has passed, or no payment of it had a quorum.
    pub fn may_stay(&self, event: &EventKey) -> bool {
        let stays = |reason: &Reason| matches!(reason, Reason::Deadline | Reason::ToldDifferently);
        self.events.get(event).is_some_and(|told| told.reasons.iter().any(stays))
    }

    /// Checks a transaction of the group that the chain accepted.
    pub fn accepts(&self, group: &Group, signed: &SignedTransaction) -> Result<(), String> {
        let link = payload::read(signed.proposal.chain_payload());
        let link = link.ok_or("a transaction of the group has a foreign payload")?;
        let paid = match link.kind {
            ProposalKind::Pay => self.pays(&link.events, signed)?,
            ProposalKind::Void => self.voids(&link.events)?,
            ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => 0,
        };
        let own = Script::of_wallet(group.wallet());
        let home = if link.kind == ProposalKind::Migrate { self.successor.as_ref() } else { Some(&own) };
        let rest = signed.proposal.outputs.get(paid..).unwrap_or_default();
        if rest.len() > MAX_CHANGE || rest.iter().any(|output| Some(&output.script) != home) {
            return Err(format!("a {:?} of the group pays somebody else", link.kind));
        }
        if signed.proposal.fee().is_none_or(|fee| fee > policy().fee.max.max(self.raised_fee)) {
            return Err("a transaction of the group pays too high a fee".to_owned());
        }
        Ok(())
    }

    fn pays(&self, events: &[EventKey], signed: &SignedTransaction) -> Result<usize, String> {
        for (place, event) in events.iter().enumerate() {
            let told = self.events.get(event).ok_or(format!("{event:?} is paid, but nobody asked for it"))?;
            if told.forbidden {
                return Err(format!("{event:?} is paid against the policy"));
            }
            let is_exit =
                signed.proposal.lane() == Some(LANE) && signed.id().as_bytes().starts_with(&PREFIX.0);
            if is_exit != (told.origin == Origin::Exit) {
                return Err(format!("{event:?} is not paid in the form of its source"));
            }
            let Some(output) = signed.proposal.outputs.get(place) else {
                return Err(format!("{event:?} is named and not paid"));
            };
            let pays =
                |payment: &Payment| (&output.script, output.amount) == (&payment.recipient, payment.amount);
            if !pays(&told.payment) && !told.or_else.iter().any(pays) {
                return Err(format!("{event:?} is not paid exactly"));
            }
        }
        Ok(events.len())
    }

    fn voids(&self, events: &[EventKey]) -> Result<usize, String> {
        let is_kept =
            |told: &Told| told.origin != Origin::Client && !told.reasons.contains(&Reason::Cancelled);
        match events
            .iter()
            .find(|event| self.fate(event) == Fate::Must || self.told(event).is_some_and(is_kept))
        {
            Some(event) => Err(format!("{event:?} is voided, and nothing speaks against it")),
            None => Ok(0),
        }
    }

    /// A transaction is final. Its events end here, and it is an error if one had ended before.
    pub fn ends(&mut self, signed: &SignedTransaction) -> Result<(), String> {
        for event in &signed.proposal.events {
            let end = (signed.id(), signed.proposal.kind);
            let first = *self.ended.entry(*event).or_insert(end);
            if first != end {
                return Err(format!("{event:?} is paid twice: {first:?} and {end:?}"));
            }
        }
        Ok(())
    }

    /// The sum that a set of events asks for.
    pub fn sum<'a>(&self, events: impl IntoIterator<Item = &'a EventKey>) -> Sompi {
        let amounts = events.into_iter().filter_map(|event| self.events.get(event));
        amounts.fold(Sompi::ZERO, |sum, told| sum.saturating_add(told.payment.amount))
    }
}
