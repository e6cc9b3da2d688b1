//! Collects the reasons against a resource, each with the field that it is about.

use igra_group::TransportId;

use crate::Reason;

/// One thing that is wrong with a group, and the field where it is.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{field}: {what}")]
pub struct Problem {
    /// The path from the resource's root, for example `spec.members[1].publicKey`. A field of the GroupPolicy begins
    /// with `policy.spec`.
    pub field: String,
    pub what: String,
    /// The reason that a condition gets if this is the first problem.
    pub reason: Reason,
}

/// Collects all problems, so that a user sees them together.
#[derive(Default)]
pub struct Problems(pub Vec<Problem>);

impl Problems {
    pub fn spec(&mut self, field: impl Into<String>, what: impl Into<String>) {
        let problem = Problem { field: field.into(), what: what.into(), reason: Reason::InvalidSpec };
        // Each member without settings of its own looks at those of the group.
        if !self.0.contains(&problem) {
            self.0.push(problem);
        }
    }

    pub fn policy(&mut self, field: impl Into<String>, what: impl Into<String>) {
        self.push(Reason::InvalidPolicy, field, what);
    }

    /// Adds a problem with any reason.
    pub fn push(&mut self, reason: Reason, field: impl Into<String>, what: impl Into<String>) {
        self.0.push(Problem { field: field.into(), what: what.into(), reason });
    }
}

/// Reads a transport id, which the resource has in lower case.
pub fn transport_id(text: &str) -> Option<TransportId> {
    let lower = !text.bytes().any(|b| b.is_ascii_uppercase());
    text.parse().ok().filter(|_| lower)
}
