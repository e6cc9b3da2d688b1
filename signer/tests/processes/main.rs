//! Tests signers as an administrator runs them: the program itself, its files, and its commands. There is no Kaspa
//! node, so nothing is paid.

mod auditing;
mod commands;
mod crowds;
mod examples;
mod log;
mod memory;
mod running;
mod tls;
