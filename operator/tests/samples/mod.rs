//! Reads the group and the policy of `manifests/samples`.

use std::path::Path;

use anyhow::{Context, Result};
use igra_group::{MemberKey, SignatureScheme};
use serde_json::{Value, json};

/// A file in `manifests/samples`, as JSON.
pub fn sample(name: &str) -> Result<Value> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../manifests/samples").join(name);
    let text =
        std::fs::read_to_string(&path).with_context(|| format!("could not read {}", path.display()))?;
    Ok(serde_yaml::from_str(&text.replace("FIRST_UNPAID_NONCE", "0"))?)
}

/// The sample group with keys that follow from the seed.
pub fn group(seed: &str) -> Result<Value> {
    let mut group = sample("group.yaml")?;
    for member in group["spec"]["members"].as_array_mut().context("the sample has members")? {
        let seed = format!("{seed} {}", member["name"]);
        member["publicKey"] = json!(public_key(&seed));
    }
    Ok(group)
}

/// A valid public key whose secret key is unknown.
fn public_key(seed: &str) -> String {
    let texts =
        (0..).map(|number: u32| blake3::hash(format!("{seed} {number}").as_bytes()).to_hex().to_string());
    // About half of all numbers are the x coordinate of a point on the curve.
    let mut keys = texts.filter(|text| MemberKey::from_hex(SignatureScheme::Schnorr, text).is_ok());
    keys.next().expect("the numbers go on")
}
