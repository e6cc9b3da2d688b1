//! Applies the policy's rules to one payment: source, amount, destination, reserve and spending limits.

use igra_tx::{ALL_MONEY, SMALLEST_PAYMENT};

use super::volumes::Volumes;
use crate::prelude::*;

impl Policy {
    /// Whether the policy allows, holds or denies an event, apart from its deadline. Any denial outranks a hold. The
    /// event's own entry in `volumes` does not count against it.
    pub(crate) fn verdict(
        &self,
        event: &VerifiedEvent,
        volumes: &Volumes,
        beside: &Beside,
        now: UnixSeconds,
    ) -> Verdict {
        let denial = self.source(event).or_else(|| self.amount(event)).or_else(|| self.destination(event));
        match denial.or_else(|| self.denial_by_reserve(event)) {
            Some(denial) => Verdict::Deny { denial },
            None => self.volume(event, volumes, beside, now),
        }
    }

    /// The spending limits that apply to a payment, each with its index in the policy.
    pub(crate) fn volumes_for(&self, event: &VerifiedEvent) -> impl Iterator<Item = (usize, &Volume)> {
        let is_limited = !self.is_reserve(&event.payment.recipient);
        self.volumes.iter().enumerate().filter(move |(_, rule)| is_limited && rule.applies_to(event))
    }

    fn source(&self, event: &VerifiedEvent) -> Option<Denial> {
        let names = || Vec::from_iter(self.sources.keys().map(|name| name.0.as_str())).join(", ");
        (!self.sources.contains_key(&event.source))
            .then(|| Denial::new(DenialCode::SourceUnknown, "sources", &event.source.0, names()))
    }

    fn amount(&self, event: &VerifiedEvent) -> Option<Denial> {
        let amount = event.payment.amount;
        if amount == Sompi::ZERO {
            return Some(Denial::new(DenialCode::AmountZero, "amount", amount, "more than 0 KAS"));
        }
        if !(SMALLEST_PAYMENT..=ALL_MONEY).contains(&amount) {
            let allowed = format!("from {SMALLEST_PAYMENT} to {ALL_MONEY}");
            return Some(Denial::new(DenialCode::AmountUnpayable, "network", amount, allowed));
        }
        if amount < self.amount_min {
            return Some(Denial::new(DenialCode::AmountBelowMin, "amount.min", amount, self.amount_min));
        }
        let max =
            self.amount_max.filter(|max| amount > *max && !self.is_reserve(&event.payment.recipient))?;
        Some(Denial::new(DenialCode::AmountAboveMax, "amount.max", amount, max))
    }

    fn destination(&self, event: &VerifiedEvent) -> Option<Denial> {
        let recipient = &event.payment.recipient;
        let shown = || hex::encode(&recipient.bytes);
        if self.deny.contains(recipient) {
            return Some(Denial::new(
                DenialCode::DestinationDenied,
                "destinations.deny",
                shown(),
                "no address of that list",
            ));
        }
        // Nothing limits payments to the reserve, so `anyone` would let any approver's key empty the group into it.
        let is_anyone = self.anyone && !self.is_reserve(recipient);
        let allowed = is_anyone || self.allow.contains(recipient) || self.is_surplus(event);
        let list = || format!("{} listed", self.allow.len());
        (!allowed)
            .then(|| Denial::new(DenialCode::DestinationNotAllowed, "destinations.allow", shown(), list()))
    }

    fn volume(&self, event: &VerifiedEvent, volumes: &Volumes, beside: &Beside, now: UnixSeconds) -> Verdict {
        let mut hold = None;
        for (_, rule) in self.volumes_for(event) {
            let used = volumes.used(rule, event, beside, now);
            let total = used.checked_add(event.payment.amount);
            if total.is_some_and(|total| total <= rule.limit) {
                continue;
            }
            let denial = Denial::new(
                DenialCode::VolumeExceeded,
                &rule.to_string(),
                total.unwrap_or(Sompi(u64::MAX)),
                rule.limit,
            );
            // The payment alone is above the limit, so waiting does not help.
            if event.payment.amount > rule.limit {
                return Verdict::Deny { denial };
            }
            hold.get_or_insert(Verdict::Hold { denial, until: None });
        }
        hold.unwrap_or(Verdict::Allow)
    }
}

#[cfg(test)]
mod tests;
