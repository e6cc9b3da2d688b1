//! Says what will hold a list although the group has the funds: a freeze, too few members, or an approval tier.

use igra_api::GroupAnswer;
use igra_config::text::{plural, visible};
use igra_group::{Above, Restrictions};

use super::{
    lines::ListPayment,
    waits::{Reason, Wait},
};

/// What holds every payment, as one member sees the group.
pub fn of_group(group: &GroupAnswer) -> Vec<Wait> {
    let freeze = group.freeze().map(|freeze| {
        let message = format!("the list waits until a policy lifts a freeze, because {freeze}");
        Wait::warning(Reason::Freeze, visible(&message))
    });
    let able = group.members.iter().filter(|member| member.trouble.is_none()).count();
    let members = (able < usize::from(group.quorum)).then(|| {
        let message = format!(
            "the list waits for members, because {} are needed and only {able} can sign: see igra status",
            group.quorum
        );
        Wait::warning(Reason::Members, message)
    });
    freeze.into_iter().chain(members).collect()
}

/// The tiers that will hold new lines. The signature of `approver` on a request counts as an approval.
pub fn of_tiers(payments: &[ListPayment], restrictions: &Restrictions, approver: Option<&str>) -> Vec<Wait> {
    let is_to_reserve = |payment: &ListPayment| {
        restrictions.reserve.as_ref().is_some_and(|reserve| reserve.address == payment.request.recipient)
    };
    let of_tier = |tier: &Above| {
        let has_signed = tier.approvers.iter().any(|name| Some(name.as_str()) == approver);
        let reason = if tier.approvals > u8::from(has_signed) {
            Reason::Approvals
        } else {
            tier.wait.map(|_| Reason::TierWait)?
        };
        let mut held = payments
            .iter()
            .filter(|it| it.state.is_none() && it.request.amount > tier.amount.0 && !is_to_reserve(it));
        let first = held.next()?.line;
        let count = plural(1 + held.count(), "payment", "payments");
        let message = format!("the policy will hold {count}, starting with line {first}: {tier}");
        Some(Wait::warning(reason, visible(&message)))
    };
    restrictions.above.iter().filter_map(of_tier).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, from_value, json};

    use super::*;
    use crate::{connect::group_view::sample, payments::lists::results::tests::payment};

    #[test]
    fn a_freeze_and_a_missing_quorum_are_warnings_but_a_veto_and_one_absent_member_are_not() {
        let waits = |event: Value, second: Value| {
            let says = igra_core::Says::Stop {
                time: igra_core::UnixSeconds(1),
                reason: "theft".to_owned(),
                event: from_value(event).unwrap(),
            };
            let ruling = json!({"publicKey": "", "says": says, "signature": "00".repeat(64)});
            let stop = json!({"hash": "11".repeat(32), "by": "cy", "ruling": ruling});
            let members = [Value::Null, second, json!("away")].map(|trouble| {
                json!({
                    "index": 0, "name": "", "up": true, "view": 0, "epoch": 1, "promise": 0, "trouble": trouble,
                    "quarantined": false, "equivocations": [],
                })
            });
            of_group(&sample(json!({"stops": [stop], "members": members})))
        };

        let held = waits(Value::Null, json!("halted"));

        assert_eq!(reasons(&held), [Reason::Freeze, Reason::Members]);
        assert!(held[0].message.contains("theft") && held.iter().all(|wait| !wait.is_shortage), "{held:?}");
        assert!(waits(json!("22".repeat(32)), Value::Null).is_empty());
    }

    #[test]
    fn a_tier_holds_the_larger_lines_unless_the_payers_own_signature_satisfies_it() {
        let restrictions: Restrictions = from_value(json!({"above": [
            {"amount": "10", "approvals": 1, "approvers": ["anna", "bo"]},
            {"amount": "50", "wait": "1h"},
            {"amount": "500", "wait": "2h"},
        ]}))
        .unwrap();
        let list = [("a", "10", ""), ("b", "11", ""), ("c", "60", "")].map(payment);

        let [of_app, of_anna] = ["app", "anna"].map(|name| of_tiers(&list, &restrictions, Some(name)));

        assert_eq!(reasons(&of_app), [Reason::Approvals, Reason::TierWait]);
        assert!(of_app[0].message.contains("hold 2 payments"), "{of_app:?}");
        assert_eq!(reasons(&of_anna), [Reason::TierWait]);
    }

    fn reasons(waits: &[Wait]) -> Vec<Reason> {
        waits.iter().map(|wait| wait.reason).collect()
    }
}
