//! Accepts payment requests from clients, unless the signer lacks the memory or disk space for new ones.

use igra_core::{Input, Intake, VerifiedEvent};

use super::{Signer, Turn};
use crate::runtime::handle::{NoAnswer, Submitted};

impl Signer {
    /// Passes the request to the core. The memory and disk limits do not apply to a request that is already known.
    pub(crate) fn accept_event(
        &mut self,
        event: VerifiedEvent,
        turn: &mut Turn,
    ) -> Result<Submitted, NoAnswer> {
        if let Some(halt) = self.coordinator.halted() {
            return Ok(Submitted::Halted(halt.clone()));
        }
        let key = event.payment.event;
        let is_full = self.coordinator.memory_of_events() >= self.event_memory_limit;
        let intake = match self.coordinator.intake(&event, self.clock.now()) {
            Intake::New | Intake::Denied(_) | Intake::Full { .. } if self.coordinator.has_moved() => {
                return Err(NoAnswer::Moved);
            }
            // Denied requests are written to the database too.
            Intake::New | Intake::Denied(_) if self.disk.room().is_short() => {
                return Err(NoAnswer::DiskNearlyFull);
            }
            Intake::New if is_full => Intake::Full { waiting: self.coordinator.open_count() },
            intake => {
                let _ = self.input(Input::Event(event), turn);
                intake
            }
        };
        Ok(Submitted::Answered(intake, self.coordinator.session(&key).map(Box::new)))
    }
}
