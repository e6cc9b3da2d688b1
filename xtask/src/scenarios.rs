//! Runs `igra-e2e`, the program with the demo and the end-to-end tests. It can only be built after setup, so xtask runs
//! it as a separate program and passes all settings in environment variables.

use std::{fs, path::PathBuf, process::Command};

use anyhow::{Result, bail};
use clap::Args;
use serde_json::Value;

use crate::{
    cluster::Cluster,
    package::images::{self, Images},
    places::{self, Places},
    programs::{Interrupted, both, command, output, streamed, streamed_noting},
    progress::say,
    released::{self, Earlier},
    setup::{self, Kubernetes, Tools},
    workspace,
};

/// Another name of the signer's image, so that a scenario can change a group's image.
const NEXT_SIGNER: &str = "igra.dev/signer:next";
/// The same for the image of the simnet node.
const NEXT_DEVNET: &str = "igra.dev/devnet:next";
/// One for each member of a 3-of-4 group, and a spare.
const WORKERS: u8 = 5;

/// The programs that scenarios run.
pub const PROGRAMS: [&str; 5] = ["igra", "igra-devnet", "igra-e2e", "igra-operator", "igra-signer"];

#[derive(Args, Debug, Default)]
pub struct E2e {
    /// Run only the scenarios whose name contains this text.
    pub name: Option<String>,
    /// Also run those that take more than a minute.
    #[arg(long)]
    pub all: bool,
    /// Instead, install this commit, and upgrade to the present code while a group pays.
    #[arg(long, value_name = "COMMIT", conflicts_with_all = ["name", "all"])]
    pub upgrade_from: Option<String>,
    /// Instead, install the packages in this folder, and follow the page for the first day.
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["name", "all", "upgrade_from"])]
    pub packages: Option<PathBuf>,
    /// The version of Kubernetes [default: 1.34 with conda-forge, otherwise 1.35].
    #[arg(long, value_enum, value_name = "VERSION")]
    pub kubernetes: Option<Kubernetes>,
    /// `cargo xtask test` selects scenarios by their suite.
    #[arg(skip)]
    pub suite: Option<&'static str>,
}

impl E2e {
    /// The selected rows of `testing/e2e/src/scenarios/table.rs`. There is at least one.
    pub fn scenarios(&self, places: &Places) -> Result<Vec<Value>> {
        let mut list = command(workspace::built(places, "igra-e2e")?, &["list"]);
        Ok(serde_json::from_str(&output(list.args(self.selection()))?)?)
    }

    fn selection(&self) -> Vec<&str> {
        let mut arguments = Vec::from_iter(self.all.then_some("--all"));
        arguments.extend(self.name.iter().flat_map(|name| ["--only", name]));
        arguments.extend(self.suite.iter().flat_map(|suite| ["--suite", suite]));
        arguments
    }
}

/// The cluster on which a scenario runs, with its images.
#[derive(Clone, Debug)]
pub struct Stage {
    pub kubeconfig: PathBuf,
    pub operator_image: String,
    pub signer_image: String,
    /// An address of this machine that pods can reach.
    pub host_address: String,
    /// Files and logs of the run.
    pub folder: PathBuf,
    pub second_kubeconfig: Option<PathBuf>,
    pub earlier: Option<Earlier>,
    pub prometheus_operator: Option<PathBuf>,
    pub s3_server: Option<PathBuf>,
    pub vault: Option<PathBuf>,
    /// The registry to which the images and the chart were pushed.
    pub registry: Option<String>,
    /// The public key with which Vault verifies the cluster's tokens.
    pub service_account_key: Option<PathBuf>,
}

impl Stage {
    /// A cluster of our own, with the images loaded.
    pub fn on(cluster: &Cluster, images: &Images) -> Result<Stage> {
        cluster.import(&images.operator.archive)?;
        cluster.import(&images.signer.archive)?;
        cluster.tag(&images.signer.name, NEXT_SIGNER)?;
        let (operator_image, signer_image) = (images.operator.name.clone(), images.signer.name.clone());
        Ok(Stage { operator_image, signer_image, ..Stage::bare(cluster)? })
    }

    /// A cluster of our own, for a scenario that finds its images by itself.
    pub fn bare(cluster: &Cluster) -> Result<Stage> {
        Ok(Stage {
            kubeconfig: cluster.kubeconfig(),
            operator_image: String::new(),
            signer_image: String::new(),
            host_address: cluster.host_address(),
            folder: places::made(cluster.logs().join("scenarios"))?,
            second_kubeconfig: None,
            earlier: None,
            prometheus_operator: None,
            s3_server: None,
            vault: None,
            registry: None,
            service_account_key: Some(cluster.service_account_key()),
        })
    }

    fn failure_file(&self) -> PathBuf {
        self.folder.join("failure.txt")
    }
}

/// Runs the program on a cluster that is there only for this run. Scenarios that need workers get another one afterwards.
pub fn run_on_new_cluster(places: &Places, tools: &Tools, e2e: &E2e) -> Result<()> {
    let (on_workers, others): (Vec<_>, Vec<_>) =
        e2e.scenarios(places)?.into_iter().partition(|one| has_need(one, "Workers"));
    for (scenarios, workers) in [(others, 0), (on_workers, WORKERS)] {
        if !scenarios.is_empty() {
            run_with_workers(places, tools, e2e, &scenarios, workers)?;
        }
    }
    Ok(())
}

fn has_need(scenario: &Value, need: &str) -> bool {
    scenario["needs"].as_array().into_iter().flatten().any(|it| it == need)
}

fn run_with_workers(
    places: &Places,
    tools: &Tools,
    e2e: &E2e,
    scenarios: &[Value],
    workers: u8,
) -> Result<()> {
    let needs = |need: &str| scenarios.iter().any(|one| has_need(one, need));
    let prometheus_operator =
        needs("PrometheusOperator").then(|| setup::provide_prometheus_operator(places)).transpose()?;
    let s3_server = needs("S3").then(|| setup::provide_s3_server(places)).transpose()?;
    let vault = needs("Vault").then(|| setup::provide_vault(places)).transpose()?;
    needs("Scripts").then(|| setup::provide_scripts(places)).transpose()?;
    needs("Prometheus").then(|| setup::provide_prometheus(places)).transpose()?;
    let (cluster, images) = workers_and_images(places, tools, "test", workers)?;
    let mut stage = Stage { prometheus_operator, s3_server, vault, ..Stage::on(&cluster, &images)? };
    if needs("DevnetImage") {
        let devnet = images::make_devnet(places)?;
        cluster.import(&devnet.archive)?;
        cluster.tag(&devnet.name, &images.signer.name.replace("/signer:", "/devnet:"))?;
        cluster.tag(&devnet.name, NEXT_DEVNET)?;
    }
    let second = needs("SecondCluster").then(|| Cluster::up(places, tools, "second")).transpose()?;
    if let Some(second) = &second {
        cluster.connect(second)?;
        stage.second_kubeconfig = Some(Stage::on(second, &images)?.kubeconfig);
    }
    stage.earlier =
        e2e.upgrade_from.as_ref().map(|commit| released::load(places, commit, &cluster)).transpose()?;
    say("images loaded");
    let mut arguments = vec![if stage.earlier.is_some() { "upgrade" } else { "test" }];
    arguments.extend(e2e.selection());
    arguments.extend((workers > 0).then_some("--on-workers"));
    let (done, logs) = (run_on(places, tools, &cluster, &stage, &arguments), cluster.logs());
    drop((second, cluster));
    // The next suite's cluster would delete them.
    if let Some(suite) = e2e.suite.filter(|_| done.is_err()) {
        let kept = places::made(places.cache.join("failed"))?.join(suite);
        places::remove(&kept)?;
        fs::rename(logs, &kept)?;
        say(format!("the cluster's logs were moved to {}", kept.display()));
    }
    done
}

/// Starts a cluster, and makes the images meanwhile.
pub fn cluster_and_images(places: &Places, tools: &Tools, name: &str) -> Result<(Cluster, Images)> {
    workers_and_images(places, tools, name, 0)
}

fn workers_and_images(places: &Places, tools: &Tools, name: &str, workers: u8) -> Result<(Cluster, Images)> {
    setup::provide_base_image(places)?;
    let (cluster, images) =
        both(|| Cluster::with_workers(places, tools, name, workers), || images::make(places));
    Ok((cluster?, images?))
}

/// Runs the program on our own cluster. The cluster records it, so that both end together.
pub fn run_on(
    places: &Places,
    tools: &Tools,
    cluster: &Cluster,
    stage: &Stage,
    arguments: &[&str],
) -> Result<()> {
    // The reason of an earlier failure must not be taken for that of this run.
    let _ = fs::remove_file(stage.failure_file());
    let done = streamed_noting(&mut program(places, tools, stage, arguments)?, |pid| cluster.adopt(pid));
    if done.as_ref().is_err_and(|error| !error.is::<Interrupted>()) {
        say(format!("state of the cluster after the failure: {}", cluster.describe().display()));
        say(format!("logs of the cluster, the pods and the run: {}", cluster.logs().display()));
        // CI often shows only the end of the output, so the reason is repeated there.
        if let Ok(reason) = fs::read_to_string(stage.failure_file()) {
            bail!("{}", reason.trim_end());
        }
    }
    done
}

/// Runs the program on somebody else's cluster.
pub fn run(places: &Places, tools: &Tools, stage: &Stage, arguments: &[&str]) -> Result<()> {
    streamed(&mut program(places, tools, stage, arguments)?)
}

fn program(places: &Places, tools: &Tools, stage: &Stage, arguments: &[&str]) -> Result<Command> {
    let mut program = command(workspace::built(places, "igra-e2e")?, arguments);
    program
        .current_dir(&places.root)
        .env("KUBECONFIG", &stage.kubeconfig)
        .env("IGRA_KUBECTL", tools.kube("kubectl"))
        .env("IGRA_HELM", &tools.helm)
        .env("IGRA_CHART", places.root.join("charts/igra-operator"))
        .env("IGRA_OPERATOR_IMAGE", &stage.operator_image)
        .env("IGRA_SIGNER_IMAGE", &stage.signer_image)
        .env("IGRA_NEXT_SIGNER_IMAGE", NEXT_SIGNER)
        .env("IGRA_BIN", workspace::built(places, "igra")?)
        .env("IGRA_DEVNET_BIN", workspace::built(places, "igra-devnet")?)
        // This path leads to the running program even after a build has replaced its file.
        .env("IGRA_XTASK", format!("/proc/{}/exe", std::process::id()))
        .env("IGRA_PROMETHEUS", setup::PROMETHEUS.folder(places).join("prometheus"))
        .env("IGRA_SCRIPTS", setup::scripts_folder(places))
        .env("PATH", setup::path_with_interpreters(places))
        .env("IGRA_HOST_IP", &stage.host_address)
        .env("IGRA_FAILURE_FILE", stage.failure_file())
        .env("IGRA_RUN_DIR", &stage.folder);
    program.envs(stage.second_kubeconfig.iter().map(|file| ("IGRA_SECOND_KUBECONFIG", file)));
    program.envs(stage.prometheus_operator.iter().map(|folder| ("IGRA_PROMETHEUS_OPERATOR", folder)));
    program.envs(stage.s3_server.iter().map(|program| ("IGRA_SEAWEEDFS", program)));
    program.envs(stage.registry.iter().map(|registry| ("IGRA_REGISTRY", registry)));
    program.envs(stage.vault.iter().map(|program| ("IGRA_VAULT_BIN", program)));
    program.envs(stage.service_account_key.iter().map(|file| ("IGRA_SERVICE_ACCOUNT_KEY", file)));
    if let Some(Earlier { chart, images }) = &stage.earlier {
        program
            .env("IGRA_EARLIER_CHART", chart)
            .env("IGRA_EARLIER_OPERATOR_IMAGE", &images.operator.name)
            .env("IGRA_EARLIER_SIGNER_IMAGE", &images.signer.name);
    }
    Ok(program)
}
