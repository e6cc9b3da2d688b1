//! `igra database`: copies members' databases between their PVCs and this machine.

mod archive;
mod member;
mod quorum;
mod volume;

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use clap::{Args, Subcommand};
use serde_json::json;

use self::{archive::Archive, member::DatabaseMember, quorum::QuorumCount};
use crate::{
    connect::GroupFlags,
    terminal::{Output, Progress, confirm, now, time},
};

pub const EXAMPLES: &str = "Examples:
  igra database save --to copies
  igra database restore copies/treasury-alpha.20270101T120000Z.tar
  igra database rescue --to copies

A copy contains no keys. To protect a whole group, use `igra backup` and `igra recover`.";

const QUARANTINE: &str = "signs no payments until the group has swept its funds (an hour or two on mainnet)";

#[derive(Args, Debug)]
pub struct Database {
    #[command(subcommand)]
    task: Task,
    /// How long to wait for a pod, a PVC or another member
    #[arg(long, value_name = "DURATION", default_value = "5m", value_parser = humantime::parse_duration, global = true)]
    timeout: Duration,
    #[command(flatten)]
    group: GroupFlags,
}

#[derive(Debug, Subcommand)]
enum Task {
    /// Copy the databases of running or suspended members into a directory, for example before an upgrade.
    Save {
        /// The directory for the copies. Earlier copies are kept
        #[arg(long, value_name = "DIR")]
        to: PathBuf,
        /// Copy only this member's database (repeatable) [default: all members in this cluster]
        #[arg(long, value_name = "NAME")]
        member: Vec<String>,
        #[arg(long, value_enum, default_value_t)]
        output: Output,
    },
    /// Restart one member from a copy of its database.
    Restore {
        /// A copy from `igra database save`. Its name identifies the member
        file: PathBuf,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Move the databases from PVCs that are being deleted to new PVCs, one member at a time.
    Rescue {
        /// The directory for the copies
        #[arg(long, value_name = "DIR")]
        to: PathBuf,
        /// Move only this member, even if the others cannot pay without it
        #[arg(long, value_name = "NAME")]
        member: Option<String>,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

impl Database {
    pub async fn run(self) -> Result<()> {
        let ((cluster, group), progress) = (self.group.find().await?, Progress::new());
        let members = DatabaseMember::all(&cluster, &group, self.timeout, &progress);
        ensure!(!members.is_empty(), "this cluster runs no member of the group");
        match &self.task {
            Task::Save { to, member, output } => save(&members, member, to, *output, &progress).await,
            Task::Restore { file, yes } => restore(&members, file, *yes, &progress).await,
            Task::Rescue { to, member, yes } => {
                rescue(&members, member.as_slice(), to, *yes, self.timeout, &progress).await?;
                let awaited = async || {
                    let Some(what) = QuorumCount::of(&cluster, &group).await?.awaited() else {
                        return Ok(None);
                    };
                    anyhow::Ok(Some(format!("{what} ({})", advice(&members).await)))
                };
                progress.wait(self.timeout, awaited).await
            }
        }
    }
}

async fn save(
    members: &[DatabaseMember<'_>],
    names: &[String],
    folder: &Path,
    output: Output,
    progress: &Progress,
) -> Result<()> {
    let (mut saved, mut failed) = (Vec::new(), Vec::new());
    for member in chosen(members, names)? {
        match member.save(folder).await {
            Ok(archive) => {
                saved.push(json!({"member": member.name, "file": archive.path().to_string_lossy()}))
            }
            Err(error) => {
                progress.warn(format!("{error:#}"));
                failed.push(member.name);
            }
        }
    }
    if output == Output::Json {
        println!("{:#}", json!({"saved": saved, "failed": failed}));
    }
    ensure!(failed.is_empty(), "these members' databases are not saved: {}", failed.join(", "));
    Ok(())
}

async fn restore(members: &[DatabaseMember<'_>], file: &Path, yes: bool, progress: &Progress) -> Result<()> {
    let archive = Archive::open(file.to_owned())?;
    let member = members.iter().find(|member| archive::is_of(file, &member.claim)).with_context(|| {
        format!(
            "{} is not named after a member in this cluster: a copy's name starts like `{}.`",
            file.display(),
            members[0].claim
        )
    })?;
    let name = member.name;
    ensure!(
        !member.is_losing_its_claim().await?,
        "the PVC of {name} is being deleted, so a restore would lose its present database: first run `igra \
         database rescue --to DIR`"
    );
    warn_of_peers(members, member, progress).await;
    let question = format!(
        "{name} forgets all since this copy, including halts, and \
         {QUARANTINE}. Restore it?"
    );
    progress.ask(|| confirm::ask(&question, yes))?;
    member.restore(&archive).await
}

/// Restores only copies that it has just made. Whether an older one will do is for a person to decide.
async fn rescue(
    members: &[DatabaseMember<'_>],
    names: &[String],
    folder: &Path,
    yes: bool,
    timeout: Duration,
    progress: &Progress,
) -> Result<()> {
    let (mut endangered, chosen) = (Vec::new(), chosen(members, names)?);
    for member in &chosen {
        if member.is_losing_its_claim().await? {
            // Any of the pods may stop while the others are moved.
            let copy = member.save(folder).await.inspect_err(|error| progress.warn(format!("{error:#}")));
            endangered.push((member, copy));
        } else if member.state().await.is_ok_and(|state| state.quarantine.is_some()) {
            progress.warn(format!(
                "{} is in quarantine. If it lost its PVC before it was moved, `igra database restore FILE` \
                 brings back its last copy",
                member.name
            ));
        }
    }
    chosen.iter().try_for_each(|member| member.check_not_interrupted(folder))?;
    for (member, first_copy) in endangered {
        let name = member.name;
        let first_copy = first_copy.with_context(|| {
            format!(
                "keep the pod of {name} running, fix the cause and try again (--member moves another one \
                 first; for a signer that cannot start, see \"Give a member a new PVC\" in the runbook)"
            )
        })?;
        let awaited = async || {
            let awaited = match weak_peer(members, member).await {
                Some(peer) => Some(format!("{peer} to run without quarantine")),
                None => member.count().await?.awaited_without(name),
            };
            let Some(what) = awaited else { return Ok(None) };
            anyhow::Ok(Some(format!(
                "{what} ({}; `--member {name}` moves {name} at once)",
                advice(members).await
            )))
        };
        if names.is_empty() {
            progress.wait(timeout, awaited).await?;
        }
        warn_of_peers(members, member, progress).await;
        progress.ask(|| confirm::ask(&format!("On a new PVC, {name} {QUARANTINE}. Move it?"), yes))?;
        ensure!(
            member.is_losing_its_claim().await?,
            "the pod of {name} has stopped, and its PVC is gone. Unless somebody else has moved it, run \
             `igra database restore {}`",
            first_copy.path().display()
        );
        let (began, copy) = (time(now()), member.save_latest(folder).await?);
        member.restore(&copy).await?;
        let lost = if members.len() > 1 { "`igra halt`" } else { "`igra halt` or `igra cancel`" };
        progress.warn(format!("repeat any {lost} since {began}: {name} may lack it"));
    }
    progress.done("no database is left to move");
    Ok(())
}

/// What to do while a rescue waits.
async fn advice(members: &[DatabaseMember<'_>]) -> String {
    for member in members {
        if member.awaits_policy_confirmation().await {
            return format!(
                "{} signs nothing until a quorum of the others confirms its policy, or you run `igra policy confirm`",
                member.name
            );
        }
    }
    "see `igra status`".to_owned()
}

/// The members with these names, or all of them.
fn chosen<'a>(members: &'a [DatabaseMember<'a>], names: &[String]) -> Result<Vec<&'a DatabaseMember<'a>>> {
    for name in names {
        ensure!(members.iter().any(|member| member.name == name), "this cluster runs no member {name}");
    }
    Ok(members.iter().filter(|it| names.is_empty() || names.iter().any(|name| name == it.name)).collect())
}

async fn warn_of_peers(members: &[DatabaseMember<'_>], member: &DatabaseMember<'_>, progress: &Progress) {
    let doubt = match weak_peer(members, member).await {
        Some(peer) => format!("{peer} is down or in quarantine"),
        None if member.has_remote_peers() => {
            "members in other clusters may be down or in quarantine".to_owned()
        }
        None => return,
    };
    progress.warn(format!(
        "{doubt}, so payments may stop, and {} may stay in quarantine until you confirm its database",
        member.name
    ));
}

/// A restored member relies on its peers to remember the cancels, vetoes and freezes.
async fn weak_peer<'a>(members: &[DatabaseMember<'a>], member: &DatabaseMember<'_>) -> Option<&'a str> {
    for peer in members.iter().filter(|peer| peer.name != member.name) {
        if !peer.state().await.is_ok_and(|state| state.quarantine.is_none()) {
            return Some(peer.name);
        }
    }
    None
}
