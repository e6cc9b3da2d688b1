//! Collects what the members know of a request that is to be replaced: who has stopped it, and whether it was sent.

use std::collections::BTreeSet;

use igra_api::{ErrorCode, EventAnswer, Refusal, RequestStop, SessionState, StopKind, routes};
use igra_config::text::visible;
use igra_tx::EventKey;
use serde_json::Value;

use crate::connect::{Round, Signer};

pub const ASK_FIRST: &str = "Do not request the payment again unless whoever stopped it agrees";
pub const UNKNOWN_STOPS: &str = "No responding member knows whether somebody has stopped it, so do not request the payment again before you know";

/// What any member knows of one id. One member is enough, because the others may have lost their disks.
#[derive(Debug, Default)]
pub struct Past {
    pub stops: Vec<RequestStop>,
    /// The members that have stored or rejected a request with the id.
    pub witnesses: BTreeSet<String>,
    /// Whether a member has a request, a cancel or a void for the id.
    pub is_used: bool,
    pub has_response: bool,
    /// For each member that shows the id as void, whether it knows the stops.
    void_views: Vec<bool>,
}

impl Past {
    pub async fn ask(signers: &mut [Signer], key: EventKey) -> Self {
        let round = Round::needing_majority_of(signers.len());
        let answers =
            round.ask_each(signers, async |signer| signer.call(routes::EVENT.of(key), &()).await).await;
        let mut past = Self::default();
        for (signer, answer) in signers.iter().zip(answers) {
            match answer.map_err(|error| error.downcast::<Refusal>()) {
                Ok(event) => past.note(&signer.member, &event),
                Err(Ok(unknown)) if unknown.is(ErrorCode::UnknownEvent) => {
                    past.has_response = true;
                    let is_rejected = unknown.details.get("rejected") == Some(&Value::Bool(true));
                    past.witnesses.extend(is_rejected.then(|| signer.member.clone()));
                }
                Err(_) => {}
            }
        }
        past
    }

    pub fn of(views: &[EventAnswer]) -> Self {
        let mut past = Self::default();
        views.iter().zip(0..).for_each(|(view, member): (_, usize)| past.note(&member.to_string(), view));
        past
    }

    /// Keeps one member's view.
    pub fn note(&mut self, member: &str, event: &EventAnswer) {
        (self.is_used, self.has_response) = (true, true);
        self.void_views.extend((event.state == SessionState::Void).then_some(event.stops.is_some()));
        add_new(&mut self.stops, event.all_stops());
        if event.is_known() || event.rejected == Some(true) {
            self.witnesses.insert(member.to_owned());
        }
    }

    /// Whether the id is void, and no member can say whether somebody has stopped it.
    pub fn has_unknown_stops(&self) -> bool {
        !self.void_views.is_empty() && !self.void_views.contains(&true) && self.stops.is_empty()
    }
}

pub fn stops_of<'a>(views: impl IntoIterator<Item = &'a EventAnswer>) -> Vec<RequestStop> {
    let mut stops = Vec::new();
    add_new(&mut stops, views.into_iter().flat_map(EventAnswer::all_stops));
    stops
}

pub fn add_new(stops: &mut Vec<RequestStop>, more: impl IntoIterator<Item = RequestStop>) {
    for stop in more {
        if !stops.contains(&stop) {
            stops.push(stop);
        }
    }
}

/// The reason with which `--replaces` cancels a request.
pub fn reason_for(replacement: &str) -> String {
    format!("replaced by {replacement}")
}

/// Whether a stop only makes way for this replacement, so that it is no objection to the payment.
pub fn makes_way_for(stop: &RequestStop, replacement: &str) -> bool {
    stop.kind == StopKind::Cancel && stop.reason == reason_for(replacement)
}

/// One line such as `rent was vetoed by cy ("forged invoice")`.
pub fn describe<'a>(id: &str, stops: impl IntoIterator<Item = &'a RequestStop>) -> String {
    let stops = Vec::from_iter(stops.into_iter().map(ToString::to_string));
    visible(&format!("{id} was {}", stops.join(" and ")))
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn a_member_with_a_new_disk_hides_neither_a_stop_nor_a_rejection() {
        let veto = RequestStop::veto("cy", "forged");
        let mut past = Past::default();

        for (member, stops, rejected) in [("alpha", json!([veto]), true), ("beta", json!([]), false)] {
            let event =
                json!({"event": "11".repeat(32), "state": "void", "stops": stops, "rejected": rejected});
            past.note(member, &from_value(event).unwrap());
        }

        assert_eq!((past.stops, past.witnesses.len()), (vec![veto], 1));
    }

    #[test]
    fn the_stops_of_a_void_are_unknown_until_one_member_knows_them() {
        let void =
            |stops| from_value(json!({"event": "11".repeat(32), "state": "void", "stops": stops})).unwrap();
        let mut past = Past::default();

        past.note("alpha", &void(Value::Null));
        assert!(past.has_unknown_stops());

        past.note("beta", &void(json!([])));
        assert!(!past.has_unknown_stops());
    }
}
