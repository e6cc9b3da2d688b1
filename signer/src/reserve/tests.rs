//! Tests the reserve's status and metrics, from made-up UTXOs.

use igra_api::{Amount, ReserveStatus};
use igra_core::Demand;
use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_tx::{Coin, Outpoint, Script, TransactionId};

use super::{view::Reading, watcher::report, *};
use crate::metrics::{Metrics, ReserveGauges};

const NOW: UnixSeconds = UnixSeconds(1_800_000_000);
const DAA_SCORE: u64 = 10_000_000;
const HOUR: u64 = 3_600;
const MARKS: Marks = Marks { low: kas(100), target: kas(300), high: kas(600), least_surplus: Some(kas(300)) };

#[test]
fn the_shortfall_omits_payments_that_refills_cannot_cover_in_time() {
    let shared = funded(10_000, 0, NOW);
    let soon = Some(UnixSeconds(NOW.0 + HOUR + 99));
    // 500 KAS can come now, and 475 KAS in an hour. Each is spendable 100 seconds later.
    wait_for(&shared, vec![(kas(400), soon), (kas(800), soon), (kas(900), None), (kas(20_000), None)]);

    let status = status(&shared);

    assert_eq!((status.waiting_sompi.0, status.shortfall_sompi.0), (kas(1_330), kas(1_280)));
    assert_eq!(shared.view().unwrap().uncovered(NOW), 2);
}

#[test]
fn an_explanation_says_when_refills_cover_all_waiting_payments_and_asks_for_no_needless_deposit() {
    let [alone, among_three, among_many] = [1, 3, 40].map(|payments| {
        let shared = funded(10_000, 0, NOW);
        wait_for(&shared, vec![(kas(400), None); payments]);
        let view = shared.view().unwrap();
        view.explained("Deposit funds.", view.forecast(kas(350), None, NOW), NOW)
    });

    assert!(alone.contains("350 KAS now") && !alone.contains("Deposit"), "{alone}");
    let third_refill = crate::date::time(UnixSeconds(NOW.0 + 2 * HOUR));
    assert!(
        among_three.ends_with(&format!("1180 KAS, which refills can bring by {third_refill}.")),
        "{among_three}"
    );
    assert!(
        among_many.starts_with("Deposit") && among_many.contains("more than the reserve"),
        "{among_many}"
    );
}

#[test]
fn a_failed_read_keeps_the_balances_marks_them_and_holds_back_no_refill() {
    let shared = funded(10_000, 0, NOW);
    wait_for(&shared, vec![(kas(20_000), None)]);

    shared.change(|view| view.note_read(&descriptor(), Err("the node is down".to_owned())));

    let status = status(&shared);
    assert_eq!((status.funds.unwrap().balance_sompi.0, status.waiting_sompi.0), (kas(10_000), kas(20_030)));
    assert_eq!(finding(&status).unwrap().code(), "reserve_stale");
}

#[test]
fn a_read_that_hangs_is_noticed() {
    let stale = |age: u64| status(&funded(10_000, 0, UnixSeconds(NOW.0 - age))).stale;

    assert_eq!((stale(90), stale(91).is_some()), (None, true));
}

#[test]
fn dust_at_the_cold_address_is_no_lock_and_opens_no_recovery() {
    let (shared, cold) = (funded(0, 0, NOW), descriptor().cold_script().clone());
    let dust = utxo(&cold, Sompi(20_000_000), 5);
    read(&shared, vec![dust.clone()], NOW);
    assert_eq!((finding(&status(&shared)), status(&shared).funds.unwrap().recovery_at), (None, None));

    read(&shared, vec![dust, utxo(&cold, kas(7), DAA_SCORE - 30)], NOW);

    assert_eq!(
        finding(&status(&shared)),
        Some(igra_status::Finding::ReserveLocked { amount: Sompi(720_000_000) })
    );
    assert_eq!(status(&shared).funds.unwrap().recovery_at, Some(UnixSeconds(NOW.0 + 10)));
}

#[test]
fn a_warning_about_the_cold_address_costs_a_stranger_a_thousandth_of_the_reserve() {
    let warns = |cold_kas| finding(&status(&funded(10_000, cold_kas, NOW))).is_some();

    assert_eq!([9, 10].map(warns), [false, true]);
}

#[test]
fn new_marks_keep_the_balances_and_a_new_reserve_never_gets_them() {
    let shared = funded(10_000, 0, NOW);
    shared.follow(Some((descriptor(), Marks { low: kas(5), ..MARKS })));
    assert_eq!((status(&shared).low_sompi, status(&shared).stale), (Amount(kas(5)), None));

    shared.follow(Some((frozen(), MARKS)));
    read(&shared, Vec::new(), NOW);

    assert_eq!(status(&shared).funds, None);
}

#[test]
fn a_refill_was_needed_if_a_payment_has_used_it_that_the_utxos_do_not_show_yet() {
    let refill = MARKS.high.saturating_add(kas(100));
    for (paid_out, is_unneeded) in [(refill, false), (Sompi::ZERO, true)] {
        let (shared, mut demand) = (funded(10_000, 0, NOW), Demand::default());
        (demand.payable, demand.paid_out) = (MARKS.target.saturating_add(refill), paid_out);
        demand.read_at_daa = DAA_SCORE + 1;
        shared.note_wallet(GroupDemand { demand, deposit_depth: 1_000 }, false, NOW);
        shared.note_spend(ReserveSpend::Refill(refill), block(DAA_SCORE), NOW);
        shared.note_coins_read(DAA_SCORE + 1, DAA_SCORE + 1);

        report(&shared, &ReserveGauges::new(Metrics::new().registry()), UnixSeconds(NOW.0 + 10));

        let last = shared.view().unwrap().spends.last();
        assert_eq!(last.contains(&("unneeded_refill", Some(NOW))), is_unneeded, "{last:?}");
    }
}

#[test]
fn the_metrics_are_in_the_reference_and_go_with_the_reserve() {
    let (shared, metrics) = (funded(10_000, 7, NOW), Metrics::new());
    let gauges = ReserveGauges::new(metrics.registry());
    shared.note_spend(ReserveSpend::Lock, block(DAA_SCORE), NOW);

    report(&shared, &gauges, NOW);

    let text = metrics.text();
    for line in [
        "igra_reserve_balance_sompi 1000000000000\n",
        "igra_reserve_cold_balance_sompi 700000000\n",
        "igra_reserve_stale 0\n",
        "igra_reserve_last_spend_timestamp_seconds{kind=\"lock\"} 1800000000\n",
        "igra_reserve_last_spend_timestamp_seconds{kind=\"take\"} 0\n",
    ] {
        assert!(text.contains(line), "{line} is not in\n{text}");
    }
    let reference = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/reference/metrics.md");
    let reference = std::fs::read_to_string(reference).unwrap();
    for name in text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split(' ').next()) {
        assert!(reference.contains(&format!("`{name}`")), "{name}");
    }
    shared.follow(None);
    report(&shared, &gauges, NOW);
    assert!(!metrics.text().contains("igra_reserve"));
}

/// A reserve with one UTXO that is old enough for a refill, and one UTXO at the cold address.
pub(crate) fn funded(balance_kas: u64, cold_kas: u64, at: UnixSeconds) -> SharedReserve {
    let (shared, reserve) = (SharedReserve::default(), descriptor());
    let utxos =
        vec![utxo(reserve.script(), kas(balance_kas), 1), utxo(reserve.cold_script(), kas(cold_kas), 2)];
    shared.follow(Some((reserve, MARKS)));
    read(&shared, utxos, at);
    shared
}

/// A reserve that releases 5% an hour, and whose recovery opens after 13 seconds.
pub(crate) fn descriptor() -> Reserve {
    let mut parameters = frozen().parameters().clone();
    parameters.window_daa = 10 * HOUR;
    Reserve::new(parameters).unwrap()
}

fn frozen() -> Reserve {
    Reserve::parse(include_bytes!("../../../releases/formats/0.2/reserve-1.json")).unwrap()
}

fn read(shared: &SharedReserve, utxos: Vec<Coin>, at: UnixSeconds) {
    shared.change(|view| view.note_read(&descriptor(), Ok(Reading::of(&descriptor(), utxos, DAA_SCORE, at))));
}

/// The group can pay 50 KAS, and smaller payments ask for 30 KAS.
fn wait_for(shared: &SharedReserve, larger: Vec<(Sompi, Option<UnixSeconds>)>) {
    let mut demand = Demand::default();
    (demand.payable, demand.affordable, demand.larger) = (kas(50), kas(30), larger);
    shared.note_wallet(GroupDemand { demand, deposit_depth: 1_000 }, false, NOW);
}

fn status(shared: &SharedReserve) -> ReserveStatus {
    shared.view().unwrap().status(NOW)
}

fn utxo(script: &Script, amount: Sompi, daa_score: u64) -> Coin {
    let outpoint = Outpoint { transaction: TransactionId::from_bytes([1; 32]), index: daa_score as u32 };
    Coin { outpoint, amount, script: script.clone(), daa_score, coinbase: false }
}

const fn kas(kas: u64) -> Sompi {
    Sompi(kas * SOMPI_PER_KAS)
}

pub(super) fn block(daa_score: u64) -> ChainPosition {
    ChainPosition {
        block: BlockId::from_bytes([daa_score as u8; 32]),
        daa_score,
        blue_score: daa_score,
        made: NOW,
    }
}
