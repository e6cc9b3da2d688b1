//! Tests which objects the operator creates for a group, and what it writes into the group's status.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use igra_crds::SignerGroup;
use igra_operator::rights;
use k8s_openapi::api::{
    apps::v1::StatefulSet,
    core::v1::{ConfigMap, PersistentVolumeClaim, Pod, ResourceQuota, Secret, Service, ServiceAccount},
    policy::v1::PodDisruptionBudget,
};
use kube::{
    Api, Resource,
    api::{ListParams, PostParams},
};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::{Case, Ground, Stage, condition_of, sample, until};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("a_group_gets_its_objects_and_its_address", |stage| Box::pin(deployed(stage))),
        ("an_invalid_group_deploys_nothing", |stage| Box::pin(invalid(stage))),
        ("ecdsa_is_refused_as_not_supported_yet", |stage| Box::pin(ecdsa(stage))),
        ("the_status_says_which_members_are_ready_and_why_not", |stage| Box::pin(member_lines(stage))),
        ("a_member_without_a_pod_says_where_to_look", |stage| Box::pin(no_pod(stage))),
        ("missing_rights_are_found", |stage| Box::pin(missing_rights(stage))),
        ("the_operator_cannot_read_secrets", |stage| Box::pin(no_secrets(stage))),
    ]
}

async fn deployed(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("deployed").await?;
    ground.create_samples().await?;
    stage.with_operator(look_at_objects(&ground)).await
}

async fn look_at_objects(ground: &Ground) -> Result<()> {
    let status = ground.condition("treasury", "Synced", "True", "UpToDate").await?;
    ensure!(status["address"].as_str().is_some_and(|address| address.starts_with("kaspasim:p")), "{status}");
    ensure!(status["groupId"].as_str().is_some_and(|id| id.len() == 64), "{status}");
    ensure!(status["threshold"] == "2-of-3" && status["quorum"] == 2, "{status}");
    ensure!(status["tolerates"] == json!({"stopped": 1, "lying": 0}), "{status}");
    ensure!(condition_of(&status, "TrustDistributed")["status"] == "False", "{status}");
    names::<StatefulSet>(ground, &["treasury-alpha", "treasury-beta", "treasury-gamma"]).await?;
    names::<ServiceAccount>(ground, &["treasury-alpha", "treasury-beta", "treasury-gamma"]).await?;
    names::<PersistentVolumeClaim>(ground, &["treasury-alpha", "treasury-beta", "treasury-gamma"]).await?;
    names::<Service>(ground, &["treasury-api", "treasury-gossip"]).await?;
    names::<PodDisruptionBudget>(ground, &["treasury"]).await?;
    until("the policy to be accepted", async || {
        let policy = ground.api::<igra_crds::GroupPolicy>().get("treasury").await?;
        let conditions = policy.status.map(|status| status.conditions).unwrap_or_default();
        let accepted = conditions.iter().any(|one| one.type_ == "Accepted" && one.status == "True");
        Ok(if accepted { Ok(()) } else { Err(conditions) })
    })
    .await?;
    config_is_one_that_signers_read(ground).await?;
    keys_are_mounted_where_they_belong(ground).await?;
    // The API server admits these pods only if they meet the Pod Security level *restricted*.
    until("three pods", async || {
        let pods = ground.api::<Pod>().list(&ListParams::default()).await?.items.len();
        Ok(if pods == 3 { Ok(()) } else { Err(pods) })
    })
    .await
}

async fn names<K>(ground: &Ground, expected: &[&str]) -> Result<()>
where
    K: Resource<DynamicType = (), Scope = kube::core::NamespaceResourceScope>
        + Clone
        + std::fmt::Debug
        + DeserializeOwned,
{
    let ours =
        ListParams::default().labels("app.kubernetes.io/managed-by=igra-operator,igra.dev/group=treasury");
    let found = ground.api::<K>().list(&ours).await?.items;
    let mut found: Vec<String> = found.iter().filter_map(|object| object.meta().name.clone()).collect();
    found.sort();
    ensure!(found == expected, "{}: {found:?}", K::kind(&()));
    Ok(())
}

/// Puts the files where the pod has them, and reads them with the pod's variables.
async fn config_is_one_that_signers_read(ground: &Ground) -> Result<()> {
    let set = serde_json::to_value(ground.api::<StatefulSet>().get("treasury-beta").await?)?;
    let pod = &set["spec"]["template"]["spec"];
    let folder = tempfile::tempdir()?;
    for source in pod["volumes"][0]["projected"]["sources"].as_array().context("a pod without settings")? {
        let source = &source["configMap"];
        let data = config_map(ground, &source["name"]).await?;
        for item in source["items"].as_array().into_iter().flatten() {
            let [key, path] = ["key", "path"].map(|field| item[field].as_str().unwrap_or_default());
            std::fs::write(folder.path().join(path), data.get(key).with_context(|| format!("no {key}"))?)?;
        }
    }
    let mut variables = Vec::new();
    for variable in pod["containers"][0]["env"].as_array().context("a pod without variables")? {
        let value = match &variable["valueFrom"]["configMapKeyRef"] {
            Value::Null => variable["value"].as_str().unwrap_or_default().to_owned(),
            from => {
                let data = config_map(ground, &from["name"]).await?;
                data[from["key"].as_str().unwrap_or_default()].clone()
            }
        };
        variables.push((variable["name"].as_str().unwrap_or_default().to_owned(), value));
    }
    let config = igra_config::Config::load_with(folder.path().join("config.yaml"), variables)?;
    let policy = igra_config::PolicyFile::load(&config.policy_file)?;
    let claim = ground.api::<PersistentVolumeClaim>().get("treasury-beta").await?;
    ensure!(config.member == "beta" && config.volume_id == claim.metadata.uid, "{config:?}");
    ensure!(
        claim.metadata.owner_references.is_none(),
        "a claim with an owner would be deleted with the group"
    );
    let status = serde_json::to_value(ground.api::<SignerGroup>().get("treasury").await?.status)?;
    ensure!(
        status["address"] == config.group()?.wallet().address().to_string(),
        "operator and signer compute different addresses"
    );
    ensure!(policy.amount.max_sompi == Some(igra_group::Sompi(100_000_000_000)), "{policy:?}");
    let peer = config.peers().next().context("a group of one")?;
    let address = peer.addresses.first().context("a peer without address")?.to_string();
    ensure!(
        address == format!("treasury-alpha-0.treasury-gossip.{}.svc:31120", ground.namespace),
        "{address}"
    );
    Ok(())
}

async fn config_map(ground: &Ground, name: &Value) -> Result<BTreeMap<String, String>> {
    let map = ground.api::<ConfigMap>().get(name.as_str().context("a ConfigMap has a name")?).await?;
    map.data.context("a ConfigMap without data")
}

async fn keys_are_mounted_where_they_belong(ground: &Ground) -> Result<()> {
    for set in ground.api::<StatefulSet>().list(&ListParams::default()).await? {
        let name = set.metadata.name.context("a set without name")?;
        let pod = set.spec.and_then(|spec| spec.template.spec).context("a set without pod")?;
        let volumes = pod.volumes.unwrap_or_default();
        let secrets: Vec<String> =
            volumes.into_iter().filter_map(|volume| volume.secret?.secret_name).collect();
        ensure!(secrets == [name.clone(), "treasury-tokens".to_owned()], "{name}: {secrets:?}");
        ensure!(pod.automount_service_account_token == Some(false), "{name} mounts a token");
    }
    Ok(())
}

async fn invalid(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("invalid").await?;
    ground.create(&ground.group()?).await?;
    stage
        .with_operator(async {
            let status = ground.condition("treasury", "Valid", "False", "PolicyNotFound").await?;
            let message = condition_of(&status, "Valid")["message"].as_str().unwrap_or_default();
            ensure!(
                message.starts_with("spec.policyRef.name: there is no GroupPolicy treasury"),
                "{message}"
            );
            ensure!(status["address"].is_string(), "the address needs no policy: {status}");
            names::<StatefulSet>(&ground, &[]).await?;
            names::<PersistentVolumeClaim>(&ground, &[]).await?;

            let mut policy = sample("policy.yaml")?;
            policy["spec"]["destinations"]["allow"] =
                json!(["kaspa:qpauqsvk7yf9unexwmxsnmg547mhyga37csh0kj53q6xxgl24ydxjsgzthw5j"]);
            ground.create_policy(&policy).await?;
            let status = ground.condition("treasury", "Valid", "False", "InvalidPolicy").await?;
            let message = condition_of(&status, "Valid")["message"].as_str().unwrap_or_default();
            ensure!(
                message.contains("policy.spec.destinations.allow") && message.contains("simnet"),
                "{message}"
            );
            names::<StatefulSet>(&ground, &[]).await?;

            // When only the policy is corrected, the group is deployed.
            let good = sample("policy.yaml")?["spec"].clone();
            ground.merge::<igra_crds::GroupPolicy>("treasury", json!({"spec": good})).await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
            ground.condition("treasury", "Valid", "True", "Valid").await.map(drop)
        })
        .await
}

async fn ecdsa(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("ecdsa").await?;
    let mut group = ground.group()?;
    group["spec"]["signatureScheme"] = json!("ecdsa");
    for member in group["spec"]["members"].as_array_mut().context("the sample has members")? {
        member["publicKey"] = json!(format!("02{}", member["publicKey"].as_str().unwrap_or_default()));
    }
    ground.create_policy(&sample("policy.yaml")?).await?;
    ground.create(&group).await?;
    stage
        .with_operator(async {
            ground.condition("treasury", "Valid", "False", "NotSupportedYet").await?;
            names::<StatefulSet>(&ground, &[]).await
        })
        .await
}

async fn member_lines(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("lines").await?;
    ground.create_samples().await?;
    stage.with_operator(play_kubelet(&ground)).await
}

/// No kubelet runs here, so the test writes the status of the pods.
async fn play_kubelet(ground: &Ground) -> Result<()> {
    let wrong = "the key in signing.key is not the key of member beta";
    for member in ["alpha", "gamma"] {
        say(ground, member, true, json!({"running": {"startedAt": "2026-01-01T00:00:00Z"}}), json!({}))
            .await?;
    }
    let waiting = json!({"waiting": {"reason": "CrashLoopBackOff", "message": "back-off"}});
    let ended =
        json!({"terminated": {"exitCode": 78, "message": wrong, "startedAt": null, "finishedAt": null}});
    say(ground, "beta", false, waiting, ended).await?;
    let status = until("beta's line", async || {
        let status = ground.condition("treasury", "Available", "True", "QuorumReady").await?;
        let told = status["members"][1]["message"].as_str().is_some_and(|message| message.contains(wrong));
        Ok(if told { Ok(status) } else { Err(status) })
    })
    .await?;
    ensure!(status["members"][1]["name"] == "beta" && status["readyMembers"] == "2/3", "{status}");
    let ready = condition_of(&status, "Ready");
    let message = ready["message"].as_str().unwrap_or_default();
    ensure!(ready["status"] == "False" && message.contains(wrong), "{ready}");
    ensure!(message.ends_with("kubectl describe pod treasury-beta-0 -n lines"), "{ready}");

    say(ground, "beta", true, json!({"running": {"startedAt": "2026-01-01T00:00:00Z"}}), json!({})).await?;
    let status = ground.condition("treasury", "Ready", "True", "AllMembersReady").await?;
    ensure!(status["readyMembers"] == "3/3" && status["members"][1]["message"].is_null(), "{status}");

    new_settings_arrive_one_by_one(ground).await
}

/// Each member gets new settings when the one before it is ready with them.
async fn new_settings_arrive_one_by_one(ground: &Ground) -> Result<()> {
    let running = || json!({"running": {"startedAt": "2026-01-01T00:00:00Z"}});
    let first = uids(ground).await?;
    let maps_before = start_maps(ground).await?;
    ensure!(maps_before.len() == 3, "{maps_before:?}");
    let node = |host: &str| json!({"spec": {"kaspaNode": {"endpoints": [format!("grpc://{host}:16510")]}}});
    ground.merge::<SignerGroup>("treasury", node("mistyped")).await?;
    let second = replaced(ground, &first, 0).await?;
    ground.condition("treasury", "Progressing", "True", "RollingOut").await?;
    ground.condition("treasury", "Ready", "False", "MembersNotReady").await?;
    ensure!(uids(ground).await? == second, "a change that does not work went on to the next member");
    let maps = start_maps(ground).await?;
    ensure!(
        maps_before[1..].iter().all(|map| maps.contains(map)),
        "a running pod lost its settings: {maps:?}"
    );
    let settings = |status: &Value| {
        let members = status["members"].as_array().cloned().unwrap_or_default();
        members
            .iter()
            .map(|member| member["settings"].as_str().unwrap_or("none").to_owned())
            .collect::<Vec<_>>()
    };
    let status = ground.condition("treasury", "Progressing", "True", "RollingOut").await?;
    ensure!(settings(&status) == ["updating", "outdated", "outdated"], "{status}");

    // Nobody waits for ever.
    ground.merge::<SignerGroup>("treasury", json!({"spec": {"rollout": {"deadline": "1s"}}})).await?;
    let status = ground.condition("treasury", "Progressing", "False", "Stalled").await?;
    let message = condition_of(&status, "Progressing")["message"].as_str().unwrap_or_default();
    ensure!(message.starts_with("member alpha has not become ready with the new settings"), "{message}");
    ensure!(uids(ground).await? == second, "a change that does not work went on to the next member");

    // A pod that is lost meanwhile comes back with the settings that work.
    ground.api::<Pod>().delete("treasury-gamma-0", &Default::default()).await?;
    let second = replaced(ground, &second, 2).await?;
    say(ground, "gamma", true, running(), json!({})).await?;
    let annotations =
        ground.api::<Pod>().get("treasury-gamma-0").await?.metadata.annotations.unwrap_or_default();
    ensure!(
        annotations["igra.dev/start-config"] == maps_before[2],
        "the mistake has reached a second member"
    );

    // A correction replaces the pod that does not work at once.
    ground.merge::<SignerGroup>("treasury", node("other")).await?;
    let mut before = replaced(ground, &second, 0).await?;
    for (place, member) in ["alpha", "beta", "gamma"].into_iter().enumerate() {
        say(ground, member, true, running(), json!({})).await?;
        if place < 2 {
            before = replaced(ground, &before, place + 1).await?;
        }
    }
    let status = ground.condition("treasury", "Progressing", "True", "RolledOut").await?;
    ensure!(settings(&status) == ["updated"; 3], "{status}");
    ground.condition("treasury", "Ready", "True", "AllMembersReady").await?;
    until("settings that no pod uses to go", async || {
        let maps = start_maps(ground).await?;
        let is_used = |map| !maps_before.contains(map);
        Ok(if maps.len() == 3 && maps.iter().all(is_used) { Ok(()) } else { Err(maps) })
    })
    .await
}

/// The names of the ConfigMaps from which signers start.
async fn start_maps(ground: &Ground) -> Result<Vec<String>> {
    let maps =
        ground.api::<ConfigMap>().list(&ListParams::default().labels("igra.dev/group=treasury")).await?;
    let immutable = maps.items.into_iter().filter(|map| map.immutable == Some(true));
    Ok(immutable.filter_map(|map| map.metadata.name).collect())
}

/// Waits until this member, and no other one, has a new pod.
async fn replaced(ground: &Ground, before: &[String], place: usize) -> Result<Vec<String>> {
    let now = until(&format!("a new pod for member {place}"), async || {
        let now = uids(ground).await?;
        let changed: Vec<usize> = (0..3).filter(|place| now[*place] != before[*place]).collect();
        Ok(if changed == [place] && !now[place].is_empty() { Ok(now) } else { Err(changed) })
    })
    .await?;
    // Without a kubelet, a pod is replaced so fast that a busy disruption controller can miss it. It then takes the new
    // pod for the evicted one, and allows no other eviction for two minutes.
    ground.merge_status::<PodDisruptionBudget>("treasury", json!({"disruptedPods": null})).await?;
    Ok(now)
}

/// The UIDs of the members' pods. Empty for a member without one.
async fn uids(ground: &Ground) -> Result<Vec<String>> {
    let mut uids = Vec::new();
    for member in ["alpha", "beta", "gamma"] {
        let pod = ground.api::<Pod>().get_opt(&format!("treasury-{member}-0")).await?;
        uids.push(pod.and_then(|pod| pod.metadata.uid).unwrap_or_default());
    }
    Ok(uids)
}

/// Writes the status of a member's pod, as a kubelet would.
pub async fn say(ground: &Ground, member: &str, ready: bool, state: Value, last: Value) -> Result<()> {
    let name = format!("treasury-{member}-0");
    let pods = ground.api::<Pod>();
    until(&format!("pod {name}"), async || Ok(pods.get_opt(&name).await?.map(drop).ok_or("no pod"))).await?;
    let now = "2026-01-01T00:00:00Z";
    let conditions = [("PodScheduled", true), ("Ready", ready)].map(|(type_, holds)| {
        json!({"type": type_, "status": if holds { "True" } else { "False" }, "lastTransitionTime": now})
    });
    let status = json!({
        "phase": "Running",
        "startTime": now,
        "conditions": conditions,
        "containerStatuses": [{
            "name": "signer", "image": "i", "imageID": "i", "ready": ready, "restartCount": 0,
            "state": state, "lastState": last,
        }],
    });
    ground.merge_status::<Pod>(&name, status).await?;
    Ok(())
}

async fn no_pod(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("nopod").await?;
    let quota = json!({"metadata": {"name": "none"}, "spec": {"hard": {"pods": "0"}}});
    ground.api::<ResourceQuota>().create(&PostParams::default(), &serde_json::from_value(quota)?).await?;
    ground.create_samples().await?;
    let told = until("the status to say where to look", async || {
        let status = serde_json::to_value(ground.api::<SignerGroup>().get("treasury").await?.status)?;
        let command = format!("kubectl describe statefulset treasury-alpha -n {}", ground.namespace);
        let is_advised =
            condition_of(&status, "Ready")["message"].as_str().is_some_and(|it| it.ends_with(&command));
        Ok(if is_advised && status["members"][1]["findings"][0]["code"] == "no_pod" {
            Ok(())
        } else {
            Err(status)
        })
    });
    stage.with_operator(told).await
}

async fn no_secrets(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("secrets").await?;
    let secret = serde_json::from_value(
        json!({"metadata": {"name": "treasury-alpha"}, "stringData": {"signing.key": "x"}}),
    )?;
    ground.api::<Secret>().create(&PostParams::default(), &secret).await?;
    let api: Api<Secret> = Api::namespaced(stage.operator.clone(), &ground.namespace);
    for answer in
        [api.get("treasury-alpha").await.map(drop), api.list(&ListParams::default()).await.map(drop)]
    {
        let forbidden = matches!(&answer, Err(kube::Error::Api(status)) if status.is_forbidden());
        ensure!(forbidden, "{answer:?}");
    }
    Ok(())
}

async fn missing_rights(stage: &Stage) -> Result<()> {
    let all: Vec<_> = rights::used().collect();
    let (operator, nobody) =
        (rights::missing(&stage.operator, None).await?, rights::missing(&stage.nobody, None).await?);
    ensure!(operator.is_empty(), "the chart does not grant {operator:?}");
    ensure!(nobody == all, "the user without rights lacks only {nobody:?}");
    Ok(())
}
