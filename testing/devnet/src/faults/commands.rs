//! Runs the commands that cancel, veto, freeze and halt, and says whether they report a binding stop.

use std::process::{Output, Stdio};

use futures::future::join_all;
use serde_json::Value;
use tokio::process::Command;

use super::{
    audit::Stop,
    policy::GUARDIAN,
    schedule::MEMBERS,
    site::{QUORUM, Site},
};
use crate::Fleet;

/// The members that have confirmed a binding stop, or the reason why the stop is not binding.
pub(super) type Outcome = Result<Vec<usize>, String>;

/// `igra cancel` at these members, signed by the requester.
pub(super) fn cancel(fleet: &Fleet, id: &str, members: &[usize]) -> anyhow::Result<Command> {
    let mut cancel = igra(fleet, &["cancel", id, "--source", Fleet::SOURCE], members)?;
    cancel.args(["--reason", "a mistake", "--yes"]);
    cancel.args(members.iter().flat_map(|member| ["--member", MEMBERS[*member]]));
    Ok(cancel)
}

/// `igra veto` or `igra freeze` at these members, signed by the guardian.
pub(super) fn as_guardian(fleet: &Fleet, arguments: &[&str], members: &[usize]) -> anyhow::Result<Command> {
    let mut command = igra(fleet, arguments, members)?;
    command.args(["--config", "alpha/config.yaml", "--output", "json", "--key"]);
    command.arg(format!("{GUARDIAN}/keys/signing.key"));
    Ok(command)
}

/// What one of these two commands has reported.
pub(super) fn outcome(stop: &Stop, members: &[usize], output: &Output) -> Outcome {
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).lines().last().unwrap_or_default().to_owned());
    }
    if matches!(stop, Stop::Cancel(_)) {
        let told = String::from_utf8_lossy(&output.stderr);
        let names = told.split_once("(accepted by ").and_then(|(_, rest)| rest.split(')').next());
        let has_accepted = |member: &usize| names.is_some_and(|names| names.contains(MEMBERS[*member]));
        return Ok(members.iter().copied().filter(has_accepted).collect());
    }
    let printed: Value = serde_json::from_slice(&output.stdout).map_err(|error| error.to_string())?;
    let confirming = printed["members"].as_array().into_iter().flatten();
    Ok(confirming.filter_map(|name| MEMBERS.iter().position(|member| name == member)).collect())
}

/// `igra-signer halt` on the hosts of these members. As for `igra halt` in a cluster, a quorum makes it binding.
pub(super) async fn halt(site: &Site, reason: &str, members: &[usize]) -> Outcome {
    let arguments = ["halt", "--reason", reason];
    let running = Vec::from_iter(members.iter().copied().filter(|member| site.responds(*member)));
    let results =
        join_all(running.iter().map(|member| site.fleet.signers[*member].command(&arguments))).await;
    let halted = running.into_iter().zip(results).filter(|(_, result)| result.is_ok());
    let halted = Vec::from_iter(halted.map(|(member, _)| member));
    if halted.len() < QUORUM {
        return Err(format!("it has halted {} of {} members", halted.len(), MEMBERS.len()));
    }
    Ok(halted)
}

fn igra(fleet: &Fleet, arguments: &[&str], members: &[usize]) -> anyhow::Result<Command> {
    let mut igra = fleet.igra(arguments)?;
    igra.args(["--access", "."]).stdin(Stdio::null());
    for signer in members.iter().map(|member| &fleet.signers[*member]) {
        igra.arg("--url").arg(format!("{}={}", signer.name, signer.api.url()));
    }
    Ok(igra)
}
