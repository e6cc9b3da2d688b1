//! Tests that today's programs open everything that a release wrote, and still have the names of the last one.

mod client;
mod commands;
mod frozen;
mod keys;
mod kubernetes;
mod labels;
mod lists;
mod logs;
mod member;
mod messages;
mod signers;
mod stores;
