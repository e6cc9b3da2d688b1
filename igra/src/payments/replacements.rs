//! Finds the request that has replaced a void one, and says what is left to do. No member stores that link, because the id
//! of a replacement is derived.

use std::collections::BTreeMap;

use igra_api::{EventAnswer, RequestStop};
use igra_config::text::visible;
use igra_core::SessionState;
use igra_events::{event_key, limits::ID_BYTES};
use igra_group::Network;
use igra_tx::EventKey;
use serde_json::{Value, json};

use crate::{
    connect::Signer,
    payments::{
        follow::{is_done, summary, transaction_of},
        stops::{ASK_FIRST, UNKNOWN_STOPS, add_new, describe, makes_way_for},
        views::views_of,
    },
    terminal::shell_word,
};

const SUFFIX: &str = "-replaced";
/// A dishonest member could show void replacements without end.
const MAX_VOIDS: usize = 16;

/// The search for the replacement of a void request. A replacement that is void too leads to its own replacement.
#[derive(Debug)]
pub struct ReplacementSearch {
    source: String,
    /// The last id that is known to be void.
    void: String,
    voids: usize,
    /// The most advanced view of the request that replaces `void`.
    event: Option<EventAnswer>,
    /// By id: the stops that any member reports for the void request or for a replacement.
    stops: BTreeMap<String, Vec<RequestStop>>,
    /// By id: whether any member that shows the request knows its stops.
    are_stops_known: BTreeMap<String, bool>,
}

/// The id of a replacement. It depends on the old id alone, so a request is replaced only once. The client packages
/// derive the same id.
pub fn id_after(old: &str) -> String {
    let readable = format!("{old}{SUFFIX}");
    if readable.len() <= ID_BYTES { readable } else { format!("{}{SUFFIX}", blake3::hash(old.as_bytes())) }
}

pub fn is_replacement(id: &str) -> bool {
    id.ends_with(SUFFIX)
}

/// The ids that this one replaces, the latest first, as far as they are not hashed.
pub fn ids_before(id: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(id.strip_suffix(SUFFIX), |&id| id.strip_suffix(SUFFIX))
}

impl ReplacementSearch {
    pub fn of(source: &str, void: &str) -> Self {
        Self {
            source: source.to_owned(),
            void: void.to_owned(),
            voids: 1,
            event: None,
            stops: BTreeMap::new(),
            are_stops_known: BTreeMap::new(),
        }
    }

    /// Silent members can hide a replacement. That is safe, because the advised command would send the same id.
    pub async fn find(mut self, network: Network, signers: &mut [Signer]) -> Self {
        let void = self.void_key(network);
        let views = views_of(signers, void).await;
        views.into_iter().flatten().flatten().for_each(|event| self.note_void(&event));
        loop {
            let key = self.key(network);
            let views = views_of(signers, key).await;
            views.into_iter().flatten().flatten().for_each(|event| self.note(event));
            if !self.skip_void() {
                return self;
            }
        }
    }

    pub fn id(&self) -> String {
        id_after(&self.void)
    }

    pub fn key(&self, network: Network) -> EventKey {
        event_key(network, &self.source, &self.id())
    }

    pub fn void_key(&self, network: Network) -> EventKey {
        event_key(network, &self.source, &self.void)
    }

    /// Keeps the stops in one member's view of the void request.
    pub fn note_void(&mut self, event: &EventAnswer) {
        self.note_stops(self.void.clone(), event);
    }

    /// Keeps one member's view of the replacement, unless another member knew more.
    pub fn note(&mut self, event: EventAnswer) {
        self.note_stops(self.id(), &event);
        let rank = |it: &EventAnswer| (is_done(it.state), it.state == SessionState::Void, it.id.is_some());
        self.event = self.event.take().into_iter().chain([event]).max_by_key(rank);
    }

    /// Returns whether there is a further key to ask for.
    pub fn skip_void(&mut self) -> bool {
        if self.event.take_if(|event| event.state == SessionState::Void).is_none() {
            return false;
        }
        self.void = id_after(&self.void);
        self.voids += 1;
        self.voids < MAX_VOIDS
    }

    pub fn exists(&self) -> bool {
        self.event.is_some()
    }

    /// Says who has stopped the payment. It advises a command only if nobody has.
    pub fn advice(&self) -> String {
        let stopped = String::from_iter(self.stops.iter().map(|(id, stops)| describe(id, stops) + ". "));
        let (id, source) = (self.id(), shell_word(&self.source));
        let next = visible(&match &self.event {
            Some(event) if is_done(event.state) => format!(
                "Its replacement {id} was paid by the transaction {}, so do not pay it again ({})",
                transaction_of(event),
                summary(event)
            ),
            Some(_) => format!(
                "Its replacement {id} may still be paid, so do not pay it again: see igra why {}",
                arguments_for(&self.source, &id)
            ),
            None if !stopped.is_empty() => ASK_FIRST.to_owned(),
            None if self.are_stops_known.get(&self.void) == Some(&false) => UNKNOWN_STOPS.to_owned(),
            None => format!(
                "{}If the payment is still due and was not made under another id, this command pays it only \
                 once, whoever runs it: igra pay ADDRESS KAS --replaces {} --source {source}",
                if self.voids > 1 { "Its replacement is void too. " } else { "" },
                shell_word(&self.void)
            ),
        });
        format!("{stopped}{next}")
    }

    pub fn as_json(&self) -> Value {
        json!({"id": self.id(), "replaces": self.void, "event": self.event})
    }

    fn note_stops(&mut self, id: String, event: &EventAnswer) {
        *self.are_stops_known.entry(id.clone()).or_default() |= event.stops.is_some();
        let (mut stops, replacement) = (event.all_stops(), id_after(&id));
        stops.retain(|stop| !makes_way_for(stop, &replacement));
        if !stops.is_empty() {
            add_new(self.stops.entry(id).or_default(), stops);
        }
    }
}

/// The last arguments of an advised `igra why` or `igra cancel`. A requester chooses the id and somebody else pastes
/// the command, so neither the shell nor the command may interpret the id.
pub fn arguments_for(source: &str, id: &str) -> String {
    let end_of_flags = if id.starts_with('-') { "-- " } else { "" };
    format!("--source {} --id {end_of_flags}{}", shell_word(source), shell_word(id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_id_gets_a_replacement_that_fits_and_that_the_packages_derive_too() {
        assert_eq!(id_after(&"x".repeat(119)).len(), ID_BYTES);
        assert_eq!(
            id_after(&"x".repeat(120)),
            "9d79fe227e5da02ec3e3c1b14c8e1e4875431059973f01238e6ad214c0505d2e-replaced"
        );
    }

    #[test]
    fn a_payment_is_advised_only_while_no_replacement_can_be_paid() {
        for (states, words) in [
            (&[][..], "--replaces rent --source desk"),
            (&["void", "denied"], "--replaces rent-replaced --source desk"),
            (&["expired"], "rent-replaced may still be paid"),
            (&["void", "settled", "held"], "rent-replaced was paid"),
        ] {
            let mut replacement = ReplacementSearch::of("desk", "rent");
            states.iter().for_each(|state| replacement.note(event(state)));
            replacement.skip_void();

            let advice = replacement.advice();

            assert!(advice.contains(words), "{advice}");
            assert_eq!(advice.contains("igra pay"), !replacement.exists());
        }
    }

    #[test]
    fn a_stop_that_one_member_reports_takes_the_place_of_the_advice() {
        let stopped = |stop: RequestStop| {
            let mut event = event("void");
            event.stops = Some(vec![stop]);
            event
        };
        let mut replacement = ReplacementSearch::of("desk", "rent");
        replacement.note_void(&stopped(RequestStop::cancel("anna: replaced by rent-replaced")));
        assert!(replacement.advice().contains("igra pay"));

        replacement.note(stopped(RequestStop::veto("cy", "forged")));
        replacement.note(event("void"));
        replacement.skip_void();

        assert_eq!(replacement.advice(), format!("rent-replaced was vetoed by cy (\"forged\"). {ASK_FIRST}"));
    }

    #[test]
    fn an_id_stays_one_word_of_the_advised_command() {
        let advice = ReplacementSearch::of("desk", "a&b's").advice();

        assert!(advice.contains(r#"--replaces "a&b's" "#), "{advice}");
    }

    fn event(state: &str) -> EventAnswer {
        serde_json::from_value(json!({"event": "11".repeat(32), "state": state, "stops": []})).unwrap()
    }
}
