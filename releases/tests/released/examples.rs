//! Compiles the examples of each release, unchanged, against today's crates. Release 8ba3da8 had none.
#![allow(dead_code, deprecated, clippy::all, reason = "the files are frozen, and only compiled")]

#[path = "../../ee1e423/examples/core/basic_coordination.rs"]
#[rustfmt::skip]
mod basic_coordination;
#[path = "../../ee1e423/examples/core/custom_transport.rs"]
#[rustfmt::skip]
mod custom_transport;
#[path = "../../ee1e423/examples/core/monitoring_integration.rs"]
#[rustfmt::skip]
mod monitoring_integration;
#[path = "../../ee1e423/examples/core/policy_enforcement.rs"]
#[rustfmt::skip]
mod policy_enforcement;
#[path = "../../ee1e423/examples/core/storage_migration.rs"]
#[rustfmt::skip]
mod storage_migration;
#[path = "../../ee1e423/examples/signer/custom_event_source.rs"]
#[rustfmt::skip]
mod custom_event_source;
#[path = "../../ee1e423/examples/signer/embedded_coordinator.rs"]
#[rustfmt::skip]
mod embedded_coordinator;
#[path = "../../ee1e423/examples/signer/ha_deployment.rs"]
#[rustfmt::skip]
mod ha_deployment;
#[path = "../../ee1e423/examples/signer/standalone_service.rs"]
#[rustfmt::skip]
mod standalone_service;
