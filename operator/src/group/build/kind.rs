//! The kinds of objects that the operator makes.

use k8s_openapi::api::{
    apps::v1::StatefulSet,
    core::v1::{ConfigMap, PersistentVolumeClaim, Service, ServiceAccount},
    networking::v1::NetworkPolicy,
    policy::v1::PodDisruptionBudget,
};
use kube::{Api, Client, api::DynamicObject, core::ApiResource};
use strum::{IntoStaticStr, VariantArray};

/// The kinds of objects that a group consists of, in the order in which they are written. Objects that pods need come
/// first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
pub enum Kind {
    /// The PVC of a member, which holds its database.
    PersistentVolumeClaim,
    ServiceAccount,
    /// The settings from which a member starts, or those that it follows while it runs.
    ConfigMap,
    /// The group's Service for the API or for gossip, or the one through which other clusters reach a member.
    Service,
    /// The limits on the connections to and from the group's signers.
    NetworkPolicy,
    /// The number of the group's pods that must stay ready while machines are drained.
    PodDisruptionBudget,
    StatefulSet,
}

impl Kind {
    /// Every kind, in the order in which objects are written.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// The API group, version and plural by which a client addresses objects of this kind.
    pub fn api_resource(self) -> ApiResource {
        match self {
            Self::PersistentVolumeClaim => ApiResource::erase::<PersistentVolumeClaim>(&()),
            Self::ServiceAccount => ApiResource::erase::<ServiceAccount>(&()),
            Self::ConfigMap => ApiResource::erase::<ConfigMap>(&()),
            Self::Service => ApiResource::erase::<Service>(&()),
            Self::NetworkPolicy => ApiResource::erase::<NetworkPolicy>(&()),
            Self::PodDisruptionBudget => ApiResource::erase::<PodDisruptionBudget>(&()),
            Self::StatefulSet => ApiResource::erase::<StatefulSet>(&()),
        }
    }

    pub fn api(self, client: &Client, namespace: &str) -> Api<DynamicObject> {
        Api::namespaced_with(client.clone(), namespace, &self.api_resource())
    }

    /// Whether the group owns objects of this kind, so that they are deleted with it. A PVC holds a signer's signing
    /// records, so the operator never deletes one.
    pub fn is_owned(self) -> bool {
        match self {
            Self::PersistentVolumeClaim => false,
            Self::ServiceAccount
            | Self::ConfigMap
            | Self::Service
            | Self::NetworkPolicy
            | Self::PodDisruptionBudget
            | Self::StatefulSet => true,
        }
    }
}
