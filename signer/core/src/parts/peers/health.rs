//! Exchanges the health of members, for people to see, and so that a member in quarantine learns who has kept its store.

use crate::prelude::*;

/// The numbers of the reasons in [`Ability`]. They are part of the wire format.
const OBSTACLES: [(u8, Trouble); 8] = [
    (1, Trouble::Halted),
    (2, Trouble::Quarantined),
    (3, Trouble::AwaitsPredecessor),
    (4, Trouble::NodeDown),
    (5, Trouble::DiskNearlyFull),
    (6, Trouble::Starting),
    (7, Trouble::LacksHistory),
    (8, Trouble::AwaitsPolicy),
];

/// The last report of another member, and when it was last heard.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Told {
    pub last_heard: Option<UnixSeconds>,
    pub health: Option<Health>,
    /// How far its node was ahead of this member's node when it reported.
    pub node_ahead: i64,
    /// Its newest word on whether it would sign. Members of earlier versions do not say that.
    pub ability: Option<(Heard, Ability)>,
}

/// The part of this member's health that the rest of the core does not know.
#[readonly::make]
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct OwnHealth {
    pub disk_nearly_full: bool,
    /// The last report. None if a peer may lack it.
    pub told: Option<Report>,
}

/// Everything in a report whose change is worth another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Report {
    pub epoch: u64,
    pub node_synced: bool,
    pub trouble: Option<Trouble>,
}

impl OwnHealth {
    /// A peer has connected or has started again, so it lacks the last report.
    pub(crate) fn tell_again(&mut self) {
        self.told = None;
    }

    pub(crate) fn note_disk(&mut self, is_nearly_full: bool) {
        self.disk_nearly_full = is_nearly_full;
    }

    pub(crate) fn tell(&mut self, report: Report, health: Health, out: &mut Out) {
        self.told = Some(report);
        out.send(To::All, &Message::Ability(Ability::of(report.trouble)));
        out.send(To::All, &Message::Health(health));
    }
}

impl Ability {
    pub(crate) fn of(trouble: Option<Trouble>) -> Self {
        let number =
            |trouble| OBSTACLES.iter().find(|known| known.1 == trouble).map_or(u8::MAX, |known| known.0);
        Self { obstacle: trouble.map_or(0, number) }
    }

    pub(crate) fn trouble(self) -> Option<Trouble> {
        let known = OBSTACLES.iter().find(|known| known.0 == self.obstacle);
        (self.obstacle != 0).then(|| known.map_or(Trouble::Other, |known| known.1))
    }
}
