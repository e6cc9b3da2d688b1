//! Tests the Kaspa nodes of a configuration.

use std::time::Duration;

use futures::future::join_all;
use igra_group::Network;

use super::{Finding, TestedMember};
use crate::{
    chain::{CLOCK_TOLERANCE, NodeError, Trial, shows_time, try_node},
    cli::connect::wait_for,
    date::utc_now,
    log::in_one_line,
};

/// The default latency limit for one call. A signer makes several calls a second.
const MAX: Duration = Duration::from_millis(50);
/// Reading the group's UTXOs may take this many times as long as one call.
const COINS: u32 = 20;

pub(super) fn test(candidate: &TestedMember) -> anyhow::Result<Vec<Finding>> {
    let endpoints = &candidate.config.kaspa_node.endpoints;
    let tried = endpoints.iter().map(|url| async move { (url, try_node(url, &candidate.group).await) });
    let tried = wait_for(async { Ok(join_all(tried).await) })?;
    let findings = tried.into_iter().flat_map(|(url, trial)| match trial {
        Ok(trial) => look(candidate, url, &trial),
        Err(error @ NodeError::TooManyUtxos { .. }) => vec![Finding::fail(url, "coins", error.to_string())],
        Err(error @ NodeError::Lagging { .. }) => vec![Finding::fail(url, "sync", error.to_string())],
        Err(error) if error.is_node_full() => {
            vec![Finding::fail(url, "answers", error.to_string())]
        }
        Err(error) => {
            let text = format!(
                "{}: check that kaspad runs there with --rpclisten, and that the network allows connections \
                 from this machine",
                in_one_line(&error)
            );
            vec![Finding::fail(url, "answers", text)]
        }
    });
    Ok(findings.collect())
}

fn look(candidate: &TestedMember, url: &str, trial: &Trial) -> Vec<Finding> {
    let wanted = candidate.group.network();
    let max = candidate.max.unwrap_or(MAX);
    let either = |check, good: bool, found: String, remedy: &str| match good {
        true => Finding::pass(url, check, found),
        false => Finding::fail(url, check, format!("{found}: {remedy}")),
    };
    let mut findings = vec![
        Finding::pass(url, "answers", format!("kaspad {}", trial.version)),
        either(
            "network",
            trial.network == wanted.as_str(),
            trial.network.clone(),
            &format!("this group is on {wanted}, so use a Kaspa node on that network"),
        ),
        either(
            "index",
            trial.utxo_index,
            if trial.utxo_index { "has a UTXO index" } else { "has no UTXO index" }.to_owned(),
            "start kaspad with --utxoindex",
        ),
        either(
            "sync",
            trial.synced,
            if trial.synced { "is synced" } else { "is not synced" }.to_owned(),
            "wait until it has caught up, which takes hours for a new node; if its DAA score does not grow, check \
             its peers and its disk",
        ),
        Finding::timed(
            url,
            "call",
            trial.latency,
            max,
            "move the Kaspa node closer, or to a less loaded machine",
        ),
    ];
    if let Some((count, took)) = trial.coins {
        let remedy = "consolidate the group's UTXOs (`consolidate` in its policy), or give the Kaspa node a faster \
             disk";
        let mut coins = Finding::timed(url, "coins", took, max * COINS, remedy);
        coins.message = format!("{count} UTXOs in {}", coins.message);
        findings.push(coins);
    }
    findings.extend(clock(wanted, url, trial));
    findings
}

/// Compares this machine's clock with the node's last block.
fn clock(network: Network, url: &str, trial: &Trial) -> Option<Finding> {
    if !trial.synced || !shows_time(network) {
        return None;
    }
    let (now, last) = (utc_now().0, trial.last_block.0);
    let apart = now.abs_diff(last);
    let text = format!("its last block is {apart} seconds {}", if last > now { "ahead" } else { "old" });
    Some(match apart <= CLOCK_TOLERANCE {
        true => Finding::pass(url, "clock", text),
        false => Finding::warn(
            url,
            "clock",
            format!(
                "{text}: synchronise this machine's clock with NTP, because deadlines and spending limits \
                 depend on it"
            ),
        ),
    })
}
