//! Runs child processes, either to their end or until a value is dropped.

use std::{
    fs::File,
    path::Path,
    process::{Output, Stdio},
};

use anyhow::{Context, Result, bail, ensure};
use tokio::{
    io::AsyncWriteExt,
    process::{Child, Command},
};

/// Runs a command to its end and returns its standard output. If it fails, the error has its standard error.
pub async fn output(command: &mut Command) -> Result<String> {
    let done = run(command, None).await?;
    if !done.status.success() {
        bail!("{}", failure(command, &done));
    }
    Ok(String::from_utf8_lossy(&done.stdout).into_owned())
}

/// Runs a command to its end with this standard input.
pub async fn run(command: &mut Command, input: Option<&str>) -> Result<Output> {
    command.stdin(if input.is_some() { Stdio::piped() } else { Stdio::null() });
    command.stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
    let mut child = command.spawn().with_context(|| format!("could not start {}", name(command)))?;
    if let (Some(text), Some(mut stdin)) = (input, child.stdin.take()) {
        stdin.write_all(text.as_bytes()).await?;
    }
    Ok(child.wait_with_output().await?)
}

/// Runs a command that must fail with these words. Returns its message.
pub async fn refused(command: &mut Command, words: &str) -> Result<String> {
    let done = run(command, None).await?;
    let said = String::from_utf8_lossy(&done.stderr);
    ensure!(
        !done.status.success() && said.contains(words),
        "{} should fail with \"{words}\": {said}",
        name(command)
    );
    Ok(said.trim().to_owned())
}

/// The error message of a failed command.
pub fn failure(command: &Command, done: &Output) -> String {
    let said = String::from_utf8_lossy(&done.stderr);
    // The last words come first, because a summary shows only the first line, and a command may be a long script.
    let (before, last) = said.trim().rsplit_once('\n').unwrap_or(("", said.trim()));
    format!("{last} ({})\nfrom: {}\n{before}", done.status, name(command)).trim().to_owned()
}

/// Starts a command whose output goes to a file. It is killed with SIGKILL when the value is dropped.
pub fn keep(command: &mut Command, log: &Path) -> Result<Child> {
    let file = File::create(log).with_context(|| format!("could not write {}", log.display()))?;
    command.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file).kill_on_drop(true);
    command.spawn().with_context(|| format!("could not start {}", name(command)))
}

fn name(command: &Command) -> String {
    let std = command.as_std();
    let mut words = vec![std.get_program().to_string_lossy().into_owned()];
    words.extend(std.get_args().map(|arg| arg.to_string_lossy().into_owned()));
    words.join(" ")
}
