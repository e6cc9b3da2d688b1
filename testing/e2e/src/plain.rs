//! Loses and recovers a group that was made with `keygen` and plain manifests, and backs up to a strict S3 server.

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::{
    fleet::{self, MEMBERS, PublicMember, Wish},
    owners::{commands, name_owners},
    proxy::Proxy,
    recipient,
    s3::strict::{LOCKED_BUCKET, StrictS3},
    shell::Shell,
    stage::Stage,
    transit::{self, LOGIN},
};

const GROUP: &str = "plain";
const WITH_S3: &str = "set -a; . ./s3.env; AWS_CA_BUNDLE=ca.crt";
/// The guardian has no token.
const FREEZE: &str = "IGRA_HOME=cy igra freeze --group plain --key cy.key --reason stolen --output json";

pub async fn comes_back_from_a_locked_bucket(stage: &Stage) -> Result<String> {
    let (shell, shop) = (&Shell::new(stage, GROUP)?, &recipient::new_address());
    let s3 = StrictS3::start(shell).await?;
    let pay = |id: &str| format!("igra pay {shop} 1 --group plain --source treasury-api --id {id} 2>&1");
    let before = async {
        found(shell, shop).await?;
        shell.run(&pay("first")).await?;
        let cancel = "igra cancel first --source other --group plain --reason mistake < /dev/null";
        shell.refused(cancel, "the source treasury-api has the id first").await?;
        back_up(shell, &s3).await?;
        shell.run(FREEZE).await
    };
    stage.with_more_blocks(before).await?;
    shell.lose_namespace().await?;

    let recover = format!("igra recover plain --from s3://{LOCKED_BUCKET}/igra --keys . --yes --timeout 5m");
    let stop = shell
        .run(&format!(
            "{WITH_S3}; {recover} > recover.log 2>&1 &
             until grep -q 'repeat every cancel' recover.log; do kill -0 $! || {{ cat recover.log >&2; exit 1; }}; sleep 0.1; done
             {FREEZE} || {{ kill $!; exit 1; }}
             wait $! && grep -q 'the group is frozen' recover.log || {{ cat recover.log >&2; exit 1; }}"
        ))
        .await?;
    let lift = json!({"spec": {"lifted": [serde_json::from_str::<Value>(&stop)?["hash"]]}});
    let after = format!(
        "kubectl patch grouppolicy plain -n plain --type merge --patch '{lift}'
         kubectl wait signergroup plain -n plain --for=condition=Ready --timeout 4m
         {}; {}",
        pay("first"),
        pay("second")
    );
    let told = stage.with_more_blocks(shell.run(&after)).await?;
    ensure!(told.contains("first was paid earlier"), "{told}");
    shell.has_coins(shop, 2).await?;
    stage.with_more_blocks(gets_owners(shell, &pay("third --key cy.key"))).await?;
    shell.has_coins(shop, 3).await?;
    stage.with_more_blocks(recovers_with_keys_older_than_its_owners(shell)).await?;
    stage.with_more_blocks(wraps_key_files(shell, &pay("fourth --key cy.key"))).await?;
    shell.has_coins(shop, 4).await?;
    stage.with_more_blocks(replaces_secrets_older_than_its_owners(shell)).await?;
    shell.lose_namespace().await?;
    Ok("backed up over a private CA and without bulk deletes; recovered, pinned and wrapped from key files"
        .to_owned())
}

/// The first member has a Secret that a person made, and the others have those of the recovery.
async fn gets_owners(shell: &Shell<'_>, pay: &str) -> Result<String> {
    let set = "igra policy pin policy.yaml --group plain --backup . --no-passphrase --yes";
    let source = json!({"name": "treasury-api", "api": {"approvers": ["cy"], "approvals": 1}});
    let signed_requests = json!({"spec": {"sources": [source]}});
    shell
        .run(&format!("kubectl patch grouppolicy plain -n plain --type merge --patch '{signed_requests}'"))
        .await?;
    name_owners(shell, None).await?;
    shell.run(&commands(shell, "2. Sign the current policy")?).await?;
    let put_secret = async |files: &str| {
        shell.stage.kubectl.remove_keys(GROUP, "plain-alpha").await?;
        shell.run(&format!("kubectl create secret generic plain-alpha -n plain --from-file {files}")).await
    };
    put_secret("beta").await?;
    shell.refused(set, "it has other keys than alpha").await?;
    put_secret("alpha").await?;
    shell
        .run(&format!("mkdir old; cp -r alpha beta gamma old; {set}; rm -r alpha beta gamma; {set}"))
        .await?;
    shell.fleet().await?.condition("OwnersRequired", "True", 60).await?;
    old_key_files_replace_no_owners(shell).await?;
    shell.run(pay).await
}

async fn old_key_files_replace_no_owners(shell: &Shell<'_>) -> Result<()> {
    shell
        .run(
            "{ echo 'threshold: 1'; echo keys:; igra keys create --name dan --network simnet --no-passphrase --out dan.key; } > dan.yaml
             kubectl patch -f policy.yaml --local --type merge --patch '{\"spec\": {\"signed\": null}}' -o yaml > other.yaml
             igra policy sign other.yaml --key dan.key --owners dan.yaml --config group.yaml --yes
             kubectl apply -f other.yaml",
        )
        .await?;
    shell
        .refused(
            "igra policy pin other.yaml --group plain --backup old --no-passphrase --yes",
            "add --replace",
        )
        .await?;
    shell.run("kubectl apply -f policy.yaml").await.map(drop)
}

async fn recovers_with_keys_older_than_its_owners(shell: &Shell<'_>) -> Result<String> {
    let unsigned = json!({"spec": {"signed": null}});
    shell
        .run(&format!(
            "kubectl patch -f policy.yaml --local --type merge --patch '{unsigned}' -o yaml > unsigned.yaml
             igra backup plain --to copy"
        ))
        .await?;
    shell.lose_namespace().await?;
    let recover = "igra recover plain --from copy --keys old --timeout 5m";
    shell.refused(&format!("{recover} --yes"), "predates them").await?;
    shell.refused(&format!("{recover} --policy unsigned.yaml < /dev/null"), "will control the funds").await?;
    let told = shell.run(&format!("{recover} --policy unsigned.yaml --yes")).await?;
    ensure!(told.contains("Give the group its owners again"), "{told}");
    Ok(told)
}

async fn wraps_key_files(shell: &Shell<'_>, pay: &str) -> Result<String> {
    let _vault = transit::start(shell, &[(GROUP, &MEMBERS.join(","))]).await?;
    shell
        .run(&format!(
            "kubectl wait signergroup plain -n plain --for=condition=Ready --timeout 4m; {LOGIN}
             igra keys wrap --group plain --vault vault.yaml --backup old --no-passphrase --yes --timeout 3m"
        ))
        .await?;
    transit::all_are_wrapped(shell, MEMBERS.len()).await?;
    shell.fleet().await?.condition("KeysWrapped", "True", 60).await?;
    shell.run(pay).await
}

/// The newer key backups turn up while the members run with the old keys.
async fn replaces_secrets_older_than_its_owners(shell: &Shell<'_>) -> Result<String> {
    let recover = "igra recover plain --from copy --keys . --yes --timeout 5m";
    shell.run("kubectl apply -f policy.yaml; mkdir some; cp plain-alpha.yaml plain-beta.yaml some").await?;
    shell.refused(recover, "alpha uses Vault").await?;
    let recover = format!("{recover} --without-vault");
    shell
        .refused(&recover.replace("--keys .", "--keys some"), "the Secret plain-gamma predates them")
        .await?;
    let advice = shell.run(&format!("! {recover} 2>&1")).await?;
    shell.run(advice.split('`').nth(1).with_context(|| format!("no command is advised: {advice}"))?).await?;
    let told = shell.run(&recover).await?;
    shell.fleet().await?.condition("OwnersRequired", "True", 60).await?;
    Ok(told)
}

/// Writes the policy and the group into `all.yaml`, as `kustomize build` would, and applies it.
async fn found(shell: &Shell<'_>, shop: &str) -> Result<()> {
    let (environment, node) = (&shell.stage.environment, &shell.stage.node);
    let mut members: Vec<PublicMember> = Vec::new();
    for name in MEMBERS {
        let keygen =
            format!("igra-signer keygen --member {name} --network simnet --out {name} --output json");
        members.push(serde_json::from_str(&shell.run(&keygen).await?)?);
    }
    let guardian =
        shell.run("igra keys create --name cy --network simnet --no-passphrase --out cy.key").await?;
    let wish =
        Wish { namespace: GROUP, name: GROUP, node: &node.endpoint(), recipient: shop, members: &MEMBERS };
    let mut policy: Value = serde_yaml::from_str(&fleet::policy(environment, &wish)?)?;
    let spec = &mut policy["spec"];
    (spec["approvers"], spec["guardians"]) = (serde_yaml::from_str(&guardian)?, json!(["cy"]));
    spec["sources"] =
        json!([spec["sources"][0], {"name": "other", "deadline": "24h", "api": {"trustIngress": true}}]);
    let group = fleet::group(environment, &wish, &members)?;
    fs::write(shell.folder.join("all.yaml"), format!("{}---\n{group}", serde_yaml::to_string(&policy)?))?;
    create_secrets(shell).await?;
    shell
        .run(
            r#"igra access request --name desk --config all.yaml
               hash=$(cat $IGRA_HOME/*/api.token | tr -d '\n' | sha256sum | cut -c-64)
               echo "tokens: [{name: desk, hash: 'sha256:$hash', roles: [submit, read, backup]}]" > tokens.yaml
               kubectl create secret generic plain-tokens -n plain --from-file tokens.yaml
               kubectl apply -f all.yaml
               kubectl wait signergroup plain -n plain --for=condition=Ready --timeout 4m"#,
        )
        .await?;
    node.fund(&shell.fleet().await?.address()?, "100").await?;
    node.mine(150).await
}

async fn create_secrets(shell: &Shell<'_>) -> Result<()> {
    shell.stage.kubectl.restricted_namespace(GROUP).await?;
    for name in MEMBERS {
        shell.run(&format!("kubectl create secret generic plain-{name} -n plain --from-file {name}")).await?;
    }
    Ok(())
}

async fn back_up(shell: &Shell<'_>, s3: &StrictS3) -> Result<()> {
    let backup = format!("igra backup plain --to s3://{LOCKED_BUCKET}/igra");
    shell
        .refused(&format!("{WITH_S3}; unset AWS_CA_BUNDLE; {backup}"), "a private CA in AWS_CA_BUNDLE")
        .await?;
    let by_proxy = format!("{WITH_S3}; AWS_ENDPOINT_URL={}", s3.proxy_url);
    shell
        .refused(
            &format!("{by_proxy}; unset AWS_CHECKSUM_ALGORITHM; {backup}"),
            "needs AWS_CHECKSUM_ALGORITHM=sha256",
        )
        .await?;
    let first = shell.run(&format!("{by_proxy}; {backup} --output json")).await?;
    let first = serde_json::from_str::<Value>(&first)?["name"].take();
    let told = shell.run(&format!("{by_proxy}; {backup} --keep 1 2>&1")).await?;
    ensure!(!told.contains("could not delete old backups"), "{told}");
    let recover =
        format!("igra recover plain --from s3://{LOCKED_BUCKET}/igra --config all.yaml --at {first}");
    shell.refused(&format!("{WITH_S3}; {recover}"), "has no finished backup").await?;
    back_up_through_a_proxy(shell, s3).await
}

async fn back_up_through_a_proxy(shell: &Shell<'_>, s3: &StrictS3) -> Result<()> {
    let proxy = Proxy::to(&s3.https.to_string(), shell.stage.environment.host_ip).await?;
    let ca = std::fs::read_to_string(shell.folder.join("ca.crt"))?;
    let backup =
        json!({"to": format!("s3://{LOCKED_BUCKET}/igra"), "s3": {"ca": ca}, "egressPorts": [proxy.port()]});
    let [enable, disable] = [backup, Value::Null].map(|backup| {
        format!(
            "kubectl patch signergroup plain -n plain --type merge --patch '{}'",
            json!({"spec": {"backup": backup}})
        )
    });
    shell
        .run(&format!(
            "{enable}; grep -v AWS_CA_BUNDLE s3.env > pod.env; echo AWS_PROXY_URL={} >> pod.env
             igra access companion backup --group plain --env-file pod.env --yes
             kubectl wait signergroup plain -n plain --for=condition=BackupReady --timeout 5m",
            proxy.url()
        ))
        .await?;
    ensure!(proxy.tunnels() > 0, "the backup did not use the proxy");
    shell
        .run(&format!("{disable}; {WITH_S3}; igra backup plain --to s3://{LOCKED_BUCKET}/igra"))
        .await
        .map(drop)
}
