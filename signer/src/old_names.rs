//! Names of release 8ba3da8 that have other names now.

use igra_core::StoreWarnings;

use crate::{handle::ApiHandle, store::Store};

/// The same as [`ApiHandle`].
#[deprecated(note = "use `ApiHandle`")]
pub type Door = ApiHandle;

impl Store {
    /// The same as [`Store::warnings`].
    #[deprecated(note = "use `warnings`")]
    pub fn signs(&self) -> StoreWarnings {
        self.warnings()
    }
}
