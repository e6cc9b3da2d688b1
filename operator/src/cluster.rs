//! The operator's place in the cluster: its caches, its leader election and its permissions.

pub(crate) mod cache;
pub(crate) mod election;
pub mod rights;
