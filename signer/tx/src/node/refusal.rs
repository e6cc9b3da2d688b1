//! Interprets the errors of a Kaspa node, which gives its reasons only as text.

/// The advice for a node that accepts no more clients.
pub const NO_FREE_CONNECTION: &str =
    "it has no free connection: raise its --rpcmaxclients, or use another Kaspa node";

/// The kind of an error from a Kaspa node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The node does not know the requested block, or has pruned it.
    UnknownBlock,
    /// The node cannot show a script in the form that the call asks for.
    Unprintable,
    /// The node is still building its view of the chain, or has just had a reorganisation.
    Starting,
    /// The mempool has this transaction already.
    InMempool,
    /// The node reports the transaction as accepted. That comes from a cache, and does not prove that the chain has it.
    AlreadyAccepted,
    /// Another transaction in the mempool spends one of the inputs.
    MempoolConflict,
    /// One of the inputs is unknown to the node, or spent.
    Orphan,
    /// No transaction in the mempool conflicts with this replacement (RBF).
    NothingToReplace,
    Full,
    /// The connection broke.
    Connection,
    /// [`Refusal::of_text`] does not recognise the error's text.
    Other,
}

impl Refusal {
    /// Interprets the text of a node or of its client (kaspa 2.1).
    pub fn of_text(text: &str) -> Self {
        const WORDS: [(&str, Refusal); 26] = [
            ("cannot find header", Refusal::UnknownBlock),
            ("cannot find full block", Refusal::UnknownBlock),
            ("does not have retention root on its chain", Refusal::UnknownBlock),
            ("some data is missing for block", Refusal::UnknownBlock),
            ("The address is invalid", Refusal::Unprintable),
            ("Transaction was found but not standard", Refusal::Unprintable),
            // A reorganisation has removed the accepting block.
            ("not found at given accepting daa score", Refusal::Starting),
            ("Did not find queried transactions", Refusal::Starting),
            ("transitional ibd state", Refusal::Starting),
            ("is already in the mempool", Refusal::InMempool),
            ("was already accepted by the consensus", Refusal::AlreadyAccepted),
            ("already spent by transaction", Refusal::MempoolConflict),
            ("is not greater than the fee rate of the replaced transaction", Refusal::MempoolConflict),
            ("replace by fee found more than one", Refusal::MempoolConflict),
            ("replace by fee found no double spending", Refusal::NothingToReplace),
            ("is an orphan where orphan is disallowed", Refusal::Orphan),
            ("lacking a matching UTXO entry", Refusal::Orphan),
            ("impossible to have a matching UTXO entry", Refusal::Orphan),
            ("mempool because it's full", Refusal::Full),
            ("Not connected to server", Refusal::Connection),
            ("RPC request timeout", Refusal::Connection),
            ("RPC: channel", Refusal::Connection),
            ("GRPC client error", Refusal::Connection),
            ("Endpoint connection error", Refusal::Connection),
            ("Notify error", Refusal::Connection),
            ("GRPC stream was closed", Refusal::Connection),
        ];
        WORDS.iter().find(|(words, _)| text.contains(words)).map_or(Self::Other, |(_, refusal)| *refusal)
    }
}

/// The text of an error. If the node accepts no more clients, the text says how to fix that.
pub fn with_advice(text: String) -> String {
    match text.contains("has reached full capacity") {
        true => NO_FREE_CONNECTION.to_owned(),
        false => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_texts_of_a_node_are_recognised() {
        for (text, refusal) in [
            ("Rejected transaction 00: transaction 00 is already in the mempool", Refusal::InMempool),
            (
                "Rejected transaction 00: transaction 00 was already accepted by the consensus",
                Refusal::AlreadyAccepted,
            ),
            ("output (00, 1) already spent by transaction 11 in the mempool", Refusal::MempoolConflict),
            ("transaction 00 is an orphan where orphan is disallowed", Refusal::Orphan),
            ("cannot find header 00", Refusal::UnknownBlock),
            ("Not connected to server", Refusal::Connection),
            ("transaction 00 is not standard: too little fee", Refusal::Other),
        ] {
            assert_eq!(Refusal::of_text(text), refusal, "{text}");
        }
    }
}
