//! Starts the cluster's processes in the background, each with its own log file. It records their ids, so that a later
//! run can end exactly these processes.

use std::{
    fs::{self, File},
    io::Write,
    os::unix::process::CommandExt,
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail};

use super::plan::Plan;
use crate::{
    places,
    programs::{last_lines, shown_command},
    signals::{self, Signal},
};

const RECORD: &str = "processes";
/// How long a process may take to stop before it is killed.
const GRACE: Duration = Duration::from_secs(5);

/// A recorded process: its id and the time of its start. The time shows whether the id belongs to another process by
/// now. Each process leads a process group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recorded {
    pub name: String,
    pub pid: u32,
    started: u64,
}

impl Recorded {
    /// Whether this process still runs.
    pub fn runs(&self) -> bool {
        start_time(self.pid) == Some(self.started)
    }

    /// Whether the process group with this id can still be ours. It can if its leader is this process or has ended.
    fn may_own_group(&self) -> bool {
        start_time(self.pid).is_none_or(|started| started == self.started)
    }
}

/// The processes that this run of xtask started.
#[derive(Debug, Default)]
pub struct Daemons {
    children: Vec<(String, Child)>,
}

impl Daemons {
    /// Starts a program in the background. Its output goes to the file `log/NAME.log` of the run.
    pub fn start(&mut self, plan: &Plan, name: &str, command: &mut Command) -> Result<()> {
        let log = plan.at(&format!("log/{name}.log"));
        let mut file = File::create(&log).with_context(|| format!("could not create {}", log.display()))?;
        writeln!(file, "{}", shown_command(command))?;
        command.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file).process_group(0);
        let child = command.spawn().with_context(|| format!("could not start {name}"))?;
        record(plan, name, child.id())?;
        self.children.push((name.to_string(), child));
        Ok(())
    }

    /// Fails if one of the processes has ended, because all of them should run while the cluster is up.
    pub fn check(&mut self, plan: &Plan) -> Result<()> {
        for (name, child) in &mut self.children {
            if let Some(status) = child.try_wait()? {
                let log = plan.at(&format!("log/{name}.log"));
                bail!("{name} ended ({status}); {} says last:\n{}", log.display(), last_lines(&log, 10));
            }
        }
        Ok(())
    }
}

impl Drop for Daemons {
    /// Collects the processes that have ended, so that they do not stay zombies while xtask runs.
    fn drop(&mut self) {
        for (_, child) in &mut self.children {
            let _still_running = child.try_wait();
        }
    }
}

/// Creates an empty record for a run.
pub fn begin(plan: &Plan) -> Result<()> {
    places::write(&plan.at(RECORD), "")
}

/// Adds a process to the record of the run.
pub fn record(plan: &Plan, name: &str, pid: u32) -> Result<()> {
    let started = start_time(pid).unwrap_or_default();
    let mut file = File::options().create(true).append(true).open(plan.at(RECORD))?;
    writeln!(file, "{name} {pid} {started}").context("could not record a process")
}

/// All processes that were recorded for the run.
pub fn recorded(plan: &Plan) -> Vec<Recorded> {
    let text = fs::read_to_string(plan.at(RECORD)).unwrap_or_default();
    text.lines().filter_map(parse).collect()
}

/// Asks recorded processes to stop, and waits for them for a short time.
pub fn ask_to_stop(plan: &Plan, wanted: impl Fn(&str) -> bool) {
    let ours = ours(plan, wanted);
    for one in &ours {
        signals::send_to_group(one.pid, Signal::TERM);
    }
    let asked = Instant::now();
    while asked.elapsed() < GRACE && ours.iter().any(|one| one.runs() && !is_zombie(one.pid)) {
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// Kills recorded processes and their process groups.
pub fn end(plan: &Plan, wanted: impl Fn(&str) -> bool) {
    for one in ours(plan, wanted) {
        signals::send_to_group(one.pid, Signal::KILL);
    }
}

fn ours(plan: &Plan, wanted: impl Fn(&str) -> bool) -> Vec<Recorded> {
    recorded(plan).into_iter().filter(|one| wanted(&one.name) && one.may_own_group()).collect()
}

fn parse(line: &str) -> Option<Recorded> {
    let mut words = line.split(' ');
    let name = words.next()?.to_string();
    Some(Recorded { name, pid: words.next()?.parse().ok()?, started: words.next()?.parse().ok()? })
}

/// When the process started, in clock ticks since the start of the machine. `None` if there is no such process.
fn start_time(pid: u32) -> Option<u64> {
    // `stat` returns the fields after the name. The state is the first one, the time of the start the twentieth.
    stat(pid)?.split(' ').nth(19)?.parse().ok()
}

fn is_zombie(pid: u32) -> bool {
    stat(pid).is_some_and(|fields| fields.starts_with('Z'))
}

fn stat(pid: u32) -> Option<String> {
    let text = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    let (_, fields) = text.rsplit_once(") ")?;
    Some(fields.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_can_be_read_and_recognises_its_process() {
        let pid = std::process::id();
        let started = start_time(pid).expect("we run");
        let one = parse(&format!("me {pid} {started}")).expect("well formed");
        assert!(one.runs());
        assert!(!Recorded { started: started + 1, ..one.clone() }.may_own_group());
    }

    #[test]
    fn a_damaged_line_is_ignored() {
        assert_eq!(parse("etcd"), None);
        assert_eq!(parse("etcd x 1"), None);
    }
}
