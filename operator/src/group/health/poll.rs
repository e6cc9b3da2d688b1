//! Knows the pods of all signers, and asks each running one for its health: after every change of its pod, and then
//! regularly. This happens outside of reconciles, so a signer that does not answer delays no group. Companions
//! report their health in the same form, and are asked in the same way.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use anyhow::Context as _;
use k8s_openapi::{api::core::v1::Pod, jiff::Timestamp};
use kube::ResourceExt;
use tokio::{
    sync::{Notify, Semaphore},
    task::AbortHandle,
    time::timeout,
};

use crate::{
    cluster::cache::{
        found::{FoundGroup, Key},
        index::Index,
        resources::ResourceCache,
    },
    group::{
        build::{ADMIN_PORT, GROUP_LABEL, MEMBER_LABEL, WALLET},
        health::Health,
        pod::{is_ready, is_running, main_container},
    },
    locked,
};

/// How often a signer is asked while all its checks pass.
const EVERY: Duration = Duration::from_secs(60);
/// How often a signer is asked while it is in trouble, or while the disruption budget depends on its answer.
const OFTEN: Duration = Duration::from_secs(5);
/// How long a whole answer may take.
const PATIENCE: Duration = Duration::from_secs(3);
/// If a signer has not answered for this long, its last answer is dropped.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(180);
/// How many signers are asked at the same time.
const AT_ONCE: usize = 64;

pub(crate) struct Signers {
    pods: Mutex<BTreeMap<Key, SignerPod>>,
    by_wallet: Index<String>,
    groups: Arc<ResourceCache<FoundGroup>>,
    permits: Arc<Semaphore>,
}

struct SignerPod {
    group: Key,
    member: String,
    ready_since: Option<Timestamp>,
    /// `None` if its container does not run.
    running: Option<Running>,
}

/// The task that asks one signer. It ends when this value is dropped.
struct Running {
    process: Process,
    shared: Arc<Shared>,
    task: AbortHandle,
}

/// One run of a pod's container, from its start to its end.
#[derive(PartialEq, Eq)]
struct Process {
    pod_uid: String,
    restarts: i32,
    address: SocketAddr,
}

#[derive(Default)]
struct Shared {
    heard: Mutex<PollState>,
    ask_now: Notify,
}

#[derive(Default)]
enum PollState {
    #[default]
    NotAsked,
    Silent,
    Answered {
        health: Health,
        since: Instant,
        last: Instant,
    },
}

impl Signers {
    pub(crate) fn new(groups: Arc<ResourceCache<FoundGroup>>) -> Self {
        Self {
            pods: Mutex::default(),
            by_wallet: Index::default(),
            groups,
            permits: Arc::new(Semaphore::new(AT_ONCE)),
        }
    }

    pub(crate) fn note(&self, key: &Key, pod: Option<&Pod>) {
        let mut pods = locked(&self.pods);
        let (before, ready_since) =
            pods.remove(key).map(|known| (known.running, known.ready_since)).unwrap_or_default();
        self.by_wallet.set(key, pod.and_then(|pod| pod.annotations().get(WALLET).cloned()));
        let Some(pod) = pod else { return };
        let label = |name| pod.labels().get(name).cloned().unwrap_or_default();
        let group = key.sibling(&label(GROUP_LABEL));
        let running = process(pod).map(|process| {
            let same = before.filter(|running| running.process == process);
            same.inspect(|running| running.shared.ask_now.notify_one())
                .unwrap_or_else(|| self.follow(process, group.clone()))
        });
        let ready_since = is_ready(pod).then(|| ready_since.unwrap_or_else(Timestamp::now));
        pods.insert(key.clone(), SignerPod { group, member: label(MEMBER_LABEL), ready_since, running });
    }

    /// Since when this operator has seen the pod ready. The time in the pod is from another machine's clock.
    pub(crate) fn ready_since(&self, pod: &Pod) -> Option<Timestamp> {
        locked(&self.pods).get(&Key::of(pod))?.ready_since
    }

    /// The last answer of the pod's signer.
    pub(crate) fn health(&self, pod: &Pod) -> Option<Health> {
        match &*locked(&self.shared(pod)?.heard) {
            PollState::Answered { health, .. } => Some(health.clone()),
            PollState::NotAsked | PollState::Silent => None,
        }
    }

    /// Whether the first question to the pod's signer is under way. Its group is queued when that is over.
    pub(crate) fn is_being_asked(&self, pod: &Pod) -> bool {
        self.shared(pod).is_some_and(|shared| matches!(*locked(&shared.heard), PollState::NotAsked))
    }

    pub(crate) fn ask_now(&self, pod: &Pod) {
        if let Some(shared) = self.shared(pod) {
            shared.ask_now.notify_one();
        }
    }

    /// A pod of another group that signs for this wallet. That group may be deleted already.
    pub(crate) fn foreign_pod(&self, wallet: &str, group: &Key) -> Option<Key> {
        let pods = locked(&self.pods);
        let is_foreign = |key: &Key| pods.get(key).is_some_and(|pod| pod.group != *group);
        self.by_wallet.with(&wallet.to_owned()).into_iter().find(is_foreign)
    }

    /// The group and the member of each signer that runs.
    pub(crate) fn running(&self) -> BTreeSet<(Key, String)> {
        let pods = locked(&self.pods);
        pods.values()
            .filter(|pod| pod.running.is_some())
            .map(|pod| (pod.group.clone(), pod.member.clone()))
            .collect()
    }

    fn shared(&self, pod: &Pod) -> Option<Arc<Shared>> {
        let pods = locked(&self.pods);
        let running = pods.get(&Key::of(pod))?.running.as_ref()?;
        (running.process == process(pod)?).then(|| running.shared.clone())
    }

    fn follow(&self, process: Process, group: Key) -> Running {
        let shared = Arc::<Shared>::default();
        let asking =
            keep_asking(process.address, shared.clone(), group, self.groups.clone(), self.permits.clone());
        Running { process, shared, task: tokio::spawn(asking).abort_handle() }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn keep_asking(
    address: SocketAddr,
    shared: Arc<Shared>,
    group: Key,
    groups: Arc<ResourceCache<FoundGroup>>,
    permits: Arc<Semaphore>,
) {
    loop {
        // The box keeps the task small while it sleeps.
        let answer = Box::pin(ask(address, &permits)).await;
        let is_well = answer.as_ref().is_some_and(|health| health.findings.is_empty());
        if locked(&shared.heard).update(answer, Instant::now()) {
            groups.queue(group.clone());
        }
        let spans_clusters = groups.get(&group).is_some_and(|found| {
            found.0.iter().flat_map(|group| &group.spec.members).any(|member| member.remote.is_some())
        });
        let pause = if is_well && !spans_clusters { EVERY } else { OFTEN };
        let _ = timeout(pause, shared.ask_now.notified()).await;
    }
}

async fn ask(address: SocketAddr, permits: &Semaphore) -> Option<Health> {
    let _permit = permits.acquire().await;
    let answer = timeout(PATIENCE, Health::read(address)).await.context("no answer in time").flatten();
    answer.inspect_err(|error| tracing::debug!(%address, error = format!("{error:#}"), "could not read a signer's health")).ok()
}

impl PollState {
    /// Returns whether the group's status has to change. If a signer does not answer, its last answer still counts for a
    /// while: the kubelet's probes find out whether it is dead.
    fn update(&mut self, answer: Option<Health>, now: Instant) -> bool {
        *self = match (&mut *self, answer) {
            (Self::Answered { health, since, last }, Some(new))
                if !health.is_outdated_by(&new, now - *since) =>
            {
                *last = now;
                return false;
            }
            (_, Some(health)) => Self::Answered { health, since: now, last: now },
            (Self::Answered { last, .. }, None) if now - *last < FORGOTTEN_AFTER => return false,
            (Self::Silent, None) => return false,
            (Self::Answered { .. } | Self::NotAsked, None) => Self::Silent,
        };
        true
    }
}

fn process(pod: &Pod) -> Option<Process> {
    let address = SocketAddr::new(pod.status.as_ref()?.pod_ip.as_ref()?.parse().ok()?, ADMIN_PORT);
    is_running(pod).then_some(Process {
        pod_uid: pod.uid()?,
        restarts: main_container(pod)?.restart_count,
        address,
    })
}
