//! Released names that have other names now.

use crate::rules::{OmittedRule, Rules};

/// The same as [`OmittedRule`].
#[deprecated(note = "use `OmittedRule`")]
pub type Bend = OmittedRule;

#[allow(non_upper_case_globals, reason = "it stands for a variant")]
impl OmittedRule {
    /// The same as [`OmittedRule::OneCoinUnswept`].
    #[deprecated(note = "use `OneCoinUnswept`")]
    pub const OneCoinUnwashed: Self = Self::OneCoinUnswept;
    /// The same as [`OmittedRule::GapIgnored`].
    #[deprecated(note = "use `GapIgnored`")]
    pub const CoinsNotCompared: Self = Self::GapIgnored;
    /// The same as [`OmittedRule::GapIgnored`].
    #[deprecated(note = "use `GapIgnored`")]
    pub const OnlyGoneCoins: Self = Self::GapIgnored;
}

impl Rules<'_> {
    /// The same as [`Rules::omits`].
    #[deprecated(note = "use `omits`")]
    pub fn bends(&self, rule: OmittedRule) -> bool {
        self.omits(rule)
    }
}
