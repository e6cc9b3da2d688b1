//! Loses, reverts and copies the members' volumes, and does what an administrator must do afterwards.

use std::{
    collections::{BTreeMap, VecDeque},
    fs,
    time::{Duration, Instant},
};

use tempfile::TempDir;

use super::{client::Request, observe::View, schedule::MEMBERS, site::Site};
use crate::{Signer, testbed::confirm_policy};

/// The administrator leaves it to the peers for so long to restore a member's stops.
const CONFIRMS_AFTER: Duration = Duration::from_secs(45);

#[derive(Default)]
pub(super) struct Volumes {
    /// The members that have lost records, and since when, until they have recovered.
    pub recovering: BTreeMap<usize, Instant>,
    /// The members that are still to get a new disk.
    pub to_replace: VecDeque<usize>,
    pub copies: Vec<Signer>,
    /// How often volumes were reverted.
    pub reverts: usize,
    pub snapshots: BTreeMap<usize, TempDir>,
}

impl Site {
    /// The group tolerates one faulty member, so no second one loses its disk before the first has recovered.
    pub(super) async fn lose_disk(&mut self, member: usize) -> anyhow::Result<()> {
        let signer = &mut self.fleet.signers[member];
        signer.kill().await?;
        if self.volumes.recovering.keys().any(|other| *other != member) {
            eprintln!("         {} keeps its disk, because another member is still recovering", signer.name);
            return Ok(());
        }
        self.logs[member].read_before_loss(signer).await;
        fs::remove_dir_all(&signer.data_dir)?;
        self.note_loss(member);
        Ok(())
    }

    pub(super) fn take_snapshots(&mut self, members: &[usize]) -> anyhow::Result<()> {
        for member in members.iter().filter(|member| self.responds(**member)).copied().collect::<Vec<_>>() {
            self.volumes.snapshots.insert(member, self.fleet.signers[member].snapshot()?);
        }
        Ok(())
    }

    /// Whether all members have their records, and all nodes work.
    pub(super) fn is_calm(&self, view: &View) -> bool {
        let Volumes { recovering, to_replace, .. } = &self.volumes;
        recovering.is_empty() && to_replace.is_empty() && !view.node_works.contains(&false)
    }

    /// A stop outlasts a revert only if it has its mark, and if the members' nodes show that mark.
    pub(super) async fn may_revert(&self, members: &[usize], view: &View) -> bool {
        let mut is_marked = self.is_calm(view);
        for member in members.iter().filter(|member| self.volumes.snapshots.contains_key(member)) {
            let group = self.fleet.signers[*member].api.group().await;
            is_marked &= group.is_ok_and(|it| it.status.is_success() && it.body["hasUnmarkedStop"] != true);
        }
        is_marked
    }

    pub(super) async fn revert(&mut self, members: &[usize]) -> anyhow::Result<()> {
        let snapshots =
            Vec::from_iter(members.iter().filter_map(|member| self.volumes.snapshots.remove_entry(member)));
        self.volumes.reverts += 1;
        for (member, snapshot) in &snapshots {
            let signer = &mut self.fleet.signers[*member];
            signer.kill().await?;
            self.logs[*member].read_before_loss(signer).await;
            signer.revert(snapshot.path())?;
            self.note_loss(*member);
        }
        snapshots.iter().try_for_each(|(member, _)| self.fleet.signers[*member].start())
    }

    pub(super) async fn replace_next_disk(&mut self, view: &View, second: u64) -> anyhow::Result<()> {
        let are_all_up = self.volumes.recovering.is_empty() && view.members.iter().all(Option::is_some);
        let is_due = are_all_up && (0..MEMBERS.len()).all(|member| self.responds(member));
        let Some(member) = self.volumes.to_replace.pop_front_if(|_| is_due) else { return Ok(()) };
        eprintln!("{second:>5} s  {} gets a new disk", MEMBERS[member]);
        self.lose_disk(member).await?;
        self.fleet.signers[member].start()
    }

    /// Confirms the owners' policy at each recovering member. If its peers cannot restore its stops, the administrator
    /// waits until only cancels are left, repeats those, and confirms its database.
    pub(super) async fn administer(&mut self, requests: &[Request]) {
        for (member, since) in self.volumes.recovering.clone() {
            let signer = &self.fleet.signers[member];
            if !self.responds(member) {
                continue;
            }
            let Ok(group) = signer.api.group().await.map(|answer| answer.body) else { continue };
            let mut missing = group["quarantine"]["missing"].as_array().into_iter().flatten();
            // A signer that has just started refuses these commands, and the next step tries again.
            if group["signedPolicy"]["confirmed"] == false {
                let _ = confirm_policy(&self.fleet, signer).await;
            }
            if since.elapsed() < CONFIRMS_AFTER {
                continue;
            }
            if missing.any(|it| it["missing"] == "confirmation") && !requests.iter().any(|it| it.is_stopped) {
                for request in requests.iter().filter(|it| it.is_cancelled && !it.states[member].is_final()) {
                    let _ = signer.command(&["forbid", "--reason", "it is repeated", &request.key]).await;
                }
                let _ =
                    signer.command(&["quarantine", "confirm", "--reason", "the cancels are repeated"]).await;
            } else if signer.api.is_ready().await {
                self.volumes.recovering.remove(&member);
            }
        }
    }

    fn note_loss(&mut self, member: usize) {
        self.volumes.recovering.insert(member, Instant::now());
        self.forgetful.push(member);
    }
}
