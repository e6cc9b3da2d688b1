//! Holds a payment that the newest policy does not deny: for a veto or freeze, for the approvers or the waiting time of
//! an approval tier, or because the previous policy forbids it until the timelock ends.
//!
//! A hold is never a reason for a void, and it reserves nothing. The request's deadline keeps running.

use igra_group::{Above, Approver};

use crate::{facts::Facts, prelude::*};

impl<'a, R: Rules> Facts<'a, R> {
    /// The first hold by a veto, a freeze or an approval tier. `seen` is when this member first saw the request.
    pub(crate) fn held_by_veto_or_tier(
        &self,
        event: &VerifiedEvent,
        seen: UnixSeconds,
        now: UnixSeconds,
    ) -> Option<Verdict> {
        if let Some(denial) = self.stop_of(&event.payment.event) {
            return Some(Verdict::Hold { denial, until: None });
        }
        let lines = || self.approval_tiers_for(&event.payment);
        let rule = |line: &Above| format!("above {}", line.amount.0);
        let lacks_answers = lines().find_map(|(policy, line)| {
            let given = line
                .approvers
                .iter()
                .filter(|name| self.has_approved_payment(policy.person(name), event))
                .count();
            let denial = || Denial::new(DenialCode::AwaitsApprovers, &rule(line), given, line.approvals);
            (given < usize::from(line.approvals)).then(|| Verdict::Hold { denial: denial(), until: None })
        });
        lacks_answers.or_else(|| {
            let ends = lines().filter_map(|(_, line)| Some((line, UnixSeconds(line.end_of_wait(seen.0)?))));
            let (line, until) = ends.max_by_key(|(_, until)| *until)?;
            let denial = || Denial::new(DenialCode::Wait, &rule(line), now.0, until.0);
            (now < until).then(|| Verdict::Hold { denial: denial(), until: Some(until) })
        })
    }

    /// The approval tiers (`above`) that apply to a payment, each with its policy.
    pub(crate) fn approval_tiers_for(
        &self,
        payment: &Payment,
    ) -> impl Iterator<Item = (&'a Policy, &'a Above)> {
        let (amount, recipient) = (payment.amount, &payment.recipient);
        let policies =
            self.policies().filter(move |policy| R::holds(Rule::Above) && !policy.is_reserve(recipient));
        policies.flat_map(move |policy| policy.restrictions.lines_for(amount).map(move |line| (policy, line)))
    }

    /// The policies that a payment must satisfy: the newest policy, and then the previous policy.
    pub(crate) fn policies(&self) -> impl Iterator<Item = &'a Policy> + use<'a, R> {
        self.policy.both().take(if R::holds(Rule::Baseline) { 2 } else { 1 })
    }

    /// Whether an approver has signed the request, or an approval of exactly this payment.
    pub(crate) fn has_approved_payment(&self, person: Option<&Approver>, event: &VerifiedEvent) -> bool {
        let Some(Approver { public_key, .. }) = person else { return false };
        let yes = Says::Yes { event: event.payment.event, payload: event.payment.payload };
        let mut rulings = self.rulings.about(Some(event.payment.event));
        // The verifier has checked the signatures of the request against the keys of the newest policy.
        let keys = self.policy.rules.requests.get(&event.source).map(|rules| &rules.approvers);
        let is_person =
            |name: &String| keys.and_then(|keys| keys.get(name)).is_some_and(|key| key.hex() == public_key);
        rulings.any(|(_, ruling)| ruling.public_key == *public_key && ruling.says == yes)
            || event.evidence.request_approvers().iter().any(is_person)
    }

    /// The hold of a payment that the previous policy does not allow, or whose evidence that policy does not accept.
    pub(crate) fn held_by_previous_policy(
        &self,
        event: &VerifiedEvent,
        is_late: impl Fn(&Policy) -> bool,
        beside: &Beside,
        now: UnixSeconds,
    ) -> Option<Verdict> {
        let previous = self.policies().nth(1)?;
        let (rule, until) = match previous.verdict(event, &self.policy.volumes, beside, now) {
            Verdict::Hold { denial, until } => (denial.rule, until),
            Verdict::Deny { denial } => (denial.rule, None),
            Verdict::Allow if is_late(previous) => ("deadline".to_owned(), None),
            Verdict::Allow if self.lacks_previous_proof(event) => ("sources".to_owned(), None),
            Verdict::Allow => return None,
        };
        // The end of the timelock needs no timer here, because all requests are rechecked then.
        let end = self.timelock_end_utc().unwrap_or(now);
        Some(Verdict::Hold { denial: Denial::new(DenialCode::Baseline, &rule, now.0, end.0), until })
    }

    pub(crate) fn timelock_end_utc(&self) -> Option<UnixSeconds> {
        let Now { monotonic, utc } = self.setup.now;
        let left = self.policy.timelock_end(self.setup.now)?.0 - monotonic.0;
        Some(UnixSeconds(utc.0.saturating_add(left.div_ceil(1_000))))
    }

    /// A request that is not open in memory cannot be approved, so it need not be verified under the previous policy
    /// yet.
    fn lacks_previous_proof(&self, event: &VerifiedEvent) -> bool {
        let session = self.events.sessions.get(&event.payment.event);
        session.is_some_and(|session| session.previous_policy_round != Some(self.events.reverification.round))
            && self.policy.verifies_differently(&event.source)
    }
}
