//! Policies as owners sign them, their confirmation by administrators, and thieves who have the owners' keys.

use igra_core::{Input, Policy, PolicySignature, rules::Rules};
use igra_group::{Digest, MemberIndex, Period, tagged_hash};
use rand::Rng;

use crate::{
    fault::Fault,
    feed::Fact,
    world::{ScheduledEvent, World},
};

const DELAY_SECONDS: u64 = 8;
/// How long the thieves' policy is the newest one.
const THEFT_MS: u64 = 5_000;
/// A clock that was ahead makes a delay long. Administrators end it this long after the faults.
const PATIENCE_MS: u64 = 30_000;
const OWNERS: Digest = Digest([1; 32]);
const STAMP: Digest = Digest([2; 32]);

impl<R: Rules> World<R> {
    /// Replaces a member's policy file.
    pub(crate) fn give_policy(&mut self, member: MemberIndex, policy: Policy) {
        let signer = self.signer(member);
        signer.serial += u64::from(signer.policy != policy);
        signer.policy = policy;
        self.read_policy(member);
    }

    /// The member's edge reads that file.
    pub(crate) fn read_policy(&mut self, member: MemberIndex) {
        let (policy, serial) = (self.signers[&member].policy.clone(), self.signers[&member].serial);
        let signature =
            PolicySignature { owners: OWNERS, serial, hash: hash_of(serial), signed_by: Vec::new() };
        let input = match self.scenario.oversight.owners {
            true => Input::SignedPolicy {
                endorsement: self.signers[&member].keys.sign(&signature.endorsed()),
                signature,
                file: String::new(),
                stamp: STAMP,
                delay: Period::from_seconds(DELAY_SECONDS),
                rules: Some(policy),
            },
            false => Input::Policy(policy),
        };
        self.input(member, input);
    }

    /// Administrators take the policy from the owners, so they confirm only the usual one.
    pub(crate) fn confirm_policies(&mut self) {
        if !self.scenario.oversight.owners {
            return;
        }
        let ends_delay = self.time > self.scenario.chaos_ms + PATIENCE_MS;
        for member in self.members() {
            let signer = &self.signers[&member];
            let signed = signer.coordinator.as_ref().and_then(|coordinator| coordinator.view().signed_policy);
            let waits = signed.is_some_and(|it| !it.confirmed || ends_delay && it.delayed_until.is_some());
            if waits && signer.policy == self.usual_policy() {
                let (hash, reason) = (hash_of(signer.serial), "as the owners say".to_owned());
                self.input(member, Input::ConfirmPolicy { hash, ends_delay, reason });
            }
        }
    }

    pub(crate) fn plan_theft(&mut self) {
        if self.scenario.oversight.thieves {
            let at = self.rng.gen_range(0..self.scenario.chaos_ms);
            self.at(at, ScheduledEvent::Theft);
        }
    }

    /// The thieves deliver their policy to all members, and ask for a payment to a stranger.
    pub(crate) fn steal(&mut self) {
        self.tell("world", |_| "thieves sign that anyone may be paid".to_owned());
        for member in self.members() {
            self.hit(Fault::StolenOwnerKeys, member);
            self.give_policy(member, Policy { anyone: true, ..self.usual_policy() });
            self.at(self.time + THEFT_MS, ScheduledEvent::Usual(member));
        }
        self.event(Fact { id: 2_000, recipient: 9, amount: 100_000_000, deadline: 0 });
    }
}

fn hash_of(serial: u64) -> Digest {
    Digest(tagged_hash("igra.dev 2026 simulated policy", &serial.to_le_bytes()))
}
