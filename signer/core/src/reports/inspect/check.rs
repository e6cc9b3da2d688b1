//! Checks a database for faults that its data alone can show. Each record must be readable and under its key, no
//! signing record may be missing, each index must be right, and no two approvals may violate the anchor rule.

use igra_tx::verify_partial;
use serde::Serialize;

use crate::{
    gate::anchor::{Earlier, anchor_rule_with_parents},
    prelude::*,
};

/// Maximum number of faults that are reported.
const MAX_FAULTS: usize = 1_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Fault {
    pub family: &'static str,
    /// The key of the record in hex.
    pub key: String,
    /// The fault in words.
    pub text: String,
}

struct DatabaseCheck<'a> {
    group: &'a Group,
    me: MemberIndex,
    journal: &'a dyn Journal,
    faults: Vec<Fault>,
    /// Whether the database has indexes. A database of an older release gets them at the next start.
    indexed: bool,
    /// This signer's approvals for requests that are not final. They must satisfy the anchor rule.
    open: BTreeMap<EventKey, Vec<ProposalId>>,
}

/// Checks all records of a member's database. Verifying the signatures takes about a second for 10 000 approvals.
pub fn check(group: &Group, me: MemberIndex, journal: &dyn Journal) -> Vec<Fault> {
    let indexed = has_live_index(journal);
    let mut check = DatabaseCheck { group, me, journal, faults: Vec::new(), indexed, open: BTreeMap::new() };
    check.rows();
    // An unreadable record would be reported again at each place that needs it.
    if check.faults.is_empty() {
        check.promises();
        check.signatures();
        check.chain();
        check.outbox();
        check.contradictions();
    }
    check.faults
}

impl DatabaseCheck<'_> {
    fn rows(&mut self) {
        for family in Family::ALL {
            self.each(family, |check, key, value| check_row(check.journal, family, key, value));
        }
    }

    fn fault(&mut self, family: Family, key: &[u8], text: impl Into<String>) {
        if self.faults.len() < MAX_FAULTS {
            self.faults.push(Fault { family: family.name(), key: hex::encode(key), text: text.into() });
        }
    }

    /// Visits the rows of a column family, and reports each unreadable row as a fault.
    fn each(
        &mut self,
        family: Family,
        mut look: impl FnMut(&mut Self, &[u8], &[u8]) -> Result<(), RecordError>,
    ) {
        let journal = self.journal;
        let _ = each_row(journal, family, &[], |key, value| {
            if let Err(error) = look(self, key, value) {
                self.fault(family, key, error.to_string());
            }
            Ok(())
        });
    }

    /// Checks that the promise numbers have no gaps, except for approvals that the signer knows it lost, and that each
    /// approval has its proposal and, while it is binding, an entry in the index that the next start loads.
    fn promises(&mut self) {
        let forgotten = past_promise(self.journal);
        let mut last = 0;
        self.each(Family::Approval, |check, key, value| {
            let approval: ApprovalRecord = read_all(Family::Approval, key, value)?;
            let missing = last + 1..approval.promise;
            if !missing.is_empty() && missing.end - 1 > forgotten {
                let text = format!(
                    "signing records {} to {} are missing before this approval",
                    missing.start,
                    missing.end - 1
                );
                check.fault(Family::Approval, key, text);
            }
            last = approval.promise;
            let body: Option<Proposal> =
                read_row(check.journal, Family::Proposal, approval.proposal.as_bytes())?;
            match body {
                None => check.fault(Family::Approval, key, "its proposal is missing"),
                Some(body) if body.events != approval.events => {
                    check.fault(Family::Approval, key, "its proposal names different payment requests");
                }
                Some(_) => {}
            }
            let open: Vec<EventKey> =
                approval.events.iter().filter(|event| !check.has_ended(event)).copied().collect();
            if check.indexed && !open.is_empty() && !is_live(check.journal, Family::Approval, key) {
                check.fault(
                    Family::Approval,
                    key,
                    "the approval is still binding, but the signer would not load it at its next start",
                );
            }
            for event in open {
                check.open.entry(event).or_default().push(approval.proposal);
            }
            Ok(())
        });
    }

    fn has_ended(&self, event: &EventKey) -> bool {
        self.journal.get(Family::Tombstone, event.as_bytes()).is_some()
    }

    /// Checks that each partial signature is valid and indexed by transaction. Otherwise the signer would consider it
    /// lost.
    fn signatures(&mut self) {
        self.each(Family::Partial, |check, key, value| {
            if key.len() != 32 {
                return Ok(());
            }
            let partial: Partial = read_all(Family::Partial, key, value)?;
            let Some(body): Option<Proposal> = read_row(check.journal, Family::Proposal, key)? else {
                check.fault(Family::Partial, key, "the proposal that it signs is missing");
                return Ok(());
            };
            if partial.member != check.me {
                check.fault(Family::Partial, key, "the partial signature belongs to another member");
            } else if let Err(error) = verify_partial(check.group, &body, &partial) {
                check.fault(Family::Partial, key, error.to_string());
            }
            let by: Option<ProposalId> =
                read_row(check.journal, Family::Partial, &signed_key(&body.transaction_id()))?;
            if check.indexed && by.is_none() {
                check.fault(
                    Family::Partial,
                    key,
                    "the partial signature is missing from the index by transaction",
                );
            }
            Ok(())
        });
    }

    /// Checks that the spent UTXOs and the paid or voided requests of each final transaction are recorded.
    fn chain(&mut self) {
        self.each(Family::Chain, |check, key, value| {
            let Some(id) = accepted_id(key) else { return Ok(()) };
            let record: ChainRecord = read_all(Family::Chain, key, value)?;
            if !record.is_final {
                return Ok(());
            }
            for outpoint in &record.spends {
                check.spent(key, outpoint, &id)?;
            }
            for event in events_of(&record) {
                check.ended(key, &event, &id)?;
            }
            Ok(())
        });
    }

    fn spent(&mut self, key: &[u8], outpoint: &Outpoint, by: &TransactionId) -> Result<(), RecordError> {
        let found: Option<TransactionId> = read_row(self.journal, Family::Spend, &spend_key(outpoint))?;
        if self.indexed && found != Some(*by) {
            let text =
                format!("the transaction is final, but UTXO {outpoint} is not recorded as spent by it");
            self.fault(Family::Chain, key, text);
        }
        Ok(())
    }

    fn ended(&mut self, key: &[u8], event: &EventKey, by: &TransactionId) -> Result<(), RecordError> {
        let found: Option<Tombstone> = read_row(self.journal, Family::Tombstone, event.as_bytes())?;
        match found {
            None => self.fault(
                Family::Chain,
                key,
                format!("the transaction is final, but request {event} is still open"),
            ),
            Some(other) if other.transaction != *by => {
                let text = format!(
                    "request {event} was paid or voided twice: by this transaction and by {}",
                    other.transaction
                );
                self.fault(Family::Chain, key, text);
            }
            Some(_) => {}
        }
        Ok(())
    }

    /// Checks that each fully signed transaction in the outbox is valid.
    fn outbox(&mut self) {
        self.each(Family::Outbox, |check, key, value| {
            let record: OutboxRecord = read_all(Family::Outbox, key, value)?;
            if let Err(error) = record.transaction.verify(check.group) {
                check.fault(Family::Outbox, key, error.to_string());
            }
            Ok(())
        });
    }

    /// Checks that the approvals for each open request satisfy the anchor rule.
    fn contradictions(&mut self) {
        for (event, proposals) in std::mem::take(&mut self.open) {
            if proposals.len() < 2 {
                continue;
            }
            // The proposals are in the order of their first approvals.
            let mut seen = BTreeSet::new();
            let distinct = proposals.iter().filter(|id| seen.insert(**id));
            let known: Vec<(ProposalId, Proposal, bool)> =
                distinct.filter_map(|id| self.proposal(id)).collect();
            for (place, (id, body, dead)) in known.iter().enumerate() {
                let earlier = known[..place].iter().map(|(id, proposal, dead)| Earlier {
                    id: *id,
                    proposal,
                    dead: *dead,
                });
                if !dead
                    && let Err(conflict) = anchor_rule_with_parents(body, earlier, |id| self.inputs_of(id))
                {
                    let text = format!(
                        "this proposal and proposal {} were both approved for request {event}, and both may \
                         be paid",
                        conflict.with
                    );
                    self.fault(Family::Proposal, id.as_bytes(), text);
                }
            }
        }
    }

    /// The inputs of a transaction that an approval builds on, until it is final.
    fn inputs_of(&self, id: &TransactionId) -> Option<Vec<Outpoint>> {
        let parent: ParentRecord = read_row(self.journal, Family::Proposal, &parent_key(id)).ok()??;
        Some(parent.spends)
    }

    fn proposal(&self, id: &ProposalId) -> Option<(ProposalId, Proposal, bool)> {
        let body: Proposal = read_row(self.journal, Family::Proposal, id.as_bytes()).ok()??;
        // A signer records a proposal as *dead* (never to become final) only while it is in memory, so its inputs are
        // checked too.
        let spender = |coin: &Coin| read_row(self.journal, Family::Spend, &spend_key(&coin.outpoint)).ok()?;
        let is_outspent =
            body.inputs.iter().filter_map(spender).any(|by: TransactionId| by != body.transaction_id());
        Some((*id, body, is_outspent || self.journal.get(Family::Chain, &dead_key(id)).is_some()))
    }
}
