//! Tests a signer whose disk or memory is nearly full.

use igra_core::{BlockId, ChainUpdate, Effect, Evidence, SourceName, Trouble, WalletUpdate};
use igra_group::MemberIndex;

use super::*;
use crate::disk::Room;

const ROOMY: Room = Room { free: 5 << 30, size: 10 << 30 };
const SHORT: Room = Room { free: 1 << 29, size: 10 << 30 };

#[tokio::test]
async fn a_signer_whose_disk_is_nearly_full_accepts_no_new_requests_and_says_so() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    let (api, admin) = (config.api.listen, config.admin.listen);
    let mut started = started(config).await;
    let disk = started.signer.disk.clone();
    let submit = async |id: &str, amount: u64| {
        let body = json!({"source": "desk", "id": id, "recipient": recipient(), "amountSompi": amount});
        let (status, body) = ask(api, "POST /v1/events", &body.to_string()).await.unwrap();
        (status, body["code"].as_str().unwrap_or_default().to_owned())
    };
    let (stop, stopped) = oneshot::channel::<()>();
    let full = (503, "disk_nearly_full".to_owned());
    let asking = async {
        disk.set(ROOMY);
        assert_eq!(submit("known", 500_000_000).await.0, 202);

        disk.set(SHORT);

        assert_eq!(submit("new", 500_000_000).await, full);
        assert_eq!(submit("too-large", 5_000_000_000).await, full, "a refusal would be written down");
        assert_eq!(submit("known", 500_000_000).await.0, 200);
        let (_, health) = ask(admin, "GET /health/ready", "").await.unwrap();
        let storage = &health["failing"][0];
        assert_eq!((&storage["name"], &storage["details"]["error"]), (&json!("storage"), &json!(full.1)));
        assert_eq!(storage["details"]["finding"]["code"], "disk_nearly_full");

        disk.set(ROOMY);
        assert_eq!(submit("new", 500_000_000).await.0, 202);
        stop.send(()).unwrap();
    };

    let looping = started.signer.turn_until(async { drop(stopped.await) }, &mut started.arrivals);
    let (ended, ()) = tokio::join!(looping, asking);

    ended.unwrap();
    started.shutdown().await;
}

#[tokio::test]
async fn a_signer_shows_how_much_of_its_memory_for_requests_is_used() {
    let folder = tempfile::tempdir().unwrap();
    let config = config(folder.path());
    let api = config.api.listen;
    let mut started = started(config).await;
    started.signer.disk.set(ROOMY);
    started.signer.event_memory_limit = 1 << 20;
    let (stop, stopped) = oneshot::channel::<()>();
    let asking = async {
        let body =
            json!({"source": "desk", "id": "one", "recipient": recipient(), "amountSompi": 500_000_000});
        assert_eq!(ask(api, "POST /v1/events", &body.to_string()).await.unwrap().0, 202);
        let (_, capacity) = ask(api, "GET /v1/capacity", "").await.unwrap();
        stop.send(()).unwrap();
        capacity
    };

    let looping = started.signer.turn_until(async { drop(stopped.await) }, &mut started.arrivals);
    let (ended, capacity) = tokio::join!(looping, asking);

    ended.unwrap();
    let used = started.signer.coordinator.memory_of_events();
    assert!(used > 0);
    assert_eq!(capacity, json!({"utxos": null, "requestMemoryBytes": {"used": used, "limit": 1_048_576}}));
    started.shutdown().await;
}

#[tokio::test]
async fn a_signer_whose_disk_is_nearly_full_does_not_verify_new_requests_from_peers() {
    let folder = tempfile::tempdir().unwrap();
    let started = started(config(folder.path())).await;
    let (performer, disk) = (&started.signer.performer, &started.signer.disk);
    let answers = |from: u8| {
        let evidence = Evidence { source: SourceName("desk".to_owned()), bytes: vec![1] };
        let mut next_inputs = VecDeque::new();
        performer.perform(vec![Effect::Verify { from: MemberIndex(from), evidence }], &mut next_inputs);
        next_inputs.len()
    };
    // The signer is member 0. It still verifies its own requests again.
    for (room, expected) in [(ROOMY, [1, 1]), (SHORT, [1, 0])] {
        disk.set(room);
        assert_eq!([0, 1].map(answers), expected);
    }
    started.shutdown().await;
}

#[tokio::test]
async fn a_signer_whose_disk_is_nearly_full_is_not_counted_as_able_to_sign() {
    let folder = tempfile::tempdir().unwrap();
    let mut started = started(config(folder.path())).await;
    let disk = started.signer.disk.clone();
    let handle = started.handle.with_priority(igra_api::routes::Priority::AdminCommand);
    let (stop, stopped) = oneshot::channel::<()>();
    let asking = async {
        for (room, trouble) in [(ROOMY, None), (SHORT, Some(Trouble::DiskNearlyFull)), (ROOMY, None)] {
            disk.set(room);
            // The chain watcher may report in between that there is no Kaspa node.
            let seen = loop {
                for input in synced_node() {
                    handle.admin_command(input).await.unwrap().unwrap();
                }
                let group = handle.group().await.unwrap();
                if group.node_synced {
                    break group.members[0].trouble;
                }
            };
            assert_eq!(seen, trouble);
        }
        stop.send(()).unwrap();
    };

    let looping = started.signer.turn_until(async { drop(stopped.await) }, &mut started.arrivals);
    let (ended, ()) = tokio::join!(looping, asking);

    ended.unwrap();
    started.shutdown().await;
}

/// The first inputs from a Kaspa node that shows an empty wallet.
pub(super) fn synced_node() -> [Input; 2] {
    let chain = ChainUpdate {
        removed: Vec::new(),
        added: Vec::new(),
        cursor: BlockId::from_bytes([1; 32]),
        cursor_daa: 1,
        virtual_daa: 1,
        restarted: false,
        gapless: true,
        since_birthday: true,
    };
    let (coins, predecessor, fee_rate) = (Vec::new(), Vec::new(), igra_tx::FeeRate::new(100));
    [
        Input::Chain(chain),
        Input::Wallet(WalletUpdate { virtual_daa: 1, coins, predecessor, fee_rate, synced: true }),
    ]
}

/// A signer that has measured its disk, and does not measure it again.
async fn started(config: Config) -> start::Started {
    let mut started = start::start(config).await.unwrap();
    while started.signer.disk.room() == Room::default() {
        tokio::task::yield_now().await;
    }
    started.tasks.abort().await;
    started
}

#[tokio::test]
async fn the_core_is_notified_once_when_memory_becomes_short_and_once_when_that_ends() {
    let folder = tempfile::tempdir().unwrap();
    let mut started = started(config(folder.path())).await;
    started.signer.next_inputs.clear();

    for room in [0, 0, 1 << 20, 1 << 20] {
        started.signer.event_memory_limit = room;
        started.signer.finish(crate::runtime::Turn::default()).await.unwrap();
    }

    assert_eq!(started.signer.next_inputs, [true, false].map(Input::MemoryShort));
    started.shutdown().await;
}
