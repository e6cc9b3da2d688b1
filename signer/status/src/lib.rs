//! Decides whether a group can pay, and what to do next. It does no I/O.
//!
//! A signer, the operator and `igra` each report what they see as [`Finding`]s, and [`Evidence::verdict`] judges them.
//! `igra status`, the SignerGroup's conditions and the status page all show that verdict.
#![warn(unreachable_pub)]

pub mod check;
mod check_names;
mod finding;
pub mod kubectl;
mod member_state;
mod step;
mod verdict;

pub use self::{
    finding::{ChainRead, Effect, Finding, Remedy, SecretOf},
    member_state::findings_of,
    step::{Advice, Place, Step},
    verdict::{Cause, Evidence, Member, State, Verdict, causes, stop_binds},
};
