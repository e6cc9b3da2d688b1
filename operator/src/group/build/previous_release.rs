//! Tests that signers of the version before can read the files that this operator writes. After an upgrade of the
//! operator, running signers get these files before their pods are replaced, and a signer refuses a file with a key that
//! it does not know.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::{first_objects, kind::Kind};
use crate::{SignerImages, group::validate::validate, samples};

/// The keys in `policy.yaml` of a group that uses no optional feature. Signers of 0.4 know them all. A newer key must be left
/// out while nobody uses it, so do not add it here.
const POLICY: &str = "
amount: {minSompi, maxSompi}
volumes: {name, window: {seconds, utcDay}, limitSompi, scope}
destinations: {allow}
sources: {name, deadlineSeconds, api: {approvers, approvals, trustIngress}}
approvers: {name, scheme, publicKey}
fee: {maxSompiPerGram, maxSompi, replaceAfterMs}
batch: {most, waitMs}
consolidate: {coins, maxSompiPerGram}
successor:
internalFees: {maxSompi, seconds}
";

/// The same for `config.yaml`.
const CONFIG: &str = "
network:
signatureScheme:
threshold:
quorum:
depths: {coin, deposit, settled, final}
dustSompi:
predecessor: {signatureScheme, threshold, publicKeys, dustSompi}
members: {name, publicKey, transportId, addresses}
member:
dataDir:
keys: {signingKeyFile, transportKeyFile}
kaspaNode: {endpoints}
gossip: {listen}
api: {listen, auth, tokensFile, rateLimitPerSecond, rateLimitBurst}
admin: {listen}
policyFile:
timing: {viewTimeoutMs, viewTimeoutCapMs, rankDelayMs, catchUpIntervalMs}
log: {format, level}
";

#[test]
fn signers_of_the_version_before_know_every_key_if_no_newer_feature_is_used() {
    let policy = samples::policy(|policy| {
        let spec = &mut policy["spec"];
        spec["approvers"] = json!([{"name": "anna", "scheme": "ed25519", "publicKey": "11".repeat(32)}]);
        spec["successor"] = spec["destinations"]["allow"][0].clone();
        spec["consolidate"] = json!({"coins": 20, "maxSompiPerGram": 120});
        spec["internalFees"] = json!({"max": "1", "window": "24h"});
    });
    let group = samples::group(|group| {
        let keys = [0, 1].map(|member: usize| group["spec"]["members"][member]["publicKey"].clone());
        group["spec"]["predecessor"] = json!({"threshold": 2, "publicKeys": keys});
    });
    let valid = validate(&group, Some(&policy), &SignerImages::only("signer:1")).unwrap();

    let objects = first_objects(&valid, &BTreeMap::from([("alpha".to_owned(), "claim-uid".to_owned())]));

    let maps =
        objects.iter().filter(|built| built.kind == Kind::ConfigMap).map(|built| &built.object["data"]);
    for (file, known) in [("policy.yaml", POLICY), ("config.yaml", CONFIG)] {
        let files = maps.clone().find(|files| files[file].is_string()).unwrap();
        assert_eq!(keys(files[file].as_str().unwrap()), keys(known), "{file}");
    }
}

/// The path of each key in a YAML text. The items of a list have the path of the list.
fn keys(text: &str) -> BTreeSet<String> {
    fn collect(value: &Value, path: &str, keys: &mut BTreeSet<String>) {
        match value {
            Value::Object(fields) => fields.iter().for_each(|(key, value)| {
                let path = format!("{path}/{key}");
                collect(value, &path, keys);
                keys.insert(path);
            }),
            Value::Array(items) => items.iter().for_each(|item| collect(item, path, keys)),
            Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
        }
    }
    let mut keys = BTreeSet::new();
    collect(&serde_yaml::from_str(text).unwrap(), "", &mut keys);
    keys
}
