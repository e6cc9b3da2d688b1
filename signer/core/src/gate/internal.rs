//! Checks the proposals that name no request: sweeps, marks, consolidations and migrations.

use crate::{
    facts::{Facts, recovery::sweep_rule::may_sweep},
    parts::{
        marks::{are_marks, is_mark},
        signing_records::ApprovedFee,
    },
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    /// A consolidation is allowed if there are many UTXOs, fees are low, and no payment waits.
    pub(crate) fn may_consolidate(&self) -> Result<(), Refusal> {
        let refused = |detail: &str| Err(Refusal::new(RefusalCode::Policy, detail));
        let Some(rules) = &self.policy.rules.internal.consolidate else {
            return refused("consolidate");
        };
        let enough = usize::try_from(rules.coins).unwrap_or(usize::MAX);
        if self.chain.view.spendable(&self.setup.group).take(enough).count() < enough {
            return refused("consolidate.coins");
        }
        if self.chain.view.fee_rate.get() > rules.max_sompi_per_gram {
            return refused("consolidate.max_sompi_per_gram");
        }
        let allowed = |event: &EventKey| self.verdict_on(event) == Some(crate::Verdict::Allow);
        match self.events.waiting.iter().any(allowed) {
            true => refused("consolidate.idle"),
            false => Ok(()),
        }
    }

    /// Checks that this proposal's fee and the internal fees approved within the window stay within `internalFees`. A
    /// proposal that shares an input with this one does not count, because the chain accepts only one of the two. Marks
    /// are counted apart from the others, so that neither can use up what the other needs.
    pub(crate) fn check_internal_fee(&self, proposal: &Proposal) -> Result<(), Refusal> {
        self.policies().try_for_each(|policy| self.check_fee_under(&policy.internal.fees, proposal))
    }

    fn check_fee_under(&self, rules: &FeeWindow, proposal: &Proposal) -> Result<(), Refusal> {
        let fee = self.capped_fee(proposal);
        if fee == Sompi::ZERO {
            return Ok(());
        }
        // A fee dated in the future still counts, in case the clock was set back.
        let recent =
            |cost: &&ApprovedFee| cost.approved.0.saturating_add(rules.seconds) > self.setup.now.utc.0;
        let rivals = |cost: &&ApprovedFee| {
            let body = self.tracked(&cost.proposal).and_then(|tracked| tracked.body());
            body.is_some_and(|body| body.shares_input_with(proposal))
        };
        let for_mark = is_mark(proposal);
        let alike = self.signing_records.fees.iter().filter(|cost| cost.is_mark == for_mark);
        let beside = alike.filter(recent).filter(|cost| !rivals(cost));
        let all = beside.map(|cost| cost.fee).fold(fee, Sompi::saturating_add);
        if all > rules.max {
            return Err(Refusal::new(RefusalCode::Held, "internal.fees"));
        }
        Ok(())
    }

    /// The fee that counts against `internalFees`. Migrations and first sweeps do not count: each UTXO needs only one
    /// of each, and a group with many UTXOs must not wait for weeks. Later sweeps count, because a member could request
    /// them again and again with new tags.
    pub(crate) fn capped_fee(&self, proposal: &Proposal) -> Sompi {
        let is_swept = |coin: &Coin| {
            let maker = self.accepted(&coin.outpoint.transaction);
            maker.is_some_and(|maker| {
                maker
                    .link
                    .as_ref()
                    .is_some_and(|link| link.kind == ProposalKind::Sweep && !are_marks(&link.tags))
            })
        };
        let counts = match proposal.kind {
            ProposalKind::Consolidate => true,
            ProposalKind::Sweep => is_mark(proposal) || proposal.inputs.iter().any(is_swept),
            ProposalKind::Migrate | ProposalKind::Pay | ProposalKind::Void => false,
        };
        proposal.fee().filter(|_| counts).unwrap_or(Sompi::ZERO)
    }

    /// Checks that a member still waits for one of the mark's tags. A second input may pay the fee for a small one.
    pub(crate) fn check_mark(&self, proposal: &Proposal) -> Result<(), Refusal> {
        if proposal.inputs.len() > 2 || proposal.tags().is_disjoint(&self.wanted_marks()) {
            return Err(Refusal::new(RefusalCode::Tags, "no member waits for this mark"));
        }
        Ok(())
    }

    /// Checks that each input, with at most one exception, lacks a tag that the sweep carries and that this signer
    /// sweeps for. Other tags in the sweep do no harm. So no member can make the group sweep forever.
    pub(crate) fn check_sweep(&self, proposal: &Proposal) -> Result<(), Refusal> {
        let tags: BTreeSet<Tag> =
            proposal.tags().intersection(&self.readiness.served_tags()).copied().collect();
        let moves = self.moves(&tags, |_| true);
        if R::holds(Rule::SweepTags) && !may_sweep(&proposal.outpoints(), &tags, &moves) {
            return Err(Refusal::new(
                RefusalCode::Tags,
                "too many of the sweep's UTXOs already carry its tags",
            ));
        }
        Ok(())
    }
}
