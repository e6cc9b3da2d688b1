//! Everything is lost and restored from a backup that nobody marks, after all nodes have forgotten what came since.
//!
//! The administrators do what the runbook says. They release a member that waits for nothing but its history, and clients
//! send all their requests again. Only later do they find a file with the history.

use std::collections::BTreeMap;

use igra_core::{EndedEvent, Input, Missing, PastEvent, rules::Rules};
use igra_group::MemberIndex;
use igra_tx::ProposalKind;

use crate::{
    fault::Fault,
    feed::Fact,
    keys::DEPTHS,
    world::{ScheduledEvent, World},
};

/// How long a released member runs without its history.
const WITHOUT_HISTORY_MS: u64 = 10_000;
/// How long an administrator leaves it to the peers to restore a member's stops.
const UNCONFIRMED_MS: u64 = 8_000;

/// The backup, and the requests that clients will repeat.
#[derive(Default)]
pub(crate) struct TotalLoss {
    /// How many durable batches each disk had.
    backup: BTreeMap<MemberIndex, usize>,
    facts: BTreeMap<u64, Fact>,
    /// Since when each member has needed a confirmation.
    unconfirmed: BTreeMap<MemberIndex, u64>,
    pub has_happened: bool,
}

impl TotalLoss {
    pub(crate) fn is_told(&mut self, fact: Fact) {
        self.facts.entry(fact.id).or_insert(fact);
    }
}

impl<R: Rules> World<R> {
    pub(crate) fn back_up_everything(&mut self) {
        self.tell("world", |_| "all disks are copied".to_owned());
        self.total_loss.backup =
            self.signers.iter().map(|(member, signer)| (*member, signer.disk.copies())).collect();
    }

    /// Stops all members for longer than nodes remember, and puts the copies in the place of their disks.
    pub(crate) fn lose_everything(&mut self) {
        self.tell("world", |_| "all disks are replaced by their copies".to_owned());
        self.total_loss.has_happened = true;
        for (member, kept) in self.total_loss.backup.clone() {
            self.hit(Fault::RestoredOld, member);
            self.leaves(member);
            self.revert_disk(member, kept);
        }
        let all_are_back = self.signers.values().map(|signer| signer.away_until).max().unwrap_or(self.time);
        self.repeat_requests(all_are_back + 1);
    }

    /// Releases the members that wait for nothing but their history. Their coins are then swept.
    pub(crate) fn release_swept(&mut self) {
        if !self.total_loss.has_happened {
            return;
        }
        for member in self.members() {
            let quarantine =
                self.signers[&member].coordinator.as_ref().and_then(|signer| signer.view().quarantine);
            if quarantine.is_some_and(|quarantine| quarantine.missing == [Missing::History]) {
                self.repeat_stops(member);
                self.input(
                    member,
                    Input::ReleaseQuarantine { reason: "no member knows the history".to_owned() },
                );
                self.repeat_requests(self.time + 1);
                self.at(self.time + WITHOUT_HISTORY_MS, ScheduledEvent::HistoryFound(member));
            }
        }
    }

    /// Lets the peers report their health to a member that waits for a confirmation. If that is not enough, its
    /// administrator gives one.
    pub(crate) fn confirm_stores(&mut self) {
        if self.checks.went_back.is_empty() && !self.checks.had_quarantine {
            return;
        }
        for member in self.members() {
            let signer = self.signers[&member].coordinator.as_ref();
            let quarantine = signer.and_then(|signer| signer.view().quarantine);
            if quarantine.is_none_or(|quarantine| !quarantine.missing.contains(&Missing::Confirmation)) {
                self.total_loss.unconfirmed.remove(&member);
                continue;
            }
            if self.time < *self.total_loss.unconfirmed.entry(member).or_insert(self.time) + UNCONFIRMED_MS {
                self.others(member).into_iter().for_each(|peer| self.input(peer, Input::TellHealth));
            } else {
                self.repeat_stops(member);
                self.input(member, Input::ConfirmRecords { reason: "all stops are repeated".to_owned() });
            }
        }
    }

    /// Gives a member the history, as the chain has it.
    pub(crate) fn give_history(&mut self, member: MemberIndex) {
        let through = self.chain.highest().saturating_sub(DEPTHS.final_);
        let mut events = Vec::new();
        for (daa_score, signed) in
            self.chain.payments(&self.group).into_iter().filter(|(daa, _)| *daa <= through)
        {
            let (transaction, kind) = (signed.id(), signed.proposal.kind);
            for (place, event) in signed.proposal.events.iter().copied().enumerate() {
                let paid = signed.proposal.outputs.get(place).filter(|_| kind == ProposalKind::Pay);
                events.push(PastEvent {
                    ended: EndedEvent { event, transaction, kind, daa_score },
                    recipient: paid.and_then(|paid| paid.script.to_address(self.group.network())),
                    amount_sompi: paid.map(|paid| paid.amount.0.to_string()),
                    stops: None,
                });
            }
        }
        let reason = "from an explorer".to_owned();
        self.input(member, Input::PastEvents { events, reason: reason.clone() });
        self.input(member, Input::HistoryKnown { through, reason });
    }

    pub(crate) fn repeat_requests(&mut self, at: u64) {
        for fact in self.total_loss.facts.clone().into_values() {
            self.at(at, ScheduledEvent::Event(fact));
        }
    }
}
