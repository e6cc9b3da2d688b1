//! The parts of a scenario that test whether stops, spending limits and waits hold.

use std::fmt;

use rand::{Rng, SeedableRng, rngs::StdRng};

use crate::scenario::Scenario;

/// The default is a run without any of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Upheavals {
    /// People cancel, halt, veto and freeze at any members, also just before and just after an approval.
    pub commands: bool,
    /// The guardian gets a new key after each veto or freeze.
    pub new_guardian_keys: bool,
    /// In place of a new key, the guardian is removed from the policy.
    pub removes_guardian: bool,
    /// All volumes are reverted to a snapshot from before the first stop.
    pub reverts_all: bool,
    /// The disks of a quorum are replaced, each after the last quarantine. Their nodes have pruned the old blocks.
    pub disks_in_turn: bool,
    /// All clocks step by hours or by a year.
    pub clocks_step: bool,
}

impl Upheavals {
    /// Adds some to a scenario, together with the rules of the policy that they could break.
    pub(crate) fn draw(seed: u64, scenario: &mut Scenario) {
        let mut rng = StdRng::seed_from_u64(!seed);
        let [commands, new_key, in_turn, clocks_step, guardian, wait, limit] =
            [3, 2, 6, 8, 2, 2, 2].map(|one_in| rng.gen_range(0..one_in) == 0);
        let stays = scenario.moves_ms == 0;
        let disks_in_turn = in_turn && stays && scenario.keeps_history() && scenario.shape.members > 1;
        let (clocks_step, oversight) = (clocks_step && stays, &mut scenario.oversight);
        oversight.stops |= commands && guardian && stays;
        oversight.thieves &= !clocks_step;
        oversight.above |= clocks_step && wait;
        oversight.wait |= clocks_step && wait;
        if (disks_in_turn || clocks_step && limit) && !scenario.has_reserve {
            (scenario.volume, scenario.events) = (2_500_000_000, 4);
        }
        if disks_in_turn {
            scenario.survivors = scenario.shape.members;
        }
        let new_guardian_keys = new_key && scenario.oversight.stops;
        // Nobody could repeat the stops of a removed guardian after the loss of a disk.
        let keeps_disks = stays && scenario.keeps_history() && !disks_in_turn;
        let removes_guardian = new_guardian_keys && keeps_disks && rng.gen_bool(0.5);
        let reverts_all =
            commands && keeps_disks && !new_guardian_keys && scenario.faulty.is_empty() && rng.gen_bool(0.5);
        if reverts_all {
            scenario.survivors = scenario.shape.members;
        }
        scenario.upheavals =
            Self { commands, new_guardian_keys, removes_guardian, reverts_all, disks_in_turn, clocks_step };
    }

    /// How long the policy's spending limit looks back. It outlasts the quarantines, and the error of a corrected clock.
    pub(crate) fn window_seconds(self) -> u64 {
        if self.disks_in_turn || self.clocks_step { 120 } else { 20 }
    }

    /// How long a large payment waits.
    pub(crate) fn wait_seconds(self) -> u64 {
        if self.clocks_step { 40 } else { 4 }
    }
}

impl fmt::Display for Upheavals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { commands, new_guardian_keys, removes_guardian, reverts_all, disks_in_turn, clocks_step } =
            *self;
        let parts = [
            (commands, "people stop payments at any moment"),
            (new_guardian_keys, "the guardian's key changes"),
            (removes_guardian, "the guardian is removed"),
            (reverts_all, "all volumes are reverted"),
            (disks_in_turn, "disks are replaced in turn"),
            (clocks_step, "all clocks step"),
        ];
        parts.iter().filter(|(is_so, _)| *is_so).try_for_each(|(_, what)| write!(f, "; {what}"))
    }
}
