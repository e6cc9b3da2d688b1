//! Compares a member's claim with the storage that its group asks for: what can be written into the claim, and how far
//! the volume has come. These are pure functions.

use kube::api::DynamicObject;
use serde_json::Value;

use crate::group::{quantity::is_larger, validate::Storage};

/// A claim in the cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Claim {
    /// The size, class and access modes in the claim's specification.
    pub asks_for: Storage,
    /// The size of its volume. `None` while it has no volume.
    pub capacity: Option<String>,
    /// The messages of its conditions, in which a storage driver reports on a resize.
    pub messages: Vec<String>,
}

/// The state of a member's volume. The texts are for the group's status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Volume {
    /// The volume is large enough, and has the class and the access mode that the group asks for.
    AsWanted,
    /// The claim has no volume yet.
    Pending,
    /// The volume is still smaller than the group asks for. The text has both sizes and the storage driver's messages.
    Growing(String),
    /// The larger size could not be written into the claim. The text has the remedy and the error.
    CannotGrow(String),
    /// The claim has another class or access mode than the group asks for.
    Differs(String),
}

impl Claim {
    /// Reads a PersistentVolumeClaim. A field that it lacks becomes empty or `None`.
    pub fn of(live: &DynamicObject) -> Self {
        let (spec, status) = (&live.data["spec"], &live.data["status"]);
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let conditions = status["conditions"].as_array().into_iter().flatten();
        Self {
            asks_for: Storage {
                size: text(&spec["resources"]["requests"]["storage"]).unwrap_or_default(),
                class: text(&spec["storageClassName"]),
                access_modes: spec["accessModes"].as_array().into_iter().flatten().filter_map(text).collect(),
            },
            capacity: text(&status["capacity"]["storage"]),
            messages: conditions.filter_map(|condition| text(&condition["message"])).collect(),
        }
    }

    /// Only a claim with a volume can grow, and a volume may be larger than its claim.
    fn must_grow(&self, wanted: &Storage) -> bool {
        let is_too_small = |size: &String| is_larger(&wanted.size, size);
        is_too_small(&self.asks_for.size) && self.capacity.as_ref().is_some_and(is_too_small)
    }
}

/// The settings to write. Kubernetes lets a claim grow, and allows no other change.
pub(crate) fn to_write(wanted: &Storage, claim: Option<&Claim>) -> Storage {
    match claim {
        None => wanted.clone(),
        Some(claim) if claim.must_grow(wanted) => {
            Storage { size: wanted.size.clone(), ..claim.asks_for.clone() }
        }
        Some(claim) => claim.asks_for.clone(),
    }
}

/// `refusal` is the error with which the claim could not be written.
pub fn volume(wanted: &Storage, claim: &Claim, refusal: Option<String>) -> Volume {
    let Claim { asks_for, capacity: Some(capacity), messages } = claim else { return Volume::Pending };
    if let Some(refusal) = refusal.filter(|_| claim.must_grow(wanted)) {
        return Volume::CannotGrow(format!(
            "the PVC could not be expanded: set storage.size back to {}, or allow volume expansion in the \
             storage class ({refusal})",
            asks_for.size
        ));
    }
    if is_larger(&wanted.size, capacity) {
        let growth = format!("the PVC is being expanded from {capacity} to {}", wanted.size);
        return Volume::Growing([vec![growth], messages.clone()].concat().join(": "));
    }
    if wanted.class.is_some() && wanted.class != asks_for.class
        || wanted.access_modes != asks_for.access_modes
    {
        let (class, modes) = (asks_for.class.as_deref().unwrap_or("none"), asks_for.access_modes.join(", "));
        return Volume::Differs(format!(
            "the PVC keeps the storage class {class} and the access mode {modes}, because they cannot be \
             changed on an existing PVC"
        ));
    }
    Volume::AsWanted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pvc_grows_only_if_its_volume_is_too_small_and_never_shrinks() {
        for (asked, capacity, written) in [
            ("1Gi", Some("1Gi"), "2Gi"),
            ("1Gi", Some("10Gi"), "1Gi"),
            ("5Gi", Some("5Gi"), "5Gi"),
            ("1Gi", None, "1Gi"),
        ] {
            assert_eq!(
                to_write(&storage("2Gi"), Some(&claim(asked, capacity))).size,
                written,
                "{asked} {capacity:?}"
            );
        }
    }

    #[test]
    fn a_pvc_keeps_its_class_and_the_status_says_so() {
        let (wanted, claim) =
            (Storage { class: Some("fast".to_owned()), ..storage("1Gi") }, claim("1Gi", Some("1Gi")));
        assert_eq!(to_write(&wanted, Some(&claim)), claim.asks_for);
        assert!(matches!(volume(&wanted, &claim, None), Volume::Differs(_)));
    }

    fn claim(size: &str, capacity: Option<&str>) -> Claim {
        Claim { asks_for: storage(size), capacity: capacity.map(str::to_owned), messages: Vec::new() }
    }

    fn storage(size: &str) -> Storage {
        Storage { size: size.to_owned(), class: None, access_modes: vec!["ReadWriteOnce".to_owned()] }
    }
}
