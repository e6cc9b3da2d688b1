//! One backup: its files, and the description that members have sealed. The description is written last, so a folder
//! without one is no backup.

use std::collections::BTreeMap;

use anyhow::{Context, Result, bail, ensure};
use igra_api::AcceptedToken;
use igra_core::StopView;
use igra_group::{Digest, GroupId, TransportId};
use igra_keys::BackupSeal;
use k8s_openapi::jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, value::RawValue};
use tempfile::NamedTempFile;

use super::location::{BackupLocation, content_of, file_with, hash_of};
use crate::backup::history::{History, Summary};

pub const FORMAT: u32 = 1;

const DESCRIPTION: &str = "backup.json";
const GROUP: &str = "group.yaml";
const POLICY: &str = "policy.yaml";
const HISTORY: &str = "history.jsonl.gz";

pub struct Saved {
    pub about: About,
    /// Without types, so that the fields of a later version stay.
    pub group: Value,
    pub policy: Value,
    pub history: History,
}

/// What a backup says besides its files.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct About {
    pub format: u32,
    /// The name of its folder.
    pub name: String,
    /// In seconds since 1970.
    pub time: u64,
    /// The DAA score of the chain at that time.
    pub daa_score: u64,
    /// The time up to which it has all cancels and stops. It is earlier if too few members with intact databases
    /// responded, and 0 if no such time is known.
    pub cancels_until: u64,
    /// Whether the group still waited for the history of its predecessor, and so for that one's cancels and stops.
    #[serde(default)]
    pub before_move: bool,
    pub group_id: GroupId,
    pub address: String,
    /// The members of the cluster in which it was made.
    pub members: Vec<String>,
    pub stops: Vec<StopView>,
    /// For each halted member, the reasons.
    pub halts: BTreeMap<String, String>,
    /// The signed policies that the members followed. They may have refused the GroupPolicy in the cluster.
    #[serde(default)]
    pub policies: Vec<Followed>,
    /// The `signed-policy.yaml` of each previous policy (`baseline`) in `policies`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub previous_policies: Vec<String>,
    /// The hashes of the tokens that the members accepted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tokens: Vec<AcceptedToken>,
}

/// The signed policy that one member followed.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Followed {
    pub hash: Digest,
    /// The earlier policy that a payment had to fit too, and until when.
    pub baseline: Option<Digest>,
    pub delayed_until: Option<u64>,
    /// A timelock does not end at a halted member.
    #[serde(default)]
    pub halted: bool,
}

#[derive(Serialize, Deserialize)]
struct Description {
    #[serde(flatten)]
    about: About,
    history: Summary,
    /// The BLAKE3 hash of each file.
    files: BTreeMap<String, Digest>,
}

/// The content of `backup.json`.
#[derive(Serialize, Deserialize)]
struct Sealed {
    backup: Box<RawValue>,
    seals: BTreeMap<String, BackupSeal>,
}

/// The backup can be read, but is not what the members have sealed.
#[derive(Debug, thiserror::Error)]
#[error("the backup {0} is damaged: {1}")]
pub struct Damaged(String, String);

/// The number makes the order, because a clock may be wrong.
pub fn next_name(names: &[String]) -> String {
    let number = names.iter().filter_map(|name| number_of(name)).max().unwrap_or(0).saturating_add(1);
    format!("{number:06}-{}", Timestamp::now().strftime("%Y%m%dT%H%M%S%.3fZ"))
}

/// The folders of backups, the newest first. Some may be unfinished.
pub async fn names(place: &BackupLocation) -> Result<Vec<String>> {
    let (mut names, _) = place.list("").await?;
    names.retain(|name| number_of(name).is_some());
    names.sort_by_key(|name| number_of(name));
    names.reverse();
    Ok(names)
}

/// When a backup was begun, in seconds since 1970.
pub fn time_of(name: &str) -> Option<u64> {
    name.split_once('-')?.1.parse::<Timestamp>().ok()?.as_second().try_into().ok()
}

fn number_of(name: &str) -> Option<u64> {
    name.split_once('-').filter(|(_, time)| time.contains('T') && time.ends_with('Z'))?.0.parse().ok()
}

pub async fn delete(place: &BackupLocation, name: &str) -> Result<()> {
    for file in [DESCRIPTION, HISTORY, GROUP, POLICY] {
        place.delete(&format!("{name}/{file}")).await?;
    }
    Ok(())
}

impl Followed {
    pub fn is_kept_by_halt(&self) -> bool {
        self.halted && self.delayed_until.is_some()
    }

    /// The last policy whose timelock would have ended at this member by now.
    pub fn settled(&self, now: u64) -> Option<Digest> {
        let runs = self.is_kept_by_halt() || self.delayed_until.is_some_and(|end| now < end);
        if runs { self.baseline } else { Some(self.hash) }
    }
}

/// The policy that most members name, so that a dishonest one cannot choose it.
pub fn most_named(hashes: impl Iterator<Item = Digest> + Clone) -> Option<Digest> {
    hashes.clone().max_by_key(|hash| hashes.clone().filter(|other| other == hash).count())
}

impl Saved {
    /// `seal` asks the members for their seals of a hash.
    pub async fn write(
        &self,
        place: &BackupLocation,
        seal: impl AsyncFnOnce(Digest) -> Result<BTreeMap<String, BackupSeal>>,
    ) -> Result<()> {
        let yaml = |value| file_with(serde_yaml::to_string(value)?);
        let (group, policy, name) = (yaml(&self.group)?, yaml(&self.policy)?, &self.about.name);
        let mut files = BTreeMap::new();
        for (file, content) in [(GROUP, &group), (POLICY, &policy), (HISTORY, &self.history.file)] {
            place.put(&format!("{name}/{file}"), content).await?;
            files.insert(file.to_owned(), hash_of(content)?);
        }
        let description = Description { about: self.about.clone(), history: self.history.summary, files };
        let backup = RawValue::from_string(serde_json::to_string_pretty(&description)?)?;
        let seals = seal(hash(&backup)).await?;
        let sealed = file_with(serde_json::to_string(&Sealed { backup, seals })? + "\n")?;
        place.put(&format!("{name}/{DESCRIPTION}"), &sealed).await
    }

    /// Reads and checks a whole backup, which one of these members must have sealed. Returns it with the name of the token
    /// that asked for the seal, or `None` if it was never finished.
    pub async fn read(
        place: &BackupLocation,
        name: &str,
        wallet: Option<&str>,
        members: &[TransportId],
    ) -> Result<Option<(Self, String)>> {
        let Some(file) = place.get(&format!("{name}/{DESCRIPTION}")).await? else { return Ok(None) };
        let damaged = |why: &str| Damaged(format!("{place}/{name}"), why.to_owned());
        let unreadable = || damaged(&format!("{DESCRIPTION} cannot be read"));
        let Sealed { backup, seals } =
            serde_json::from_slice(&content_of(&file)?).ok().ok_or_else(unreadable)?;
        let head: Value = serde_json::from_str(backup.get())?;
        let group = serde_json::from_value(head["groupId"].clone()).ok().ok_or_else(unreadable)?;
        let is_ours =
            |seal: &&BackupSeal| members.iter().any(|member| seal.is_of(*member, group, hash(&backup)));
        let Some(seal) = seals.values().find(is_ours) else {
            if let Some((ours, theirs)) =
                wallet.zip(head["address"].as_str()).filter(|(ours, theirs)| ours != theirs)
            {
                bail!(
                    "{place}/{name} is a backup of the wallet {theirs}, but this group's wallet is {ours}: \
                     specify another backup location"
                );
            }
            bail!(damaged("it has no valid signature from a member of this group"));
        };
        ensure!(
            head["format"] == FORMAT,
            "the backup {place}/{name} was created by a later version of igra: upgrade igra"
        );
        let Description { about, history, files } =
            serde_json::from_value(head).ok().ok_or_else(unreadable)?;
        ensure!(about.name == name, damaged(&format!("it was created under the name {}", about.name)));
        let fetch = async |file: &str| -> Result<NamedTempFile> {
            let content = place.get(&format!("{name}/{file}")).await?;
            let content = content.ok_or_else(|| damaged(&format!("{file} is missing")))?;
            ensure!(files.get(file) == Some(&hash_of(&content)?), damaged(&format!("{file} was changed")));
            Ok(content)
        };
        let yaml = async |file| serde_yaml::from_slice(&content_of(&fetch(file).await?)?).context(file);
        let (group, policy) = (yaml(GROUP).await?, yaml(POLICY).await?);
        let history = History { file: fetch(HISTORY).await?, summary: history };
        Ok(Some((Self { about, group, policy, history }, seal.by.clone())))
    }
}

fn hash(description: &RawValue) -> Digest {
    Digest(blake3::hash(description.get().as_bytes()).into())
}
