//! Remembers when the reserve was last spent in each way, and finds the refills that the job would not have made.

use igra_core::UnixSeconds;
use igra_group::Sompi;

use crate::chain::ReserveSpend;

/// A refill is judged this long after its block, when the group's balance includes it.
const JUDGED_AFTER_SECONDS: u64 = 10;
/// A need explains the refills of this long afterwards. An older refill is not judged, because the balance has moved on.
const RECENT_SECONDS: u64 = 120;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Spends {
    refill: Option<UnixSeconds>,
    unneeded_refill: Option<UnixSeconds>,
    frozen_refill: Option<UnixSeconds>,
    lock: Option<UnixSeconds>,
    take: Option<UnixSeconds>,
    frozen_since: Option<UnixSeconds>,
    last_needed: Option<UnixSeconds>,
    /// The time of the first refill that is not judged yet, and the sum of all such refills.
    unjudged: Option<(UnixSeconds, Sompi)>,
}

impl Spends {
    pub(super) fn note_freeze(&mut self, is_frozen: bool, now: UnixSeconds) {
        self.frozen_since = is_frozen.then_some(self.frozen_since.unwrap_or(now));
    }

    /// A spend counts even if a reorganisation undoes it, because somebody has signed it.
    pub(super) fn note(&mut self, spend: ReserveSpend, at: UnixSeconds) {
        match spend {
            ReserveSpend::Lock => self.lock = Some(at),
            ReserveSpend::Take => self.take = Some(at),
            ReserveSpend::Refill(amount) => {
                self.refill = Some(at);
                if self.frozen_since.is_some_and(|since| since <= at) {
                    self.frozen_refill = Some(at);
                }
                let (_, sum) = self.unjudged.get_or_insert((at, Sompi::ZERO));
                *sum = sum.saturating_add(amount);
            }
        }
    }

    /// `spare` is what the group has above `low` and its waiting payments. It is None while the group needs a refill.
    pub(super) fn judge(&mut self, spare: Option<Sompi>, now: UnixSeconds) {
        let age = |at: UnixSeconds| now.0.saturating_sub(at.0);
        if spare.is_none() {
            self.last_needed = Some(now);
        }
        let Some((at, sum)) = self.unjudged.take_if(|(at, _)| age(*at) >= JUDGED_AFTER_SECONDS) else {
            return;
        };
        // The job can end a need before this member notices it. The group then depends on the refill.
        let was_needed = spare < Some(sum) || self.last_needed.is_some_and(|at| age(at) <= RECENT_SECONDS);
        if !was_needed && age(at) <= RECENT_SECONDS {
            self.unneeded_refill = Some(at);
        }
    }

    /// The last time of each kind, with its label for the metrics.
    pub(super) fn last(&self) -> [(&'static str, Option<UnixSeconds>); 5] {
        [
            ("refill", self.refill),
            ("unneeded_refill", self.unneeded_refill),
            ("frozen_refill", self.frozen_refill),
            ("lock", self.lock),
            ("take", self.take),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const REFILL: ReserveSpend = ReserveSpend::Refill(Sompi(50));

    #[test]
    fn a_refill_is_unneeded_only_if_the_group_had_enough_without_it() {
        for (spare_before, spare_after, judged_at, is_unneeded) in [
            (Some(0), 100, 1_010, true),
            (None, 100, 1_010, false),
            (Some(0), 99, 1_010, false),
            (Some(0), 100, 1_009, false),
            (Some(0), 100, 2_000, false),
        ] {
            let mut spends = Spends::default();
            spends.judge(spare_before.map(Sompi), UnixSeconds(990));
            spends.note(REFILL, UnixSeconds(1_000));
            spends.note(REFILL, UnixSeconds(1_001));

            spends.judge(Some(Sompi(spare_after)), UnixSeconds(judged_at));

            assert_eq!(spends.unneeded_refill.is_some(), is_unneeded, "{spends:?}");
        }
    }

    #[test]
    fn only_a_refill_between_a_freeze_and_its_end_counts_as_frozen() {
        let mut spends = Spends::default();
        spends.note_freeze(true, UnixSeconds(100));
        spends.note_freeze(true, UnixSeconds(120));
        spends.note(REFILL, UnixSeconds(99));
        assert_eq!(spends.frozen_refill, None);

        spends.note(REFILL, UnixSeconds(110));
        spends.note_freeze(false, UnixSeconds(130));
        spends.note(REFILL, UnixSeconds(140));

        assert_eq!(spends.frozen_refill, Some(UnixSeconds(110)));
    }
}
