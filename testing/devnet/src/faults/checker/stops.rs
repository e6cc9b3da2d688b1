//! Judges by a member's audit log whether its stops have bound it.

use crate::faults::audit::{Fact, Stop};

/// The stops that one member has, as far as its audit log is judged.
#[derive(Default)]
pub(super) struct StoredStops {
    /// The number of facts that are judged.
    judged: usize,
    /// Each with its hash, if it has one.
    in_force: Vec<(Stop, Option<String>)>,
}

impl StoredStops {
    /// Reads the facts that are new. Describes each approval that a stop of the member forbade.
    pub(super) fn follow(&mut self, facts: &[Fact]) -> Vec<String> {
        let mut broken = Vec::new();
        for fact in &facts[self.judged..] {
            match fact {
                Fact::Approved(keys) => {
                    for key in keys {
                        let stop = self.in_force.iter().find(|(stop, _)| stop.covers(key));
                        broken.extend(
                            stop.map(|(stop, _)| format!("approved the payment of {key} after {stop:?}")),
                        );
                    }
                }
                Fact::Stopped(stop, hash) => self.in_force.push((stop.clone(), hash.clone())),
                Fact::Lifted(hashes) => {
                    self.in_force.retain(|(_, hash)| hash.as_ref().is_none_or(|hash| !hashes.contains(hash)));
                }
                Fact::Resumed => self.in_force.retain(|(stop, _)| !matches!(stop, Stop::Halt(_))),
                Fact::LostDisk => self.in_force.clear(),
            }
        }
        self.judged = facts.len();
        broken
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "key";

    #[test]
    fn an_approval_after_a_stop_that_covers_it_is_found() {
        let veto = |key: &str| Fact::Stopped(Stop::Veto(key.to_owned()), Some("hash".to_owned()));

        for stop in [cancel(), veto(KEY), freeze(), halt()] {
            assert_eq!(wrong_approvals(&[stop.clone(), approval()]), 1, "{stop:?}");
            assert_eq!(wrong_approvals(&[approval(), stop.clone()]), 0, "{stop:?}");
        }
        assert_eq!(wrong_approvals(&[veto("another key"), approval()]), 0);
    }

    #[test]
    fn a_stop_binds_its_member_until_that_very_stop_is_lifted_or_lost() {
        let lifted = |hash: &str| Fact::Lifted(vec![hash.to_owned()]);

        assert_eq!(wrong_approvals(&[freeze(), lifted("hash"), approval()]), 0);
        assert_eq!(wrong_approvals(&[halt(), Fact::Resumed, approval()]), 0);
        assert_eq!(wrong_approvals(&[cancel(), Fact::LostDisk, approval()]), 0);
        assert_eq!(wrong_approvals(&[freeze(), lifted("another hash"), Fact::Resumed, approval()]), 1);
        assert_eq!(wrong_approvals(&[cancel(), lifted("hash"), Fact::Resumed, approval()]), 1);
    }

    /// Judges the facts one at a time, as the steps of a run may.
    fn wrong_approvals(facts: &[Fact]) -> usize {
        let mut stored = StoredStops::default();
        (1..=facts.len()).map(|read| stored.follow(&facts[..read]).len()).sum()
    }

    fn approval() -> Fact {
        Fact::Approved(vec![KEY.to_owned()])
    }

    fn cancel() -> Fact {
        Fact::Stopped(Stop::Cancel(KEY.to_owned()), None)
    }

    fn freeze() -> Fact {
        Fact::Stopped(Stop::Freeze("stop 1".to_owned()), Some("hash".to_owned()))
    }

    fn halt() -> Fact {
        Fact::Stopped(Stop::Halt("stop 2".to_owned()), None)
    }
}
