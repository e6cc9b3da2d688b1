//! Exchanges health reports. They feed the status.

use crate::prelude::*;

/// The codes in [`Ability`] for the reasons why a member cannot sign. They are part of the wire format.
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

/// A peer's last health report, and the time of the last contact with it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PeerHealth {
    pub last_heard: Option<UnixSeconds>,
    pub health: Option<Health>,
    /// By how much the DAA score of the peer's Kaspa node was ahead of this member's node at that report.
    pub node_ahead: i64,
    /// The peer's newest report on whether it would sign.
    pub ability: Option<(Heard, Ability)>,
}

/// The part of this member's health that the rest of the core does not know.
#[readonly::make]
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct OwnHealth {
    pub disk_nearly_full: bool,
    /// The last report that was sent. None if a peer may lack it.
    pub sent: Option<Report>,
}

/// The fields of a health report whose change triggers a new report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Report {
    pub epoch: u64,
    pub node_synced: bool,
    pub trouble: Option<Trouble>,
}

impl OwnHealth {
    /// Schedules the report again, because a peer has connected or restarted.
    pub(crate) fn schedule_resend(&mut self) {
        self.sent = None;
    }

    pub(crate) fn note_disk(&mut self, is_nearly_full: bool) {
        self.disk_nearly_full = is_nearly_full;
    }

    pub(crate) fn send(&mut self, report: Report, health: Health, out: &mut Out) {
        self.sent = Some(report);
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
