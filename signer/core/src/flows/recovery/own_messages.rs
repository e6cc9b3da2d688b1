//! Handles messages with this member's own signature. They are echoes of this process's messages, or they prove that
//! the database was rolled back or that a second copy of this signer runs.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    pub(crate) fn on_own_message(
        &mut self,
        header: &Header,
        body: &[u8],
        envelope: &[u8],
    ) -> Result<(), Ignored> {
        let message = Message::decode(header.kind, body);
        if let Some(Message::Audit(head)) = message
            && self.audit.check_own_head(header.epoch, head, &self.archive, &mut self.out)
            && header.epoch < self.out.epoch
            && header.epoch >= self.readiness.recovered_below
        {
            self.on_rolled_back();
        }
        if self.out.is_from_other_copy(header, body) {
            self.on_foreign_epoch(header.epoch);
        } else if header.epoch == self.out.epoch
            && let Some(Message::Rulings(told)) = message
        {
            self.note_own_stops(&told, envelope);
            return Ok(());
        }
        if let Some(Message::Approve(approve)) = message {
            self.on_own_approval(header.epoch, &approve);
        }
        self.count_hellos();
        Err(Ignored::OwnMessage)
    }

    /// Checks that the database has an approval of this member that a peer forwards. The last sweep tag covers the
    /// approvals from before its epoch, so seeing those again does not require a new tag.
    fn on_own_approval(&mut self, epoch: u64, approve: &Approve) {
        if self.archive.promised(approve.promise) == Some(approve.proposal) {
            return;
        }
        if approve.promise > self.signing_records.last {
            self.signing_records.skip_to(approve.promise);
            self.readiness.note_lost_promise(approve.promise, &mut self.out);
        }
        if epoch < self.readiness.past.swept_from {
            return;
        }
        self.raise_alarm(Alarm::OwnPromiseUnknown { promise: approve.promise });
        self.enter_quarantine(QuarantineCause::PromiseUnknown);
    }

    fn on_foreign_epoch(&mut self, epoch: u64) {
        let Some(above) = self.readiness.jump_above(epoch) else {
            return self.raise_alarm(Alarm::OwnEpochUnknown { epoch });
        };
        self.out.enter_epoch(above);
        self.enter_quarantine(QuarantineCause::EpochUnknown);
        self.greet_all();
    }
}
