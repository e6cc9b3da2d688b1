//! Predicts the outcome of a payment request that arrived now, without changing any state.

use super::spending_limits::HeldBy;
use crate::{
    coordinator::Coordinator, facts::events::intake::Intake, parts::events::session::Dates, prelude::*,
};

/// The predicted outcome of a payment request that arrived now, according to this signer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Forecast {
    /// This signer would approve the payment at once.
    Allowed {
        /// The fee of a transaction with only this payment.
        fee: Sompi,
    },
    /// The request would be stored and held.
    Held {
        /// The first rule of the policy that holds the request.
        denial: Denial,
        /// All spending limits that the payment would exceed now.
        by: Vec<HeldBy>,
    },
    /// The request would be stored, and wait for funds.
    LacksFunds {
        /// The amount of the payment, with the fee if that is known.
        needed: Sompi,
        /// The amount that this signer could spend on the payment now.
        available: Sompi,
    },
    /// The request would be stored, but no transaction can be built for it now.
    NoTransaction {
        /// The stable name of the obstacle.
        code: &'static str,
        /// The obstacle in words, with its details.
        why: String,
    },
    /// The request would be stored, and wait until this signer may approve payments.
    NotReady {
        code: RefusalCode,
        /// The reason in words.
        why: String,
    },
    /// This signer would reject the request from a client, because a rule of the policy denies it.
    Denied(Denial),
    /// The request would be rejected, because too many requests of its source are waiting.
    Full {
        /// The limit on waiting requests of that source.
        waiting: usize,
    },
    /// The request's id was already used with another payload.
    Replayed {
        /// The hash of the payload that came with the id first.
        first: PayloadHash,
    },
    /// The request is already known, and is in this state.
    Known(SessionState),
}

impl<R: Rules> Coordinator<R> {
    /// Predicts the outcome of the payment request if it arrived now.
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
        match self.facts().evaluate_policy(
            event,
            Dates::of_unknown(None, now.utc),
            false,
            &Beside::NOTHING,
            now.utc,
        ) {
            Verdict::Allow => {}
            Verdict::Hold { denial, .. } => {
                return Forecast::Held { denial, by: self.exceeded_limits(event, now.utc) };
            }
            Verdict::Deny { denial } => return Forecast::Denied(denial),
        }
        if let Err(refusal) = self.facts().may_sign(ProposalKind::Pay) {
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

    /// Whether this signer would store the payment request if it arrived now, and if not, why.
    pub fn intake(&self, event: &VerifiedEvent, now: Now) -> Intake {
        self.facts().intake_at(event, &self.facts().stage(&event.payment.event), self.clock.correct(now))
    }
}
