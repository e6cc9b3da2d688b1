//! Derives the outcome of a message's delivery from the responses of several members.

use std::collections::BTreeSet;

use igra_api::{
    DenialCode, ErrorCode, Open, Receipt, Refusal, SessionState, VerifyCode,
    rpc::{Delivered, Validators},
};
use igra_events::transfer::Transfer;
use igra_group::Sompi;

use super::state::{End, Remark, Waits};
use crate::members::{
    replies::{Reply, count, count_ok, quoted},
    trust::Trust,
};

const TOO_OLD: DeliveryOutcome = DeliveryOutcome::Finished(End::NonceTooLow);
const PAID: DeliveryOutcome = DeliveryOutcome::Finished(End::Paid);
const VOID: DeliveryOutcome = DeliveryOutcome::Finished(End::Cancelled);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DeliveryOutcome {
    Waits(Waits, String),
    /// No relayer can get the message paid, whatever limits the policy gets. Only such a message may be dismissed.
    Hopeless(String),
    Finished(End),
}

impl DeliveryOutcome {
    /// `None` if the message needs a delivery. Validators rotate and delete files, so a paid message may lack a proof.
    pub fn without_delivery(
        known: &[Reply<Result<Delivered, Refusal>>],
        sources: &[Reply<Result<Validators, Refusal>>],
        nonce: u32,
        trust: Trust,
    ) -> Option<Self> {
        if count_ok(known, |it| it.is_final) >= trust.witnesses() {
            Some(PAID)
        } else if count_ok(known, |it| it.is_void) >= trust.witnesses() {
            Some(VOID)
        } else if count_ok(known, |it| it.delivered) >= trust.witnesses() {
            Some(Self::Waits(Waits::Finality, in_state(SessionState::Settled)))
        } else {
            (count_ok(sources, |it| nonce < it.first_nonce) >= trust.blockers()).then_some(TOO_OLD)
        }
    }

    /// The outcome at a member that has accepted the delivery.
    pub fn of_state(state: SessionState) -> Self {
        match state {
            SessionState::Paid => PAID,
            SessionState::Void => VOID,
            SessionState::Denied | SessionState::Expired => Self::Waits(Waits::Unpayable, in_state(state)),
            _ => Self::Waits(Waits::Payment, in_state(state)),
        }
    }

    pub fn of_refusal(refused: &Refusal) -> Self {
        let why = format!("{} ({})", quoted(&refused.message), quoted(&refused.code));
        let is_malformed =
            [VerifyCode::UndecodableBody, VerifyCode::AmountZero].into_iter().any(|code| refused.is(code));
        if refused.is(ErrorCode::PaymentUnknown) {
            PAID
        } else if refused.is(VerifyCode::TooFewSignatures) {
            Self::Waits(Waits::Validators, why)
        } else if is_malformed || refused.is(DenialCode::Cancelled) {
            Self::Hopeless(why)
        } else {
            Self::Waits(Waits::Unpayable, why)
        }
    }

    /// The most advanced outcome that enough members report. `None` if `member_outcomes` is empty.
    pub fn agreed(member_outcomes: &[Reply<Self>], trust: Trust) -> Option<Self> {
        let sharing = |opinion: &Self| count(member_outcomes, |it| it == opinion);
        if let Some(end) = [PAID, VOID].into_iter().find(|end| sharing(end) >= trust.witnesses()) {
            return Some(end);
        }
        let is_hopeless = |it: &Self| matches!(it, Self::Hopeless(_));
        let all = || member_outcomes.iter().map(|it| &it.value);
        if count(member_outcomes, is_hopeless) >= trust.blockers() {
            return all().filter(|it| is_hopeless(it)).max_by_key(|it| sharing(it)).cloned();
        }
        let reached =
            |progress: u8| count(member_outcomes, |it| it.progress() >= progress) >= trust.witnesses();
        let furthest = all().map(Self::progress).filter(|progress| reached(*progress)).max();
        let progress = furthest.or(all().map(Self::progress).min())?;
        Some(match all().filter(|it| it.progress() == progress).max_by_key(|it| sharing(it))?.clone() {
            Self::Finished(end) => {
                Self::Waits(Waits::Payment, format!("too few members confirm that it is {end}"))
            }
            Self::Hopeless(why) => Self::Waits(Waits::Unpayable, why),
            waits @ Self::Waits(..) => waits,
        })
    }

    /// Makes an unsettled message `Hopeless`, even without a proof, if its cancels block every quorum.
    pub fn unless_cancelled(self, known: &[Reply<Result<Delivered, Refusal>>], trust: Trust) -> Self {
        let is_open = matches!(self, Self::Waits(waits, _) if waits != Waits::Finality);
        if is_open && count_ok(known, |it| it.cancelled) >= trust.blockers() {
            return Self::Hopeless("the message is cancelled".to_owned());
        }
        self
    }

    fn progress(&self) -> u8 {
        match self {
            Self::Hopeless(_) | Self::Waits(Waits::Unpayable, _) => 0,
            Self::Waits(Waits::Origin | Waits::Confirmation | Waits::Validators, _) => 1,
            Self::Waits(Waits::Payment | Waits::Finality, _) => 2,
            Self::Finished(_) => 3,
        }
    }
}

/// The outcome of a transfer that no policy allows. It needs neither a proof nor a confirmation.
pub fn without_payment(transfer: Transfer, has_checked_decimals: bool) -> Option<DeliveryOutcome> {
    if transfer.amount == Sompi(0) && (has_checked_decimals || !transfer.is_rounded) {
        return Some(DeliveryOutcome::Finished(End::Zero));
    }
    let error = transfer.recipient.err()?;
    Some(DeliveryOutcome::Hopeless(format!("{} ({})", quoted(&error.message), error.code.as_str())))
}

/// Records what the members have said of a message in one attempt. Only an acceptance can be undone.
pub fn update_remarks(
    remarks: &mut BTreeSet<Remark>,
    known: &[Reply<Result<Delivered, Refusal>>],
    receipts: &[Reply<Result<Receipt, Refusal>>],
    trust: Trust,
) {
    let is_invalid =
        |it: &Result<Receipt, Refusal>| it.as_ref().is_err_and(|it| it.is(VerifyCode::InvalidRecipient));
    remarks.remove(&Remark::Accepted);
    for (remark, members) in [
        (
            Remark::Accepted,
            count_ok(receipts, |it| matches!(it.state, SessionState::Accepted | SessionState::Settled)),
        ),
        (Remark::Cancelled, count_ok(known, |it| it.cancelled)),
        (Remark::InvalidRecipient, count(receipts, is_invalid)),
    ] {
        remarks.extend((members >= trust.witnesses()).then_some(remark));
    }
}

fn in_state(state: SessionState) -> String {
    format!("its state in the group is {}", Open::Known(state))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::members::replies::from_each;

    #[test]
    fn a_refusal_that_a_policy_can_lift_neither_ends_a_message_nor_lets_it_be_dismissed() {
        assert_eq!(refused("payment_unknown", ""), PAID);
        assert!(matches!(refused("cancelled", ""), DeliveryOutcome::Hopeless(_)));
        for code in ["amount_above_max", "nonce_too_low", "invalid_recipient"] {
            assert!(matches!(refused(code, ""), DeliveryOutcome::Waits(Waits::Unpayable, _)));
        }
    }

    #[test]
    fn one_member_does_not_change_the_outcome_of_a_delivery_even_while_another_is_down() {
        let (waiting, denied) =
            (DeliveryOutcome::of_state(SessionState::Submitted), refused("amount_above_max", ""));
        let member_outcomes = [PAID, VOID, waiting, denied, refused("too_few_signatures", "")];
        for trust in groups() {
            for truth in &member_outcomes {
                for lie in member_outcomes.iter().chain([&refused("cancelled", ""), &refused("other", "")]) {
                    let replies = from_each([lie.clone(), truth.clone(), truth.clone()]);

                    assert_eq!(DeliveryOutcome::agreed(&replies, trust).as_ref(), Some(truth), "{lie:?}");
                }
            }
        }
    }

    #[test]
    fn a_member_that_responds_alone_neither_ends_a_message_nor_lets_it_be_dismissed() {
        for trust in groups() {
            for lie in [PAID, VOID, refused("cancelled", "")] {
                assert!(matches!(
                    DeliveryOutcome::agreed(&from_each([lie]), trust),
                    Some(DeliveryOutcome::Waits(..))
                ));
            }
        }
    }

    #[test]
    fn a_message_is_paid_too_old_or_cancelled_only_if_enough_members_say_so() {
        let trust = Trust::new(4, 2, 1);
        let paid = |members| from_each(vec![Ok(Delivered::new(true, true, false, None)); members]);
        let cancelled = |members| from_each(vec![Ok(Delivered::new(false, false, true, None)); members]);
        let too_old = |members| from_each(vec![Ok(Validators::new(Vec::new(), 1, 9)); members]);
        let waits = DeliveryOutcome::Waits(Waits::Validators, String::new());

        assert_eq!(DeliveryOutcome::without_delivery(&paid(1), &too_old(2), 0, trust), None);
        assert_eq!(DeliveryOutcome::without_delivery(&paid(2), &[], 0, trust), Some(PAID));
        assert_eq!(DeliveryOutcome::without_delivery(&[], &too_old(3), 0, trust), Some(TOO_OLD));
        let mut void = Delivered::new(false, false, true, None);
        void.is_void = true;
        let void = |members| from_each(vec![Ok(void.clone()); members]);
        assert_eq!(
            [1, 2].map(|it| DeliveryOutcome::without_delivery(&void(it), &[], 0, trust)),
            [None, Some(VOID)]
        );
        assert_eq!(waits.clone().unless_cancelled(&cancelled(2), trust), waits);
        assert!(matches!(waits.unless_cancelled(&cancelled(3), trust), DeliveryOutcome::Hopeless(_)));
    }

    #[test]
    fn a_long_refusal_becomes_one_short_line_with_its_code() {
        let DeliveryOutcome::Waits(_, why) = refused("other", &"a\n".repeat(100_000)) else {
            panic!("it waits")
        };

        assert!(why.len() < 1_000 && !why.contains('\n') && why.ends_with("(other)"), "{why}");
    }

    /// 2-of-3 and 3-of-4.
    fn groups() -> [Trust; 2] {
        [Trust::new(3, 2, 0), Trust::new(4, 2, 1)]
    }

    fn refused(code: &str, message: &str) -> DeliveryOutcome {
        DeliveryOutcome::of_refusal(
            &serde_json::from_value(json!({"code": code, "message": message})).unwrap(),
        )
    }
}
