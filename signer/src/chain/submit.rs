//! Submits signed transactions to a Kaspa node.

use std::time::Duration;

use igra_core::SubmitOutcome;
use igra_tx::{SignedTransaction, TransactionId, kaspa};
use kaspa_consensus_core::tx::Transaction;
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{RpcTransaction, api::rpc::RpcApi};

use super::{Node, NodeError, Refusal, purpose::Purpose, rpc::NodeConnection};

const LIMIT: Duration = Duration::from_secs(5);

#[derive(Clone, Debug)]
pub enum Submission {
    /// A transaction of the group. With `replaces`, it is a fee bump (RBF) of a transaction that spends the same UTXO.
    Signed {
        /// The transaction with the signatures of all its inputs.
        transaction: SignedTransaction,
        /// Whether the node is first asked to replace by fee. If it has nothing to replace, a plain submit follows.
        replaces: bool,
    },
    /// A transaction that was accepted before, as [`kaspa::encode`] wrote it.
    Body {
        /// The id that the body must have. If it has another one, nothing is sent.
        transaction: TransactionId,
        /// The encoded transaction, with its signatures.
        body: Vec<u8>,
    },
}

/// Submits transactions; clones share connections.
#[derive(Clone)]
pub struct Submitter {
    node: Node,
}

impl Submission {
    pub fn id(&self) -> TransactionId {
        match self {
            Self::Signed { transaction, .. } => transaction.id(),
            Self::Body { transaction, .. } => *transaction,
        }
    }

    /// The transaction in the node's form. None if the body cannot be read, or belongs to another transaction.
    fn transaction(&self) -> Option<Transaction> {
        match self {
            Self::Signed { transaction, .. } => Some(transaction.to_kaspa()),
            Self::Body { transaction, body } => {
                kaspa::decode(body).filter(|body| kaspa::transaction_id(body) == *transaction)
            }
        }
    }

    fn replaces(&self) -> bool {
        matches!(self, Self::Signed { replaces: true, .. })
    }
}

impl Submitter {
    pub(super) fn new(node: Node) -> Self {
        Self { node }
    }

    /// Submits the transaction to the first node that can be reached. The same bytes have the same id, so doing it
    /// again does no harm. Whatever the response, only the chain proves acceptance.
    pub async fn submit(&self, submission: &Submission) -> SubmitOutcome {
        let Some(transaction) = submission.transaction() else {
            return SubmitOutcome::Refused(
                "the stored transaction body does not match the transaction".to_owned(),
            );
        };
        let body = RpcTransaction::from(&transaction);
        let mut outcome = SubmitOutcome::Unavailable(NodeError::Rejected.to_string());
        for connection in self.node.connections(Purpose::Submissions) {
            // Fixed timeouts: a submission takes effect even without a response, and other submissions wait behind it.
            match submit_or_replace(&connection.with_fixed_limits(), &body, submission.replaces()).await {
                Ok(()) => return SubmitOutcome::InMempool,
                Err(error) => outcome = outcome_of(&error),
            }
            if !matches!(outcome, SubmitOutcome::Unavailable(_)) {
                break;
            }
        }
        outcome
    }
}

/// A node accepts a fee bump (RBF) only if exactly one transaction in its mempool spends one of the same UTXOs, at a
/// lower fee rate. If there is none, the transaction is submitted normally.
async fn submit_or_replace(
    connection: &NodeConnection,
    body: &RpcTransaction,
    replaces: bool,
) -> Result<(), NodeError> {
    if replaces {
        let transaction = body.clone();
        let call =
            |client: GrpcClient| async move { client.submit_transaction_replacement(transaction).await };
        match connection.call("submit_transaction_replacement", LIMIT, call).await {
            Err(error) if error.refusal() == Some(Refusal::NothingToReplace) => {}
            other => return other.map(|_| ()),
        }
    }
    let transaction = body.clone();
    let call = |client: GrpcClient| async move { client.submit_transaction(transaction, false).await };
    connection.call("submit_transaction", LIMIT, call).await.map(|_| ())
}

fn outcome_of(error: &NodeError) -> SubmitOutcome {
    let text = error.to_string();
    let Some(refusal) = error.refusal() else {
        return SubmitOutcome::Unavailable(text);
    };
    match refusal {
        Refusal::InMempool => SubmitOutcome::InMempool,
        Refusal::AlreadyAccepted => SubmitOutcome::Known,
        Refusal::MempoolConflict => SubmitOutcome::Conflict(text),
        Refusal::Orphan => SubmitOutcome::Orphan(text),
        Refusal::Full | Refusal::Starting | Refusal::Connection => SubmitOutcome::Unavailable(text),
        Refusal::UnknownBlock | Refusal::Unprintable | Refusal::NothingToReplace | Refusal::Other => {
            SubmitOutcome::Refused(text)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_double_spend_in_the_mempool_is_a_conflict_and_a_copy_of_itself_is_not() {
        let refused = |text: &str| NodeError::Refused {
            method: "submit_transaction",
            text: text.to_owned(),
            refusal: Refusal::of_text(text),
        };

        assert!(matches!(
            outcome_of(&refused("output (a, 0) already spent by transaction b in the mempool")),
            SubmitOutcome::Conflict(_)
        ));
        assert_eq!(outcome_of(&refused("transaction a is already in the mempool")), SubmitOutcome::InMempool);
    }

    #[test]
    fn a_node_that_is_down_has_not_refused() {
        assert!(matches!(outcome_of(&NodeError::Rejected), SubmitOutcome::Unavailable(_)));
    }
}
