//! Mines transactions that consensus allows and that no mempool accepts.

use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_tx::{Script, kaspa};
use kaspa_addresses::Prefix;
use kaspa_consensus_core::{
    merkle::calc_hash_merkle_root,
    subnets::SUBNETWORK_ID_NATIVE,
    tx::{Transaction, TransactionInput, TransactionOutpoint, TransactionOutput},
};
use kaspa_rpc_core::RpcTransaction;
use kaspa_txscript::{
    extract_script_pub_key_address,
    opcodes::codes::{OpDrop, OpTrue},
    pay_to_script_hash_script, pay_to_script_hash_signature_script,
};

use super::Node;
use crate::miner::{Filling, give, make_block};

const AMOUNT: Sompi = Sompi(SOMPI_PER_KAS);
/// A redeem script that needs no signature.
const OPEN: [u8; 3] = [OpTrue, OpDrop, OpTrue];

impl Node {
    /// An unsent transaction that pays 1 KAS. It pushes `redeem_script` as a spend of that script does, but spends a
    /// script without an address, which accepts any one push.
    ///
    /// [`Node::fund`] and [`Node::transaction`] fail afterwards, because the node cannot list such a script.
    pub async fn imitation(
        &self,
        redeem_script: &[u8],
        to: &Script,
        payload: Vec<u8>,
    ) -> anyhow::Result<Transaction> {
        let bare = Script { version: 0, bytes: vec![OpDrop, OpTrue] };
        let open = extract_script_pub_key_address(&pay_to_script_hash_script(&OPEN), Prefix::Simnet)?;
        let funds = self.unsent_payment(&open.to_string(), AMOUNT).await?;
        self.submit(&funds).await?;
        self.mine(2).await?;
        let source = spend(TransactionOutpoint::new(funds.id(), 0), &OPEN, &bare, vec![])?;
        self.mine_side_by_side(&[&source]).await?;
        spend(TransactionOutpoint::new(source.id(), 0), redeem_script, to, payload)
    }

    /// Mines a block for each transaction, all with the same parents, and then a block that merges them.
    pub async fn mine_side_by_side(&self, transactions: &[&Transaction]) -> anyhow::Result<()> {
        let (_chain, rpc) = (self.inner.chain.lock().await, self.rpc().await?);
        let (miner, time_ms) = (self.inner.faucet.address(), self.inner.past.next_ms());
        let empty = make_block(rpc.as_ref(), &miner, || Filling::Nothing, time_ms).await?;
        let reward = Transaction::try_from(empty.transactions[0].clone())?;
        for &transaction in transactions {
            let mut block = empty.clone();
            block.transactions.push(RpcTransaction::from(transaction));
            block.header.hash_merkle_root = calc_hash_merkle_root([&reward, transaction].into_iter());
            give(rpc.as_ref(), block).await?;
        }
        self.inner.mine_locked(rpc.as_ref(), 1).await
    }
}

/// It pays no fee, so its storage mass is 0.
fn spend(
    utxo: TransactionOutpoint,
    push: &[u8],
    to: &Script,
    payload: Vec<u8>,
) -> anyhow::Result<Transaction> {
    let inputs =
        vec![TransactionInput::new(utxo, pay_to_script_hash_signature_script(push.to_vec(), vec![])?, 0, 1)];
    let outputs = vec![TransactionOutput::new(AMOUNT.0, kaspa::script_public_key(to))];
    Ok(Transaction::new(kaspa::VERSION, inputs, outputs, 0, SUBNETWORK_ID_NATIVE, 0, payload))
}
