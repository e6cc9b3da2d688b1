//! Checks a SignerGroup and its GroupPolicy. The result is a [`ValidGroup`], or a list of everything that is wrong.
//! These are pure functions.

pub(crate) mod member;
pub(crate) mod new_group;
#[cfg(test)]
mod signed_tests;
#[cfg(test)]
mod wallet_tests;

use igra_config::{AuditConfig, Cidr, LogConfig, LogFormat, PolicyFile};
pub use igra_crds::convert::{
    local_nodes,
    policy::{is_unlimited, pays_nothing},
    problems::Problem,
    rules_of, signed_policy,
};
use igra_crds::{
    ApiAuth, AuditSpec, ExposeSpec, GROUP_NAME_MAX, GroupPolicy, ImagePullPolicy, LogSpec, NetworkName,
    NetworkPolicySpec, RateLimitSpec, Reason, Scheme, SignerGroup, SignerGroupSpec,
    convert::{
        policy,
        problems::Problems,
        signed,
        wallet::{self, network},
    },
    role::Role,
};
use igra_group::Group;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::{Resource, ResourceExt, core::error_boundary::InvalidObject};

pub use self::member::{Local, Place, Resources, Storage, ValidMember};
use crate::SignerImages;
use std::{collections::BTreeMap, num::NonZeroU32};

/// The same maximum as that of `RateLimitSpec` in `crds/src/group.rs`.
const MAX_RATE: u32 = 1_000_000;
/// The folder of the daily audit files, on a member's volume.
const AUDIT_DIR: &str = "/var/lib/igra/audit";

/// A checked group. Its objects can be built.
#[derive(Clone, Debug)]
pub struct ValidGroup {
    /// The name of the SignerGroup. The names of all its objects begin with it.
    pub name: String,
    /// The namespace of the SignerGroup and of all its objects. It is `default` if the resource names none.
    pub namespace: String,
    /// The reference to the SignerGroup by which Kubernetes deletes its objects with it. Claims do not get it.
    pub owner: OwnerReference,
    /// The wallet, the members in script order, the quorum and the depths.
    pub group: Group,
    /// In the order of the specification.
    pub members: Vec<ValidMember>,
    /// The GroupPolicy in the form that signers read.
    pub policy: PolicyFile,
    /// The policy with the owners' signatures, as the GroupPolicy has it.
    pub signed_policy: Option<String>,
    /// The sources that earlier policies of the group had, and this one lacks.
    pub former_sources: Vec<String>,
    /// The signer's image: the allowed one that the group names, or else the operator's default.
    pub image: String,
    /// `None` leaves the choice to Kubernetes. An image under `igra.dev/` is never pulled, whatever this says.
    pub image_pull_policy: Option<ImagePullPolicy>,
    /// The TCP port of the API, at the Service and at the pods.
    pub api_port: u16,
    /// `None` means the signer's default.
    pub rate_limit: Option<RateLimit>,
    /// The networks whose `X-Forwarded-For` the API believes. Empty means none.
    pub trusted_proxies: Vec<Cidr>,
    /// `None` if the API is open to everyone.
    pub tokens_secret: Option<String>,
    /// `None` if the API has no TLS.
    pub tls_secret: Option<String>,
    /// The UDP port on which each local member receives messages from its peers.
    pub gossip_port: u16,
    /// `None` if local members get no Services for other clusters.
    pub expose: Option<ExposeSpec>,
    /// `None` if the group has no NetworkPolicy.
    pub network_policy: Option<NetworkPolicySpec>,
    /// The level and the format of the signers' logs, with defaults for what is left out.
    pub log: LogConfig,
    /// Where signers write copies of their audit logs.
    pub audit: AuditConfig,
    /// Any text. It is part of the hash of each pod template, so a change restarts the members.
    pub restart_revision: Option<String>,
    /// Whether it declares a companion. Each companion is checked separately.
    pub has_companions: bool,
    /// The names of the earlier groups whose API Services it takes over.
    pub inherited_services: Vec<String>,
}

/// Limits for the requests from one client address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RateLimit {
    /// Requests a second in the long run.
    pub per_second: NonZeroU32,
    /// Requests at once.
    pub burst: NonZeroU32,
}

impl ValidGroup {
    /// Members that this cluster runs.
    pub fn local_members(&self) -> impl Iterator<Item = (&ValidMember, &Local)> {
        self.members.iter().filter_map(|member| match &member.place {
            Place::Local(local) => Some((member, &**local)),
            Place::Remote { .. } => None,
        })
    }

    /// How many local members must stay ready while others are restarted or moved. `remote_able` is the number of members
    /// in other clusters that can approve payments. If it is not known, all of them count.
    pub fn needed_here(&self, remote_able: Option<usize>) -> usize {
        let (quorum, local) = (usize::from(self.group.quorum().get()), self.local_members().count());
        igra_crds::rollout::needed_here(quorum, local, self.remote_count(), remote_able)
    }

    /// How many members run in other clusters.
    pub(crate) fn remote_count(&self) -> usize {
        self.members.len() - self.local_members().count()
    }
}

/// Checks a group by itself. `Operator::judge` also checks whether another group has the same wallet.
pub fn validate(
    object: &SignerGroup,
    policy: Option<&GroupPolicy>,
    images: &SignerImages,
) -> Result<ValidGroup, Vec<Problem>> {
    let spec = &object.spec;
    let mut problems = Problems::default();
    check_name(object, &mut problems);
    let members = member::all(spec, &mut problems);
    let group = wallet_and_terms(spec, &members, &mut problems);
    let rules = rules(spec, policy, group.as_ref(), &mut problems);
    policy.inspect(|policy| signed::names_nodes(spec, &policy.spec, &mut problems));
    let signed_policy = policy.and_then(|policy| policy.spec.signed.clone());
    let tokens_secret = tokens(spec, &mut problems);
    let rate_limit = rate_limit(spec, &mut problems);
    let trusted_proxies = trusted_proxies(spec, &mut problems);
    keys_of_one_pod_each(spec, &mut problems);
    if spec.rollout.as_ref().is_some_and(|rollout| rollout.deadline.is_some())
        && rollout_deadline(spec).is_none()
    {
        problems
            .spec("spec.rollout.deadline", "deadline must be a duration, for example 30s, 90m, 24h or 1h30m");
    }
    let image = images.choose(spec.image.as_deref());
    let image = image.map_err(|what| problems.push(Reason::ImageNotAllowed, "spec.image", what)).ok();
    if spec.signature_scheme == Scheme::Ecdsa {
        problems.push(Reason::NotSupportedYet, "spec.signatureScheme", "signers support only schnorr so far");
    }
    match (group, rules, image) {
        (Some(group), Some(policy), Some(image)) if problems.0.is_empty() => Ok(ValidGroup {
            name: object.name_any(),
            namespace: object.namespace().unwrap_or_else(|| "default".to_owned()),
            owner: owner_of(object),
            group,
            members: members.into_iter().flatten().collect(),
            former_sources: former_sources(object, &policy),
            policy,
            signed_policy,
            image,
            image_pull_policy: spec.image_pull_policy,
            api_port: spec.api.port,
            rate_limit,
            trusted_proxies,
            tokens_secret,
            tls_secret: spec.api.tls_secret_ref.as_ref().map(|secret| secret.name.clone()),
            gossip_port: spec.gossip.port,
            expose: spec.gossip.expose.clone(),
            network_policy: Some(spec.network_policy.clone().unwrap_or_default())
                .filter(|policy| policy.enabled != Some(false)),
            log: log(spec.log.unwrap_or_default()),
            audit: audit(spec.audit.unwrap_or_default()),
            restart_revision: spec.restart_revision.clone(),
            has_companions: Role::all().any(|role| role.settings(spec).is_some()),
            inherited_services: spec.api.inherit_services.clone(),
        }),
        (_, _, _) => Err(problems.0),
    }
}

fn former_sources(object: &SignerGroup, policy: &PolicyFile) -> Vec<String> {
    let known = object.status.iter().flat_map(|status| &status.known_sources);
    known.filter(|name| policy.sources.iter().all(|source| source.name != **name)).cloned().collect()
}

/// The wallet and its terms, if they are valid. They depend neither on the policy nor on running signers.
pub fn group_of(spec: &SignerGroupSpec) -> Option<Group> {
    let mut unread = Problems::default();
    let members = member::all(spec, &mut unread);
    wallet_and_terms(spec, &members, &mut unread)
}

/// The policy for the group's signers, if it is valid. The rest of the group may be invalid.
pub fn policy_file(spec: &SignerGroupSpec, policy: Option<&GroupPolicy>) -> Option<PolicyFile> {
    let mut problems = Problems::default();
    rules(spec, policy, group_of(spec).as_ref(), &mut problems).filter(|_| problems.0.is_empty())
}

/// How many seconds a member may take to get ready with new settings.
pub(crate) fn rollout_deadline(spec: &SignerGroupSpec) -> Option<i64> {
    let text = spec.rollout.as_ref()?.deadline.as_deref()?;
    policy::seconds(text).and_then(|seconds| i64::try_from(seconds).ok())
}

pub(crate) fn unreadable_policy(object: &SignerGroup, why: &InvalidObject) -> Problem {
    let name = &object.spec.policy_ref.name;
    Problem {
        field: "spec.policyRef.name".to_owned(),
        what: format!("this version of the operator cannot read GroupPolicy {name}: {}", why.error),
        reason: Reason::Unreadable,
    }
}

/// Everything that is wrong with a policy for any group. The paths of the fields start at the policy's own root.
pub fn policy_problems(policy: &GroupPolicy) -> Vec<Problem> {
    let mut problems = Problems::default();
    if let Some(rules) = policy::rules(&policy.spec, None, &mut problems) {
        signed::says_the_same(&policy.spec, &rules, &mut problems);
    }
    for problem in &mut problems.0 {
        problem.field = problem.field.trim_start_matches("policy.").to_owned();
    }
    problems.0
}

/// `None` also if a member is not valid.
fn wallet_and_terms(
    spec: &SignerGroupSpec,
    members: &[Option<ValidMember>],
    problems: &mut Problems,
) -> Option<Group> {
    wallet::wallet_and_terms(spec, problems).filter(|_| members.iter().all(Option::is_some))
}

fn check_name(object: &SignerGroup, problems: &mut Problems) {
    let name = object.name_any();
    let inner = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    let begins = name.bytes().next().is_some_and(|b| b.is_ascii_lowercase());
    if !begins || name.ends_with('-') || !name.bytes().all(inner) || name.len() > GROUP_NAME_MAX {
        let what = format!(
            "a group's name must have 1 to {GROUP_NAME_MAX} lower-case letters, digits and dashes, start \
             with a letter and not end with a dash"
        );
        problems.spec("metadata.name", what);
    }
}

fn rules(
    spec: &SignerGroupSpec,
    policy: Option<&GroupPolicy>,
    group: Option<&Group>,
    problems: &mut Problems,
) -> Option<PolicyFile> {
    let Some(policy) = policy else {
        let what = format!("there is no GroupPolicy {} in this namespace", spec.policy_ref.name);
        problems.push(Reason::PolicyNotFound, "spec.policyRef.name", what);
        return None;
    };
    let rules = policy::rules(&policy.spec, Some(network(spec.network)), problems)?;
    trust_has_bounds(spec, &rules, problems);
    signed::says_the_same(&policy.spec, &rules, problems);
    if let Some(group) = group {
        policy::fits(&rules, group, problems);
        signed::fits(&policy.spec, group, problems);
    }
    Some(rules)
}

fn tokens(spec: &SignerGroupSpec, problems: &mut Problems) -> Option<String> {
    match (&spec.api.tokens_secret_ref, spec.api.auth) {
        (Some(secret), None) => Some(secret.name.clone()),
        (None, Some(ApiAuth::None)) => None,
        (Some(_), Some(ApiAuth::None)) | (None, None) => {
            problems.spec(
                "spec.api",
                "set tokensSecretRef, or set auth: none if everyone who can reach the port may call the API",
            );
            None
        }
    }
}

fn rate_limit(spec: &SignerGroupSpec, problems: &mut Problems) -> Option<RateLimit> {
    let RateLimitSpec { per_second, burst } = spec.api.rate_limit?;
    let mut checked = |field: &str, requests: u32| {
        let fits = NonZeroU32::new(requests).filter(|requests| requests.get() <= MAX_RATE);
        if fits.is_none() {
            problems
                .spec(format!("spec.api.rateLimit.{field}"), format!("{field} must be from 1 to {MAX_RATE}"));
        }
        fits
    };
    let (per_second, burst) = (checked("perSecond", per_second), checked("burst", burst));
    Some(RateLimit { per_second: per_second?, burst: burst? })
}

fn trusted_proxies(spec: &SignerGroupSpec, problems: &mut Problems) -> Vec<Cidr> {
    let network = |text: &String| text.parse::<Cidr>().ok().filter(|network| network.to_string() == *text);
    let networks: Vec<Cidr> = spec.api.trusted_proxies.iter().filter_map(network).collect();
    if networks.len() < spec.api.trusted_proxies.len() {
        problems.spec(
            "spec.api.trustedProxies",
            "a network must be a canonical CIDR such as 10.0.0.0/8 or fd00::/8",
        );
    }
    networks
}

/// A field that is not set gets the signer's default.
fn log(LogSpec { level, format }: LogSpec) -> LogConfig {
    let default = LogConfig::default();
    let level = level.map_or(default.level, |level| level.to_string());
    let format = format.map(|format| match format {
        igra_crds::LogFormat::Json => LogFormat::Json,
        igra_crds::LogFormat::Text => LogFormat::Text,
    });
    LogConfig { level, format: format.unwrap_or(default.format) }
}

fn audit(AuditSpec { stdout, files }: AuditSpec) -> AuditConfig {
    AuditConfig { dir: files.then(|| AUDIT_DIR.into()), stdout }
}

/// Only a member's own pod may mount the Secret with its keys.
fn keys_of_one_pod_each(spec: &SignerGroupSpec, problems: &mut Problems) {
    let tokens = spec.api.tokens_secret_ref.as_ref().map(|secret| secret.name.as_str());
    let mut seen = BTreeMap::new();
    for (at, member) in spec.members.iter().enumerate() {
        let Some(local) = &member.local else { continue };
        let (secret, field) =
            (local.key_secret_ref.name.as_str(), format!("spec.members[{at}].local.keySecretRef.name"));
        if let Some(other) = seen.insert(secret, &member.name) {
            let what = format!("every local member needs its own keySecretRef; {other} has the same one");
            problems.spec(field, what);
        }
        if tokens == Some(secret) {
            let what = "every pod of the group mounts the API tokens, so they need a Secret that holds no member's \
                 keys";
            problems.spec("spec.api.tokensSecretRef.name", what);
        }
        if spec.api.tls_secret_ref.as_ref().is_some_and(|tls| tls.name == secret) {
            let what = "every pod of the group mounts the TLS certificate, so it needs a Secret that holds no \
                 member's keys";
            problems.spec("spec.api.tlsSecretRef.name", what);
        }
    }
}

/// `trustIngress` is for development, and it needs an API with tokens.
fn trust_has_bounds(spec: &SignerGroupSpec, rules: &PolicyFile, problems: &mut Problems) {
    for (at, source) in rules.sources.iter().enumerate() {
        if !source.trusts_ingress() {
            continue;
        }
        let field = format!("policy.spec.sources[{at}].api.trustIngress");
        if spec.network == NetworkName::Mainnet {
            problems
                .policy(&field, "not allowed on mainnet: set approvers and approvals for the source instead");
        }
        if spec.api.auth == Some(ApiAuth::None) {
            problems.policy(
                &field,
                "not allowed with spec.api.auth: none, because everyone could pay: set \
                 spec.api.tokensSecretRef instead, or require approvers for the source",
            );
        }
    }
}

fn owner_of(object: &SignerGroup) -> OwnerReference {
    OwnerReference {
        api_version: SignerGroup::api_version(&()).into_owned(),
        kind: SignerGroup::kind(&()).into_owned(),
        name: object.name_any(),
        uid: object.uid().unwrap_or_default(),
        controller: Some(true),
        // Some clusters require an extra permission for this, and it would only make deletions slower.
        block_owner_deletion: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use igra_config::{Scope, Window};
    use igra_group::Sompi;
    use serde_json::{Value, json};

    fn problems(change: impl FnOnce(&mut Value)) -> Vec<Problem> {
        validate(&samples::group(change), Some(&samples::policy(|_| {})), &SignerImages::only("image"))
            .err()
            .unwrap_or_default()
    }

    #[test]
    fn the_sample_is_a_valid_group() {
        let valid =
            validate(&samples::group(|_| {}), Some(&samples::policy(|_| {})), &SignerImages::only("image"))
                .unwrap();
        assert_eq!((valid.namespace.as_str(), valid.image.as_str()), ("money", "image"));
        assert_eq!(valid.local_members().count(), 3);
        assert_eq!(valid.group.quorum().get(), 2);
        assert_eq!(valid.owner.uid, "group-uid");
    }

    #[test]
    fn amounts_and_durations_of_the_policy_become_sompi_and_seconds() {
        let valid =
            validate(&samples::group(|_| {}), Some(&samples::policy(|_| {})), &SignerImages::only("image"))
                .unwrap();
        assert_eq!(valid.policy.amount.min_sompi, Some(Sompi(20_000_000)));
        assert_eq!(valid.policy.sources[0].deadline_seconds, 86_400);
        assert_eq!(valid.policy.volumes[0].window, Window::UtcDay);
        assert_eq!(valid.policy.volumes[1].scope, Scope::Destination);
    }

    #[test]
    fn all_problems_are_reported_together() {
        let problems = problems(|group| {
            group["spec"]["threshold"] = json!(9);
            group["spec"]["kaspaNode"]["endpoints"] = json!(["kaspad"]);
            group["spec"]["members"][1]["name"] = json!("api");
        });
        let fields: Vec<&str> = problems.iter().map(|problem| problem.field.as_str()).collect();
        assert!(
            fields.contains(&"spec.kaspaNode.endpoints") && fields.contains(&"spec.members[1].name"),
            "{fields:?}"
        );
    }

    #[test]
    fn each_member_needs_its_own_secret() {
        let shared = |secret: &str| {
            let found = problems(|group| {
                group["spec"]["members"][0]["local"]["keySecretRef"]["name"] = json!(secret);
            });
            found.into_iter().map(|problem| problem.field).collect::<Vec<_>>()
        };
        assert_eq!(shared("treasury-beta"), ["spec.members[1].local.keySecretRef.name"]);
        assert_eq!(shared("treasury-tokens"), ["spec.api.tokensSecretRef.name"]);
        assert!(shared("treasury-other").is_empty());
    }

    #[test]
    fn trust_ingress_needs_tokens_and_is_not_allowed_on_mainnet() {
        const FIELD: &str = "policy.spec.sources[0].api.trustIngress";
        let named = |problems: &[Problem]| problems.iter().any(|problem| problem.field == FIELD);
        let open = |group: &mut Value| group["spec"]["api"] = json!({"auth": "none"});
        let mainnet = |group: &mut Value| {
            group["spec"]["network"] = json!("mainnet");
            group["spec"].as_object_mut().unwrap().remove("depths");
        };
        let approved = samples::policy(|policy| {
            let key = "11".repeat(32);
            policy["spec"]["approvers"] = json!([{"name": "anna", "scheme": "ed25519", "publicKey": key}]);
            policy["spec"]["sources"][0]["api"] = json!({"approvers": ["anna"], "approvals": 1});
            policy["spec"].as_object_mut().unwrap().remove("destinations");
        });
        let trusting = samples::policy(|policy| {
            policy["spec"].as_object_mut().unwrap().remove("destinations");
        });
        for group in [samples::group(open), samples::group(mainnet)] {
            let problems = validate(&group, Some(&trusting), &SignerImages::only("image")).unwrap_err();
            assert!(named(&problems), "{problems:?}");
            assert!(problems.iter().all(|problem| problem.reason == Reason::InvalidPolicy), "{problems:?}");
            validate(&group, Some(&approved), &SignerImages::only("image")).unwrap();
        }
        let mut both = approved;
        both.spec.sources[0].api.as_mut().unwrap().trust_ingress = true;
        assert!(named(
            &validate(&samples::group(|_| {}), Some(&both), &SignerImages::only("image")).unwrap_err()
        ));
    }

    #[test]
    fn the_default_depths_are_those_of_the_definition() {
        let without = samples::group(|group| {
            group["spec"].as_object_mut().unwrap().remove("depths");
        });
        let depths = group_of(&without.spec).unwrap().depths();
        let told = igra_crds::DepthsSpec {
            coin: depths.coin,
            deposit: depths.deposit,
            settled: depths.settled,
            final_: depths.final_,
        };
        assert_eq!(told, igra_crds::DepthsSpec::DEFAULT);
    }

    #[test]
    fn a_predecessor_needs_valid_keys_and_another_wallet() {
        let told = |keys: Value| {
            let found =
                problems(|group| group["spec"]["predecessor"] = json!({"threshold": 2, "publicKeys": keys}));
            found.into_iter().map(|problem| problem.field).collect::<Vec<_>>()
        };
        let own = samples::group(|_| {}).spec.members;
        let own: Vec<&str> = own.iter().map(|member| member.public_key.as_str()).collect();
        assert_eq!(told(json!(own)), ["spec.predecessor"]);
        assert_eq!(told(json!([own[0]])), ["spec.predecessor"]);
        assert_eq!(told(json!([own[0], own[0]])), ["spec.predecessor"]);
        assert!(told(json!(own[..2])).is_empty());
    }

    #[test]
    fn mainnet_needs_a_large_final_depth() {
        let problems = problems(|group| group["spec"]["network"] = json!("mainnet"));
        assert!(problems.iter().any(|problem| problem.field == "spec.depths"), "{problems:?}");
    }

    #[test]
    fn a_policy_with_an_address_of_another_network_is_refused() {
        let policy = samples::policy(|policy| {
            policy["spec"]["destinations"]["allow"] =
                json!(["kaspatest:qpauqsvk7yf9unexwmxsnmg547mhyga37csh0kj53q6xxgl24ydxjhgf9jxlp"]);
        });
        let problems =
            validate(&samples::group(|_| {}), Some(&policy), &SignerImages::only("image")).unwrap_err();
        assert_eq!(problems[0].field, "policy.spec.destinations.allow");
        assert_eq!(problems[0].reason, Reason::InvalidPolicy);
    }

    #[test]
    fn a_policy_that_signers_would_refuse_is_invalid() {
        let own = group_of(&samples::group(|_| {}).spec).unwrap().wallet().address().to_string();
        let approver = json!([{"name": "anna", "scheme": "schnorr", "publicKey": "ff".repeat(32)}]);
        for (field, value, told) in [
            ("approvers", approver, "policy.spec.approvers[0].publicKey"),
            ("successor", json!(own), "policy.spec.successor"),
        ] {
            let policy = samples::policy(|policy| policy["spec"][field] = value);
            let found = validate(&samples::group(|_| {}), Some(&policy), &SignerImages::only("image"));
            let problem = found.expect_err(field).remove(0);
            assert_eq!((problem.field.as_str(), problem.reason), (told, Reason::InvalidPolicy));
        }
    }

    #[test]
    fn the_address_is_known_without_policy_and_signers() {
        let group = samples::group(|_| {});
        assert_eq!(
            validate(&group, None, &SignerImages::only("image")).unwrap_err()[0].reason,
            Reason::PolicyNotFound
        );
        assert!(group_of(&group.spec).unwrap().wallet().address().to_string().starts_with("kaspasim:p"));
    }

    #[test]
    fn a_memory_limit_without_a_unit_is_refused() {
        for (memory, refused) in
            [("512", true), ("512m", true), ("512Ki", true), ("64Mi", false), ("1G", false)]
        {
            let found = problems(|group| group["spec"]["resources"] = json!({"limits": {"memory": memory}}));
            let fields = Vec::from_iter(found.iter().map(|problem| problem.field.as_str()));
            assert_eq!(fields, Vec::from_iter(refused.then_some("spec.resources.limits.memory")), "{memory}");
        }
    }

    #[test]
    fn a_members_own_settings_override_those_of_the_group() {
        let group = samples::group(|group| {
            group["spec"]["storage"]["storageClassName"] = json!("fast");
            let local = &mut group["spec"]["members"][0]["local"];
            local["kaspaNode"] = json!({"endpoints": ["grpc://near:1"]});
            local["resources"] = json!({"limits": {"memory": "1024Mi"}});
            local["storage"] = json!({"size": "2048Mi"});
            local["suspend"] = json!(true);
        });
        let valid = validate(&group, Some(&samples::policy(|_| {})), &SignerImages::only("image")).unwrap();
        let (_, local) = valid.local_members().next().unwrap();
        assert_eq!(local.endpoints, ["grpc://near:1"]);
        assert_eq!(local.resources.limits, [("memory", "1Gi".to_owned())]);
        assert_eq!((local.storage.size.as_str(), local.storage.class.as_deref()), ("2Gi", Some("fast")));
        assert!(local.suspended);
    }
}
