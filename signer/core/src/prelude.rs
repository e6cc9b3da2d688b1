//! The names that nearly every part, fact and flow uses: ids, plain values, records, and the content of a step. Parts and
//! facts are always imported by name, so the head of a file shows which of them it depends on.

pub(crate) use std::collections::{BTreeMap, BTreeSet};

pub(crate) use igra_group::{Group, MemberIndex, Sompi};
pub(crate) use igra_tx::{EventKey, Outpoint, Proposal, ProposalId, ProposalKind, TransactionId};

pub(crate) use crate::{records::*, rules::*, step::*, values::*};
