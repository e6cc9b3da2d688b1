//! The conditions that keep this signer from approving and signing: a halt, the handshake, a quarantine, an unconfirmed
//! policy, and a move between groups.

pub(crate) mod halt;
pub(crate) mod moving;
pub(crate) mod owners;
pub(crate) mod quarantine;
pub(crate) mod tags;

use std::mem::take;

use self::tags::ActiveTags;
use crate::prelude::*;

// A signer whose database has lost epochs jumps this far above its own epoch that a peer shows it. That exceeds the
// number of its starts, so the new epoch is above every lost one.
const LEAP: u64 = 1 << 20;
// One jump is enough to pass all lost epochs. A second one allows for messages that were still in flight.
const MAX_EPOCH_JUMPS: u8 = 2;

#[readonly::make]
#[derive(Default)]
pub(crate) struct Readiness {
    pub halt: Option<Halt>,
    /// The admin commands that removed a protection, the oldest first.
    pub interventions: Vec<Intervention>,
    /// Enough peers have sent a valid hello since the start.
    pub handshake_done: bool,
    pub first_start: FirstStart,
    pub quarantine: Option<Quarantine>,
    /// Whether cancels, vetoes, freezes or a timelock may be lost. A quarantine lasts until this is `Kept`.
    pub prohibitions: Prohibitions,
    pub past: Past,
    /// The state of the move from the predecessor, if the group has one.
    pub succession: Option<Succession>,
    /// When chain and wallet last agreed, the move was final and only the predecessor's history was missing.
    pub lacks_only_history: bool,
    /// The successor's address, as this member's administrator confirmed it.
    pub confirmed_successor: Option<Script>,
    /// Whether this member approved a transaction that moves funds to the successor and may still become final.
    pub is_migrating: bool,
    /// The newest policy of this member's owners, if it has any.
    pub signed_policy: Option<SignedPolicyRecord>,
    /// The policy in `signed_policy` has rules that this version cannot read.
    pub is_policy_unread: bool,
    /// The timelock of the owners' policy changes.
    pub delay: Option<igra_group::Period>,
    /// This member's endorsement of the newest policy.
    pub endorsement: Option<igra_tx::Signature>,
    /// A value derived from this member's key. It is stored with a confirmed policy, so a forged database lacks it.
    stamp: Option<igra_group::Digest>,
    /// Shows that nobody else has written the database, if it is the hash of `stamp`.
    own_database: Option<igra_group::Digest>,
    began_empty: bool,
    /// The alarms, commands and holds that `halt` consists of.
    pub halt_stops: HaltStops,
    /// The database is a copy whose original may still run, so this signer stays disconnected from its peers.
    pub is_copy: bool,
    /// Whether this process has seen `prohibitions` as `Lost`. A database is rolled back only while no process runs, so a
    /// further sign of a rollback then means the same loss, and needs no second confirmation.
    pub has_doubted: bool,
    /// A sign that the database lost something in an epoch below this one starts no new quarantine.
    pub recovered_below: u64,
    /// The tag of the last quarantine that has ended in this process.
    pub last_tag: Option<Tag>,
    /// How often this process jumped to a higher epoch because its database had lost one.
    epoch_jumps: u8,
    /// Random bytes for a quarantine tag were requested and have not arrived yet.
    drawing: bool,
    active_tags: ActiveTags,
}

impl Readiness {
    pub(crate) fn restore<R: Rules>(records: &mut Records, setup: &Setup<R>, out: &mut Out) -> Self {
        let mut readiness = Self {
            halt_stops: take(&mut records.halt_stops).restore(records.halt.as_ref()),
            halt: records.halt.take(),
            is_copy: records.is_copy,
            has_doubted: records.prohibitions == Prohibitions::Lost,
            recovered_below: records.past.map_or(0, |past| past.swept_from),
            interventions: take(&mut records.interventions),
            first_start: records.first_start.unwrap_or_default(),
            quarantine: records.quarantine.take(),
            prohibitions: records.prohibitions,
            past: records.past.unwrap_or_default(),
            confirmed_successor: records.successor.take(),
            signed_policy: records.signed_policy.take(),
            own_database: records.own_database,
            began_empty: records.is_empty,
            ..Self::default()
        };
        // The database is empty. The node will show whether this is the first start, or records were lost.
        if records.epoch == 0 {
            readiness.set_first_start(FirstStart::Undecided, out);
        }
        // A start in quarantine needs a new tag, because the database may have been rolled back again.
        if let Some(quarantine) = readiness.quarantine.as_mut().filter(|_| R::holds(Rule::FreshTag)) {
            quarantine.tag = None;
        }
        if let Some(predecessor) = setup.group.predecessor() {
            readiness.inherit(predecessor.id(), records.succession, records.epoch == 0, out);
        }
        readiness
    }

    pub(crate) fn end_handshake(&mut self) {
        self.handshake_done = true;
    }

    /// Handles a message that another process signed with this member's key. During the handshake, or if the database
    /// may have lost epochs, the message may be this signer's own from before a rollback, and the result is the epoch
    /// to jump to. None means that a second copy of this signer is running.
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

    /// Records and reports an admin command that removed a protection.
    pub(crate) fn intervene(&mut self, intervention: Intervention, out: &mut Out) {
        self.interventions.push(intervention.clone());
        out.write(Row::interventions(&self.interventions));
        out.note(Note::Intervened(intervention));
    }

    /// Removes the last intervention if it has this kind and reason, so that its continuation can replace it.
    pub(crate) fn forget_last_intervention(&mut self, kind: InterventionKind, reason: &str) {
        self.interventions.pop_if(|last| last.kind == kind && last.reason == reason);
    }

    pub(crate) fn has_had(&self, kind: InterventionKind) -> bool {
        self.interventions.iter().any(|intervention| intervention.kind == kind)
    }
}
