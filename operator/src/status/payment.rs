//! Builds the status of a PaymentRequest from the answers of the signers, and says when to ask them again.

use std::time::Duration;

use igra_crds::{ConditionStatus, ConditionType, PaymentRequest, PaymentRequestStatus, Reason, Refusal};
use k8s_openapi::jiff::Timestamp;
use kube::core::error_boundary::InvalidObject;
use serde::Deserialize;

use super::stamped;

// Four states of the operator, and six of `SessionState` in the core, whose names are stable.
const CONFLICT: &str = "conflict";
const PENDING: &str = "pending";
const REFUSED: &str = "refused";
const VOIDING: &str = "voiding";
const HELD: &str = "held";
const DENIED: &str = "denied";
const EXPIRED: &str = "expired";
const SETTLED: &str = "settled";
const PAID: &str = "paid";
const VOID: &str = "void";

const SOONEST: Duration = Duration::from_secs(2);
const LATEST: Duration = Duration::from_secs(300);
/// A request that no member has yet should not wait long once its group is back.
const LATEST_WHILE_PENDING: Duration = Duration::from_secs(15);

/// The answer of a group's members.
pub enum Heard {
    Known(Event),
    /// With the event's key, if the signatures are good and the policy denies the payment.
    Refused(Refusal, Option<String>),
    /// The key of another request with the same id.
    Conflict(String),
    /// Why there is no answer.
    Nothing(String),
}

/// An event as the signers' API shows it.
#[derive(Deserialize)]
pub struct Event {
    event: String,
    state: String,
    kind: Option<String>,
    transaction: Option<String>,
    denial: Option<Denial>,
    explanation: Explanation,
}

#[derive(Deserialize)]
struct Denial {
    code: String,
}

#[derive(Deserialize)]
struct Explanation {
    text: String,
}

pub fn status(request: &PaymentRequest, heard: Heard, now: Timestamp) -> PaymentRequestStatus {
    let (old, generation) = (request.status.clone().unwrap_or_default(), request.metadata.generation);
    let (new, message) = match heard {
        Heard::Known(Event { event, state, kind, transaction, denial, explanation }) => {
            // A void goes through the same states as a payment, and must not look like one.
            let is_voiding = kind.as_deref() == Some(VOID) && state != VOID;
            let state = if is_voiding { VOIDING.to_owned() } else { state };
            let refusal = denial.map(|Denial { code }| Refusal { code, message: explanation.text.clone() });
            (
                PaymentRequestStatus { state, event: Some(event), transaction, refusal, ..old },
                explanation.text,
            )
        }
        // With these, a member does not say whether the group has paid it.
        Heard::Refused(Refusal { code, message }, _) if matches!(code.as_str(), "disputed" | "forbidden") => {
            return status(request, Heard::Nothing(message), now);
        }
        Heard::Refused(refusal, event) if !was_taken(request) || is_closed(&old, &refusal) => {
            let next = match event.filter(|_| now <= request.spec.deadline.0 && refusal.code != "cancelled") {
                Some(event) => format!(
                    "Its signatures stay valid until its deadline. To end them, at each member: \
                     igra-signer forbid {event} --reason TEXT"
                ),
                None => "It is sent again only if its approvals change, or if it is created again".to_owned(),
            };
            let message = format!("{}. {next}", refusal.message);
            (PaymentRequestStatus { state: REFUSED.to_owned(), refusal: Some(refusal), ..old }, message)
        }
        Heard::Conflict(event) => {
            let message = format!(
                "the group has this id already, with another deadline or payment, and may have paid that one. \
                 Look before you take a new id: igra-signer debug inspect-request {event}"
            );
            (
                PaymentRequestStatus { state: CONFLICT.to_owned(), event: Some(event), refusal: None, ..old },
                message,
            )
        }
        Heard::Nothing(why) if !was_taken(request) => {
            (PaymentRequestStatus { state: PENDING.to_owned(), refusal: None, ..old }, why)
        }
        // The group may still pay what it has taken, so this must not look like an end.
        Heard::Refused(Refusal { message: why, .. }, _) | Heard::Nothing(why) => {
            (old, format!("this is the last known state: {why}"))
        }
    };
    let verdict = match new.state.as_str() {
        // The signer's own text counts blocks, and would change at each look.
        SETTLED | PAID => (ConditionStatus::True, Reason::Settled, "the recipient has the coins".to_owned()),
        VOID => (ConditionStatus::False, Reason::Void, message),
        REFUSED => (ConditionStatus::False, Reason::Refused, message),
        CONFLICT => (ConditionStatus::Unknown, Reason::Conflict, message),
        PENDING => (ConditionStatus::Unknown, Reason::Pending, message),
        _ => (ConditionStatus::Unknown, Reason::UnderWay, message),
    };
    let conditions = vec![stamped(ConditionType::Paid, verdict, generation, &new.conditions, now)];
    PaymentRequestStatus { observed_generation: generation, conditions, ..new }
}

pub fn unreadable(why: &InvalidObject) -> PaymentRequestStatus {
    let refusal = Refusal { code: "malformed_request".to_owned(), message: why.error.clone() };
    PaymentRequestStatus { state: REFUSED.to_owned(), refusal: Some(refusal), ..Default::default() }
}

pub fn was_taken(request: &PaymentRequest) -> bool {
    request.status.as_ref().is_some_and(|status| status.event.is_some())
}

/// A refused request has ended too. Otherwise a later policy would pay it, long after people have paid it in another way.
pub fn has_ended(request: &PaymentRequest) -> bool {
    request.status.as_ref().is_some_and(|status| {
        status.observed_generation == request.metadata.generation
            && [PAID, VOID, REFUSED, CONFLICT].contains(&status.state.as_str())
    })
}

/// Whether something keeps the request from being paid, for now or for ever.
pub(super) fn needs_attention(status: &PaymentRequestStatus) -> bool {
    [HELD, DENIED, EXPIRED, VOIDING, VOID, REFUSED, CONFLICT].contains(&status.state.as_str())
}

/// The longer nothing has changed, the less often the signers are asked.
pub fn next_look(status: &PaymentRequestStatus, now: Timestamp) -> Duration {
    let since = status.conditions.first().map_or(now, |paid| paid.last_transition_time.0);
    let latest = if status.state == PENDING { LATEST_WHILE_PENDING } else { LATEST };
    (now.duration_since(since).unsigned_abs() / 4).clamp(SOONEST, latest)
}

/// Members close an event some time after its deadline if nobody has approved it. Then they refuse it like a new one:
/// for its deadline, or by the rule that has denied it all along.
fn is_closed(old: &PaymentRequestStatus, refusal: &Refusal) -> bool {
    old.transaction.is_none()
        && (refusal.code == "deadline_passed"
            || old.refusal.as_ref().is_some_and(|rule| rule.code == refusal.code))
}

#[cfg(test)]
mod tests {
    use kube::runtime::events::EventType::{Normal, Warning};
    use serde_json::{Value, json};

    use super::*;
    use crate::status::payment_events;

    #[test]
    fn a_refusal_ends_a_request_until_its_approvals_change() {
        let mut request = after(Value::Null, "too_few_approvals");
        assert!(has_ended(&request));
        request.metadata.generation = Some(2);
        assert!(!has_ended(&request));
    }

    #[test]
    fn a_request_that_the_group_may_still_pay_is_not_called_refused() {
        assert!(!has_ended(&after(Value::Null, "forbidden")));
        assert!(!has_ended(&after(Value::Null, "disputed")));
        assert!(!has_ended(&after(json!({"state": "verified", "event": "e"}), "too_few_approvals")));
        assert!(!has_ended(&after(
            json!({"state": "settled", "event": "e", "transaction": "t"}),
            "deadline_passed"
        )));
        assert!(has_ended(&after(json!({"state": "expired", "event": "e"}), "deadline_passed")));
    }

    #[test]
    fn a_void_on_its_way_does_not_look_like_a_payment() {
        let event = json!({"event": "e", "state": "accepted", "kind": "void", "explanation": {"text": ""}});
        let heard = Heard::Known(serde_json::from_value(event).unwrap());
        assert_eq!(status(&after(Value::Null, "disputed"), heard, Timestamp::UNIX_EPOCH).state, VOIDING);
    }

    #[test]
    fn each_trouble_of_a_request_causes_one_warning() {
        let mut request = after(Value::Null, "disputed");
        for (state, expected) in [
            ("verified", &[Normal][..]),
            ("approved", &[]),
            ("denied", &[Warning]),
            ("expired", &[Warning]),
            ("expired", &[]),
            ("void", &[Warning]),
        ] {
            let event = json!({"event": "e", "state": state, "explanation": {"text": ""}});
            let new =
                status(&request, Heard::Known(serde_json::from_value(event).unwrap()), Timestamp::UNIX_EPOCH);
            let events = payment_events(request.status.as_ref(), &new);
            assert_eq!(Vec::from_iter(events.iter().map(|event| event.type_)), expected, "{state}");
            request.status = Some(new);
        }
    }

    fn after(old: Value, code: &str) -> PaymentRequest {
        let spec = json!({
            "groupRef": {"name": "g"}, "source": "git", "id": "a", "recipient": "r", "amount": "1",
            "deadline": "2030-01-01T00:00:00Z", "approvals": [],
        });
        let request =
            serde_json::from_value(json!({"metadata": {"generation": 1}, "spec": spec, "status": old}))
                .unwrap();
        let heard = Heard::Refused(Refusal { code: code.to_owned(), message: String::new() }, None);
        PaymentRequest { status: Some(status(&request, heard, Timestamp::UNIX_EPOCH)), ..request }
    }
}
