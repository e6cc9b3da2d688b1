//! Tests the chart's admission policies and roles: what the operator's account cannot do, and what nobody can delete by
//! mistake.

use anyhow::{Result, ensure};
use igra_crds::SignerGroup;
use igra_operator::rights;
use k8s_openapi::{
    api::{
        apps::v1::StatefulSet,
        core::v1::{ConfigMap, Namespace, PersistentVolumeClaim, Secret},
    },
    apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition,
};
use kube::{
    Api,
    api::{DeleteParams, Patch, PatchParams, PostParams},
};
use serde_json::{Value, json};

use super::{Case, NEXT_IMAGE, Stage, confirmation, settings::bind, until, with_operator_of};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("the_operators_account_cannot_reach_a_key_through_a_pod", |stage| Box::pin(bounds(stage))),
        ("deleting_a_group_its_namespace_or_its_definition_needs_a_confirmation", |stage| {
            Box::pin(deletions(stage))
        }),
        ("a_namespaced_operator_has_no_rights_elsewhere", |stage| Box::pin(namespaced(stage))),
    ]
}

async fn bounds(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("bounds").await?;
    ground.create_samples().await?;
    stage.with_operator(ground.condition("treasury", "Synced", "True", "UpToDate")).await?;
    let sets: Api<StatefulSet> = Api::namespaced(stage.operator.clone(), "bounds");
    let write = async |pod: &Value| {
        let patch = Patch::Strategic(json!({"spec": {"template": {"spec": pod}}}));
        sets.patch("treasury-alpha", &PatchParams::default().dry_run(), &patch).await
    };
    let signer = |field: &str, value: Value| json!({"containers": [{"name": "signer", field: value}]});
    let volume = |name: &str, kind: &str, source: Value| json!({"volumes": [{"name": name, kind: source}]});
    let (cat, key) = (
        json!(["cat", "/etc/igra/keys/signing.key"]),
        json!({"name": "treasury-beta", "key": "signing.key"}),
    );
    for (pod, words) in [
        (signer("image", json!("evil.example/signer")), "the image must be"),
        (signer("command", cat.clone()), "no other command"),
        (signer("args", cat.clone()), "no other command"),
        (signer("lifecycle", json!({"postStart": {"exec": {"command": cat}}})), "no other command"),
        (signer("livenessProbe", json!({"httpGet": null, "exec": {"command": cat}})), "no other command"),
        (signer("env", json!([{"name": "LD_PRELOAD", "value": "x"}])), "environment variables"),
        (
            signer(
                "env",
                json!([{"name": "IGRA_VOLUME_ID", "valueFrom": {"configMapKeyRef": null, "secretKeyRef": key}}]),
            ),
            "none from a Secret",
        ),
        (signer("terminationMessagePath", cat[1].clone()), "usual paths"),
        (signer("volumeMounts", json!([{"name": "config", "mountPath": "/usr/local/bin"}])), "usual paths"),
        (signer("securityContext", json!({"runAsNonRoot": false})), "no privileges"),
        (json!({"hostAliases": [{"ip": "127.0.0.9", "hostnames": ["kaspad"]}]}), "DNS resolution"),
        (json!({"dnsConfig": {"searches": ["thief.example"]}}), "DNS resolution"),
        (json!({"hostPID": true}), "no privileges"),
        (json!({"initContainers": [{"name": "first", "image": NEXT_IMAGE}]}), "one container"),
        (volume("more", "secret", json!({"secretName": "treasury-beta"})), "no other volumes"),
        (
            volume("tokens", "secret", json!({"items": [{"key": "signing.key", "path": "tokens.yaml"}]})),
            "no other volumes",
        ),
        (
            volume("config", "projected", json!({"sources": [{"secret": {"name": "treasury-beta"}}]})),
            "no other volumes",
        ),
    ] {
        refused(words, async || write(&pod).await).await?;
    }
    write(&signer("image", json!(NEXT_IMAGE))).await?;

    // The garbage collector would delete a claim whose owner does not exist.
    let claims: Api<PersistentVolumeClaim> = Api::namespaced(stage.operator.clone(), "bounds");
    let owner = json!({"apiVersion": "v1", "kind": "ConfigMap", "name": "gone", "uid": "1"});
    let owned = Patch::Merge(json!({"metadata": {"ownerReferences": [owner]}}));
    refused("owner", async || {
        claims.patch("treasury-alpha", &PatchParams::default().dry_run(), &owned).await
    })
    .await?;

    ground
        .api::<ConfigMap>()
        .create(&PostParams::default(), &serde_json::from_value(json!({"metadata": {"name": "web"}}))?)
        .await?;
    let maps: Api<ConfigMap> = Api::namespaced(stage.operator.clone(), "bounds");
    refused("belong to a SignerGroup", async || maps.delete("web", &DeleteParams::default().dry_run()).await)
        .await
}

async fn deletions(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("guarded").await?;
    let (namespaces, trial) = (Api::<Namespace>::all(stage.admin.clone()), DeleteParams::default().dry_run());
    namespaces.delete("guarded", &trial).await?;
    ground.create_samples().await?;
    let command = "kubectl annotate signergroup treasury -n guarded --field-manager=igra --overwrite igra.dev/confirm-delete=treasury";
    refused(command, async || ground.api::<SignerGroup>().delete("treasury", &trial).await).await?;
    refused(command, async || namespaces.delete("guarded", &trial).await).await?;
    let definitions = Api::<CustomResourceDefinition>::all(stage.admin.clone());
    refused("kubectl annotate crd", async || definitions.delete("signergroups.igra.dev", &trial).await)
        .await?;

    let nodes = json!({"metadata": {"name": "guarded-kaspa", "labels": {"igra.dev/kaspa-chain": "true"}}});
    namespaces.create(&PostParams::default(), &serde_json::from_value(nodes)?).await?;
    refused("the chains of Kaspa nodes", async || namespaces.delete("guarded-kaspa", &trial).await).await?;

    let keys = json!({"metadata": {"name": "treasury-alpha", "annotations": {"igra.dev/public-key": "11"}}});
    ground.api::<Secret>().create(&PostParams::default(), &serde_json::from_value(keys)?).await?;
    refused("kubectl annotate secret", async || {
        ground.api::<Secret>().delete("treasury-alpha", &trial).await
    })
    .await?;

    let (secrets, tls) = (ground.api::<Secret>(), json!({"name": "treasury-tls"}));
    let declared = json!({"spec": {"api": {"tlsSecretRef": tls}, "backup": {"to": "s3://backups"}}});
    ground.merge::<SignerGroup>("treasury", declared).await?;
    for name in ["treasury-tokens", "treasury--backup", "treasury-tls", "treasury--relayer", "web"] {
        secrets
            .create(&PostParams::default(), &serde_json::from_value(json!({"metadata": {"name": name}}))?)
            .await?;
    }
    for name in ["treasury-tokens", "treasury--backup"] {
        refused("cannot restart without this Secret", async || secrets.delete(name, &trial).await).await?;
    }
    for name in ["treasury-tls", "treasury--relayer", "web"] {
        secrets.delete(name, &trial).await?;
    }
    let self_signed = json!({"metadata": {"annotations": {"igra.dev/self-signed": "11"}}});
    ground.merge::<Secret>("treasury-tls", self_signed).await?;
    refused("cannot restart without this Secret", async || secrets.delete("treasury-tls", &trial).await)
        .await?;
    ground.merge::<Secret>("treasury-tls", confirmation("treasury-tls")).await?;
    secrets.delete("treasury-tls", &trial).await?;

    // The keys and volumes outlive their group, and so does their guard.
    stage.with_operator(ground.condition("treasury", "Synced", "True", "UpToDate")).await?;
    ground.delete_group("treasury").await?;
    let claims = ground.api::<PersistentVolumeClaim>();
    bind(&ground, "treasury-alpha", "10Gi").await?;
    refused("kubectl annotate pvc treasury-alpha", async || claims.delete("treasury-alpha", &trial).await)
        .await?;
    // A PVC without a volume has nothing to lose.
    claims.delete("treasury-beta", &trial).await?;
    refused("kubectl annotate namespace guarded", async || namespaces.delete("guarded", &trial).await)
        .await?;
    namespaces.patch("guarded", &PatchParams::default(), &Patch::Merge(confirmation("guarded"))).await?;
    until("the confirmation to count", async || {
        Ok(namespaces.delete("guarded", &DeleteParams::default()).await)
    })
    .await?;
    until("the PVC to go with its namespace", async || {
        let claim = claims.get_opt("treasury-alpha").await?;
        Ok(claim.filter(|it| it.metadata.deletion_timestamp.is_none()).map_or(Ok(()), Err))
    })
    .await?;
    until("the keys to go with their namespace", async || {
        Ok(ground.api::<Secret>().get_opt("treasury-alpha").await?.map_or(Ok(()), Err))
    })
    .await
}

async fn namespaced(stage: &Stage) -> Result<()> {
    let (one, two) = (stage.namespace("one").await?, stage.namespace("two").await?);
    stage.server.install(
        "tenant",
        &["watchNamespaces={one,two}", "crds.enabled=false", "admission.deletionGuards=false"],
    )?;
    let tenant = stage.server.client("tenant").await?;
    ensure!(
        rights::missing(&tenant, Some("default")).await?.len() == rights::used().count(),
        "it has rights elsewhere"
    );
    with_operator_of(&tenant, &["one", "two"], async {
        for ground in [one, two] {
            ground.create_samples().await?;
            ground.condition("treasury", "Synced", "True", "UpToDate").await?;
        }
        Ok(())
    })
    .await
}

/// The request is repeated, because the API server takes up new policies and their parameters after a moment.
pub async fn refused<T>(words: &str, request: impl AsyncFn() -> kube::Result<T>) -> Result<()> {
    until(&format!("a refusal with \"{words}\""), async || match request().await {
        Ok(_) => Ok(Err("it was accepted")),
        Err(error) if error.to_string().contains(words) => Ok(Ok(())),
        Err(error) => Err(error.into()),
    })
    .await
}
