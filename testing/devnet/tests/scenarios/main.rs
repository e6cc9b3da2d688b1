//! Tests of whole groups of signer processes with a real node: what happens to an event, from its request to the coins.

mod batch;
mod books;
mod far;
mod fees;
mod forgotten;
mod held;
mod lists;
mod looking;
mod lost_log;
mod moving;
mod owners;
mod payment;
mod pinned;
mod pool;
mod repeated;
mod request_state;
mod restored;
mod small_coins;
mod sources;
mod split;
mod takeover;
mod void;
mod world;
