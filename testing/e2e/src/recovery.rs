//! Backs a group up and recovers it, by the commands of `docs/guides/back-up-and-recover.md`.

use std::{fs, io::Write, path::Path, time::Instant};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::{
    node::Node,
    recipient,
    s3::{BUCKET, S3},
    shell::Shell,
    stage::Stage,
};

const GROUP: &str = "till";
const GUIDE: &str = "guides/back-up-and-recover.md";
/// In blocks, of which the node makes ten a second. A recovery must begin within that time after its backup.
const MEMORY: u64 = 3_000;
const RECOVER: &str = "set -a; . ./s3.env; igra recover till --from s3://backups/igra --yes";

/// The node forgets the first payment, so only the backup knows it. Only the node knows the second one.
pub async fn a_lost_group_comes_back(stage: &Stage) -> Result<String> {
    let (shell, shop) = (Shell::new(stage, GROUP)?, recipient::new_address());
    let node = Node::forgetful(&stage.environment, &shell.folder, MEMORY).await?;
    let _s3 = S3::start(&stage.environment, &shell.folder).await?;
    found(&shell, &node, &shop).await?;
    let pay = |id: &str, kas: u8| format!("igra pay {shop} {kas} --group till --id {id}");
    shell.run(&pay("forgotten", 1)).await?;
    shell.run("igra access request --admin --group till | igra access grant --admin --group till -").await?;
    node.forget().await?;
    shell.run("igra cancel cancelled --source desk --group till --member alpha --member beta --reason mistake --yes").await?;
    follow(&shell, "Enable backups").await?;
    let status = shell.run("igra status till").await?;
    ensure!(status.contains("backup   20"), "{status}");
    shell.run("igra backup till --to copy").await?;
    shell.run(&pay("later", 2)).await?;
    shell.lose_namespace().await?;

    bad_backups_change_nothing(&shell).await?;
    let began = Instant::now();
    shell.kill_at(RECOVER, "alpha is running, and has").await?;
    let halt = shell.run("kubectl exec -n till till-alpha-0 -- igra-signer halt status").await?;
    ensure!(halt.contains("repeat the cancels and stops since the backup"), "{halt}");
    follow(&shell, "Recover").await?;
    for (id, kas) in [("forgotten", 1), ("later", 2)] {
        let again = shell.run(&format!("{} 2>&1", pay(id, kas))).await?;
        ensure!(again.contains(&format!("{id} was paid earlier")), "{again}");
    }
    let budget = shell.run("igra show limits --group till").await?;
    ensure!(budget.contains("997 KAS of 1000 KAS left"), "{budget}");
    shell.stays_cancelled(&pay("cancelled", 3)).await?;
    shell.run("igra cancel since --source desk --group till --reason mistake --yes").await?;
    shell.run(&pay("new", 4)).await?;
    let took = began.elapsed().as_secs();
    let mut paid = Vec::from_iter(node.coins(&shop).await?.into_iter().map(|(_, sompi)| sompi / 100_000_000));
    paid.sort_unstable();
    ensure!(paid == [1, 2, 4], "the shop has {paid:?}");

    audit_logs_go_on(&shell).await?;
    shell.lose_namespace().await?;
    node.forget().await?;
    shell.refused(RECOVER, "payment history is missing from about 20").await?;
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok(format!(
        "nothing was paid twice; a new payment settled {took} s after the recovery began; an old backup was noticed"
    ))
}

/// The members get the payments from a made-up history file, because paying them would take hours.
pub async fn a_million_payments_stream(stage: &Stage) -> Result<String> {
    const PAYMENTS: u64 = 1_000_000;
    let shell = Shell::new(stage, GROUP)?;
    let _s3 = S3::start(&stage.environment, &shell.folder).await?;
    stage
        .with_more_blocks(async {
            found(&shell, &stage.node, &stage.recipient).await?;
            let measured = async |command: &str| peak_mib(&shell, &format!("set -a; . ./s3.env; {command}")).await;
            let floor = measured("igra backup till --to s3://backups/igra").await?;
            let (file, group) = (shell.folder.join("paid.jsonl"), shell.fleet().await?.status().await?["groupId"].take());
            tokio::task::spawn_blocking(move || write_history(&file, &group, PAYMENTS)).await??;
            let give = "igra-signer predecessor history --incomplete --reason bench -";
            // Over a WebSocket, kubectl gives up when its pings wait behind the input for a minute.
            let exec = "KUBECTL_REMOTE_COMMAND_WEBSOCKETS=false kubectl exec";
            shell.run(&format!("{exec} -i -n till till-alpha-0 -- {give} < paid.jsonl; rm paid.jsonl")).await?;
            measured("igra backup till --to s3://backups/igra").await?;
            let backup = measured("igra backup till --to s3://backups/igra").await?;
            shell.lose_namespace().await?;
            let recovery = measured(RECOVER).await?;
            let told = shell.run("igra backup till --to copy --output json").await?;
            ensure!(serde_json::from_str::<Value>(&told)?["history"]["events"] == PAYMENTS, "{told}");
            stage.kubectl.remove_group(GROUP, GROUP).await?;
            Ok(format!("peak MiB and seconds: backup {backup:?}, recovery {recovery:?}; floor (an empty backup) {floor:?}"))
        })
        .await
}

fn write_history(file: &Path, group: &Value, payments: u64) -> Result<()> {
    let mut file = std::io::BufWriter::new(fs::File::create(file)?);
    writeln!(file, "{}", json!({"history_of": group}))?;
    for number in 0..payments {
        let hash = |tag| igra_group::Digest(igra_group::tagged_hash(tag, &number.to_le_bytes()));
        let (event, transaction) = (hash("event"), hash("transaction"));
        writeln!(
            file,
            r#"{{"event": "{event}", "transaction": "{transaction}", "kind": "pay", "daaScore": 1}}"#
        )?;
    }
    writeln!(file, "{}", json!({"through": null, "events": payments}))?;
    Ok(file.flush()?)
}

async fn peak_mib(shell: &Shell<'_>, command: &str) -> Result<(u64, u64)> {
    let peak = "import resource as r, subprocess, sys; subprocess.run(sys.argv[1:], check=True, stdout=2); \
                print(r.getrusage(r.RUSAGE_CHILDREN).ru_maxrss // 1024)";
    let began = Instant::now();
    let printed = shell.run(&format!("python3 -c '{peak}' sh -c '{command}'")).await?;
    Ok((printed.trim().parse()?, began.elapsed().as_secs()))
}

/// Makes a funded group that may pay the shop.
pub(crate) async fn found(shell: &Shell<'_>, node: &Node, shop: &str) -> Result<()> {
    let (group, endpoint) = (shell.group, node.endpoint());
    let volume =
        json!({"name": "month", "window": {"seconds": 30 * 86_400}, "limit": "1000", "scope": "group"});
    let policy = json!({"spec": {"destinations": {"allow": [shop]}, "volumes": [volume]}});
    shell
        .run(&format!(
            "igra init {group} --network simnet --threshold 2 --members alpha,beta,gamma --node {endpoint} --storage 1Gi --no-passphrase
             kubectl patch grouppolicy {group} -n {group} --type merge --patch '{policy}'
             kubectl wait grouppolicy {group} -n {group} --for=condition=Programmed --timeout 3m"
        ))
        .await?;
    node.fund(&shell.fleet().await?.address()?, "900").await?;
    node.mine(150).await
}

async fn bad_backups_change_nothing(shell: &Shell<'_>) -> Result<()> {
    let recover = "igra recover till --from bad --yes";
    let spoil = "rm -rf bad; cp -r copy bad; cd bad/till/000001-*";
    for (damage, words) in [
        ("truncate --size -1 history.jsonl.gz", "history.jsonl.gz was changed"),
        ("sed -i 's/100/900/' policy.yaml", "policy.yaml was changed"),
        (
            "sed -i 's/\"events\": [0-9]*/\"events\": 0/' backup.json",
            "no valid signature from a member of this group",
        ),
    ] {
        shell.refused(&format!("({spoil}; {damage}); {recover}"), words).await?;
    }
    let foreign = shell.stage.environment.run_dir.join("keys/treasury/treasury-alpha.yaml");
    let with_other_keys = format!(
        "mkdir other; cp {foreign:?} other/till-alpha.yaml; igra recover till --from copy --keys other --yes"
    );
    shell.refused(&with_other_keys, "is a backup of the wallet").await?;
    shell.refused("kubectl get namespace till", "NotFound").await
}

/// The new volumes have new logs. The old ones stay, and each can be verified.
async fn audit_logs_go_on(shell: &Shell<'_>) -> Result<()> {
    shell.run("igra backup till --to copy; igra backup till --to copy --keep 1").await?;
    let folders = shell.run("ls copy/till; ls copy/till/audit/alpha").await?;
    let numbers = Vec::from_iter(folders.lines().filter_map(|name| name.split('-').next()));
    ensure!(numbers == ["000003", "audit", "000001", "000002"], "{folders}");
    let commands =
        shell.commands(GUIDE, "Verify a saved audit log")?.replace("backups/treasury", "copy/till");
    shell.run(&commands).await.map(drop).context("the saved log is not whole")
}

async fn follow(shell: &Shell<'_>, heading: &str) -> Result<String> {
    let commands = shell.commands(GUIDE, heading)?.replace("treasury", GROUP).replace("BUCKET", BUCKET);
    let commands = commands.replace("igra recover", "igra recover --yes");
    shell.run(&commands.replace("companion backup", "companion backup --yes")).await
}
