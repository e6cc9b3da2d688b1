//! The durable records of a signer: its signing records (*promises*), and the other facts that it must remember. They
//! are rows in column families, and each value begins with a version byte.

mod accepted;
mod archive;
mod audit;
mod chain;
mod event;
mod event_index;
mod gaps;
mod journal;
mod keys;
mod loading;
mod migrate;
mod open;
mod policy;
mod promise;
mod readiness;
mod reading;
mod rewrite;
mod row;
mod rows;
mod single;
mod versions;

pub(crate) use archive::*;
pub use audit::*;
pub(crate) use chain::*;
pub use event::*;
pub(crate) use event_index::*;
pub(crate) use gaps::*;
pub use journal::*;
pub(crate) use keys::*;
pub use open::*;
pub(crate) use policy::*;
pub use promise::*;
pub(crate) use readiness::*;
pub(crate) use reading::decode;
pub use row::*;
pub(crate) use single::*;

#[cfg(test)]
mod tests;
