//! Decides whose turn (*view*) it is to propose. Views only ensure progress. Safety does not depend on them.

use crate::prelude::*;

// A reported view is capped at this distance ahead, so that no report can exhaust the view numbers.
const FAR: u64 = 1 << 32;

#[readonly::make]
#[derive(Clone, Debug, Default)]
pub(crate) struct Views {
    pub view: u64,
    since: Millis,
    /// How many views in a row ended without progress.
    pub failures: u32,
    reported: BTreeMap<MemberIndex, u64>,
    /// Since when the oldest event that could be approved waits.
    pub waiting: Option<Millis>,
    /// When the queue of events that could be approved last advanced.
    served_at: Millis,
    /// Since when that queue has not been empty.
    busy_since: Millis,
}

impl Views {
    pub(crate) fn proposer(&self, group: &Group) -> MemberIndex {
        proposer(group, self.view)
    }

    pub(crate) fn report(&mut self, member: MemberIndex, view: u64) {
        self.reported.insert(member, view.min(self.view.saturating_add(FAR)));
    }

    /// Records a member's view from a message that may be old. It never lowers the reported view.
    pub(crate) fn report_at_least(&mut self, member: MemberIndex, view: u64) {
        self.report(member, view.max(self.reported(member)));
    }

    pub(crate) fn reported(&self, member: MemberIndex) -> u64 {
        self.reported.get(&member).copied().unwrap_or(0)
    }

    pub(crate) fn progress(&mut self) {
        self.failures = 0;
    }

    /// When the present view ends. None if no event waits, or if the others have to catch up first.
    pub(crate) fn deadline(&self, group: &Group, timing: &Timing) -> Option<Millis> {
        let start = self.waiting.filter(|_| !self.is_far_ahead(group))?.max(self.since).max(self.busy_since);
        // A proposer that works through a queue keeps its turn, because two proposers would compete for UTXOs. The cap
        // limits the harm of one that is slow on purpose.
        let start = self.served_at.clamp(start, start.plus(timing.view_timeout_cap));
        // A member that is ahead of the quorum waits twice as long. The members behind it follow only once more members
        // are ahead than may be faulty, so they would otherwise stay behind at the same pace.
        let times = if self.reached_by_quorum(group) < self.view { 2 } else { 1 };
        Some(start.plus(Millis(self.timeout(group, timing).0.saturating_mul(times))))
    }

    /// The timeout grows by half with each view without progress. A member that is behind uses the shortest timeout.
    /// Otherwise members in different views could miss each other forever once all timeouts have reached the cap.
    fn timeout(&self, group: &Group, timing: &Timing) -> Millis {
        if self.ahead(group) > self.view {
            return timing.view_timeout;
        }
        let mut timeout = timing.view_timeout.0;
        for _ in 0..self.failures {
            if timeout >= timing.view_timeout_cap.0 {
                break;
            }
            timeout = timeout.saturating_add(timeout / 2);
        }
        Millis(timeout.min(timing.view_timeout_cap.0))
    }

    /// Whether this signer is more than n views ahead of the view that a quorum, itself included, has reached. A member
    /// that waits alone for an event would otherwise run away from the members that it needs later. The slowest member
    /// of an honest quorum is never held back.
    fn is_far_ahead(&self, group: &Group) -> bool {
        self.view > self.reached_by_quorum(group).saturating_add(u64::from(group.threshold().members()))
    }

    /// Whether a quorum has joined this view, and the last proposals of the view before have had time to arrive.
    pub(crate) fn is_established(&self, group: &Group, timing: &Timing, now: Millis) -> bool {
        let is_old = self.view == 0 || self.since.plus(Millis(timing.view_timeout.0 / 4)) <= now;
        is_old && self.reached_by_quorum(group) >= self.view
    }

    fn reached_by_quorum(&self, group: &Group) -> u64 {
        let mut views: Vec<u64> = self.reported.values().copied().chain([self.view]).collect();
        views.sort_unstable_by(|a, b| b.cmp(a));
        views.get(usize::from(group.quorum().get()) - 1).copied().unwrap_or(0)
    }

    /// The highest view reported as reached by more members than may be faulty. At least one of them is honest.
    fn ahead(&self, group: &Group) -> u64 {
        self.reported_by_more_than(group.quorum().tolerates_lying(group.threshold())).unwrap_or(0)
    }

    /// The highest view that more than `members` members have reached, as they report.
    fn reported_by_more_than(&self, members: u8) -> Option<u64> {
        let mut views: Vec<u64> = self.reported.values().copied().collect();
        views.sort_unstable_by(|a, b| b.cmp(a));
        views.get(usize::from(members)).copied()
    }

    /// Leaves a view that made no progress. If others are far ahead, this signer also skips multiples of n views, so
    /// that the next member still has its turn.
    pub(crate) fn time_out(&mut self, group: &Group, now: Millis) {
        let next = self.view.saturating_add(1);
        let round = u64::from(group.threshold().members());
        let rounds = self.ahead(group).saturating_sub(next) / round;
        self.failures = self.failures.saturating_add(1);
        self.enter(next.saturating_add(rounds * round), now);
    }

    /// Jumps to the highest view reported as reached by more members than may be down. At least one of them is
    /// running and honest. Returns whether the view changed.
    pub(crate) fn jump(&mut self, group: &Group, now: Millis) -> bool {
        let spare = group.quorum().tolerates_stopped(group.threshold());
        let Some(justified) = self.reported_by_more_than(spare).filter(|view| *view > self.view) else {
            return false;
        };
        self.enter(justified, now);
        true
    }

    fn enter(&mut self, view: u64, now: Millis) {
        self.view = view;
        self.since = now;
    }

    pub(super) fn wait_since(&mut self, since: Option<Millis>, now: Millis) {
        if self.waiting.is_none() {
            self.busy_since = now;
        }
        if self.waiting != since {
            (self.waiting, self.served_at) = (since, now);
        }
    }

    pub(super) fn note_served(&mut self, now: Millis) {
        self.served_at = now;
    }

    #[cfg(test)]
    pub(crate) fn fail(&mut self, views: u32) {
        self.failures = views;
    }
}

pub(crate) fn proposer(group: &Group, view: u64) -> MemberIndex {
    let members = u64::from(group.threshold().members());
    MemberIndex(u8::try_from(view % members).expect("a group has at most 15 members"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::kit::{TIMING, group};

    const NOW: Millis = Millis(5_000);

    fn waiting() -> Views {
        Views { waiting: Some(NOW), ..Views::default() }
    }

    #[test]
    fn a_proposer_keeps_its_turn_while_it_serves_the_oldest_event_but_not_beyond_the_cap() {
        let (group, mut views) = (group(3, 2, None), Views::default());
        let mut deadline = |oldest, now| {
            views.wait_since(Some(Millis(oldest)), Millis(now));
            views.deadline(&group, &TIMING).unwrap().0
        };
        assert_eq!(deadline(1, 20_000), 21_000, "the time without funds does not count");
        assert_eq!(deadline(1, 20_500), 21_000);
        assert_eq!(deadline(2, 20_900), 21_900);
        assert_eq!(deadline(3, 28_900), 29_000);
    }

    /// One of four members is gone, and two have started again in view 0.
    #[test]
    fn two_members_catch_up_with_a_third_although_they_cannot_believe_it_alone() {
        let group = group(4, 3, None);
        let mut members = [0, 0, 4].map(|view| Views { view, failures: 20, ..waiting() });
        for _ in 0..40 {
            let reports = members.each_ref().map(|member| member.view);
            for (me, member) in members.iter_mut().enumerate() {
                let others = (0..3).filter(|other| usize::from(*other) != me);
                others.for_each(|other| member.report(MemberIndex(other), reports[usize::from(other)]));
            }
            if reports == [reports[0]; 3] {
                return;
            }
            let due =
                members.iter_mut().filter_map(|member| Some((member.deadline(&group, &TIMING)?, member)));
            let mut due = Vec::from_iter(due);
            let now = due.iter().map(|(at, _)| *at).min().unwrap();
            due.iter_mut().filter(|(at, _)| *at == now).for_each(|(_, member)| member.time_out(&group, now));
        }
        panic!("the members never meet: {members:?}");
    }

    #[test]
    fn each_member_has_its_turn() {
        let group = group(3, 2, None);
        let turns: Vec<u8> = (0..6).map(|view| proposer(&group, view).0).collect();
        assert_eq!(turns, [0, 1, 2, 0, 1, 2]);
    }

    #[test]
    fn the_timeout_grows_by_half_up_to_the_cap_and_starts_anew_with_progress() {
        let (group, mut views) = (group(3, 2, None), waiting());
        let timeouts: Vec<u64> = (0..8)
            .map(|failures| {
                views.failures = failures;
                views.timeout(&group, &TIMING).0
            })
            .collect();
        assert_eq!(timeouts, [1_000, 1_500, 2_250, 3_375, 5_062, 7_593, 8_000, 8_000]);
        views.progress();
        assert_eq!(views.timeout(&group, &TIMING), TIMING.view_timeout);
    }

    #[test]
    fn the_timeout_reaches_even_the_highest_cap() {
        let timing = Timing { view_timeout_cap: Millis(u64::MAX), ..TIMING };
        let views = Views { failures: 200, ..waiting() };
        assert_eq!(views.timeout(&group(3, 2, None), &timing), Millis(u64::MAX));
    }

    #[test]
    fn a_view_without_waiting_events_does_not_end() {
        assert_eq!(Views::default().deadline(&group(3, 2, None), &TIMING), None);
    }

    #[test]
    fn a_member_that_waits_alone_stays_within_a_round_of_the_others() {
        let (group, mut views) = (group(4, 3, Some(3)), waiting());
        for _ in 0..100 {
            if views.deadline(&group, &TIMING).is_some() {
                views.time_out(&group, NOW);
            }
        }
        assert_eq!(views.view, 5);
        views.report(MemberIndex(1), 9_000);
        assert_eq!(views.deadline(&group, &TIMING), None, "one of them may lie");
        views.report(MemberIndex(2), 3);
        assert!(views.deadline(&group, &TIMING).is_some());
    }

    #[test]
    fn a_member_that_is_behind_uses_the_shortest_timeout_and_skips_only_whole_rounds() {
        let group = group(3, 2, None);
        let mut views = Views { failures: 6, ..waiting() };
        views.report(MemberIndex(2), 8);
        assert_eq!(views.timeout(&group, &TIMING), TIMING.view_timeout);
        views.time_out(&group, NOW);
        assert_eq!(views.view, 7);
        views.time_out(&group, NOW);
        assert_eq!(views.view, 8);
    }

    #[test]
    fn if_one_member_may_lie_one_report_does_not_end_the_back_off() {
        let group = group(4, 3, Some(3));
        let mut views = Views { failures: 2, ..waiting() };
        views.report(MemberIndex(1), 9_000);
        assert_eq!(views.timeout(&group, &TIMING), Millis(2_250));
        views.time_out(&group, NOW);
        assert_eq!(views.view, 1);
    }

    #[test]
    fn one_report_does_not_change_the_view_and_the_lower_of_two_reports_does() {
        let group = group(3, 2, Some(2));
        let mut views = waiting();
        views.report(MemberIndex(1), 9);
        assert!(!views.jump(&group, NOW));
        views.report(MemberIndex(2), 4);
        assert!(views.jump(&group, NOW));
        assert_eq!(views.view, 4);
    }

    #[test]
    fn no_report_exhausts_the_view_numbers() {
        let group = group(3, 2, None);
        let mut views = waiting();
        views.report(MemberIndex(1), u64::MAX);
        for _ in 0..100 {
            views.time_out(&group, NOW);
            views.report(MemberIndex(1), u64::MAX);
        }
        assert!(views.view < u64::MAX / 2);
    }
}
