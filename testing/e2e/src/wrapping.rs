//! Wraps the keys of the stage's group while it pays, seals Vault during a rollout, and unwraps the keys again.

use anyhow::{Result, ensure};
use igra_test_kit::vault::Vault;
use serde_json::json;

use crate::{
    fleet::MEMBERS,
    owners::{self, name_owners},
    progress::Progress,
    rolling::while_paying,
    shell::Shell,
    stage::{GROUP, Stage},
    status::{self, Status},
    transit::{self, LOGIN},
    wait::until,
};

const FLAGS: &str = "--group treasury --backup ../keys/treasury --yes --timeout 3m";

pub async fn a_paying_group_is_wrapped(stage: &Stage) -> Result<String> {
    let (shell, progress) = (&Shell::new(stage, GROUP)?, Progress::new());
    let vault = &transit::start(shell, &[(GROUP, &MEMBERS.join(","))]).await?;
    let plain = transit::stored_keys(shell).await?;
    mistakes_change_nothing(shell).await?;
    progress.say(format!("wrapped: {}", while_paying(stage, "wrap", wrap(shell, &plain)).await?));
    progress.say(format!(
        "sealed: {}",
        while_paying(stage, "sealed", seal_during_a_rollout(shell, vault)).await?
    ));
    another_members_role_is_refused(shell).await?;
    a_deleted_role_is_a_warning(shell, vault).await?;

    vault.seal()?;
    shell.run(&format!("igra keys unwrap --without-vault {FLAGS}")).await?;
    stage.fleet.wait_for_change().await?;
    ensure!(transit::stored_keys(shell).await? == plain, "the unwrapped keys differ from the first ones");
    progress.say("a member with a wrong role waited; the keys were unwrapped without Vault");
    key_holders_wrap_from_the_start(stage).await?;
    Ok("a quorum paid throughout, no Secret had a usable key, and the status said why a member waited"
        .to_owned())
}

fn wrap_with(file: &str) -> String {
    format!("{LOGIN}; igra keys wrap --vault {file} {FLAGS}")
}

async fn mistakes_change_nothing(shell: &Shell<'_>) -> Result<()> {
    let state = async || anyhow::Ok((transit::secrets(shell).await?, shell.stage.fleet.lives().await?));
    let before = state().await?;
    shell
        .run(
            r#"sed 's/}$/, "role": "other_{member}"}/' vault.yaml > role.yaml
               openssl req -x509 -newkey rsa:2048 -nodes -keyout other.key -out other.crt -subj /CN=other
               sed 's/"[^"]*ca.crt"/"other.crt"/' vault.yaml > ca.yaml"#,
        )
        .await?;
    shell.refused(&wrap_with("role.yaml"), "Vault refused the login").await?;
    shell.refused(&wrap_with("ca.yaml"), "certificate is not accepted").await?;
    ensure!(state().await? == before, "a failed command has changed a Secret or restarted a member");
    Ok(())
}

/// The first run is killed while a member is stopped, the second finishes, and the third has nothing to do.
async fn wrap(shell: &Shell<'_>, plain: &[String]) -> Result<()> {
    let (wrap, fleet) = (wrap_with("vault.yaml"), &shell.stage.fleet);
    let is_stopped = "kubectl get signergroup treasury -n treasury -o yaml | grep -q igra.dev/pinning";
    shell.run(&format!("{wrap} & until {is_stopped}; do kill -0 $!; done; kill -9 $!")).await?;
    shell.run(&wrap).await?;
    fleet.wait_for_change().await?;
    let lives = fleet.lives().await?;
    shell.run(&wrap).await?;
    ensure!(fleet.lives().await? == lives, "repeating the command has restarted a member");

    transit::all_are_wrapped(shell, MEMBERS.len()).await?;
    let secrets = transit::secrets(shell).await?;
    ensure!(!plain.iter().any(|key| secrets.contains(key)), "a Secret still has a usable key");
    Ok(())
}

async fn seal_during_a_rollout(shell: &Shell<'_>, vault: &Vault) -> Result<()> {
    let Stage { fleet, recipient, environment, .. } = shell.stage;
    let before = fleet.lives().await?;
    vault.seal()?;
    fleet.change(json!({"image": environment.next_signer_image})).await?;
    a_member_says(shell, "Vault is sealed").await?;
    let waiting = fleet.lives().await?;
    let replaced = Vec::from_iter(waiting.iter().filter(|life| !before.contains(life)));
    ensure!(matches!(replaced[..], [(_, 0)]), "one new pod should wait: first {before:?}, then {waiting:?}");
    status::holds_once_it_says(shell, recipient, "can pay, with 2 of 3").await?;
    ensure!(fleet.lives().await? == waiting, "the rollout has continued while Vault was sealed");

    vault.unseal()?;
    fleet.wait_for_change().await?;
    ensure!(fleet.lives().await?.contains(replaced[0]), "the waiting member needed a restart");
    fleet.change(json!({"image": null})).await?;
    fleet.wait_for_change().await
}

async fn another_members_role_is_refused(shell: &Shell<'_>) -> Result<()> {
    let give_alpha = async |role: &str| {
        let patch = json!([{"op": "replace", "path": "/spec/members/0/local/vault/role", "value": role}]);
        shell
            .run(&format!("kubectl patch signergroup treasury -n treasury --type json --patch '{patch}'"))
            .await
    };
    give_alpha("igra_treasury_treasury_beta").await?;
    a_member_says(shell, "Vault refused the login").await?;
    status::holds_once_it_says(shell, &shell.stage.recipient, "can pay, with 2 of 3").await?;
    give_alpha("igra_treasury_treasury_alpha").await?;
    shell.stage.fleet.wait_for_change().await
}

async fn a_deleted_role_is_a_warning(shell: &Shell<'_>, vault: &Vault) -> Result<()> {
    vault.delete("auth/jwt/role/igra_treasury_treasury_beta")?;
    let status = Status::with_code(shell, "vault_login_fails").await?;
    status.says(&["ready, but see the warnings below"])?.holds(shell, &shell.stage.recipient).await
}

async fn a_member_says(shell: &Shell<'_>, words: &str) -> Result<()> {
    until(&format!("a member's status to say {words:?}"), 120, async || {
        let members = shell.stage.fleet.status().await?["members"].to_string();
        Ok(if members.contains(words) { Ok(()) } else { Err(members) })
    })
    .await
}

/// The group's creator cannot enter pods, and a later pin keeps the keys wrapped.
async fn key_holders_wrap_from_the_start(stage: &Stage) -> Result<()> {
    let shell = &Shell::new(stage, "guild")?;
    let _vault = transit::start(shell, &[("guild", "alpha,beta")]).await?;
    shell.run("kubectl create namespace guild").await?;
    shell.create_account("creator", "igra-creator").await?;
    shell
        .run(&format!(
            "{LOGIN}
             for member in alpha beta; do
               igra keys join guild --member $member --network simnet --no-passphrase --vault vault.yaml > $member.yaml
             done
             KUBECONFIG=creator.kubeconfig igra init guild --network simnet --threshold 2 --entry alpha.yaml \
               --entry beta.yaml --node $NODE --storage 1Gi --vault vault.yaml"
        ))
        .await?;
    transit::all_are_wrapped(shell, 2).await?;

    name_owners(shell, None).await?;
    shell.run(&owners::commands(shell, "2. Sign the current policy")?).await?;
    let pin = "igra policy pin policy.yaml --group guild --yes";
    shell.refused(pin, "--without-vault").await?;
    shell.run(&format!("{LOGIN}; {pin} --vault vault.yaml")).await?;
    shell.fleet().await?.condition("OwnersRequired", "True", 60).await?;
    transit::all_are_wrapped(shell, 2).await?;
    stage.kubectl.remove_group("guild", "guild").await
}
