//! Takes a new policy, and keeps what must outlast it: the deadlines of events and the names of sources.

use igra_group::Digest;

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_unsigned_policy(&mut self, policy: Policy) -> Result<(), Ignored> {
        if self.readiness.owned.is_some() {
            return Err(Ignored::OtherPolicy);
        }
        self.take_policy(policy);
        Ok(())
    }

    pub(crate) fn on_signed_policy(
        &mut self,
        signature: PolicySignature,
        file: String,
        stamp: Digest,
        rules: Option<Policy>,
    ) -> Result<(), Ignored> {
        self.readiness.take_signed(signature, file, (stamp, rules.is_some()), &mut self.out)?;
        rules.into_iter().for_each(|rules| self.take_policy(rules));
        Ok(())
    }

    pub(crate) fn on_confirm_policy(&mut self, hash: Digest, reason: String) -> Result<(), Ignored> {
        // The node may still show that the store is old, which would undo the confirmation.
        if self.readiness.awaits_policy()
            && (!self.chain.synced || self.readiness.first_start == FirstStart::Undecided)
        {
            return Err(Ignored::NotFollowed);
        }
        self.readiness.confirm_policy(hash, &mut self.out)?;
        self.intervene(InterventionKind::PolicyConfirmed, format!("the policy with hash {hash}"), reason);
        self.turns.recheck_all();
        Ok(())
    }

    fn take_policy(&mut self, policy: Policy) {
        self.policy.replace(policy);
        self.turns.try_coins_again();
        self.follow_policy();
        self.events.proofs.policy_changed(self.setup.now.monotonic);
        self.policy.recall_spent(self.chain.highest_daa(), self.chain.first_open(), &self.archive);
        self.turns.recheck_all();
        self.out.note(Note::PolicyChanged { digest: self.policy.digest });
        self.greet_all();
    }

    /// Records what follows from the present policy. It may also have changed while this signer was stopped.
    pub(crate) fn follow_policy(&mut self) {
        self.keep_deadlines();
        self.keep_source_names();
        self.readiness.check_successor(self.policy.rules.internal.successor.as_ref(), &mut self.out);
    }

    pub(crate) fn on_source_names(&mut self, names: Vec<SourceName>) {
        self.policy.keep_names(names, self.setup.me, &mut self.out);
        self.turns.recheck_all();
    }

    /// Records the deadlines that the present policy has made earlier.
    fn keep_deadlines(&mut self) {
        let changed = self.events.sessions.iter().filter_map(|(key, session)| {
            let deadline = self.facts().deadline_of(&session.event, session.dates());
            (deadline != session.deadline).then_some((*key, deadline))
        });
        for (key, deadline) in changed.collect::<Vec<_>>() {
            self.events.set_deadline(&key, deadline, &mut self.out);
        }
    }

    /// Records the sources of the present policy. Stores of earlier versions keep no names, but their open events and
    /// their last payments have them.
    fn keep_source_names(&mut self) {
        let mut names: BTreeSet<SourceName> = self.policy.rules.sources.keys().cloned().collect();
        if self.policy.source_names.0.is_empty() {
            names.extend(self.events.sessions.values().map(|session| session.event.source.clone()));
            names.extend(
                self.archive.all_after(Family::Paid, None).map(|(_, paid): (_, VolumeEntry)| paid.source),
            );
        }
        self.policy.keep_names(names, self.setup.me, &mut self.out);
    }
}
