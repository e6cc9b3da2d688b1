//! Takes yeses and stops from people and from peers, and passes them on.
//!
//! A member sends a new ruling at once, its stops before each hello, and all rulings in turn with the regular exchanges.

use std::sync::Arc;

use igra_group::{Approver, ApproverScheme};

use crate::{
    coordinator::Coordinator,
    parts::{events::Stage, rulings::RulingId},
    prelude::*,
};

// Maximum number of rulings on events that one regular exchange sends.
const MAX_SENT: usize = 8 * MAX_RULINGS;

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_ruling(&mut self, ruling: Ruling) -> Result<(), Ignored> {
        let id = RulingId::of(&ruling, self.setup.group.id());
        self.take_ruling(&id, ruling)?;
        self.tell_rulings(To::All, vec![id]);
        Ok(())
    }

    pub(crate) fn on_rulings(
        &mut self,
        from: MemberIndex,
        told: RulingsMessage,
        envelope: &[u8],
    ) -> Result<(), Ignored> {
        if told.rulings.len() > MAX_RULINGS || !told.rulings.iter().all(Ruling::may_be_valid) {
            return Err(Ignored::Malformed(MessageKind::Rulings));
        }
        let envelope: Option<Arc<[u8]>> = told.vouches.then(|| envelope.into());
        let (mut heard, mut stops) = (Err(Ignored::Duplicate), Vec::new());
        for ruling in told.rulings {
            let (id, is_stop) = (RulingId::of(&ruling, self.setup.group.id()), ruling.says.is_stop());
            let taken = self.take_ruling(&id, ruling);
            self.rulings.note_carried(&id, from, envelope.as_ref());
            stops.extend((is_stop && taken.is_ok()).then_some(id));
            heard = heard.or(taken);
        }
        // Every member can then show that this one has them.
        self.tell_rulings(To::All, stops);
        heard
    }

    /// The edge hands this member's own messages back once it has signed them, so that it can show them too.
    pub(crate) fn note_own_stops(&mut self, told: &RulingsMessage, envelope: &[u8]) {
        let envelope: Option<Arc<[u8]>> = told.vouches.then(|| envelope.into());
        for ruling in &told.rulings {
            self.rulings.note_carried(
                &RulingId::of(ruling, self.setup.group.id()),
                self.setup.me,
                envelope.as_ref(),
            );
        }
    }

    pub(crate) fn take_ruling(&mut self, id: &RulingId, ruling: Ruling) -> Result<(), Ignored> {
        let facts = self.facts();
        let (rules, group) = (&self.policy.rules, self.setup.group.id());
        let person = match ruling.says {
            Says::Yes { .. } => facts.policies().find_map(|policy| policy.answerer(&id.public_key)),
            Says::Stop { .. } => rules.guardian(&id.public_key),
        };
        let person = person.ok_or(Ignored::UnknownPerson)?;
        if rules.restrictions.lifted.contains(&id.hash) {
            return Err(Ignored::Lifted);
        }
        // A known one is not verified again. Its content is the same, whatever its signature is.
        if self.rulings.all.contains_key(id) {
            return Err(Ignored::Duplicate);
        }
        if !ruling.may_be_valid() || !ruling.is_signed_by(person, group) {
            return Err(Ignored::VerifyFailed);
        }
        let by = person.name.clone();
        match (&ruling.says, id.event.map(|event| facts.stage(&event))) {
            (_, Some(Stage::Ended(_))) => return Err(Ignored::FinalEvent),
            (Says::Yes { payload, .. }, Some(Stage::Open(session)))
                if session.event.payment.payload == *payload => {}
            (Says::Yes { .. }, Some(Stage::Open(_))) => return Err(Ignored::Mismatch),
            (Says::Yes { .. }, Some(Stage::Unloaded)) => return Err(Ignored::KnownEvent),
            (Says::Yes { .. }, Some(Stage::Closed(_))) => return Err(Ignored::ClosedEvent),
            (Says::Yes { .. }, Some(Stage::Unknown) | None) => return Err(Ignored::UnknownEvent),
            (Says::Stop { .. }, _) => self.make_room_for(id)?,
        }
        self.store_ruling(id, ruling, by);
        Ok(())
    }

    pub(crate) fn store_ruling(&mut self, id: &RulingId, ruling: Ruling, by: String) {
        let is_stop = ruling.says.is_stop();
        self.rulings.add(id.clone(), ruling.clone(), &mut self.out);
        if is_stop {
            self.rulings.name(id, &by, &mut self.out);
        }
        self.out.note(Note::Ruled { by, hash: id.hash, ruling: Box::new(ruling) });
        match id.event {
            Some(event) => self.recheck(event),
            None => self.turns.recheck_all(),
        }
    }

    /// Records the present name of each stop's guardian. Earlier releases stored no names. A name that has left the
    /// guardians is forgotten, so that a thief's stops do not return with it.
    pub(crate) fn keep_guardian_names(&mut self) {
        let guardians = &self.policy.rules.restrictions.guardians;
        for id in Vec::from_iter(self.rulings.stops.keys().cloned()) {
            let by_key = self.policy.rules.guardian(&id.public_key);
            let name = by_key.map(|guardian| &guardian.name).or(self.rulings.guardians.get(&id));
            match name.filter(|name| guardians.contains(name)).cloned() {
                Some(name) => self.rulings.name(&id, &name, &mut self.out),
                // A member that has just started may still get the policy of its owners.
                None if self.readiness.owned.is_some() && !self.readiness.has_read_policy() => {}
                None => self.rulings.forget_name(&id, &mut self.out),
            }
        }
    }

    pub(crate) fn on_saved_stop(&mut self, ruling: Ruling, by: String) -> Result<(), Ignored> {
        let (group, restrictions) = (self.setup.group.id(), &self.policy.rules.restrictions);
        let id = RulingId::of(&ruling, group);
        let is_signed = [ApproverScheme::Schnorr, ApproverScheme::Ed25519].into_iter().any(|scheme| {
            ruling.is_signed_by(
                &Approver { name: by.clone(), scheme, public_key: id.public_key.clone() },
                group,
            )
        });
        let objections = [
            (!(ruling.says.is_stop() && ruling.may_be_valid() && is_signed), Ignored::VerifyFailed),
            (!restrictions.guardians.contains(&by), Ignored::UnknownPerson),
            (restrictions.lifted.contains(&id.hash), Ignored::Lifted),
            (id.event.is_some_and(|event| self.facts().has_ended(&event)), Ignored::FinalEvent),
            (
                self.rulings.all.contains_key(&id) && self.facts().guardian_of(&id).is_some(),
                Ignored::Duplicate,
            ),
        ];
        objections.into_iter().find(|(holds, _)| *holds).map_or(Ok(()), |(_, why)| Err(why))?;
        self.store_ruling(&id, ruling, by);
        self.tell_rulings(To::All, vec![id]);
        Ok(())
    }

    /// Deletes a stop of the same guardian that is not in force, if there is no room. There is always room for a freeze.
    /// Two stops that are not in force must not replace each other, or members would pass them on without end.
    fn make_room_for(&mut self, stop: &RulingId) -> Result<(), Ignored> {
        let own = || self.rulings.stops.keys().filter(|other| other.public_key == stop.public_key);
        if own().count() < MAX_STOPS {
            return Ok(());
        }
        let idle = own().find(|other| !self.facts().is_in_force(other));
        let Some(idle) = idle.filter(|_| self.facts().is_in_force(stop)).cloned() else {
            let is_first_freeze = stop.event.is_none() && own().all(|other| other.event.is_some());
            return if is_first_freeze { Ok(()) } else { Err(Ignored::TooMany) };
        };
        self.rulings.remove(&idle, &mut self.out);
        Ok(())
    }

    pub(crate) fn tell_stops(&mut self, to: To) {
        let stops = self.rulings.stops.keys().filter(|id| self.facts().is_in_force(id));
        self.tell_rulings(to, stops.cloned().collect());
    }

    /// Sends the freezes, and the next rulings on events.
    pub(crate) fn repeat_rulings(&mut self) {
        let mut due = Vec::from_iter(self.rulings.about(None).map(|(id, _)| id.clone()));
        due.extend(self.rulings.next_to_send(MAX_SENT));
        due.retain(|id| match self.rulings.stops.contains_key(id) {
            true => self.facts().is_in_force(id),
            false => id.event.is_some_and(|event| self.events.waiting.contains(&event)),
        });
        self.tell_rulings(To::All, due);
    }

    fn tell_rulings(&mut self, to: To, ids: Vec<RulingId>) {
        let (vouches, time) = (!self.readiness.awaits_policy(), self.setup.now.utc);
        for page in ids.chunks(MAX_RULINGS) {
            let rulings = page.iter().filter_map(|id| self.rulings.all.get(id)).cloned().collect();
            self.out.send(to, &Message::Rulings(RulingsMessage { rulings, vouches, time }));
        }
    }
}
