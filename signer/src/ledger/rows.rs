//! The ledger's database rows. The first byte of a key is the kind of row, and the first byte of a value is its format.

use std::ops::Range;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_core::AcceptedTransaction;
use igra_events::hyperlane::Route;
use igra_group::Sompi;
use igra_tx::{EventKey, Outpoint, Script, TransactionId};

use super::LedgerError;
use crate::store::LedgerChange;

const FORMAT: u8 = 1;

// Rows of the next two kinds are deleted all the time. They sort before the state, so that no search for another kind
// of row has to step over the deleted ones.
/// By DAA score: a [`super::recent::Block`], until it is final.
pub(super) const RECENT: u8 = b'#';
/// By account and position: a [`super::recent::Forward`], as long as its block is kept.
const ACCOUNT: u8 = b'$';

/// The number of the log's last entry that [`super::deposit_index`] has read.
pub(super) const INDEXED: &[u8] = b"=indexed";
pub(super) const SPAN: &[u8] = b"=recent";
/// The scripts of all reserves that a policy has had.
pub(super) const RESERVES: &[u8] = b"=reserves";
pub(super) const STATE: &[u8] = b"=state";
/// The position of [`super::rejections`] in the log.
pub(super) const REJECTIONS_INDEXED: &[u8] = b"=stops";
/// The [`BlockTime`] up to which blocks could not be read, when reading the chain last restarted.
pub(super) const UNREAD: &[u8] = b"=unread";
/// By the script of a deposit address and the number of the log's entry: the id of a forward.
const ADDRESS: u8 = b'a';
/// By position: a [`LedgerEntry`] transaction.
pub(super) const ENTRY: u8 = b'b';
/// By outpoint: the UTXO's amount, until the ledger records its spend. It is 0 for a foreign UTXO.
const COIN: u8 = b'c';
/// By position: the time at which a transaction that pays or voids requests became final at this member.
pub(super) const ENDED: u8 = b'e';
/// By event key: the request, imported from the audit log of another database.
const IMPORTED: u8 = b'i';
/// By route, nonce and id: a Hyperlane message that this member has accepted.
const MESSAGE: u8 = b'm';
/// By a customer's transaction and the number of the log's entry: the id of a forward.
const ORIGIN: u8 = b'o';
/// By position: the time of the audit entry about a transaction, until that position is final.
pub(super) const QUEUED: u8 = b'q';
/// By transaction: the time of its block and the sum of its outputs, until the ledger records it as final.
const SIGHTED: u8 = b's';
/// By the position after a block: its time and its id, until it is final. See [`super::clock`].
pub(super) const TICK: u8 = b'k';
/// By event key: the number of the audit entry that has the request.
const TAKEN: u8 = b't';
/// By transaction: the [`StoredVia`] of a deposit.
const VIA: u8 = b'v';
/// By event key: the number of the audit entry with a rejection. See [`super::rejections`].
const REJECTION: u8 = b'x';
/// By event key and name: the name of a person who has approved the held payment.
const APPROVER: u8 = b'y';

/// A transaction's position in the ledger. It is the same at every member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LedgerPosition {
    /// The DAA score of the block that accepted the transaction.
    pub daa_score: u64,
    pub transaction: TransactionId,
}

/// A block of the chain, and its time in seconds since 1970.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct BlockTime {
    pub daa_score: u64,
    pub time: u64,
}

/// The details of an accepted transaction that the node reports and the core does not store.
pub(crate) struct TransactionDetails {
    pub transaction: AcceptedTransaction,
    pub block: BlockTime,
    /// The amount of each input, or zero for a foreign input. Empty if the node does not report the spent UTXOs.
    pub inputs: Vec<(Outpoint, Sompi)>,
    /// None if the transaction spends a UTXO of the group, or if its origin cannot be determined.
    pub via: Option<StoredVia>,
}

/// How a deposit from outside arrived. New variants are added at the end, because their position is part of the format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum StoredVia {
    Direct,
    Mining,
    /// A forward of this UTXO from the deposit address of this account.
    Account(u32, Outpoint),
    /// A direct deposit whose inputs all spend this pay-to-script-hash script.
    ScriptHash([u8; 35]),
}

/// The ledger's record of a final transaction. The core's records have the other details.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct LedgerEntry {
    /// The ledger's time at the transaction's block.
    pub time: u64,
    /// The sum of all changes of the balance, including this transaction's.
    pub sum: i128,
    /// The sum of the group's UTXOs that the transaction spends.
    pub spent: Option<Sompi>,
    /// The sum of its outputs.
    pub outputs: Option<Sompi>,
}

impl LedgerPosition {
    /// The position after all transactions of a block.
    pub(crate) const fn after(daa_score: u64) -> Self {
        Self { daa_score, transaction: TransactionId::from_bytes([0xff; 32]) }
    }

    /// The position before all transactions of a block.
    pub(super) const fn before(daa_score: u64) -> Self {
        Self { daa_score, transaction: TransactionId::from_bytes([0; 32]) }
    }

    /// An encoding that sorts in the order of the positions.
    pub(crate) fn to_bytes(self) -> Vec<u8> {
        [self.daa_score.to_be_bytes().as_slice(), self.transaction.as_bytes()].concat()
    }

    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (daa_score, transaction) = bytes.split_first_chunk()?;
        let transaction = TransactionId::from_bytes(transaction.try_into().ok()?);
        Some(Self { daa_score: u64::from_be_bytes(*daa_score), transaction })
    }

    pub(super) fn key(self, kind: u8) -> Vec<u8> {
        [vec![kind], self.to_bytes()].concat()
    }

    /// None if the row is of another kind.
    pub(super) fn of_key(kind: u8, key: &[u8]) -> Option<Self> {
        Self::from_bytes(key.strip_prefix(&[kind])?)
    }
}

impl BlockTime {
    pub(super) fn place(self) -> LedgerPosition {
        LedgerPosition::after(self.daa_score)
    }
}

impl TransactionDetails {
    pub(super) fn into_rows(self) -> impl Iterator<Item = LedgerChange> {
        let Self { transaction, block, inputs, .. } = self;
        let outputs = transaction.outputs.iter().filter(|_| transaction.by_group);
        let outputs = outputs.fold(Sompi::ZERO, |sum, output| sum.saturating_add(output.amount));
        let coins = inputs.into_iter().map(|(coin, amount)| (coin_key(&coin), Some(encode(&amount))));
        coins.chain([(sighted_key(&transaction.id), Some(encode(&(block.time, outputs))))])
    }

    pub(super) fn via_row(&self) -> Option<LedgerChange> {
        self.via.map(|via| (via_key(&self.transaction.id), Some(encode(&via))))
    }
}

/// The keys in which this prefix is followed by one of these DAA scores or entry numbers.
pub(super) fn keys_at(prefix: &[u8], scores: Range<u64>) -> Range<Vec<u8>> {
    key_at(prefix, scores.start)..key_at(prefix, scores.end)
}

pub(super) fn key_at(prefix: &[u8], daa_score: u64) -> Vec<u8> {
    [prefix, daa_score.to_be_bytes().as_slice()].concat()
}

pub(super) fn forwards_of(account: u32) -> Vec<u8> {
    [&[ACCOUNT], account.to_be_bytes().as_slice()].concat()
}

pub(super) fn deposits_to(address: &Script) -> Vec<u8> {
    [&[ADDRESS], address.bytes.as_slice()].concat()
}

pub(super) fn deposits_by(transaction: &TransactionId) -> Vec<u8> {
    [&[ORIGIN], transaction.as_bytes().as_slice()].concat()
}

pub(super) fn approvers_of(event: &EventKey) -> Vec<u8> {
    [&[APPROVER], event.as_bytes().as_slice()].concat()
}

pub(super) fn rejection(event: &EventKey) -> Vec<u8> {
    key_at(&[&[REJECTION], event.as_bytes().as_slice()].concat(), 0)
}

pub(super) fn queued(place: LedgerPosition, time: u64) -> LedgerChange {
    (place.key(QUEUED), Some(encode(&time)))
}

pub(super) fn coin_key(coin: &Outpoint) -> Vec<u8> {
    [&[COIN], coin.transaction.as_bytes().as_slice(), &coin.index.to_be_bytes()].concat()
}

pub(super) fn messages_of(Route { origin, sender, destination }: Route) -> Vec<u8> {
    [&[MESSAGE], origin.to_be_bytes().as_slice(), &sender.0, &destination.to_be_bytes()].concat()
}

pub(super) fn sighted_key(transaction: &TransactionId) -> Vec<u8> {
    [&[SIGHTED], transaction.as_bytes().as_slice()].concat()
}

pub(super) fn taken_key(event: &EventKey) -> Vec<u8> {
    [&[TAKEN], event.as_bytes().as_slice()].concat()
}

pub(super) fn via_key(transaction: &TransactionId) -> Vec<u8> {
    [&[VIA], transaction.as_bytes().as_slice()].concat()
}

pub(super) fn imported_key(event: &EventKey) -> Vec<u8> {
    [&[IMPORTED], event.as_bytes().as_slice()].concat()
}

pub(super) fn encode(value: &impl BorshSerialize) -> Vec<u8> {
    borsh::to_vec(&(FORMAT, value)).expect("a vector takes all bytes")
}

pub(super) fn decode<T: BorshDeserialize>(value: &[u8]) -> Result<T, LedgerError> {
    let bytes = value.strip_prefix(&[FORMAT]).ok_or(LedgerError::Unreadable)?;
    borsh::from_slice(bytes).map_err(|_| LedgerError::Unreadable)
}
