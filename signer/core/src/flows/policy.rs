//! Takes a new policy, makes it the baseline after its delay, and keeps what must outlast it: the deadlines of events and
//! the names of sources.

use igra_group::{Digest, Period};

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
        delay: Option<Period>,
        rules: Option<Policy>,
    ) -> Result<(), Ignored> {
        self.readiness.take_signed(
            signature.clone(),
            file,
            (stamp, delay, rules.is_some()),
            &mut self.out,
        )?;
        self.policy.forget_baseline_of_others(signature.owners, &mut self.out);
        if let Some(delay) = delay {
            self.policy.begin_delay(
                signature.hash,
                self.setup.now.utc.0.saturating_add(delay.seconds()),
                &mut self.out,
            );
            // A baseline says nothing about other peers or depths, so only an administrator can let them count.
            if !self.policy.has_baseline(self.setup.config) {
                self.readiness.doubt_policy(&mut self.out);
            }
        }
        rules.into_iter().for_each(|rules| self.take_policy(rules));
        Ok(())
    }

    pub(crate) fn on_confirm_policy(
        &mut self,
        hash: Digest,
        ends_delay: bool,
        reason: String,
    ) -> Result<(), Ignored> {
        // The node may still show that the store is old, which would undo the confirmation.
        if self.readiness.awaits_policy()
            && (!self.chain.synced || self.readiness.first_start == FirstStart::Undecided)
        {
            return Err(Ignored::NotFollowed);
        }
        let has_baseline = self.policy.has_baseline(self.setup.config);
        let is_early = self.policy.delayed_until().is_some() && (ends_delay || !has_baseline);
        if !self.readiness.confirm_policy(hash, &mut self.out)? && !is_early {
            return Err(Ignored::Duplicate);
        }
        let early = if is_early { ", before the end of its delay" } else { "" };
        self.intervene(
            InterventionKind::PolicyConfirmed,
            format!("the policy with hash {hash}{early}"),
            reason,
        );
        if is_early || !has_baseline {
            self.make_baseline();
        }
        self.turns.recheck_all();
        self.tell_stops(To::All);
        Ok(())
    }

    pub(crate) fn end_delay_due(&mut self) {
        if self.end_of_delay().is_some_and(|end| end <= self.setup.now.monotonic) {
            self.make_baseline();
        }
    }

    /// A member that has just started waits for its edge, which may bring a later policy. Rules that it cannot read never
    /// become its baseline.
    pub(crate) fn end_of_delay(&self) -> Option<Millis> {
        let until = self.policy.delayed_until().filter(|_| self.readiness.has_read_policy())?;
        let Now { monotonic, utc } = self.setup.now;
        Some(monotonic.plus(Millis(until.0.saturating_sub(utc.0).saturating_mul(1_000))))
    }

    fn make_baseline(&mut self) {
        if let Some(newest) = self.readiness.owned.as_ref().filter(|_| self.readiness.delay.is_some()) {
            self.policy.make_baseline(newest, self.setup.config, &mut self.out);
        }
        self.turns.try_coins_again();
        self.turns.recheck_all();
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
        // It may have lifted a stop.
        self.ask_for_waiting_signatures();
    }

    /// Records what follows from the present policy. It may also have changed while this signer was stopped.
    pub(crate) fn follow_policy(&mut self) {
        self.keep_deadlines();
        self.keep_source_names();
        self.readiness.check_successor(self.policy.rules.internal.successor.as_ref(), &mut self.out);
        self.tell_stops(To::All);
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
