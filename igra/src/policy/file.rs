//! Reads and writes the files that owners hand on: a GroupPolicy, or a signer's `policy.yaml` and `signed-policy.yaml`.

use std::path::Path;

use anyhow::{Context, Result, anyhow, ensure};
use igra_config::{PolicyFile, SIGNED_POLICY_FILE, SignedPolicy, text};
use igra_crds::{
    GroupPolicy, MAX_SIGNED_CHARS,
    convert::{rules_of, signed_policy},
};
use igra_group::Restrictions;
use serde_json::json;
use serde_yaml::Value;

use super::edit;
use crate::{cluster::apply, terminal::shell_word};

const BYTE_ORDER_MARK: &str = "\u{feff}";
/// The fields that a cluster adds. With them, the file could not be applied after a change of the status.
const OF_THE_CLUSTER: [&str; 5] =
    ["resourceVersion", "uid", "generation", "creationTimestamp", "managedFields"];
/// An upper bound for one owner's entry in `signatures`.
const SIGNATURE_CHARS: usize = 256;

pub enum Document {
    Rules(PolicyFile),
    Signed(SignedPolicy),
    /// A GroupPolicy. Its signed text may still be that of earlier rules.
    Resource {
        yaml: Value,
        rules: PolicyFile,
        signed: Option<Box<SignedPolicy>>,
    },
}

impl Document {
    /// The rules that the file states. A signed text counts only if there is nothing else.
    pub fn rules(&self) -> Result<PolicyFile> {
        match self {
            Self::Rules(rules) | Self::Resource { rules, .. } => Ok(rules.clone()),
            Self::Signed(signed) => Ok(signed.rules(SIGNED_POLICY_FILE.as_ref())?),
        }
    }

    pub fn read(file: &Path) -> Result<Self> {
        let (content, yaml) = read_yaml(file)?;
        Self::parse(file, &content, yaml)
    }

    pub fn parse(file: &Path, content: &[u8], yaml: Value) -> Result<Self> {
        if !yaml["signatures"].is_null() {
            return Ok(Self::Signed(SignedPolicy::parse(file, content)?));
        }
        if yaml["kind"].is_null() {
            let rules = PolicyFile::parse(file, content);
            // That reader stops at the first field of a resource, before it reaches the real mistake.
            if rules.is_err() && text::decode(content).lines().any(|line| line.starts_with("apiVersion:")) {
                serde_yaml::from_str::<Value>(&text::yaml(content)?).with_context(|| {
                    format!("{} must be one YAML document, indented with spaces", file.display())
                })?;
            }
            return Ok(Self::Rules(rules?));
        }
        let place = || file.display().to_string();
        ensure!(yaml["kind"] == "GroupPolicy", "{} is not a GroupPolicy", place());
        let GroupPolicy { spec, .. } = resource(&yaml).with_context(place)?;
        // A misspelled limit would be left out of what the owners sign.
        if let Some(field) = unknown_field(&yaml["spec"], &serde_yaml::to_value(&spec)?) {
            anyhow::bail!("{}: spec{field} is not a field of a GroupPolicy", place());
        }
        let rules = rules_of(&spec).map_err(|problem| anyhow!("{}: {problem}", place()))?;
        let signed = signed_policy(&spec).transpose().with_context(place)?;
        Ok(Self::Resource { yaml, rules, signed: signed.map(Box::new) })
    }
}

/// Its errors name their field. The restrictions are read alone first, because serde loses the path of flattened fields.
fn resource(yaml: &Value) -> Result<GroupPolicy> {
    let known = json!(schemars::schema_for!(Restrictions))["properties"].take();
    let mut restrictions = yaml["spec"].as_mapping().cloned().unwrap_or_default();
    restrictions.retain(|name, _| name.as_str().is_some_and(|name| known.get(name).is_some()));
    serde_path_to_error::deserialize::<_, Restrictions>(Value::Mapping(restrictions))
        .map_err(|error| anyhow!("spec.{error}"))?;
    serde_path_to_error::deserialize(yaml.clone()).map_err(|error| anyhow!("{error}"))
}

/// The policy in a file, if enough owners have signed it.
pub fn complete(file: &Path) -> Result<SignedPolicy> {
    let signed = match Document::read(file)? {
        Document::Signed(signed) => Some(signed),
        Document::Resource { signed, .. } => signed.map(|signed| *signed),
        Document::Rules(_) => None,
    };
    let signed =
        signed.with_context(|| format!("{} is not signed: see igra policy sign --help", file.display()))?;
    ensure!(signed.lacks() == 0, "{} does not have enough owners' signatures", file.display());
    Ok(signed)
}

/// Fails if a GroupPolicy cannot hold the policy once enough owners have signed it.
pub fn check_fits(signed: &SignedPolicy) -> Result<()> {
    let length = signed.to_yaml().chars().count() + signed.lacks() * SIGNATURE_CHARS;
    ensure!(
        length <= MAX_SIGNED_CHARS,
        "the signed policy would have {length} characters, but a GroupPolicy holds {MAX_SIGNED_CHARS}, or about 5 000 \
         recipients: remove some, or use destinations.anyone with spending limits"
    );
    Ok(())
}

/// The command that applies the GroupPolicy in a file. Server-side apply keeps the fields that others have patched in, so
/// the policy could differ from its signed text. It is used only if the policy is too large for client-side apply.
pub fn apply_command(file: &Path) -> Result<String> {
    let is_large = apply::last_applied(&read_yaml(file)?.1["spec"])?.is_none();
    let flags = if is_large { " --server-side --force-conflicts" } else { "" };
    Ok(format!("kubectl apply{flags} -f {}", shell_word(&file.display().to_string())))
}

/// Writes a signed policy, as a part of the resource if there is one. An interruption leaves the file as it was.
pub fn write(file: &Path, signed: &SignedPolicy, resource: Option<Value>) -> Result<()> {
    let text = match resource {
        Some(resource) => serde_yaml::to_string(&with_signatures(resource, signed))?,
        None => signed.to_yaml(),
    };
    crate::file::replace(file, text.as_bytes())
}

/// Writes a resource with the comments and the layout of the file that it was read from. The result is always UTF-8, which
/// both Git and kubectl read.
pub fn write_like(original: &Path, file: &Path, signed: &SignedPolicy, resource: Value) -> Result<()> {
    let (content, _) = read_yaml(original)?;
    let Some(text) =
        edit::keeping_layout(&text::decode(&content), &with_signatures(resource.clone(), signed))
    else {
        eprintln!(
            "Warning: the signature does not fit into the layout of {}, so {} is written anew, without comments.",
            original.display(),
            file.display()
        );
        return write(file, signed, Some(resource));
    };
    write_text(file, &text, &content)
}

/// Keeps the byte order mark of the `original` content.
pub(super) fn write_text(file: &Path, text: &str, original: &[u8]) -> Result<()> {
    ensure!(
        text::unicode(original).is_some(),
        "{} is not UTF-8, so a change would damage its comments: save it as UTF-8",
        file.display()
    );
    let mark = if original.starts_with(BYTE_ORDER_MARK.as_bytes()) { BYTE_ORDER_MARK } else { "" };
    crate::file::replace(file, format!("{mark}{text}").as_bytes())
}

pub(super) fn with_signatures(mut resource: Value, signed: &SignedPolicy) -> Value {
    resource["spec"]["signed"] = signed.to_yaml().into();
    without_fields_of_cluster(resource)
}

pub(super) fn without_fields_of_cluster(mut resource: Value) -> Value {
    resource.as_mapping_mut().map(|fields| fields.shift_remove("status"));
    if let Some(metadata) = resource.get_mut("metadata").and_then(Value::as_mapping_mut) {
        metadata.retain(|field, _| !OF_THE_CLUSTER.iter().any(|added| field == added));
    }
    resource
}

/// The bytes of a file, and their value. It is null if they are not YAML, because the strict readers say why.
pub fn read_yaml(file: &Path) -> Result<(Vec<u8>, Value)> {
    let content =
        igra_config::limits::read(file).with_context(|| format!("could not read {}", file.display()))?;
    let yaml = serde_yaml::from_str(&text::decode(&content)).unwrap_or_default();
    Ok((content, yaml))
}

/// The first field with a value that the written form has and the read one lacks. Defaults are not written back.
pub fn unknown_field(written: &Value, read: &Value) -> Option<String> {
    match written {
        Value::Mapping(fields) => fields.iter().find_map(|(name, value)| {
            Some(format!(".{}{}", name.as_str().unwrap_or("?"), unknown_field(value, &read[name])?))
        }),
        Value::Sequence(items) => items
            .iter()
            .enumerate()
            .find_map(|(at, item)| Some(format!("[{at}]{}", unknown_field(item, &read[at])?))),
        _ if *written == false || *written == 0 || written.is_null() => None,
        _ => read.is_null().then(String::new),
    }
}
