//! The fraction of a reserve that refills may release in one window.

use std::{fmt, str::FromStr};

use igra_group::Sompi;

use super::ReserveError;

/// From 0.01% to 50%, in steps of 0.01%. Its text form is `5%` or `0.25%`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Share(u64);

impl Share {
    /// 5%.
    pub const DEFAULT: Self = Self(500);
    /// The basis points in 100%.
    pub(super) const WHOLE: u64 = 10_000;

    /// A basis point is 0.01%.
    pub fn from_basis_points(points: u64) -> Result<Self, ReserveError> {
        (1..=Self::WHOLE / 2).contains(&points).then_some(Self(points)).ok_or(ReserveError::Share)
    }

    /// The share in units of 0.01%.
    pub fn basis_points(self) -> u64 {
        self.0
    }

    /// The share of an amount, rounded down as the script does it.
    pub fn of(self, amount: Sompi) -> Sompi {
        Sompi(amount.0 / Self::WHOLE * self.0)
    }
}

impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let percent = format!("{}.{:02}", self.0 / 100, self.0 % 100);
        write!(f, "{}%", percent.trim_end_matches('0').trim_end_matches('.'))
    }
}

impl FromStr for Share {
    type Err = ReserveError;
    fn from_str(text: &str) -> Result<Self, ReserveError> {
        let percent = text.strip_suffix('%').ok_or(ReserveError::Share)?;
        let (whole, decimals) = percent.split_once('.').unwrap_or((percent, "0"));
        let is_number =
            |part: &str| (1..=2).contains(&part.len()) && part.bytes().all(|it| it.is_ascii_digit());
        if !is_number(whole) || !is_number(decimals) {
            return Err(ReserveError::Share);
        }
        Self::from_basis_points(format!("{whole}{decimals:0<2}").parse().map_err(|_| ReserveError::Share)?)
    }
}
