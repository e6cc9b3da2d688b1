//! Judges by the members' audit logs whether a stop has bound its member, and whether a binding stop has held.

use std::collections::BTreeSet;

use crate::faults::{
    audit::{Fact, Stop},
    schedule::MEMBERS,
    site::QUORUM,
    stops::Binding,
};

/// The stops that one member has, as far as its audit log is judged.
#[derive(Default)]
pub(super) struct StoredStops {
    /// The number of facts that are judged.
    judged: usize,
    /// Each with its hash, if it has one.
    in_force: Vec<(Stop, Option<String>)>,
}

/// What each member had signed when it first stored a binding stop.
pub(super) struct BeforeStop<'a> {
    binding: &'a Binding,
    /// None for a member whose log does not show the stop.
    members: [Option<Signed<'a>>; MEMBERS.len()],
}

#[derive(Default)]
struct Signed<'a> {
    /// The event keys of the requests whose payment the member had approved.
    requests: BTreeSet<&'a str>,
    /// The transactions for which it had all signatures.
    transactions: BTreeSet<&'a str>,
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
                Fact::Assembled(_) => {}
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

impl<'a> BeforeStop<'a> {
    pub(super) fn new(binding: &'a Binding, logs: [&'a [Fact]; MEMBERS.len()]) -> Self {
        Self { binding, members: logs.map(|facts| Signed::before(&binding.stop, facts)) }
    }

    /// Says why the stop should have prevented this transaction, which pays a request that it covers. None if signatures
    /// that had already left their members can explain the payment.
    pub(super) fn forbids(&self, key: &str, transaction: &str) -> Option<&'static str> {
        let too_late = self.members.iter().flatten().filter(|signed| !signed.requests.contains(key)).count();
        if MEMBERS.len() - too_late < QUORUM {
            return Some("it needed a signature that a member made after its stop");
        }
        let lacked_signatures = |member: &usize| {
            self.members[*member].as_ref().is_some_and(|signed| !signed.transactions.contains(transaction))
        };
        let was_kept = self.binding.unseen_by_others.as_deref() == Some(key)
            && self.binding.members.iter().all(lacked_signatures);
        was_kept.then_some("only stopped members had its signatures, and none of them had all")
    }
}

impl<'a> Signed<'a> {
    fn before(stop: &Stop, facts: &'a [Fact]) -> Option<Self> {
        let stopped =
            facts.iter().position(|fact| matches!(fact, Fact::Stopped(stored, _) if stored == stop))?;
        let mut signed = Self::default();
        for fact in &facts[..stopped] {
            signed.requests.extend(fact.approved().iter().map(String::as_str));
            if let Fact::Assembled(transaction) = fact {
                signed.transactions.insert(transaction.as_str());
            }
        }
        Some(signed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "key";
    const TRANSACTION: &str = "transaction";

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

    #[test]
    fn a_payment_by_members_that_have_lost_the_stop_is_found() {
        let forgetful = [cancel(), Fact::LostDisk, approval()];

        assert!(is_forbidden(false, [&[cancel()], &forgetful, &forgetful, &[approval()]]));
    }

    #[test]
    fn earlier_signatures_explain_a_payment_only_if_a_member_without_the_stop_could_have_them() {
        let (signed, stopped, completing) = ([approval(), cancel()], [cancel()], [approval(), assembly()]);

        assert!(!is_forbidden(false, [&signed, &signed, &stopped, &completing]));
        assert!(is_forbidden(true, [&signed, &signed, &stopped, &completing]));
    }

    #[test]
    fn a_transaction_that_was_complete_before_the_stop_may_reach_the_chain() {
        let (signed, complete) = ([approval(), cancel()], [approval(), assembly(), cancel()]);

        assert!(!is_forbidden(true, [&signed, &signed, &complete, &[]]));
    }

    #[test]
    fn a_log_that_is_not_read_up_to_the_stop_proves_nothing() {
        let signed = [approval(), cancel()];

        assert!(!is_forbidden(true, [&signed, &signed, &[], &[]]));
    }

    /// Judges the facts one at a time, as the steps of a run may.
    fn wrong_approvals(facts: &[Fact]) -> usize {
        let mut stored = StoredStops::default();
        (1..=facts.len()).map(|read| stored.follow(&facts[..read]).len()).sum()
    }

    /// The first three members have confirmed the cancel.
    fn is_forbidden(was_the_fourth_down: bool, logs: [&[Fact]; MEMBERS.len()]) -> bool {
        let binding = Binding {
            stop: Stop::Cancel(KEY.to_owned()),
            members: vec![0, 1, 2],
            unseen_by_others: was_the_fourth_down.then(|| KEY.to_owned()),
        };
        BeforeStop::new(&binding, logs).forbids(KEY, TRANSACTION).is_some()
    }

    fn approval() -> Fact {
        Fact::Approved(vec![KEY.to_owned()])
    }

    fn assembly() -> Fact {
        Fact::Assembled(TRANSACTION.to_owned())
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
