//! Watches the signers during an attack: their memory, and their answers to the probes that Kubernetes would send.

use std::{
    collections::BTreeMap,
    future::Future,
    pin::pin,
    time::{Duration, Instant},
};

use futures::future::join_all;
use reqwest::Client;
use serde::Serialize;
use tokio::time::{interval, sleep};

use crate::{Fleet, Signer};

const LOOK: Duration = Duration::from_millis(200);
const PROBE_EVERY: Duration = Duration::from_secs(1);

/// The timeout of the probes that the operator sets up.
const PROBE_LIMIT: Duration = Duration::from_secs(5);

/// Memory that a signer may keep after an attack: for the honest payments, and what its allocator does not give back.
pub(super) const MAY_KEEP_KIB: u64 = 32 * 1024;

/// How long memory may take to come back after an attack.
const SETTLES_WITHIN: Duration = Duration::from_secs(30);

/// The vitals of each member, by name.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Vitals(pub BTreeMap<String, Vital>);

/// The vitals of one signer. Memory is 0 if the signer is gone.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Vital {
    pub memory_before_kib: u64,
    pub memory_peak_kib: u64,
    pub memory_after_kib: u64,
    pub probes: usize,
    pub failed_live: usize,
    pub failed_ready: usize,
}

impl Vitals {
    pub(super) fn of(fleet: &Fleet) -> Self {
        let vital = |signer: &Signer| {
            let memory = signer.memory_kib().unwrap_or_default();
            (signer.name.clone(), Vital { memory_before_kib: memory, ..Vital::default() })
        };
        Self(fleet.signers.iter().map(vital).collect())
    }

    /// Watches the signers until `work` is done.
    pub(super) async fn watch<T>(&mut self, fleet: &Fleet, work: impl Future<Output = T>) -> T {
        let mut work = pin!(work);
        let vitals = self.0.iter_mut().zip(in_order(fleet));
        let mut watching = pin!(join_all(vitals.map(|((_, vital), signer)| async move {
            tokio::join!(look(signer, &mut vital.memory_peak_kib), async {
                let mut clock = interval(PROBE_EVERY);
                loop {
                    clock.tick().await;
                    let (live, ready) = tokio::join!(probe(signer, "live"), probe(signer, "ready"));
                    vital.probes += 1;
                    vital.failed_live += usize::from(!live);
                    vital.failed_ready += usize::from(!ready);
                }
            });
        })));
        tokio::select! {
            done = &mut work => done,
            _ = &mut watching => unreachable!("the signers are watched without end"),
        }
    }

    /// Waits until memory has come back, but not longer than that may take.
    pub(super) async fn settle(&mut self, fleet: &Fleet) {
        let start = Instant::now();
        loop {
            for ((_, vital), signer) in self.0.iter_mut().zip(in_order(fleet)) {
                vital.memory_after_kib = signer.memory_kib().unwrap_or_default();
            }
            if self.0.values().all(|vital| vital.kept_kib() <= MAY_KEEP_KIB)
                || start.elapsed() > SETTLES_WITHIN
            {
                return;
            }
            sleep(LOOK).await;
        }
    }
}

impl Vital {
    /// How much more memory the signer has than before the attack.
    pub(super) fn kept_kib(&self) -> u64 {
        self.memory_after_kib.saturating_sub(self.memory_before_kib)
    }
}

/// The signers in the order of the map.
fn in_order(fleet: &Fleet) -> impl Iterator<Item = &Signer> {
    let signers: BTreeMap<&String, &Signer> =
        fleet.signers.iter().map(|signer| (&signer.name, signer)).collect();
    signers.into_values()
}

async fn look(signer: &Signer, peak_kib: &mut u64) {
    loop {
        *peak_kib = signer.memory_kib().unwrap_or_default().max(*peak_kib);
        sleep(LOOK).await;
    }
}

/// Makes a new connection for each probe, like the kubelet.
async fn probe(signer: &Signer, what: &str) -> bool {
    let request =
        Client::new().get(format!("http://{}/health/{what}", signer.api.admin())).timeout(PROBE_LIMIT);
    request.send().await.is_ok_and(|answer| answer.status().is_success())
}
