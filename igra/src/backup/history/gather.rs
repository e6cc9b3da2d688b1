//! Merges the histories of all members with an earlier one. Each may have what the others lack: a cancel binds only its
//! member, and a new volume has lost all cancels. Memory holds one page of each.

use std::collections::{BTreeSet, VecDeque};

use anyhow::{Result, bail, ensure};
use futures::future::join_all;
use igra_api::{HistoryQuery, routes};
use igra_core::Incomplete;
use igra_core::Stop;
use igra_events::history::Line;
use igra_group::GroupId;
use igra_tx::EventKey;

use super::{Cursors, History, HistoryWriter};
use crate::{
    connect::Signer,
    terminal::{Progress, in_words},
};

/// What the first page of a history says about all of it.
#[derive(Default)]
struct HistoryHead {
    through: Option<u64>,
    incomplete: Option<Incomplete>,
    sources: Vec<String>,
    moved: bool,
    cursor: Option<String>,
}

enum Teller<'a> {
    Member(&'a mut Signer),
    Earlier(Box<dyn Iterator<Item = Result<Line>> + 'a>),
}

struct HistoryReader<'a> {
    teller: Teller<'a>,
    /// Events may end while the pages are read, so only the first one says how far the history reaches.
    /// `None` again once a page has failed.
    first: Option<HistoryHead>,
    lines: VecDeque<Line>,
    since: Option<String>,
    after: Option<EventKey>,
    has_more: bool,
}

pub struct Gathered {
    pub history: History,
    /// For each member that has sent all of its own history, why that is incomplete.
    pub told: Vec<Option<Incomplete>>,
    /// The cursors of those members.
    pub cursors: Cursors,
}

/// The group counts as moved if `enough` members say so. Fewer may have begun a move that the others did not follow.
pub async fn gather(
    (group, enough): (GroupId, usize),
    members: &mut [Signer],
    earlier: &[&History],
    progress: &Progress,
) -> Result<Gathered> {
    let mut readings = readers(members, &Cursors::new(), earlier)?;
    let mut writer = begin((group, enough), &mut readings, progress).await?;
    merge(&mut readings, &mut writer, u64::MAX, progress).await?;
    let (through, told, cursors) = reach_of(&readings);
    Ok(Gathered { history: writer.end(through)?, told, cursors })
}

/// Like [`gather`], but only what has changed since the cursors. `None` if the result would have more than `most` lines.
pub async fn gather_changes(
    (group, enough): (GroupId, usize),
    (members, since): (&mut [Signer], &Cursors),
    earlier: &History,
    most: u64,
    progress: &Progress,
) -> Result<Option<Gathered>> {
    let mut readings = readers(members, since, &[earlier])?;
    let mut writer = begin((group, enough), &mut readings, progress).await?;
    merge(&mut readings, &mut writer, most, progress).await?;
    if writer.summary.lines() > most {
        return Ok(None);
    }
    let (through, told, new) = reach_of(&readings);
    // A member that has not responded is asked for the same changes next time.
    let cursors = since.clone().into_iter().chain(new).collect();
    Ok(Some(Gathered { history: writer.end_changes(through)?, told, cursors }))
}

fn readers<'a>(
    members: &'a mut [Signer],
    since: &Cursors,
    earlier: &[&History],
) -> Result<Vec<HistoryReader<'a>>> {
    let of_member = |signer: &'a mut Signer| {
        let since = since.get(&signer.member).cloned();
        Ok(HistoryReader { since, ..HistoryReader::of(Teller::Member(signer)) })
    };
    let of_file = |history: &&History| {
        let first = Some(HistoryHead { through: history.summary.through, ..HistoryHead::default() });
        Ok(HistoryReader { first, ..HistoryReader::of(Teller::Earlier(Box::new(history.lines()?))) })
    };
    members.iter_mut().map(of_member).chain(earlier.iter().map(of_file)).collect()
}

async fn begin(
    (group, enough): (GroupId, usize),
    readings: &mut [HistoryReader<'_>],
    progress: &Progress,
) -> Result<HistoryWriter> {
    read_on(readings, progress).await?;
    let firsts = || readings.iter().filter_map(|it| Some((&it.teller, it.first.as_ref()?)));
    let sources = BTreeSet::from_iter(firsts().flat_map(|(_, page)| page.sources.clone()));
    let moved = Vec::from_iter(firsts().filter(|(_, page)| page.moved).map(|(teller, _)| teller));
    let had_moved = moved.iter().any(|teller| matches!(teller, Teller::Earlier(_)));
    HistoryWriter::begin(group, Vec::from_iter(sources), had_moved || moved.len() >= enough)
}

/// Stops early once it has written more than `most` lines.
async fn merge(
    readings: &mut [HistoryReader<'_>],
    writer: &mut HistoryWriter,
    most: u64,
    progress: &Progress,
) -> Result<()> {
    while writer.summary.lines() <= most
        && let Some(lines) = take_first(readings)
    {
        lines.iter().try_for_each(|line| writer.write(line))?;
        if readings.iter().any(HistoryReader::needs_page) {
            progress.doing(format!("reading the payment history: {} payments", writer.summary.events));
            read_on(readings, progress).await?;
        }
    }
    Ok(())
}

/// How far the histories that were read to their end reach, and what their members said.
fn reach_of(readings: &[HistoryReader<'_>]) -> (Option<u64>, Vec<Option<Incomplete>>, Cursors) {
    let (mut through, mut told, mut cursors) = (None, Vec::new(), Cursors::new());
    for HistoryReader { teller, first, .. } in readings {
        let Some(first) = first else { continue };
        through = through.max(first.through);
        if let Teller::Member(signer) = teller {
            told.push(first.incomplete);
            cursors.extend(first.cursor.clone().map(|cursor| (signer.member.clone(), cursor)));
        }
    }
    (through, told, cursors)
}

async fn read_on(readings: &mut [HistoryReader<'_>], progress: &Progress) -> Result<()> {
    let read = async |reading: &mut HistoryReader<'_>| match (reading.read_page().await, &reading.teller) {
        (Err(error), Teller::Member(signer)) => {
            progress.warn(format!(
                "continuing without the payment history of {}: {}",
                signer.member,
                in_words(&error)
            ));
            (reading.has_more, reading.first) = (false, None);
            Ok(())
        }
        (read, _) => read,
    };
    join_all(readings.iter_mut().filter(|it| it.needs_page()).map(read)).await.into_iter().collect()
}

/// Takes the lines with the smallest key, and returns the one that says most. A dispute is no end, so a cancel stays
/// beside it. An expiry does not, because a request that may have been paid must not be shown as expired.
fn take_first(readings: &mut [HistoryReader<'_>]) -> Option<Vec<Line>> {
    let key = readings.iter().filter_map(|reading| key_of(reading.lines.front()?)).min()?;
    let taken = readings.iter_mut().flat_map(|it| {
        let count = it.lines.iter().take_while(|line| key_of(line) == Some(key)).count();
        it.lines.drain(..count)
    });
    let mut taken = Vec::from_iter(taken);
    taken.sort_by_key(|line| match line {
        // An end with the score 0 is only disputed.
        Line::Event(past) => (0, past.ended.daa_score == 0, past.amount_sompi.is_none().into()),
        Line::Closed(closed) => (1, closed.cancelled.is_none(), closed.first_seen.0),
        Line::First { .. } | Line::Last { .. } => (2, false, 0),
    });
    let stops = stops_in(&taken);
    let mut taken = taken.into_iter();
    let mut first = taken.next()?;
    if let Line::Event(past) = &mut first {
        past.stops = stops;
    }
    let is_disputed = matches!(&first, Line::Event(past) if past.ended.daa_score == 0);
    let cancel = taken.find(|line| is_disputed && matches!(line, Line::Closed(it) if it.cancelled.is_some()));
    Some(std::iter::once(first).chain(cancel).collect())
}

/// All stops that any of these lines has, because a member may have missed one. None if no line knows them.
fn stops_in(lines: &[Line]) -> Option<Vec<Stop>> {
    let known =
        lines.iter().filter_map(|line| if let Line::Event(past) = line { past.stops.clone() } else { None });
    known.reduce(|mut all, mut more| {
        more.retain(|stop| !all.iter().any(|known| known.is_same(stop)));
        all.extend(more);
        all
    })
}

fn key_of(line: &Line) -> Option<EventKey> {
    match line {
        Line::Event(past) => Some(past.ended.event),
        Line::Closed(closed) => Some(closed.event),
        Line::First { .. } | Line::Last { .. } => None,
    }
}

impl<'a> HistoryReader<'a> {
    fn of(teller: Teller<'a>) -> Self {
        Self { teller, first: None, lines: VecDeque::new(), since: None, after: None, has_more: true }
    }

    fn needs_page(&self) -> bool {
        self.has_more && self.lines.is_empty()
    }

    async fn read_page(&mut self) -> Result<()> {
        match &mut self.teller {
            Teller::Member(signer) => {
                let mut query = HistoryQuery::new(
                    self.after.map(|key| key.to_string()),
                    Some(HistoryQuery::LARGEST_PAGE),
                    true,
                );
                query.since = self.since.clone();
                let mut page = signer.call_gently(routes::HISTORY, &query).await?;
                let mut lines = Vec::from_iter(page.events.drain(..).map(Line::Event));
                lines.extend(page.closed.drain(..).map(Line::Closed));
                lines.sort_by_key(key_of);
                let (first, last) = (lines.first().and_then(key_of), lines.last().and_then(key_of));
                let goes_on = page.next.is_none() || page.next == last;
                ensure!(
                    goes_on && first.is_none_or(|key| Some(key) > self.after),
                    "the member returned pages out of order"
                );
                (self.lines, self.after, self.has_more) = (lines.into(), page.next, page.next.is_some());
                let sources = page.sources.into_iter().map(|source| source.0).collect();
                self.first.get_or_insert(HistoryHead {
                    through: page.through,
                    incomplete: page.incomplete,
                    sources,
                    moved: page.moved,
                    cursor: page.cursor,
                });
            }
            Teller::Earlier(lines) => {
                let first = self.first.get_or_insert_default();
                while self.has_more && self.lines.len() < HistoryQuery::LARGEST_PAGE {
                    match lines.next().transpose()? {
                        Some(Line::First { sources, moved, .. }) => {
                            (first.sources, first.moved) = (sources, moved)
                        }
                        Some(Line::Last { .. }) => self.has_more = false,
                        Some(line) => self.lines.push_back(line),
                        None => bail!("the payment history of the previous backup is truncated"),
                    }
                }
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use igra_core::{Cancelled, ClosedEvent, EndedEvent, UnixSeconds};
    use igra_tx::{PayloadHash, ProposalKind, TransactionId};

    use super::*;

    const GROUP: GroupId = GroupId::from_bytes([7; 32]);

    fn key(number: u16) -> EventKey {
        EventKey::from_bytes(number.to_be_bytes().repeat(16).try_into().unwrap())
    }

    fn ended(number: u16, daa_score: u64) -> Line {
        let transaction = TransactionId::from_bytes([1; 32]);
        Line::Event(EndedEvent { event: key(number), transaction, kind: ProposalKind::Pay, daa_score }.into())
    }

    fn closed(number: u16, first_seen: u64, is_cancelled: bool) -> Line {
        let cancelled = is_cancelled.then(|| Cancelled { by: "anna".to_owned(), utc: UnixSeconds(9) });
        let (payload, first_seen) = (PayloadHash::from_bytes([2; 32]), UnixSeconds(first_seen));
        Line::Closed(ClosedEvent { event: key(number), payload, first_seen, cancelled })
    }

    #[test]
    fn of_each_event_the_line_stays_that_says_most() {
        let one = vec![closed(1, 5, false), ended(2, 0), closed(3, 5, true), closed(4, 8, false)];
        let other = vec![closed(1, 6, true), ended(2, 40), ended(3, 41), closed(4, 7, false), ended(5, 42)];
        let teller = || Teller::Earlier(Box::new(std::iter::empty()));
        let mut readings =
            [one, other].map(|lines| HistoryReader { lines: lines.into(), ..HistoryReader::of(teller()) });

        let united = Vec::from_iter(std::iter::from_fn(|| take_first(&mut readings)).flatten());

        assert_eq!(
            united,
            [closed(1, 6, true), ended(2, 40), ended(3, 41), closed(4, 7, false), ended(5, 42)]
        );
    }

    #[tokio::test]
    async fn a_dispute_keeps_its_cancel_and_does_not_count_as_an_end() {
        let mut earlier = HistoryWriter::begin(GROUP, Vec::new(), false).unwrap();
        for (number, daa_score, is_cancelled) in [(1, 0, true), (2, 0, false), (3, 40, true)] {
            earlier.write(&ended(number, daa_score)).unwrap();
            earlier.write(&closed(number, 5, is_cancelled)).unwrap();
        }
        let earlier = earlier.end(None).unwrap();

        let history = gather((GROUP, 2), &mut [], &[&earlier], &Progress::new()).await.unwrap().history;

        let lines = Vec::from_iter(history.lines().unwrap().flatten().filter(|line| key_of(line).is_some()));
        assert_eq!(lines, [ended(1, 0), closed(1, 5, true), ended(2, 0), ended(3, 40)]);
        assert_eq!(history.ended_among(&[1, 2, 3].map(key).into()).unwrap(), BTreeSet::from([key(3)]));
    }

    #[tokio::test]
    async fn an_earlier_history_stays_whole_if_no_member_answers() {
        let mut earlier = HistoryWriter::begin(GROUP, vec!["desk".to_owned()], true).unwrap();
        (0..2 * HistoryQuery::LARGEST_PAGE as u16)
            .for_each(|number| earlier.write(&ended(number, 40)).unwrap());
        let earlier = earlier.end(Some(700)).unwrap();
        let away = format!("http://{}", igra_ports::free_port().unwrap()).parse().unwrap();

        let gathered =
            gather((GROUP, 2), &mut [Signer::at(&away, None, None)], &[&earlier], &Progress::new()).await;

        let Gathered { history, told, .. } = gathered.unwrap();
        assert_eq!((history.summary, told), (earlier.summary, Vec::new()));
        assert!(history.lines().unwrap().flatten().eq(earlier.lines().unwrap().flatten()));
    }
}
