//! The errors of the operator. Each class of errors has its own waiting times before the next try.

use std::time::Duration;

use strum::{IntoStaticStr, VariantArray};

use crate::group::build::kind::Kind;

/// Why the operator could not read or write an object in the cluster.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The API server refused a request, or the request failed on its way.
    #[error("{what}: {}", answer(source))]
    Request {
        /// What failed, for example `could not apply Service treasury-api`.
        what: String,
        /// The answer of the API server, or the error of the client.
        source: Box<kube::Error>,
    },
    /// The API server did not answer within [`Error::REQUEST_TIMEOUT`]. The request may still have taken effect.
    #[error("{what}: the API server did not respond within {} s", Error::REQUEST_TIMEOUT.as_secs())]
    Timeout {
        /// What failed, for example `could not apply Service treasury-api`.
        what: String,
    },
    /// An object with a name that the group needs belongs to somebody else, so the operator leaves it alone.
    #[error("{} {name} already exists and does not belong to this group", kind.as_str())]
    ForeignOwner {
        /// The kind of the object that is in the way.
        kind: Kind,
        /// Its name in the group's namespace.
        name: String,
    },
}

/// The kind of an error, which decides how long the operator waits before it tries again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Class {
    /// Somebody else wrote at the same time.
    Conflict,
    /// The API server, or the connection to it, has a problem.
    Transient,
    Forbidden,
    /// A quota is used up.
    Quota,
    Invalid,
    /// An object with the name that we need belongs to somebody else.
    Foreign,
}

impl Error {
    /// A request that takes longer counts as failed.
    pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

    /// The class that decides when to try again. An answer that fits no other class is [`Class::Transient`].
    pub fn class(&self) -> Class {
        match self {
            Self::Timeout { .. } => Class::Transient,
            Self::ForeignOwner { .. } => Class::Foreign,
            Self::Request { source, .. } => match source.as_ref() {
                kube::Error::Api(status) if status.is_conflict() => Class::Conflict,
                kube::Error::Api(status) if status.message.contains("exceeded quota") => Class::Quota,
                kube::Error::Api(status) if status.is_forbidden() => Class::Forbidden,
                kube::Error::Api(status) if status.is_invalid() || status.code == 400 => Class::Invalid,
                // Any other answer, or a missing one, may be different at the next try.
                _ => Class::Transient,
            },
        }
    }
}

impl Class {
    /// Every class, in the order of declaration.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The name in logs and metric labels, for example `transient`.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// How long to wait after this many failures in a row. The wait doubles each time, up to the longest one.
    pub fn wait(self, failures: u32) -> Duration {
        let (first, longest) = match self {
            Self::Conflict => (1, 30),
            Self::Transient => (2, 120),
            Self::Forbidden => (30, 600),
            Self::Quota => (30, 300),
            Self::Invalid => (60, 900),
            Self::Foreign => (30, 300),
        };
        let doubled = 1u64.checked_shl(failures.saturating_sub(1)).unwrap_or(u64::MAX).saturating_mul(first);
        Duration::from_secs(doubled.min(longest))
    }
}

/// The API server's message, without kube's debug output around it.
fn answer(error: &kube::Error) -> String {
    match error {
        kube::Error::Api(status) => status.message.clone(),
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_grow_and_stop_growing() {
        for class in Class::ALL {
            let waits: Vec<Duration> = (1..80).map(|failures| class.wait(failures)).collect();
            assert!(waits.is_sorted());
            assert_eq!(waits[70], waits[78], "{class:?}");
        }
        assert_eq!(Class::Conflict.wait(1), Duration::from_secs(1));
    }
}
