//! Compares payments with the rules of a policy before they are sent, so that a mistake is found at once and in all
//! lines of a list. The signers check everything again.

use igra_crds::{DestinationsSpec, GroupPolicySpec};
use igra_group::Sompi;
use igra_tx::SMALLEST_PAYMENT;

static NOBODY: DestinationsSpec = DestinationsSpec { allow: Vec::new(), anyone: false, deny: Vec::new() };

/// Why the policy does not allow a payment, with what to change.
pub fn refusal(policy: &GroupPolicySpec, recipient: &str, amount: Sompi) -> Option<String> {
    let DestinationsSpec { allow, anyone, deny } = policy.destinations.as_ref().unwrap_or(&NOBODY);
    if deny.iter().any(|address| address == recipient) {
        return Some(format!("the policy forbids payments to {recipient} (destinations.deny)"));
    }
    if !anyone && !allow.iter().any(|address| address == recipient) {
        return Some(format!("the policy does not allow payments to {recipient} (destinations.allow)"));
    }
    if amount < SMALLEST_PAYMENT {
        return Some(format!("{amount} is less than Kaspa can pay: at least {SMALLEST_PAYMENT}"));
    }
    let limit = |text: &Option<String>| text.as_deref().and_then(|text| Sompi::from_kas(text).ok());
    let bounds = policy.amount.as_ref();
    if let Some(min) = bounds.and_then(|bounds| limit(&bounds.min)).filter(|min| amount < *min) {
        return Some(format!("{amount} is less than the policy allows: at least {min} (amount.min)"));
    }
    if let Some(max) = bounds.and_then(|bounds| limit(&bounds.max)).filter(|max| amount > *max) {
        return Some(format!("{amount} is more than the policy allows: at most {max} (amount.max)"));
    }
    let limits =
        policy.volumes.iter().filter_map(|volume| Some((volume, Sompi::from_kas(&volume.limit).ok()?)));
    let full = limits.into_iter().find(|(_, limit)| amount > *limit);
    full.map(|(volume, limit)| {
        format!("{amount} is more than may be paid within the window of the volume {}: {limit}", volume.name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_refusal_names_the_rule() {
        let policy: GroupPolicySpec = serde_json::from_value(json!({
            "amount": {"min": "1", "max": "100"},
            "volumes": [{"name": "day", "window": {"utcDay": true}, "limit": "50", "scope": "group"}],
            "destinations": {"allow": ["kaspasim:shop"]},
        }))
        .unwrap();
        let refused = |to: &str, kas: &str| refusal(&policy, to, Sompi::from_kas(kas).unwrap());
        assert_eq!(refused("kaspasim:shop", "50"), None);
        for (to, kas, rule) in [
            ("kaspasim:thief", "1", "destinations.allow"),
            ("kaspasim:shop", "0.5", "amount.min"),
            ("kaspasim:shop", "101", "amount.max"),
            ("kaspasim:shop", "51", "volume day"),
        ] {
            assert!(refused(to, kas).unwrap().contains(rule), "{to} {kas}");
        }
    }
}
