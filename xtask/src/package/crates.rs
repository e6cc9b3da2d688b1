//! Lists the crates inside of a program, in the format CycloneDX.
//!
//! `cargo tree` knows the features of one package. Tools that read `cargo metadata` see those of the whole workspace,
//! and would list crates that only the Kaspa node of the tests needs.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use crate::{places::Places, programs::output, workspace};

pub fn list(places: &Places, program: &str, version: &str) -> Result<String> {
    let mut tree = workspace::cargo(places, &["tree", "--locked", "--edges", "normal,no-proc-macro"]);
    tree.args(["--prefix", "none", "--format", "{p}|{l}|", "--package", program]);
    Ok(serde_json::to_string_pretty(&document(program, version, &output(&mut tree)?)?)? + "\n")
}

fn document(program: &str, version: &str, tree: &str) -> Result<Value> {
    let mut crates = BTreeSet::new();
    for line in tree.lines().skip(1) {
        crates.insert(read(line).with_context(|| format!("cargo tree printed {line:?}"))?);
    }
    let component = |(name, version, licence): (&str, &str, &str)| {
        let purl = format!("pkg:cargo/{name}@{}", version.replace('+', "%2B"));
        let mut component =
            json!({"type": "library", "bom-ref": purl, "name": name, "version": version, "purl": purl});
        if !licence.is_empty() {
            // Older crates write MIT/Apache-2.0.
            component["licenses"] = json!([{"expression": licence.replace(" / ", "/").replace('/', " OR ")}]);
        }
        component
    };
    Ok(json!({
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": {"type": "application", "name": program, "version": version}},
        "components": Vec::from_iter(crates.into_iter().map(component)),
    }))
}

/// Name, version and licence. The path that follows the version of our own crates is left out.
fn read(line: &str) -> Option<(&str, &str, &str)> {
    let mut fields = line.split('|');
    let mut package = fields.next()?.split(' ');
    Some((package.next()?, package.next()?.strip_prefix('v')?, fields.next()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_crate_is_listed_once_and_without_a_path() {
        let tree = "igra v0.1.0 (/source/igra)|Apache-2.0|\nhex v0.4.3|MIT/Apache-2.0|\n\
                    igra-tx v0.1.0 (/source/signer/tx)|Apache-2.0|\nhex v0.4.3|MIT/Apache-2.0| (*)\n";

        let components = document("igra", "0.1.0", tree).unwrap()["components"].take();

        let purls = Vec::from_iter(components.as_array().unwrap().iter().map(|one| &one["purl"]));
        assert_eq!(purls, ["pkg:cargo/hex@0.4.3", "pkg:cargo/igra-tx@0.1.0"]);
        assert_eq!(components[0]["licenses"][0]["expression"], "MIT OR Apache-2.0");
    }
}
