//! Finds the backup that a new one continues, and adds the members' histories to its history.

use anyhow::{Result, ensure};
use igra_group::{Group, GroupId};

use crate::{
    backup::{
        About, BackupLocation, Damaged, Description, History,
        base::Base,
        history::{self, Cursors, Gathered},
    },
    connect::Signer,
    terminal::{Progress, in_words, now},
};

/// Where the backups of a group are.
pub struct Backups<'a> {
    pub wallet: &'a Group,
    pub place: &'a BackupLocation,
    /// The newest first.
    pub names: &'a [String],
    /// The members in this cluster.
    pub local: &'a [String],
    pub progress: &'a Progress,
}

/// The history that a new backup continues.
pub enum EarlierHistory {
    Whole(History),
    /// `base` is `None` if a new backup may not build on it.
    Changes {
        base: Option<Base>,
        changes: History,
        cursors: Cursors,
    },
}

impl Backups<'_> {
    /// The newest backup that is undamaged.
    pub async fn earlier(&self) -> Result<Option<(About, EarlierHistory)>> {
        self.newest(true).await
    }

    /// Returns the history for a new backup, with its base if that is a differential one.
    pub async fn gather(
        &self,
        known: Option<EarlierHistory>,
        quorum: (GroupId, usize),
        signers: &mut [Signer],
    ) -> Result<(Gathered, Option<Base>)> {
        let mut histories = Vec::new();
        match known {
            Some(EarlierHistory::Changes { base, mut changes, cursors }) => {
                if let Some(base) = base {
                    let (members, most) = ((&mut *signers, &cursors), base.most_changes());
                    let later =
                        history::gather_changes(quorum, members, &changes, most, self.progress).await?;
                    if let Some(later) = later {
                        return Ok((later, Some(base)));
                    }
                }
                if let Some((_, EarlierHistory::Whole(history))) = self.newest(false).await? {
                    histories.push(history);
                }
                // If their base is damaged, the changes are still worth keeping, but are no complete history.
                changes.summary.through = None;
                histories.push(changes);
            }
            Some(EarlierHistory::Whole(history)) => histories.push(history),
            None => {}
        }
        Ok((history::gather(quorum, signers, &Vec::from_iter(&histories), self.progress).await?, None))
    }

    async fn newest(&self, may_be_base: bool) -> Result<Option<(About, EarlierHistory)>> {
        for name in self.names {
            match self.read(name, may_be_base).await {
                Ok(None) => {}
                Err(error) if error.is::<Damaged>() => self.progress.warn(in_words(&error)),
                found => return found,
            }
        }
        Ok(None)
    }

    async fn read(&self, name: &str, may_be_base: bool) -> Result<Option<(About, EarlierHistory)>> {
        let Self { wallet, place, local, .. } = *self;
        let address = wallet.wallet().address().to_string();
        let members = Vec::from_iter(wallet.members().iter().map(|member| member.transport));
        let Some((description, _)) = Description::read(place, name, Some(&address), &members).await? else {
            return Ok(None);
        };
        let theirs = &description.about.members;
        ensure!(
            theirs.iter().any(|member| local.contains(member)),
            "another cluster, which runs {}, already backs up to {place}: specify another backup location",
            theirs.join(", ")
        );
        if let Some(base) = description.base().filter(|_| may_be_base) {
            let base = base.is_usable(place, now()).await?.then_some(base);
            if base.is_some() || description.about.base.is_some() {
                let (changes, cursors) =
                    (description.changes(place).await?, description.about.cursors.clone());
                return Ok(Some((description.about, EarlierHistory::Changes { base, changes, cursors })));
            }
        }
        let saved = description.fetch(place).await?;
        Ok(Some((saved.about, EarlierHistory::Whole(saved.history))))
    }
}
