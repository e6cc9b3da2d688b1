//! Lists the Hyperlane messages that this member has taken. Relays compare them with the origin, which may have undone one.

use igra_config::HexBytes;
use igra_core::VerifiedEvent;
use igra_events::{
    Submission,
    hyperlane::{Message, Numbered, Route},
};

use super::{Books, BooksError, rows};
use crate::store::BookChange;

impl Books {
    /// The first messages of a route from a nonce on, in the order of their nonces.
    pub(crate) fn messages(
        &self,
        route: Route,
        from: u32,
        limit: usize,
    ) -> Result<Vec<Numbered>, BooksError> {
        let (prefix, mut messages) = (rows::messages_of(route), Vec::new());
        for row in self.store.book_rows(&[prefix.as_slice(), &from.to_be_bytes()].concat()).take(limit) {
            let (key, _) = row?;
            let Some(rest) = key.strip_prefix(prefix.as_slice()) else { break };
            let (nonce, id) = rest.split_first_chunk().ok_or(BooksError::Unreadable)?;
            let id = HexBytes(id.try_into().map_err(|_| BooksError::Unreadable)?);
            messages.push(Numbered { nonce: u32::from_be_bytes(*nonce), id });
        }
        Ok(messages)
    }
}

/// None if the event is no Hyperlane message.
pub(super) fn row_of(event: &VerifiedEvent) -> Option<BookChange> {
    let Submission::Hyperlane(delivery) = Submission::from_evidence(&event.evidence.bytes).ok()? else {
        return None;
    };
    let message = Message::parse(&delivery.message.0).ok()?;
    let key =
        [rows::messages_of(message.route()).as_slice(), &message.nonce.to_be_bytes(), &message.id.0].concat();
    Some((key, Some(rows::encode(&()))))
}
