//! Builds the kubectl commands that messages advise, so that their changes survive the next sync from Git.

use serde_json::Value;

/// Flux removes each field that Git lacks if the name of its manager begins with `kubectl`. The API server gives the writes
/// of `igra` the same name, which it takes from the `User-Agent`.
const MANAGER: &str = "--field-manager=igra";

/// No field manager protects a field that Git sets. A message says this before a command of [`patch`].
pub const UNLESS_IN_GIT: &str =
    "if Git sets the same field, change it there too, or Flux or Argo CD reverts it";

pub fn patch(kind: &str, name: &str, namespace: &str, patch: &Value) -> String {
    let quoted = patch.to_string().replace('\'', r"'\''");
    let format = if patch.is_array() { "json" } else { "merge" };
    format!("kubectl patch {kind} {name} -n {namespace} {MANAGER} --type {format} --patch '{quoted}'")
}

/// The command that sets an annotation with `KEY=VALUE`, or removes one with `KEY-`.
pub fn annotate(kind: &str, name: &str, namespace: &str, change: &str) -> String {
    format!("kubectl annotate {kind} {name} -n {namespace} {MANAGER} --overwrite {change}")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_patch_has_our_field_manager_and_is_one_word_for_the_shell() {
        let command = patch("signergroup", "till", "shop", &json!({"note": "anna's"}));

        assert_eq!(
            command,
            r#"kubectl patch signergroup till -n shop --field-manager=igra --type merge --patch '{"note":"anna'\''s"}'"#
        );
    }
}
