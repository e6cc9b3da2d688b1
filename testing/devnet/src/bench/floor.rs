//! Measures the floor of a payment's latency: one check, one synced write, one signature, one hop and one submission, each
//! by itself.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::Write,
    net::{Ipv4Addr, TcpListener, TcpStream},
    time::Instant,
};

use anyhow::Context;
use igra_group::{
    Digest, Group, Member, MemberIndex, MemberKey, Network, SignatureScheme, Sompi, TransportId,
};
use igra_tx::{
    ChainView, Coin, Draft, EventKey, FeeLimits, FeeRate, Outpoint, PayloadHash, Payment, Proposal, Purpose,
    Script, SigHash, Signature, Terms, TransactionId,
};
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{RpcTransaction, api::rpc::RpcApi};
use secp256k1::{Keypair, Message, SECP256K1, rand::thread_rng};

use super::COIN;
use crate::{
    Fleet, Node,
    load::AMOUNT,
    percentiles::{Percentiles, percentiles},
    up::fresh_address,
};

/// How often each part of the floor is measured.
const FLOOR_RUNS: usize = 40;

/// About the size of an approval with its partial on disk.
const WRITE_BYTES: usize = 4096;

/// Measures the parts of the floor, by name.
pub(super) async fn measure(fleet: &Fleet, node: &Node) -> anyhow::Result<Vec<(&'static str, Percentiles)>> {
    let (group, key, member) = sample_group()?;
    let (proposal, view, payment) = sample(&group)?;
    let limits = FeeLimits { max_sompi_per_gram: u64::MAX, max: Sompi(u64::MAX) };
    let payments = [payment];
    let terms = Terms { payments: &payments, exit: None, successor: None, limits: &limits };
    let check = repeat(|| Ok(igra_tx::check(&group, &view, &proposal, &terms)?))?;
    let sign = repeat(|| {
        let signature = |hash: &SigHash| Signature(*key.sign_schnorr(Message::from_digest(hash.0)).as_ref());
        igra_tx::sign(&group, &proposal, member, signature)?;
        Ok(())
    })?;
    let mut file = File::create(fleet.folder().join("floor"))?;
    let write = repeat(|| {
        file.write_all(&[0x1d; WRITE_BYTES])?;
        Ok(file.sync_data()?)
    })?;
    Ok(vec![
        ("check", check),
        ("synced write", write),
        ("sign", sign),
        ("hop", hop()?),
        ("submit", submit(node).await?),
    ])
}

/// A 2-of-3 group, with the key of one of its members.
fn sample_group() -> anyhow::Result<(Group, Keypair, MemberIndex)> {
    let keys: Vec<Keypair> = (0..3).map(|_| Keypair::new(SECP256K1, &mut thread_rng())).collect();
    let member = |(at, key): (usize, &Keypair)| {
        let public = key.x_only_public_key().0.serialize().to_vec();
        let transport = TransportId(Digest([at as u8; 32]));
        let key = MemberKey::from_bytes(SignatureScheme::Schnorr, public)?;
        anyhow::Ok(Member { name: at.to_string(), key, transport })
    };
    let members = keys.iter().enumerate().map(member).collect::<anyhow::Result<_>>()?;
    let group = Group::schnorr(Network::Simnet, 2, members)?;
    let index = group.index_by_name("0").context("the group was made with a member of this name")?;
    Ok((group, keys[0], index))
}

/// A proposal as the group would make it, and the values that its check needs.
fn sample(group: &Group) -> anyhow::Result<(Proposal, ChainView, Payment)> {
    let script = Script::of_wallet(group.wallet());
    let outpoint = Outpoint { transaction: TransactionId::from_bytes([7; 32]), index: 0 };
    let coin = Coin { outpoint, amount: COIN, script, daa_score: 0, coinbase: false };
    let coins = BTreeMap::from([(outpoint, coin)]);
    let view = ChainView { virtual_daa: 1_000_000, coins, own: BTreeSet::new(), fee_rate: FeeRate::new(100) };
    let recipient = Script::of_address(Network::Simnet, &fresh_address())?;
    let event = EventKey::derive(Network::Simnet, "request", Fleet::SOURCE, b"floor");
    let payload = PayloadHash::derive(&recipient, AMOUNT, b"");
    let payment = Payment { event, payload, recipient, amount: AMOUNT };
    let limits = FeeLimits { max_sompi_per_gram: u64::MAX, max: Sompi(u64::MAX) };
    let draft = Draft::new(Purpose::Pay(std::slice::from_ref(&payment)), &limits);
    let proposal = igra_tx::draft(group, &view, &draft)?;
    Ok((proposal, view, payment))
}

/// Measures one way over loopback, as half of the round trip of a small message.
fn hop() -> anyhow::Result<Percentiles> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let mut here = TcpStream::connect(listener.local_addr()?)?;
    let (mut there, _) = listener.accept()?;
    here.set_nodelay(true)?;
    there.set_nodelay(true)?;
    let echo = std::thread::spawn(move || {
        let mut reader = there.try_clone()?;
        std::io::copy(&mut reader, &mut there)
    });
    let mut message = [0x1d; 512];
    let both_ways = repeat(|| {
        here.write_all(&message)?;
        Ok(std::io::Read::read_exact(&mut here, &mut message)?)
    })?;
    drop(here);
    echo.join().map_err(|_| anyhow::anyhow!("the echo broke down"))??;
    Ok(Percentiles { p50: both_ways.p50 / 2.0, p95: both_ways.p95 / 2.0 })
}

/// Measures the submission of one transaction to the node over gRPC.
async fn submit(node: &Node) -> anyhow::Result<Percentiles> {
    let client = GrpcClient::connect(node.rpc_url()).await?;
    let to = fresh_address();
    let mut times = Vec::new();
    for _ in 0..FLOOR_RUNS {
        let payment = node.unsent_payment(&to, AMOUNT).await?;
        let transaction = RpcTransaction::from(&payment);
        let start = Instant::now();
        client.submit_transaction(transaction, false).await?;
        times.push(start.elapsed());
        node.handed_over(&payment);
        node.mine(1).await?;
    }
    client.disconnect().await?;
    Ok(percentiles(times))
}

fn repeat(mut work: impl FnMut() -> anyhow::Result<()>) -> anyhow::Result<Percentiles> {
    let mut times = Vec::new();
    for _ in 0..FLOOR_RUNS {
        let start = Instant::now();
        work()?;
        times.push(start.elapsed());
    }
    Ok(percentiles(times))
}
