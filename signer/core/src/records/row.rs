//! A row is one change of the database. Rows are kept in column families.

use borsh::BorshSerialize;
use strum::{Display, IntoStaticStr, VariantArray};

/// The version in which records are written. Records of earlier versions can be read.
pub(crate) const VERSION: u8 = 12;
/// The version that the first release wrote.
pub(crate) const FIRST_VERSION: u8 = 4;

/// A column family of the database: one kind of row. Stored keys contain a family's position in this list, so a new
/// family goes at its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[derive(Display, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Family {
    /// Records that exist once, for example the epoch, the halt and the quarantine.
    Meta,
    /// Events that are open, with their evidence.
    Event,
    /// This signer's approvals, by promise number.
    Approval,
    /// The proposals that this signer approved, and the transactions that they build on.
    Proposal,
    /// Approvals of enough members for a proposal.
    Certificate,
    /// This signer's partial signatures, and the transactions that they sign.
    Partial,
    /// Signed transactions until they are final, or can never become final.
    Outbox,
    /// Approved payments that the chain has not accepted yet. They count against the spending limits.
    Volume,
    /// Accepted transactions of the group, and how far the chain was followed.
    Chain,
    /// Events that ended; they are never paid again.
    Tombstone,
    /// Objections to paying an event, for example because an administrator cancelled it.
    Held,
    /// The records of closed events, and the last events that were refused.
    Ring,
    /// The keys of the rows that the next start reads.
    Live,
    /// The final transaction that spent each UTXO.
    Spend,
    /// The payments of accepted transactions, in the order of the chain.
    Paid,
    /// The audit log, by number.
    Audit,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub family: Family,
    /// The row's key in its column family. Rows are read in the order of their keys.
    pub key: Vec<u8>,
    /// The value. None deletes the row.
    pub value: Option<Vec<u8>>,
    /// Whether the row must be synced to the disk before the step's effects.
    pub promise: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    /// A newer version wrote the row. This version must not continue, because it could overlook signing records.
    #[error("a record in {family} under {key} was written by a newer version ({version})")]
    Newer {
        family: Family,
        /// Its key in hex.
        key: String,
        version: u8,
    },
    /// The disk failed, or the database was changed from outside.
    #[error("a record in {family} under {key} cannot be read")]
    Damaged {
        family: Family,
        /// Its key in hex.
        key: String,
    },
}

impl Family {
    /// Every family. Their order is part of the database's format.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The name of its column family.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// Serialises a value in the present version of the records.
pub(crate) fn encode(value: &impl BorshSerialize) -> Vec<u8> {
    let mut bytes = vec![VERSION];
    borsh::to_writer(&mut bytes, value).expect("a vector takes all bytes");
    bytes
}
