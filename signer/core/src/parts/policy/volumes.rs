//! Sums the approved and the accepted payments, for the policy's spending limits (`volumes`).
//!
//! A payment is reserved from its first approval on, and then counts in every window. Once the chain accepts it, it is
//! spent, and counts in the windows that reach back to that moment. It is released when final transactions have ruled
//! out every approved proposal for its event.

use std::sync::Arc;

use super::sums::{Sums, Totals, quarter_of};
use crate::prelude::*;

const SECONDS_PER_DAY: u64 = 86_400;
// The most memory of one payment, and of one destination with its sums, in bytes.
const PART: usize = 320;
const DESTINATION: usize = 768;

/// The payments that a spending limit may count, with running sums. Final and unloaded ones are kept only as sums.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Volumes {
    /// The payments that are neither final nor unloaded.
    parts: EventMap<CountedPayment>,
    open: Totals,
    /// The spent payments in `parts`, ordered by the DAA score at which they were accepted.
    spent: BTreeSet<(u64, EventKey)>,
    ended: Totals,
    /// The quarters of an hour with payments in `ended`, each with the highest DAA score of its payments.
    quarters: BTreeMap<u64, u64>,
    /// No spending limit is per destination, so those sums are omitted. There could be one for each payment.
    pub(super) without_destinations: bool,
    /// The reserve addresses. Payments to them are in no sum.
    pub(super) reserves: BTreeSet<Script>,
    /// Payments that were accepted before this DAA score are not in memory.
    pub(super) since: u64,
    /// The longest window for which `since` was chosen.
    pub(super) window_seconds: Option<u64>,
    /// Since the start, the spent payments up to this DAA score have been deleted from the database.
    pub(super) stored_since: u64,
}

/// A [`VolumeEntry`] in memory. Payments share their source and their recipient, to save memory.
#[derive(Clone, Debug, PartialEq, Eq)]
struct CountedPayment {
    amount: Sompi,
    source: Arc<SourceName>,
    recipient: Arc<Script>,
    state: VolumeState,
    /// The DAA score at which the payment was accepted, if it is spent.
    accepted: u64,
    is_summed: bool,
}

impl Volumes {
    /// The state before any spent payment has been read from the database.
    pub(super) fn unread() -> Self {
        Self { since: u64::MAX, ..Self::default() }
    }

    pub(crate) fn recipients(&self) -> BTreeSet<&Script> {
        let all = self.open.by_recipient.keys().chain(self.ended.by_recipient.keys());
        all.map(AsRef::as_ref).collect()
    }

    /// The time by which spent payments totalling at least `amount` will have left the spending limit's window.
    pub(crate) fn frees_at(
        &self,
        rule: &Volume,
        event: &VerifiedEvent,
        amount: Sompi,
        now: UnixSeconds,
    ) -> Option<UnixSeconds> {
        let start = rule.window.start(now);
        let mut leaving: BTreeMap<UnixSeconds, u128> = BTreeMap::new();
        for sums in self.counted(&rule.scope, &event.payment.recipient) {
            for (at, sum) in sums.by_second.range(start..) {
                *leaving.entry(rule.window.leaves(*at)).or_default() += sum;
            }
        }
        let mut left = 0;
        let enough = leaving.into_iter().find(|(_, sum)| {
            left += sum;
            left >= u128::from(amount.0)
        });
        enough.map(|(at, _)| at)
    }

    pub(crate) fn get(&self, event: &EventKey) -> Option<VolumeEntry> {
        self.parts.get(event).map(CountedPayment::entry)
    }

    #[cfg(test)]
    pub(crate) fn events(&self) -> Vec<EventKey> {
        self.parts.keys().copied().collect()
    }

    pub(crate) fn reserved(&self, event: &EventKey) -> Option<VolumeEntry> {
        self.parts.get(event).filter(|part| part.state == VolumeState::Reserved).map(CountedPayment::entry)
    }

    /// `accepted` is the DAA score at which a spent payment was accepted.
    pub(crate) fn insert(&mut self, event: EventKey, entry: VolumeEntry, accepted: u64) {
        self.remove(&event);
        let (amount, state) = (entry.amount, entry.state);
        if matches!(state, VolumeState::Spent { .. }) {
            if accepted < self.since {
                return;
            }
            self.spent.insert((accepted, event));
        }
        let is_summed = self.counts(&entry);
        let (source, recipient) = match is_summed {
            true => self.open.add(entry, !self.without_destinations),
            false => (Arc::new(entry.source), Arc::new(entry.recipient)),
        };
        self.parts.insert(event, CountedPayment { amount, source, recipient, state, accepted, is_summed });
    }

    fn counts(&self, entry: &VolumeEntry) -> bool {
        !entry.is_exempt() && !self.reserves.contains(&entry.recipient)
    }

    pub(crate) fn remove(&mut self, event: &EventKey) {
        drop(self.take(event));
    }

    fn take(&mut self, event: &EventKey) -> Option<CountedPayment> {
        let part = self.parts.remove(event)?;
        self.spent.remove(&(part.accepted, *event));
        if part.is_summed {
            self.open.take(part.amount, part.state, &part.source, &part.recipient);
        }
        Some(part)
    }

    /// Keeps only the sums of a payment, because it is final or unloaded.
    pub(crate) fn end(&mut self, event: &EventKey) {
        let Some(VolumeState::Spent { at }) = self.parts.get(event).map(|part| part.state) else { return };
        let Some(part) = self.take(event).filter(|part| part.is_summed) else { return };
        self.add_ended(part.entry(), at, part.accepted);
    }

    /// Like [`Self::insert`] followed by [`Self::end`], but faster. A start calls it for every payment of a window.
    pub(super) fn insert_ended(&mut self, event: EventKey, entry: VolumeEntry, accepted: u64) {
        let VolumeState::Spent { at } = entry.state else { return self.insert(event, entry, accepted) };
        self.remove(&event);
        if accepted >= self.since && self.counts(&entry) {
            self.add_ended(entry, at, accepted);
        }
    }

    fn add_ended(&mut self, entry: VolumeEntry, at: UnixSeconds, accepted: u64) {
        self.ended.add(entry, !self.without_destinations);
        let last = self.quarters.entry(quarter_of(at.0)).or_default();
        *last = accepted.max(*last);
    }

    /// Undoes [`Self::end`], so that the payment can be changed, or removed by a reorganisation.
    pub(super) fn reopen(&mut self, event: EventKey, entry: VolumeEntry, accepted: u64) {
        if !self.parts.contains_key(&event) {
            if self.counts(&entry) {
                self.ended.take(entry.amount, entry.state, &entry.source, &entry.recipient);
            }
            self.insert(event, entry, accepted);
        }
    }

    /// How much of a spending limit other events use now.
    pub(crate) fn used(
        &self,
        rule: &Volume,
        event: &VerifiedEvent,
        beside: &Beside,
        now: UnixSeconds,
    ) -> Sompi {
        let key = &event.payment.event;
        let counts = |entry: &VolumeEntry| {
            self.counts(entry) && rule.adds(entry, event) && rule.window.reaches(entry.state, now)
        };
        let start = rule.window.start(now);
        let all: u128 =
            self.counted(&rule.scope, &event.payment.recipient).map(|sums| sums.since(start)).sum();
        let own = self.get(key).filter(counts).map_or(0, |entry| u128::from(entry.amount.0));
        let displaced = beside.displaced.iter().filter_map(|other| self.reserved(other));
        let displaced: u128 = displaced.filter(counts).map(|entry| u128::from(entry.amount.0)).sum();
        let more =
            beside.payments.iter().filter(|(other, _)| other != key && !self.parts.contains_key(other));
        let more = more.map(|(_, entry)| entry).filter(|entry| counts(entry));
        let more: u128 = more.map(|entry| u128::from(entry.amount.0)).sum();
        Sompi(u64::try_from(all - own - displaced + more).unwrap_or(u64::MAX))
    }

    /// The sums that a spending limit of this scope counts for a payment to this recipient.
    pub(crate) fn counted(&self, scope: &VolumeScope, recipient: &Script) -> impl Iterator<Item = &Sums> {
        self.open.counted(scope, recipient).chain(self.ended.counted(scope, recipient))
    }

    /// Removes payments that were accepted before this DAA score. Reserved payments stay.
    pub(crate) fn forget_before(&mut self, since: u64) {
        self.since = self.since.max(since);
        while let Some((_, event)) = self.spent.first().copied().filter(|(accepted, _)| *accepted < since) {
            self.remove(&event);
        }
        while let Some(quarter) = self.quarters.first_entry().filter(|last| *last.get() < since) {
            self.ended.forget(quarter.remove_entry().0);
        }
        // The latest quarters can hold old payments too, if the wall clock was ahead.
        while let Some(quarter) = self.quarters.last_entry().filter(|last| *last.get() < since) {
            self.ended.forget(quarter.remove_entry().0);
        }
    }

    /// Resets the sums to the reserved payments. The caller must load the spent payments again.
    pub(crate) fn begin_again(&mut self, since: u64, without_destinations: bool, reserves: BTreeSet<Script>) {
        let Self { parts, window_seconds, stored_since, .. } = std::mem::take(self);
        *self =
            Self { since, window_seconds, stored_since, without_destinations, reserves, ..Self::default() };
        for (event, part) in parts.iter().filter(|(_, part)| part.state == VolumeState::Reserved) {
            self.insert(*event, part.entry(), 0);
        }
    }

    /// An upper bound on the bytes of memory for payments that are not final, of which `unloaded` are only on disk.
    pub(crate) fn memory(&self, unloaded: usize) -> usize {
        let destinations = self.open.by_recipient.len() + self.ended.by_recipient.len().min(unloaded);
        self.parts.len() * PART + destinations * DESTINATION
    }
}

impl CountedPayment {
    fn entry(&self) -> VolumeEntry {
        let (source, recipient) = (self.source.as_ref().clone(), self.recipient.as_ref().clone());
        VolumeEntry { amount: self.amount, source, recipient, state: self.state }
    }
}

impl Volume {
    fn adds(&self, entry: &VolumeEntry, event: &VerifiedEvent) -> bool {
        match &self.scope {
            VolumeScope::Group => true,
            VolumeScope::Source(name) => entry.source == *name || !entry.has_source(),
            VolumeScope::Destination => entry.recipient == event.payment.recipient,
        }
    }
}

impl VolumeWindow {
    /// The maximum length of the window.
    pub(crate) fn seconds(self) -> u64 {
        match self {
            Self::Rolling { seconds } => seconds,
            Self::UtcDay => SECONDS_PER_DAY,
        }
    }

    /// The first second of the window.
    pub(crate) fn start(self, now: UnixSeconds) -> u64 {
        match self {
            Self::Rolling { seconds } => now.0.saturating_add(1).saturating_sub(seconds),
            Self::UtcDay => now.0 / SECONDS_PER_DAY * SECONDS_PER_DAY,
        }
    }

    /// When a payment that was accepted in this second stops counting.
    pub(crate) fn leaves(self, at: u64) -> UnixSeconds {
        UnixSeconds(match self {
            Self::Rolling { seconds } => at.saturating_add(seconds),
            Self::UtcDay => (at / SECONDS_PER_DAY + 1).saturating_mul(SECONDS_PER_DAY),
        })
    }

    /// Whether a payment counts in the window. A payment dated in the future counts, because a clock that was set back
    /// must not free any of the limit.
    fn reaches(self, state: VolumeState, now: UnixSeconds) -> bool {
        match (state, self) {
            (VolumeState::Reserved, Self::Rolling { .. } | Self::UtcDay) => true,
            (VolumeState::Spent { at }, Self::Rolling { seconds }) => at.0.saturating_add(seconds) > now.0,
            (VolumeState::Spent { at }, Self::UtcDay) => at.0 / SECONDS_PER_DAY >= now.0 / SECONDS_PER_DAY,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::kit::{event_of, recipient};
    use proptest::prelude::*;

    fn entries() -> impl Strategy<Value = Vec<(u64, u64, u8, Option<u64>)>> {
        let at = prop::option::of(0u64..10_000);
        prop::collection::vec((0u64..8, 0u64..1_000, 0u8..3, at), 0..30)
    }

    /// The sum as it is defined, one entry after another.
    fn one_by_one(volumes: &Volumes, rule: &Volume, event: &VerifiedEvent, now: UnixSeconds) -> u64 {
        let others = volumes.parts.iter().filter(|(key, _)| **key != event.payment.event);
        let entries = others.map(|(_, part)| part.entry());
        let counted =
            entries.filter(|entry| rule.adds(entry, event) && rule.window.reaches(entry.state, now));
        counted.map(|entry| entry.amount.0).sum()
    }

    proptest! {
        #[test]
        fn the_running_sums_equal_the_sums_of_the_single_payments(
            changes in entries(), removed in prop::collection::vec(0u64..8, 0..4), now in 0u64..12_000, seconds in 1u64..9_000,
        ) {
            let mut volumes = Volumes::default();
            for (id, amount, to, at) in changes {
                let state = at.map_or(VolumeState::Reserved, |at| VolumeState::Spent { at: UnixSeconds(at) });
                let mut paid = event_of(id, amount);
                paid.payment.recipient = recipient(to);
                volumes.insert(paid.payment.event, VolumeEntry::of(&paid, state), amount);
            }
            removed.iter().for_each(|id| volumes.remove(&event_of(*id, 1).payment.event));
            let (event, now) = (event_of(3, 1), UnixSeconds(now));
            for window in [VolumeWindow::Rolling { seconds }, VolumeWindow::UtcDay] {
                for scope in [VolumeScope::Group, VolumeScope::Source(event.source.clone()), VolumeScope::Destination] {
                    let rule = Volume { window, limit: Sompi(1), scope };
                    let used = volumes.used(&rule, &event, &Beside::NOTHING, now);
                    prop_assert_eq!(used.0, one_by_one(&volumes, &rule, &event, now));
                }
            }
            let other = event_of(99, 1);
            let rules = [VolumeScope::Group, VolumeScope::Source(other.source.clone()), VolumeScope::Destination]
                .map(|scope| Volume { window: VolumeWindow::Rolling { seconds }, limit: Sompi(1), scope });
            let used = |volumes: &Volumes| rules.clone().map(|rule| volumes.used(&rule, &other, &Beside::NOTHING, now));
            let before = used(&volumes);
            let mut ended = volumes.clone();
            ended.events().iter().for_each(|event| ended.end(event));
            prop_assert!(ended.spent.is_empty());
            prop_assert_eq!(used(&ended), before, "once they are final");
            let mut restarted = Volumes::default();
            volumes.parts.iter().for_each(|(event, part)| restarted.insert_ended(*event, part.entry(), part.accepted));
            prop_assert_eq!(used(&restarted), before, "after a restart");
            prop_assert_eq!((&restarted.ended, &restarted.quarters), (&ended.ended, &ended.quarters));
            ended.forget_before(u64::MAX);
            prop_assert_eq!(ended.ended, Totals::default());
            let all = volumes.events();
            all.iter().for_each(|event| volumes.remove(event));
            prop_assert_eq!(volumes, Volumes::default());
        }
    }
}
