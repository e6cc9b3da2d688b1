//! Event sources: each turns outside bytes into a verified event, and nothing else can make one.
//!
//! Recipient, amount and deadline of an event come from its proof. Gossip carries the evidence, and each member
//! verifies it by itself. Each source has a file. So far there is one source, the signed request.

mod approvals;
mod error;
mod json;
mod request;
mod verifier;

pub use approvals::Approval;
pub use error::{VerifyCode, VerifyError};
pub use json::{ApprovalJson, RequestJson};
pub use request::{Request, SignedRequest, event_key, limits};
pub use verifier::{Verifier, VerifierError};
