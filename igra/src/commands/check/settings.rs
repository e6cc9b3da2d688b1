//! The items that a SignerGroup and its GroupPolicy decide alone. These are pure functions.

use std::collections::{BTreeMap, BTreeSet};

use igra_config::{Owners, SignedPolicy};
use igra_crds::{
    GroupPolicySpec, ScopeName, SignerGroupSpec,
    convert::{local_nodes, policy, problems::Problems, rules_as_signed, rules_of, signed, signed_policy},
};
use igra_group::{Depths, Group, Network};
use k8s_openapi::{api::networking::v1::NetworkPolicyPeer, apimachinery::pkg::apis::meta::v1::LabelSelector};

use super::item::{Id, Item};
use crate::policy::describe::idle_line;

const SIGNED_POLICIES: &str = "docs/guides/require-signed-policies.md";

pub struct Settings<'a> {
    pub name: &'a str,
    pub group: &'a SignerGroupSpec,
    pub wallet: &'a Group,
    pub policy: &'a GroupPolicySpec,
}

impl Settings<'_> {
    pub fn items(&self) -> Vec<Item> {
        let owners = self.signed().map(|signed| signed.owners().clone());
        let mut items = vec![
            self.group_size(),
            self.depths(),
            self.shared_nodes(),
            self.valid_policy(),
            enough_owners(owners.as_ref()),
            timelock(owners.as_ref()),
            self.administrators(),
            self.guardians(),
            self.spending_limit(),
            self.approvers(),
            self.large_payments(),
            self.tokens(),
            self.tls(),
            self.network_policy(),
        ];
        items.extend(self.group.forwarder.as_ref().map(|_| self.consolidation()));
        items.extend(self.policy.restrictions.reserve.as_ref().map(|_| self.refill_job()));
        items
    }

    pub fn signed(&self) -> Option<SignedPolicy> {
        signed_policy(self.policy)?.ok()
    }

    fn group_size(&self) -> Item {
        let (threshold, quorum) = (self.wallet.threshold(), self.wallet.quorum());
        let size = format!("{}-of-{}", self.group.threshold, self.group.members.len());
        let fix = "use 3-of-4. For an existing group, see docs/guides/replace-a-member.md";
        match (quorum.tolerates_lying(threshold), quorum.tolerates_stopped(threshold)) {
            (0, _) => Id::GroupSize.unmet(format!("{size} can pay twice if one member is faulty"), fix),
            (_, 0) => Id::GroupSize.unmet(format!("{size} stops paying if one member is down"), fix),
            (_, _) => Id::GroupSize.met(format!("{size} tolerates a faulty member, and one that is down")),
        }
    }

    fn depths(&self) -> Item {
        let [own, usual] =
            [self.wallet.depths(), Depths::default()].map(|it| [it.coin, it.deposit, it.settled, it.final_]);
        match own.iter().zip(usual).all(|(own, usual)| *own >= usual) {
            true => Id::Depths.met("the confirmation depths are at least the defaults"),
            false => Id::Depths.unmet(
                "a confirmation depth is below its default, so a reorganisation can undo what the group relies on",
                match self.wallet.network() {
                    Network::Simnet => "simnet holds no real funds, so pass --accept depths",
                    _ => "remove spec.depths. For an existing group, see docs/guides/replace-a-member.md",
                },
            ),
        }
    }

    /// A spare counts too, because a member trusts it as much as its first node.
    fn shared_nodes(&self) -> Item {
        let mut users = BTreeMap::<String, BTreeSet<&str>>::new();
        for (key, nodes) in local_nodes(self.group) {
            let member =
                self.group.members.iter().filter(|it| it.public_key == key).map(|it| it.name.as_str());
            nodes.iter().for_each(|node| users.entry(server_of(node)).or_default().extend(member.clone()));
        }
        let shared = users.into_iter().filter(|(_, users)| users.len() > 1);
        let shared = shared.map(|(node, users)| format!("{} share {node}", Vec::from_iter(users).join(", ")));
        match Vec::from_iter(shared).join("; ") {
            shared if shared.is_empty() => {
                Id::SharedNodes.met("no two local members name the same Kaspa node")
            }
            shared => Id::SharedNodes.unmet(
                format!("{shared}. A node that reports a wrong chain makes all its members faulty"),
                "run a Kaspa node for each member, and set it in members[].local.kaspaNode",
            ),
        }
    }

    fn valid_policy(&self) -> Item {
        let mut problems = Problems::default();
        match rules_as_signed(self.policy) {
            Ok(rules) => policy::fits(&rules, self.wallet, &mut problems),
            Err(problem) => problems.0.push(problem),
        }
        signed::fits(self.policy, self.wallet, &mut problems);
        signed::names_nodes(self.group, self.policy, &mut problems);
        match problems.0.first() {
            None => Id::Policy.met("the policy is valid for this group"),
            Some(problem) => {
                Id::Policy.unmet(problem.to_string(), "correct the policy, and have any owners sign it")
            }
        }
    }

    fn administrators(&self) -> Item {
        match self.policy.restrictions.administrators.join(", ") {
            names if names.is_empty() => Id::Administrators.unmet(
                "in a group with owners, cancelling and resuming need kubectl exec, which reveals the keys",
                "name approvers in the policy's `administrators`",
            ),
            names => Id::Administrators.met(format!("{names} can cancel payments and resume the group")),
        }
    }

    fn guardians(&self) -> Item {
        match self.policy.restrictions.guardians.join(", ") {
            names if names.is_empty() => Id::Guardians.unmet(
                "nobody can veto a payment or freeze the group",
                "name approvers in the policy's `guardians`",
            ),
            names => Id::Guardians.met(format!("{names} can veto payments and freeze the group")),
        }
    }

    fn spending_limit(&self) -> Item {
        match self.policy.volumes.iter().find(|limit| limit.scope == ScopeName::Group) {
            Some(limit) => {
                let window =
                    limit.window.seconds.map_or("day".to_owned(), |seconds| format!("{seconds} seconds"));
                Id::SpendingLimit.met(format!("the group pays at most {} KAS per {window}", limit.limit))
            }
            None => Id::SpendingLimit.unmet(
                "no spending limit caps the loss if an application's key is stolen",
                "add an entry with `scope: group` to the policy's `volumes`",
            ),
        }
    }

    fn approvers(&self) -> Item {
        match self.policy.sources.iter().find(|it| it.api.as_ref().is_some_and(|api| api.trust_ingress)) {
            None => Id::Approvers.met("every source requires signed requests"),
            Some(source) => Id::Approvers.unmet(
                format!(
                    "one member, or one token, can request any payment through the source {}",
                    source.name
                ),
                "replace `trustIngress` with `approvers` and `approvals`",
            ),
        }
    }

    fn large_payments(&self) -> Item {
        let fix = "add a tier to the policy's `above` that needs a wait or a further approver: see \
                   docs/guides/approve-and-veto-payments.md";
        let Ok(rules) = rules_of(self.policy) else {
            return Id::LargePayments.unknown("the policy is not valid");
        };
        let tiers = &rules.restrictions.above;
        match (tiers.iter().find(|tier| idle_line(tier, &rules).is_empty()), tiers.first()) {
            (Some(tier), _) => Id::LargePayments.met(tier.to_string()),
            (None, Some(idle)) => {
                Id::LargePayments.unmet(idle_line(idle, &rules).join(" ").replace("Warning: ", ""), fix)
            }
            (None, None) => {
                Id::LargePayments.unmet("a large payment needs no more approvals than a small one", fix)
            }
        }
    }

    fn tokens(&self) -> Item {
        match self.group.api.tokens_secret_ref {
            Some(_) => Id::Tokens.met("the API requires tokens"),
            None => Id::Tokens.unmet("anyone who reaches the API can use it", "set spec.api.tokensSecretRef"),
        }
    }

    fn tls(&self) -> Item {
        match self.group.api.tls_secret_ref {
            Some(_) => Id::Tls.met("the API requires TLS"),
            None => Id::Tls.unmet(
                "tokens cross the network in plain text",
                "set spec.api.tlsSecretRef: see docs/guides/expose-the-api.md#add-tls-to-a-group",
            ),
        }
    }

    fn network_policy(&self) -> Item {
        let policy = self.group.network_policy.clone().unwrap_or_default();
        if policy.enabled == Some(false) {
            let fix = "remove `enabled: false` from spec.networkPolicy";
            return Id::NetworkPolicy.unmet("the signers can connect to any host", fix);
        }
        let ports =
            [("the API", "apiFrom", policy.api_from), ("the metrics", "metricsFrom", policy.metrics_from)];
        let open = ports
            .into_iter()
            .filter(|(_, _, peers)| peers.as_ref().is_none_or(|it| it.iter().any(is_anyone)));
        let (ports, fields): (Vec<_>, Vec<_>) = open.map(|(port, field, _)| (port, field)).unzip();
        if ports.is_empty() {
            return Id::NetworkPolicy.met("only listed clients reach the API and the metrics");
        }
        Id::NetworkPolicy.unmet(
            format!("every pod in the cluster can connect to {}", ports.join(" and ")),
            format!("list the clients in {} of spec.networkPolicy", fields.join(" and ")),
        )
    }

    fn consolidation(&self) -> Item {
        match self.policy.consolidate {
            Some(_) => Id::Consolidation.met("the group consolidates forwarded deposits"),
            None => Id::Consolidation.unmet(
                "each deposit stays a UTXO, until the forwarder pauses for lack of memory",
                "set the policy's `consolidate`: see docs/guides/size-a-group.md",
            ),
        }
    }

    fn refill_job(&self) -> Item {
        match self.group.reserve {
            Some(_) => Id::RefillJob.met("a job refills the group from its reserve"),
            None => Id::RefillJob.unmet(
                "no job in this cluster refills the group from its reserve",
                "set spec.reserve: see docs/guides/keep-a-reserve.md",
            ),
        }
    }
}

fn enough_owners(owners: Option<&Owners>) -> Item {
    let fix = format!("require the signatures of at least two owners: see {SIGNED_POLICIES}");
    match owners {
        None => Id::Owners.unmet("anyone who can edit the GroupPolicy can redirect the funds", fix),
        Some(Owners { threshold: 1, .. }) => Id::Owners.unmet("one owner alone can change the policy", fix),
        Some(Owners { threshold, keys, .. }) => {
            Id::Owners.met(format!("{threshold} of {} owners must sign each policy", keys.len()))
        }
    }
}

fn timelock(owners: Option<&Owners>) -> Item {
    match owners.and_then(|owners| owners.delay).filter(|delay| delay.seconds() > 0) {
        Some(delay) => Id::Timelock.met(format!("a policy that allows more waits for {delay}")),
        None => Id::Timelock.unmet(
            "a policy that allows more takes effect at once",
            format!("set `delay` in the owners file, such as 24h: see {SIGNED_POLICIES}"),
        ),
    }
}

/// Makes the spellings of one Service's name equal.
fn server_of(url: &str) -> String {
    let url = url.to_lowercase();
    let (host, port) = url.trim_end_matches('/').rsplit_once(':').unwrap_or((&url, ""));
    format!(
        "{}:{port}",
        host.trim_end_matches('.').trim_end_matches(".cluster.local").trim_end_matches(".svc")
    )
}

fn is_anyone(peer: &NetworkPolicyPeer) -> bool {
    let is_all = |selector: &LabelSelector| {
        selector.match_labels.iter().flatten().count() + selector.match_expressions.iter().flatten().count()
            == 0
    };
    peer.ip_block.as_ref().is_some_and(|block| block.cidr.ends_with("/0"))
        || peer.namespace_selector.as_ref().is_some_and(is_all)
            && peer.pod_selector.as_ref().is_none_or(is_all)
}
