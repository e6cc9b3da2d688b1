//! Tests what the page shows of the reserve.

use super::*;
use crate::{
    date::utc_now,
    reserve::tests::{descriptor, funded},
};

#[tokio::test]
async fn a_payment_that_lacks_funds_says_when_its_refill_comes_or_that_it_never_can() {
    // A request expires after 168 hours.
    for (kas, age, expected) in [
        ("400", 60, "now, if the refill job is running."),
        ("900", 60, "at the earliest."),
        ("900", 167 * HOUR + 1_800, "which is too late for the request's deadline."),
        ("20000", 60, "The reserve can never refill the missing 19 9"),
    ] {
        let mut trio = Trio::new(age);
        trio.deposit(50);
        trio.ask("payroll", 2, kas, "");
        trio.pass(30);

        let waiting = section(&page_with(trio, 0).await, "waiting");

        assert!(waiting.contains(expected), "{waiting}");
    }
}

#[tokio::test]
async fn the_page_shows_the_reserve_its_refills_and_a_lock() {
    let mut trio = empty();
    trio.disk().ledger.note_reserves(&[descriptor()], &[]).unwrap();
    trio.deposit_via(200, StoredVia::ScriptHash(descriptor().script().bytes.as_slice().try_into().unwrap()));

    let page = page_with(trio, 700).await;

    let reserve = section(&page, "reserve");
    for expected in ["10 000 KAS", "can be refilled now", "The cold address holds 700 KAS"] {
        assert!(reserve.contains(expected), "{reserve}");
    }
    assert!(section(&page, "deposits").contains("from the reserve"));
    assert!(
        page.contains("Something needs attention")
            && page.contains(
                &igra_status::Finding::ReserveLocked { amount: igra_group::Sompi::from_kas("700").unwrap() }
                    .to_string()
            ),
        "{page}"
    );
}

async fn page_with(trio: Trio, cold_kas: u64) -> String {
    let ledger = trio.disk().ledger.clone();
    serve_all(trio, &ledger, funded(10_000, cold_kas, utc_now()), OPEN).await.page().await
}
