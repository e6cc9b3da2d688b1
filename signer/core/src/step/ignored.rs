//! The reasons why an input had no effect.

use strum::{IntoStaticStr, VariantNames};

use crate::messages::{MessageKind, OpenError};

/// Why an input had no effect. This is not an error. It is counted, logged at debug level, and forgotten.
#[derive(Clone, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Ignored {
    /// The signed message could not be opened.
    Unopened(OpenError),
    /// The body does not have the form of its kind.
    Malformed(MessageKind),
    /// A newer version of this program wrote the body.
    NewerVersion(MessageKind),
    /// This signer knows it already.
    Duplicate,
    /// The sender has restarted since it sent the message.
    OldEpoch,
    /// This signer signed the message itself.
    OwnMessage,
    /// The event was not proven to this signer, or not yet.
    UnknownEvent,
    /// This signer does not have the proposal, or not yet.
    UnknownProposal,
    /// The event is known already.
    KnownEvent,
    /// The event has ended.
    FinalEvent,
    /// The event is closed here, and no member is known to have approved anything for it.
    ClosedEvent,
    /// The event key is known with another payload.
    Replayed,
    /// The policy forbids what it asks for.
    Denied,
    /// Another member proposes in that view.
    NotTheProposer,
    /// It was proposed in a view that is over.
    StaleView,
    /// The proposal is for a later view that too few members report. It is kept until they do.
    EarlyView,
    /// An approval under another configuration digest.
    OtherConfig,
    /// The approval or partial does not match its proposal.
    Mismatch,
    /// The signatures do not verify.
    BadPartial,
    /// The sender, or the source of the event, has reached a limit.
    TooMany,
    /// The evidence proves nothing.
    VerifyFailed,
    /// The group has no such member.
    UnknownMember,
    /// This signer does not wait for the transaction.
    UnknownTransaction,
    /// The signature is not needed, or not any more.
    NothingToSign,
    /// This signer may not make promises now, for example because it is halted or in quarantine.
    Stopped,
    /// The evidence does not fit into a message to the other members.
    TooLarge,
    /// There is nothing that this order could clear or release.
    NothingToClear,
    /// The administrator did not name the halt's present text.
    OtherHalt,
    /// No tag is needed.
    NothingToDraw,
    /// This part of the chain is not covered: this member's node did not show it, the given records do not reach far
    /// enough, or this signer must not answer for it now.
    NotFollowed,
    /// The history was not asked for.
    NotAsked,
    /// This member's node shows all coins that the event's transactions spend, or it is behind.
    NothingLost,
    /// A coin may still come back, because it has been missing for less than the final depth.
    MissingTooShort,
    /// A transaction may have paid the event while this member's node showed nothing.
    MaybePaid,
    /// Nothing suggests that the event was paid unseen.
    NotInDoubt,
    /// The order counts only after a release, because the history may still come.
    AwaitsHistory,
    /// The policy names another successor, or none.
    OtherSuccessor,
    /// The sender caused too many answers lately. The next regular exchange asks again.
    AskedTooMuch,
    /// This member has another policy of its owners, which is not an earlier one.
    OtherPolicy,
    /// The policy does not let this key say yes, or does not name it as a guardian.
    UnknownPerson,
    /// The policy has lifted this stop.
    Lifted,
}

impl Ignored {
    /// A label for metrics.
    pub fn as_str(&self) -> &'static str {
        if let Self::Unopened(error) = self { error.as_str() } else { self.into() }
    }
}
