//! Verifies payment requests and bridge messages (*events*). Only this crate can create a [`ProvenEvent`].
//!
//! Recipient, amount and deadline of an event come from its proof. Gossip carries the evidence, and each member
//! verifies it by itself. The sources are signed requests, [`hyperlane`] and [`layerzero`]. Clients send a [`Submission`]:
//! alone, in a file, or by [`rpc`]. `docs/reference/sources.md` says what each source trusts.
#![warn(unreachable_pub)]

mod approvals;
mod bytes;
pub mod command;
mod error;
mod evm;
pub mod history;
pub mod hyperlane;
mod json;
pub mod layerzero;
mod proven;
pub mod quote;
mod request;
pub mod rpc;
mod submission;
#[cfg(test)]
mod test_kit;
pub mod transfer;
mod verifier;

pub use bytes::Bytes;
pub use error::VerifierError;
pub use error::{VerifyCode, VerifyError};
pub use json::{ApprovalJson, RequestJson, parse_object};
pub use proven::ProvenEvent;
pub use request::Approval;
pub use request::{Request, SignedRequest, address, event_key, limits};
pub use submission::{FileError, Submission, split_file};
pub use verifier::Verifier;
