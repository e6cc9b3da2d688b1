//! Drops the parts of objects that the operator never reads, before they go into a cache.

use k8s_openapi::{
    api::core::v1::{Container, Pod, PodSpec},
    apimachinery::pkg::apis::meta::v1::FieldsV1,
};
use kube::api::DynamicObject;
use serde_json::json;

use crate::{
    FIELD_MANAGER,
    group::{build::TLS_VOLUME, differ::POD_FIELDS},
};

/// Keeps only the names and images of the containers from a pod's specification, and the volume with the certificate.
pub(super) fn pod(mut pod: Pod) -> Pod {
    pod.metadata.managed_fields = None;
    let PodSpec { containers, volumes, .. } = pod.spec.take().unwrap_or_default();
    let slim = |Container { name, image, .. }| Container { name, image, ..Container::default() };
    let volumes =
        volumes.and_then(|all| Some(vec![all.into_iter().find(|volume| volume.name == TLS_VOLUME)?]));
    pod.spec = Some(PodSpec {
        containers: containers.into_iter().map(slim).collect(),
        volumes,
        ..PodSpec::default()
    });
    pod
}

/// Drops most of the managed fields. They still show that our apply is among them, and which fields of a StatefulSet's
/// pods somebody else wrote.
pub(super) fn object(mut object: DynamicObject) -> DynamicObject {
    // Each kind has a cache of its own.
    object.types = None;
    object.metadata.managed_fields.get_or_insert_default().retain_mut(|entry| {
        let is_ours =
            entry.manager.as_deref() == Some(FIELD_MANAGER) && entry.operation.as_deref() == Some("Apply");
        let pod =
            entry.fields_v1.as_ref().and_then(|fields| fields.0.pointer(POD_FIELDS)).filter(|_| !is_ours);
        entry.fields_v1 = pod.map(|pod| FieldsV1(json!({"f:spec": {"f:template": {"f:spec": pod}}})));
        is_ours || entry.fields_v1.is_some()
    });
    object
}
