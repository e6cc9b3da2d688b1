//! Builds the status of a PaymentRequest from the answers of the signers, and says when to ask them again.

use std::{borrow::Cow, time::Duration};

pub use igra_api::EventAnswer as Event;
use igra_api::SessionState;
use igra_config::text::visible;
use igra_crds::{ConditionStatus, ConditionType, PaymentRequest, PaymentRequestStatus, Reason, Refusal};
use k8s_openapi::jiff::Timestamp;
use kube::core::error_boundary::InvalidObject;

use crate::{
    cluster::cache::strict,
    group::status::{summary::summarised, transition_time::stamped},
};

// Six states of the operator, and six of `SessionState` in the core, whose names are stable.
const CONFLICT: &str = "conflict";
const MOVED: &str = "moved";
const PENDING: &str = "pending";
const REFUSED: &str = "refused";
const UNKNOWN: &str = "unknown";
const VOIDING: &str = "voiding";
const HELD: &str = "held";
const DENIED: &str = "denied";
const EXPIRED: &str = "expired";
const SETTLED: &str = "settled";
const PAID: &str = "paid";
const VOID: &str = "void";

/// The codes with which a member refuses a request that a person has stopped.
const STOPPED: [&str; 2] = ["cancelled", "refused_by_guardian"];
const ASK_FIRST: &str = "Do not request the payment again unless whoever stopped it agrees";
/// Keeps the message of a void request within the size of a condition.
const MAX_STOPS_SHOWN: usize = 8;

const SOONEST: Duration = Duration::from_secs(2);
const LATEST: Duration = Duration::from_secs(300);
/// A request that no member has yet should not wait long once its group is back.
const LATEST_WHILE_PENDING: Duration = Duration::from_secs(15);

/// The answer of a group's members.
#[expect(clippy::large_enum_variant, reason = "it is matched at once, and never kept")]
pub enum Heard {
    /// A member has accepted the request, and shows this event for it.
    Known(Event),
    /// The members that were asked do not accept it, but it may have been paid or may still be paid.
    Denied {
        /// The code and the reason that a member gave.
        refusal: Refusal,
        /// The key of the event, if a member has named it.
        event: Option<String>,
        /// Why a payment cannot be ruled out.
        doubt: String,
    },
    /// It was not paid, and no member can ever pay it.
    Never(Refusal),
    /// The key of another request with the same id.
    Conflict(String),
    /// Another source has used its id. The text is the member's.
    Renamed(String),
    /// The key of an event that was paid, with an amount and a recipient that no member here knows.
    Unconfirmed(String),
    /// Why there is no answer.
    Nothing(String),
}

/// The most advanced of several members' views. It has the stops of all of them, because a new disk has lost its own.
pub(crate) fn furthest(views: Vec<Event>) -> Option<Event> {
    let (mut stops, are_known) = (Vec::new(), views.iter().any(|view| view.stops.is_some()));
    for stop in views.iter().flat_map(Event::all_stops) {
        if !stops.contains(&stop) {
            stops.push(stop);
        }
    }
    let mut event = views.into_iter().max_by_key(|event| {
        let is_final = matches!(event.state, SessionState::Paid | SessionState::Void);
        (is_final, event.is_paid(), event.transaction.is_some())
    })?;
    event.stops = (are_known || !stops.is_empty()).then_some(stops);
    Some(event)
}

/// Builds the status from the old one and the members' answer. A state that is final stays, whatever they answer.
pub fn status(request: &PaymentRequest, heard: Heard, now: Timestamp) -> PaymentRequestStatus {
    let (old, generation) = (request.status.clone().unwrap_or_default(), request.metadata.generation);
    let (new, message) = if is_for_good(&old) {
        let message = old.conditions.first().map(|paid| paid.message.clone()).unwrap_or_default();
        (old, message)
    } else {
        next_state(request, old, heard, now)
    };
    let verdict = match new.state.as_str() {
        // The signer's own text counts blocks, and would change at each look.
        SETTLED | PAID => {
            (ConditionStatus::True, Reason::Settled, "the recipient has received the funds".to_owned())
        }
        VOID => (ConditionStatus::False, Reason::Void, message),
        REFUSED => (ConditionStatus::False, Reason::Refused, message),
        CONFLICT => (ConditionStatus::Unknown, Reason::Conflict, message),
        UNKNOWN | MOVED => (ConditionStatus::Unknown, Reason::NotKnown, message),
        DENIED if new.event.is_none() => (ConditionStatus::Unknown, Reason::Refused, message),
        PENDING => (ConditionStatus::Unknown, Reason::Pending, message),
        _ => (ConditionStatus::Unknown, Reason::UnderWay, message),
    };
    let conditions = summarised([stamped(ConditionType::Paid, verdict, generation, &new.conditions, now)]);
    PaymentRequestStatus { observed_generation: generation, conditions, ..new }
}

/// The new status without its condition, and the message for that.
fn next_state(
    request: &PaymentRequest,
    old: PaymentRequestStatus,
    heard: Heard,
    now: Timestamp,
) -> (PaymentRequestStatus, String) {
    let with =
        |state: &str, refusal| PaymentRequestStatus { state: state.to_owned(), refusal, ..old.clone() };
    let about = |state, event| PaymentRequestStatus { event: Some(event), ..with(state, None) };
    let is_over = now > request.spec.deadline.0;
    let group = group_flags(request);
    match heard {
        // The signatures name the old group, so the operator cannot pass the request on.
        Heard::Known(event)
            if event.explanation.as_ref().is_some_and(|it| it.reason == igra_api::Reason::Moved) =>
        {
            let message = format!(
                "{} This group will not pay the request, and cannot see whether its successor does. Replace \
                 this PaymentRequest with one that has the same id and is signed for the successor",
                event.why()
            );
            (about(MOVED, event.event.to_string()), message)
        }
        Heard::Known(known) => {
            // A void goes through the same states as a payment, and must not look like one.
            let is_voiding = known.is_voiding() && known.state != SessionState::Void;
            let state = if is_voiding { VOIDING.to_owned() } else { known.state_name() };
            let why = if state == VOID { void_message(request, &known) } else { visible(known.why()) };
            let event = Some(known.event.to_string());
            let refusal = known.denial.map(|denial| Refusal {
                code: denial.code.to_string(),
                message: why.clone(),
                is_final: false,
            });
            let transaction = known.transaction.map(|id| id.to_string());
            (PaymentRequestStatus { state, event, transaction, refusal, ..old }, why)
        }
        Heard::Never(_) | Heard::Unconfirmed(_) if old.state == SETTLED => (old, String::new()),
        Heard::Never(_) if old.transaction.is_some() => (
            with(UNKNOWN, None),
            "the members no longer know the request's transaction: look it up on the chain".to_owned(),
        ),
        Heard::Never(refusal) => {
            let is_stopped = STOPPED.contains(&refusal.code.as_str());
            let advice = if is_stopped { ASK_FIRST.to_owned() } else { replacement_advice(request) };
            let message =
                format!("{}. {advice}. This request has ended. No member can ever pay it", refusal.message);
            (with(REFUSED, Some(Refusal { is_final: true, ..refusal })), message)
        }
        Heard::Conflict(event) => {
            let message = format!(
                "the group already has a request with this id but a different deadline or payment, and may \
                 have paid it: see `igra why --key {event} {group}`. To correct that request, use \
                 `{}`. Use another id only for a different invoice",
                replace_command(request)
            );
            (about(CONFLICT, event), message)
        }
        // Without the event, the request does not count as accepted.
        Heard::Renamed(message) => (with(CONFLICT, None), message),
        Heard::Unconfirmed(event) => {
            let message = format!(
                "a request with this id was paid, but no member in this cluster knows the amount or the \
                 recipient. Check its transaction: igra why --key {event} {group}"
            );
            (about(UNKNOWN, event), message)
        }
        // The group may still pay a request that it has accepted, so this must not look like an end.
        Heard::Denied { doubt: why, .. } | Heard::Nothing(why) if was_taken(request) => {
            let state = if old.state == REFUSED { UNKNOWN } else { old.state.as_str() };
            (with(state, old.refusal.clone()), format!("this is the last known state: {why}"))
        }
        Heard::Denied { refusal, doubt, .. } if is_over => {
            let message = format!(
                "{}. It is not known whether the request was or will be paid: {doubt}",
                refusal.message
            );
            (with(UNKNOWN, Some(refusal)), message)
        }
        Heard::Denied { refusal, event, .. } => {
            // With the event key alone, a member could not tell that the requester may cancel it. Without
            // `--id`, an id that is the event key of another payment would cancel that payment.
            let order = event.map(|_| {
                let (source, id) = (quoted(&request.spec.source), quoted(&request.spec.id));
                format!(". To cancel the request, run: igra cancel --source={source} {group} --reason TEXT --id -- {id}")
            });
            let message = format!(
                "{}. The operator resubmits the request only if its approvals change. Until the deadline, \
                 its signatures stay valid, so any member whose policy allows the request can still accept \
                 it, even in another cluster{}",
                refusal.message,
                order.unwrap_or_default()
            );
            (with(DENIED, Some(refusal)), message)
        }
        Heard::Nothing(why) => match denial(request) {
            Some(refusal) => (with(UNKNOWN, Some(refusal.clone())), why),
            None => (with(PENDING, None), why),
        },
    }
}

/// Says who has stopped the request, and why. It advises a replacement only if nobody has.
fn void_message(request: &PaymentRequest, void: &Event) -> String {
    let stops = Vec::from_iter(void.all_stops().iter().take(MAX_STOPS_SHOWN).map(ToString::to_string));
    let next = if stops.is_empty() && void.stops.is_none() {
        format!(
            "No member knows whether somebody has stopped it: see `igra why --key {} {}`",
            void.event,
            group_flags(request)
        )
    } else if stops.is_empty() {
        replacement_advice(request)
    } else {
        format!(
            "It was {}. {ASK_FIRST}: see `igra why --key {} {}`",
            visible(&stops.join(" and ")),
            void.event,
            group_flags(request)
        )
    };
    format!("the request is void, so it can never be paid. {next}")
}

/// Two people who each chose a new id would pay twice.
fn replacement_advice(request: &PaymentRequest) -> String {
    format!("If the payment is still due, use `{}`, which pays it only once", replace_command(request))
}

fn replace_command(request: &PaymentRequest) -> String {
    let (id, source) = (quoted(&request.spec.id), quoted(&request.spec.source));
    format!("igra pay --replaces={id} --source={source} {} RECIPIENT AMOUNT", group_flags(request))
}

/// Another namespace may have a group with the same name.
fn group_flags(request: &PaymentRequest) -> String {
    let namespace = request.metadata.namespace.as_deref().unwrap_or_default();
    format!("--group {} --namespace {namespace}", quoted(&request.spec.group_ref.name))
}

/// An administrator pastes these commands into a shell, and whoever wrote the request chose the text.
fn quoted(text: &str) -> Cow<'_, str> {
    shlex::try_quote(text).unwrap_or_default()
}

/// The status of a request that this version of the operator cannot read. It keeps all that was known.
pub fn unreadable(why: &InvalidObject) -> PaymentRequestStatus {
    let old: PaymentRequestStatus = strict::status_of(why).unwrap_or_default();
    let message = format!(
        "this version of the operator cannot read the PaymentRequest, so it neither submits nor tracks \
             it: {}",
        why.error
    );
    let verdict = (ConditionStatus::Unknown, Reason::Unreadable, message);
    let paid =
        stamped(ConditionType::Paid, verdict, why.metadata.generation, &old.conditions, Timestamp::now());
    PaymentRequestStatus { state: UNKNOWN.to_owned(), conditions: summarised([paid]), ..old }
}

/// Whether the status names an event, which means that the group has one with the request's id.
pub(crate) fn was_taken(request: &PaymentRequest) -> bool {
    request.status.as_ref().is_some_and(|status| status.event.is_some())
}

/// The reason why no member accepted the request with its current approvals. Such a request is not sent again.
pub(crate) fn denial(request: &PaymentRequest) -> Option<&Refusal> {
    let status = request.status.as_ref()?;
    let is_current = status.observed_generation == request.metadata.generation;
    let is_given_up = [REFUSED, UNKNOWN].contains(&status.state.as_str());
    status.refusal.as_ref().filter(|_| is_current && (status.event.is_none() || is_given_up))
}

/// Whether there is nothing more to ask about the request.
pub fn has_ended(request: &PaymentRequest) -> bool {
    request.status.as_ref().is_some_and(|status| {
        status.observed_generation == request.metadata.generation
            && (is_for_good(status) || status.state == CONFLICT)
    })
}

/// The same for a request that this version of the operator cannot read.
pub(crate) fn unreadable_has_ended(why: &InvalidObject) -> bool {
    strict::status_of(why)
        .is_some_and(|status: PaymentRequestStatus| is_for_good(&status) || status.state == CONFLICT)
}

/// No later answer changes such a state.
fn is_for_good(status: &PaymentRequestStatus) -> bool {
    let is_proven = status.refusal.as_ref().is_some_and(|refusal| refusal.is_final);
    // The operator of 0.4 has stored that only in words.
    let was_proven = status.conditions.iter().any(|paid| paid.message.ends_with("No member can ever pay it"));
    [PAID, VOID].contains(&status.state.as_str()) || status.state == REFUSED && (is_proven || was_proven)
}

/// Whether something keeps the request from being paid, for now or for ever.
pub(crate) fn needs_attention(status: &PaymentRequestStatus) -> bool {
    [HELD, DENIED, EXPIRED, VOIDING, VOID, REFUSED, CONFLICT, UNKNOWN, MOVED].contains(&status.state.as_str())
}

/// The longer nothing has changed, the less often the signers are asked.
pub(crate) fn next_look(status: &PaymentRequestStatus, now: Timestamp) -> Duration {
    let since = status.conditions.first().map_or(now, |paid| paid.last_transition_time.0);
    let latest = if status.state == PENDING { LATEST_WHILE_PENDING } else { LATEST };
    (now.duration_since(since).unsigned_abs() / 4).clamp(SOONEST, latest)
}

#[cfg(test)]
mod tests {
    use kube::runtime::events::EventType::{Normal, Warning};
    use serde_json::{Value, json};

    use super::*;
    use crate::group::status::payment_events;

    #[test]
    fn a_denied_request_is_not_sent_again_until_its_approvals_change() {
        let mut request = after(Value::Null, "too_few_approvals");
        assert!(denial(&request).is_some() && !has_ended(&request));
        request.status = Some(status(&request, Heard::Nothing("no group".to_owned()), Timestamp::UNIX_EPOCH));
        assert!(denial(&request).is_some());
        request.metadata.generation = Some(2);
        assert!(denial(&request).is_none());
    }

    #[test]
    fn a_denied_request_says_how_to_cancel_it_without_entering_a_pod() {
        for id in ["invoice-17", "--yes", "$(reboot)", "a'b\"c;d", "`id`"] {
            let mut request = after(Value::Null, "too_few_approvals");
            (request.metadata.namespace, request.spec.id) = (Some("staging".to_owned()), id.to_owned());
            let refusal =
                Refusal { code: "amount_above_max".to_owned(), message: String::new(), is_final: false };

            let status = status(
                &request,
                Heard::Denied { refusal, event: Some("4f0c".to_owned()), doubt: String::new() },
                Timestamp::UNIX_EPOCH,
            );

            let (_, command) = status.conditions[0].message.split_once("run: ").unwrap();
            let start =
                "igra cancel --source=git --group g --namespace staging --reason TEXT --id --".split(' ');
            assert_eq!(shlex::split(command).unwrap(), Vec::from_iter(start.chain([id])));
            assert!(id == "invoice-17" || id == "--yes" || command.ends_with(['\'', '"']), "{command}");
        }
    }

    #[test]
    fn a_request_is_refused_only_if_no_member_can_pay_it_and_none_has_shown_a_transaction() {
        for (old, expected) in [
            (Value::Null, REFUSED),
            (json!({"state": "expired", "event": "e"}), REFUSED),
            (json!({"state": "submitted", "event": "e", "transaction": "t"}), UNKNOWN),
            (json!({"state": "settled", "event": "e", "transaction": "t"}), SETTLED),
        ] {
            let request = after(old, "deadline_passed");
            assert!(!has_ended(&request), "the denial of some members proves nothing");
            assert_eq!(status(&request, never(), Timestamp::UNIX_EPOCH).state, expected);
        }
    }

    #[test]
    fn a_request_that_the_previous_release_refused_for_good_stays_refused() {
        let paid = json!({
            "type": "Paid", "status": "False", "reason": "Refused", "lastTransitionTime": "2026-01-01T00:00:00Z",
            "message": "too late. This request has ended. No member can ever pay it",
        });
        let old = json!({"state": "refused", "refusal": {"code": "deadline_passed", "message": ""}, "conditions": [paid]});

        assert_eq!(after(old, "too_few_approvals").status.unwrap().state, REFUSED);
    }

    #[test]
    fn paid_and_refused_stay_whatever_is_heard_later() {
        let event = |state| json!({"event": "ee".repeat(32), "state": state});
        let known = |state| Heard::Known(serde_json::from_value(event(state)).unwrap());
        for (end, expected) in [(known(PAID), PAID), (never(), REFUSED)] {
            let mut request = after(Value::Null, "too_few_approvals");
            request.status = Some(status(&request, end, Timestamp::UNIX_EPOCH));
            request.metadata.generation = Some(2);
            for later in
                [known("verified"), never(), Heard::Conflict("e".to_owned()), Heard::Nothing(String::new())]
            {
                request.status = Some(status(&request, later, Timestamp::UNIX_EPOCH));
                assert_eq!(request.status.as_ref().unwrap().state, expected);
                assert!(has_ended(&request));
            }
        }
    }

    #[test]
    fn a_request_that_will_not_be_paid_advises_its_one_replacement_whatever_the_signer_says() {
        let explanation = json!({"reason": "void", "text": "send a request with a new id"});
        let event = json!({"event": "ee".repeat(32), "state": VOID, "explanation": explanation, "stops": []});
        let void = Heard::Known(serde_json::from_value(event).unwrap());
        for heard in [void, never(), Heard::Conflict("e".to_owned())] {
            let mut request = after(Value::Null, "too_few_approvals");
            (request.metadata.namespace, request.spec.id) = (Some("staging".to_owned()), "rent".to_owned());

            let status = status(&request, heard, Timestamp::UNIX_EPOCH);

            let message = &status.conditions[0].message;
            let command = "igra pay --replaces=rent --source=git --group g --namespace staging ";
            assert!(message.contains(command) && !message.contains("new id"), "{message}");
        }
    }

    #[test]
    fn a_void_that_one_member_shows_as_stopped_keeps_the_reason_and_advises_no_replacement() {
        let view = |stops: Value| {
            let event = json!({"event": "ee".repeat(32), "state": VOID, "stops": stops});
            serde_json::from_value::<Event>(event).unwrap()
        };
        let veto = json!([{"kind": "veto", "by": "cy", "reason": "forged\u{202e}"}]);
        let void = furthest(Vec::from([veto.clone(), veto, json!([])].map(view))).unwrap();
        let mut request = after(Value::Null, "too_few_approvals");

        for heard in [Heard::Known(void), Heard::Nothing(String::new())] {
            request.status = Some(status(&request, heard, Timestamp::UNIX_EPOCH));

            let message = &request.status.as_ref().unwrap().conditions[0].message;
            assert!(message.contains(r#"It was vetoed by cy ("forged\u{202e}"). "#), "{message}");
            assert!(!message.contains("--replaces"), "{message}");
        }
    }

    #[test]
    fn a_cancelled_request_that_no_member_took_advises_no_replacement() {
        let heard =
            Heard::Never(Refusal { code: "cancelled".to_owned(), message: String::new(), is_final: false });

        let status = status(&after(Value::Null, "too_few_approvals"), heard, Timestamp::UNIX_EPOCH);

        let message = &status.conditions[0].message;
        assert!(message.contains(ASK_FIRST) && !message.contains("--replaces"), "{message}");
    }

    #[test]
    fn a_void_on_its_way_does_not_look_like_a_payment() {
        let event = json!({"event": "ee".repeat(32), "state": "accepted", "kind": "void"});
        let heard = Heard::Known(serde_json::from_value(event).unwrap());
        assert_eq!(
            status(&after(Value::Null, "too_few_approvals"), heard, Timestamp::UNIX_EPOCH).state,
            VOIDING
        );
    }

    #[test]
    fn an_open_request_of_a_group_that_has_moved_says_so_and_is_not_called_unpaid() {
        for state in [HELD, "verified", EXPIRED] {
            let event = json!({"event": "ee".repeat(32), "state": state, "explanation": {"reason": "moved", "text": ""}});
            let heard = Heard::Known(serde_json::from_value(event).unwrap());

            let status = status(&after(Value::Null, "too_few_approvals"), heard, Timestamp::UNIX_EPOCH);

            assert_eq!((status.state.as_str(), status.conditions[0].status.as_str()), (MOVED, "Unknown"));
            assert!(needs_attention(&status));
        }
    }

    #[test]
    fn each_problem_of_a_request_causes_one_warning() {
        let mut request = after(Value::Null, "too_few_approvals");
        for (state, expected) in [
            ("verified", &[Normal][..]),
            ("approved", &[]),
            ("denied", &[Warning]),
            ("expired", &[Warning]),
            ("expired", &[]),
            ("void", &[Warning]),
        ] {
            let event = json!({"event": "ee".repeat(32), "state": state});
            let new =
                status(&request, Heard::Known(serde_json::from_value(event).unwrap()), Timestamp::UNIX_EPOCH);
            let events = payment_events(request.status.as_ref(), &new);
            assert_eq!(Vec::from_iter(events.iter().map(|event| event.type_)), expected, "{state}");
            request.status = Some(new);
        }
    }

    fn never() -> Heard {
        Heard::Never(Refusal { code: "deadline_passed".to_owned(), message: String::new(), is_final: false })
    }

    fn after(old: Value, code: &str) -> PaymentRequest {
        let spec = json!({
            "groupRef": {"name": "g"}, "source": "git", "id": "a", "recipient": "r", "amount": "1",
            "deadline": "2030-01-01T00:00:00Z", "approvals": [],
        });
        let request =
            serde_json::from_value(json!({"metadata": {"generation": 1}, "spec": spec, "status": old}))
                .unwrap();
        let refusal = Refusal { code: code.to_owned(), message: String::new(), is_final: false };
        let heard = Heard::Denied { refusal, event: None, doubt: String::new() };
        PaymentRequest { status: Some(status(&request, heard, Timestamp::UNIX_EPOCH)), ..request }
    }
}
