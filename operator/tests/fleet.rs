//! `cargo xtask bench --operator`: measures the operator with many groups of three, on a real etcd and API server.
//!
//! The floor is a program that only writes the same objects, with the same account and as many requests at once. Each of
//! the two gets a new server. No controller of Kubernetes runs, so there are no pods. `--without-writer` skips the floor.

mod samples;
#[expect(unused, reason = "the tests need more of the server than the benchmark")]
mod server;

use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use futures::{StreamExt, TryStreamExt, stream};
use igra_crds::{ConditionStatus, ConditionType, GroupPolicy, SignerGroup};
use igra_operator::{CONCURRENCY, FIELD_MANAGER, SignerImages, build, validate::validate};
use kube::{
    Api, Client, ResourceExt,
    api::{Patch, PatchParams, PostParams},
    runtime::{WatchStreamExt, watcher},
};
use serde_json::from_value;
use tokio::time::{sleep, timeout};

use server::{IMAGE, Server, http_get};

const WITHOUT_WRITER: &str = "--without-writer";
const REST: Duration = Duration::from_secs(30);
/// The time for a new definition to be served, and for the last Events to be sent.
const SETTLE: Duration = Duration::from_secs(5);

struct Fleet {
    server: Server,
    admin: Client,
    groups: Vec<(SignerGroup, GroupPolicy)>,
}

#[tokio::main]
async fn main() -> Result<()> {
    let (flags, given): (Vec<_>, Vec<_>) =
        std::env::args().skip(1).partition(|argument| argument == "--bench" || argument == WITHOUT_WRITER);
    let given = given.iter().map(|count| count.parse());
    let given: Vec<usize> = given.collect::<Result<_, _>>().context("each argument is a number of groups")?;
    println!(
        "| groups | objects | writer s | operator s | speed | peak MiB | requests in 30 s at rest |\n|---|---|---|---|---|---|---|"
    );
    for count in if given.is_empty() { vec![1, 10, 100, 1_000] } else { given } {
        let floor = match flags.iter().any(|flag| flag == WITHOUT_WRITER) {
            true => f64::NAN,
            false => Fleet::create(count).await?.write_only().await?,
        };
        let fleet = Fleet::create(count).await?;
        let objects = fleet.intents()?.len();
        let began = Instant::now();
        let operator = server::operator(&fleet.server.kubeconfig_file("operator")).spawn()?;
        timeout(Duration::from_secs(900 * count.div_ceil(1_000) as u64), fleet.converged())
            .await
            .context("the groups did not converge")??;
        let seconds = began.elapsed().as_secs_f64();
        sleep(SETTLE).await;
        let before = fleet.requests().await?;
        ensure!(before >= objects as f64, "the API server has counted only {before} requests");
        sleep(REST).await;
        let at_rest = (fleet.requests().await? - before).max(0.0);
        let memory = peak_mib(operator.id().context("the operator ended")?)?;
        println!(
            "| {count} | {objects} | {floor:.1} | {seconds:.1} | {:.2} | {memory} | {at_rest} |",
            floor / seconds
        );
    }
    Ok(())
}

impl Fleet {
    async fn create(count: usize) -> Result<Self> {
        let server = Server::start(&server::programs()?).await?;
        server.install("igra-system", &[])?;
        sleep(SETTLE).await;
        let admin = server.client("admin").await?;
        let create = async |number| {
            let name = format!("group{number}");
            let (mut group, mut policy) = (samples::group(&name)?, samples::sample("policy.yaml")?);
            group["metadata"]["name"] = name.as_str().into();
            group["spec"]["policyRef"]["name"] = name.as_str().into();
            policy["metadata"]["name"] = name.into();
            let group = Api::default_namespaced(admin.clone())
                .create(&PostParams::default(), &from_value(group)?)
                .await?;
            let policy = Api::default_namespaced(admin.clone())
                .create(&PostParams::default(), &from_value(policy)?)
                .await?;
            anyhow::Ok::<(SignerGroup, GroupPolicy)>((group, policy))
        };
        let groups = stream::iter(0..count).map(create).buffered(CONCURRENCY.into()).try_collect().await?;
        Ok(Self { server, admin, groups })
    }

    fn intents(&self) -> Result<Vec<build::Intent>> {
        let mut intents = Vec::new();
        for (group, policy) in &self.groups {
            let valid = validate(group, Some(policy), &SignerImages::only(IMAGE))
                .ok()
                .context("an invalid sample")?;
            let volumes = valid.members.iter().map(|member| (member.name.clone(), valid.owner.uid.clone()));
            intents.extend(build::first_objects(&valid, &volumes.collect()));
        }
        Ok(intents)
    }

    /// Returns the seconds that writing the objects took.
    async fn write_only(&self) -> Result<f64> {
        let intents = self.intents()?;
        let (client, parameters) =
            (self.server.client("operator").await?, PatchParams::apply(FIELD_MANAGER).force());
        let write = async |intent: &build::Intent| {
            intent
                .kind
                .api(&client, "default")
                .patch(&intent.name, &parameters, &Patch::Apply(&intent.object))
                .await
                .map(drop)
        };
        let began = Instant::now();
        stream::iter(&intents).map(write).buffer_unordered(CONCURRENCY.into()).try_collect::<()>().await?;
        Ok(began.elapsed().as_secs_f64())
    }

    /// Returns when the status of every group says that its objects stand.
    async fn converged(&self) -> Result<()> {
        let mut changes = watcher(Api::<SignerGroup>::all(self.admin.clone()), watcher::Config::default())
            .default_backoff()
            .applied_objects()
            .boxed();
        let mut synced = BTreeSet::new();
        while synced.len() < self.groups.len() {
            // A watch can expire during a long run. It then starts again by itself.
            let Ok(group) = changes.next().await.context("the watch ended")? else { continue };
            if group
                .status
                .as_ref()
                .is_some_and(|status| status.has(ConditionType::Synced, ConditionStatus::True))
            {
                synced.insert(group.name_any());
            }
        }
        Ok(())
    }

    /// The operator's requests so far, without the watches that it began again. Only its account has this flow schema.
    async fn requests(&self) -> Result<f64> {
        let metrics = self.admin.request_text(http_get("/metrics")).await?;
        let sum = |name: &str, label: &str| -> f64 {
            let lines = metrics.lines().filter(|line| line.starts_with(name) && line.contains(label));
            lines.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).sum()
        };
        Ok(sum("apiserver_flowcontrol_dispatched_requests_total", "global-default")
            - sum("apiserver_request_total", "verb=\"WATCH\""))
    }
}

fn peak_mib(process: u32) -> Result<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status"))?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.strip_suffix("kB"));
    Ok(peak.context("the kernel does not show the peak of memory")?.trim().parse::<u64>()? / 1024)
}
