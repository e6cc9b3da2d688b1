//! Applies a new policy, runs its timelock, and stores the data that must outlast a policy: request deadlines and
//! source names. When the timelock ends, the policy becomes the previous policy (`PreviousPolicy`) for the next change.

use igra_group::{Digest, Period};

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_unsigned_policy(&mut self, policy: Policy) -> Result<(), Ignored> {
        if self.readiness.signed_policy.is_some() {
            return Err(Ignored::OtherPolicy);
        }
        self.apply_policy(policy);
        Ok(())
    }

    pub(crate) fn on_signed_policy(
        &mut self,
        signature: PolicySignature,
        file: String,
        (stamp, endorsement): (Digest, igra_tx::Signature),
        delay: Option<Period>,
        rules: Option<Policy>,
    ) -> Result<(), Ignored> {
        self.readiness.take_signed(
            signature.clone(),
            file,
            (stamp, delay, rules.is_some()),
            &mut self.out,
        )?;
        self.readiness.keep_endorsement(endorsement);
        self.policy.forget_previous_of_other_owners(signature.owners, &mut self.out);
        if let Some(delay) = delay {
            self.policy.start_timelock(signature.hash, delay, self.setup.now, &mut self.out);
            // The previous policy was signed for other transport ids, quorum or depths: an administrator must confirm.
            if !self.policy.has_previous(self.setup.config) {
                self.readiness.unconfirm_policy(&mut self.out);
            }
        }
        rules.into_iter().for_each(|rules| self.apply_policy(rules));
        Ok(())
    }

    pub(crate) fn on_confirm_policy(
        &mut self,
        hash: Digest,
        ends_delay: bool,
        reason: String,
    ) -> Result<(), Ignored> {
        self.readiness.check_is_newest(hash)?;
        let (about, is_early) =
            (format!("the policy with hash {hash}"), ends_delay && self.policy.timelocked_until().is_some());
        // This needs no Kaspa node, because the previous policy in an old database may forbid all the member's nodes.
        if is_early {
            let about = format!("{about}, before the end of its delay");
            self.intervene(InterventionKind::PolicyConfirmed, about, reason.clone());
            self.end_timelock();
        }
        if !self.readiness.awaits_policy() {
            return if is_early { Ok(()) } else { Err(Ignored::Duplicate) };
        }
        // The Kaspa node may still reveal that the database is outdated, which would undo the confirmation.
        if !self.chain.synced || self.readiness.first_start == FirstStart::Undecided {
            return Err(Ignored::NotFollowed);
        }
        self.intervene(InterventionKind::PolicyConfirmed, about, reason);
        self.confirm_policy();
        Ok(())
    }

    /// A timelock that the database knows keeps running.
    pub(crate) fn confirm_policy(&mut self) {
        self.readiness.confirm_policy(&mut self.out);
        match self.policy.previous {
            Some(_) => self.policy.adopt_settings(self.setup.config, &mut self.out),
            None => self.end_timelock(),
        }
        self.turns.recheck_all();
        self.send_guardian_stops(To::All);
    }

    pub(crate) fn on_previous_policy(
        &mut self,
        newest: Digest,
        signature: PolicySignature,
        file: String,
        rules: Policy,
    ) -> Result<(), Ignored> {
        self.readiness.check_is_newest(newest)?;
        let is_earlier = self.readiness.signed_policy.as_ref().is_some_and(|signed_policy| {
            signed_policy.signature.owners == signature.owners
                && signed_policy.signature.serial > signature.serial
        });
        let delay = self.readiness.delay.filter(|_| is_earlier).ok_or(Ignored::Mismatch)?;
        if self.policy.previous.as_ref().is_some_and(|previous| previous.signature.hash == signature.hash) {
            return Err(Ignored::Duplicate);
        }
        let previous = PreviousPolicy { signature, file, config: self.setup.config, next: None, rules };
        self.policy.set_previous(previous, &mut self.out);
        self.policy.start_timelock(newest, delay, self.setup.now, &mut self.out);
        // Open requests must be checked and verified again under both policies.
        self.apply_policy(self.policy.rules.clone());
        Ok(())
    }

    pub(crate) fn end_timelock_due(&mut self) {
        if self.timelock_end().is_some_and(|end| end <= self.setup.now.monotonic) {
            self.end_timelock();
        }
    }

    /// When the timelock ends. None until the signer process has passed in a readable policy since the start, because
    /// that may be a later one. Also None during a halt, or thieves of the owners' keys could name a policy
    /// administrator, wait out the timelock, and end the halt that stops them.
    pub(crate) fn timelock_end(&self) -> Option<Millis> {
        self.policy
            .timelock_end(self.setup.now)
            .filter(|_| self.readiness.has_read_policy() && !self.readiness.is_halted())
    }

    fn end_timelock(&mut self) {
        if let Some(newest) = self.readiness.signed_policy.as_ref().filter(|_| self.readiness.delay.is_some())
        {
            self.policy.promote_newest(newest, self.setup.config, &mut self.out);
            self.recall_spent();
        }
        self.turns.try_coins_again();
        self.turns.recheck_all();
    }

    fn apply_policy(&mut self, policy: Policy) {
        self.policy.replace(policy);
        self.peers.forget_all_stops();
        self.turns.try_coins_again();
        self.follow_policy();
        self.events.reverification.policy_changed(self.setup.now.monotonic);
        self.recall_spent();
        self.turns.recheck_all();
        self.out.note(Note::PolicyChanged { digest: self.policy.digest });
        self.greet_all();
        // The new policy may have lifted a veto or freeze.
        self.resume_proposals();
    }

    /// Updates the records that derive from the policy, which may also have changed while this signer was down.
    pub(crate) fn follow_policy(&mut self) {
        self.keep_deadlines();
        self.keep_source_names();
        self.keep_guardian_names();
        self.readiness.check_successor(self.policy.rules.internal.successor.as_ref(), &mut self.out);
        self.send_guardian_stops(To::All);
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

    /// Records the source names of the present policy. Databases of earlier versions have no such list, so it is
    /// rebuilt from their open requests and recent payments.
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
