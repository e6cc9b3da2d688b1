//! Says which change of the schedule is due. The schedule stands still while a snapshot, revert or copy waits for the group.

use std::{
    collections::VecDeque,
    time::{Duration, Instant},
};

use anyhow::ensure;

use super::{
    client::Client,
    observe::View,
    schedule::{Change, Kind, Schedule},
    site::Site,
};

/// Enough for all members to get new disks in turn.
const LONGEST_PAUSE: Duration = Duration::from_secs(900);

pub(super) struct Timeline {
    changes: VecDeque<Change>,
    /// The start of the run, plus all pauses.
    origin: Instant,
    paused_since: Option<Instant>,
}

impl Timeline {
    pub(super) fn new(schedule: &Schedule) -> Self {
        Self { changes: schedule.changes(), origin: Instant::now(), paused_since: None }
    }

    pub(super) fn second(&self) -> u64 {
        self.origin.elapsed().as_secs()
    }

    pub(super) fn has_ended(&self) -> bool {
        self.changes.is_empty()
    }

    pub(super) fn is_paused(&self) -> bool {
        self.paused_since.is_some()
    }

    pub(super) async fn next_due(
        &mut self,
        site: &Site,
        view: &View,
        client: &Client,
    ) -> anyhow::Result<Option<Change>> {
        let Some(change) = self.changes.front().filter(|change| change.second <= self.second()) else {
            return Ok(None);
        };
        let must_wait = match change.kind {
            Kind::Revert | Kind::Copy if change.begins => !site.is_calm(view) || client.awaits_transaction(),
            Kind::Revert => !site.may_revert(&change.members, view).await,
            _ => false,
        };
        if !must_wait {
            self.paused_since = None;
            return Ok(self.changes.pop_front());
        }
        ensure!(
            self.paused_since.get_or_insert_with(Instant::now).elapsed() < LONGEST_PAUSE,
            "\"{change}\" has waited in vain for members, nodes, payments or marks. With --faults, end the \
             other faults before it"
        );
        self.origin = Instant::now() - Duration::from_secs(change.second);
        Ok(None)
    }
}
