//! Shows what each member knows of a payment.

use anyhow::Result;
use igra_api::EventAnswer;
use igra_config::text::visible;
use igra_core::SessionState;
use serde_json::{Value, json};

use super::Payment;
use crate::{
    payments::{
        bridge_message::Verdict,
        follow::{REPLACE, event_json, is_done, state_of, summary},
        replacements::ReplacementSearch,
        stops::{ASK_FIRST, UNKNOWN_STOPS, describe, stops_of},
    },
    terminal::{Output, by_text, in_words},
};

impl Payment {
    pub fn print(&self, output: Output) {
        if output == Output::Json {
            return println!("{}", self.as_json());
        }
        match self.message.as_ref().filter(|_| !self.is_known()) {
            Some(message) if self.answers.iter().all(|(_, answer)| matches!(answer, Ok(None))) => {
                return println!("{message}");
            }
            Some(message) => println!("{message}"),
            None => self.print_request(),
        }
        let stops = stops_of(self.events());
        let texts = self.answers.iter().map(|(member, answer)| {
            let text = match answer {
                // A member's own advice ignores the replacement.
                Ok(Some(event)) if event.state == SessionState::Void => {
                    "void. The request can never be paid.".to_owned()
                }
                // A member that lacks the stop would advise a replacement.
                Ok(Some(event)) if event.state == SessionState::Expired && !stops.is_empty() => {
                    "expired. The deadline has passed, but the request is not void yet.".to_owned()
                }
                Ok(Some(event)) => format!("{}. {}", state_of(event), event.why()),
                Ok(None) => "does not know this payment".to_owned(),
                Err(error) => in_words(error),
            };
            (member.clone(), text)
        });
        for (members, text) in by_text(texts) {
            println!("\n{members}: {}", visible(&text));
        }
        // The members explain a payment that they are making, but not how to go on with one that they refuse.
        if let Some(message) = self
            .message
            .as_ref()
            .filter(|it| self.is_known() && it.next.is_some() && (it.held || it.state != Verdict::Waits))
        {
            println!(
                "
The relayer: {message}"
            );
        }
        match &self.replacement {
            Some(replacement) => println!("\n{}", replacement.advice()),
            // Their explanations have named the stops.
            None if !stops.is_empty() && self.effect_of_stops().is_empty() => {}
            None if !stops.is_empty() => {
                println!("\n{}.{}", describe("The request", &stops), self.effect_of_stops());
            }
            None if self.is_void() && self.events().all(|event| event.stops.is_none()) => {
                println!("\n{UNKNOWN_STOPS}.")
            }
            None if self.is_void() && self.message.is_none() => {
                println!("\n{REPLACE}. A bridge message cannot be replaced.")
            }
            None => {}
        }
    }

    /// Prints which request this is, without the members' explanations.
    pub fn print_request(&self) {
        if let Some(event) = self.events().find(|event| event.recipient.is_some()) {
            println!("{}", summary(event));
        }
        println!("event {}", self.key);
        if let Some((event, transaction)) = self.events().find_map(|event| Some((event, event.transaction?)))
        {
            println!(
                "{} {transaction}",
                if event.is_voiding() { "voiding transaction" } else { "transaction" }
            );
        }
        if !self.is_known() && self.events().all(|event| event.rejected != Some(true)) {
            println!(
                "No responding member has had this request. Check the id before you refund or pay again."
            );
        }
    }

    pub(super) fn effect_of_stops(&self) -> String {
        if self.events().any(|it| is_done(it.state)) {
            " That came too late: a member shows it as paid, so do not pay it again.".to_owned()
        } else if self.is_void() || self.events().any(|it| it.state == SessionState::Expired) {
            format!(" {ASK_FIRST}.")
        } else {
            String::new()
        }
    }

    fn as_json(&self) -> Value {
        let answer = |(member, answer): &(String, Result<Option<EventAnswer>>)| match answer {
            Ok(event) => json!({"member": member, "event": event.as_ref().map(event_json)}),
            Err(error) => json!({"member": member, "error": in_words(error)}),
        };
        json!({
            "event": self.key, "source": self.source, "members": Vec::from_iter(self.answers.iter().map(answer)),
            "replacement": self.replacement.as_ref().map(ReplacementSearch::as_json), "known": self.is_known(),
            "stops": stops_of(self.events()), "message": self.message,
        })
    }
}
