//! Leaves out rules on purpose, to show that the simulator notices. No released program can do this: the type of a
//! coordinator says which rules hold, and the type that leaves one out exists only here.

use std::cell::Cell;

use igra_core::rules::{Rule, Rules};

use crate::{
    scenario::Scenario,
    signatures,
    world::{self, Order, Report},
};

/// The rule that is left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum OmittedRule {
    None,
    /// Messages are sent before their records are written.
    SendBeforeWrite,
    /// The anchor rule is not checked.
    AnchorOff,
    /// A transaction counts as final once it is accepted.
    AcceptedIsFinal,
    /// A certificate has one approval too few.
    QuorumShort,
    /// Approved payments do not count in volumes.
    ReserveOff,
    /// The parents of a proposal do not count in the question whether it is dead.
    ParentsOff,
    /// Anything may be voided.
    VoidReasonOff,
    /// One member alone is believed about what this signer's node does not show.
    StatementsOff,
    /// Promises are made before anybody said hello.
    GreetedOff,
    /// A store that went back in time is used as if nothing had happened.
    QuarantineOff,
    /// A signer in quarantine promises anything.
    SweepsOnlyOff,
    /// A second loss is swept under the tag of the first.
    FreshTagOff,
    /// A sweep may move any coin.
    SweepTagsOff,
    /// Quarantine ends by accepted transactions, and not only by final ones.
    SweepAtFinalOff,
    /// Quarantine ends without tombstones for the events that ended in the chain.
    TombstonesOff,
    /// A group that moves to another one goes on paying.
    MovedPays,
    /// A policy alone decides where the group's coins go.
    AnySuccessor,
    /// A successor group pays at once.
    AwaitsPredecessorOff,
    /// A gap that no member can fill neither holds events nor causes a quarantine.
    GapDoubtedOff,
    /// A signer that was released without its history pays every request.
    UnknownHeldOff,
    /// The newest policy of the owners counts at once.
    BaselineOff,
    /// A large payment waits for nobody and nothing.
    AboveOff,
    /// A guardian's stop holds nothing.
    StopsOff,
    /// A payment to the reserve may take any funds.
    SurplusOff,
    /// A member sends its earlier signatures after a cancel or a halt.
    WithheldOff,
    /// Members keep their cancels to themselves.
    StopsSharedOff,
    /// A guardian's stops end with a new key, or with the guardian's removal.
    GuardianNameOff,
    /// A member ignores the marks on the chain.
    MarksOff,
    /// The payments that peers report from a gap count against no limit.
    HistoryAmountsOff,
    /// The wall clock is never compared with the chain.
    ChainTimeOff,
}

impl OmittedRule {
    fn rule(self) -> Option<Rule> {
        match self {
            OmittedRule::None | OmittedRule::SendBeforeWrite => None,
            OmittedRule::AnchorOff => Some(Rule::Anchor),
            OmittedRule::AcceptedIsFinal => Some(Rule::FinalDepth),
            OmittedRule::QuorumShort => Some(Rule::Quorum),
            OmittedRule::ReserveOff => Some(Rule::Reserve),
            OmittedRule::ParentsOff => Some(Rule::Parents),
            OmittedRule::VoidReasonOff => Some(Rule::VoidReason),
            OmittedRule::StatementsOff => Some(Rule::Statements),
            OmittedRule::GreetedOff => Some(Rule::Greeted),
            OmittedRule::QuarantineOff => Some(Rule::Quarantine),
            OmittedRule::SweepsOnlyOff => Some(Rule::SweepsOnly),
            OmittedRule::FreshTagOff => Some(Rule::FreshTag),
            OmittedRule::SweepTagsOff => Some(Rule::SweepTags),
            OmittedRule::SweepAtFinalOff => Some(Rule::SweepAtFinal),
            OmittedRule::TombstonesOff => Some(Rule::Tombstones),
            OmittedRule::MovedPays => Some(Rule::MovedPaysNothing),
            OmittedRule::AnySuccessor => Some(Rule::ConfirmedSuccessor),
            OmittedRule::AwaitsPredecessorOff => Some(Rule::AwaitsPredecessor),
            OmittedRule::GapDoubtedOff => Some(Rule::GapDoubted),
            OmittedRule::UnknownHeldOff => Some(Rule::UnknownHeld),
            OmittedRule::BaselineOff => Some(Rule::Baseline),
            OmittedRule::AboveOff => Some(Rule::Above),
            OmittedRule::StopsOff => Some(Rule::Stops),
            OmittedRule::SurplusOff => Some(Rule::Surplus),
            OmittedRule::WithheldOff => Some(Rule::Withheld),
            OmittedRule::StopsSharedOff => Some(Rule::StopsShared),
            OmittedRule::GuardianNameOff => Some(Rule::GuardianName),
            OmittedRule::MarksOff => Some(Rule::Marks),
            OmittedRule::HistoryAmountsOff => Some(Rule::HistoryAmounts),
            OmittedRule::ChainTimeOff => Some(Rule::ChainTime),
        }
    }
}

/// Runs one seed, with all rules or without one.
pub fn run(seed: u64, omitted_rule: OmittedRule, trace: bool) -> Report {
    run_in(seed, None, omitted_rule, trace)
}

/// Like [`run`], but in another scenario than the seed's own.
pub fn run_in(seed: u64, scenario: Option<Scenario>, omitted_rule: OmittedRule, trace: bool) -> Report {
    let order = match omitted_rule {
        OmittedRule::SendBeforeWrite => Order::EffectsFirst,
        _other => Order::WritesFirst,
    };
    BROKEN.set(omitted_rule.rule());
    signatures::forget();
    world::run::<Simulated>(seed, scenario, order, trace)
}

thread_local! {
    // A run stays on one thread, and tests that run at the same time have different threads.
    static BROKEN: Cell<Option<Rule>> = const { Cell::new(None) };
}

/// All rules, except one that this thread's run may leave out. One type serves for all runs, because the whole core and
/// simulator are compiled again for each type.
struct Simulated;

impl Rules for Simulated {
    fn holds(rule: Rule) -> bool {
        BROKEN.get() != Some(rule)
    }

    fn has_made(transport: &[u8; 32], signed: &[u8], signature: &[u8]) -> bool {
        signatures::contains(transport, signed, signature)
    }
}
