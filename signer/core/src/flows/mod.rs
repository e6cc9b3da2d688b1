//! The handlers for inputs and timers. Each one reads `facts` and `gate`, and updates the state in `parts`.

mod approvals_and_vetoes;
mod audit;
mod chain;
mod clock;
mod events;
mod group_move;
mod halt;
mod interventions;
mod marks;
mod peers;
mod policy;
mod policy_of_peers;
mod proposing;
mod recovery;
mod request_stops;
mod signing;
mod stops;
mod submission;
mod volumes;
