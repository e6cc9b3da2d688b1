//! Shows what ending a policy's timelock early does, and which held payments it releases.

use std::collections::BTreeMap;

use igra_api::EventAnswer;
use igra_api::{EventPage, EventQuery, routes};
use igra_config::{SignedPolicy, text::plural};
use igra_core::DenialCode;

use crate::{
    connect::PodExec,
    payments::summary,
    policy::describe::name,
    terminal::{Progress, in_words},
};

pub const QUESTION: &str =
    "Is this the owners' newest policy, and do you end its timelock now and release these payments?";

/// Asks through the pods, because the administrator may have no token. A member that does not respond only gets a warning,
/// because ending the timelock may be what lets it work again.
pub async fn show(signed: &SignedPolicy, pods: &[PodExec], progress: &Progress) {
    let mut held = BTreeMap::new();
    for pod in pods {
        match pod.call(routes::EVENTS, &EventQuery::held(None)).await {
            Ok(EventPage { events, next, .. }) => {
                if next.is_some() {
                    progress.warn(format!("{} holds more payments than are listed", pod.member));
                }
                let releasable = events.into_iter().filter(|event| {
                    is_held_by(event, &[DenialCode::Baseline, DenialCode::AwaitsApprovers, DenialCode::Wait])
                });
                held.extend(releasable.map(|event| (event.event, event)));
            }
            Err(error) => progress.warn(format!(
                "the payments that {} holds are not listed, and may be released too: {}",
                pod.member,
                in_words(&error)
            )),
        }
    }
    let (signers, owners) = (signed.signed_by().join(", "), signed.binding().owners);
    eprintln!("This is {}, signed by {signers}. The hash of the owners is {owners}.", name(signed));
    eprintln!("{}", describe(&Vec::from_iter(held.into_values())));
}

/// A member does not say whether an approval tier is of the newest policy or of the previous one.
fn describe(held: &[EventAnswer]) -> String {
    let (released, tiered): (Vec<&EventAnswer>, Vec<&EventAnswer>) =
        held.iter().partition(|event| is_held_by(event, &[DenialCode::Baseline]));
    let mut lines = vec![
        "--end-delay ends the timelock of this policy now: its looser rules take effect at once, and nobody gets \
         time to object."
            .to_owned(),
        format!("It releases {} that the previous policy holds.", plural(released.len(), "payment", "payments")),
    ];
    lines.extend(released.iter().map(|event| format!("  {}", summary(event))));
    if !tiered.is_empty() {
        lines.push(
            "It also releases these, if only the previous policy requires their approvals or wait:"
                .to_owned(),
        );
        lines.extend(tiered.iter().map(|event| format!("  {}", summary(event))));
    }
    lines.join("\n")
}

fn is_held_by(event: &EventAnswer, codes: &[DenialCode]) -> bool {
    event.denial.as_ref().and_then(|denial| denial.code.known()).is_some_and(|code| codes.contains(code))
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn the_payments_that_the_previous_policy_holds_come_first_and_stay_text() {
        let held = |(id, code): (&str, &str)| {
            let denial = json!({"code": code, "rule": "", "actual": "", "allowed": ""});
            let event = json!({
                "event": "11".repeat(32), "state": "held", "id": id, "recipient": "shop", "amountSompi": "100000000",
                "memo": "a\nb", "denial": denial,
            });
            from_value::<EventAnswer>(event).unwrap()
        };

        let text = describe(&[("large", "wait"), ("rent", "baseline")].map(held));

        let lines = Vec::from_iter(text.lines());
        assert!(lines[0].contains("ends the timelock") && lines[1].contains("releases 1 payment "), "{text}");
        assert_eq!((lines[2], lines[4]), (r"  rent: 1 KAS to shop (a\nb)", r"  large: 1 KAS to shop (a\nb)"));
    }
}
