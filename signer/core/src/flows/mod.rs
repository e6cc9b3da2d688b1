//! Flows act. Each one handles an input or something that is due: it asks the facts, and tells the parts.

mod audit;
mod chain;
mod clock;
mod events;
mod halt;
mod interventions;
mod moving;
mod peers;
mod policy;
mod proposing;
mod recovery;
mod rulings;
mod signing;
mod stops;
mod submission;
mod volumes;
