//! `igra keys vault-setup`: prints what Vault must have for each member. It contacts neither Vault nor the cluster.

use anyhow::{Result, ensure};
use clap::Args;
use igra_config::VaultSettings;
use serde::Serialize;
use serde_json::{Value, json};

use crate::{
    keys::{
        member_name,
        vault::{Names, VaultFile},
    },
    terminal::Output,
};

#[derive(Args, Debug)]
pub struct VaultSetup {
    /// The group's name. The group need not exist yet
    #[arg(long, value_name = "NAME", value_parser = object_name)]
    group: String,
    /// The group's namespace [default: the group's name]
    #[arg(short, long, value_name = "NAMESPACE", value_parser = object_name)]
    namespace: Option<String>,
    /// The members' names
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = member_name, required = true)]
    member: Vec<String>,
    /// The file that describes Vault
    #[arg(long, value_name = "FILE", value_parser = VaultFile::argument)]
    vault: VaultFile,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Setup {
    name: String,
    audience: String,
    subject: String,
    /// The member's `local.vault`.
    vault: VaultSettings,
    role: Value,
    policy: String,
    /// The policy of the person who holds the key backup.
    wrap_policy: String,
}

impl VaultSetup {
    pub fn run(self) -> Result<()> {
        self.vault.check_serves(self.member.len())?;
        let members = self.member.iter().map(|member| self.setup(member)).collect::<Result<Vec<_>>>()?;
        match self.output {
            Output::Json => println!("{}", json!({"members": members})),
            Output::Text => {
                print!("#!/bin/sh\nset -e\n{}", String::from_iter(members.iter().map(Setup::script)))
            }
        }
        Ok(())
    }

    fn setup(&self, member: &str) -> Result<Setup> {
        let (group, namespace) = (&self.group, self.namespace.as_ref().unwrap_or(&self.group));
        let vault = self.vault.settings(Names { namespace, group, member })?;
        let (audience, subject) =
            (vault.audience(), format!("system:serviceaccount:{namespace}:{group}-{member}"));
        let role = json!({
            "role_type": "jwt",
            "user_claim": "sub",
            "bound_subject": subject,
            "bound_audiences": [audience],
            "token_policies": [vault.role],
            "token_no_default_policy": true,
            "token_num_uses": 1,
            "token_ttl": 60,
            "token_max_ttl": 60,
        });
        let [policy, wrap_policy] = ["decrypt", "encrypt"].map(|operation| {
            format!(
                r#"path "{}/{operation}/{}" {{ capabilities = ["update"] }}"#,
                vault.transit_mount, vault.key
            )
        });
        Ok(Setup { name: member.to_owned(), audience, subject, vault, role, policy, wrap_policy })
    }
}

impl Setup {
    /// All names are checked, so none needs quoting.
    fn script(&self) -> String {
        let Self { name, role: body, policy, wrap_policy, .. } = self;
        let VaultSettings { namespace, auth_mount, transit_mount, role, key, .. } = &self.vault;
        let namespace =
            String::from_iter(namespace.iter().map(|it| format!("export VAULT_NAMESPACE={it}\n")));
        format!(
            "
# The member {name}. Give the policy {role}_wrap to the person who holds its key backup.
{namespace}vault write -f {transit_mount}/keys/{key}
echo '{policy}' | vault policy write {role} -
echo '{wrap_policy}' | vault policy write {role}_wrap -
vault write auth/{auth_mount}/role/{role} - <<'END'
{body:#}
END
"
        )
    }
}

fn object_name(name: &str) -> Result<String> {
    let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    ensure!(!name.is_empty() && name.bytes().all(is_allowed), "use lower-case letters, digits and '-'");
    Ok(name.to_owned())
}
