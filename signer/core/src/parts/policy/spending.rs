//! Keeps the amounts that count against spending limits in step with the chain and the database.
//!
//! A payment is *reserved* once this signer approves it, and *spent* once the chain accepts it. Memory holds all
//! reserved payments, and the spent ones within the policy's longest window; of final or unloaded payments, only the
//! sums. The database has each spent payment, in chain order, and keeps older ones for a policy with a longer window.
//!
//! A payment is old only if both the DAA score and the clock say so: the chain may become faster, and a clock may be wrong.

use super::PolicyInForce;
use crate::prelude::*;

/// About how many blocks a Kaspa chain makes in a second; see docs/internals/protocol.md, Parameters.
pub(crate) const DAA_PER_SECOND: u64 = 10;
// The chain may make more blocks for a while. So memory reaches back this many times as far as the longest window.
const LEEWAY: u64 = 2;
// The database keeps spent payments for at least this many seconds, so that a policy with a longer window finds them.
const KEPT_AT_LEAST: u64 = 7 * 86_400;
const MOST_ROWS: usize = 1_024;

impl PolicyInForce {
    /// Counts a payment against the spending limits from its approval on.
    pub(crate) fn reserve(&mut self, event: &VerifiedEvent) {
        if self.volumes.get(&event.payment.event).is_none() {
            self.volumes.insert(event.payment.event, VolumeEntry::of(event, VolumeState::Reserved), 0);
        }
    }

    pub(crate) fn write_reservations(&self, events: &[EventKey], out: &mut Out) {
        out.write_all(
            events.iter().filter_map(|event| Some(Row::reservation(event, &self.volumes.reserved(event)?))),
        );
    }

    /// Removes the reservation of an event whose approved proposals can never become final. A spent payment still
    /// counts, unless a reorganisation removes it.
    pub(crate) fn release(&mut self, event: &EventKey, out: &mut Out) {
        if self.volumes.reserved(event).is_some() {
            out.write(Row::release(event));
            self.volumes.remove(event);
        }
    }

    /// Counts a payment that a block of this DAA score accepted.
    pub(crate) fn spend(
        &mut self,
        event: EventKey,
        mut entry: VolumeEntry,
        daa_score: u64,
        archive: &mut Archive,
        out: &mut Out,
    ) {
        if self.both().all(|policy| policy.is_reserve(&entry.recipient)) {
            entry.exempt();
        }
        self.release(&event, out);
        out.write(archive.keep(Row::paid(daa_score, &event, &entry)));
        self.volumes.insert(event, entry, daa_score);
    }

    /// Keeps only the sums of a payment, because it is final or unloaded.
    pub(crate) fn end(&mut self, event: &EventKey) {
        self.volumes.end(event);
    }

    /// Undoes [`Self::end`] for the payments of a transaction that was accepted at this DAA score.
    pub(crate) fn reload_spent(&mut self, events: &[EventKey], daa_score: u64, archive: &Archive) {
        if daa_score < self.volumes.since {
            return;
        }
        for event in events {
            if let Some(entry) = archive.get(Family::Paid, &paid_key(daa_score, event)) {
                self.volumes.reopen(*event, entry, daa_score);
            }
        }
    }

    /// Turns payments back into reservations, after a reorganisation removed their transaction at this DAA score.
    pub(crate) fn take_back_spent(
        &mut self,
        events: &[EventKey],
        daa_score: u64,
        archive: &mut Archive,
        out: &mut Out,
    ) {
        for event in events {
            let key = paid_key(daa_score, event);
            let Some(spent) = archive.get::<VolumeEntry>(Family::Paid, &key) else { continue };
            let entry = VolumeEntry { state: VolumeState::Reserved, ..spent };
            out.write_all([archive.keep(Row::forget_paid(key)), Row::reservation(event, &entry)]);
            self.volumes.insert(*event, entry, 0);
        }
    }

    /// Adds the source to an accepted payment that was counted before its event was known here.
    pub(crate) fn name_source(
        &mut self,
        event: &EventKey,
        source: SourceName,
        daa_score: u64,
        archive: &mut Archive,
        out: &mut Out,
    ) {
        let spent = archive.get::<VolumeEntry>(Family::Paid, &paid_key(daa_score, event));
        if let Some(spent) = spent.filter(|spent| !spent.is_exempt()) {
            let entry = VolumeEntry { source, ..spent };
            out.write(archive.keep(Row::paid(daa_score, event, &entry)));
            self.volumes.insert(*event, entry, daa_score);
        }
    }

    pub(crate) fn restore_volumes(&mut self, reserved: BTreeMap<EventKey, VolumeEntry>) {
        reserved.into_iter().for_each(|(event, entry)| self.volumes.insert(event, entry, 0));
    }

    /// Loads the spent payments within the policy's windows, counted back from the DAA score `tip`, and drops all
    /// others from memory. `is_only_summed` says, for an event and its DAA score, whether to keep only its sums.
    pub(crate) fn recall_spent(
        &mut self,
        tip: u64,
        now: UnixSeconds,
        is_only_summed: impl Fn(&EventKey, u64) -> bool,
        archive: &Archive,
    ) {
        let since = self.counted_since(tip, now, archive);
        self.volumes.window_seconds = self.longest_window();
        let without =
            self.both().flat_map(|policy| &policy.volumes).all(|rule| rule.scope != VolumeScope::Destination);
        let reserves = self.reserves();
        let counts_alike = self.volumes.without_destinations == without && self.volumes.reserves == reserves;
        if since >= self.volumes.since && counts_alike {
            return self.volumes.forget_before(since);
        }
        self.volumes.begin_again(since, without, reserves);
        for (key, entry) in archive.all_after(Family::Paid, Some(paid_key(since, &FIRST_EVENT))) {
            let (accepted, event) = split_paid_key(&key);
            match self.volumes.reserved(&event) {
                None if is_only_summed(&event, accepted) => self.volumes.insert_ended(event, entry, accepted),
                None => self.volumes.insert(event, entry, accepted),
                Some(_) => {}
            }
        }
    }

    /// Drops the spent payments that no window counts any more from memory. This also frees a limit from a payment that a
    /// wrong clock dated far ahead, so it must not wait for another payment.
    pub(crate) fn forget_uncounted(&mut self, tip: u64, now: UnixSeconds, archive: &Archive) {
        self.volumes.forget_before(self.counted_since(tip, now, archive));
    }

    /// Deletes the oldest spent payments from the database, at most `most` rows at a time.
    pub(crate) fn forget_spent(
        &mut self,
        most: usize,
        tip: u64,
        now: UnixSeconds,
        archive: &mut Archive,
        out: &mut Out,
    ) {
        let since = self.counted_since(tip, now, archive).min(daa_score_before(tip, KEPT_AT_LEAST));
        let from = paid_key(self.volumes.stored_since, &FIRST_EVENT);
        let old = |most| {
            let rows = archive.after::<VolumeEntry>(Family::Paid, Some(&from), most).into_iter();
            let old = rows.take_while(|(key, entry)| {
                split_paid_key(key).0 < since && !is_within(entry, KEPT_AT_LEAST, now)
            });
            Vec::from_iter(old.map(|(key, _)| key))
        };
        // Reads one row first, because usually none is old enough.
        for key in if old(1).is_empty() { Vec::new() } else { old(most) } {
            self.volumes.stored_since = split_paid_key(&key).0;
            out.write(archive.keep(Row::forget_paid(key)));
        }
    }

    /// The DAA score from which on accepted payments may count for a rule of the policy.
    fn counted_since(&self, tip: u64, now: UnixSeconds, archive: &Archive) -> u64 {
        let Some(seconds) = self.longest_window() else { return u64::MAX };
        let by_chain = daa_score_before(tip, seconds.saturating_mul(LEEWAY));
        let has_grown = Some(seconds) > self.volumes.window_seconds;
        let from =
            if has_grown { score_before_window(by_chain, seconds, now, archive) } else { self.volumes.since };
        // The first row usually decides.
        let (mut last, mut most) = (paid_key(from, &FIRST_EVENT), 1);
        while split_paid_key(&last).0 < by_chain {
            let mut rows = archive.after::<VolumeEntry>(Family::Paid, Some(&last), most);
            if let Some((key, _)) = rows.iter().find(|(_, entry)| is_within(entry, seconds, now)) {
                return by_chain.min(split_paid_key(key).0);
            }
            let Some((key, _)) = rows.pop() else { break };
            (last, most) = (key, MOST_ROWS.min(2 * most));
        }
        by_chain
    }

    fn longest_window(&self) -> Option<u64> {
        self.both().flat_map(|policy| &policy.volumes).map(|rule| rule.window.seconds()).max()
    }
}

/// Searches back from a DAA score, in doubling steps, for a score whose next payment is older than the window. Reading
/// a week of rows instead would take too long.
fn score_before_window(mut score: u64, seconds: u64, now: UnixSeconds, archive: &Archive) -> u64 {
    let has_left = |(_, entry): &(Vec<u8>, VolumeEntry)| matches!(entry.state, VolumeState::Spent { at } if at.0.saturating_add(seconds) <= now.0);
    let mut step = DAA_PER_SECOND;
    while score > 0
        && !archive.after(Family::Paid, Some(&paid_key(score, &FIRST_EVENT)), 1).iter().any(has_left)
    {
        (score, step) = (score.saturating_sub(step), step.saturating_mul(2));
    }
    score
}

/// Whether a payment was spent within so many seconds of now. A time far ahead comes from a wrong clock, and must not
/// use up a limit until then.
fn is_within(entry: &VolumeEntry, seconds: u64, now: UnixSeconds) -> bool {
    matches!(entry.state, VolumeState::Spent { at } if at.0.abs_diff(now.0) < seconds)
}

fn daa_score_before(tip: u64, seconds: u64) -> u64 {
    tip.saturating_sub(seconds.saturating_mul(DAA_PER_SECOND))
}
