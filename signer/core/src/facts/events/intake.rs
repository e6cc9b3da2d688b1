//! Decides whether this signer stores a new request.

use crate::{
    facts::{Facts, chain::paid::other_payload},
    parts::events::{Stage, session::Dates},
    prelude::*,
};

/// How this signer would treat a payment request that arrived now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Intake {
    /// The request would be stored.
    New,
    /// The same request is known, and is in this state.
    Same(SessionState),
    /// The event key is known with another payload.
    Replayed {
        /// The hash of the first payload.
        first: PayloadHash,
    },
    /// The policy forbids the payment, and waiting would not help.
    Denied(Denial),
    /// This final transaction paid or voided the request.
    Final(TransactionId),
    /// The request would be rejected, because too many requests of its source are waiting.
    Full {
        /// The source's limit for waiting requests.
        waiting: usize,
    },
}

impl<R: Rules> Facts<'_, R> {
    /// The policy's limit, if the request's source has so many waiting requests that no client may add one. For
    /// requests from peers the limit is n times as high, because each member accepts requests from clients.
    pub(crate) fn limit_reached(&self, event: &VerifiedEvent, from_peer: bool) -> Option<usize> {
        let most =
            usize::try_from(self.policy.rules.sources.get(&event.source)?.most_waiting).unwrap_or(usize::MAX);
        let apis = if from_peer { self.setup.members() } else { 1 };
        (self.events.waiting.of_source(&event.source) >= most.saturating_mul(apis)).then_some(most)
    }

    pub(crate) fn intake_at(&self, event: &VerifiedEvent, stage: &Stage, now: Now) -> Intake {
        let (key, payload) = (event.payment.event, event.payment.payload);
        let replays = |first: Option<&Payment>| {
            other_payload(first?, &event.payment).map(|first| Intake::Replayed { first })
        };
        let unless_replayed = |intake| replays(self.accepted_payment(&key).as_ref()).unwrap_or(intake);
        let known = |first| {
            if first == payload { Intake::Same(self.state_of(&key)) } else { Intake::Replayed { first } }
        };
        match stage {
            Stage::Ended(tombstone) => {
                replays(tombstone.payment.as_ref()).unwrap_or(Intake::Final(tombstone.transaction))
            }
            Stage::Open(session) => unless_replayed(known(session.event.payment.payload)),
            Stage::Unloaded => unless_replayed(known(self.archive.read_event(&key).event.payment.payload)),
            Stage::Closed(note) => unless_replayed(self.intake_of_unknown(event, Some(note), now)),
            Stage::Unknown => unless_replayed(self.intake_of_unknown(event, None, now)),
        }
    }

    /// The result for a request that is not open in memory. `note` is its `Closed` record, if it has one.
    fn intake_of_unknown(&self, event: &VerifiedEvent, note: Option<&Closed>, now: Now) -> Intake {
        if let Some(denial) = self.events.doubt(&event.payment.event) {
            return Intake::Denied(denial);
        }
        if let Some(first) =
            note.and_then(Closed::known_payload).filter(|first| *first != event.payment.payload)
        {
            return Intake::Replayed { first };
        }
        // The verifier may reject the earlier evidence now, and still accept this new evidence.
        let objection = note.map(|note| Objection { unproven: None, ..note.objection.clone() });
        if let Some(denial) = objection.and_then(|objection| objection.denial()) {
            return Intake::Denied(denial);
        }
        // The group has already paid the request, so the policy has nothing to decide.
        if self.accepted_payment(&event.payment.event).is_some() {
            return Intake::New;
        }
        match self.evaluate_policy(event, Dates::of_unknown(note, now.utc), false, &Beside::NOTHING, now.utc)
        {
            Verdict::Deny { denial } => Intake::Denied(denial),
            Verdict::Allow | Verdict::Hold { .. } => match self.limit_reached(event, false) {
                Some(waiting) => Intake::Full { waiting },
                None => Intake::New,
            },
        }
    }
}
