//! Tests a relayer with a dishonest member: a proxy that changes the responses of a real signer.

use std::{
    collections::BTreeMap,
    fs,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use axum::{
    Json, Router,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
    routing::post,
};
use igra_config::{HexBytes, PolicyFile, TimingConfig};
use igra_devnet::{Fleet, FleetOptions, http_client, signer_binary};
use igra_events::{
    Bytes,
    hyperlane::{Message, Route},
};
use serde_json::{Value, json};
use tokio::{net::TcpListener, task::JoinSet, time::sleep};

use super::{
    DEPTH, LEAST, Relay, await_coins,
    origin::{Origin, RECIPIENT},
    start, start_in,
};
use crate::world::{Plan, World};

const EXAMPLE: &str = include_str!("../../../../../docs/examples/igra-exit.json");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lie {
    /// It lists ever new messages without an end, and says that it alone is enough to ask.
    Invents,
    /// It lists a message of the route, and proves it with the signatures of another one.
    Forges,
    /// It lists such a message, and says that it has no method for proofs.
    PosesAsOld,
    /// It passes no delivery on, and calls each message paid.
    Paid,
    /// It calls each message too old and cancelled, and the group larger than it is.
    Refuses,
    /// It fails with a long text that is new each time.
    Rants,
    /// It responds just in time.
    Dawdles,
    /// It answers to a new name each time, as the members behind a load balancer do.
    Poses,
}

struct Liar {
    signer: String,
    client: reqwest::Client,
    lie: Mutex<Lie>,
    /// The last message that it has forged.
    forged: Mutex<Bytes>,
    /// How many different things it has made up.
    told: AtomicU64,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_dishonest_member_neither_stops_a_relayer_nor_makes_it_drop_a_message() {
    let (world, mut origin) = start().await;
    let (liar, urls, _server) = Liar::start(&world).await;
    let relay = Relay::start(&world, &origin, "only", 0, &urls);

    let mut paid = Vec::new();
    for lie in [Lie::Invents, Lie::Forges, Lie::Paid] {
        liar.fails_with(lie, &relay, (&world, &mut origin), &mut paid).await;
    }

    relay.await_log(&world, "has no valid proof").await;
    relay.await_metric(&world, r#"igra_relay_trouble{kind="unconfirmed"} 1"#).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn a_bridge_pays_each_message_once_despite_repeated_leaves_a_dishonest_member_and_one_that_is_down() {
    let (mut world, mut origin) = start_in(three_of_four().await, 0).await;
    let (liar, urls, _server) = Liar::start(&world).await;
    let (mut relay, mut paid) = (Relay::start(&world, &origin, "only", 0, &urls), Vec::new());

    for is_one_down in [false, true] {
        if is_one_down {
            world.fleet.signers[3].kill().await.unwrap();
        }
        for lie in
            [Lie::Invents, Lie::Forges, Lie::PosesAsOld, Lie::Paid, Lie::Refuses, Lie::Rants, Lie::Dawdles]
        {
            liar.fails_with(lie, &relay, (&world, &mut origin), &mut paid).await;
        }
    }
    // A relayer looks behind its URLs when it starts.
    relay.process.kill().await.unwrap();
    *liar.lie.lock().unwrap() = Lie::Poses;
    let relay = Relay::start(&world, &origin, "only", 0, &urls);
    liar.fails_with(Lie::Poses, &relay, (&world, &mut origin), &mut paid).await;

    relay.await_log(&world, "leads to several members").await;
    world.stop().await;
}

async fn three_of_four() -> World {
    let mut world = World::prepare(World::node().await, Plan::default()).await;
    let options = FleetOptions {
        threshold: 3,
        members: 4,
        quorum: None,
        kaspa_node: world.node.rpc_url(),
        own_nodes: BTreeMap::new(),
        allow: vec![world.recipient().to_owned()],
        policy: PolicyFile::default(),
        folder: None,
        signer_bin: signer_binary(None).unwrap(),
        environment: Vec::new(),
        timing: TimingConfig::default(),
        usual_limits: false,
        log_level: "info".to_owned(),
        predecessor: None,
    };
    world.fleet = Fleet::prepare(options).await.unwrap();
    world
}

impl Liar {
    /// Takes the place of the first member. Returns also the relayer's `--url` flags.
    async fn start(world: &World) -> (Arc<Self>, String, JoinSet<()>) {
        let signer = world.fleet.signers[0].api.url();
        let liar = Arc::new(Self {
            signer,
            client: http_client(),
            lie: Lie::Invents.into(),
            forged: Bytes(Vec::new()).into(),
            told: 0.into(),
        });
        let routes = Router::new().route("/rpc", post(call)).fallback(identity).with_state(liar.clone());
        let (listener, mut server) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), JoinSet::new());
        let honest = world.fleet.signers[1..].iter().map(|signer| format!(" --url {}", signer.api.url()));
        let urls = format!("--url http://{}{}", listener.local_addr().unwrap(), String::from_iter(honest));
        server.spawn(async { axum::serve(listener, routes).await.unwrap() });
        (liar, urls, server)
    }

    /// Sends one more message, whose leaf a stranger repeats, and checks that it is paid once in spite of the lie.
    async fn fails_with(
        &self,
        lie: Lie,
        relay: &Relay,
        (world, origin): (&World, &mut Origin),
        paid: &mut Vec<u64>,
    ) {
        *self.lie.lock().unwrap() = lie;
        let (amount, told) = (LEAST + paid.len() as u64, self.told.load(Relaxed));
        origin.exit(world.recipient(), amount, false).await;
        origin.mine(DEPTH).await;
        origin.repeat().await;
        paid.push(amount);

        relay.await_list(world, |messages| messages.is_empty(), paid.len()).await;

        assert_eq!(await_coins(world, |_| true).await, *paid, "{lie:?}");
        assert!(lie == Lie::Poses || self.told.load(Relaxed) > told, "{lie:?} has not reached the relayer");
        for (file, most_bytes) in [("only.json", 4_000), ("only.log", 500_000)] {
            let text = fs::read_to_string(world.fleet.folder().join(file)).unwrap();
            assert!(text.len() < most_bytes && !text.contains("\nforged"), "{lie:?}: {text:.4000}");
        }
    }

    /// Its response to one call, unless that is the true one.
    fn respond(&self, lie: Lie, call: &Value) -> Option<Value> {
        let number = || self.told.fetch_add(1, Relaxed);
        let invented = |nonce: u64| json!({"nonce": nonce, "id": format!("0x{:064x}", number())});
        let result = |result: Value| json!({"id": call["id"], "result": result});
        let refusal = |status: u16, code: &str, message: String| json!({"id": call["id"], "error": {"data": {"status": status, "code": code, "message": message}}});
        let list = |messages: Vec<Value>, needed: u8, liars: u8| {
            result(json!({
                "more": true, "messages": messages, "before": invented(0), "member": "beta",
                "membersNeeded": needed, "liarsTolerated": liars,
            }))
        };
        Some(match (lie, call["method"].as_str()?.strip_prefix("hyperlane.")?) {
            (Lie::Invents, "taken") => list((0..200).map(invented).collect(), 1, 0),
            (Lie::Invents, "proof") => refusal(404, "unknown_event", String::new()),
            (Lie::Forges | Lie::PosesAsOld, "taken") => result(json!({
                "more": false, "messages": [self.forge(&call["params"])], "member": "alpha", "membersNeeded": 2,
                "liarsTolerated": 0,
            })),
            (Lie::Forges, "proof") => {
                number();
                let example: Value = EXAMPLE.parse().unwrap();
                let message = self.forged.lock().unwrap().clone();
                result(json!({"message": message, "metadata": example["hyperlane"]["metadata"]}))
            }
            (Lie::PosesAsOld, "proof") => refusal(405, "method_not_allowed", number().to_string()),
            (Lie::Paid, "delivered") => {
                number();
                result(json!({"delivered": true, "final": true}))
            }
            (Lie::Paid, "mailbox_process") => refusal(409, "payment_unknown", number().to_string()),
            (Lie::Refuses, "taken") => list(Vec::new(), 15, 14),
            (Lie::Refuses, "delivered") => {
                result(json!({"delivered": false, "final": false, "cancelled": true}))
            }
            (Lie::Refuses, "validators_and_threshold") => {
                result(json!({"validators": [], "threshold": 9, "firstNonce": u32::MAX}))
            }
            (Lie::Rants, _) => refusal(422, "cancelled", format!("{}\nforged", number()).repeat(50_000)),
            _ => return None,
        })
    }

    /// Makes up a message with the first nonce that the relayer asks for, and returns its entry in a list.
    fn forge(&self, params: &Value) -> Value {
        let Route { origin, sender, destination } = serde_json::from_value(params["route"].clone()).unwrap();
        let nonce: u32 = serde_json::from_value(params["fromNonce"].clone()).unwrap();
        let recipient: HexBytes<32> = RECIPIENT.parse().unwrap();
        let [at, from, to] = [nonce, origin, destination].map(u32::to_be_bytes);
        let message = [&[3][..], &at, &from, &sender.0, &to, &recipient.0].concat();
        let id = Message::parse(&message).unwrap().id;
        *self.forged.lock().unwrap() = Bytes(message);
        json!({"nonce": nonce, "id": id})
    }
}

async fn call(State(liar): State<Arc<Liar>>, Json(calls): Json<Vec<Value>>) -> Json<Vec<Value>> {
    let (lie, mut replies) = (*liar.lie.lock().unwrap(), Vec::new());
    if lie == Lie::Dawdles {
        liar.told.fetch_add(1, Relaxed);
        sleep(Duration::from_secs(3)).await;
    }
    for call in calls {
        replies.push(match liar.respond(lie, &call) {
            Some(reply) => reply,
            None => {
                let request = liar.client.post(format!("{}/rpc", liar.signer)).json(&call);
                request.send().await.unwrap().json().await.unwrap()
            }
        });
    }
    Json(replies)
}

async fn identity(State(liar): State<Arc<Liar>>) -> Response {
    if *liar.lie.lock().unwrap() != Lie::Poses {
        return StatusCode::NOT_FOUND.into_response();
    }
    let member = format!("member-{}", liar.told.fetch_add(1, Relaxed));
    let refusal = json!({"code": "misdirected", "message": "", "details": {"member": member}});
    (StatusCode::MISDIRECTED_REQUEST, Json(refusal)).into_response()
}
