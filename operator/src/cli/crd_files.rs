//! Writes the custom resource definitions to files: plain ones for people, and templates for the chart.

use std::{fs, path::Path};

use anyhow::Context as _;
use igra_crds::generated_files;

/// Without this annotation, uninstalling the chart would delete the definitions and with them every group.
const KEEP: &str =
    "  {{- if .Values.crds.keep }}\n  annotations:\n    helm.sh/resource-policy: keep\n  {{- end }}\n";

/// Writes the definitions to the given folders, or to standard output if there are none.
pub(crate) fn write(out: Option<&Path>, chart: Option<&Path>) -> anyhow::Result<()> {
    for (name, text) in generated_files() {
        if let Some(out) = out {
            write_file(out, &name, &text)?;
        }
        if let Some(chart) = chart {
            write_file(&chart.join("templates/crds"), &name, &for_chart(&text))?;
        }
        if out.is_none() && chart.is_none() {
            print!("---\n{text}");
        }
    }
    Ok(())
}

/// The text of a definition as a template of the chart. An annotation tells helm to keep the definition.
pub(crate) fn for_chart(text: &str) -> String {
    let kept = text.replacen("metadata:\n", &format!("metadata:\n{KEEP}"), 1);
    ["{{- if .Values.crds.enabled }}\n", &kept, "{{- end }}\n"].concat()
}

fn write_file(folder: &Path, name: &str, text: &str) -> anyhow::Result<()> {
    fs::create_dir_all(folder).with_context(|| format!("could not create {}", folder.display()))?;
    let path = folder.join(name);
    fs::write(&path, text).with_context(|| format!("could not write {}", path.display()))
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;
    use serde_json::Value;

    use super::*;

    fn committed(path: &str) -> String {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path);
        fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
    }

    #[test]
    fn the_definitions_in_the_tree_are_fresh() {
        for (name, text) in generated_files() {
            let hint = "stale: run `cargo xtask gen`";
            assert!(committed(&format!("crds/generated/{name}")) == text, "crds/generated/{name} is {hint}");
            let template = committed(&format!("charts/igra-operator/templates/crds/{name}"));
            assert!(template == for_chart(&text), "charts/igra-operator/templates/crds/{name} is {hint}");
        }
    }

    #[test]
    fn the_manifest_starts_with_the_namespace_that_it_uses() {
        let text = committed("manifests/install.yaml");
        let documents = serde_yaml::Deserializer::from_str(&text);
        let all: Vec<Value> = documents.map(|one| Value::deserialize(one).unwrap()).collect();
        assert_eq!(
            (&all[0]["kind"], &all[0]["metadata"]["name"]),
            (&"Namespace".into(), &"igra-system".into())
        );
        let mut used = all.iter().filter_map(|one| one["metadata"]["namespace"].as_str());
        assert!(used.all(|namespace| namespace == "igra-system") && all.len() > 5);
    }

    #[test]
    fn helm_keeps_the_definitions_and_finds_nothing_to_fill_in_in_them() {
        for (name, text) in generated_files() {
            let template = for_chart(&text);
            assert!(template.contains("helm.sh/resource-policy: keep"), "{name}");
            assert!(!text.contains("{{"), "helm would fill something in in {name}");
        }
    }
}
