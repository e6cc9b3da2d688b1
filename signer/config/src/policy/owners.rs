//! Defines `owners.yaml`: the people who must sign a policy before it counts.

use std::path::Path;

use igra_group::{Digest, Period, tagged_hash};
use serde::{Deserialize, Serialize};

use super::{check_keys, fail};
use crate::{Approver, ApproverScheme, ConfigError, Problem, load};

const OWNERS_TAG: &str = "igra.dev 2026 owners v1";
const MAX_OWNERS: usize = 32;
const MAX_NAME_BYTES: usize = 40;

/// The owners of a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Owners {
    /// How many of them must sign a policy.
    pub threshold: u8,
    /// The timelock: how long each member waits before it applies a new policy's looser rules. Default: no wait.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delay: Option<Period>,
    /// Their names and public keys, in the same form as those of approvers.
    pub keys: Vec<Approver>,
}

impl Owners {
    pub fn new(threshold: u8, keys: Vec<Approver>) -> Result<Self, Problem> {
        let owners = Self { threshold, delay: None, keys };
        owners.check().map(|()| owners)
    }

    pub fn load(file: &Path) -> Result<Self, ConfigError> {
        let owners: Self = load::yaml(file, &load::bytes(file)?)?;
        owners.check().map_err(|problem| Problem { file: file.to_owned(), ..problem })?;
        Ok(owners)
    }

    /// The pin: the hash that binds a member's key to these owners. The order of the keys does not change it.
    pub fn hash(&self) -> Digest {
        let line = |Approver { name, scheme, public_key }: &Approver| {
            let scheme = match scheme {
                ApproverScheme::Schnorr => "schnorr",
                ApproverScheme::Ed25519 => "ed25519",
            };
            format!("{public_key} {scheme} {name}\n")
        };
        let mut lines: Vec<String> = self.keys.iter().map(line).collect();
        lines.sort();
        let delay = self.delay.map(|delay| format!(" {}", delay.seconds())).unwrap_or_default();
        Digest(tagged_hash(OWNERS_TAG, format!("{}{delay}\n{}", self.threshold, lines.concat()).as_bytes()))
    }

    pub(super) fn check(&self) -> Result<(), Problem> {
        if self.keys.len() > MAX_OWNERS {
            return fail("keys", format!("at most {MAX_OWNERS} owners"));
        }
        if self.threshold == 0 || usize::from(self.threshold) > self.keys.len() {
            return fail(
                "threshold",
                format!("must be from 1 to the number of keys, which is {}", self.keys.len()),
            );
        }
        // A name with a line break could give two lists of owners the same hash.
        let is_name = |name: &str| {
            (1..=MAX_NAME_BYTES).contains(&name.len()) && name.bytes().all(|byte| byte.is_ascii_graphic())
        };
        if let Some(at) = self.keys.iter().position(|owner| !is_name(&owner.name)) {
            let what = format!("must be from 1 to {MAX_NAME_BYTES} visible ASCII characters, without spaces");
            return fail(format!("keys.{at}.name"), what);
        }
        check_keys("keys", &self.keys)
    }
}
