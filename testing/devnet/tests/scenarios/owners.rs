//! Pays from a wallet without signers, as its owners did before they had any.

use std::collections::{BTreeMap, BTreeSet};

use igra_config::KeysConfig;
use igra_group::{MemberIndex, Sompi};
use igra_signer::keys::SigningKey;
use igra_tx::{
    ChainView, Coin, Draft, EventKey, FeeLimits, FeeRate, Partial, PayloadHash, Payment, Proposal, Purpose,
    Script, kaspa,
};
use kaspa_consensus_core::tx::{TransactionOutpoint, UtxoEntry};

use crate::world::{AMOUNT, World};

/// Pays the recipient once, signed by as many owners as needed. Returns the transaction.
pub async fn pay(world: &World) -> String {
    let (group, proposal) = (&world.fleet.group, proposal(world).await);
    let signers = world.fleet.signers.iter().take(usize::from(group.threshold().needed()));
    let partials: BTreeMap<MemberIndex, Partial> = signers
        .map(|signer| {
            let file = signer.config_file.with_file_name("keys").join(KeysConfig::SIGNING_KEY);
            let key = SigningKey::read(&file).unwrap();
            let member = group.index_by_name(&signer.name).unwrap();
            (member, igra_tx::sign(group, &proposal, member, |hash| key.sign(hash)).unwrap())
        })
        .collect();
    let signed = igra_tx::combine(group, &proposal, &partials).unwrap();
    world.node.submit(&signed.to_kaspa()).await.unwrap();
    world.node.mine(2).await.unwrap();
    signed.id().to_string()
}

/// A payment as another wallet program would make it: it names no event.
async fn proposal(world: &World) -> Proposal {
    let rpc = world.node.rpc().await.unwrap();
    let address = world.fleet.group.wallet().address();
    let coins = rpc.get_utxos_by_addresses(vec![address]).await.unwrap().into_iter().filter_map(|shown| {
        kaspa::coin(TransactionOutpoint::from(shown.outpoint), &UtxoEntry::from(shown.utxo_entry))
    });
    let view = ChainView {
        virtual_daa: world.node.state().await.unwrap().virtual_daa_score,
        coins: coins.map(|coin: Coin| (coin.outpoint, coin)).collect(),
        own: BTreeSet::new(),
        fee_rate: FeeRate::new(100),
    };
    let recipient = Script::of_address(world.fleet.group.network(), world.recipient()).unwrap();
    let payment = Payment {
        event: EventKey::from_bytes([1; 32]),
        payload: PayloadHash::derive(&recipient, AMOUNT, b""),
        recipient,
        amount: AMOUNT,
    };
    let limits = FeeLimits { max_sompi_per_gram: u64::MAX, max: Sompi(u64::MAX) };
    let (payments, tags, avoid) = ([payment], BTreeSet::new(), BTreeSet::new());
    let purpose = Purpose::Pay(&payments);
    let draft = Draft { purpose, tags: &tags, limits: &limits, avoid: &avoid, must_share: &[] };
    Proposal { payload: vec![], ..igra_tx::draft(&world.fleet.group, &view, &draft).unwrap() }
}
