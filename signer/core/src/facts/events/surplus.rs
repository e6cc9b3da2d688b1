//! Holds a payment to the reserve unless the group keeps `low` and the amount of every open request afterwards.
//!
//! It is a hold, because members see balances at different times, and a denial is a reason for a void.

use crate::{facts::Facts, prelude::*};

/// The rule's name in a hold. The hold has the code of a spending limit, which every release can decode.
pub(crate) const KEEPS_LOW: &str = "reserve.low";

impl<R: Rules> Facts<'_, R> {
    /// An approved payment is not checked again, or a later request could block it and strand its UTXOs.
    pub(crate) fn held_as_surplus(
        &self,
        payment: &Payment,
        approved: bool,
        beside: &Beside,
    ) -> Option<Verdict> {
        if approved || !R::holds(Rule::Surplus) {
            return None;
        }
        let spare = self.spare_for(&payment.recipient, Some(payment.event), beside)?;
        let denial = || Denial::new(DenialCode::VolumeExceeded, KEEPS_LOW, payment.amount, spare);
        (payment.amount > spare).then(|| Verdict::Hold { denial: denial(), until: None })
    }

    /// The most that the request `judged`, or a new one, may pay to a reserve. None for any other recipient.
    pub(crate) fn spare_for(
        &self,
        recipient: &Script,
        judged: Option<EventKey>,
        beside: &Beside,
    ) -> Option<Sompi> {
        let policies = self.policies().filter(|policy| policy.is_reserve(recipient));
        let low = policies.filter_map(|policy| Some(policy.restrictions.reserve.as_ref()?.low.0)).max()?;
        let owed = &self.events.owed;
        // The sum of the open requests is updated for a new reserve only at the end of the step that adds the reserve.
        if !owed.reserves().contains(recipient) {
            return Some(Sompi::ZERO);
        }
        // If every waiting payment to the reserve counted, two would block each other.
        let comes_first = |event: &EventKey| {
            beside.payments.iter().any(|(other, _)| other == event)
                || self.naming(event).any(|it| it.binds() && it.is_live() && it.is(ProposalKind::Pay))
        };
        let earlier =
            owed.payments_to_reserve().iter().filter(|event| Some(**event) != judged && comes_first(event));
        let kept = earlier
            .map(|event| self.events.amount_of(event))
            .fold(low.saturating_add(owed.sum()), Sompi::saturating_add);
        Some(self.chain.spendable_sum(&self.setup.group).checked_sub(kept).unwrap_or(Sompi::ZERO))
    }
}
