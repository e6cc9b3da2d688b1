//! `igra-signer debug list-sessions`: lists the payment requests that this member knows, one line each.

use clap::{Args, builder::PossibleValuesParser};
use igra_api::EventAnswer;

use super::{database_flags::DatabaseFlags, views::Views};
use crate::{
    cli::{
        Output,
        table::{Table, or_empty, short},
    },
    date::time,
};

/// The states in which a request may still be paid.
const OPEN: [&str; 8] =
    ["verified", "held", "approved", "signed", "assembled", "submitted", "accepted", "settled"];
/// The states of payments that are in the chain and need no attention. They are listed only with `--state`, because a
/// busy group has thousands.
const IN_CHAIN: [&str; 2] = ["accepted", "settled"];
const ENDED: [&str; 4] = ["denied", "expired", "paid", "void"];

#[derive(Debug, Args)]
pub(crate) struct Sessions {
    #[command(flatten)]
    place: DatabaseFlags,
    /// Only payments in this state [default: all unfinished payments without an accepted transaction]
    #[arg(long, value_name = "STATE", value_parser = PossibleValuesParser::new(states()))]
    state: Option<String>,
    /// List at most this many
    #[arg(long, value_name = "N", default_value_t = 100)]
    limit: usize,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

fn states() -> impl Iterator<Item = &'static str> {
    OPEN.into_iter().chain(ENDED)
}

struct RequestList {
    events: Vec<EventAnswer>,
    /// How many more requests match. None if they were not counted.
    more: Option<usize>,
}

impl Sessions {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        let RequestList { events, more } = self.list(&Views::of(&self.place.member()?)?)?;
        self.output.say(&events, table(&events))?;
        match more {
            Some(0) => {}
            Some(more) => eprintln!("there are {more} more: raise --limit to list them"),
            None => eprintln!("there are more: raise --limit to list them"),
        }
        Ok(())
    }

    /// For an open state, scans all open requests for the oldest ones. For any other state, returns the first matches
    /// in the order of their event keys, and stops early: there may be millions.
    fn list(&self, views: &Views) -> anyhow::Result<RequestList> {
        // A denied or expired request may be open or closed, so those states need a scan of all requests.
        let is_open = self.state.as_deref().is_none_or(|state| OPEN.contains(&state));
        let (mut listed, mut after) = (RequestList { events: Vec::new(), more: Some(0) }, None);
        loop {
            let page = views.events(after, is_open)?;
            after = page.last().map(|event| event.event);
            if after.is_none() {
                return Ok(listed);
            }
            let wanted = page.into_iter().filter(|event| self.is_wanted(event));
            match is_open {
                true => listed.add(wanted, self.limit),
                false => listed.events.extend(wanted),
            }
            if listed.events.len() > self.limit {
                listed.events.truncate(self.limit);
                return Ok(RequestList { events: listed.events, more: None });
            }
        }
    }

    fn is_wanted(&self, event: &EventAnswer) -> bool {
        let state = &event.state_name();
        match &self.state {
            Some(wanted) => state == wanted,
            None => !IN_CHAIN.contains(&state.as_str()),
        }
    }
}

impl RequestList {
    /// Adds a page of requests, and keeps only the oldest `limit`.
    fn add(&mut self, page: impl Iterator<Item = EventAnswer>, limit: usize) {
        self.events.extend(page);
        self.events.sort_by_key(|event| event.first_seen);
        let dropped = self.events.len().saturating_sub(limit);
        self.more = self.more.map(|more| more + dropped);
        self.events.truncate(limit);
    }
}

fn table(events: &[EventAnswer]) -> Table {
    let mut table =
        Table::new(["EVENT", "STATE", "AMOUNT", "SOURCE", "ID", "FIRST SEEN", "APPROVALS", "REASON"]);
    for event in events {
        let denied = event.denial.as_ref().map(|denial| denial.code.to_string());
        table.row([
            short(&event.event.to_string()),
            event.state_name(),
            or_empty(event.amount_sompi),
            or_empty(event.source.as_ref().map(|source| &source.0)),
            or_empty(event.id.as_ref()),
            or_empty(event.first_seen.map(time)),
            event.approvals.len().to_string(),
            or_empty(denied.or(event.blocked.clone())),
        ]);
    }
    table
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use clap::Parser;
    use igra_core::SessionState;
    use serde_json::json;

    use super::*;

    #[test]
    fn the_states_of_the_command_line_are_those_of_events() {
        let name = |state: SessionState| serde_json::to_value(state).unwrap().as_str().unwrap().to_owned();
        let known: BTreeSet<String> = ALL.into_iter().map(name).collect();
        assert_eq!(states().map(str::to_owned).collect::<BTreeSet<_>>(), known);
    }

    fn listed(arguments: &[&str], events: &[(u64, &str)]) -> (Vec<u64>, Option<usize>) {
        let sessions = TestCli::parse_from([&["list-sessions"], arguments].concat()).sessions;
        let event = |(seen, state): &(u64, &str)| {
            serde_json::from_value(json!({"event": "11".repeat(32), "firstSeen": seen, "state": state}))
                .unwrap()
        };
        let mut listed = RequestList { events: Vec::new(), more: Some(0) };
        for page in events.chunks(2) {
            let wanted = page.iter().map(event).filter(|event| sessions.is_wanted(event));
            listed.add(wanted, sessions.limit);
        }
        (listed.events.iter().filter_map(|event| Some(event.first_seen?.0)).collect(), listed.more)
    }

    #[test]
    fn the_oldest_payments_that_wait_are_listed_and_the_others_are_counted() {
        let events =
            [(5, "held"), (1, "accepted"), (4, "verified"), (2, "settled"), (3, "approved"), (6, "held")];
        assert_eq!(listed(&[], &events), (vec![3, 4, 5, 6], Some(0)));
        assert_eq!(listed(&["--limit", "2"], &events), (vec![3, 4], Some(2)));
        assert_eq!(listed(&["--state", "accepted"], &events), (vec![1], Some(0)));
    }

    #[derive(Parser)]
    struct TestCli {
        #[command(flatten)]
        sessions: Sessions,
    }

    const ALL: [SessionState; 12] = [
        SessionState::Verified,
        SessionState::Held,
        SessionState::Denied,
        SessionState::Expired,
        SessionState::Approved,
        SessionState::Signed,
        SessionState::Assembled,
        SessionState::Submitted,
        SessionState::Accepted,
        SessionState::Settled,
        SessionState::Paid,
        SessionState::Void,
    ];
}
