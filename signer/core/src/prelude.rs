//! The names that nearly every part, fact and flow uses: ids, plain values, messages, records, and the content of a step.

pub(crate) use std::collections::{BTreeMap, BTreeSet};

pub(crate) use igra_group::{Group, MemberIndex, Sompi};
pub(crate) use igra_tx::{
    Coin, DraftError, EventKey, Outpoint, Partial, PayloadHash, Payment, Proposal, ProposalId, ProposalKind,
    Purpose, Script, Tag, TransactionId,
};

pub(crate) use crate::{messages::*, records::*, rules::*, setup::Setup, step::*, values::*};
