//! The command line of `cargo xtask`. Each command runs a function of another module.

use std::path::PathBuf;

use anyhow::Result;
use clap::{Args, Parser, Subcommand};

use crate::{
    checks::Test,
    clones,
    cluster::{self, Cluster},
    coverage::Coverage,
    demo::Demo,
    fuzz::Fuzz,
    generate,
    package::{Package, first_day, images},
    places::Places,
    programs::{command, streamed},
    scenarios::{self, E2e},
    setup::{self, Scope},
    workspace,
};

/// Develop Igra: prepare this machine, run the demo, run the tests.
///
/// Tools, images and logs are kept in ~/.cache/igra, or in the folder IGRA_CACHE.
#[derive(Parser, Debug)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
pub struct Cli {
    #[command(subcommand)]
    task: Task,
}

#[derive(Subcommand, Debug)]
enum Task {
    /// Install or build the tools that this machine lacks.
    Setup {
        /// Install only what is needed to build and test without a cluster.
        #[arg(long)]
        without_cluster: bool,
    },
    Demo(Demo),
    Test(Test),
    /// Run the end-to-end scenarios on a new cluster.
    E2e(E2e),
    /// Run the simulator: groups with random faults, for many seeds.
    Sim(Sim),
    /// Search all schedules of small groups for double payments and for states in which a payment is stuck for good.
    Prove(Prove),
    Package(Package),
    Fuzz(Fuzz),
    Coverage(Coverage),
    /// Measure how fast a group pays (release build).
    Bench(Bench),
    /// Write the files that are generated from others.
    Gen {
        /// Write nothing, and fail if a file is out of date.
        #[arg(long)]
        check: bool,
    },
    /// Run cargo with the build folder and the libraries of the other commands, so that nothing is compiled twice.
    Cargo {
        /// For example: test --workspace --test scenarios lists::
        #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
    /// Manage a Kubernetes cluster on this machine, for development. Needs root.
    #[command(subcommand)]
    Cluster(ClusterTask),
}

/// The options of the simulator.
#[derive(Args, Debug)]
struct Sim {
    /// How many seeds to run [default: 200, or no limit with --minutes].
    #[arg(long)]
    seeds: Option<u64>,
    /// The first seed, or with --trace the only one.
    #[arg(long)]
    seed: Option<u64>,
    /// Run an optimised build on all cores for this long, or until --seeds have run, and continue after a violation.
    /// Without --seed, the first seed is random.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    #[arg(conflicts_with_all = ["trace", "fingerprints"])]
    minutes: Option<u64>,
    /// Print everything that happens.
    #[arg(long)]
    trace: bool,
    /// Print a hash of each run. A change that only moves code leaves all of them as they are.
    #[arg(long)]
    fingerprints: bool,
    /// Print one line of JSON at the end.
    #[arg(long)]
    json: bool,
    /// Leave out a safety rule on purpose, for example anchor-off.
    #[arg(long, value_name = "RULE")]
    omitted_rule: Option<String>,
}

#[derive(Args, Debug)]
struct Prove {
    /// Passed to igra-prove, for example --quick, --list, --case NAME or --json.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<String>,
}

#[derive(Args, Debug)]
struct Bench {
    /// Measure only the whole group, and skip the benchmarks of single parts, which take some minutes.
    #[arg(long, group = "what")]
    group_only: bool,
    /// Measure the operator instead, on a real API server. Numbers of groups may follow [default: 1 10 100 1000].
    #[arg(long, group = "what")]
    operator: bool,
    /// Measure only single steps, and pass the arguments to igra-bench: a part, --save-baseline NAME or --baseline NAME.
    #[arg(long, group = "what")]
    steps: bool,
    /// Measure only the feed and the statement, and pass the arguments to igra-devnet books.
    #[arg(long, group = "what")]
    books: bool,
    /// Measure only the forwarder of deposits, and pass the arguments to igra-devnet deposits.
    #[arg(long, group = "what")]
    deposits: bool,
    /// Measure only the reserve, and pass the arguments to igra-devnet reserve.
    #[arg(long, group = "what")]
    reserve: bool,
    /// Measure only two mining pools, and pass the arguments to igra-devnet pool.
    #[arg(long, group = "what")]
    pool: bool,
    /// Measure only the disk space of deposits, and pass the arguments to igra-devnet disk.
    #[arg(long, group = "what")]
    disk: bool,
    /// Measure only what a payment costs after millions of others, and pass the arguments to igra-devnet history.
    #[arg(long, group = "what")]
    history: bool,
    /// Time only each feature through each interface, and pass the arguments to igra-devnet features.
    #[arg(long, group = "what")]
    features: bool,
    /// Passed to igra-devnet bench.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<String>,
}

#[derive(Subcommand, Debug)]
enum ClusterTask {
    /// Start the cluster and leave it running.
    Up {
        #[command(flatten)]
        name: Name,
        /// Add so many nodes, each with its own kubelet and network. Pods then run on these, and their PVCs follow them.
        #[arg(long, value_name = "NUMBER", default_value_t = 0)]
        workers: u8,
    },
    /// Let a worker die without notice, as in a power cut. It does not come back.
    Crash {
        /// Its name in Kubernetes, for example igra-dev-2.
        node: String,
    },
    /// Stop the cluster and remove everything except its logs.
    Down(Name),
    /// Show its processes.
    Status(Name),
    /// Print the path of its kubeconfig.
    Kubeconfig(Name),
    /// Load images into the cluster.
    Load {
        #[command(flatten)]
        name: Name,
        /// Archives of images. Without any, the operator's and the signer's image are made from the last build.
        archives: Vec<PathBuf>,
    },
}

#[derive(Args, Debug)]
struct Name {
    /// The name of the cluster. Clusters with different names can run at the same time.
    #[arg(long, default_value = "dev")]
    name: String,
}

impl Cli {
    /// # Errors
    /// The command failed.
    pub fn run(self) -> Result<()> {
        let places = Places::find()?;
        let _reserved = self.task.uses_build().then(|| clones::reserve_build(&places)).transpose()?;
        match self.task {
            Task::Setup { without_cluster } => set_up(&places, without_cluster),
            Task::Demo(demo) => demo.run(&places),
            Task::Test(test) => test.run(&places),
            Task::E2e(e2e) => play(&places, &e2e),
            Task::Sim(sim) => simulate(&places, &sim),
            Task::Prove(prove) => search(&places, &prove),
            Task::Package(package) => package.run(&places),
            Task::Fuzz(fuzz) => fuzz.run(&places),
            Task::Coverage(coverage) => coverage.run(&places),
            Task::Bench(bench) => measure(&places, &bench),
            Task::Gen { check } => generate_files(&places, check),
            Task::Cargo { arguments } => run_cargo(&places, &arguments),
            Task::Cluster(task) => task.run(&places),
        }
    }
}

impl Task {
    fn uses_build(&self) -> bool {
        match self {
            Task::Setup { .. } => false,
            Task::Demo(demo) => !demo.down,
            Task::Cluster(task) => matches!(task, ClusterTask::Load { .. }),
            _ => true,
        }
    }
}

impl ClusterTask {
    fn run(self, places: &Places) -> Result<()> {
        match self {
            ClusterTask::Up { name: Name { name }, workers } => {
                let tools = setup::setup(places, Scope::Cluster)?;
                let mut cluster = Cluster::with_workers(places, &tools, &name, workers)?;
                cluster.keep();
                println!("export KUBECONFIG={}", cluster.kubeconfig().display());
                println!("export PATH={}:$PATH", tools.kubernetes.display());
                Ok(())
            }
            ClusterTask::Crash { node } => cluster::crash(places, &node),
            ClusterTask::Down(Name { name }) => cluster::down(places, &name),
            ClusterTask::Status(Name { name }) => cluster::status(places, &name),
            ClusterTask::Kubeconfig(Name { name }) => {
                println!("{}", cluster::kubeconfig(places, &name)?.display());
                Ok(())
            }
            ClusterTask::Load { name: Name { name }, archives } => load(places, &name, archives),
        }
    }
}

fn set_up(places: &Places, without_cluster: bool) -> Result<()> {
    let scope = if without_cluster { Scope::Build } else { Scope::Cluster };
    let tools = setup::setup(places, scope)?;
    println!("Kubernetes programs: {}\nhelm: {}", tools.kubernetes.display(), tools.helm.display());
    Ok(())
}

fn play(places: &Places, e2e: &E2e) -> Result<()> {
    setup::provide_packages(places, Scope::Cluster)?;
    let usual = setup::provide_kubernetes(places, Scope::Cluster)?;
    let tools =
        e2e.kubernetes.map_or(Ok(usual), |version| setup::provide_kubernetes_version(places, version))?;
    workspace::build(places, &scenarios::PROGRAMS)?;
    match &e2e.packages {
        Some(packages) => first_day::run(places, &tools, packages),
        None => scenarios::run_on_new_cluster(places, &tools, e2e),
    }
}

fn simulate(places: &Places, sim: &Sim) -> Result<()> {
    setup::provide_packages(places, Scope::Build)?;
    let mut program = command(build_simulator(places, sim)?, &[]);
    let seeds = sim.seeds.or(sim.minutes.is_none().then_some(200));
    for (flag, number) in [("--seeds", seeds), ("--seed", sim.seed), ("--minutes", sim.minutes)] {
        if let Some(number) = number {
            program.args([flag, &number.to_string()]);
        }
    }
    if let Some(rule) = &sim.omitted_rule {
        program.arg("--omitted-rule").arg(rule);
    }
    program.args(sim.fingerprints.then_some("--fingerprints"));
    program.args(sim.trace.then_some("--trace"));
    program.args(sim.json.then_some("--json"));
    streamed(&mut program)
}

fn build_simulator(places: &Places, sim: &Sim) -> Result<PathBuf> {
    if sim.minutes.is_none() {
        workspace::build(places, &["igra-sim"])?;
        return workspace::built(places, "igra-sim");
    }
    // No other command shares this profile, so the features of the whole workspace would only add crates.
    let build = ["build", "--profile", "sim", "--package", "igra-sim", "--locked"];
    streamed(&mut workspace::cargo(places, &build))?;
    Ok(places.target.join("sim").join("igra-sim"))
}

fn search(places: &Places, prove: &Prove) -> Result<()> {
    setup::provide_packages(places, Scope::Build)?;
    workspace::build(places, &["igra-prove"])?;
    streamed(command(workspace::built(places, "igra-prove")?, &[]).args(&prove.arguments))
}

fn measure(places: &Places, bench: &Bench) -> Result<()> {
    setup::provide_packages(places, Scope::Build)?;
    if bench.operator {
        let tools = setup::provide_kubernetes(places, Scope::Build)?;
        let mut fleet =
            workspace::cargo(places, &["bench", "--workspace", "--locked", "--bench", "fleet", "--"]);
        return streamed(fleet.args(&bench.arguments).env("KUBEBUILDER_ASSETS", tools.kubernetes));
    }
    let mut build = workspace::cargo(places, &["build", "--release", "--workspace", "--locked"]);
    // That RocksDB is optimised too, and compiling another one takes longer than all the rest.
    workspace::link_installed_rocksdb(places, &mut build);
    build.args(["--bin", "igra-devnet", "--bin", "igra-signer", "--bin", "igra"]);
    let features = [
        ("books", bench.books),
        ("deposits", bench.deposits),
        ("reserve", bench.reserve),
        ("pool", bench.pool),
        ("disk", bench.disk),
        ("history", bench.history),
        ("features", bench.features),
    ];
    let feature = features.into_iter().find_map(|(name, is_chosen)| is_chosen.then_some(name));
    if !bench.group_only && feature.is_none() {
        build.args(["--bin", "igra-bench"]);
    }
    streamed(&mut build)?;
    let released = |name: &str| places.target.join("release").join(name);
    if let Some(feature) = feature {
        let mut devnet = command(released("igra-devnet"), &[feature]);
        if bench.features {
            setup::provide_scripts(places)?;
            devnet
                .env("IGRA_SCRIPTS", setup::scripts_folder(places))
                .env("IGRA_CLIENTS", places.root.join("clients"));
            devnet.env("PATH", setup::path_with_interpreters(places));
        }
        return streamed(devnet.args(&bench.arguments).env("IGRA_HISTORIES", places.cache.join("histories")));
    }
    if bench.steps {
        return streamed(command(released("igra-bench"), &[]).args(&bench.arguments));
    }
    if !bench.group_only {
        streamed(&mut command(released("igra-bench"), &[]))?;
    }
    streamed(command(released("igra-devnet"), &["bench"]).args(&bench.arguments))
}

fn generate_files(places: &Places, check: bool) -> Result<()> {
    setup::provide_packages(places, Scope::Build)?;
    workspace::build(places, &["igra-operator", "igra-signer"])?;
    let tools = setup::provide_kubernetes(places, Scope::Build)?;
    generate::run(places, &tools, check)
}

fn run_cargo(places: &Places, arguments: &[String]) -> Result<()> {
    setup::provide_packages(places, Scope::Build)?;
    streamed(&mut workspace::cargo(places, &arguments.iter().map(String::as_str).collect::<Vec<_>>()))
}

fn load(places: &Places, name: &str, archives: Vec<PathBuf>) -> Result<()> {
    cluster::kubeconfig(places, name)?;
    if !archives.is_empty() {
        return archives.iter().try_for_each(|archive| cluster::import(places, name, archive));
    }
    let images = images::make(places)?;
    for image in [images.operator, images.signer] {
        cluster::import(places, name, &image.archive)?;
        println!("{}", image.name);
    }
    Ok(())
}
