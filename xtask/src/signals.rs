//! Catches Ctrl-C, and sends signals to other processes.

use std::{
    io,
    os::unix::process::CommandExt,
    process::{Child, Command, Stdio},
    sync::{
        Arc, LazyLock,
        atomic::{AtomicBool, Ordering},
    },
};

pub use rustix::process::Signal;
use rustix::process::{self, Pid};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};

/// Set by the first Ctrl-C, by SIGTERM, or when the terminal is closed.
static INTERRUPTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);

/// Ends a group of processes if xtask ends first, in any way. Without it, `kill -9` of xtask would leave a build running.
pub struct Guard(Child);

/// After this call, Ctrl-C only sets a flag, so that xtask can end in order everything that it has started.
pub fn catch_interrupts() {
    for signal in [SIGINT, SIGTERM, SIGHUP] {
        signal_hook::flag::register(signal, INTERRUPTED.clone()).expect("these signals can be caught");
    }
}

/// Whether somebody asked xtask to stop.
pub fn interrupted() -> bool {
    INTERRUPTED.load(Ordering::SeqCst)
}

/// Sends a signal to every process of a group. It is not an error if the group is gone already.
pub fn send_to_group(group: u32, signal: Signal) {
    let _gone = other_than_init(group).map(|group| process::kill_process_group(group, signal));
}

/// Whether a group still has a process.
pub fn group_exists(group: u32) -> bool {
    other_than_init(group).is_some_and(|group| process::test_kill_process_group(group).is_ok())
}

/// Sends a signal to one process. It is not an error if the process is gone already.
pub fn send_to_process(pid: u32, signal: Signal) {
    let _gone = other_than_init(pid).map(|pid| process::kill_process(pid, signal));
}

/// Gives the lowest priority to this thread, and to the programs that it starts. Other threads keep theirs.
pub fn use_only_spare_time() {
    let _kept = process::setpriority_process(None, 19);
}

/// Whether this user is root.
pub fn is_root() -> bool {
    process::geteuid().is_root()
}

impl Guard {
    /// Starts a shell that waits for the end of its input. Only xtask holds the other end of that pipe.
    pub fn over(group: u32) -> io::Result<Self> {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("read -r _; kill -TERM -{group}")]).process_group(0);
        shell.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().map(Self)
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        let _gone = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// As a group, 1 would mean all processes.
fn other_than_init(pid: u32) -> Option<Pid> {
    Pid::from_raw(pid.try_into().ok()?).filter(|pid| !pid.is_init())
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;

    use super::*;

    #[test]
    fn a_guarded_program_ends_when_xtask_ends_and_not_when_its_guard_is_dropped() {
        let mut program = Command::new("sleep").arg("60").process_group(0).spawn().unwrap();
        drop(Guard::over(program.id()).unwrap());
        assert_eq!(program.try_wait().unwrap(), None);

        let mut guard = Guard::over(program.id()).unwrap();
        drop(guard.0.stdin.take());

        assert_eq!(program.wait().unwrap().signal(), Some(SIGTERM));
    }
}
