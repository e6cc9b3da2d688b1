//! Finds out whether the group's coins can pay an event now, and if not, what the event waits for.

use std::fmt;

use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_tx::{EventKey, Funds, Young};
use serde::Serialize;

use crate::{Coordinator, rules::Rules};

// Far more than the fee for one input.
const AMPLE_FEE: Sompi = Sompi(SOMPI_PER_KAS / 10);

/// Why the group's coins cannot pay an event now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case", tag = "cause")]
#[non_exhaustive]
pub enum Shortage {
    /// All its coins together are not enough for the payment and the fees.
    Missing {
        /// The sum of its coins, without dust.
        usable: Sompi,
        /// The amount that they can pay.
        most: Sompi,
    },
    /// Transactions of the group hold coins that the payment needs, or their change is not deep enough.
    UnderWay,
    /// The payment needs coins from outside that are not deep enough.
    Young {
        /// Whether they are mining rewards. Otherwise they are deposits.
        rewards: bool,
        /// Their sum.
        sum: Sompi,
        /// After so many blocks all of them can be spent.
        blocks: u64,
    },
    /// The payment needs more coins than one transaction can spend, so the group merges some.
    SmallCoins {
        /// The number of coins that a transaction can spend.
        at_once: usize,
        /// Why this member cannot merge coins now, with the remedy.
        obstacle: Option<String>,
    },
}

impl Shortage {
    /// Whether it ends by itself.
    pub(crate) fn passes(&self) -> bool {
        match self {
            Self::Missing { .. } => false,
            Self::UnderWay | Self::Young { .. } => true,
            Self::SmallCoins { obstacle, .. } => obstacle.is_none(),
        }
    }
}

impl fmt::Display for Shortage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing { usable, most } => {
                write!(f, "the group has {usable}, and can pay {most} after fees")
            }
            Self::UnderWay => f.write_str("transactions under way hold coins that the payment needs"),
            Self::Young { rewards: true, sum, .. } => write!(f, "mining rewards of {sum} are too young"),
            Self::Young { rewards: false, sum, .. } => write!(f, "deposits of {sum} are too young"),
            Self::SmallCoins { at_once, .. } => {
                write!(f, "the payment needs more than the {at_once} coins that a transaction can spend")
            }
        }
    }
}

impl<R: Rules> Coordinator<R> {
    /// The amount that surely pays a fee and leaves change.
    pub(crate) fn least_with_change(&self) -> Sompi {
        self.group.dust().saturating_add(AMPLE_FEE)
    }

    /// Whether a draft for the event is worth a try, if coins of this sum are free for it. Remembers why not, and
    /// whether coins have to be merged for it.
    pub(crate) fn has_funds(&mut self, event: &EventKey, available: Sompi) -> bool {
        let funds = self.chain.funds(&self.group);
        let Some(session) = self.sessions.get_mut(event) else { return false };
        let amount = session.event.payment.amount;
        let obstacle = || self.merging.obstacle();
        session.shortage = shortage(&funds, amount, available, obstacle);
        let enough = session.shortage.is_none();
        if amount <= funds.rewards.most_without && funds.at_once.is_some_and(|at_once| amount > at_once.now) {
            self.merging.events.insert(*event);
        }
        enough
    }
}

/// The longest wait comes first.
fn shortage(
    funds: &Funds,
    amount: Sompi,
    available: Sompi,
    obstacle: impl FnOnce() -> Option<String>,
) -> Option<Shortage> {
    let young = |rewards, Young { sum, blocks, .. }| Some(Shortage::Young { rewards, sum, blocks });
    if amount > funds.most {
        return Some(Shortage::Missing { usable: funds.usable, most: funds.everything });
    }
    if amount > funds.rewards.most_without {
        return young(true, funds.rewards);
    }
    if amount > funds.deposits.most_without {
        return young(false, funds.deposits);
    }
    match funds.at_once.filter(|at_once| amount > at_once.now) {
        Some(at_once) if amount > at_once.soon => {
            Some(Shortage::SmallCoins { at_once: at_once.coins, obstacle: obstacle() })
        }
        Some(_) => Some(Shortage::UnderWay),
        None => (amount > available).then_some(Shortage::UnderWay),
    }
}
