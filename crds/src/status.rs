//! The status that the operator writes for a group or a policy: conditions with fixed types and reasons, and a line for
//! each member.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{AsRefStr, IntoStaticStr};

use crate::schema::brief;

/// The state of the group, as observed by the operator.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SignerGroupStatus {
    /// The `metadata.generation` that this status describes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// The group's id, in hex. The operator computes it from the spec, so it is available before any pod runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_id: Option<String>,
    /// The Kaspa address of the group's wallet. The operator computes it from the spec, so it is available before any
    /// pod runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The number of signatures that a transaction needs and the number of members, for example `2-of-3`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub threshold: Option<String>,
    /// The number of members that must approve a transaction before any member signs it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quorum: Option<u8>,
    /// How many stopped and how many dishonest members the group tolerates. Both numbers follow from the threshold, the
    /// quorum and the number of members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tolerates: Option<Tolerates>,
    /// How many of the local members are ready, for example `2/3`. Members in other clusters are not counted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ready_members: Option<String>,
    /// The wallet's balance as a local member reported it within the last minute, for example `12.5 KAS`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub balance: Option<String>,
    /// The reserve of the policy in force, as a local member reported it within the last minute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve: Option<ReserveStatus>,
    /// The name and generation of the most recent GroupPolicy that all local members enforced, for example
    /// `treasury@3`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy_in_force: Option<String>,
    /// The names of all sources that the group's policies have ever had. Members use the list to reject ids that were
    /// already used under a former source name, even after their PVCs are replaced.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub known_sources: Vec<String>,
    /// The group's conditions. `Available` is True when enough members are ready to make payments. `Ready` is True when
    /// all local members are ready and run with the current settings and policy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "brief::<Vec<Condition>>")]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
    /// The state of each member that runs in this cluster.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 15))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub members: Vec<MemberStatus>,
}

/// A group's reserve. The amounts are omitted while no local member can read them from its Kaspa node.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ReserveStatus {
    /// The Kaspa address of the reserve.
    pub address: String,
    /// The balance of the reserve address, for example `1000 KAS`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub balance: Option<String>,
    /// The amount that refills can release now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available: Option<String>,
    /// The estimated time of the next possible refill, in RFC 3339 format. Omitted if a refill is possible now, or never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_refill: Option<String>,
    /// The balance of the cold address, which holds the locked funds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cold_balance: Option<String>,
}

/// How many faulty members the group tolerates.
#[derive(KubeSchema, Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tolerates {
    /// The number of members that can be down while the group still makes payments.
    pub stopped: u8,
    /// The number of members that can be dishonest without causing a request to be paid twice.
    pub lying: u8,
}

/// The state of one local member, as its pod and its signer report it.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MemberStatus {
    /// The member's name.
    pub name: String,
    /// Whether the member's pod is ready.
    #[serde(default)]
    pub ready: bool,
    /// Whether the member runs with the group's current settings: `updated` if it does, `updating` while it is being
    /// restarted with them, and `outdated` while it still has older settings. Omitted while the member is suspended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settings: Option<SettingsState>,
    /// The public key with which the other members authenticate this member's messages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transport_id: Option<String>,
    /// The version of the member's signer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The hash of the policy file that the member enforces.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy_hash: Option<String>,
    /// Whether the member is in quarantine. A member is quarantined when its database may lack signing records, and
    /// approves no payments until the quarantine ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quarantined: Option<bool>,
    /// Whether the member is halted. A halted member approves and signs nothing until an administrator resumes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub halted: Option<bool>,
    /// The age of the latest block that the member's Kaspa node has reported, in whole minutes. Omitted on simnet and
    /// devnet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node_lag_minutes: Option<u32>,
    /// The `host:port` at which members in other clusters can reach this member, if `spec.gossip.expose` is set. The
    /// host `NODE` stands for the address of any Kubernetes node in this cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gossip_address: Option<String>,
    /// Why the member is not ready, or a warning about the member.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
}

/// Whether the member runs with the group's current settings: `updated` if it does, `updating` while it is being
/// restarted with them, and `outdated` while it still has older settings. Omitted while the member is suspended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SettingsState {
    /// It runs with the present settings.
    Updated,
    /// It restarts with them now.
    Updating,
    /// It runs with older ones.
    Outdated,
}

/// Whether the policy is valid, and whether the members enforce it.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GroupPolicyStatus {
    /// The `metadata.generation` that this status describes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// The policy's conditions. `Accepted` is True when the rules are valid. `Programmed` is True when the running
    /// local members of every group that uses the policy enforce its current generation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "brief::<Vec<Condition>>")]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
}

/// The types of conditions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, AsRefStr, IntoStaticStr)]
pub enum ConditionType {
    /// The specification and the policy are valid, so the group can run.
    Valid,
    /// Enough members are ready to approve payments.
    Available,
    /// All local members are ready, and run with the present settings and policy. For the other resources it sums up
    /// their conditions.
    Ready,
    /// This cluster alone cannot pay.
    TrustDistributed,
    /// No payment is made on the word of an API client alone.
    ApproversRequired,
    /// The group's objects in the cluster are as they should be.
    Synced,
    /// New settings reach the pods, or have reached all of them.
    Progressing,
    /// Every local member that should run enforces the newest policy.
    PolicyProgrammed,
    /// A local member is in quarantine.
    Quarantined,
    /// A member's volume grows.
    StorageResizing,
    /// All groups that name a GroupPolicy enforce its newest version.
    Programmed,
    /// The rules of a GroupPolicy can be enforced.
    Accepted,
    /// The payment of a PaymentRequest is settled.
    Paid,
    /// The deprecated `spec.paused` is set. Only a group that was paused once has this condition.
    Paused,
    /// The resource does not get ready until a person does something. Otherwise it lacks this condition.
    Stalled,
    /// Every local member follows only policies that its owners signed.
    OwnersRequired,
    /// The last backup of `spec.backup` has succeeded.
    BackupReady,
    /// The relayer of `spec.relayer` delivers messages.
    RelayerReady,
    /// The forwarder of `spec.forwarder` forwards deposits.
    ForwarderReady,
    /// All Services of `spec.api.inheritServices` lead to this group.
    ServicesInherited,
    /// The job of `spec.reserve` can refill the group.
    ReserveReady,
    /// Every local member has started with wrapped keys. A group has this condition once one member has `vault`.
    KeysWrapped,
}

/// Whether a condition holds. The name of the variant is the text in the resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, AsRefStr, IntoStaticStr)]
pub enum ConditionStatus {
    /// The condition holds.
    True,
    /// The condition does not hold.
    False,
    /// The operator cannot tell, or the result is still open.
    Unknown,
}

/// Why a condition has its status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, AsRefStr, IntoStaticStr)]
pub enum Reason {
    /// The specification and the policy have passed all checks.
    Valid,
    /// A field of the SignerGroup is wrong. The message names it.
    InvalidSpec,
    /// A field of the GroupPolicy is wrong, or does not fit the group.
    InvalidPolicy,
    /// The group's namespace has no GroupPolicy with the name in `policyRef`.
    PolicyNotFound,
    /// The group asks for `ecdsa`, which signers do not support yet.
    NotSupportedYet,
    /// The group names an image that the operator was not installed with.
    ImageNotAllowed,
    /// Another group has the same keys, or a pod of a deleted group still signs with them.
    WalletTaken,
    /// This version of the operator cannot read the resource, or the policy that it names.
    Unreadable,
    /// At least a quorum of members can approve payments.
    QuorumReady,
    /// Fewer members than the quorum can approve payments.
    BelowQuorum,
    /// The group cannot pay yet, because ready members wait for the predecessor's coins.
    AwaitsPredecessor,
    /// Enough members are ready, but too many of them hold every request, because it may have been paid already.
    LacksHistory,
    /// A guardian has frozen the group. Its members stay ready, and take requests.
    Frozen,
    /// The quorum depends on members in other clusters, and no local signer has reported on them.
    RemoteMembersUnseen,
    /// All local members are ready, and run with the present settings.
    AllMembersReady,
    /// A local member that should run is not ready.
    MembersNotReady,
    /// A member is suspended, but its pod has not stopped yet.
    Stopping,
    /// All local members are suspended, and their pods are gone.
    Suspended,
    /// Some local members are suspended, and the others are ready.
    SomeSuspended,
    /// Every local member that should run has the present settings.
    RolledOut,
    /// New settings are reaching the members, one after another.
    RollingOut,
    /// A member with new settings is not ready after the rollout's deadline, so no other member gets them.
    Stalled,
    /// The group is invalid, so the operator does not build its objects. Members that run already keep running.
    NothingDeployed,
    /// This cluster has fewer members than a payment needs signatures.
    LocalMembersBelowThreshold,
    /// This cluster has enough members to sign a payment, so whoever controls it can pay alone.
    LocalMembersReachThreshold,
    /// Every source needs signatures of its approvers or validators.
    EverySourceHasApprovers,
    /// A source has `trustIngress`, so a token of one member's API is enough for a payment.
    TrustIngress,
    /// No member has answered about the PaymentRequest yet.
    Pending,
    /// A member has taken the request, and its result is still open.
    UnderWay,
    /// The payment is settled or final.
    Settled,
    /// No member took the request. If `Paid` is False, none can ever pay it.
    Refused,
    /// The request's id came before with another request, or from another source.
    Conflict,
    /// A void of the request is final, so it can never be paid.
    Void,
    /// Members may enforce another policy than the newest one.
    PolicyNotInForce,
    /// All objects of the group are as they should be.
    UpToDate,
    /// Somebody else has changed an object of the group in a way that an apply does not undo.
    ForeignFields,
    /// An object with a name that the group needs belongs to somebody else.
    ForeignOwner,
    /// An object of the group could not be written or deleted. The operator tries again.
    ApplyFailed,
    /// The annotation `igra.dev/reconcile: disabled` keeps the operator from applying changes.
    ReconcileDisabled,
    /// All running local members enforce the newest policy.
    PolicyInForce,
    /// A local member still reports an older policy.
    PolicyArriving,
    /// A signer refuses the new policy.
    PolicyRefused,
    /// A local member that should run has not reported to the operator.
    NotReported,
    /// No SignerGroup names the policy.
    NotUsed,
    /// At least one local member is in quarantine. The message says which.
    MembersQuarantined,
    /// All local members that should run have reported, and none is in quarantine.
    NoQuarantine,
    /// A member's volume is still smaller than `storage.size`, and grows.
    Resizing,
    /// A member's claim has to grow, and the change could not be written.
    ResizeRefused,
    /// A member's claim keeps another class or access mode than the group asks for.
    ClaimDiffers,
    /// Somebody has deleted a member's claim. Its store is lost when the pod ends.
    ClaimDeleted,
    /// A signer has refused the file with the tokens of its API.
    TokensRefused,
    /// No member's volume has to grow.
    SizeReached,
    /// The rules of the policy can be enforced.
    Accepted,
    /// The policy lets no payment through: it has no source or no destination, or its fee limits are too low.
    PaysNothing,
    /// The policy lets the group pay anyone, and no volume limits the total.
    Unlimited,
    /// The deprecated `spec.paused` keeps the operator from applying changes.
    Paused,
    /// The group was paused once, and `spec.paused` is not set any more.
    NotPaused,
    /// The local members cannot say whether the request was or will be paid.
    NotKnown,
    /// The key of every local member is pinned to owners.
    AllPinned,
    /// A local member has no owners, so it follows whoever may edit the group or its policy.
    NotPinned,
    /// A companion runs with the current settings, and does its work.
    Working,
    /// A companion's pod is being created or replaced, or has not finished its first work.
    Starting,
    /// A companion cannot start, or cannot do its work. The message has the cause.
    Failing,
    /// Vault has unwrapped the keys of every local member.
    AllWrapped,
    /// A local member has no `vault`, or has started with a key that is not wrapped.
    NotWrapped,
}

impl ConditionType {
    /// Finds the condition of this type.
    pub fn among(self, conditions: &[Condition]) -> Option<&Condition> {
        conditions.iter().find(|condition| condition.type_ == self.as_ref())
    }
}

impl SignerGroupStatus {
    /// Whether the group has this condition with this status.
    pub fn has(&self, type_: ConditionType, status: ConditionStatus) -> bool {
        type_.among(&self.conditions).is_some_and(|condition| condition.status == status.as_ref())
    }
}

impl From<bool> for ConditionStatus {
    fn from(holds: bool) -> Self {
        if holds { Self::True } else { Self::False }
    }
}

/// A condition that got its status at `now`. If the status has not changed, the caller keeps the older time.
pub fn condition(
    type_: ConditionType,
    status: ConditionStatus,
    reason: Reason,
    message: impl Into<String>,
    generation: Option<i64>,
    now: Time,
) -> Condition {
    Condition {
        type_: type_.as_ref().to_owned(),
        status: status.as_ref().to_owned(),
        reason: reason.as_ref().to_owned(),
        message: message.into(),
        observed_generation: generation,
        last_transition_time: now,
    }
}
