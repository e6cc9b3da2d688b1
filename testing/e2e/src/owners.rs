//! Gives a funded group owners by the commands of `docs/guides/require-signed-policies.md`, and lets an editor try to move its coins.

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::{fleet::condition_of, recipient, shell::Shell, stage::Stage, wait::until};

const GROUP: &str = "bank";
const GUIDE: &str = "guides/require-signed-policies.md";

pub async fn an_editor_moves_nothing(stage: &Stage) -> Result<String> {
    stage.with_more_blocks(play(stage)).await
}

async fn play(stage: &Stage) -> Result<String> {
    let (shell, shop, thief) =
        (Shell::new(stage, GROUP)?, recipient::new_address(), recipient::new_address());
    shell.run("igra init bank --network simnet --threshold 2 --members alpha,beta,gamma --node $NODE --no-passphrase").await?;
    let fleet = shell.fleet().await?;
    stage.node.fund(&fleet.address()?, "500").await?;
    patch_policy(&shell, json!({"destinations": {"allow": [shop]}})).await?;
    shell.run("kubectl wait grouppolicy bank -n bank --for=condition=Programmed --timeout 3m; cp -r keys keys-before").await?;
    let events = shell.run("kubectl events -n bank --for signergroup/bank --types Warning").await?;
    ensure!(events.contains(&format!("the new policy is looser in 1 way: {shop} may be paid")), "{events}");
    name_owners(&shell, None).await?;
    follow(&shell, "2. Sign the current policy").await?;

    // The command is killed while a member is stopped, and the others pay meanwhile.
    let is_stopped = "kubectl get signergroup bank -n bank -o yaml | grep -q igra.dev/pinning";
    let set = "igra policy pin policy.yaml --group bank --yes";
    shell.run(&format!("{set} & until {is_stopped}; do kill -0 $!; sleep 0.2; done; kill -9 $!")).await?;
    shell.run(&format!("igra pay {shop} 1 --group bank --id meanwhile")).await?;
    follow(&shell, "3. Pin the members").await?;
    fleet.condition("OwnersRequired", "True", 60).await?;
    let lives = fleet.lives().await?;
    shell.run(set).await?;
    ensure!(fleet.lives().await? == lives, "a second run restarted a member");

    // The operator refuses the editor's rules. Without the signed text it delivers them, and the members refuse.
    patch_policy(&shell, json!({"destinations": {"allow": [thief]}})).await?;
    let refused = fleet.condition("Valid", "False", 30).await?;
    ensure!(refused.to_string().contains("the owners signed other rules"), "{refused}");
    patch_policy(&shell, json!({"signed": null})).await?;
    until("all members refuse the editor's policy", 150, async || {
        let status = fleet.status().await?;
        let told = condition_of(&status, "PolicyProgrammed").to_string();
        Ok(if ["PolicyRefused", "alpha", "beta", "gamma"].iter().all(|word| told.contains(word)) {
            Ok(())
        } else {
            Err(told)
        })
    })
    .await?;
    shell.refused(&format!("igra pay {thief} 1 --group bank"), "destination_not_allowed").await?;

    let edit = r#"sed -i 's/max: "100"/max: "200"/' policy.yaml"#;
    let commands = commands(&shell, "Change the policy")?.replace("ADDRESS", &recipient::new_address());
    let commands = commands.replacen("igra policy sign", &format!("{edit}\nigra policy sign"), 1);
    let told = shell.run(&format!("exec 2>&1\n{commands}")).await?;
    ensure!(told.contains("the largest payment rises from 100 KAS to 200 KAS"), "{told}");

    a_new_volume_gets_the_owners_policy(stage, &shell).await?;
    shell.run(&format!("igra pay {shop} 150 --group bank --id afterwards")).await?;
    shell.has_coins(&shop, 2).await?;
    shell.has_coins(&thief, 0).await?;
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok("pinned although killed once; a patch, a policy without signatures and an old key were refused"
        .to_owned())
}

async fn a_new_volume_gets_the_owners_policy(stage: &Stage, shell: &Shell<'_>) -> Result<()> {
    stage.kubectl.remove_keys(GROUP, "bank-gamma").await?;
    shell
        .refused("igra keys restore keys-before/bank-gamma.yaml", "this key is not pinned to its owners")
        .await?;
    shell.run("igra keys restore keys/bank-gamma.yaml").await?;
    shell.run("kubectl annotate pvc bank-gamma -n bank igra.dev/confirm-delete=bank-gamma").await?;
    shell
        .run("kubectl delete pvc bank-gamma -n bank --wait=false; kubectl delete pod bank-gamma-0 -n bank")
        .await?;
    let fleet = shell.fleet().await?;
    fleet.condition("Ready", "False", 60).await?;
    fleet.condition("Ready", "True", 300).await?;
    shell
        .refused("igra policy confirm policy.yaml.old --group bank --timeout 0s --yes", "nothing_to_do")
        .await?;
    follow(shell, "Confirm the policy after a new PVC or a quarantine").await?;
    fleet.condition("Ready", "True", 180).await.map(drop)
}

/// Makes their keys and `owners.yaml`, and returns their entries.
pub(crate) async fn name_owners(shell: &Shell<'_>, delay: Option<&str>) -> Result<Vec<Value>> {
    let mut keys = Vec::new();
    for name in ["anna", "bo", "cy"] {
        let keygen = commands(shell, "1. Name the owners")?.replace("testnet-10", "simnet --no-passphrase");
        let entry = shell.run(&keygen.replace("anna", name)).await?;
        keys.extend(serde_yaml::from_str::<Vec<Value>>(&entry).context("keygen prints YAML")?);
    }
    let mut owners = json!({"threshold": 2, "keys": keys});
    delay.into_iter().for_each(|delay| owners["delay"] = delay.into());
    fs::write(shell.folder.join("owners.yaml"), owners.to_string())?;
    Ok(keys)
}

async fn patch_policy(shell: &Shell<'_>, spec: Value) -> Result<String> {
    shell
        .run(&format!(
            "kubectl patch grouppolicy bank -n bank --type merge --patch '{}'",
            json!({"spec": spec})
        ))
        .await
}

async fn follow(shell: &Shell<'_>, heading: &str) -> Result<String> {
    shell.run(&commands(shell, heading)?).await
}

/// The commands under a heading, for this group. Nobody is there to be asked.
pub(crate) fn commands(shell: &Shell<'_>, heading: &str) -> Result<String> {
    commands_on(shell, GUIDE, heading)
}

pub(crate) fn commands_on(shell: &Shell<'_>, page: &str, heading: &str) -> Result<String> {
    let commands = shell.commands(page, heading)?.replace("treasury", shell.group);
    Ok(commands
        .replace("policy sign", "policy sign --yes")
        .replace("policy pin", "policy pin --yes")
        .replace("policy confirm", "policy confirm --yes"))
}
