//! Simulates whole groups, the same way for the same seed: real coordinators, real keys, a chain that reorganises, a
//! network that loses and reorders, disks that lose what was not synced, and crashes at any write and effect.
//!
//! Each seed is a run. In its first phase everything may go wrong, and after each step nothing may be unsafe. In the
//! second phase nothing goes wrong any more, and everything that must be paid has to be paid.

mod arrivals;
mod attacks;
mod away;
mod chain;
mod checks;
mod clock;
mod disk;
mod explore;
mod fault;
mod fault_free;
mod feed;
mod fingerprint;
mod keys;
mod liar;
mod life;
mod limits;
mod matrix;
mod miners;
mod model;
mod moving;
mod network;
mod new_disks;
mod nodes;
mod omitted_rule;
mod oversight;
mod own;
mod owners;
mod people;
mod perform;
mod phases;
mod promised;
mod recorder;
mod reserve;
mod rulings;
mod scenario;
mod second_copy;
mod shrink;
mod signatures;
mod snapshots;
mod stopped;
mod stops;
mod story;
mod successors;
mod total_loss;
mod transaction;
mod upheavals;
mod world;

pub use explore::{Findings, explore};
pub use fault::Fault;
pub use fingerprint::Fingerprint;
pub use keys::Shape;
pub use matrix::Matrix;
pub use omitted_rule::{OmittedRule, run, run_in};
pub use oversight::Oversight;
pub use phases::Phase;
pub use recorder::Recorder;
pub use scenario::Scenario;
pub use shrink::{Shrunk, shrink};
pub use upheavals::Upheavals;
pub use world::{Report, record};
