//! Creates a group with the fewest flags, as a new user would, and then loses a disk, the backups and the namespace.
//!
//! Mainnet has no Kaspa node here. So its manifests go to the real API server, and the same group runs on simnet.

use anyhow::{Result, ensure};
use serde_json::json;

use super::recreated::prints;
use crate::{recipient, s3::S3, shell::Shell, stage::Stage, status::Status};

const GROUP: &str = "novice";
/// The one passphrase of the key backups and of the user's own keys.
const AS_USER: &str = "export USER=anna IGRA_KEY_PASSPHRASE_FILE=$PWD/passphrase";
const FEWEST: &str = "--threshold 3 --members alpha,beta,gamma,delta --bucket s3://backups/igra --bucket-env s3.env \
                      --passphrase-file passphrase";
const ON_SIMNET: &str =
    "--network simnet --production --node $NODE --storage 1Gi --accept depths,shared-nodes";
/// The annotation makes the kubelet deliver the policy and the tokens at once.
const DELIVER: &str = "sleep 2; kubectl annotate pods --all -n novice --overwrite changed=$(date +%s)
                       kubectl wait grouppolicy novice -n novice --for=condition=Programmed --timeout 3m";
const CHECK: &str = "igra check novice --keys keys --passphrase-file passphrase";

pub async fn is_safe_with_the_fewest_flags(stage: &Stage) -> Result<String> {
    let (shell, payee) = (&Shell::new(stage, GROUP)?, &recipient::new_address());
    let s3 = S3::start(&stage.environment, &shell.folder).await?;
    shell.run("echo correct horse battery staple > passphrase").await?;
    mainnet_is_refused_or_safe(shell).await?;
    without_a_directory(shell, payee).await?;
    let play = async {
        create(shell).await?;
        only_the_owner_adds_a_recipient(shell, payee).await?;
        nothing_leaks_or_gets_lost(shell, &s3).await?;
        deleted_secrets_come_back(shell).await?;
        a_new_disk_heals(shell).await?;
        everybody_is_back_after_a_lost_namespace(shell, payee).await
    };
    stage.with_more_blocks(play).await?;
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok("it passed igra check, ignored a patch, healed a new disk, and came back with its people".to_owned())
}

async fn mainnet_is_refused_or_safe(shell: &Shell<'_>) -> Result<()> {
    let weak = "igra init real --network mainnet --threshold 2 --members a,b,c --node grpc://kaspad:16110";
    shell.refused(weak, "--accept group-size,shared-nodes,backups").await?;
    shell.refused("igra keys join real --member a --network mainnet", "--accept owners").await?;
    shell.run("! kubectl get namespace real && test ! -e keys").await?;

    let init = format!("USER=anna igra init real --network mainnet {FEWEST} --dir real --backup real-keys");
    let told = shell.run(&format!("{init}; {init}")).await?;
    ensure!(
        told.find("igra check") < told.find("send a small amount") && told.contains("warning   plain-keys"),
        "{told}"
    );
    shell
        .run("igra check --dir real; ! grep -L cipher real-keys/*.key $IGRA_HOME/real-*/*.key | grep .")
        .await?;
    shell.run("cp -r real moved").await?;
    let elsewhere = init.replace("--dir real --backup real-keys", "--dir moved --backup none -n elsewhere");
    shell.refused(&elsewhere, "specify the key backups with --backup").await?;
    shell.run("test ! -e none").await?;
    shell.edit("real/group.yaml", |spec| spec["suspend"] = true.into())?;
    shell
        .run(
            "kubectl apply -f real/namespace.yaml -f real/policy.yaml -f real/group.yaml
             kubectl apply -f real/kaspad.yaml -l igra.dev/kaspa-chain
             kubectl wait signergroup real -n real --for=condition=Valid --timeout 1m",
        )
        .await?;
    shell.refused("kubectl delete -k real --dry-run=server", "the chains of Kaspa nodes").await?;
    shell.stage.kubectl.remove_group("real", "real").await
}

async fn without_a_directory(shell: &Shell<'_>, payee: &str) -> Result<()> {
    let init = format!("igra init direct {ON_SIMNET} {FEWEST} --backup direct-keys");
    shell.run(&format!("USER=anna {init}; {AS_USER}; {init}")).await?;
    prints(shell, "igra check direct > report && echo passed || cat report", &["passed"]).await?;
    shell
        .run(&format!(
            "{AS_USER}; igra policy add-recipient direct-policy.yaml {payee}; kubectl apply -f direct-policy.yaml
             kubectl wait grouppolicy direct -n direct --for=condition=Accepted --timeout 1m"
        ))
        .await?;
    shell.stage.kubectl.remove_group("direct", "direct").await
}

async fn create(shell: &Shell<'_>) -> Result<()> {
    shell
        .run(&format!(
            "USER=anna igra init novice {ON_SIMNET} {FEWEST} --dir git
             kubectl apply -k git
             igra policy confirm git/policy.yaml --group novice --yes --timeout 5m"
        ))
        .await?;
    prints(shell, &format!("{CHECK} > report && echo passed; cat report"), &["passed", "and is intact"])
        .await?;
    let address = shell.run("igra status novice | sed -n 's/^address //p'").await?;
    shell.stage.node.fund(address.trim(), "100").await?;
    shell.stage.node.mine(150).await
}

async fn only_the_owner_adds_a_recipient(shell: &Shell<'_>, payee: &str) -> Result<()> {
    let thief = recipient::new_address();
    let patch = json!({"spec": {"destinations": {"allow": [thief], "names": null}, "signed": null}});
    shell.run(&format!("kubectl patch grouppolicy novice -n novice --type merge --patch '{patch}'")).await?;
    let conditions = "kubectl annotate pods --all -n novice --overwrite patched=$(date +%s); kubectl get sg novice -n novice -o yaml";
    prints(shell, conditions, &["PolicyRefused"]).await?;
    shell
        .refused(&format!("{AS_USER}; igra pay {thief} 1 --group novice"), "destination_not_allowed")
        .await?;

    // An edit that somebody has slipped into the file is not signed along with the owner's own.
    let slipped = format!("sed 's/max: \"100\"/max: \"900\"/' git/policy.yaml > slipped.yaml; {AS_USER}");
    let told = shell.run(&format!("{slipped}; igra policy add-recipient slipped.yaml {payee} 2>&1")).await?;
    ensure!(told.contains("igra policy sign"), "{told}");
    let told = shell.run(&format!("{AS_USER}; ! igra policy sign slipped.yaml 2>&1 < /dev/null")).await?;
    ensure!(told.contains("rises from 100 KAS to 900 KAS"), "{told}");

    shell
        .run(&format!(
            "{AS_USER}; igra policy add-recipient git/policy.yaml {payee}
             IGRA_HOME=bo igra access request --name bo --group novice > bo.yaml
             igra access grant bo.yaml --group novice --policy git/policy.yaml
             igra access create shop --role submit,read --group novice --out shop.json --policy git/policy.yaml
             kubectl apply -k git; {DELIVER}
             igra pay {payee} 1 --id first --group novice"
        ))
        .await?;
    shell.has_coins(&thief, 0).await.map(drop)
}

async fn nothing_leaks_or_gets_lost(shell: &Shell<'_>, s3: &S3) -> Result<()> {
    shell.run("IGRA_HOME=bo igra halt novice --reason hunter2").await?;
    Status::with(shell, GROUP, "bo-halt: hunter2").await?;
    let told =
        shell.run("IGRA_HOME=nobody igra status novice; kubectl get sg novice -n novice -o yaml").await?;
    ensure!(told.contains("halted") && !told.contains("hunter2") && !told.contains("bo-halt"), "{told}");
    shell.run(&format!("{AS_USER}; igra resume novice --reason drill --yes")).await?;

    shell.refused("IGRA_HOME=bo igra backup novice --to forged", "lacks the role backup").await?;
    shell.run("igra backup novice --to own").await?;
    for secret in ["novice-tokens", "novice-tls", "novice--backup"] {
        shell.refused(&format!("kubectl delete secret {secret} -n novice"), "confirm-delete").await?;
    }

    // The check shows an emptied bucket, and a backup pod that runs fills it again.
    shell.run("kubectl annotate sg novice -n novice igra.dev/reconcile=disabled; kubectl scale sts novice--backup -n novice --replicas 0
               kubectl wait pod novice--backup-0 -n novice --for=delete --timeout 1m").await?;
    s3.empty("igra/novice").await?;
    shell.refused(CHECK, "the bucket no longer has a backup").await?;
    shell.run("kubectl annotate sg novice -n novice igra.dev/reconcile-").await?;
    let passes = format!("{CHECK} > report && echo passed; cat report");
    prints(shell, &passes, &["passed"]).await?;
    s3.empty("igra/novice").await?;
    prints(shell, &passes, &["passed"]).await
}

async fn deleted_secrets_come_back(shell: &Shell<'_>) -> Result<()> {
    for secret in ["novice-tokens", "novice-tls"] {
        shell.stage.kubectl.remove_keys(GROUP, secret).await?;
    }
    shell.refused("igra access list --group novice", "a-secret-is-missing").await?;
    shell.refused("igra recover novice --from s3://backups/igra", "error: S3 needs credentials").await?;

    let recover = shell.commands("runbook.md", "A Secret is missing")?.replace("treasury", GROUP);
    let recover = recover.trim().replace("BUCKET", "backups");
    shell.run(&format!("{recover} --passphrase-file passphrase --yes --timeout 5m")).await?;

    shell.run("igra access list --group novice | grep -w shop").await?;
    prints(shell, &format!("{CHECK} > report && echo passed; cat report"), &["passed"]).await
}

async fn a_new_disk_heals(shell: &Shell<'_>) -> Result<()> {
    shell.run(&shell.commands("runbook.md", "Give a member a new PVC")?.replace("treasury", GROUP)).await?;
    let causes = "kubectl exec -n novice novice-alpha-0 -- igra-signer quarantine status";
    prints(shell, causes, &["store_empty"]).await?;
    Status::with(shell, GROUP, "state    ready\n").await.map(drop)
}

async fn everybody_is_back_after_a_lost_namespace(shell: &Shell<'_>, payee: &str) -> Result<()> {
    let access = "igra access list --group novice --output json | grep -o '\"hash\":\"[^\"]*\",\"name\":\"shop\"\\|\"name\":\"shop\",\"hash\":\"[^\"]*\"'
                  kubectl get secret novice-tls -n novice -o 'jsonpath={.data}'";
    let before = shell.run(access).await?;
    shell.back_up_now(GROUP).await?;
    shell.lose_namespace().await?;

    let recover =
        "igra recover novice --from s3://backups/igra --bucket-env s3.env --passphrase-file passphrase";
    let told = shell.run(&format!("kubectl apply -k git; {recover} --yes --timeout 5m 2>&1")).await?;

    ensure!(told.contains("bo-halt") && !told.contains("Only your own tokens"), "{told}");
    ensure!(shell.run(access).await? == before, "the application's token or the certificate has changed");
    let pay = |id: &str| format!("{AS_USER}; IGRA_HOME=bo igra pay {payee} 1 --id {id} --group novice");
    shell.run(&format!("{}; {}", pay("first"), pay("second"))).await?;
    shell.has_coins(payee, 2).await?;
    shell.run("kubectl annotate pods --all -n novice tokens=new").await?;
    prints(shell, &format!("{CHECK} > report && echo passed; cat report"), &["passed"]).await?;
    shell.run("IGRA_HOME=bo igra halt novice --reason drill").await?;

    let revoke = format!("{AS_USER}; igra access revoke bo --group novice --policy git/policy.yaml");
    shell.run("cp git/policy.yaml stale.yaml").await?;
    shell
        .run(&format!("{revoke}; {revoke}; kubectl apply -k git; {DELIVER}; ! grep -w bo git/policy.yaml"))
        .await?;
    shell
        .refused("igra access grant bo.yaml --group novice --policy stale.yaml", "is older than the policy")
        .await?;
    shell
        .run("igra access list --group novice | grep -w shop; ! igra access list --group novice | grep -w bo")
        .await
        .map(drop)
}
