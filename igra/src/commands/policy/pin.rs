//! `igra policy pin`: pins the members of this cluster to owners, one after another, while the group pays.

use std::path::PathBuf;

use anyhow::{Result, bail, ensure};
use clap::Args;
use igra_config::SignedPolicy;
use igra_crds::{ConditionType, SignerGroup, convert::signed_policy};
use igra_group::Digest;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt;
use serde_json::json;

use crate::{
    cluster::{Cluster, ClusterFlags},
    keys::{Passphrase, Wrapping, member},
    policy::{
        check_for,
        confirmation::{PolicyConfirmation, show},
        file,
    },
    replacement::{self, LoginCheck, SecretReplacement},
    terminal::{Output, Progress, confirm},
};

pub const EXAMPLES: &str = "Examples:
  igra policy pin policy.yaml
  igra policy pin policy.yaml --group treasury --backup /media/safe/keys

First have the owners sign the GroupPolicy, and apply it. Get the file directly from the owners. The command pins each
member's key to the owners: it writes the pin into the key backup, recreates the member's Secret and confirms the
policy. No funds move. Afterwards, replace every older copy of the key backups.

To change the owners, run the command with --replace HASH and a policy that the new owners signed. HASH is the hash
of the current owners, which the command prints if you leave out --replace.";

#[derive(Args, Debug)]
pub struct Pin {
    /// The group's GroupPolicy, signed by the owners
    #[arg(value_name = "FILE")]
    policy: PathBuf,
    /// The group's name [default: the only group]
    #[arg(long, value_name = "NAME")]
    group: Option<String>,
    /// Pin only this member, if others hold the other key backups; repeat for more [default: all in this cluster]
    #[arg(long, value_name = "NAME")]
    member: Vec<String>,
    /// The directory with the key backups, or with a subdirectory from `igra-signer keygen` for each member
    #[arg(long, value_name = "DIR", default_value = "keys")]
    backup: PathBuf,
    #[command(flatten)]
    passphrase: Passphrase,
    #[command(flatten)]
    wrapping: Wrapping,
    #[command(flatten)]
    login: LoginCheck,
    #[command(flatten)]
    target: ClusterFlags,
    /// To change the owners: the hash of the owners to which the keys are currently pinned; repeat if they differ
    #[arg(long, value_name = "HASH")]
    replace: Vec<Digest>,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
    /// How long to wait for a member to stop, or to start
    #[arg(long, value_name = "TIME", default_value = "10m")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Pin {
    pub async fn run(self) -> Result<()> {
        let (signed, progress) = (file::complete(&self.policy)?, Progress::new());
        let (cluster, group) = self.target.group(self.group.as_deref()).await?;
        check_for(&signed, &group)?;
        self.check_applied(&cluster, &group, &signed).await?;
        let owners = signed.binding().owners;
        let chosen = replacement::choose(&cluster, &group, &self.member, &progress).await?;
        self.wrapping.check_serves(chosen.len())?;
        let (mut left, mut pins) = (Vec::new(), Vec::new());
        for other in
            group.spec.members.iter().filter(|other| chosen.iter().all(|(it, _)| it.name != other.name))
        {
            let Some(local) = &other.local else { continue };
            let found = member::find(&cluster, &local.key_secret_ref.name).await?;
            pins.extend(found.as_ref().and_then(|found| found.owners));
            left.extend(
                found.is_none_or(|found| found.owners != Some(owners)).then_some(other.name.as_str()),
            );
        }
        let mut opened = Vec::new();
        for member in chosen {
            let member = SecretReplacement::open(
                &cluster,
                &group,
                member,
                &self.backup,
                &self.passphrase,
                &self.wrapping,
            );
            let member = member.await?;
            pins.extend(member.found.iter().filter_map(|found| found.owners).chain(member.pin()));
            opened.push(member);
        }
        // An old copy of a key has no pin, so every Secret counts too.
        if let Some(old) = pins.into_iter().find(|old| *old != owners && !self.replace.contains(old)) {
            bail!(
                "a member is pinned to different owners from those of this policy. If enough of the current \
                 owners have told you to replace them, add --replace {old}"
            );
        }
        let mut members = Vec::new();
        for member in opened {
            members.push(self.prepare(member, owners).await?);
        }
        // A member that an interrupted run left stopped comes first, so that two are never away.
        members.sort_by_key(|(member, secret)| (!member.was_interrupted(), secret.is_some()));
        show(&signed);
        for owner in &signed.owners().keys {
            eprintln!("owner {} has the key {}", owner.name, owner.public_key);
        }
        let threshold = signed.owners().threshold;
        confirm::ask(
            &format!("Require the signatures of {threshold} of these owners for every policy change?"),
            self.yes,
        )?;
        let names = Vec::from_iter(members.iter().map(|(member, _)| member.name));
        for (member, secret) in members {
            self.pin(member, secret.as_ref(), &signed, &progress).await?;
        }
        let status = cluster.groups().get(&group.name_any()).await?.status.unwrap_or_default();
        let required = ConditionType::OwnersRequired.among(&status.conditions);
        required.filter(|it| it.status == "True").inspect(|it| eprintln!("{}.", it.message));
        if self.output == Output::Json {
            println!("{}", json!({"owners": owners, "policy": signed.hash(), "pinned": names, "left": left}));
            return Ok(());
        }
        let standing = match left.is_empty() {
            true => "All members in this cluster are pinned to these owners".to_owned(),
            false => format!(
                "Not yet pinned to these owners: {}. Their key holders must run this command too",
                left.join(", ")
            ),
        };
        println!(
            "{standing}. Replace every older copy of the key backups in {}: an older copy would restore a \
             key that is not pinned to these owners.",
            self.backup.display()
        );
        Ok(())
    }

    /// A pinned member starts only with the signed policy, which the operator has to deliver.
    async fn check_applied(
        &self,
        cluster: &Cluster,
        group: &SignerGroup,
        signed: &SignedPolicy,
    ) -> Result<()> {
        let policy = cluster.policies().get(&group.spec.policy_ref.name).await?;
        let applied = signed_policy(&policy.spec).and_then(Result::ok);
        ensure!(
            applied.is_some_and(|applied| applied.hash() == signed.hash() && applied.lacks() == 0),
            "a different policy is applied to the group: first run {}",
            file::apply_command(&self.policy)?
        );
        replacement::check_operator(group)
    }

    /// Finds every reason against a member before anything is changed. Returns its new Secret if it needs one.
    async fn prepare<'a>(
        &self,
        member: SecretReplacement<'a>,
        owners: Digest,
    ) -> Result<(SecretReplacement<'a>, Option<Secret>)> {
        let member = member.pinned(owners);
        // A pinned member signs nothing until this command has confirmed its policy, which an older signer cannot take.
        if !member.was_interrupted() && member.pod.is_ready().await? == Some(true) {
            member.pod.group().await?;
        }
        if member.is_current() {
            return Ok((member, None));
        }
        let secret = member.new_secret(&self.login).await?;
        Ok((member, Some(secret)))
    }

    async fn pin(
        &self,
        mut member: SecretReplacement<'_>,
        secret: Option<&Secret>,
        signed: &SignedPolicy,
        progress: &Progress,
    ) -> Result<()> {
        let name = member.name;
        let was_ready = member.pod.is_ready().await? == Some(true);
        let others_pay = member.others_pay().await?;
        if secret.is_some() && was_ready && !others_pay {
            progress
                .warn(format!("the group has no quorum without {name}, so payments pause while it restarts"));
            confirm::ask("Continue?", self.yes)?;
        }
        member.apply(secret, &self.passphrase, *self.timeout, progress).await?;
        progress.done(format!("the key in the Secret {} is pinned to the owners", member.secret));
        if let Some(vault) = &member.vault {
            let key = format!("{}/keys/{}", vault.transit_mount, vault.key);
            progress.warn(format!(
                "an earlier ciphertext of this key bypasses the owners until you run:
    vault write -f {key}/rotate
    igra keys wrap --member {name} --vault FILE --rewrap
    vault write {key}/config min_decryption_version=LATEST_VERSION"
            ));
        }
        if member.is_suspended() {
            progress.warn(format!(
                "{name} is suspended: when it runs again, confirm the policy with `igra policy confirm`"
            ));
            return Ok(());
        }
        let order = PolicyConfirmation {
            signed,
            reason: "igra policy pin",
            ends_delay: false,
            timeout: self.timeout.into(),
        };
        order.give(&member.pod, progress).await?;
        // A member that is halted, or whose peers are down, does not get ready.
        if !(was_ready || member.was_interrupted() && others_pay) {
            return Ok(());
        }
        progress
            .wait(*self.timeout, async || {
                Ok((member.pod.is_ready().await? != Some(true)).then(|| format!("{name} to be ready")))
            })
            .await
    }
}
