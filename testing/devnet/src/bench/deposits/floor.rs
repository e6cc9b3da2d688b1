//! Makes the calls that no forwarder can avoid, with a plain client of the Kaspa node.

use std::time::{Duration, Instant};

use anyhow::Context;
use igra_group::Group;
use igra_scripts::deposit::{Account, Deposits};
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::api::rpc::RpcApi;

use crate::{Node, miner::simnet_address};

/// The forwarder has the same number.
const PAGE: usize = 1_000;

/// The time of the requests for the UTXOs of so many accounts, without deriving their addresses.
pub(super) async fn scan(node: &Node, group: &Group, accounts: u32) -> anyhow::Result<Duration> {
    let (client, deposits) = (GrpcClient::connect(node.rpc_url()).await?, Deposits::of(group.wallet()));
    let address = |account: u32| {
        let text = deposits.script(Account(account)).to_address(group.network());
        simnet_address(&text.context("a deposit script has no address")?)
    };
    let mut took = Duration::ZERO;
    for first in (0..accounts).step_by(PAGE) {
        let page = (first..accounts).take(PAGE).map(address).collect::<anyhow::Result<Vec<_>>>()?;
        let began = Instant::now();
        client.get_utxos_by_addresses(page).await?;
        took += began.elapsed();
    }
    client.disconnect().await?;
    Ok(took)
}
