//! The folder of a group's users: their credentials, their packages, and the commands that are timed there.

use std::{
    cmp::min_by,
    fs::{self, File},
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, Instant},
};

use anyhow::{Context, ensure};
use ed25519_dalek::SigningKey;
use igra_config::{ApiSource, Approver, ApproverScheme, HexBytes, PolicyFile, SourceRule};
use serde_json::{Value, json};
use tokio::{
    process::Command,
    time::{sleep, timeout},
};

use super::{
    FeaturesPlan,
    table::{Cost, Row},
};
use crate::{
    Fleet, Testbed,
    fleet::{CERTIFICATE, igra_binary, status_kib},
    progress::Progress,
    up::fresh_address,
};

/// The packages sign with the key of this connection file, whose secret is the byte 7, repeated.
const EXAMPLE: &str = include_str!("../../../../../docs/examples/connection.json");
const LONGEST: Duration = Duration::from_secs(3_600);
/// After this pause, a client has its whole burst again.
const RATE_LIMIT_RECOVERS: Duration = Duration::from_secs(2);
const LOG: &str = "step.log";

pub(super) struct Site<'a> {
    pub testbed: &'a mut Testbed,
    pub progress: Progress,
    pub rows: Vec<Row>,
    /// The start of each shell line.
    variables: String,
}

/// Lets the packages' key request payments, and holds those above 20 KAS for the approver bo.
pub(super) fn amend(policy: &mut PolicyFile) {
    let key = HexBytes(SigningKey::from_bytes(&[7; 32]).verifying_key().to_bytes()).to_string();
    let public_key = key.trim_start_matches("0x").to_owned();
    policy.approvers.push(Approver { name: "shop".to_owned(), scheme: ApproverScheme::Ed25519, public_key });
    let either = ApiSource { approvals: 1, ..ApiSource::signed_by(["desk", "shop"]) };
    policy.sources = vec![SourceRule::new(Fleet::SOURCE, either)];
    let tier = json!({"amount": "20", "approvals": 1, "approvers": ["bo", "cy"]});
    policy.restrictions =
        serde_json::from_value(json!({"above": [tier], "guardians": ["bo"]})).expect("these are valid rules");
}

impl<'a> Site<'a> {
    pub(super) async fn prepare(
        testbed: &'a mut Testbed,
        plan: &FeaturesPlan,
        progress: Progress,
    ) -> anyhow::Result<Self> {
        let fleet = &testbed.fleet;
        write_connection(fleet)?;
        fs::write(fleet.folder().join("client.py"), include_str!("client.py"))?;
        fs::write(fleet.folder().join("client.mts"), include_str!("client.mts"))?;
        let own = igra_binary()?.with_file_name("");
        let [programs, clients, scripts] =
            [plan.programs.as_ref().unwrap_or(&own), &plan.clients, &plan.scripts].map(|it| absolute(it));
        let (programs, clients, scripts) = (programs?, clients?, scripts?);
        let urls =
            Vec::from_iter(fleet.signers.iter().map(|it| format!("--url {}={}", it.name, it.api.url())));
        let variables = format!(
            "export PATH='{programs}':\"$PATH\" PYTHONPATH='{clients}/python/src:{scripts}/python' IGRA_HOME=home \
             SSL_CERT_FILE={CERTIFICATE}; URLS='{}'; API='{}';",
            urls.join(" "),
            fleet.signers[0].api.url()
        );
        let site = Self { testbed, progress, rows: Vec::new(), variables };
        site.run(&format!(
            "cp bo/keys/signing.key bo/approver.key; cp backup.token bo/api.token
             sh '{clients}/pack.sh' typescript '{scripts}' .; mkdir -p node_modules/igra-client
             tar xzf igra-client-*.tgz -C node_modules/igra-client --strip-components 1
             ln -s '{scripts}/node_modules/@noble' node_modules"
        ))
        .await?;
        Ok(site)
    }

    pub(super) fn path(&self, file: &str) -> PathBuf {
        self.testbed.fleet.folder().join(file)
    }

    /// Writes `NAME.csv`, with a new address in each line.
    pub(super) fn write_list(&self, name: &str, lines: u32, kas: u32) -> anyhow::Result<()> {
        let line = |number| format!("{name}-{number},{},{kas},invoice {number}\n", fresh_address());
        let list = format!("id,address,amount,memo\n{}", String::from_iter((0..lines).map(line)));
        Ok(fs::write(self.path(&format!("{name}.csv")), list)?)
    }

    /// A shell with the variables `URLS` and `API`.
    pub(super) fn shell(&self, script: &str) -> Command {
        let mut shell = Command::new("sh");
        shell.arg("-ec").arg(format!("{} {script}", self.variables));
        shell
            .current_dir(self.testbed.fleet.folder())
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .kill_on_drop(true);
        shell
    }

    pub(super) async fn run(&self, script: &str) -> anyhow::Result<Cost> {
        let began = Instant::now();
        let mut child = self.shell(script).stderr(File::create(self.path(LOG))?).spawn()?;
        let (process, mut peak_kib) = (child.id().context("the shell has no process")?, None);
        let watching = async {
            loop {
                tokio::select! {
                    status = child.wait() => return status,
                    () = sleep(Duration::from_millis(5)) => peak_kib = peak_kib.max(status_kib(process, "VmHWM:")),
                }
            }
        };
        let status = timeout(LONGEST, watching).await.context("it took an hour")??;
        let seconds = began.elapsed().as_secs_f64();
        let log = fs::read_to_string(self.path(LOG))?;
        let last_lines = Vec::from_iter(log.lines().skip(log.lines().count().saturating_sub(8)));
        ensure!(status.success(), "{script}: {}", last_lines.join("\n"));
        Ok(Cost { seconds, peak_mib: peak_kib.map(|kib| kib as f64 / 1024.0) })
    }

    /// Adds the row of a command.
    pub(super) async fn time(&mut self, name: &str, floor: Option<&'static str>, command: &str) {
        sleep(RATE_LIMIT_RECOVERS).await;
        let cost = self.run(&format!("exec {command}")).await;
        self.add(name, floor, cost);
    }

    /// The same with the fastest of three runs, for a short command that changes nothing.
    pub(super) async fn time_often(&mut self, name: &str, command: &str) {
        sleep(RATE_LIMIT_RECOVERS).await;
        let fastest = async {
            let command = format!("exec {command}");
            let mut best = self.run(&command).await?;
            // A slow command varies little.
            for _ in 0..if best.seconds < 2.0 { 2 } else { 0 } {
                best = min_by(best, self.run(&command).await?, |a, b| a.seconds.total_cmp(&b.seconds));
            }
            Ok(best)
        };
        let cost = fastest.await;
        self.add(name, None, cost);
    }

    pub(super) fn add(&mut self, name: &str, floor: Option<&'static str>, cost: anyhow::Result<Cost>) {
        self.progress.say(match &cost {
            Ok(cost) => format!("{name}: {:.2} s", cost.seconds),
            Err(error) => format!("{name} has failed: {error:#}"),
        });
        self.rows.push(Row { name: name.to_owned(), floor, cost: cost.ok() });
    }
}

fn absolute(folder: &Path) -> anyhow::Result<String> {
    let found = folder.canonicalize().with_context(|| format!("could not read {}", folder.display()))?;
    Ok(found.display().to_string())
}

fn write_connection(fleet: &Fleet) -> anyhow::Result<()> {
    let (group, mut connection) = (&fleet.group, serde_json::from_str::<Value>(EXAMPLE)?);
    let read = |file: &str| fs::read_to_string(fleet.folder().join(file));
    let members = fleet.signers.iter().map(|it| json!({"name": it.name, "url": it.api.url()}));
    for (field, value) in [
        ("groupId", json!(group.id())),
        ("source", json!(Fleet::SOURCE)),
        ("address", json!(fleet.address())),
        ("publicKeys", group.wallet().keys().iter().map(ToString::to_string).collect()),
        ("members", members.collect()),
        ("ca", json!(read(CERTIFICATE)?)),
        ("token", json!(read("api.token")?)),
    ] {
        connection[field] = value;
    }
    Ok(fs::write(fleet.folder().join("shop.json"), connection.to_string())?)
}
