//! Checks whose store it is. That is kept in the default column family, apart from the core's records.

use std::path::Path;

use igra_group::{Depths, Group, GroupId, MemberIndex, Network, Predecessor, Sompi};
use rocksdb::WriteOptions;
use serde::{Deserialize, Serialize};

use super::{Db, StoreError};

/// The schema that this program writes. It refuses a store with a higher one.
pub const SCHEMA: u32 = 1;

const SCHEMA_KEY: &[u8] = b"schema";
const IDENTITY_KEY: &[u8] = b"identity";

/// The network, group and member that a store belongs to, from the day it is made.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    /// The Kaspa network. A signer on another network cannot open the store.
    pub network: Network,
    /// The group's id. A signer of another group cannot open the store.
    pub group: GroupId,
    /// The member's public key in hex, because names may change.
    pub member_key: String,
    /// The identity of the volume, if the configuration has one.
    pub volume: Option<String>,
    /// `None` in a store from a version that did not keep them. Such a store takes those with which it is opened.
    #[serde(default)]
    pub terms: Option<Terms>,
    /// The group whose coins move to this one.
    #[serde(default)]
    pub predecessor: Option<GroupId>,
}

/// The settings that all members must share besides the group's id. They cannot change in a group that has made
/// promises.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms {
    /// The number of approvals that a certificate needs.
    pub quorum: u8,
    /// The depths from which coins may be spent, and from which transactions are settled and final.
    pub depths: Depths,
    /// Coins below this amount are never an input.
    pub dust_sompi: Sompi,
}

impl Terms {
    /// Each value with its name in the configuration.
    fn named(&self) -> [(&'static str, u64); 6] {
        let Self { quorum, depths: Depths { coin, deposit, settled, final_ }, dust_sompi } = *self;
        [
            ("quorum", quorum.into()),
            ("depths.coin", coin),
            ("depths.deposit", deposit),
            ("depths.settled", settled),
            ("depths.final", final_),
            ("dustSompi", dust_sompi.0),
        ]
    }
}

impl Identity {
    /// The identity of a member's store. `None` if the group has no such member.
    pub fn of(group: &Group, me: MemberIndex, volume: Option<String>) -> Option<Self> {
        let member_key = group.member(me)?.key.to_string();
        let (quorum, depths, dust_sompi) = (group.quorum().get(), group.depths(), group.dust());
        let terms = Some(Terms { quorum, depths, dust_sompi });
        let predecessor = group.predecessor().map(Predecessor::id);
        Some(Self { network: group.network(), group: group.id(), member_key, volume, terms, predecessor })
    }
}

/// Compares the store's identity with the expected one, or writes it into a new store. Returns whether the store was
/// made on another volume. The store keeps the name of that volume until [`introduce`] is called again.
pub(super) fn admit(db: &Db, dir: &Path, expected: &Identity, new: bool) -> Result<bool, StoreError> {
    if new && db.get(SCHEMA_KEY).map_err(|source| StoreError::reading(dir, source))?.is_none() {
        introduce(db, expected)?;
        // In a table, the identity outlives the loss of the log.
        return db.flush().map(|()| false).map_err(StoreError::Write);
    }
    let found = read(db, dir)?;
    compare(&found, expected, dir)?;
    let other_volume = found.volume != expected.volume;
    if found.terms.is_none() && expected.terms.is_some() {
        introduce(db, &Identity { volume: found.volume, ..expected.clone() })?;
    }
    Ok(other_volume)
}

/// Reads whose store it is. Fails if the store's schema is newer than this program.
pub(super) fn read(db: &Db, dir: &Path) -> Result<Identity, StoreError> {
    let nameless = || StoreError::Nameless { dir: dir.to_owned() };
    let schema =
        db.get(SCHEMA_KEY).map_err(|source| StoreError::reading(dir, source))?.ok_or_else(nameless)?;
    let found = schema.try_into().map(u32::from_be_bytes).map_err(|_| nameless())?;
    if found > SCHEMA {
        return Err(StoreError::NewerSchema { dir: dir.to_owned(), found, known: SCHEMA });
    }
    let identity =
        db.get(IDENTITY_KEY).map_err(|source| StoreError::reading(dir, source))?.ok_or_else(nameless)?;
    serde_json::from_slice(&identity).map_err(|_| nameless())
}

/// Writes whose store it is.
pub(super) fn introduce(db: &Db, identity: &Identity) -> Result<(), StoreError> {
    let mut batch = rocksdb::WriteBatch::default();
    batch.put(SCHEMA_KEY, SCHEMA.to_be_bytes());
    batch.put(IDENTITY_KEY, serde_json::to_vec(identity).expect("an identity is texts and numbers only"));
    let mut options = WriteOptions::default();
    options.set_sync(true);
    db.write_opt(batch, &options).map_err(StoreError::Write)
}

fn compare(found: &Identity, expected: &Identity, dir: &Path) -> Result<(), StoreError> {
    let dir = dir.to_owned();
    let parts = [
        ("network", found.network.to_string(), expected.network.to_string()),
        ("group", found.group.to_string(), expected.group.to_string()),
        ("the member with the key", found.member_key.clone(), expected.member_key.clone()),
        ("a group with the predecessor", shown(found.predecessor), shown(expected.predecessor)),
    ];
    if let Some((what, found, expected)) = parts.into_iter().find(|(_, found, expected)| found != expected) {
        return Err(StoreError::Other { dir, what, found, expected });
    }
    let (Some(found), Some(expected)) = (found.terms, expected.terms) else { return Ok(()) };
    let both = found.named().into_iter().zip(expected.named());
    match both.into_iter().find(|(found, expected)| found != expected) {
        Some(((field, found), (_, expected))) => Err(StoreError::Terms { dir, field, found, expected }),
        None => Ok(()),
    }
}

fn shown(predecessor: Option<GroupId>) -> String {
    predecessor.map_or_else(|| "none".to_owned(), |id| id.to_string())
}
