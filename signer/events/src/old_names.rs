//! Names of release 8ba3da8 that have other names now.

use igra_core::EvidenceFault;

use crate::{VerifyCode, VerifyError};

impl VerifyCode {
    /// Whether no change of the policy can make the evidence valid.
    #[deprecated(note = "use `fault`")]
    pub fn permanent(self) -> bool {
        self.fault() == EvidenceFault::Malformed
    }
}

impl VerifyError {
    /// Whether no change of the policy can make the evidence valid.
    #[deprecated(note = "use `code.fault()`")]
    pub fn permanent(&self) -> bool {
        self.code.fault() == EvidenceFault::Malformed
    }
}
