//! Released names that have other names now.

use crate::OmittedRule;

/// The same as [`OmittedRule`].
#[deprecated(note = "use `OmittedRule`")]
pub type Sabotage = OmittedRule;

#[allow(non_upper_case_globals, reason = "it stands for a variant")]
impl OmittedRule {
    /// The same as [`OmittedRule::SweepAtFinalOff`].
    #[deprecated(note = "use `SweepAtFinalOff`")]
    pub const WashAtFinalOff: Self = Self::SweepAtFinalOff;
    /// The same as [`OmittedRule::GapDoubtedOff`].
    #[deprecated(note = "use `GapDoubtedOff`")]
    pub const CoinsComparedOff: Self = Self::GapDoubtedOff;
}
