//! Exchanges the ends of the members' audit logs. Each member keeps the newest signed report of every other member.

use super::Audit;
use crate::prelude::*;

// The shortest time between two alarms about one member's log. Otherwise a dishonest member could raise them without
// end.
const ALARM_PAUSE: Millis = Millis(3_600_000);

impl Audit {
    /// When to tell the others next.
    pub(crate) fn deadline(&self) -> Option<Millis> {
        (self.told != self.durable).then_some(self.tell_at)
    }

    /// Tells the others where this member's log ends, once it has grown. Only entries that are certainly on disk are
    /// reported. Otherwise the log would look cut after a power failure.
    pub(crate) fn tell_due(&mut self, setup: &Setup<impl Rules>, out: &mut Out) {
        if self.deadline().is_some_and(|deadline| deadline <= setup.now.monotonic) {
            (self.told, self.tell_at) = (self.durable, setup.after(setup.timing.catch_up));
            out.send(To::All, &Message::Audit(self.told));
        }
    }

    /// A peer may have missed where this signer's log ends.
    pub(crate) fn tell_again(&mut self) {
        self.told = AuditHead::EMPTY;
    }

    /// Takes the report of another member, and raises an alarm if its log has lost or changed entries.
    pub(crate) fn take_head(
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
                // Its store may have lost entries without noticing it. Its own earlier message shows that.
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

    /// Shows a member that has started again its own last report about its log. Somebody may have changed the log while
    /// the member was stopped, and made all later hashes anew. Only the member itself can notice that, because its log
    /// did not become shorter.
    pub(crate) fn show_head(&self, to: MemberIndex, out: &mut Out) {
        self.peers.get(&to).into_iter().for_each(|log| out.relay(to, log.envelope.clone()));
    }

    /// Another member shows an earlier report of this member about its log. Reports from the present epoch need no
    /// check.
    pub(crate) fn check_own_head(&mut self, epoch: u64, head: AuditHead, archive: &Archive, out: &mut Out) {
        let entry = || archive.value(Family::Audit, &AuditEntry::key(head.number));
        if epoch == out.epoch
            || head.number <= self.log.lost
            || entry().is_some_and(|entry| AuditHash::of(&entry) == head.hash)
        {
            return;
        }
        // This is recorded together with the entry for the alarm.
        self.log.lost = head.number;
        out.alarm(Alarm::OwnLogCut { had: head.number, has: self.log.head.number });
    }
}
