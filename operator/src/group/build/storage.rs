//! Builds the PersistentVolumeClaim of a member or a companion. It is written before the StatefulSet, which mounts it by name. It has
//! no owner, so it is not deleted with the group.

use std::collections::BTreeMap;

use k8s_openapi::{
    api::core::v1::{PersistentVolumeClaim, PersistentVolumeClaimSpec, VolumeResourceRequirements},
    apimachinery::pkg::{api::resource::Quantity, apis::meta::v1::ObjectMeta},
};

use super::{names, object::unowned};
use crate::group::validate::{Storage, ValidGroup, ValidMember};

pub(super) fn claim(group: &ValidGroup, member: &ValidMember, storage: &Storage) -> PersistentVolumeClaim {
    let name = names::claim_name(&group.name, &member.name);
    claim_with(unowned(group, name, names::member_labels(&group.name, &member.name)), storage)
}

pub(super) fn claim_with(metadata: ObjectMeta, storage: &Storage) -> PersistentVolumeClaim {
    let Storage { size, class, access_modes } = storage;
    PersistentVolumeClaim {
        metadata,
        spec: Some(PersistentVolumeClaimSpec {
            access_modes: Some(access_modes.clone()),
            storage_class_name: class.clone(),
            resources: Some(VolumeResourceRequirements {
                requests: Some(BTreeMap::from([("storage".to_owned(), Quantity(size.clone()))])),
                ..VolumeResourceRequirements::default()
            }),
            ..PersistentVolumeClaimSpec::default()
        }),
        status: None,
    }
}
