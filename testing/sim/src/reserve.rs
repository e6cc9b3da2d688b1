//! Clients ask the group to pay its reserve, whatever its balance. No member may approve more than the group can spare.

use igra_core::{Policy, SessionState, SessionView, rules::Rules};
use igra_group::{MemberIndex, Network, ReserveRule, SOMPI_PER_KAS, Sompi};
use igra_tx::EventKey;
use rand::Rng;

use crate::{
    checks::Approvals,
    feed::{Fact, RESERVE, recipient},
    keys::name,
    model::Fate,
    world::{ScheduledEvent, World},
};

// The deposits of the second phase cover these amounts and all other payments, so every hold must end.
const LOW: Sompi = Sompi(30 * SOMPI_PER_KAS);
const LARGEST_SURPLUS_KAS: u64 = 40;
const SURPLUS_IDS: [u64; 2] = [3_000, 3_001];

impl<R: Rules> World<R> {
    pub(crate) fn with_reserve(&self, mut policy: Policy) -> Policy {
        if self.scenario.has_reserve {
            let address =
                recipient(RESERVE).to_address(Network::Simnet).expect("a script hash has an address");
            let marks = [1, 2, 3].map(|times| Sompi(times * LOW.0));
            policy.restrictions.reserve =
                Some(ReserveRule::new(address, Vec::new(), 1, String::new(), marks));
            policy.allow.insert(recipient(RESERVE));
        }
        policy
    }

    pub(crate) fn plan_surpluses(&mut self) {
        if !self.scenario.has_reserve {
            return;
        }
        for id in SURPLUS_IDS {
            let at = self.rng.gen_range(0..self.scenario.chaos_ms * 2 / 3);
            let amount = self.rng.gen_range(10..=LARGEST_SURPLUS_KAS) * SOMPI_PER_KAS;
            self.at(at, ScheduledEvent::Event(Fact { id, recipient: RESERVE, amount, deadline: 0 }));
        }
    }

    pub(crate) fn pays_reserve(&self, event: &EventKey) -> bool {
        self.model.told(event).is_some_and(|told| told.payment.recipient == recipient(RESERVE))
    }

    /// Checks a member's first approval of a payment to the reserve against the balance and the requests that it knows.
    pub(crate) fn check_surplus(&mut self, member: MemberIndex, batch: &[EventKey], before: &Approvals) {
        let is_first = |event: &EventKey| !before.values().any(|events| events.contains(event));
        if self.checks.went_back.contains(&member)
            || !batch.iter().any(|event| self.pays_reserve(event) && is_first(event))
        {
            return;
        }
        let Some(coordinator) = &self.signers[&member].coordinator else { return };
        let is_approved = |event: &EventKey| {
            before
                .iter()
                .any(|(id, events)| events.contains(event) && !self.checks.dead.contains(&(member, *id)))
        };
        let needs_funds = |view: &SessionView| {
            let is_open =
                view.accepted_daa.is_none() && (view.denial.is_none() || view.state == SessionState::Held);
            let is_owed = is_open && self.model.fate(&view.event) == Fate::Must;
            match self.pays_reserve(&view.event) {
                true => batch.contains(&view.event) || is_owed && is_approved(&view.event),
                false => is_owed,
            }
        };
        let open = coordinator.open_sessions(None, usize::MAX).into_iter().filter(needs_funds);
        let needed = open.filter_map(|view| view.amount).fold(LOW, Sompi::saturating_add);
        let balance = coordinator.view().balance;
        if balance < needed {
            let name = name(member);
            self.checks.fail(format!(
                "{name} approves a surplus that needs a balance of {needed}, and sees {balance}"
            ));
        }
    }
}
