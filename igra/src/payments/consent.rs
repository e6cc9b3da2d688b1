//! Decides whether the caller may replace a request that somebody has stopped, that no member has had, or that is not void.
//!
//! A confirmation quotes the reason, so a script cannot confirm a stop that its author has never read.

use std::io::{IsTerminal, stderr, stdin};

use anyhow::{Result, ensure};
use clap::Args;
use igra_api::{RequestStop, StopKind};
use igra_config::text::visible;

use crate::{
    payments::{
        replacements::id_after,
        stops::{ASK_FIRST, Past, describe, makes_way_for},
    },
    terminal::{Progress, confirm},
};

/// Stands for the reason of a void whose stops no member knows.
const UNKNOWN_REASON: &str = "unknown";

#[derive(Args, Debug, Default)]
pub struct Consent {
    /// Replace a request although it was vetoed, or cancelled by someone else, for exactly this reason; can be repeated
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    confirm_reason: Vec<String>,
    /// Replace an id although no member has stored or rejected a request with it. A mistyped id then pays twice
    #[arg(long)]
    pub allow_unknown: bool,
    /// Pay ID-replaced even if ID is not void, and a list's new ids even if they repeat earlier payments or look rounded
    #[arg(long)]
    pub allow_repeats: bool,
}

pub fn is_interactive() -> bool {
    stdin().is_terminal() && stderr().is_terminal()
}

impl Consent {
    /// Fails unless each stop of `id` is confirmed. `names` are the caller's.
    pub fn check_stops(&self, id: &str, past: &Past, names: &[String]) -> Result<()> {
        ensure!(past.has_response, "no member could say whether somebody has stopped {id}: try again later");
        ensure!(
            !past.has_unknown_stops() || self.confirm_reason.iter().any(|given| given == UNKNOWN_REASON),
            "no responding member knows why {id} is void, so it is not replaced. Ask the guardians and administrators. \
             If nobody has stopped it, add --confirm-reason {UNKNOWN_REASON}"
        );
        let open = self.unconfirmed(id, past, names);
        ensure!(
            open.is_empty(),
            "{}, so it is not replaced. {ASK_FIRST}. If they do, repeat each reason with --confirm-reason TEXT",
            describe(id, open.iter().copied())
        );
        Ok(())
    }

    /// The same, but a person at a terminal can confirm by an answer.
    pub fn ask_about_stops(
        &mut self,
        id: &str,
        past: &Past,
        names: &[String],
        progress: &Progress,
    ) -> Result<()> {
        let open = self.unconfirmed(id, past, names);
        if !open.is_empty() && is_interactive() {
            progress.warn(describe(id, open.iter().copied()));
            progress
                .ask(|| confirm::ask("Has whoever stopped it agreed that it is paid after all?", false))?;
            self.confirm_reason.extend(open.into_iter().map(|stop| stop.reason.clone()));
        }
        self.check_stops(id, past, names)
    }

    /// Any id can be cancelled and becomes void, also a mistyped one.
    pub fn check_was_sent(&self, id: &str, past: &Past) -> Result<()> {
        ensure!(
            self.allow_unknown || !past.witnesses.is_empty(),
            "no member knows a request {id}, so it is not replaced. If the id is mistyped, the real request is \
             paid as well. If this is exactly the id and the source that were sent, add --allow-unknown"
        );
        Ok(())
    }

    /// A veto always needs a confirmation, because a guardian's key may be on the machine that runs a script.
    fn unconfirmed<'a>(&self, id: &str, past: &'a Past, names: &[String]) -> Vec<&'a RequestStop> {
        let replacement = id_after(id);
        let is_cleared = |stop: &RequestStop| {
            let is_own = stop.by.as_ref().map_or(names.is_empty(), |by| names.contains(by));
            is_own && stop.kind == StopKind::Cancel
                || makes_way_for(stop, &replacement)
                || self.confirm_reason.iter().any(|given| visible(given) == visible(&stop.reason))
        };
        past.stops.iter().filter(|stop| !is_cleared(stop)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_exact_reason_confirms_a_veto_or_the_cancel_of_another_person() {
        let (veto, cancel) = (RequestStop::veto, RequestStop::cancel);
        for (stop, name, given, is_allowed) in [
            (veto("cy", "forged invoice"), "anna", "", false),
            (veto("cy", "forged invoice"), "anna", "forged", false),
            (veto("cy", "forged invoice"), "anna", "forged invoice", true),
            (veto("cy", "forged invoice"), "cy", "", false),
            (veto("cy", "replaced by rent-replaced"), "anna", "", false),
            (veto("cy", "a\u{202e}b"), "anna", r"a\u{202e}b", true),
            (cancel("anna: mistake"), "anna", "", true),
            (cancel("bo: mistake"), "anna", "", false),
            (cancel("bo: anna: mistake"), "anna", "mistake", false),
            (cancel("bo: replaced by rent-replaced"), "anna", "", true),
            (cancel("bo: replaced by rent-2"), "anna", "", false),
            (cancel("console: mistake"), "", "", false),
            (cancel("mistake"), "anna", "", false),
            (cancel("mistake"), "", "", true),
        ] {
            let some = |text: &str| Vec::from_iter((!text.is_empty()).then(|| text.to_owned()));
            let consent = Consent { confirm_reason: some(given), allow_unknown: true, allow_repeats: false };
            let mut past = Past::default();
            past.stops.push(stop.clone());

            let open = consent.unconfirmed("rent", &past, &some(name));

            assert_eq!(open.is_empty(), is_allowed, "{stop}, {name}, {given}");
        }
    }
}
