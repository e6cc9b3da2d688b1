//! Creates a group by the commands of `docs/go-to-production.md`, adds a relayer and a forwarder,
//! upgrades the operator, and deletes the group.

pub mod everyday;
pub mod new_user;
mod origin;
pub mod recreated;
pub mod reverted;
pub mod situations;

use std::fs;

use anyhow::{Result, bail, ensure};
use igra_group::SOMPI_PER_KAS;
use serde_json::{Value, json};

use self::origin::Origin;
use crate::{
    environment::Environment,
    fleet::{Fleet, condition_of},
    progress::Progress,
    quick_start::{blocks, commands_in, steps},
    recipient,
    s3::{BUCKET, S3},
    shell::Shell,
    stage::Stage,
    transit::{self, LOGIN},
    upgrade::upgrade,
    wait::until,
};

const GROUP: &str = "mint";
const CONDITIONS: [&str; 5] = ["Ready", "KeysWrapped", "BackupReady", "RelayerReady", "ForwarderReady"];
/// From an installed operator to a checked group.
const MOST_COMMANDS: usize = 10;
const PAYMENT: u64 = 5 * SOMPI_PER_KAS;
const EXIT: u64 = 20 * SOMPI_PER_KAS;
const DEPOSIT_KAS: &str = "500";

pub async fn runs_its_companions(stage: &Stage) -> Result<String> {
    let (shell, payee, progress) = (&Shell::new(stage, GROUP)?, &recipient::new_address(), Progress::new());
    let _vault = transit::start(shell, &[(GROUP, "alpha,beta,gamma,delta")]).await?;
    let _s3 = S3::start(&stage.environment, &shell.folder).await?;
    let origin = Origin::with_exit(shell, payee, EXIT).await?;
    let add_source =
        |policy: String| policy.replacen("  sources:\n", &format!("  sources:\n  - {}\n", origin.source), 1);
    follow_the_guide(shell, payee, true, add_source).await?;
    transit::all_are_wrapped(shell, 4).await?;
    progress.say("the sample is Ready, and has a backup");
    let fleet = &shell.fleet().await?;
    add_relayer_and_forwarder(shell, fleet, &origin).await?;
    a_corrected_secret_reaches_its_companion(shell, fleet).await?;
    progress.say(stage.with_more_blocks(money_flows(shell, payee)).await?);
    let why = shell.run(&format!("igra why {} --group {GROUP}", origin.mistyped)).await?;
    ensure!(why.contains("cannot be paid") && why.contains("20 KAS to no valid address"), "{why}");

    let usual = &stage.environment;
    let (signer_image, next_signer_image) = (usual.next_signer_image.clone(), usual.signer_image.clone());
    let next = Environment { signer_image, next_signer_image, ..usual.clone() };
    let ended = async {
        upgrade(stage, &next).await?;
        all_pods_run(shell, fleet, &next.signer_image).await?;
        progress.say("the operator's upgrade has reached all companions");
        has_each_payment_once(shell, payee).await?;
        companions_go_with_the_group(shell).await
    };
    // Later scenarios need the usual image, also after a failure.
    ended.await.and(upgrade(stage, usual).await)?;
    Ok("backups, relayer and forwarder worked, were upgraded with the operator, and went with the group"
        .to_owned())
}

async fn follow_the_guide(
    shell: &Shell<'_>,
    payee: &str,
    has_vault: bool,
    edit_policy: impl FnOnce(String) -> String,
) -> Result<()> {
    let (login, vault) = if has_vault { (LOGIN, "--vault vault.yaml") } else { (":", "") };
    let (group, page) = (shell.group, fs::read_to_string(shell.folder.join("docs/go-to-production.md"))?);
    let scripts = Vec::from_iter(steps(&page).map(|step| String::from_iter(blocks(step, "sh"))));
    let [create, apply, check] = &scripts[..] else { bail!("the guide has other steps") };
    let name_owners = &shell.commands("go-to-production.md", "Name the owners")?;
    let sign = &shell.commands("go-to-production.md", "Sign as several owners")?;
    ensure!(
        commands_in(&[scripts.concat().as_str(), name_owners, sign].concat()) <= MOST_COMMANDS,
        "the guide has more than {MOST_COMMANDS} commands"
    );
    // This cluster cannot pull kaspad, and cannot wait for mainnet's depths.
    let here = [
        ("treasury", group.to_owned()),
        ("mainnet", "simnet".to_owned()),
        ("igra keys create", "igra keys create --no-passphrase".to_owned()),
        ("--keys", "--passphrase-file passphrase --keys".to_owned()),
        ("--dir", "--passphrase-file passphrase --dir".to_owned()),
        (
            "igra init",
            format!("igra init --node $NODE --storage 1Gi --approver desk --owners owners.yaml {vault}"),
        ),
        ("BUCKET", BUCKET.to_owned()),
        ("policy sign", "policy sign --yes".to_owned()),
        ("policy confirm", "policy confirm --yes".to_owned()),
        ("igra check", "igra check --accept shared-nodes,depths".to_owned()),
        ("--timeout 24h", "--timeout 5m".to_owned()),
    ];
    let follow = async |script: &str| {
        let script = here.iter().fold(script.to_owned(), |script, (word, ours)| script.replace(word, ours));
        shell.run(&format!("{login}\n{script}")).await
    };
    fs::write(shell.folder.join("owners.yaml"), blocks(&page, "yaml").next().unwrap_or_default())?;
    fs::write(shell.folder.join("passphrase"), "correct horse battery staple\n")?;
    follow(name_owners).await?;
    follow(create).await?;
    shell.edit("production/group.yaml", |spec| {
        spec["depths"] = json!({"coin": 100, "deposit": 100, "settled": 100, "final": 300});
    })?;

    let policy = shell.folder.join("production/policy.yaml");
    let unsigned = edit_policy(fs::read_to_string(&policy)?.replacen(
        "allow:\n",
        &format!("allow:\n    - {payee}\n"),
        1,
    ));
    fs::write(&policy, &unsigned)?;
    follow(sign).await?;
    let signed = fs::read_to_string(&policy)?;
    let rules = |text: &str| text.split("  signed:").next().map(str::to_owned);
    ensure!(rules(&signed) == rules(&unsigned), "signing has changed a line: {signed}");
    follow(create).await?;
    ensure!(fs::read_to_string(&policy)? == signed, "a second igra init has changed the policy");
    follow(&shell.commands("go-to-production.md", "Make changes")?).await?;
    follow(apply).await?;
    until("igra check to pass", 120, async || {
        Ok(follow(&format!("sleep 1; exec >&2\n{check}")).await.map(drop).map_err(|error| error.to_string()))
    })
    .await
}

async fn add_relayer_and_forwarder(shell: &Shell<'_>, fleet: &Fleet, origin: &Origin) -> Result<()> {
    let lives = fleet.lives().await?;
    shell.edit("production/group.yaml", |spec| {
        spec["forwarder"] = json!({"accounts": 100});
        spec["relayer"] = origin.relayer.clone();
    })?;
    // The annotation makes the kubelet deliver the new tokens at once.
    shell
        .run(&format!(
            "kubectl apply -k production
             echo ORIGIN_RPC={} > relayer.env
             igra access companion forwarder --group mint
             igra access companion relayer --group mint --env-file relayer.env --unpaid-from 0 --yes
             kubectl annotate pods --all -n mint tokens=companions",
            origin.url
        ))
        .await?;
    all_pods_run(shell, fleet, &shell.stage.environment.signer_image).await?;
    ensure!(fleet.lives().await? == lives, "a new companion has restarted a member");

    let tokens = async || shell.run("kubectl get secret mint-tokens -n mint -o 'jsonpath={.data}'").await;
    let before = tokens().await?;
    shell.run("kubectl apply -k production").await?;
    ensure!(tokens().await? == before, "applying the directory has changed the tokens");
    Ok(())
}

async fn a_corrected_secret_reaches_its_companion(shell: &Shell<'_>, fleet: &Fleet) -> Result<()> {
    let pod =
        async || shell.run("kubectl get pod mint--backup-0 -n mint -o 'jsonpath={.metadata.uid}'").await;
    let before = pod().await?;
    shell.run("sed 's/^AWS_SECRET_ACCESS_KEY=/&mistyped/' s3.env > wrong.env").await?;
    for (file, words) in [("wrong.env", "the last backup has failed"), ("s3.env", "backup-0: ready")] {
        shell
            .run(&format!(
                "igra access companion backup --group mint --env-file {file}
                 kubectl annotate pods --all -n mint --overwrite tokens={file}"
            ))
            .await?;
        until(&format!("the backup pod to use {file}"), 180, async || {
            let status = fleet.status().await?;
            let condition = condition_of(&status, "BackupReady").to_string();
            Ok(if condition.contains(words) { Ok(()) } else { Err(condition) })
        })
        .await?;
    }
    ensure!(pod().await? == before, "the backup pod was replaced");
    Ok(())
}

/// The group has no funds but a customer's deposit, so it can pay only if the forwarder works.
async fn money_flows(shell: &Shell<'_>, payee: &str) -> Result<String> {
    let address = shell.run("igra deposits address 42 --group mint | grep -o 'kaspasim:[a-z0-9]*'").await?;
    shell.stage.node.fund(address.trim(), DEPOSIT_KAS).await?;
    until("the relayed exit to be paid from the forwarded deposit", 240, async || {
        let (waiting, paid) =
            (shell.stage.node.coins(address.trim()).await?, shell.stage.node.coins(payee).await?);
        Ok(if paid.is_empty() { Err(format!("the deposit address has {waiting:?}")) } else { Ok(()) })
    })
    .await?;
    let kas = PAYMENT / SOMPI_PER_KAS;
    shell.run(&format!("igra pay {payee} {kas} --id rent --group mint --timeout 3m")).await?;
    has_each_payment_once(shell, payee).await?;
    shell.back_up_now(GROUP).await?;
    let status = shell.run("igra status mint").await?;
    ensure!(status.contains("backup   20"), "{status}");
    Ok("a forwarded deposit has paid a relayed exit and a signed request".to_owned())
}

async fn has_each_payment_once(shell: &Shell<'_>, payee: &str) -> Result<()> {
    let mut paid = Vec::from_iter(shell.stage.node.coins(payee).await?.into_iter().map(|(_, sompi)| sompi));
    paid.sort_unstable();
    ensure!(paid == [PAYMENT, EXIT], "the payee has {paid:?}");
    Ok(())
}

/// Waits until the four members and the three companions work with this image.
async fn all_pods_run(shell: &Shell<'_>, fleet: &Fleet, image: &str) -> Result<()> {
    until(&format!("seven pods with {image}"), 300, async || {
        let images = shell
            .run("sleep 1; kubectl get pods -n mint -o 'jsonpath={.items[*].spec.containers[*].image}'")
            .await?;
        Ok(if images.split(' ').eq([image; 7]) { Ok(()) } else { Err(images) })
    })
    .await?;
    for condition in CONDITIONS {
        fleet.condition(condition, "True", 180).await?;
    }
    Ok(())
}

async fn companions_go_with_the_group(shell: &Shell<'_>) -> Result<()> {
    shell.edit("production/group.yaml", |spec| spec["forwarder"] = Value::Null)?;
    shell.run("kubectl apply -k production").await?;
    only_remains(shell, "igra.dev/companion=forwarder", "").await?;
    shell
        .run("kubectl annotate signergroup mint -n mint igra.dev/confirm-delete=mint; kubectl delete -k production")
        .await?;
    only_remains(shell, "igra.dev/companion", "persistentvolumeclaim/mint--relayer").await?;
    shell.stage.kubectl.remove_group(GROUP, GROUP).await
}

async fn only_remains(shell: &Shell<'_>, selector: &str, kept: &str) -> Result<()> {
    let kinds = "statefulsets,pods,services,serviceaccounts,configmaps,networkpolicies,pvc";
    until(&format!("the objects with {selector} to go"), 120, async || {
        let left = shell.run(&format!("kubectl get {kinds} -n mint -l {selector} -o name")).await?;
        Ok(if left.trim() == kept { Ok(()) } else { Err(left) })
    })
    .await
}
