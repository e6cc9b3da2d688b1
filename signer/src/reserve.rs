//! Watches the group's reserve for the API, the health checks and the metrics. No payment depends on it.
//!
//! Three writers share one [`View`]. The loop adds the policy and the waiting payments, `chain` adds the spends, and
//! the [`watcher`] task adds the UTXOs. Readers work on a copy, so they never block a writer.

mod spends;
#[cfg(test)]
pub(crate) mod tests;
mod view;
pub(crate) mod watcher;

use std::sync::Arc;

use igra_core::{AcceptedTransaction, BlockId, UnixSeconds};
use igra_scripts::reserve::Reserve;
use tokio::sync::watch;

pub(crate) use self::view::{GroupDemand, Marks, View, finding};
use crate::chain::{ChainPosition, ReserveSpend};

/// The view of the reserve in force, if there is one. Clones share it.
#[derive(Clone, Debug, Default)]
pub(crate) struct SharedReserve(watch::Sender<Option<View>>);

impl SharedReserve {
    pub(crate) fn view(&self) -> Option<View> {
        self.0.borrow().clone()
    }

    pub(crate) fn descriptor(&self) -> Option<Arc<Reserve>> {
        self.0.borrow().as_ref().map(|view| view.descriptor.clone())
    }

    /// Applies a new policy. The UTXOs are kept if the reserve is the same. The spends are kept even if it is not, so
    /// that replacing the reserve ends no alert.
    pub(crate) fn follow(&self, in_force: Option<(Reserve, Marks)>) {
        self.0.send_modify(|view| {
            *view = in_force.map(|(descriptor, marks)| match view.take() {
                Some(old) if *old.descriptor == descriptor => View { marks, ..old },
                Some(old) => View { spends: old.spends, ..View::new(descriptor, marks) },
                None => View::new(descriptor, marks),
            });
        });
    }

    pub(crate) fn note_wallet(&self, wallet: GroupDemand, is_frozen: bool, now: UnixSeconds) {
        self.change(|view| {
            view.wallet = Arc::new(wallet);
            view.spends.note_freeze(is_frozen, now);
        });
    }

    pub(crate) fn note_spend(&self, spend: ReserveSpend, block: ChainPosition, at: UnixSeconds) {
        self.change(|view| view.spends.note(spend, block, at));
    }

    pub(crate) fn note_removed(&self, blocks: &[BlockId]) {
        self.change(|view| view.spends.note_removed(blocks));
    }

    pub(crate) fn note_coins_read(&self, began: u64, ended: u64) {
        self.change(|view| view.spends.note_coins_read(began, ended));
    }

    pub(crate) fn note_transaction(&self, transaction: &AcceptedTransaction, at: UnixSeconds) {
        self.change(|view| view.spends.note_transaction(transaction, at));
    }

    fn change(&self, change: impl FnOnce(&mut View)) {
        self.0.send_if_modified(|view| view.as_mut().map(change).is_some());
    }
}
