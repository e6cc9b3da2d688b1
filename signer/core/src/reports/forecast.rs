//! Predicts what would happen to an event that came in now, without changing anything.

use super::budgets::HeldBy;
use crate::{
    coordinator::Coordinator, facts::events::intake::Intake, parts::events::session::Dates, prelude::*,
};

/// The prediction for an event that came in now, as far as this signer can tell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Forecast {
    /// This signer would approve a payment at once. Alone in its transaction it would cost this fee.
    Allowed {
        /// The fee of that transaction.
        fee: Sompi,
    },
    /// It would be taken, and held.
    Held {
        /// The first rule of the policy that holds it.
        denial: Denial,
        /// All volumes that have no room for it now.
        by: Vec<HeldBy>,
    },
    /// It would be taken, and wait for coins.
    LacksFunds {
        /// The amount of the payment, with the fee if that is known.
        needed: Sompi,
        /// The amount that this signer could spend on it now.
        available: Sompi,
    },
    /// It would be taken, and no transaction can be made for it now.
    NoTransaction {
        /// The stable name of the obstacle.
        code: &'static str,
        /// The obstacle in words, with its details.
        why: String,
    },
    /// It would be taken, and wait until this signer may approve payments.
    NotReady {
        /// The reason why this signer may not approve payments.
        code: RefusalCode,
        /// The same in words.
        why: String,
    },
    /// This signer would not take it from a client: a rule of the policy denies it.
    Denied(Denial),
    /// It would not be taken, because too many events of its source are waiting.
    Full {
        /// The limit for waiting events of that source.
        waiting: usize,
    },
    /// Its id came before with another payload.
    Replayed {
        /// The hash of the payload that came with the id first.
        first: PayloadHash,
    },
    /// It came before, and is in this state.
    Known(SessionState),
}

impl<R: Rules> Coordinator<R> {
    /// Predicts what would happen to the event if it came in now.
    pub fn forecast(&self, event: &VerifiedEvent, now: Now) -> Forecast {
        match self.intake(event, now) {
            Intake::New => self.forecast_new(event, self.clock.correct(now)),
            Intake::Same(state) => Forecast::Known(state),
            Intake::Final(_) => Forecast::Known(self.facts().state_of(&event.payment.event)),
            Intake::Replayed { first } => Forecast::Replayed { first },
            Intake::Denied(denial) => Forecast::Denied(denial),
            Intake::Full { waiting } => Forecast::Full { waiting },
        }
    }

    fn forecast_new(&self, event: &VerifiedEvent, now: Now) -> Forecast {
        match self.facts().judge(event, Dates::of_unknown(None, now.utc), false, &[], now.utc) {
            Verdict::Allow => {}
            Verdict::Hold { denial, .. } => {
                return Forecast::Held { denial, by: self.held_by(event, now.utc) };
            }
            Verdict::Deny { denial } => return Forecast::Denied(denial),
        }
        if let Err(refusal) = self.facts().may_promise(ProposalKind::Pay) {
            return Forecast::NotReady { code: refusal.code, why: refusal.detail };
        }
        if !self.chain.synced {
            let why = "this member's Kaspa node is not synced".to_owned();
            return Forecast::NotReady { code: RefusalCode::NodeNotSynced, why };
        }
        let avoid = self.facts().coins_of_others(&BTreeSet::new());
        match self.facts().draft(Purpose::Pay(std::slice::from_ref(&event.payment)), &avoid, &[]) {
            Ok(proposal) => Forecast::Allowed { fee: proposal.fee().unwrap_or_default() },
            Err(DraftError::NotEnoughFunds { needed, available }) => {
                Forecast::LacksFunds { needed, available }
            }
            Err(error) => Forecast::NoTransaction { code: error.code(), why: error.to_string() },
        }
    }

    /// How this signer would treat the event if it came in now.
    pub fn intake(&self, event: &VerifiedEvent, now: Now) -> Intake {
        self.facts().intake_at(event, &self.facts().stage(&event.payment.event), self.clock.correct(now))
    }
}
