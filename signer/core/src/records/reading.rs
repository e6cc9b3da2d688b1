//! Turns the rows of a database into records. Reading is strict, so that no signing record is lost or misread.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use borsh::BorshDeserialize;
use igra_group::MemberIndex;
use igra_tx::{Outpoint, TransactionId};

use super::{
    audit::{AuditEntry, AuditLog},
    chain::{ChainRecord, ParentRecord},
    gaps::{StoredGapHold, StoredKeyDate},
    journal::Journal,
    keys::*,
    open::Records,
    row::{FIRST_VERSION, Family, RecordError, VERSION},
    versions::Recorded,
};
use crate::values::{AuditHead, BlockId, PolicySignature, Stop};

impl Records {
    /// The same as [`Records::load`], for rows in memory.
    ///
    /// # Errors
    /// The same as those of [`Records::load`].
    pub fn read(rows: impl IntoIterator<Item = (Family, Vec<u8>, Vec<u8>)>) -> Result<Self, RecordError> {
        let rows: BTreeMap<_, _> =
            rows.into_iter().map(|(family, key, value)| ((family, key), value)).collect();
        Self::load(Arc::new(rows))
    }

    pub(crate) fn finish(&self) -> Result<(), RecordError> {
        self.refuse_lost_bodies()?;
        self.refuse_misplaced()
    }

    /// Refuses a record that is stored under another record's key. It would count for the wrong event or proposal.
    fn refuse_misplaced(&self) -> Result<(), RecordError> {
        let approvals = self.approvals.iter().filter(|(number, record)| **number != record.promise);
        let partials = self.partials.iter().filter(|(id, partial)| **id != partial.proposal);
        let events = self.events.iter().filter(|(key, record)| **key != record.event.payment.event);
        let outbox = self.outbox.iter().filter(|(id, record)| {
            **id != record.transaction.id() || record.proposal != record.transaction.proposal.id()
        });
        let statements = self.statements.iter().filter(|((event, _), said)| *event != said.claim.event);
        let misplaced = approvals
            .map(|(number, _)| (Family::Approval, number.to_string()))
            .chain(partials.map(|(id, _)| (Family::Partial, id.to_string())))
            .chain(events.map(|(key, _)| (Family::Event, key.to_string())))
            .chain(outbox.map(|(id, _)| (Family::Outbox, id.to_string())))
            .chain(statements.map(|((event, _), _)| (Family::Chain, event.to_string())))
            .next();
        misplaced.map_or(Ok(()), |(family, key)| Err(RecordError::Damaged { family, key }))
    }

    /// Refuses an approval whose proposal is missing, or lies under the wrong id. The anchor rule compares proposals,
    /// so such an approval would not bind this signer any more.
    fn refuse_lost_bodies(&self) -> Result<(), RecordError> {
        for (id, body) in &self.proposals {
            if body.id() != *id {
                return Err(RecordError::Damaged { family: Family::Proposal, key: id.to_string() });
            }
        }
        let lost = self.approvals.values().find(|approval| !self.proposals.contains_key(&approval.proposal));
        lost.map_or(Ok(()), |approval| {
            Err(RecordError::Damaged { family: Family::Proposal, key: approval.proposal.to_string() })
        })
    }

    /// The outpoints of other wallets that the signer process must watch for a spend as soon as it starts: the inputs
    /// of deposits that approved proposals build on, and of deposits that are not final.
    pub fn watched(&self) -> BTreeSet<Outpoint> {
        let is_own = |id: &TransactionId| self.chain.get(id).is_some_and(|record| record.by_group);
        let parents =
            self.parents.iter().filter(|(id, _)| !is_own(id)).flat_map(|(_, parent)| &parent.spends);
        let deposits = self.chain.values().filter(|record| !record.by_group && !record.is_final);
        parents.chain(deposits.flat_map(|record| &record.spends)).copied().collect()
    }

    /// Notes that the database lacks writes that were synced. A coordinator that is restored from these records enters
    /// quarantine.
    pub fn note_lost_writes(&mut self) {
        self.is_behind = true;
    }

    /// The newest policy that this member's owners signed, with its file. None if it never had owners.
    pub fn signed_policy(&self) -> Option<(&PolicySignature, &str)> {
        self.signed_policy
            .as_ref()
            .map(|signed_policy| (&signed_policy.signature, signed_policy.file.as_str()))
    }

    /// The previous policy with its file, if the owners have set a timelock. It may equal the newest policy.
    pub fn baseline(&self) -> Option<(&PolicySignature, &str)> {
        self.baseline.as_ref().map(|baseline| (&baseline.signature, baseline.file.as_str()))
    }

    /// The last block up to which this signer has followed its node's chain.
    pub fn cursor(&self) -> Option<BlockId> {
        self.cursor.map(|cursor| cursor.block)
    }

    /// The DAA score of the block at [`Records::cursor`]. An older database may lack it.
    pub fn cursor_daa(&self) -> Option<u64> {
        self.cursor.and_then(|cursor| cursor.daa_score)
    }

    pub(crate) fn take(&mut self, family: Family, key: &[u8], value: &[u8]) -> Result<(), RecordError> {
        let row = Stored { family, key, value };
        match family {
            Family::Meta if key == EPOCH => self.epoch = row.read()?,
            Family::Meta if key == QUARANTINE => self.quarantine = Some(row.read()?),
            Family::Meta if key == PROHIBITIONS => self.prohibitions = row.read()?,
            Family::Meta if key == PAST => self.past = Some(row.read()?),
            Family::Meta if key == BIRTH => self.first_start = Some(row.read()?),
            Family::Meta if key == HALT => self.halt = Some(row.read()?),
            Family::Meta if key == HALT_STOPS => self.halt_stops = row.read()?,
            Family::Meta if key == MARK => self.mark = row.read()?,
            Family::Meta if key == COPY => self.is_copy = row.read()?,
            Family::Meta if key == STOPS_READ => self.stops_read = row.read()?,
            Family::Meta if key == INTERVENTIONS => self.interventions = row.read()?,
            Family::Meta if key.len() == 2 && key[0] == EQUIVOCATION => {
                self.equivocations.insert(MemberIndex(key[1]), row.read()?);
            }
            Family::Meta if key == INHERITANCE => self.succession = Some(row.read()?),
            Family::Meta if key == SUCCESSOR => self.successor = Some(row.read()?),
            Family::Meta if key == AUDIT => self.audit = row.read()?,
            Family::Meta if key == REFUSALS => self.refusals = row.read()?,
            Family::Meta if key.len() == 2 && key[0] == PEER_LOG => {
                self.peer_logs.insert(MemberIndex(key[1]), row.read()?);
            }
            Family::Meta if key == GAP_HOLD => {
                self.held_from = row.read::<StoredGapHold>()?.map(|(from, _)| from)
            }
            Family::Meta if key == LOST_HISTORY => self.lost = Some(row.read()?),
            Family::Meta if key == SOURCE_NAMES => self.source_names = row.read()?,
            Family::Meta if key == KEY_DATE => self.unread = row.read::<StoredKeyDate>()?.0,
            Family::Meta if key == SETTLED => self.settled_below = row.read()?,
            Family::Meta if key == OWNED => self.signed_policy = Some(row.read()?),
            Family::Meta if key == OWN_DATABASE => self.own_database = Some(row.read()?),
            Family::Meta if key == BASELINE => self.baseline = Some(row.read()?),
            Family::Meta if key == UNCHECKED_DATES => self.unchecked_dates = Some(row.read()?),
            Family::Meta if key.len() == 33 && key[0] == RULING => {
                self.rulings.push(row.keyed_by(ruling_key)?)
            }
            Family::Meta if key.len() == 33 && key[0] == GUARDIAN => {
                self.guardians.insert(row.tail()?, row.read()?);
            }
            Family::Meta => {}
            Family::Event => drop(self.events.insert(row.key()?, row.read()?)),
            Family::Approval => drop(self.approvals.insert(row.number()?, row.read()?)),
            Family::Proposal if key.len() == 33 && key[0] == PARENT => {
                let parent = ParentRecord { body: Vec::new(), ..row.read()? };
                drop(self.parents.insert(row.tail()?, parent));
            }
            Family::Proposal => drop(self.proposals.insert(row.key()?, row.read()?)),
            Family::Certificate => drop(self.certificates.insert(row.key()?, row.read()?)),
            // These rows say which transaction a partial signs. They are looked up when needed.
            Family::Partial if key.len() == 33 => {}
            Family::Partial => drop(self.partials.insert(row.key()?, row.read()?)),
            Family::Outbox => drop(self.outbox.insert(row.key()?, row.read()?)),
            Family::Volume => drop(self.volumes.insert(row.key()?, row.read()?)),
            Family::Chain if key == CURSOR => self.cursor = Some(row.read()?),
            Family::Chain if key == GAP => self.gaps = row.read()?,
            Family::Chain if key.len() == 34 && key[0] == STATEMENT => {
                self.statements.insert(row.tail()?, row.read()?);
            }
            Family::Chain if key.first() == Some(&DEAD) => drop(self.dead.insert(row.tail()?, row.read()?)),
            Family::Chain if key.first() == Some(&DISPUTED) => {
                self.disputed.insert(row.tail()?, row.read()?);
            }
            Family::Chain if key.first() == Some(&ACCEPTED) => {
                let accepted = ChainRecord { body: Vec::new(), ..row.read()? };
                drop(self.chain.insert(row.tail()?, accepted));
            }
            Family::Chain if key.first() == Some(&UNSEEN) => {
                let unseen = ChainRecord { unseen: true, body: Vec::new(), ..row.read()? };
                drop(self.chain.insert(row.tail()?, unseen));
            }
            // These rows are looked up when needed.
            Family::Chain if key.first() == Some(&REQUEST_STOPS) => drop(row.read::<Vec<Stop>>()?),
            // Kinds that a later version may add.
            Family::Chain => {}
            // These rows are looked up one by one.
            Family::Tombstone | Family::Live | Family::Spend | Family::Paid | Family::Audit => {}
            Family::Held => drop(self.objections.insert(row.key()?, row.read()?)),
            // Records of closed events, which are looked up too, and events that this signer's API refused, which only
            // reports need.
            Family::Ring => {}
        }
        Ok(())
    }
}

pub(crate) struct Stored<'a> {
    pub family: Family,
    pub key: &'a [u8],
    pub value: &'a [u8],
}

/// Reads a value in the version in which it was written.
pub(crate) fn decode<T: Recorded>(value: &[u8]) -> Option<T> {
    let (version, bytes) = value.split_first()?;
    (FIRST_VERSION..=VERSION).contains(version).then(|| T::read_version(*version, bytes))?
}

impl Stored<'_> {
    pub(crate) fn read<T: Recorded>(&self) -> Result<T, RecordError> {
        let version = self.value.first().ok_or_else(|| self.damaged())?;
        if *version > VERSION {
            return Err(RecordError::Newer {
                family: self.family,
                key: hex::encode(self.key),
                version: *version,
            });
        }
        decode(self.value).ok_or_else(|| self.damaged())
    }

    /// Reads a value from which its key is computed. Under another key, the row could never be deleted.
    fn keyed_by<T: Recorded>(&self, key_of: fn(&T) -> Vec<u8>) -> Result<T, RecordError> {
        Some(self.read()?).filter(|value| key_of(value) == self.key).ok_or_else(|| self.damaged())
    }

    fn key<T: BorshDeserialize>(&self) -> Result<T, RecordError> {
        borsh::from_slice(self.key).map_err(|_| self.damaged())
    }

    /// The key after its first byte.
    pub(crate) fn tail<T: BorshDeserialize>(&self) -> Result<T, RecordError> {
        let tail = self.key.get(1..).ok_or_else(|| self.damaged())?;
        borsh::from_slice(tail).map_err(|_| self.damaged())
    }

    /// A number in a key is big-endian, unlike in Borsh.
    fn number(&self) -> Result<u64, RecordError> {
        self.key.try_into().map(u64::from_be_bytes).map_err(|_| self.damaged())
    }

    fn damaged(&self) -> RecordError {
        RecordError::Damaged { family: self.family, key: hex::encode(self.key) }
    }
}

impl AuditHead {
    /// The head (newest entry) of the audit log, as the database has recorded it.
    pub fn recorded(journal: &dyn Journal) -> Self {
        let log: Option<AuditLog> = journal.get(Family::Meta, AUDIT).and_then(|value| decode(&value));
        log.unwrap_or_default().head
    }
}

impl AuditEntry<'static> {
    /// Reads a stored entry, whichever version wrote it.
    pub fn read(value: &[u8]) -> Option<Self> {
        decode(value)
    }
}
