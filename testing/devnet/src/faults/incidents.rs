//! Draws *incidents*: a stop together with the faults that could undo it, which independent draws would rarely combine.

use rand::{Rng, rngs::StdRng, seq::SliceRandom};
use strum::VariantArray;

use super::{
    planned_stop::{Phase, PlannedStop, StopKind},
    schedule::{Kind, MEMBERS, Planned, Schedule},
};

#[derive(Clone, Copy, Debug, VariantArray)]
pub(super) enum Incident {
    /// A payment lacks one signature when it is stopped, and the member that could add it returns later.
    Return,
    /// One member hangs while the command runs.
    Hang,
    RevertOfAll,
    /// One member misses the stop, and some of the others lose it.
    RevertOfSome,
    Drill,
    Offboarding,
    WrongClocks,
    NewDisks,
}

impl Incident {
    /// The seconds count from the end of the previous faults.
    pub(super) fn draw(self, dice: &mut StdRng) -> Schedule {
        let mut all = Vec::from_iter(0..MEMBERS.len());
        all.shuffle(dice);
        let (one, quorum) = all.split_at(1);
        let some = &all[..dice.gen_range(1..=all.len())];
        let mut kind_of = |kinds: &[StopKind]| *kinds.choose(dice).expect("there are kinds of stops");
        let any = kind_of(StopKind::VARIANTS);
        // The members pass on a veto or freeze, so the one that returns has it at once.
        let local = kind_of(&[StopKind::Cancel, StopKind::Halt]);
        let of_guardian = kind_of(&[StopKind::Veto, StopKind::Freeze]);
        let (faults, stop) = match self {
            Self::Return => (
                vec![fault(17, 55, Kind::Cut, &quorum[..1]), fault(20, 45, Kind::ShutDown, one)],
                stop(22, 70, local, quorum, Phase::Signing),
            ),
            Self::Hang => {
                (vec![fault(10, 60, Kind::Pause, one)], stop(12, 70, StopKind::Cancel, &all, Phase::Held))
            }
            Self::RevertOfAll => {
                (vec![fault(20, 50, Kind::Revert, &all)], stop(22, 100, any, &all, Phase::Held))
            }
            Self::RevertOfSome => (
                vec![fault(16, 45, Kind::Revert, &quorum[..2]), fault(18, 48, Kind::Kill, one)],
                stop(22, 90, local, quorum, Phase::Held),
            ),
            Self::Drill => (vec![fault(10, 60, Kind::Copy, some)], stop(40, 60, any, quorum, Phase::Sent)),
            Self::Offboarding => (
                vec![fault(25, 55, Kind::RemoveGuardian, &all)],
                stop(10, 60, of_guardian, quorum, Phase::Held),
            ),
            Self::WrongClocks => {
                (vec![fault(5, 45, Kind::ClocksBehind, some)], stop(10, 40, any, quorum, Phase::Held))
            }
            Self::NewDisks => {
                (vec![fault(25, 26, Kind::NewDisks, &all)], stop(10, 120, any, quorum, Phase::Held))
            }
        };
        Schedule { faults, stops: vec![stop] }
    }
}

fn fault(from: u64, to: u64, kind: Kind, members: &[usize]) -> Planned {
    Planned { from, to, kind, members: sorted(members) }
}

fn stop(from: u64, to: u64, kind: StopKind, members: &[usize], phase: Phase) -> PlannedStop {
    PlannedStop { from, to, kind, members: sorted(members), phase }
}

fn sorted(members: &[usize]) -> Vec<usize> {
    (0..MEMBERS.len()).filter(|member| members.contains(member)).collect()
}
