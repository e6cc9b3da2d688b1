//! Decides whether forwarding must pause, because the members would run out of memory.
//!
//! Each forward adds a UTXO, and a transaction that members keep until it is final. At either limit the group stops paying,
//! while a deposit can wait at its address for any length of time. So forwarding pauses above half of a limit.
//!
//! Among three or more members, the worst report is ignored: a dishonest member can then neither cause a pause nor prevent
//! one. Among fewer, the worst report decides, because a needless pause is the smaller harm.

use std::collections::BTreeMap;

use igra_api::{Capacity, Usage};
use igra_config::text::visible;

use crate::jobs::MAX_LAG;

/// The last report of each member that responds, by name or URL.
#[derive(Default)]
pub struct Capacities {
    loads: BTreeMap<String, Load>,
}

#[derive(Clone, Copy, Debug)]
pub struct Load {
    pub capacity: Capacity,
    /// The last block that the member has read, if it says so.
    pub daa_score: Option<u64>,
}

impl Capacities {
    pub fn note(&mut self, member: &str, load: Option<Load>) {
        self.loads.remove(member);
        self.loads.extend(load.map(|load| (member.to_owned(), load)));
    }

    pub fn keep(&mut self, members: &[&str]) {
        self.loads.retain(|member, _| members.contains(&member.as_str()));
    }

    /// Why nothing may be forwarded while the forwarder's Kaspa node is at this DAA score, and the way out.
    pub fn obstacle(&self, daa_score: u64) -> Option<String> {
        if let Some(members) = self.crowded(daa_score, |capacity| capacity.utxos) {
            return Some(format!(
                "the wallet has more than half of the UTXOs that fit into the memory of {members}. Waiting \
                 deposits are safe. Raise the members' memory limit, or set `consolidate` in the policy"
            ));
        }
        let members = self.crowded(daa_score, |capacity| capacity.request_memory_bytes)?;
        Some(format!(
            "requests and deposits that are not final take more than half of the memory for requests at \
             {members}. Waiting deposits are safe. Raise the members' memory limit, or wait until the \
             forwarded deposits are final"
        ))
    }

    /// How many UTXOs the members can hold. 0 if no member that keeps up with the chain has said so.
    pub fn utxo_limit(&self, daa_score: u64) -> usize {
        let current = self.loads.values().filter(|load| load.is_current(daa_score));
        let mut limits = Vec::from_iter(current.filter_map(|load| Some(load.capacity.utxos?.limit)));
        limits.sort_unstable();
        limits.get(ignored_among(limits.len())).copied().unwrap_or(0)
    }

    /// The members that are above half of a limit, if they are enough to be believed.
    fn crowded(&self, daa_score: u64, usage: fn(Capacity) -> Option<Usage>) -> Option<String> {
        let (mut crowded, mut others) = (Vec::new(), 0);
        for (member, load) in &self.loads {
            // A member above its limit stops following the chain, so only a report of free memory must be current.
            if usage(load.capacity).is_some_and(|usage| usage.used > usage.limit / 2) {
                crowded.push(member.as_str());
            } else if load.is_current(daa_score) {
                others += 1;
            }
        }
        let is_believed = crowded.len() > ignored_among(crowded.len() + others);
        is_believed.then(|| format!("{:.400}", visible(&crowded.join(", "))))
    }
}

impl Load {
    fn is_current(&self, daa_score: u64) -> bool {
        self.daa_score.is_some_and(|read| daa_score.saturating_sub(read) <= MAX_LAG)
    }
}

fn ignored_among(reports: usize) -> usize {
    usize::from(reports >= 3)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 10_000;
    const LIMIT: usize = 204_800;
    const HALF: usize = LIMIT / 2;

    #[test]
    fn forwarding_pauses_above_half_of_the_utxo_limit_and_names_the_way_out() {
        assert_eq!(reporting(&[utxos(HALF); 3]).obstacle(NOW), None);

        let cause = reporting(&[utxos(HALF + 1); 3]).obstacle(NOW).unwrap();

        for words in ["alpha, beta, gamma", "Raise the members' memory limit", "`consolidate`"] {
            assert!(cause.contains(words), "{cause}");
        }
    }

    #[test]
    fn forwarding_pauses_above_half_of_the_memory_for_requests() {
        let using = |bytes| {
            let capacity = Capacity::new(Some(Usage::new(0, LIMIT)), Some(Usage::new(bytes, 1_000)));
            reporting(&[Load { capacity, daa_score: Some(NOW) }; 3]).obstacle(NOW)
        };

        assert_eq!(using(500), None);
        assert!(using(501).unwrap().contains("memory for requests"));
    }

    #[test]
    fn one_of_three_members_neither_causes_nor_prevents_a_pause() {
        for liar in [utxos(0), utxos(usize::MAX), of_limit(1, 0), of_limit(0, usize::MAX)] {
            let beside = |honest| reporting(&[utxos(honest), liar, utxos(honest)]);

            assert_eq!(beside(HALF).obstacle(NOW), None, "{liar:?}");
            assert!(beside(HALF + 1).obstacle(NOW).is_some(), "{liar:?}");
            assert_eq!(beside(0).utxo_limit(NOW), LIMIT, "{liar:?}");
        }
    }

    #[test]
    fn while_a_member_is_down_or_behind_one_of_the_other_two_cannot_prevent_a_pause() {
        let behind = Load { daa_score: Some(NOW - MAX_LAG - 1), ..utxos(0) };
        let mut capacities = reporting(&[utxos(HALF + 1), utxos(0), behind]);
        assert!(capacities.obstacle(NOW).is_some());

        capacities.note("gamma", Some(utxos(0)));
        assert_eq!(capacities.obstacle(NOW), None);

        capacities.note("gamma", None);
        assert!(capacities.obstacle(NOW).is_some());

        capacities.keep(&["beta"]);
        assert_eq!(capacities.obstacle(NOW), None);
    }

    #[test]
    fn members_that_have_stopped_at_their_limit_still_count() {
        let stopped = Load { daa_score: None, ..utxos(LIMIT + 1) };

        assert!(reporting(&[stopped, stopped, utxos(0)]).obstacle(NOW).is_some());
    }

    fn reporting(loads: &[Load]) -> Capacities {
        let mut capacities = Capacities::default();
        for (member, load) in ["alpha", "beta", "gamma"].into_iter().zip(loads) {
            capacities.note(member, Some(*load));
        }
        capacities
    }

    fn utxos(used: usize) -> Load {
        of_limit(used, LIMIT)
    }

    fn of_limit(used: usize, limit: usize) -> Load {
        Load { capacity: Capacity::new(Some(Usage::new(used, limit)), None), daa_score: Some(NOW) }
    }
}
