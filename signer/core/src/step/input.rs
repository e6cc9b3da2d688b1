//! Defines the inputs of the core, which the signer process (the *edge*) passes to it one at a time.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;
use igra_tx::{EventKey, Partial, ProposalId, Script, TransactionId};

use crate::values::{
    ChainUpdate, ClosedEvent, Evidence, EvidenceFault, Policy, SourceName, SubmitOutcome, VerifiedEvent,
    WalletUpdate,
};

/// Indications that a database may have lost signing records. The signer detects them before it opens the database.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoreWarnings {
    /// The database is a checkpoint that was created as a backup.
    pub backup: bool,
    /// The data volume is not the one on which the database was created.
    pub other_volume: bool,
}

/// One input to the coordinator: a request, a message, a node's report, an effect's result or an admin command.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum Input {
    /// A source's verifier accepted a payment request that a client sent to this signer's API.
    Event(VerifiedEvent),
    /// The result of [`crate::Effect::Verify`].
    Verified {
        from: MemberIndex,
        /// The request that the evidence proves.
        event: VerifiedEvent,
    },
    /// The result of [`crate::Effect::Verify`] if the evidence failed verification.
    VerifyFailed {
        from: MemberIndex,
        evidence: Evidence,
        /// The error code that the API would return for this evidence.
        code: String,
        /// Whether another policy could accept the evidence.
        fault: EvidenceFault,
    },
    /// Signed bytes from gossip or from a stream.
    Received(Vec<u8>),
    /// A stream to this member is open.
    PeerUp(MemberIndex),
    /// The stream to this member is closed.
    PeerDown(MemberIndex),
    /// The result of [`crate::Effect::Sign`].
    Signed(Partial),
    /// The result of [`crate::Effect::Sign`] if the key could not sign.
    SignFailed {
        proposal: ProposalId,
        /// The error, for people.
        reason: String,
    },
    /// This member's Kaspa node reports new chain blocks, or a reorganisation.
    Chain(ChainUpdate),
    /// This member's Kaspa node reports the group's UTXOs.
    Wallet(WalletUpdate),
    /// This member's Kaspa node does not respond. Nothing is approved until it does.
    NodeDown,
    /// The result of [`crate::Effect::Submit`].
    Submitted { transaction: TransactionId, outcome: SubmitOutcome },
    /// The policy has changed. Earlier approvals stay binding.
    Policy(Policy),
    /// An administrator cancels a request, so that it is never paid.
    Cancel {
        /// A request that this signer knows.
        event: EventKey,
        /// The name of the administrator, for the records.
        by: String,
    },
    /// The result of [`crate::Effect::Draw`]: unpredictable bytes.
    Drawn([u8; 32]),
    /// An administrator clears the halt, so that this signer resumes.
    ClearHalt {
        /// The administrator's reason, which is never deleted.
        reason: String,
        /// The halt's text as the administrator read it. If the text has changed since, the halt stays.
        read: Option<String>,
    },
    /// An administrator ends the quarantine, and vouches that this signer's records are complete.
    ReleaseQuarantine {
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator declares the predecessor's imported payment history complete up to a DAA score.
    PredecessorKnown {
        through: u64,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator declares this group's imported payment history complete up to a DAA score.
    HistoryKnown {
        through: u64,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// The time of [`crate::Coordinator::next_deadline`] has come.
    Tick,
    /// An administrator vouches that the predecessor pays nothing more, and that its payments are known.
    ReleasePredecessor {
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator confirms that the group's funds move to this address.
    ConfirmSuccessor {
        /// The script of that address. It must be the one that the policy names.
        successor: Script,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator declares UTXOs lost that the request's transactions spend and this member's node does not show.
    CoinsLost {
        /// The request that could not be paid otherwise.
        event: EventKey,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator halts this signer: it signs no payment until [`Input::ClearHalt`].
    Halt {
        /// The administrator's reason, for whoever clears the halt.
        reason: String,
    },
    /// Sends this member's health to its peers. The caller chooses the interval, because only status displays use the
    /// report. [`Coordinator::has_health_news`](crate::Coordinator::has_health_news) says when it is urgent.
    TellHealth,
    /// Imports the closed and cancelled requests that another signer recorded.
    ClosedElsewhere {
        /// One page of the requests.
        closed: Vec<ClosedEvent>,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator declares that a request was paid during a gap in this member's chain data.
    EventPaid {
        /// A request that may have been paid during a gap, or whose outcome is disputed.
        event: EventKey,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// The same as [`Input::Cancel`], but also for a request that has not arrived yet.
    Forbid {
        /// Any event key.
        event: EventKey,
        /// The administrator's name and reason.
        by: String,
    },
    /// An administrator declares that the group did not pay these ids in the payment history that this signer lacks.
    Unpaid {
        /// The source of the ids. None means every source.
        source: Option<SourceName>,
        /// Ids of requests, or event keys. An id that ends with `*` matches all ids with that prefix.
        ids: Vec<String>,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// Whether the disk is so full that the API rejects new requests. The core only reports this, also to its peers.
    DiskNearlyFull(bool),
    /// An administrator imports the names of the sources from a payment history.
    SourceNames(Vec<SourceName>),
    /// A policy whose signatures the caller has verified. From then on this signer ignores [`Input::Policy`].
    SignedPolicy {
        signature: crate::values::PolicySignature,
        /// The text with the signatures. [`Records::signed_policy`](crate::Records::signed_policy) returns it.
        file: String,
        /// A constant that only this member can compute. It is stored with a confirmation, so that none can be forged.
        stamp: igra_group::Digest,
        /// This member's signature of [`endorsed`](crate::PolicySignature::endorsed). Peers get it only once the policy
        /// is confirmed here, and its timelock has ended.
        endorsement: igra_tx::Signature,
        /// The timelock: how long a policy of these owners must be the newest before it replaces the previous policy.
        delay: Option<igra_group::Period>,
        /// The policy's rules. None if the caller cannot parse them: this signer then approves and signs nothing.
        rules: Option<Policy>,
    },
    /// An administrator confirms that the owners have signed no later policy than this one.
    ConfirmPolicy {
        /// The hash of the policy's text.
        hash: igra_group::Digest,
        /// Whether to end the policy's timelock at once.
        ends_delay: bool,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// Replaces [`Input::Event`] or [`Input::Verified`] if the previous policy's verifier derives the same request. It
    /// is needed while [`Coordinator::needs_baseline_proof`](crate::Coordinator::needs_baseline_proof) is true.
    ProvenByBoth {
        /// The member that sent the evidence. None if a client did.
        from: Option<MemberIndex>,
        /// The request that the evidence proves.
        event: VerifiedEvent,
    },
    /// A client submits an approver's approval, or a guardian's veto or freeze. The core verifies its signature.
    Ruling(crate::values::Ruling),
    /// An imported payment history shows that this group has moved to a successor, so this signer stops paying.
    Moved,
    /// Imports the paid and voided requests of the group's predecessor, or of this group, from a member's history.
    PastEvents {
        /// One page of the requests.
        events: Vec<super::PastEvent>,
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// Whether memory is short. This signer then consolidates only if a payment needs it, and slows sweeps and moves
    /// down.
    MemoryShort(bool),
    /// An administrator confirms that a quarantined database has every binding cancel, veto, freeze and timelock.
    ConfirmRecords {
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// An administrator restores the previous policy, so that the timelock of the newest policy begins again. The
    /// caller has verified the owners' signatures.
    PreviousPolicy {
        /// The hash of the newest policy.
        newest: igra_group::Digest,
        /// The owners, and the earlier text that they signed.
        signature: crate::values::PolicySignature,
        /// That text with the signatures.
        file: String,
        /// The rules of the earlier policy.
        rules: Policy,
    },
    /// The time of the newest block, from a synced Kaspa node.
    BlockTime {
        made: crate::values::UnixSeconds,
        /// A wall clock that is further from the time of the chain counts as wrong, and is not used.
        tolerance_seconds: u64,
    },
    /// An administrator vouches that a veto or freeze from a backup was signed with a guardian's former key.
    SavedStop {
        ruling: crate::values::Ruling,
        /// The guardian's name.
        by: String,
    },
    /// An administrator declares that a copy of a database replaces its original, which will never run again.
    Rejoin {
        /// The administrator's reason, which is never deleted.
        reason: String,
    },
    /// The secret with which this member authenticates its marks on the chain. It comes before the first block.
    MarkKey(igra_group::Digest),
}
