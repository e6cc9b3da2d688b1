//! The Vault server that unwraps a member's keys.

use igra_config::{VaultSettings, defaults};
use kube::KubeSchema;
use serde::{Deserialize, Serialize};

const PATH_SEGMENT: &str = "^[A-Za-z0-9][A-Za-z0-9_.-]*$";
const PATH: &str = "^[A-Za-z0-9][A-Za-z0-9_.-]*(/[A-Za-z0-9][A-Za-z0-9_.-]*)*$";

/// A Vault server, and one member's role and transit key in it. It converts to and from [`VaultSettings`].
#[derive(KubeSchema, Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct VaultSpec {
    /// The server's URL, as `https://host` or `https://host:port`.
    #[schemars(length(max = 270), pattern(r"^https://[^\s/@?#]+/?$"))]
    pub address: String,
    /// The PEM certificates of the only CAs that the member trusts for this server.
    #[schemars(length(min = 1, max = 16384))]
    pub ca: String,
    /// The namespace in Vault Enterprise or HCP Vault, such as `admin`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 255), pattern(PATH))]
    pub namespace: Option<String>,
    /// The mount path of the JWT auth method.
    #[serde(default = "auth_mount")]
    #[schemars(length(max = 255), pattern(PATH))]
    pub auth_mount: String,
    /// The mount path of the transit engine.
    #[serde(default = "transit_mount")]
    #[schemars(length(max = 255), pattern(PATH))]
    pub transit_mount: String,
    /// The role with which the member logs in. Bind it to the member's ServiceAccount, `GROUP-MEMBER`.
    #[schemars(length(max = 255), pattern(PATH_SEGMENT))]
    pub role: String,
    /// The name of the member's transit key.
    #[schemars(length(max = 255), pattern(PATH_SEGMENT))]
    pub key: String,
}

impl From<VaultSpec> for VaultSettings {
    fn from(VaultSpec { address, ca, namespace, auth_mount, transit_mount, role, key }: VaultSpec) -> Self {
        let mut settings = Self::new(address, ca, role, key);
        settings.namespace = namespace;
        settings.auth_mount = auth_mount;
        settings.transit_mount = transit_mount;
        settings
    }
}

impl From<VaultSettings> for VaultSpec {
    fn from(
        VaultSettings { address, ca, namespace, auth_mount, transit_mount, role, key, .. }: VaultSettings,
    ) -> Self {
        Self { address, ca, namespace, auth_mount, transit_mount, role, key }
    }
}

fn auth_mount() -> String {
    defaults::VAULT_AUTH_MOUNT.to_owned()
}

fn transit_mount() -> String {
    defaults::VAULT_TRANSIT_MOUNT.to_owned()
}
