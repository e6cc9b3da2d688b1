//! The context that every part may read: the group, this member's index, the timeouts and the current time.

use std::marker::PhantomData;

use igra_group::{ConfigDigest, Group, MemberIndex, SOMPI_PER_KAS, Sompi};
use igra_tx::Script;

use crate::{
    rules::{Rule, Rules},
    values::{Millis, Now, Timing, UnixSeconds},
};

// Far more than the fee for one input.
const AMPLE_FEE: Sompi = Sompi(SOMPI_PER_KAS / 10);
// The retry interval stops doubling after this many attempts.
const MAX_DOUBLINGS: u32 = 16;

/// Only `now` and `latest` change, with each input.
pub(crate) struct Setup<R> {
    pub group: Group,
    pub me: MemberIndex,
    pub config: ConfigDigest,
    pub timing: Timing,
    pub now: Now,
    /// The latest time that the wall clock or the chain shows.
    pub latest: UnixSeconds,
    rules: PhantomData<R>,
}

impl<R: Rules> Setup<R> {
    pub(crate) fn new(group: Group, me: MemberIndex, timing: Timing, now: Now) -> Self {
        Self { config: group.config_digest(), group, me, timing, now, latest: now.utc, rules: PhantomData }
    }

    pub(crate) fn members(&self) -> usize {
        self.group.threshold().members().into()
    }

    /// The length of a round: n views, so that each member is the proposer once.
    pub(crate) fn round(&self) -> u64 {
        self.group.threshold().members().into()
    }

    /// The quorum (q): the number of approvals that a proposal needs.
    pub(crate) fn quorum(&self) -> usize {
        self.group.quorum().get().into()
    }

    /// The number of members that may be down: all members (n) minus the quorum.
    pub(crate) fn max_down(&self) -> usize {
        self.group.quorum().tolerates_stopped(self.group.threshold()).into()
    }

    /// The number of dishonest members (f) that the group tolerates.
    pub(crate) fn max_faulty(&self) -> usize {
        self.group.quorum().tolerates_lying(self.group.threshold()).into()
    }

    /// f + 1, the number of members that must agree on a statement before this signer trusts it.
    pub(crate) fn reports_needed(&self) -> usize {
        if R::holds(Rule::Statements) { self.max_faulty() + 1 } else { 1 }
    }

    /// Whether the quorum equals the threshold, so that the approval carries the partial signature.
    pub(crate) fn signs_at_once(&self) -> bool {
        self.group.quorum().get() == self.group.threshold().needed()
    }

    pub(crate) fn final_depth(&self) -> u64 {
        if R::holds(Rule::FinalDepth) { self.group.depths().final_ } else { 0 }
    }

    /// The amount that surely pays a fee and leaves change.
    pub(crate) fn least_with_change(&self) -> Sompi {
        self.group.dust().saturating_add(AMPLE_FEE)
    }

    /// When to submit a transaction again, after so many attempts.
    pub(crate) fn retry_at(&self, attempts: u32) -> Millis {
        let first = self.timing.view_timeout.0.saturating_mul(2);
        let doubled = first.saturating_mul(1 << attempts.min(MAX_DOUBLINGS));
        self.after(Millis(doubled.min(self.timing.view_timeout_cap.0.max(first))))
    }

    pub(crate) fn after(&self, wait: Millis) -> Millis {
        self.now.monotonic.plus(wait)
    }

    /// The address of a script, or the script in hex if there is no address for it.
    pub(crate) fn format_address(&self, script: &Script) -> String {
        script.to_address(self.group.network()).unwrap_or_else(|| hex::encode(&script.bytes))
    }
}
