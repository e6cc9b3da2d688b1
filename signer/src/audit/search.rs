//! Finds the entries of the audit log that are recent, or that concern one event.

use std::collections::BTreeSet;

use igra_core::{AuditEntry, AuditFact, AuditHead, Family, UnixSeconds, inspect::EventRecords};
use igra_tx::{EventKey, ProposalId};

use super::stored;
use crate::store::{StoreError, StoreReader};

/// The most entries that one page has.
const MAX_FOUND: usize = 500;
/// The most entries that are read for one page. So a page may be empty although more follow.
const MAX_READ: usize = 5_000;

/// Which entries are wanted.
#[derive(Clone, Debug, Default)]
pub struct Search {
    /// Only those with a higher number.
    pub after: u64,
    pub since: Option<UnixSeconds>,
    pub event: Option<EventKey>,
}

/// A part of the wanted entries.
#[derive(Debug, Default)]
pub struct Found {
    /// The place and the value of each one.
    pub entries: Vec<(u64, Vec<u8>)>,
    /// The `after` of the next page, if the log goes on.
    pub next: Option<u64>,
}

/// Follows one event through the log. Some entries name only its proposal.
#[derive(Clone, Debug)]
pub struct Concerned {
    event: EventKey,
    proposals: BTreeSet<ProposalId>,
}

impl Search {
    /// Reads one page. Blocks on the disk.
    pub fn page(self, store: &StoreReader) -> Result<Found, StoreError> {
        let recent = self.since.map_or(Ok(1), |since| first_since(store, since))?;
        let mut concerned = self.event.map(|event| Concerned::with_promises(event, store));
        let mut found = Found::default();
        let mut last = self.after;
        for (read, entry) in stored(store, recent.max(self.after.saturating_add(1))).enumerate() {
            if read == MAX_READ || found.entries.len() == MAX_FOUND {
                found.next = Some(last);
                break;
            }
            let (place, value) = entry?;
            last = place;
            if concerned.as_mut().is_none_or(|concerned| concerned.is_in(&value)) {
                found.entries.push((place, value));
            }
        }
        Ok(found)
    }
}

impl Concerned {
    /// For a reader that sees the log from its beginning.
    pub fn new(event: EventKey) -> Self {
        Self { event, proposals: BTreeSet::new() }
    }

    /// For a reader that may have missed the approval of a proposal.
    fn with_promises(event: EventKey, store: &StoreReader) -> Self {
        let promises = EventRecords::find(store, &event).into_iter().flat_map(|records| records.promises);
        Self { event, proposals: promises.map(|promise| promise.proposal).collect() }
    }

    /// Whether the next entry is about the event.
    pub fn is_in(&mut self, value: &[u8]) -> bool {
        let Some(AuditEntry { fact, .. }) = AuditEntry::read(value) else { return false };
        if let AuditFact::Signed { proposal } = &fact {
            return self.proposals.contains(proposal);
        }
        let is_named = fact.events().contains(&self.event);
        if let AuditFact::Approved { proposal, .. } = &fact
            && is_named
        {
            self.proposals.insert(*proposal);
        }
        is_named
    }
}

/// Finds the first entry that was written at this time or later, by binary search.
pub fn first_since(store: &StoreReader, since: UnixSeconds) -> Result<u64, StoreError> {
    let (mut low, mut high) = (1, AuditHead::recorded(store).number + 1);
    while low < high {
        let middle = low + (high - low) / 2;
        let entry = store.value(Family::Audit, &AuditEntry::key(middle))?;
        if entry.as_deref().and_then(AuditEntry::read).is_some_and(|entry| entry.utc < since) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    Ok(low)
}
