//! Reaches the members of a group, through Kubernetes or at their URLs.

pub mod admin_commands;
pub mod allowed;
pub mod binding;
pub mod cluster_group;
pub mod connection;
pub mod deadline;
pub mod exec;
pub mod group_view;
pub mod hosts;
mod others;
pub mod port_forward;
pub mod round;
pub mod signer;
pub mod target;
pub mod urls;

pub use admin_commands::Failures;
pub use cluster_group::{ClusterGroup, GroupFlags, has_owners};
pub use exec::PodExec;
pub use round::{Round, ask_each};
pub use signer::{Signer, first_answer, is_refusal};
pub use target::Target;
pub use urls::UrlFlags;
