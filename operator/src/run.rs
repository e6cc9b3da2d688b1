//! Runs the operator: fills the caches, waits until this replica is the leader, and runs the controllers.

use std::{
    collections::BTreeMap,
    fmt::Debug,
    future::{pending, ready},
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::Duration,
};

use anyhow::{Context as _, anyhow};
use futures::{StreamExt, stream};
use igra_crds::OperatorStatus;
use kube::{
    Client, Resource,
    runtime::{
        Controller,
        controller::{self, Action},
        reflector::ObjectRef,
    },
};
use serde::de::DeserializeOwned;

use crate::{
    Error, SignerImages, admin,
    cluster::{
        cache::{Watches, found::Key, resources::ResourceCache},
        election::{Candidate, Election},
        rights::{self, Right},
    },
    context::Operator,
    group::reconcile::{reconcile_group, reconcile_policy},
    locked,
    metrics::Metrics,
    payment_request::reconcile_payment,
};

/// How many groups are reconciled at the same time.
pub const CONCURRENCY: u16 = 8;

#[derive(Clone, Debug)]
pub struct Options {
    /// The images that groups may run, and the one for a group that names none.
    pub signer_images: SignerImages,
    /// The address for health and metrics. With `None` they are not served.
    pub admin: Option<SocketAddr>,
    /// The namespaces whose groups it manages. Empty means all.
    pub namespaces: Vec<String>,
    /// `None` if this is the only replica.
    pub election: Option<Election>,
}

/// Runs until `stop` is done. A reconcile may be cut off anywhere, because the next one begins from what the cluster has.
pub async fn run(client: Client, options: Options, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let Options { signer_images: images, admin: address, namespaces, election } = options;
    let scopes = scopes(&namespaces);
    let metrics = Arc::new(Metrics::new());
    let Watches { cache, all: watches, mut tasks, .. } = Watches::start(&client, &scopes, metrics.clone());
    let mut about = OperatorStatus::default();
    igra_version::VERSION.clone_into(&mut about.version);
    about.lease = election.as_ref().map(|it| format!("{}/{}", it.namespace, it.lease));
    let operator = Arc::new(Operator { client: client.clone(), cache, metrics, images, watches, about });
    let admin = async {
        let Some(address) = address else { return pending().await };
        admin::serve(operator.clone(), address)
            .await
            .with_context(|| format!("could not serve health checks and metrics on {address}"))
    };
    let mut candidate = election.map(|election| Candidate::new(client.clone(), election));
    let work = async {
        log_missing_rights(&client, &scopes).await;
        while !operator.watches.are_filled() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        match &mut candidate {
            Some(candidate) => lead_when_elected(candidate, &operator).await,
            None => lead(&operator).await,
        }
    };
    let ended = tokio::select! {
        () = stop => Ok(()),
        () = work => Err(anyhow!("the controllers stopped unexpectedly")),
        result = admin => result,
        // A watch should never end. Without it, the operator would miss changes and not notice.
        Some(ended) = tasks.join_next() => Err(anyhow!("a watch stopped unexpectedly: {ended:?}")),
    };
    if let Some(candidate) = candidate {
        candidate.release().await;
    }
    ended
}

/// Each namespace, or `None` for the whole cluster.
pub(crate) fn scopes(namespaces: &[String]) -> Vec<Option<&str>> {
    if namespaces.is_empty() {
        vec![None]
    } else {
        namespaces.iter().map(|name| Some(name.as_str())).collect()
    }
}

/// The operator starts without these permissions too: they may be granted later, and failed requests are repeated.
async fn log_missing_rights(client: &Client, scopes: &[Option<&str>]) {
    for &namespace in scopes {
        let missing = rights::missing(client, namespace).await.inspect_err(|error| tracing::warn!(%error));
        for Right { group, resource, verb } in missing.unwrap_or_default() {
            tracing::error!(namespace, group, resource, verb, "an RBAC permission is missing");
        }
    }
}

async fn lead_when_elected(candidate: &mut Candidate, operator: &Arc<Operator>) {
    loop {
        tracing::info!("this replica stands by until it gets the Lease");
        candidate.win().await;
        tokio::select! {
            biased;
            () = candidate.keep_leading() => tracing::warn!("this replica has lost the Lease"),
            () = lead(operator) => return,
        }
        operator.metrics.leader.set(0);
    }
}

/// Runs the controllers. Dropping the future ends their reconciles too.
async fn lead(operator: &Arc<Operator>) {
    tracing::info!("this replica is the leader");
    operator.metrics.leader.set(1);
    let cache = &operator.cache;
    futures::join!(
        control(&cache.groups, reconcile_group, operator),
        control(&cache.policies, reconcile_policy, operator),
        control(&cache.payments, reconcile_payment, operator)
    );
}

async fn control<K, F>(
    resources: &ResourceCache<K>,
    reconcile: fn(Arc<K>, Arc<Operator>) -> F,
    operator: &Arc<Operator>,
) where
    K: Resource<DynamicType = ()> + Clone + DeserializeOwned + Debug + Send + Sync + 'static,
    F: Future<Output = Result<Action, Error>> + Send + 'static,
{
    let failures = Failures::default();
    let results = Controller::for_stream(stream::pending(), resources.store.clone())
        .with_config(controller::Config::default().concurrency(CONCURRENCY))
        .reconcile_on(resources.open_queue())
        .run(
            |object: Arc<K>, operator: Arc<Operator>| async move {
                match operator.watches.are_filled_in(object.meta().namespace.clone()) {
                    true => reconcile(object, operator).await,
                    false => Ok(Action::requeue(Duration::from_secs(1))),
                }
            },
            |object, error, operator| failures.count(Key::of(&*object), error, &operator),
            operator.clone(),
        );
    let forget = |result: Result<(ObjectRef<K>, _), _>| {
        match result {
            Ok((object, _)) => failures.forget(object.namespace, object.name),
            Err(controller::Error::ObjectNotFound(object)) => failures.forget(object.namespace, object.name),
            Err(_) => {}
        }
        ready(())
    };
    results.for_each(forget).await;
}

/// How many times in a row each object failed.
#[derive(Default)]
struct Failures(Mutex<BTreeMap<Key, u32>>);

impl Failures {
    /// Counts a failure, and returns when to try again.
    fn count(&self, key: Key, error: &Error, operator: &Operator) -> Action {
        let mut failures = locked(&self.0);
        let count = failures.entry(key.clone()).or_default();
        *count = count.saturating_add(1);
        let wait = error.class().wait(*count);
        operator.note_failure(&key, error, wait);
        Action::requeue(wait)
    }

    fn forget(&self, namespace: Option<String>, name: String) {
        locked(&self.0).remove(&Key { namespace: namespace.unwrap_or_default(), name });
    }
}
