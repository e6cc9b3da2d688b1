//! `igra access create --out`: writes an application's connection file.

mod certificates;
mod in_cluster;
mod without_cluster;

use std::{
    io::Write,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use igra_config::Role;
use igra_group::Group;
use igra_keys::{ApproverKey, new_token};
use tempfile::NamedTempFile;
use zeroize::Zeroizing;

use crate::{
    connect::{
        connection::{Approver, Connection, FORMAT, Member},
        urls::MemberUrl,
    },
    payments::rules::Rules,
    policy::change::{Change, CheckedChange},
    terminal::Progress,
};

#[derive(Args, Debug)]
pub struct Application {
    /// Write a connection file with the token, a key, the members' URLs and the group's public keys
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Without Kubernetes: a member's config.yaml. Repeat it for members with another port or certificate
    #[arg(long, value_name = "FILE", requires = "out", conflicts_with_all = ["group", "namespace", "context"])]
    pub config: Vec<PathBuf>,
    /// The source in the policy under which the application requests payments [default: the only source]
    #[arg(long, value_name = "NAME", requires = "out")]
    source: Option<String>,
    /// Also add the application's key to this policy file, as an approver of its source, which may be new
    #[arg(long, value_name = "FILE", requires = "out")]
    policy: Option<PathBuf>,
    /// The URL at which the application reaches a member; repeat for more [default: its pod's name, or its host in --config]
    #[arg(long, value_name = "MEMBER=URL", requires = "out")]
    url: Vec<MemberUrl>,
    /// The certificates of the CAs that the application trusts [default: that of the members' certificate]
    #[arg(long, value_name = "FILE", requires = "out")]
    ca: Option<PathBuf>,
}

impl Application {
    /// The connection without URLs and CAs. An existing file keeps its token, its key and its source.
    fn draft(&self, file: &Path, (name, roles): (&str, &[Role]), wallet: &Group) -> Result<Connection> {
        ensure!(
            !file.with_file_name("kustomization.yaml").exists(),
            "{} would put a token and a key into a directory that is meant for Git: choose another place",
            file.display()
        );
        let old = file.exists().then(|| Connection::read(file)).transpose()?;
        ensure!(
            old.iter()
                .all(|old| old.group_id == wallet.id() && old.approver.iter().all(|it| it.name == name)),
            "{} belongs to another group or application: choose another file",
            file.display()
        );
        let (token, approver, source) =
            old.map_or((None, None, None), |old| (Some(old.token), old.approver, old.source));
        if let (Some(asked), Some(kept)) = (&self.source, &source) {
            ensure!(
                asked == kept,
                "{} has the source {kept}, and under another source each of its ids could be paid again",
                file.display()
            );
        }
        let new_key = || Approver { name: name.to_owned(), private_key: ApproverKey::generate_pem() };
        Ok(Connection {
            file: file.to_owned(),
            format: FORMAT,
            network: wallet.network(),
            group_id: wallet.id(),
            address: wallet.wallet().address().to_string(),
            threshold: wallet.threshold().needed(),
            quorum: wallet.quorum().get(),
            public_keys: wallet.wallet().keys().iter().map(ToString::to_string).collect(),
            dust_sompi: wallet.dust().0.to_string(),
            members: Vec::new(),
            ca: None,
            approver: approver.or_else(|| roles.contains(&Role::Submit).then(new_key)),
            source: source.or_else(|| self.source.clone()),
            token: token.unwrap_or_else(new_token),
        })
    }

    /// Call it before anything is written, so that a policy that cannot take the key changes nothing.
    fn change_of_policy(&self, connection: &Connection, name: &str) -> Result<Option<CheckedChange>> {
        let Some(file) = &self.policy else { return Ok(None) };
        let key = connection.key()?.context("--policy needs the role submit: no other role uses a key")?;
        let approver = igra_config::Approver {
            name: name.to_owned(),
            scheme: key.scheme(),
            public_key: key.public_key(),
        };
        let mut change = Change::of(file)?;
        change.check_group(connection.group_id)?;
        change.add_approver(&approver)?;
        match connection.source.as_deref() {
            Some(source) if change.lacks_source(source) => change.add_source(source, &approver.name)?,
            source => change.add_to_source(source, &approver.name)?,
        }
        change.check().map(Some)
    }

    /// `defaults` has each member's name, and its URL if that is known without `--url`.
    fn members(&self, defaults: Vec<(String, Option<String>)>, progress: &Progress) -> Result<Vec<Member>> {
        for MemberUrl { name, as_given, .. } in &self.url {
            let is_member = defaults.iter().any(|(member, _)| Some(member) == name.as_ref());
            ensure!(is_member, "--url {as_given} must start with a member's name and =");
        }
        let mut members = Vec::new();
        for (name, default) in defaults {
            let given = self.url.iter().find_map(|it| it.as_given.strip_prefix(&format!("{name}=")));
            match given.map(str::to_owned).or(default) {
                Some(url) => members.push(Member { name, url }),
                None => progress.warn(format!("the URL of {name} is not known: add --url {name}=URL")),
            }
        }
        ensure!(!members.is_empty(), "no member's URL is known: add --url MEMBER=URL for each");
        Ok(members)
    }
}

fn only_source(rules: &Rules) -> Result<String> {
    match Vec::from_iter(rules.sources())[..] {
        [(only, _)] => Ok(only.clone()),
        _ => bail!("the policy {} does not have exactly one source for requests: add --source", rules.name),
    }
}

/// Writes the file, which only its owner can read, under a temporary name.
fn stage(connection: &Connection) -> Result<NamedTempFile> {
    let failed = || format!("could not write {}", connection.file.display());
    let mut unfinished =
        igra_config::file::begin(&connection.file, igra_config::file::PRIVATE).with_context(failed)?;
    writeln!(unfinished, "{}", *Zeroizing::new(serde_json::to_string_pretty(connection)?))
        .with_context(failed)?;
    Ok(unfinished)
}

fn finish(
    unfinished: NamedTempFile,
    connection: &Connection,
    name: &str,
    change: Option<CheckedChange>,
) -> Result<()> {
    let progress = Progress::new();
    let Connection { file, address, members, .. } = connection;
    igra_config::file::finish(unfinished, file)
        .with_context(|| format!("could not write {}", file.display()))?;
    progress.done(format!("{} has the credentials of {name} for {address}", file.display()));
    let urls = Vec::from_iter(members.iter().map(|member| member.url.as_str()));
    progress.done(format!("its URLs are {}; --url sets others", urls.join(", ")));
    if let Some(change) = change {
        return change.save();
    }
    if let Some((key, source)) = connection.key()?.zip(connection.source.as_ref()) {
        progress.done(format!(
            "add this entry to the policy's `approvers`, and {name} to those of the source {source}, or repeat the \
             command with --policy FILE:"
        ));
        println!("- {{name: {name}, scheme: ed25519, publicKey: \"{}\"}}", key.public_key());
    }
    Ok(())
}
