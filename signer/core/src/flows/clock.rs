//! Sets the time of each input, and corrects request dates from a time when the wall clock disagreed with the chain.

use crate::{
    coordinator::Coordinator,
    parts::events::session::{Dates, Session},
    prelude::*,
};

impl<R: Rules> Coordinator<R> {
    /// Sets the time for an input's checks. An `Input::BlockTime` already applies to its own step.
    pub(crate) fn set_time(&mut self, now: Now, input: &Input) {
        if let Input::BlockTime { made, tolerance_seconds } = input
            && R::holds(Rule::ChainTime)
        {
            self.clock.note_block(*made, *tolerance_seconds, now.monotonic);
        }
        let was_trusted = self.clock.is_trusted();
        self.clock.note_wall_clock(now);
        (self.setup.now, self.setup.latest) = (self.clock.correct(now), self.clock.latest());
        if self.clock.is_trusted() && !was_trusted {
            self.correct_dates();
        }
    }

    fn correct_dates(&mut self) {
        let sessions = self.events.sessions.iter();
        let corrected = sessions.filter_map(|(key, session)| Some((*key, self.corrected_dates(session)?)));
        for (event, dates) in Vec::from_iter(corrected) {
            self.events.set_dates(&event, dates, &mut self.out);
            self.recheck(event);
        }
        self.events.note_dates_checked(&mut self.out);
    }

    /// None if the dates are right. A request from before the last restart counts as having arrived at that restart.
    fn corrected_dates(&self, session: &Session) -> Option<Dates> {
        let Now { monotonic, utc } = self.setup.now;
        let arrival = UnixSeconds(utc.0.saturating_sub((monotonic.0 - session.since.0) / 1_000));
        let seen = if session.has_unchecked_dates { arrival } else { session.seen.min(arrival) };
        // A request that peers had reported as lapsed before it arrived stays past its deadline.
        let is_given_up = |deadline| deadline < session.seen && Some(deadline) != session.event.deadline;
        let kept = session.deadline.is_some_and(is_given_up).then(|| UnixSeconds(seen.0.saturating_sub(1)));
        let deadline = self.facts().deadline_of(&session.event, Dates { seen, deadline: kept });
        (!self.clock.agree(seen, session.seen)).then_some(Dates { seen, deadline })
    }
}
