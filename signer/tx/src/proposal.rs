//! Defines a proposal: an unsigned transaction that is offered for one or more events, or for the group itself.
//!
//! Some values are the same in every transaction of a group, so a proposal does not contain them: version 0, lock time
//! 0, the native subnetwork, gas 0, the sequence, and n counted signature operations per input. No member can propose
//! other values there. Only an [`exit`] on a lane has another version and subnetwork.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Group, GroupId, Sompi};

use crate::{
    Coin, EventKey, MAX_PAYMENTS, Outpoint, PayloadHash, ProposalId, ProposalKind, Script, Tag,
    exit_format::{self, Lane},
    payload,
};

/// The most coins in which the rest comes home after the payments.
pub const MAX_CHANGE: usize = 16;
/// The most coins that one proposal spends.
pub const MAX_INPUTS: usize = 64;

/// The fewest coins that a consolidation spends. Fewer are not worth its fee.
pub const LEAST_CONSOLIDATED: usize = 8;

/// The payment that a verified event asks for.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Payment {
    pub event: EventKey,
    /// The hash of everything that the event says. It shows when members were told different things.
    pub payload: PayloadHash,
    pub recipient: Script,
    /// The amount that the recipient gets. The group pays the fee on top.
    pub amount: Sompi,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Output {
    /// The script that says who may spend the output.
    pub script: Script,
    pub amount: Sompi,
}

/// An unsigned transaction of a group. It can have any values. [`crate::check()`] says whether it is good.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Proposal {
    /// The group whose coins it spends.
    pub group: GroupId,
    pub kind: ProposalKind,
    /// The events in ascending order. Empty if the kind is internal.
    pub events: Vec<EventKey>,
    /// The coins spent, each as the proposer's node reports it, in ascending order of their outpoints.
    pub inputs: Vec<Coin>,
    /// One output for each event, in the same order, then the group's change if there is any, in up to [`MAX_CHANGE`]
    /// equal parts. A void and a migration have a single output.
    pub outputs: Vec<Output>,
    /// The payload, which names the events on the chain: see [`crate::payload`] and [`Proposal::chain_payload`].
    pub payload: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// No member makes such a long one, so it is not even read.
    #[error("a proposal has at most {} bytes, not {found}", Proposal::MAX_BYTES)]
    TooLong {
        /// The number of bytes that came.
        found: usize,
    },
    /// The bytes end too early or too late, or contain an impossible value.
    #[error("the bytes are not the encoding of a proposal")]
    Malformed,
    /// The bytes can be read, but the proposal is larger than any that a member would make.
    #[error("a proposal has at most {most} {what}, not {found}")]
    TooMany {
        /// The part that is too large.
        what: &'static str,
        /// The highest number that a proposal can have.
        most: usize,
        /// The number that came.
        found: usize,
    },
}

impl Proposal {
    /// Bytes of the longest encoding that [`Proposal::decode`] reads.
    pub const MAX_BYTES: usize = 16 * 1024;

    /// The hash of everything in it.
    pub fn id(&self) -> ProposalId {
        ProposalId::of_encoded(&borsh::to_vec(self).expect("a vector takes all bytes"))
    }

    /// The lane of an exit. None for the native subnetwork.
    pub fn lane(&self) -> Option<Lane> {
        exit_format::split_lane(&self.payload).0
    }

    /// The payload of its transaction: its own, without the lane.
    pub fn chain_payload(&self) -> &[u8] {
        exit_format::split_lane(&self.payload).1
    }

    /// The outpoints that it spends.
    pub fn outpoints(&self) -> BTreeSet<Outpoint> {
        self.inputs.iter().map(|coin| coin.outpoint).collect()
    }

    /// Whether both spend a common coin, so that at most one of them can ever be in the chain.
    pub fn shares_input_with(&self, other: &Self) -> bool {
        let others = other.outpoints();
        self.inputs.iter().any(|coin| others.contains(&coin.outpoint))
    }

    /// Inputs less outputs, or `None` if that is below zero or a sum does not fit 64 bits.
    pub fn fee(&self) -> Option<Sompi> {
        let inputs = Sompi::checked_sum(self.inputs.iter().map(|coin| coin.amount))?;
        let outputs = Sompi::checked_sum(self.outputs.iter().map(|output| output.amount))?;
        inputs.checked_sub(outputs)
    }

    /// The group's change: the outputs after the payments, if all of them go to the group.
    pub fn change(&self, group: &Group) -> &[Output] {
        let (home, rest) = (Script::of_wallet(group.wallet()), self.outputs.get(self.payment_count()..));
        rest.filter(|rest| rest.iter().all(|output| output.script == home)).unwrap_or_default()
    }

    /// The tags that it carries, if its payload has the group's format.
    pub fn tags(&self) -> BTreeSet<Tag> {
        payload::read(&self.payload).map(|link| link.tags).unwrap_or_default()
    }

    /// How many of the outputs are payments.
    pub(crate) fn payment_count(&self) -> usize {
        match self.kind {
            ProposalKind::Pay => self.events.len(),
            ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => 0,
        }
    }

    /// Reads a proposal from bytes that anyone may have sent. Its size is limited before and after reading, and no byte
    /// may be left over, so encoding the result gives the same bytes. [`crate::check()`] says whether the proposal is
    /// good.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(DecodeError::TooLong { found: bytes.len() });
        }
        let proposal: Self = borsh::from_slice(bytes).map_err(|_| DecodeError::Malformed)?;
        proposal.refuse_oversize()?;
        Ok(proposal)
    }

    fn refuse_oversize(&self) -> Result<(), DecodeError> {
        let scripts = self
            .inputs
            .iter()
            .map(|coin| &coin.script)
            .chain(self.outputs.iter().map(|output| &output.script));
        let longest = scripts.map(|script| script.bytes.len()).max().unwrap_or(0);
        for (what, most, found) in [
            ("events", MAX_PAYMENTS, self.events.len()),
            ("inputs", MAX_INPUTS, self.inputs.len()),
            ("outputs", MAX_PAYMENTS + MAX_CHANGE, self.outputs.len()),
            ("bytes of payload", payload::MAX_BYTES, self.payload.len()),
            ("bytes in one script", Script::MAX_BYTES, longest),
        ] {
            if found > most {
                return Err(DecodeError::TooMany { what, most, found });
            }
        }
        Ok(())
    }
}
