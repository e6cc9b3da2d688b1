//! Defines a group as its members see it: the wallet, the members with their keys, and the terms that all of them
//! share.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    ConfigDigest, GroupId, MemberKey, Network, Predecessor, Quorum, SignatureScheme, Sompi, Threshold,
    ThresholdError, Wallet, WalletError, digest_type, tagged_hash,
};

const CONFIG_DIGEST_TAG: &str = "igra.dev 2026 config digest v1";

/// A member's position in the redeem script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(transparent)]
pub struct MemberIndex(pub u8);

digest_type!(
    /// A member's address in gossip: its Ed25519 transport key of 32 bytes. As text it is hex.
    TransportId
);

/// One member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// The name in configuration, logs and orders. No two members share one.
    pub name: String,
    /// The public key that the redeem script contains.
    pub key: MemberKey,
    /// The public half of the key that signs its messages to other members.
    pub transport: TransportId,
}

/// The depths that UTXOs and payments must reach, in DAA score.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Depths {
    /// The depth at which the group may spend its own change. At most `settled`. Default: `100`.
    pub coin: u64,
    /// The depth at which the group may spend a deposit, which is a UTXO from outside the group. At most `final`.
    /// Default: `1000`.
    pub deposit: u64,
    /// The depth at which a payment is reported as `settled`. From 1 to `final`. Default: `1000`.
    pub settled: u64,
    /// The depth at which Igra assumes that no reorganisation undoes a transaction. At least 36000 on mainnet.
    /// Default: `36000`.
    #[serde(rename = "final")]
    pub final_: u64,
}

/// An m-of-n group. Its members are in script order, so that [`MemberIndex`] means the same on every machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    wallet: Wallet,
    members: Vec<Member>,
    quorum: Quorum,
    depths: Depths,
    dust: Sompi,
    predecessor: Option<Predecessor>,
}

/// Why members and terms cannot form a group.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum GroupError {
    /// Keys and threshold cannot form a wallet.
    #[error(transparent)]
    Wallet(#[from] WalletError),
    /// The quorum does not fit the wallet.
    #[error(transparent)]
    Threshold(#[from] ThresholdError),
    /// Two members have the same name, so an order or a token for one could reach the other.
    #[error("two members have the same name, {0}")]
    SameName(String),
    /// Two members have the same transport id, so one machine would speak for both.
    #[error("members {0} and {1} have the same transport id")]
    SameTransport(String, String),
    /// A payment would be final before it is settled, or a coin spendable later than it is final.
    #[error("depths must satisfy coin <= settled <= final and deposit <= final, with settled at least 1")]
    Depths,
    /// A payment that lies less deep can still be undone.
    #[error("on mainnet the final depth is at least {}", Depths::MAINNET_FINAL)]
    MainnetFinal,
    /// Coins cannot move to the wallet that has them.
    #[error("the predecessor is the group itself")]
    OwnPredecessor,
    /// Coins cannot move from one network to another.
    #[error("the predecessor is on another network")]
    ForeignPredecessor,
    /// The group is not the wallet that its owners mean.
    #[error(
        "this group has the address {0}, not the expected one: check network, threshold, public keys and scriptOrder"
    )]
    OtherAddress(String),
}

impl Depths {
    /// Kaspa's merge depth: 36 000 blocks, one hour at ten a second.
    pub const MAINNET_FINAL: u64 = 36_000;

    /// The depth from which a UTXO may be spent whoever made it, unless it is a mining reward.
    pub fn ripe(self) -> u64 {
        self.coin.max(self.deposit)
    }
}

/// Members must have the same depths, so a new default would divide a group during an upgrade.
impl Default for Depths {
    fn default() -> Self {
        Self { coin: 100, deposit: 1_000, settled: 1_000, final_: Self::MAINNET_FINAL }
    }
}

impl Group {
    /// 0.02 KAS. A smaller output has more storage mass than a transaction may have.
    pub const DEFAULT_DUST: Sompi = Sompi(2_000_000);

    /// A Schnorr group of these members, in any order, with the smallest safe quorum and the depths that suit mainnet.
    pub fn schnorr(network: Network, needed: u8, members: Vec<Member>) -> Result<Self, GroupError> {
        let (scheme, depths) = (SignatureScheme::Schnorr, Depths::default());
        Self::new(network, scheme, needed, None, members, depths, Self::DEFAULT_DUST)
    }

    /// A group of these members, in any order. Without a quorum, the smallest safe one is used.
    pub fn new(
        network: Network,
        scheme: SignatureScheme,
        needed: u8,
        quorum: Option<u8>,
        mut members: Vec<Member>,
        depths: Depths,
        dust: Sompi,
    ) -> Result<Self, GroupError> {
        let wallet = Wallet::new(network, scheme, needed, members.iter().map(|m| m.key.clone()).collect())?;
        let quorum = Quorum::new(wallet.threshold(), quorum)?;
        members.sort_by(|a, b| a.key.cmp(&b.key));
        refuse_doubles(&members)?;
        let rising = depths.coin <= depths.settled
            && depths.settled <= depths.final_
            && depths.deposit <= depths.final_;
        if !rising || depths.settled == 0 {
            return Err(GroupError::Depths);
        }
        if network == Network::Mainnet && depths.final_ < Depths::MAINNET_FINAL {
            return Err(GroupError::MainnetFinal);
        }
        Ok(Self { wallet, members, quorum, depths, dust, predecessor: None })
    }

    /// Puts the members into this script order, for a wallet that another program made. An empty list changes nothing.
    pub fn in_order(self, names: &[String]) -> Result<Self, GroupError> {
        if names.is_empty() {
            return Ok(self);
        }
        let named = |name: &String| self.members.iter().find(|member| member.name == *name).cloned();
        let members: Vec<Member> =
            names.iter().map(named).collect::<Option<_>>().ok_or(WalletError::Order)?;
        let wallet = self.wallet.in_order(members.iter().map(|member| member.key.clone()).collect())?;
        Ok(Self { wallet, members, ..self })
    }

    /// The list that [`Self::in_order`] needs to make this group. It is empty for the default order.
    pub fn script_order(&self) -> Vec<String> {
        if self.wallet.keys().is_sorted() {
            return Vec::new();
        }
        self.members.iter().map(|member| member.name.clone()).collect()
    }

    /// Fails if an address is expected and the group has another one.
    pub fn expecting(self, address: Option<&str>) -> Result<Self, GroupError> {
        let own = self.wallet.address().to_string();
        if address.is_none_or(|address| address == own) {
            Ok(self)
        } else {
            Err(GroupError::OtherAddress(own))
        }
    }

    /// Adds the group from which this group's coins come.
    pub fn after(self, predecessor: Predecessor) -> Result<Self, GroupError> {
        if predecessor.wallet.network() != self.network() {
            return Err(GroupError::ForeignPredecessor);
        }
        if predecessor.id() == self.id() {
            return Err(GroupError::OwnPredecessor);
        }
        Ok(Self { predecessor: Some(predecessor), ..self })
    }

    /// Keys and threshold, and the script and address that follow from them.
    pub fn wallet(&self) -> &Wallet {
        &self.wallet
    }

    /// The hash of the wallet: see [`GroupId`].
    pub fn id(&self) -> GroupId {
        self.wallet.group_id()
    }

    pub fn network(&self) -> Network {
        self.wallet.network()
    }

    /// How many members must sign a transaction.
    pub fn threshold(&self) -> Threshold {
        self.wallet.threshold()
    }

    /// How many members must approve a proposal before any of them signs it.
    pub fn quorum(&self) -> Quorum {
        self.quorum
    }

    /// How deep coins and payments must lie before members rely on them.
    pub fn depths(&self) -> Depths {
        self.depths
    }

    /// Coins below this are never an input.
    pub fn dust(&self) -> Sompi {
        self.dust
    }

    /// The group whose coins move here. None if the group begins with coins of its own.
    pub fn predecessor(&self) -> Option<&Predecessor> {
        self.predecessor.as_ref()
    }

    /// Members in script order.
    pub fn members(&self) -> &[Member] {
        &self.members
    }

    /// The member at this place, if the group has so many.
    pub fn member(&self, index: MemberIndex) -> Option<&Member> {
        self.members.get(usize::from(index.0))
    }

    /// All indices in script order.
    pub fn indices(&self) -> impl Iterator<Item = MemberIndex> + use<> {
        (0..self.wallet.threshold().members()).map(MemberIndex)
    }

    pub fn index_by_name(&self, name: &str) -> Option<MemberIndex> {
        self.indices().find(|i| self.members[usize::from(i.0)].name == name)
    }

    /// The place of the member that uses this id in gossip.
    pub fn index_by_transport(&self, transport: TransportId) -> Option<MemberIndex> {
        self.indices().find(|i| self.members[usize::from(i.0)].transport == transport)
    }

    pub fn config_digest(&self) -> ConfigDigest {
        let transports: Vec<TransportId> = self.members.iter().map(|m| m.transport).collect();
        let mut bytes = borsh::to_vec(&(self.quorum, self.depths, self.dust, transports))
            .expect("a vector takes all bytes");
        // Members that wait for other coins must not promise anything together. Without a predecessor, the digest is
        // the same as in earlier versions.
        if let Some(predecessor) = &self.predecessor {
            bytes.extend(
                borsh::to_vec(&(predecessor.id(), predecessor.dust)).expect("a vector takes all bytes"),
            );
        }
        ConfigDigest::from_bytes(tagged_hash(CONFIG_DIGEST_TAG, &bytes))
    }
}

fn refuse_doubles(members: &[Member]) -> Result<(), GroupError> {
    for (at, member) in members.iter().enumerate() {
        for other in &members[..at] {
            if other.name == member.name {
                return Err(GroupError::SameName(member.name.clone()));
            }
            if other.transport == member.transport {
                return Err(GroupError::SameTransport(other.name.clone(), member.name.clone()));
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Digest;
    use secp256k1::{Keypair, SECP256K1, SecretKey};

    fn member(seed: u8) -> Member {
        let pair = Keypair::from_secret_key(SECP256K1, &SecretKey::from_slice(&[seed; 32]).unwrap());
        let bytes = pair.x_only_public_key().0.serialize().to_vec();
        let key = MemberKey::from_bytes(SignatureScheme::Schnorr, bytes).unwrap();
        Member { name: format!("member-{seed}"), key, transport: TransportId(Digest([seed; 32])) }
    }

    fn group_of(members: Vec<Member>, quorum: u8, depths: Depths, dust: u64) -> Result<Group, GroupError> {
        Group::new(Network::Simnet, SignatureScheme::Schnorr, 2, Some(quorum), members, depths, Sompi(dust))
    }

    fn three() -> Vec<Member> {
        (1..=3).map(member).collect()
    }

    fn plain(members: Vec<Member>) -> Result<Group, GroupError> {
        group_of(members, 2, Depths::default(), 2_000_000)
    }

    #[test]
    fn members_are_in_script_order_however_they_are_listed() {
        let (group, mut backward) = (plain(three()).unwrap(), three());
        backward.reverse();
        assert_eq!(plain(backward), Ok(group.clone()));
        let keys: Vec<MemberKey> = group.members().iter().map(|member| member.key.clone()).collect();
        assert_eq!(keys, group.wallet().keys());
        for index in group.indices() {
            let member = group.member(index).unwrap();
            assert_eq!(group.index_by_name(&member.name), Some(index));
            assert_eq!(group.index_by_transport(member.transport), Some(index));
        }
        assert_eq!(group.member(MemberIndex(3)), None);
    }

    #[test]
    fn terms_change_the_config_digest_and_not_the_group_id() {
        let depths = |coin, deposit, settled, final_| Depths { coin, deposit, settled, final_ };
        let mut moved = three();
        moved[0].transport = TransportId(Digest([9; 32]));
        let mut renamed = three();
        renamed[0].name = "another".to_owned();
        let group = plain(three()).unwrap();
        let mut digests = vec![group.config_digest()];
        for other in [
            group_of(three(), 3, Depths::default(), 2_000_000),
            group_of(three(), 2, Depths::default(), 2_000_001),
            group_of(three(), 2, depths(101, 1_000, 1_000, 36_000), 2_000_000),
            group_of(three(), 2, depths(100, 1_001, 1_000, 36_000), 2_000_000),
            group_of(three(), 2, depths(100, 1_000, 1_001, 36_000), 2_000_000),
            group_of(three(), 2, depths(100, 1_000, 1_000, 36_001), 2_000_000),
            plain(moved),
        ] {
            let other = other.unwrap();
            assert_eq!(other.id(), group.id());
            assert!(!digests.contains(&other.config_digest()));
            digests.push(other.config_digest());
        }
        assert_eq!(plain(renamed).unwrap().config_digest(), group.config_digest());
    }

    #[test]
    fn a_predecessor_changes_the_config_digest_and_is_another_group_of_the_same_network() {
        let wallet = |network, seeds: std::ops::RangeInclusive<u8>| {
            let keys = seeds.map(|seed| member(seed).key).collect();
            Wallet::new(network, SignatureScheme::Schnorr, 2, keys).unwrap()
        };
        let of = |wallet, dust| Predecessor { wallet, dust: Sompi(dust) };
        let group = plain(three()).unwrap();
        let after = |predecessor| group.clone().after(predecessor);
        let old = || wallet(Network::Simnet, 4..=6);
        let (one, other) = (after(of(old(), 1)).unwrap(), after(of(old(), 2)).unwrap());
        assert_eq!(one.id(), group.id());
        assert_eq!(one.predecessor().map(Predecessor::id), Some(old().group_id()));
        assert_ne!(one.config_digest(), group.config_digest());
        assert_ne!(one.config_digest(), other.config_digest());
        assert_eq!(after(of(group.wallet().clone(), 1)), Err(GroupError::OwnPredecessor));
        let foreign = of(wallet(Network::Devnet, 4..=6), 1);
        assert_eq!(after(foreign), Err(GroupError::ForeignPredecessor));
    }

    #[test]
    fn ids_and_address_are_these_on_every_machine() {
        let group = plain(three()).unwrap();
        let found =
            [group.id().to_string(), group.config_digest().to_string(), group.wallet().address().to_string()];
        assert_eq!(
            found,
            [
                "f5be7c724cea81bbc3c2fcb884c228628be86ff06c8abf42d24f064f3b843c16",
                "5abea97c5424b31ac7a55c1acba564bd9d59eb7b2b7a2a063456aca25a7b940e",
                "kaspasim:pqvhf8yc9fnttg7qtnh2w0wnqqy48qknytqezq2d6ptheh2qhffqx6r62uc9g",
            ]
        );
    }

    #[test]
    fn members_that_share_a_name_a_transport_or_a_key_cannot_form_a_group() {
        let with = |change: fn(&mut Member, &Member)| {
            let mut members = three();
            let first = members[0].clone();
            change(&mut members[2], &first);
            plain(members).unwrap_err()
        };
        assert!(matches!(with(|m, first| m.name = first.name.clone()), GroupError::SameName(_)));
        assert!(matches!(with(|m, first| m.transport = first.transport), GroupError::SameTransport(_, _)));
        let same_key = with(|m, first| m.key = first.key.clone());
        assert!(matches!(same_key, GroupError::Wallet(WalletError::SameKey(_))));
    }

    #[test]
    fn depths_rise_and_mainnet_waits_an_hour() {
        let refused = |coin, deposit, settled, final_| {
            group_of(three(), 2, Depths { coin, deposit, settled, final_ }, 0).err()
        };
        assert_eq!(refused(0, 0, 1, 1), None);
        for (coin, deposit, settled, final_) in [(2, 0, 1, 9), (0, 9, 1, 8), (0, 0, 9, 8), (0, 0, 0, 9)] {
            assert_eq!(refused(coin, deposit, settled, final_), Some(GroupError::Depths));
        }
        let short = Depths { final_: 35_999, ..Depths::default() };
        let mainnet = Group::new(
            Network::Mainnet,
            SignatureScheme::Schnorr,
            2,
            None,
            three(),
            short,
            Group::DEFAULT_DUST,
        );
        assert_eq!(mainnet, Err(GroupError::MainnetFinal));
    }
}
