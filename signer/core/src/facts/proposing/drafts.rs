//! Drafts transactions from the UTXOs that this member's Kaspa node reports.

use igra_tx::{Draft, FeeRate, fee_rate, raise_fee};

use crate::{facts::Facts, prelude::*};

impl<R: Rules> Facts<'_, R> {
    /// A new payment of these requests that shares an input with each proposal in `must_share`.
    pub(crate) fn draft_payments(
        &self,
        events: &[EventKey],
        avoid: &BTreeSet<Outpoint>,
        must_share: &[&Proposal],
    ) -> Result<Proposal, DraftError> {
        let payments = self.events.payments(events);
        let purpose = match self.exit_form_of_all(events).map(|form| form.lane) {
            None => Purpose::Pay(&payments),
            Some(lane) => Purpose::Exit(lane, &payments),
        };
        self.draft(purpose, avoid, must_share)
    }

    /// A void with a higher fee rate than the request's signed transactions, so that it replaces them in the mempool.
    pub(crate) fn draft_void(
        &self,
        event: &EventKey,
        avoid: &BTreeSet<Outpoint>,
        must_share: &[&Proposal],
    ) -> Result<Proposal, DraftError> {
        let void = self.draft(Purpose::Void(&[*event]), avoid, must_share)?;
        let signed = self.naming(event).filter(|tracked| tracked.assembled.is_some());
        let paid = signed.filter_map(|tracked| fee_rate(&self.setup.group, tracked.body()?)).max();
        let Some(paid) = paid else { return Ok(void) };
        let more = FeeRate::new(paid.saturating_add(paid / 10).saturating_add(1));
        Ok(raise_fee(&self.setup.group, &void, more, &self.policy.fee).unwrap_or(void))
    }

    pub(crate) fn draft(
        &self,
        purpose: Purpose<'_>,
        avoid: &BTreeSet<Outpoint>,
        must_share: &[&Proposal],
    ) -> Result<Proposal, DraftError> {
        let tags = self.tags_to_carry();
        let anchored = Vec::from_iter(must_share.iter().map(|approved| self.with_anchors(approved)));
        let must_share = &Vec::from_iter(anchored.iter().map(|approved| &**approved));
        let order = Draft { purpose, tags: &tags, limits: &self.policy.fee, avoid, must_share };
        let drafted = self.chain.draft(&self.setup.group, &order)?;
        // A merge must create the largest possible UTXO, so its output is not split.
        if matches!(purpose, Purpose::Merge) {
            return Ok(drafted);
        }
        let is_new_payment = matches!(purpose, Purpose::Pay(_)) && must_share.is_empty();
        Ok(self.grow_pool(if is_new_payment { self.shrink_pool(drafted, avoid) } else { drafted }))
    }
}
