//! The labels by which the operator knows its objects.

pub const NAME_LABEL: &str = "app.kubernetes.io/name";
pub const MANAGED_BY_LABEL: &str = "app.kubernetes.io/managed-by";
pub const MANAGED_BY: &str = "igra-operator";
pub const GROUP_LABEL: &str = "igra.dev/group";
pub const MEMBER_LABEL: &str = "igra.dev/member";
