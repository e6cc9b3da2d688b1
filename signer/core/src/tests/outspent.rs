//! Tests that payments continue long before finality when another transaction has spent the UTXO of their approvals.

use igra_group::{Depths, SOMPI_PER_KAS};

use super::{kit::Trio, *};
use crate::BatchRules;

#[test]
fn a_queue_is_paid_once_although_a_member_is_down_and_the_others_stall_for_seconds() {
    for size in [3, 4] {
        let batch = BatchRules { most: 8, ..BatchRules::default() };
        let policy = Policy { fee: Default::default(), batch, ..policy() };
        let mut group = Trio::of_size(size, Depths::default(), &policy, &[100_000 * SOMPI_PER_KAS; 4]);
        group.kill(size - 1);
        group.lag_ms = Box::new(|member, now| {
            let stall = 1_500 + u64::from(member) * 700 % 1_500;
            stall - now % stall
        });
        let requests = Vec::from_iter((0..160).map(event));

        for some in requests.chunks(16) {
            some.iter().for_each(|request| group.tell(1, request));
            group.run(1_000);
        }
        let paid =
            |group: &Trio| Vec::from_iter(group.accepted.iter().flat_map(|(_, paid)| paid.events.clone()));
        while paid(&group).len() < requests.len() && group.elapsed_ms < 100_000 {
            group.run(1_000);
        }

        assert_eq!(paid(&group).len(), requests.len(), "{size} members");
        assert_eq!(BTreeSet::from_iter(paid(&group)), requests.iter().map(key).collect());
    }
}

#[test]
fn the_change_of_the_winner_is_an_anchor_also_after_a_restart_and_another_utxo_is_none() {
    for (restarts, uses_change) in [(false, true), (true, true), (false, false), (true, false)] {
        let (mut signer, request, change) = outspent();
        if restarts {
            signer.restart();
        }
        let other = coin(&signer.group, 20, 20);
        signer.wallet_at(110, vec![change.clone(), other.clone()]);
        let input = if uses_change { change } else { other };
        let second = draft(&signer.group, &view_of(110, [input]), &[request.payment]).unwrap();
        enter_view(&mut signer, 3);

        let step = signer.hear(0, &propose(3, &second));

        assert_eq!(step.sent_kinds().contains(&MessageKind::Approve), uses_change, "{step:?}");
        assert_eq!(step.refusals().contains(&RefusalCode::Anchor), !uses_change);
        assert_eq!(crate::inspect::check(&signer.group, signer.me, &signer.rows), []);
    }
}

#[test]
fn a_proposer_uses_the_change() {
    let (mut signer, _, change) = outspent();
    signer.wallet_at(110, vec![change.clone(), coin(&signer.group, 20, 20)]);

    let proposed = enter_view(&mut signer, 1);

    assert_eq!(Vec::from_iter(proposed.into_iter().flat_map(|proposal| proposal.inputs)), [change]);
}

#[test]
fn a_new_proposer_keeps_a_proposal_that_came_too_late_for_its_view() {
    let mut signer = Signer::new(2, Q2);
    let request = event(1);
    signer.take(Input::Event(request.clone()));
    let late = proposal_from(&signer, &request, 10);
    enter_view(&mut signer, 1);
    assert_eq!(signer.hear(0, &propose(0, &late)).ignored(), Some(Ignored::StaleView));
    signer.hear(0, &approve(&signer, 0, 1, &late));

    assert_eq!(enter_view(&mut signer, 2), [late]);
}

/// Members 0 and 1 have approved a payment, and the chain has accepted another transaction with its UTXO. Member 2 is down.
/// Returns member 1, the request and the winner's change.
fn outspent() -> (Signer, VerifiedEvent, Coin) {
    let (mut signer, request) = approver(Q2);
    signer.take(Input::PeerUp(MemberIndex(0)));
    let (lost, winner) = (proposal_from(&signer, &request, 30), proposal_from(&signer, &event(2), 30));
    signer.hear(0, &propose(0, &lost));
    signer.hear(0, &approve(&signer, 0, 1, &lost));
    signer.accept(1, 100, 110, &[&winner]);
    let change = signer.made_by(&winner, 100).remove(0);
    (signer, request, change)
}

/// Returns the proposals that the signer makes then.
fn enter_view(signer: &mut Signer, view: u64) -> Vec<Proposal> {
    let others = Vec::from_iter((0..3).filter(|member| *member != signer.me.0));
    others
        .into_iter()
        .flat_map(|other| signer.hear(other, &Message::Status(Status { view })).proposals())
        .collect()
}
