//! Counts the members that can sign, as the operator does during a rollout.

use anyhow::{Context, Result};
use igra_crds::{SignerGroup, convert::group_of, rollout::needed_here};
use igra_status::check::ABLE;

use crate::{
    cluster::Cluster,
    connect::{PodExec, port_forward},
};

pub struct QuorumCount<'a> {
    quorum: usize,
    ready: Vec<&'a str>,
    unready: Vec<&'a str>,
    remote: usize,
    /// `None` if no local member has reported it.
    remote_able: Option<usize>,
}

impl<'a> QuorumCount<'a> {
    /// Asks the pods, because the group's status lags behind them.
    pub async fn of(cluster: &Cluster, group: &'a SignerGroup) -> Result<Self> {
        let quorum = group_of(&group.spec).context("the group is invalid: see `igra status`")?.quorum();
        let (mut ready, mut unready, mut remote) = (Vec::new(), Vec::new(), Vec::new());
        for member in &group.spec.members {
            let name = member.name.as_str();
            if member.local.is_none() {
                remote.push(name);
            } else if PodExec::new(cluster, group, name).is_ready().await? == Some(true) {
                ready.push(name);
            } else {
                unready.push(name);
            }
        }
        // A member that is not ready may be the one that is cut off, so it counts only if none is ready.
        let asked = if ready.is_empty() { &unready } else { &ready };
        let mut reports: Vec<Vec<String>> = Vec::new();
        if !remote.is_empty() {
            for name in asked {
                reports.extend(able_members(cluster, group, name).await);
            }
        }
        let is_able = |name: &str| reports.iter().all(|able| able.iter().any(|it| it == name));
        let remote_able = (!reports.is_empty()).then(|| remote.iter().filter(|name| is_able(name)).count());
        Ok(Self { quorum: quorum.get().into(), ready, unready, remote: remote.len(), remote_able })
    }

    /// What to wait for before this member is taken away. A member that cannot sign is no loss.
    pub fn awaited_without(&self, member: &str) -> Option<String> {
        let local = self.ready.len() + self.unready.len();
        let needed = needed_here(self.quorum, local, self.remote, self.remote_able);
        (self.ready.contains(&member) && self.ready.len() <= needed)
            .then(|| format!("the group to be able to pay without {member}: {}", self.in_words()))
    }

    /// What to wait for until the group can pay.
    pub fn awaited(&self) -> Option<String> {
        (self.able() < self.quorum).then(|| format!("the group to be able to pay: {}", self.in_words()))
    }

    fn able(&self) -> usize {
        self.ready.len() + self.remote_able.unwrap_or(self.remote)
    }

    fn in_words(&self) -> String {
        let counted = format!("the quorum is {}, and {} can sign", self.quorum, self.able());
        if self.unready.is_empty() {
            return counted;
        }
        format!("{counted}, but not {}", self.unready.join(", "))
    }
}

/// The members that can approve payments, as this member sees them.
async fn able_members(cluster: &Cluster, group: &SignerGroup, member: &str) -> Option<Vec<String>> {
    ABLE.read(&port_forward::health(cluster, group, member).await.ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MEMBERS: [&str; 4] = ["alpha", "beta", "gamma", "delta"];

    #[test]
    fn a_second_member_stays_while_the_first_cannot_sign() {
        let one_away = three_of_four(1);

        assert_eq!(three_of_four(0).awaited_without("beta"), None);
        assert!(one_away.awaited_without("beta").unwrap().ends_with("3 can sign, but not alpha"));
        assert_eq!(one_away.awaited_without("alpha"), None);
    }

    #[test]
    fn a_member_stays_while_one_in_another_cluster_cannot_sign() {
        let is_kept = [Some(2), Some(1)].map(|remote_able| {
            let count =
                QuorumCount { ready: MEMBERS[..2].to_vec(), remote: 2, remote_able, ..three_of_four(0) };
            count.awaited_without("alpha").is_some()
        });

        assert_eq!(is_kept, [false, true]);
    }

    #[test]
    fn a_rescue_has_not_ended_while_two_of_four_can_sign() {
        assert_eq!([1, 2].map(|unready| three_of_four(unready).awaited().is_some()), [false, true]);
    }

    fn three_of_four(unready: usize) -> QuorumCount<'static> {
        let (unready, ready) = MEMBERS.split_at(unready);
        QuorumCount {
            quorum: 3,
            ready: ready.to_vec(),
            unready: unready.to_vec(),
            remote: 0,
            remote_able: None,
        }
    }
}
