//! `igra init`: creates a group, from an empty namespace to signers that are ready.

mod checklist;
mod checks;
mod companions;
mod create;
mod creator;
mod directory;
mod existing;
mod finish;
mod images;
mod manifests;
mod objects;
mod owners;
mod predecessor;
mod takeover;

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_config::Owners;
use igra_crds::{checklist::Id, role::Role};
use igra_group::{Depths, Group, Member, MemberKey, Network, SignatureScheme};
use kube::ResourceExt;

use self::{
    create::create_as_applied,
    directory::{DirectoryFlags, with_bucket_ports},
    predecessor::Predecessor,
};
use crate::{
    cluster::{ClusterFlags, GroupName},
    keys::{
        Credentials, Joined, KeyLocations, KeysAre, Passphrase, Wrapping, access_request::person,
        companion::Given, entries, member,
    },
    terminal::{Output, Progress},
};

/// The limits of a new policy.
const FIRST_MAX_KAS: &str = "100";
const FIRST_DAY_KAS: &str = "1000";

pub const EXAMPLES: &str = "Examples:
  igra init treasury --network simnet --threshold 2 --members alpha,beta,gamma --dir treasury
  igra init treasury --network mainnet --threshold 3 --members alpha,beta,gamma,delta --dir production \\
    --bucket s3://BUCKET/igra --bucket-env s3.env
  igra init treasury --network testnet-10 --threshold 3 --entry alpha.yaml --entry beta.yaml --entry gamma.yaml \\
    --entry delta.yaml --node grpc://kaspad:16210 --expose LoadBalancer
  igra init treasury2 --succeeds treasury --threshold 2 --members alpha,beta,delta

The members' keys are generated on this machine, written to encrypted key backups in the directory `keys`, and then
stored in Secrets. Move the key backups to a safe offline location. Your own tokens and approver key are stored in
~/.config/igra.

On mainnet, the group gets TLS, closed ports and a policy with limits, and you become its owner and its guardian. The
passphrase of the key backups also encrypts your keys. The command refuses a group that would fail `igra check`.

With --dir, the command creates only the namespace and the Secrets. It writes the group, its policy, its certificate
and its Kaspa nodes into a directory that is safe to commit. Without --dir, it creates the group itself.

After an interruption, run the command again: it continues, and leaves existing resources unchanged.

A group that spans several clusters needs the member entries of all members, which `igra keys join` prints.
With --owners and without --dir, the first run writes a policy to sign, and the next run creates the group.
With --succeeds, run `igra move` afterwards to move the funds to the new group.";

#[derive(Args, Debug)]
pub struct Init {
    #[command(flatten)]
    group: GroupName,
    #[arg(skip)]
    name: String,
    #[arg(skip)]
    namespace: String,
    /// Whether the cluster chooses the user of each pod.
    #[arg(skip)]
    has_assigned_users: bool,
    /// Whether the person who runs the command becomes the one owner.
    #[arg(skip)]
    is_creator_owner: bool,
    #[arg(skip)]
    old: Option<Box<Predecessor>>,
    /// The group to replace. The new group inherits its namespace, settings, policy, owners and tokens
    #[arg(long, value_name = "GROUP", conflicts_with_all = ["network", "approver", "storage", "storage_class", "access_mode"])]
    succeeds: Option<String>,
    /// Take over the old group's Service after the move, so that its clients keep their URL. It then serves the new feed
    #[arg(long, requires = "succeeds", conflicts_with = "network")]
    inherit_service: bool,
    /// The Kaspa network: mainnet, testnet-10, devnet or simnet
    #[arg(long, value_name = "NETWORK", required_unless_present = "succeeds")]
    network: Option<Network>,
    /// Follow mainnet's rules on a test network, to rehearse
    #[arg(long)]
    production: bool,
    /// Items of `igra check` whose risk you accept. With owners, tls or network-policy, the group does not get that
    #[arg(long, value_name = "ITEMS", value_delimiter = ',', value_parser = crate::checklist::one_of(Id::RISKS))]
    accept: Vec<Id>,
    /// How many members must sign a payment
    #[arg(long, value_name = "NUMBER")]
    threshold: u8,
    /// The names of the members that this cluster runs; the command creates their keys
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = member::member_name, required_unless_present = "entry")]
    members: Vec<String>,
    /// A member entry that `igra keys join` printed; repeat for each member
    #[arg(long, value_name = "FILE", conflicts_with = "members")]
    entry: Vec<PathBuf>,
    /// A Kaspa node for one member or for all; repeat for spares [default with --dir: a new node for each member]
    #[arg(long, value_name = "[MEMBER=]GRPC://HOST:PORT", required_unless_present_any = ["succeeds", "dir"])]
    node: Vec<String>,
    #[command(flatten)]
    directory: DirectoryFlags,
    /// The directory for the key backups
    #[arg(long, value_name = "DIR", default_value = "keys")]
    backup: PathBuf,
    #[command(flatten)]
    passphrase: Passphrase,
    #[command(flatten)]
    wrapping: Wrapping,
    /// Your name as an approver of payments [default: your login]
    #[arg(long, value_name = "NAME")]
    approver: Option<String>,
    /// The owners who must sign each policy; see docs/guides/require-signed-policies.md [default on mainnet: you]
    #[arg(long, value_name = "FILE")]
    owners: Option<PathBuf>,
    /// The GroupPolicy for the owners to sign; a draft is written if it is missing [default: GROUP-policy.yaml]
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
    /// Do not ask whether --policy is the owners' newest policy
    #[arg(long)]
    yes: bool,
    /// The size of each member's PVC
    #[arg(long, value_name = "SIZE", default_value = "10Gi")]
    storage: String,
    /// The storage class of the PVCs [default: the cluster's default class]
    #[arg(long, value_name = "CLASS")]
    storage_class: Option<String>,
    /// The access mode of the PVCs; some storage drivers support only ReadWriteOnce
    #[arg(long, value_name = "MODE", default_value = "ReadWriteOncePod", value_parser = ["ReadWriteOncePod", "ReadWriteOnce"])]
    access_mode: String,
    /// A Secret with registry credentials for all pods, which you create in each of their namespaces; repeat for more
    #[arg(long, value_name = "SECRET", value_delimiter = ',', value_parser = pull_secret)]
    image_pull_secret: Vec<String>,
    /// Create a Service per local member, for other clusters. A NodePort uses the port in the member entry's address
    #[arg(long, value_name = "TYPE", value_parser = ["LoadBalancer", "NodePort"])]
    expose: Option<String>,
    /// An annotation for the Services of --expose, such as a cloud's load balancer type; repeat for more
    #[arg(long, value_name = "KEY=VALUE", requires = "expose", value_parser = annotation)]
    expose_annotation: Vec<(String, String)>,
    #[command(flatten)]
    target: ClusterFlags,
    /// How long to wait for the group to be ready, reset whenever a member reads more of the chain; 0s does not wait
    #[arg(long, value_name = "TIME", default_value = "10m")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Init {
    pub async fn run(mut self) -> Result<()> {
        self.name = self.group.required()?;
        self.check()?;
        let (mut owners, progress) = (self.owners.as_deref().map(Owners::load).transpose()?, Progress::new());
        if let Some(name) = &self.succeeds {
            ensure!(
                *name != self.name,
                "the successor needs a different name from the group that it replaces"
            );
            let old = Predecessor::find(&self.target, name).await?;
            (owners, self.network) = (owners.or(old.owners.clone()), Some(old.wallet.network()));
            if let Some(tls) =
                old.group.spec.api.tls_secret_ref.as_ref().filter(|_| !old.has_self_signed_certificate)
            {
                progress.warn(format!(
                    "the new group uses the TLS certificate in the Secret {0}. Before the move, add the \
                     names of the new group's Service and pods to the certificate, such as {1}-api.{2}.svc, \
                     or clients will reject it",
                    tls.name,
                    self.name,
                    old.group.namespace().unwrap_or_default()
                ));
            }
            let warnings = [old.reserve_warning(), old.quorum_warning(self.threshold, self.count())];
            warnings.into_iter().flatten().for_each(|warning| progress.warn(warning));
            self.old = Some(Box::new(old));
        }
        self.is_creator_owner = owners.is_none() && self.may_own();
        ensure!(
            self.policy.is_none() || owners.is_some() || self.is_creator_owner || self.old.is_some(),
            "--policy is for a group with owners: add --owners"
        );
        let namespace = self.old.as_ref().and_then(|old| old.group.namespace());
        let cluster = self.target.connect(namespace.as_ref().unwrap_or(&self.name)).await?;
        self.namespace.clone_from(&cluster.namespace);
        self.has_assigned_users = cluster.assigns_users().await?;
        let places = KeyLocations {
            cluster: &cluster,
            group: &self.name,
            network: self.network(),
            folder: &self.backup,
            passphrase: &self.passphrase,
            wrapping: &self.wrapping,
            existing: &Default::default(),
            owners: owners.as_ref().map(Owners::hash),
        };
        let joined = match self.entry.is_empty() {
            true => None,
            false => Some(entries::from_files(&self.entry, &places).await?),
        };
        if let Some(group) = cluster.groups().get_opt(&self.name).await? {
            return self.continue_with(&group, joined.as_deref(), &places, &progress).await;
        }
        ensure!(
            joined.iter().flatten().all(|member| member.keys != KeysAre::Hidden),
            "you lack permission to read the Secrets of all members, so you cannot create the group: run \
             this command again after a person with the Role igra-founder has run it"
        );
        self.refuse_unmet_arguments(joined.as_deref(), owners.as_ref())?;
        self.check_wrapping(&cluster, joined.as_deref().unwrap_or_default()).await?;
        let for_backup = Given::variables(Role::Backup, self.directory.bucket_env.as_deref())?;
        let directory = self.prepare_directory(&cluster).await?;
        if let Some(directory) = directory.as_ref().filter(|_| joined.is_none()) {
            directory.check_has_keys(self.members.iter().map(|member| places.backup(member)))?;
        }
        if cluster.make_namespace().await? {
            progress.done(format!("namespace {}", cluster.namespace));
        }
        if joined.is_none() {
            self.rehearse(&cluster).await?;
        }
        let passphrase = self.passphrase_of_keys(&places)?;
        if self.is_creator_owner {
            owners =
                Some(self.make_owner(&places, passphrase.as_deref().map(String::as_str), &progress).await?);
        }
        let places = KeyLocations { owners: owners.as_ref().map(Owners::hash), ..places };
        let members = match joined {
            Some(members) => members,
            None => entries::named(&self.members, self.threshold, &places, &progress).await?,
        };
        let wallet = self.wallet(&members)?;
        directory.iter().try_for_each(|directory| directory.check_is_for(&wallet))?;
        self.dry_run(&cluster, &members).await?;
        entries::complete_backups(&members, &wallet, &places, &progress)?;
        let group = with_bucket_ports(&self.group(&members)?, &for_backup);
        let access = Credentials::to(&group, wallet.id())?.with_passphrase(passphrase);
        match &self.succeeds {
            Some(old) => progress.done(format!("settings and tokens inherited from {old}")),
            None => self.give_access(&cluster, &access, &progress).await?,
        }
        if let Some(directory) = directory {
            if owners.is_none() {
                self.check_pins_have_policy(&cluster, &group).await?;
            }
            let written = self.write_directory(&directory, (&group, owners.as_ref()), &access, &progress)?;
            self.advice_on_files(directory.path, &written, &for_backup).for_each(|it| progress.warn(it));
            if !directory.has_cert_manager {
                self.give_certificate(&written, &places, &progress).await?;
            }
            self.give_bucket(&cluster, &group, for_backup, &progress).await?;
            self.print_next_steps(directory.path, &written, &wallet, owners.as_ref());
            return Ok(());
        }
        let policy = match &owners {
            Some(owners) => self.signed_policy(owners, &group, &access)?,
            None => {
                self.check_pins_have_policy(&cluster, &group).await?;
                Some(self.first_policy(&group, &access)?)
            }
        };
        let Some(policy) = policy else { return Ok(()) };
        self.refuse_unmet(&group, &policy, owners.as_ref())?;
        self.give_policy(&cluster, &policy, &progress).await?;
        if let Some(old) = &self.succeeds {
            companions::copy_secrets(&cluster, old, &group, &progress).await?;
        }
        if self.old.iter().all(|old| old.has_self_signed_certificate) {
            self.give_certificate(&group, &places, &progress).await?;
        }
        self.give_bucket(&cluster, &group, for_backup, &progress).await?;
        create_as_applied(&cluster.groups(), &group).await?;
        progress.done(format!("group {}", self.name));
        for missing in members.iter().filter(|member| member.keys == KeysAre::Missing) {
            progress.warn(format!(
                "{} has no keys in this cluster, so it is suspended: `igra status` shows the other members",
                missing.entry.name
            ));
        }
        self.finish(&cluster, &progress, Some(&wallet), true).await
    }

    fn network(&self) -> Network {
        self.network.expect("the arguments or the predecessor name it")
    }

    fn is_production(&self) -> bool {
        self.production || self.network() == Network::Mainnet
    }

    fn count(&self) -> usize {
        self.members.len().max(self.entry.len())
    }

    /// The wallet, computed on this machine, to compare it with what the cluster says.
    fn wallet(&self, members: &[Joined]) -> Result<Group> {
        let scheme = SignatureScheme::Schnorr;
        let member = |joined: &Joined| {
            Ok(Member {
                name: joined.entry.name.clone(),
                key: MemberKey::from_hex(scheme, &joined.entry.public_key)?,
                transport: joined.entry.transport_id.parse()?,
            })
        };
        let existing = entries::existing_wallet(members)?;
        let members = members.iter().map(member).collect::<Result<Vec<_>>>()?;
        let (depths, dust) = (Depths::default(), Group::DEFAULT_DUST);
        let group = Group::new(self.network(), scheme, self.threshold, None, members, depths, dust)?;
        let Some((address, order)) = existing else { return Ok(group) };
        let group = group.in_order(&order)?.expecting(Some(&address)).ok();
        group.with_context(|| {
            format!(
                "these arguments do not produce the wallet {address}: pass the wallet's threshold, and a \
                 member entry for each cosigner"
            )
        })
    }

    fn approver_name(&self) -> String {
        person(self.approver.as_deref())
    }
}

fn pull_secret(name: &str) -> Result<String> {
    let is_label = |label: &str| {
        !label.is_empty()
            && label.trim_matches('-') == label
            && label.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
    };
    ensure!(
        name.len() <= 253 && name.split('.').all(is_label),
        "expected the name of a Secret: lower-case letters and digits, with `-` or `.` between them"
    );
    Ok(name.to_owned())
}

fn annotation(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text.split_once('=').ok_or("expected KEY=VALUE")?;
    Ok((key.to_owned(), value.to_owned()))
}
