use std::{collections::BTreeMap, time::Duration};

use futures::FutureExt;
use igra_api::{
    ErrorCode, Refusal,
    rpc::{self, Delivered, Validators},
};
use igra_events::{
    Bytes,
    hyperlane::{Delivery, Route},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, from_value, json};
use tokio::time::Instant;

use super::*;
use crate::{
    jobs::relay::{
        confirm::ReportCheck,
        grace::{GRACE, GRACE_AGAIN_AFTER},
        members::{Ask, Replies},
        state::PendingMessage,
    },
    members::{
        replies::{Reply, from_each},
        trust::Trust,
    },
};

/// The relayer has scanned the nonces below this value. The route has every even nonce from 2 on.
const END: u32 = 1_000;
const ROUTE: Route = Route { origin: 0, sender: HexBytes([0; 32]), destination: 0 };
const LEVEL: (Comparison, Option<Mismatch>) = (Comparison::CaughtUp, None);
const UNFINISHED: (Comparison, Option<Mismatch>) = (Comparison::Unfinished, None);

#[derive(Clone, Default)]
struct Member {
    /// The entries of the member's list, each with the message that it returns as the proof.
    messages: BTreeMap<Numbered, Bytes>,
    more: bool,
    is_old: bool,
    /// The member's policy has none of the validators that have signed.
    is_rotated: bool,
    /// The member sees the payment of the reverted message with the nonce 5 on the Kaspa chain.
    sees_payments: bool,
    /// The member fails after its list and this many further calls.
    calls_left: Option<usize>,
}

#[test]
fn a_reverted_message_stops_the_relayer_until_it_is_dismissed_even_if_its_member_goes_down() {
    for (group, others) in [(two_of_three(), 2), (three_of_four(), 3)] {
        let (state, dismissed) = (&mut state(), [named(&reverted(5)).id]);

        assert_eq!(compared(state, group, &[has([read(2)]), has([read(2), reverted(5)])]), gone([5]));
        assert_eq!(compared(state, group, &vec![has([]); others]), gone([5]));
        assert_eq!(
            compared(state, ReportCheck { dismissed: &dismissed, ..group }, &[has([]), has([])]),
            LEVEL
        );
    }
}

#[test]
fn the_messages_of_an_earlier_state_file_stay_although_all_members_deny_them() {
    let text = include_str!("../../../../../releases/formats/0.1-third/relay-1-unfound.json");
    let (mut state, before): (RelayerState, RelayerState) =
        (serde_json::from_str(text).unwrap(), serde_json::from_str(text).unwrap());

    let (comparison, _) = compared(&mut state, two_of_three(), &vec![has([]); 3]);

    assert_eq!(comparison, Comparison::Behind(before.skipped.unwrap()));
    assert_eq!((state.skipped, state.unfound), (before.skipped, before.unfound));
}

#[test]
fn a_proven_message_of_one_member_stops_the_relayer_although_all_others_deny_it() {
    for (group, others) in [(two_of_three(), 2), (three_of_four(), 3)] {
        let members = [vec![has([reverted(5)])], vec![has([]); others]].concat();

        assert_eq!(compared(&mut state(), group, &members), gone([5]));
    }
}

#[test]
fn all_messages_of_one_member_are_kept_after_a_single_round_even_if_it_fails_halfway() {
    for (calls_left, others) in [(None, 1), (Some(5), 2), (Some(70), 2)] {
        let (state, group) = (&mut state(), three_of_four());
        let nonces = || (0..100).map(|at| 2 * at + 3);
        let holder = Member { calls_left, ..has(nonces().map(reverted)) };

        compared(state, group, &[vec![holder], vec![has([]); others]].concat());

        assert_eq!(compared(state, group, &vec![has([]); 3]), gone(nonces()), "{calls_left:?}");
    }
}

#[test]
fn the_comparison_is_not_complete_before_the_end_of_a_list_of_reverted_messages() {
    let state = &mut state();

    let (round_reports, _) = heard(state, three_of_four(), &[cut((3..203).map(reverted)), has([]), has([])]);

    assert_eq!((state.uncompared.clone(), state.unfound.len()), (Some(202..END), 200));
    assert!(!round_reports.is_complete(state));
}

#[test]
fn a_later_message_or_a_truncated_list_leaves_the_comparison_open() {
    let (group, later) = (two_of_three(), Vec::from_iter((END..END + 200).map(reverted)));
    let behind = |nonce| (Comparison::Behind(named(&reverted(nonce))), None::<Mismatch>);
    let (unfinished, dismissed) = (&mut state(), Vec::from_iter(later.iter().map(|it| named(it).id)));
    let dismissing = ReportCheck { dismissed: &dismissed, ..group };

    assert_eq!(compared(&mut state(), group, &[has([reverted(END)]), has([])]), behind(END));
    assert_eq!(compared(&mut state(), dismissing, &[cut(later), has([])]), behind(END + 199));
    assert_eq!(compared(unfinished, group, &[cut((1..=200).map(|at| read(2 * at))), has([])]), UNFINISHED);
    assert_eq!(unfinished.uncompared, Some(400..END));
}

#[test]
fn a_message_before_the_first_scanned_nonce_stops_the_relayer_although_it_finds_a_later_one() {
    let (state, group, older) = (&mut state(), two_of_three(), named(&reverted(1)));
    let (members, dismissed) = ([has([reverted(1), read(2)]), has([])], [older.id]);
    let skipped = (Comparison::Behind(older), Some(Mismatch::Skipped(older.id)));

    assert_eq!(compared(state, group, &members), skipped);
    assert_eq!(compared(state, group, &[has([]), has([])]), skipped);
    assert_eq!(compared(state, ReportCheck { dismissed: &dismissed, ..group }, &members), LEVEL);
}

#[test]
fn a_message_of_former_validators_counts_if_the_relayer_has_known_them_or_the_group_has_paid_it() {
    let (group, knowing) = (two_of_three(), &mut state());
    let rotated = |member: Member| Member { is_rotated: true, ..member };
    let mut members = [has([reverted(5)]), has([]), has([])].map(rotated);
    knowing.validators = signers(&reverted(5));

    assert_eq!(compared(knowing, group, &members), gone([5]));
    assert_eq!(heard(&mut state(), group, &members).1, [0]);
    members[2].sees_payments = true;
    assert_eq!(compared(&mut state(), group, &members), gone([5]));
}

#[test]
fn a_report_is_not_ignored_while_too_few_members_can_rule_it_out() {
    let failing = || Member { calls_left: Some(0), ..has([]) };
    for (nonce, start) in [(1, 2), (5, 5)] {
        let holder = || has([reverted(nonce)]);
        for members in [
            vec![holder(), failing(), failing()],
            vec![holder(), Member { is_rotated: true, ..has([]) }],
            vec![Member { calls_left: Some(0), ..holder() }, has([])],
        ] {
            let (state, group) = (&mut state(), three_of_four());

            assert_eq!(compared(state, group, &members), UNFINISHED);
            assert_eq!(state.uncompared, Some(start..END));
            let (comparison, _) = compared(state, group, &[holder(), has([])]);
            assert_eq!(comparison, Comparison::Behind(named(&reverted(nonce))));
        }
    }
}

#[test]
fn a_member_that_fails_between_its_report_and_its_proof_is_awaited() {
    for (group, others) in [(two_of_three(), 2), (three_of_four(), 2), (three_of_four(), 3)] {
        for (nonce, start) in [(1, 2), (5, 5)] {
            let (state, holder, others) = (&mut state(), has([reverted(nonce)]), vec![has([]); others]);
            let failing = Member { calls_left: Some(0), ..holder.clone() };

            assert_eq!(compared(state, group, &[others.clone(), vec![failing]].concat()), UNFINISHED);
            assert_eq!(compared(state, group, &others), UNFINISHED, "while it is down");
            assert_eq!(state.uncompared, Some(start..END));
            let (comparison, _) = compared(state, group, &[others, vec![holder]].concat());
            assert_eq!(comparison, Comparison::Behind(named(&reverted(nonce))));
        }
    }
}

#[test]
fn a_member_that_withholds_its_proofs_pauses_the_relayer_only_once_in_an_hour() {
    for (group, honest) in [(two_of_three(), 2), (three_of_four(), 3), (three_of_four(), 2)] {
        let (state, honest) = (&mut state(), vec![has([read(2)]); honest]);
        let mut round = |passed, liar: Member| {
            state.uncompared = Some(2..END);
            let members = [vec![liar], honest.clone()].concat();
            let (round_reports, alerts) =
                heard(state, ReportCheck { now: group.now + passed, ..group }, &members);
            assert!(state.unfound.is_empty());
            (round_reports.comparison(state), alerts)
        };
        let withholding = |first| Member { calls_left: Some(0), ..cut((first..2_000).map(forged)) };

        assert_eq!(round(Duration::ZERO, withholding(1)), (Comparison::Unfinished, vec![0]));
        assert_eq!(round(GRACE / 4, has([])), (Comparison::CaughtUp, vec![]));
        assert_eq!(round(GRACE / 2, withholding(3)), (Comparison::Unfinished, vec![0]));
        assert_eq!(round(GRACE, withholding(5)), (Comparison::CaughtUp, vec![0]));
        assert_eq!(round(GRACE * 2, withholding(7)), (Comparison::CaughtUp, vec![0]));
        assert_eq!(round(GRACE_AGAIN_AFTER, withholding(9)), (Comparison::Unfinished, vec![0]));
    }
}

#[test]
fn a_member_is_no_longer_awaited_after_the_relayer_has_scanned_its_message() {
    let (state, group, others) = (&mut state(), two_of_three(), vec![has([]); 2]);
    let failing = Member { calls_left: Some(0), ..has([read(END)]) };
    let (before, _) = compared(state, group, &[others.clone(), vec![failing]].concat());

    state.messages.insert(named(&read(END)).id, PendingMessage::new(&read(END).0, HexBytes([0; 32]), 0));
    state.uncompared = Some(END..END + 1);

    assert_eq!(before, Comparison::Behind(named(&read(END))));
    assert_eq!(compared(state, group, &others), LEVEL);
}

#[test]
fn a_false_report_raises_an_alert_but_neither_stops_the_relayer_nor_fills_its_state() {
    let showing = |claim: Numbered, message: Bytes| Member { messages: [(claim, message)].into(), ..has([]) };
    let mut foreign = reverted(5);
    foreign.0[9] = 1;
    let lies = [
        cut((1..2_000).map(forged)),
        Member { is_old: true, ..has([forged(5)]) },
        has([foreign]),
        showing(named(&forged(5)), reverted(5)),
        showing(Numbered { nonce: 7, ..named(&reverted(5)) }, reverted(5)),
    ];
    for (group, honest) in [(two_of_three(), 2), (three_of_four(), 3), (three_of_four(), 2)] {
        for (number, liar) in lies.iter().enumerate() {
            let witness = Member { sees_payments: true, ..has([read(2)]) };
            let (state, members) = (&mut state(), [vec![liar.clone()], vec![witness; honest]].concat());

            let (round_reports, alerts) = heard(state, group, &members);

            assert_eq!(
                (round_reports.comparison(state), alerts),
                (Comparison::CaughtUp, vec![0]),
                "lie {number}"
            );
            assert!(state.unfound.is_empty() && round_reports.is_complete(state), "lie {number}");
        }
    }
}

#[test]
fn members_that_refuse_to_prove_a_message_are_not_believed() {
    let old = |member: Member| Member { is_old: true, ..member };

    assert_eq!(
        compared(&mut state(), two_of_three(), &[old(has([reverted(5)])), old(has([])), has([])]),
        LEVEL
    );
}

#[test]
fn reports_without_a_proof_that_find_no_room_in_the_state_stay_uncompared() {
    let (state, group) = (&mut state(), two_of_three());
    let last = 2 + MAX_UNFOUND as u32;
    let members = [has([reverted(2)].into_iter().chain((3..=last).map(forged))), has([])];
    state.uncompared = Some(2..2 * last);

    for _ in 0..2 {
        let (round_reports, _) = heard(state, group, &members);

        assert_eq!((state.unfound.len(), state.uncompared.clone()), (MAX_UNFOUND, Some(last..2 * last)));
        assert!(!round_reports.is_complete(state));
    }
}

#[test]
fn a_list_that_never_ends_does_not_keep_the_comparison_open() {
    let renumbered = (1..=200).map(|at| (Numbered { nonce: 2, ..named(&read(2 * at)) }, read(2 * at)));
    for liar in [cut([]), cut([read(2)]), Member { messages: renumbered.collect(), ..cut([]) }] {
        assert_eq!(compared(&mut state(), three_of_four(), &[liar, has([read(2)]), has([read(2)])]), LEVEL);
    }
}

#[test]
fn a_finished_message_does_not_count_as_reverted_when_a_member_reports_it_again() {
    let list = TakenMessages::new(false, vec![named(&read(2))], Some(named(&read(4))), String::new(), 2, 1);

    let report = MemberReport::new(&list, 4);

    assert!(report.messages.is_empty() && report.before.is_none());
}

fn two_of_three() -> ReportCheck<'static> {
    ReportCheck { route: ROUTE, trust: Trust::new(3, 2, 0), dismissed: &[], now: Instant::now() }
}

fn three_of_four() -> ReportCheck<'static> {
    ReportCheck { trust: Trust::new(4, 2, 1), ..two_of_three() }
}

/// The state of a new relayer that has scanned the origin chain.
fn state() -> RelayerState {
    let mut state: RelayerState =
        serde_json::from_str(include_str!("../../../../../releases/formats/0.1-third/relay-1.json")).unwrap();
    let pending = |nonce| (named(&read(nonce)).id, PendingMessage::new(&read(nonce).0, HexBytes([0; 32]), 0));
    (state.uncompared, state.is_new) = (Some(2..END), true);
    state.messages = (2..END).step_by(2).map(pending).collect();
    state
}

fn read(nonce: u32) -> Bytes {
    message(nonce, 0)
}

/// A message that a validator has signed, and that the relayer has not found.
fn reverted(nonce: u32) -> Bytes {
    message(nonce, 1)
}

/// A message that no validator has signed, but only another key.
fn forged(nonce: u32) -> Bytes {
    message(nonce, 2)
}

fn message(nonce: u32, body: u8) -> Bytes {
    Bytes([&[3][..], &nonce.to_be_bytes(), &[0; 72], &[body]].concat())
}

fn named(message: &Bytes) -> Numbered {
    let message = Message::parse(&message.0).unwrap();
    Numbered { nonce: message.nonce, id: message.id }
}

/// One signature is valid for every message, each time under another key. So each nonce has a validator of its own.
fn metadata() -> Bytes {
    let r: HexBytes<32> = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798".parse().unwrap();
    Bytes([&[0; 68][..], &r.0, &[1; 32], &[27]].concat())
}

fn signers(message: &Bytes) -> BTreeSet<HexBytes<20>> {
    Message::parse(&message.0).unwrap().signers(&metadata().0).unwrap()
}

fn has(messages: impl IntoIterator<Item = Bytes>) -> Member {
    Member { messages: messages.into_iter().map(|it| (named(&it), it)).collect(), ..Member::default() }
}

fn cut(messages: impl IntoIterator<Item = Bytes>) -> Member {
    Member { more: true, ..has(messages) }
}

/// The result when the relayer has stopped for the reverted messages with these nonces.
fn gone(nonces: impl IntoIterator<Item = u32>) -> (Comparison, Option<Mismatch>) {
    let all = Vec::from_iter(nonces.into_iter().map(|nonce| named(&reverted(nonce))));
    (Comparison::Behind(all[0]), Some(Mismatch::Reverted(all.iter().map(|it| it.id).collect())))
}

fn compared(
    state: &mut RelayerState,
    report_check: ReportCheck<'_>,
    members: &[Member],
) -> (Comparison, Option<Mismatch>) {
    let (round_reports, _) = heard(state, report_check, members);
    (round_reports.comparison(state), mismatch(state))
}

/// Runs one round in which these members respond. Also returns the indexes of the members that cause an alert.
fn heard(
    state: &mut RelayerState,
    report_check: ReportCheck<'_>,
    members: &[Member],
) -> (RoundReports, Vec<usize>) {
    let from = state.uncompared.as_ref().unwrap().start;
    let reports = from_each(members.iter().map(|member| {
        let messages = Vec::from_iter(member.messages.keys().copied());
        let before = messages.iter().copied().filter(|it| it.nonce < from).max();
        MemberReport::new(&TakenMessages::new(member.more, messages, before, String::new(), 0, 0), from)
    }));
    let mut members = members.to_vec();
    let (round_reports, unconfirmed) =
        report_check.check_reports(&reports, &mut members, state).now_or_never().unwrap();
    round_reports.store(report_check.dismissed, state);
    (round_reports, unconfirmed.iter().map(|it| it.place).collect())
}

impl Ask for Vec<Member> {
    async fn ask<Key: Ord + Copy, P: Serialize, T: DeserializeOwned>(
        &mut self,
        method: &rpc::Method<P, T>,
        calls: impl Fn(usize) -> Vec<(Key, P)>,
    ) -> Replies<Key, T> {
        let mut replies = Replies::<Key, T>(BTreeMap::new());
        for (place, member) in self.iter_mut().enumerate() {
            for (key, params) in calls(place) {
                let Some(reply) = member.respond(method.name, &json!(params)) else { continue };
                let value = reply.map(|result| from_value::<T>(result).unwrap());
                replies.0.entry(key).or_default().push(Reply { place, member_id: place, value });
            }
        }
        replies
    }
}

impl Member {
    fn respond(&mut self, method: &str, params: &Value) -> Option<Result<Value, Refusal>> {
        if let Some(left) = &mut self.calls_left {
            *left = left.checked_sub(1)?;
        }
        if method == rpc::VALIDATORS.name {
            let header: Bytes = from_value(params["message"].clone()).unwrap();
            let signers = Vec::from_iter(signers(&Bytes([&header.0[..], &[1]].concat())));
            let validators = if self.is_rotated { vec![HexBytes([9; 20])] } else { signers };
            return Some(Ok(json!(Validators::new(validators, 1, 0))));
        }
        let id: HexBytes<32> = from_value(params["messageId"].clone()).unwrap();
        if method == rpc::DELIVERED.name {
            let is_paid = self.sees_payments && id == named(&reverted(5)).id;
            return Some(Ok(json!(Delivered::new(is_paid, is_paid, false, None))));
        }
        if self.is_old {
            return Some(Err(Refusal::new(405, ErrorCode::MethodNotAllowed, "there is no such method")));
        }
        let (_, message) = self.messages.iter().find(|(claim, _)| claim.id == id)?;
        Some(Ok(json!(Delivery { message: message.clone(), metadata: metadata() })))
    }
}
