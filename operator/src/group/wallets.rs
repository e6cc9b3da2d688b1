//! Tracks which SignerGroup has which wallet. Two groups with the same keys would run every member twice, each with its
//! own database, and could pay a request twice. So a wallet belongs to the group that came first, in any namespace.

use std::{
    collections::BTreeMap,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering},
    },
};

use igra_crds::{ConditionStatus, ConditionType, SignerGroup, SignerGroupSpec};
use igra_group::{Digest, Group};

use crate::{
    cluster::cache::{
        found::{FoundGroup, Key},
        index::Index,
    },
    group::validate,
    locked,
};

/// Follows the watches of SignerGroups, so that a reconcile does not have to compute the wallets of all groups.
#[derive(Default)]
pub(crate) struct Wallets {
    holders: Mutex<BTreeMap<Key, Holder>>,
    by_wallet: Index<Digest>,
    arrivals: AtomicU64,
}

struct Holder {
    uid: Option<String>,
    seniority: Seniority,
}

/// The order of groups with the same wallet: the older one comes first. Times of creation are whole seconds. If two
/// groups were created in the same second, the one that was valid before comes first, because its pods run.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Seniority {
    created: Option<i64>,
    never_valid: bool,
    /// The order in which this operator saw the groups.
    arrival: u64,
}

/// The wallet's id is the hash of its script, without the network, because a signature on one Kaspa network is valid on
/// every other. Running pods have this value as an annotation. If it changes, `foreign_pod` must still know the old
/// one.
pub(crate) fn wallet_of(group: &Group) -> Digest {
    Digest(group.wallet().script_hash())
}

impl Wallets {
    /// Notes a group that has changed or is gone. A group that cannot be read keeps the wallet that it was known to have.
    pub(crate) fn note(&self, key: &Key, found: Option<&FoundGroup>) {
        let mut holders = locked(&self.holders);
        let Some(found) = found else {
            holders.remove(key);
            self.by_wallet.set(key, None);
            return;
        };
        let Ok(group) = &found.0 else { return };
        let is_valid = group
            .status
            .as_ref()
            .is_some_and(|status| status.has(ConditionType::Valid, ConditionStatus::True));
        // A group cannot change its wallet.
        if let Some(known) = holders.get_mut(key).filter(|known| known.uid == group.metadata.uid) {
            known.seniority.never_valid &= !is_valid;
            return;
        }
        holders.remove(key);
        // A group with a wrong `expectedAddress` may have running members, so it holds its wallet too.
        let spec = SignerGroupSpec { expected_address: None, ..group.spec.clone() };
        let Some(wallet) = validate::group_of(&spec).as_ref().map(wallet_of) else { return };
        let seniority = Seniority {
            created: group.metadata.creation_timestamp.as_ref().map(|time| time.0.as_second()),
            never_valid: !is_valid,
            arrival: self.arrivals.fetch_add(1, Ordering::Relaxed),
        };
        self.by_wallet.set(key, Some(wallet));
        holders.insert(key.clone(), Holder { uid: group.metadata.uid.clone(), seniority });
    }

    /// The group that has this wallet, as `namespace/name`, if it is another one.
    pub(crate) fn taken_by(&self, wallet: Digest, object: &SignerGroup) -> Option<String> {
        let holders = locked(&self.holders);
        let same = self.by_wallet.with(&wallet).into_iter().filter_map(|key| holders.get_key_value(&key));
        let (key, first) = same.min_by_key(|(_, holder)| &holder.seniority)?;
        (first.uid != object.metadata.uid).then(|| key.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use kube::core::{DeserializeGuard, error_boundary::InvalidObject};
    use serde_json::json;

    /// A group with the keys of the sample.
    fn group(name: &str, created: &str, valid: bool) -> SignerGroup {
        samples::group(|group| {
            group["metadata"]["name"] = json!(name);
            group["metadata"]["uid"] = json!(name);
            group["metadata"]["creationTimestamp"] = json!(created);
            let status = if valid { "True" } else { "False" };
            group["status"] = json!({"conditions": [{
                "type": "Valid", "status": status, "reason": "", "message": "", "lastTransitionTime": created,
            }]});
        })
    }

    fn found(group: SignerGroup) -> FoundGroup {
        DeserializeGuard(Ok(group))
    }

    fn first(wallets: &Wallets) -> Option<String> {
        let stranger = group("stranger", EARLY, false);
        wallets.taken_by(wallet_of(&validate::group_of(&stranger.spec).unwrap()), &stranger)
    }

    fn list(wallets: &Wallets, groups: &[&SignerGroup]) {
        groups.iter().for_each(|group| wallets.note(&Key::of(*group), Some(&found((*group).clone()))));
    }

    const EARLY: &str = "2026-01-01T00:00:00Z";
    const LATE: &str = "2026-01-01T00:00:01Z";

    #[test]
    fn a_wallet_belongs_to_the_first_group_until_it_is_deleted() {
        let wallets = Wallets::default();
        let (older, younger) = (group("b", EARLY, false), group("a", EARLY, false));
        list(&wallets, &[&older, &younger, &older]);
        assert_eq!(first(&wallets).as_deref(), Some("money/b"));
        let wallet = wallet_of(&validate::group_of(&older.spec).unwrap());
        assert_eq!(wallets.taken_by(wallet, &older), None);
        // A new list, which comes after a failed watch, does not change the order.
        list(&wallets, &[&younger, &older]);
        assert_eq!(first(&wallets).as_deref(), Some("money/b"));

        wallets.note(&Key::of(&older), None);

        assert_eq!(first(&wallets).as_deref(), Some("money/a"));
        wallets.note(&Key::of(&younger), None);
        assert_eq!(first(&wallets), None);
    }

    #[test]
    fn a_group_that_cannot_be_read_any_more_keeps_its_wallet() {
        let wallets = Wallets::default();
        let (older, younger) = (group("b", EARLY, true), group("a", EARLY, false));
        list(&wallets, &[&older]);
        let unreadable = || {
            let metadata = older.metadata.clone();
            DeserializeGuard(Err(InvalidObject { error: "unknown field".to_owned(), metadata }))
        };

        wallets.note(&Key::of(&older), Some(&unreadable()));
        list(&wallets, &[&younger]);

        assert_eq!(first(&wallets).as_deref(), Some("money/b"));
        wallets.note(&Key::of(&older), None);
        assert_eq!(first(&wallets).as_deref(), Some("money/a"));
    }

    #[test]
    fn the_same_keys_on_another_network_are_the_same_wallet() {
        let wallets = Wallets::default();
        list(&wallets, &[&group("main", EARLY, true)]);
        let elsewhere = samples::group(|group| group["spec"]["network"] = json!("testnet-10"));
        let wallet = wallet_of(&validate::group_of(&elsewhere.spec).unwrap());
        assert_eq!(wallets.taken_by(wallet, &elsewhere).as_deref(), Some("money/main"));
    }

    #[test]
    fn at_the_start_the_oldest_group_gets_the_wallet_or_the_one_that_ran_before() {
        for (one, other, expected) in [
            (group("a", LATE, true), group("b", EARLY, false), "money/b"),
            (group("a", EARLY, false), group("b", EARLY, true), "money/b"),
            (group("a", EARLY, false), group("b", EARLY, false), "money/a"),
        ] {
            let wallets = Wallets::default();
            list(&wallets, &[&one, &other]);
            assert_eq!(first(&wallets).as_deref(), Some(expected));
        }
    }
}
