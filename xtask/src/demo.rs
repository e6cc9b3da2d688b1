//! `cargo xtask demo`: builds everything, lets a group on a cluster pay an event, and removes the cluster.

use std::{
    net::UdpSocket,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail};
use clap::{Args, ValueEnum};

use crate::{
    cluster,
    package::images::{self, Images},
    places::{self, Places},
    programs::{both, command, logged, on_path, output, streamed, succeeds},
    progress::say,
    scenarios::{self, Stage},
    setup::{self, Scope, Tools},
    workspace,
};

/// The name of the run, and that of the cluster in kind.
const RUN: &str = "demo";
const KIND: &str = "igra-demo";

/// The programs that every demo needs, and those that a demo on a cluster needs as well.
const PAYMENT: [&str; 2] = ["igra-signer", "igra-devnet"];
const CLUSTER: [&str; 3] = ["igra", "igra-operator", "igra-e2e"];

/// Run a signer group on a cluster, and pay a request through a real Kaspa node on simnet.
#[derive(Args, Debug)]
pub struct Demo {
    /// Which cluster to use [default: own, or none if this machine cannot run it].
    #[arg(long, value_enum)]
    cluster: Option<Where>,
    /// Leave everything running at the end.
    #[arg(long)]
    keep: bool,
    /// Only stop a demo that was started with --keep.
    #[arg(long, conflicts_with = "keep")]
    pub down: bool,
    /// The operator's image, in a registry from which your cluster can pull it (--cluster current).
    #[arg(long, required_if_eq("cluster", "current"))]
    operator_image: Option<String>,
    /// The signer's image, in a registry from which your cluster can pull it (--cluster current).
    #[arg(long, required_if_eq("cluster", "current"))]
    signer_image: Option<String>,
    /// An address of this machine that pods can reach. It is usually found automatically (--cluster current or kind).
    #[arg(long)]
    host_ip: Option<String>,
}

/// The cluster on which the demo runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Where {
    /// A one-node cluster on this machine, which is created for the demo and removed after it. Needs root.
    Own,
    /// The cluster of your kubeconfig. Uses your kubectl and helm.
    Current,
    /// A cluster created by kind. Uses your kind, kubectl and helm.
    Kind,
    /// No cluster: three signers and a Kaspa node run as processes on this machine. Needs no root.
    None,
}

impl Demo {
    /// # Errors
    /// A step failed. Everything that was started has been ended again.
    pub fn run(&self, places: &Places) -> Result<()> {
        if self.down {
            return self.end(places);
        }
        if self.cluster.is_none()
            && let Some(why) = cluster::obstacle()
        {
            say(format!("running the demo without a cluster, because a cluster cannot run here: {why}"));
            return self.without_cluster(places);
        }
        match self.place() {
            Where::Own => self.on_our_own(places),
            Where::Current => self.on_the_current(places),
            Where::Kind => self.on_kind(places),
            Where::None => self.without_cluster(places),
        }
    }

    fn place(&self) -> Where {
        self.cluster.unwrap_or(Where::Own)
    }

    fn without_cluster(&self, places: &Places) -> Result<()> {
        setup::provide_packages(places, Scope::Build)?;
        let programs = [&PAYMENT[..], if self.keep { &["igra"] } else { &[] }].concat();
        workspace::build(places, &programs)?;
        pay_without_cluster(places, self.keep)
    }

    fn on_our_own(&self, places: &Places) -> Result<()> {
        let is_first = !setup::has_kubernetes(places);
        // The build downloads what is still missing, and reports any error.
        let fetch = || {
            is_first && succeeds(&mut workspace::cargo(places, &["fetch", "--locked", "--target=host-tuple"]))
        };
        both(|| setup::provide_packages(places, Scope::Cluster), fetch).0?;
        workspace::build(places, &PAYMENT)?;
        // The first payment waits for nothing that only the cluster needs.
        let (tools, built) = both(
            || {
                if is_first {
                    pay_without_cluster(places, false)?;
                    say("this payment was made without a cluster; next, the demo runs on a cluster");
                }
                setup::provide_base_image(places)?;
                setup::provide_kubernetes(places, Scope::Cluster)
            },
            || workspace::build(places, &CLUSTER),
        );
        let tools = built.and(tools)?;
        let (mut cluster, images) = scenarios::cluster_and_images(places, &tools, RUN)?;
        let stage = Stage::on(&cluster, &images)?;
        say("images loaded");
        let done = scenarios::run_on(places, &tools, &cluster, &stage, &self.arguments());
        if done.is_ok() && self.keep {
            cluster.keep();
            say("the cluster is still running. To stop it, run: cargo xtask demo --down");
            println!("\n    export KUBECONFIG={}", cluster.kubeconfig().display());
        }
        done
    }

    fn on_the_current(&self, places: &Places) -> Result<()> {
        let (tools, kubeconfig) = (Tools::installed()?, current_kubeconfig()?);
        setup::provide_packages(places, Scope::Build)?;
        workspace::build(places, &[&PAYMENT[..], &["igra", "igra-e2e"]].concat())?;
        let stage = Stage {
            kubeconfig,
            operator_image: self.operator_image.clone().context("--operator-image is required")?,
            signer_image: self.signer_image.clone().context("--signer-image is required")?,
            host_address: self.host_ip.clone().map_or_else(own_address, Ok)?,
            folder: places::made(places.run("current"))?,
            second_kubeconfig: None,
            earlier: None,
            prometheus_operator: None,
            s3_server: None,
            vault: None,
            registry: None,
            service_account_key: None,
        };
        say(format!(
            "pods must reach this machine at {} (use --host-ip to set another address)",
            stage.host_address
        ));
        scenarios::run(places, &tools, &stage, &self.arguments())
    }

    fn on_kind(&self, places: &Places) -> Result<()> {
        if !on_path("kind") {
            bail!("kind is not installed (without --cluster kind, the demo creates its own cluster)");
        }
        images::check_libc()?;
        let tools = Tools::installed()?;
        setup::provide_packages(places, Scope::Images)?;
        workspace::build(places, &[&PAYMENT[..], &CLUSTER].concat())?;
        let images = images::make(places)?;
        let kind = KindCluster::up(places, self.keep)?;
        kind.load(&images)?;
        let stage = Stage {
            kubeconfig: kind.kubeconfig.clone(),
            operator_image: images.operator.name,
            signer_image: images.signer.name,
            host_address: self.host_ip.clone().map_or_else(kind_gateway, Ok)?,
            folder: places::made(places.run("kind"))?,
            second_kubeconfig: None,
            earlier: None,
            prometheus_operator: None,
            s3_server: None,
            vault: None,
            registry: None,
            service_account_key: None,
        };
        scenarios::run(places, &tools, &stage, &self.arguments())
    }

    fn end(&self, places: &Places) -> Result<()> {
        match self.place() {
            Where::Own => cluster::down_whoever_uses_it(places, RUN),
            Where::Kind => delete_kind(),
            Where::Current => {
                bail!("on your own cluster, remove the demo with helm uninstall and kubectl delete")
            }
            Where::None => bail!("to stop a demo without a cluster, press Ctrl-C in its terminal"),
        }
    }

    fn arguments(&self) -> Vec<&'static str> {
        match (self.keep, self.place()) {
            (true, _) => vec!["demo", "--keep"],
            // The other clusters are removed as a whole, so there is nothing to clean up in them.
            (false, Where::Current) => vec!["demo", "--clean-up"],
            (false, Where::Own | Where::Kind | Where::None) => vec!["demo"],
        }
    }
}

/// Runs the demo without a cluster, with processes on this machine.
fn pay_without_cluster(places: &Places, keep: bool) -> Result<()> {
    let mut devnet = command(workspace::built(places, "igra-devnet")?, &["up"]);
    devnet.args(keep.then_some("--keep"));
    streamed(&mut devnet)
}

/// A cluster created by kind. It is deleted when this value is dropped, unless it should be kept.
struct KindCluster {
    kubeconfig: PathBuf,
    keep: bool,
}

impl KindCluster {
    fn up(places: &Places, keep: bool) -> Result<KindCluster> {
        delete_kind()?;
        let kubeconfig = places::made(places.run("kind"))?.join("kubeconfig");
        let cluster = KindCluster { kubeconfig, keep };
        let mut create =
            command("kind", &["create", "cluster", "--name", KIND, "--wait", "2m", "--kubeconfig"]);
        logged(create.arg(&cluster.kubeconfig), &places.logs()?.join("kind.log"), "kind create cluster")?;
        Ok(cluster)
    }

    fn load(&self, images: &Images) -> Result<()> {
        for image in [&images.operator, &images.signer] {
            load_into_kind(&image.archive)?;
        }
        Ok(())
    }
}

impl Drop for KindCluster {
    fn drop(&mut self) {
        if !self.keep
            && let Err(error) = delete_kind()
        {
            say(format!("the kind cluster could not be deleted: {error:#}"));
        }
    }
}

fn load_into_kind(archive: &Path) -> Result<()> {
    output(command("kind", &["load", "image-archive", "--name", KIND]).arg(archive)).map(drop)
}

fn delete_kind() -> Result<()> {
    output(&mut command("kind", &["delete", "cluster", "--name", KIND])).map(drop)
}

/// The address of this machine in the network of kind's nodes: it is their gateway.
fn kind_gateway() -> Result<String> {
    let format = "{{range .IPAM.Config}}{{.Gateway}} {{end}}";
    let gateways = output(&mut command("docker", &["network", "inspect", "kind", "--format", format]))?;
    let gateway = gateways.split_whitespace().find(|address| address.contains('.'));
    gateway.map(str::to_string).context("kind's network has no IPv4 gateway: pass --host-ip")
}

fn current_kubeconfig() -> Result<PathBuf> {
    if let Some(file) = std::env::var_os("KUBECONFIG") {
        return Ok(file.into());
    }
    let home = std::env::var_os("HOME").context("neither KUBECONFIG nor HOME is set")?;
    let file = PathBuf::from(home).join(".kube/config");
    if !file.exists() {
        bail!(
            "--cluster current needs a kubeconfig: KUBECONFIG is not set and {} does not exist",
            file.display()
        );
    }
    Ok(file)
}

/// The address from which this machine would connect to the internet. Nothing is sent.
fn own_address() -> Result<String> {
    let socket = UdpSocket::bind("0.0.0.0:0")?;
    // This address is reserved for documentation. Any address behind the default route would do.
    socket.connect("192.0.2.1:9").context("this machine has no address of its own: pass --host-ip")?;
    Ok(socket.local_addr()?.ip().to_string())
}
