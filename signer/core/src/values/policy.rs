//! The rules of a policy, as plain data. `parts/policy/verdict.rs` applies them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Approver, Restrictions, Sompi, digest_type, tagged_hash};
use igra_tx::{
    FeeLimits, Script,
    exit::{IdPrefix, Lane},
};

use super::{
    event::{SourceName, VerifiedEvent},
    requests::{RequestRules, SourceSettings},
    time::{Millis, UnixSeconds},
};

const POLICY_DIGEST_TAG: &str = "igra.dev 2026 policy digest v1";
/// The stored form of `requests` if it is empty. Policies up to version 7 of the records end before it.
pub(crate) const EMPTY_SINCE_8: [u8; 4] = [0; 4];
/// The stored form of the empty fields from `anyone` to `settings`, which policies up to version 8 lack.
pub(crate) const EMPTY_SINCE_9: [u8; 13] = [0; 13];
/// The stored form of the empty fields from `restrictions` to `names`, which policies up to version 10 lack.
pub(crate) const EMPTY_SINCE_11: [u8; 12] = [0; 12];
/// The stored form of an empty `lanes`, which policies up to version 11 lack.
pub(crate) const EMPTY_SINCE_12: [u8; 4] = [0; 4];

digest_type!(
    /// The hash of a policy. Members with equal digests enforce the same rules.
    PolicyDigest
);

/// The policy that one signer enforces.
///
/// It is stored in the audit log and as the previous policy. So a new field goes last, and needs a new version of the
/// records: see `records/versions.rs`. A new rule in [`Restrictions`] does not.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Policy {
    pub amount_min: Sompi,
    /// The largest payment. If it is none, only the spending limits restrict the amount.
    pub amount_max: Option<Sompi>,
    /// The spending limits. A payment must satisfy all of them.
    pub volumes: Vec<Volume>,
    /// The recipients that the group may pay.
    pub allow: BTreeSet<Script>,
    /// The sources whose requests may be paid. Requests from any other source are denied.
    pub sources: BTreeMap<SourceName, SourceRules>,
    pub fee: FeeLimits,
    /// How payments share transactions.
    pub batch: BatchRules,
    /// How long the node's fee estimate must exceed a submitted transaction's fee rate before a fee bump (RBF).
    pub replace_after: Millis,
    /// Rules for consolidations, sweeps and the move to a successor.
    pub internal: InternalRules,
    /// Who may ask for payments, for each source. It is empty in policies that an earlier version recorded.
    pub requests: BTreeMap<SourceName, RequestRules>,
    /// Whether the group may pay every recipient, and not only those in `allow`.
    pub anyone: bool,
    /// The recipients that the group never pays.
    pub deny: BTreeSet<Script>,
    /// The sources whose requests are paid by exit transactions.
    pub exits: BTreeMap<SourceName, ExitRules>,
    /// More settings of sources. The verifier enforces them.
    pub settings: BTreeMap<SourceName, SourceSettings>,
    /// Further rules on payments, such as approval tiers and guardians.
    pub restrictions: Restrictions,
    /// The keys of the people that `restrictions` names.
    pub people: Vec<Approver>,
    /// The names of recipients, for people.
    pub names: BTreeMap<Script, String>,
    /// The sources of `exits` whose transactions are on a lane.
    pub lanes: BTreeMap<SourceName, Lane>,
}

impl Default for Policy {
    /// A policy that allows no payment. Its fees and waiting times suit mainnet.
    fn default() -> Self {
        Self {
            amount_min: Sompi::ZERO,
            amount_max: None,
            volumes: Vec::new(),
            allow: BTreeSet::new(),
            sources: BTreeMap::new(),
            fee: FeeLimits::default(),
            batch: BatchRules::default(),
            replace_after: Millis(60_000),
            internal: InternalRules::default(),
            requests: BTreeMap::new(),
            anyone: false,
            deny: BTreeSet::new(),
            exits: BTreeMap::new(),
            settings: BTreeMap::new(),
            restrictions: Restrictions::default(),
            people: Vec::new(),
            names: BTreeMap::new(),
            lanes: BTreeMap::new(),
        }
    }
}

/// Rules for transactions that only move the group's own funds: consolidations, sweeps and the move to a successor.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct InternalRules {
    /// When UTXOs are consolidated. If it is none, they never are.
    pub consolidate: Option<Consolidate>,
    /// The script of the group that takes over all funds, if there is one.
    pub successor: Option<Script>,
    /// The limit on the fees of consolidations and repeated sweeps.
    pub fees: FeeWindow,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Consolidate {
    /// The least number of spendable UTXOs for a consolidation.
    pub coins: u32,
    /// The highest fee estimate of the node at which UTXOs are consolidated.
    pub max_sompi_per_gram: u64,
}

/// The limit on the fees of consolidations, and of sweeps that spend the outputs of an earlier sweep.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct FeeWindow {
    /// The highest sum of these fees within the window.
    pub max: Sompi,
    pub seconds: u64,
}

impl Default for FeeWindow {
    /// 10 KAS a day.
    fn default() -> Self {
        Self { max: Sompi(1_000_000_000), seconds: 86_400 }
    }
}

/// How many payments one transaction makes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct BatchRules {
    /// The highest number of payments in one transaction, from 1 to 64.
    pub most: u8,
    /// How long a payment waits for others to share a transaction with, even if no other payment is under way.
    pub wait: Millis,
}

impl Default for BatchRules {
    /// As many payments as one transaction can hold, and no extra wait.
    fn default() -> Self {
        Self { most: 64, wait: Millis(0) }
    }
}

/// How the exits of one source are paid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ExitRules {
    /// The first bytes of each transaction id.
    pub prefix: IdPrefix,
    /// Replaces the wait of [`BatchRules`].
    pub wait: Millis,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct SourceRules {
    /// How long after a request was first seen it may still get its first approval, in seconds.
    pub deadline_seconds: u64,
    /// How many requests of the source may wait at one time.
    pub most_waiting: u32,
}

/// A spending limit: how much may be paid within a window.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Volume {
    /// The time within which payments are added up.
    pub window: VolumeWindow,
    /// The highest sum of these payments.
    pub limit: Sompi,
    /// Which payments are added up.
    pub scope: VolumeScope,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum VolumeWindow {
    /// A sliding window that ends now.
    Rolling { seconds: u64 },
    /// Since midnight, UTC.
    UtcDay,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum VolumeScope {
    Group,
    Source(SourceName),
    Destination,
}

impl Policy {
    pub fn digest(&self) -> PolicyDigest {
        let mut bytes = borsh::to_vec(self).expect("a vector takes all bytes");
        // A policy that uses no newer field keeps its digest, for old audit entries and for members of 0.4.
        let unused = [
            (self.lanes.is_empty(), EMPTY_SINCE_12.len()),
            (
                self.restrictions.is_empty() && self.people.is_empty() && self.names.is_empty(),
                EMPTY_SINCE_11.len(),
            ),
            (
                !self.anyone && self.deny.is_empty() && self.exits.is_empty() && self.settings.is_empty(),
                EMPTY_SINCE_9.len(),
            ),
            (self.requests.is_empty(), EMPTY_SINCE_8.len()),
        ];
        let unused: usize = unused.into_iter().map_while(|(is_so, bytes)| is_so.then_some(bytes)).sum();
        bytes.truncate(bytes.len() - unused);
        PolicyDigest::from_bytes(tagged_hash(POLICY_DIGEST_TAG, &bytes))
    }

    /// The latest time for the first approval of a request first seen at `seen`: the earlier of its own and its
    /// source's.
    pub fn deadline(&self, event: &VerifiedEvent, seen: UnixSeconds) -> Option<UnixSeconds> {
        let of_source = |rules: &SourceRules| UnixSeconds(seen.0.saturating_add(rules.deadline_seconds));
        event.deadline.into_iter().chain(self.sources.get(&event.source).map(of_source)).min()
    }

    pub(crate) fn person(&self, name: &str) -> Option<&Approver> {
        self.people.iter().find(|person| person.name == name)
    }

    pub(crate) fn guardian(&self, public_key: &str) -> Option<&Approver> {
        self.with_key(public_key).filter(|person| self.restrictions.guardians.contains(&person.name))
    }

    pub(crate) fn is_administrator(&self, public_key: &str) -> bool {
        let mut administrators = self.restrictions.administrators.iter().filter_map(|name| self.person(name));
        administrators.any(|person| person.public_key == public_key)
    }

    /// The approver with this key, if an approval tier (`above`) lists them.
    pub(crate) fn tier_approver(&self, public_key: &str) -> Option<&Approver> {
        let lines = &self.restrictions.above;
        self.with_key(public_key)
            .filter(|person| lines.iter().any(|line| line.approvers.contains(&person.name)))
    }

    fn with_key(&self, public_key: &str) -> Option<&Approver> {
        self.people.iter().find(|person| person.public_key == public_key)
    }
}

/// Names the spending limit by its window and scope, for example `volume (UTC day, each destination)`.
impl fmt::Display for Volume {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let window = match self.window {
            VolumeWindow::UtcDay => "UTC day".to_owned(),
            VolumeWindow::Rolling { seconds } => format!("{seconds} seconds"),
        };
        match &self.scope {
            VolumeScope::Group => write!(f, "volume ({window})"),
            VolumeScope::Destination => write!(f, "volume ({window}, each destination)"),
            VolumeScope::Source(name) => write!(f, "volume ({window}, source {})", name.0),
        }
    }
}

impl Volume {
    pub(crate) fn applies_to(&self, event: &VerifiedEvent) -> bool {
        match &self.scope {
            VolumeScope::Group | VolumeScope::Destination => true,
            VolumeScope::Source(name) => *name == event.source,
        }
    }
}
