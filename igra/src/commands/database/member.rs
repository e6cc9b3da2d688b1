//! Saves and restores the database of one member.

use std::{
    fs::{self, File},
    path::Path,
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use igra_api::{MemberState, routes};
use igra_crds::{ConditionType, Reason, SignerGroup};
use igra_status::kubectl;
use kube::ResourceExt;
use tempfile::NamedTempFile;

use super::{
    archive::{self, Archive},
    quorum::QuorumCount,
    volume::Volume,
};
use crate::{
    cluster::{Cluster, Suspension, SuspensionAnnotation},
    connect::{ClusterGroup, PodExec},
    terminal::{Progress, now},
};

const RESTORING: SuspensionAnnotation = SuspensionAnnotation("igra.dev/restoring");

/// A signer of 0.4 that starts from such a copy could not tell that it was restored a second time.
const REFUSE_RESTORED: &str = "if [ -e /var/lib/igra/store/BACKUP ]; then
    echo 'it is a restored copy itself: save it after its quarantine' >&2; exit 1; fi";
const PACK_STOPPED: &str = "tar --create --directory /var/lib/igra store";
const PACK_RUNNING: &str = "find /var/lib/igra -maxdepth 1 -name 'saving.*' -mtime +0 -exec rm -rf {} +
    copy=$(mktemp -d /var/lib/igra/saving.XXXXXX); trap 'rm -rf $copy' EXIT
    igra-signer debug backup $copy/store > /dev/null
    tar --create --directory $copy store";
/// The file `BACKUP` makes the signer start in quarantine, and tells it that no original runs beside it.
const UNPACK: &str = "cd /var/lib/igra; rm -rf restoring saving.*
    if [ $(df --block-size 1 --output=avail . | tail -n 1) -lt $length ]; then
    echo 'the PVC has no room for the copy: enlarge it, or save the database and delete the PVC' >&2; exit 1; fi
    mkdir restoring; trap 'rm -rf restoring' EXIT
    head --bytes $length | tar --extract --directory restoring store
    echo replaces > restoring/store/BACKUP; find restoring -exec sync {} +
    if [ -e store ]; then mv store $replaced; echo $PWD/$replaced; fi
    mv restoring/store store; sync .";

pub struct DatabaseMember<'a> {
    pub name: &'a str,
    pub claim: String,
    is_suspended: bool,
    cluster: &'a Cluster,
    group: &'a SignerGroup,
    timeout: Duration,
    progress: &'a Progress,
}

impl<'a> DatabaseMember<'a> {
    pub fn all(
        cluster: &'a Cluster,
        group: &'a SignerGroup,
        timeout: Duration,
        progress: &'a Progress,
    ) -> Vec<Self> {
        Vec::from_iter(group.spec.members.iter().filter_map(|member| {
            let is_suspended = member.local.as_ref()?.suspend || group.spec.suspend;
            let claim = format!("{}-{}", group.name_any(), member.name);
            Some(Self { name: &member.name, claim, is_suspended, cluster, group, timeout, progress })
        }))
    }

    pub async fn state(&self) -> Result<MemberState> {
        self.pod().json::<MemberState>(&["quarantine", "status"]).await
    }

    /// `false` if the member does not respond.
    pub async fn awaits_policy_confirmation(&self) -> bool {
        let state = self.pod().json::<MemberState>(&["policy", "status"]).await;
        state.is_ok_and(|state| state.signed_policy.is_some_and(|policy| !policy.confirmed))
    }

    /// Counts the members of its group that can sign.
    pub async fn count(&self) -> Result<QuorumCount<'a>> {
        QuorumCount::of(self.cluster, self.group).await
    }

    pub fn has_remote_peers(&self) -> bool {
        self.group.spec.members.iter().any(|member| member.remote.is_some())
    }

    pub async fn is_losing_its_claim(&self) -> Result<bool> {
        self.volume().is_being_deleted().await
    }

    pub fn check_not_interrupted(&self, folder: &Path) -> Result<()> {
        let (name, group, namespace) = (self.name, self.group.name_any(), &self.cluster.namespace);
        ensure!(
            !RESTORING.has(self.group, name),
            "a restore of {name} has not finished. Unless somebody is still running it, finish it with `igra \
             database restore --group {group} -n {namespace} {}`, or abandon it with `{}`",
            archive::newest(folder, &self.claim).unwrap_or_else(|| "FILE".into()).display(),
            kubectl::annotate("signergroup", &group, namespace, &format!("{}-", RESTORING.0))
        );
        Ok(())
    }

    pub async fn save(&self, folder: &Path) -> Result<Archive> {
        let saved = self.copy(folder).await;
        if saved.is_err()
            && !self.is_suspended
            && self.state().await.is_err()
            && self.is_losing_its_claim().await.is_ok_and(|is_losing| !is_losing)
        {
            self.progress.warn(format!("if {} cannot run, set its `local.suspend` and try again", self.name));
        }
        saved
    }

    /// Saves again if a halt, freeze, veto, cancel or policy arrives during the download.
    pub async fn save_latest(&self, folder: &Path) -> Result<Archive> {
        for _ in 0..3 {
            let before = self.revision().await;
            let archive = self.copy(folder).await?;
            if self.revision().await == before {
                return Ok(archive);
            }
        }
        bail!(
            "{} keeps receiving cancels or admin commands: pause them, and run this command again",
            self.name
        )
    }

    /// `None` for a person without a token.
    async fn revision(&self) -> Option<String> {
        let group = ClusterGroup::of(self.cluster.clone(), self.group.clone()).ok()?;
        let mut signer = group.readers(&[self.name.to_owned()]).ok()?.pop()?;
        signer.call(routes::LAST_BACKUP, &()).await.ok()?.revision
    }

    async fn copy(&self, folder: &Path) -> Result<Archive> {
        let download = fs::create_dir_all(folder).and_then(|()| NamedTempFile::new_in(folder));
        let mut download = download.with_context(|| format!("could not write to {}", folder.display()))?;
        let name = self.name;
        let mut pack = async |pod: PodExec, script: &str| {
            self.progress.doing(format!("copying the database of {name}"));
            pod.shell(&format!("{REFUSE_RESTORED}\n{script}"), None, &mut download).await
        };
        let packed = if self.is_suspended {
            self.volume().mounted(self.pod(), async |pod| pack(pod, PACK_STOPPED).await).await
        } else {
            self.volume().unmount().await?;
            pack(self.pod(), PACK_RUNNING).await
        };
        packed.with_context(|| format!("could not copy the database of {name}"))?;
        let archive = Archive::keep(download, folder, &self.claim)?;
        self.progress.done(format!("saved {}", archive.path().display()));
        Ok(archive)
    }

    /// A member that a person has suspended stays so.
    pub async fn restore(&self, archive: &Archive) -> Result<()> {
        let (name, volume) = (self.name, self.volume());
        let mut file = File::open(archive.path())?;
        let script =
            format!("length={}; replaced=store.replaced-{}; {UNPACK}", file.metadata()?.len(), now());
        self.check_restart().await?;
        let suspension = Suspension::of(self.cluster, self.group, name, RESTORING);
        if !self.is_suspended {
            suspension.set(true).await?;
            self.progress.done(format!("{name} is suspended"));
        }
        let mut replaced = Vec::new();
        let unpack = async |pod: PodExec| {
            self.progress.doing(format!("unpacking {}", archive.path().display()));
            pod.shell(&script, Some(&mut file), &mut replaced).await
        };
        volume
            .mounted(self.pod(), unpack)
            .await
            .with_context(|| format!("could not restore {name}, which stays suspended"))?;
        for folder in String::from_utf8_lossy(&replaced).lines() {
            self.progress
                .done(format!("the replaced database and its audit log stay on the PVC, in {folder}"));
        }
        suspension.set(false).await?;
        self.progress.done(format!(
            "{name} is restored, and starts in quarantine unless you suspended it: `igra status` shows what it \
             waits for"
        ));
        Ok(())
    }

    /// Fails if a restore could stop the member, but not finish.
    async fn check_restart(&self) -> Result<()> {
        let status = self.cluster.groups().get(&self.group.name_any()).await?.status.unwrap_or_default();
        for found in [ConditionType::Valid, ConditionType::Synced].map(|it| it.among(&status.conditions)) {
            let found = found.context("the operator has not reconciled the group yet")?;
            ensure!(
                found.status == "True" || found.reason == Reason::ClaimDeleted.as_ref(),
                "the operator would not start {} again: {}",
                self.name,
                found.message
            );
        }
        self.volume().check_access().await
    }

    fn pod(&self) -> PodExec {
        PodExec::new(self.cluster, self.group, self.name)
    }

    fn volume(&self) -> Volume<'_> {
        Volume { cluster: self.cluster, claim: &self.claim, timeout: self.timeout, progress: self.progress }
    }
}
