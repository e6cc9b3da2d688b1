//! The names that nearly every part, fact and flow uses: ids, plain values, messages, records, and the content of a step.
//! Parts and facts are always imported by name, so the head of a file shows which of them it depends on.

pub(crate) use std::collections::{BTreeMap, BTreeSet};

pub(crate) use igra_group::{Group, MemberIndex, Sompi};
pub(crate) use igra_tx::{
    Coin, DraftError, EventKey, Outpoint, Partial, PayloadHash, Payment, Proposal, ProposalId, ProposalKind,
    Purpose, Script, Tag, TransactionId,
};

pub(crate) use crate::{messages::*, records::*, rules::*, setup::Setup, step::*, values::*};
