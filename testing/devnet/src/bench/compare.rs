//! Measures and prints figures together with their floors from the same run.

use anyhow::{Context, ensure};
use futures::{StreamExt, TryStreamExt, stream};
use kaspa_consensus_core::tx::Transaction;
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{RpcTransaction, api::rpc::RpcApi};
use serde::Serialize;

use super::{LONE_RATE, Percentiles};
use crate::{
    Node, Testbed,
    load::{self, LoadReport},
    progress::Progress,
};

/// The forwarder has the same number.
const SUBMITTED_AT_ONCE: usize = 16;

#[derive(Clone, Copy, Serialize)]
pub(super) struct Compared<T> {
    pub measured: T,
    pub floor: T,
}

impl Compared<f64> {
    pub(super) fn print(self, name: &str) {
        let Self { measured, floor } = self;
        eprintln!("{name:<44}{measured:>12.1}{floor:>12.1}{:>12.2}", measured / floor);
    }
}

impl Compared<Percentiles> {
    pub(super) fn print(self, name: &str) {
        let Self { measured, floor } = self;
        Compared { measured: measured.p50, floor: floor.p50 }.print(&format!("{name}, p50 in ms"));
        Compared { measured: measured.p95, floor: floor.p95 }.print(&format!("{name}, p95 in ms"));
    }
}

pub(super) fn print_heading() {
    eprintln!("\n{:<44}{:>12}{:>12}{:>12}", "", "measured", "floor", "ratio");
}

/// Prints the signers' processor time per payment under a steady load. The floor is that of the control group.
pub(super) async fn processor_time(
    testbed: &Testbed,
    rate: u32,
    seconds: u32,
    progress: &Progress,
) -> anyhow::Result<Compared<LoadReport>> {
    let Testbed { fleet, control, node, .. } = testbed;
    let control = control.as_ref().context("the testbed has no control group")?;
    let [measured, floor] = load::compare([fleet, control], node, rate, seconds, progress).await?;
    let figure = |of: fn(&LoadReport) -> f64| Compared { measured: of(&measured), floor: of(&floor) };
    print_heading();
    figure(|report| report.paid_per_second).print("payments a second");
    figure(|report| 1_000.0 * report.signers_ms_per_payment()).print("processor time per payment, in µs");
    Ok(Compared { measured, floor })
}

/// The latency of payments at a light load. The floor is that of the control group. Both pay at the same time, because
/// the speed of a machine drifts by more than the difference between them.
pub(super) async fn payments(
    testbed: &Testbed,
    when: &str,
    seconds: u32,
    progress: &Progress,
) -> anyhow::Result<Compared<Percentiles>> {
    let Testbed { fleet, control, node, .. } = testbed;
    let control = control.as_ref().context("the testbed has no control group")?;
    progress.say(format!("paying for {seconds} s {when}"));
    let reports = load::compare([fleet, control], node, LONE_RATE, seconds, progress).await?;
    for LoadReport { refused, not_submitted: unpaid, .. } in &reports {
        ensure!(refused + unpaid == 0, "{when}, {refused} requests were refused and {unpaid} were not paid");
    }
    let [measured, floor] = reports.map(|report| report.event_to_submitted_ms);
    Ok(Compared { measured, floor })
}

/// Submits transactions that are already built, with a plain client of the Kaspa node.
pub(super) async fn submit(node: &Node, transactions: &[Transaction]) -> anyhow::Result<()> {
    let client = GrpcClient::connect(node.rpc_url()).await?;
    let submissions =
        stream::iter(transactions).map(|it| client.submit_transaction(RpcTransaction::from(it), false));
    submissions.buffer_unordered(SUBMITTED_AT_ONCE).try_collect::<Vec<_>>().await?;
    client.disconnect().await?;
    Ok(())
}
