//! One backup: its files, and the description that members have sealed. The description is written last, so a folder
//! without one is no backup.

use std::collections::BTreeMap;

use anyhow::{Result, bail, ensure};
use igra_api::AcceptedToken;
use igra_config::limits;
use igra_core::StopView;
use igra_group::{Digest, GroupId, TransportId};
use igra_keys::BackupSeal;
use serde::{Deserialize, Serialize};
use serde_json::{Value, value::RawValue};
use tempfile::NamedTempFile;

use super::{
    layout::{CHANGES, DESCRIPTION, Damaged, GROUP, HISTORY, POLICY, damaged},
    location::{BackupLocation, content_of, file_with, hash_of},
};
use crate::{
    backup::{
        base::Base,
        history::{Cursors, History, Summary, gather},
    },
    terminal::Progress,
};

/// The format of a full backup.
pub const FULL: u32 = 1;
/// The format of a differential backup, and the latest one.
pub const DIFFERENTIAL: u32 = 2;

pub struct Saved {
    pub about: About,
    /// Without types, so that the fields of a later version stay.
    pub group: Value,
    pub policy: Value,
    /// A differential backup is written with its changes, and read with the whole history.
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
    /// The full backup that a differential one builds on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base: Option<Base>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub cursors: Cursors,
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
pub struct Description {
    #[serde(flatten)]
    pub about: About,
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

impl About {
    fn history_file(&self) -> &'static str {
        if self.base.is_some() { CHANGES } else { HISTORY }
    }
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
        for (file, content) in
            [(GROUP, &group), (POLICY, &policy), (self.about.history_file(), &self.history.file)]
        {
            place.put(&format!("{name}/{file}"), content).await?;
            files.insert(file.to_owned(), hash_of(content)?);
        }
        if self.about.base.is_none() {
            Base::copy(place, name, &self.history).await?;
        }
        let description = Description { about: self.about.clone(), history: self.history.summary, files };
        let backup = RawValue::from_string(serde_json::to_string_pretty(&description)?)?;
        let seals = seal(hash(&backup)).await?;
        let sealed = file_with(serde_json::to_string(&Sealed { backup, seals })? + "\n")?;
        place.put(&format!("{name}/{DESCRIPTION}"), &sealed).await
    }

    /// Reads and checks a whole backup. See [`Description::read`].
    pub async fn read(
        place: &BackupLocation,
        name: &str,
        wallet: Option<&str>,
        members: &[TransportId],
    ) -> Result<Option<(Self, String)>> {
        let Some((description, by)) = Description::read(place, name, wallet, members).await? else {
            return Ok(None);
        };
        Ok(Some((description.fetch(place).await?, by)))
    }
}

impl Description {
    /// Reads a description, which one of these members must have sealed. Returns it with the name of the token that asked
    /// for the seal, or `None` if the backup was never finished.
    pub async fn read(
        place: &BackupLocation,
        name: &str,
        wallet: Option<&str>,
        members: &[TransportId],
    ) -> Result<Option<(Self, String)>> {
        let Some(Sealed { backup, seals }) = Sealed::read(place, name).await? else { return Ok(None) };
        let head: Value = serde_json::from_str(backup.get()).map_err(|_| unreadable(place, name))?;
        let group = serde_json::from_value(head["groupId"].clone()).map_err(|_| unreadable(place, name))?;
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
            bail!(damaged(place, name, "it has no valid signature from a member of this group"));
        };
        Ok(Some((Self::of(head, place, name)?, seal.by.clone())))
    }

    /// Like [`Self::read`], without verifying the seals.
    pub async fn unverified(place: &BackupLocation, name: &str) -> Result<Option<Self>> {
        let Some(Sealed { backup, .. }) = Sealed::read(place, name).await? else { return Ok(None) };
        let head = serde_json::from_str(backup.get()).map_err(|_| unreadable(place, name))?;
        Self::of(head, place, name).map(Some)
    }

    fn of(head: Value, place: &BackupLocation, name: &str) -> Result<Self> {
        ensure!(
            head["format"] == FULL || head["format"] == DIFFERENTIAL,
            "the backup {place}/{name} was created by a later version of igra: upgrade igra"
        );
        let description: Self = serde_json::from_value(head).map_err(|_| unreadable(place, name))?;
        let created_as = &description.about.name;
        ensure!(
            created_as == name,
            damaged(place, name, &format!("it was created under the name {created_as}"))
        );
        Ok(description)
    }

    /// Fetches and checks the files, with the whole history.
    pub async fn fetch(self, place: &BackupLocation) -> Result<Saved> {
        let yaml = async |file: &str| {
            let content = limits::read_enough(self.file(place, file).await?.path())?;
            let damaged =
                |why: String| damaged(place, &self.about.name, &format!("{file} cannot be read: {why}"));
            limits::check(&content).map_err(|error| damaged(error.to_string()))?;
            anyhow::Ok(serde_yaml::from_slice(&content).map_err(|error| damaged(error.to_string()))?)
        };
        let (group, policy) = (yaml(GROUP).await?, yaml(POLICY).await?);
        let base = self.base().ok_or_else(|| unreadable(place, &self.about.name))?;
        let mut history = base.fetch(place, &self.about.name).await?;
        if self.about.base.is_some() {
            let both = [&history, &self.changes(place).await?];
            history = gather((self.about.group_id, 1), &mut [], &both, &Progress::new()).await?.history;
        }
        Ok(Saved { about: self.about, group, policy, history })
    }

    /// The base of this backup, or the backup itself as one.
    pub fn base(&self) -> Option<Base> {
        let own = || {
            let hash = *self.files.get(HISTORY)?;
            Some(Base { name: self.about.name.clone(), hash, history: self.history })
        };
        self.about.base.clone().or_else(own)
    }

    /// The changes since [`Self::base`].
    pub async fn changes(&self, place: &BackupLocation) -> Result<History> {
        match self.about.base {
            Some(_) => Ok(History { file: self.file(place, CHANGES).await?, summary: self.history }),
            None => History::unchanged(self.about.group_id, self.history),
        }
    }

    async fn file(&self, place: &BackupLocation, file: &str) -> Result<NamedTempFile> {
        let damaged = |how: &str| damaged(place, &self.about.name, &format!("{file} {how}"));
        let content = place.get(&format!("{}/{file}", self.about.name)).await?;
        let content = content.ok_or_else(|| damaged("is missing"))?;
        ensure!(self.files.get(file) == Some(&hash_of(&content)?), damaged("was changed"));
        Ok(content)
    }
}

impl Sealed {
    async fn read(place: &BackupLocation, name: &str) -> Result<Option<Self>> {
        let Some(file) = place.get(&format!("{name}/{DESCRIPTION}")).await? else { return Ok(None) };
        Ok(Some(serde_json::from_slice(&content_of(&file)?).map_err(|_| unreadable(place, name))?))
    }
}

fn unreadable(place: &BackupLocation, name: &str) -> Damaged {
    damaged(place, name, &format!("{DESCRIPTION} cannot be read"))
}

fn hash(description: &RawValue) -> Digest {
    Digest(blake3::hash(description.get().as_bytes()).into())
}
