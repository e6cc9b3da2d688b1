//! Defines how a member reaches the Vault transit key that wraps its key files.

use std::path::Path;

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{HostPort, Problem, defaults};

const MAX_NAME_BYTES: usize = 255;

/// A Vault server, and one member's role and transit key in it. Nothing in it is secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct VaultSettings {
    /// The server's URL: `https://host` or `https://host:port`.
    pub address: String,
    /// The PEM text of the CA certificates for this server. The signer trusts no other CA.
    pub ca: String,
    /// The namespace in Vault Enterprise or HCP Vault, such as `admin`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The mount path of the JWT auth method. Default: `jwt`.
    #[serde(default = "auth_mount")]
    pub auth_mount: String,
    /// The mount path of the transit engine. Default: `transit`.
    #[serde(default = "transit_mount")]
    pub transit_mount: String,
    /// The JWT role with which the member logs in, without slashes.
    pub role: String,
    /// The name of the member's transit key, without slashes.
    pub key: String,
}

impl VaultSettings {
    /// Settings with the default mounts. They are not [checked](Self::check) yet.
    pub fn new(
        address: impl Into<String>,
        ca: impl Into<String>,
        role: impl Into<String>,
        key: impl Into<String>,
    ) -> Self {
        Self {
            address: address.into(),
            ca: ca.into(),
            namespace: None,
            auth_mount: auth_mount(),
            transit_mount: transit_mount(),
            role: role.into(),
            key: key.into(),
        }
    }

    /// Checks the form of each field. The problem names the field, and its file is empty.
    pub fn check(&self) -> Result<(), Problem> {
        let fail = |key: &str, what: &str| Err(Problem::at(Path::new(""), key, what));
        let Self { address: _, ca, namespace, auth_mount, transit_mount, role, key } = self;
        if self.port().is_none() {
            return fail("address", "must have the form https://host or https://host:port");
        }
        if ca.contains("PRIVATE KEY") {
            return fail("ca", "contains a private key: keep only the CA's certificate");
        }
        if crate::text::certificates(ca).is_empty() {
            return fail("ca", "must be the text of a PEM certificate, not a file name or base64");
        }
        let rule = "letters, digits, '_', '.' or '-', and start with a letter or digit";
        let mounts = [("authMount", auth_mount), ("transitMount", transit_mount)];
        for (field, path) in mounts.into_iter().chain(namespace.iter().map(|it| ("namespace", it))) {
            if path.len() > MAX_NAME_BYTES || !path.split('/').all(is_path_segment) {
                return fail(
                    field,
                    &format!(
                        "must have up to {MAX_NAME_BYTES} bytes. Its parts between slashes must have {rule}"
                    ),
                );
            }
        }
        match [("role", role), ("key", key)].into_iter().find(|(_, name)| !is_path_segment(name)) {
            Some((field, _)) => fail(field, &format!("must have 1 to {MAX_NAME_BYTES} {rule}")),
            None => Ok(()),
        }
    }

    /// The server's TCP port. `None` if the address is malformed.
    pub fn port(&self) -> Option<u16> {
        let authority = self.origin().strip_prefix("https://")?;
        let server = authority.parse::<HostPort>().or_else(|_| format!("{authority}:443").parse());
        server.ok().map(|server| server.port())
    }

    /// The audience of the member's service account token: `igra:` and a hash of everything that decides who receives
    /// the token. Whoever points a member at another server therefore gets a token that the real Vault refuses.
    pub fn audience(&self) -> String {
        // YAML and editors change the line endings of a certificate.
        let ca: String = self.ca.split_ascii_whitespace().collect();
        let mut parts = vec![self.origin(), &self.auth_mount, &self.transit_mount, &ca];
        parts.extend(self.namespace.as_deref());
        let text = parts.join("\n");
        format!("igra:{}", hex::encode(Sha256::digest(text)))
    }

    /// The address without a final slash.
    pub fn origin(&self) -> &str {
        self.address.strip_suffix('/').unwrap_or(&self.address)
    }
}

fn auth_mount() -> String {
    defaults::VAULT_AUTH_MOUNT.to_owned()
}

fn transit_mount() -> String {
    defaults::VAULT_TRANSIT_MOUNT.to_owned()
}

/// Names become parts of URLs, and must not lead to another endpoint.
fn is_path_segment(name: &str) -> bool {
    name.len() <= MAX_NAME_BYTES
        && name.starts_with(|first: char| first.is_ascii_alphanumeric())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_.-".contains(&byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    const CA: &str = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

    /// Roles in users' Vaults are bound to this value, so it must never change. It was computed with `sha256sum`.
    #[test]
    fn the_audience_depends_only_on_who_receives_the_token() {
        let audience = "igra:72ec268155354b9d8f635344431143517a351eb471a8e7dcf2d17683df184c32";
        let crlf = CA.trim().replace('\n', "\r\n");
        for (field, value) in [("role", "b"), ("key", "b"), ("ca", &crlf), ("address", "https://vault:8200/")]
        {
            assert_eq!(with(field, value).audience(), audience, "{field}");
        }
        for field in ["address", "ca", "namespace", "authMount", "transitMount"] {
            assert_ne!(with(field, "other").audience(), audience, "{field}");
        }
    }

    #[test]
    fn an_address_has_its_own_port_or_that_of_https() {
        for (address, port) in [("https://vault", 443), ("https://[::1]", 443), ("https://[::1]:8200/", 8200)]
        {
            let settings = with("address", address);
            assert_eq!((settings.check(), settings.port()), (Ok(()), Some(port)));
        }
    }

    #[test]
    fn a_mount_or_a_namespace_may_be_nested() {
        for field in ["authMount", "transitMount", "namespace"] {
            assert_eq!(with(field, "clusters/prod").check(), Ok(()));
        }
    }

    #[test]
    fn a_malformed_field_is_named() {
        for (field, value) in [
            ("address", "http://vault:8200"),
            ("address", "https://vault:8200/v1"),
            ("address", "https://user@vault"),
            ("address", "https://vault:0"),
            ("ca", "ca.crt"),
            ("ca", &format!("{CA}-----BEGIN PRIVATE KEY-----")),
            ("authMount", ".."),
            ("transitMount", "a/../b"),
            ("transitMount", "a/"),
            ("namespace", "a\nb"),
            ("key", "a/b"),
            ("role", ""),
            ("key", "a?b"),
        ] {
            assert_eq!(with(field, value).check().unwrap_err().key, field, "{value}");
        }
    }

    fn with(field: &str, value: &str) -> VaultSettings {
        let mut fields =
            serde_yaml::to_value(VaultSettings::new("https://vault:8200", CA, "a", "a")).unwrap();
        fields[field] = value.into();
        serde_yaml::from_value(fields).unwrap()
    }
}
