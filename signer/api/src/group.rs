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
    pub group: GroupId,
    pub network: Network,
    pub address: String,
    pub threshold: u8,
    pub quorum: u8,
    #[schemars(with = "Depths")]
    pub depths: Option<Depths>,
    pub members: Vec<MemberAnswer>,
    pub config_digest: ConfigDigest,
    pub policy_digest: PolicyDigest,
    pub epoch: u64,
    pub promise: u64,
    pub view: u64,
    pub proposer: String,
    pub node_synced: bool,
    pub balance_sompi: Amount,
    pub coins: usize,
    pub spendable_sompi: Amount,
    pub live_sessions: usize,
    pub held_sessions: usize,
    pub final_events: u64,
    /// The current and former sources of the policy. The member checks whether any of them has already used a new id.
    #[schemars(with = "Vec<SourceName>")]
    pub known_sources: Option<Vec<SourceName>>,
    /// The tags that the group's transactions carry for members in quarantine.
    pub tags: BTreeSet<Tag>,
    /// The public keys of the policy administrators whose signed commands this member currently accepts.
    #[serde(default)]
    pub administrators: BTreeSet<String>,
    /// The address of each named recipient. During a timelock, only those on which the new and previous policy agree.
    #[serde(default)]
    pub recipient_names: BTreeMap<String, String>,
    /// The group's reserve. Absent if the policy in force has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reserve: Option<Box<ReserveStatus>>,
    #[serde(flatten)]
    pub state: MemberState,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct MemberAnswer {
    pub index: MemberIndex,
    pub name: String,
    pub up: bool,
    pub view: u64,
    pub epoch: u64,
    pub promise: u64,
    pub config_digest: Option<ConfigDigest>,
    pub policy_digest: Option<PolicyDigest>,
    pub version: Option<String>,
    pub last_heard: Option<UnixSeconds>,
    pub health: Option<MemberHealth>,
    #[serde(default)]
    pub quarantined: bool,
    /// The first reason why the member would not sign a payment now. Null if it would.
    pub trouble: Option<Open<Trouble>>,
    /// The newest entry of the member's audit log that the member has reported.
    pub audit: Option<AuditHead>,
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
            halt: view.halt.map(Halt::from),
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
