//! `igra init --dir`: creates the Secrets, and writes everything else into a Kustomize directory for the user to apply.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_config::{Owners, PolicyFile, SignedPolicy};
use igra_crds::{SignerGroup, checklist::Id, convert::group_of};
use igra_group::{Group, Network};
use serde_json::json;

use super::{
    Init,
    existing::pull_secrets,
    images::{self, Operator},
    manifests::{
        CERTIFICATE_FILE, GROUP_FILE, KASPAD_IMAGE, KUSTOMIZATION, Manifests, NodeManifests, POLICY_FILE,
        SHOP, nodes_namespace,
    },
    owners::draft,
};
use crate::{
    backup,
    cluster::Cluster,
    keys::{Credentials, companion::Given},
    policy::{Document, file, group_file},
    terminal::{Output, Progress},
};

#[derive(Args, Debug)]
pub struct DirectoryFlags {
    /// Write the manifests into this directory, for `kubectl apply -k`, instead of creating the group
    #[arg(long, value_name = "DIR", conflicts_with_all = ["succeeds", "policy"])]
    pub dir: Option<PathBuf>,
    /// Back up the payment history to this location
    #[arg(long, value_name = "s3://BUCKET/PREFIX", requires = "bucket_env", conflicts_with = "succeeds")]
    pub bucket: Option<String>,
    /// A file with the bucket's AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION, one NAME=VALUE per line
    #[arg(long, value_name = "FILE", requires = "bucket")]
    pub bucket_env: Option<PathBuf>,
    /// The image of the simnet node [default: devnet, in the registry of the operator's signer image]
    #[arg(long, value_name = "IMAGE", requires = "dir", conflicts_with = "node")]
    simnet_image: Option<String>,
    /// The kaspad image of the members' nodes, best with its digest [default: a tag of docker.io/kaspanet/rusty-kaspad]
    #[arg(long, value_name = "IMAGE", requires = "dir", conflicts_with_all = ["node", "simnet_image"], value_parser = images::reference)]
    node_image: Option<String>,
    /// The signer image that runs the nodes' readiness probe [default: the operator's]
    #[arg(long, value_name = "IMAGE", requires = "dir", conflicts_with = "node", value_parser = images::reference)]
    probe_image: Option<String>,
}

/// What the directory needs from outside. It is gathered before any key is created.
pub struct Directory<'a> {
    pub path: &'a Path,
    nodes: Option<NodeManifests>,
    pub has_cert_manager: bool,
}

impl Init {
    pub(super) async fn prepare_directory(&self, cluster: &Cluster) -> Result<Option<Directory<'_>>> {
        let Some(path) = &self.directory.dir else { return Ok(None) };
        for secret in self.directory.bucket_env.iter().chain([&self.backup]) {
            ensure!(
                !resolved(secret)?.starts_with(resolved(path)?),
                "{} must not be inside {}, which is meant for Git",
                secret.display(),
                path.display()
            );
        }
        ensure!(
            path.join(GROUP_FILE).exists()
                || !path.join(KUSTOMIZATION).exists() && !path.join(POLICY_FILE).exists(),
            "{} already has other manifests: choose another --dir",
            path.display()
        );
        let nodes = match self.node.is_empty() && !path.join(KUSTOMIZATION).exists() {
            true => Some(self.nodes(Operator::find(cluster).await.as_ref())?),
            false => None,
        };
        // An earlier run has decided who issues the certificate. A CA in the namespace would be lost with it.
        let has_cert_manager = match path.join(KUSTOMIZATION).exists() {
            true => path.join(CERTIFICATE_FILE).exists(),
            false if self.is_production() || self.accept.contains(&Id::Tls) => false,
            false => cluster.has_api("cert-manager.io").await?,
        };
        Ok(Some(Directory { path, nodes, has_cert_manager }))
    }

    /// Whether the directory runs one simnet node, with a miner and a faucet, for all members.
    pub(super) fn has_faucet(&self) -> bool {
        self.network() == Network::Simnet && self.node.is_empty() && self.directory.node_image.is_none()
    }

    fn nodes(&self, operator: Option<&Operator>) -> Result<NodeManifests> {
        let (flags, has_faucet) = (&self.directory, self.has_faucet());
        let image = match has_faucet {
            true => flags.simnet_image.clone().map_or_else(|| images::simnet(operator), Ok)?,
            false => flags.node_image.as_deref().unwrap_or(KASPAD_IMAGE).to_owned(),
        };
        let probe_image = flags.probe_image.clone().map_or_else(|| images::probe(operator), Ok)?;
        Ok(NodeManifests { has_faucet, image, probe_image })
    }

    /// A file that exists stays as it is, because people edit and sign these files. Returns the group in the directory.
    pub(super) fn write_directory(
        &self,
        Directory { path, nodes, has_cert_manager }: &Directory<'_>,
        (group, owners): (&SignerGroup, Option<&Owners>),
        access: &Credentials,
        progress: &Progress,
    ) -> Result<SignerGroup> {
        let key = access.approver()?.context("your approver key is missing")?.public_key();
        let (name, nodes, has_cert_manager) = (self.approver_name(), nodes.clone(), *has_cert_manager);
        let mut files =
            Manifests { nodes, has_cert_manager, ..self.manifests(group, (&name, &key)) }.files()?;
        if path.join(KUSTOMIZATION).exists() {
            progress.warn(format!("{} was not changed: edit its files to change a setting", path.display()));
            files.clear();
        }
        fs::create_dir_all(path).with_context(|| format!("could not create {}", path.display()))?;
        for (name, text) in files.into_iter().filter(|(name, _)| !path.join(name).exists()) {
            match owners.filter(|_| name == POLICY_FILE) {
                Some(owners) => write_signed(&path.join(name), &text, |rules| {
                    self.sign_as_creator(draft(owners, group, rules)?, access)
                })?,
                None => crate::file::replace(&path.join(name), text.as_bytes())?,
            }
            progress.done(path.join(name).display().to_string());
        }
        Ok(group_file::resource(&path.join(GROUP_FILE))?.0)
    }

    /// What to edit, where the group that an earlier run wrote does not fit these arguments.
    pub(super) fn advice_on_files(
        &self,
        path: &Path,
        written: &SignerGroup,
        for_backup: &Given,
    ) -> impl Iterator<Item = String> + use<> {
        let secrets = self.has_other_pull_secrets(written).then(|| {
            format!(
                "--image-pull-secret was not applied: set imagePullSecrets to {} for the group and its Kaspa nodes in {}",
                json!(Vec::from_iter(self.image_pull_secret.iter().map(|name| json!({"name": name})))),
                path.display()
            )
        });
        let port = backup::port::blocked(&written.spec, &for_backup.egress_ports())
            .map(|(problem, fix)| format!("{problem}: {fix} in {}", path.join(GROUP_FILE).display()));
        secrets.into_iter().chain(port)
    }

    /// New manifests would replace the settings and the policy of a group that runs.
    pub(super) fn print_is_applied(
        &self,
        path: &Path,
        group: &SignerGroup,
        progress: &Progress,
    ) -> Result<()> {
        let (file, running) = (path.join(GROUP_FILE), group_of(&group.spec).map(|it| it.id()));
        let found = group_file::resource(&file).ok().filter(|(_, wallet)| Some(wallet.id()) == running);
        let (written, wallet) = found.with_context(|| {
            format!(
                "{} does not describe the existing group {}, and --dir is only for a new one",
                file.display(),
                self.name
            )
        })?;
        self.advice_on_files(path, &written, &Given::default()).for_each(|advice| progress.warn(advice));
        if !self.print_address(path, &wallet) {
            println!(
                "To change the group, edit the files in {0}, and run: kubectl apply -k {0}",
                path.display()
            );
        }
        Ok(())
    }

    /// Returns whether that was the whole output.
    fn print_address(&self, path: &Path, wallet: &Group) -> bool {
        let (id, address) = (wallet.id(), wallet.wallet().address().to_string());
        match self.output {
            Output::Json => println!(
                "{}",
                json!({"namespace": self.namespace, "group": self.name, "groupId": id, "address": address, "dir": path})
            ),
            Output::Text => println!("\nThe group's address: {address}\n"),
        }
        self.output == Output::Json
    }

    pub(super) fn print_next_steps(
        &self,
        path: &Path,
        written: &SignerGroup,
        wallet: &Group,
        owners: Option<&Owners>,
    ) {
        let has_owners = owners.is_some();
        let (name, namespace, dir) = (&self.name, &self.namespace, path.display());
        if self.print_address(path, wallet) {
            return;
        }
        let (policy, is_simnet) = (path.join(POLICY_FILE), self.network() == Network::Simnet);
        let (policy, keys) = (policy.display(), self.backup.display());
        let recipient = if is_simnet { SHOP.0 } else { "ADDRESS" };
        // A new Kaspa node takes hours to sync.
        let timeout = if is_simnet { "10m" } else { "24h" };
        let (has_faucet, secrets) = (self.has_faucet(), pull_secrets(written).join(", "));
        let namespaces = match self.node.is_empty() {
            true => format!("the namespaces {namespace} and {}", nodes_namespace(namespace, name)),
            false => format!("the namespace {namespace}"),
        };
        let steps = [
            (!has_faucet || has_owners).then(|| format!("Set your limits in {policy}, and add each recipient:\n   igra policy add-recipient {policy} ADDRESS")),
            self.is_creator_owner.then(|| format!("If you have edited the policy by hand, sign it:\n   igra policy sign {policy}")),
            (has_owners && !self.is_creator_owner).then(|| format!("Each owner signs the policy:\n   igra policy sign {policy} --key KEY")),
            Some(format!("Read the files in {dir}, and apply them:\n   kubectl apply -k {dir}")),
            (!secrets.is_empty()).then(|| format!("Create each pull Secret ({secrets}) in {namespaces}.")),
            has_owners
                .then(|| format!("Tell the new members that this is the newest policy:\n   igra policy confirm {policy} --group {name} --timeout {timeout}")),
            Some(format!(
                "Wait for the members, and for their Kaspa nodes:\n   kubectl wait signergroup {name} -n \
                 {namespace} --for=condition=Ready --timeout {timeout}"
            )),
            (!is_simnet || self.production).then(|| format!("Check the group and its key backups:\n   igra check {name} --keys {keys}")),
            Some(format!("Move the files in {keys} to safe offline locations.")),
            (!has_faucet).then(|| "Only when the check has passed, send a small amount to the group's address.".to_owned()),
            Some(format!("Pay:\n   igra pay {recipient} 1.5 --group {name}")),
        ];
        println!("Next:");
        for (number, step) in (1..).zip(steps.into_iter().flatten()) {
            println!("{number}. {step}");
        }
        self.print_advice(written, owners);
    }
}

impl Directory<'_> {
    /// New keys would not be those of an existing directory, and their backups could later overwrite the real ones.
    pub fn check_has_keys(&self, mut backups: impl Iterator<Item = PathBuf>) -> Result<()> {
        let file = self.path.join(GROUP_FILE);
        let Some(missing) = backups.find(|backup| file.exists() && !backup.exists()) else { return Ok(()) };
        anyhow::bail!(
            "{} describes a wallet with other keys, or its key backup {} is missing: choose another --dir, or \
             specify the key backups with --backup",
            file.display(),
            missing.display()
        )
    }

    /// Fails if the directory describes another wallet.
    pub fn check_is_for(&self, wallet: &Group) -> Result<()> {
        let file = self.path.join(GROUP_FILE);
        let found = file.exists().then(|| group_file::resource(&file)).transpose()?;
        ensure!(
            found.is_none_or(|(_, found)| wallet.id() == found.id()),
            "{} describes a wallet with other keys: choose another --dir",
            file.display()
        );
        Ok(())
    }
}

/// The operator cannot read the bucket's URL in the Secret, so the group must name its port.
pub fn with_bucket_ports(group: &SignerGroup, for_backup: &Given) -> SignerGroup {
    let mut group = group.clone();
    if let Some(backup) = &mut group.spec.backup {
        backup.companion.egress_ports.extend(for_backup.egress_ports());
    }
    group
}

/// The policy with its `spec.signed`, so that the owners need no further file.
fn write_signed(path: &Path, text: &str, sign: impl Fn(&PolicyFile) -> Result<SignedPolicy>) -> Result<()> {
    let unsigned = tempfile::NamedTempFile::new()?;
    fs::write(
        &unsigned,
        format!("# Do not edit spec.signed: `igra policy sign` writes it from the other fields.\n{text}"),
    )?;
    let Document::Resource { yaml, rules, .. } = Document::read(unsigned.path())? else {
        unreachable!("the template is a GroupPolicy");
    };
    file::write_like(unsigned.path(), path, &sign(&rules)?, yaml)
}

/// An absolute path without links, as far as it exists.
fn resolved(path: &Path) -> Result<PathBuf> {
    let path = std::path::absolute(path)?;
    let resolve = |start: &Path| Some(start.canonicalize().ok()?.join(path.strip_prefix(start).ok()?));
    Ok(path.ancestors().find_map(resolve).unwrap_or_else(|| path.clone()))
}

#[cfg(test)]
mod tests;
