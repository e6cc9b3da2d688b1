//! Says which fault and which stop comes when. A random schedule alternates between outages, at most two at a time,
//! and the *incidents* of `incidents`.

use std::{
    collections::{BTreeSet, VecDeque},
    fmt,
    str::FromStr,
};

use anyhow::{Context, ensure};
use rand::{Rng, SeedableRng, rngs::StdRng, seq::SliceRandom};
use strum::{Display, EnumString, VariantArray};

use super::{
    incidents::Incident,
    planned_stop::{PlannedStop, StopKind},
};

pub(super) const MEMBERS: [&str; 4] = ["alpha", "beta", "gamma", "delta"];

/// A random schedule begins outages for so long, before the next incidents.
const OUTAGES_SECONDS: u64 = 150;
const INCIDENTS_IN_A_ROW: usize = 2;

/// What happens to a member, or to its own Kaspa node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, EnumString, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub(super) enum Kind {
    /// The signer gets SIGKILL.
    Kill,
    /// The same, and it returns without its database.
    LoseDisk,
    /// The signer gets SIGTERM, and says goodbye to its peers.
    ShutDown,
    /// The signer gets SIGSTOP, so its ports stay open and nothing responds.
    Pause,
    /// The node closes every RPC connection.
    Cut,
    /// The node leaves every RPC call without a response.
    Mute,
    /// The node gets no blocks, keeps its peer, and says that it is synced.
    Stall,
    /// The node gets blocks more slowly than they are made, and relays no transactions.
    Lag,
    /// The node loses its blocks, and fetches them slowly until the fault ends.
    Resync,
    /// The same, but it gets all headers at once, and then only a few blocks a second.
    CatchUp,
    /// The volumes get a snapshot when the fault begins, and are reverted to it in place when it ends.
    Revert,
    /// Copies of the members run apart from the group, as in a restore drill.
    Copy,
    /// The members get new disks, each once the last one is ready again.
    NewDisks,
    /// The policy of all members lacks the guardian.
    RemoveGuardian,
    /// The members' wall clocks are 13 hours behind.
    ClocksBehind,
}

/// The kinds that may strike any one member at any time.
const OUTAGES: [Kind; 10] = [
    Kind::Kill,
    Kind::LoseDisk,
    Kind::ShutDown,
    Kind::Pause,
    Kind::Cut,
    Kind::Mute,
    Kind::Stall,
    Kind::Lag,
    Kind::Resync,
    Kind::CatchUp,
];

/// One fault, with the seconds of its beginning and its end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Planned {
    pub from: u64,
    pub to: u64,
    pub kind: Kind,
    pub members: Vec<usize>,
}

/// The beginning or the end of a fault.
pub(super) struct Change {
    pub second: u64,
    pub begins: bool,
    pub kind: Kind,
    pub members: Vec<usize>,
}

/// One item of `--faults`.
#[derive(Clone, Debug)]
pub(super) enum Item {
    Fault(Planned),
    Stop(PlannedStop),
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Schedule {
    pub faults: Vec<Planned>,
    pub stops: Vec<PlannedStop>,
}

impl Schedule {
    /// Each kind of incident comes once before any comes again.
    pub(super) fn random(seed: u64, seconds: u64) -> Self {
        let (mut dice, mut schedule, mut deck) = (StdRng::seed_from_u64(seed), Self::default(), Vec::new());
        while schedule.end() < seconds {
            for _ in 0..INCIDENTS_IN_A_ROW {
                if deck.is_empty() {
                    deck = Vec::from_iter(Incident::VARIANTS.choose_multiple(&mut dice, usize::MAX));
                }
                schedule.append(deck.pop().expect("there are incidents").draw(&mut dice));
            }
            let left = seconds.saturating_sub(schedule.end());
            schedule.append(Self::outages(dice.r#gen(), left.min(OUTAGES_SECONDS)));
        }
        schedule
    }

    /// Two sequences of outages, side by side, and stops.
    fn outages(seed: u64, seconds: u64) -> Self {
        let (mut dice, mut faults) = (StdRng::seed_from_u64(seed), Vec::<Planned>::new());
        for _ in 0..2 {
            let mut from = dice.gen_range(5..30);
            while from < seconds {
                let kind = *OUTAGES.choose(&mut dice).expect("there are kinds of faults");
                // A few last longer than a ready group may keep a request waiting.
                let longest = if dice.gen_bool(0.2) { 180 } else { 60 };
                let (to, member) = (from + dice.gen_range(5..longest), dice.gen_range(0..MEMBERS.len()));
                let next = Planned { from, to, kind, members: vec![member] };
                if !faults.iter().any(|other| other.collides(&next)) {
                    faults.push(next);
                    from = to + dice.gen_range(1..60);
                }
            }
        }
        faults.sort_by_key(|fault| fault.from);
        let is_second = |fault: &&Planned| {
            faults
                .iter()
                .any(|other| other.members != fault.members && (other.from..other.to).contains(&fault.from))
        };
        let outages = Vec::from_iter(faults.iter().filter(is_second).map(|fault| fault.from));
        Self { faults, stops: PlannedStop::random(seed, seconds, &outages) }
    }

    /// Adds a schedule whose seconds count from the end of this one.
    fn append(&mut self, next: Self) {
        let end = self.end();
        self.faults.extend(next.faults.into_iter().map(|it| Planned {
            from: end + it.from,
            to: end + it.to,
            ..it
        }));
        self.stops.extend(next.stops.into_iter().map(|it| PlannedStop {
            from: end + it.from,
            to: end + it.to,
            ..it
        }));
    }

    fn end(&self) -> u64 {
        self.faults.iter().map(|it| it.to).chain(self.stops.iter().map(|it| it.to)).max().unwrap_or(0)
    }

    pub(super) fn of(items: Vec<Item>) -> anyhow::Result<Self> {
        let (mut faults, mut stops) = (Vec::<Planned>::new(), Vec::new());
        for item in items {
            match item {
                Item::Fault(fault) => faults.push(fault),
                Item::Stop(stop) => stops.push(stop),
            }
        }
        for (at, fault) in faults.iter().enumerate() {
            if let Some(other) = faults[..at].iter().find(|other| other.collides(fault)) {
                anyhow::bail!(
                    "the end of {other} or {fault} would heal the other one: do not let them overlap"
                );
            }
        }
        Ok(Self { faults, stops })
    }

    pub(super) fn changes(&self) -> VecDeque<Change> {
        let both = |&Planned { from, to, kind, ref members }: &Planned| {
            [(from, true), (to, false)].map(|(second, begins)| Change {
                second,
                begins,
                kind,
                members: members.clone(),
            })
        };
        let mut changes = Vec::from_iter(self.faults.iter().flat_map(both));
        changes.sort_by_key(|change| change.second);
        changes.into()
    }
}

impl Planned {
    /// Whether both use the same process or link at the same time.
    fn collides(&self, other: &Self) -> bool {
        let part = |fault: &Self| match fault.kind {
            Kind::Kill | Kind::LoseDisk | Kind::ShutDown | Kind::Pause => "signer",
            Kind::Revert => "snapshot",
            Kind::Copy => "copy",
            Kind::NewDisks => "disk",
            Kind::RemoveGuardian => "policy",
            Kind::ClocksBehind => "clock",
            Kind::Cut | Kind::Mute => "rpc",
            Kind::Stall | Kind::Lag | Kind::Resync | Kind::CatchUp => "p2p",
        };
        part(self) == part(other)
            && self.members.iter().any(|member| other.members.contains(member))
            && self.from <= other.to
            && other.from <= self.to
    }
}

impl FromStr for Item {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        let is_stop = text.split(':').nth(1).is_some_and(|kind| kind.parse::<StopKind>().is_ok());
        if is_stop { text.parse().map(Self::Stop) } else { text.parse().map(Self::Fault) }
    }
}

impl FromStr for Planned {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        let parts = || {
            let (time, rest) = text.split_once(':')?;
            let ((from, to), (kind, member)) = (time.split_once('-')?, rest.split_once(':')?);
            let members = parse_members(member)?;
            Some(Self { from: from.parse().ok()?, to: to.parse().ok()?, kind: kind.parse().ok()?, members })
        };
        let fault = parts().with_context(|| {
            let stops = StopKind::VARIANTS.iter().map(StopKind::to_string);
            let kinds = Vec::from_iter(Kind::VARIANTS.iter().map(Kind::to_string).chain(stops)).join(", ");
            format!("expected two seconds, one of {kinds}, and some of {} joined by +", MEMBERS.join(", "))
        })?;
        ensure!(fault.from < fault.to, "a fault must end after it begins");
        Ok(fault)
    }
}

impl fmt::Display for Planned {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "{}-{}:{}:{}", self.from, self.to, self.kind, names(&self.members))
    }
}

impl fmt::Display for Schedule {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let stops = self.stops.iter().map(PlannedStop::to_string);
        out.write_str(&Vec::from_iter(self.faults.iter().map(Planned::to_string).chain(stops)).join(","))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "{} {}: {}", self.kind, if self.begins { "begins" } else { "ends" }, names(&self.members))
    }
}

/// Reads `alpha+gamma`.
pub(super) fn parse_members(text: &str) -> Option<Vec<usize>> {
    let named = text.split('+').map(|name| MEMBERS.iter().position(|member| *member == name));
    Some(Vec::from_iter(named.collect::<Option<BTreeSet<usize>>>()?))
}

pub(super) fn names(members: &[usize]) -> String {
    Vec::from_iter(members.iter().map(|member| MEMBERS[*member])).join("+")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> anyhow::Result<Schedule> {
        Schedule::of(text.split(',').map(str::parse).collect::<anyhow::Result<_>>()?)
    }

    #[test]
    fn a_random_schedule_has_two_faults_at_a_time_and_can_be_repeated_from_its_text() {
        for seed in 0..50 {
            let schedule = Schedule::random(seed, 600);

            let lasting = schedule.changes().into_iter().scan(0, |count, change| {
                *count += if change.begins { 1 } else { -1 };
                Some(*count)
            });
            assert!(lasting.max() <= Some(2), "{schedule}");
            assert_eq!(parse(&schedule.to_string()).unwrap(), schedule);
        }
    }

    #[test]
    fn a_run_of_25_minutes_has_every_kind_of_incident() {
        for seed in 0..20 {
            let kinds =
                Vec::from_iter(Schedule::random(seed, 1_500).faults.into_iter().map(|fault| fault.kind));

            let mut special = Kind::VARIANTS.iter().filter(|kind| !OUTAGES.contains(kind));
            assert!(special.all(|kind| kinds.contains(kind)), "{kinds:?}");
        }
    }

    #[test]
    fn a_wrong_or_overlapping_fault_is_refused() {
        for text in ["5-5:kill:alpha", "1-2:kill:omega", "1-2:burn:alpha", "1-9:stall:beta,5-20:resync:beta"]
        {
            assert!(parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_wrong_stop_is_refused() {
        for text in [
            "5-5:halt:alpha",
            "1-2:veto:alpha+omega",
            "1-2:veto:",
            "1-2:freeze:beta:late",
            "1-2:cancel:beta:held:held",
        ] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
