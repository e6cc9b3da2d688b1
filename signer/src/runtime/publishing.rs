//! Publishes the loop's state to the metrics, the health checks and the other tasks.

use std::sync::Arc;

use igra_api::{Capacity, Usage};
use igra_core::{GroupView, Input};

use super::{Signer, arrivals::Arrivals};
use crate::memory;

/// The most held payments that one update of the gauges reads.
const HELD_IN_GAUGES: usize = 1_000;

/// The set of watched UTXOs is rebuilt without its obsolete entries only once in this many changes, as that copies it.
const WATCHED_ANEW: u64 = 1_024;

impl Signer {
    /// Publishes to `chain` the inputs of the deposits that approved proposals build on, to detect double spends.
    pub(super) fn show_watched(&mut self) {
        let changes = self.coordinator.watched_changes();
        let shown = std::mem::replace(&mut self.watched, changes);
        if shown / WATCHED_ANEW != changes / WATCHED_ANEW {
            self.watching.send_replace(Arc::new(self.coordinator.watched().collect()));
        } else if shown != changes {
            let added = self.coordinator.watched_since(shown);
            self.watching.send_modify(|coins| Arc::make_mut(coins).extend(added));
        }
    }

    pub(super) fn show_audited(&self) {
        let newest = self.coordinator.audit_on_disk().number;
        self.audited.send_if_modified(|known| std::mem::replace(known, newest) != newest);
    }

    /// Publishes the memory usage to the API, and notifies the core when memory becomes or stops being short.
    pub(super) fn show_capacity(&mut self) {
        let requests = Usage::new(self.coordinator.memory_of_events(), self.event_memory_limit);
        let requests = (requests.limit < usize::MAX).then_some(requests);
        let before = self.capacity.send_replace(Capacity::new(self.node.utxo_usage(), requests));
        let is_short = requests.is_some_and(memory::is_short);
        if is_short != before.request_memory_bytes.is_some_and(memory::is_short) {
            self.next_inputs.push_back(Input::MemoryShort(is_short));
        }
    }

    pub(crate) fn show_health(&mut self, view: &GroupView) {
        self.troubles = view.members.iter().map(|member| member.trouble).collect();
        self.loop_health.set(view, &self.rules.borrow().file_hash, self.coordinator.high_fee_rate());
        self.metrics.group.show_standing(view);
        self.reserve.show(&self.coordinator, view);
    }

    pub(crate) fn show(&mut self, arrivals: &Arrivals) {
        let view = self.coordinator.view();
        self.show_health(&view);
        let metrics = &self.metrics;
        metrics.pending_requests.set(arrivals.waiting_requests() as i64);
        metrics.storage_size_bytes.set(i64::try_from(self.store.size_bytes()).unwrap_or(i64::MAX));
        metrics.group.show(&view);
        let now = self.coordinator.utc(self.clock.now());
        metrics.group.show_events(&self.coordinator.open_events(now));
        // Publish which payments await each approver before how many do (`show_awaited`). A scrape that saw only the
        // number would raise a separate alert that names no payment.
        metrics.group.show_awaited_approvals(self.coordinator.held_sessions(None, HELD_IN_GAUGES));
        metrics.group.show_awaited(&self.coordinator.awaited_answers());
        let (budgets, rules) = (self.coordinator.budgets(now), self.rules.borrow().volumes.clone());
        let named = budgets.iter().filter_map(|budget| Some((rules.get(budget.rule)?.as_str(), budget)));
        metrics.group.show_budgets(named);
    }
}
