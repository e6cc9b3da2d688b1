//! Describes each local member in one line of the group's status: whether it is ready, and if not, why. These are pure
//! functions.

pub(crate) mod not_ready;

use std::time::Duration;

use igra_crds::{LocalMember, MemberSpec, MemberStatus};
use igra_status::{
    Finding,
    check::{ALARM, KEYS, QUARANTINE},
};
use k8s_openapi::{api::core::v1::Pod, jiff::Timestamp};
use kube::{Resource, ResourceExt, api::DynamicObject};
use serde_json::{Value, json};

use self::not_ready::{is_creating, why_not_ready};
use crate::{
    FIELD_MANAGER,
    group::{
        build::{SIGNER_CONTAINER, TEMPLATE, TLS_VOLUME},
        health::Health,
        pod::{PATIENCE_SECONDS, PodFacts, is_ready, is_running, main_container},
    },
};

/// How often the Events of a claim without a volume are read.
const CLAIM_EVENTS_EVERY: Duration = Duration::from_secs(30);
/// The longest message, in characters.
pub(crate) const MESSAGE_MAX: usize = 700;

/// Everything that is known about one local member.
#[derive(Debug, Default)]
pub struct Seen<'a> {
    /// `None` if the member has no pod now.
    pub pod: Option<&'a Pod>,
    /// Its StatefulSet. `None` if the operator's cache has none.
    pub set: Option<DynamicObject>,
    /// The Service through which other clusters reach it.
    pub service: Option<DynamicObject>,
    /// The last answer of its signer. `None` if the signer does not run, or does not answer.
    pub health: Option<Health>,
    /// The last Event about its claim, if its pod waits and the claim has no volume.
    pub claim_event: Option<String>,
    /// Whether there are newer settings than its StatefulSet has.
    pub waits_for_turn: bool,
    /// By the operator's clock.
    pub ready_since: Option<Timestamp>,
}

/// Whether a member is suspended, and whether its pod has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Suspension {
    /// The member should run: neither it nor its group has `suspend`.
    NotAsked,
    /// Its pod still exists, or may still be created.
    Stopping,
    /// Its pod is gone, and no StatefulSet will make a new one.
    Suspended,
}

/// The member's line in the status, and what the conditions of the group need to know about the member.
pub struct Line {
    /// The line as users see it. Its `settings` are filled in later, because they depend on the rollout.
    pub status: MemberStatus,
    /// Those of its pod and of its signer.
    pub findings: Vec<Finding>,
    /// Whether the member should run, and if not, whether it has stopped.
    pub suspension: Suspension,
    /// Set if the line may change without an event from Kubernetes.
    pub look_again: Option<Duration>,
    /// `None` if its signer does not run, or does not answer.
    pub health: Option<Health>,
    /// What the rollout needs to know about the member's pod.
    pub pod: PodFacts,
}

pub fn line(
    member: &MemberSpec,
    local: &LocalMember,
    suspended: bool,
    tokens_secret: Option<&str>,
    seen: Seen<'_>,
    now: Timestamp,
) -> Line {
    let Seen { pod, set, service, health, claim_event, waits_for_turn, ready_since } = seen;
    let set = set.as_ref();
    let may_start = set.is_some_and(|set| !crate::group::suspend::state::is_stopped(set));
    let suspension = match (suspended, pod, may_start) {
        (false, _, _) => Suspension::NotAsked,
        (true, None, false) => Suspension::Suspended,
        (true, _, _) => Suspension::Stopping,
    };
    // A pod that has to stop can still pay until then, so it counts as ready.
    let ready = pod.is_some_and(is_ready);
    let health = health.filter(|_| pod.is_some_and(|pod| ready || is_running(pod)));
    let own = health.as_ref().map(|health| health.findings.clone()).unwrap_or_default();
    // A signer that waits for Vault knows nothing yet about its owners, a halt or a quarantine.
    let lacks_keys = health.as_ref().is_some_and(|health| health.has_trouble(KEYS));
    let health = health.filter(|_| !lacks_keys);
    let mut pending = false;
    let findings = match pod {
        _ if suspension == Suspension::Suspended => vec![Finding::Suspended],
        _ if suspension == Suspension::Stopping => vec![stopping(pod)],
        None => {
            pending = set.is_some_and(|set| is_seen(set) && age_seconds(set, now) < PATIENCE_SECONDS);
            vec![Finding::NoPod]
        }
        Some(pod) => {
            let password = local.key_password_secret_ref.as_ref().map(|secret| secret.name.as_str());
            let volumes = pod.spec.iter().flat_map(|spec| spec.volumes.iter().flatten());
            let tls = volumes
                .filter(|it| it.name == TLS_VOLUME)
                .find_map(|it| it.secret.as_ref()?.secret_name.as_deref());
            let secrets = [Some(local.key_secret_ref.name.as_str()), password, tokens_secret, tls];
            pending =
                !ready && (is_creating(pod) || main_container(pod).is_none() && !is_slow_to_start(pod, now));
            let why = (!ready && own.is_empty()).then(|| why_not_ready(pod, &secrets, now));
            let volume = claim_event.as_deref().zip(set).map(|(event, set)| no_volume(set, event));
            let differs = set.and_then(|set| difference(pod, set));
            volume.into_iter().chain(own.clone()).chain(why).chain(differs).collect()
        }
    };
    let has_trouble = |check| health.as_ref().map(|health| health.has_trouble(check));
    let status = MemberStatus {
        name: member.name.clone(),
        ready,
        settings: None,
        transport_id: Some(member.transport_id.clone()),
        version: health.as_ref().and_then(|health| health.version.clone()),
        policy_hash: health.as_ref().and_then(|health| health.policy_hash.clone()),
        quarantined: has_trouble(QUARANTINE),
        halted: has_trouble(ALARM),
        node_lag_minutes: health.as_ref().and_then(|health| health.node_lag_minutes),
        gossip_address: service.as_ref().and_then(outside_address),
        message: in_words(&findings),
        findings: findings
            .iter()
            .map(|it| json!(it))
            .filter(|it| it.to_string().len() <= 2 * MESSAGE_MAX)
            .collect(),
    };
    let pod = pod.filter(|pod| pod.metadata.deletion_timestamp.is_none());
    let runs = pod.is_some_and(is_running) && !lacks_keys;
    let facts = PodFacts {
        outdated: waits_for_turn || pod.zip(set).is_some_and(|(pod, set)| is_outdated(pod, set)),
        created_at: pod.and_then(|pod| Some(pod.creation_timestamp()?.0)).or_else(|| applied_at(set?)),
        ready_since,
        runs,
        has_node: health.as_ref().and_then(|health| health.has_node),
        lacks_peers: health.as_ref().is_some_and(Health::lacks_peers),
        // A signer that runs and is not ready has a reason, which the operator may not have read yet.
        maybe_quarantined: status.quarantined == Some(true) || own.is_empty() && runs,
    };
    let soon = pending.then_some(Duration::from_secs(PATIENCE_SECONDS.unsigned_abs() / 2));
    Line {
        findings,
        suspension,
        look_again: soon.or(claim_event.map(|_| CLAIM_EVENTS_EVERY)),
        pod: facts,
        status,
        health,
    }
}

impl Line {
    /// Whether its signer says that its key is pinned to owners.
    pub(crate) fn is_pinned(&self) -> bool {
        self.health.as_ref().is_some_and(|health| health.is_pinned)
    }

    /// Whether this check of the member's signer fails or warns.
    pub(crate) fn has_trouble(&self, check: &str) -> bool {
        self.health.as_ref().is_some_and(|health| health.has_trouble(check))
    }

    /// Whether the member should run.
    pub fn is_wanted(&self) -> bool {
        self.suspension == Suspension::NotAsked
    }
}

/// Whether no machine has begun to start the pod, although there was time for that.
pub(crate) fn is_slow_to_start(pod: &Pod, now: Timestamp) -> bool {
    main_container(pod).is_none() && age_seconds(pod, now) >= PATIENCE_SECONDS
}

/// The worst come first, because a long text is cut at its end.
pub(crate) fn in_words(findings: &[Finding]) -> Option<String> {
    let mut findings = Vec::from_iter(findings);
    findings.sort_by_key(|finding| finding.effect());
    let all = findings.into_iter().map(Finding::statement).reduce(|all, next| format!("{all}; {next}"))?;
    Some(all.chars().take(MESSAGE_MAX).collect())
}

fn no_volume(set: &DynamicObject, event: &str) -> Finding {
    let event: String = event.chars().take(MESSAGE_MAX / 3).collect();
    let cause = format!(
        "its PVC is not bound yet ({event}). If storage.storageClassName, accessMode or size does not suit \
         this cluster, correct the field and delete the unbound PVC: kubectl delete pvc {} -n {}",
        set.name_any(),
        set.namespace().unwrap_or_default()
    );
    Finding::PodNotReady { cause }
}

fn outside_address(service: &DynamicObject) -> Option<String> {
    let port = &service.data["spec"]["ports"][0];
    if service.data["spec"]["type"] == "NodePort" {
        return Some(format!("NODE:{}", port["nodePort"]));
    }
    let balancer = &service.data["status"]["loadBalancer"]["ingress"][0];
    let host = balancer["hostname"].as_str().or(balancer["ip"].as_str())?;
    Some(if host.contains(':') {
        format!("[{host}]:{}", port["port"])
    } else {
        format!("{host}:{}", port["port"])
    })
}

pub(crate) fn age_seconds(object: &impl Resource, now: Timestamp) -> i64 {
    object.meta().creation_timestamp.as_ref().map_or(0, |made| now.as_second() - made.0.as_second())
}

fn stopping(pod: Option<&Pod>) -> Finding {
    let left = match pod {
        Some(pod) if pod.metadata.deletion_timestamp.is_some() => "its pod is being deleted",
        Some(_) => "its pod still runs",
        None => "its StatefulSet is being scaled to 0",
    };
    Finding::Stopping { cause: left.to_owned() }
}

/// Whether the StatefulSet has newer settings than those from which it made the pod. An admission webhook may have
/// changed the pod, so nothing else is compared.
pub(crate) fn is_outdated(pod: &Pod, set: &DynamicObject) -> bool {
    template_hash(&set.data)
        .is_some_and(|wanted| pod.annotations().get(TEMPLATE).is_none_or(|own| own != wanted))
}

pub(crate) fn template_hash(set: &Value) -> Option<&str> {
    set["spec"]["template"]["metadata"]["annotations"][TEMPLATE].as_str()
}

/// When the operator last changed the StatefulSet.
fn applied_at(set: &DynamicObject) -> Option<Timestamp> {
    let ours = set.managed_fields().iter().filter(|entry| entry.manager.as_deref() == Some(FIELD_MANAGER));
    ours.filter_map(|entry| Some(entry.time.as_ref()?.0)).max()
}

/// Whether the controller of StatefulSets has seen the newest template.
pub(crate) fn is_seen(set: &DynamicObject) -> bool {
    set.data.pointer("/status/observedGeneration").and_then(Value::as_i64) == set.metadata.generation
}

/// How the pod differs from one that its StatefulSet would create now.
fn difference(pod: &Pod, set: &DynamicObject) -> Option<Finding> {
    if is_outdated(pod, set) {
        return Some(Finding::PodOutdated);
    }
    // Somebody may have changed the image in the running pod.
    let containers = &pod.spec.as_ref()?.containers;
    let image = containers.iter().find(|container| container.name == SIGNER_CONTAINER)?.image.as_deref();
    let wanted = set.data.pointer("/spec/template/spec/containers/0/image").and_then(Value::as_str);
    (image != wanted).then_some(Finding::OtherImage)
}

#[cfg(test)]
mod tests {
    use super::*;
    use igra_crds::LocalRef;

    const NOW: &str = "2026-01-01T00:01:00Z";

    fn told(pod: Option<Value>) -> MemberStatus {
        line_of(pod, false, false, None).status
    }

    fn line_of(pod: Option<Value>, suspended: bool, may_start: bool, trouble: Option<&str>) -> Line {
        line_with(
            pod,
            suspended,
            may_start,
            trouble.map(|message| {
                Health::with(Finding::Uncoded {
                    check: Some(QUARANTINE.into()),
                    fails: false,
                    message: message.into(),
                })
            }),
        )
    }

    fn line_with(pod: Option<Value>, suspended: bool, may_start: bool, health: Option<Health>) -> Line {
        let member = MemberSpec {
            name: "beta".into(),
            public_key: String::new(),
            transport_id: "22".repeat(32),
            local: None,
            remote: None,
        };
        let local = LocalMember {
            key_secret_ref: LocalRef { name: "treasury-beta".into() },
            key_password_secret_ref: None,
            vault: None,
            kaspa_node: None,
            resources: None,
            storage: None,
            pod: None,
            expose: None,
            suspend: false,
        };
        let pod: Option<Pod> = pod.map(|pod| serde_json::from_value(pod).unwrap());
        let replicas = u8::from(may_start);
        let containers = json!([{"name": "signer", "image": "signer:1"}]);
        let set: DynamicObject = serde_json::from_value(json!({
            "metadata": {"name": "treasury-beta", "generation": 2},
            "spec": {
                "replicas": replicas,
                "template": {"metadata": {"annotations": {TEMPLATE: "new"}}, "spec": {"containers": containers}},
            },
            "status": {"replicas": replicas, "observedGeneration": 2},
        }))
        .unwrap();
        let seen = Seen { pod: pod.as_ref(), set: Some(set), health, ..Seen::default() };
        line(&member, &local, suspended, Some("tokens"), seen, NOW.parse().unwrap())
    }

    fn pod(container: Value) -> Value {
        json!({
            "metadata": {"annotations": {TEMPLATE: "new"}},
            "spec": {"containers": [{"name": "signer", "image": "signer:1"}]},
            "status": {
                "startTime": "2026-01-01T00:00:00Z",
                "containerStatuses": [container],
            }
        })
    }

    fn container(state: Value, last: Value) -> Value {
        json!({"name": "signer", "image": "", "imageID": "", "ready": false, "restartCount": 1, "state": state, "lastState": last})
    }

    #[test]
    fn a_member_that_waits_for_vault_says_why_and_may_be_replaced() {
        let runs = pod(container(json!({"running": {}}), json!({})));

        let line = line_with(
            Some(runs),
            false,
            true,
            Some(Health::with(Finding::WaitsForVault { cause: Some("sealed".into()) })),
        );

        assert_eq!(line.status.findings, [json!({"code": "waits_for_vault", "cause": "sealed"})]);
        assert_eq!((line.status.halted, line.status.quarantined), (None, None));
        assert!(!line.pod.maybe_quarantined);
        assert!(!line.pod.runs, "a correction must reach it while the first member lacks peers");
    }

    #[test]
    fn each_state_of_a_pod_has_its_wording() {
        let crash = json!({"waiting": {"reason": "CrashLoopBackOff", "message": "back-off 10s"}});
        let ended = |code: i32, message: &str| json!({"terminated": {"exitCode": code, "message": message}});
        let wrong_key = "the key in signing.key is not the key of member beta\n";
        let as_json = r#"{"level":"INFO","fields":{"message":"starting"}}
{"level":"ERROR","fields":{"message":"could not start","error":"disk is full"}}"#;

        for (pod, words) in [
            (None, "no pod yet"),
            (
                Some(
                    json!({"status": {"conditions": [{"type": "PodScheduled", "status": "False", "message": "0/1 nodes"}]}}),
                ),
                "not scheduled: 0/1 nodes",
            ),
            (
                Some(pod(container(crash.clone(), ended(78, wrong_key)))),
                "stopped with exit code 78: the key in signing.key is not the key of member beta",
            ),
            (
                Some(pod(container(json!({"running": {}}), ended(78, wrong_key)))),
                "stopped with exit code 78: the key in signing.key",
            ),
            (
                Some(pod(container(ended(1, as_json), json!({})))),
                "stopped with exit code 1: could not start: disk is full",
            ),
            (Some(pod(container(crash, ended(137, "")))), "was killed"),
            (
                Some(pod(container(
                    json!({"waiting": {"reason": "ErrImagePull", "message": "not found"}}),
                    json!({}),
                ))),
                "ErrImagePull: not found",
            ),
            (
                Some(pod(container(json!({"waiting": {"reason": "ContainerCreating"}}), json!({})))),
                "waiting for Secret treasury-beta, Secret tokens",
            ),
            (Some(pod(container(json!({"running": {}}), json!({})))), "running, not ready yet"),
        ] {
            let line = told(pod);
            assert!(!line.ready);
            let message = line.message.unwrap();
            assert!(message.starts_with(words), "{message}");
        }
    }

    #[test]
    fn a_ready_member_has_a_message_only_if_it_runs_something_else_than_wanted() {
        let mut pod = pod(container(json!({"running": {}}), json!({})));
        pod["status"]["conditions"] = json!([{"type": "Ready", "status": "True"}]);
        let line = told(Some(pod.clone()));
        assert!(line.ready && line.message.is_none());

        pod["spec"]["containers"][0]["image"] = json!("evil.example/signer");
        assert_eq!(told(Some(pod.clone())).findings[0]["code"], "other_image");

        pod["metadata"]["annotations"][TEMPLATE] = json!("older");
        assert_eq!(told(Some(pod)).findings[0]["code"], "pod_outdated");
    }

    #[test]
    fn the_message_of_a_running_signer_is_its_own() {
        let ended = json!({"terminated": {"exitCode": 137}});
        let mut pod = pod(container(json!({"running": {}}), ended.clone()));
        let message =
            |pod: &Value| line_of(Some(pod.clone()), false, false, Some("quarantined")).status.message;
        assert_eq!(message(&pod).as_deref(), Some("quarantined"), "its last end does not matter any more");
        pod["status"]["conditions"] = json!([{"type": "Ready", "status": "True"}]);
        assert_eq!(message(&pod).as_deref(), Some("quarantined"), "a ready signer can have a warning");
        pod["status"]["conditions"] = json!([]);
        pod["status"]["containerStatuses"][0]["state"] = ended;
        assert_eq!(message(&pod).as_deref(), Some("was killed"), "its old answer does not count any more");
    }

    #[test]
    fn a_running_signer_counts_as_quarantined_until_its_health_is_known() {
        let facts =
            |state, trouble| line_of(Some(pod(container(state, json!({})))), false, true, trouble).pod;
        assert!(facts(json!({"running": {}}), None).maybe_quarantined);
        assert!(facts(json!({"running": {}}), Some("quarantined")).maybe_quarantined);
        assert!(!facts(json!({"waiting": {"reason": "CrashLoopBackOff"}}), None).maybe_quarantined);
    }

    #[test]
    fn a_member_is_suspended_when_its_pod_is_gone_and_no_other_can_start() {
        let mut running = pod(container(json!({"running": {}}), json!({})));
        running["status"]["conditions"] = json!([{"type": "Ready", "status": "True"}]);
        let mut deleted = running.clone();
        deleted["metadata"]["deletionTimestamp"] = json!(NOW);
        for (pod, may_start, suspension, ready) in [
            (Some(running), false, Suspension::Stopping, true),
            (Some(deleted), false, Suspension::Stopping, false),
            (None, true, Suspension::Stopping, false),
            (None, false, Suspension::Suspended, false),
        ] {
            let line = line_of(pod, true, may_start, None);
            assert_eq!(
                (line.suspension, line.status.ready),
                (suspension, ready),
                "{:?}",
                line.status.message
            );
        }
    }

    #[test]
    fn the_message_of_a_member_that_does_not_get_ready_names_an_older_configuration() {
        let mut pod = pod(container(json!({"running": {}}), json!({})));
        pod["metadata"]["annotations"][TEMPLATE] = json!("older");
        let codes = Vec::from_iter(told(Some(pod)).findings().iter().map(Finding::code));
        assert_eq!(codes, ["pod_not_ready", "pod_outdated"]);
    }
}
