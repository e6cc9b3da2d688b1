//! What the signer and `igra` both know about Kaspa nodes. It is not part of the promised API.
//!
//! Both choose among their nodes by one rule: a node is used until it fails, stands still or goes backwards. Then the
//! next one in the list has the turn.

mod block_age;
mod progress;
mod refusal;

pub use block_age::BlockAge;
pub use progress::{Lag, OTHER_CHAIN, Progress};
pub use refusal::{NO_FREE_CONNECTION, Refusal, with_advice};
