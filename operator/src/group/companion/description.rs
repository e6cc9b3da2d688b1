//! The description from which the objects of any companion are built.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
};

use igra_crds::{PodSettings, role::Role};

use crate::group::validate::{Resources, Storage};

/// The key of a companion's Secret with its API token.
pub(crate) const TOKEN_FILE: &str = "api.token";
pub(crate) const S3_CA_FILE: &str = "s3-ca.crt";

/// A checked companion. The builder adds what all companions need to call the local members and to serve metrics.
#[derive(Debug)]
pub(crate) struct Companion {
    pub role: Role,
    pub args: Vec<String>,
    pub variables: BTreeMap<&'static str, Variable>,
    /// The content of its ConfigMap.
    pub files: BTreeMap<&'static str, String>,
    /// The TCP ports to which it may connect on any host.
    pub ports: BTreeSet<u16>,
    pub needs_token: bool,
    /// The Secret with the reserve's refill key.
    pub refill_secret: Option<String>,
    /// The IAM role that it assumes with a token of its ServiceAccount.
    pub role_arn: Option<String>,
    /// `None` if it keeps no state.
    pub storage: Option<Storage>,
    pub resources: Resources,
    /// The group's `spec.pod`.
    pub pod: PodSettings,
    pub suspended: bool,
    /// The flags with which it gets the paths of its files.
    pub file_flags: Vec<(&'static str, File)>,
}

#[derive(Debug)]
pub(crate) enum Variable {
    Text(String),
    /// From the companion's own Secret, under the variable's name.
    Secret {
        optional: bool,
    },
}

#[derive(Debug)]
pub(crate) enum File {
    /// In its ConfigMap.
    Config(&'static str),
    /// On its PVC.
    Data(&'static str),
}

impl Companion {
    /// Passes the flag once for each value. With `=`, a value cannot be read as another flag.
    pub(crate) fn flag(&mut self, name: &str, values: impl IntoIterator<Item = impl Display>) {
        self.args.extend(values.into_iter().map(|value| format!("--{name}={value}")));
    }

    /// Adds a file to the ConfigMap, and passes its path.
    pub(crate) fn file(&mut self, flag: &'static str, name: &'static str, content: String) {
        self.files.insert(name, content);
        self.file_flags.push((flag, File::Config(name)));
    }
}
