//! Defines the messages between members. Each is signed with its sender's transport key, so anybody may forward it.
//!
//! An envelope is checked in a fixed order: size, version, group, member, signature, kind. Then the coordinator looks
//! at its epoch and sequence. Nothing in a message is trusted before its signature is verified.
//!
//! Members of this version and of the previous one work together:
//! - The envelope does not change. An unknown kind is ignored as `unknown_kind`, and the number of a kind is never used
//!   again.
//! - A body only grows at its end, by fields of the module `added`. Such a field is left out while it has its default
//!   value.
//! - Bytes after the last known field come from a newer version. The message is then ignored as `newer_version`.
//!   Nothing important is lost, because it also comes in other messages.
//! - Content that the others need gets a kind of its own, or waits for the next version.

mod added;
mod body;
mod envelope;
mod history;
mod kind;
mod stops;

pub use body::*;
pub use envelope::*;
pub use history::*;
pub use kind::*;
pub use stops::*;

#[cfg(test)]
mod tests;
#[cfg(test)]
mod version_tests;
