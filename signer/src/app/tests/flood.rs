//! Tests that a flood of one kind of request leaves room for the other kinds.

use futures::FutureExt;
use igra_api::routes::Priority;
use igra_events::{ProvenEvent, Submission};

use super::*;
use crate::runtime::handle::{OPEN_PAYMENTS, QUEUE, Request};

#[tokio::test]
async fn payments_and_a_halt_succeed_while_reads_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    let api = config.api.listen;
    let mut started = start::start(config).await.unwrap();
    let (signer, arrivals, handle) = (&mut started.signer, &mut started.arrivals, &started.handle);
    flood(|| handle.budgets());
    let turning = async {
        loop {
            let (deadline, mut turn) = (signer.deadline(), Turn::default());
            for arrival in arrivals.next(&mut signer.next_inputs, deadline).await {
                signer.handle(arrival, &mut turn);
            }
            flood(|| handle.budgets());
            signer.finish(turn).await.unwrap();
            tokio::task::yield_now().await;
        }
    };
    let asking = async {
        assert_eq!(ask(api, "GET /v1/group", "").await.unwrap().1["code"], "busy");
        assert_eq!(ask(api, "POST /v1/events", &payment("a").to_string()).await.unwrap().0, 202);
        let call =
            json!({"jsonrpc": "2.0", "id": 1, "method": "signing_event.submit", "params": payment("b")});
        let (_, answer) = ask(api, "POST /rpc", &call.to_string()).await.unwrap();
        assert_eq!(answer["result"]["id"], "b", "{answer}");
        let (status, answer) = ask(api, "POST /v1/halt", r#"{"reason": "a flood"}"#).await.unwrap();
        assert_eq!(status, 200, "{answer}");
    };

    tokio::select! {
        () = turning => {}
        () = asking => {}
    }

    started.shutdown().await;
}

#[tokio::test]
async fn the_main_loop_handles_a_halt_first_then_payments_and_still_some_reads() {
    let folder = tempfile::tempdir().unwrap();
    let mut started = start::start(config(folder.path())).await.unwrap();
    let handle = started.handle.clone();
    flood(|| handle.budgets());
    flood(|| handle.submit(proven(&started.signer)));
    let urgent = handle.with_priority(Priority::Halt);
    assert!(urgent.admin_command(Input::Halt { reason: "a flood".to_owned() }).now_or_never().is_none());

    let taken = started.arrivals.next(&mut VecDeque::new(), Instant::now()).await;

    let is_read = |arrival: &Arrival| matches!(arrival, Arrival::Request(Request::Read(_)));
    let requests = Vec::from_iter(taken.into_iter().filter(|arrival| matches!(arrival, Arrival::Request(_))));
    assert!(requests.is_sorted_by_key(is_read) && requests.last().is_some_and(is_read));
    assert!(!is_read(&requests[1]), "a payment follows the halt");
    started.signer.handle(requests.into_iter().next().unwrap(), &mut Turn::default());
    assert!(started.signer.coordinator.halted().is_some());
    started.shutdown().await;
}

#[tokio::test]
async fn payments_that_are_slowed_down_cannot_hold_every_connection() {
    let folder = tempfile::tempdir().unwrap();
    let started = start::start(config(folder.path())).await.unwrap();
    let handle = started.handle.clone();
    handle.throttle().show(usize::MAX, 0);
    let submit = || Box::pin(handle.submit(proven(&started.signer)));
    let mut open: Vec<_> = (0..OPEN_PAYMENTS).map(|_| submit()).collect();
    assert!(open.iter_mut().all(|payment| payment.now_or_never().is_none()));

    assert!(matches!(submit().now_or_never(), Some(Err(NoAnswer::Busy))));

    drop(open);
    started.shutdown().await;
}

/// Fills a queue. A request stays in it although its caller is gone.
fn flood<F: Future>(send: impl Fn() -> F) {
    for _ in 0..QUEUE {
        let _ = send().now_or_never();
    }
}

pub(super) fn proven(signer: &Signer) -> ProvenEvent {
    let submission = Submission::parse(payment("a").to_string().as_bytes()).unwrap();
    signer.performer.verifier.verify_submission(submission, utc_now()).unwrap()
}

fn payment(id: &str) -> Value {
    json!({"source": "desk", "id": id, "recipient": recipient(), "amountSompi": 500_000_000})
}
