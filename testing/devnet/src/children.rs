//! Decides whether Ctrl-C reaches the programs that this process starts.

use std::sync::atomic::{AtomicBool, Ordering};

use tokio::process::Command;

static ARE_SHIELDED: AtomicBool = AtomicBool::new(false);

/// For a program that catches Ctrl-C, and then stops its children in order. A test ends at once, so its children must get
/// the signal too.
pub fn shield_from_ctrl_c() {
    ARE_SHIELDED.store(true, Ordering::Relaxed);
}

pub(crate) fn prepare(command: &mut Command) -> &mut Command {
    if ARE_SHIELDED.load(Ordering::Relaxed) { command.process_group(0) } else { command }
}
