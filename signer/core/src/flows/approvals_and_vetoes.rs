//! Stores *rulings*, which are approvers' approvals and guardians' vetoes and freezes, and forwards them to peers.
//!
//! A member sends a new ruling at once, its vetoes and freezes before each hello, and all rulings in the periodic sync.

use std::sync::Arc;

use igra_group::{Approver, ApproverScheme};

use crate::{
    coordinator::Coordinator,
    parts::{events::Stage, rulings::RulingId},
    prelude::*,
};

// Maximum number of approvals and vetoes that one periodic sync sends.
const MAX_SENT: usize = 8 * MAX_RULINGS;

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_ruling(&mut self, ruling: Ruling) -> Result<(), Ignored> {
        let id = RulingId::of(&ruling, self.setup.group.id());
        self.accept_ruling(&id, ruling)?;
        self.send_rulings(To::All, vec![id]);
        Ok(())
    }

    pub(crate) fn on_rulings(
        &mut self,
        from: MemberIndex,
        told: RulingsMessage,
        envelope: &[u8],
    ) -> Result<(), Ignored> {
        if told.rulings.len() > MAX_RULINGS || !told.rulings.iter().all(Ruling::is_well_formed) {
            return Err(Ignored::Malformed(MessageKind::Rulings));
        }
        let envelope: Option<Arc<[u8]>> = told.vouches.then(|| envelope.into());
        let (mut heard, mut stops) = (Err(Ignored::Duplicate), Vec::new());
        for ruling in told.rulings {
            let (id, is_stop) = (RulingId::of(&ruling, self.setup.group.id()), ruling.says.is_stop());
            let taken = self.accept_ruling(&id, ruling);
            self.rulings.note_carried(&id, from, envelope.as_ref());
            stops.extend((is_stop && taken.is_ok()).then_some(id));
            heard = heard.or(taken);
        }
        // Echo new vetoes and freezes, so that every member has this member's signed proof that it stores them.
        self.send_rulings(To::All, stops);
        heard
    }

    /// Keeps this member's own `Rulings` message as proof, which the signer process passes back after signing it.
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

    pub(crate) fn accept_ruling(&mut self, id: &RulingId, ruling: Ruling) -> Result<(), Ignored> {
        let facts = self.facts();
        let (rules, group) = (&self.policy.rules, self.setup.group.id());
        let person = match ruling.says {
            Says::Yes { .. } => facts.policies().find_map(|policy| policy.tier_approver(&id.public_key)),
            Says::Stop { .. } => rules.guardian(&id.public_key),
        };
        let person = person.ok_or(Ignored::UnknownPerson)?;
        if rules.restrictions.lifted.contains(&id.hash) {
            return Err(Ignored::Lifted);
        }
        // A known ruling is not verified again. Its id covers its content, whatever its signature is.
        if self.rulings.all.contains_key(id) {
            return Err(Ignored::Duplicate);
        }
        if !ruling.is_well_formed() || !ruling.is_signed_by(person, group) {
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

    /// Records the present guardian name of each veto and freeze. One without a name ended with its guardian under an
    /// earlier release.
    pub(crate) fn keep_guardian_names(&mut self) {
        for id in Vec::from_iter(self.rulings.stops.keys().cloned()) {
            if let Some(guardian) = self.policy.rules.guardian(&id.public_key) {
                self.rulings.name(&id, &guardian.name, &mut self.out);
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
            (!(ruling.says.is_stop() && ruling.is_well_formed() && is_signed), Ignored::VerifyFailed),
            (restrictions.lifted.contains(&id.hash), Ignored::Lifted),
            (id.event.is_some_and(|event| self.facts().has_ended(&event)), Ignored::FinalEvent),
            (
                self.rulings.all.contains_key(&id) && self.facts().guardian_of(&id).is_some(),
                Ignored::Duplicate,
            ),
        ];
        objections.into_iter().find(|(holds, _)| *holds).map_or(Ok(()), |(_, why)| Err(why))?;
        self.store_ruling(&id, ruling, by);
        self.send_rulings(To::All, vec![id]);
        Ok(())
    }

    /// At a guardian's limit `MAX_STOPS`, evicts one of its vetoes or freezes that is not in force. A first freeze
    /// always fits. Only a ruling in force may evict another, or members would forward the inactive ones forever.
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

    pub(crate) fn send_guardian_stops(&mut self, to: To) {
        let stops = self.rulings.stops.keys().filter(|id| self.facts().is_in_force(id));
        self.send_rulings(to, stops.cloned().collect());
    }

    /// Sends the freezes, and the next page of approvals and vetoes.
    pub(crate) fn repeat_rulings(&mut self) {
        let mut due = Vec::from_iter(self.rulings.about(None).map(|(id, _)| id.clone()));
        due.extend(self.rulings.next_to_send(MAX_SENT));
        due.retain(|id| match self.rulings.stops.contains_key(id) {
            true => self.facts().is_in_force(id),
            false => id.event.is_some_and(|event| self.events.waiting.contains(&event)),
        });
        self.send_rulings(To::All, due);
    }

    fn send_rulings(&mut self, to: To, ids: Vec<RulingId>) {
        let (vouches, time) = (!self.readiness.awaits_policy(), self.setup.now.utc);
        for page in ids.chunks(MAX_RULINGS) {
            let rulings = page.iter().filter_map(|id| self.rulings.all.get(id)).cloned().collect();
            self.out.send(to, &Message::Rulings(RulingsMessage { rulings, vouches, time }));
        }
    }
}
