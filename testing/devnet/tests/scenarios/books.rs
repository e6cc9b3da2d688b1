//! Keeps the books of a wallet from the node's chain alone. They outlast the node's memory.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::Duration,
};

use igra_devnet::Node;
use igra_tx::{Script, kaspa};
use kaspa_consensus_core::{Hash, tx::ScriptPublicKey};
use kaspa_rpc_core::{RpcDataVerbosityLevel, RpcOptionalTransaction};
use tokio::{sync::watch, task::JoinSet, time::sleep};

/// The transactions that spent coins of a wallet since the books were opened.
pub struct Books {
    /// By the chain block that accepted them.
    spendings: Arc<Mutex<BTreeMap<Hash, Vec<Spending>>>>,
    /// The blue score of the last block that was read.
    read: watch::Receiver<u64>,
    /// One task.
    reader: JoinSet<()>,
}

/// One transaction of the wallet, in sompi.
#[derive(Clone, Debug)]
pub struct Spending {
    /// Its outputs to others.
    pub paid: Vec<(Script, u64)>,
    pub fee: u64,
}

impl Books {
    pub async fn open(node: &Node, wallet: &Script) -> Self {
        let (rpc, wallet) = (node.rpc().await.unwrap(), kaspa::script_public_key(wallet));
        let mut cursor = rpc.get_sink().await.unwrap().sink;
        let spendings: Arc<Mutex<BTreeMap<Hash, Vec<Spending>>>> = Arc::default();
        let (written, mut reader) = (spendings.clone(), JoinSet::new());
        let (reading, read) = watch::channel(0);
        reader.spawn(async move {
            loop {
                sleep(Duration::from_millis(200)).await;
                let level = Some(RpcDataVerbosityLevel::Full);
                let answer = rpc.get_virtual_chain_from_block_v2(cursor, level, None).await.unwrap();
                let mut written = written.lock().unwrap();
                written.retain(|block, _| !answer.removed_chain_block_hashes.contains(block));
                let accepted = answer.chain_block_accepted_transactions.iter();
                for (block, accepted) in answer.added_chain_block_hashes.iter().zip(accepted) {
                    let transactions = accepted.accepted_transactions.iter();
                    written.insert(*block, transactions.filter_map(|one| spending(one, &wallet)).collect());
                    cursor = *block;
                    reading.send_replace(accepted.chain_block_header.blue_score.unwrap());
                }
            }
        });
        Self { spendings, read, reader }
    }

    /// Waits until the books have a block that is as late as the node's last one is now.
    pub async fn await_sink(&self, node: &Node) {
        let sink = node.rpc().await.unwrap().get_sink_blue_score().await.unwrap();
        self.read
            .clone()
            .wait_for(|read| *read >= sink)
            .await
            .expect("the books keep their place on the chain");
    }

    pub fn spendings(&self) -> Vec<Spending> {
        self.spendings.lock().unwrap().values().flatten().cloned().collect()
    }

    /// Lets go of the node.
    pub async fn close(mut self) {
        self.reader.shutdown().await;
    }
}

fn spending(transaction: &RpcOptionalTransaction, wallet: &ScriptPublicKey) -> Option<Spending> {
    let coins =
        transaction.inputs.iter().filter_map(|input| input.verbose_data.as_ref()?.utxo_entry.as_ref());
    let own = coins.filter(|coin| coin.script_public_key.as_ref() == Some(wallet));
    let spent = own.map(|coin| coin.amount.unwrap()).reduce(|sum, amount| sum + amount)?;
    let outputs = transaction.outputs.iter();
    let outputs = outputs.map(|output| (output.script_public_key.as_ref().unwrap(), output.value.unwrap()));
    let fee = spent - outputs.clone().map(|(_, amount)| amount).sum::<u64>();
    let to_others = outputs.filter(|(script, _)| *script != wallet);
    let paid = to_others.map(|(script, amount)| (kaspa::from_script_public_key(script), amount)).collect();
    Some(Spending { paid, fee })
}
