//! Explains a payment that waits for people, for time, or for the end of a stop.

use super::case::{Case, Explanation, Reason, duration, list};
use crate::prelude::*;

impl Case<'_> {
    pub(super) fn awaits_approvers(&self) -> Explanation {
        let lines = self.event.above.iter().filter(|line| line.lacks() > 0);
        let lacking = lines.map(|line| format!("{} of {}", line.lacks(), list(&line.unanswered, "and")));
        let (lacking, event) = (list(&Vec::from_iter(lacking), "and of"), self.event.event);
        let text =
            format!("It waits for the yes of {lacking}: each gives it with `igra approve --event {event}`.");
        Explanation::new(Reason::Held, text)
    }

    pub(super) fn waits(&self, Denial { rule, allowed, .. }: &Denial) -> Explanation {
        let text = format!("A payment {rule} has to wait: it goes on by itself{}.", self.in_time(allowed));
        Explanation::new(Reason::Held, text)
    }

    pub(super) fn awaits_baseline(&self, Denial { rule, allowed, .. }: &Denial) -> Explanation {
        let text = format!(
            "The owners' newest policy allows it, but the one before holds it by its rule `{rule}`: it goes on by itself \
             when the delay ends{}, if its deadline allows.",
            self.in_time(allowed)
        );
        Explanation::new(Reason::Held, text)
    }

    pub(super) fn stopped(&self, Denial { code, actual, allowed, .. }: &Denial) -> Explanation {
        let what = if *code == DenialCode::Frozen { "frozen the group" } else { "refused it" };
        let text = format!(
            "A guardian has {what} ({actual}): it goes on when the policy lists {allowed} under `lifted`, if its deadline allows."
        );
        Explanation::new(Reason::Held, text)
    }

    /// How far ahead a time in seconds since 1970 is.
    fn in_time(&self, until: &str) -> String {
        let left = until.parse::<u64>().ok().zip(self.now).map(|(until, now)| until.saturating_sub(now.0));
        left.map(|left| format!(" in {}", duration(left))).unwrap_or_default()
    }
}
