//! The member's ledger: every final transaction that changed the group's UTXOs, in the order of the chain.
//!
//! The [`LedgerWriter`] follows the audit log, and records each transaction when it is final. All members reach the same
//! order, so a ledger position means the same at each of them. The writer also reconciles the ledger's balance with the
//! node's UTXOs. A period in which the two may differ is a *gap*, and is always reported.
//!
//! The ledger also has a copy of the [`recent`] blocks, from which clients learn of transactions that are not final.
//!
//! No payment depends on the ledger. Relayers read from it which bridge messages a member has accepted. The API reads
//! who may cancel a request, and who has cancelled or vetoed one.

mod activity;
mod balances;
mod clock;
mod consolidations;
mod deposit_index;
mod ended;
mod feed;
mod forwards;
mod items;
mod lookup;
mod messages;
mod provisional;
mod recent;
mod rejections;
mod requests;
mod reserves;
mod rows;
mod state;
#[cfg(test)]
pub(crate) mod tests;
mod writer;

use std::{collections::BTreeMap, sync::Mutex};

use igra_api::ActivityPeriod;
use igra_core::{Family, StoredEnd, StoredTransaction};
use igra_group::{Depths, Group, Network, Sompi};
use igra_scripts::deposit::Deposits;
use igra_tx::{EventKey, Outpoint, Script, TransactionId};
use tokio::sync::{Semaphore, watch};

pub(crate) use balances::{Balances, Point};
pub(crate) use clock::ChainChange;
pub(crate) use deposit_index::{DepositQuery, Forwarded};
pub(crate) use feed::{FeedExcerpt, FeedRange, Start};
pub(crate) use items::Deposit;
pub(crate) use lookup::Located;
pub(crate) use provisional::{Listing, ProvisionalCursor, Unlisted};
use reserves::Reserves;
pub(crate) use rows::{BlockTime, LedgerPosition, StoredVia, TransactionDetails};
pub(crate) use state::Gap;
use state::State;
pub(crate) use writer::{CoreProgress, LedgerWriter};

use crate::store::{Store, StoreError};

/// The most concurrent long polls. Each holds a connection that other clients may need.
const MAX_WAITING: usize = 64;

pub(crate) struct Ledger {
    store: Store,
    network: Network,
    wallet: Script,
    deposit_addresses: Deposits,
    depths: Depths,
    dust: Sompi,
    /// The periods that [`Self::activity`] has counted, by their number.
    counted: Mutex<BTreeMap<u64, ActivityPeriod>>,
    /// Updated only after the rows that it describes are written.
    state: watch::Sender<State>,
    /// Signalled after the copy of the recent blocks has changed.
    blocks: watch::Sender<()>,
    reserves: watch::Sender<Reserves>,
    waiting: Semaphore,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum LedgerError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("a row of the ledger is corrupt, or was written by a newer version")]
    Unreadable,
}

impl Ledger {
    /// If the database has no ledger, it is built from the first entry of the audit log. The same holds if the ledger's
    /// state is unreadable, because the ledger must not keep a member from paying.
    pub(crate) fn open(store: Store, group: &Group) -> Result<Self, StoreError> {
        let state = store.ledger_value(rows::STATE)?.and_then(|value| rows::decode(&value).ok());
        let ever = store.ledger_value(rows::RESERVES)?.and_then(|value| rows::decode(&value).ok());
        Ok(Self {
            store,
            network: group.network(),
            wallet: Script::of_wallet(group.wallet()),
            deposit_addresses: Deposits::of(group.wallet()),
            depths: group.depths(),
            dust: group.dust(),
            counted: Mutex::default(),
            state: watch::channel(state.unwrap_or_default()).0,
            blocks: watch::channel(()).0,
            reserves: watch::Sender::new(Reserves { ever: ever.unwrap_or_default(), ..Reserves::default() }),
            waiting: Semaphore::new(MAX_WAITING),
        })
    }

    /// Stores the data of these blocks that the core does not keep. Call it before the core receives the blocks.
    pub(crate) fn note_blocks(
        &self,
        stretch: &ChainChange,
        sightings: Vec<TransactionDetails>,
    ) -> Result<(), LedgerError> {
        let through = self.state.borrow().through.daa_score;
        let mut changes = self.ticks_of(stretch, through)?;
        changes.extend(self.recent_changes(stretch, &sightings)?);
        changes.extend(sightings.iter().filter_map(TransactionDetails::via_row));
        let sightings = sightings.into_iter().filter(|sighting| sighting.block.daa_score > through);
        changes.extend(sightings.flat_map(TransactionDetails::into_rows));
        if !changes.is_empty() {
            self.store.write_ledger(changes)?;
            self.blocks.send_replace(());
        }
        Ok(())
    }

    /// Records that the blocks up to this one could not be read. Call it before the core learns of the gap.
    pub(crate) fn note_unread(&self, to: BlockTime) -> Result<(), LedgerError> {
        Ok(self.store.write_ledger(vec![(rows::UNREAD.to_vec(), Some(rows::encode(&to)))])?)
    }

    /// Waits until the ledger is reconciled beyond `place`. Returns false at once if too many callers are waiting.
    pub(crate) async fn until_beyond(&self, place: LedgerPosition) -> bool {
        let Ok(_permit) = self.waiting.try_acquire() else { return false };
        self.state.subscribe().wait_for(|state| state.checked.place() > place).await.is_ok()
    }

    pub(crate) fn watch_blocks(&self) -> watch::Receiver<()> {
        self.blocks.subscribe()
    }

    /// Waits until there are new blocks. Returns false at once if too many wait already.
    pub(crate) async fn until_blocks(&self, blocks: &mut watch::Receiver<()>) -> bool {
        let Ok(_permit) = self.waiting.try_acquire() else { return false };
        blocks.changed().await.is_ok()
    }

    /// The last block up to which the ledger is reconciled with the node's UTXOs. The feed ends there.
    pub(crate) fn checked(&self) -> BlockTime {
        self.state.borrow().checked
    }

    fn value<T: borsh::BorshDeserialize>(&self, key: &[u8]) -> Result<Option<T>, LedgerError> {
        self.store.ledger_value(key)?.map(|value| rows::decode(&value)).transpose()
    }

    /// A corrupt row counts as missing, because an index must not hold up the ledger's writer.
    fn readable<T: borsh::BorshDeserialize>(&self, key: &[u8]) -> Result<Option<T>, LedgerError> {
        Ok(self.store.ledger_value(key)?.and_then(|value| rows::decode(&value).ok()))
    }

    fn transaction(&self, id: &TransactionId) -> Result<Option<StoredTransaction>, LedgerError> {
        let value = self.store.reader().value(Family::Chain, &StoredTransaction::key(id))?;
        Ok(value.as_deref().and_then(StoredTransaction::read))
    }

    fn end(&self, event: &EventKey) -> Result<Option<StoredEnd>, LedgerError> {
        let value = self.store.reader().value(Family::Tombstone, event.as_bytes())?;
        Ok(value.as_deref().and_then(StoredEnd::read))
    }

    /// The sum of the group's UTXOs among these outpoints. None if the amount of one is unknown.
    fn sum_of(&self, coins: &[Outpoint]) -> Result<Option<Sompi>, LedgerError> {
        let mut sum = Sompi::ZERO;
        for coin in coins {
            let Some(amount) = self.amount_of(coin)? else { return Ok(None) };
            sum = sum.saturating_add(amount);
        }
        Ok(Some(sum))
    }

    fn amount_of(&self, coin: &Outpoint) -> Result<Option<Sompi>, LedgerError> {
        if let Some(amount) = self.value(&rows::coin_key(coin))? {
            return Ok(Some(amount));
        }
        Ok(self.transaction(&coin.transaction)?.map(|maker| {
            let output = maker.pays.iter().find(|(index, _)| *index == coin.index);
            output.map_or(Sompi::ZERO, |(_, amount)| *amount)
        }))
    }
}
