//! Says when a cancel, veto, freeze or halt comes, to which members, and in which phase of a payment.

use std::{fmt, str::FromStr};

use anyhow::{Context, ensure};
use rand::{
    Rng, SeedableRng,
    rngs::StdRng,
    seq::{IteratorRandom, SliceRandom},
};
use strum::{Display, EnumString, VariantArray};

use super::schedule::{MEMBERS, names, parse_members};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, EnumString, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub(super) enum StopKind {
    Cancel,
    Veto,
    Freeze,
    Halt,
}

/// How far the stop's own payment request has come when the command runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, EnumString, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub(super) enum Phase {
    /// The request is sent when the command has ended.
    Before,
    /// The policy's wait holds the request.
    Held,
    /// The request has just been sent.
    Sent,
    /// The payment lacks at most one signature. Other faults decide whether it stays so.
    Signing,
}

/// One stop, with the seconds at which it begins and is lifted. A cancel is then repeated at all members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct PlannedStop {
    pub from: u64,
    pub to: u64,
    pub kind: StopKind,
    /// The members that get the command, in their order.
    pub members: Vec<usize>,
    pub phase: Phase,
}

impl PlannedStop {
    /// One sequence of stops, and more at some of the `outages`: the seconds at which a second member begins to fail.
    pub(super) fn random(seed: u64, seconds: u64, outages: &[u64]) -> Vec<Self> {
        // The faults of a seed do not depend on its stops, because each has its own random numbers.
        let (mut dice, mut stops) = (StdRng::seed_from_u64(!seed), Vec::new());
        let mut from = dice.gen_range(10..40);
        while from < seconds {
            let phase = *Phase::VARIANTS.choose(&mut dice).expect("there are phases");
            let stop = Self::draw(&mut dice, from, phase);
            from = stop.to + dice.gen_range(10..60);
            stops.push(stop);
        }
        for outage in outages {
            if dice.gen_bool(0.5) {
                stops.push(Self::draw(&mut dice, outage + 2, Phase::Signing));
            }
        }
        stops.sort_by_key(|stop| stop.from);
        stops
    }

    fn draw(dice: &mut StdRng, from: u64, phase: Phase) -> Self {
        // A bare quorum is the hardest case for a stop that is binding.
        const SIZES: [usize; 5] = [1, 2, 3, 3, 4];
        let kind = *StopKind::VARIANTS.choose(dice).expect("there are kinds of stops");
        let size = *SIZES.choose(dice).expect("there are sizes");
        let mut members = (0..MEMBERS.len()).choose_multiple(dice, size);
        members.sort_unstable();
        Self { from, to: from + dice.gen_range(10..45), kind, members, phase }
    }

    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split(':');
        let (from, to) = parts.next()?.split_once('-')?;
        let kind = parts.next()?.parse().ok()?;
        let members = parse_members(parts.next()?)?;
        let phase = parts.next().map_or(Some(Phase::Sent), |phase| phase.parse().ok())?;
        let stop = Self { from: from.parse().ok()?, to: to.parse().ok()?, kind, members, phase };
        parts.next().is_none().then_some(stop)
    }
}

impl FromStr for PlannedStop {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        let stop = Self::parse(text).with_context(|| {
            let phases = Vec::from_iter(Phase::VARIANTS.iter().map(Phase::to_string)).join(", ");
            let members = MEMBERS.join(", ");
            format!("expected two seconds, the stop, some of {members} joined by +, and optionally one of {phases}")
        })?;
        ensure!(stop.from < stop.to, "a stop must end after it begins");
        Ok(stop)
    }
}

impl fmt::Display for PlannedStop {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let members = names(&self.members);
        write!(out, "{}-{}:{}:{members}:{}", self.from, self.to, self.kind, self.phase)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_stops_have_each_kind_in_each_phase_at_each_number_of_members() {
        let stops = Vec::from_iter((0..200).flat_map(|seed| PlannedStop::random(seed, 600, &[])));

        for kind in StopKind::VARIANTS {
            for phase in Phase::VARIANTS {
                for size in 1..=MEMBERS.len() {
                    let fits =
                        |it: &PlannedStop| (it.kind, it.phase, it.members.len()) == (*kind, *phase, size);
                    assert!(stops.iter().any(fits), "{kind} {phase} {size}");
                }
            }
        }
    }

    #[test]
    fn a_member_counts_once_and_the_phase_is_optional() {
        let stop: PlannedStop = "5-9:halt:gamma+alpha+gamma".parse().unwrap();

        assert_eq!(stop.to_string(), "5-9:halt:alpha+gamma:sent");
    }
}
