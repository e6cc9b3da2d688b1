//! Names the safety rules, so that the simulator can disable one and show that its checks detect the violation.
//!
//! A signer's [`crate::Coordinator`] is always a `Coordinator<Strict>`, and [`Strict`] returns `true` for every rule.
//! The compiler inlines this constant. So the shipped program has no switch for a rule, and no value in memory, in a
//! file or in a message can turn one off.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// A proposal must pass the anchor rule before it is approved.
    Anchor,
    /// A transaction counts as final only at the depth `final`, and not as soon as the chain accepts it.
    FinalDepth,
    /// A payment counts against the spending limits as soon as this signer approves it.
    Reserve,
    /// A proposal is ruled out also if a final transaction double-spends an input of one of its ancestors.
    Parents,
    /// A signer approves a void only for a reason that it can verify itself.
    VoidReason,
    /// A signer trusts history that its Kaspa node has pruned only if more members report it than may be faulty.
    Statements,
    /// If the quorum exceeds the threshold, a signer signs only once it has the approvals of a full quorum.
    Quorum,
    /// After a start, a signer approves and signs nothing until enough peers for a quorum have sent their hello.
    Greeted,
    /// A signer enters quarantine if its database may have been rolled back.
    Quarantine,
    /// A signer in quarantine approves and signs only sweeps.
    SweepsOnly,
    /// Each sign of lost records, and each start in quarantine, requires a new random *tag* to mark the sweeps.
    FreshTag,
    /// A sweep must bring its inputs a tag that they lack, and that this signer or a quarantined peer needs now.
    SweepTags,
    /// A signer leaves quarantine only when the sweeps are final, and not as soon as the chain accepts them.
    SweepAtFinal,
    /// A signer leaves quarantine only after it has recorded each request that a final transaction paid or voided.
    Tombstones,
    /// A member that approved the move to another group, or saw the chain accept a move, pays nothing more.
    MovedPaysNothing,
    /// A member moves funds only to the successor that its administrator confirmed.
    ConfirmedSuccessor,
    /// A group with a predecessor approves and signs nothing before the predecessor's funds have moved.
    AwaitsPredecessor,
    /// A signer that missed blocks holds all requests until it has their payment history, or else enters quarantine.
    GapDoubted,
    /// A signer that lacks a part of the payment history holds the requests that may have been paid in that part.
    UnknownHeld,
    /// A payment must satisfy the previous policy too, while the timelock of the newest signed policy runs.
    Baseline,
    /// A payment above an amount in the policy's `above` waits for that entry's approvers and waiting time.
    Above,
    /// A member neither approves nor signs a payment that a guardian has vetoed or frozen.
    Stops,
    /// A payment to the reserve must leave the group its `low` balance plus the amounts of all open requests.
    Surplus,
    /// A member does not resend an approval or partial signature for a cancelled payment, or while it is halted.
    Withheld,
    /// Members share their cancels, vetoes and freezes, and after a database loss a member waits to receive them.
    StopsShared,
    /// A veto or freeze stays in force when its guardian is removed or gets a new key.
    GuardianName,
    /// A member that finds an unknown mark of its own on the chain enters quarantine.
    Marks,
    /// Payments that a signer learns from its peers' payment history count against the spending limits.
    HistoryAmounts,
    /// A signer trusts its wall clock only while the clock agrees with the timestamps of new blocks.
    ChainTime,
}

pub trait Rules {
    fn holds(rule: Rule) -> bool;

    /// Whether the simulator itself has signed these bytes with this transport key. If so, it skips the verification,
    /// which would take a third of its time. A real signer verifies every message.
    fn has_made(_transport: &[u8; 32], _signed: &[u8], _signature: &[u8]) -> bool {
        false
    }
}

/// All rules: the only set that a signer can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Strict;

impl Rules for Strict {
    #[inline(always)]
    fn holds(_any: Rule) -> bool {
        true
    }
}
