//! Keeps rulings: the approvals of held payments, vetoes and freezes that people have signed. For each stop (a veto or
//! freeze), it also keeps the messages in which members confirm that they have it.
//!
//! A ruling is kept until its event has ended, even while the policy ignores it. So a stop is in force again if the
//! policy that lifted it is replaced.

use std::sync::Arc;

use igra_group::{Digest, GroupId};

use crate::prelude::*;

/// Identifies an approval, veto or freeze. Ids sort by event; freezes have none and come first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RulingId {
    pub event: Option<EventKey>,
    pub hash: Digest,
    pub public_key: String,
}

#[readonly::make]
#[derive(Default)]
pub(crate) struct Rulings {
    pub all: BTreeMap<RulingId, Ruling>,
    /// The vetoes and freezes in `all`, each with the last signed message in which each member confirmed having it.
    pub stops: BTreeMap<RulingId, BTreeMap<MemberIndex, Arc<[u8]>>>,
    /// For each veto or freeze, the guardian's name under which the policy last listed its key.
    pub guardians: BTreeMap<RulingId, String>,
    /// The cursor in the list of cancels, vetoes and freezes, of which each periodic sync sends peers one page.
    pub last_named: Option<StopKey>,
    /// The last ruling that a periodic sync has sent. The next sync continues after it.
    last_sent: Option<RulingId>,
}

impl RulingId {
    pub(crate) fn of(ruling: &Ruling, group: GroupId) -> Self {
        Self {
            event: ruling.says.event(),
            hash: ruling.says.hash(group),
            public_key: ruling.public_key.clone(),
        }
    }
}

impl Rulings {
    pub(crate) fn restore(records: &mut Records, group: GroupId) -> Self {
        let mut rulings = Self::default();
        for ruling in std::mem::take(&mut records.rulings) {
            let id = RulingId::of(&ruling, group);
            rulings
                .guardians
                .extend(records.guardians.remove(&ruling_hash(&ruling)).map(|name| (id.clone(), name)));
            rulings.insert(id, ruling);
        }
        rulings
    }

    /// The approvals and vetoes of an event, or for None the freezes.
    pub(crate) fn about(&self, event: Option<EventKey>) -> impl Iterator<Item = (&RulingId, &Ruling)> {
        let first = RulingId { event, hash: Digest([0; 32]), public_key: String::new() };
        self.all.range(first..).take_while(move |(id, _)| id.event == event)
    }

    pub(crate) fn add(&mut self, id: RulingId, ruling: Ruling, out: &mut Out) {
        out.write(Row::ruling(&ruling));
        self.insert(id, ruling);
    }

    fn insert(&mut self, id: RulingId, ruling: Ruling) {
        self.stops.extend(ruling.says.is_stop().then(|| (id.clone(), BTreeMap::new())));
        self.all.insert(id, ruling);
    }

    pub(crate) fn remove(&mut self, id: &RulingId, out: &mut Out) {
        self.stops.remove(id);
        self.forget_name(id, out);
        out.write_all(self.all.remove(id).as_ref().map(Row::forget_ruling));
    }

    fn forget_name(&mut self, id: &RulingId, out: &mut Out) {
        let named = self.guardians.remove(id).and(self.all.get(id));
        out.write_all(named.map(|ruling| Row::forget_guardian(&ruling_hash(ruling))));
    }

    /// Records the name of the guardian who signed a veto or freeze.
    pub(crate) fn name(&mut self, id: &RulingId, name: &String, out: &mut Out) {
        if let Some(ruling) = self.all.get(id).filter(|_| self.guardians.get(id) != Some(name)) {
            out.write(Row::guardian(&ruling_hash(ruling), name));
            self.guardians.insert(id.clone(), name.clone());
        }
    }

    pub(crate) fn set_last_named(&mut self, key: Option<StopKey>) {
        self.last_named = key;
    }

    /// Deletes the approvals and vetoes of an event for which `is_useless` holds.
    pub(crate) fn forget(&mut self, event: EventKey, is_useless: impl Fn(&Says) -> bool, out: &mut Out) {
        let useless = self.about(Some(event)).filter(|(_, ruling)| is_useless(&ruling.says));
        Vec::from_iter(useless.map(|(id, _)| id.clone())).iter().for_each(|id| self.remove(id, out));
    }

    /// Keeps a member's message as proof that it has a veto or freeze. None withdraws that member's confirmation.
    pub(crate) fn note_carried(&mut self, id: &RulingId, by: MemberIndex, envelope: Option<&Arc<[u8]>>) {
        let Some(carriers) = self.stops.get_mut(id) else { return };
        match envelope {
            Some(envelope) => carriers.insert(by, envelope.clone()),
            None => carriers.remove(&by),
        };
    }

    /// The next approvals and vetoes to send, so that successive catch-ups cycle through all of them.
    pub(crate) fn next_to_send(&mut self, most: usize) -> Vec<RulingId> {
        let later = self.all.range(keys_after(self.last_sent.as_ref())).map(|(id, _)| id);
        let next: Vec<RulingId> = later.filter(|id| id.event.is_some()).take(most).cloned().collect();
        self.last_sent = next.last().filter(|_| next.len() == most).cloned();
        next
    }
}
