//! Halts a signer after some alarms or on an administrator's word. A halted signer promises nothing, even after a
//! restart, until an administrator clears the halt.

use std::collections::BTreeMap;

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::Serialize;

use crate::{Alarm, Coordinator, Ignored, Note, Row, Step, UnixSeconds, rules::Rules};

/// Maximum size of all orders in a halt's text in bytes. Somebody who may only halt a signer must not be able to fill
/// its store.
const LONGEST_TEXT: usize = 8_000;
/// The same including alarms, so that orders cannot take the room that alarms need.
const LONGEST_WITH_ALARMS: usize = 2 * LONGEST_TEXT;

const BETWEEN_REASONS: &str = "; ";

/// The reason why a signer promises nothing. It is on disk until it is cleared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Halt {
    /// The first alarm, or an administrator if there was none.
    pub cause: HaltCause,
    /// The alarm in words, or the administrator's reason. Later alarms and orders are added to it.
    pub text: String,
    /// When the signer stopped. Later reasons do not change it.
    pub since: UnixSeconds,
}

/// The orders to halt that are in the text of the present halt, the oldest one first.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct HaltOrders(Vec<String>);

/// The reason why a signer stops: a kind of alarm, or a person.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    BorshSerialize,
    BorshDeserialize,
    JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum HaltCause {
    /// This member's key cannot sign, or its signatures do not verify.
    OwnKey,
    /// A second copy of this signer is running.
    SecondCopy,
    /// Two final transactions name one event.
    PaidTwice,
    /// Verified partials did not make a valid transaction.
    Combine,
    /// An administrator asked for it.
    Administrator,
}

/// An order of an administrator that removed a protection. It is never deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Intervention {
    /// When the order came.
    pub utc: UnixSeconds,
    /// The kind of order.
    pub kind: InterventionKind,
    /// The subject of the order in words, for example the text of the halt.
    pub about: String,
    /// The administrator's reason.
    pub reason: String,
}

/// An order that removes a protection. It is recorded, because somebody may ask later who gave it.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    BorshSerialize,
    BorshDeserialize,
    JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum InterventionKind {
    /// The signer promises again after a halt.
    HaltCleared,
    /// The signer promises again, although its store may have lost promises.
    QuarantineReleased,
    /// The group pays, although its predecessor may still pay the same events.
    PredecessorReleased,
    /// Coins that are gone from the chain were given up, so that their event can be paid from others.
    CoinsLost,
    /// This member moves the group's coins to another address.
    SuccessorConfirmed,
    /// The events that were told are all that ended in the predecessor.
    PredecessorKnown,
    /// The events that were told are all that ended while this signer's node did not show the chain.
    HistoryKnown,
    /// The event was paid while this signer's node did not show the chain.
    EventPaid,
    /// Events ended elsewhere, so this signer does not pay them.
    EndedElsewhere,
    /// Events were cancelled or closed elsewhere, so this signer does not pay them.
    ClosedElsewhere,
    /// These ids were not paid in the history that this signer lacks, so it may pay them.
    Unpaid,
}

impl HaltCause {
    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::OwnKey => "own_key",
            Self::SecondCopy => "second_copy",
            Self::PaidTwice => "paid_twice",
            Self::Combine => "combine",
            Self::Administrator => "administrator",
        }
    }
}

impl Halt {
    /// The same halt with another reason added.
    fn with(&self, reason: &str) -> Self {
        let text = [self.text.as_str(), reason].join(BETWEEN_REASONS);
        Self { text, ..self.clone() }
    }

    /// The same halt without one of its reasons.
    fn without(&self, reason: &str) -> Self {
        let text = between(&self.text).replacen(&between(reason), BETWEEN_REASONS, 1);
        let text = text.strip_prefix(BETWEEN_REASONS).unwrap_or(&text);
        let text = text.strip_suffix(BETWEEN_REASONS).unwrap_or(text).to_owned();
        Self { text, ..self.clone() }
    }

    fn names(&self, reason: &str) -> bool {
        between(&self.text).contains(&between(reason))
    }
}

fn between(text: &str) -> String {
    [BETWEEN_REASONS, text, BETWEEN_REASONS].concat()
}

impl HaltOrders {
    /// If the orders are too long together, removes one of them: the oldest one of the caller who has said the most. So
    /// a caller cannot push out what others said. The newest order always stays.
    fn make_room(&mut self) -> Option<String> {
        let size = |order: &String| order.len() + BETWEEN_REASONS.len();
        let (_, earlier) = self.0.split_last()?;
        if self.0.iter().map(size).sum::<usize>() <= LONGEST_TEXT {
            return None;
        }
        let mut said: BTreeMap<&str, usize> = BTreeMap::new();
        earlier.iter().for_each(|order| *said.entry(caller(order)).or_default() += size(order));
        let (most, _) = said.into_iter().max_by_key(|(_, size)| *size)?;
        let oldest = earlier.iter().position(|order| caller(order) == most)?;
        Some(self.0.remove(oldest))
    }
}

/// The name with which an order begins.
fn caller(order: &str) -> &str {
    order.split(':').next().unwrap_or(order)
}

impl Alarm {
    /// The cause of the halt that follows from this alarm. None if the signer goes on.
    pub fn halts(&self) -> Option<HaltCause> {
        match self {
            Self::OwnPartialBad { .. } | Self::SignFailed { .. } => Some(HaltCause::OwnKey),
            Self::OwnEpochUnknown { .. } => Some(HaltCause::SecondCopy),
            Self::PaidTwice { .. } => Some(HaltCause::PaidTwice),
            Self::CombineFailed { .. } => Some(HaltCause::Combine),
            // The signer goes into quarantine instead.
            Self::OwnPromiseUnknown { .. } => None,
            // This is the fault of another member. The group tolerates f such members.
            Self::Equivocation { .. } => None,
            // The signer stops vouching for that part of the chain, or learns it.
            Self::KeyDateTooLate { .. } => None,
            // No promise depends on an audit log.
            Self::LogCut { .. } | Self::OwnLogCut { .. } => None,
        }
    }
}

impl<R: Rules> Coordinator<R> {
    /// Raises an alarm, and halts the signer if the alarm requires it. The first such alarm becomes the cause, even if
    /// an administrator ordered a halt before. Later alarms are added to the text, so that whoever clears the halt
    /// knows of them.
    pub(crate) fn raise(&mut self, alarm: Alarm, step: &mut Step) {
        if let Some(cause) = alarm.halts() {
            self.halt_for(cause, &alarm.to_string(), step);
        }
        step.alarms.push(alarm);
    }

    fn halt_for(&mut self, cause: HaltCause, alarm: &str, step: &mut Step) {
        let has_room = |halt: &Halt| halt.text.len() + alarm.len() <= LONGEST_WITH_ALARMS;
        let new = Halt { cause, text: alarm.to_owned(), since: self.now.utc };
        let halt = match &self.halt {
            None => new.clone(),
            Some(halt) if halt.cause == HaltCause::Administrator => Halt { cause, ..halt.with(alarm) },
            Some(halt) if !halt.names(alarm) && has_room(halt) => halt.with(alarm),
            Some(_) => return,
        };
        self.keep_halt(halt, new, step);
    }

    /// Halts this signer on an administrator's word. If it is halted already, the cause stays and the reason is added,
    /// so that whoever clears the halt knows of both. If there is no room for it, an older order makes room. The audit
    /// log keeps all of them.
    pub(crate) fn on_halt(&mut self, reason: String, step: &mut Step) -> Result<(), Ignored> {
        if self.halt_orders.0.contains(&reason) {
            return Err(Ignored::Stopped);
        }
        let (cause, since) = (HaltCause::Administrator, self.now.utc);
        let new = Halt { cause, text: reason.clone(), since };
        let mut halt = self.halt.as_ref().map_or(new.clone(), |halt| halt.with(&reason));
        self.halt_orders.0.push(reason);
        while let Some(order) = self.halt_orders.make_room() {
            halt = halt.without(&order);
        }
        step.writes.push(Row::halt_orders(&self.halt_orders));
        self.keep_halt(halt, new, step);
        Ok(())
    }

    /// Records the halt as it is now, and reports what is new in it.
    fn keep_halt(&mut self, halt: Halt, new: Halt, step: &mut Step) {
        step.writes.push(Row::halt(&halt));
        step.note(Note::Halted { halt: new });
        self.halt = Some(halt);
    }

    /// The halt of this signer, if it is halted.
    pub fn halted(&self) -> Option<&Halt> {
        self.halt.as_ref()
    }

    pub(crate) fn is_halted(&self) -> bool {
        self.halt.is_some()
    }

    /// Clears a halt. `read` is the text that the administrator has read. The halt stays if that is not its present
    /// text.
    pub(crate) fn on_clear_halt(
        &mut self,
        reason: String,
        read: Option<&str>,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let halt = self.halt.clone().ok_or(Ignored::NothingToClear)?;
        if read != Some(halt.text.as_str()) {
            return Err(Ignored::OtherHalt);
        }
        (self.halt, self.halt_orders) = (None, HaltOrders::default());
        step.writes.push(Row::halt_orders(&self.halt_orders));
        step.writes.push(Row::clear_halt());
        self.intervene(InterventionKind::HaltCleared, halt.text, reason, step);
        self.recheck_all();
        Ok(())
    }

    /// Records what an administrator did, for people.
    pub(crate) fn intervene(
        &mut self,
        kind: InterventionKind,
        about: String,
        reason: String,
        step: &mut Step,
    ) {
        let intervention = Intervention { utc: self.now.utc, kind, about, reason };
        self.interventions.push(intervention.clone());
        step.writes.push(Row::interventions(&self.interventions));
        step.note(Note::Intervened(intervention));
    }
}
