//! Reads a SignerGroup and its GroupPolicy from a directory, as `kubectl apply` would.

use std::{path::Path, process::Command};

use anyhow::{Context, Result, bail, ensure};
use igra_config::text;
use igra_crds::{GroupPolicy, SignerGroup};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_yaml::{Deserializer, Value};

use crate::policy::unknown_field;

const KUSTOMIZATIONS: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// Also returns all resources of the directory.
pub fn read(folder: &Path, name: Option<&str>) -> Result<(SignerGroup, GroupPolicy, Vec<Value>)> {
    let is_kustomization = KUSTOMIZATIONS.iter().any(|file| folder.join(file).exists());
    let documents = if is_kustomization { rendered(folder)? } else { in_files(folder)? };
    let shown = || folder.display().to_string();
    let group: SignerGroup = only(&documents, "SignerGroup", name).with_context(shown)?;
    let policy = only(&documents, "GroupPolicy", Some(&group.spec.policy_ref.name)).with_context(shown)?;
    Ok((group, policy, documents))
}

fn rendered(folder: &Path) -> Result<Vec<Value>> {
    // A relative path could be taken for a flag or a URL.
    let done = Command::new("kubectl").arg("kustomize").arg(folder.canonicalize()?).output();
    let done = done.context("could not run kubectl, which renders the Kustomization")?;
    ensure!(done.status.success(), "kubectl kustomize failed: {}", text::decode(&done.stderr).trim());
    parse(&done.stdout)
}

fn in_files(folder: &Path) -> Result<Vec<Value>> {
    let mut documents = Vec::new();
    for entry in folder.read_dir().with_context(|| format!("could not read {}", folder.display()))? {
        let file = entry?.path();
        if file.extension().is_some_and(|ending| ["yaml", "yml", "json"].iter().any(|it| ending == *it)) {
            let read =
                igra_config::limits::read(&file).map_err(Into::into).and_then(|content| parse(&content));
            documents.extend(read.with_context(|| format!("could not read {}", file.display()))?);
        }
    }
    Ok(documents)
}

fn parse(content: &[u8]) -> Result<Vec<Value>> {
    Ok(Deserializer::from_str(&text::decode(content)).map(Value::deserialize).collect::<Result<_, _>>()?)
}

fn only<K: DeserializeOwned + Serialize>(documents: &[Value], kind: &str, name: Option<&str>) -> Result<K> {
    let is_it = |it: &&Value| it["kind"] == kind && name.is_none_or(|name| it["metadata"]["name"] == name);
    let named = name.map(|name| format!(" named {name}")).unwrap_or_default();
    match Vec::from_iter(documents.iter().filter(is_it))[..] {
        [only] => strictly(only).with_context(|| format!("the {kind} is not valid")),
        [] => bail!("there is no {kind}{named}"),
        _ if name.is_none() => bail!("there are several resources of the kind {kind}: name one"),
        _ => bail!("the {kind}{named} is defined more than once"),
    }
}

/// A misspelled field would be missing from every item, and the API server would refuse it.
fn strictly<K: DeserializeOwned + Serialize>(written: &Value) -> Result<K> {
    let resource = serde_path_to_error::deserialize(written)?;
    match unknown_field(&written["spec"], &serde_yaml::to_value(&resource)?["spec"]) {
        Some(field) => bail!("spec{field} is not one of its fields: see docs/reference/fields.md"),
        None => Ok(resource),
    }
}
