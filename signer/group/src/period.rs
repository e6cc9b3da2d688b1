//! A length of time, written as Kubernetes writes durations.

use std::{fmt, str::FromStr};

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const UNITS: [(char, u64); 3] = [('h', 3_600), ('m', 60), ('s', 1)];
/// The longest period that can be written with six digits of hours.
const MAX_SECONDS: u64 = 1_000_000 * 3_600 - 1;
/// The pattern allows only texts that can be read, so that the API server stores no other.
const PATTERN: &str = "^[1-9][0-9]{0,4}(h([0-9]{1,5}m)?([0-9]{1,5}s)?|m([0-9]{1,5}s)?|s)$";

/// At least one second. Its text is like `30s`, `24h` or `1h30m`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(try_from = "String", into = "String")]
#[schemars(inline, description = "", extend("pattern" = PATTERN))]
pub struct Period(u64);

/// Why a text is not a [`Period`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not a duration such as 30s, 90m, 24h or 1h30m")]
pub struct PeriodError(String);

impl Period {
    /// `None` for zero, and for more than a century.
    pub fn from_seconds(seconds: u64) -> Option<Self> {
        (1..=MAX_SECONDS).contains(&seconds).then_some(Self(seconds))
    }

    pub fn seconds(self) -> u64 {
        self.0
    }
}

impl FromStr for Period {
    type Err = PeriodError;

    fn from_str(text: &str) -> Result<Self, PeriodError> {
        let bad = || PeriodError(text.to_owned());
        let digits = |number: &str| number.len() <= 6 && number.bytes().all(|b| b.is_ascii_digit());
        let (mut rest, mut total) = (text, 0);
        for (unit, length) in UNITS {
            let Some((number, after)) = rest.split_once(unit) else { continue };
            total += length * number.parse::<u64>().ok().filter(|_| digits(number)).ok_or_else(bad)?;
            rest = after;
        }
        Self::from_seconds(total).filter(|_| rest.is_empty()).ok_or_else(bad)
    }
}

impl fmt::Display for Period {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut rest = self.0;
        for (unit, length) in UNITS {
            if rest >= length {
                write!(f, "{}{unit}", rest / length)?;
                rest %= length;
            }
        }
        Ok(())
    }
}

impl TryFrom<String> for Period {
    type Error = PeriodError;

    fn try_from(text: String) -> Result<Self, PeriodError> {
        text.parse()
    }
}

impl From<Period> for String {
    fn from(period: Period) -> Self {
        period.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_read_as_kubernetes_writes_them() {
        for (text, seconds) in
            [("30s", 30), ("90m", 5_400), ("24h", 86_400), ("1h30m", 5_400), ("1h1s", 3_601)]
        {
            assert_eq!(text.parse(), Ok(Period(seconds)), "{text}");
        }
        for text in ["", "0s", "1", "1d", "m", "30m1h", "-1s", "+1s", "1h ", "1.5h", "99999999999999999999h"]
        {
            assert!(text.parse::<Period>().is_err(), "{text}");
        }
    }

    proptest::proptest! {
        #[test]
        fn a_period_reads_back_from_its_text(seconds in 1..=MAX_SECONDS) {
            assert_eq!(Period(seconds).to_string().parse(), Ok(Period(seconds)));
        }
    }
}
