//! Tests what docs/internals/invariants.md promises about transactions, through the public API of this crate. Tests are named after
//! the number of the invariant there.

mod bytes;
mod change_of_one_thing;
mod combining;
mod dividing;
mod drafting;
mod extremes;
mod fees;
mod fixture;
mod funds;
mod identities;
mod internal;
mod keeping_change;
mod limits;
mod paying;
mod raising;
mod signers;
