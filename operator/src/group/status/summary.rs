//! Adds the conditions by which tools such as Flux judge any resource: `Ready`, and `Stalled` if waiting does not help.
//! Each repeats another condition, so it causes no Event of its own.

use igra_crds::{ConditionStatus, ConditionType, Reason};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

/// These do not end by themselves. A missing policy does, because it often comes a moment after its group.
const NEED_A_PERSON: [Reason; 17] = [
    Reason::InvalidSpec,
    Reason::InvalidPolicy,
    Reason::NotSupportedYet,
    Reason::ImageNotAllowed,
    Reason::WalletTaken,
    Reason::UnsafeForMainnet,
    Reason::Unreadable,
    Reason::ForeignFields,
    Reason::ForeignOwner,
    Reason::ClaimDeleted,
    Reason::ResizeRefused,
    Reason::Stalled,
    Reason::PolicyRefused,
    Reason::TokensRefused,
    Reason::Refused,
    Reason::Conflict,
    Reason::Void,
];

/// A resource without a `Ready` of its own is ready when all its conditions are true.
pub(crate) fn summarised(conditions: impl IntoIterator<Item = Condition>) -> Vec<Condition> {
    let mut conditions = Vec::from_iter(conditions);
    let failing = || conditions.iter().filter(|one| one.status != ConditionStatus::True.as_ref());
    let stalled = failing().find(|one| NEED_A_PERSON.iter().any(|reason| one.reason == reason.as_ref()));
    // Groups may be applied only once their policy is ready.
    let waiting = failing().find(|one| one.reason != Reason::NotUsed.as_ref());
    let ready = waiting.or(conditions.first()).filter(|_| ConditionType::Ready.among(&conditions).is_none());
    let summary = [
        ready.map(|cause| repeated(cause, ConditionType::Ready, &cause.status)),
        stalled.map(|cause| repeated(cause, ConditionType::Stalled, ConditionStatus::True.as_ref())),
    ];
    conditions.extend(summary.into_iter().flatten());
    conditions
}

fn repeated(cause: &Condition, type_: ConditionType, status: &str) -> Condition {
    Condition { type_: type_.as_ref().to_owned(), status: status.to_owned(), ..cause.clone() }
}

#[cfg(test)]
mod tests {
    use igra_crds::{
        ConditionStatus::{False, True, Unknown},
        ConditionType::{Accepted, Paid, Programmed, Ready, Stalled, TrustDistributed, Valid},
        condition,
    };
    use k8s_openapi::{apimachinery::pkg::apis::meta::v1::Time, jiff::Timestamp};

    use super::*;

    /// The verdict of kstatus, the library with which Flux judges resources.
    fn verdict(own: &[(ConditionType, ConditionStatus, Reason)]) -> &'static str {
        let now = || Time(Timestamp::UNIX_EPOCH);
        let all =
            summarised(own.iter().map(|(type_, is, why)| condition(*type_, *is, *why, "", None, now())));
        assert_eq!(all.iter().filter(|one| one.type_ == "Ready").count(), 1);
        let is_true = |type_: ConditionType| type_.among(&all).is_some_and(|one| one.status == "True");
        match (is_true(Stalled), is_true(Ready)) {
            (true, _) => "Failed",
            (false, true) => "Current",
            (false, false) => "InProgress",
        }
    }

    #[test]
    fn a_request_is_current_only_when_it_is_paid() {
        assert_eq!(verdict(&[(Paid, True, Reason::Settled)]), "Current");
        assert_eq!(verdict(&[(Paid, Unknown, Reason::UnderWay)]), "InProgress");
        assert_eq!(verdict(&[(Paid, False, Reason::Void)]), "Failed");
        assert_eq!(verdict(&[(Paid, Unknown, Reason::Refused)]), "Failed");
    }

    #[test]
    fn a_policy_waits_for_its_groups_if_it_has_any() {
        let (good, unused) = ((Accepted, True, Reason::Accepted), (Programmed, False, Reason::NotUsed));
        assert_eq!(verdict(&[good, unused]), "Current");
        assert_eq!(verdict(&[good, (Programmed, False, Reason::PolicyNotInForce)]), "InProgress");
        assert_eq!(verdict(&[(Accepted, False, Reason::InvalidPolicy), unused]), "Failed");
    }

    #[test]
    fn a_group_keeps_its_own_ready() {
        let invalid = |why| verdict(&[(Valid, False, why), (Ready, False, why)]);
        let alone = (TrustDistributed, False, Reason::LocalMembersReachThreshold);
        assert_eq!(verdict(&[alone, (Ready, True, Reason::AllMembersReady)]), "Current");
        assert_eq!((invalid(Reason::PolicyNotFound), invalid(Reason::InvalidSpec)), ("InProgress", "Failed"));
    }
}
