//! Names of release 8ba3da8 that have other names now.

use crate::OmittedRule;

/// The same as [`OmittedRule`].
#[deprecated(note = "use `OmittedRule`")]
pub type Sabotage = OmittedRule;

#[allow(non_upper_case_globals, reason = "it stands for a variant")]
impl OmittedRule {
    /// The same as [`OmittedRule::SweepAtFinalOff`].
    #[deprecated(note = "use `SweepAtFinalOff`")]
    pub const WashAtFinalOff: Self = Self::SweepAtFinalOff;
}
