//! A group's history in a temporary file, on its way from members to a backup, or to members with new volumes.

mod gather;

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::{BufRead, BufReader, BufWriter, Write},
    time::Duration,
};

use anyhow::{Context, Result};
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use igra_api::MemberState;
use igra_config::text::plural;
use igra_events::history::Line;
use igra_group::{Group, GroupId};
use igra_tx::EventKey;
use serde::{Deserialize, Serialize};
use tempfile::NamedTempFile;

pub use self::gather::{Gathered, gather, gather_changes};
use crate::{
    connect::{PodExec, group_view},
    terminal::Progress,
};

/// The file that `igra-signer predecessor history` reads, compressed and in the order of the events' keys.
pub struct History {
    pub file: NamedTempFile,
    pub summary: Summary,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// The DAA score up to which the history is complete, if it is.
    pub through: Option<u64>,
    pub events: u64,
    pub closed: u64,
    pub moved: bool,
}

/// By the name of a member, the point from which it lists the changes to its history.
pub type Cursors = BTreeMap<String, String>;

struct HistoryWriter {
    lines: BufWriter<GzEncoder<NamedTempFile>>,
    summary: Summary,
}

impl Summary {
    pub fn lines(self) -> u64 {
        self.events + self.closed
    }
}

impl History {
    /// An empty set of changes to a base.
    pub fn unchanged(group: GroupId, base: Summary) -> Result<Self> {
        HistoryWriter::begin(group, Vec::new(), base.moved)?.end_changes(base.through)
    }

    /// The history of a group that has paid nothing up to a DAA score.
    #[cfg(test)]
    pub fn empty(group: GroupId, through: u64) -> Result<Self> {
        HistoryWriter::begin(group, Vec::new(), false)?.end(Some(through))
    }

    /// Those of these events that have ended. A line with the DAA score 0 is only disputed.
    pub fn ended_among(&self, events: &BTreeSet<EventKey>) -> Result<BTreeSet<EventKey>> {
        let mut ended = BTreeSet::new();
        for line in self.lines()?.take_while(|_| !events.is_empty()) {
            if let Line::Event(past) = line? {
                ended.extend(events.get(&past.ended.event).filter(|_| past.ended.daa_score > 0));
            }
        }
        Ok(ended)
    }

    /// Sends a member the requests that are cancelled, ended unpaid or are disputed. It needs no Kaspa node for that.
    pub async fn give_cancelled(&self, member: &PodExec, reason: &str) -> Result<()> {
        member.import(&["predecessor", "cancelled", "--reason", reason, "-"], self.text()?).await
    }

    /// Sends a member the whole history, and returns the state of the member's history afterwards.
    ///
    /// The member reads its Kaspa node first, because only then does it know how far the history has to reach.
    pub async fn give(
        &self,
        member: &PodExec,
        reason: &str,
        timeout: Duration,
        progress: &Progress,
    ) -> Result<MemberState> {
        let look = async || member.group().await.map(|view| view.state);
        let reads = async || {
            let is_read = group_view::history(&look().await?)?.decided;
            Ok((!is_read).then(|| format!("{} to read the chain from its Kaspa node", member.member)))
        };
        progress.wait(timeout, reads).await?;
        let mut arguments = vec!["predecessor", "history", "--reason", reason, "-"];
        let lacks = group_view::history(&look().await?)?.lacks_through;
        let reaches = self.summary.through.is_some_and(|through| through >= lacks.unwrap_or(0));
        arguments.extend((!reaches).then_some("--incomplete"));
        progress.doing(format!(
            "sending the payment history to {} ({})",
            member.member,
            plural(self.summary.events, "payment", "payments")
        ));
        member.import(&arguments, self.text()?).await?;
        look().await
    }

    pub fn text(&self) -> Result<GzDecoder<File>> {
        Ok(GzDecoder::new(self.file.reopen()?))
    }

    fn lines(&self) -> Result<impl Iterator<Item = Result<Line>> + use<>> {
        Ok(BufReader::new(self.text()?).lines().map(|line| Ok(serde_json::from_str(&line?)?)))
    }
}

/// Declares that the group has made no payments that a member does not know.
pub async fn declare_complete(member: &PodExec, reason: &str) -> Result<()> {
    let view = member.group().await?;
    let waits = view.predecessor.is_some() && view.succeeded().is_none();
    anyhow::ensure!(!waits, "{} is still waiting for its predecessor's funds", member.member);
    let Some(through) = group_view::history(&view)?.lacks_through else { return Ok(()) };
    let complete = igra_api::HistoryComplete::new(Some(view.group), through, reason.to_owned());
    member.call(igra_api::routes::HISTORY_KNOWN, &complete).await.map(drop)
}

/// A cancel is binding if a quorum has it, so any set of this many members knows every binding cancel.
pub fn members_to_ask(wallet: &Group) -> usize {
    wallet.members().len() + 1 - usize::from(wallet.quorum().get())
}

impl HistoryWriter {
    fn begin(history_of: GroupId, sources: Vec<String>, moved: bool) -> Result<Self> {
        let lines = BufWriter::new(GzEncoder::new(temporary_file()?, Compression::fast()));
        let mut writer = Self { lines, summary: Summary { moved, ..Summary::default() } };
        writer.write(&Line::First { history_of, sources, moved })?;
        Ok(writer)
    }

    fn write(&mut self, line: &Line) -> Result<()> {
        self.summary.events += u64::from(matches!(line, Line::Event(_)));
        self.summary.closed += u64::from(matches!(line, Line::Closed(_)));
        writeln!(self.lines, "{}", serde_json::to_string(line)?).context(NO_ROOM)
    }

    fn end(mut self, through: Option<u64>) -> Result<History> {
        let summary @ Summary { events, closed, .. } = Summary { through, ..self.summary };
        self.write(&Line::Last { through, events, closed })?;
        let file = self.lines.into_inner().map_err(|error| error.into_error()).and_then(GzEncoder::finish);
        Ok(History { file: file.context(NO_ROOM)?, summary })
    }

    /// The file calls itself incomplete, so that no member takes the changes alone for the whole history.
    fn end_changes(self, through: Option<u64>) -> Result<History> {
        let History { file, summary } = self.end(None)?;
        Ok(History { file, summary: Summary { through, ..summary } })
    }
}

const NO_ROOM: &str = "could not write a temporary file: set TMPDIR to a directory with enough free space";

pub fn temporary_file() -> Result<NamedTempFile> {
    NamedTempFile::with_prefix("igra-").context(NO_ROOM)
}
