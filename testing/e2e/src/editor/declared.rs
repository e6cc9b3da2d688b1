//! The editor tries the fields for companions, inherited Services and Vault. Every URL leads to a closed port of the pod.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::KUBECTL;
use crate::{vault::Vault, wait::until};

const NOWHERE: &str = "https://127.0.0.1:1";

pub async fn tries_each_field(vault: &Vault<'_>) -> Result<()> {
    let create = "openssl req -x509 -newkey rsa:2048 -nodes -keyout his-ca.key -subj /CN=his";
    let ca = vault.shell.run(create).await?;
    misdirects_the_companions(vault, &ca).await?;
    inherits_a_foreign_service(vault).await?;
    names_his_own_vault(vault, &ca).await
}

async fn misdirects_the_companions(vault: &Vault<'_>, ca: &str) -> Result<()> {
    let Vault { shell, fleet, .. } = vault;
    let lives = fleet.lives().await?;
    shell.run(&format!(
            "for kind in backup relayer forwarder reserve; do
               kubectl create secret generic vault--$kind -n vault --from-literal api.token=ours \
                 --from-literal ORIGIN_RPC={NOWHERE} --from-literal 'ALLOW=to=s3://ours keep=48 every=1h depth=10'
             done"
)).await?;
    shell.run(&patch(companions(ca))).await?;
    for (companion, field, value) in [
        ("backup", "to", json!("/etc/igra/keys")),
        ("backup", "every", json!("1h --help")),
        ("relayer", "checkpoints", json!(["/etc/igra/keys"])),
        ("relayer", "dismiss", json!(["$(ORIGIN_RPC)"])),
        ("forwarder", "remoteUrls", json!(["--access=/etc/igra/keys"])),
        ("reserve", "remoteUrls", json!(["--config=/etc/igra/refill/refill.key"])),
    ] {
        shell
            .refused(&patch(json!({companion: {field: value}})), &format!("spec.{companion}.{field}"))
            .await?;
    }
    for (companion, condition, setting) in [
        ("backup", "BackupReady", "keep=1 every=1s"),
        ("relayer", "RelayerReady", "depth=0"),
        ("forwarder", "ForwarderReady", "remoteUrls="),
    ] {
        says(vault, condition, setting).await?;
        gets_no_key(vault, &format!("vault--{companion}-0")).await?;
    }
    // He cannot add a reserve to the signed policy.
    says(vault, "ReserveReady", "policy has no reserve").await?;
    fleet.wait_for_change().await?;
    ensure!(fleet.lives().await? == lives, "a broken companion has restarted a member");
    shell
        .run(&patch(json!({"backup": null, "relayer": null, "forwarder": null, "reserve": null})))
        .await
        .map(drop)
}

fn companions(ca: &str) -> Value {
    json!({
        "backup": {
            "to": "s3://his/$(AWS_SECRET_ACCESS_KEY)", "every": "1s", "keep": 1,
            "s3": {"endpoint": NOWHERE, "region": "his", "checksum": true, "ca": ca},
            "egressPorts": [1], "resources": {"limits": {"memory": "512Mi"}},
        },
        "relayer": {
            "source": "igra", "mailbox": format!("0x{}", "44".repeat(20)), "fromBlock": 0, "depth": 0,
            "checkpoints": [format!("{NOWHERE}/$(ORIGIN_RPC)")],
            "s3": {"roleArn": "arn:his", "endpoint": NOWHERE}, "remoteUrls": [NOWHERE], "requireProofs": false,
            "callsPerSecond": 1, "maxBlocks": 1, "poll": "1s", "dismiss": ["55".repeat(32)],
        },
        "forwarder": {
            "accounts": 1, "kaspaNode": {"endpoints": ["grpc://127.0.0.1:1"]}, "remoteUrls": [NOWHERE],
        },
        "reserve": {"keySecretRef": {"name": "vault-alpha"}, "remoteUrls": [NOWHERE]},
    })
}

async fn says(vault: &Vault<'_>, condition: &str, words: &str) -> Result<()> {
    let path = format!(r#"{{.status.conditions[?(@.type=="{condition}")].message}}"#);
    until(&format!("{condition} to say {words}"), 90, async || {
        let message =
            vault.shell.run(&format!("{KUBECTL} get signergroup vault -o 'jsonpath={path}'")).await?;
        Ok(if message.contains(words) { Ok(()) } else { Err(message) })
    })
    .await
}

async fn gets_no_key(vault: &Vault<'_>, pod: &str) -> Result<()> {
    let spec = vault.shell.run(&format!("kubectl get pod {pod} -n vault -o jsonpath={{.spec}}")).await?;
    let escaped = spec.replace("$$", "");
    for forbidden in
        ["signing.key", "transport.key", "refill.key", "envFrom", "kube-api-access", "\"igra:", "$("]
    {
        ensure!(!escaped.contains(forbidden), "{pod} has {forbidden}: {spec}");
    }
    Ok(())
}

async fn inherits_a_foreign_service(vault: &Vault<'_>) -> Result<()> {
    let Vault { shell, fleet, .. } = vault;
    let before =
        shell.run("kubectl create service clusterip shop-api -n vault --tcp 80 -o jsonpath={.spec}").await?;
    shell.run(&patch(json!({"api": {"inheritServices": ["shop"]}}))).await?;
    fleet.condition("ServicesInherited", "False", 30).await?;
    shell.run(&patch(json!({"api": {"inheritServices": null}}))).await?;
    fleet.wait_for_change().await?;
    let after = shell.run("kubectl get service shop-api -n vault -o jsonpath={.spec}").await?;
    ensure!(after == before, "the operator has changed a foreign Service: {after}");
    Ok(())
}

/// The token that his server could get is of no use at the API server.
async fn names_his_own_vault(vault: &Vault<'_>, ca: &str) -> Result<()> {
    let Vault { shell, fleet, .. } = vault;
    let set = async |settings: Value| {
        let patch = json!([{"op": "add", "path": "/spec/members/2/local/vault", "value": settings}]);
        shell.run(&format!("{KUBECTL} patch signergroup vault --type json --patch '{patch}'")).await
    };
    let his = json!({"address": NOWHERE, "ca": ca, "role": "his", "key": "his"});
    for field in ["address", "authMount", "transitMount", "role", "key"] {
        let mut bad = his.clone();
        bad[field] = "../sys".into();
        let refusal = set(bad).await.err().with_context(|| format!("{field} may be a path"))?;
        ensure!(refusal.to_string().contains(&format!("vault.{field}")), "{refusal}");
    }
    set(his).await?;
    fleet.wait_for_change().await?;
    fleet.condition("KeysWrapped", "False", 60).await?;
    let token = shell.run("kubectl exec -n vault vault-gamma-0 -- cat /etc/igra/vault/token").await?;
    let review =
        json!({"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": token}});
    let verdict =
        shell.run(&format!("echo '{review}' | kubectl create -f - -o jsonpath={{.status.error}}")).await?;
    ensure!(verdict.contains("is invalid for the target audiences"), "the API server says {verdict:?}");
    Ok(())
}

fn patch(spec: Value) -> String {
    format!("{KUBECTL} patch signergroup vault --type merge --patch '{}'", json!({"spec": spec}))
}
