//! Tests the rules of one coordinator, one by one.

mod ability;
mod announcing;
mod approvals_and_vetoes;
mod approving;
mod auditing;
mod batching;
mod beside_contradictions;
mod budgets;
mod cancelling;
mod catch_up_order;
mod catching_up;
mod clock;
mod closing;
mod contradictions;
mod crashes;
mod displacing;
mod dividing;
mod editing;
mod exits;
mod explaining;
mod fee_bumps;
mod fees;
mod following;
mod forecasts;
mod gaps;
mod growth;
mod halting;
mod history;
mod hostile;
mod inspecting;
mod intake;
mod invariants;
mod key_date;
pub(crate) mod kit;
mod lapsing;
mod lookups;
mod lost;
mod marks;
mod moving;
mod open;
mod outspent;
mod overview;
mod own_messages;
mod owners;
mod paid_elsewhere;
mod parents;
mod peer_approvals;
mod policy_of_peers;
mod pool;
mod prohibitions;
mod proposing;
mod quarantine;
mod queues;
mod rate_limit;
mod renaming;
mod reserve;
mod restoring;
mod reverification;
mod short_memory;
mod small_coins;
mod statements;
mod stops;
mod sweeping;
mod timelock;
mod unloading;
mod unseen;
mod voiding;
mod volumes;
mod wallet_reads;

use std::collections::BTreeSet;

use igra_group::{ConfigDigest, MemberIndex, Sompi};
use igra_tx::{ChainView, Coin, EventKey, FeeRate, Outpoint, Proposal, verify_partial};

use crate::{
    Alarm, ChainUpdate, DenialCode, Effect, EvidenceFault, Family, Ignored, Input, Intake, MessageKind, Note,
    Policy, RefusalCode, SessionState, SubmitOutcome, To, VerifiedEvent, Volume, VolumeScope, VolumeWindow,
    messages::{
        Approve, Certificate, Digest, Entry, Hello, KnownProposal, Message, PartialMessage, Propose, Refuse,
        Standing, Status,
    },
    tests::kit::{Signer, coin, draft, event, event_of, partial, policy, tip_at, view_of},
};

const Q2: u8 = 2;
const Q3: u8 = 3;

fn key(event: &VerifiedEvent) -> EventKey {
    event.payment.event
}

/// A proposal for an event that spends one coin of the given size, as another member may draft it.
fn proposal_from(signer: &Signer, event: &VerifiedEvent, kas: u64) -> Proposal {
    let coins = [coin(&signer.group, kas as u8, kas)];
    let view = view_of(100, coins);
    draft(&signer.group, &view, std::slice::from_ref(&event.payment)).unwrap()
}

fn propose(view: u64, proposal: &Proposal) -> Message {
    Message::Propose(Propose { view, proposal: borsh::to_vec(proposal).unwrap() })
}

fn approve(signer: &Signer, from: u8, promise: u64, proposal: &Proposal) -> Message {
    let at_once = signer.group.quorum().get() == 2;
    let signed = || partial(&signer.group, MemberIndex(from), proposal).signatures;
    Message::Approve(Approve {
        proposal: proposal.id(),
        events: proposal.events.clone(),
        config: signer.group.config_digest(),
        promise,
        view: 0,
        signatures: at_once.then(signed),
    })
}

/// An approval that names these events, whatever the proposal pays.
fn approval_with(signer: &Signer, from: u8, proposal: &Proposal, events: Vec<EventKey>) -> Message {
    let Message::Approve(approve) = approve(signer, from, 1, proposal) else { unreachable!("it approves") };
    Message::Approve(Approve { events, ..approve })
}

/// A signer that is not the proposer of view 0 and knows an event.
fn approver(quorum: u8) -> (Signer, VerifiedEvent) {
    let mut signer = Signer::new(1, quorum);
    let event = event(1);
    signer.take(Input::Event(event.clone()));
    (signer, event)
}

/// A signer that has approved a proposal by the proposer of view 0, which spends the coin of 10 KAS.
fn approved(quorum: u8) -> (Signer, VerifiedEvent, Proposal) {
    let (mut signer, event) = approver(quorum);
    let proposal = proposal_from(&signer, &event, 10);
    let step = signer.hear(0, &propose(0, &proposal));
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
    (signer, event, proposal)
}

/// The verifier refuses the evidence of an event when it is asked again.
fn no_longer_proven(event: &VerifiedEvent) -> Input {
    Input::VerifyFailed {
        from: MemberIndex(1),
        evidence: event.evidence.clone(),
        code: "approver_unknown".to_owned(),
        fault: EvidenceFault::RefusedByPolicy,
    }
}

fn state(signer: &Signer, event: &VerifiedEvent) -> SessionState {
    signer.coordinator.session(&key(event)).unwrap().state
}

fn rows(step: &crate::Step, family: Family) -> usize {
    step.writes.iter().filter(|row| row.family == family && row.value.is_some()).count()
}

/// A member that has assembled the transaction of an event.
fn assembled() -> (Signer, VerifiedEvent, Proposal) {
    let (mut signer, event, proposal) = approved(Q2);
    let step = signer.hear(0, &approve(&signer, 0, 1, &proposal));
    assert!(step.writes.iter().any(|row| row.family == Family::Outbox && row.promise), "{step:?}");
    (signer, event, proposal)
}

/// The signer approves a payment of the event from the change of an accepted proposal.
fn approve_from_change(signer: &mut Signer, first: &Proposal, event: &VerifiedEvent) -> Proposal {
    let outpoint = Outpoint { transaction: first.transaction_id(), index: 1 };
    let change = Coin { outpoint, amount: first.outputs[1].amount, ..coin(&signer.group, 40, 4) };
    let view = ChainView { own: [first.transaction_id()].into(), ..view_of(120, [change.clone()]) };
    let second = draft(&signer.group, &view, std::slice::from_ref(&event.payment)).unwrap();
    signer.wallet(vec![change]);
    signer.hear(0, &propose(0, &second));
    second
}

fn causes(signer: &Signer) -> Vec<crate::QuarantineCause> {
    signer.coordinator.view().quarantine.into_iter().flat_map(|view| view.causes).collect()
}
