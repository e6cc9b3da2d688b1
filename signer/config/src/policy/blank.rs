//! Finds limits that a policy names without a value. YAML reads them as absent, and an absent limit allows everything.

use std::path::Path;

use serde_yaml::Value;

use crate::Problem;

/// The keys of the limits. A star stands for each key of a map, or each entry of a list.
const LIMITS: [&str; 11] = [
    "amount",
    "amount.*",
    "volumes",
    "destinations.deny",
    "sources.*.deadlineSeconds",
    "fee.maxSompi",
    "fee.maxSompiPerGram",
    "internalFees",
    "restrictions",
    "restrictions.*",
    "restrictions.above.*.*",
];

/// Fails if a limit has no value. `content` is a policy that the strict parser has accepted.
pub(super) fn check(file: &Path, content: &str) -> Result<(), Problem> {
    let policy: Value = serde_yaml::from_str(content).map_err(|error| Problem::from_yaml(file, &error))?;
    match LIMITS.iter().find_map(|limit| blank(&policy, &Vec::from_iter(limit.split('.')))) {
        Some(key) => {
            Err(Problem::at(file, key.join("."), "this limit has no value: set one, or remove the key"))
        }
        None => Ok(()),
    }
}

/// The first key that fits the pattern and has no value.
fn blank(value: &Value, pattern: &[&str]) -> Option<Vec<String>> {
    let Some((step, rest)) = pattern.split_first() else { return value.is_null().then(Vec::new) };
    let below = |key: String, value: &Value| Some([vec![key], blank(value, rest)?].concat());
    match (*step, value) {
        ("*", Value::Sequence(list)) => {
            list.iter().enumerate().find_map(|(at, value)| below(at.to_string(), value))
        }
        ("*", Value::Mapping(map)) => {
            map.iter().find_map(|(key, value)| below(key.as_str()?.to_owned(), value))
        }
        (key, _) => below(key.to_owned(), value.get(key)?),
    }
}

#[cfg(test)]
mod tests {
    use igra_group::Sompi;

    use crate::PolicyFile;

    fn parse(content: &[u8]) -> Result<PolicyFile, String> {
        PolicyFile::parse("policy.yaml".as_ref(), content).map_err(|error| error.to_string())
    }

    #[test]
    fn a_limit_without_a_value_is_refused_by_its_key() {
        for (text, key) in [
            ("amount:\n  minSompi: 1\n  maxSompi:\n", "amount.maxSompi"),
            ("amount: {minSompi: ~}", "amount.minSompi"),
            ("volumes:\n", "volumes"),
            ("destinations:\n  anyone: true\n  deny:\n", "destinations.deny"),
            ("fee:\n  maxSompi:\n", "fee.maxSompi"),
            (
                "sources:\n- name: a\n  deadlineSeconds:\n  api: {trustIngress: true}",
                "sources.0.deadlineSeconds",
            ),
        ] {
            let refusal = parse(text.as_bytes()).unwrap_err();
            assert!(refusal.contains(&format!("key {key}: this limit has no value")), "{refusal}");
        }
        assert_eq!(parse(b"volumes: []\napprovers:\n"), Ok(PolicyFile::default()));
    }

    #[test]
    fn a_policy_that_windows_saved_keeps_its_limit() {
        let text = "\u{feff}amount:\r\n  maxSompi: 5\r\nvolumes: []\r\n";
        let wide = Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
        for content in [text.as_bytes(), &wide, b"# M\xfcller\r\namount:\r\n  maxSompi: 5\r\n"] {
            assert_eq!(parse(content).unwrap().amount.max_sompi, Some(Sompi(5)));
        }
    }

    #[test]
    fn damage_from_copying_a_policy_is_named_in_the_error() {
        for (text, words) in [
            ("```yaml\namount: {}\n```\n", "fence"),
            ("amount:\n\tmaxSompi: 5\n", "a tab"),
            ("amount:\n  maxSompi:\u{a0}5\n", "no-break space"),
        ] {
            assert!(parse(text.as_bytes()).unwrap_err().contains(words), "{text}");
        }
    }
}
