//! The origin of a bridge: Hyperlane's contracts on anvil, three validators, and a provider with limits in front of it.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Stdio,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed},
    },
};

use axum::{
    Json, Router,
    extract::{self, State},
    http::StatusCode,
    response::{IntoResponse, Response},
    routing::{get, post},
};
use igra_config::HexBytes;
use igra_devnet::http_client;
use igra_ports::free_port;
use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines},
    net::TcpListener,
    process::{Child, ChildStdout, Command},
    task::JoinSet,
    time::timeout,
};

use crate::world::{PATIENCE, World, scripts};

pub const DOMAIN: u32 = 38_833;
pub const RECIPIENT: &str = "0x0000000000000000000000003333333333333333333333333333333333333333";
/// The provider refuses more blocks in one call.
const MAX_BLOCKS: u64 = 12;
/// The selector of the Mailbox's `latestDispatchedId()`.
const LATEST_DISPATCHED_ID: &str = "0x134fbb4f";

pub struct Origin {
    /// The addresses of the Mailbox, the hook, the sender and the validators.
    pub addresses: Value,
    /// The provider's URL. Under it are also the files of the validators: by HTTP, and as the S3 bucket `files`.
    pub url: String,
    pub provider: Arc<Provider>,
    script: Child,
    answers: Lines<BufReader<ChildStdout>>,
    _anvil: Child,
    _server: JoinSet<()>,
}

pub struct Provider {
    pub anvil: String,
    folder: PathBuf,
    calls: AtomicU64,
    /// The next answer that has logs loses so many of its last ones, as from a node that is behind.
    pub loses_logs: AtomicUsize,
    /// The server with the validators' files fails.
    pub has_no_files: AtomicBool,
    /// It does not know the Mailbox's latest message at an earlier block.
    pub has_no_archive: AtomicBool,
    /// The node that runs contracts lacks the newest block.
    pub lags: AtomicBool,
    /// It has the state of only 16 blocks, and lists logs from the last to the first.
    pub is_minimal: AtomicBool,
}

impl Origin {
    pub async fn start(world: &World) -> Self {
        Self::with_token(world, Value::Null).await
    }

    /// The sender is a HypERC20 with these `decimals`, `scale` and `supply`.
    pub async fn with_token(world: &World, token: Value) -> Self {
        let (folder, port) = (world.fleet.folder(), free_port().unwrap().port());
        let mut anvil = Command::new(foundry("anvil"));
        anvil.args(["--silent", "--port", &port.to_string()]).env("HOME", folder).kill_on_drop(true);
        let (anvil, direct) = (anvil.spawn().unwrap(), format!("http://127.0.0.1:{port}"));
        world
            .eventually(async || http_client().get(&direct).send().await.map_err(|error| error.to_string()))
            .await;

        fs::write(folder.join("origin.mjs"), include_str!("../../../../scripts/origin.mjs")).unwrap();
        let settings = json!({"url": direct, "domain": DOMAIN, "destination": 7, "recipient": RECIPIENT, "folders": ["v1", "v2", "v3"], "token": token});
        world.shell("mkdir v1 v2 v3").await;
        let mut script = world.command(&format!("exec node origin.mjs '{settings}'"));
        let mut script = script.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut answers = BufReader::new(script.stdout.take().unwrap()).lines();
        let addresses =
            answers.next_line().await.unwrap().expect("the contracts are deployed").parse().unwrap();

        let provider = Arc::new(Provider {
            anvil: direct,
            folder: folder.to_owned(),
            calls: 0.into(),
            loses_logs: 0.into(),
            has_no_files: false.into(),
            has_no_archive: false.into(),
            lags: false.into(),
            is_minimal: false.into(),
        });
        let routes =
            Router::new().route("/secret-key", post(call)).route("/files/{validator}/{name}", get(file));
        let (listener, mut server) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), JoinSet::new());
        let (url, routes) =
            (format!("http://{}", listener.local_addr().unwrap()), routes.with_state(provider.clone()));
        server.spawn(async { axum::serve(listener, routes).await.unwrap() });
        Self { addresses, url, provider, script, answers, _anvil: anvil, _server: server }
    }

    /// Sends an exit, which the validators sign at once. Returns its id.
    pub async fn exit(&mut self, address: &str, sompi: u64, is_foreign: bool) -> String {
        let text: String = address.bytes().map(|byte| format!("{byte:02x}")).collect();
        let body = format!("0x11{:08x}{sompi:016x}{:040x}{:02x}{text}", 0, 0, address.len());
        self.ask(json!({"body": body, "isForeign": is_foreign})).await.as_str().unwrap().to_owned()
    }

    /// Burns tokens for the recipient with these 32 bytes. Returns the message's id.
    pub async fn transfer(&mut self, to: HexBytes<32>, units: u128) -> String {
        self.ask(json!({"to": to, "units": units.to_string()})).await.as_str().unwrap().to_owned()
    }

    /// The validators sign the message of the latest transaction, which another program has sent.
    pub async fn sign_latest(&mut self) {
        let block = self.call("eth_getBlockByNumber", json!(["latest", false])).await;
        self.ask(json!({"hash": block["transactions"][0]})).await;
    }

    /// A stranger adds the Mailbox's latest message to the tree again, in a block of its own.
    pub async fn repeat(&mut self) {
        self.ask(json!({"repeat": true})).await;
    }

    pub async fn next_block(&mut self) -> u64 {
        let head = self.call("eth_blockNumber", json!([])).await;
        u64::from_str_radix(&head.as_str().unwrap()[2..], 16).unwrap() + 1
    }

    pub async fn call(&mut self, method: &str, params: Value) -> Value {
        self.ask(json!({"method": method, "params": params})).await
    }

    pub async fn mine(&mut self, blocks: u64) {
        self.call("anvil_mine", json!([format!("{blocks:#x}")])).await;
    }

    async fn ask(&mut self, command: Value) -> Value {
        self.script.stdin.as_mut().unwrap().write_all(format!("{command}\n").as_bytes()).await.unwrap();
        let answer = timeout(PATIENCE, self.answers.next_line()).await.expect("the script answers");
        answer.unwrap().expect("the script runs").parse().unwrap()
    }
}

impl Provider {
    async fn pass_on(&self, call: &Value) -> Value {
        http_client().post(&self.anvil).json(call).send().await.unwrap().json().await.unwrap()
    }
}

/// One of Foundry's programs.
pub fn foundry(name: &str) -> PathBuf {
    let packages = fs::read_dir(scripts().join("node_modules/@foundry-rs")).expect("run cargo xtask setup");
    packages
        .map(|package| package.unwrap().path().join("bin").join(name))
        .find(|file| file.is_file())
        .expect(name)
}

async fn call(State(provider): State<Arc<Provider>>, Json(call): Json<Value>) -> Response {
    if provider.calls.fetch_add(1, Relaxed) % 40 == 9 {
        return (StatusCode::TOO_MANY_REQUESTS, [("retry-after", "1")]).into_response();
    }
    let number = |text: &Value| u64::from_str_radix(text.as_str()?.strip_prefix("0x")?, 16).ok();
    let block = |end: &str| number(&call["params"][0][end]);
    let blocks = block("toBlock").zip(block("fromBlock")).map(|(to, from)| to + 1 - from);
    let refusal = |why| Json(json!({"jsonrpc": "2.0", "id": 1, "error": {"code": -32005, "message": why}}));
    if blocks > Some(MAX_BLOCKS) {
        return refusal("range too large").into_response();
    }
    let is_old = provider.has_no_archive.load(Relaxed) && call["params"][0]["data"] == LATEST_DISPATCHED_ID;
    if call["method"] == "eth_call" && (is_old || call["params"][1] == "0x0") {
        return refusal("missing trie node").into_response();
    }
    let is_minimal = provider.is_minimal.load(Relaxed);
    if let Some(asked) = number(&call["params"][1]).filter(|_| call["method"] == "eth_call") {
        let head = json!({"jsonrpc": "2.0", "id": 1, "method": "eth_blockNumber", "params": []});
        let head = number(&provider.pass_on(&head).await["result"]).unwrap();
        if provider.lags.load(Relaxed) && asked == head {
            return refusal("header not found").into_response();
        }
        if is_minimal && asked + 16 <= head {
            return refusal("missing trie node").into_response();
        }
    }
    let mut answer = provider.pass_on(&call).await;
    let is_scan = call["params"][0]["address"].as_array().is_some_and(|contracts| contracts.len() == 2);
    if let Some(logs) = answer["result"].as_array_mut().filter(|logs| is_scan && !logs.is_empty()) {
        logs.truncate(logs.len() - provider.loses_logs.swap(0, Relaxed));
        if is_minimal {
            logs.reverse();
        }
    }
    Json(answer).into_response()
}

/// Like a public bucket: the names have a prefix, and a missing file is forbidden.
async fn file(
    State(provider): State<Arc<Provider>>,
    extract::Path((validator, name)): extract::Path<(String, String)>,
) -> Response {
    if provider.has_no_files.load(Relaxed) {
        return StatusCode::BAD_GATEWAY.into_response();
    }
    let known = name.strip_prefix("checkpoint_").or((name == "reorg_flag.json").then_some(&name));
    match known.and_then(|name| fs::read(Path::new(&provider.folder).join(validator).join(name)).ok()) {
        Some(content) => {
            ([("etag", "\"1\""), ("last-modified", "Tue, 01 Dec 2026 00:00:00 GMT")], content).into_response()
        }
        None => StatusCode::FORBIDDEN.into_response(),
    }
}
