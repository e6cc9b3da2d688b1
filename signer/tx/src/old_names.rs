//! Names of release 8ba3da8 that have other names now.

use crate::Masses;

impl Masses {
    /// The same as [`Masses::relay_mass`].
    #[deprecated(note = "use `relay_mass`")]
    pub fn fee_mass(&self) -> u64 {
        self.relay_mass()
    }
}
