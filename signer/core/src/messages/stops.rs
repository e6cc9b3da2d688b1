//! The messages with which members share their cancels, vetoes and freezes.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::tagged_hash;
use igra_tx::EventKey;

use crate::values::{Ruling, Stop};

const KEY_TAG: &str = "igra.dev 2026 key of a named stop v1";
/// Maximum number of cancels, vetoes and freezes in one [`StopsMessage`].
pub(crate) const MAX_NAMED_STOPS: usize = 48;
/// Maximum length of the `by` of a [`NamedStop`].
const MAX_BY_BYTES: usize = 600;

/// The key by which a member sorts its cancels, vetoes and freezes into pages.
pub(crate) type StopKey = [u8; 32];

/// A query for the next page of a member's cancels, vetoes and freezes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AskStops {
    /// The sender's quarantine tag. No response from before the loss of its database can contain it.
    pub tag: [u8; 32],
    /// The key of the last entry on the previous page. None for the first page.
    pub after: Option<[u8; 32]>,
}

/// A page of the sender's cancels, vetoes and freezes, in the order of their keys.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct StopsMessage {
    /// The query to which this page responds, if there was one. An empty page is the last one.
    pub asked: Option<AskStops>,
    pub stops: Vec<NamedStop>,
}

/// A page of the requests whose cancels and vetoes the sender knows, in the order of their event keys.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct RequestStopsMessage {
    /// The query to which this page responds. An empty page is the last one.
    pub asked: AskStops,
    /// Each request with its stops. A void request without any was not stopped.
    pub requests: Vec<(EventKey, Vec<Stop>)>,
}

/// A cancel, veto or freeze that is in force at the sender, with its author's name.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum NamedStop {
    /// The cancel of a request that no final transaction has paid or voided yet.
    Cancel {
        event: EventKey,
        /// Who cancelled the request, and why.
        by: String,
    },
    /// A veto or a freeze.
    Guardian {
        /// The veto or freeze, signed with a key that the policy may no longer list.
        ruling: Ruling,
        /// The name of the guardian who had that key.
        by: String,
    },
}

impl NamedStop {
    /// Shortens a long reason, so that a page fits into a message.
    pub(crate) fn cancel(event: EventKey, by: &str) -> Self {
        Self::Cancel { event, by: by[..by.floor_char_boundary(MAX_BY_BYTES)].replace(char::is_control, " ") }
    }

    /// Members agree on an entry if its key is equal. A cancel's key omits its text, which may differ.
    pub(crate) fn key(&self) -> StopKey {
        match self {
            Self::Cancel { event, .. } => *event.as_bytes(),
            Self::Guardian { .. } => {
                tagged_hash(KEY_TAG, &borsh::to_vec(self).expect("a vector takes all bytes"))
            }
        }
    }

    pub(crate) fn is_well_formed(&self) -> bool {
        let (by, has_form) = match self {
            Self::Cancel { by, .. } => (by, true),
            Self::Guardian { ruling, by } => (by, ruling.says.is_stop() && ruling.is_well_formed()),
        };
        has_form && by.len() <= MAX_BY_BYTES && !by.contains(char::is_control)
    }
}
