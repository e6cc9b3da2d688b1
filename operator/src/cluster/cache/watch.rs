//! Runs the watches that fill the caches, one for each kind and namespace. Each watch has its own back-off, so one that
//! fails does not delay the others.

use std::{
    collections::BTreeSet,
    fmt::Debug,
    pin::pin,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use futures::StreamExt;
use kube::{
    Api, Resource,
    runtime::{
        WatchStreamExt,
        watcher::{self, Event},
    },
};
use serde::de::DeserializeOwned;

use super::found::Key;
use crate::{locked, metrics::Metrics};

/// Load balancers often close connections that are silent for 240 s, so a watch ends before that. kube starts a watch
/// again if it is silent for longer.
const TIMEOUT_SECONDS: u32 = 200;
/// A page of a list is in memory as a whole.
const PAGE_SIZE: u32 = 40;
/// A watch that fails tries again within this time. If it is quiet for longer, it works again.
const MAX_BACKOFF: Duration = Duration::from_secs(90);
/// The pause of a watch that is refused again and again. kube begins its back-off anew with each list.
const FORBIDDEN_PAUSE: Duration = Duration::from_secs(10);
/// A watch that has failed for this long makes the operator not ready.
const UNREADY_AFTER: Duration = Duration::from_secs(10);
/// A watch that has failed for this long has the operator restarted.
const DEAD_AFTER: Duration = Duration::from_secs(2 * TIMEOUT_SECONDS as u64);

pub(crate) struct Watch {
    kind: &'static str,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    is_filled: bool,
    failure: Option<Failure>,
}

/// Errors in a row.
struct Failure {
    first: Instant,
    last: Instant,
    error: String,
    is_forbidden: bool,
}

impl Watch {
    pub(crate) fn new(kind: &'static str) -> Arc<Self> {
        Arc::new(Self { kind, state: Mutex::default() })
    }

    /// Calls `keep` with each object that changes, and with `None` for each one that is gone. That includes objects that
    /// were deleted while the watch was broken. Never returns.
    pub(crate) async fn run<K>(
        self: Arc<Self>,
        api: Api<K>,
        labels: String,
        metrics: Arc<Metrics>,
        keep: impl Fn(Key, Option<K>),
    ) where
        K: Resource + Clone + DeserializeOwned + Debug + Send + 'static,
    {
        let config = watcher::Config::default().timeout(TIMEOUT_SECONDS).page_size(PAGE_SIZE).labels(&labels);
        let mut events = pin!(watcher::watcher(api, config).default_backoff());
        let (mut known, mut unlisted) = (BTreeSet::new(), BTreeSet::new());
        while let Some(event) = events.next().await {
            match event {
                Ok(Event::Init) => unlisted.append(&mut known),
                Ok(Event::InitApply(object) | Event::Apply(object)) => {
                    let key = Key::of(&object);
                    unlisted.remove(&key);
                    known.insert(key.clone());
                    keep(key, Some(object));
                    locked(&self.state).failure = None;
                }
                Ok(Event::InitDone) => {
                    std::mem::take(&mut unlisted).into_iter().for_each(|key| keep(key, None));
                    *locked(&self.state) = State { is_filled: true, failure: None };
                }
                Ok(Event::Delete(object)) => {
                    known.remove(&Key::of(&object));
                    keep(Key::of(&object), None);
                }
                Err(error) => {
                    metrics.watch_error(self.kind);
                    let is_repeated = is_forbidden(&error) && self.is_forbidden();
                    self.note_failure(error.to_string(), is_forbidden(&error), Instant::now());
                    if is_repeated {
                        tokio::time::sleep(FORBIDDEN_PAUSE).await;
                    } else {
                        tracing::warn!(kind = self.kind, %error, "a watch failed and is started again");
                    }
                }
            }
        }
    }

    pub(crate) fn is_filled(&self) -> bool {
        locked(&self.state).is_filled
    }

    /// Whether its last attempt was refused for a missing permission.
    pub(crate) fn is_forbidden(&self) -> bool {
        let is_current = |failure: &Failure| failure.last.elapsed() < MAX_BACKOFF;
        locked(&self.state)
            .failure
            .as_ref()
            .is_some_and(|failure| failure.is_forbidden && is_current(failure))
    }

    pub(crate) fn why_not_ready(&self, now: Instant) -> Option<String> {
        let unfilled =
            || (!self.is_filled()).then(|| format!("the cache of {} has not synced yet", self.kind));
        self.failure_longer_than(UNREADY_AFTER, now).or_else(unfilled)
    }

    pub(crate) fn why_dead(&self, now: Instant) -> Option<String> {
        self.failure_longer_than(DEAD_AFTER, now)
    }

    fn note_failure(&self, error: String, is_forbidden: bool, now: Instant) {
        let failure = &mut locked(&self.state).failure;
        let first = failure.take().filter(|old| now - old.last < MAX_BACKOFF).map_or(now, |old| old.first);
        *failure = Some(Failure { first, last: now, error, is_forbidden });
    }

    fn failure_longer_than(&self, limit: Duration, now: Instant) -> Option<String> {
        let state = locked(&self.state);
        let Failure { first, last, error, .. } = state.failure.as_ref()?;
        (now - *last < MAX_BACKOFF && *last - *first >= limit)
            .then(|| format!("the watch of {} keeps failing: {error}", self.kind))
    }
}

fn is_forbidden(error: &watcher::Error) -> bool {
    matches!(
        error,
        watcher::Error::InitialListFailed(kube::Error::Api(status))
            | watcher::Error::WatchStartFailed(kube::Error::Api(status))
            | watcher::Error::WatchFailed(kube::Error::Api(status))
            | watcher::Error::WatchError(status) if status.is_forbidden()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_watch_that_keeps_failing_is_dead() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        for (every, asked, is_dead) in [(30, 601, true), (200, 601, false), (30, 700, false)] {
            let watch = Watch::new("Pod");
            (0..=600)
                .step_by(every)
                .for_each(|second| watch.note_failure("refused".to_owned(), false, at(second)));
            assert_eq!(watch.why_dead(at(asked)).is_some(), is_dead, "every {every} s, asked at {asked} s");
        }
    }
}
