//! The people who watch over a group in a scenario: owners, approvers and guardians.

use std::fmt;

use rand::{Rng, rngs::StdRng};

use crate::scenario::Scenario;

/// The default is a group without any of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Oversight {
    /// Owners sign each policy, and it has a delay.
    pub owners: bool,
    /// Thieves with the owners' keys let the group pay anyone, and are stopped within the delay.
    pub thieves: bool,
    /// A large payment needs two of three approvers.
    pub above: bool,
    /// It also waits.
    pub wait: bool,
    /// A guardian freezes the group once, and refuses some payments. Each stop is lifted later.
    pub stops: bool,
}

impl Oversight {
    /// One in four groups has some. The delay and the wait are shorter than the error of a corrected clock, so
    /// those need true clocks.
    pub(crate) fn draw(mut rng: StdRng, scenario: &Scenario) -> Self {
        if rng.gen_range(0..4) != 1 || scenario.moves_ms > 0 {
            return Self::default();
        }
        let has_true_clocks = scenario.has_true_clocks();
        let [owners, above, stops] = [(); 3].map(|()| rng.gen_bool(0.7));
        Self { owners, thieves: owners && has_true_clocks, above, wait: above && has_true_clocks, stops }
    }
}

impl fmt::Display for Oversight {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { owners, thieves, above, wait, stops } = *self;
        let parts = [
            (owners, "it has owners"),
            (thieves, "thieves sign a policy"),
            (above, "large payments need people"),
            (wait, "large payments wait"),
            (stops, "a guardian stops payments"),
        ];
        parts.iter().filter(|(is_so, _)| *is_so).try_for_each(|(_, what)| write!(f, "; {what}"))
    }
}
