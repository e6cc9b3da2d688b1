//! Searches the audit log for recent entries, or for those about one payment request.
//!
//! It uses only reads that return errors. Through `Journal`, a damaged old entry would stop the signer.

use std::collections::BTreeSet;

use igra_core::{AuditEntry, AuditFact, Family, UnixSeconds};
use igra_tx::{EventKey, ProposalId};

use super::stored;
use crate::store::{StoreError, StoreReader};

const MAX_FOUND: usize = 500;
/// The most entries that are read for one page. So a page may be empty although more follow.
const MAX_READ: usize = 50_000;
/// A page ends when its entries have this size. An entry with a policy can be large.
const MAX_FOUND_BYTES: usize = 512 * 1024;

/// A query of the audit log.
#[derive(Clone, Debug, Default)]
pub struct Search {
    /// Selects only entries with a higher number.
    pub after: u64,
    /// Starts at the first entry that was written at this time or later. `None` sets no bound.
    pub since: Option<UnixSeconds>,
    /// Selects only entries about this payment request. `None` selects all entries.
    pub event: Option<EventKey>,
    /// The proposals for that request which earlier pages have shown as approved.
    pub proposals: BTreeSet<ProposalId>,
}

/// One page of the results of a [`Search`].
#[derive(Debug, Default)]
pub struct Found {
    /// The number and the encoded bytes of each entry.
    pub entries: Vec<(u64, Vec<u8>)>,
    /// The `after` of the next page, if the log has more entries.
    pub next: Option<u64>,
}

/// Selects the audit entries about one payment request, including those that name only one of its proposals.
#[derive(Clone, Debug)]
pub(crate) struct EventFilter {
    event: EventKey,
    proposals: BTreeSet<ProposalId>,
}

impl Search {
    /// Reads one page. Blocks on the disk.
    pub fn page(self, store: &StoreReader) -> Result<Found, StoreError> {
        let recent = self.since.map_or(Ok(1), |since| first_since(store, since))?;
        let mut concerned = self.event.map(|event| EventFilter { event, proposals: self.proposals });
        let mut found = Found::default();
        let (mut last, mut bytes) = (self.after, 0);
        for (read, entry) in stored(store, recent.max(self.after.saturating_add(1))).enumerate() {
            if read == MAX_READ || found.entries.len() == MAX_FOUND || bytes >= MAX_FOUND_BYTES {
                found.next = Some(last);
                break;
            }
            let (place, value) = entry?;
            last = place;
            if concerned.as_mut().is_none_or(|concerned| concerned.is_in(&value)) {
                bytes += value.len();
                found.entries.push((place, value));
            }
        }
        Ok(found)
    }
}

impl EventFilter {
    pub(crate) fn new(event: EventKey) -> Self {
        Self { event, proposals: BTreeSet::new() }
    }

    /// Whether this entry is about the request. Pass the entries in the order of the log.
    pub(crate) fn is_in(&mut self, value: &[u8]) -> bool {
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
pub(crate) fn first_since(store: &StoreReader, since: UnixSeconds) -> Result<u64, StoreError> {
    let is_older = |number| {
        let entry = store.value(Family::Audit, &AuditEntry::key(number))?;
        Ok::<_, StoreError>(
            entry.as_deref().and_then(AuditEntry::read).is_some_and(|entry| entry.utc < since),
        )
    };
    let (mut low, mut high) = (1, 1);
    while is_older(high)? {
        (low, high) = (high + 1, high * 2);
    }
    while low < high {
        let middle = low + (high - low) / 2;
        if is_older(middle)? {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    Ok(low)
}
