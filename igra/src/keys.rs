//! The keys and tokens of members and people.

pub mod card;
pub mod credentials;
pub mod entries;
pub mod member;
pub mod passphrase;
pub mod personal;
pub mod tokens;
