//! The network between members, which loses, repeats, delays and reorders messages.

use std::collections::BTreeSet;

use igra_core::{Input, rules::Rules};
use igra_group::MemberIndex;
use rand::Rng;

use crate::{
    fault::Fault,
    keys::name,
    world::{ScheduledEvent, World},
};

const PARTED_MS: u64 = 8_000;
const MAX_HELD: usize = 500;
const DELAY_MS: u64 = 5_000;
const REORDER_MS: u64 = 1_000;

/// Which members cannot reach each other now.
#[derive(Debug, Default)]
pub(crate) struct Network {
    /// One side of a partition.
    cut: BTreeSet<MemberIndex>,
    /// A member that can send, but that nothing reaches.
    deaf: Option<MemberIndex>,
    /// Messages that are held back until the network heals, if they are kept at all.
    held: Option<Vec<(MemberIndex, Vec<u8>)>>,
}

/// The way that a message takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Way {
    Gossip,
    Stream,
}

impl Network {
    fn apart(&self, from: MemberIndex, to: MemberIndex) -> bool {
        self.cut.contains(&from) != self.cut.contains(&to) || self.deaf == Some(to)
    }

    fn hold(&mut self, to: MemberIndex, envelope: &[u8]) {
        if let Some(held) = self.held.as_mut().filter(|held| held.len() < MAX_HELD) {
            held.push((to, envelope.to_vec()));
        }
    }
}

impl<R: Rules> World<R> {
    /// Sends signed bytes. In the first phase they may be lost, delayed, repeated and reordered.
    pub(crate) fn transmit(&mut self, from: MemberIndex, to: MemberIndex, envelope: &[u8], way: Way) {
        if let Some(recorder) = &mut self.recorder {
            recorder.said(&self.group, envelope);
        }
        if self.network.apart(from, to) {
            return self.network.hold(to, envelope);
        }
        let lost = match way {
            Way::Gossip => self.chaos && self.rng.gen_range(0..1_000) < self.scenario.gossip_loss,
            Way::Stream => false,
        };
        if lost || self.strikes(Fault::Loss, to) {
            return;
        }
        let copies = if self.strikes(Fault::Duplicate, to) { 2 } else { 1 };
        for _ in 0..copies {
            let late = if self.strikes(Fault::Delay, to) { DELAY_MS } else { 0 };
            let most = if self.strikes(Fault::Reorder, to) { REORDER_MS } else { self.scenario.latency_ms };
            let at = self.time + late + self.rng.gen_range(0..=most);
            self.at(at, ScheduledEvent::Deliver { to, envelope: envelope.to_vec() });
        }
    }

    pub(crate) fn deliver(&mut self, to: MemberIndex, envelope: Vec<u8>) {
        // A liar's coordinator would halt at the first of the liar's own lies.
        if !self.overhear(to, &envelope) {
            return;
        }
        self.input_to_twin(to, Input::Received(envelope.clone()));
        self.input(to, Input::Received(envelope));
    }

    /// Sometimes parts the network.
    pub(crate) fn part(&mut self) {
        let members = self.members();
        let deaf = members[self.rng.gen_range(0..members.len())];
        if self.strikes(Fault::OneWay, deaf) {
            self.tell("world", |_| format!("{} hears nobody", name(deaf)));
            self.network.deaf = Some(deaf);
            self.soon(PARTED_MS, ScheduledEvent::Heal);
        }
        if members.len() > 1 && self.strikes_all(Fault::Partition) {
            let side = self.rng.gen_range(1..members.len());
            self.network.cut = members.into_iter().take(side).collect();
            self.tell("world", |world| format!("the network parts {:?} from the others", world.network.cut));
            self.network.held = Some(Vec::new());
            self.soon(PARTED_MS, ScheduledEvent::Heal);
        }
    }

    /// All members reach each other again. Messages that were held back are lost, or come all at once.
    pub(crate) fn heal(&mut self) {
        let network = std::mem::take(&mut self.network);
        let held = network.held.unwrap_or_default();
        if held.is_empty() || !self.strikes_all(Fault::HealStorm) {
            return;
        }
        self.tell("world", |_| format!("the network heals, {} messages come at once", held.len()));
        for (to, envelope) in held {
            self.soon(20, ScheduledEvent::Deliver { to, envelope });
        }
    }
}
