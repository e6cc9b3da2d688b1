//! Waits until a group is ready, and shows meanwhile what its members are doing.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use anyhow::{Result, bail};
use igra_crds::{ConditionStatus, ConditionType, SignerGroup, SignerGroupStatus};
use igra_status::ChainRead;

use crate::{cluster::Cluster, terminal::Progress};

const EVERY: Duration = Duration::from_secs(1);
/// A group that is refused for longer than this will not get ready by itself.
const REFUSED_FOR: Duration = Duration::from_secs(5);

/// The most that each member has read of the chain so far.
#[derive(Default)]
struct Reads(BTreeMap<String, ChainRead>);

/// Returns the group when this condition is true for its newest specification. The time limit begins anew whenever a
/// member has read more of the chain.
pub async fn wait(
    kind: ConditionType,
    cluster: &Cluster,
    name: &str,
    timeout: Duration,
    progress: &Progress,
) -> Result<SignerGroup> {
    let began = Instant::now();
    let (mut reads, mut advanced) = (Reads::default(), began);
    let mut refused_since = None;
    loop {
        let group = cluster.groups().get(name).await?;
        let status = group.status.clone().unwrap_or_default();
        let is_current = status.observed_generation == group.metadata.generation;
        if is_current && status.has(kind, ConditionStatus::True) {
            let members = status.ready_members.as_deref().unwrap_or("all");
            progress.done(format!("ready: {members} members"));
            return Ok(group);
        }
        let valid = ConditionType::Valid.among(&status.conditions);
        match valid.filter(|valid| is_current && valid.status == "False") {
            Some(valid) if refused_since.get_or_insert_with(Instant::now).elapsed() > REFUSED_FOR => {
                bail!("the operator rejected the group: {}", valid.message)
            }
            Some(_) => {}
            None => refused_since = None,
        }
        let present = in_words(&status, is_current);
        let tenths = reads.tenths();
        if reads.advance(&status) {
            advanced = Instant::now();
        }
        if reads.tenths() > tenths {
            progress.done(format!("the members have read {}% of the chain", reads.tenths() * 10));
        }
        if advanced.elapsed() > timeout {
            // The condition also has the next step.
            let ready = ConditionType::Ready.among(&status.conditions).filter(|_| is_current);
            let present = ready.map_or(&present, |ready| &ready.message);
            bail!("{name} is not ready yet: {present}. Run the same command again to wait longer");
        }
        // The operator needs a moment for its first look.
        if is_current || began.elapsed() > 3 * EVERY {
            progress.doing(present);
        }
        tokio::time::sleep(EVERY).await;
    }
}

fn in_words(status: &SignerGroupStatus, is_current: bool) -> String {
    if !is_current {
        return "waiting for the operator (check that it is running: kubectl get pods -n igra-system)"
            .to_owned();
    }
    let waiting = status.members.iter().filter(|member| !member.ready);
    let waiting: Vec<String> = waiting
        .map(|member| format!("{}: {}", member.name, member.message.as_deref().unwrap_or("starting")))
        .collect();
    match ConditionType::Ready.among(&status.conditions) {
        Some(ready) if waiting.is_empty() => ready.message.clone(),
        _ => waiting.join("; "),
    }
}

impl Reads {
    /// Returns whether a member has read more of the chain than ever before. A restart loop thus extends no wait.
    fn advance(&mut self, status: &SignerGroupStatus) -> bool {
        let mut has_advanced = false;
        for member in &status.members {
            let read = ChainRead::among(&member.findings());
            if let Some(read) = read.filter(|read| self.0.get(&member.name) < Some(read)) {
                self.0.insert(member.name.clone(), read);
                has_advanced = true;
            }
        }
        has_advanced
    }

    /// How many tenths of the chain the slowest member has read.
    fn tenths(&self) -> u16 {
        self.0.values().min().map_or(0, |read| read.percent() / 10)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_share_of_the_chain_that_grows_prolongs_the_wait() {
        let mut reads = Reads::default();

        let advanced = [Some(0), Some(1), Some(1), Some(250), Some(30), Some(250), None]
            .map(|thousandths| reads.advance(&reading(thousandths)));

        assert_eq!(advanced, [true, true, false, true, false, false, false]);
        assert_eq!(reads.tenths(), 2);
    }

    fn reading(thousandths: Option<u16>) -> SignerGroupStatus {
        let finding = json!({"code": "catching_up", "endpoint": "", "read": thousandths});
        let member = serde_json::from_value(json!({"name": "alpha", "ready": false, "findings": [finding]}));
        SignerGroupStatus { members: vec![member.unwrap()], ..SignerGroupStatus::default() }
    }
}
