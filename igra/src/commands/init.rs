//! `igra init`: makes a group, from an empty namespace to signers that are ready.

mod companions;
mod directory;
mod finish;
mod manifests;
mod objects;
mod owners;
mod predecessor;
mod takeover;

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use clap::{ArgGroup, Args};
use igra_config::{Owners, TokenHash};
use igra_crds::{
    GroupPolicy, SignerGroup, TOKENS_FILE,
    convert::{group_of, rules_as_signed},
};
use igra_group::{Depths, Group, Member, MemberKey, Network, Quorum, SignatureScheme, Threshold};
use igra_keys::{Backup, Entry};
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Resource, ResourceExt, api::PostParams};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::json;

use self::{directory::DirectoryFlags, predecessor::Predecessor};
use crate::{
    cluster::{Cluster, ClusterFlags, GroupName, apply, as_applied},
    keys::{
        Credentials, Joined, KeyPlaces, KeysAre, Passphrase, Tokens, Wrapping, card::person, certificate,
        entries, member,
    },
    terminal::{Output, Progress},
};

/// The limits of a new policy.
const FIRST_MAX_KAS: &str = "100";
const FIRST_DAY_KAS: &str = "1000";

pub const EXAMPLES: &str = "Examples:
  igra init treasury --network simnet --threshold 2 --members alpha,beta,gamma --dir treasury
  igra init treasury --network mainnet --threshold 3 --members alpha,beta,gamma,delta --dir production \\
    --owners owners.yaml --bucket s3://BUCKET/igra --bucket-env s3.env
  igra init treasury --network mainnet --threshold 3 --entry alpha.yaml --entry beta.yaml --entry gamma.yaml \\
    --entry delta.yaml --node grpc://kaspad:16110 --expose LoadBalancer
  igra init treasury2 --succeeds treasury --threshold 2 --members alpha,beta,delta

The members' keys are generated on this machine, written to encrypted key backups in the directory `keys`, and then
stored in Secrets. Move the key backups to a safe offline location. Your own tokens and approver key are stored in
~/.config/igra.

With --dir, the command creates only the namespace and the Secrets. It writes the group, its policy, its certificate
and its Kaspa nodes into a directory that is safe to commit. Without --dir, it creates the group itself.

After an interruption, run the command again: it continues, and leaves existing resources unchanged.

A group that spans several clusters needs the member entries of all members, which `igra join` prints.
With --owners and without --dir, the first run writes a policy to sign, and the next run creates the group.
With --succeeds, run `igra move` afterwards to move the funds to the new group.";

#[derive(Args, Debug)]
#[command(group = ArgGroup::new("has_owners").args(["owners", "succeeds"]).multiple(true))]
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
    #[arg(skip)]
    old: Option<Box<Predecessor>>,
    /// The group to replace. The new group inherits its namespace, settings, policy, owners and tokens
    #[arg(long, value_name = "GROUP", conflicts_with_all = ["network", "approver", "storage", "storage_class", "access_mode"])]
    succeeds: Option<String>,
    /// Take over the old group's Service after the move, so that clients keep their URL. It then serves the new feed
    #[arg(long, requires = "succeeds", conflicts_with = "network")]
    inherit_service: bool,
    /// The Kaspa network: mainnet, testnet-10, devnet or simnet
    #[arg(long, value_name = "NETWORK", required_unless_present = "succeeds")]
    network: Option<Network>,
    /// How many members must sign a payment
    #[arg(long, value_name = "NUMBER")]
    threshold: u8,
    /// The names of the members that this cluster runs; the command creates their keys
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = member::member_name, required_unless_present = "entry")]
    members: Vec<String>,
    /// A member entry that `igra join` printed; repeat for each member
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
    /// The owners file: several owners must then sign each policy; see docs/guides/require-signed-policies.md
    #[arg(long, value_name = "FILE")]
    owners: Option<PathBuf>,
    /// The GroupPolicy for the owners to sign; a draft is written if it is missing [default: GROUP-policy.yaml]
    #[arg(long, value_name = "FILE", requires = "has_owners")]
    policy: Option<PathBuf>,
    /// With --owners: do not ask whether --policy is the owners' newest policy
    #[arg(long, requires = "has_owners")]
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
            old.reserve_warning().into_iter().for_each(|warning| progress.warn(warning));
            self.old = Some(Box::new(old));
        }
        let is_alone = owners.as_ref().is_some_and(|owners| owners.threshold < 2);
        ensure!(!is_alone || self.network() != Network::Mainnet, "on mainnet at least 2 owners must sign");
        if let Some(warning) = size_warning(self.network(), self.threshold, self.count()) {
            progress.warn(warning);
        }
        let namespace = self.old.as_ref().and_then(|old| old.group.namespace());
        let cluster = self.target.connect(namespace.as_ref().unwrap_or(&self.name)).await?;
        self.namespace.clone_from(&cluster.namespace);
        self.has_assigned_users = cluster.assigns_users().await?;
        let places = KeyPlaces {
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
        let has_hidden_secrets = joined.iter().flatten().any(|member| member.keys == KeysAre::Hidden);
        if let Some(group) = cluster.groups().get_opt(&self.name).await? {
            self.compare(&group)?;
            progress.done(format!("the group {} already exists and was not changed", self.name));
            if self.directory.dir.is_none() {
                self.warn_of_other_settings(&group, &progress)?;
            }
            let wallet = joined.as_ref().map(|members| self.wallet(members)).transpose()?;
            // Each person who ran `igra join` has a backup of their own, which still lacks the other public keys.
            if let Some((members, wallet)) = joined.as_ref().zip(wallet.as_ref()) {
                let is_same = group_of(&group.spec)
                    .is_some_and(|found| found.wallet().address() == wallet.wallet().address());
                ensure!(
                    is_same,
                    "the keys of the group {} differ from these member entries: do not send funds to its address",
                    self.name
                );
                entries::complete_backups(members, wallet, &places, &progress)?;
            }
            if let Some(wallet) = wallet.as_ref().filter(|_| has_hidden_secrets) {
                for own in joined.iter().flatten().filter(|member| member.keys == KeysAre::Here) {
                    let name = &own.entry.name;
                    let is_complete =
                        Backup::read(&places.backup(name)).is_ok_and(|backup| backup.wallet.is_some());
                    ensure!(
                        is_complete,
                        "the key backup of {name} is missing or incomplete: specify its directory with --backup"
                    );
                }
                self.tell_key_holder(wallet, &cluster.namespace);
                return Ok(());
            }
            let has_demands =
                owners.is_some() || self.wrapping.vault.is_some() || self.wrapping.without_vault;
            for member in group.spec.members.iter().filter(|member| member.local.is_some() && has_demands) {
                if let Some(found) =
                    member::find(&cluster, &member::secret_name(&self.name, &member.name)).await?
                {
                    places.check_pin(&member.name, found.owners)?;
                    found.check_wrapping(&self.wrapping, places.names(&member.name))?;
                }
            }
            if let Some(dir) = &self.directory.dir {
                return self.tell_is_applied(dir, &group);
            }
            return self.finish(&cluster, &progress, wallet.as_ref(), false).await;
        }
        ensure!(
            !has_hidden_secrets,
            "you lack permission to read the Secrets of all members, so you cannot create the group: run \
             this command again after a person with the Role igra-founder has run it"
        );
        self.check_wrapping(&cluster, joined.as_deref().unwrap_or_default()).await?;
        let directory = self.prepare_directory(&cluster).await?;
        if cluster.make_namespace().await? {
            progress.done(format!("namespace {}", cluster.namespace));
        }
        let members = match joined {
            Some(members) => members,
            None => {
                self.rehearse(&cluster).await?;
                entries::named(&self.members, self.threshold, &places, &progress).await?
            }
        };
        let wallet = self.wallet(&members)?;
        directory.iter().try_for_each(|directory| directory.check_is_for(&wallet))?;
        self.dry_run(&cluster, &members).await?;
        entries::complete_backups(&members, &wallet, &places, &progress)?;
        let mut group = self.group(&members)?;
        let access = Credentials::to(&group, wallet.id())?;
        group.metadata.namespace = Some(cluster.namespace.clone());
        match &self.succeeds {
            Some(old) => progress.done(format!("settings and tokens inherited from {old}")),
            None => self.give_access(&cluster, &access, &progress).await?,
        }
        if let Some(directory) = directory {
            if owners.is_none() {
                self.check_pins_have_policy(&cluster, &group).await?;
            }
            return self
                .write_directory(directory, &cluster, (&group, owners.as_ref()), &access, &progress)
                .await;
        }
        let policy = match &owners {
            Some(owners) => self.signed_policy(owners, &group, &access)?,
            None => {
                self.check_pins_have_policy(&cluster, &group).await?;
                Some(self.first_policy(&access)?)
            }
        };
        let Some(policy) = policy else { return Ok(()) };
        self.give_policy(&cluster, &policy, &progress).await?;
        if let Some(old) = &self.succeeds {
            companions::copy_secrets(&cluster, old, &group, &progress).await?;
        }
        if self.old.iter().any(|old| old.has_self_signed_certificate)
            && let Some(name) = certificate::provide(&cluster, &group).await?
        {
            progress.warn(format!(
                "the Secret {name} has a new self-signed certificate, which clients must trust"
            ));
        }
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

    /// Makes the tokens. They outlive a group, so those of an earlier one may be there.
    async fn give_access(&self, cluster: &Cluster, access: &Credentials, progress: &Progress) -> Result<()> {
        access.make(self.network(), &[])?;
        access.keep_name(&self.approver_name())?;
        let (name, namespace) = (self.tokens_name(), &cluster.namespace);
        let secrets = cluster.api::<Secret>();
        let first = Tokens::first(&name, self.approver_name(), access, &[])?;
        if !create(&secrets, &first, &PostParams::default()).await? {
            let found = secrets.get(&name).await?;
            let file = found.data.and_then(|mut files| files.remove(TOKENS_FILE)).unwrap_or_default();
            let own = TokenHash::of(access.halt_token()?.as_bytes()).to_string();
            ensure!(
                String::from_utf8_lossy(&file.0).contains(&own),
                "the Secret {name} already exists and does not contain your tokens. If it is left over from \
                 an earlier group, delete it: kubectl delete secret {name} -n {namespace}"
            );
        }
        progress.done(format!("API tokens; yours are in {}", access.folder.display()));
        Ok(())
    }

    /// A policy outlives a group too.
    async fn give_policy(&self, cluster: &Cluster, policy: &GroupPolicy, progress: &Progress) -> Result<()> {
        let is_new = create_as_applied(&cluster.policies(), policy).await?;
        let namespace = &cluster.namespace;
        if policy.spec.signed.is_some() {
            let found = cluster.policies().get(&self.name).await?.spec;
            ensure!(
                found.signed == policy.spec.signed && rules_as_signed(&found).is_ok(),
                "a different GroupPolicy {0} already exists. If it is left over from an earlier group, \
                 delete it: kubectl delete grouppolicy {0} -n {namespace}",
                self.name
            );
            progress.done("policy, signed by the owners");
        } else if let Some(old) = self.succeeds.as_ref().filter(|_| is_new) {
            progress.done(format!("policy, copied from {old}"));
        } else if is_new {
            progress.done(format!(
                "policy: no recipient is allowed yet; at most {FIRST_MAX_KAS} KAS per payment and \
                 {FIRST_DAY_KAS} KAS per day"
            ));
        } else {
            progress.warn(format!(
                "the group uses a GroupPolicy that already existed. Review it before you send funds: \
                 kubectl get grouppolicy {} -n {namespace} -o yaml",
                self.name
            ));
        }
        Ok(())
    }

    fn network(&self) -> Network {
        self.network.expect("the arguments or the predecessor name it")
    }

    fn count(&self) -> usize {
        self.members.len().max(self.entry.len())
    }

    /// Finds mistakes before anything is made.
    fn check(&self) -> Result<()> {
        let count = self.count();
        ensure!(
            (1..=count).contains(&usize::from(self.threshold)),
            "--threshold {} is out of range: it must be between 1 and the number of members, {count}",
            self.threshold
        );
        for (at, name) in self.members.iter().enumerate() {
            ensure!(!self.members[..at].contains(name), "--members lists {name} twice");
        }
        Ok(())
    }

    /// Wrapped keys need `local.vault` to start, and a successor must not drop Vault because a flag was forgotten.
    async fn check_wrapping(&self, cluster: &Cluster, joined: &[Joined]) -> Result<()> {
        if let Some(old) = &self.old {
            let uses_vault =
                old.group.spec.members.iter().flat_map(|it| &it.local).any(|it| it.vault.is_some());
            self.wrapping.check_is_decided(&old.group.name_any(), uses_vault)?;
        }
        let here = joined.iter().filter(|it| it.keys == KeysAre::Here).map(|it| &it.entry.name);
        let local = Vec::from_iter(here.chain(&self.members));
        for name in &local {
            let found = member::find(cluster, &member::secret_name(&self.name, name)).await?;
            self.wrapping.check_is_decided(name, found.is_some_and(|found| found.vault.is_some()))?;
        }
        self.wrapping.check_serves(local.len())
    }

    /// Asks the API server whether it would take such a group, before keys are made for it.
    async fn rehearse(&self, cluster: &Cluster) -> Result<()> {
        let stand_in = |(at, name): (usize, &String)| {
            let key = format!("{at:064x}");
            let entry = Entry {
                name: name.clone(),
                network: self.network(),
                public_key: key.clone(),
                transport_id: key,
                addresses: Vec::new(),
                kaspawallet: None,
            };
            Joined { entry, keys: KeysAre::Here }
        };
        self.dry_run(cluster, &self.members.iter().enumerate().map(stand_in).collect::<Vec<_>>())
            .await
            .context("no keys were created")
    }

    async fn dry_run(&self, cluster: &Cluster, members: &[Joined]) -> Result<()> {
        let trial = PostParams { dry_run: true, ..PostParams::default() };
        let accepted = cluster.groups().create(&trial, &self.group(members)?).await?;
        ensure!(
            self.wrapping.vault.is_none()
                || accepted.spec.members.iter().flat_map(|it| &it.local).all(|it| it.vault.is_some()),
            "the cluster's SignerGroup CRD has no `local.vault`: upgrade the operator first"
        );
        Ok(())
    }

    /// Fails if the group that is there is another one than the one that was asked for.
    fn compare(&self, group: &SignerGroup) -> Result<()> {
        let names: Vec<&str> = group.spec.members.iter().map(|member| member.name.as_str()).collect();
        let network = serde_json::to_value(group.spec.network)?;
        let is_same = group.spec.threshold == self.threshold
            && network == self.network().as_str()
            && (self.old.is_none() || group.spec.predecessor == self.group(&[])?.spec.predecessor)
            && (self.members.is_empty() || names == self.members);
        ensure!(
            is_same,
            "a different group named {} already exists: {}-of-{} on {}, with the members {}",
            self.name,
            group.spec.threshold,
            names.len(),
            network.as_str().unwrap_or_default(),
            names.join(", ")
        );
        Ok(())
    }

    /// A second run changes nothing, so somebody who corrects an argument has to learn how to apply it.
    fn warn_of_other_settings(&self, group: &SignerGroup, progress: &Progress) -> Result<()> {
        let (asked, found) =
            (serde_json::to_value(self.group(&[])?.spec)?, serde_json::to_value(&group.spec)?);
        for field in
            ["kaspaNode", "storage", "gossip"].into_iter().filter(|field| asked[field] != found[field])
        {
            progress.warn(format!(
                "the group's spec.{field} differs from these arguments. To apply them, run: \
                 kubectl patch signergroup {} -n {} --type merge --patch '{}'",
                self.name,
                group.namespace().unwrap_or_default(),
                json!({"spec": {field: asked[field]}})
            ));
        }
        Ok(())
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

/// Warns of a mainnet group in which one faulty member is enough for a second payment.
fn size_warning(network: Network, needed: u8, members: usize) -> Option<String> {
    let threshold = Threshold::new(network, needed, members).ok()?;
    (network == Network::Mainnet && Quorum::new(threshold, None).ok()?.tolerates_lying(threshold) == 0).then(
        || {
            format!(
                "{needed}-of-{members} tolerates no faulty member: a single member that is compromised, or \
                 restored from a snapshot unnoticed, can cause a request to be paid twice. 3-of-4 tolerates \
                 one faulty member, and keeps paying while one member is down"
            )
        },
    )
}

fn annotation(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text.split_once('=').ok_or("expected KEY=VALUE")?;
    Ok((key.to_owned(), value.to_owned()))
}

/// Creates a resource that people later change with `kubectl apply`. Returns whether it is new.
async fn create_as_applied<K>(api: &Api<K>, object: &K) -> Result<bool>
where
    K: Resource<DynamicType = ()> + Clone + DeserializeOwned + Serialize + std::fmt::Debug,
{
    create(api, &serde_json::from_value(as_applied(json!(object))?)?, &apply::params(false)).await
}

/// Creates an object, and leaves one that is there as it is. Returns whether it is new.
async fn create<K>(api: &Api<K>, object: &K, params: &PostParams) -> Result<bool>
where
    K: Resource<DynamicType = ()> + Clone + DeserializeOwned + Serialize + std::fmt::Debug,
{
    match api.create(params, object).await {
        Ok(_) => Ok(true),
        Err(kube::Error::Api(status)) if status.is_already_exists() => Ok(false),
        Err(error) => {
            Err(error).with_context(|| format!("could not create {} {}", K::kind(&()), object.name_any()))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_mainnet_group_that_tolerates_no_faulty_member_gets_a_warning() {
        let warns = |(needed, members)| size_warning(Network::Mainnet, needed, members).is_some();

        assert!([(2, 3), (3, 5), (2, 5)].into_iter().all(warns));
        assert!(![(3, 4), (4, 5), (3, 3)].into_iter().any(warns));
        assert_eq!(size_warning(Network::Simnet, 2, 3), None);
    }
}
