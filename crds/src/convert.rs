//! Checks resources, and converts them to the group and the policy file that a signer has. The operator and `igra` both
//! use this, so owners sign exactly what the members get.

pub mod policy;
pub mod problems;
pub mod signed;
pub mod wallet;

pub use self::{
    policy::rules_of,
    signed::{local_nodes, rules_as_signed, signed_policy},
    wallet::group_of,
};
