//! Makes blocks. Simnet asks for no work.

use anyhow::{Context, bail};
use kaspa_addresses::{Address, Prefix};
use kaspa_consensus_core::{Hash, merkle::calc_hash_merkle_root, tx::Transaction};
use kaspa_rpc_core::{RpcRawBlock, api::rpc::RpcApi};

/// The content of a block besides the miner's reward.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Filling {
    /// The transactions of the node's mempool.
    Mempool,
    Nothing,
}

/// Makes one block and gives it to the node. Its time is `time_ms`, in milliseconds since 1970, or now.
pub(crate) async fn mine_one(
    rpc: &dyn RpcApi,
    reward_to: &Address,
    filling: impl Fn() -> Filling,
    time_ms: Option<u64>,
) -> anyhow::Result<Hash> {
    give(rpc, make_block(rpc, reward_to, filling, time_ms).await?).await
}

/// Makes a block as [`mine_one`] does, and keeps it from the node.
pub(crate) async fn make_block(
    rpc: &dyn RpcApi,
    reward_to: &Address,
    filling: impl Fn() -> Filling,
    time_ms: Option<u64>,
) -> anyhow::Result<RpcRawBlock> {
    // A test may switch the filling, and change the mempool, while the node builds the template.
    let filling_before = filling();
    let template =
        rpc.get_block_template(reward_to.clone(), vec![]).await.context("could not get a block template")?;
    let mut block = template.block;
    if [filling_before, filling()].contains(&Filling::Nothing) {
        keep_the_reward_alone(&mut block)?;
    }
    // Two blocks of the same content must not be the same block.
    block.header.nonce = rand::random();
    block.header.timestamp = time_ms.unwrap_or(block.header.timestamp);
    Ok(block)
}

fn keep_the_reward_alone(block: &mut RpcRawBlock) -> anyhow::Result<()> {
    block.transactions.truncate(1);
    let kept = block.transactions.iter().cloned().map(Transaction::try_from);
    let kept = kept.collect::<Result<Vec<_>, _>>().context("could not read the template's transactions")?;
    block.header.hash_merkle_root = calc_hash_merkle_root(kept.iter());
    Ok(())
}

/// Gives a block to the node, however old it is.
pub(crate) async fn give(rpc: &dyn RpcApi, block: RpcRawBlock) -> anyhow::Result<Hash> {
    let hash = kaspa_consensus_core::block::Block::try_from(block.clone())
        .context("could not read the block")?
        .hash();
    let report = rpc.submit_block(block, true).await.context("could not submit a block")?.report;
    if !report.is_success() {
        bail!("the node refused a block: {report:?}");
    }
    Ok(hash)
}

/// An address of simnet, as text.
pub(crate) fn simnet_address(text: &str) -> anyhow::Result<Address> {
    let address = Address::try_from(text).with_context(|| format!("\"{text}\" is not a kaspa address"))?;
    if address.prefix != Prefix::Simnet {
        bail!("{text} is not an address of simnet, which begins with \"kaspasim:\"");
    }
    Ok(address)
}
