//! Makes groups with `igra`, on a real API server: keys are made once, whatever happens.

use std::path::Path;

use anyhow::{Result, ensure};
use igra_crds::{GroupPolicy, SignerGroup};
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, api::DeleteParams};
use tokio::process::Command;

use super::{Case, Stage, condition_of, confirmation};

pub fn cases() -> Vec<(&'static str, Case)> {
    vec![
        ("igra_init_makes_keys_once_and_restores_lost_ones", |stage| Box::pin(made_twice(stage))),
        ("igra_init_with_owners_makes_no_group_that_its_members_would_refuse", |stage| {
            Box::pin(with_owners(stage))
        }),
        ("igra_join_makes_entries_for_groups_in_several_clusters", |stage| Box::pin(joined(stage))),
    ]
}

const INIT: &str = "init treasury --namespace made --network testnet-10 --threshold 2 --members alpha,beta,gamma \
                    --node grpc://kaspad:16210 --no-passphrase --timeout 0s";

async fn made_twice(stage: &Stage) -> Result<()> {
    let (here, elsewhere) = (tempfile::tempdir()?, tempfile::tempdir()?);
    for (right, wrong) in
        [("grpc://kaspad", "kaspad"), ("gamma", "api"), ("gamma", "tokens"), ("testnet-10", "mainnet")]
    {
        ensure!(run(stage, here.path(), &INIT.replace(right, wrong)).await?.is_err(), "{wrong} was accepted");
        ensure!(!here.path().join("keys").exists(), "{wrong} was refused only after keys were made");
    }
    succeeds(stage, here.path(), INIT).await?;
    let secrets: Api<Secret> = Api::namespaced(stage.admin.clone(), "made");
    let first = secrets.get("treasury-alpha").await?;
    ensure!(first.immutable == Some(true), "the Secret can be changed");
    ensure!(first.data.as_ref().is_some_and(|keys| keys.len() == 2), "a Secret has the two key files");

    succeeds(stage, here.path(), INIT).await?;
    // The group is there, so a run without the backups has nothing to make either.
    succeeds(stage, elsewhere.path(), INIT).await?;
    ensure!(secrets.get("treasury-alpha").await?.data == first.data, "the first keys are gone");
    let other = run(stage, here.path(), &INIT.replace("alpha,beta", "alpha,delta")).await?;
    ensure!(other.is_err_and(|said| said.contains("a different group")), "another group was not refused");

    // The group is missing, and so is one of the Secrets.
    let ground = stage.namespace("made").await?;
    let members = ground.api::<SignerGroup>().get("treasury").await?.spec.members;
    ground.delete_group("treasury").await?;
    ground.merge::<Secret>("treasury-alpha", confirmation("treasury-alpha")).await?;
    secrets.delete("treasury-alpha", &DeleteParams::default()).await?;
    let without = run(stage, elsewhere.path(), INIT).await?;
    ensure!(without.is_err_and(|said| said.contains("--backup")), "a run without the backups should say so");
    ensure!(secrets.get_opt("treasury-alpha").await?.is_none(), "new keys were made beside the old ones");
    let copy = run(stage, here.path(), INIT).await?;
    ensure!(
        copy.is_err_and(|said| said.contains("igra keys restore")),
        "a member that may run elsewhere was copied"
    );
    // Two of three backups are enough to make the same wallet again.
    ground.merge::<Secret>("treasury-gamma", confirmation("treasury-gamma")).await?;
    secrets.delete("treasury-gamma", &DeleteParams::default()).await?;
    std::fs::remove_file(here.path().join("keys/treasury-gamma.yaml"))?;
    succeeds(stage, here.path(), "keys restore keys/treasury-alpha.yaml --namespace made").await?;
    succeeds(stage, here.path(), INIT).await?;
    let again = ground.api::<SignerGroup>().get("treasury").await?.spec.members;
    ensure!(
        again.iter().zip(&members).all(|(new, old)| new.public_key == old.public_key),
        "this is another wallet"
    );
    ensure!(secrets.get("treasury-alpha").await?.data == first.data, "the keys are not those of the backup");

    stage.with_operator(async { ground.condition("treasury", "Valid", "True", "Valid").await }).await?;
    let policies: Api<GroupPolicy> = Api::namespaced(stage.admin.clone(), "made");
    let policy = serde_json::to_value(policies.get("treasury").await?.status)?;
    ensure!(condition_of(&policy, "Accepted")["reason"] == "PaysNothing", "{policy}");
    Ok(())
}

async fn joined(stage: &Stage) -> Result<()> {
    let folder = tempfile::tempdir()?;
    for (member, cluster) in [("alpha", "here"), ("beta", "here"), ("gamma", "there")] {
        let join = format!(
            "keys join shared --namespace {cluster} --member {member} --network testnet-10 --no-passphrase \
             --address {member}.example.org:31120 --backup keys-{cluster}"
        );
        let entry = succeeds(stage, folder.path(), &join).await?;
        std::fs::write(folder.path().join(format!("{member}.yaml")), entry)?;
    }
    let init = "init shared --network testnet-10 --threshold 2 --entry alpha.yaml --entry beta.yaml --entry gamma.yaml \
                --node grpc://kaspad:16210 --timeout 0s --namespace";
    // Somebody has replaced this owner's entry by one with another key.
    succeeds(
        stage,
        folder.path(),
        "keys join shared -n cheated --member alpha --network testnet-10 --no-passphrase",
    )
    .await?;
    for (namespace, words) in
        [("cheated", "differ from its member entry"), ("elsewhere", "none of these members")]
    {
        let said = run(stage, folder.path(), &format!("{init} {namespace}")).await?;
        ensure!(said.as_ref().is_err_and(|said| said.contains(words)), "{said:?}");
    }
    let mut wallets = Vec::new();
    for (namespace, local) in [("here", 2), ("there", 1)] {
        succeeds(stage, folder.path(), &format!("{init} {namespace}")).await?;
        let group = Api::<SignerGroup>::namespaced(stage.admin.clone(), namespace).get("shared").await?;
        let here = group.spec.members.iter().filter(|member| member.local.is_some()).count();
        ensure!(here == local, "{namespace} runs {here} members");
        wallets.push(group.spec.members.into_iter().map(|member| member.public_key).collect::<Vec<_>>());
    }
    ensure!(wallets[0] == wallets[1], "the two clusters have different wallets");
    Ok(())
}

async fn with_owners(stage: &Stage) -> Result<()> {
    let (folder, plain) = (tempfile::tempdir()?, INIT.replace("made", "owned"));
    let (here, owned) = (folder.path(), format!("{plain} --owners owners.yaml"));
    std::fs::write(here.join("anna.key"), format!("{:064x}", 1))?;
    std::fs::set_permissions(here.join("anna.key"), std::os::unix::fs::PermissionsExt::from_mode(0o600))?;
    let anna = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798";
    let owners = format!("{{threshold: 1, keys: [{{name: anna, scheme: schnorr, publicKey: {anna}}}]}}");
    std::fs::write(here.join("owners.yaml"), owners)?;
    let groups: Api<SignerGroup> = Api::namespaced(stage.admin.clone(), "owned");
    let refused = async |arguments: &str, cause: &str| {
        let said = run(stage, here, arguments).await?;
        ensure!(said.as_ref().is_err_and(|said| said.contains(cause)), "{said:?}");
        anyhow::Ok(())
    };

    for _ in 0..2 {
        ensure!(succeeds(stage, here, &owned).await?.contains("1 more of its owners must sign"));
    }
    succeeds(stage, here, "policy sign treasury-policy.yaml --key anna.key --yes").await?;
    refused(&plain, "are pinned to owners: add --owners").await?;
    ensure!(groups.get_opt("treasury").await?.is_none(), "a group was made without its owners' policy");

    // The file may be an old one by now.
    refused(&owned, "cannot ask for confirmation").await?;
    succeeds(stage, here, &format!("{owned} --yes")).await?;
    let policies: Api<GroupPolicy> = Api::namespaced(stage.admin.clone(), "owned");
    ensure!(
        policies.get("treasury").await?.spec.signed.is_some() && groups.get_opt("treasury").await?.is_some()
    );
    stage.namespace("owned").await?.delete_group("treasury").await
}

async fn succeeds(stage: &Stage, folder: &Path, arguments: &str) -> Result<String> {
    run(stage, folder, arguments).await?.map_err(|said| anyhow::anyhow!("igra {arguments}: {said}"))
}

/// Runs `igra` in a folder that is also its user's home. Returns what it printed, or its error.
async fn run(stage: &Stage, folder: &Path, arguments: &str) -> Result<Result<String, String>> {
    let mut igra = Command::new(igra_test_kit::built::program("igra"));
    igra.args(arguments.split_whitespace())
        .current_dir(folder)
        .env("KUBECONFIG", stage.server.kubeconfig_file("admin"));
    let done = igra.env("IGRA_HOME", folder.join("home")).output().await?;
    let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
    Ok(if done.status.success() { Ok(text(done.stdout)) } else { Err(text(done.stderr)) })
}
