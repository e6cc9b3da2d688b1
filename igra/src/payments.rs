//! Makes, sends, finds and follows payment requests.

pub mod bridge_message;
pub mod consent;
pub mod explanation;
pub mod fees;
pub mod follow;
pub mod known_ids;
pub mod lists;
pub mod lookup;
pub mod manifest;
pub mod originals;
pub mod payer;
pub mod refills;
pub mod replacements;
pub mod request;
pub mod rules;
pub mod stops;
pub mod views;

pub use follow::{Likeness, SAME_ID, event_json, is_done, read_events, summary, transaction_of};
pub use lookup::{Payment, known_sources};
pub use payer::{Payer, PayerFlags};
pub use request::Wallet;
