//! Tests that a fee rate above the policy's limit is reported with both numbers.

use igra_core::{SessionState, SessionView};
use igra_tx::FeeRate;

use super::{capacity::synced_node, flood::proven, *};
use crate::log::tests::all_lines;

const BOTH: &str = "is 4321 sompi per gram and the policy's `fee.maxSompiPerGram` is 1000";

#[tokio::test]
async fn health_and_log_warn_while_the_fee_rate_is_above_the_limit() {
    let (folder, log) = (tempfile::tempdir().unwrap(), all_lines());
    let config = config(folder.path());
    let admin = config.admin.listen;
    let mut started = start::start(config).await.unwrap();
    let check = async || {
        let (_, body) = ask(admin, "GET /health", "").await.unwrap();
        body["checks"].as_array().unwrap().iter().find(|check| check["name"] == "fee-rate").cloned()
    };

    show_rate(&mut started.signer, 7_654);
    show_rate(&mut started.signer, 7_654);

    let high = check().await.unwrap();
    assert_eq!(high["status"], "warn");
    assert_eq!(high["details"]["finding"]["code"], "fee_rate_high");
    assert_eq!(
        [&high["details"]["networkSompiPerGram"], &high["details"]["maxSompiPerGram"]],
        [7_654, 1_000]
    );
    assert_eq!(log.text().matches("\"network_sompi_per_gram\":7654").count(), 1);

    show_rate(&mut started.signer, 1_000);
    assert_eq!(check().await, None);
    started.shutdown().await;
}

#[tokio::test]
async fn a_payment_that_no_block_has_accepted_is_explained_with_both_rates() {
    let folder = tempfile::tempdir().unwrap();
    let mut started = start::start(config(folder.path())).await.unwrap();
    let signer = &mut started.signer;
    let event = proven(signer);
    let key = event.payment.event;
    assert_eq!(signer.input(Input::Event(event.into()), &mut Turn::default()), None);

    show_rate(signer, 4_321);

    for (state, expected) in [
        (SessionState::Verified, true),
        (SessionState::Assembled, true),
        (SessionState::Submitted, true),
        (SessionState::Accepted, false),
    ] {
        let (blocked, shortage) = (Some("the fee would be too high".to_owned()), None);
        let session = SessionView { state, blocked, shortage, ..signer.coordinator.session(&key).unwrap() };
        let text = signer.coordinator.explanation(&session, utc_now()).text;
        assert_eq!(text.contains(BOTH), expected, "{text}");
    }
    started.shutdown().await;
}

fn show_rate(signer: &mut Signer, sompi_per_gram: u64) {
    for mut input in synced_node() {
        if let Input::Wallet(wallet) = &mut input {
            wallet.fee_rate = FeeRate::new(sompi_per_gram);
        }
        let _ = signer.input(input, &mut Turn::default());
    }
    signer.show_health(&signer.coordinator.view());
}
