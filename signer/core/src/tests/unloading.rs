//! Tests of accepted requests that are evicted from memory: every input still finds them, and they reload completely.

use igra_test_kit::memory::{Counting, peak_of};
use igra_tx::{Coin, MAX_INPUTS, Purpose, TransactionId};

use super::{sweeping::drafted, *};
use crate::{
    AcceptedBlock, AcceptedTransaction, BlockId, Consolidate, InternalRules, OpenState, SessionView, Step,
    WalletUpdate,
    messages::{Announce, Body},
};

#[global_allocator]
static ALLOCATOR: Counting = Counting;

/// A signer whose payment was accepted and is only on disk.
fn unloaded() -> (Signer, VerifiedEvent, Proposal) {
    let (mut signer, event, proposal) = assembled();
    signer.accept(1, 200, 202, &[&proposal]);
    assert!(is_only_on_disk(&signer, &event));
    (signer, event, proposal)
}

fn is_only_on_disk(signer: &Signer, event: &VerifiedEvent) -> bool {
    let core = &signer.coordinator;
    let loaded = core.events.sessions.len() + core.proposals.by_id.len() + core.outbox.by_id.len();
    loaded == 0 && core.facts().is_unloaded(&key(event))
}

fn shown(signer: &Signer, event: &VerifiedEvent) -> SessionView {
    signer.coordinator.session(&key(event)).unwrap()
}

fn everything(entries: Vec<Entry>) -> Message {
    let (from, to) = (EventKey::from_bytes([0; 32]), EventKey::from_bytes([0xff; 32]));
    Message::Digest(Digest { view: 0, from, to, entries, answer: false })
}

/// The node does not know the signer's cursor, and reports the chain again from an earlier block.
fn tells_anew(signer: &mut Signer, from: u64) -> Step {
    signer.take(Input::Chain(ChainUpdate { restarted: true, ..tip_at(from) }))
}

#[test]
fn a_payment_leaves_memory_once_the_group_may_spend_its_change_and_is_shown_as_before() {
    let (mut signer, event, proposal) = assembled();
    signer.accept(1, 200, 201, &[&proposal]);
    let before = shown(&signer, &event);
    assert!(signer.coordinator.events.sessions.contains_key(&key(&event)));

    signer.take(Input::Chain(tip_at(202)));

    assert!(is_only_on_disk(&signer, &event));
    let after = SessionView { depth: Some(2), ..before };
    assert_eq!(shown(&signer, &event), after);
    assert_eq!(signer.coordinator.sessions(None, 9), std::slice::from_ref(&after));
    assert_eq!(signer.coordinator.open_sessions(None, 9), std::slice::from_ref(&after));
    assert_eq!(signer.coordinator.overview().accepted.events, [after]);
    assert_eq!(signer.coordinator.view().live_sessions, 1);
    let open = signer.coordinator.open_events(signer.now.utc);
    assert_eq!(
        open.into_iter().map(|(state, open)| (state, open.count)).collect::<Vec<_>>(),
        [(OpenState::Accepted, 1)]
    );
}

#[test]
fn a_reorganisation_brings_an_unloaded_payment_back_whole() {
    for starts in 0..3 {
        let (mut signer, event, proposal) = unloaded();
        (0..starts).for_each(|_| drop(signer.restart()));

        let step = signer.reorganise(1, 203);

        assert_eq!(step.submitted(), [proposal.transaction_id()], "after {starts} starts");
        assert_eq!(state(&signer, &event), SessionState::Assembled);
        assert!(signer.coordinator.events.waiting.contains(&key(&event)));
        assert!(signer.coordinator.facts().is_anchored(&proposal_from(&signer, &event, 20)).is_err());
        signer.accept(2, 204, 206, &[&proposal]);
        assert!(is_only_on_disk(&signer, &event));
    }
}

#[test]
fn approvals_that_a_dishonest_member_invents_leave_memory_with_the_payment() {
    let (mut signer, event, proposal) = assembled();
    for promise in 1..5 {
        let invented = proposal_from(&signer, &super::event(100 + promise), 20);
        let Message::Approve(mut approve) = approve(&signer, 2, promise, &invented) else { unreachable!() };
        approve.events.push(key(&event));
        signer.hear(2, &Message::Approve(approve));
    }
    assert_eq!(signer.coordinator.proposals.by_id.len(), 5);

    signer.accept(1, 200, 202, &[&proposal]);

    assert!(is_only_on_disk(&signer, &event));
}

#[test]
fn a_start_leaves_accepted_events_on_disk() {
    let (mut signer, event, proposal) = unloaded();
    let before = shown(&signer, &event);
    // From the second start on, the database has an index of the rows to load.
    signer.restart();
    signer.restart();
    assert!(is_only_on_disk(&signer, &event));
    signer.take(Input::Chain(tip_at(202)));
    let alone = vec![signer.me];
    assert_eq!(shown(&signer, &event), SessionView { approvals: alone.clone(), partials: alone, ..before });
    signer.take(Input::Chain(tip_at(230)));
    assert_eq!(signer.coordinator.intake(&event, signer.now), Intake::Final(proposal.transaction_id()));
}

#[test]
fn the_approvals_of_others_count_again_after_a_reorganisation() {
    let (mut signer, event, proposal) = approved(Q3);
    signer.hear(0, &approve(&signer, 0, 1, &proposal));
    signer.hear(2, &approve(&signer, 2, 1, &proposal));
    signer.accept(1, 200, 202, &[&proposal]);
    assert!(is_only_on_disk(&signer, &event));

    signer.reorganise(1, 203);

    assert_eq!(shown(&signer, &event).approvals.len(), 3);
}

#[test]
fn an_unloaded_payment_that_is_final_leaves_the_same_records_as_any_other() {
    let (mut signer, event, proposal) = unloaded();
    signer.take(Input::Chain(tip_at(230)));
    assert_eq!(state(&signer, &event), SessionState::Paid);
    assert_eq!(signer.coordinator.intake(&event, signer.now), Intake::Final(proposal.transaction_id()));
    let other = event_of(1, 600_000_000);
    assert!(matches!(signer.coordinator.intake(&other, signer.now), Intake::Replayed { .. }));
    assert_eq!(signer.coordinator.open_count() + signer.coordinator.proposals.by_id.len(), 0);
    let (mut always_loaded, _, _) = assembled();
    always_loaded.accept(1, 200, 201, &[&proposal]);
    always_loaded.take(Input::Chain(tip_at(230)));
    let kept = |signer: &Signer| {
        let rows =
            signer.rows.iter().filter(|((family, _), _)| !matches!(family, Family::Meta | Family::Audit));
        rows.map(|(key, value)| (key.clone(), value.clone())).collect::<Vec<_>>()
    };
    assert_eq!(kept(&signer), kept(&always_loaded));
}

#[test]
fn an_unloaded_event_is_known_to_every_input_and_loaded_by_none() {
    let (mut signer, event, _) = unloaded();
    assert_eq!(signer.take(Input::Event(event.clone())).ignored(), Some(Ignored::KnownEvent));
    let other = event_of(1, 600_000_000);
    assert_eq!(signer.take(Input::Event(other)).ignored(), Some(Ignored::Replayed));
    let announce = Announce { event: key(&event), evidence: event.evidence.clone() };
    assert_eq!(signer.hear(0, &Message::Announce(announce)).ignored(), Some(Ignored::KnownEvent));
    let verified = Input::Verified { from: MemberIndex(0), event: event.clone() };
    assert_eq!(signer.take(verified).ignored(), Some(Ignored::KnownEvent));
    let rival = proposal_from(&signer, &event, 20);
    assert_eq!(signer.hear(0, &propose(0, &rival)).refusals(), [RefusalCode::Accepted]);
    let body = Message::Body(Body { proposal: borsh::to_vec(&rival).unwrap() });
    signer.hear(0, &approve(&signer, 0, 2, &rival));
    signer.hear(0, &body);
    assert!(is_only_on_disk(&signer, &event));
}

#[test]
fn a_member_that_lacks_an_unloaded_event_gets_its_evidence_and_one_that_has_it_gets_nothing() {
    let (mut signer, event, proposal) = unloaded();
    let sent = signer.hear(0, &everything(Vec::new())).sent();
    let announce = Announce { event: key(&event), evidence: event.evidence.clone() };
    assert_eq!(sent, [(To::Member(MemberIndex(0)), Message::Announce(announce))]);
    let known = KnownProposal { proposal: proposal.id(), body: true, approvals: 7, partials: 7 };
    let entry = Entry { event: key(&event), proposals: vec![known] };
    assert_eq!(signer.hear(0, &everything(vec![entry])).effects, []);
}

#[test]
fn an_unloaded_event_can_be_cancelled() {
    let (mut signer, event, _) = unloaded();
    let cancel = Input::Cancel { event: key(&event), by: "an administrator".to_owned() };
    assert_eq!(signer.take(cancel.clone()).ignored(), None);
    signer.restart();
    assert_eq!(signer.take(cancel).ignored(), Some(Ignored::Duplicate));
    assert_eq!(shown(&signer, &event).denial.unwrap().code, DenialCode::Cancelled);
}

#[test]
fn a_node_that_replays_the_chain_undoes_only_the_transactions_that_are_gone() {
    let (mut signer, event, proposal) = unloaded();
    assert_eq!(tells_anew(&mut signer, 150).submitted(), []);
    let step = signer.accept(1, 200, 203, &[&proposal]);
    assert!(!step.effects.iter().any(|effect| matches!(effect, Effect::Note(Note::Accepted { .. }))));
    assert!(is_only_on_disk(&signer, &event));

    tells_anew(&mut signer, 150);
    assert_eq!(signer.take(Input::Chain(tip_at(199))).submitted(), []);
    let step = signer.take(Input::Chain(tip_at(200)));

    assert_eq!(step.submitted(), [proposal.transaction_id()]);
    assert_eq!(state(&signer, &event), SessionState::Assembled);
}

#[test]
fn a_signer_that_starts_while_the_node_replays_the_chain_still_undoes_transactions_that_are_gone() {
    for starts in 1..3 {
        let (mut signer, event, proposal) = unloaded();
        tells_anew(&mut signer, 150);
        (0..starts).for_each(|_| drop(signer.restart()));
        signer.take(Input::Chain(ChainUpdate { virtual_daa: 300, ..tip_at(160) }));
        assert_ne!(state(&signer, &event), SessionState::Paid);

        let step = signer.take(Input::Chain(ChainUpdate { virtual_daa: 300, ..tip_at(210) }));

        assert_eq!(step.submitted(), [proposal.transaction_id()]);
        assert_eq!(state(&signer, &event), SessionState::Assembled);
    }
}

#[test]
fn a_payment_that_the_node_replays_is_not_final_before_its_block_is_there() {
    let (mut signer, event, proposal) = unloaded();
    tells_anew(&mut signer, 150);
    signer.take(Input::Chain(ChainUpdate { virtual_daa: 300, ..tip_at(160) }));
    assert_eq!(state(&signer, &event), SessionState::Accepted);
    signer.accept(1, 200, 300, &[&proposal]);
    assert_eq!(state(&signer, &event), SessionState::Paid);
}

#[test]
fn many_payments_that_become_final_at_once_end_over_several_steps() {
    let mut signer = Signer::new(1, Q2);
    let paid: Vec<Proposal> = (0..300).map(|id| proposal_from(&signer, &event(id), 10)).collect();
    signer.accept(1, 200, 205, &paid.iter().collect::<Vec<_>>());
    let ended = |signer: &Signer| signer.coordinator.archive.tombstones_after(None, 999).len();

    signer.take(Input::Chain(tip_at(230)));

    assert!((1..300).contains(&ended(&signer)));
    assert!(!signer.coordinator.facts().knows_history(0, 200), "it cannot tell yet what ended there");
    assert_eq!(signer.coordinator.next_deadline(), Some(signer.now.monotonic));
    signer.take(Input::Tick);
    assert_eq!(ended(&signer), 300);
    assert!(signer.coordinator.facts().knows_history(0, 200));
}

/// A coin that a deposit of this number made, and the deposit.
fn deposited(signer: &Signer, number: u8) -> (Coin, AcceptedTransaction) {
    let coin = coin(&signer.group, number, 1_000);
    let foreign = Outpoint { transaction: TransactionId::from_bytes([number; 32]), index: 7 };
    let deposit = AcceptedTransaction {
        id: coin.outpoint.transaction,
        spends: vec![foreign],
        pays: vec![(0, coin.amount)],
        outputs: Vec::new(),
        payload: Vec::new(),
        by_group: false,
        by_predecessor: false,
        signers: Vec::new(),
        body: vec![7; 600],
    };
    (coin, deposit)
}

/// A signer that has signed payments of this many events each, and the payments. Each spends a deposit of its own.
fn busy(payments: u8, in_one: u64) -> (Signer, Vec<Proposal>) {
    // Two limits, so that payments are counted by destination too.
    let limit = |scope| Volume { window: VolumeWindow::UtcDay, limit: Sompi(u64::MAX), scope };
    let volumes = [VolumeScope::Group, VolumeScope::Destination].map(limit).to_vec();
    let mut signer = Signer::with_policy(1, Q2, Policy { volumes, ..policy() });
    let coins = receive_deposits(&mut signer, payments);
    let mut signed = Vec::new();
    for (place, coin) in coins.into_iter().enumerate() {
        let first = place as u64 * in_one;
        let events: Vec<VerifiedEvent> = (first..first + in_one).map(with_long_evidence).collect();
        events.iter().for_each(|event| drop(signer.take(Input::Event(event.clone()))));
        let view = view_of(100, [coin]);
        let payments: Vec<_> = events.into_iter().map(|event| event.payment).collect();
        let proposal = draft(&signer.group, &view, &payments).unwrap();
        signer.hear(0, &propose(0, &proposal));
        let step = signer.hear(0, &approve(&signer, 0, place as u64 + 1, &proposal));
        assert_eq!(rows(&step, Family::Outbox), 1, "{step:?}");
        signed.push(proposal);
    }
    (signer, signed)
}

/// The wallet gets so many deposits, which are spendable and not final.
fn receive_deposits(signer: &mut Signer, count: u8) -> Vec<Coin> {
    let (coins, transactions): (Vec<Coin>, Vec<_>) =
        (1..=count).map(|number| deposited(signer, number)).unzip();
    let block = AcceptedBlock { block: BlockId::from_bytes([9; 32]), daa_score: 90, transactions };
    signer.take(Input::Chain(ChainUpdate { added: vec![block], ..tip_at(99) }));
    signer.wallet(coins.clone());
    coins
}

/// Evidence is a request with the signatures of its approvers.
fn with_long_evidence(id: u64) -> VerifiedEvent {
    let mut event = event(id);
    event.evidence.bytes.extend([7; 1_500]);
    event
}

/// The memory that all events and transactions take, in bytes. A copy of them takes as much. The wallet's coins have a
/// limit of their own.
fn taken(signer: &Signer) -> usize {
    let core = &signer.coordinator;
    let (mut chain, fee_rate) = (core.chain.clone(), FeeRate::default());
    let empty =
        WalletUpdate { virtual_daa: 0, coins: Vec::new(), predecessor: Vec::new(), fee_rate, synced: true };
    chain.update_wallet(&signer.group, empty);
    let copy = || {
        let events =
            (core.events.sessions.clone(), core.events.unloaded.clone(), core.events.waiting.clone());
        let signing = (core.proposals.clone(), core.signing_records.clone(), core.outbox.clone());
        (events, signing, chain.clone(), core.policy.volumes.clone())
    };
    peak_of(copy).1
}

#[test]
fn the_memory_that_events_take_is_estimated_and_an_accepted_one_takes_little() {
    for (payments, in_one) in [(200, 1), (6, 64)] {
        let (mut signer, signed) = busy(payments, in_one);
        let estimate = |signer: &Signer| {
            let (taken, told) = (taken(signer), signer.coordinator.memory_of_events());
            println!("{payments} payments of {in_one}: {taken} bytes, estimated as {told}");
            assert!((taken..4 * taken).contains(&told), "{taken} bytes, estimated as {told}");
            taken
        };
        let before = estimate(&signer);

        signer.accept(1, 100, 102, &signed.iter().collect::<Vec<_>>());

        assert_eq!(signer.coordinator.events.sessions.len(), 0);
        let after = estimate(&signer);
        assert!(after * 2 < before);
    }
}

#[test]
fn the_memory_that_deposits_take_is_estimated_by_their_inputs() {
    for inputs in [1, 40] {
        let mut signer = Signer::new(1, Q2);
        let transactions = Vec::from_iter((1..=200).map(|number| {
            let (_, deposit) = deposited(&signer, number);
            let spends = Vec::from_iter((1..=inputs).map(|index| Outpoint { index, ..deposit.spends[0] }));
            AcceptedTransaction { spends, ..deposit }
        }));
        let block = AcceptedBlock { block: BlockId::from_bytes([9; 32]), daa_score: 90, transactions };

        signer.take(Input::Chain(ChainUpdate { added: vec![block], ..tip_at(100) }));

        let (taken, told) = (taken(&signer), signer.coordinator.memory_of_events());
        println!("200 deposits with {inputs} inputs: {taken} bytes, estimated as {told}");
        assert!((taken..2 * taken).contains(&told), "{taken} bytes, estimated as {told}");
    }
}

#[test]
fn the_memory_that_consolidations_of_deposits_take_is_estimated_until_they_are_final() {
    let consolidate = Some(Consolidate { coins: 8, max_sompi_per_gram: 100 });
    let rules = Policy { internal: InternalRules { consolidate, ..InternalRules::default() }, ..policy() };
    let mut signer = Signer::with_policy(1, Q2, rules.clone());
    let coins = receive_deposits(&mut signer, 192);
    let mut signed = Vec::new();
    for (inputs, promise) in coins.chunks(MAX_INPUTS).zip(1..) {
        let proposal = drafted(&signer, inputs, Purpose::Consolidate, &[]);
        assert_eq!(signer.hear(0, &propose(0, &proposal)).refusals(), []);
        for member in [0, 2] {
            signer.hear(member, &approve(&signer, member, promise, &proposal));
        }
        signed.push(proposal);
    }
    let estimate = |signer: &Signer| {
        assert_eq!(signer.coordinator.proposals.internal_inputs, coins.len());
        let (taken, told) = (taken(signer), signer.coordinator.memory_of_events());
        println!("192 deposits in 3 consolidations: {taken} bytes, estimated as {told}");
        assert!((taken..2 * taken).contains(&told), "{taken} bytes, estimated as {told}");
        told
    };

    signer.accept(1, 100, 102, &Vec::from_iter(&signed));

    let before = estimate(&signer);
    restart_indexed(&mut signer, &rules);
    signer.take(Input::Chain(tip_at(103)));
    estimate(&signer);
    // One step finalises only a limited number of transactions.
    for tip in [130, 131] {
        signer.take(Input::Chain(tip_at(tip)));
    }
    assert_eq!(signer.coordinator.proposals.internal_inputs, 0);
    assert!(signer.coordinator.memory_of_events() < before / 2);
}

#[test]
fn an_accepted_payment_of_a_full_batch_takes_under_128_bytes_also_after_a_restart() {
    let (mut signer, signed) = busy(20, 64);
    let rules = signer.coordinator.policy.rules.clone();

    signer.accept(1, 100, 102, &signed.iter().collect::<Vec<_>>());

    let before = taken(&signer);
    restart_indexed(&mut signer, &rules);
    assert!(before.max(taken(&signer)) < 128 * 20 * 64, "{before} and {}", taken(&signer));
}

#[test]
fn unloaded_payments_count_once_against_the_limits_whatever_loads_them_again() {
    let (mut signer, signed) = busy(2, 3);
    let (rules, signed) = (signer.coordinator.policy.rules.clone(), Vec::from_iter(&signed));
    let counted_once = |signer: &Signer| {
        for rule in &rules.volumes {
            let used = signer.coordinator.policy.volumes.used(
                rule,
                &event(99),
                &crate::Beside::NOTHING,
                signer.now.utc,
            );
            assert_eq!(used, Sompi(6 * event(0).payment.amount.0));
        }
    };
    let disturbances: [&dyn Fn(&mut Signer) -> Step; 4] = [
        &|signer| signer.take(Input::Tick),
        &|signer| restart_indexed(signer, &rules),
        &|signer| {
            signer.take(Input::Policy(policy()));
            signer.take(Input::Policy(rules.clone()))
        },
        &|signer| signer.take(Input::Cancel { event: key(&event(0)), by: "anna".to_owned() }),
    ];
    for disturb in disturbances {
        signer.accept(1, 100, 102, &signed);
        disturb(&mut signer);
        counted_once(&signer);
        signer.reorganise(1, 102);
        counted_once(&signer);
    }
    signer.accept(1, 100, 102, &signed);
    signer.take(Input::Chain(tip_at(200)));
    counted_once(&signer);
}

/// The first restart of a test's signer only indexes its database, and loads all requests.
fn restart_indexed(signer: &mut Signer, rules: &Policy) -> Step {
    signer.restart_under(rules.clone(), Default::default());
    signer.restart_under(rules.clone(), Default::default())
}

#[test]
fn a_false_approval_does_not_tie_a_reloaded_signing_record_to_another_event() {
    let (mut signer, paid, proposal) = unloaded();
    signer.take(Input::Event(event(2)));
    signer.hear(2, &approval_with(&signer, 2, &proposal, vec![key(&event(2))]));
    signer.reorganise(1, 203);

    signer.take(Input::Cancel { event: key(&event(2)), by: "an administrator".to_owned() });

    assert_eq!(signer.coordinator.facts().own_approvals(&key(&paid)).count(), 1);
    assert_eq!(shown(&signer, &paid).approvals, [signer.me]);
}
