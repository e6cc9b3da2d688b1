//! Names of release 8ba3da8 that have other names now.

use crate::{ConditionStatus, ConditionType, Reason};

impl ConditionType {
    /// The text in a condition.
    #[deprecated(note = "use `as_ref`")]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl ConditionStatus {
    /// The text in a condition.
    #[deprecated(note = "use `as_ref`")]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl Reason {
    /// The text in a condition.
    #[deprecated(note = "use `as_ref`")]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}
