//! The settings of the members' volumes.

use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::Display;

use crate::rules;

/// The volume on which each local member keeps its store. It is not deleted with the group.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StorageSpec {
    /// The size of each PVC. You can increase it if the storage class allows volume expansion. A PVC never shrinks: one
    /// that is already larger keeps its size.
    #[serde(default = "default_storage_size")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::quantity("size"))]
    pub size: String,
    /// The storage class of new PVCs. An existing PVC keeps its class. Defaults to the cluster's default storage class.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub storage_class_name: Option<String>,
    /// The access mode of new PVCs. `ReadWriteOncePod` guarantees that only one pod uses the PVC, and needs a CSI
    /// driver that supports this mode. An existing PVC keeps its mode.
    #[serde(default)]
    pub access_mode: AccessMode,
}

/// The access mode of this member's PVC. An existing PVC keeps its mode. Defaults to `spec.storage.accessMode`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, Display)]
pub enum AccessMode {
    /// Only one pod can use the volume. This is the default, and it needs a storage driver that supports it.
    #[default]
    ReadWriteOncePod,
    /// Only one machine can use the volume, but several pods on that machine can.
    ReadWriteOnce,
}

/// The fields in which one member's volume differs from the group's.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MemberStorage {
    /// The size of this member's PVC. Defaults to `spec.storage.size`.
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::quantity("size"))]
    pub size: Option<String>,
    /// The storage class of this member's PVC. An existing PVC keeps its class. Defaults to
    /// `spec.storage.storageClassName`.
    #[schemars(length(min = 1, max = 253))]
    pub storage_class_name: Option<String>,
    /// The access mode of this member's PVC. An existing PVC keeps its mode. Defaults to `spec.storage.accessMode`.
    pub access_mode: Option<AccessMode>,
}

impl Default for StorageSpec {
    fn default() -> Self {
        Self { size: default_storage_size(), storage_class_name: None, access_mode: AccessMode::default() }
    }
}

fn default_storage_size() -> String {
    "10Gi".to_owned()
}
