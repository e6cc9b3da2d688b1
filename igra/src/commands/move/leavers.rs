//! Decides whether a move needs the payment history of the members that leave. They may leave because nobody trusts them.

use igra_api::GroupAnswer;

/// Whether `needed` old members have a complete history, and a successor of the same name.
pub fn are_dispensable(old: &[GroupAnswer], staying: &[&str], needed: usize) -> bool {
    let stayers = old.iter().filter(|it| staying.contains(&it.member.as_str()));
    stayers.filter(|it| it.history().is_some_and(|history| history.incomplete.is_none())).count() >= needed
}

pub fn warning(old: &[GroupAnswer], staying: &[&str], needed: usize) -> Option<String> {
    let leavers = Vec::from_iter(old.iter().map(|it| it.member.as_str()).filter(|it| !staying.contains(it)));
    (!leavers.is_empty() && !are_dispensable(old, staying, needed)).then(|| {
        format!(
            "too few members that stay have the full payment history, so the new group will also trust that of {}. \
             First suspend any member that you do not trust",
            leavers.join(", ")
        )
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::group_view;

    #[test]
    fn a_member_that_leaves_is_trusted_only_if_the_others_do_not_suffice() {
        let member = |name: &str, incomplete: Option<&str>| {
            let history = json!({"decided": true, "moved": true, "incomplete": incomplete});
            group_view::sample(json!({"member": name, "history": history}))
        };
        let staying = ["alpha", "beta", "delta"];
        let healthy = ["alpha", "beta", "gamma"].map(|name| member(name, None));
        let with_gap = [member("alpha", Some("gap")), member("beta", None), member("gamma", None)];

        assert!(are_dispensable(&healthy, &staying, 2) && warning(&healthy, &staying, 2).is_none());
        for old in [&healthy[1..], &with_gap[..]] {
            assert!(warning(old, &staying, 2).unwrap().contains("that of gamma."));
        }
    }
}
