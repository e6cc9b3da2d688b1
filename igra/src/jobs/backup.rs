//! Saves a group's resources, history, stops and audit logs, once or repeatedly.

mod audit;
mod changes;
mod earlier;
mod loss;
mod repeat;
mod reserves;
mod retention;
pub mod source;
mod timelock;
mod tokens;

use std::{collections::BTreeMap, fs, net::SocketAddr, num::NonZeroUsize, path::PathBuf, time::Duration};

use anyhow::{Context, Result, bail, ensure};
use futures::future::join_all;
use igra_api::{GroupAnswer, Seal, SealRequest, routes};
use igra_config::text::plural;
use igra_core::{Incomplete, StopView};
use igra_crds::ConditionType;
use igra_group::Digest;
use serde_json::{Value, json};

use self::{
    changes::StateBeforeBackup,
    earlier::Backups,
    source::{BackupSource, SourceFiles},
};
use crate::{
    backup::{
        About, BackupLocation, History, Hold, Saved,
        history::{self, Gathered},
        hold, is_needless_stop, is_unknown_key, layout, location, saved,
    },
    cluster::{ClusterFlags, GroupName},
    connect::{Signer, group_view},
    members::trust::members_needed,
    policy::Document,
    terminal::{Output, Progress, in_words, now},
};

/// A run that hangs keeps later ones from starting. The next run continues with the audit logs.
const LONGEST_RUN: Duration = Duration::from_secs(3 * 3_600);

/// What to back up, and where to. The fields are the flags of `igra backup`.
pub struct BackupJob {
    pub group: GroupName,
    pub target: ClusterFlags,
    pub token_file: Option<PathBuf>,
    pub files: SourceFiles,
    pub to: String,
    pub keep: NonZeroUsize,
    pub every: Option<Duration>,
    pub metrics: Option<SocketAddr>,
    pub output: Output,
}

#[derive(Default)]
struct Attempt {
    has_written: bool,
    seen: Option<StateBeforeBackup>,
    /// The location and the name of the backup, if it succeeded.
    saved: Option<(BackupLocation, String)>,
}

impl BackupJob {
    pub async fn run(self) -> Result<()> {
        match self.every {
            Some(interval) => repeat::every(interval, self.metrics, &self).await,
            None => self.back_up(&mut Attempt::default()).await,
        }
    }

    async fn source(&self) -> Result<BackupSource> {
        if let Some(source) = self.files.source().await? {
            return Ok(source);
        }
        let (cluster, group) = self.target.group(self.group.given()).await?;
        let valid = group.status.as_ref().and_then(|status| ConditionType::Valid.among(&status.conditions));
        if let Some(refused) = valid.filter(|valid| valid.status == "False") {
            Progress::new().warn(format!(
                "the group's resources are invalid, so a recovery will need corrected ones: {}",
                refused.message
            ));
        }
        BackupSource::in_cluster(&cluster, &group, self.token_file.as_deref()).await
    }

    async fn back_up(&self, attempt: &mut Attempt) -> Result<()> {
        let policy_file = self.files.policy_file();
        let mut source = self.source().await?;
        if self.every.is_some() {
            attempt.seen = Some(StateBeforeBackup {
                policy_file,
                revisions: changes::revisions(&mut source.signers).await,
            });
        }
        if location::bucket_of(&self.to)?.is_none() {
            fs::create_dir_all(&self.to)
                .with_context(|| format!("could not create the directory {}", self.to))?;
        }
        let place = BackupLocation::open(&self.to, &source.name)?;
        let (Saved { about, history, .. }, audit_entries) =
            self.save(source, &place, attempt, &Progress::new()).await?;
        if self.output == Output::Json {
            let (place, own) = (place.to_string(), history.summary);
            let mut report =
                json!({"place": place, "name": about.name, "history": own, "auditEntries": audit_entries});
            if let Some(base) = &about.base {
                let history = history::Summary { through: own.through, moved: own.moved, ..base.history };
                (report["base"], report["history"]) = (json!(base.name), json!(history));
                report["changes"] = json!({"events": own.events, "closed": own.closed});
            }
            println!("{report}");
        }
        attempt.saved = Some((place, about.name));
        Ok(())
    }

    /// Returns the backup, and the number of new entries of the audit logs.
    async fn save(
        &self,
        source: BackupSource,
        place: &BackupLocation,
        attempt: &mut Attempt,
        progress: &Progress,
    ) -> Result<(Saved, u64)> {
        let BackupSource { name: group, wallet, manifest, policy, mut signers } = source;
        let lifted = lifted_by(&policy);
        let members = Vec::from_iter(signers.iter().map(|signer| signer.member.clone()));
        let names = layout::names(place).await?;
        let backups = Backups { wallet: &wallet, place, names: &names, local: &members, progress };
        let (earlier, known) = backups.earlier().await?.unzip();
        let time = now();
        let enough = history::members_to_ask(&wallet).min(members.len());
        let views = group_view::of_those_who_answer(&mut signers, progress).await?;
        for view in &views {
            ensure!(
                view.group == wallet.id(),
                "{} runs another wallet than the SignerGroup describes",
                view.member
            );
        }
        let before = earlier.as_ref();
        let tokens =
            tokens::accepted_by(&mut signers, members.len(), before.map_or(&[], |it| &it.tokens)).await?;
        if let Some(before) = before {
            let deliveries = signers.iter_mut().zip(&views);
            join_all(
                deliveries.map(|(signer, view)| deliver(&before.stops, &lifted, signer, view, progress)),
            )
            .await;
        }
        // Declared backups start by themselves wherever the SignerGroup is applied.
        if views.iter().all(loss::awaits_recovery) && self.every.is_some() {
            // A backup of such members would make the next run take a new group for a lost one.
            ensure!(before.is_some(), "the first backup waits until a member is ready");
            loss::check_is_evident(&views, &members)?;
            bail!(
                "every member may have lost its database, so the backups in {place} are left unchanged for `igra \
                 recover`. Run: igra recover {group} --from {}",
                self.to
            );
        }
        let (Gathered { history, told, cursors }, base) =
            backups.gather(known, (wallet.id(), enough), &mut signers).await?;
        let forgetful = views.iter().filter(|view| !loss::knows_all_stops(view)).count();
        let has_all_stops = told.len() >= enough + forgetful;
        let halt = |it: &GroupAnswer| Some((it.member.clone(), it.halt.as_ref()?.text.clone()));
        let is_held =
            |it: &GroupAnswer| Hold::of(it).is_some() || Hold::AwaitsRepeatedCancels.is_only_halt_of(it);
        let mut halts = before.filter(|_| !has_all_stops).map(|it| it.halts.clone()).unwrap_or_default();
        halts.extend(views.iter().filter(|it| !is_held(it)).filter_map(halt));
        let followed = before.map(|it| (it.policies.as_slice(), it.time)).unwrap_or_default();
        let policies = timelock::followed(&views, followed, time);
        let files = before.map(|it| it.previous_policies.as_slice()).unwrap_or_default();
        let previous_policies = timelock::previous_policies(&wallet, &policies, &mut signers, files).await;
        let about = About {
            format: if base.is_some() { saved::DIFFERENTIAL } else { saved::FULL },
            name: layout::next_name(&names),
            time,
            cancels_until: if has_all_stops { time } else { before.map_or(0, |it| it.cancels_until) },
            before_move: hold::all_wait(&views),
            daa_score: views.iter().map(|it| it.virtual_daa).max().unwrap_or(0),
            group_id: wallet.id(),
            address: wallet.wallet().address().to_string(),
            stops: stops(&views, before, &lifted, &history)?,
            halts,
            policies,
            previous_policies,
            tokens,
            members,
            base,
            cursors,
        };
        let saved = Saved { about, group: manifest, policy, history };
        attempt.has_written = true;
        saved.write(place, async |hash| seals(&mut signers, hash).await).await?;
        let (name, summary) = (&saved.about.name, saved.history.summary);
        let base = saved.about.base.as_ref().map(|base| &base.name);
        let since = base.map(|base| format!(" since the full backup {base}")).unwrap_or_default();
        progress.done(format!(
            "saved {place}/{name}: the resources, {}, and {} cancelled, denied or expired{since}",
            plural(summary.events, "final payment", "final payments"),
            plural(summary.closed, "request that was", "requests that were")
        ));
        let reported = Vec::from_iter(views.iter().filter_map(|view| view.reserve.as_deref()));
        let needed = members_needed(wallet.threshold(), wallet.quorum()).min(saved.about.members.len());
        for address in reserves::save(place, &reported, needed).await? {
            progress.warn(format!(
                "skipped the descriptor of {address}, because fewer than {needed} members report that reserve"
            ));
        }
        let counts = check_counts(&told, enough, progress);
        // Only then does the new backup have all that the old ones have.
        if counts.is_ok()
            && earlier.is_some()
            && let Err(error) = retention::delete(place, &names, &saved.about, self.keep, self.every).await
        {
            progress.warn(format!("could not delete old backups: {}", in_words(&error)));
        }
        let logs =
            join_all(signers.iter_mut().map(|signer| audit::save(place, signer, name, progress))).await;
        let audit_entries = logs.into_iter().sum::<Result<u64>>().context("could not save all audit logs")?;
        progress.done(format!("saved {audit_entries} new audit log entries"));

        counts?;
        let noted =
            join_all(signers.iter_mut().map(async |it| it.call(routes::NOTE_BACKUP, &()).await)).await;
        ensure!(
            noted.iter().any(Result::is_ok),
            "the backup was saved, but could not be reported to any member"
        );
        Ok((saved, audit_entries))
    }
}

/// Gives a member the saved stops that it lacks. It refuses those that its policy has lifted.
async fn deliver(
    saved: &[StopView],
    lifted: &[Digest],
    signer: &mut Signer,
    view: &GroupAnswer,
    progress: &Progress,
) {
    for stop in saved.iter().filter(|stop| view.stops.iter().all(|known| known.hash != stop.hash)) {
        let sent = signer.call(routes::RULE, &stop.ruling).await;
        let (member, hash) = (&signer.member, stop.hash);
        match sent {
            Ok(_) => progress.done(format!("sent the saved veto or freeze {hash} to {member}")),
            Err(error) if error.downcast_ref().is_some_and(is_needless_stop) => {}
            Err(error) if error.downcast_ref().is_some_and(is_unknown_key) && lifted.contains(&hash) => {}
            // Only an administrator may vouch for a replaced key. The new backup keeps the stop.
            Err(error) if error.downcast_ref().is_some_and(is_unknown_key) => {
                progress.warn(format!(
                    "{member} lacks the saved veto or freeze {hash}, and rejects it because {} has a new key: \
                     see \"Restore a veto or freeze of a replaced key\" in docs/runbook.md",
                    stop.by
                ));
            }
            Err(error) => {
                progress.warn(format!(
                    "could not send the saved veto or freeze {hash} to {member}: {}",
                    in_words(&error)
                ));
                return;
            }
        }
    }
}

/// The stops of the members, and those of the earlier backup that still hold.
fn stops(
    views: &[GroupAnswer],
    earlier: Option<&About>,
    lifted: &[Digest],
    history: &History,
) -> Result<Vec<StopView>> {
    let earlier =
        earlier.into_iter().flat_map(|about| &about.stops).filter(|stop| !lifted.contains(&stop.hash));
    let all = earlier.chain(views.iter().flat_map(|view| &view.stops));
    let mut all = BTreeMap::from_iter(all.map(|stop| (stop.hash, stop.clone())));
    let ended = history.ended_among(&all.values().filter_map(|stop| stop.ruling.says.event()).collect())?;
    all.retain(|_, stop| stop.ruling.says.event().is_none_or(|event| !ended.contains(&event)));
    Ok(all.into_values().collect())
}

/// The vetoes and freezes that a policy lifts. The policy is a GroupPolicy, even an invalid one, or a signer's file.
fn lifted_by(policy: &Value) -> Vec<Digest> {
    let of_signer = || {
        let file =
            Document::parse("".as_ref(), policy.to_string().as_bytes(), serde_yaml::to_value(policy)?)?;
        anyhow::Ok(file.rules()?.restrictions.lifted)
    };
    serde_json::from_value(policy["spec"]["lifted"].clone()).or_else(|_| of_signer()).unwrap_or_default()
}

async fn seals(signers: &mut [Signer], hash: Digest) -> Result<BTreeMap<String, igra_keys::BackupSeal>> {
    let seal = async |signer: &mut Signer| {
        let Seal { by, signature, .. } = signer.call(routes::SEAL_BACKUP, &SealRequest::new(hash)).await?;
        anyhow::Ok((
            signer.member.clone(),
            igra_keys::BackupSeal { by, signature: hex::FromHex::from_hex(signature)? },
        ))
    };
    let seals = BTreeMap::from_iter(join_all(signers.iter_mut().map(seal)).await.into_iter().flatten());
    ensure!(!seals.is_empty(), "no member signed the backup, so it cannot be used: run this command again");
    Ok(seals)
}

/// Fails if a later run could save more. The members then do not count this backup, so their alert comes.
fn check_counts(told: &[Option<Incomplete>], enough: usize, progress: &Progress) -> Result<()> {
    ensure!(
        told.len() >= enough,
        "the backup may lack cancelled requests, because fewer than {enough} members returned their \
         payment history"
    );
    let one_knows_all = told.contains(&None);
    // A group that waits for its predecessor has paid nothing.
    if one_knows_all || told.contains(&Some(Incomplete::Waits)) {
        return Ok(());
    }
    ensure!(
        told.contains(&Some(Incomplete::Released)),
        "the backup may lack payments, because no member has the full payment history: see \"Backups are \
         old\" in docs/runbook.md"
    );
    progress.warn(
        "no member has the full payment history, so you may have to release the members manually after a \
         recovery",
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_counts_only_if_a_later_run_could_not_save_more() {
        use igra_core::Incomplete::{Assumed, Gap, Released};
        let counts = |told: &[_]| check_counts(told, 2, &Progress::new()).is_ok();

        assert!(counts(&[Some(Gap), None]) && counts(&[Some(Released), Some(Gap)]));
        assert!(!counts(&[None]) && !counts(&[Some(Gap), Some(Assumed)]));
    }
}
