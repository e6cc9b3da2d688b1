//! What the signer and `igra` both know about Kaspa nodes. It is not part of the promised API.

mod refusal;

pub use refusal::Refusal;
