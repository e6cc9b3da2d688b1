//! Tests payments to a reserve: what they skip, from when on, and what the reserve's source cannot do.

use igra_group::{Above, Kas, Network, Period, ReserveRule};
use igra_tx::{PayloadHash, Payment, ProposalKind, Script, TransactionId};

use super::{
    approvals_and_vetoes::{guarded, stop},
    kit::recipient,
    owners::{approves, confirm},
    timelock::{DELAY, deliver, pass, restart, with_baseline},
    *,
};
use crate::{Beside, EndedEvent, Forecast, PastEvent, SourceName, SourceRules, StoreWarnings};

const KAS: u64 = 100_000_000;
const OLD: u8 = 1;
const NEW: u8 = 2;

#[test]
fn a_surplus_skips_the_maximum_the_tiers_the_limits_and_the_list_of_recipients() {
    let mut policy = Policy { amount_max: Some(Sompi(KAS)), allow: [].into(), ..keeping(OLD, &[]) };
    let wait = Period::from_seconds(500);
    policy.restrictions.above = vec![Above { amount: Kas(Sompi(1)), approvals: 0, approvers: vec![], wait }];
    let (mut signer, event) = (Signer::with_policy(1, Q2, policy), surplus(OLD, 8 * KAS));
    signer.take(Input::Event(event.clone()));

    assert!(approves(&mut signer, &event));

    assert_eq!(used(&signer), 0);
    assert!(signer.coordinator.session(&key(&event)).unwrap().above.is_empty());
}

#[test]
fn the_source_of_a_reserve_pays_only_that_reserve_and_at_least_the_surplus() {
    let signer = Signer::with_policy(1, Q2, Policy { anyone: true, ..keeping(OLD, &[]) });
    for (event, expected) in [
        (surplus(OLD, 3 * KAS), None),
        (surplus(OLD, 3 * KAS - 1), Some(DenialCode::AmountBelowMin)),
        (surplus(NEW, 3 * KAS), Some(DenialCode::DestinationNotAllowed)),
        (request("reserve", recipient(1), 3 * KAS), Some(DenialCode::DestinationNotAllowed)),
    ] {
        assert_eq!(objection(&signer, &event), expected);
    }
}

#[test]
fn without_a_reserve_a_source_of_that_name_is_like_any_other() {
    let mut policy = keeping(OLD, &[]);
    policy.restrictions.reserve = None;
    let mut signer = Signer::with_policy(1, Q2, policy);
    assert_eq!(objection(&signer, &surplus(9, KAS)), Some(DenialCode::DestinationNotAllowed));

    pay(&mut signer, &request("reserve", recipient(1), KAS), 101);

    assert_eq!(used(&signer), KAS);
}

#[test]
fn another_source_pays_the_reserve_only_if_the_policy_lists_its_address() {
    let event = request("test", script(OLD), 8 * KAS);
    let under = |policy| objection(&Signer::with_policy(1, Q2, policy), &event);
    assert_eq!(under(keeping(OLD, &[])), None);
    assert_eq!(
        under(Policy { allow: [].into(), anyone: true, ..keeping(OLD, &[]) }),
        Some(DenialCode::DestinationNotAllowed)
    );
}

#[test]
fn the_list_of_denied_recipients_stops_a_surplus() {
    let signer = Signer::with_policy(1, Q2, Policy { deny: [script(OLD)].into(), ..keeping(OLD, &[]) });
    assert_eq!(objection(&signer, &surplus(OLD, 8 * KAS)), Some(DenialCode::DestinationDenied));
    assert_eq!(signer.coordinator.reserve().least_surplus, None);
}

#[test]
fn a_freeze_holds_a_surplus() {
    let mut signer = Signer::with_policy(1, Q2, with_reserve(guarded(), OLD, &[]));
    signer.take(Input::Ruling(stop(&signer, "anna", None)));
    assert_eq!(objection(&signer, &surplus(OLD, 8 * KAS)), Some(DenialCode::Frozen));
}

#[test]
fn a_surplus_leaves_the_whole_limit_to_a_payment_in_the_same_transaction() {
    let mut signer = Signer::with_policy(1, Q2, keeping(OLD, &[]));
    let events = [surplus(OLD, 8 * KAS), event(1), event(2)];
    events.iter().for_each(|event| drop(signer.take(Input::Event(event.clone()))));
    let beside = |other: &VerifiedEvent| {
        let entry = crate::VolumeEntry::of(other, crate::VolumeState::Reserved);
        let beside = Beside { payments: vec![(key(other), entry)], ..Beside::NOTHING };
        signer.coordinator.facts().verdict_beside(&key(&event(1)), &beside).unwrap().code()
    };

    assert_eq!([beside(&events[0]), beside(&events[2])], [None, Some(DenialCode::VolumeExceeded)]);
}

#[test]
fn a_new_reserve_gains_nothing_before_its_timelock_ends_even_after_a_restart() {
    for baseline in [limited(), keeping(OLD, &[])] {
        let (mut signer, newest) = (with_baseline(&baseline), keeping(NEW, &[OLD]));
        let events = [surplus(NEW, 8 * KAS), request("test", script(NEW), 8 * KAS)];
        deliver(&mut signer, 2, &newest);
        restart(&mut signer, 2, &newest);

        pass(&mut signer, DELAY - 1);
        assert_eq!(events.each_ref().map(|event| objection(&signer, event)), [Some(DenialCode::Baseline); 2]);
        let view = signer.coordinator.reserve();
        assert_eq!((view.in_force, view.least_surplus), (baseline.restrictions.reserve, None));
        assert_eq!(view.pending, newest.restrictions.reserve);

        pass(&mut signer, 1);
        assert_eq!(events.each_ref().map(|event| objection(&signer, event)), [None; 2]);
        let view = signer.coordinator.reserve();
        assert_eq!((view.in_force, view.pending), (newest.restrictions.reserve, None));
        assert_eq!(view.least_surplus, Some(Sompi(3 * KAS)));
    }
}

#[test]
fn a_payment_to_a_pending_reserve_counts() {
    let mut signer = with_baseline(&limited());
    deliver(&mut signer, 2, &keeping(NEW, &[]));

    pay(&mut signer, &request("test", script(NEW), 5 * KAS), 101);

    assert_eq!(objection(&signer, &event(1)), Some(DenialCode::VolumeExceeded));
}

#[test]
fn a_removed_reserve_gets_no_surplus_but_is_watched_until_the_timelock_ends() {
    let mut signer = with_baseline(&keeping(OLD, &[]));

    deliver(&mut signer, 2, &limited());

    assert_eq!(objection(&signer, &surplus(OLD, 5 * KAS)), Some(DenialCode::SourceUnknown));
    let view = signer.coordinator.reserve();
    assert_eq!((view.in_force.unwrap().address, view.least_surplus), (address(OLD), None));
    pass(&mut signer, DELAY);
    assert_eq!(signer.coordinator.reserve().in_force, None);
}

#[test]
fn the_reserve_of_a_policy_that_nobody_has_confirmed_is_not_in_force() {
    let mut signer = Signer::with_policy(1, Q2, keeping(OLD, &[]));
    deliver(&mut signer, 1, &keeping(OLD, &[]));
    assert_eq!(signer.coordinator.reserve().in_force, None);

    confirm(&mut signer, 1);

    assert!(signer.coordinator.reserve().in_force.is_some());
}

#[test]
fn a_paid_surplus_does_not_count_after_the_reserve_is_removed_or_replaced() {
    for tip in [101, 120, 200] {
        for later in [limited(), keeping(NEW, &[])] {
            let mut signer = Signer::with_policy(1, Q2, keeping(OLD, &[]));
            pay(&mut signer, &surplus(OLD, 8 * KAS), tip);

            signer.take(Input::Policy(later.clone()));

            assert_eq!(used(&signer), 0);
            signer.restart_under(later, StoreWarnings::default());
            assert_eq!(used(&signer), 0);
        }
    }
}

#[test]
fn a_reorganisation_that_undoes_a_surplus_frees_nothing() {
    for tip in [101, 120] {
        let mut signer = Signer::with_policy(1, Q2, keeping(OLD, &[]));
        signer.accept(9, 90, 100, &[&proposal_from(&signer, &event(1), 20)]);
        pay(&mut signer, &surplus(OLD, 8 * KAS), tip);

        signer.reorganise(1, tip);

        assert_eq!(used(&signer), 5 * KAS);
    }
}

#[test]
fn a_surplus_that_is_first_seen_on_the_chain_never_counts() {
    let (mut signer, event) = (Signer::with_policy(1, Q2, keeping(OLD, &[])), surplus(OLD, 8 * KAS));
    signer.accept(1, 100, 101, &[&proposal_from(&signer, &event, 10)]);
    assert_eq!(used(&signer), 0);

    signer.take(Input::Event(event));
    signer.take(Input::Policy(limited()));

    assert_eq!(used(&signer), 0);
}

#[test]
fn a_surplus_in_a_history_counts_unless_the_policy_names_its_reserve() {
    for (policy, expected) in [(keeping(OLD, &[]), 0), (keeping(NEW, &[OLD]), 0), (keeping(NEW, &[]), KAS)] {
        let mut signer = Signer::with_policy(1, Q2, policy);
        let (event, transaction) = (key(&event(1)), TransactionId::from_bytes([7; 32]));
        let past = vec![PastEvent {
            ended: EndedEvent { event, transaction, kind: ProposalKind::Pay, daa_score: 50 },
            recipient: Some(address(OLD)),
            amount_sompi: Some(KAS.to_string()),
            stops: None,
        }];

        signer.take(Input::PastEvents { events: past.clone(), reason: "from a backup".to_owned() });

        assert_eq!(used(&signer), expected);
        assert_eq!(signer.coordinator.past_events(None, 9), past);
    }
}

#[test]
fn a_former_address_is_never_paid_and_frees_a_limit_only_while_both_policies_list_it() {
    let mut signer = with_baseline(&keeping(NEW, &[]));
    pay(&mut signer, &request("test", script(OLD), 5 * KAS), 101);

    deliver(&mut signer, 2, &keeping(NEW, &[OLD]));
    assert_eq!(used(&signer), 5 * KAS);
    pass(&mut signer, DELAY);
    assert_eq!(used(&signer), 0);
    assert_eq!(objection(&signer, &request("test", script(OLD), KAS)), Some(DenialCode::DestinationDenied));

    deliver(&mut signer, 3, &keeping(NEW, &[]));
    assert_eq!(used(&signer), 5 * KAS);
}

#[test]
fn the_demand_leaves_out_a_surplus_and_held_payments() {
    let mut signer = Signer::with_policy(1, Q2, with_reserve(policy(), OLD, &[]));
    for event in [event(1), event(2), event_of(3, 70 * KAS), surplus(OLD, 8 * KAS)] {
        signer.take(Input::Event(event));
    }
    let (demand, deadline) = (signer.coordinator.demand(&script(OLD)), signer.now.utc.0 + 1_000);
    assert_eq!(demand.affordable, Sompi(10 * KAS));
    assert_eq!(demand.larger, [(Sompi(70 * KAS), Some(crate::UnixSeconds(deadline)))]);

    signer.take_and_sign(Input::Policy(with_reserve(guarded(), OLD, &[])));

    let demand = signer.coordinator.demand(&script(OLD));
    assert_eq!((demand.affordable, demand.larger.len()), (Sompi::ZERO, 0));
}

#[test]
fn a_payment_to_the_reserve_leaves_the_low_mark_whatever_its_source() {
    let signer = Signer::with_policy(1, Q2, keeping(OLD, &[]));
    for source in [ReserveRule::SOURCE, "test"] {
        let of = |sompi| objection(&signer, &request(source, script(OLD), sompi));
        assert_eq!([of(59 * KAS), of(59 * KAS + 1)], [None, Some(DenialCode::VolumeExceeded)]);
    }
}

#[test]
fn a_surplus_waits_for_an_allowed_held_or_unaffordable_request_until_that_is_cancelled() {
    for (policy, kas) in [(policy(), 52), (guarded(), 52), (policy(), 2_000)] {
        let (payment, surplus) = (event_of(1, kas * KAS), surplus(OLD, 8 * KAS));
        let mut signer = knowing(with_reserve(policy, OLD, &[]), &[&surplus, &payment]);
        assert!(!approves(&mut signer, &surplus));
        assert_eq!(state(&signer, &surplus), SessionState::Held);
        assert_eq!(signer.coordinator.facts().void_reason(&key(&surplus)), None);

        signer.take(Input::Cancel { event: key(&payment), by: "anna".to_owned() });

        assert_eq!(hold(&signer, &surplus), None);
    }
}

#[test]
fn requests_from_before_the_reserve_or_a_restart_keep_their_funds() {
    let (mut signer, surplus) = (knowing(policy(), &[&event_of(1, 52 * KAS)]), surplus(OLD, 8 * KAS));
    signer.take_and_sign(Input::Policy(with_low(1)));
    signer.take_and_sign(Input::Event(surplus.clone()));
    assert_eq!(hold(&signer, &surplus).as_deref(), Some("7 KAS"));

    signer.restart_under(with_low(1), StoreWarnings::default());
    signer.wallet(vec![coin(&signer.group, 1, 59)]);

    assert_eq!(hold(&signer, &surplus).as_deref(), Some("6 KAS"));
}

#[test]
fn another_surplus_counts_once_when_it_shares_the_batch_or_is_approved() {
    let (first, second) = (surplus(OLD, 8 * KAS), surplus(OLD, 7 * KAS));
    let mut signer = knowing(with_low(50), &[&first, &second]);
    let batch = [(key(&first), crate::VolumeEntry::of(&first, crate::VolumeState::Reserved))];
    assert_eq!([hold(&signer, &first), hold(&signer, &second)], [None, None]);
    assert_eq!(hold_beside(&signer, &second, &batch).as_deref(), Some("2 KAS"));

    assert!(approves(&mut signer, &first));

    assert_eq!(hold(&signer, &second).as_deref(), Some("2 KAS"));
    assert_eq!(hold_beside(&signer, &second, &batch).as_deref(), Some("2 KAS"));
}

#[test]
fn a_later_request_does_not_hold_an_approved_surplus() {
    let surplus = surplus(OLD, 8 * KAS);
    let mut signer = knowing(with_low(1), &[&surplus]);
    assert!(approves(&mut signer, &surplus));

    signer.take(Input::Event(event_of(1, 2_000 * KAS)));

    assert_eq!(hold(&signer, &surplus), None);
}

#[test]
fn a_payment_is_not_spare_while_the_wallet_lags_or_after_a_reorganisation() {
    let surplus = surplus(OLD, 58 * KAS);
    let mut signer = knowing(with_low(1), &[&surplus]);

    pay(&mut signer, &event(1), 101);
    assert_eq!(hold(&signer, &surplus).as_deref(), Some("49 KAS"));

    signer.reorganise(1, 101);
    assert_eq!(hold(&signer, &surplus).as_deref(), Some("54 KAS"));
}

#[test]
fn payments_count_as_paid_out_from_their_acceptance_until_the_wallet_shows_them() {
    let mut signer = knowing(with_low(1), &[]);
    let paid_out = |signer: &Signer| signer.coordinator.demand(&script(OLD)).paid_out;
    let first = proposal_from(&signer, &event(1), 10);
    let change = view_of(10_000, signer.made_by(&first, 100));
    let second = draft(&signer.group, &change, &[event_of(2, 2 * KAS).payment]).unwrap();
    let left_after = |proposal| signer.made_by(proposal, 100).iter().map(|coin| coin.amount.0).sum::<u64>();
    let (input, unspent) = (first.inputs[0].amount.0, signer.made_by(&second, 101));
    let expected = [&first, &second].map(|proposal| Sompi(input - left_after(proposal)));

    signer.accept(1, 100, 101, &[&first]);
    assert_eq!(paid_out(&signer), expected[0]);
    signer.accept(2, 101, 102, &[&second]);
    assert_eq!(paid_out(&signer), expected[1]);
    signer.reorganise(2, 102);
    assert_eq!(paid_out(&signer), expected[0]);

    signer.accept(3, 102, 103, &[&second]);
    assert_eq!(signer.coordinator.demand(&script(OLD)).read_at_daa, 100);
    signer.wallet_at(103, unspent);
    assert_eq!(paid_out(&signer), Sompi::ZERO);
}

#[test]
fn the_higher_low_mark_holds_during_a_timelock() {
    let held = Some(DenialCode::VolumeExceeded);
    for (old, new, afterwards) in [(55, 1, None), (1, 55, held)] {
        let mut signer = with_baseline(&with_low(old));
        deliver(&mut signer, 2, &with_low(new));
        assert_eq!(objection(&signer, &surplus(OLD, 8 * KAS)), held);

        pass(&mut signer, DELAY);

        assert_eq!(objection(&signer, &surplus(OLD, 8 * KAS)), afterwards);
    }
}

#[test]
fn a_member_reports_what_it_can_spare_and_the_largest_request_until_they_expire() {
    let large = event_of(2, 20 * KAS);
    let mut signer = knowing(with_low(1), &[&event(1), &large, &surplus(OLD, 30 * KAS)]);
    let demand = signer.coordinator.demand(&script(OLD));
    assert_eq!((demand.spare, demand.largest_open), (Sompi(34 * KAS), Some(key(&large))));

    signer.now.utc.0 += 1_001;
    signer.take(Input::Chain(tip_at(100)));

    let demand = signer.coordinator.demand(&script(OLD));
    assert_eq!((demand.spare, demand.largest_open), (Sompi(59 * KAS), None));
}

#[test]
fn a_group_without_a_reserve_keeps_no_sum_of_its_requests() {
    let mut signer = knowing(with_low(1), &[&event(1)]);

    signer.take_and_sign(Input::Policy(policy()));
    signer.take_and_sign(Input::Event(event(2)));

    assert_eq!(signer.coordinator.events.owed.largest(), None);
}

/// A signer with 60 KAS and these requests.
fn knowing(policy: Policy, events: &[&VerifiedEvent]) -> Signer {
    let mut signer = Signer::with_policy(1, Q2, policy);
    for event in events {
        signer.take_and_sign(Input::Event((*event).clone()));
    }
    signer
}

fn with_low(kas: u64) -> Policy {
    let mut policy = with_reserve(policy(), OLD, &[]);
    let rule = policy.restrictions.reserve.as_mut().unwrap();
    [rule.low, rule.target, rule.high] = [kas, kas + 1, kas + 4].map(|kas| Kas(Sompi(kas * KAS)));
    policy
}

/// The amount that the signer would allow instead, if it holds the payment.
fn hold(signer: &Signer, event: &VerifiedEvent) -> Option<String> {
    hold_beside(signer, event, &[])
}

fn hold_beside(
    signer: &Signer,
    event: &VerifiedEvent,
    batch: &[(EventKey, crate::VolumeEntry)],
) -> Option<String> {
    let beside = Beside { payments: batch.to_vec(), ..Beside::NOTHING };
    match signer.coordinator.facts().verdict_beside(&key(event), &beside).unwrap() {
        crate::Verdict::Allow => None,
        crate::Verdict::Hold { denial, .. } => Some(denial.allowed),
        crate::Verdict::Deny { denial } => panic!("{denial:?}"),
    }
}

fn keeping(reserve: u8, former: &[u8]) -> Policy {
    with_reserve(limited(), reserve, former)
}

/// 6 KAS a day, also to the addresses of both reserves.
fn limited() -> Policy {
    Policy { allow: [recipient(1), script(OLD), script(NEW)].into(), ..volumes::one_in(86_400) }
}

/// The smallest surplus is 3 KAS.
fn with_reserve(mut policy: Policy, reserve: u8, former: &[u8]) -> Policy {
    let marks = [1, 2, 5].map(|kas| Sompi(kas * KAS));
    let mut rule = ReserveRule::new(address(reserve), vec!["anna".to_owned()], 1, "job".to_owned(), marks);
    rule.former_addresses = former.iter().copied().map(address).collect();
    policy.restrictions.reserve = Some(rule);
    let rules = SourceRules { deadline_seconds: 86_400, most_waiting: 16 };
    policy.sources.insert(SourceName(ReserveRule::SOURCE.to_owned()), rules);
    policy
}

fn address(reserve: u8) -> String {
    script(reserve).to_address(Network::Simnet).unwrap()
}

fn script(reserve: u8) -> Script {
    Script { version: 0, bytes: [vec![0xaa, 0x20], vec![reserve; 32], vec![0x87]].concat() }
}

fn surplus(reserve: u8, sompi: u64) -> VerifiedEvent {
    request(ReserveRule::SOURCE, script(reserve), sompi)
}

/// A request whose amount is also its id.
fn request(source: &str, recipient: Script, sompi: u64) -> VerifiedEvent {
    let mut event = event_of(sompi, sompi);
    let payload = PayloadHash::derive(&recipient, Sompi(sompi), &[]);
    event.payment = Payment { recipient, payload, ..event.payment };
    event.source = SourceName(source.to_owned());
    event.evidence.source = event.source.clone();
    event
}

/// Block 1 accepts the payment at the DAA score 100.
fn pay(signer: &mut Signer, event: &VerifiedEvent, tip: u64) {
    signer.take_and_sign(Input::Event(event.clone()));
    let proposal = proposal_from(signer, event, 10);
    assert!(signer.hear(0, &propose(0, &proposal)).sent_kinds().contains(&MessageKind::Approve));
    signer.accept(1, 100, tip, &[&proposal]);
}

/// Why the policy would deny or hold a new request.
fn objection(signer: &Signer, event: &VerifiedEvent) -> Option<DenialCode> {
    let forecast = signer.coordinator.forecast(event, signer.now);
    if let Forecast::Denied(denial) | Forecast::Held { denial, .. } = &forecast {
        return Some(denial.code);
    }
    assert!(matches!(forecast, Forecast::Allowed { .. }), "{forecast:?}");
    None
}

fn used(signer: &Signer) -> u64 {
    signer.coordinator.budgets(signer.now.utc)[0].used.0
}
