//! Shows which reserve is in force, which one waits for a timelock, and how much the waiting payments need.

use igra_group::ReserveRule;

use crate::{coordinator::Coordinator, prelude::*};

/// The reserves of the newest and the previous policy.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReserveView {
    /// The reserve to watch and to refill from. During a timelock it is the previous policy's, so that a new policy can
    /// neither raise the balance marks nor silence the alerts at once.
    pub in_force: Option<ReserveRule>,
    /// The reserve of the newest policy, if it differs.
    pub pending: Option<ReserveRule>,
    /// The smallest surplus that both policies allow. None if they allow no surplus.
    pub least_surplus: Option<Sompi>,
}

/// The funds that allowed requests without an accepted transaction need. Payments to the reserve are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Demand {
    /// The most that the group's UTXOs can pay, after fees and without dust.
    pub payable: Sompi,
    /// The DAA score at which those UTXOs were read.
    pub read_at_daa: u64,
    /// The part of `payable` that accepted transactions have paid out since then.
    pub paid_out: Sompi,
    /// The sum of the requests that do not exceed `payable`.
    pub affordable: Sompi,
    /// The amount and the deadline of each other request.
    pub larger: Vec<(Sompi, Option<UnixSeconds>)>,
    /// The largest amount that a new payment to the reserve may have. Held requests reduce it too.
    pub spare: Sompi,
    /// The largest of the allowed and held requests.
    pub largest_open: Option<EventKey>,
}

impl<R: Rules> Coordinator<R> {
    pub fn reserve(&self) -> ReserveView {
        let newest = &self.policy.rules;
        let is_trusted = self.policy.previous.is_some() || !self.readiness.awaits_policy();
        let in_force =
            self.policy.earlier().unwrap_or(newest).restrictions.reserve.as_ref().filter(|_| is_trusted);
        let pending = newest.restrictions.reserve.as_ref().filter(|reserve| Some(*reserve) != in_force);
        ReserveView {
            in_force: in_force.cloned(),
            pending: pending.cloned(),
            least_surplus: in_force.and_then(|reserve| self.least_surplus(&reserve.address)),
        }
    }

    /// See [`Demand`]. Each request counts with the policy's result at its last check.
    pub fn demand(&self, reserve: &Script) -> Demand {
        let payable = self.chain.funds_now(&self.setup.group).everything;
        let spare = self.facts().spare_for(reserve, None, &Beside::NOTHING).unwrap_or_default();
        let (read_at_daa, paid_out) = (self.chain.view.virtual_daa, self.chain.unread_outflow());
        let largest_open = self.events.owed.largest();
        let mut demand = Demand { payable, read_at_daa, paid_out, spare, largest_open, ..Demand::default() };
        for session in self.events.waiting.iter().filter_map(|event| self.events.sessions.get(event)) {
            let Payment { recipient, amount, .. } = &session.event.payment;
            if session.verdict != Some(Verdict::Allow) || recipient == reserve {
                continue;
            }
            if *amount <= payable {
                demand.affordable = demand.affordable.saturating_add(*amount);
            } else {
                demand.larger.push((*amount, self.facts().deadline_of(&session.event, session.dates())));
            }
        }
        demand
    }

    fn least_surplus(&self, address: &str) -> Option<Sompi> {
        let script = Script::of_address(self.setup.group.network(), address).ok()?;
        self.policy.both().try_fold(Sompi::ZERO, |least, policy| {
            let reserve = policy.restrictions.reserve.as_ref()?;
            let is_payable = reserve.address == address && !policy.deny.contains(&script);
            is_payable.then(|| least.max(reserve.least_surplus()).max(policy.amount_min))
        })
    }
}
