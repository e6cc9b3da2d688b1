//! The items of the production checklist that a SignerGroup and its GroupPolicy decide. `igra check` reports them, and
//! `igra init` and the operator refuse a new mainnet group with an unmet one. These are pure functions.

mod item;

use std::collections::{BTreeMap, BTreeSet};

use igra_config::{Owners, PolicyFile, Scope, SourceRule, Window};
use igra_group::{Above, Depths, Group, Network};
use k8s_openapi::{api::networking::v1::NetworkPolicyPeer, apimachinery::pkg::apis::meta::v1::LabelSelector};

pub(crate) use self::item::schema_of_risks;
pub use self::item::{Id, Item, ItemStatus};
use crate::{
    GroupPolicySpec, SignerGroupSpec,
    convert::{local_nodes, policy, problems::Problems, rules_as_signed, signed, signed_policy},
    role::BACKUP_EVERY,
};

const SIGNED_POLICIES: &str = "docs/guides/require-signed-policies.md";
/// The age at which the alert `IgraBackupOld` fires.
const OLD_BACKUP_SECONDS: u64 = 16 * 3_600;
/// A large backup takes a while.
const BACKUP_TAKES_SECONDS: u64 = 1_800;

pub struct Settings<'a> {
    pub group: &'a SignerGroupSpec,
    pub wallet: &'a Group,
    pub rules: PolicyFile,
    /// Why the policy does not count for this group.
    pub problem: Option<String>,
    /// The owners who have signed the policy, or who will.
    pub owners: Option<Owners>,
}

impl<'a> Settings<'a> {
    pub fn new(group: &'a SignerGroupSpec, wallet: &'a Group, spec: &GroupPolicySpec) -> Self {
        let mut problems = Problems::default();
        match rules_as_signed(spec) {
            Ok(rules) => policy::fits(&rules, wallet, &mut problems),
            Err(problem) => problems.0.push(problem),
        }
        signed::fits(spec, wallet, &mut problems);
        signed::names_nodes(group, spec, &mut problems);
        Self {
            group,
            wallet,
            rules: policy::readable_rules(spec, None, &mut Problems::default()),
            problem: problems.0.first().map(ToString::to_string),
            owners: signed_policy(spec).and_then(Result::ok).map(|signed| signed.owners().clone()),
        }
    }

    /// What Igra cannot supply is only a warning: further owners, their timelock, and Vault.
    pub fn items(&self) -> Vec<Item> {
        let mut items = vec![
            self.group_size(),
            self.depths(),
            self.shared_nodes(),
            self.valid_policy(),
            enough_owners(self.owners.as_ref()),
            timelock(self.owners.as_ref()),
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
        items.extend(self.rules.restrictions.reserve.as_ref().map(|_| self.refill_job()));
        items.push(self.backups());
        items.extend(self.plain_keys());
        for item in items.iter_mut().filter(|item| item.status != ItemStatus::Met) {
            if self.group.accepted_risks.contains(&item.id) {
                item.status = ItemStatus::Accepted;
            }
        }
        items
    }

    pub fn with_status(&self, status: ItemStatus) -> Vec<Item> {
        self.items().into_iter().filter(|item| item.status == status).collect()
    }

    /// The age in seconds that the newest backup may have. `None` if the group declares no backups.
    pub fn oldest_backup(&self) -> Option<u64> {
        let every = self.group.backup.as_ref()?.every.as_deref().unwrap_or(BACKUP_EVERY);
        Some(policy::seconds(every)? + BACKUP_TAKES_SECONDS)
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
        match &self.problem {
            None => Id::Policy.met("the policy is valid for this group"),
            Some(problem) => Id::Policy.unmet(problem, "correct the policy, and have any owners sign it"),
        }
    }

    fn administrators(&self) -> Item {
        match self.rules.restrictions.administrators.join(", ") {
            names if names.is_empty() => Id::Administrators.unmet(
                "in a group with owners, cancelling and resuming need kubectl exec, which reveals the keys",
                "name approvers in the policy's `administrators`",
            ),
            names => Id::Administrators.met(format!("{names} can cancel payments and resume the group")),
        }
    }

    fn guardians(&self) -> Item {
        match self.rules.restrictions.guardians.join(", ") {
            names if names.is_empty() => Id::Guardians.unmet(
                "nobody can veto a payment or freeze the group",
                "name approvers in the policy's `guardians`",
            ),
            names => Id::Guardians.met(format!("{names} can veto payments and freeze the group")),
        }
    }

    fn spending_limit(&self) -> Item {
        match self.rules.volumes.iter().find(|limit| limit.scope == Scope::Group) {
            Some(limit) => {
                let window = match limit.window {
                    Window::Rolling { seconds } => format!("{seconds} seconds"),
                    Window::UtcDay => "day".to_owned(),
                };
                Id::SpendingLimit.met(format!("the group pays at most {} per {window}", limit.limit_sompi))
            }
            None => Id::SpendingLimit.unmet(
                "no spending limit caps the loss if an application's key is stolen",
                "add an entry with `scope: group` to the policy's `volumes`",
            ),
        }
    }

    fn approvers(&self) -> Item {
        match self.rules.sources.iter().find(|it| it.api().is_some_and(|api| api.trust_ingress)) {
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
        let (rules, tiers) = (&self.rules, &self.rules.restrictions.above);
        match (tiers.iter().find(|tier| why_idle(tier, rules).is_empty()), tiers.first()) {
            (Some(tier), _) => Id::LargePayments.met(tier.to_string()),
            (None, Some(idle)) => Id::LargePayments.unmet(why_idle(idle, rules).join("; "), fix),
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
        match self.rules.consolidate {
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

    fn backups(&self) -> Item {
        match (&self.group.backup, self.oldest_backup()) {
            (Some(declared), Some(..=OLD_BACKUP_SECONDS)) => {
                Id::Backups.met(format!("backups go to {}", declared.to))
            }
            (Some(_), _) => {
                Id::Backups.unmet("the backups are too rare", "set spec.backup.every to a few hours at most")
            }
            (None, _) => Id::Backups.unmet(
                "no backups are declared, and without one a recovered group cannot tell which requests it has paid",
                "set spec.backup: see docs/guides/back-up-and-recover.md",
            ),
        }
    }

    /// `None` if all members declare Vault, because only a running group shows whether their keys are wrapped.
    fn plain_keys(&self) -> Option<Item> {
        let plain =
            self.group.members.iter().filter(|it| it.local.as_ref().is_some_and(|it| it.vault.is_none()));
        let names = Vec::from_iter(plain.map(|member| member.name.as_str())).join(", ");
        (!names.is_empty()).then(|| {
            Id::PlainKeys.warning(
                format!("Secrets and etcd backups contain the keys of {names}"),
                "guard every etcd backup like the keys, or see docs/guides/wrap-keys-with-vault.md",
            )
        })
    }
}

/// Why an approval tier holds fewer payments than it seems to. Empty if it holds them all.
pub fn why_idle(tier: &Above, rules: &PolicyFile) -> Vec<String> {
    let amount = tier.amount.0;
    if rules.amount.max_sompi.is_some_and(|max| max <= amount) {
        return vec![format!(
            "no payment may be above {amount}, so the approval tier for that amount never applies"
        )];
    }
    let is_enough = |source: &&SourceRule| {
        let Some(api) = source.api() else { return false };
        let among = api.approvers.iter().filter(|name| tier.approvers.contains(name)).count();
        tier.wait.is_none() && among.min(api.approvals.into()) >= usize::from(tier.approvals)
    };
    let why = |source: &SourceRule| {
        format!(
            "the approvers who sign a request of the source {} can satisfy the approval tier above {amount} \
             without anyone else",
            source.name
        )
    };
    rules.sources.iter().filter(is_enough).map(why).collect()
}

fn enough_owners(owners: Option<&Owners>) -> Item {
    match owners {
        None => Id::Owners.unmet(
            "anyone who can edit the GroupPolicy can redirect the funds",
            format!("have owners sign the policy: see {SIGNED_POLICIES}"),
        ),
        Some(Owners { threshold: 1, .. }) => Id::Owners.warning(
            "one owner alone can change the policy",
            format!("require the signatures of at least two owners: see {SIGNED_POLICIES}"),
        ),
        Some(Owners { threshold, keys, .. }) => {
            Id::Owners.met(format!("{threshold} of {} owners must sign each policy", keys.len()))
        }
    }
}

fn timelock(owners: Option<&Owners>) -> Item {
    match owners.and_then(|owners| owners.delay).filter(|delay| delay.seconds() > 0) {
        Some(delay) => Id::Timelock.met(format!("a policy that allows more waits for {delay}")),
        None => Id::Timelock.warning(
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
