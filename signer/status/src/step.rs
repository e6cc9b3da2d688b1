//! What the person on call does next: the step for each finding, the order of the steps, and their words.

use igra_core::{Missing, Trouble};
use igra_group::Sompi;
use serde::Serialize;
use serde_json::json;

use crate::{
    check::{FROZEN, KASPA_NODE},
    finding::{Effect, Finding, Remedy, SecretOf},
    kubectl::{self, UNLESS_IN_GIT},
};

/// A step that names a member has its name as its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    StartOperator {
        namespace: String,
    },
    Recover,
    RecoverIfLost,
    Rejoin(String),
    RestoreKeys(String),
    RestoreCertificate,
    InspectStatefulSet(String),
    InspectPod(String),
    /// A confirmation or a resume must wait until the member knows whether it needs a recovery, and for the end of
    /// another command's own halt.
    ReadFirst(String),
    ConfirmPolicy,
    Resume,
    ReadFailure(String),
    StartGroup,
    RescueDatabases,
    ReadFreeze,
    FindOperator,
    RestoreCompanion(String),
    ApplyPolicy,
    /// With the sum that the waiting payments lack, if any wait.
    Fund(Option<Sompi>),
    RenewCertificate,
    StartMember(String),
    ReadWarning(String),
    ReadConditions,
}

/// The group in a cluster, as the commands of a step name it.
pub struct Place {
    pub group: String,
    pub namespace: String,
    /// The flags that select the cluster, each after a space.
    pub cluster: String,
    /// The names in `spec.members`.
    pub members: Vec<String>,
    pub declares_backups: bool,
    /// Whether the reader must create admin tokens to resume the group.
    pub lacks_admin_tokens: bool,
}

#[derive(Debug, Serialize)]
pub struct Advice {
    pub purpose: String,
    pub command: String,
}

impl Step {
    pub(crate) fn after(finding: &Finding, member: &str) -> Option<Self> {
        let member = member.to_owned();
        Some(match finding {
            Finding::Halted { remedy: Remedy::Recover, .. } => Self::Recover,
            Finding::Halted { remedy: Remedy::FinishCommand, .. } => Self::ReadFirst(member),
            Finding::Halted { remedy: Remedy::Resume, .. } => Self::Resume,
            Finding::Quarantined { missing, .. } if missing.contains(&Missing::Confirmation) => {
                Self::ReadFirst(member)
            }
            Finding::DatabaseIsCopy => Self::Rejoin(member),
            Finding::PolicyUnconfirmed => Self::ConfirmPolicy,
            Finding::Suspended | Finding::Stopping { .. } => Self::StartMember(member),
            Finding::NoPod => Self::InspectStatefulSet(member),
            Finding::WaitsForVolumes { .. } | Finding::PodNotReady { .. } | Finding::Unreached { .. } => {
                Self::InspectPod(member)
            }
            Finding::Reported { trouble: Trouble::Away } => Self::InspectPod(member),
            Finding::Reported { trouble: Trouble::NodeDown } => Self::ReadFirst(member),
            Finding::Uncoded { check: None, .. } => Self::InspectPod(member),
            Finding::OperatorGone { namespace } => Self::StartOperator { namespace: namespace.clone() },
            Finding::OperatorBehind => Self::FindOperator,
            Finding::OperatorUnchecked { .. } => return None,
            Finding::GroupSuspended => Self::StartGroup,
            Finding::PvcDeleted { .. } => Self::RescueDatabases,
            Finding::PolicyMissing { .. } => Self::ApplyPolicy,
            Finding::ConditionUnmet { .. } => Self::ReadConditions,
            Finding::SecretsMissing { of: SecretOf::Group, .. } => Self::Recover,
            Finding::SecretsMissing { of: SecretOf::Member(name), .. } => Self::RestoreKeys(name.clone()),
            Finding::SecretsMissing { of: SecretOf::Certificate, .. } => Self::RestoreCertificate,
            Finding::SecretsMissing { of: SecretOf::Companion(role), .. } => {
                Self::RestoreCompanion(role.clone())
            }
            Finding::CertificateUntrusted { .. } => Self::RenewCertificate,
            Finding::Unfunded => Self::Fund(None),
            Finding::FundsMissing { amount } => Self::Fund(Some(*amount)),
            _ if finding.is(KASPA_NODE) => Self::ReadFirst(member),
            _ if finding.is(FROZEN) => Self::ReadFreeze,
            _ => match finding.effect() {
                Effect::Fails => Self::ReadFailure(member),
                Effect::Holds | Effect::Warns => Self::ReadWarning(member),
                Effect::Expected => return None,
            },
        })
    }

    /// The step with the lowest rank comes first.
    pub(crate) fn rank(&self) -> u8 {
        match self {
            Self::StartOperator { .. } => 0,
            Self::Recover => 1,
            Self::Rejoin(_) | Self::RestoreKeys(_) | Self::RestoreCertificate => 2,
            Self::RecoverIfLost => 3,
            Self::InspectStatefulSet(_) | Self::InspectPod(_) => 4,
            Self::ReadFirst(_) => 5,
            Self::ConfirmPolicy => 6,
            Self::Resume => 7,
            Self::ReadFailure(_) | Self::StartGroup => 8,
            // A database on a deleted PVC is lost when its pod stops, so no warning comes before the rescue.
            Self::RescueDatabases => 9,
            Self::ReadFreeze | Self::FindOperator => 10,
            Self::RestoreCompanion(_) | Self::ApplyPolicy | Self::Fund(Some(_)) | Self::RenewCertificate => {
                11
            }
            Self::StartMember(_) | Self::ReadWarning(_) => 12,
            Self::ReadConditions | Self::Fund(None) => 13,
        }
    }

    pub fn purpose(&self) -> String {
        match self {
            Self::StartOperator { .. } => "start the operator. This shows why it does not run",
            Self::FindOperator => "check that an operator runs and watches this namespace",
            Self::Recover => "recover the group",
            Self::RecoverIfLost => "if the group's Secrets are lost, recover the group",
            Self::Rejoin(member) => {
                return format!(
                    "if the original of {member}'s database will never run again, let the copy rejoin. Its \
                     quarantine then ends by itself"
                );
            }
            Self::RestoreKeys(member) => return format!("restore the keys of {member} from its key backup"),
            Self::RestoreCertificate => "get the certificate back as docs/runbook.md#a-secret-is-missing describes, and check again",
            Self::RestoreCompanion(role) => return format!("create the Secret of spec.{role} again"),
            Self::InspectStatefulSet(member) | Self::InspectPod(member) => {
                return format!("find out why {member} does not respond");
            }
            Self::ReadFirst(member) | Self::ReadFailure(member) | Self::ReadWarning(member) => {
                return format!("read the health checks of {member}, and look up their names in docs/runbook.md#start-here");
            }
            Self::ConfirmPolicy => "get the newest policy from the owners, and confirm it",
            Self::Resume => "fix the cause of the halt, and resume",
            Self::StartGroup => return format!("when the group should sign again, start it ({UNLESS_IN_GIT})"),
            Self::StartMember(member) => return format!("when {member} should sign again, start it ({UNLESS_IN_GIT})"),
            Self::RescueDatabases => "move the databases to new PVCs, before a pod stops",
            Self::ReadFreeze => "read the freeze, which only a new policy can lift",
            Self::ApplyPolicy => "apply your GroupPolicy's manifest again, and check the group's conditions",
            Self::Fund(None) => "send funds to the group's address, and check again",
            Self::Fund(Some(amount)) => return format!("send at least {amount} to the group's address, and check again"),
            Self::RenewCertificate => "put back a certificate that they trust, or write their connection files again with igra access create",
            Self::ReadConditions => "read the group's conditions",
        }
        .to_owned()
    }

    pub fn in_cluster(&self, place: &Place) -> Advice {
        let Place { group, namespace, cluster, .. } = place;
        let (at, mut purpose) = (format!("-n {namespace}{cluster}"), self.purpose());
        let patch = |patch| kubectl::patch("signergroup", group, namespace, &patch) + cluster;
        let command = match self {
            Self::StartOperator { namespace } => {
                format!("kubectl describe deployments -n {namespace}{cluster}")
            }
            Self::FindOperator => {
                format!("kubectl get pods --all-namespaces -l app.kubernetes.io/name=igra-operator{cluster}")
            }
            Self::Recover | Self::RecoverIfLost => {
                let (needs, flags) = match place.declares_backups {
                    true => ("the bucket's credentials in s3.env", "--bucket-env s3.env"),
                    false => ("its backups in the directory backups", "--from backups"),
                };
                purpose += &format!(", with its key backups in the directory keys and {needs}");
                format!("igra recover {group} {at} --keys keys {flags}")
            }
            Self::Rejoin(member) => format!("kubectl exec {group}-{member}-0 {at} -- {REJOIN}"),
            Self::RestoreKeys(member) => format!("igra keys restore keys/{group}-{member}.yaml {at}"),
            Self::RestoreCompanion(role) => {
                let more = if role == "backup" { " --env-file s3.env" } else { "" };
                format!("igra access companion {role} -g {group} {at}{more}")
            }
            Self::InspectStatefulSet(member) => format!("kubectl describe statefulset {group}-{member} {at}"),
            Self::InspectPod(member) => format!("kubectl describe pod {group}-{member}-0 {at}"),
            Self::ReadFirst(member) | Self::ReadFailure(member) | Self::ReadWarning(member) => {
                format!("igra status {group} {at} --member {member}")
            }
            Self::ConfirmPolicy => format!("igra policy confirm policy.yaml --group {group} {at}"),
            Self::Resume => {
                let flags = format!("--admin -g {group} {at}");
                let tokens = format!("igra access request {flags} | igra access grant {flags} - && ");
                let tokens = if place.lacks_admin_tokens { &tokens } else { "" };
                format!("{tokens}igra resume {group} {at} {FIXED}")
            }
            Self::StartGroup => patch(json!({"spec": {"suspend": false}})),
            Self::StartMember(member) => {
                let index = place.members.iter().position(|name| name == member).unwrap_or_default();
                patch(json!([{"op": "remove", "path": format!("/spec/members/{index}/local/suspend")}]))
            }
            Self::RescueDatabases => {
                format!("igra database rescue --group {group} {at} --to {group}-databases")
            }
            Self::ReadFreeze => format!("igra show held {group} {at}"),
            Self::ApplyPolicy | Self::ReadConditions => format!("kubectl describe signergroup {group} {at}"),
            Self::Fund(_) | Self::RenewCertificate | Self::RestoreCertificate => {
                format!("igra status {group} {at}")
            }
        };
        Advice { purpose, command }
    }

    /// `members` has the flags with which `igra` reaches the members.
    pub fn without_kubernetes(&self, members: &str) -> Advice {
        let on_host = match self {
            Self::ReadFreeze => {
                return Advice { purpose: self.purpose(), command: format!("igra show held {members}") };
            }
            Self::Fund(_) => {
                return Advice { purpose: self.purpose(), command: format!("igra status {members}") };
            }
            Self::Recover | Self::RecoverIfLost => "igra-signer quarantine status".to_owned(),
            Self::Rejoin(_) => REJOIN.to_owned(),
            Self::ConfirmPolicy => "igra-signer policy confirm --help".to_owned(),
            Self::Resume => format!("igra-signer halt clear {FIXED}"),
            _ => "curl localhost:9090/health".to_owned(),
        };
        Advice { purpose: format!("{}, on the member's host", self.purpose()), command: on_host }
    }
}

const REJOIN: &str = "igra-signer quarantine rejoin --reason 'the original is gone'";
const FIXED: &str = "--reason 'the cause is fixed'";
