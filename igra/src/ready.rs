//! Waits until a group is ready, and shows meanwhile what its members are doing.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use igra_crds::{SignerGroup, SignerGroupStatus};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use crate::{cluster::Cluster, progress::Progress};

const EVERY: Duration = Duration::from_secs(1);
/// A group that is refused for longer than this will not get ready by itself.
const REFUSED_FOR: Duration = Duration::from_secs(5);

/// Returns the group when the condition `Ready` is true for its newest specification.
pub async fn wait(
    cluster: &Cluster,
    name: &str,
    timeout: Duration,
    progress: &Progress,
) -> Result<SignerGroup> {
    let began = Instant::now();
    let mut refused_since = None;
    loop {
        let group = cluster.groups().get(name).await?;
        let status = group.status.clone().unwrap_or_default();
        let is_current = status.observed_generation == group.metadata.generation;
        let ready = condition(&status, "Ready").filter(|_| is_current);
        if ready.is_some_and(|ready| ready.status == "True") {
            let members = status.ready_members.as_deref().unwrap_or("all");
            progress.done(format!("ready: {members} members"));
            return Ok(group);
        }
        let refused = condition(&status, "Valid").filter(|valid| is_current && valid.status == "False");
        match refused {
            Some(valid) if refused_since.get_or_insert_with(Instant::now).elapsed() > REFUSED_FOR => {
                bail!("the operator refuses the group: {}", valid.message)
            }
            Some(_) => {}
            None => refused_since = None,
        }
        let present = in_words(&status, is_current);
        if began.elapsed() > timeout {
            bail!("{name} is not ready yet: {present}. Run the same command again to wait longer");
        }
        // The operator needs a moment for its first look.
        if is_current || began.elapsed() > 3 * EVERY {
            progress.doing(present);
        }
        tokio::time::sleep(EVERY).await;
    }
}

/// One condition of a group.
pub fn condition<'a>(status: &'a SignerGroupStatus, kind: &str) -> Option<&'a Condition> {
    status.conditions.iter().find(|condition| condition.type_ == kind)
}

fn in_words(status: &SignerGroupStatus, is_current: bool) -> String {
    if !is_current {
        return "waiting for the operator (does it run? kubectl get pods -n igra-system)".to_owned();
    }
    let waiting = status.members.iter().filter(|member| !member.ready);
    let waiting: Vec<String> = waiting
        .map(|member| format!("{}: {}", member.name, member.message.as_deref().unwrap_or("starting")))
        .collect();
    match waiting.is_empty() {
        true => condition(status, "Ready").map_or_else(String::new, |ready| ready.message.clone()),
        false => waiting.join("; "),
    }
}
