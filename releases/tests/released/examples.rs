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

#[path = "../../ba67056f/examples/core/basic_coordination.rs"]
#[rustfmt::skip]
mod basic_coordination_ba67056f;
#[path = "../../ba67056f/examples/core/custom_transport.rs"]
#[rustfmt::skip]
mod custom_transport_ba67056f;
#[path = "../../ba67056f/examples/core/monitoring_integration.rs"]
#[rustfmt::skip]
mod monitoring_integration_ba67056f;
#[path = "../../ba67056f/examples/core/policy_enforcement.rs"]
#[rustfmt::skip]
mod policy_enforcement_ba67056f;
#[path = "../../ba67056f/examples/core/storage_migration.rs"]
#[rustfmt::skip]
mod storage_migration_ba67056f;
#[path = "../../ba67056f/examples/signer/custom_event_source.rs"]
#[rustfmt::skip]
mod custom_event_source_ba67056f;
#[path = "../../ba67056f/examples/signer/embedded_coordinator.rs"]
#[rustfmt::skip]
mod embedded_coordinator_ba67056f;
#[path = "../../ba67056f/examples/signer/ha_deployment.rs"]
#[rustfmt::skip]
mod ha_deployment_ba67056f;
#[path = "../../ba67056f/examples/signer/standalone_service.rs"]
#[rustfmt::skip]
mod standalone_service_ba67056f;

#[path = "../../1ba75f5d/examples/core/basic_coordination.rs"]
#[rustfmt::skip]
mod basic_coordination_1ba75f5d;
#[path = "../../1ba75f5d/examples/core/custom_transport.rs"]
#[rustfmt::skip]
mod custom_transport_1ba75f5d;
#[path = "../../1ba75f5d/examples/core/monitoring_integration.rs"]
#[rustfmt::skip]
mod monitoring_integration_1ba75f5d;
#[path = "../../1ba75f5d/examples/core/policy_enforcement.rs"]
#[rustfmt::skip]
mod policy_enforcement_1ba75f5d;
#[path = "../../1ba75f5d/examples/core/storage_migration.rs"]
#[rustfmt::skip]
mod storage_migration_1ba75f5d;
#[path = "../../1ba75f5d/examples/signer/custom_event_source.rs"]
#[rustfmt::skip]
mod custom_event_source_1ba75f5d;
#[path = "../../1ba75f5d/examples/signer/embedded_coordinator.rs"]
#[rustfmt::skip]
mod embedded_coordinator_1ba75f5d;
#[path = "../../1ba75f5d/examples/signer/ha_deployment.rs"]
#[rustfmt::skip]
mod ha_deployment_1ba75f5d;
#[path = "../../1ba75f5d/examples/signer/standalone_service.rs"]
#[rustfmt::skip]
mod standalone_service_1ba75f5d;

#[path = "../../2554e5fb/examples/core/basic_coordination.rs"]
#[rustfmt::skip]
mod basic_coordination_2554e5fb;
#[path = "../../2554e5fb/examples/core/custom_transport.rs"]
#[rustfmt::skip]
mod custom_transport_2554e5fb;
#[path = "../../2554e5fb/examples/core/monitoring_integration.rs"]
#[rustfmt::skip]
mod monitoring_integration_2554e5fb;
#[path = "../../2554e5fb/examples/core/policy_enforcement.rs"]
#[rustfmt::skip]
mod policy_enforcement_2554e5fb;
#[path = "../../2554e5fb/examples/core/storage_migration.rs"]
#[rustfmt::skip]
mod storage_migration_2554e5fb;
#[path = "../../2554e5fb/examples/signer/custom_event_source.rs"]
#[rustfmt::skip]
mod custom_event_source_2554e5fb;
#[path = "../../2554e5fb/examples/signer/embedded_coordinator.rs"]
#[rustfmt::skip]
mod embedded_coordinator_2554e5fb;
#[path = "../../2554e5fb/examples/signer/ha_deployment.rs"]
#[rustfmt::skip]
mod ha_deployment_2554e5fb;
#[path = "../../2554e5fb/examples/signer/standalone_service.rs"]
#[rustfmt::skip]
mod standalone_service_2554e5fb;
