//! Tests that the wallet's UTXOs follow the demand, with mainnet's depths and one deposit. Time is virtual.

use igra_group::{Depths, SOMPI_PER_KAS};
use igra_tx::{MAX_INPUTS, ProposalKind, TransactionId};

use super::{
    kit::{HOP_MS, Trio},
    *,
};
use crate::{Consolidate, InternalRules};

const DEPOSIT: u64 = 10_000_000 * SOMPI_PER_KAS;

#[test]
fn five_payments_a_second_hardly_wait_after_25_seconds_and_not_at_all_after_35() {
    let dust = [vec![DEPOSIT], vec![3_000_000; 300]].concat();
    for (wallet, down) in [(&[DEPOSIT][..], None), (&[DEPOSIT], Some(0)), (&dust, None)] {
        let mut trio = funded(&policy(), wallet);
        down.into_iter().for_each(|member| trio.kill(member));
        pay(&mut trio, 5, 25);

        let asked = pay(&mut trio, 5, 25);

        assert!(longest_wait_ms(&mut trio, &asked) <= 500);
        assert!(longest_wait_ms(&mut trio, &asked[50..]) <= 200, "{} UTXOs, {down:?} down", wallet.len());
        assert!((100..=260).contains(&large_utxos(&trio)), "{}", large_utxos(&trio));
    }
}

#[test]
fn a_busy_group_makes_about_ten_transactions_a_second_and_never_runs_dry() {
    let mut trio = funded(&policy(), &[DEPOSIT]);
    let first = pay(&mut trio, 50, 60);
    let before = trio.accepted.len();

    let asked = pay(&mut trio, 50, 20);

    let transactions = trio.accepted.len() - before;
    assert!((150..=230).contains(&transactions), "{transactions}");
    assert!(longest_wait_ms(&mut trio, &asked) <= 400);
    assert!(longest_wait_ms(&mut trio, &first) <= 22_000);
    assert!((250..=500).contains(&large_utxos(&trio)), "{}", large_utxos(&trio));
}

#[test]
fn payments_do_not_wait_for_the_next_read_of_a_large_wallet() {
    for down in [None, Some(2)] {
        let mut trio = funded(&policy(), &[DEPOSIT / 300; 300]);
        let small = coin(&trio.members[0].group, 0, 1);
        trio.coins.extend((0..6_000).map(|number| {
            let transaction = TransactionId::from_bytes(*key(&event(1_000_000 + number)).as_bytes());
            let outpoint = Outpoint { transaction, index: 0 };
            (outpoint, Coin { outpoint, ..small.clone() })
        }));
        trio.read_interval = 200;
        down.into_iter().for_each(|member| trio.kill(member));
        trio.run(41_000);
        pay(&mut trio, 5, 60);

        let asked = pay(&mut trio, 5, 30);

        assert!(longest_wait_ms(&mut trio, &asked) <= 1_000, "{down:?} down");
        assert!(large_utxos(&trio) >= 350, "{}", large_utxos(&trio));
    }
}

#[test]
fn payments_shrink_a_pool_that_is_too_large() {
    let mut trio = funded(&policy(), &[DEPOSIT / 100; 100]);

    pay(&mut trio, 1, 45);

    assert!((MAX_INPUTS..=MAX_INPUTS + 11).contains(&trio.coins.len()), "{}", trio.coins.len());
}

#[test]
fn consolidation_waits_until_the_demand_is_over() {
    let consolidate = Some(Consolidate { coins: 32, max_sompi_per_gram: 100 });
    let policy = Policy { internal: InternalRules { consolidate, ..Default::default() }, ..policy() };
    let mut trio = funded(&policy, &[DEPOSIT]);

    pay(&mut trio, 5, 50);
    trio.run(60_000);
    assert!(trio.coins.len() > 100 && trio.of_kind(ProposalKind::Consolidate).is_empty());

    trio.elapsed_ms += 20 * 60_000;
    trio.run(30_000);
    assert!(trio.coins.len() < 32, "{}", trio.coins.len());
    assert!(trio.of_kind(ProposalKind::Consolidate).len() <= 4);
}

#[test]
fn a_small_wallet_pays_out_nearly_all_that_it_has() {
    for (per_second, seconds, down) in [(5, 40, None), (5, 40, Some(2)), (25, 12, Some(0)), (1, 8, None)] {
        let mut trio = funded(&policy(), &[(per_second * seconds + 1) * 5 * SOMPI_PER_KAS]);
        down.into_iter().for_each(|member| trio.kill(member));

        let asked = pay(&mut trio, per_second, seconds);

        trio.run(40_000);
        assert!(longest_wait_ms(&mut trio, &asked) <= 33_000, "three cycles");
        assert!(trio.coins.len() <= 16, "{}", trio.coins.len());
    }
}

#[test]
fn waiting_for_change_ends_no_view() {
    let mut trio = funded(&policy(), &[DEPOSIT]);

    pay(&mut trio, 25, 25);

    assert!(trio.members.iter().all(|member| member.coordinator.view().view == 0));
}

#[test]
fn the_utxo_of_a_batch_is_reserved_against_a_payment_that_leaves_some_of_its_events_out() {
    for (second, refusals) in
        [(&[2, 3][..], &[RefusalCode::Reserved][..]), (&[1], &[RefusalCode::Reserved]), (&[1, 2, 3], &[])]
    {
        let mut signer = Signer::new(2, Q2);
        (1..=3).for_each(|id| drop(signer.take(Input::Event(event(id)))));
        let [first, second] = [&[1, 2], second].map(|ids| {
            let payments = Vec::from_iter(ids.iter().map(|id| event(*id).payment));
            draft(&signer.group, &view_of(100, [coin(&signer.group, 30, 30)]), &payments).unwrap()
        });
        signer.hear(0, &propose(0, &first));
        signer.after(1_000);

        assert_eq!(signer.hear(1, &propose(1, &second)).refusals(), refusals);
    }
}

#[test]
fn the_first_payment_splits_its_change_into_sixteen_parts_also_while_a_member_is_down() {
    let mut trio = funded(&policy(), &[DEPOSIT]);
    trio.kill(2);

    pay(&mut trio, 1, 1);

    assert_eq!(trio.coins.len(), 16);
}

#[test]
fn a_proposer_has_at_most_four_full_batches_waiting_for_signatures() {
    let mut signer = with_queue(0);
    signer.after(300);
    signer.after(300);

    let first = proposals_within(&mut signer, 100);

    assert_eq!(first.iter().filter(|proposal| proposal.events.len() == 64).count(), 4);
    let step = signer.hear(1, &approve(&signer, 1, 1, &first[3]));
    assert_eq!(step.proposals().len() + proposals_within(&mut signer, 100).len(), 1);
}

#[test]
fn a_new_proposer_with_a_queue_waits_until_a_quorum_has_joined_its_view() {
    let mut signer = with_queue(1);

    assert_eq!(proposals_within(&mut signer, 1_600), []);

    assert_eq!(signer.coordinator.view().view, 1);
    let step = signer.hear(2, &Message::Status(crate::messages::Status { view: 1 }));
    assert_ne!([step.proposals(), proposals_within(&mut signer, 200)].concat(), []);
}

#[test]
fn after_a_round_without_progress_a_proposer_waits_for_no_quorum() {
    let mut signer = with_queue(1);
    assert_eq!(proposals_within(&mut signer, 1_600), []);

    signer.coordinator.turns.views.fail(3);

    assert_ne!(proposals_within(&mut signer, 200), []);
}

#[test]
fn a_batch_that_lost_its_utxo_stays_together() {
    let mut signer = Signer::new(1, Q2);
    let payments = Vec::from_iter((1..=3).map(|id| event(id).payment));
    (1..=3).for_each(|id| drop(signer.take(Input::Event(event(id)))));
    let lost = draft(&signer.group, &view_of(100, [coin(&signer.group, 20, 20)]), &payments).unwrap();
    signer.take(Input::PeerUp(MemberIndex(2)));
    signer.accept(1, 100, 101, &[&proposal_from(&signer, &event(4), 20)]);
    signer.wallet(vec![coin(&signer.group, 30, 30)]);
    signer.hear(0, &propose(0, &lost));
    signer.hear(0, &approve(&signer, 0, 1, &lost));

    let proposed = proposals_within(&mut signer, 1_100);

    assert_eq!(Vec::from_iter(proposed.iter().map(|proposal| &proposal.events)), [&lost.events]);
}

/// A member with ten batches of requests. Its node is about to show UTXOs for all of them.
fn with_queue(member: u8) -> Signer {
    let mut signer = Signer::new(member, Q2);
    signer.wallet(Vec::new());
    (0..640).for_each(|id| drop(signer.take(Input::Event(event(id)))));
    signer
}

/// The proposals made within `ms`. The node shows twenty large UTXOs, unless it already shows others.
fn proposals_within(signer: &mut Signer, ms: u64) -> Vec<Proposal> {
    let mut proposed = Vec::new();
    if signer.coordinator.chain.view.coins.is_empty() {
        proposed =
            signer.wallet((1..=20).map(|number| coin(&signer.group, number, 1_000)).collect()).proposals();
    }
    proposed.extend((0..ms).flat_map(|_| signer.after(1).proposals()));
    proposed
}

fn funded(policy: &Policy, wallet: &[u64]) -> Trio {
    Trio::with_depths(Depths::default(), &Policy { fee: Default::default(), ..policy.clone() }, wallet)
}

/// Requests payments of 5 KAS at a steady rate. Returns each with its time.
fn pay(trio: &mut Trio, per_second: u64, seconds: u64) -> Vec<(u64, EventKey)> {
    assert!((1_000 / per_second).is_multiple_of(HOP_MS));
    let one = |_| {
        let (at, request) = (trio.elapsed_ms, event(trio.elapsed_ms));
        trio.tell(1, &request);
        trio.run(1_000 / per_second);
        (at, key(&request))
    };
    (0..per_second * seconds).map(one).collect()
}

/// The longest time from a request until a block accepts its payment.
fn longest_wait_ms(trio: &mut Trio, asked: &[(u64, EventKey)]) -> u64 {
    trio.run(1_000);
    let longest =
        asked.iter().map(|(at, event)| trio.paid_at(event).expect("it is paid") - at).max().unwrap();
    println!("the longest wait is {longest} ms");
    longest
}

fn large_utxos(trio: &Trio) -> usize {
    trio.coins.values().filter(|coin| coin.amount.0 > 20 * SOMPI_PER_KAS).count()
}
