//! This member's audit log, and the heads (newest entries) of the other members' logs.

pub(crate) mod heads;
pub(crate) mod refusals;

use std::{borrow::Cow, collections::VecDeque};

use crate::prelude::*;

// Number of refused events that are remembered, so that repeating a refused request adds no audit entry.
const REFUSED_KEPT: usize = 1_000;
// The most entries that one step searches for cancels and vetoes.
const STOPS_READ_AT_ONCE: u64 = 1_000;

#[readonly::make]
#[derive(Clone, Debug, Default)]
pub(crate) struct Audit {
    pub log: AuditLog,
    /// The newest entry that a power failure cannot remove, once the last step's writes are durable.
    pub durable: AuditHead,
    /// The entry that was last reported to the others.
    told: AuditHead,
    /// The earliest time for the next report.
    tell_at: Millis,
    pub peers: BTreeMap<MemberIndex, PeerLog>,
    /// When this process last raised an alarm about a member's log.
    alarmed: BTreeMap<MemberIndex, Millis>,
    refusals: Refusals,
    refused: VecDeque<(EventKey, DenialCode)>,
    /// The last entry from before this start that was searched for cancels and vetoes, and that number on disk.
    stops_read: u64,
    stops_saved: u64,
    head_at_start: u64,
}

/// New audit entries that are not written yet, with the state of the log after them.
pub(crate) struct Entries {
    log: AuditLog,
    refusals: Option<Refusals>,
    rows: Vec<Row>,
}

impl AuditLog {
    fn append(&mut self, utc: UnixSeconds, fact: AuditFact<'_>) -> Row {
        let AuditHead { number, hash: before } = self.head;
        let entry = AuditEntry { number: number + 1, before, utc, fact };
        let value = entry.encode();
        self.head = AuditHead { number: entry.number, hash: AuditHash::of(&value) };
        Row::audit_entry(entry.number, value)
    }
}

impl Audit {
    pub(crate) fn restore(records: &mut Records) -> Self {
        let log = records.audit;
        Self {
            log: AuditLog { lost: 0, ..log },
            durable: log.head,
            refusals: std::mem::take(&mut records.refusals),
            peers: std::mem::take(&mut records.peer_logs),
            stops_read: records.stops_read,
            stops_saved: records.stops_read,
            head_at_start: log.head.number,
            ..Self::default()
        }
    }

    /// Whether entries from before this start may have cancels and vetoes that their requests' records lack.
    pub(crate) fn has_unread_stops(&self) -> bool {
        self.stops_read < self.head_at_start
    }

    /// The next entries that may have such cancels and vetoes. They count as read from now on.
    pub(crate) fn take_unread_stops(&mut self) -> std::ops::Range<u64> {
        let first = self.stops_read + 1;
        self.stops_read = self.head_at_start.min(self.stops_read + STOPS_READ_AT_ONCE).max(self.stops_read);
        first..self.stops_read + 1
    }

    /// Stores now and then how far the stops are recorded, so that the next start has little to read.
    pub(crate) fn save_stops_read(&mut self, out: &mut Out) {
        let read = if self.has_unread_stops() { self.stops_read } else { self.log.head.number };
        if read >= self.stops_saved + STOPS_READ_AT_ONCE {
            self.stops_saved = read;
            out.write(Row::stops_read(read));
        }
    }

    /// Remembers a refusal at this signer's API. Returns whether it is not a repetition of a recent one.
    pub(crate) fn is_first_refusal(&mut self, event: EventKey, code: DenialCode) -> bool {
        let is_first = !self.refused.contains(&(event, code));
        if is_first {
            self.refused.truncate(REFUSED_KEPT - 1);
            self.refused.push_front((event, code));
        }
        is_first
    }

    /// Builds an entry for each fact. An entry for the policy comes first, unless the log has that policy as its last.
    pub(crate) fn entries<'a>(
        &self,
        policy: Option<(PolicyDigest, AuditFact<'a>)>,
        facts: impl Iterator<Item = AuditFact<'a>>,
        utc: UnixSeconds,
    ) -> Entries {
        let (mut log, mut refusals, mut rows) = (self.log, Cow::Borrowed(&self.refusals), Vec::new());
        if let Some((digest, fact)) = policy.filter(|(digest, _)| log.policy != Some(*digest)) {
            log.policy = Some(digest);
            rows.push(log.append(utc, fact));
        }
        let counted = if refusals.is_of_day(utc) { Vec::new() } else { refusals.to_mut().begin_day(utc) };
        let mut counts_changed = !counted.is_empty();
        let is_kept = |fact: &AuditFact<'_>| {
            let AuditFact::Refused { event, .. } = fact else { return true };
            counts_changed = true;
            refusals.to_mut().count(&event.source)
        };
        rows.extend(counted.into_iter().chain(facts.filter(is_kept)).map(|fact| log.append(utc, fact)));
        rows.extend(counts_changed.then(|| Row::refusals(&refusals)));
        rows.extend((log != self.log).then(|| Row::audit_log(&log)));
        let refusals = if let Cow::Owned(changed) = refusals { Some(changed) } else { None };
        Entries { log, refusals, rows }
    }

    pub(crate) fn write(&mut self, Entries { log, refusals, rows }: Entries, out: &mut Out) {
        self.log = log;
        refusals.into_iter().for_each(|changed| self.refusals = changed);
        out.write_all(rows);
        // A synced batch also makes all earlier writes durable.
        if out.step.writes.iter().any(|row| row.promise) {
            self.durable = log.head;
        }
    }
}
