//! Creates and updates a companion's Secret: its API token, its credentials, and the settings that it may run with.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};

use anyhow::{Context, Result, bail, ensure};
use igra_config::{Role as TokenRole, TokenHash, text};
use igra_crds::{
    S3Spec, SignerGroup, SignerGroupSpec,
    role::{BACKUP_EVERY, BACKUPS_KEPT, Role, S3_SECRET_KEYS},
};
use igra_keys::new_token;
use k8s_openapi::{ByteString, api::core::v1::Secret};
use kube::{ResourceExt, api::PostParams};

use crate::{
    cluster::Cluster,
    keys::{Tokens, access_request::token_entry, member},
    terminal::{Progress, confirm},
};

const TOKEN: &str = "api.token";
const ALLOW: &str = "ALLOW";
const ORIGIN_RPC: &str = "ORIGIN_RPC";
const PROXY: &str = "AWS_PROXY_URL";
const REFILL_KEY: &str = "refill.key";
/// These entries of `ALLOW` have an effect even if the SignerGroup has no such field.
const LASTING: [&str; 3] = ["unpaidFrom=", "release=", "depth="];

/// Keys for a companion's Secret, from the user's files.
#[derive(Default)]
pub struct Given(BTreeMap<String, ByteString>);

/// The Secret as it was read, with the changes since.
pub struct CompanionSecret<'a> {
    cluster: &'a Cluster,
    group: &'a SignerGroup,
    role: Role,
    name: String,
    found: Option<Secret>,
    data: BTreeMap<String, ByteString>,
}

impl Given {
    /// Reads lines of `NAME=VALUE`, as both a shell and `kubectl --from-env-file` do.
    pub fn variables(role: Role, file: Option<&Path>) -> Result<Self> {
        let Some(file) = file else { return Ok(Self::default()) };
        let content = fs::read(file).with_context(|| format!("could not read {}", file.display()))?;
        Self::parse(role, &text::decode(&content)).with_context(|| file.display().to_string())
    }

    pub fn with_file(mut self, key: &str, file: Option<&Path>) -> Result<Self> {
        if let Some(file) = file {
            let content = fs::read(file).with_context(|| format!("could not read {}", file.display()))?;
            self.0.insert(key.to_owned(), ByteString(content));
        }
        Ok(self)
    }

    pub fn as_text(&self) -> Vec<(String, String)> {
        self.0
            .iter()
            .map(|(name, value)| (name.clone(), String::from_utf8_lossy(&value.0).into_owned()))
            .collect()
    }

    /// The ports of the proxy, or else of the S3 endpoints, except 443, which the operator always opens.
    pub fn egress_ports(&self) -> BTreeSet<u16> {
        let next_hop = if self.0.contains_key(PROXY) { PROXY } else { "AWS_ENDPOINT_URL" };
        let endpoints = self.0.iter().filter(|(key, _)| key.starts_with(next_hop));
        let urls =
            endpoints.filter_map(|(_, url)| reqwest::Url::parse(&String::from_utf8_lossy(&url.0)).ok());
        urls.filter_map(|url| url.port_or_known_default()).filter(|port| ![0, 443].contains(port)).collect()
    }

    /// Its errors quote nothing, because any part of a line may be a credential.
    fn parse(role: Role, text: &str) -> Result<Self> {
        let known = match role {
            Role::Backup => S3_SECRET_KEYS.to_vec(),
            Role::Relayer => [&[ORIGIN_RPC][..], &S3_SECRET_KEYS].concat(),
            Role::Forwarder | Role::Reserve => bail!("the {} reads no variables", role.noun()),
        };
        let mut keys = BTreeMap::new();
        for (number, line) in (1..).zip(text.lines().map(str::trim)) {
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            let pair = line.strip_prefix("export ").unwrap_or(line).split_once('=');
            let Some((name, value)) = pair.filter(|(name, _)| known.contains(&name.trim())) else {
                bail!("line {number} must be NAME=VALUE, with one of these names: {}", known.join(", "));
            };
            let value = value.trim();
            let unquoted = ['"', '\''].iter().find_map(|it| value.strip_prefix(*it)?.strip_suffix(*it));
            keys.insert(name.trim().to_owned(), ByteString(unquoted.unwrap_or(value).into()));
        }
        Ok(Self(keys))
    }
}

impl<'a> CompanionSecret<'a> {
    /// Fails if the companion would still lack a credential. Changes nothing.
    pub async fn read(
        cluster: &'a Cluster,
        group: &'a SignerGroup,
        role: Role,
        given: Given,
    ) -> Result<Self> {
        ensure!(
            role.settings(&group.spec).is_some(),
            "the SignerGroup has no {}: first set spec.{role}",
            role.noun()
        );
        let name = role.object_name(&group.name_any());
        let found = cluster.api::<Secret>().get_opt(&name).await;
        let found = found.with_context(|| format!("could not read the Secret {name}"))?;
        let mut data = found.as_ref().and_then(|found| found.data.clone()).unwrap_or_default();
        // An old endpoint, session token or passphrase must not stay beside new credentials.
        for kind in
            ["AWS_", "refill."].into_iter().filter(|kind| given.0.keys().any(|key| key.starts_with(kind)))
        {
            data.retain(|key, _| !key.starts_with(kind));
        }
        data.extend(given.0);
        let secret = Self { cluster, group, role, name, found, data };
        if let Some((key, flag)) = needed(role, group).filter(|(key, _)| !secret.data.contains_key(*key)) {
            bail!("the Secret {} would lack {key}: pass it with {flag}", secret.name);
        }
        Ok(secret)
    }

    pub fn is_new(&self) -> bool {
        self.found.is_none()
    }

    /// The S3 settings of the pod. The endpoint comes from `ALLOW`, because an editor may have changed the SignerGroup's.
    pub fn s3_variables(&self) -> Vec<(String, String)> {
        let allowed = self.text(ALLOW);
        let endpoint = allowed.split_whitespace().find_map(|entry| entry.strip_prefix("endpoint="));
        let region = self.group.spec.backup.as_ref().and_then(|backup| backup.s3.as_ref()?.region.as_deref());
        // Without an endpoint, the region becomes a part of the host's name.
        let region =
            region.filter(|it| it.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '-'));
        let declared = [("AWS_ENDPOINT_URL", endpoint), ("AWS_REGION", region)];
        let declared =
            declared.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?.to_owned())));
        let stored = S3_SECRET_KEYS.into_iter().filter(|key| self.data.contains_key(*key));
        stored.map(|key| (key.to_owned(), self.text(key))).chain(declared).collect()
    }

    /// Whether this is a backup to that location, with the default settings.
    pub fn is_usual_backup_to(&self, location: &str) -> bool {
        is_usual_backup(self.role, &self.group.spec, location)
    }

    /// Allows the SignerGroup's settings. Its editors may have no access to Secrets, so a person confirms each new one.
    pub fn allow(&mut self, more: &[String], yes: bool) -> Result<()> {
        let old = self.text(ALLOW);
        let entries = entries_for(self.role, &self.group.spec, &old, more);
        check_keeps_nonce(&old, &entries)?;
        if !entries.iter().all(|entry| old.split_whitespace().any(|known| known == entry)) {
            eprintln!("The settings of the {}: {}", self.role.noun(), text::visible(&entries.join(" ")));
            confirm::ask("Anyone who can edit the SignerGroup can have set these. Allow them?", yes)?;
        }
        self.set_entries(&entries);
        Ok(())
    }

    /// The same for settings that the person has typed.
    pub fn allow_without_asking(&mut self) {
        self.set_entries(&entries_for(self.role, &self.group.spec, "", &[]));
    }

    /// The token is registered first, so after an interruption the next run finds a token that is not, and replaces it.
    pub async fn write(mut self, progress: &Progress) -> Result<()> {
        let has_new_token = !self.has_working_token().await?;
        if has_new_token {
            self.replace_token().await?;
        }
        let name = &self.name;
        for key in self.found.iter().flat_map(|it| &it.data).flat_map(BTreeMap::keys) {
            if !self.data.contains_key(key) {
                progress.warn(format!("the Secret {name} no longer has {key}"));
            }
        }
        let mut secret = self.found.clone().unwrap_or_default();
        (secret.metadata.name, secret.data) = (Some(name.clone()), Some(self.data.clone()));
        match &self.found {
            Some(found) if *found == secret => progress.done(format!("the Secret {name} is up to date")),
            Some(_) => {
                let replaced =
                    self.cluster.api::<Secret>().replace(name, &PostParams::default(), &secret).await;
                replaced.with_context(|| format!("could not update the Secret {name}"))?;
                progress.done(format!("updated the Secret {name}; it takes effect within two minutes"));
            }
            None => {
                member::create(self.cluster, &secret).await?;
                progress.done(format!("Secret {name}"));
            }
        }
        if has_new_token && !remote_urls(self.role, &self.group.spec).is_empty() {
            let entry = token_entry(name, self.token_hash(), token_roles(self.role));
            progress.warn(format!(
                "the members in other clusters need this entry in their Secret of tokens: {}",
                serde_json::to_string(&entry)?
            ));
        }
        Ok(())
    }

    pub async fn has_working_token(&self) -> Result<bool> {
        if self.group.spec.api.tokens_secret_ref.is_none() {
            return Ok(self.data.contains_key(TOKEN));
        }
        let entries = Tokens::read(self.cluster, self.group).await?.file.entries()?;
        let own = entries.iter().find(|entry| entry.hash == self.token_hash());
        Ok(own.is_some_and(|own| token_roles(self.role).iter().all(|role| own.roles.contains(role))))
    }

    /// A token that was revoked never comes back.
    async fn replace_token(&mut self) -> Result<()> {
        self.data.insert(TOKEN.to_owned(), ByteString(new_token().as_bytes().to_vec()));
        if self.group.spec.api.tokens_secret_ref.is_none() {
            return Ok(());
        }
        let mut tokens = Tokens::read(self.cluster, self.group).await?;
        tokens.file.remove(&self.name)?;
        tokens.file.add(&token_entry(&self.name, self.token_hash(), token_roles(self.role)))?;
        tokens.write().await
    }

    fn set_entries(&mut self, entries: &[String]) {
        match entries.is_empty() {
            true => self.data.remove(ALLOW),
            false => self.data.insert(ALLOW.to_owned(), ByteString(entries.join(" ").into())),
        };
    }

    fn token_hash(&self) -> TokenHash {
        TokenHash::of(self.text(TOKEN).trim().as_bytes())
    }

    fn text(&self, key: &str) -> String {
        self.data.get(key).map(|value| text::decode(&value.0).to_string()).unwrap_or_default()
    }
}

pub fn command_for(role: Role, group: &SignerGroup) -> String {
    let flag = needed(role, group).map(|(_, flag)| format!(" {flag} FILE")).unwrap_or_default();
    format!("igra access companion {role} --group {}{flag}", group.name_any())
}

/// The key that only the user can supply, and the flag for it.
fn needed(role: Role, group: &SignerGroup) -> Option<(&'static str, &'static str)> {
    let spec = &group.spec;
    match role {
        Role::Backup => {
            let has_identity = spec.backup.as_ref()?.s3.as_ref().is_some_and(|s3| s3.role_arn.is_some());
            (!has_identity).then_some(("AWS_ACCESS_KEY_ID", "--env-file"))
        }
        Role::Relayer => Some((ORIGIN_RPC, "--env-file")),
        Role::Forwarder => None,
        Role::Reserve => (spec.reserve.as_ref()?.key_secret_ref.name == role.object_name(&group.name_any()))
            .then_some((REFILL_KEY, "--refill-key")),
    }
}

fn token_roles(role: Role) -> &'static [TokenRole] {
    match role {
        Role::Backup | Role::Forwarder => &[TokenRole::Read],
        Role::Relayer => &[TokenRole::Submit],
        Role::Reserve => &[TokenRole::Submit, TokenRole::Read],
    }
}

/// The entries of `ALLOW` with which [`crate::connect::allowed::Allowed`] accepts the group's settings.
fn entries_for(role: Role, spec: &SignerGroupSpec, old: &str, more: &[String]) -> Vec<String> {
    let of_s3 = |s3: &Option<S3Spec>| {
        let S3Spec { endpoint, role_arn, .. } = s3.clone().unwrap_or_default();
        let fields = [("endpoint", endpoint), ("roleArn", role_arn)];
        fields.into_iter().filter_map(|(field, value)| Some(format!("{field}={}", value?)))
    };
    let mut entries = Vec::new();
    if let Some(backup) = spec.backup.as_ref().filter(|_| role == Role::Backup) {
        entries.push(format!("to={}", backup.to));
        entries.push(format!("keep={}", backup.keep.unwrap_or(BACKUPS_KEPT)));
        entries.push(format!("every={}", backup.every.as_deref().unwrap_or(BACKUP_EVERY).replace(' ', "")));
        entries.extend(of_s3(&backup.s3));
    }
    if let Some(relayer) = spec.relayer.as_ref().filter(|_| role == Role::Relayer) {
        entries.push(format!("mailbox={}", relayer.mailbox));
        entries.extend(relayer.depth.map(|depth| format!("depth={depth}")));
        let in_buckets = relayer.checkpoints.iter().filter(|place| place.starts_with("s3://"));
        entries.extend(in_buckets.map(|place| format!("checkpoints={place}")));
        entries.extend(of_s3(&relayer.s3));
    }
    entries.extend(remote_urls(role, spec).iter().map(|url| format!("remoteUrls={url}")));
    entries.extend_from_slice(more);
    // A nonce and a depth that were meant for one bridge say nothing about another.
    let mailbox = |entry: &&str| entry.starts_with("mailbox=");
    let is_same = |old: &str| entries.iter().any(|new| new.eq_ignore_ascii_case(old));
    let is_same_bridge = old.split_whitespace().filter(mailbox).all(is_same);
    for field in LASTING.into_iter().filter(|_| is_same_bridge) {
        if !entries.iter().any(|entry| entry.starts_with(field)) {
            entries.extend(old.split_whitespace().filter(|it| it.starts_with(field)).map(str::to_owned));
        }
    }
    entries
}

/// Without the nonce, the relayer could deliver messages that an earlier wallet has paid.
fn check_keeps_nonce(old: &str, entries: &[String]) -> Result<()> {
    let is_nonce = |entry: &&str| entry.starts_with("unpaidFrom=");
    match (old.split_whitespace().find(is_nonce), entries.iter().map(String::as_str).find(is_nonce)) {
        (Some(lost), None) => bail!(
            "the mailbox has changed, and {} was meant for the old one. Correct spec.relayer.mailbox, or pass \
             the first unpaid nonce of the new mailbox with --unpaid-from",
            text::visible(lost)
        ),
        (None, _) | (_, Some(_)) => Ok(()),
    }
}

fn is_usual_backup(role: Role, spec: &SignerGroupSpec, location: &str) -> bool {
    let usual = [format!("to={location}"), format!("keep={BACKUPS_KEPT}"), format!("every={BACKUP_EVERY}")];
    entries_for(role, spec, "", &[]) == usual
}

fn remote_urls(role: Role, spec: &SignerGroupSpec) -> &[String] {
    let urls = match role {
        Role::Backup => None,
        Role::Relayer => spec.relayer.as_ref().map(|it| &it.remote_urls),
        Role::Forwarder => spec.forwarder.as_ref().map(|it| &it.remote_urls),
        Role::Reserve => spec.reserve.as_ref().map(|it| &it.remote_urls),
    };
    urls.map_or(&[], Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn the_entries_follow_the_settings_and_keep_what_no_setting_can_restore() {
        let backup = json!({"to": "s3://b/igra", "keep": 7, "s3": {"roleArn": "arn:x"}});
        let relayer = json!({
            "source": "bridge", "mailbox": "0x44", "fromBlock": 0, "remoteUrls": ["https://delta"],
            "checkpoints": ["https://open", "s3://closed/eu/igra"],
        });
        let mut group: Value =
            serde_yaml::from_str(include_str!("../../../manifests/samples/group.yaml")).unwrap();
        (group["spec"]["backup"], group["spec"]["relayer"]) = (backup, relayer);
        let spec = serde_json::from_value(group["spec"].take()).unwrap();
        let entries = |role, old| entries_for(role, &spec, old, &[]).join(" ");

        assert_eq!(entries(Role::Backup, "to=s3://old"), "to=s3://b/igra keep=7 every=1h roleArn=arn:x");
        assert_eq!(
            entries(Role::Relayer, "mailbox=0x44 depth=64\nunpaidFrom=9 remoteUrls=https://gone"),
            "mailbox=0x44 checkpoints=s3://closed/eu/igra remoteUrls=https://delta unpaidFrom=9 depth=64"
        );
        let after =
            |old, more: &[String]| check_keeps_nonce(old, &entries_for(Role::Relayer, &spec, old, more));
        assert!(after("mailbox=0x55 unpaidFrom=9", &[]).unwrap_err().to_string().contains("--unpaid-from"));
        assert!(after("mailbox=0x55 unpaidFrom=9", &["unpaidFrom=0".to_owned()]).is_ok());
        assert!(after("mailbox=0x44 unpaidFrom=9", &[]).is_ok() && after("mailbox=0x55", &[]).is_ok());
    }

    #[test]
    fn a_backup_with_any_setting_of_an_editor_is_not_the_usual_one() {
        let is_usual = |backup: Value| {
            let mut group: Value =
                serde_yaml::from_str(include_str!("../../../manifests/samples/group.yaml")).unwrap();
            group["spec"]["backup"] = backup;
            is_usual_backup(Role::Backup, &serde_json::from_value(group["spec"].take()).unwrap(), "s3://b")
        };

        assert!(is_usual(json!({"to": "s3://b"})));
        for edited in [
            json!({"to": "s3://thief"}),
            json!({"to": "s3://b", "keep": 1}),
            json!({"to": "s3://b", "every": "1m"}),
            json!({"to": "s3://b", "s3": {"endpoint": "https://thief"}}),
            json!({"to": "s3://b", "s3": {"roleArn": "arn:x"}}),
        ] {
            assert!(!is_usual(edited.clone()), "{edited}");
        }
    }

    #[test]
    fn variables_are_read_as_people_write_them_and_no_error_quotes_one() {
        let text = "# ours\r\nexport AWS_REGION = eu\r\n\r\nAWS_SECRET_ACCESS_KEY='a=b'\r\n";
        let values = Given::parse(Role::Backup, text).unwrap().0.into_values().map(|value| value.0);
        assert_eq!(Vec::from_iter(values), [&b"eu"[..], b"a=b"]);

        for line in ["hunter2", "hunter2=", "ORIGIN_RPC=hunter2", "ALLOW=hunter2"] {
            let error = Given::parse(Role::Backup, &format!("\n{line}")).err().unwrap().to_string();
            assert!(error.starts_with("line 2 ") && !error.contains("hunter2"), "{error}");
        }
    }
}
