//! Recognises members that may have lost their databases.

use anyhow::{Result, bail, ensure};
use igra_api::GroupAnswer;
use igra_core::Incomplete;

use crate::backup::Hold;

const HOLDS: [Hold; 2] = [Hold::AwaitsRepeatedCancels, Hold::AfterRecovery];

/// Whether a member may know less than the newest backup. A backup of such members alone would hide a running timelock
/// and the old halts from `igra recover`, and would claim to have all cancels until now.
pub(super) fn awaits_recovery(view: &GroupAnswer) -> bool {
    shows_a_loss(view) || view.history().is_some_and(|history| !history.decided)
}

/// Whether a member can vouch that there are no other stops than its own. A gap may hide a mark, and a recovery may be
/// waiting for a person to repeat the stops.
pub(super) fn knows_all_stops(view: &GroupAnswer) -> bool {
    !awaits_recovery(view)
        && view.quarantine.is_none()
        && !HOLDS.iter().any(|hold| hold.is_among_halts_of(view))
        && view.history().is_none_or(|history| history.incomplete != Some(Incomplete::Gap))
}

/// `views` are those of the `members` that responded, and all await a recovery. Fails if one of them may only be waiting
/// for its Kaspa node, or if another member may still have its database.
pub(super) fn check_is_evident(views: &[GroupAnswer], members: &[String]) -> Result<()> {
    if let Some(view) = views.iter().find(|view| !shows_a_loss(view)) {
        bail!("the backup waits until {} has read the chain from its Kaspa node", view.member);
    }
    let silent = members.iter().filter(|member| views.iter().all(|view| view.member != **member));
    let silent = Vec::from_iter(silent.map(String::as_str)).join(", ");
    ensure!(
        silent.is_empty(),
        "the members that respond may have lost their databases, so the backup waits for {silent}. Start each of \
         those that still has its PVC. If none has, see docs/guides/back-up-and-recover.md#recover"
    );
    Ok(())
}

fn shows_a_loss(view: &GroupAnswer) -> bool {
    let looks_new =
        view.quarantine.is_some() || view.signed_policy.as_ref().is_some_and(|policy| !policy.confirmed);
    HOLDS.iter().any(|hold| hold.is_only_halt_of(view))
        || view.needs_confirmation()
        || looks_new && !was_recovered(view)
}

fn was_recovered(view: &GroupAnswer) -> bool {
    HOLDS.iter().any(|hold| hold.was_lifted_at(view))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::connect::group_view;

    #[test]
    fn a_member_awaits_its_recovery_from_its_first_start_until_the_cancels_are_repeated() {
        let awaits = |view| awaits_recovery(&group_view::sample(view));
        let halt = |text| json!({"halt": {"cause": "own_key", "text": text, "since": 1}});

        assert!(awaits(unread()) && awaits(policy(false)));
        assert!(awaits(halt(
            "console: repeat the cancels and stops since the backup, and run igra recover again"
        )));
        assert!(!awaits(halt("console: maintenance")) && !awaits(policy(true)));
    }

    #[test]
    fn an_earlier_recovery_does_not_make_a_member_a_witness() {
        let reason = "console: igra recover: cancels and stops were repeated";
        let knows = |mut view: Value| {
            view["interventions"] =
                json!([{"utc": 1, "about": "", "kind": "halt_cleared", "reason": reason}]);
            knows_all_stops(&group_view::sample(view))
        };
        let halts =
            "console: repeat the cancels and stops since the backup, and run igra recover again; anna: theft";

        assert!(knows(policy(true)));
        assert!(!knows(unread()));
        assert!(!knows(json!({"history": {"decided": true, "moved": false, "incomplete": "gap"}})));
        assert!(!knows(json!({"halt": {"cause": "administrator", "text": halts, "since": 1}})));
        assert!(!knows(json!({"quarantine": {"causes": ["store_behind"], "since": 1, "missing": []}})));
    }

    #[test]
    fn a_member_without_a_kaspa_node_is_no_reason_to_advise_a_recovery() {
        let advises = |views: [Value; 2]| check_is_evident(&views.map(group_view::sample), &[]).is_ok();

        assert!(!advises([unread(), unread()]) && !advises([policy(false), unread()]));
        assert!(advises([policy(false), policy(false)]));
    }

    #[test]
    fn a_member_that_does_not_respond_may_still_have_its_database() {
        let views = [group_view::sample(policy(false))];
        let members = [views[0].member.clone(), "absent".to_owned()];

        assert!(check_is_evident(&views, &members[..1]).is_ok());
        assert!(check_is_evident(&views, &members).unwrap_err().to_string().contains("waits for absent."));
    }

    fn unread() -> Value {
        json!({"history": {"decided": false, "moved": false}})
    }

    fn policy(confirmed: bool) -> Value {
        let hash = "11".repeat(32);
        json!({"signedPolicy": {"owners": hash, "hash": hash, "serial": 1, "signedBy": [], "readable": true, "confirmed": confirmed}})
    }
}
