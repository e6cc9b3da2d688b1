//! Holds what keeps this signer from making promises: halt, handshake, quarantine, an unconfirmed policy, and the move
//! between groups.

pub(crate) mod halt;
pub(crate) mod moving;
pub(crate) mod owners;
pub(crate) mod quarantine;
pub(crate) mod tags;

use std::mem::take;

use self::tags::ActiveTags;
use crate::prelude::*;

// A signer whose store lost epochs jumps this far above an epoch that it is shown. That is more than the number of its
// starts, so it is above every epoch that the store lost.
const LEAP: u64 = 1 << 20;
// One jump is enough to be above all lost epochs. A second one allows for messages that were on their way.
const MAX_EPOCH_JUMPS: u8 = 2;

/// Everything that keeps this signer from making promises.
#[readonly::make]
#[derive(Default)]
pub(crate) struct Readiness {
    pub halt: Option<Halt>,
    /// The interventions of administrators, the oldest first.
    pub interventions: Vec<Intervention>,
    /// Enough others have said hello since the start.
    pub handshake_done: bool,
    pub first_start: FirstStart,
    pub quarantine: Option<Quarantine>,
    /// A quarantine lasts until they are kept.
    pub prohibitions: Prohibitions,
    pub past: Past,
    /// The state of the move from the predecessor, if the group has one.
    pub inheritance: Option<Succession>,
    /// When chain and wallet last fitted, the move was final, and only the predecessor's history was missing.
    pub lacks_only_history: bool,
    /// The successor's address, as this member's administrator confirmed it.
    pub confirmed_successor: Option<Script>,
    /// Whether this member has approved a migration that is not dead.
    pub is_migrating: bool,
    /// The newest policy of this member's owners, if it has any.
    pub owned: Option<Owned>,
    /// That policy has rules that this version cannot read.
    pub is_policy_unread: bool,
    /// How long a looser policy of these owners waits.
    pub delay: Option<igra_group::Period>,
    /// The value with which this member marks a confirmation as its own.
    stamp: Option<igra_group::Digest>,
    halt_orders: HaltOrders,
    /// How often this process jumped to a higher epoch because its store had lost one.
    epoch_jumps: u8,
    /// Random bytes for a tag were requested and have not come yet.
    drawing: bool,
    active_tags: ActiveTags,
}

impl Readiness {
    pub(crate) fn restore<R: Rules>(records: &mut Records, setup: &Setup<R>, out: &mut Out) -> Self {
        let mut readiness = Self {
            halt: records.halt.take(),
            halt_orders: take(&mut records.halt_orders),
            interventions: take(&mut records.interventions),
            first_start: records.first_start.unwrap_or_default(),
            quarantine: records.quarantine.take(),
            prohibitions: records.prohibitions,
            past: records.past.unwrap_or_default(),
            confirmed_successor: records.successor.take(),
            owned: records.owned.take(),
            ..Self::default()
        };
        // A new store has no records. The node will show whether this was the first start, or whether records got lost.
        if records.epoch == 0 {
            readiness.set_first_start(FirstStart::Undecided, out);
        }
        // A start in quarantine needs another tag, because the store may have gone back in time once more.
        if let Some(quarantine) = readiness.quarantine.as_mut().filter(|_| R::holds(Rule::FreshTag)) {
            quarantine.tag = None;
        }
        if let Some(predecessor) = setup.group.predecessor() {
            readiness.inherit(predecessor.id(), records.inheritance, records.epoch == 0, out);
        }
        readiness
    }

    pub(crate) fn end_handshake(&mut self) {
        self.handshake_done = true;
    }

    /// Handles a message of another process with this member's key. During the handshake, or if the store may have lost
    /// epochs, it shows that the store was further before. This returns the epoch to jump to. Otherwise a second copy
    /// of this signer is running now.
    pub(crate) fn jump_above(&mut self, epoch: u64) -> Option<u64> {
        if !self.handshake_done {
            return Some(epoch.saturating_add(1));
        }
        let may_have_lost = self.quarantine.is_some() || self.first_start == FirstStart::Undecided;
        (may_have_lost && self.epoch_jumps < MAX_EPOCH_JUMPS).then(|| {
            (self.epoch_jumps, self.handshake_done) = (self.epoch_jumps + 1, false);
            epoch.saturating_add(LEAP)
        })
    }

    /// Records what an administrator did, for people.
    pub(crate) fn intervene(&mut self, intervention: Intervention, out: &mut Out) {
        self.interventions.push(intervention.clone());
        out.write(Row::interventions(&self.interventions));
        out.note(Note::Intervened(intervention));
    }

    /// Makes room for an intervention that continues the last one.
    pub(crate) fn forget_last_intervention(&mut self, kind: InterventionKind, reason: &str) {
        self.interventions.pop_if(|last| last.kind == kind && last.reason == reason);
    }

    pub(crate) fn has_had(&self, kind: InterventionKind) -> bool {
        self.interventions.iter().any(|intervention| intervention.kind == kind)
    }
}
