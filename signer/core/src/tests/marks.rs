//! Tests that a stop leaves one mark on the chain, and that a member which has lost the stop notices that mark.

use igra_group::Digest;
use igra_tx::ProposalKind;

use super::{
    kit::{TIMING, Trio},
    *,
};
use crate::{HaltCause, QuarantineView, Step, StopKind};

const KAS: u64 = 100_000_000;

#[test]
fn a_halted_group_makes_one_mark_from_its_smallest_utxo() {
    let mut trio = trio();

    halt_all(&mut trio, "anna: a theft");
    assert!(trio.members[0].coordinator.view().has_unmarked_stop);
    trio.run(30_000);

    let [mark] = trio.of_kind(ProposalKind::Sweep)[..] else { panic!("{:?}", trio.accepted) };
    assert_eq!((mark.inputs.len(), mark.inputs[0].amount, mark.tags().len()), (1, Sompi(5 * KAS), 3));
    assert!(trio.members.iter().all(|member| !member.coordinator.view().has_unmarked_stop));
}

#[test]
fn a_member_that_finds_a_later_mark_of_its_own_needs_a_confirmation() {
    let (mut trio, mut reverted, mut stranger) = (trio(), trio(), trio());
    halt_all(&mut trio, "anna: a theft");
    trio.run(5_000);
    let mark = trio.of_kind(ProposalKind::Sweep)[0];
    stranger.members[0].take(Input::MarkKey(Digest([9; 32])));

    let finds = [&mut reverted, &mut stranger].map(|group| {
        group.members[0].accept(1, 200_000, 200_000, &[mark]);
        group.members[0]
            .coordinator
            .view()
            .quarantine
            .as_ref()
            .is_some_and(QuarantineView::needs_confirmation)
    });

    assert_eq!(finds, [true, false]);
    assert!(trio.members.iter().all(|member| member.coordinator.view().quarantine.is_none()));
}

#[test]
fn a_new_stop_before_the_chain_is_read_does_not_hide_the_mark_of_a_lost_one() {
    let (mut trio, mut reverted) = (trio(), trio());
    halt_all(&mut trio, "anna: a theft");
    trio.run(5_000);
    let member = &mut reverted.members[0];
    let restart = |member: &mut Signer| {
        member.restart_alone(crate::StoreWarnings::default());
        member.take(Input::MarkKey(Digest([0; 32])));
    };

    restart(member);
    member.take(Input::Forbid { event: key(&event(1)), by: "bo: a mistake".to_owned() });
    restart(member);
    member.accept(1, 200_000, 200_000, &[trio.of_kind(ProposalKind::Sweep)[0]]);

    assert!(member.coordinator.view().quarantine.is_some_and(|it| it.needs_confirmation()));
    assert!(member.coordinator.view().has_unmarked_stop, "the new stop needs a mark of its own");
}

#[test]
fn a_stored_signature_is_neither_sent_nor_combined_before_the_chain_is_read() {
    let (mut signer, invoice, proposal) = approved(Q2);

    let steps = [signer.restart(), signer.hear(0, &approve(&signer, 0, 1, &proposal))];

    assert!(!steps.iter().flat_map(Step::sent_kinds).any(MessageKind::carries_signatures), "{steps:?}");
    assert_eq!(state(&signer, &invoice), SessionState::Signed);
    assert!(signer.wallet(Vec::new()).sent_kinds().contains(&MessageKind::Approve));
    assert_eq!(state(&signer, &invoice), SessionState::Assembled);
}

#[test]
fn a_member_whose_node_has_pruned_the_time_of_its_marks_needs_a_confirmation() {
    let (mut signer, _, proposal) = approved(Q2);
    signer.restart();
    let gap = ChainUpdate { restarted: true, gapless: false, since_birthday: false, ..tip_at(2_000_000) };
    signer.take(Input::Chain(gap));

    let mut steps = vec![signer.wallet_at(2_000_000, Vec::new())];
    steps.push(signer.hear(0, &approve(&signer, 0, 1, &proposal)));
    steps.extend((0..8).map(|_| signer.after(TIMING.catch_up.0)));

    assert!(!steps.iter().flat_map(Step::sent_kinds).any(MessageKind::carries_signatures), "{steps:?}");
    assert!(steps.iter().all(|step| step.submitted().is_empty()), "{steps:?}");
    assert!(signer.coordinator.view().quarantine.is_some_and(|it| it.needs_confirmation()));
}

#[test]
fn a_consolidation_that_waits_for_its_fee_does_not_delay_a_mark() {
    let mut policy = super::approvals_and_vetoes::guarded();
    policy.internal.consolidate = Some(crate::Consolidate { coins: 8, max_sompi_per_gram: 100 });
    policy.internal.fees.max = Sompi(KAS / 50);
    let mut trio = Trio::new(&policy, &[5 * KAS; 100]);
    let freeze = super::approvals_and_vetoes::stop(&trio.members[0], "anna", None);

    for member in 0..3 {
        trio.give(member, Input::MarkKey(Digest([member; 32])));
        trio.give(member, Input::Ruling(freeze.clone()));
    }
    trio.run(30_000);

    assert_eq!([ProposalKind::Consolidate, ProposalKind::Sweep].map(|kind| trio.of_kind(kind).len()), [0, 1]);
}

#[test]
fn an_alarm_or_a_hold_allows_no_mark() {
    let (mut held, mut alarmed) = (trio(), trio());

    halt_all(&mut held, &format!("console: {}", StopKind::Recovery.hold_reason(None)));
    for member in &mut alarmed.members {
        let (coordinator, now) = (&mut member.coordinator, member.now.utc);
        coordinator.readiness.halt_for(HaltCause::SecondCopy, "a second copy", now, &mut coordinator.out);
    }

    for mut trio in [held, alarmed] {
        halt_all(&mut trio, "anna: a theft");
        trio.run(10_000);
        assert_eq!(trio.accepted, []);
    }
}

fn trio() -> Trio {
    let mut trio = Trio::new(&policy(), &[100 * KAS, 5 * KAS]);
    (0..3).for_each(|member| trio.give(member, Input::MarkKey(Digest([member; 32]))));
    trio
}

fn halt_all(trio: &mut Trio, reason: &str) {
    (0..3).for_each(|member| trio.give(member, Input::Halt { reason: reason.to_owned() }));
}
