//! Reads what the chain has done, which nodes work, and what the members say.

use std::{collections::BTreeMap, fmt, time::Duration};

use futures::future::join_all;
use igra_status::ChainRead;
use serde_json::Value;

use super::{
    client::Request,
    schedule::MEMBERS,
    site::{ACCOUNTS, DEPTHS, Site},
};
use crate::{ApiClient, Flow, Node, Seen, Utxo, deposits};

/// What was seen in one step of the run.
#[derive(Default)]
pub(super) struct View {
    pub time: Duration,
    /// That of the hub, after the members were asked.
    pub daa_score: u64,
    /// The recipient's UTXOs at the hub, by amount, after the members were asked. Each is one payment.
    pub payments: BTreeMap<u64, Vec<Utxo>>,
    /// For each member, whether its own node can be called and is in step with the hub.
    pub node_works: [bool; MEMBERS.len()],
    /// None for a member that does not respond.
    pub members: [Option<Health>; MEMBERS.len()],
    /// For each member, whether a planned stop may have halted it.
    pub is_halted_by_run: [bool; MEMBERS.len()],
    /// The customers' UTXOs that are not forwarded yet.
    pub deposits: Vec<Utxo>,
    pub forwarder: Option<Health>,
    pub crashed: Vec<&'static str>,
    /// For each member, whether the run has taken records from it, so that it may be in quarantine.
    pub is_recovering: [bool; MEMBERS.len()],
    /// The members whose copies are ready or have signed something.
    pub active_copies: Vec<String>,
}

/// By a payment's transaction, the time of the block that first accepted it, in milliseconds since 1970.
pub(super) type BlockTimes = BTreeMap<String, u64>;

/// What a program says about itself.
#[derive(Clone, Default)]
pub(super) struct Health {
    /// The messages of the checks that fail.
    pub failures: Vec<String>,
    pub has_node: bool,
    /// How much of the chain a signer has read, while it catches up.
    pub read: Option<ChainRead>,
    pub is_halted: bool,
    pub is_quarantined: bool,
    /// That of the node that it uses. Only signers show it.
    pub daa_score: Option<u64>,
    /// The member whose node it uses. Only signers show it.
    pub node: Option<usize>,
}

/// How far a request has come at one member.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum State {
    #[default]
    Unknown,
    /// No transaction for it is in the chain.
    Waiting,
    /// Its payment is in the chain and not settled, or its void is not final.
    Accepted,
    Settled,
    Paid,
    Void,
}

/// What one member has of a request.
#[derive(Clone, Default)]
struct Progress {
    state: State,
    /// The members whose partial signatures of a payment it has.
    partials: Vec<String>,
    /// Whether it has a payment with all signatures.
    is_signed: bool,
}

pub(super) async fn look(site: &mut Site, requests: &mut [Request], time: Duration) -> anyhow::Result<View> {
    let mut view = View { time, crashed: site.crashed(), ..View::default() };
    let before = site.dag.hub.daa_score().await?;
    for (works, peer) in view.node_works.iter_mut().zip(&site.dag.peers) {
        let is_in_step = peer.node.daa_score().await? + DEPTHS.coin / 2 >= before;
        *works = is_in_step && [&peer.rpc, &*peer.p2p].iter().all(|link| link.flow() == Flow::OPEN);
    }
    let urls = Vec::from_iter(site.dag.peers.iter().map(|peer| peer.rpc.rpc_url()));
    let is_paused = site.is_paused;
    let members = site.fleet.signers.iter().enumerate().filter(|(at, _)| !is_paused[*at]);
    let asking = members.map(async |(at, signer)| Some((at, ask(&signer.api, at, requests, &urls).await?)));
    for (member, (health, seen)) in join_all(asking).await.into_iter().flatten() {
        view.members[member] = Some(health);
        for (request, Progress { state, partials, is_signed }) in seen {
            let request = &mut requests[request];
            request.states[member] = state;
            request.has_partials[member] |= partials.iter().any(|name| name != MEMBERS[member]);
            request.was_signed |= is_signed;
        }
    }
    view.is_recovering = std::array::from_fn(|member| site.volumes.recovering.contains_key(&member));
    for copy in &site.volumes.copies {
        let has_signed = copy.api.metric("igra_signatures_created_total").await.is_ok_and(|count| count > 0);
        if has_signed || copy.api.is_ready().await {
            view.active_copies.push(copy.name.clone());
        }
    }
    view.daa_score = site.dag.hub.daa_score().await?;
    view.forwarder = forwarder(site).await;
    for account in 0..ACCOUNTS {
        view.deposits.extend(site.dag.hub.utxos(&deposits::address(&site.fleet.group, account)).await?);
    }
    for utxo in site.dag.hub.utxos(&site.recipient).await? {
        view.payments.entry(utxo.amount_sompi).or_default().push(utxo);
    }
    let logs =
        site.logs.iter_mut().zip(&site.fleet.signers).zip(is_paused).filter(|(_, is_paused)| !is_paused);
    join_all(logs.map(|((log, signer), _)| log.read(&signer.api))).await;
    Ok(view)
}

/// Adds the times of the view's new payments.
pub(super) async fn date_payments(hub: &Node, view: &View, times: &mut BlockTimes) -> anyhow::Result<()> {
    for Utxo { transaction, .. } in view.payments.values().flatten() {
        if times.contains_key(transaction) {
            continue;
        }
        // A reorganisation may have undone the payment since the view.
        let Seen::Accepted(accepted) = hub.transaction(transaction).await? else { continue };
        let block = hub.rpc().await?.get_block(accepted.block.parse()?, false).await?;
        times.insert(transaction.clone(), block.header.timestamp);
    }
    Ok(())
}

/// A member's health, and the states that may have changed there, by the number of the request.
async fn ask(
    api: &ApiClient,
    member: usize,
    requests: &[Request],
    urls: &[String],
) -> Option<(Health, Vec<(usize, Progress)>)> {
    let health = Health::of_signer(&api.health().await.ok()?.body, urls)?;
    let open = api.get("/v1/events?open=true&limit=500").await.ok()?.body;
    let open =
        open["events"].as_array()?.iter().filter_map(|it| Some((it["event"].as_str()?, Progress::of(it))));
    let (open, mut states) = (BTreeMap::from_iter(open), Vec::new());
    for (number, request) in requests.iter().enumerate() {
        if let Some(state) = open.get(request.key.as_str()) {
            states.push((number, state.clone()));
        } else if !request.states[member].is_final() {
            let answer = api.event(&request.key).await.ok()?;
            match answer.status.as_u16() {
                200 => states.push((number, Progress::of(&answer.body))),
                404 => states.push((number, Progress::default())),
                _ => break,
            }
        }
    }
    Some((health, states))
}

async fn forwarder(site: &Site) -> Option<Health> {
    let forwarder = site.forwarder.as_ref()?;
    let (status, cause) = forwarder.get("/health/ready").await.ok()?;
    Some(Health {
        failures: Vec::from_iter((status != 200).then_some(cause)),
        has_node: forwarder.metric(r#"trouble{kind="node"}"#).await? == 0.0,
        read: None,
        is_halted: false,
        is_quarantined: false,
        daa_score: None,
        node: None,
    })
}

impl Health {
    pub(super) fn is_ready(&self) -> bool {
        self.failures.is_empty()
    }

    /// `urls` has those of the members' nodes.
    fn of_signer(health: &Value, urls: &[String]) -> Option<Self> {
        let checks = health["checks"].as_array()?;
        let node = checks.iter().find(|check| check["name"] == "kaspa-node")?;
        let fails =
            |name: &str| checks.iter().any(|check| check["name"] == name && check["status"] == "fail");
        let failed = checks.iter().filter(|check| check["status"] == "fail");
        Some(Self {
            failures: failed.map(|check| check["message"].to_string()).collect(),
            has_node: node["status"] != "fail",
            read: serde_json::from_value(node["details"]["finding"]["read"].clone()).ok(),
            is_halted: fails("alarm"),
            is_quarantined: fails("quarantine"),
            daa_score: node["details"]["virtualDaa"].as_u64(),
            node: urls.iter().position(|url| node["details"]["endpoint"] == url.as_str()),
        })
    }
}

impl Progress {
    fn of(request: &Value) -> Self {
        let (state, pays) = (State::of(request), request["kind"] == "pay");
        let partials = request["partials"].as_array().into_iter().flatten().filter(|_| pays);
        let is_complete =
            state >= State::Accepted || matches!(request["state"].as_str(), Some("assembled" | "submitted"));
        Self {
            state,
            partials: partials.filter_map(|it| Some(it.as_str()?.to_owned())).collect(),
            is_signed: pays && is_complete,
        }
    }
}

impl State {
    pub(super) fn is_final(self) -> bool {
        matches!(self, Self::Paid | Self::Void)
    }

    fn of(request: &Value) -> Self {
        match request["state"].as_str() {
            Some("paid") => Self::Paid,
            Some("void") => Self::Void,
            Some("settled") if request["kind"] != "void" => Self::Settled,
            Some("accepted" | "settled") => Self::Accepted,
            Some(_) | None => Self::Waiting,
        }
    }
}

impl fmt::Display for Health {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        out.write_str(&self.failures.join(", "))
    }
}

impl fmt::Display for View {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let ready = self.members.iter().flatten().filter(|member| member.is_ready()).count();
        write!(out, "{} blocks, {ready} members ready, {} payments", self.daa_score, self.payments.len())
    }
}
