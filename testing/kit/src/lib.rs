//! Code that the tests of several crates share.

pub mod built;
pub mod examples;
pub mod imports;
pub mod memory;
pub mod schema;
pub mod vault;
