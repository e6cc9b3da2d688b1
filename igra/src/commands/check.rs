//! `igra check`: runs the production checklist against a group or its manifests, and changes nothing.

mod backup_port;
mod bucket;
mod kaspa_nodes;
mod key_backups;
mod manifests;
mod member_files;
mod running;

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_crds::{
    checklist::{Id, Item, ItemStatus, Settings},
    convert::group_of,
    role::Role,
};
use kube::ResourceExt;
use serde_json::json;

use self::running::RunningGroup;
use crate::{
    checklist::{one_of, table},
    cluster::{ClusterFlags, GroupName},
    keys::{Passphrase, companion::Given},
    policy::group_file,
    terminal::Output,
};

pub const EXAMPLES: &str = "Examples:
  igra check treasury
  igra check treasury --keys /media/safe/treasury-alpha.yaml
  igra check --dir production --output json

The command fails if an item is unmet. For a running group, it also fails if an item could not be checked. Manifests
cannot show every item, so with --dir an unknown item is no failure. A warning is never a failure,
and neither is an item in the SignerGroup's spec.acceptedRisks.
docs/go-to-production.md lists what only a person can judge.";

#[derive(Args, Debug)]
pub struct Check {
    #[command(flatten)]
    group: GroupName,
    /// Check the manifests in this directory instead of a running group. A Kustomization needs kubectl
    #[arg(long, value_name = "DIR", conflicts_with_all = ["namespace", "context"])]
    dir: Option<PathBuf>,
    /// Without Kubernetes: a member's config.yaml; repeat for each member. A manifest stands for its directory
    #[arg(long, value_name = "FILE", conflicts_with_all = ["group", "namespace", "context", "dir", "keys", "bucket_env"])]
    config: Vec<PathBuf>,
    /// Also test this key backup, or the group's key backups in this directory; repeat for more
    #[arg(long, value_name = "FILE|DIR")]
    keys: Vec<PathBuf>,
    #[command(flatten)]
    passphrase: Passphrase,
    /// The file with the backup's S3 settings, to read the bucket and check its port [default: the backup's Secret]
    #[arg(long, value_name = "FILE")]
    bucket_env: Option<PathBuf>,
    /// Items whose risk you accept, so that they cause no failure
    #[arg(long, value_name = "ITEMS", value_delimiter = ',', value_parser = one_of(Id::ALL))]
    accept: Vec<Id>,
    #[command(flatten)]
    target: ClusterFlags,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Check {
    pub async fn run(self) -> Result<()> {
        let mut dir = self.dir.clone();
        if let Some(first) = self.config.first() {
            if group_file::manifests(first)?.is_empty() {
                return self.report("the group", member_files::items(&self.config)?, false);
            }
            dir = std::path::absolute(first)?.parent().map(PathBuf::from);
        }
        let (group, policy, running, of_nodes) = match &dir {
            Some(folder) => {
                let (group, policy, documents) = manifests::read(folder, self.group.given())?;
                let of_nodes = kaspa_nodes::in_manifests(&group.spec, &documents);
                (group, policy, None, of_nodes)
            }
            None => {
                let (cluster, group) = self.target.group(self.group.given()).await?;
                let name = &group.spec.policy_ref.name;
                let policy = cluster.policies().get(name).await;
                let policy = policy.with_context(|| format!("could not read the GroupPolicy {name}"))?;
                let running = RunningGroup::read(&cluster, &group, self.bucket_env.as_deref()).await;
                let of_nodes = kaspa_nodes::in_cluster(&group.spec, &cluster).await;
                (group, policy, Some(running), of_nodes)
            }
        };
        let name = group.name_any();
        let wallet = group_of(&group.spec).with_context(|| format!("the SignerGroup {name} is not valid"))?;
        let settings = Settings::new(&group.spec, &wallet, &policy.spec);
        let (mut items, of_running) = (settings.items(), running::items(&settings, running.as_ref()));
        // What a running group shows of an item replaces what its manifests promise.
        items.retain(|item| item.status != ItemStatus::Met || of_running.iter().all(|it| it.id != item.id));
        items.extend(of_running);
        // A running group shows whether its backups succeed.
        if running.is_none() || self.bucket_env.is_some() {
            let ports = Given::variables(Role::Backup, self.bucket_env.as_deref())?.egress_ports();
            items.extend(backup_port::item(&group.spec, self.bucket_env.is_some().then_some(&ports)));
        }
        items.extend(of_nodes);
        for place in &self.keys {
            items.extend(key_backups::items(&name, &settings, place, &self.passphrase));
        }
        for item in items.iter_mut().filter(|item| item.status == ItemStatus::Warning) {
            if group.spec.accepted_risks.contains(&item.id) {
                item.status = ItemStatus::Accepted;
            }
        }
        self.report(&name, items, running.is_some())
    }

    fn report(&self, name: &str, mut items: Vec<Item>, is_running: bool) -> Result<()> {
        for item in items.iter_mut().filter(|it| it.status != ItemStatus::Met && self.accept.contains(&it.id))
        {
            item.status = ItemStatus::Accepted;
        }
        let fails = |item: &&Item| {
            item.status == ItemStatus::Unmet || item.status == ItemStatus::Unknown && is_running
        };
        let failed = items.iter().filter(fails).count();
        match self.output {
            Output::Json => println!("{}", json!({"group": name, "passed": failed == 0, "items": items})),
            Output::Text => self.print(&items),
        }
        ensure!(
            failed == 0,
            "{name} is not ready for production: it fails {failed} of {} items",
            items.len()
        );
        Ok(())
    }

    fn print(&self, items: &[Item]) {
        print!("{}", table(items));
        if self.keys.is_empty() && self.config.is_empty() {
            println!("\nTo test your key backups too, add --keys FILE.");
        }
    }
}
