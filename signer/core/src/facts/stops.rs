//! Decides which payments are blocked by *stops*: cancels, vetoes, freezes and halts.

use crate::{
    facts::Facts,
    parts::{events::Stage, rulings::RulingId},
    prelude::*,
};

impl<'a, R: Rules> Facts<'a, R> {
    /// Whether a stop withholds a proposal's approvals and partial signatures, including those from before the stop.
    pub(crate) fn is_stopped(&self, proposal: &Proposal) -> bool {
        let is_halted = R::holds(Rule::Withheld) && self.readiness.is_halted() || self.may_have_lost_stops();
        // A cancel leaves memory with its request, while a batch with that request may still be open.
        let is_covered = |event: &EventKey| {
            R::holds(Rule::Withheld)
                && (self.events.cancels.contains_key(event) || !self.events.is_open(event))
                || self.stop_of(event).is_some()
        };
        match proposal.kind {
            ProposalKind::Pay => is_halted || proposal.events.iter().any(is_covered),
            ProposalKind::Migrate => is_halted || self.is_frozen(),
            ProposalKind::Void | ProposalKind::Sweep | ProposalKind::Consolidate => false,
        }
    }

    /// Whether this member must act as if it were halted: it has not seen all the marks since its database was last
    /// written, or it has found a loss that nobody has repaired yet.
    pub(crate) fn may_have_lost_stops(&self) -> bool {
        R::holds(Rule::Marks)
            && (!self.chain.was_synced || self.awaits_history() || self.needs_confirmation())
    }

    /// The freeze or veto that blocks a request.
    pub(crate) fn stop_of(&self, event: &EventKey) -> Option<Denial> {
        let freeze = self.stop_about(None, DenialCode::Frozen);
        freeze.or_else(|| self.stop_about(Some(*event), DenialCode::RefusedByGuardian))
    }

    pub(crate) fn has_stops(&self) -> bool {
        self.rulings.stops.keys().any(|stop| self.is_in_force(stop))
    }

    pub(crate) fn is_frozen(&self) -> bool {
        self.stop_about(None, DenialCode::Frozen).is_some()
    }

    fn stop_about(&self, event: Option<EventKey>, code: DenialCode) -> Option<Denial> {
        self.rulings.about(event).filter(|_| R::holds(Rule::Stops)).find_map(|(id, ruling)| {
            let (reason, guardian) = (ruling.says.reason()?, self.guardian_of(id)?);
            Some(Denial::new(code, "guardians", format!("{guardian}: {reason}"), id.hash))
        })
    }

    /// The cancels and vetoes of a request, without those that the policy lifts. None if this member cannot know them:
    /// the request is void, and nobody has told this member of it or of its stops.
    pub(crate) fn stops_of(&self, event: &EventKey) -> Option<Vec<Stop>> {
        let had_request = || match self.stage(event) {
            Stage::Ended(tombstone) => tombstone.kind != ProposalKind::Void || tombstone.payment.is_some(),
            Stage::Open(_) | Stage::Unloaded | Stage::Closed(_) => true,
            Stage::Unknown => false,
        };
        let mut stops = self.archive.request_stops(event).or_else(|| had_request().then(Vec::new))?;
        stops.retain(|stop| {
            stop.hash.is_none_or(|hash| !self.policy.rules.restrictions.lifted.contains(&hash))
        });
        (!self.audit.has_unread_stops()).then_some(stops)
    }

    /// The question for the next page of a peer's records of requests. A member asks once it knows
    /// which requests have ended, because it keeps no record for any others. Its quarantine may have ended by then.
    pub(crate) fn request_stops_question(&self, peer: MemberIndex) -> Option<AskStops> {
        let knows_past = self.chain.is_read() && self.gaps.list.open().is_none();
        let tag = self.readiness.own_tag().or(self.readiness.last_tag).filter(|_| knows_past)?;
        self.peers.known.get(&peer)?.stops.of_requests.next_question(tag)
    }

    /// Whether a connected peer has not listed all its records of requests yet. Version 0.4 has none.
    pub(crate) fn awaits_request_stops(&self) -> bool {
        let can_list = |peer: &MemberIndex| self.peers.is_up(peer) && !self.peers.has_previous_release(peer);
        self.peers.known.keys().any(|peer| self.request_stops_question(*peer).is_some() && can_list(peer))
    }

    /// The name of the guardian behind a veto or freeze, unless the newest policy has lifted it. Nothing else ends it,
    /// not even the removal of that guardian.
    pub(crate) fn guardian_of(&self, stop: &RulingId) -> Option<&'a String> {
        let rules = &self.policy.rules;
        let by_key = rules.guardian(&stop.public_key).map(|guardian| &guardian.name);
        let name =
            by_key.or_else(|| self.rulings.guardians.get(stop).filter(|_| R::holds(Rule::GuardianName)));
        name.filter(|_| !rules.restrictions.lifted.contains(&stop.hash))
    }

    /// Whether a veto or freeze is not lifted, and a veto's request may still be paid.
    pub(crate) fn is_in_force(&self, stop: &RulingId) -> bool {
        let is_over = |event| matches!(self.stage(&event), Stage::Closed(_) | Stage::Ended(_));
        self.guardian_of(stop).is_some() && !stop.event.is_some_and(is_over)
    }

    /// The next page of the cancels, vetoes and freezes that are in force.
    pub(crate) fn stops_after(&self, after: Option<StopKey>) -> Vec<NamedStop> {
        let cancels = self.events.cancels.range(keys_after(after.map(EventKey::from_bytes)));
        let cancels = cancels.take(MAX_NAMED_STOPS).map(|(event, by)| NamedStop::cancel(*event, by));
        let of_guardians = self.rulings.stops.keys().filter(|id| self.is_in_force(id)).filter_map(|id| {
            let (ruling, by) = (self.rulings.all.get(id)?.clone(), self.guardian_of(id)?.clone());
            Some(NamedStop::Guardian { ruling, by })
        });
        let by_key = BTreeMap::from_iter(cancels.chain(of_guardians).map(|stop| (stop.key(), stop)));
        let later = by_key.into_iter().filter(|(key, _)| Some(*key) > after);
        later.take(MAX_NAMED_STOPS).map(|(_, stop)| stop).collect()
    }

    /// Whether this signer lacks a cancel, veto or freeze that a peer lists, and that could still block a payment.
    pub(crate) fn lacks_stop(&self, stop: &NamedStop) -> bool {
        match stop {
            NamedStop::Cancel { event, .. } => {
                let is_noted =
                    || self.archive.closed(event).is_some_and(|it| it.objection.cancelled.is_some());
                !self.events.cancels.contains_key(event) && !self.has_ended(event) && !is_noted()
            }
            NamedStop::Guardian { ruling, .. } => {
                let id = RulingId::of(ruling, self.setup.group.id());
                let is_stored = self.rulings.all.contains_key(&id) && self.guardian_of(&id).is_some();
                !is_stored
                    && !self.policy.rules.restrictions.lifted.contains(&id.hash)
                    && !id.event.is_some_and(|event| self.has_ended(&event))
            }
        }
    }

    /// How many peers must list a stop whose signature this signer cannot verify. At least two, so that one member's
    /// administrator cannot void a request, unless this member may have lost its own stops.
    pub(crate) fn peers_for_adoption(&self) -> usize {
        (self.setup.max_faulty() + 1).max(if self.readiness.prohibitions == Prohibitions::Kept {
            2
        } else {
            1
        })
    }
}
