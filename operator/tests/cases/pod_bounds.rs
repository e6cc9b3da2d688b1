//! Tests that neither the operator's account nor an editor of the SignerGroup can reach a member's key or the refill
//! key through a companion, or get another token through a member's volume for Vault.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::{apps::v1::StatefulSet, core::v1::Pod};
use kube::{
    Api,
    api::{Patch, PatchParams, PostParams},
};
use serde::Deserialize;
use serde_json::{Map, Value, from_value, json};

use super::{
    Case, IMAGE, NEXT_IMAGE, Stage,
    admission::refused,
    companions::{COMPANIONS, declare, edit, started, with_operator},
    sample, until,
};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("the_operators_account_cannot_reach_a_key_through_companions", |stage| Box::pin(operator(stage))),
        ("an_editor_cannot_reach_a_key_through_companions", |stage| Box::pin(editor(stage))),
        ("a_member_gets_one_token_and_only_for_vault", |stage| Box::pin(vault(stage))),
    ]
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum Change {
    Container(Value),
    Volume(Map<String, Value>),
    Pod(Value),
    Labels(Value),
}

async fn operator(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-bounds").await?;
    with_operator(stage, &ground, started(&ground, IMAGE)).await?;
    let sets: Api<StatefulSet> = Api::namespaced(stage.operator.clone(), &ground.namespace);
    let forbidden: BTreeMap<String, Vec<Value>> =
        serde_yaml::from_str(include_str!("../samples/forbidden-companions.yaml"))?;

    for (companion, _) in COMPANIONS {
        let name = format!("treasury--{companion}");
        try_change(&sets, &name, json!({"container": {"image": NEXT_IMAGE}})).await?;
        for (words, changes) in &forbidden {
            for change in changes {
                let change: Value = serde_json::from_str(&change.to_string().replace("OWN", &name))?;
                let refusal = refused(words, async || try_change(&sets, &name, change.clone()).await).await;
                refusal.with_context(|| format!("{name}: {change}"))?;
            }
        }
    }

    let items = ["refill.key", "refill.password"].map(|key| json!({"key": key, "path": key}));
    let key = json!({"volume": {"name": "refill", "secret": {"secretName": "refill", "items": items}}});
    try_change(&sets, "treasury--reserve", key.clone()).await?;
    for other in ["treasury--backup", "treasury-alpha"] {
        refused("no other volumes", async || try_change(&sets, other, key.clone()).await).await?;
    }
    let relay = json!({"container": {"command": ["igra", "relay"]}});
    refused("no other command", async || try_change(&sets, "treasury--reserve", relay.clone()).await).await?;

    // A companion under a member's name would have that member's ServiceAccount, and the reverse would have keys.
    let trial = PostParams { dry_run: true, ..PostParams::default() };
    for (from, to) in [("treasury--backup", "treasury-delta"), ("treasury-alpha", "treasury--delta")] {
        let set = sets.get(from).await?;
        let copy = json!({"metadata": {"name": from, "labels": set.metadata.labels}, "spec": set.spec});
        let copy = serde_json::from_str(&copy.to_string().replace(from, to))?;
        refused("no other command", async || sets.create(&trial, &copy).await).await?;
    }
    Ok(())
}

async fn editor(stage: &Stage) -> Result<()> {
    let ground = declare(stage, "companions-editor").await?;
    let (keys, url) = (json!({"name": "treasury-alpha"}), "https://other.example/$(ORIGIN_RPC)");
    for spec in [json!({"backup": {"to": "/tmp"}}), json!({"relayer": {"checkpoints": ["/etc/igra/access"]}})]
    {
        let refusal = edit(&ground, spec).await.err().context("a directory was accepted")?;
        ensure!(refusal.to_string().contains("should match"), "{refusal}");
    }
    let s3 = json!({"roleArn": null, "endpoint": url});
    let spec = json!({
        "backup": {"s3": s3, "to": "s3://other/$(AWS_SECRET_ACCESS_KEY)"},
        "relayer": {"s3": s3, "checkpoints": [url]},
        "forwarder": {"remoteUrls": [url]},
        "reserve": {"keySecretRef": keys, "remoteUrls": [url]},
    });

    edit(&ground, spec).await?;
    with_operator(stage, &ground, started(&ground, IMAGE)).await?;

    for (companion, _) in COMPANIONS {
        let pod =
            ground.api::<Pod>().get(&format!("treasury--{companion}-0")).await?.spec.unwrap_or_default();
        let text = json!(pod).to_string();
        ensure!(
            text.contains("$$(") && !text.replace("$$", "").contains("$("),
            "a variable is expanded: {text}"
        );
        let text = if companion == "reserve" { text.replace("refill.key", "") } else { text };
        ensure!(!text.contains(".key\"") && !text.contains("envFrom"), "{companion} gets a key: {text}");
        let mut secrets = pod.volumes.into_iter().flatten().filter_map(|volume| volume.secret);
        ensure!(secrets.all(|secret| secret.items.is_some()), "{companion} mounts a whole Secret: {text}");
    }
    Ok(())
}

async fn vault(stage: &Stage) -> Result<()> {
    let ground = stage.namespace("vault").await?;
    let ca = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    let settings = igra_config::VaultSettings::new("https://vault.example:8200", ca, "alpha", "alpha");
    let mut group = ground.group()?;
    group["spec"]["members"][0]["local"]["vault"] = json!(settings);
    ground.create_policy(&sample("policy.yaml")?).await?;
    ground.create(&group).await?;

    with_operator(stage, &ground, ground.condition("treasury", "Synced", "True", "UpToDate")).await?;

    let token = |audience: &str, seconds: u32| json!({"serviceAccountToken": {"audience": audience, "expirationSeconds": seconds, "path": "token"}});
    let own = token(&settings.audience(), 600);
    for (name, wanted) in [("treasury-alpha-0", json!([own])), ("treasury-beta-0", Value::Null)] {
        let pod = until(name, async || Ok(ground.api::<Pod>().get_opt(name).await?.ok_or("no pod"))).await?;
        let volumes = pod.spec.and_then(|spec| spec.volumes).unwrap_or_default();
        let volume = json!(volumes.iter().find(|volume| volume.name == "vault"));
        ensure!(volume["projected"]["sources"] == wanted, "{name}: {volume}");
    }
    let sets: Api<StatefulSet> = Api::namespaced(stage.operator.clone(), &ground.namespace);
    for sources in [
        json!([token("", 600)]),
        json!([token("https://kubernetes.default.svc", 600)]),
        json!([token(&settings.audience(), 3_600)]),
        json!([own, {"secret": {"name": "treasury-beta"}}]),
    ] {
        let change = json!({"volume": {"name": "vault", "projected": {"sources": sources}}});
        refused("only one service account token", async || {
            try_change(&sets, "treasury-alpha", change.clone()).await
        })
        .await?;
    }
    Ok(())
}

/// Sends a [`Change`] of the pod template as a dry run.
async fn try_change(sets: &Api<StatefulSet>, name: &str, change: Value) -> kube::Result<StatefulSet> {
    let template = match from_value(change).map_err(kube::Error::SerdeError)? {
        Change::Container(mut container) => {
            container["name"] = json!("companion");
            json!({"spec": {"containers": [container]}})
        }
        Change::Volume(mut volume) => {
            // This removes the source that the volume had before.
            let keys = json!(Vec::from_iter(volume.keys()));
            volume.insert("$retainKeys".to_owned(), keys);
            json!({"spec": {"volumes": [volume]}})
        }
        Change::Pod(pod) => json!({"spec": pod}),
        Change::Labels(labels) => json!({"metadata": {"labels": labels}}),
    };
    let patch = Patch::Strategic(json!({"spec": {"template": template}}));
    sets.patch(name, &PatchParams::default().dry_run(), &patch).await
}
