//! Lists payments and deposits as they reach their depth, so that a client also learns which of them were undone.
//!
//! An item's *position* is its DAA score, plus the amount by which its depth exceeds the smaller of the depths `deposit`
//! and `settled`. So items come in the order of their positions, and the chain up to a DAA score decides all items up to
//! that position. A listing has every item in a range of positions. If the chain is not the one that the client knows,
//! the range starts earlier, and the client sees which of its items are missing.

use std::iter::from_fn;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_api::{FeedItem, FeedItemKind, ProvisionalItem};
use igra_core::StoredEnd;
use igra_group::Sompi;
use igra_tx::{EventKey, Output, PayloadHash, Payment};

use super::{
    Gap, Ledger, LedgerError, LedgerPosition,
    items::item,
    recent::{Block, Movement, RecentBlocks},
    rows::{self, ENTRY, LedgerEntry},
};

/// The distances before its position at which a cursor names blocks. A short reorganisation repeats only a short range.
const LOCATOR: [u64; 4] = [0, 16, 256, 4_096];
/// The most rows that are read for one listing. So it may be empty although more follows.
const MAX_ROWS: usize = 10_000;

/// A client's cursor in the provisional feed. It means the same at every member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct ProvisionalCursor {
    /// The client has all items up to this position.
    pub position: u64,
    /// No listing starts before this position, because the client's items up to there are final.
    pub floor: u64,
    /// The first 8 bytes of the id of the last block at each distance in [`LOCATOR`].
    locator: [Option<[u8; 8]>; LOCATOR.len()],
}

/// All items after the position `from`, and up to that of `next`.
#[derive(Debug)]
pub(crate) struct Listing {
    pub items: Vec<ProvisionalItem>,
    pub from: u64,
    pub next: ProvisionalCursor,
    pub has_more: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Unlisted {
    /// The member has no copy of the next blocks, and they are not final yet.
    NotCopied,
    Gap(Gap),
}

/// A class of items that wait for the same confirmation depth.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Lane {
    Deposits,
    Payments,
}

/// A row that may have items of a lane.
struct Due {
    position: u64,
    lane: Lane,
    row: SourceRow,
}

enum SourceRow {
    Final(LedgerPosition, LedgerEntry),
    Recent(u64, Block),
}

impl Ledger {
    /// Stops at the first position with which there are `limit` items. It waits for the disk, so call it from a
    /// blocking thread.
    pub(crate) fn provisional(
        &self,
        after: Option<ProvisionalCursor>,
        limit: usize,
    ) -> Result<Result<Listing, Unlisted>, LedgerError> {
        let Some(recent) = self.recent()? else { return Ok(Err(Unlisted::NotCopied)) };
        let (checked, delay) =
            (recent.state.checked.daa_score, self.depths.deposit.abs_diff(self.depths.settled));
        // The blocks after the ledger's end and up to this score are in neither the ledger nor the copy.
        let uncopied = recent.span.first.checked_sub(1).filter(|uncopied| *uncopied > checked);
        let after = after.unwrap_or_else(|| {
            let unknown = recent.state.gaps.last().map(|gap| gap.to.daa_score).max(uncopied);
            let start = unknown.map_or(checked, |unknown| checked.max(unknown.saturating_add(delay)));
            ProvisionalCursor { position: start, floor: start, locator: Default::default() }
        });
        // The last block has the depth 1.
        let deep = recent.span.last.saturating_sub(self.least_depth().saturating_sub(1));
        // A member that is behind cannot tell a reorganisation from the blocks that it has not read.
        if after.position > deep {
            return Ok(Ok(Listing { items: Vec::new(), from: after.position, next: after, has_more: false }));
        }
        let from = after.last_shared(&recent)?;
        let oldest = from.saturating_sub(delay);
        if uncopied.is_some_and(|uncopied| oldest < uncopied) {
            return Ok(Err(Unlisted::NotCopied));
        }
        let end = match recent
            .state
            .gaps_between(LedgerPosition::after(oldest), LedgerPosition::after(checked))
            .next()
        {
            Some(gap) if gap.from.daa_score <= from => return Ok(Err(Unlisted::Gap(gap))),
            Some(gap) => deep.min(gap.from.daa_score),
            None => deep,
        };
        let (items, to) = self.items_due(&recent, from, end, limit)?;
        let next = ProvisionalCursor::at(to, after.floor.max(checked.min(to)), &recent)?;
        Ok(Ok(Listing { items, from, next, has_more: to < deep }))
    }

    /// The first items after one position and up to another, and the position up to which they are complete.
    fn items_due(
        &self,
        recent: &RecentBlocks,
        from: u64,
        end: u64,
        limit: usize,
    ) -> Result<(Vec<ProvisionalItem>, u64), LedgerError> {
        let mut lanes =
            [Lane::Deposits, Lane::Payments].map(|lane| self.lane(lane, recent, from, end).peekable());
        let merged = from_fn(|| {
            let heads = lanes.iter_mut().filter_map(|lane| {
                // An error comes first.
                let position = lane.peek()?.as_ref().map_or(0, |due| due.position);
                Some((position, lane))
            });
            heads.min_by_key(|(position, _)| *position)?.1.next()
        });
        let (mut items, mut last) = (Vec::new(), from);
        for (count, due) in merged.enumerate() {
            let Due { position, lane, row } = due?;
            if position > last && (items.len() >= limit || count >= MAX_ROWS) {
                return Ok((items, last));
            }
            let (found, is_final) = match row {
                SourceRow::Final(place, booked) => (self.final_items(lane, place, &booked)?, true),
                SourceRow::Recent(daa_score, block) => (self.recent_items(lane, daa_score, block)?, false),
            };
            items.extend(found.into_iter().map(|found| ProvisionalItem::new(found, is_final, position)));
            last = position;
        }
        Ok((items, end))
    }

    /// A lane's rows with a position after `from` and up to `end`: first the ledger's, then those of the recent blocks.
    fn lane(
        &self,
        lane: Lane,
        recent: &RecentBlocks,
        from: u64,
        end: u64,
    ) -> impl Iterator<Item = Result<Due, LedgerError>> {
        let depth = match lane {
            Lane::Deposits => self.depths.deposit,
            Lane::Payments => self.depths.settled,
        };
        let (delay, not_final) = (depth - self.least_depth(), recent.state.first_unchecked());
        let [start, stop] = [from, end].map(|position| position.saturating_add(1).saturating_sub(delay));
        let booked = recent.snapshot.rows(rows::keys_at(&[ENTRY], start..stop.min(not_final)));
        let booked = booked.map(move |row| -> Result<Due, LedgerError> {
            let (key, value) = row?;
            let place = LedgerPosition::of_key(ENTRY, &key).ok_or(LedgerError::Unreadable)?;
            Ok(Due {
                position: place.daa_score + delay,
                lane,
                row: SourceRow::Final(place, rows::decode(&value)?),
            })
        });
        booked.chain(recent.blocks(start.max(not_final)..stop).map(move |row| {
            row.map(|(daa_score, block)| Due {
                position: daa_score + delay,
                lane,
                row: SourceRow::Recent(daa_score, block),
            })
        }))
    }

    fn least_depth(&self) -> u64 {
        self.depths.deposit.min(self.depths.settled)
    }

    /// Exactly the items that the transaction had before it was final. A client would treat a missing item as undone.
    fn final_items(
        &self,
        lane: Lane,
        place: LedgerPosition,
        booked: &LedgerEntry,
    ) -> Result<Vec<FeedItem>, LedgerError> {
        let stored = self.transaction(&place.transaction)?.ok_or(LedgerError::Unreadable)?;
        if stored.spends.is_empty() != (lane == Lane::Deposits) {
            return Ok(Vec::new());
        }
        let mut items = self.items(place, booked)?;
        items.retain(|found| lane == Lane::Deposits || found.event.is_some());
        Ok(items)
    }

    fn recent_items(&self, lane: Lane, daa_score: u64, block: Block) -> Result<Vec<FeedItem>, LedgerError> {
        let (mut items, time) = (Vec::new(), block.time);
        for (transaction, movement) in block.transactions {
            let place = LedgerPosition { daa_score, transaction };
            match (lane, movement) {
                (Lane::Deposits, Movement::Deposit { amount, via, is_inherited }) => {
                    items.push(self.deposit(amount, via, is_inherited, place, time));
                }
                (Lane::Payments, Movement::Payments(payments)) => {
                    for (event, output) in payments {
                        let paid = item(FeedItemKind::Paid, output.as_ref().map(|it| it.amount), place, time);
                        items.push(self.of_recent_event(paid, event, output)?);
                    }
                }
                (Lane::Payments, Movement::Voids(events)) => {
                    for event in events {
                        let void = item(FeedItemKind::Void, Some(Sompi::ZERO), place, time);
                        items.push(self.of_recent_event(void, event, None)?);
                    }
                }
                (Lane::Deposits, Movement::Payments(_) | Movement::Voids(_))
                | (Lane::Payments, Movement::Deposit { .. }) => {}
            }
        }
        Ok(items)
    }

    /// The core writes a request's tombstone only when its transaction is final. Until then, the output is the payment.
    fn of_recent_event(
        &self,
        named: FeedItem,
        event: EventKey,
        output: Option<Output>,
    ) -> Result<FeedItem, LedgerError> {
        let asked = self.request_for_display(&event)?;
        let requested = asked.as_ref().map(|asked| asked.payment.clone());
        let payment = match output {
            Some(Output { script, amount }) => {
                let payload =
                    requested.map_or_else(|| PayloadHash::derive(&script, amount, &[]), |it| it.payload);
                Some(Payment { event, payload, recipient: script, amount })
            }
            None => requested,
        };
        let end = StoredEnd {
            transaction: named.transaction,
            is_payment: named.kind == FeedItemKind::Paid,
            payment,
        };
        Ok(self.of_event(named, &event, asked, Some(&end)))
    }
}

impl ProvisionalCursor {
    fn at(position: u64, floor: u64, recent: &RecentBlocks) -> Result<Self, LedgerError> {
        let mut bookmark = Self { position, floor, locator: Default::default() };
        for (named, place) in bookmark.locator.iter_mut().zip(places(position, floor)) {
            *named = block_name(recent, place)?;
        }
        Ok(bookmark)
    }

    /// The last position up to which this member's chain is certainly the one that the client knows.
    fn last_shared(&self, recent: &RecentBlocks) -> Result<u64, LedgerError> {
        for (named, place) in self.locator.into_iter().zip(places(self.position, self.floor)) {
            if named.is_some() && named == block_name(recent, place)? {
                return Ok(place);
            }
        }
        Ok(self.floor)
    }
}

/// The DAA scores at which a cursor names blocks, the latest one first.
fn places(position: u64, floor: u64) -> impl Iterator<Item = u64> {
    LOCATOR.into_iter().map(move |back| position.saturating_sub(back)).take_while(move |place| *place > floor)
}

fn block_name(recent: &RecentBlocks, daa_score: u64) -> Result<Option<[u8; 8]>, LedgerError> {
    Ok(recent.block_at(daa_score)?.and_then(|id| id.as_bytes().first_chunk().copied()))
}
