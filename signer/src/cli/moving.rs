//! `igra-signer successor` and `predecessor`: move the funds and the payment history of one group to the next.

use std::{
    fs::File,
    io::{BufRead, BufReader, Write, stdin, stdout},
    path::{Path, PathBuf},
};

use anyhow::{Context, bail, ensure};
use clap::{Args, Subcommand};
use igra_api::{GroupAnswer, HistoryComplete, HistoryQuery, HistoryUpload, SuccessorConfirmation, routes};
use igra_config::text::plural;
use igra_core::{ClosedEvent, Ignored, Incomplete, PastEvent};
use igra_events::history::Line;
use igra_group::GroupId;

use crate::api::MAX_HISTORY_BYTES;
use crate::cli::{
    admin_commands::{AdminCommand, Status, part, show},
    connect::{ApiRefusal, SignerClient, Target},
};

pub(crate) const SUCCESSOR_EXAMPLES: &str = "Examples:
  igra-signer successor status
  igra-signer successor confirm --reason \"new keys after the office moved\" kaspa:pq…
  igra-signer successor history > paid.jsonl

Naming a successor in the policy does not move any funds by itself. Each member's administrator obtains the address
from the members of the new group, over a different channel from the one that delivered the policy, and confirms it
on their own signer. The funds move when enough members have confirmed.

A member stops paying when it approves a transaction that moves funds to the successor. It resumes only if another
transaction has made that transaction impossible. To withdraw the confirmation, remove the successor from the
policy. If the policy names the successor again later, you must confirm it again.";

pub(crate) const PREDECESSOR_EXAMPLES: &str = "Examples:
  igra-signer predecessor status
  igra-signer predecessor history --reason \"from alpha's signer, by hand\" paid.jsonl
  igra-signer predecessor cancelled --reason \"from alpha's signer, by hand\" paid.jsonl
  igra-signer predecessor requests audit.jsonl
  igra-signer predecessor release --reason \"the ledger of what the old group paid was compared by hand\"

A signer whose group has a predecessor approves and signs nothing until the predecessor's funds have moved to its
group. If it is waiting for `history`, its Kaspa node has pruned some of the old group's payments. Export the
payment history from any member of the old group with `igra-signer successor history`, and import it here with
`predecessor history`.

If all members of a group get new data volumes, no member can supply the payment history to the others. Export the
history before you discard the old volumes, and import it on each member with `predecessor history`.

The same file lists the cancelled and expired requests that are not void yet. A member with a new data volume does
not know these requests, and does not learn them from the other members. `predecessor cancelled` imports only these
requests and the disputed ones, which may have been paid, and works at any time.

Use `complete` if the group paid nothing during a period that no Kaspa node shows, because the group was new or all
members were down. If the group did pay during that period, those requests can be paid again.

Use `release` only if the predecessor will make no more payments. Otherwise both groups may pay the same request.
Without the predecessor's payment history, this signer then holds every request: see `igra-signer unpaid`. You can
still import the history later, if you find a member of the old group.";

#[derive(Debug, Subcommand)]
pub(super) enum Successor {
    /// Shows which address the policy names as successor, and whether this member's administrator confirmed it.
    #[command(after_help = SUCCESSOR_EXAMPLES)]
    Status(Status),
    /// Allows this member to move the group's funds to the successor's address.
    #[command(after_help = SUCCESSOR_EXAMPLES)]
    Confirm(ConfirmSuccessor),
    /// Exports the group's finished and cancelled requests, for signers that start with an empty data volume.
    #[command(after_help = SUCCESSOR_EXAMPLES)]
    History(ExportHistory),
}

#[derive(Debug, Subcommand)]
pub(super) enum Predecessor {
    /// Shows whether the signer is still waiting for the predecessor's funds, and what is missing.
    #[command(after_help = PREDECESSOR_EXAMPLES)]
    Status(Status),
    /// Imports the output of `igra-signer successor history` from a member of the old group or of this group.
    #[command(after_help = PREDECESSOR_EXAMPLES)]
    History(ImportAll),
    /// Imports only the cancelled, expired and disputed requests from a history file. This works at any time.
    #[command(after_help = PREDECESSOR_EXAMPLES)]
    Cancelled(Import),
    /// Imports the payment requests from an audit log, so that the feed shows their source, id and memo.
    #[command(after_help = PREDECESSOR_EXAMPLES)]
    Requests(Requests),
    /// Declares the payment history complete: the group made no payments that this signer does not know.
    #[command(after_help = PREDECESSOR_EXAMPLES)]
    Complete(AdminCommand),
    /// Ends the wait for the predecessor manually, overriding the signer's own checks.
    #[command(after_help = PREDECESSOR_EXAMPLES)]
    Release(AdminCommand),
}

#[derive(Debug, Args)]
pub(super) struct ConfirmSuccessor {
    #[command(flatten)]
    order: AdminCommand,
    /// The successor's address, obtained from the members of the new group
    #[arg(value_name = "ADDRESS")]
    address: String,
}

#[derive(Debug, Args)]
pub(super) struct ExportHistory {
    #[command(flatten)]
    target: Target,
    /// Export this signer's payment history even if it is incomplete
    #[arg(long)]
    incomplete: bool,
}

#[derive(Debug, Args)]
pub(super) struct Import {
    #[command(flatten)]
    order: AdminCommand,
    /// The file, or - for standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct ImportAll {
    #[command(flatten)]
    import: Import,
    /// Import the entries, but do not mark the payment history as complete
    #[arg(long)]
    incomplete: bool,
}

#[derive(Debug, Args)]
pub(super) struct Requests {
    #[command(flatten)]
    target: Target,
    /// An audit log with one JSON entry per line, or - for standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
}

/// The approximate size of the lines in one API call. The call also spells out the fields that a line may omit.
const BATCH_BYTES: usize = MAX_HISTORY_BYTES / 4;
/// The main loop takes one call as one input, and a closed request costs it more than a finished one.
const CLOSED_AT_ONCE: usize = 200;

#[derive(Clone, Copy, PartialEq, Eq)]
enum ImportScope {
    All,
    /// The requests that the chain does not show: cancelled, expired, denied, and disputed ones (DAA score 0).
    Closed,
}

/// The lines that are read but not sent yet, and the counts of finished and closed requests so far.
#[derive(Default)]
struct ImportBatch {
    events: Vec<PastEvent>,
    closed: Vec<ClosedEvent>,
    /// The size of the waiting lines.
    bytes: usize,
    counts: (u64, u64),
}

impl Successor {
    pub(super) async fn run(self) -> anyhow::Result<()> {
        let fields = ["successor", "history", "interventions"];
        match self {
            Self::Status(status) => status.show(&fields).await,
            Self::Confirm(ConfirmSuccessor { order: AdminCommand { target, why }, address }) => {
                let confirmation = SuccessorConfirmation::new(address, why.reason);
                let group = target.call(routes::CONFIRM_SUCCESSOR.verbatim(), &confirmation).await?;
                show(&part(&group.json, &fields), why.output)
            }
            Self::History(ExportHistory { target, incomplete }) => {
                export(&mut target.connect().await?, incomplete, &mut stdout().lock()).await
            }
        }
    }
}

impl Predecessor {
    pub(super) async fn run(self) -> anyhow::Result<()> {
        let fields = ["predecessor", "history", "virtualDaa", "interventions", "stops"];
        let (mut signer, output) = match self {
            Self::Status(status) => return status.show(&fields).await,
            Self::Release(order) => return order.send(routes::RELEASE_PREDECESSOR, &fields).await,
            Self::Requests(Requests { target, file }) => {
                let count = super::requests::import(&mut target.connect().await?, open(&file)?).await?;
                eprintln!("{} imported", plural(count, "request", "requests"));
                return Ok(());
            }
            Self::Complete(AdminCommand { target, why }) => {
                let mut signer = target.connect().await?;
                let group = signer.group().await?.typed;
                let waits = group.predecessor.is_some() && group.succeeded().is_none();
                ensure!(!waits, "this signer is still waiting for its predecessor's funds");
                let through = group.history().and_then(|history| history.lacks_through).unwrap_or(0);
                declare_complete(&mut signer, group.group, Some(through), why.reason).await?;
                (signer, why.output)
            }
            Self::Cancelled(Import { order: AdminCommand { target, why }, file }) => {
                let mut signer = target.connect().await?;
                import(&mut signer, &file, ImportScope::Closed, &why.reason).await?;
                (signer, why.output)
            }
            Self::History(ImportAll {
                import: Import { order: AdminCommand { target, why }, file },
                incomplete,
            }) => {
                let mut signer = target.connect().await?;
                let (group, through) = import(&mut signer, &file, ImportScope::All, &why.reason).await?;
                if !incomplete {
                    declare_complete(&mut signer, group, through, why.reason).await?;
                }
                (signer, why.output)
            }
        };
        show(&part(&signer.group().await?.json, &fields), output)
    }
}

/// Declares the payment history complete up to a DAA score. Changes nothing at a signer that lacks no history.
async fn declare_complete(
    signer: &mut SignerClient,
    group: GroupId,
    through: Option<u64>,
    reason: String,
) -> anyhow::Result<()> {
    let through = through.context(
        "the signer has imported these requests, but is still waiting because the history is incomplete. \
         Find out which payments are missing. Then end the wait manually with `predecessor release` or \
         `quarantine release`",
    )?;
    let is_synced = signer.group().await?.typed.node_synced;
    let misses_none = |ApiRefusal(refusal): &ApiRefusal| refusal.is_because(&Ignored::NothingToClear);
    match signer.call(routes::HISTORY_KNOWN, &HistoryComplete::new(Some(group), through, reason)).await {
        Err(error) if is_synced && error.downcast_ref().is_some_and(misses_none) => Ok(()),
        answer => answer.map(drop),
    }
}

async fn export(signer: &mut SignerClient, may_lack: bool, out: &mut impl Write) -> anyhow::Result<()> {
    const LIMIT: Option<usize> = Some(HistoryQuery::LARGEST_PAGE);
    let mut page = signer.call(routes::HISTORY, &HistoryQuery::new(None, LIMIT, true)).await?;
    // Later pages may miss requests that finish meanwhile, so the first page determines how far the history reaches.
    let through = page.through;
    if through.is_none() && !may_lack {
        let why = page.incomplete.map_or("", why_incomplete);
        bail!(
            "this signer's payment history is incomplete{why}. Try another member. If no member has the \
             complete history, pass --incomplete to export what this signer has"
        );
    }
    let (mut events, mut closed) = (0, 0);
    let sources = page.sources.iter().map(|source| source.0.clone()).collect();
    // `moved` stays false: one member may have begun a move that the others did not follow, and must not stop them.
    write_line(out, &Line::First { history_of: page.group, sources, moved: false })?;
    loop {
        events += page.events.len() as u64;
        closed += page.closed.len() as u64;
        page.events.into_iter().try_for_each(|event| write_line(out, &Line::Event(event)))?;
        page.closed.into_iter().try_for_each(|event| write_line(out, &Line::Closed(event)))?;
        let Some(next) = page.next else { break };
        page = signer.call(routes::HISTORY, &HistoryQuery::new(Some(next.to_string()), LIMIT, true)).await?;
    }
    write_line(out, &Line::Last { through, events, closed })?;
    eprintln!("{events} finished requests, {}; {closed} cancelled, expired or denied", reach(through));
    Ok(())
}

fn why_incomplete(incomplete: Incomplete) -> &'static str {
    match incomplete {
        Incomplete::Gap => {
            ": its Kaspa node does not show part of the chain, and the other members have not filled this \
             gap yet"
        }
        Incomplete::Released => {
            ": an administrator released it from quarantine, or from waiting for the predecessor, before it \
             had learned the payments that its Kaspa node does not show"
        }
        Incomplete::Waits => ": it has not yet seen the predecessor's funds move",
        Incomplete::KeyDate => {
            ": other members report that the group paid before the date in its key file (`born`)"
        }
        Incomplete::Assumed => {
            ": its data volume was new, and its Kaspa node showed neither a UTXO of the group nor the whole \
             chain"
        }
    }
}

fn reach(through: Option<u64>) -> String {
    through.map_or("with others missing".to_owned(), |through| format!("up to DAA score {through}"))
}

fn write_line(out: &mut impl Write, line: &Line) -> anyhow::Result<()> {
    writeln!(out, "{}", serde_json::to_string(line)?).context("could not write the history")
}

/// Imports a history file into the signer. Returns the id of the history's group and, if the history is complete, the
/// DAA score up to which it reaches.
async fn import(
    signer: &mut SignerClient,
    file: &Path,
    wanted: ImportScope,
    reason: &str,
) -> anyhow::Result<(GroupId, Option<u64>)> {
    let shown = file.display();
    let lines = open(file)?;
    let mut lines = lines.lines().enumerate().map(|(index, line)| {
        let line = line.with_context(|| format!("could not read {shown}"))?;
        let number = index + 1;
        let invalid = || format!("line {number} of {shown} is not a valid line of a history file");
        anyhow::Ok((serde_json::from_str::<Line>(&line).with_context(invalid)?, line.len()))
    });
    let Some((Line::First { history_of, sources, moved }, _)) = lines.next().transpose()? else {
        bail!("{shown} is not the output of `igra-signer successor history`");
    };
    let group = signer.group().await?.typed;
    if is_own(&group, history_of)? && moved {
        upload(signer, reason, |told| told.moved = true).await?;
    }
    if !sources.is_empty() {
        upload(signer, reason, |told| told.sources = sources).await?;
    }
    let mut waiting = ImportBatch::default();
    for line in lines {
        let (line, bytes) = line?;
        waiting.bytes += bytes;
        match line {
            Line::Event(event) if wanted == ImportScope::All || event.ended.daa_score == 0 => {
                waiting.events.push(event)
            }
            Line::Event(_) => waiting.counts.0 += 1,
            Line::Closed(event) => waiting.closed.push(event),
            Line::Last { through, events, closed } => {
                waiting.send(signer, reason).await?;
                ensure!(
                    waiting.counts == (events, closed),
                    "{shown} has {:?} finished and closed requests, but its last line says {:?}: export it \
                     again",
                    waiting.counts,
                    (events, closed)
                );
                match wanted {
                    ImportScope::All => {
                        eprintln!(
                            "{events} finished requests imported, {}; {closed} cancelled, expired or denied",
                            reach(through)
                        )
                    }
                    ImportScope::Closed => {
                        eprintln!("{closed} cancelled, expired or denied requests imported")
                    }
                }
                return Ok((history_of, through));
            }
            Line::First { .. } => bail!("{shown} contains two histories"),
        }
        if waiting.bytes >= BATCH_BYTES || waiting.closed.len() == CLOSED_AT_ONCE {
            waiting.send(signer, reason).await?;
        }
    }
    bail!("{shown} is truncated, so requests may be missing: export it again")
}

fn open(file: &Path) -> anyhow::Result<Box<dyn BufRead>> {
    if file.as_os_str() == "-" {
        return Ok(Box::new(stdin().lock()));
    }
    let opened = File::open(file).with_context(|| format!("could not open {}", file.display()))?;
    Ok(Box::new(BufReader::new(opened)))
}

/// Whether the history belongs to the signer's group rather than to its predecessor. Fails if it belongs to neither.
fn is_own(group: &GroupAnswer, history_of: GroupId) -> anyhow::Result<bool> {
    if group.group == history_of {
        return Ok(true);
    }
    let Some(predecessor) = group.predecessor.as_ref().map(|predecessor| predecessor.group) else {
        bail!(
            "this is the history of group {history_of}, but the signer belongs to a different group, which \
             has no predecessor"
        );
    };
    ensure!(
        predecessor == history_of,
        "this is the history of group {history_of}, but the predecessor is {predecessor}"
    );
    Ok(false)
}

async fn upload(
    signer: &mut SignerClient,
    reason: &str,
    fill: impl FnOnce(&mut HistoryUpload),
) -> anyhow::Result<()> {
    let mut told = HistoryUpload::new(reason.to_owned());
    fill(&mut told);
    signer.call(routes::GIVE_HISTORY, &told).await.map(drop)
}

impl ImportBatch {
    async fn send(&mut self, signer: &mut SignerClient, reason: &str) -> anyhow::Result<()> {
        let (events, closed) = (std::mem::take(&mut self.events), std::mem::take(&mut self.closed));
        self.bytes = 0;
        self.counts.0 += events.len() as u64;
        self.counts.1 += closed.len() as u64;
        if !closed.is_empty() {
            upload(signer, reason, |told| told.closed = closed).await?;
        }
        if !events.is_empty() {
            upload(signer, reason, |told| told.events = events).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::cli::connect::Address;

    async fn at(api: &str) -> anyhow::Result<SignerClient> {
        api.parse::<Address>()?.connect(None, None).await
    }

    /// `igra-signer successor history --incomplete > FILE`
    pub(crate) async fn print_history(api: &str, file: &Path) -> anyhow::Result<()> {
        export(&mut at(api).await?, true, &mut File::create(file)?).await
    }

    /// `igra-signer predecessor cancelled FILE`
    pub(crate) async fn read_cancelled(api: &str, file: &Path) -> anyhow::Result<()> {
        import(&mut at(api).await?, file, ImportScope::Closed, "anna: from the old volume").await.map(drop)
    }
}
