//! The group as one member sees it, and that member's identity.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Deref,
};

use igra_core::{
    AuditHead, Equivocation, GroupView, MemberHealth, MemberView, PolicyDigest, SourceName, Trouble,
    UnixSeconds,
};
use igra_group::{ConfigDigest, Depths, Group, GroupId, MemberIndex, Network, TransportId};
use igra_tx::Tag;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    member::{Halt, Intervention, MemberState, Predecessor},
    reserve::ReserveStatus,
    values::{Amount, Open},
};

/// The identity of this signer.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Identity")]
#[non_exhaustive]
pub struct Identity<Version = String> {
    /// The name of the member that this signer runs for.
    pub member: String,
    /// The member's public key in the group's script, in hex.
    pub public_key: String,
    /// The Ed25519 public key with which the other members verify this member's messages.
    pub transport_id: TransportId,
    /// The Kaspa network that the group pays on. Approvers sign it with each request.
    pub network: Network,
    /// The id of the group. Approvers sign it with each request.
    pub group: GroupId,
    /// The group's Kaspa address, at which it receives deposits.
    pub address: String,
    /// The signer's version.
    pub version: Version,
    /// Names of the members in script order.
    #[serde(skip)]
    names: Vec<String>,
}

/// The group, as this member sees it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct GroupAnswer {
    /// The id of the group.
    pub group: GroupId,
    /// The Kaspa network that the group pays on.
    pub network: Network,
    /// The group's Kaspa address.
    pub address: String,
    /// The number of signatures that the chain requires.
    pub threshold: u8,
    /// The number of members that must approve a transaction before it is signed.
    pub quorum: u8,
    /// The confirmation depths.
    #[schemars(with = "Depths")]
    pub depths: Option<Depths>,
    /// All members, including this one, in the order of the redeem script.
    pub members: Vec<MemberAnswer>,
    /// The hash of this member's configuration of the group.
    pub config_digest: ConfigDigest,
    /// The hash of this member's policy.
    pub policy_digest: PolicyDigest,
    /// How many times this signer has started with its database.
    pub epoch: u64,
    /// The number of this member's latest signing record. Each approval of a transaction gets the next number.
    pub promise: u64,
    /// The current view: a counter that determines the proposer.
    pub view: u64,
    /// The member whose turn it is to build transactions.
    pub proposer: String,
    /// Whether this member's Kaspa node is synced. If it is not, the member approves nothing.
    pub node_synced: bool,
    /// The sum of the group's UTXOs.
    pub balance_sompi: Amount,
    /// The number of the group's UTXOs.
    pub coins: usize,
    /// The sum of the UTXOs that the group can spend now.
    pub spendable_sompi: Amount,
    /// The number of open payment requests.
    pub live_sessions: usize,
    /// The number of held payment requests.
    pub held_sessions: usize,
    /// The total number of payment requests that were paid or voided.
    pub final_events: u64,
    /// The current and former sources of the policy. The member checks whether any of them has already used a new id.
    #[schemars(with = "Vec<SourceName>")]
    pub known_sources: Option<Vec<SourceName>>,
    /// The tags that the group's transactions carry for members in quarantine.
    pub tags: BTreeSet<Tag>,
    /// The public keys of the policy administrators whose signed commands this member currently accepts.
    pub administrators: BTreeSet<String>,
    /// The address of each recipient that has a name in the policy. During a timelock, only those on which the new and
    /// the previous policy agree. Empty while the member waits for an administrator to confirm the owners' policy.
    pub recipient_names: BTreeMap<String, String>,
    /// The group's reserve. During a timelock, that of the previous policy. Absent if the policy in force has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reserve: Option<Box<ReserveStatus>>,
    #[serde(flatten)]
    pub state: MemberState,
}

/// One member of the group, as the responding member sees it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct MemberAnswer {
    /// The member's position in the redeem script.
    pub index: MemberIndex,
    /// The member's name.
    pub name: String,
    /// Whether the member is connected. Always true for the responding member.
    pub up: bool,
    /// The view that the member last reported.
    pub view: u64,
    /// How many times the member has started with its database.
    pub epoch: u64,
    /// The highest signing record number that the member has used.
    pub promise: u64,
    /// The hash of the member's configuration of the group. Null until the member has reported it.
    pub config_digest: Option<ConfigDigest>,
    /// The hash of the member's policy. Null until the member has reported it.
    pub policy_digest: Option<PolicyDigest>,
    /// The version of the member's signer. Null until the member has reported it.
    pub version: Option<String>,
    /// When the last message from the member arrived. The responding member forgets this time when it restarts.
    pub last_heard: Option<UnixSeconds>,
    /// What a connected member reports about its halt and its Kaspa node. No member bases a decision on it.
    pub health: Option<MemberHealth>,
    /// Whether the member reports that it is in quarantine.
    pub quarantined: bool,
    /// The first reason why the member would not sign a payment now. Null if it would.
    pub trouble: Option<Open<Trouble>>,
    /// The newest entry of the member's audit log that the member has reported.
    pub audit: Option<AuditHead>,
    /// Proofs that the member used one signing record number for two different transactions, which a correct member
    /// never does. Each proof contains the signed messages, so that anyone can verify it.
    pub equivocations: Vec<Equivocation>,
}

impl Identity<&'static str> {
    /// The identity of a member of a group. `None` if the group has no such member.
    pub fn new(group: &Group, me: MemberIndex) -> Option<Self> {
        let member = group.member(me)?;
        Some(Self {
            member: member.name.clone(),
            public_key: member.key.to_string(),
            transport_id: member.transport,
            network: group.network(),
            group: group.id(),
            address: group.wallet().address().to_string(),
            version: env!("CARGO_PKG_VERSION"),
            names: group.members().iter().map(|member| member.name.clone()).collect(),
        })
    }

    pub(crate) fn name(&self, index: MemberIndex) -> String {
        self.names.get(usize::from(index.0)).cloned().unwrap_or_else(|| index.0.to_string())
    }

    pub(crate) fn names(&self, indices: &[MemberIndex]) -> Vec<String> {
        indices.iter().map(|index| self.name(*index)).collect()
    }
}

impl GroupAnswer {
    /// Makes the response from the core's view.
    pub fn new(view: GroupView, identity: &Identity<&'static str>) -> Self {
        let state = MemberState {
            member: identity.name(view.me),
            virtual_daa: view.virtual_daa,
            stopped: view.stopped,
            halt: view.halt.map(|halt| Halt::new(halt, view.halt_stops)),
            has_unmarked_stop: view.has_unmarked_stop,
            quarantine: view.quarantine.map(Open::Known),
            lacks_history: view.lacks_history,
            successor: view.successor,
            predecessor: view.predecessor.map(Predecessor::from),
            interventions: view.interventions.into_iter().map(Intervention::from).collect(),
            signed_policy: view.signed_policy,
            stops: view.stops,
            history: Some(Open::Known(view.history)),
        };
        Self {
            group: view.group,
            network: identity.network,
            address: view.address,
            threshold: view.threshold,
            quorum: view.quorum,
            depths: Some(view.depths),
            members: view.members.into_iter().map(MemberAnswer::new).collect(),
            config_digest: view.config,
            policy_digest: view.policy,
            epoch: view.epoch,
            promise: view.promise,
            view: view.view,
            proposer: identity.name(view.proposer),
            node_synced: view.node_synced,
            balance_sompi: Amount(view.balance),
            coins: view.coins,
            spendable_sompi: Amount(view.spendable),
            live_sessions: view.live_sessions,
            held_sessions: view.held_sessions,
            final_events: view.final_events,
            known_sources: Some(view.known_sources),
            tags: view.tags,
            administrators: view.administrators,
            recipient_names: view.recipient_names,
            reserve: None,
            state,
        }
    }

    /// Whether this member says that it cannot sign.
    pub fn is_troubled(&self) -> bool {
        self.members.iter().any(|it| it.name == self.member && it.trouble.is_some())
    }
}

impl Deref for GroupAnswer {
    type Target = MemberState;

    fn deref(&self) -> &MemberState {
        &self.state
    }
}

impl MemberAnswer {
    fn new(view: MemberView) -> Self {
        Self {
            index: view.index,
            name: view.name,
            up: view.up,
            view: view.view,
            epoch: view.epoch,
            promise: view.promise,
            config_digest: view.config,
            policy_digest: view.policy,
            version: view.software,
            last_heard: view.last_heard,
            health: view.health,
            quarantined: view.quarantined,
            trouble: view.trouble.map(Open::Known),
            audit: view.audit,
            equivocations: view.equivocations,
        }
    }
}
