//! Tells the owners of a reserve what a move leaves to them. The reserve's script can refill only the old address.

use igra_api::GroupAnswer;
use igra_config::text::visible;
use igra_group::ReserveRule;

/// The address of the reserve that is in force at the old group.
pub fn left_behind(old: &[GroupAnswer]) -> Option<String> {
    old.iter().find_map(|view| Some(visible(&view.reserve.as_ref()?.address)))
}

/// What a person should know before the move, given the blocks of the two policies.
pub fn warnings(old: &ReserveRule, new: Option<&ReserveRule>) -> Vec<String> {
    let mut warnings = vec![format!(
        "the reserve {} does not move, and its refills stop. Its owners must lock it and take its funds",
        old.address
    )];
    let is_named = |address: &&String| new.is_some_and(|new| new.former_addresses.contains(address));
    warnings.extend(old.addresses().filter(|address| !is_named(address)).map(|address| {
        format!(
            "recent payments to {address} will count in the new group's spending limits, because its policy \
             lacks that address in reserve.formerAddresses"
        )
    }));
    warnings
}

/// The steps name no destination, because an editor of the cluster could have chosen it.
pub fn steps(address: &str, from: &str, to: &str) -> String {
    format!(
        "
The reserve {address} has not moved.
Until it is locked, the old members' keys and the refill key can together take its share in every window.
Run these commands with the old descriptor. NEW is the address in the owners' own descriptor of a rehearsed reserve
for {to} (see igra reserve new --help), or any other address of theirs.
1. One owner, now: igra reserve lock --key KEY --node NODE
2. Anyone: igra reserve take --to NEW --node NODE
3. Enough owners, offline: igra reserve sign take.json --to NEW --key KEY
4. Anyone: igra reserve send take.json --node NODE
Then remove spec.reserve from the SignerGroup {from}, and set it in {to}."
    )
}

#[cfg(test)]
mod tests {
    use igra_group::Sompi;

    use super::*;

    #[test]
    fn a_successor_that_does_not_name_the_old_reserve_gets_a_warning_about_its_limits() {
        let rule =
            |address: &str| ReserveRule::new(address.into(), vec![], 2, String::new(), [Sompi::ZERO; 3]);
        let (old, forgetful, mut careful) = (rule("old"), rule("new"), rule("new"));
        careful.former_addresses.push(old.address.clone());
        let is_warned = |new| warnings(&old, new).concat().contains("payments to old will count");

        assert_eq!([None, Some(&forgetful), Some(&careful)].map(is_warned), [true, true, false]);
    }
}
