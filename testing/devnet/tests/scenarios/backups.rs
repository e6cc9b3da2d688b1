//! Tests `igra backup --every` as the operator runs it: with manifests, URLs and no cluster.

use std::{fs, future::pending, process::Stdio, time::Duration};

use anyhow::{Result, ensure};
use igra_config::SIGNED_POLICY_FILE;
use igra_devnet::{Fleet, Profile, Signer, Testbed, TestbedOptions, signer_binary};
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, BufReader},
    process::{Child, ChildStderr, Command},
    time::{Instant, sleep, timeout},
};

use crate::world::needs_confirmation;

const SAVED: &str = "new audit log entries";
const DELIVERED: &str = "sent the saved veto or freeze";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn old_backups_give_way_to_new_ones_but_not_to_restarts_or_to_members_without_their_databases() {
    let mut options = TestbedOptions::new(Profile::Production, Sompi(1_000 * SOMPI_PER_KAS));
    options.pruning_depth = 600;
    let work = async |testbed: &mut Testbed| {
        let fleet = &mut testbed.fleet;
        write_manifests(fleet)?;
        name_a_guardian(fleet).await?;

        let first = back_up_until(fleet, "1h", &[SAVED]).await?;
        let restarted = back_up_until(fleet, "1h", &[SAVED]).await?;
        let repeated = back_up_until(fleet, "1s", &[SAVED, SAVED]).await?;
        let before_loss = a_cancel_and_a_freeze_are_saved_at_once(fleet).await?;
        lose_all_databases(fleet).await?;
        let after_loss =
            back_up_until(fleet, "1s", &[DELIVERED, "left unchanged for `igra recover`"]).await?;
        lose_all_databases(fleet).await?;
        let began = Instant::now();
        // A CronJob makes single runs, which fail until the members respond.
        while let Err(error) = Job::start(fleet, None)?.until(DELIVERED).await {
            ensure!(began.elapsed() < Duration::from_secs(60), error);
        }
        Ok([first, restarted, repeated, before_loss, after_loss])
    };

    let [first, restarted, repeated, before_loss, after_loss] =
        Testbed::run(&options, pending(), work).await.unwrap().unwrap();

    assert_eq!((first, restarted), (vec![1], vec![1, 2]));
    assert!(repeated[0] >= 3, "{repeated:?}");
    assert_eq!(after_loss, before_loss);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_without_a_backup_are_not_told_to_recover_from_one() {
    let mut options = TestbedOptions::new(Profile::Production, Sompi(1_000 * SOMPI_PER_KAS));
    options.pruning_depth = 600;
    let work = async |testbed: &mut Testbed| {
        let fleet = &mut testbed.fleet;
        write_manifests(fleet)?;
        lose_all_databases(fleet).await?;
        let mut job = Job::start(fleet, Some("1s"))?;
        while job.log.matches("the first backup waits").count() < 2 && !job.log.contains("igra recover") {
            job.until("the last backup has failed").await?;
        }
        Ok(job.log)
    };

    let log = Testbed::run(&options, pending(), work).await.unwrap().unwrap();

    assert!(!log.contains("igra recover"), "{log}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_token_that_stops_working_shows_long_before_the_next_backup() {
    let options = TestbedOptions::new(Profile::Production, Sompi(1_000 * SOMPI_PER_KAS));
    let work = async |testbed: &mut Testbed| {
        let fleet = &mut testbed.fleet;
        write_manifests(fleet)?;
        fleet.signers[2].kill().await?;
        let mut job = Job::start(fleet, Some("1h"))?;
        job.until(SAVED).await?;
        for signer in &fleet.signers {
            let tokens = signer.change_config(|_| {})?.api.tokens_file.unwrap();
            fs::write(
                tokens,
                "tokens: [{name: other, roles: [read], token: another-token-of-enough-length}]",
            )?;
        }

        job.until("the last backup has failed").await?;

        Ok(job.log)
    };

    let log = Testbed::run(&options, pending(), work).await.unwrap().unwrap();

    assert!(log.lines().last().unwrap().contains("igra access companion backup"), "{log}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_backup_of_reverted_members_does_not_claim_to_have_their_stops() {
    let options = TestbedOptions::new(Profile::Production, Sompi(1_000 * SOMPI_PER_KAS));
    for reverted in [3, 2] {
        let work = async |testbed: &mut Testbed| {
            let fleet = &mut testbed.fleet;
            write_manifests(fleet)?;
            lose_a_halt(&mut fleet.signers[..reverted]).await?;

            let mut job = Job::start(fleet, None)?;
            job.until(SAVED).await?;

            let folders = fs::read_dir(fleet.folder().join("saved/till"))?.flatten();
            let about = folders.filter_map(|it| fs::read(it.path().join("backup.json")).ok()).next();
            Ok(serde_json::from_slice::<Value>(&about.unwrap())?)
        };

        let about = Testbed::run(&options, pending(), work).await.unwrap().unwrap();

        assert_eq!(about["backup"]["cancelsUntil"], 0, "with {reverted} reverted members");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_without_kubernetes_is_checked_and_backed_up_with_a_members_config() {
    let work = async |testbed: &mut Testbed| {
        let fleet = &testbed.fleet;
        let config = format!("--config={}", fleet.signers[0].config_file.display());
        let urls =
            Vec::from_iter(fleet.signers.iter().map(|it| format!("--url={}={}", it.name, it.api.url())));
        let igra = async |words: &str| {
            let mut igra = Command::new(signer_binary(None)?.with_file_name("igra"));
            igra.args(words.split(' '))
                .arg(&config)
                .args(urls.iter().filter(|_| words.starts_with("backup")));
            let done = igra.current_dir(fleet.folder()).env_clear().env("IGRA_HOME", "home").output().await?;
            anyhow::Ok(String::from_utf8([done.stdout, done.stderr].concat())?)
        };
        let backup = "backup --to saved --access . --member-cert tls.crt";
        let mut told =
            vec![igra("check").await?, igra("access request --name bo").await?, igra(backup).await?];
        let folders = fs::read_dir(fleet.folder().join("saved/group"))?.flatten();
        told.extend(folders.filter_map(|it| fs::read_to_string(it.path().join("backup.json")).ok()));
        fs::remove_file(fleet.folder().join("backup.token"))?;
        told.push(igra(backup).await?);
        Ok(told)
    };
    let options = TestbedOptions::new(Profile::Production, Sompi(100 * SOMPI_PER_KAS));

    let told = Testbed::run(&options, pending(), work).await.unwrap().unwrap();

    let expected = ["met       owners", "approverKey", SAVED, r#""name": "desk""#, "lacks the role backup"];
    assert!(told.len() == 5 && told.iter().zip(expected).all(|(told, it)| told.contains(it)), "{told:#?}");
}

/// Halts the members, and reverts them to a snapshot from before. Returns when they have found their marks.
async fn lose_a_halt(signers: &mut [Signer]) -> Result<()> {
    let snapshots = signers.iter().map(Signer::snapshot).collect::<Result<Vec<_>>>()?;
    for signer in &*signers {
        signer.command(&["halt", "--reason", "incident"]).await?;
    }
    until_all(signers, |group| group["hasUnmarkedStop"] == false).await?;
    for (signer, snapshot) in signers.iter_mut().zip(snapshots) {
        signer.kill().await?;
        signer.revert(snapshot.path())?;
        signer.start()?;
    }
    until_all(signers, needs_confirmation).await
}

async fn until_all(signers: &[Signer], fits: impl Fn(&Value) -> bool) -> Result<()> {
    let all_fit = async {
        for signer in signers {
            while !signer.api.group().await.is_ok_and(|group| fits(&group.body)) {
                sleep(Duration::from_millis(200)).await;
            }
        }
    };
    Ok(timeout(Duration::from_secs(120), all_fit).await?)
}

async fn lose_all_databases(fleet: &mut Fleet) -> Result<()> {
    for signer in &mut fleet.signers {
        signer.kill().await?;
        fs::remove_dir_all(&signer.data_dir)?;
        fs::create_dir(&signer.data_dir)?;
    }
    fleet.start_signers()?;
    Ok(())
}

async fn name_a_guardian(fleet: &Fleet) -> Result<()> {
    fleet.change_policy(|policy| policy.restrictions.guardians = vec!["desk".to_owned()])?;
    for (owner, file) in [("anna", "alpha/policy.yaml --out next.yaml"), ("bo", "next.yaml")] {
        let sign =
            format!("policy sign {file} --old {SIGNED_POLICY_FILE} --yes --key {owner}/keys/signing.key");
        let mut igra = Command::new(signer_binary(None)?.with_file_name("igra"));
        let signed = igra.args(sign.split(' ')).current_dir(fleet.folder()).output().await?;
        ensure!(signed.status.success(), "{}", String::from_utf8_lossy(&signed.stderr));
    }
    for signer in &fleet.signers {
        fs::copy(fleet.folder().join("next.yaml"), signer.config_file.with_file_name(SIGNED_POLICY_FILE))?;
    }
    let loaded = async {
        for signer in &fleet.signers {
            while signer.api.group().await?.body["signedPolicy"]["delayedUntil"].is_null() {
                sleep(Duration::from_millis(200)).await;
            }
        }
        Ok(())
    };
    timeout(Duration::from_secs(60), loaded).await?
}

async fn a_cancel_and_a_freeze_are_saved_at_once(fleet: &Fleet) -> Result<Vec<u32>> {
    let mut job = Job::start(fleet, Some("1h"))?;
    job.until(SAVED).await?;
    fleet.signers[2].command(&["forbid", "--reason", "mistake", &"ab".repeat(32)]).await?;
    job.until("1 request that was cancelled").await?;
    job.until(SAVED).await?;

    let freeze = format!(
        "freeze --reason stolen --config alpha/config.yaml --access . --url {}",
        fleet.signers[0].api.url()
    );
    let frozen = fleet.igra(&Vec::from_iter(freeze.split(' ')))?.output().await?;
    ensure!(frozen.status.success(), "{}", String::from_utf8_lossy(&frozen.stderr));
    let has_freeze = |it: fs::DirEntry| {
        fs::read_to_string(it.path().join("backup.json")).is_ok_and(|text| text.contains("stolen"))
    };
    while !fs::read_dir(fleet.folder().join("saved/till"))?.flatten().any(has_freeze) {
        job.until(SAVED).await?;
    }
    job.stop(fleet).await
}

fn write_manifests(fleet: &Fleet) -> Result<()> {
    let members = Vec::from_iter(fleet.group.members().iter().map(|it| {
        json!({
            "name": it.name, "publicKey": it.key.to_string(), "transportId": it.transport.to_string(),
            "local": {"keySecretRef": {"name": it.name}},
        })
    }));
    let group = json!({
        "network": "simnet", "threshold": 2, "members": members, "policyRef": {"name": "till"},
        "kaspaNode": {"endpoints": ["grpc://kaspad:16510"]}, "storage": {"size": "1Gi"}, "api": {},
    });
    for (kind, spec) in [("SignerGroup", group), ("GroupPolicy", json!({}))] {
        let manifest = json!({"apiVersion": "igra.dev/v1alpha1", "kind": kind, "metadata": {"name": "till"}, "spec": spec});
        fs::write(fleet.folder().join(kind), manifest.to_string())?;
    }
    Ok(())
}

/// Kills the command when it has logged these texts, and returns the numbers of the backups.
async fn back_up_until(fleet: &Fleet, every: &str, texts: &[&str]) -> Result<Vec<u32>> {
    let mut job = Job::start(fleet, Some(every))?;
    for text in texts {
        job.until(text).await?;
    }
    job.stop(fleet).await
}

struct Job {
    igra: Child,
    stderr: BufReader<ChildStderr>,
    log: String,
}

impl Job {
    fn start(fleet: &Fleet, every: Option<&str>) -> Result<Self> {
        let mut igra = Command::new(signer_binary(None)?.with_file_name("igra"));
        igra.args("backup --config SignerGroup --policy GroupPolicy --to saved --keep 1".split(' '));
        igra.args(["--access", ".", "--member-cert", "tls.crt"])
            .args(every.map(|every| format!("--every={every}")));
        for signer in &fleet.signers {
            // The certificate lacks this name, as it may lack a pod's.
            let url = format!("--url={}={}", signer.name, signer.api.url());
            igra.arg(url.replace("127.0.0.1", "localhost"));
        }
        igra.current_dir(fleet.folder()).env_clear().stderr(Stdio::piped()).kill_on_drop(true);
        let mut igra = igra.spawn()?;
        Ok(Self { stderr: BufReader::new(igra.stderr.take().unwrap()), igra, log: String::new() })
    }

    async fn until(&mut self, text: &str) -> Result<()> {
        let Self { stderr, log, .. } = self;
        let start = log.len();
        while !log[start..].contains(text) {
            let read = timeout(Duration::from_secs(200), stderr.read_line(log)).await;
            ensure!(matches!(read, Ok(Ok(1..))) && log.lines().count() < 500, "no {text:?} in:\n{log}");
        }
        Ok(())
    }

    async fn stop(mut self, fleet: &Fleet) -> Result<Vec<u32>> {
        self.igra.kill().await?;
        let folders = fs::read_dir(fleet.folder().join("saved/till"))?.flatten();
        let mut numbers: Vec<u32> =
            folders.filter_map(|it| it.file_name().to_str()?.split_once('-')?.0.parse().ok()).collect();
        numbers.sort_unstable();
        Ok(numbers)
    }
}
