//! The records for the policy's rules: the payments that spending limits count, source names, and the previous policy.

use std::collections::{BTreeMap, BTreeSet};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{ConfigDigest, Digest, MemberIndex, Sompi};
use igra_tx::{EventKey, Output, Script};

use crate::values::{Policy, PolicySignature, SourceName, UnixSeconds, VerifiedEvent};

/// The source of a payment whose event this signer never saw. No source of a policy has this name.
pub(crate) const UNKNOWN_SOURCE: SourceName = SourceName(String::new());
/// Stands in for the source of a payment to the reserve that was in force when the chain accepted it. No request can
/// name this source.
const TO_RESERVE: &str = "\0reserve";

/// All present and former source names, each with the member from which this signer learned it.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct SourceNames(pub BTreeMap<SourceName, MemberIndex>);

/// The previous policy: the owners' last policy whose timelock has ended, or that an administrator confirmed.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct PreviousPolicy {
    pub signature: PolicySignature,
    /// The policy's text with the signatures, from which the signer process reads its sources and Kaspa nodes.
    pub file: String,
    /// The group settings for which the policy was signed.
    pub config: ConfigDigest,
    /// The hash of a newer policy, and the end of its timelock.
    pub next: Option<(Digest, UnixSeconds)>,
    pub rules: Policy,
}

/// The payment of one event, as spending limits count it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct VolumeEntry {
    pub amount: Sompi,
    pub source: SourceName,
    pub recipient: Script,
    pub state: VolumeState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum VolumeState {
    Reserved,
    Spent { at: UnixSeconds },
}

/// What the rest of a transaction changes for the spending limits of one of its payments.
#[derive(Clone, Debug, Default)]
pub(crate) struct Beside {
    /// Its earlier payments, which count.
    pub payments: Vec<(EventKey, VolumeEntry)>,
    /// The reserved payments that the chain can never accept together with it, which do not count.
    pub displaced: BTreeSet<EventKey>,
}

impl Beside {
    pub(crate) const NOTHING: Self = Self { payments: Vec::new(), displaced: BTreeSet::new() };
}

impl VolumeEntry {
    pub(crate) fn of(event: &VerifiedEvent, state: VolumeState) -> Self {
        let (amount, recipient) = (event.payment.amount, event.payment.recipient.clone());
        Self { amount, source: event.source.clone(), recipient, state }
    }

    /// The entry for an event that was never seen here, from the payment that the chain shows.
    pub(crate) fn of_unknown_event(paid: &Output) -> Self {
        let (amount, recipient) = (paid.amount, paid.script.clone());
        Self { amount, source: UNKNOWN_SOURCE, recipient, state: VolumeState::Reserved }
    }

    /// Exempts a payment to the reserve from spending limits, even under a later policy without that reserve.
    pub(crate) fn exempt(&mut self) {
        self.source = SourceName(TO_RESERVE.to_owned());
    }

    pub(crate) fn is_exempt(&self) -> bool {
        self.source.0 == TO_RESERVE
    }

    pub(crate) fn has_source(&self) -> bool {
        self.source != UNKNOWN_SOURCE
    }
}
