//! An account that may edit the GroupPolicies, SignerGroups and ConfigMaps of a group with owners changes each of them in
//! turn. It has the keys of the owner anna and of the approver desk.

mod declared;

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::{
    api::http_client,
    fleet,
    forward::Forward,
    stage::Stage,
    vault::{POLICY, VAULT, Vault},
    wait::until,
};

const KUBECTL: &str = "kubectl --as editor -n vault";
/// Together they can pay.
const ATTACKED: [&str; 2] = ["alpha", "beta"];
const TOKEN: &str = "the-editors-own-token-which-is-long-enough";

pub async fn tries_everything(stage: &Stage) -> Result<String> {
    stage.with_more_blocks(play(stage)).await
}

async fn play(stage: &Stage) -> Result<String> {
    let bridge = json!(fleet::sample(&stage.environment, "policies/bridge.yaml")?["spec"]["sources"][0]);
    let (vault, _) = Vault::with_sources(stage, vec![bridge]).await?;
    let role =
        "kubectl create role editor -n vault --verb '*' --resource grouppolicies,signergroups,configmaps
                kubectl create rolebinding editor -n vault --role editor --user editor";
    vault.shell.run(role).await?;
    let (event, _) = vault.holds_payment().await?;
    vault.pays_after_yes(&event).await?;

    vault.refuses_patch(KUBECTL).await?;
    let his = signs_alone(&vault).await?;
    changes_the_group(&vault).await?;
    declared::tries_each_field(&vault).await?;
    vault.shell.run(&format!("{KUBECTL} annotate signergroup vault igra.dev/reconcile=disabled")).await?;
    vault.fleet.condition("Synced", "Unknown", 30).await?;
    delivers_his_policy(&vault, &his).await?;
    changes_peers_and_nodes(&vault).await?;
    takes_new_stores_and_his_own_tokens(&vault).await?;

    stage.node.mine(100).await?;
    vault.shell.has_coins(&vault.thief, 0).await?;
    vault.shell.has_coins(&vault.landlord, 1).await?;
    stage.kubectl.remove_group(VAULT, VAULT).await?;
    Ok("policy, group, companions, Vault, ConfigMaps, nodes, transport ids, dataDir and tokensFile: only the approved payment was made".to_owned())
}

/// Returns the policy with his one signature.
async fn signs_alone(vault: &Vault<'_>) -> Result<String> {
    let file = vault.shell.folder.join("his.yaml");
    let mut his: Value = serde_yaml::from_str(&fs::read_to_string(vault.shell.folder.join(POLICY))?)?;
    his["spec"]["destinations"] = json!({"allow": [vault.thief]});
    fs::write(&file, serde_yaml::to_string(&his)?)?;
    let sign = format!(
        "igra policy sign his.yaml --old {POLICY} --key anna.key --yes; {KUBECTL} replace -f his.yaml"
    );
    vault.shell.run(&sign).await?;
    is_invalid(vault, "1 more of its owners must sign").await?;
    vault.restore_policy().await?;
    let his: Value = serde_yaml::from_str(&fs::read_to_string(file)?)?;
    Ok(his["spec"]["signed"].as_str().context("he has signed it")?.to_owned())
}

async fn changes_the_group(vault: &Vault<'_>) -> Result<()> {
    let (node, transport) = (vault.shell.stage.node.endpoint(), &vault.fleet.members[2].transport_id);
    let other_transport = &vault.shell.stage.fleet.members[0].transport_id;
    for (path, his, usual, cause) in [
        ("/spec/kaspaNode/endpoints/0", "grpc://127.0.0.1:1", &node, "none of the Kaspa nodes"),
        ("/spec/members/2/transportId", other_transport, transport, "different transport ids"),
    ] {
        let set = |value: &str| {
            let patch = json!([{"op": "replace", "path": path, "value": value}]);
            format!("{KUBECTL} patch signergroup vault --type json --patch '{patch}'")
        };
        vault.shell.run(&set(his)).await?;
        is_invalid(vault, cause).await?;
        vault.shell.run(&set(usual)).await?;
        vault.fleet.condition("Valid", "True", 30).await?;
    }
    Ok(())
}

async fn delivers_his_policy(vault: &Vault<'_>, his: &str) -> Result<()> {
    let theirs = config_map(vault, "vault-alpha").await?["data"]["signed-policy.yaml"].take();
    set_file(vault, "signed-policy.yaml", |_| his.into()).await?;
    restart(vault).await?;
    all_say(vault, "2 owners must sign the policy, but only 1 signed").await?;
    vault.fleet.condition("Available", "True", 60).await?;
    let ask = format!(
        "{KUBECTL} replace -f his.yaml > /dev/null; igra pay {} 80 --group vault --timeout 0s",
        vault.thief
    );
    vault.shell.refused(&ask, "destination_not_allowed").await?;
    vault.restore_policy().await?;
    set_file(vault, "signed-policy.yaml", |_| theirs.clone()).await
}

async fn changes_peers_and_nodes(vault: &Vault<'_>) -> Result<()> {
    let node = json!(["grpc://127.0.0.1:1"]);
    let transport = json!(vault.shell.stage.fleet.members[0].transport_id);
    for (path, his, cause) in [
        (
            "/kaspaNode/endpoints",
            node,
            "kaspaNode.endpoints has none of the Kaspa nodes that the owners' policy allows",
        ),
        ("/members/2/transportId", transport, "the owners signed the policy for different transport ids"),
    ] {
        let usual = set_setting(vault, path, &his).await?;
        restart(vault).await?;
        all_say(vault, cause).await?;
        set_setting(vault, path, &usual).await?;
    }
    Ok(())
}

/// A pinned member does not read `policy.yaml`, so he puts his tokens there.
async fn takes_new_stores_and_his_own_tokens(vault: &Vault<'_>) -> Result<()> {
    let hash = format!("sha256:{}", &vault.shell.run(&format!("printf {TOKEN} | sha256sum")).await?[..64]);
    let tokens = |member: &str| json!({"tokens": [{"name": "eve", "member": member, "hash": hash, "roles": ["admin"]}]});
    set_file(vault, "policy.yaml", |member| tokens(member).to_string().into()).await?;
    set_setting(vault, "/api/tokensFile", &json!("/etc/igra/config/policy.yaml")).await?;
    set_setting(vault, "/dataDir", &json!("/var/lib/igra/his")).await?;
    restart(vault).await?;
    all_say(vault, "policy_unconfirmed").await?;
    for member in ATTACKED {
        let pod = format!("pod/{}", vault.fleet.pod(member));
        let api = Forward::open(&vault.fleet.kubectl, VAULT, &pod, 8080).await?;
        let url = |path: &str| format!("{}/v1/{path}", api.url());
        let group: Value = http_client()?.get(url("group")).bearer_auth(TOKEN).send().await?.json().await?;
        let hash = group["signedPolicy"]["hash"]
            .as_str()
            .with_context(|| format!("his token is refused: {group}"))?;
        for (order, body) in [
            ("policy/confirm", json!({"hash": hash, "reason": "mine"})),
            ("quarantine/confirm", json!({"reason": "mine"})),
            ("quarantine/release", json!({"reason": "mine"})),
            ("successor/confirm", json!({"address": vault.thief, "reason": "mine"})),
        ] {
            let answer = http_client()?.post(url(order)).bearer_auth(TOKEN).json(&body).send().await?;
            ensure!(answer.status() == 403, "{member} answers {order} with {}", answer.text().await?);
        }
    }
    Ok(())
}

async fn is_invalid(vault: &Vault<'_>, cause: &str) -> Result<()> {
    let status = vault.fleet.condition("Valid", "False", 30).await?.to_string();
    ensure!(status.contains(cause), "{status}");
    Ok(())
}

async fn all_say(vault: &Vault<'_>, words: &str) -> Result<()> {
    until(&format!("{ATTACKED:?} say {words:?}"), 150, async || {
        let members = vault.fleet.status().await?["members"].take();
        let says = |at: usize| members[at]["findings"].to_string().contains(words);
        Ok(if (0..ATTACKED.len()).all(says) { Ok(()) } else { Err(members.to_string()) })
    })
    .await
}

/// The editor only has to wait for a restart, so the test's administrator makes one.
async fn restart(vault: &Vault<'_>) -> Result<()> {
    let restart = "kubectl scale -n vault statefulset vault-alpha vault-beta --replicas 0
                   kubectl wait -n vault pod vault-alpha-0 vault-beta-0 --for=delete --timeout 60s
                   kubectl scale -n vault statefulset vault-alpha vault-beta --replicas 1";
    vault.shell.run(restart).await.map(drop)
}

async fn set_file(vault: &Vault<'_>, file: &str, text: impl Fn(&str) -> Value) -> Result<()> {
    for member in ATTACKED {
        let mut map = config_map(vault, &format!("vault-{member}")).await?;
        map["data"][file] = text(member);
        replace(vault, &map).await?;
    }
    Ok(())
}

/// Changes a value of `config.yaml`, and returns the one before.
async fn set_setting(vault: &Vault<'_>, path: &str, value: &Value) -> Result<Value> {
    let mut before = Value::Null;
    for member in ATTACKED {
        let pod = vault.fleet.pod_json(member).await?;
        let volume =
            pod["spec"]["volumes"].as_array().into_iter().flatten().find(|it| it["name"] == "config");
        let name = volume.and_then(|volume| volume["projected"]["sources"][0]["configMap"]["name"].as_str());
        let mut map = config_map(vault, name.context("the pod has no settings")?).await?;
        let mut config: Value =
            serde_yaml::from_str(map["data"]["config.yaml"].as_str().unwrap_or_default())?;
        before = std::mem::replace(config.pointer_mut(path).context(path.to_owned())?, value.clone());
        map["data"]["config.yaml"] = serde_yaml::to_string(&config)?.into();
        replace(vault, &map).await?;
    }
    Ok(before)
}

async fn config_map(vault: &Vault<'_>, name: &str) -> Result<Value> {
    vault.fleet.kubectl.json(&["get", "configmap", name, "--namespace", VAULT]).await
}

/// An immutable map can be deleted and made again.
async fn replace(vault: &Vault<'_>, map: &Value) -> Result<()> {
    fs::write(vault.shell.folder.join("map.json"), map.to_string())?;
    vault.shell.run(&format!("{KUBECTL} replace --force -f map.json")).await.map(drop)
}
