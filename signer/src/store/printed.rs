//! Stores the last audit entry that was written to standard output, in the default column family.

use super::{Store, StoreError};

const PRINTED_KEY: &[u8] = b"printed audit entries";

impl Store {
    /// The last audit entry that was written to standard output; 0 if there is none.
    pub fn printed(&self) -> u64 {
        let value = self.or_exit(self.db.get(PRINTED_KEY)).and_then(|value| value.try_into().ok());
        value.map_or(0, u64::from_be_bytes)
    }

    /// Records that this entry and all earlier ones were written. After a power cut an older number may be back.
    pub(crate) fn set_printed(&self, entry: u64) -> Result<(), StoreError> {
        self.db.put(PRINTED_KEY, entry.to_be_bytes()).map_err(StoreError::Write)
    }
}
