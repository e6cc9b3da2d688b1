//! Takes events from clients, unless the signer has no room for new ones.

use igra_core::{Input, Intake, VerifiedEvent};

use super::{Signer, Turn};
use crate::handle::{NoAnswer, Submitted};

impl Signer {
    /// Hands the event to the core. An event that is known already needs no room.
    pub(crate) fn take_event(
        &mut self,
        event: VerifiedEvent,
        turn: &mut Turn,
    ) -> Result<Submitted, NoAnswer> {
        if let Some(halt) = self.coordinator.halted() {
            return Ok(Submitted::Halted(halt.clone()));
        }
        let key = event.payment.event;
        let is_full = self.coordinator.memory_of_events() >= self.room_for_events;
        let intake = match self.coordinator.intake(&event, self.clock.now()) {
            Intake::New | Intake::Denied(_) | Intake::Full { .. } if self.coordinator.has_moved() => {
                return Err(NoAnswer::Moved);
            }
            // Denied events are written down as well.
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
