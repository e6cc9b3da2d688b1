//! Runs other programs. Their output goes to the caller, to a file, or to the terminal. Each program has its own
//! process group, so that Ctrl-C reaches only xtask, which then ends them in order.

use std::{
    ffi::OsStr,
    fs::File,
    io::{Read, Write},
    os::unix::process::CommandExt,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail};

use crate::{
    places,
    progress::{
        Standing,
        counted::{Counted, Far, without_bars},
        estimate::Estimate,
        shown,
    },
    signals::{self, Signal},
};

/// How long an interrupted program may take to end before it is killed.
const GRACE: Duration = Duration::from_secs(30);

/// How long to wait until killed programs are gone. In a container without an init process, they stay as zombies.
const REAPING: Duration = Duration::from_secs(5);

/// A test program may get the names of hundreds of tests.
const MAX_SHOWN_WORDS: usize = 16;

/// The error of a function that was waiting when Ctrl-C was pressed.
#[derive(Debug)]
pub struct Interrupted;

impl std::fmt::Display for Interrupted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("interrupted")
    }
}

impl std::error::Error for Interrupted {}

/// A command with its arguments.
pub fn command(program: impl AsRef<OsStr>, arguments: &[&str]) -> Command {
    let mut command = Command::new(program);
    command.args(arguments);
    command
}

/// Runs a command to its end and returns its standard output. An error contains its standard error.
pub fn output(command: &mut Command) -> Result<String> {
    feed(command, "")
}

/// Like [`output`], with text on standard input.
pub fn feed(command: &mut Command, input: &str) -> Result<String> {
    let name = shown_command(command);
    let mut child = command
        .process_group(0)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .with_context(|| format!("could not start {name}"))?;
    let sent = child.stdin.take().map_or(Ok(()), |mut pipe| pipe.write_all(input.as_bytes()));
    let output = child.wait_with_output().with_context(|| format!("could not wait for {name}"))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        bail!("{name}: {}: {}", output.status, said.trim());
    }
    sent.with_context(|| format!("could not write to {name}"))?;
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Whether a command runs and succeeds. Its output is ignored.
pub fn succeeds(command: &mut Command) -> bool {
    output(command).is_ok()
}

/// How to show the progress of a long program.
#[derive(Clone, Copy, Debug)]
pub struct Long<'a> {
    pub name: &'a str,
    /// How long it takes on two cores, for example `7 minutes`.
    pub usual: Option<&'a str>,
    pub counted: Counted,
}

/// Runs a long program with its output in a file, and shows its progress.
pub fn logged(command: &mut Command, log: &Path, name: &str) -> Result<()> {
    watched(command, log, &Long { name, usual: None, counted: Counted::Nothing })
}

/// Like [`logged`], for a program whose output can be counted.
pub fn watched(command: &mut Command, log: &Path, long: &Long) -> Result<()> {
    let file = File::create(log).with_context(|| format!("could not create {}", log.display()))?;
    let mut written = File::open(log).with_context(|| format!("could not open {}", log.display()))?;
    command.stdout(file.try_clone()?).stderr(file);
    let (mut far, mut standing) = (Far::new(long.counted), Standing::begin());
    let mut estimate = Estimate::default();
    let status = wait(command, |elapsed| {
        far.read(&new_text(&mut written));
        let minutes_left = far.crates_left().and_then(|left| {
            estimate.note(elapsed, left);
            estimate.minutes_left()
        });
        standing.say(|| {
            let left = minutes_left.map(|minutes| format!(", about {minutes} min left"));
            let outlook = left.or(long.usual.map(|usual| format!(", usually {usual}"))).unwrap_or_default();
            format!("{} ({}{outlook}): {}", long.name, shown(elapsed), far.shown())
        });
    })?;
    drop(standing);
    if long.counted == Counted::Cargo {
        places::write(log, without_bars(&text_of(log)))?;
    }
    if !status.success() {
        bail!("{}: {status}; its output is in {}", shown_command(command), log.display());
    }
    Ok(())
}

/// Runs a program with the same output as xtask.
pub fn streamed(command: &mut Command) -> Result<()> {
    streamed_noting(command, |_| Ok(()))
}

/// Like [`streamed`], but first calls `note` with the id of the process group.
pub fn streamed_noting(command: &mut Command, note: impl FnOnce(u32) -> Result<()>) -> Result<()> {
    let mut child = spawn(command)?;
    if let Err(error) = note(child.id()) {
        end(&mut child);
        return Err(error);
    }
    let status = follow(&mut child, |_| ())?;
    if !status.success() {
        bail!("{}: {status}", shown_command(command));
    }
    Ok(())
}

/// Runs two functions at the same time, and waits for both.
pub fn both<A, B: Send>(first: impl FnOnce() -> A, second: impl FnOnce() -> B + Send) -> (A, B) {
    std::thread::scope(|scope| {
        let second = scope.spawn(second);
        (first(), second.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}

/// Sleeps between two attempts. Fails if Ctrl-C was pressed.
pub fn pause(length: Duration) -> Result<()> {
    if signals::interrupted() {
        bail!(Interrupted);
    }
    std::thread::sleep(length);
    Ok(())
}

/// Whether a program of this name can be found.
pub fn on_path(name: &str) -> bool {
    folder_on_path(name).is_some()
}

/// The first folder on the path that has a program of this name.
pub fn folder_on_path(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let usual = ["/usr/local/sbin", "/usr/sbin", "/sbin"].map(Into::into);
    std::env::split_paths(&path).chain(usual).find(|folder| folder.join(name).is_file())
}

/// The last lines of a log.
pub fn last_lines(log: &Path, count: usize) -> String {
    let text = text_of(log);
    let lines: Vec<_> = text.lines().collect();
    lines[lines.len().saturating_sub(count)..].join("\n")
}

/// The text of a log. It is empty if the log cannot be read.
pub fn text_of(log: &Path) -> String {
    String::from_utf8_lossy(&std::fs::read(log).unwrap_or_default()).into_owned()
}

/// The command line as text.
pub fn shown_command(command: &Command) -> String {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let mut words = Vec::from_iter(words.map(|word| word.to_string_lossy()));
    if words.len() > MAX_SHOWN_WORDS {
        words.splice(MAX_SHOWN_WORDS.., ["…".into()]);
    }
    words.join(" ")
}

fn wait(command: &mut Command, tick: impl FnMut(Duration)) -> Result<ExitStatus> {
    let mut child = spawn(command)?;
    follow(&mut child, tick)
}

fn spawn(command: &mut Command) -> Result<Child> {
    if signals::interrupted() {
        bail!(Interrupted);
    }
    command.process_group(0).stdin(Stdio::null());
    command.spawn().with_context(|| format!("could not start {}", shown_command(command)))
}

fn follow(child: &mut Child, mut tick: impl FnMut(Duration)) -> Result<ExitStatus> {
    let _guard = signals::Guard::over(child.id()).context("could not start sh")?;
    let started = Instant::now();
    loop {
        if let Some(status) = child.try_wait()? {
            return if signals::interrupted() { Err(Interrupted.into()) } else { Ok(status) };
        }
        if signals::interrupted() {
            end(child);
            bail!(Interrupted);
        }
        tick(started.elapsed());
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// Asks the child's whole process group to stop, kills it after a while, and waits until it is gone.
fn end(child: &mut Child) {
    let asked = Instant::now();
    signals::send_to_group(child.id(), Signal::INT);
    while asked.elapsed() < GRACE {
        if matches!(child.try_wait(), Ok(Some(_))) {
            break;
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    signals::send_to_group(child.id(), Signal::KILL);
    let _reaped = child.wait();
    // The kernel needs a moment to end the child's own children.
    let killed = Instant::now();
    while signals::group_exists(child.id()) && killed.elapsed() < REAPING {
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// The text that was added since the last call. A character that is only half written may be lost.
fn new_text(log: &mut File) -> String {
    let mut bytes = Vec::new();
    let _unread = log.read_to_end(&mut bytes);
    String::from_utf8_lossy(&bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_contains_the_programs_message() {
        let error =
            output(&mut command("sh", &["-c", "echo gone wrong >&2; exit 3"])).expect_err("it exits with 3");
        assert!(error.to_string().contains("gone wrong"), "{error}");
    }

    #[test]
    fn a_program_gets_its_input_and_its_output_is_returned() {
        assert_eq!(feed(&mut command("cat", &[]), "hello").expect("cat runs"), "hello");
    }

    #[test]
    fn a_missing_program_is_not_on_the_path() {
        assert!(on_path("sh"));
        assert!(!on_path("no-such-program-as-this"));
    }
}
