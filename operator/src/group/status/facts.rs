//! The facts from which a status is computed.

use std::collections::BTreeMap;

use igra_config::PolicyFile;
use igra_crds::{ConditionStatus, GroupPolicy, Reason, SignerGroupSpec, SignerGroupStatus};
use igra_group::Group;
use igra_status::{Evidence, Member, Verdict};
use k8s_openapi::jiff::Timestamp;

use crate::group::{members::Line, rollout::Step, storage::Volume, validate::Problem};

/// The status, the reason and the message of a condition.
pub(crate) type ConditionValue = (ConditionStatus, Reason, String);

/// Everything that the status of a group depends on.
pub struct Facts<'a> {
    /// The specification as the user wrote it. It may be invalid.
    pub spec: &'a SignerGroupSpec,
    /// `None` if the policy does not exist.
    pub policy: Option<&'a GroupPolicy>,
    /// The hash of the policy file that the signers should have. `None` if the policy is missing or invalid.
    pub policy_hash: Option<String>,
    /// The group's `metadata.generation`, which the status reports as observed.
    pub generation: Option<i64>,
    /// The wallet and its terms, if the specification describes valid ones.
    pub group: Option<Group>,
    /// The problems of the group. Empty if it is valid.
    pub problems: &'a [Problem],
    /// The result of writing the group's objects, or why nothing was written.
    pub sync: Sync,
    /// One for each local member.
    pub lines: &'a [Line],
    /// Members that have a pod in this cluster although the specification does not want one here.
    pub strays: Vec<&'a str>,
    /// How many members in other clusters can approve payments, if a local signer has reported that.
    pub remote_able: Option<usize>,
    /// By the name of the member.
    pub volumes: BTreeMap<String, Volume>,
    /// How new settings reach the pods. `None` if the operator changes nothing now.
    pub rollout: Option<Step>,
    /// The status that the group has now. It has no conditions before the operator has written one.
    pub old: Option<&'a SignerGroupStatus>,
    /// The time that a condition gets if its status changes.
    pub now: Timestamp,
}

/// Whether the objects in the cluster are as they should be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sync {
    /// Every object was as wanted already, or has been written.
    UpToDate,
    /// An annotation or `spec.paused` has disabled reconciling, so nothing was compared.
    Disabled,
    /// The group is invalid, so nothing was written.
    Nothing,
    /// Somebody else has added fields to one of our objects, and an apply does not remove them.
    ForeignFields(String),
    /// Objects with names that the group needs belong to somebody else. The text names them.
    ForeignOwner(String),
    /// These claims are deleted as soon as their pods end.
    ClaimDeleted(String),
    /// A request to the API server failed. The text has all errors of this reconcile.
    Failed(String),
}

impl Facts<'_> {
    /// The members whose signers report another policy than the newest valid one.
    pub(crate) fn with_older_policy(&self) -> impl Iterator<Item = &Line> {
        let signed = self.policy.and_then(|policy| policy.spec.signed.as_deref()).unwrap_or_default();
        let signed = PolicyFile::hash(signed.as_bytes());
        let differs = move |line: &&Line| {
            let newest = self.policy_hash.as_ref().map(|hash| if line.is_pinned() { &signed } else { hash });
            line.status.policy_hash.as_ref().zip(newest).is_some_and(|(own, newest)| own != newest)
        };
        self.lines.iter().filter(differs)
    }

    /// `None` if the spec is invalid.
    pub(crate) fn verdict(&self) -> Option<Verdict> {
        let local = self.lines.iter().map(|line| Member {
            name: line.status.name.clone(),
            is_local: true,
            is_hearsay: false,
            is_up: Some(line.status.ready),
            findings: line.findings.clone(),
        });
        // The signers report only how many members in other clusters can approve.
        let remote = (0..self.spec.members.len() - self.lines.len()).map(|index| Member {
            name: String::new(),
            is_local: false,
            is_hearsay: true,
            is_up: self.remote_able.map(|able| index < able),
            findings: Vec::new(),
        });
        let (threshold, quorum) = (self.spec.threshold, self.group.as_ref()?.quorum().get().into());
        Some(
            Evidence { threshold, quorum, members: local.chain(remote).collect(), findings: Vec::new() }
                .verdict(),
        )
    }

    pub(crate) fn ready_count(&self) -> usize {
        self.lines.iter().filter(|line| line.status.ready).count()
    }
}
