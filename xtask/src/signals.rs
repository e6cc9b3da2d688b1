//! Catches Ctrl-C, and sends signals to other processes. This module has the only calls to libc, and so the only unsafe
//! code, in xtask.
#![allow(
    unsafe_code,
    reason = "the standard library can neither catch nor send signals; the calls below do not touch our memory"
)]

use std::os::unix::process::CommandExt;
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};

/// Set by the first Ctrl-C, by SIGTERM, or when the terminal is closed.
static INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// The signals that xtask sends.
#[derive(Clone, Copy, Debug)]
pub enum Signal {
    Interrupt,
    Terminate,
    Kill,
}

/// After this call, Ctrl-C only sets a flag, so that xtask can end in order everything that it has started.
pub fn catch_interrupts() {
    extern "C" fn note(_signal: libc::c_int) {
        INTERRUPTED.store(true, Ordering::SeqCst);
    }
    let handler = note as extern "C" fn(libc::c_int) as libc::sighandler_t;
    for signal in [libc::SIGINT, libc::SIGTERM, libc::SIGHUP] {
        // SAFETY: the handler only stores to an atomic, which is allowed in a signal handler.
        unsafe { libc::signal(signal, handler) };
    }
}

/// Whether somebody asked xtask to stop.
pub fn interrupted() -> bool {
    INTERRUPTED.load(Ordering::SeqCst)
}

/// Sends a signal to every process of a group. It is not an error if the group is gone already.
pub fn send_to_group(group: u32, signal: Signal) {
    send(-(group as libc::pid_t), signal);
}

/// Sends a signal to one process. It is not an error if the process is gone already.
pub fn send_to_process(pid: u32, signal: Signal) {
    send(pid as libc::pid_t, signal);
}

/// Lets a child process end when xtask ends, in any way. Without this, `kill -9` of xtask would leave a build running.
pub fn end_with_us(command: &mut Command) {
    // SAFETY: between fork and exec only `prctl` is called, which is async-signal-safe and allocates nothing.
    unsafe {
        command.pre_exec(|| {
            libc::prctl(libc::PR_SET_PDEATHSIG, libc::SIGTERM);
            Ok(())
        });
    }
}

/// Gives the lowest priority to this thread, and to the programs that it starts. Other threads keep theirs.
pub fn use_only_spare_time() {
    // SAFETY: sets a number. On Linux, 0 is the calling thread.
    unsafe { libc::setpriority(libc::PRIO_PROCESS, 0, 19) };
}

/// Whether this user is root.
pub fn is_root() -> bool {
    // SAFETY: reads a number.
    unsafe { libc::geteuid() == 0 }
}

fn send(target: libc::pid_t, signal: Signal) {
    let number = match signal {
        Signal::Interrupt => libc::SIGINT,
        Signal::Terminate => libc::SIGTERM,
        Signal::Kill => libc::SIGKILL,
    };
    // 0 would reach our own group, 1 the init process, and -1 all processes.
    if !(-1..=1).contains(&target) {
        // SAFETY: sends a signal; touches no memory.
        unsafe { libc::kill(target, number) };
    }
}
