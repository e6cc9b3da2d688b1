//! Makes, sends, finds and follows payment requests.

pub mod fees;
pub mod follow;
pub mod known_ids;
pub mod lists;
pub mod lookup;
pub mod manifest;
pub mod payer;
pub mod request;
pub mod rules;
