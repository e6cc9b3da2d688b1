//! A resource as the caches hold it, and the key by which it is found.

use std::fmt;

use igra_crds::{GroupPolicy, PaymentRequest, SignerGroup};
use kube::{Resource, ResourceExt, core::DeserializeGuard};

/// A SignerGroup in the cluster. This version of the operator may be unable to read it.
pub(crate) type FoundGroup = DeserializeGuard<SignerGroup>;

/// A GroupPolicy in the cluster. This version of the operator may be unable to read it.
pub(crate) type FoundPolicy = DeserializeGuard<GroupPolicy>;

/// The same for a PaymentRequest.
pub(crate) type FoundPayment = DeserializeGuard<PaymentRequest>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Key {
    pub namespace: String,
    pub name: String,
}

impl Key {
    pub(crate) fn new(namespace: &str, name: &str) -> Self {
        Self { namespace: namespace.to_owned(), name: name.to_owned() }
    }

    pub(crate) fn of(object: &impl Resource) -> Self {
        Self { namespace: object.namespace().unwrap_or_default(), name: object.name_any() }
    }

    pub(crate) fn sibling(&self, name: &str) -> Self {
        Self::new(&self.namespace, name)
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.namespace, self.name)
    }
}
