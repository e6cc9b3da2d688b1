//! Tests that rows read back as the records that were written.

use super::*;
use crate::values::{BlockId, Intervention, InterventionKind, Ruling, Says, UnixSeconds};
use crate::{
    messages::{Ended, FinalClaim},
    records::GapState,
    tests::kit::event,
};
use igra_group::{ConfigDigest, MemberIndex};
use igra_tx::{ProposalId, TransactionId};
use proptest::prelude::*;

fn stored(row: Row) -> (Family, Vec<u8>, Vec<u8>) {
    (row.family, row.key, row.value.expect("the row writes"))
}

#[test]
fn records_read_back_as_they_were_written() {
    let record = EventRecord { event: event(1), seen: UnixSeconds(5), deadline: None };
    let key = record.event.payment.event;
    let block = BlockId::from_bytes([4; 32]);
    let cursor = Cursor { block, daa_score: Some(5) };
    let rows = [Row::epoch(7), Row::event(&key, &record, true), Row::cursor(&cursor)];
    let records = Records::read(rows.map(stored)).unwrap();
    assert_eq!((records.epoch, records.cursor()), (7, Some(block)));
    assert_eq!(records.events, [(key, record)].into());
}

#[test]
fn the_frozen_rows_about_lost_cancels_and_vetoes_and_their_confirmation_keep_their_meaning() {
    let read = |line: &str| {
        let (key, value) = line.strip_prefix("meta ").unwrap().split_once(' ').unwrap();
        Records::read([(Family::Meta, hex::decode(key).unwrap(), hex::decode(value).unwrap())]).unwrap()
    };
    let frozen = include_str!("../../../../releases/formats/0.3/records-12-prohibitions-rows.txt");

    let records = Vec::from_iter(frozen.lines().map(read));

    let states = Vec::from_iter(records.iter().map(|it| it.prohibitions));
    assert_eq!(states, [Prohibitions::LostIfUsed, Prohibitions::Lost, Prohibitions::Kept]);
    let confirmation = Intervention {
        utc: UnixSeconds(1_000_000),
        kind: InterventionKind::RecordsConfirmed,
        about: "its cancels, vetoes, freezes and timelock".to_owned(),
        reason: "anna: nothing was forbidden".to_owned(),
    };
    assert_eq!(records[2].interventions, [confirmation]);
}

#[test]
fn the_frozen_row_of_unchecked_dates_keeps_its_meaning_and_its_bytes() {
    let frozen = include_str!("../../../../releases/formats/0.4/records-12-unchecked-dates-row.txt");
    let (key, value) = frozen.trim_end().strip_prefix("meta ").unwrap().split_once(' ').unwrap();
    let (key, value) = (hex::decode(key).unwrap(), hex::decode(value).unwrap());
    let dates = (UnixSeconds(1_000_000), UnixSeconds(1_000_060));

    let records = Records::read([(Family::Meta, key.clone(), value.clone())]).unwrap();

    assert_eq!(records.unchecked_dates, Some(dates));
    let in_this_version = [&[VERSION][..], &value[1..]].concat();
    assert_eq!(stored(Row::unchecked_dates(dates)), (Family::Meta, key, in_this_version));
}

#[test]
fn the_frozen_row_of_the_settled_score_keeps_its_meaning() {
    let frozen = include_str!("../../../../releases/formats/0.4/records-12-settled-row.txt");
    let (key, value) = frozen.trim_end().strip_prefix("meta ").unwrap().split_once(' ').unwrap();

    let records = Records::read([(Family::Meta, hex::decode(key).unwrap(), hex::decode(value).unwrap())]);

    assert_eq!(records.unwrap().settled_below, 1_000_000);
}

#[test]
fn the_frozen_rows_of_stops_marks_and_copies_keep_their_meaning() {
    use crate::{
        Stop, StopKind,
        records::readiness::{HaltStops, MarkRecord},
    };
    let (first, later, hash) =
        (UnixSeconds(1_000_000), UnixSeconds(1_000_060), Some(igra_group::Digest([7; 32])));
    let hold = format!("console: {}", StopKind::AwaitedPolicy.hold_reason(hash));
    let halt = HaltStops(vec![Stop::of_halt("anna: stolen", first), Stop::of_halt(&hold, later)]);
    let veto = Stop { hash, ..Stop::of_command(StopKind::Veto, "cy: forged", later) };
    let of_request = vec![Stop::of_command(StopKind::Cancel, "mistake", first), veto];
    let rows = [
        Row::halt_stops(&halt),
        Row::mark(&MarkRecord { number: 5, is_final: true, released: 5, last_seen: Some(9) }),
        Row::copy(),
        Row::stops_read(2_000),
        Row::request_stops(&igra_tx::EventKey::from_bytes([0xee; 32]), &of_request),
    ]
    .map(stored);
    let line = |(family, key, value): &(Family, Vec<u8>, Vec<u8>)| {
        format!("{} {} 0c{}\n", family.name(), hex::encode(key), hex::encode(&value[1..]))
    };

    let frozen = include_str!("../../../../releases/formats/0.5/records-12-stop-rows.txt");

    assert_eq!(String::from_iter(rows.iter().map(line)), frozen);
    let read = Records::read(rows).unwrap();
    assert_eq!((read.halt_stops, read.mark.number, read.is_copy, read.stops_read), (halt, 5, true, 2_000));
}

#[test]
fn the_frozen_row_of_a_members_own_database_keeps_its_meaning() {
    let frozen = include_str!("../../../../releases/formats/0.5/records-12-own-database-row.txt");
    let (key, value) = frozen.trim_end().strip_prefix("meta ").unwrap().split_once(' ').unwrap();

    let records = Records::read([(Family::Meta, hex::decode(key).unwrap(), hex::decode(value).unwrap())]);

    assert_eq!(records.unwrap().own_database, Some(igra_group::Digest([7; 32])));
}

#[test]
fn a_record_of_a_newer_version_is_refused_and_says_which() {
    let (family, key, mut value) = stored(Row::epoch(7));
    value[0] = VERSION + 1;
    let error = Records::read([(family, key, value)]).unwrap_err();
    assert_eq!(
        error,
        RecordError::Newer { family: Family::Meta, key: hex::encode(EPOCH), version: VERSION + 1 }
    );
}

#[test]
fn a_record_without_a_version_is_damaged() {
    let (family, key, mut value) = stored(Row::epoch(7));
    value[0] = 0;
    let damaged = RecordError::Damaged { family, key: hex::encode(&key) };
    assert_eq!(Records::read([(family, key, value)]).err(), Some(damaged));
}

#[test]
fn a_record_under_the_key_of_another_is_damaged() {
    let record = EventRecord { event: event(1), seen: UnixSeconds(5), deadline: None };
    let (mine, other) = (record.event.payment.event, event(2).payment.event);
    let row = |key| stored(Row::event(&key, &record, true));
    assert!(Records::read([row(mine)]).is_ok());
    let damaged = RecordError::Damaged { family: Family::Event, key: other.to_string() };
    assert_eq!(Records::read([row(other)]).err(), Some(damaged));
}

#[test]
fn a_statement_under_the_key_of_another_event_is_damaged() {
    let (mine, other) = (event(1).payment.event, event(2).payment.event);
    let ended = Some(Ended { kind: None, daa_score: 5, spends: Vec::new() });
    let claim = FinalClaim { event: mine, transaction: TransactionId::from_bytes([1; 32]), ended };
    let statement = Statement { claim, envelope: Vec::new() };
    let row = |key| stored(Row::statement(&key, MemberIndex(0), &statement));
    assert!(Records::read([row(mine)]).is_ok());
    let damaged = RecordError::Damaged { family: Family::Chain, key: other.to_string() };
    assert_eq!(Records::read([row(other)]).err(), Some(damaged));
}

#[test]
fn a_freeze_under_the_key_of_another_is_damaged() {
    let freeze = |time| {
        let says = Says::Stop { time: UnixSeconds(time), reason: "a leak".to_owned(), event: None };
        Row::ruling(&Ruling { public_key: "anna".to_owned(), says, signature: [0; 64] })
    };
    for (mine, other) in [(freeze(0), freeze(1)), (freeze(1), freeze(0))] {
        assert_eq!(Records::read([stored(mine.clone())]).unwrap().rows(), std::slice::from_ref(&mine));
        let damaged = RecordError::Damaged { family: other.family, key: hex::encode(&other.key) };
        assert_eq!(Records::read([stored(Row { key: other.key, ..mine })]).err(), Some(damaged));
    }
}

#[test]
fn a_chain_row_of_an_unknown_kind_is_skipped() {
    let row = (Family::Chain, [&b"x"[..], &[1; 32]].concat(), vec![VERSION, 9]);
    assert_eq!(Records::read([row]).unwrap().rows(), []);
}

#[test]
fn a_gap_that_version_5_closed_reads_as_closed_by_an_admin_command() {
    let gaps = borsh::to_vec(&vec![(10u64, 20u64, true), (30, 40, false)]).unwrap();
    let records = Records::read([(Family::Chain, GAP.to_vec(), [vec![5], gaps].concat())]).unwrap();
    assert_eq!(
        records.gaps.0.iter().map(|gap| gap.state).collect::<Vec<_>>(),
        [GapState::ClosedByAdmin, GapState::Open]
    );
}

#[test]
fn signing_records_need_a_sync_and_facts_that_the_chain_can_show_again_do_not() {
    let approval = ApprovalRecord {
        proposal: ProposalId::from_bytes([1; 32]),
        events: Vec::new(),
        config: ConfigDigest::from_bytes([2; 32]),
        promise: 1,
        view: 0,
        utc: UnixSeconds(0),
    };
    assert!(Row::approval(&approval).promise);
    let cursor = Cursor { block: BlockId::from_bytes([4; 32]), daa_score: None };
    assert!(!Row::cursor(&cursor).promise);
}

#[test]
fn each_family_has_a_name_of_its_own() {
    let names: std::collections::BTreeSet<_> = Family::ALL.iter().map(|family| family.name()).collect();
    assert_eq!(names.len(), Family::ALL.len());
}

proptest! {
    #[test]
    fn invariant_16_any_rows_read_or_are_refused_without_panic(family in 0usize..Family::ALL.len(), key: Vec<u8>, value: Vec<u8>) {
        let _: Result<Records, RecordError> = Records::read([(Family::ALL[family], key, value)]);
    }
}
