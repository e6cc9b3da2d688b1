//! Tests of internal transactions: sweeps and the way out of quarantine, consolidations, and migration to another
//! group.

use igra_tx::{Coin, Draft, ProposalKind, Purpose, Script, Tag};

use super::*;
use crate::{
    Consolidate, FeeWindow, InternalRules, Missing, QuarantineCause, Step, StoreWarnings, WalletUpdate,
    tests::kit::{TIMING, recipient},
};

fn tag(number: u8) -> Tag {
    Tag::from_bytes([number; 32])
}

pub(super) fn coins(signer: &Signer) -> Vec<Coin> {
    [10, 20, 30].map(|kas| coin(&signer.group, kas as u8, kas)).to_vec()
}

pub(super) fn drafted(signer: &Signer, coins: &[Coin], purpose: Purpose<'_>, tags: &[Tag]) -> Proposal {
    let view = view_of(1_000, coins.iter().cloned());
    let (tags, avoid) = (tags.iter().copied().collect(), BTreeSet::new());
    let limits = &policy().fee;
    let order = Draft { purpose, tags: &tags, limits, avoid: &avoid, must_share: &[] };
    igra_tx::draft(&signer.group, &view, &order).unwrap()
}

pub(super) fn sweep_of(signer: &Signer, coins: &[Coin], tags: &[Tag]) -> Proposal {
    let all = coins.iter().map(|coin| coin.outpoint).collect();
    drafted(signer, coins, Purpose::Sweep(&all), tags)
}

/// The coin that an internal transaction makes.
fn coin_made_by(proposal: &Proposal, daa_score: u64) -> Coin {
    let outpoint = Outpoint { transaction: proposal.transaction_id(), index: 0 };
    let igra_tx::Output { script, amount } = proposal.outputs[0].clone();
    Coin { outpoint, amount, script, daa_score, coinbase: false }
}

/// The node shows these coins, as of one block before this tip.
fn shows(signer: &mut Signer, tip: u64, coins: Vec<Coin>) -> Step {
    as_of(signer, tip - 1, coins)
}

fn as_of(signer: &mut Signer, virtual_daa: u64, coins: Vec<Coin>) -> Step {
    let update = WalletUpdate {
        virtual_daa,
        coins,
        predecessor: Vec::new(),
        fee_rate: FeeRate::new(100),
        synced: true,
    };
    signer.take_and_sign(Input::Wallet(update))
}

/// A quarantined signer that has generated its tag, and the sweep that it proposed as the proposer of view 0.
fn sweeping() -> (Signer, Proposal) {
    sweeping_from(coins)
}

fn sweeping_from(coins: impl Fn(&Signer) -> Vec<Coin>) -> (Signer, Proposal) {
    let mut signer = Signer::new(0, Q2);
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    signer.greeted();
    signer.take(Input::Chain(tip_at(100)));
    let all = coins(&signer);
    signer.wallet(all);
    signer.confirm_records();
    let step = signer.take_and_sign(Input::Drawn([7; 32]));
    let [sweep] = step.proposals().try_into().unwrap();
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
    (signer, sweep)
}

/// The other members advance to a view.
fn turn(signer: &mut Signer, view: u64) -> Step {
    signer.hear(1, &Message::Status(Status { view }));
    signer.hear(2, &Message::Status(Status { view }))
}

/// Another member's hello with a tag.
fn asks_for(signer: &mut Signer, member: u8, tag: Option<Tag>) -> Step {
    let mut hello = signer.hello();
    hello.tag = tag.map(|tag| *tag.as_bytes());
    signer.hear(member, &Message::Hello(hello))
}

#[test]
fn a_signer_in_quarantine_sweeps_every_coin_under_its_tag_and_pays_nothing() {
    let (mut signer, sweep) = sweeping();
    assert_eq!((sweep.kind, sweep.inputs.len()), (ProposalKind::Sweep, 3));
    assert_eq!(sweep.tags(), [signer.coordinator.readiness.own_tag().unwrap()].into());
    let step = signer.take_and_sign(Input::Event(event(1)));
    assert_eq!(step.proposals(), []);
}

#[test]
fn invariant_14_in_quarantine_nothing_is_promised_but_sweeps() {
    let successor = recipient(9);
    let consolidate = Some(Consolidate { coins: 8, max_sompi_per_gram: 100 });
    let internal =
        InternalRules { consolidate, successor: Some(successor.clone()), ..InternalRules::default() };
    let mut signer = with_rules(1, internal);
    let many = many_coins(&signer);
    shows(&mut signer, 100, many.clone());
    signer.take(Input::Event(event(1)));
    signer.take(Input::Cancel { event: key(&event(1)), by: "an administrator".to_owned() });
    signer.hear_unsigned(1, &approve(&signer, 1, 9, &proposal_from(&signer, &event(2), 10)));
    signer.take(signer.clears_halt(""));
    signer.confirm_records();
    asks_for(&mut signer, 2, Some(tag(1)));
    let pay = drafted(&signer, &many, Purpose::Pay(&[event(1).payment]), &[]);
    let others = [
        pay,
        drafted(&signer, &many, Purpose::Void(&[key(&event(1))]), &[]),
        drafted(&signer, &many, Purpose::Consolidate, &[]),
        drafted(&signer, &many, Purpose::Migrate(&successor), &[]),
    ];
    let mut view = 0;
    let mut proposed = |signer: &mut Signer, proposal: &Proposal| {
        view += 3;
        for other in [0, 2] {
            signer.hear(other, &Message::Status(Status { view }));
        }
        signer.hear(0, &propose(view, proposal))
    };
    for proposal in &others {
        let step = proposed(&mut signer, proposal);
        assert_eq!(step.refusals(), [RefusalCode::Quarantined], "{:?}", proposal.kind);
    }
    let sweep = sweep_of(&signer, &many, &[tag(1)]);
    assert!(proposed(&mut signer, &sweep).sent_kinds().contains(&MessageKind::Approve));
}

#[test]
fn a_sweep_is_assembled_submitted_and_followed_like_a_payment() {
    let (mut signer, sweep) = sweeping();
    let step = signer.hear(1, &approve(&signer, 1, 1, &sweep));
    assert_eq!(step.submitted(), [sweep.transaction_id()]);
    signer.accept(1, 110, 140, &[&sweep]);
    assert!(signer.coordinator.proposals.internal.known.is_empty(), "final");
    assert!(!signer.rows.keys().any(|(family, _)| *family == Family::Outbox));
}

#[test]
fn an_approved_sweep_is_known_after_a_restart_and_sent_to_peers() {
    let (mut signer, sweep) = sweeping();
    let step = signer.restart();
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
    signer.take(Input::PeerUp(MemberIndex(2)));
    let (from, to) = (EventKey::from_bytes([0; 32]), EventKey::from_bytes([0xff; 32]));
    let nothing = Digest { view: 0, from, to, entries: Vec::new(), answer: true };
    let step = signer.hear(2, &Message::Digest(nothing));
    let bodies = step.sent().into_iter().filter_map(|(_, message)| match message {
        Message::Body(body) => Proposal::decode(&body.proposal).ok(),
        Message::Propose(propose) => Proposal::decode(&propose.proposal).ok(),
        _ => None,
    });
    assert_eq!(bodies.collect::<Vec<_>>(), [sweep]);
}

#[test]
fn a_sweep_that_a_peer_lists_is_requested_and_stored() {
    let (_, sweep) = sweeping();
    let mut signer = Signer::new(2, Q2);
    let known = KnownProposal { proposal: sweep.id(), body: true, approvals: 1, partials: 1 };
    let entry = Entry { event: crate::parts::proposals::round::INTERNAL, proposals: vec![known] };
    let (from, to) = (entry.event, EventKey::from_bytes([0xff; 32]));
    let step =
        signer.hear(0, &Message::Digest(Digest { view: 0, from, to, entries: vec![entry], answer: false }));
    assert_eq!(step.sent_kinds(), [MessageKind::Digest]);
    signer.hear(0, &approve(&signer, 0, 1, &sweep));
    signer.hear(0, &Message::Body(crate::messages::Body { proposal: borsh::to_vec(&sweep).unwrap() }));
    assert_eq!(signer.coordinator.facts().tracked(&sweep.id()).unwrap().signers().len(), 1);
}

#[test]
fn a_sweep_is_approved_only_if_each_coin_lacks_a_tag_that_this_signer_serves() {
    let (mut signer, all) = (Signer::new(1, Q2), coins(&Signer::new(1, Q2)));
    let sweep = sweep_of(&signer, &all, &[tag(1), tag(9)]);
    assert_eq!(signer.hear(0, &propose(0, &sweep)).refusals(), [RefusalCode::Tags]);
    asks_for(&mut signer, 2, Some(tag(1)));
    let untagged = sweep_of(&signer, &all[..1], &[tag(2)]);
    assert_eq!(signer.hear(0, &propose(0, &untagged)).refusals(), []);
    let mut signer = Signer::new(1, Q2);
    asks_for(&mut signer, 2, Some(tag(1)));
    assert!(signer.hear(0, &propose(0, &sweep)).sent_kinds().contains(&MessageKind::Approve));

    // The coin that the sweep makes has the tag already.
    signer.accept(1, 110, 115, &[&sweep]);
    let made = coin_made_by(&sweep, 110);
    shows(&mut signer, 115, vec![made.clone()]);
    let again = sweep_of(&signer, &[made], &[tag(1)]);
    for other in [0, 2] {
        signer.hear(other, &Message::Status(Status { view: 3 }));
    }
    assert_eq!(signer.hear(0, &propose(3, &again)).refusals(), [RefusalCode::Tags]);
}

#[test]
fn payments_carry_the_tags_that_are_served() {
    let mut signer = Signer::new(0, Q3);
    asks_for(&mut signer, 2, Some(tag(1)));
    let step = signer.take_and_sign(Input::Event(event(1)));
    let step = if step.proposals().is_empty() { signer.after(1_000) } else { step };
    let paid: Vec<Proposal> =
        step.proposals().into_iter().filter(|proposal| proposal.kind == ProposalKind::Pay).collect();
    let all: Vec<BTreeSet<Tag>> = paid.iter().map(Proposal::tags).collect();
    assert!(all.iter().all(|tags| *tags == [tag(1)].into()), "{all:?}");
}

#[test]
fn a_member_that_never_comes_back_does_not_keep_transactions_in_memory() {
    let mut signer = Signer::new(1, Q2);
    asks_for(&mut signer, 2, Some(tag(1)));
    let paid = proposal_from(&signer, &event(1), 10);
    signer.accept(1, 100, 130, &[&paid]);
    let rest = coins(&signer)[1..].to_vec();
    signer.wallet(rest);
    signer.take(Input::Chain(tip_at(220)));
    assert_eq!(signer.coordinator.readiness.served_tags(), [tag(1)].into());
    assert_eq!(signer.coordinator.chain.accepted.len(), 1);

    [221, 222].into_iter().for_each(|tip| drop(signer.take(Input::Chain(tip_at(tip)))));

    assert!(
        signer.coordinator.readiness.served_tags().is_empty() && signer.coordinator.chain.accepted.is_empty()
    );
    asks_for(&mut signer, 2, Some(tag(1)));
    assert_eq!(signer.coordinator.readiness.served_tags(), [tag(1)].into());
}

#[test]
fn quarantine_ends_only_once_every_coin_is_swept_at_final_depth() {
    let (mut signer, sweep) = sweeping();
    signer.hear(1, &approve(&signer, 1, 1, &sweep));
    signer.accept(1, 110, 115, &[&sweep]);
    let made = coin_made_by(&sweep, 110);
    shows(&mut signer, 115, vec![made.clone()]);
    assert!(signer.coordinator.readiness.quarantine.is_some(), "accepted is not final");
    signer.take(Input::Chain(tip_at(139)));
    shows(&mut signer, 139, vec![made.clone()]);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::Coins { unswept: 3, of: 3 }]);

    signer.take(Input::Chain(tip_at(140)));
    let step = shows(&mut signer, 140, vec![made]);

    assert!(signer.coordinator.readiness.quarantine.is_none(), "{:?}", signer.coordinator.facts().missing());
    assert!(signer.coordinator.facts().may_sign(ProposalKind::Pay).is_ok());
    assert!(step.effects.contains(&Effect::Note(Note::QuarantineLeft)) || step.effects.is_empty());
    signer.restart_alone(StoreWarnings::default());
    assert!(signer.coordinator.readiness.quarantine.is_none());
}

#[test]
fn a_sweep_with_several_outputs_is_the_last_one() {
    let large = |signer: &Signer| [1, 2, 3].map(|number| coin(&signer.group, number, 1_000)).to_vec();
    let (mut signer, sweep) = sweeping_from(large);
    signer.hear(1, &approve(&signer, 1, 1, &sweep));
    signer.accept(1, 110, 115, &[&sweep]);
    let made = signer.made_by(&sweep, 110);
    assert_eq!(made.len(), 4);
    assert_eq!(shows(&mut signer, 115, made.clone()).proposals(), []);
    assert_eq!(turn(&mut signer, 3).proposals(), []);

    signer.take(Input::Chain(tip_at(140)));
    shows(&mut signer, 140, made);

    assert!(signer.coordinator.readiness.quarantine.is_none(), "{:?}", signer.coordinator.facts().missing());
}

/// A wallet lacks a coin as soon as a block spends it. The chain shows the transaction only with the next block.
#[test]
fn coins_that_left_the_wallet_before_the_chain_shows_why_do_not_count_as_swept() {
    let (mut signer, _) = sweeping();
    let all = coins(&signer);
    let tags = [signer.coordinator.readiness.own_tag().unwrap()];
    let (first, second) = (sweep_of(&signer, &all[..2], &tags), sweep_of(&signer, &all[2..], &tags));
    signer.accept(1, 110, 150, &[&first]);
    let made = coin_made_by(&first, 110);
    shows(&mut signer, 150, vec![made.clone(), all[2].clone()]);

    as_of(&mut signer, 150, vec![made.clone()]);

    assert_eq!(signer.coordinator.facts().missing(), [Missing::Node]);
    assert!(signer.coordinator.readiness.quarantine.is_some());
    signer.accept(2, 151, 151, &[&second]);
    assert!(signer.coordinator.readiness.quarantine.is_some(), "accepted is not final");
}

#[test]
fn between_two_blocks_a_signer_that_waits_for_sweeps_does_not_blame_its_node() {
    let (mut signer, _) = sweeping();
    let all = coins(&signer);
    signer.take(Input::Chain(tip_at(150)));

    as_of(&mut signer, 150, all);

    let unswept = Missing::Coins { unswept: 3, of: 3 };
    assert_eq!(signer.coordinator.facts().missing(), std::slice::from_ref(&unswept));
    signer.take(Input::NodeDown);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::Node, unswept]);
}

#[test]
fn a_coin_that_was_not_swept_keeps_the_signer_in_quarantine_and_a_later_deposit_does_not() {
    let (mut signer, _) = sweeping();
    let all = coins(&signer);
    let sweep = sweep_of(&signer, &all[..2], &[signer.coordinator.readiness.own_tag().unwrap()]);
    signer.accept(1, 110, 150, &[&sweep]);
    let made = coin_made_by(&sweep, 110);
    shows(&mut signer, 150, vec![made.clone(), all[2].clone()]);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::Coins { unswept: 1, of: 2 }]);

    let deposit = |daa_score| Coin { daa_score, ..coin(&signer.group, 77, 5) };
    let (early, late) = (deposit(105), deposit(112));
    shows(&mut signer, 150, vec![made.clone(), early]);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::Coins { unswept: 1, of: 2 }]);

    shows(&mut signer, 150, vec![made, late]);

    assert!(signer.coordinator.readiness.quarantine.is_none(), "{:?}", signer.coordinator.facts().missing());
}

#[test]
fn a_gap_in_the_history_keeps_a_signer_in_quarantine() {
    let (mut signer, sweep) = sweeping();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(105) }));
    signer.accept(1, 110, 150, &[&sweep]);
    shows(&mut signer, 150, vec![coin_made_by(&sweep, 110)]);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::History]);
    signer.restart();
    assert!(signer.coordinator.gaps.list.open().is_some(), "it is remembered");
}

#[test]
fn hello_from_enough_others_is_needed_to_leave() {
    let (mut signer, sweep) = sweeping();
    signer.accept(1, 110, 112, &[&sweep]);
    signer.restart_alone(StoreWarnings::default());
    signer.take(Input::Chain(tip_at(113)));
    signer.take(Input::Drawn([9; 32]));
    let made = coin_made_by(&sweep, 110);
    let again =
        sweep_of(&signer, std::slice::from_ref(&made), &[signer.coordinator.readiness.own_tag().unwrap()]);
    signer.accept(2, 114, 160, &[&again]);
    shows(&mut signer, 160, vec![coin_made_by(&again, 114)]);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::Hello]);

    signer.greeted();

    assert!(signer.coordinator.readiness.quarantine.is_none(), "{:?}", signer.coordinator.facts().missing());
}

#[test]
fn after_another_lost_approval_the_old_sweep_does_not_count() {
    let (mut signer, sweep) = sweeping();
    let lost = proposal_from(&signer, &event(2), 20);
    let shown = approve(&signer, 0, 9, &lost);
    let envelope = signer.envelope_in(2, 0, &shown);
    signer.take(Input::Received(envelope));
    assert!(signer.coordinator.quarantine_view().unwrap().causes.contains(&QuarantineCause::PromiseUnknown));
    signer.take(Input::Drawn([8; 32]));
    // The database had lost that message's epoch too, so the peers must send handshakes for the epoch above it.
    signer.greeted();
    signer.confirm_records();
    signer.accept(1, 110, 150, &[&sweep]);
    shows(&mut signer, 150, vec![coin_made_by(&sweep, 110)]);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::Coins { unswept: 1, of: 1 }]);
}

#[test]
fn a_sweep_leaves_coins_that_have_the_signers_own_tag_alone_even_if_they_lack_other_tags() {
    let (mut signer, _) = sweeping();
    let own = signer.coordinator.readiness.own_tag().unwrap();
    let all = coins(&signer);
    let first = sweep_of(&signer, &all[..2], &[own]);
    turn(&mut signer, 1);
    asks_for(&mut signer, 1, Some(tag(9)));
    signer.accept(1, 110, 115, &[&first]);
    shows(&mut signer, 115, vec![coin_made_by(&first, 110), all[2].clone()]);
    let [second] = turn(&mut signer, 3).proposals().try_into().unwrap();
    assert_eq!(second.outpoints(), [all[2].outpoint].into());
    assert_eq!(second.tags(), [own, tag(9)].into());
    // The sweeps for the other members' tags follow.
    turn(&mut signer, 4);
    signer.accept(2, 120, 125, &[&second]);
    let reached = [coin_made_by(&first, 110), coin_made_by(&second, 120)];
    shows(&mut signer, 125, reached.to_vec());
    let [third] = turn(&mut signer, 6).proposals().try_into().unwrap();
    assert_eq!(third.outpoints(), [reached[0].outpoint].into());
}

#[test]
fn internal_transactions_do_not_reserve_coins_against_one_another() {
    let (mut signer, _) = sweeping();
    let own = signer.coordinator.readiness.own_tag().unwrap();
    for other in [1, 2] {
        signer.hear(other, &Message::Status(Status { view: 1 }));
    }
    let another = sweep_of(&signer, &coins(&signer)[..2], &[own]);
    let step = signer.hear(1, &propose(1, &another));
    assert_eq!(step.refusals(), []);
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
}

#[test]
fn a_coin_that_cannot_pay_its_own_fee_is_swept_together_with_one_that_is_swept_already() {
    let (mut signer, sweep) = sweeping();
    signer.accept(1, 110, 115, &[&sweep]);
    let small = Coin { amount: signer.group.dust(), ..coin(&signer.group, 9, 1) };
    let step = shows(&mut signer, 115, vec![coin_made_by(&sweep, 110), small.clone()]);
    let [second] = step.proposals().try_into().unwrap();
    assert_eq!(second.outpoints(), [coin_made_by(&sweep, 110).outpoint, small.outpoint].into());
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
}

#[test]
fn a_signed_transaction_that_lost_a_coin_reserves_its_other_coins_for_a_round_of_views() {
    let (mut signer, sweep) = sweeping();
    signer.hear(1, &approve(&signer, 1, 1, &sweep));
    let all = coins(&signer);
    shows(&mut signer, 115, all.clone());
    signer.coordinator.turns.views.fail(3);
    assert_eq!(turn(&mut signer, 3).proposals(), [], "it may still be taken");

    signer.coordinator.turns.views.progress();
    let rest = all[1..].to_vec();
    assert_eq!(shows(&mut signer, 115, rest.clone()).proposals(), []);
    signer.coordinator.turns.views.fail(3);
    let [again] = turn(&mut signer, 6).proposals().try_into().unwrap();
    assert_eq!(again.outpoints(), rest.iter().map(|coin| coin.outpoint).collect());
}

#[test]
fn a_sweep_waits_a_round_of_views_for_payments_that_hold_its_coins_and_then_takes_them() {
    let (mut signer, _, _) = approved(Q2);
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    signer.greeted();
    signer.take(Input::Chain(tip_at(100)));
    signer.take(Input::Drawn([7; 32]));
    let held = coins(&signer)[..1].to_vec();
    signer.wallet(held);
    signer.confirm_records();
    let mut proposed_in = Vec::new();
    for view in 0..8 {
        for other in [0, 2] {
            signer.hear(other, &Message::Status(Status { view }));
        }
        if signer.after(TIMING.view_timeout_cap.0).sent_kinds().contains(&MessageKind::Propose) {
            proposed_in.push(signer.coordinator.turns.views.view);
        }
    }
    assert_eq!(proposed_in, [4, 7], "its turns after the first three views that brought nothing");
}

#[test]
fn internal_transactions_do_not_shorten_the_views() {
    let (mut signer, sweep) = sweeping();
    signer.coordinator.turns.views.fail(3);
    signer.hear(1, &approve(&signer, 1, 1, &sweep));
    signer.accept(1, 110, 115, &[&sweep]);
    assert_eq!(signer.coordinator.turns.views.failures, 3);
}

pub(super) fn with_rules(me: u8, internal: InternalRules) -> Signer {
    Signer::with_policy(me, Q2, Policy { internal, ..policy() })
}

fn many_coins(signer: &Signer) -> Vec<Coin> {
    (100..110).map(|number| coin(&signer.group, number, 1)).collect()
}

#[test]
fn coins_are_consolidated_when_they_are_many_and_cheap_to_move_and_nothing_waits() {
    let rules = Consolidate { coins: 10, max_sompi_per_gram: 100 };
    let internal = InternalRules { consolidate: Some(rules), ..InternalRules::default() };
    let mut signer = with_rules(0, internal.clone());
    let coins = many_coins(&signer);
    assert_eq!(shows(&mut signer, 100, coins[..9].to_vec()).proposals(), []);
    let [proposal] = shows(&mut signer, 100, coins.clone()).proposals().try_into().unwrap();
    assert_eq!(proposal.kind, ProposalKind::Consolidate);

    let mut busy = with_rules(1, internal);
    shows(&mut busy, 100, coins.clone());
    busy.take(Input::Event(event(1)));
    assert_eq!(busy.hear(0, &propose(0, &proposal)).refusals(), [RefusalCode::Policy]);
    let mut unwilling = with_rules(1, InternalRules::default());
    shows(&mut unwilling, 100, coins);
    assert_eq!(unwilling.hear(0, &propose(0, &proposal)).refusals(), [RefusalCode::Policy]);
}

#[test]
fn a_payment_that_needs_larger_coins_does_not_prevent_a_consolidation() {
    let rules = Consolidate { coins: 100, max_sompi_per_gram: 100 };
    let mut signer = with_rules(0, InternalRules { consolidate: Some(rules), ..InternalRules::default() });
    let coins = (100..210).map(|number| coin(&signer.group, number, 1)).collect();
    signer.take(Input::Event(event_of(1, 9_000_000_000)));

    let drafted = shows(&mut signer, 100, coins).proposals();

    let kinds: Vec<ProposalKind> = drafted.iter().map(|proposal| proposal.kind).collect();
    assert_eq!(kinds, [ProposalKind::Consolidate]);
}

#[test]
fn a_consolidation_waits_while_memory_is_short_unless_a_payment_needs_it() {
    for release in [Input::MemoryShort(false), Input::Event(event_of(1, 9_000_000_000))] {
        let consolidate = Some(Consolidate { coins: 100, max_sompi_per_gram: 100 });
        let mut signer = with_rules(0, InternalRules { consolidate, ..InternalRules::default() });
        let coins = (100..210).map(|number| coin(&signer.group, number, 1)).collect();
        signer.take(Input::MemoryShort(true));
        assert_eq!(shows(&mut signer, 100, coins).proposals(), []);

        let drafted = signer.take_and_sign(release).proposals();

        let kinds: Vec<ProposalKind> = drafted.iter().map(|proposal| proposal.kind).collect();
        assert_eq!(kinds, [ProposalKind::Consolidate]);
    }
}

/// A signer whose group swept each of its coins once, and the coins that the sweeps made.
fn swept_once(fees: FeeWindow) -> (Signer, Vec<Coin>) {
    let mut signer = with_rules(1, InternalRules { fees, ..InternalRules::default() });
    let sweeps: Vec<Proposal> =
        coins(&signer).iter().map(|coin| sweep_of(&signer, std::slice::from_ref(coin), &[tag(9)])).collect();
    signer.accept(1, 80, 101, &sweeps.iter().collect::<Vec<_>>());
    let made: Vec<Coin> = sweeps.iter().map(|sweep| coin_made_by(sweep, 80)).collect();
    shows(&mut signer, 101, made.clone());
    asks_for(&mut signer, 2, Some(tag(1)));
    (signer, made)
}

#[test]
fn the_limit_of_internal_fees_delays_neither_the_first_sweep_of_a_coin_nor_a_migration() {
    let successor = recipient(9);
    let fees = FeeWindow { max: Sompi(1), seconds: 3_600 };
    let rules = InternalRules { fees, successor: Some(successor.clone()), ..InternalRules::default() };
    let mut signer = with_rules(1, rules.clone());
    asks_for(&mut signer, 2, Some(tag(1)));
    let sweep = sweep_of(&signer, &coins(&signer), &[tag(1)]);
    assert_eq!(signer.hear(0, &propose(0, &sweep)).refusals(), []);

    let mut signer = with_rules(1, rules);
    confirm(&mut signer, &successor);
    let moved = drafted(&signer, &coins(&signer), Purpose::Migrate(&successor), &[]);
    assert_eq!(signer.hear(0, &propose(0, &moved)).refusals(), []);
}

#[test]
fn a_migration_of_many_coins_does_not_wait_until_the_first_ones_are_final() {
    let successor = recipient(9);
    let mut signer =
        with_rules(1, InternalRules { successor: Some(successor.clone()), ..InternalRules::default() });
    confirm(&mut signer, &successor);
    let coins: Vec<Coin> = (1..=70).map(|number| coin(&signer.group, number, 5)).collect();
    shows(&mut signer, 100, coins.clone());
    for (coin, number) in coins.iter().zip(1..) {
        let moved = drafted(&signer, std::slice::from_ref(coin), Purpose::Migrate(&successor), &[]);
        let step = signer.hear(0, &propose(0, &moved));
        assert!(step.sent_kinds().contains(&MessageKind::Approve), "move {number}: {step:?}");
        signer.hear(0, &approve(&signer, 0, number.into(), &moved));
        signer.accept(number, 101, 102, &[&moved]);
    }
}

#[test]
fn fees_for_sweeping_the_same_money_again_are_limited_in_each_window() {
    let (mut signer, made) = swept_once(FeeWindow { max: Sompi(1), seconds: 3_600 });
    let sweep = sweep_of(&signer, &made, &[tag(1)]);
    assert_eq!(signer.hear(0, &propose(0, &sweep)).refusals(), [RefusalCode::Held]);

    let (mut signer, made) = swept_once(FeeWindow { max: sweep.fee().unwrap(), seconds: 3_600 });
    let parts = [&made[..2], &made[2..]].map(|part| sweep_of(&signer, part, &[tag(1)]));
    assert!(signer.hear(0, &propose(0, &parts[0])).sent_kinds().contains(&MessageKind::Approve));
    signer.hear(0, &approve(&signer, 0, 1, &parts[0]));
    assert_eq!(signer.hear(0, &propose(0, &parts[1])).refusals(), [RefusalCode::Held]);
    let beside = |signer: &Signer, proposal| signer.coordinator.facts().check_purpose(proposal).is_ok();
    assert!(
        beside(&signer, &sweep),
        "it shares an input with the first one, so only one of them costs anything"
    );
    signer.now.utc.0 += 3_600;
    let step = signer.take_and_sign(Input::Chain(tip_at(101)));
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
}

#[test]
fn an_approved_migration_ends_payments_also_after_a_restart() {
    let successor = recipient(9);
    let mut signer =
        with_rules(1, InternalRules { successor: Some(successor.clone()), ..InternalRules::default() });
    let event = event(1);
    signer.take(Input::Event(event.clone()));
    let all = coins(&signer);
    let astray: Script = recipient(8);
    let stolen = drafted(&signer, &all, Purpose::Migrate(&astray), &[]);
    confirm(&mut signer, &successor);
    assert_eq!(signer.hear(0, &propose(0, &stolen)).refusals(), [RefusalCode::Check]);
    let step = {
        for other in [0, 2] {
            signer.hear(other, &Message::Status(Status { view: 3 }));
        }
        let moved = drafted(&signer, &all[..2], Purpose::Migrate(&successor), &[]);
        signer.hear(0, &propose(3, &moved))
    };
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
    signer.restart();
    shows(&mut signer, 100, all);
    let step = signer.hear(0, &propose(0, &proposal_from(&signer, &event, 30)));
    assert_eq!(step.refusals(), [RefusalCode::Moved]);
}

/// A member that alone has approved a migration of the coin of 10 KAS.
fn alone_with_a_migration() -> Signer {
    let successor = recipient(9);
    let mut signer =
        with_rules(1, InternalRules { successor: Some(successor.clone()), ..InternalRules::default() });
    confirm(&mut signer, &successor);
    let moved = drafted(&signer, &coins(&signer)[..1], Purpose::Migrate(&successor), &[]);
    signer.hear(0, &propose(0, &moved));
    signer.take(Input::Policy(policy()));
    signer
}

fn tells_peers_that_it_moved(signer: &mut Signer) -> bool {
    let ask = Message::AskHistory(crate::messages::AskHistory { from: 0, to: 0, after: None });
    let sent = signer.hear(0, &ask).sent();
    let [(_, Message::History(page))] = sent.as_slice() else { panic!("{sent:?}") };
    page.moved
}

#[test]
fn a_move_that_was_called_off_does_not_spread_to_a_member_that_asks_for_history() {
    let mut signer = alone_with_a_migration();
    assert!(signer.coordinator.has_moved() && !tells_peers_that_it_moved(&mut signer));

    let moved = drafted(&signer, &coins(&signer)[1..], Purpose::Migrate(&recipient(9)), &[]);
    signer.accept(1, 101, 140, &[&moved]);

    assert!(tells_peers_that_it_moved(&mut signer));
}

#[test]
fn a_member_pays_again_once_its_migration_can_never_be_accepted() {
    let mut signer = alone_with_a_migration();
    let payment = proposal_from(&signer, &event(7), 10);
    signer.accept(1, 101, 110, &[&payment]);
    signer.restart();
    assert!(signer.coordinator.has_moved(), "a reorganisation could still make room for it");

    signer.take(Input::Chain(tip_at(140)));

    for _ in 0..2 {
        signer.wallet_at(140, vec![coin(&signer.group, 30, 30)]);
        assert_eq!(signer.coordinator.facts().may_sign(ProposalKind::Pay), Ok(()));
        signer.restart();
    }
}

pub(super) fn confirm(signer: &mut Signer, successor: &Script) -> Option<Ignored> {
    let (successor, reason) = (successor.clone(), "all owners compared it".to_owned());
    signer.take(Input::ConfirmSuccessor { successor, reason }).ignored()
}

#[test]
fn a_policy_alone_does_not_start_a_migration() {
    let [stranger, successor] = [8, 9].map(recipient);
    let rules = |to: &Script| InternalRules { successor: Some(to.clone()), ..InternalRules::default() };
    let mut signer = with_rules(0, rules(&stranger));
    let moves = |step: &Step| step.proposals().iter().any(|proposal| proposal.kind == ProposalKind::Migrate);
    assert!(!moves(&signer.after(60_000)));
    assert_eq!(signer.coordinator.view().successor.map(|successor| successor.confirmed), Some(false));
    assert_eq!(confirm(&mut signer, &successor), Some(Ignored::OtherSuccessor));

    let moved = Policy { internal: rules(&successor), ..policy() };
    signer.take(Input::Policy(moved.clone()));
    assert_eq!(confirm(&mut signer, &successor), None);
    signer.restart_under(moved, StoreWarnings::default());
    signer.greeted();
    let all = coins(&signer);
    let step = shows(&mut signer, 100, all);
    assert!(moves(&step) || moves(&signer.after(60_000)), "the confirmed one is good after a restart too");
}

#[test]
fn an_address_that_a_policy_did_not_name_for_a_while_has_to_be_confirmed_again() {
    let successor = recipient(9);
    let rules = InternalRules { successor: Some(successor.clone()), ..InternalRules::default() };
    let names_it = Policy { internal: rules.clone(), ..policy() };
    for is_running in [true, false] {
        let mut signer = with_rules(0, rules.clone());
        assert_eq!(confirm(&mut signer, &successor), None);
        match is_running {
            true => drop(signer.take(Input::Policy(policy()))),
            // The policy changes while the signer is stopped.
            false => drop(signer.restart()),
        }

        signer.take(Input::Policy(names_it.clone()));

        let confirmed = |signer: &Signer| signer.coordinator.view().successor.map(|named| named.confirmed);
        assert_eq!(confirmed(&signer), Some(false), "running: {is_running}");
        signer.restart_under(names_it.clone(), StoreWarnings::default());
        assert_eq!(confirmed(&signer), Some(false), "running: {is_running}");
        assert_eq!(confirm(&mut signer, &successor), None);
        assert_eq!(confirmed(&signer), Some(true));
    }
}

#[test]
fn a_migration_that_the_chain_accepted_ends_payments() {
    let (mut signer, event) = approver(Q2);
    let moved = drafted(&signer, &coins(&signer)[..1], Purpose::Migrate(&recipient(9)), &[]);
    signer.accept(1, 90, 95, &[&moved]);
    signer.reorganise(1, 96);
    let step = signer.hear(0, &propose(0, &proposal_from(&signer, &event, 30)));
    assert_eq!(step.refusals(), [RefusalCode::Moved]);
}

#[test]
fn the_tag_is_sent_again_in_each_exchange_as_long_as_quarantine_lasts() {
    let (mut signer, _) = sweeping();
    signer.take(Input::PeerUp(MemberIndex(1)));
    for _ in 0..2 {
        let sent = signer.after(TIMING.catch_up.0).sent();
        let tags = sent.iter().filter_map(|(_, message)| match message {
            Message::Hello(hello) => hello.tag,
            _other => None,
        });
        assert_eq!(tags.collect::<Vec<_>>(), [*signer.coordinator.readiness.own_tag().unwrap().as_bytes()]);
    }
}

#[test]
fn a_sweep_for_a_far_view_does_not_keep_out_one_for_a_near_view() {
    let mut signer = Signer::new(1, Q2);
    let sweep = sweep_of(&signer, &coins(&signer), &[tag(1)]);
    assert_eq!(signer.hear(0, &propose(3_000_000, &sweep)).ignored(), Some(Ignored::TooMany));
    assert_eq!(signer.hear(0, &propose(3, &sweep)).ignored(), Some(Ignored::EarlyView));
    assert_eq!(signer.coordinator.proposals.internal.proposed_in(3), Some(sweep.id()));
}
