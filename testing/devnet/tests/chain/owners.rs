//! A wallet whose keys the test has.

use std::collections::{BTreeMap, BTreeSet};

use igra_core::WalletUpdate;
use igra_devnet::up::fresh_address;
use igra_group::{
    Depths, Digest, Group, Member, MemberIndex, MemberKey, Network, SignatureScheme, Sompi, TransportId,
};
use igra_tx::{
    ChainView, Draft, EventKey, FeeLimits, Partial, PayloadHash, Payment, Purpose, Script, SigHash,
    Signature, SignedTransaction,
};
use secp256k1::{Keypair, Message, SECP256K1, rand::thread_rng};

const AMOUNT: Sompi = Sompi(10 * igra_group::SOMPI_PER_KAS);

/// A 2-of-3 group with all its keys.
pub struct Owners {
    pub group: Group,
    keys: BTreeMap<MemberIndex, Keypair>,
    /// The address that they pay.
    recipient: String,
}

impl Owners {
    pub fn new() -> Self {
        let pairs: Vec<Keypair> = (0..3).map(|_| Keypair::new(SECP256K1, &mut thread_rng())).collect();
        let member = |(at, pair): (usize, &Keypair)| Member {
            name: at.to_string(),
            key: MemberKey::from_bytes(
                SignatureScheme::Schnorr,
                pair.x_only_public_key().0.serialize().to_vec(),
            )
            .unwrap(),
            transport: TransportId(Digest([at as u8; 32])),
        };
        let members = pairs.iter().enumerate().map(member).collect();
        let depths = Depths { coin: 0, deposit: 0, settled: 5, final_: 10 };
        let dust = Group::DEFAULT_DUST;
        let group =
            Group::new(Network::Simnet, SignatureScheme::Schnorr, 2, None, members, depths, dust).unwrap();
        let index = |at: usize| group.index_by_name(&at.to_string()).unwrap();
        let keys = pairs.into_iter().enumerate().map(|(at, pair)| (index(at), pair)).collect();
        Self { group, keys, recipient: fresh_address() }
    }

    pub fn address(&self) -> String {
        self.group.wallet().address().to_string()
    }

    /// The members who sign payments.
    pub fn first_two(&self) -> Vec<MemberIndex> {
        self.keys.keys().take(2).copied().collect()
    }

    /// Their keys.
    pub fn first_two_keys(&self) -> Vec<Keypair> {
        self.keys.values().take(2).copied().collect()
    }

    /// A payment signed by two of the owners.
    pub fn pay(&self, wallet: &WalletUpdate) -> SignedTransaction {
        let coins = wallet.coins.iter().map(|coin| (coin.outpoint, coin.clone())).collect();
        let (virtual_daa, fee_rate) = (wallet.virtual_daa, wallet.fee_rate);
        let view = ChainView { virtual_daa, coins, own: BTreeSet::new(), fee_rate };
        let recipient = Script::of_address(Network::Simnet, &self.recipient).unwrap();
        let payment = Payment {
            event: EventKey::derive(Network::Simnet, "request", "test", b"one"),
            payload: PayloadHash::derive(&recipient, AMOUNT, b""),
            recipient,
            amount: AMOUNT,
        };
        let limits = FeeLimits { max_sompi_per_gram: u64::MAX, max: Sompi(u64::MAX) };
        let (payments, tags, avoid) = ([payment], BTreeSet::new(), BTreeSet::new());
        let (purpose, limits) = (Purpose::Pay(&payments), &limits);
        let draft = Draft { purpose, tags: &tags, limits, avoid: &avoid, must_share: &[] };
        let proposal = igra_tx::draft(&self.group, &view, &draft).unwrap();
        let partials: BTreeMap<MemberIndex, Partial> = self
            .keys
            .iter()
            .take(2)
            .map(|(member, key)| {
                let sign =
                    |hash: &SigHash| Signature(*key.sign_schnorr(Message::from_digest(hash.0)).as_ref());
                (*member, igra_tx::sign(&self.group, &proposal, *member, sign).unwrap())
            })
            .collect();
        igra_tx::combine(&self.group, &proposal, &partials).unwrap()
    }
}
