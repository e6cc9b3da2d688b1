//! The reasons why the group's UTXOs cannot pay a request now.

use std::fmt;

use igra_group::Sompi;
use serde::Serialize;

/// Why the group's UTXOs cannot pay a request now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case", tag = "cause")]
#[non_exhaustive]
pub enum Shortage {
    /// All UTXOs together are not enough for the payment and the fees.
    Missing {
        /// The sum of the group's UTXOs, without dust.
        usable: Sompi,
        /// The largest amount that these UTXOs can pay after fees.
        most: Sompi,
    },
    /// Pending transactions of the group tie up UTXOs that the payment needs, or their change is not deep enough.
    UnderWay,
    /// The payment needs deposits or mining rewards that are not deep enough.
    Young {
        /// Whether the UTXOs are mining rewards. Otherwise they are deposits.
        rewards: bool,
        /// Their sum.
        sum: Sompi,
        /// After so many blocks all of them can be spent.
        blocks: u64,
    },
    /// The payment needs more UTXOs than one transaction can spend, so the group consolidates some first.
    SmallCoins {
        /// The number of UTXOs that a transaction can spend.
        at_once: usize,
        /// Why this member cannot consolidate UTXOs now, with the remedy.
        obstacle: Option<String>,
    },
}

impl Shortage {
    /// Whether the shortage ends without an administrator's action.
    pub(crate) fn is_transient(&self) -> bool {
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
            Self::UnderWay => f.write_str("pending transactions tie up UTXOs that the payment needs"),
            Self::Young { rewards: true, sum, .. } => {
                write!(f, "mining rewards of {sum} are too recent to spend")
            }
            Self::Young { rewards: false, sum, .. } => write!(f, "deposits of {sum} are too recent to spend"),
            Self::SmallCoins { at_once, .. } => {
                write!(f, "the payment needs more than the {at_once} UTXOs that a transaction can spend")
            }
        }
    }
}
