//! Names the Secrets of a group's companions, which no backup holds.

use igra_crds::SignerGroup;
use kube::ResourceExt;

/// A step for the person who has recovered the group. `None` if it has no companions.
pub fn secrets_to_create(group: &SignerGroup) -> Option<String> {
    let (name, spec) = (group.name_any(), &group.spec);
    let declared = [
        ("backup", spec.backup.is_some()),
        ("relayer", spec.relayer.is_some()),
        ("forwarder", spec.forwarder.is_some()),
        ("reserve", spec.reserve.is_some()),
    ];
    let secrets = declared.into_iter().filter(|(_, is_declared)| *is_declared);
    let secrets = Vec::from_iter(secrets.map(|(kind, _)| format!("{name}--{kind}"))).join(", ");
    (!secrets.is_empty()).then(|| {
        format!(
            "Create these Secrets, with new API tokens: {secrets}. See \
             docs/reference/resources.md#a-companions-secret"
        )
    })
}
