//! A group with all its keys. The secrets of the first member repeat the byte 1, those of the second 2, and so on.

use std::collections::BTreeMap;

use ed25519_dalek::{Signer as _, SigningKey};
use igra_core::messages::{Header, sign_message};
use igra_group::{Digest, Group, Member, MemberIndex, MemberKey, Network, SignatureScheme, TransportId};
use igra_tx::{Partial, Proposal, SigHash, Signature};
use secp256k1::{Keypair, Message, SECP256K1, SecretKey};

pub struct Keyed {
    pub group: Group,
    keys: BTreeMap<MemberIndex, (Keypair, SigningKey)>,
}

impl Keyed {
    pub fn new(needed: u8, members: u8) -> Self {
        Self::named(needed, (0..members).map(|place| format!("member-{place}")))
    }

    pub fn named(needed: u8, names: impl IntoIterator<Item = String>) -> Self {
        let names = Vec::from_iter((1..).zip(names));
        let member = |(byte, name): &(u8, String)| {
            let (signing, transport) = keys_of(*byte);
            let key = signing.x_only_public_key().0.serialize().to_vec();
            Member {
                name: name.clone(),
                key: MemberKey::from_bytes(SignatureScheme::Schnorr, key)
                    .expect("a public key is on the curve"),
                transport: TransportId(Digest(transport.verifying_key().to_bytes())),
            }
        };
        let group = Group::schnorr(Network::Simnet, needed, names.iter().map(member).collect())
            .expect("m of n within bounds is a group");
        let keys = names.iter().filter_map(|(byte, name)| Some((group.index_by_name(name)?, keys_of(*byte))));
        Self { keys: keys.collect(), group }
    }

    pub fn sign(&self, proposal: &Proposal, member: MemberIndex) -> Partial {
        let (key, _) = &self.keys[&member];
        let sign = |hash: &SigHash| {
            Signature(SECP256K1.sign_schnorr_no_aux_rand(&Message::from_digest(hash.0), key).serialize())
        };
        igra_tx::sign(&self.group, proposal, member, sign).expect("the key is the member's")
    }

    pub(crate) fn envelope(&self, header: &Header, body: &[u8]) -> Vec<u8> {
        let (_, key) = &self.keys[&header.member];
        sign_message(header, body, |bytes| key.sign(bytes).to_bytes())
            .expect("the core's bodies fit into a message")
    }
}

fn keys_of(byte: u8) -> (Keypair, SigningKey) {
    let secret = SecretKey::from_slice(&[byte; 32]).expect("a small number is a secret key");
    (Keypair::from_secret_key(SECP256K1, &secret), SigningKey::from_bytes(&[byte; 32]))
}
