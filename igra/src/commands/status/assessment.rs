//! Decides whether a group can pay, from what its members say now. The stored status adds only what they cannot know.

use std::collections::BTreeSet;

use anyhow::Result;
use igra_api::{CheckStatus, Health, HealthCheck};
use igra_config::health::{ABLE, FROZEN, GOSSIP, HISTORY, MOVED, PREDECESSOR};
use igra_crds::{
    ConditionType, MemberSpec, MemberStatus, Reason, SettingsState, SignerGroup, SignerGroupStatus,
    convert::group_of,
    diagnosis::{self, Cause, Finding, NO_POD, Step},
    role::Role,
};
use kube::ResourceExt;
use serde::Deserialize;
use serde_json::json;

use crate::{
    cluster::{kubectl, operator::Stored},
    connect::binding::stop_binds,
    terminal::in_words,
};

pub const FROZEN_GROUP: &str = "cannot pay: a guardian has frozen the group";
pub const PARTLY_FROZEN: &str =
    "unknown: too few members report the guardian's freeze to show that it is binding";
pub const UNFUNDED: &str = "cannot pay: the wallet has no funds";
/// With one of these warnings, a member is ready for Kubernetes and still pays nothing.
const BLOCKING: [&str; 3] = [FROZEN, HISTORY, PREDECESSOR];
/// The reasons of the condition `Ready` that other lines of the output cover.
const SHOWN_ELSEWHERE: [Reason; 9] = [
    Reason::MembersNotReady,
    Reason::BelowQuorum,
    Reason::LacksHistory,
    Reason::Frozen,
    Reason::TokensRefused,
    Reason::Stopping,
    Reason::Suspended,
    Reason::SomeSuspended,
    Reason::PolicyRefused,
];

pub struct Evidence<'a> {
    pub group: &'a SignerGroup,
    pub stored: &'a Stored,
    /// The response of each local member.
    pub health: &'a [(String, Result<Health>)],
    pub has_moved: bool,
    /// False if this person has no token with which to see the balance.
    pub is_unfunded: bool,
    /// Whether this person must create admin tokens to resume the group.
    pub lacks_admin_tokens: bool,
    /// The flags that select the cluster.
    pub cluster: &'a str,
}

pub struct Assessment {
    /// `None` if too few members respond to tell.
    pub can_pay: Option<bool>,
    pub state: String,
    /// Each member's name, and its state in a few words.
    pub members: Vec<(String, String)>,
    pub causes: Vec<Cause>,
    /// What is wrong apart from the members.
    pub troubles: Vec<String>,
    pub next: Option<Step>,
}

struct MemberFindings {
    /// `None` if it may be working out of our sight.
    can_sign: Option<bool>,
    words: String,
    findings: Vec<Finding>,
}

impl Evidence<'_> {
    pub fn assessment(&self) -> Assessment {
        let (specs, status) = (&self.group.spec.members, self.group.status.clone().unwrap_or_default());
        let members = Vec::from_iter(specs.iter().map(|member| self.member(member, &status)));
        let findings = Vec::from_iter(members.iter().flat_map(|member| member.findings.clone()));
        let (causes, troubles) = (diagnosis::causes(&findings), self.troubles(&status));
        let quorum = group_of(&self.group.spec).map_or(specs.len(), |it| usize::from(it.quorum().get()));
        let count = |can_sign| members.iter().filter(|member| member.can_sign == can_sign).count();
        let (sure, unseen, all) = (count(Some(true)), count(None), members.len());
        let frozen = findings.iter().filter(|finding| finding.check.as_deref() == Some(FROZEN)).count();
        let has_moved =
            self.has_moved || self.checks().any(|check| check.details.get(MOVED) == Some(&true.into()));
        let (can_pay, state) = if has_moved {
            (Some(false), "cannot pay: the group has moved".to_owned())
        } else if stop_binds(frozen, all, self.group.spec.threshold, quorum) {
            (Some(false), FROZEN_GROUP.to_owned())
        } else if frozen > 0 && sure + unseen >= quorum {
            (None, PARTLY_FROZEN.to_owned())
        } else if sure + unseen < quorum {
            (Some(false), format!("cannot pay: {sure} of {all} members can sign, and {quorum} are needed"))
        } else if self.group.spec.suspend && sure < quorum && specs.iter().all(|it| it.local.is_some()) {
            (Some(false), "cannot pay: the group is suspended".to_owned())
        } else if sure < quorum {
            let counted = status.ready_members.as_deref().unwrap_or("none");
            (None, format!("unknown: too few members respond. The operator last counted {counted} as ready"))
        } else if self.has_reason(Reason::PolicyNotFound) {
            (
                None,
                "unknown: the members keep their last policy, but igra pay needs the GroupPolicy".to_owned(),
            )
        } else if self.is_unfunded {
            (Some(false), UNFUNDED.to_owned())
        } else if sure < all {
            (Some(true), format!("can pay, with {sure} of {all} members"))
        } else if causes.is_empty() && troubles.is_empty() {
            (Some(true), "ready".to_owned())
        } else {
            (Some(true), "ready, but see the warnings below".to_owned())
        };
        let next = self.next_step(&findings, &status, !troubles.is_empty(), state == UNFUNDED);
        let members =
            specs.iter().zip(members).map(|(spec, member)| (spec.name.clone(), member.words)).collect();
        Assessment { can_pay, state, members, causes, troubles, next }
    }

    fn member(&self, spec: &MemberSpec, status: &SignerGroupStatus) -> MemberFindings {
        let name = &spec.name;
        let stored = status.members.iter().find(|it| it.name == *name).filter(|_| !self.stored.is_outdated());
        match self.health.iter().find(|(member, _)| member == name) {
            Some((_, Ok(health))) => self.responding(name, health, stored),
            Some((_, Err(error))) => self.silent(name, &in_words(error), stored),
            None => {
                let can_sign = self.is_able_to_peers(name);
                let words = match can_sign {
                    Some(true) => "runs in another cluster, and can sign",
                    Some(false) => "runs in another cluster, and cannot sign or does not respond",
                    None => "runs in another cluster",
                };
                MemberFindings { can_sign, words: words.to_owned(), findings: Vec::new() }
            }
        }
    }

    fn responding(&self, name: &str, health: &Health, stored: Option<&MemberStatus>) -> MemberFindings {
        let finding = |check: &str, fails, message: &str| Finding {
            member: name.to_owned(),
            check: Some(check.to_owned()),
            fails,
            message: message.to_owned(),
            remedy: None,
        };
        let checks = health.checks.iter().filter(|check| check.status != CheckStatus::Pass);
        let mut findings = Vec::from_iter(checks.map(|check| {
            let blocks = check.status == CheckStatus::Fail || BLOCKING.contains(&check.name.as_str());
            Finding { remedy: check.remedy(), ..finding(&check.name, blocks, &check.message) }
        }));
        if findings.iter().all(|it| !it.fails) && self.is_able_to_peers(name) == Some(false) {
            findings.push(finding(
                GOSSIP,
                true,
                "it is still connecting, or has another group configuration",
            ));
        }
        if stored.iter().flat_map(|it| &it.message).any(|it| it.contains(MemberStatus::OTHER_IMAGE)) {
            findings.push(finding("image", false, MemberStatus::OTHER_IMAGE));
        }
        let can_sign = findings.iter().all(|it| !it.fails);
        let settings = stored.and_then(|stored| match stored.settings? {
            SettingsState::Outdated => Some("still has outdated settings".to_owned()),
            SettingsState::Updating => Some("restarting with new settings".to_owned()),
            SettingsState::Updated => None,
        });
        // While a member is down, the list of causes leaves out this one.
        let lacks_peers = findings.iter().any(|it| it.fails && it.check.as_deref() == Some(GOSSIP));
        let words = [
            Some(if can_sign { "ready" } else { "not ready" }.to_owned()),
            lacks_peers.then(|| "waits for other members".to_owned()),
            health.version.as_ref().map(|version| format!("version {version}")),
            stored.and_then(|it| it.gossip_address.as_ref()).map(|address| format!("at {address}")),
            settings,
        ];
        let words = Vec::from_iter(words.into_iter().flatten()).join(", ");
        MemberFindings { can_sign: Some(can_sign), words, findings }
    }

    /// The operator knows why a pod does not run.
    fn silent(&self, name: &str, error: &str, stored: Option<&MemberStatus>) -> MemberFindings {
        let (is_down, message) = match stored.filter(|it| !it.ready).and_then(|it| it.message.clone()) {
            Some(message) => (true, message),
            None if error.contains("not found") => (true, NO_POD.to_owned()),
            None => (self.is_able_to_peers(name) == Some(false), error.to_owned()),
        };
        MemberFindings {
            can_sign: is_down.then_some(false),
            words: if is_down { "not ready" } else { "not reached" }.to_owned(),
            findings: vec![Finding {
                member: name.to_owned(),
                check: None,
                fails: true,
                message,
                remedy: None,
            }],
        }
    }

    /// Whether the member that counts on the most members counts on this one. `None` if no member says.
    fn is_able_to_peers(&self, name: &str) -> Option<bool> {
        let lists =
            self.checks().filter(|check| check.name == GOSSIP).filter_map(|check| check.details.get(ABLE));
        let lists = lists.filter_map(|list| BTreeSet::<String>::deserialize(list).ok());
        Some(lists.max_by_key(BTreeSet::len)?.contains(name))
    }

    fn checks(&self) -> impl Iterator<Item = &HealthCheck> {
        self.health.iter().flat_map(|(_, health)| health).flat_map(|health| &health.checks)
    }

    fn troubles(&self, status: &SignerGroupStatus) -> Vec<String> {
        let mut troubles = Vec::from_iter(self.stored.trouble());
        if self.stored.is_outdated() {
            return troubles;
        }
        let failing = |kind: ConditionType| kind.among(&status.conditions).filter(|it| it.status != "True");
        let ready = failing(ConditionType::Ready);
        let ready =
            ready.filter(|ready| SHOWN_ELSEWHERE.iter().all(|reason| ready.reason != reason.as_ref()));
        troubles.extend(ready.map(|ready| ready.message.clone()));
        let companions =
            Role::all().map(|role| (role.condition(), format!("the {} is not ready", role.noun())));
        let services = (ConditionType::ServicesInherited, "a Service is not inherited".to_owned());
        for (kind, trouble) in companions.chain([services]) {
            troubles.extend(failing(kind).map(|condition| format!("{trouble}: {}", condition.message)));
        }
        troubles
    }

    fn next_step(
        &self,
        findings: &[Finding],
        status: &SignerGroupStatus,
        has_troubles: bool,
        lacks_only_funds: bool,
    ) -> Option<Step> {
        let (name, namespace) = (self.group.name_any(), self.group.namespace().unwrap_or_default());
        let step = |purpose: &str, command: String| Step {
            purpose: purpose.to_owned(),
            command: command + self.cluster,
        };
        let suspended =
            self.group.spec.members.iter().position(|it| it.local.as_ref().is_some_and(|it| it.suspend));
        // The peers of a suspended member warn that they cannot reach it.
        let mut findings = findings.to_vec();
        findings.retain(|it| suspended.is_none() || it.check.as_deref() != Some(GOSSIP));
        // A database on a deleted PVC is lost when its pod stops, so no warning may come before the rescue.
        let is_warning = |it: &Finding| !it.fails || BLOCKING.contains(&it.check.as_deref().unwrap_or(""));
        findings.retain(|it| !(is_warning(it) && self.has_reason(Reason::ClaimDeleted)));
        let start = |at| json!([{"op": "remove", "path": format!("/spec/members/{at}/local/suspend")}]);
        let of_operator = match self.stored {
            Stored::Abandoned { namespace } => Some(step(
                "find out why the operator does not run",
                format!("kubectl describe deployments -n {namespace}"),
            )),
            Stored::Behind => Some(step(
                "check that an operator runs and watches this namespace",
                "kubectl get pods --all-namespaces -l app.kubernetes.io/name=igra-operator".to_owned(),
            )),
            Stored::Current | Stored::Unchecked(_) if self.group.spec.suspend => Some(step(
                &format!("when the group should sign again, start it ({})", kubectl::UNLESS_IN_GIT),
                kubectl::patch("signergroup", &name, &namespace, &json!({"spec": {"suspend": false}})),
            )),
            Stored::Current | Stored::Unchecked(_) if self.has_reason(Reason::ClaimDeleted) => Some(step(
                "move the databases to new PVCs, before a pod stops",
                format!("igra database rescue --group {name} -n {namespace} --to {name}-databases"),
            )),
            Stored::Current | Stored::Unchecked(_) if let Some(at) = suspended => Some(step(
                &format!("when the member should sign again, start it ({})", kubectl::UNLESS_IN_GIT),
                kubectl::patch("signergroup", &name, &namespace, &start(at)),
            )),
            Stored::Current if has_troubles => {
                let purpose = match self.has_reason(Reason::PolicyNotFound) {
                    true => "apply your GroupPolicy's manifest again, and check the group's conditions",
                    false => "read the group's conditions",
                };
                Some(step(purpose, format!("kubectl describe signergroup {name} -n {namespace}")))
            }
            Stored::Current | Stored::Unchecked(_) => lacks_only_funds.then(|| {
                step(
                    "send funds to the address above, and check again",
                    format!("igra status {name} -n {namespace}"),
                )
            }),
        };
        // Until the operator has accepted the group, no member has a StatefulSet to look at.
        let is_accepted =
            ConditionType::Valid.among(&status.conditions).is_some_and(|it| it.status == "True");
        match is_accepted || self.health.iter().any(|(_, health)| health.is_ok()) {
            true => diagnosis::next_step(self.group, &findings, self.cluster)
                .map(|it| self.permitted(it))
                .or(of_operator),
            false => of_operator,
        }
    }

    fn has_reason(&self, reason: Reason) -> bool {
        let mut conditions = self.group.status.iter().flat_map(|status| &status.conditions);
        !self.stored.is_outdated() && conditions.any(|it| it.reason == reason.as_ref())
    }

    fn permitted(&self, mut step: Step) -> Step {
        if self.lacks_admin_tokens && step.command.starts_with("igra resume") {
            let (name, namespace) = (self.group.name_any(), self.group.namespace().unwrap_or_default());
            let flags = format!("--admin -g {name} -n {namespace}{}", self.cluster);
            step.command =
                format!("igra access request {flags} | igra access grant {flags} - && {}", step.command);
        }
        step
    }
}

#[cfg(test)]
mod tests;
