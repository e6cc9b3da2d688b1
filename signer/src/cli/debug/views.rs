//! Reads payment requests in the API's form, from the running signer or, if it does not respond, from its database.

use std::{path::PathBuf, sync::Arc};

use anyhow::{Context, bail, ensure};
use igra_api::{ErrorCode, EventQuery, routes};
use igra_core::{Coordinator, Explanation};
use igra_tx::EventKey;

use super::database_flags::InspectedMember;
use crate::{
    api::{EventAnswer, Identity},
    cli::connect::{ApiRefusal, call_now},
    node::restored,
};

const PAGE: usize = igra_api::EventQuery::LARGEST_PAGE;
/// The shortest prefix by which an event key can be found.
const LEAST_DIGITS: usize = 4;

pub(super) enum Views {
    Signer(PathBuf),
    Store { coordinator: Box<Coordinator>, identity: Box<Identity> },
}

impl Views {
    /// Uses the signer if it responds. Otherwise warns on stderr and uses the database.
    pub(super) fn of(member: &InspectedMember) -> anyhow::Result<Self> {
        if let Some(socket) = member.signer() {
            match call_now(&socket, routes::IDENTITY, &()) {
                Ok(_) => return Ok(Self::Signer(socket)),
                Err(error) => eprintln!("{error:#}: reading the database instead"),
            }
        }
        let coordinator =
            Box::new(restored(&member.config, &member.group, member.me, Arc::new(member.store()?))?);
        let identity =
            Identity::new(&member.group, member.me).context("the group does not have this member")?;
        Ok(Self::Store { coordinator, identity: Box::new(identity) })
    }

    /// Where the data comes from, for JSON output.
    pub(super) fn source(&self) -> &'static str {
        match self {
            Self::Signer(_) => "signer",
            Self::Store { .. } => "store",
        }
    }

    /// A payment request with its explanation. None if this member does not know it.
    pub(super) fn event(&self, key: &EventKey) -> anyhow::Result<Option<EventAnswer>> {
        match self {
            Self::Signer(socket) => match call_now(socket, routes::EVENT.of(*key), &()) {
                Ok(event) => Ok(Some(event)),
                Err(error) if is_unknown(&error) => Ok(None),
                Err(error) => Err(error),
            },
            Self::Store { coordinator, identity } => {
                let Some(session) = coordinator.session(key) else { return Ok(None) };
                let explanation = Explanation::from_store(&session, &coordinator.view());
                Ok(Some(EventAnswer::new(session, identity).explained(explanation)))
            }
        }
    }

    /// A page of requests in the order of their event keys. With `open`, only unfinished requests.
    pub(super) fn events(&self, after: Option<EventKey>, open: bool) -> anyhow::Result<Vec<EventAnswer>> {
        match self {
            Self::Signer(socket) => {
                let query = if open { EventQuery::open(after) } else { EventQuery::all(after) };
                Ok(call_now(socket, routes::EVENTS, &query)?.events)
            }
            Self::Store { coordinator, identity } => {
                let sessions = match open {
                    true => coordinator.open_sessions(after, PAGE),
                    false => coordinator.sessions(after, PAGE),
                };
                Ok(sessions.into_iter().map(|session| EventAnswer::new(session, identity)).collect())
            }
        }
    }

    /// Finds the event key that begins with these digits.
    pub(super) fn find(&self, digits: &str) -> anyhow::Result<EventKey> {
        if let Ok(key) = digits.parse() {
            return Ok(key);
        }
        let is_hex = digits.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
        ensure!(
            is_hex && (LEAST_DIGITS..64).contains(&digits.len()),
            "{digits:?} is not an event key: specify all 64 hex digits, at least the first {LEAST_DIGITS}, \
             or the request's --source and --id"
        );
        let found = self.events(before(digits), false)?;
        let keys = found.iter().map(|event| event.event);
        let mut fitting = keys.take_while(|key| key.to_string().starts_with(digits));
        match (fitting.next(), fitting.next()) {
            (Some(key), None) => Ok(key),
            (Some(_), Some(_)) => bail!("more than one event key begins with {digits}: specify more digits"),
            (None, _) => bail!("no known event key begins with {digits}"),
        }
    }
}

fn is_unknown(error: &anyhow::Error) -> bool {
    error.downcast_ref::<ApiRefusal>().is_some_and(|ApiRefusal(refusal)| refusal.is(ErrorCode::UnknownEvent))
}

/// The last key before all that begin with these digits.
fn before(digits: &str) -> Option<EventKey> {
    let mut bytes = [0; 32];
    hex::decode_to_slice(format!("{digits:0<64}"), &mut bytes).ok()?;
    for byte in bytes.iter_mut().rev() {
        let (less, borrows) = byte.overflowing_sub(1);
        *byte = less;
        if !borrows {
            return Some(EventKey::from_bytes(bytes));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_key_before_some_digits_is_one_less_than_the_first_that_has_them() {
        let key = |text: &str| before(text).map(|key| key.to_string());
        assert_eq!(key("4f0c"), Some(format!("4f0b{}", "f".repeat(60))));
        assert_eq!(key("4f0"), Some(format!("4ef{}", "f".repeat(61))));
        assert_eq!(key("0000"), None);
    }
}
