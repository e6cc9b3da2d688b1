//! The reasons why an input had no effect.

use strum::{IntoStaticStr, VariantNames};

use crate::messages::{MessageKind, OpenError};

/// Why an input had no effect. This is not an error. It is counted, logged at debug level, and forgotten.
#[derive(Clone, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Ignored {
    /// The signed message failed verification.
    Unopened(OpenError),
    /// The body does not have the form of its kind.
    Malformed(MessageKind),
    /// A newer version of this program wrote the body.
    NewerVersion(MessageKind),
    Duplicate,
    /// The sender has restarted since it sent the message.
    OldEpoch,
    /// This signer signed the message itself.
    OwnMessage,
    /// This signer has not verified the request, or not yet.
    UnknownEvent,
    /// This signer does not have the proposal, or not yet.
    UnknownProposal,
    KnownEvent,
    /// A final transaction has paid or voided the request.
    FinalEvent,
    /// The request is closed here, and no member is known to have approved a proposal for it.
    ClosedEvent,
    /// The event key is known with another payload.
    Replayed,
    /// The policy forbids the requested payment.
    Denied,
    /// The sender is not the proposer of the proposal's view.
    NotTheProposer,
    /// The proposal is for a view that is over.
    StaleView,
    /// The proposal is for a later view that too few members report. It is kept until they do.
    EarlyView,
    /// An approval under another configuration digest.
    OtherConfig,
    /// The approval or partial signature does not match its proposal.
    Mismatch,
    BadPartial,
    /// The sender, or the source of the request, has reached a limit.
    TooMany,
    VerifyFailed,
    UnknownMember,
    /// This signer does not wait for the transaction.
    UnknownTransaction,
    /// The signature is not needed, or not any more.
    NothingToSign,
    /// This signer may not approve or sign now, for example because it is halted or in quarantine.
    Stopped,
    /// The evidence does not fit into a message to the other members.
    TooLarge,
    /// There is nothing that this admin command could clear or release.
    NothingToClear,
    /// The administrator did not name the halt's present text.
    OtherHalt,
    /// No sweep tag is needed, so the random bytes are not used.
    NothingToDraw,
    /// This part of the chain is not covered: this member's node did not show it, the imported records do not reach far
    /// enough, or this signer must not report its payment history now.
    NotFollowed,
    /// This signer did not request the page of payment history.
    NotAsked,
    /// This member's node shows all UTXOs that the request's transactions spend, or the node is behind.
    NothingLost,
    /// A UTXO may still reappear, because it has been missing for less than the final depth.
    MissingTooShort,
    /// A transaction may have paid the request during a gap in this member's chain data.
    MaybePaid,
    /// Nothing suggests that the request was paid during a gap in the chain data.
    NotInDoubt,
    /// Ids can be declared unpaid only after a release from quarantine, because the payment history may still arrive.
    AwaitsHistory,
    /// The policy names another successor, or none.
    OtherSuccessor,
    /// The sender has exceeded its rate limit for responses. The next periodic sync repeats the query.
    AskedTooMuch,
    /// This member has a different signed policy, which is not older than the given one.
    OtherPolicy,
    /// The policy does not list this key in an approval tier (for an approval) or as a guardian (for a veto or freeze).
    UnknownPerson,
    /// The policy has lifted this veto or freeze.
    Lifted,
}

impl Ignored {
    /// A label for metrics.
    pub fn as_str(&self) -> &'static str {
        if let Self::Unopened(error) = self { error.as_str() } else { self.into() }
    }
}
