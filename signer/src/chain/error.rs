//! The errors of calls to a Kaspa node.

use std::time::Duration;

use igra_tx::node::{NO_FREE_CONNECTION, Refusal};
use strum::IntoStaticStr;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum NodeError {
    /// The circuit breaker did not let the call through, so nothing was sent.
    #[error("no Kaspa node has responded recently, so calls are paused")]
    #[strum(serialize = "breaker_open")]
    Rejected,
    #[error("could not reach Kaspa node {endpoint}: {text}")]
    Unreachable { endpoint: String, text: String },
    /// The call timed out. The node may still have carried it out.
    #[error("Kaspa node {endpoint} did not respond to {method} within {} ms", limit.as_millis())]
    Silent { endpoint: String, method: &'static str, limit: Duration },
    /// The call returned an error, from the node or from a broken connection.
    #[error("Kaspa node refused {method}: {text}")]
    Refused {
        method: &'static str,
        text: String,
        /// The meaning of that text, as [`Refusal::of_text`] reads it.
        refusal: Refusal,
    },
    /// The response lacks a field that the signer needs.
    #[error("Kaspa node's response to {method} has no {field}")]
    Incomplete { method: &'static str, field: &'static str },
    /// No node is configured, or the node cannot be used, for example on another network. The value says why.
    #[error("Kaspa node is not ready: {0}")]
    NotReady(&'static str),
    /// The date of this member's key is so far ahead that the signer does not read the chain yet.
    #[error(
        "the date of this member's key is in the future, so the signer waits until the chain reaches {until}"
    )]
    KeyFromFuture {
        /// The time of the chain at which reading begins, as text in UTC.
        until: String,
    },
    /// The wallet has more UTXOs than [`super::Node::limit_utxos`] allows.
    #[error(
        "the wallet has more than {most} UTXOs, which do not fit into this signer's memory: raise its memory limit"
    )]
    TooManyUtxos { most: usize },
    /// The node responds, but it receives no new blocks, or it is behind the signer's cursor.
    #[error("Kaspa node {endpoint} {how}")]
    #[strum(serialize = "not_ready")]
    Lagging {
        endpoint: String,
        /// Which of the two problems the node has, and how to fix it.
        how: String,
    },
}

impl NodeError {
    /// The stable name, for programs.
    pub fn code(&self) -> &'static str {
        self.into()
    }

    /// The RPC method that failed, if the error belongs to one.
    pub fn method(&self) -> Option<&'static str> {
        match self {
            Self::Silent { method, .. } | Self::Refused { method, .. } | Self::Incomplete { method, .. } => {
                Some(method)
            }
            Self::Rejected
            | Self::Unreachable { .. }
            | Self::NotReady(_)
            | Self::Lagging { .. }
            | Self::KeyFromFuture { .. }
            | Self::TooManyUtxos { .. } => None,
        }
    }

    /// Whether the same call may go through a little later.
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Rejected
            | Self::Unreachable { .. }
            | Self::Silent { .. }
            | Self::NotReady(_)
            | Self::Lagging { .. }
            | Self::KeyFromFuture { .. } => true,
            Self::Refused { refusal, .. } => {
                matches!(refusal, Refusal::Starting | Refusal::Connection | Refusal::Full)
            }
            Self::Incomplete { .. } | Self::TooManyUtxos { .. } => false,
        }
    }

    pub fn is_node_full(&self) -> bool {
        matches!(self, Self::Unreachable { text, .. } | Self::Refused { text, .. } if text == NO_FREE_CONNECTION)
    }

    /// Whether the node responded, even if the response is unusable.
    pub(crate) fn is_answer(&self) -> bool {
        match self {
            Self::Rejected | Self::Unreachable { .. } | Self::Silent { .. } => false,
            Self::Refused { refusal, .. } => *refusal != Refusal::Connection,
            Self::Incomplete { .. }
            | Self::NotReady(_)
            | Self::Lagging { .. }
            | Self::KeyFromFuture { .. }
            | Self::TooManyUtxos { .. } => true,
        }
    }

    /// Whether the call failed on a script without an address. Any miner can cause that, so it must not stop the group.
    pub(super) fn is_unprintable(&self) -> bool {
        self.refusal() == Some(Refusal::Unprintable)
    }

    pub fn refusal(&self) -> Option<Refusal> {
        if let Self::Refused { refusal, .. } = self { Some(*refusal) } else { None }
    }
}

#[cfg(test)]
mod tests {
    use kaspa_consensus_core::utxo::utxo_inquirer::UtxoInquirerError;
    use kaspa_rpc_core::RpcError;

    use super::*;

    #[test]
    fn the_reasons_for_a_missing_return_address_are_recognised() {
        for (error, refusal) in [
            (UtxoInquirerError::NonStandard, Refusal::Unprintable),
            (UtxoInquirerError::NoTxAtScore, Refusal::Starting),
            (UtxoInquirerError::MissingQueriedTransactions(vec![]), Refusal::Starting),
            (UtxoInquirerError::UnfilledUtxoEntry, Refusal::Other),
        ] {
            assert_eq!(Refusal::of_text(&RpcError::ConsensusError(error.into()).to_string()), refusal);
        }
    }
}
