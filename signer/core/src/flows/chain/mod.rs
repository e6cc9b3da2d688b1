//! Follows what this member's node shows.

mod ending;
mod follow;
mod missing_coins;
mod parents;
mod unseen;
