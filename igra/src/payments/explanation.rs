//! Explains a payment from the views of all members, so that one member's own trouble does not hide a stop.

use igra_api::EventAnswer;
use igra_core::{DenialCode, SessionState};

use crate::{
    connect::Signer,
    payments::{
        stops::{describe, stops_of},
        views::other_views,
    },
};

/// `first` is the view of the first signer, as after `first_answer`. Only its explanation and its stops change.
pub async fn with_other_views(first: EventAnswer, signers: &mut [Signer]) -> EventAnswer {
    let others = other_views(signers, first.event).await;
    combine(first, &others)
}

/// Prefers the explanation of a member that has a stop, and then the most common reason. A signed transaction outweighs
/// both, because no stop recalls it.
fn combine(mut first: EventAnswer, others: &[EventAnswer]) -> EventAnswer {
    // Of equal views, `max_by_key` returns the last one.
    let views = Vec::from_iter(others.iter().chain([&first]));
    let reason = |view: &EventAnswer| view.explanation.as_ref().map(|it| it.reason.clone());
    let count = |view: &EventAnswer| views.iter().filter(|other| reason(other) == reason(view)).count();
    let best = views.iter().copied().max_by_key(|view| (is_stopped(view), count(view)));
    let best = best.filter(|_| first.state < SessionState::Assembled).unwrap_or(&first);
    let (mut explanation, stops) = (best.explanation.clone(), stops_of(views.iter().copied()));
    let named = best.all_stops();
    if let Some(explanation) = &mut explanation {
        // A member's explanation names the stops that it has.
        let unnamed = Vec::from_iter(stops.iter().filter(|stop| !named.contains(stop)));
        if !unnamed.is_empty() {
            explanation.text = format!("{}. {}", describe("The request", unnamed), explanation.text);
        }
    }
    first.explanation = explanation;
    if !stops.is_empty() {
        first.stops = Some(stops);
    }
    first
}

/// Whether a stop is what keeps this member from paying.
fn is_stopped(view: &EventAnswer) -> bool {
    let code = view.denial.as_ref().and_then(|denial| denial.code.known());
    matches!(code, Some(DenialCode::Cancelled | DenialCode::RefusedByGuardian | DenialCode::Frozen))
        || view.state == SessionState::Expired && !view.all_stops().is_empty()
}

#[cfg(test)]
mod tests {
    use igra_api::RequestStop;
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn the_problem_of_one_member_hides_neither_a_stop_nor_the_reason_of_the_majority() {
        let lost = || held("history_missing", "maybe_paid", "no history");
        let (frozen, waits) = (held("frozen", "held", "frozen"), held("wait", "held", "waits"));
        let vetoed = held("refused_by_guardian", "held", "vetoed (cy: forged)");
        for (others, text) in [
            (vec![lost(), frozen], "frozen"),
            (vec![vetoed, lost()], "vetoed (cy: forged)"),
            (vec![waits.clone(), waits.clone()], "waits"),
            (vec![waits], "no history"),
        ] {
            assert_eq!(combine(lost(), &others).why(), text);
        }
    }

    #[test]
    fn a_transaction_in_the_chain_keeps_its_explanation_and_gets_the_stops_of_other_members() {
        let mut voiding = held("wait", "waits_for_blocks", "It is on the chain.");
        voiding.state = SessionState::Accepted;

        let view = combine(voiding, &[held("cancelled", "cancelled", "cancelled")]);

        assert_eq!(view.why(), r#"The request was cancelled by cy ("forged"). It is on the chain."#);
        assert_eq!(view.stops, Some(vec![RequestStop::cancel("cy: forged")]));
    }

    fn held(code: &str, reason: &str, text: &str) -> EventAnswer {
        let denial = json!({"code": code, "rule": "", "actual": "cy: forged", "allowed": ""});
        let explanation = json!({"reason": reason, "text": text});
        from_value(
            json!({"event": "11".repeat(32), "state": "held", "denial": denial, "explanation": explanation}),
        )
        .unwrap()
    }
}
