//! Exchanges the heads (newest entries) of the members' audit logs. Each member keeps every peer's last signed report.

use super::Audit;
use crate::prelude::*;

// The shortest time between two alarms about one member's log, so that a dishonest member cannot cause a flood.
const ALARM_PAUSE: Millis = Millis(3_600_000);

impl Audit {
    /// When the next report of the log's head is due. None if the head has not changed.
    pub(crate) fn deadline(&self) -> Option<Millis> {
        (self.told != self.durable).then_some(self.tell_at)
    }

    /// Sends the head of this member's log to the peers, once the log has grown. Only entries that are certainly on
    /// disk are reported. Otherwise the log would look truncated after a power failure.
    pub(crate) fn send_due_head(&mut self, setup: &Setup<impl Rules>, out: &mut Out) {
        if self.deadline().is_some_and(|deadline| deadline <= setup.now.monotonic) {
            (self.told, self.tell_at) = (self.durable, setup.after(setup.timing.catch_up));
            out.send(To::All, &Message::Audit(self.told));
        }
    }

    /// Schedules the report of the head again, because a peer may have missed it.
    pub(crate) fn schedule_resend(&mut self) {
        self.told = AuditHead::EMPTY;
    }

    /// Stores a member's report of its head, and raises an alarm if its log has lost or changed entries.
    pub(crate) fn store_peer_head(
        &mut self,
        from: MemberIndex,
        mut log: PeerLog,
        now: Millis,
        out: &mut Out,
    ) -> Result<(), Ignored> {
        if let Some(known) = self.peers.get(&from) {
            // Messages may arrive out of order.
            if log.at <= known.at {
                return Err(Ignored::Duplicate);
            }
            let (had, has) = (known.head.number, log.head.number);
            let is_cut = log.head != known.head && has <= had;
            log.cuts = known.cuts.saturating_add(is_cut.into());
            if is_cut {
                // The member may not have noticed the loss. Its own earlier report proves the loss to it.
                self.show_head(from, out);
            }
            if is_cut && self.alarmed.get(&from).is_none_or(|last| last.plus(ALARM_PAUSE) <= now) {
                self.alarmed.insert(from, now);
                out.alarm(Alarm::LogCut { member: from, had, has });
            }
        }
        out.write(Row::peer_log(from, &log));
        self.peers.insert(from, log);
        Ok(())
    }

    /// Sends a restarted member its own last report of its head. Only the member can notice that somebody changed its
    /// log while it was stopped and recomputed all later hashes, because the log did not become shorter.
    pub(crate) fn show_head(&self, to: MemberIndex, out: &mut Out) {
        self.peers.get(&to).into_iter().for_each(|log| out.relay(to, log.envelope.clone()));
    }

    /// Compares the log with this member's own head report from an earlier epoch, which a peer has sent back. Returns
    /// whether the log has lost that entry.
    pub(crate) fn check_own_head(
        &mut self,
        epoch: u64,
        head: AuditHead,
        archive: &Archive,
        out: &mut Out,
    ) -> bool {
        let entry = || archive.value(Family::Audit, &AuditEntry::key(head.number));
        if epoch == out.epoch
            || head.number <= self.log.lost
            || entry().is_some_and(|entry| AuditHash::of(&entry) == head.hash)
        {
            return false;
        }
        // `lost` is written together with the audit entry for the alarm.
        self.log.lost = head.number;
        out.alarm(Alarm::OwnLogCut { had: head.number, has: self.log.head.number });
        true
    }
}
