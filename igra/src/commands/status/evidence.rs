//! Collects the findings about a group in a cluster. The members' own responses count first, and the stored status adds
//! only what they cannot know.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use igra_api::Health;
use igra_crds::{
    ConditionType, MemberSpec, MemberStatus, Reason, SettingsState, SignerGroup, convert::group_of,
    role::Role,
};
use igra_status::{
    Evidence, Finding, Member, SecretOf,
    check::{self, GOSSIP},
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use crate::{cluster::operator::Stored, connect::port_forward::NoPod, terminal::in_words};

/// The reasons of the condition `Ready` that the members' findings cover.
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

pub struct Observed<'a> {
    pub group: &'a SignerGroup,
    pub stored: &'a Stored,
    /// The response of each local member.
    pub health: &'a [(String, Result<Health>)],
    /// `None` if this person may not look at Secrets.
    pub missing_secrets: Option<BTreeMap<String, SecretOf>>,
}

impl Observed<'_> {
    pub fn evidence(&self) -> Evidence {
        let spec = &self.group.spec;
        Evidence {
            threshold: spec.threshold,
            quorum: self.quorum(),
            members: spec.members.iter().map(|member| self.member(member)).collect(),
            findings: self.findings(),
        }
    }

    /// A member's state in a few words.
    pub fn describe(&self, member: &Member) -> String {
        let state = match (member.is_local, member.can_sign()) {
            (true, Some(true)) => "ready",
            (true, Some(false)) => "not ready",
            (true, None) => "not reached",
            (false, Some(true)) => "runs in another cluster, and can sign",
            (false, Some(false)) => "runs in another cluster, and cannot sign or does not respond",
            (false, None) => "runs in another cluster",
        };
        let health =
            self.health.iter().find(|(name, _)| *name == member.name).and_then(|(_, it)| it.as_ref().ok());
        let stored = self.stored_member(&member.name).filter(|_| health.is_some());
        // While a member is down, the list of causes leaves out this one.
        let lacks_peers = member.findings.iter().any(|it| it.is(GOSSIP) && it.blocks()) && health.is_some();
        let words = [
            Some(state.to_owned()),
            lacks_peers.then(|| "waits for other members".to_owned()),
            health.and_then(|it| it.version.as_ref()).map(|version| format!("version {version}")),
            stored.and_then(|it| it.gossip_address.as_ref()).map(|address| format!("at {address}")),
            stored.and_then(|it| match it.settings? {
                SettingsState::Outdated => Some("still has outdated settings".to_owned()),
                SettingsState::Updating => Some("restarting with new settings".to_owned()),
                SettingsState::Updated => None,
            }),
        ];
        Vec::from_iter(words.into_iter().flatten()).join(", ")
    }

    fn member(&self, MemberSpec { name, local, .. }: &MemberSpec) -> Member {
        let (stored, is_counted) = (self.stored_member(name), self.is_counted_by_peers(name));
        let is_suspended = local.as_ref().is_some_and(|it| it.suspend || self.group.spec.suspend);
        let of_operator = stored.map(MemberStatus::findings).unwrap_or_default();
        let (is_up, findings) = match self.health.iter().find(|(member, _)| member == name) {
            None => (is_counted, Vec::new()),
            Some((_, Ok(health))) => {
                let mut findings = check::findings(health);
                let is_left_out = is_counted == Some(false) && !findings.iter().any(Finding::blocks);
                findings.extend(is_left_out.then_some(Finding::NotCounted));
                let of_pod = |it: &Finding| matches!(it, Finding::OtherImage | Finding::Stopping { .. });
                findings.extend(of_operator.into_iter().filter(of_pod));
                (Some(true), findings)
            }
            Some((_, Err(error))) if error.is::<NoPod>() => {
                (Some(false), vec![if is_suspended { Finding::Suspended } else { Finding::NoPod }])
            }
            // The operator knows why a pod does not run, and what its signer has reported last.
            Some((_, Err(_))) if stored.is_some_and(|it| !it.ready) && !of_operator.is_empty() => {
                (Some(false), of_operator.into_iter().map(|it| self.with_known_secrets(it)).collect())
            }
            Some((_, Err(error))) => {
                (is_counted.filter(|it| !it), vec![Finding::Unreached { cause: in_words(error) }])
            }
        };
        // Until the operator has accepted the group, no member has a StatefulSet to look at.
        let is_accepted = self.condition(ConditionType::Valid).is_none_or(|it| it.status == "True");
        let findings = findings.into_iter().filter(|it| is_accepted || *it != Finding::NoPod).collect();
        Member { name: name.clone(), is_local: local.is_some(), is_hearsay: local.is_none(), is_up, findings }
    }

    /// The operator cannot tell a missing Secret from a PVC that is not mounted.
    fn with_known_secrets(&self, finding: Finding) -> Finding {
        let (Finding::WaitsForVolumes { secrets }, Some(missing)) = (&finding, &self.missing_secrets) else {
            return finding;
        };
        let cause = match secrets.iter().any(|name| missing.contains_key(name)) {
            true => "waiting for a missing Secret",
            false => "waiting for its volumes to be mounted: see the pod's Events",
        };
        Finding::PodNotReady { cause: cause.to_owned() }
    }

    /// Whether the member that counts on the most members counts on this one. `None` if no member says.
    fn is_counted_by_peers(&self, name: &str) -> Option<bool> {
        let lists = self.responses().filter_map(|health| check::ABLE.read::<BTreeSet<String>>(health));
        Some(lists.max_by_key(BTreeSet::len)?.contains(name))
    }

    fn findings(&self) -> Vec<Finding> {
        let mut findings = Vec::from_iter(self.stored.finding());
        findings.extend(self.group.spec.suspend.then_some(Finding::GroupSuspended));
        findings
            .extend(self.responses().any(|it| check::MOVED.read(it) == Some(true)).then_some(Finding::Moved));
        let missing = || self.missing_secrets.iter().flatten();
        let names = missing().map(|(name, _)| name.clone()).collect();
        let is_stranded = |(name, health): &&(String, Result<Health>)| {
            health.is_err() && missing().any(|(_, of)| *of == SecretOf::Member(name.clone()))
        };
        // A quorum without keys has probably lost its databases too.
        let is_lost = self.health.iter().filter(is_stranded).count() >= self.quorum();
        let of = missing().map(|(_, of)| if is_lost { SecretOf::Group } else { of.clone() }).min();
        findings.extend(of.map(|of| Finding::SecretsMissing { names, of }));

        let failing = |kind| self.condition(kind).filter(|it| it.status != "True");
        if let Some(ready) = failing(ConditionType::Ready) {
            let (is, cause) = (|reason: &Reason| ready.reason == reason.as_ref(), ready.message.clone());
            findings.extend(match () {
                () if SHOWN_ELSEWHERE.iter().any(is) => None,
                () if is(&Reason::ClaimDeleted) => Some(Finding::PvcDeleted { cause }),
                () if is(&Reason::PolicyNotFound) => Some(Finding::PolicyMissing { cause }),
                () => Some(Finding::ConditionUnmet { cause }),
            });
        }
        // A companion without its Secret fails for that reason alone.
        let has_secret = |role: &Role| missing().all(|(_, of)| *of != SecretOf::Companion(role.to_string()));
        let companions = Role::all().filter(has_secret);
        let companions =
            companions.map(|role| (role.condition(), format!("the {} is not ready", role.noun())));
        for (kind, trouble) in
            companions.chain([(ConditionType::ServicesInherited, "a Service is not inherited".into())])
        {
            findings.extend(
                failing(kind)
                    .map(|it| Finding::ConditionUnmet { cause: format!("{trouble}: {}", it.message) }),
            );
        }
        findings
    }

    fn quorum(&self) -> usize {
        group_of(&self.group.spec).map_or(self.group.spec.members.len(), |it| it.quorum().get().into())
    }

    fn responses(&self) -> impl Iterator<Item = &Health> {
        self.health.iter().flat_map(|(_, health)| health)
    }

    fn stored_member(&self, name: &str) -> Option<&MemberStatus> {
        let status = self.group.status.as_ref().filter(|_| !self.stored.is_outdated())?;
        status.members.iter().find(|member| member.name == name)
    }

    fn condition(&self, kind: ConditionType) -> Option<&Condition> {
        kind.among(&self.group.status.as_ref().filter(|_| !self.stored.is_outdated())?.conditions)
    }
}

#[cfg(test)]
mod tests;
