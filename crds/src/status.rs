//! The status that the operator writes for a group or a policy: conditions with fixed types and reasons, and a line for
//! each member.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{AsRefStr, IntoStaticStr};

use crate::schema::brief;

/// The state of the group, as observed by the operator.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SignerGroupStatus {
    /// The `metadata.generation` that this status describes. It is -1 until the operator has written a status.
    pub observed_generation: Option<i64>,
    /// The group's id, in hex. The operator computes it from the spec, so it is available before any pod runs.
    pub group_id: Option<String>,
    /// The Kaspa address of the group's wallet. The operator computes it from the spec, so it is available before any
    /// pod runs.
    pub address: Option<String>,
    /// The number of signatures that a transaction needs and the number of members, for example `2-of-3`.
    pub threshold: Option<String>,
    /// The number of members that must approve a transaction before any member signs it.
    pub quorum: Option<u8>,
    /// How many stopped and how many dishonest members the group tolerates. Both numbers follow from the threshold, the
    /// quorum and the number of members.
    pub tolerates: Option<Tolerates>,
    /// How many of the local members are ready, for example `2/3`. Members in other clusters are not counted.
    pub ready_members: Option<String>,
    /// The wallet's balance as a local member reported it within the last minute, for example `12.5 KAS`.
    pub balance: Option<String>,
    /// The reserve of the policy in force, as a local member reported it within the last minute. It does not depend on
    /// the refill job. The amounts are omitted while no local member can read them.
    pub reserve: Option<ReserveStatus>,
    /// The name and generation of the most recent GroupPolicy that all local members enforced, for example
    /// `treasury@3`.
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
    /// The operator that wrote this status.
    pub operator: Option<OperatorStatus>,
}

/// The operator that manages a group.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OperatorStatus {
    /// The operator's version.
    pub version: String,
    /// The Lease that the operator renews, as `NAMESPACE/NAME`. While nobody renews it, this status is out of date.
    /// Omitted if the operator runs without leader election.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lease: Option<String>,
}

/// A group's reserve. The amounts are omitted while no local member can read them from its Kaspa node.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReserveStatus {
    /// The Kaspa address of the reserve.
    pub address: String,
    /// The balance of the reserve address, for example `1000 KAS`.
    pub balance: Option<String>,
    /// The amount that refills can release now.
    pub available: Option<String>,
    /// The time of the next possible refill in RFC 3339 format, estimated to within ten minutes. Omitted if a refill is
    /// possible now, or never.
    pub next_refill: Option<String>,
    /// The balance of the cold address, which holds the locked funds.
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
#[serde_with::skip_serializing_none]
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
    pub settings: Option<SettingsState>,
    /// The public key with which the other members authenticate this member's messages.
    pub transport_id: Option<String>,
    /// The version of the member's signer.
    pub version: Option<String>,
    /// The hash of the policy file that the member enforces.
    pub policy_hash: Option<String>,
    /// Whether the member is in quarantine. A member is quarantined when its database may lack signing records, and
    /// approves no payments until the quarantine ends.
    pub quarantined: Option<bool>,
    /// Whether the member is halted. A halted member signs no payment until an administrator resumes it.
    pub halted: Option<bool>,
    /// The age of the latest block that the member's Kaspa node has reported, in whole minutes. Omitted on simnet and
    /// devnet.
    pub node_lag_minutes: Option<u32>,
    /// The `host:port` at which members in other clusters can reach this member, if `spec.gossip.expose` is set. The
    /// host `NODE` stands for the address of any Kubernetes node in this cluster.
    pub gossip_address: Option<String>,
    /// Why the member is not ready, or a warning about the member.
    pub message: Option<String>,
    /// The content of `message` for `igra status`, as objects with a `code` and further fields. The codes may change
    /// with each release.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("items" = {"type": "object", "x-kubernetes-preserve-unknown-fields": true}))]
    pub findings: Vec<serde_json::Value>,
}

impl MemberStatus {
    /// A message without findings, as the operator of 0.4 writes it, counts as one.
    pub fn findings(&self) -> Vec<igra_status::Finding> {
        let known = Vec::from_iter(self.findings.iter().filter_map(|it| Deserialize::deserialize(it).ok()));
        let Some(message) = self.message.clone().filter(|_| known.is_empty()) else { return known };
        // The operator of 0.4 stores only a message.
        let image = message.contains("runs a different image").then_some(igra_status::Finding::OtherImage);
        image
            .into_iter()
            .chain([igra_status::Finding::Uncoded { check: None, fails: !self.ready, message }])
            .collect()
    }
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
    /// The `metadata.generation` that this status describes. It is -1 until the operator has written a status.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// The policy's conditions. `Accepted` is True when the rules are valid. `Programmed` is True when the running
    /// local members of every group that uses the policy enforce its current generation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "brief::<Vec<Condition>>")]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
}

/// The types of conditions. The comment of a variant says what True means, and is a row of the manual.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, AsRefStr, IntoStaticStr)]
pub enum ConditionType {
    /// The SignerGroup and its GroupPolicy are valid. While this is False, the operator only delivers a valid policy
    /// and applies `suspend`.
    Valid,
    /// A quorum of members is ready to approve payments.
    Available,
    /// All local members are ready, and run with the current settings and policy. For the other two kinds, see
    /// docs/reference/resources.md#conditions-for-flux-and-other-tools.
    Ready,
    /// This cluster has fewer members than the threshold, so its keys alone cannot spend the funds.
    TrustDistributed,
    /// Every source in the policy requires signed requests.
    ApproversRequired,
    /// All of the group's Kubernetes objects are up to date.
    Synced,
    /// All members have the current settings, or a rolling restart is in progress.
    Progressing,
    /// Every local member that should be running reports that it enforces the newest policy.
    PolicyProgrammed,
    /// A local member is in quarantine.
    Quarantined,
    /// A member's PVC is being expanded.
    StorageResizing,
    /// Of a GroupPolicy: all groups that use the policy enforce its current generation.
    Programmed,
    /// Of a GroupPolicy: the policy is valid.
    Accepted,
    /// Of a PaymentRequest: the payment is settled or final.
    Paid,
    /// Of any kind: the resource will not become ready until a person acts. Absent otherwise.
    Stalled,
    /// Every local member accepts only policies that the group's owners have signed.
    OwnersRequired,
    /// The last backup of `spec.backup` has succeeded.
    BackupReady,
    /// The relayer of `spec.relayer` delivers messages.
    RelayerReady,
    /// The forwarder of `spec.forwarder` forwards deposits.
    ForwarderReady,
    /// All Services of `spec.api.inheritServices` lead to this group. Only a valid group with that field has this
    /// condition.
    ServicesInherited,
    /// The job of `spec.reserve` can refill the group.
    ReserveReady,
    /// Every local member has started with wrapped keys. Absent unless a member has `local.vault`.
    KeysWrapped,
}

/// Whether a condition holds. The name of the variant is the text in the resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, AsRefStr, IntoStaticStr)]
pub enum ConditionStatus {
    True,
    False,
    /// The operator cannot tell, or the result is still open.
    Unknown,
}

/// Why a condition has its status. The comment of a variant names both, and is a row of the manual.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, AsRefStr, IntoStaticStr)]
pub enum Reason {
    /// `Valid` is True.
    Valid,
    /// `Valid`, `ServicesInherited` or a companion's condition is False: a field of the SignerGroup is invalid. For
    /// example, `spec.reserve` is set and the policy has no `reserve`.
    InvalidSpec,
    /// `Valid`, `PolicyProgrammed` or `Accepted` is False: a field of the GroupPolicy is invalid, or does not fit the
    /// group. The members keep their last valid policy.
    InvalidPolicy,
    /// `Valid` and `PolicyProgrammed` are False, and `ApproversRequired` is Unknown: the GroupPolicy in `policyRef`
    /// does not exist in this namespace. The members keep their last valid policy.
    PolicyNotFound,
    /// `Valid` is False: `signatureScheme` is `ecdsa`, which signers do not support.
    NotSupportedYet,
    /// `Valid` is False: the chart's values do not list `spec.image`.
    ImageNotAllowed,
    /// `Valid` is False: another SignerGroup, or a remaining pod of a deleted one, has the same wallet.
    WalletTaken,
    /// `Valid` is False: a new mainnet group fails an item of `igra check` that `spec.acceptedRisks` does not list.
    UnsafeForMainnet,
    /// `Valid`, `Accepted` or `Programmed` is False, or `Paid` is Unknown: this version of the operator cannot parse
    /// the resource or its GroupPolicy, for example because of an unknown field.
    Unreadable,
    /// `Available` is True.
    QuorumReady,
    /// `Available` is False: too few members are ready.
    BelowQuorum,
    /// `Available` is False: the members wait for the predecessor's funds. Or `ServicesInherited` is False: this group
    /// cannot pay yet, has a successor itself, or does not succeed the group that has the Service.
    AwaitsPredecessor,
    /// `Available` is False: too many members do not know which requests were already paid, and hold every request. See
    /// docs/runbook.md#the-payment-history-is-lost.
    LacksHistory,
    /// `Available` is False, although the members stay ready and accept requests. It is Unknown while too few members know of
    /// the freeze. See docs/runbook.md#a-guardian-has-frozen-the-group.
    Frozen,
    /// `Available` is Unknown: the quorum depends on remote members, and no local signer has reported their state.
    RemoteMembersUnseen,
    /// `Ready` is True.
    AllMembersReady,
    /// `Ready` is False: a local member that should be running is not ready.
    MembersNotReady,
    /// `Ready` is False: a member is suspended, but its pod still exists.
    Stopping,
    /// `Ready` is False: all local members are suspended, and their pods are gone. Or a companion's condition is False,
    /// because the group has `suspend`.
    Suspended,
    /// `Ready` is False: some local members are suspended and their pods are gone, and the others are ready.
    SomeSuspended,
    /// `Progressing` is True: all members have the current settings.
    RolledOut,
    /// `Progressing` is True: a rolling restart is in progress.
    RollingOut,
    /// `Progressing` is False: a restarted member has not become ready within `rollout.deadline`, so no other member is
    /// restarted.
    Stalled,
    /// `Synced` is Unknown, and `Available` may be False: the group is invalid, so the operator does not update its
    /// objects. Running members keep running.
    NothingDeployed,
    /// `TrustDistributed` is True.
    LocalMembersBelowThreshold,
    /// `TrustDistributed` is False: this cluster holds enough keys to spend the funds.
    LocalMembersReachThreshold,
    /// `ApproversRequired` is True.
    EverySourceHasApprovers,
    /// `ApproversRequired` is False: a source has `trustIngress`, so an API token is enough to request a payment.
    TrustIngress,
    /// `Paid` is Unknown: no member has responded yet.
    Pending,
    /// `Paid` is Unknown: a member has accepted the request, and its outcome is open.
    UnderWay,
    /// `Paid` is True.
    Settled,
    /// `Paid` is False or Unknown: no member has accepted the request. If it is False, none can ever pay it.
    Refused,
    /// `Paid` is Unknown: the id was used before, by another request or another source.
    Conflict,
    /// `Paid` is False: the request is void, so it can never be paid.
    Void,
    /// `Programmed` is False, or `ApproversRequired` is Unknown: members may still enforce an older policy.
    PolicyNotInForce,
    /// `Synced` or `ServicesInherited` is True.
    UpToDate,
    /// `Synced` or a companion's condition is False: someone has added fields to an object, and the operator cannot
    /// remove them.
    ForeignFields,
    /// `Synced` is False: an object with a name that the group needs exists, and does not belong to the group.
    ForeignOwner,
    /// `Synced`, `ServicesInherited` or a companion's condition is False: the operator could not write or delete an
    /// object, or did not create the Service to be inherited. It will retry.
    ApplyFailed,
    /// `Synced` is Unknown: the group has the annotation `igra.dev/reconcile: disabled`.
    ReconcileDisabled,
    /// `PolicyProgrammed` or `Programmed` is True.
    PolicyInForce,
    /// `PolicyProgrammed` is False: a member still reports an older policy.
    PolicyArriving,
    /// `PolicyProgrammed` is False: a signer has rejected the new policy.
    PolicyRefused,
    /// `PolicyProgrammed`, `OwnersRequired`, `Quarantined` or `KeysWrapped` is Unknown: the operator has no health
    /// report from a signer, for example because it cannot reach port 9090.
    NotReported,
    /// `Programmed` is False: no SignerGroup uses the policy.
    NotUsed,
    /// `Quarantined` is True.
    MembersQuarantined,
    /// `Quarantined` is False.
    NoQuarantine,
    /// `StorageResizing` is True.
    Resizing,
    /// `StorageResizing` is False: a PVC could not be expanded. See docs/guides/change-a-group.md#change-the-storage.
    ResizeRefused,
    /// `StorageResizing` is False: a PVC keeps its old storage class or access mode.
    ClaimDiffers,
    /// `Synced` is False: a member's PVC is being deleted, and its database is lost when the pod ends. See
    /// docs/runbook.md#a-pvc-was-deleted-by-mistake.
    ClaimDeleted,
    /// `Ready` is False: a signer has rejected `tokens.yaml`.
    TokensRefused,
    /// `StorageResizing` is False: no PVC needs to be expanded.
    SizeReached,
    /// `Accepted` is True.
    Accepted,
    /// `Accepted` is True, but the policy allows no payment: it has no source or no destination, or its fee limits are
    /// too low. Without a source, `ApproversRequired` is True with this reason too.
    PaysNothing,
    /// `Accepted` is True, but the policy allows any recipient and does not limit the total amount.
    Unlimited,
    /// `Paid` is Unknown: the local members cannot say whether the request was or will be paid.
    NotKnown,
    /// `OwnersRequired` is True.
    AllPinned,
    /// `OwnersRequired` is False: a member's key file names no owners, so the member accepts unsigned policies.
    NotPinned,
    /// A companion's condition is True: the pod has the current settings and does its work.
    Working,
    /// A companion's condition is False: the pod is being created or replaced, or has not finished its first work.
    Starting,
    /// A companion's condition is False: the pod cannot start, or cannot do its work.
    Failing,
    /// `KeysWrapped` is True.
    AllWrapped,
    /// `KeysWrapped` is False: a local member has no `local.vault`, or a key in its Secret is not wrapped. Run `igra
    /// keys wrap`.
    NotWrapped,
}

impl ConditionType {
    pub fn among(self, conditions: &[Condition]) -> Option<&Condition> {
        conditions.iter().find(|condition| condition.type_ == self.as_ref())
    }
}

impl SignerGroupStatus {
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
