//! Checks the wallet of a group and its terms: keys, threshold, quorum, depths and predecessor.

use crate::{NetworkName, PredecessorSpec, Scheme, SignerGroupSpec};
use igra_config::PredecessorConfig;
use igra_group::{
    Depths, Group, GroupError, MemberKey, Network, Predecessor, SignatureScheme, ThresholdError, WalletError,
};

use super::problems::{Problems, transport_id};

/// The group that a SignerGroup describes, if its keys and terms are valid.
pub fn group_of(spec: &SignerGroupSpec) -> Option<Group> {
    wallet_and_terms(spec, &mut Problems::default())
}

/// The wallet, members in script order, quorum, depths and predecessor, if all of them are valid.
pub fn wallet_and_terms(spec: &SignerGroupSpec, problems: &mut Problems) -> Option<Group> {
    let (network, scheme) = (network(spec.network), scheme(spec.signature_scheme));
    let mut all = Vec::new();
    for (at, given) in spec.members.iter().enumerate() {
        match MemberKey::from_hex(scheme, &given.public_key) {
            Ok(key) => {
                let transport = transport_id(&given.transport_id)?;
                all.push(igra_group::Member { name: given.name.clone(), key, transport });
            }
            Err(error) => problems.spec(format!("spec.members[{at}].publicKey"), error.to_string()),
        }
    }
    if all.len() < spec.members.len() {
        return None;
    }
    let depths = spec.depths.as_ref().map_or_else(Depths::default, |given| Depths {
        coin: given.coin,
        deposit: given.deposit,
        settled: given.settled,
        final_: given.final_,
    });
    let group = Group::new(network, scheme, spec.threshold, spec.quorum, all, depths, Group::DEFAULT_DUST)
        .and_then(|group| group.in_order(&spec.script_order)?.expecting(spec.expected_address.as_deref()))
        .map_err(|error| problems.spec(field_of(&error), error.to_string()))
        .ok()?;
    let Some(predecessor) = &spec.predecessor else { return Some(group) };
    predecessor_of(predecessor, network)
        .and_then(|predecessor| group.after(predecessor))
        .map_err(|error| problems.spec("spec.predecessor", error.to_string()))
        .ok()
}

fn predecessor_of(given: &PredecessorSpec, network: Network) -> Result<Predecessor, GroupError> {
    let PredecessorSpec { signature_scheme, threshold, public_keys, script_order } = given;
    let predecessor = PredecessorConfig {
        signature_scheme: scheme(*signature_scheme),
        threshold: *threshold,
        public_keys: public_keys.clone(),
        script_order: script_order.clone(),
        dust_sompi: Group::DEFAULT_DUST,
    };
    predecessor.checked(network)
}

fn field_of(error: &GroupError) -> &'static str {
    match error {
        GroupError::Wallet(WalletError::Threshold(error)) | GroupError::Threshold(error) => match error {
            ThresholdError::Members(_) => "spec.members",
            ThresholdError::Threshold { .. } | ThresholdError::MainnetAlone => "spec.threshold",
            ThresholdError::Quorum { .. } => "spec.quorum",
        },
        GroupError::Wallet(WalletError::Key(_) | WalletError::SameKey(_)) => "spec.members",
        GroupError::SameName(_) | GroupError::SameTransport(_, _) => "spec.members",
        GroupError::Wallet(WalletError::Order) => "spec.scriptOrder",
        GroupError::OtherAddress(_) => "spec.expectedAddress",
        GroupError::Depths | GroupError::MainnetFinal => "spec.depths",
        GroupError::OwnPredecessor | GroupError::ForeignPredecessor => "spec.predecessor",
    }
}

pub fn network(name: NetworkName) -> Network {
    match name {
        NetworkName::Mainnet => Network::Mainnet,
        NetworkName::Testnet10 => Network::Testnet10,
        NetworkName::Devnet => Network::Devnet,
        NetworkName::Simnet => Network::Simnet,
    }
}

fn scheme(scheme: Scheme) -> SignatureScheme {
    match scheme {
        Scheme::Schnorr => SignatureScheme::Schnorr,
        Scheme::Ecdsa => SignatureScheme::Ecdsa,
    }
}
