//! Compares payments with the rules of a policy before they are sent, so that a mistake is found at once and in all
//! lines of a list. The signers check everything again.

use std::{collections::HashSet, path::Path};

use anyhow::{Context, Result, bail};
use igra_api::routes;
use igra_config::{ApiSource, Config, PolicyFile, SIGNED_POLICY_FILE, VolumeRule};
use igra_crds::{
    GroupPolicySpec,
    convert::{policy::readable_rules, problems::Problems},
};
use igra_group::{ReserveRule, Sompi};
use igra_tx::SMALLEST_PAYMENT;
use serde_json::json;

use crate::{
    connect::{Round, Signer, connection::Connection},
    policy::Document,
    terminal::in_words,
};

/// A policy from a GroupPolicy, a file or the members.
pub struct Rules {
    /// The name of the resource or the file.
    pub name: String,
    pub policy: PolicyFile,
}

/// Rules that check each line of a list in constant time.
pub struct IndexedRules<'a> {
    rules: &'a Rules,
    allow: HashSet<&'a str>,
    deny: HashSet<&'a str>,
}

impl Rules {
    /// Members keep paying while the operator refuses a change of their policy, so a mistake in it is no error here.
    pub fn of_resource(name: &str, spec: &GroupPolicySpec) -> Self {
        Self { name: name.to_owned(), policy: readable_rules(spec, None, &mut Problems::default()) }
    }

    /// Reads a GroupPolicy, or a signer's policy file, which may be signed.
    pub fn of_file(file: &Path) -> Result<Self> {
        let policy = match Document::read(file)? {
            Document::Rules(rules) | Document::Resource { rules, .. } => rules,
            Document::Signed(signed) => signed.rules(file)?,
        };
        Ok(Self { name: file.display().to_string(), policy })
    }

    /// Reads the policy that a member's `config.yaml` names, or the signed one beside it.
    pub fn of_member(config: &Config) -> Result<Self> {
        let signed = config.policy_file.with_file_name(SIGNED_POLICY_FILE);
        // The operator writes an empty file for a group without owners.
        let is_signed = signed.metadata().is_ok_and(|file| file.len() > 0);
        Self::of_file(if is_signed { &signed } else { &config.policy_file })
    }

    /// The policy that most members report. At least `needed` must, so that a dishonest one cannot change it.
    pub async fn of_members(signers: &mut [Signer], needed: usize) -> Result<Self> {
        const ADVICE: &str = "add --policy with the group's policy.yaml";
        let answers = Round::needing(needed)
            .ask_each(signers, async |signer| signer.call(routes::POLICY, &()).await)
            .await;
        let texts = Vec::from_iter(answers.iter().flatten().map(|answer| answer.yaml.as_str()));
        let Some(text) = agreed(&texts, needed) else {
            let failure = answers.iter().find_map(|answer| answer.as_ref().err());
            let failure = failure.map(|error| format!(" ({})", in_words(error))).unwrap_or_default();
            bail!(
                "fewer than {needed} members report the same policy{failure}. Try again when they respond and \
                 have the same policy, or {ADVICE}"
            );
        };
        let policy = PolicyFile::parse(Path::new("policy.yaml"), text.as_bytes())
            .with_context(|| format!("could not read the members' policy: upgrade igra, or {ADVICE}"))?;
        Ok(Self { name: "of the members".to_owned(), policy })
    }

    /// A connection file knows its source and its key. Only the members can say what the policy forbids.
    pub fn of_connection(connection: &Connection) -> Result<Self> {
        let file = connection.file.display().to_string();
        let (Some(source), Some(approver), Some(key)) =
            (&connection.source, &connection.approver, connection.key()?)
        else {
            bail!("{file} has no source or no key: it needs a token with the role submit");
        };
        let spec = json!({
            "destinations": {"anyone": true},
            "approvers": [{"name": approver.name, "scheme": "ed25519", "publicKey": key.public_key()}],
            "sources": [{"name": source, "api": {"approvers": [approver.name], "approvals": 1}}],
        });
        Ok(Self::of_resource(&file, &serde_json::from_value(spec)?))
    }

    /// The rules as they apply to the source that the user has named. The source that a reserve implies has its own key
    /// and recipient, and is never the default.
    pub fn for_source(mut self, name: Option<&str>) -> Self {
        let policy = &mut self.policy;
        if name == Some(ReserveRule::SOURCE)
            && let Some(reserve) = &policy.restrictions.reserve
            && let Some((source, keys)) =
                policy.sources_with_keys().into_iter().find(|(it, _)| it.name == ReserveRule::SOURCE)
        {
            (policy.destinations.allow, policy.destinations.anyone) = (vec![reserve.address.clone()], false);
            policy.sources.push(source);
            policy.approvers = keys;
        }
        self
    }

    /// Whether [`Self::for_source`] has chosen the reserve's source. A policy with a reserve cannot declare that name.
    pub fn is_for_surplus(&self) -> bool {
        self.policy.restrictions.reserve.is_some() && self.has_source(ReserveRule::SOURCE)
    }

    pub fn sources(&self) -> impl Iterator<Item = (&String, &ApiSource)> {
        self.policy.sources.iter().filter_map(|source| Some((&source.name, source.api()?)))
    }

    pub fn has_source(&self, name: &str) -> bool {
        self.sources().any(|(source, _)| source == name)
    }

    /// Why the policy does not allow a payment, with what to change.
    pub fn refusal(&self, recipient: &str, amount: Sompi) -> Option<String> {
        self.indexed().refusal(recipient, amount)
    }

    pub fn indexed(&self) -> IndexedRules<'_> {
        let lists = [&self.policy.destinations.allow, &self.policy.destinations.deny];
        let [allow, deny] = lists.map(|list| list.iter().map(String::as_str).collect());
        IndexedRules { rules: self, allow, deny }
    }
}

impl IndexedRules<'_> {
    /// The same as [`Rules::refusal`].
    pub fn refusal(&self, recipient: &str, amount: Sompi) -> Option<String> {
        let PolicyFile { destinations, amount: bounds, volumes, restrictions, .. } = &self.rules.policy;
        let reserve = restrictions.reserve.as_ref();
        if reserve.is_some_and(|reserve| reserve.former_addresses.iter().any(|former| former == recipient)) {
            return Some(format!("the policy forbids payments to {recipient} (reserve.formerAddresses)"));
        }
        if self.deny.contains(recipient) {
            return Some(format!("the policy forbids payments to {recipient} (destinations.deny)"));
        }
        let is_reserve = reserve.is_some_and(|reserve| reserve.address == recipient);
        if (is_reserve || !destinations.anyone) && !self.allow.contains(recipient) {
            let rule = match (self.rules.is_for_surplus(), is_reserve) {
                (true, _) => "under the source reserve, which pays only reserve.address",
                (false, true) => "(destinations.allow): to fund the reserve, pass --source reserve",
                (false, false) => "(destinations.allow): see igra policy add-recipient --help",
            };
            return Some(format!("the policy does not allow payments to {recipient} {rule}"));
        }
        if amount < SMALLEST_PAYMENT {
            return Some(format!(
                "{amount} is less than the smallest payment that Kaspa allows: {SMALLEST_PAYMENT}"
            ));
        }
        if let Some(min) = bounds.min_sompi.filter(|min| amount < *min) {
            return Some(format!("{amount} is less than the policy allows: at least {min} (amount.min)"));
        }
        if is_reserve {
            return None;
        }
        if let Some(max) = bounds.max_sompi.filter(|max| amount > *max) {
            return Some(format!("{amount} is more than the policy allows: at most {max} (amount.max)"));
        }
        volumes.iter().find(|volume| amount > volume.limit_sompi).map(
            |VolumeRule { name, limit_sompi: limit, .. }| {
                format!(
                    "{amount} is more than the spending limit {name} allows in its whole window: {limit} \
                     (volumes)"
                )
            },
        )
    }
}

/// The most frequent text, if it occurs at least `needed` times.
fn agreed<'a>(texts: &[&'a str], needed: usize) -> Option<&'a str> {
    let count = |text: &&str| texts.iter().filter(|other| **other == *text).count();
    texts.iter().copied().max_by_key(count).filter(|text| count(text) >= needed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_member_neither_sets_the_policy_nor_hides_that_of_the_others() {
        assert_eq!(agreed(&["forged", "real", "real"], 2), Some("real"));
        assert_eq!(agreed(&["real", "real", "forged"], 2), Some("real"));
        assert_eq!(agreed(&["forged", "real"], 2), None);
        assert_eq!(agreed(&[], 1), None);
    }

    #[test]
    fn the_group_policy_that_init_writes_serves_as_a_file_of_rules() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../manifests/samples/production/policy.yaml");

        let rules = Rules::of_file(file.as_ref()).unwrap();

        assert!(rules.has_source("desk"));
        assert!(rules.refusal("stranger", SMALLEST_PAYMENT).unwrap().contains("destinations.allow"));
    }

    #[test]
    fn a_listed_reserve_has_no_maximum_and_a_former_one_is_not_paid() {
        let policy: GroupPolicySpec = serde_json::from_value(json!({
            "amount": {"max": "1"},
            "destinations": {"allow": ["new", "old", "shop"]},
            "reserve": {
                "address": "new", "formerAddresses": ["old"], "owners": [], "threshold": 1, "refillKey": "",
                "low": "1", "target": "2", "high": "3",
            },
        }))
        .unwrap();
        let refused = |to| Rules::of_resource("shop", &policy).refusal(to, Sompi::from_kas("5").unwrap());

        assert_eq!(refused("new"), None);
        assert!(refused("old").unwrap().contains("reserve.formerAddresses"));
        assert!(refused("shop").unwrap().contains("amount.max"));
        let mut open = Rules::of_resource("shop", &policy);
        (open.policy.destinations.anyone, open.policy.destinations.allow) = (true, Vec::new());
        assert!(open.refusal("new", SMALLEST_PAYMENT).unwrap().contains("destinations.allow"));
    }

    #[test]
    fn the_refusal_names_the_rule() {
        let policy: GroupPolicySpec = serde_json::from_value(json!({
            "amount": {"min": "1", "max": "100"},
            "volumes": [{"name": "day", "window": {"utcDay": true}, "limit": "50", "scope": "group"}],
            "destinations": {"allow": ["kaspasim:shop"]},
        }))
        .unwrap();
        let file = "amount: {minSompi: 100000000, maxSompi: 10000000000}\n\
            volumes: [{name: day, window: {utcDay: true}, limitSompi: 5000000000, scope: group}]\n\
            destinations: {allow: ['kaspasim:shop']}";
        let (path, file) = (std::path::Path::new("policy.yaml"), file.as_bytes());
        let file = PolicyFile::parse(path, file).unwrap();
        for rules in [Rules::of_resource("shop", &policy), Rules { name: String::new(), policy: file }] {
            let refused = |to: &str, kas: &str| rules.refusal(to, Sompi::from_kas(kas).unwrap());
            assert_eq!(refused("kaspasim:shop", "50"), None);
            for (to, kas, rule) in [
                ("kaspasim:thief", "1", "destinations.allow"),
                ("kaspasim:shop", "0.5", "amount.min"),
                ("kaspasim:shop", "101", "amount.max"),
                ("kaspasim:shop", "51", "spending limit day"),
            ] {
                assert!(refused(to, kas).unwrap().contains(rule), "{to} {kas}");
            }
        }
    }
}
