//! Writes the ledger: follows the audit log, records final transactions, and reconciles the balance with the UTXOs.

use std::{collections::BTreeSet, sync::Arc};

use igra_core::{AuditEntry, AuditFact, FinalCoins, StoredTransaction};
use igra_group::Sompi;

use super::{
    BlockTime, Ledger, LedgerError, LedgerPosition, State, ended, messages,
    rows::{self, ENTRY, LedgerEntry, QUEUED, TICK},
};
use crate::{audit::stored, store::LedgerChange};

/// Users filter the log by this target.
const LOG: &str = "igra_signer::books::keeper";

/// The most audit entries, or transactions, in one write.
const AT_ONCE: usize = 2_000;
/// The number of deposits that the group's web page shows.
const RECENT_DEPOSITS: usize = 10;
/// A node's UTXOs may be a moment ahead of its chain, and repeatedly by the same amount if the UTXOs have equal
/// amounts. So a new difference counts only once it was found this often in a row.
pub(super) const SAME_DIFFERENCES: u8 = 10;

/// The core's progress. All of it is committed to the database.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct CoreProgress {
    /// The newest entry of the audit log.
    pub entry: u64,
    /// The DAA score up to which transactions are final.
    pub through: u64,
    /// The group's final UTXOs, as of the last time that the core could determine them.
    pub coins: Option<Arc<FinalCoins>>,
}

/// The only writer of the ledger's state and of its final transactions.
pub(crate) struct LedgerWriter {
    ledger: Arc<Ledger>,
    /// Scans of queued rows and ticks start here, because RocksDB would step over each deleted row before it.
    queued_from: LedgerPosition,
    /// The `through` of the `FinalCoins` that were last reconciled.
    compared: u64,
    /// The unconfirmed offset that the last reconciliations found, and how many in a row found it.
    unconfirmed_offset: Option<(i128, u8)>,
}

struct PendingWrite {
    state: State,
    changes: Vec<LedgerChange>,
    /// The transactions that the audit entries of this write have mentioned so far.
    named: BTreeSet<LedgerPosition>,
}

impl LedgerWriter {
    pub(crate) fn new(ledger: Arc<Ledger>) -> Self {
        Self { ledger, queued_from: LedgerPosition::before(0), compared: 0, unconfirmed_offset: None }
    }

    /// The time up to which the ledger is reconciled, and the number of its gaps.
    pub(crate) fn reach(&self) -> (u64, usize) {
        let state = self.ledger.state.borrow();
        (state.checked.time, state.gaps.len())
    }

    /// Writes one batch to the ledger, and returns whether more work is left. Blocks on the disk.
    pub(crate) fn work(&mut self, progress: &CoreProgress) -> Result<bool, LedgerError> {
        if self.read_log(progress.entry)? {
            return Ok(true);
        }
        let mut draft = self.draft();
        // `chain` writes this row before it notifies the core, so the gap is recorded before any later transaction.
        let unread = self.ledger.value::<BlockTime>(rows::UNREAD)?;
        if let Some(to) = unread.filter(|to| to.daa_score > draft.state.through.daa_score) {
            draft.state.through = BlockTime { time: to.time.max(draft.state.through.time), ..to };
            draft.state.note_gap();
        }
        let is_due = |coins: &&FinalCoins| {
            coins.through > self.compared && coins.through >= draft.state.through.daa_score
        };
        let coins = progress.coins.as_deref().filter(is_due);
        let through = coins.map_or(progress.through, |coins| coins.through);
        let left = self.record_up_to(through, &mut draft)?;
        if let Some(coins) = coins.filter(|_| left.is_none()) {
            self.reconcile(coins, unread, &mut draft.state)?;
        }
        self.write(draft)?;
        self.queued_from = self.queued_from.max(left.unwrap_or(LedgerPosition::after(through)));
        let is_indexing = self.ledger.index_deposits()? | self.ledger.index_rejections()?;
        Ok(is_indexing || left.is_some() || through < progress.through)
    }

    /// Returns whether the log has more entries.
    fn read_log(&mut self, newest: u64) -> Result<bool, LedgerError> {
        let (mut draft, reader) = (self.draft(), self.ledger.store.reader());
        let (first, last) = (draft.state.entry + 1, newest.min(draft.state.entry + AT_ONCE as u64));
        if last < first {
            return Ok(false);
        }
        for row in stored(&reader, first) {
            let (number, value) = row?;
            if number > last {
                break;
            }
            // If an unreadable entry changed the balance, the reconciliation reveals that.
            if let Some(entry) = AuditEntry::read(&value) {
                self.read_entry(number, &entry, &mut draft)?;
            }
        }
        draft.state.entry = last;
        self.write(draft)?;
        Ok(last < newest)
    }

    fn read_entry(
        &mut self,
        number: u64,
        entry: &AuditEntry,
        draft: &mut PendingWrite,
    ) -> Result<(), LedgerError> {
        let transaction = match entry.fact {
            AuditFact::Taken { ref event, .. } => {
                draft.changes.push((rows::taken_key(&event.payment.event), Some(rows::encode(&number))));
                draft.changes.extend(messages::row_of(event));
                return Ok(());
            }
            AuditFact::Ruled { ref by, ref ruling, .. } => {
                let approved = ruling.says.event().filter(|_| !ruling.says.is_stop());
                let key = approved.map(|event| [&rows::approvers_of(&event), by.as_bytes()].concat());
                draft.changes.extend(key.map(|key| (key, Some(rows::encode(&by.to_string())))));
                return Ok(());
            }
            AuditFact::Deposited { transaction, .. } => {
                draft.state.deposits.retain(|(known, _)| *known != transaction);
                draft.state.deposits.push_front((transaction, entry.utc.0));
                draft.state.deposits.truncate(RECENT_DEPOSITS);
                transaction
            }
            AuditFact::Accepted { transaction, .. } | AuditFact::Final { transaction, .. } => transaction,
            _ => return Ok(()),
        };
        let Some(stored) = self.ledger.transaction(&transaction)? else { return Ok(()) };
        let place = LedgerPosition { daa_score: stored.daa_score, transaction };
        draft.changes.extend(ended::row_of(entry, place));
        // The first entry about a transaction is the nearest to the time of its block.
        let (key, value) = rows::queued(place, entry.utc.0);
        if draft.named.insert(place) && self.ledger.store.ledger_value(&key)?.is_none() {
            draft.changes.push((key, value));
            self.queued_from = self.queued_from.min(place);
        }
        Ok(())
    }

    /// Records the final transactions up to `through`. Returns the next position if they do not fit into one write.
    fn record_up_to(
        &self,
        through: u64,
        draft: &mut PendingWrite,
    ) -> Result<Option<LedgerPosition>, LedgerError> {
        let (booked_before, mut last) = (draft.state.through.daa_score, None);
        let mut ticks = self.ledger.ticks_between(self.queued_from, through)?.into_iter().peekable();
        for (count, row) in self.ledger.store.ledger_rows(&self.queued_from.key(QUEUED)).enumerate() {
            let (key, value) = row?;
            let place = LedgerPosition::of_key(QUEUED, &key).filter(|place| place.daa_score <= through);
            let Some(place) = place else { break };
            while let Some(tick) = ticks.next_if(|tick| tick.place() < place) {
                draft.pass(tick);
            }
            if count >= AT_ONCE && last != Some(place.daa_score) {
                return Ok(Some(place));
            }
            last = Some(place.daa_score);
            draft.changes.push((key.into_vec(), None));
            let (time, is_late) = (rows::decode(&value)?, place.daa_score <= booked_before);
            match self.ledger.transaction(&place.transaction)? {
                Some(stored) if stored.is_final && stored.daa_score == place.daa_score => {
                    self.record(place, &stored, time, is_late, draft)?;
                }
                // A reorganisation has undone it, or put it into another block.
                Some(_) | None => {}
            }
        }
        ticks.for_each(|tick| draft.pass(tick));
        draft.advance(through, 0);
        Ok(None)
    }

    /// A late transaction lies in a part of the ledger that is already written, usually a gap. It changes no sum.
    fn record(
        &self,
        place: LedgerPosition,
        stored: &StoredTransaction,
        logged: u64,
        is_late: bool,
        draft: &mut PendingWrite,
    ) -> Result<(), LedgerError> {
        let (key, sighted_key) = (place.key(ENTRY), rows::sighted_key(&place.transaction));
        let is_foreign = stored.spends.is_empty() && stored.pays.is_empty();
        if is_foreign || is_late && self.ledger.store.ledger_value(&key)?.is_some() {
            return Ok(());
        }
        let sighted = self.ledger.value::<(u64, Sompi)>(&sighted_key)?;
        let (time, outputs) = (sighted.map_or(logged, |(time, _)| time), sighted.map(|(_, sum)| sum));
        let spent = self.ledger.sum_of(&stored.spends)?;
        let booked = if is_late {
            let before = self.ledger.entry_up_to(place)?.map(|(_, booked)| booked);
            let time = time.min(draft.state.through.time).max(before.map_or(0, |before| before.time));
            LedgerEntry { time, sum: before.map_or(0, |before| before.sum), spent, outputs }
        } else {
            draft.advance(place.daa_score, time);
            match spent {
                Some(spent) => draft.state.sum += i128::from(stored.received().0) - i128::from(spent.0),
                None => draft.state.note_gap(),
            }
            LedgerEntry { time: draft.state.through.time, sum: draft.state.sum, spent, outputs }
        };
        draft.changes.extend([(key, Some(rows::encode(&booked))), (sighted_key, None)]);
        draft.changes.extend(stored.spends.iter().map(|coin| (rows::coin_key(coin), None)));
        Ok(())
    }

    fn reconcile(
        &mut self,
        coins: &FinalCoins,
        unread: Option<BlockTime>,
        state: &mut State,
    ) -> Result<(), LedgerError> {
        self.compared = coins.through;
        let Some(spent) = self.ledger.sum_of(&coins.spent)? else { return Ok(()) };
        let offset = i128::from(coins.unspent.0) + i128::from(spent.0) - state.sum;
        let times = self
            .unconfirmed_offset
            .take()
            .filter(|(last, _)| *last == offset)
            .map_or(1, |(_, times)| times + 1);
        if state.offset != Some(offset) && times < SAME_DIFFERENCES {
            self.unconfirmed_offset = Some((offset, times));
            return Ok(());
        }
        if let Some(expected) = state.offset.filter(|expected| *expected != offset) {
            let difference_sompi = offset - expected;
            tracing::warn!(
                target: LOG, difference_sompi,
                "the Kaspa node's UTXOs do not match the ledger, so the feed records a gap"
            );
            state.note_gap();
        }
        // A new offset would hide every transaction that was missed since the gap. Only after an `UNREAD` row is the
        // chain known to be read without holes: a ledger that is built from an old audit log does not know its holes.
        let gap_ends = state.gaps.last().map(|gap| gap.to.daa_score);
        if state.offset.is_none() && gap_ends != unread.map(|to| to.daa_score) {
            state.note_gap();
        }
        (state.offset, state.checked) = (Some(offset), state.through);
        Ok(())
    }

    fn draft(&self) -> PendingWrite {
        PendingWrite {
            state: self.ledger.state.borrow().clone(),
            changes: Vec::new(),
            named: BTreeSet::new(),
        }
    }

    fn write(&self, PendingWrite { state, mut changes, .. }: PendingWrite) -> Result<(), LedgerError> {
        if !changes.is_empty() || state != *self.ledger.state.borrow() {
            changes.push((rows::STATE.to_vec(), Some(rows::encode(&state))));
            self.ledger.store.write_ledger(changes)?;
            self.ledger.state.send_replace(state);
        }
        Ok(())
    }
}

impl PendingWrite {
    fn pass(&mut self, tick: BlockTime) {
        self.changes.push((tick.place().key(TICK), None));
        self.advance(tick.daa_score, tick.time);
    }

    fn advance(&mut self, daa_score: u64, time: u64) {
        let through = &mut self.state.through;
        if daa_score >= through.daa_score {
            *through = BlockTime { daa_score, time: time.max(through.time) };
        }
    }
}
