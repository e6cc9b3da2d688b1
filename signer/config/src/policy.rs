//! Defines `policy.yaml`: what the group may pay, and who may ask for payments. Amounts are integers in sompi. Times
//! are integers in seconds, or in milliseconds if the key ends with `Ms`. Only `restrictions` has texts, as in a GroupPolicy.

mod blank;
pub(crate) mod bridge;
pub(crate) mod hyperlane;
pub(crate) mod layerzero;
mod loosens;
pub(crate) mod owners;
pub mod reserve;
pub(crate) mod shared;
pub(crate) mod signed;
pub(crate) mod source;

use std::{collections::BTreeMap, path::Path};

use igra_group::{Approver, Group, Network, PublicKey, Restrictions, Sompi};
use kaspa_addresses::Address;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{ConfigError, Problem, SourceKind, SourceRule, load};

/// The file beside the policy with the former names of its sources, one on each line.
pub const SOURCE_NAMES_FILE: &str = "source-names";

/// The fewest coins that a consolidation spends.
const LEAST_CONSOLIDATED: u32 = 8;

/// The shortest wait before a fee is raised.
const LEAST_REPLACE_AFTER_MS: u64 = 1_000;

/// The rules of a group as one signer enforces them. An absent rule does not limit anything, with one exception: the
/// group pays only the destinations that are allowed, on request of the listed sources.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct PolicyFile {
    /// The bounds for each single payment, inclusive.
    pub amount: AmountRule,
    /// Spending limits, each of which caps the total of payments in a time window. Default: `[]`.
    pub volumes: Vec<VolumeRule>,
    /// The permitted recipients. Without `allow` or `anyone`, the group pays nobody.
    pub destinations: DestinationRule,
    /// The channels for payment requests. Each source has exactly one of `api`, `hyperlane` and `layerzero`.
    /// Default: `[]`.
    pub sources: Vec<SourceRule>,
    /// The people and applications whose keys can sign requests. Default: `[]`.
    pub approvers: Vec<Approver>,
    /// Limits on the fee of each transaction.
    pub fee: FeeRule,
    /// How payments are batched into one transaction.
    ///
    /// The key is left out if it says nothing, so that the signed text of a policy keeps its bytes.
    #[serde(skip_serializing_if = "BatchRule::is_empty")]
    pub batch: BatchRule,
    /// Lets the group consolidate UTXOs while no allowed payment is waiting.
    pub consolidate: Option<ConsolidateRule>,
    /// The address of a new group to which all funds move, once the members' administrators have confirmed it. See
    /// docs/guides/replace-a-member.md.
    pub successor: Option<String>,
    /// A cap on the fees of consolidations, and of sweeps that spend the outputs of an earlier sweep. Default: 10 KAS
    /// in 24 hours.
    pub internal_fees: Option<InternalFees>,
    /// Approval tiers, guardians, policy administrators and the reserve. Unlike the rest of the file, these fields take
    /// amounts as KAS in quotes (`"50"`) and durations as strings (`12h`).
    #[serde(skip_serializing_if = "Restrictions::is_empty")]
    pub restrictions: Restrictions,
}

/// Bounds of each payment, inclusive.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct AmountRule {
    /// The smallest permitted payment. Regardless of this field, no transaction can pay less than 0.02 KAS.
    /// Default: `0`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_sompi: Option<Sompi>,
    /// The largest permitted payment.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_sompi: Option<Sompi>,
}

/// How much may be paid within a window.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct VolumeRule {
    /// The limit's name in `igra show limits` and in metrics.
    pub name: String,
    /// The time window. Set exactly one of `seconds` and `utcDay`.
    pub window: Window,
    /// The maximum total within the window.
    pub limit_sompi: Sompi,
    /// `group` keeps one total for all payments, `source` one for each source, and `destination` one for each
    /// recipient.
    pub scope: Scope,
}

/// The time that a limit is for: `{seconds: N}` or `{utcDay: true}` in the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "WindowForm", into = "WindowForm")]
pub enum Window {
    /// A number of seconds up to now.
    Rolling {
        /// The number of seconds, at least 1.
        seconds: u64,
    },
    /// From midnight to midnight, UTC.
    UtcDay,
}

/// The payments that are added up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Scope {
    /// All payments of the group.
    Group,
    /// The payments of each source separately.
    Source,
    /// The payments to each destination separately.
    Destination,
}

/// The destinations of payments.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct DestinationRule {
    /// Addresses that may be paid. Default: `[]`.
    pub allow: Vec<String>,
    /// With `true`, every address may be paid. Set it instead of `allow`, and add a spending limit with the scope
    /// `group` or `source`. Default: `false`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub anyone: bool,
    /// Addresses that are never paid, regardless of `allow` and `anyone`. Default: `[]`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub deny: Vec<String>,
    /// Names for permitted addresses, as `NAME: ADDRESS`. People see the name next to the address. `igra pay` accepts
    /// the name as a recipient if all responding members report the same address for it. Default: `{}`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub names: BTreeMap<String, String>,
}

/// The limits on a transaction's fee.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct FeeRule {
    /// The maximum fee rate, in sompi per gram of the transaction's largest mass (see
    /// docs/internals/transaction.md#fee). Kaspa nodes require at least 100. Default: `1000`.
    pub max_sompi_per_gram: Option<u64>,
    /// The maximum fee of one transaction. Default: `100000000`.
    pub max_sompi: Option<Sompi>,
    /// If the Kaspa node's fee estimate stays above a pending transaction's rate for this long, the group replaces the
    /// transaction with one that pays more. At least 1000. Default: `60000`.
    pub replace_after_ms: Option<u64>,
}

/// When coins are consolidated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ConsolidateRule {
    /// The group consolidates only if it has at least this many spendable UTXOs. At least 8. For up to 20 minutes after
    /// a busy period, the group keeps more UTXOs than this: see docs/internals/proposals.md#the-pool-of-utxos.
    pub coins: u32,
    /// The group consolidates only while the Kaspa node's fee estimate is at most this rate.
    pub max_sompi_per_gram: u64,
}

/// The limit on the fees of consolidations and repeated sweeps, which could go on forever, in a rolling window.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct InternalFees {
    /// The maximum total of these fees within the window.
    pub max_sompi: Sompi,
    /// The length of the rolling window, at least 1.
    pub seconds: u64,
}

/// How many payments share a transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct BatchRule {
    /// The maximum number of payments in a transaction, from 1 to 64. Default: `64`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub most: Option<u8>,
    /// How long a payment waits for other payments to join its batch. At most 600000. Default: `0`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_ms: Option<u64>,
}

impl DestinationRule {
    pub fn only(allow: Vec<String>) -> Self {
        Self { allow, ..Self::default() }
    }

    /// The name of an address.
    pub fn name_of(&self, address: &str) -> Option<&str> {
        self.names.iter().find(|(_, named)| *named == address).map(|(name, _)| name.as_str())
    }

    fn check(&self) -> Result<(), Problem> {
        if self.anyone && !self.allow.is_empty() {
            let what = "with anyone: true the list `allow` would limit nothing: set only one of them";
            return fail("destinations.anyone", what);
        }
        // A name has no colon, so it cannot be taken for an address.
        let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-.".contains(&byte);
        let is_payable = self.payable();
        for (name, address) in &self.names {
            if !(1..=40).contains(&name.len()) || !name.bytes().all(is_plain) {
                let what =
                    format!("{name:?}: a name has at most 40 lower-case letters, digits, dashes and dots");
                return fail("destinations.names", what);
            }
            if !is_payable(address) {
                return fail(
                    "destinations.names",
                    format!("{name} stands for an address that may not be paid"),
                );
            }
        }
        no_doubles("destinations.names", self.names.values())
    }

    fn payable(&self) -> impl Fn(&String) -> bool {
        let [allow, deny] = [&self.allow, &self.deny].map(std::collections::BTreeSet::from_iter);
        move |to| (self.anyone || allow.contains(to)) && !deny.contains(to)
    }
}

impl BatchRule {
    /// The number of payments that one transaction can make.
    pub const MOST: std::ops::RangeInclusive<u8> = 1..=64;
    /// The longest wait for other payments. `BatchSpec` in `crds/src/policy.rs` has the same limit.
    pub const LONGEST_WAIT_MS: u64 = 600_000;

    fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    fn check(&self) -> Result<(), Problem> {
        if self.most.is_some_and(|most| !Self::MOST.contains(&most)) {
            return fail("batch.most", "must be from 1 to 64 payments per transaction");
        }
        if self.wait_ms.is_some_and(|wait| wait > Self::LONGEST_WAIT_MS) {
            return fail("batch.waitMs", "must be at most 600000 (ten minutes)");
        }
        Ok(())
    }
}

impl PolicyFile {
    pub fn load(path: impl AsRef<Path>) -> Result<Self, ConfigError> {
        let path = path.as_ref();
        Self::parse(path, &load::bytes(path)?)
    }

    /// Checks the content of the file. The path is only for errors.
    pub fn parse(path: &Path, content: &[u8]) -> Result<Self, ConfigError> {
        Self::of_text(path, &load::decode(path, content)?)
    }

    fn of_text(path: &Path, content: &str) -> Result<Self, ConfigError> {
        let policy: Self = load::yaml_of(path, content)?;
        blank::check(path, content)?;
        policy.check().map_err(|problem| Problem { file: path.to_owned(), ..problem })?;
        Ok(policy)
    }

    pub fn to_yaml(&self) -> String {
        serde_yaml::to_string(self).expect("a policy has only keys that YAML can write")
    }

    /// A short hash of a file's content. A signer reports it, so that the operator knows which file is in force.
    pub fn hash(content: &[u8]) -> String {
        hex::encode(&Sha256::digest(content)[..16])
    }

    pub fn approver(&self, name: &str) -> Option<&Approver> {
        self.approvers.iter().find(|approver| approver.name == name)
    }

    pub fn source(&self, name: &str) -> Option<&SourceRule> {
        self.sources.iter().find(|source| source.name == name)
    }

    /// Checks what the types alone do not ensure. The problem names the key, and its file is empty.
    pub fn check(&self) -> Result<(), Problem> {
        if let (Some(min), Some(max)) = (self.amount.min_sompi, self.amount.max_sompi)
            && min > max
        {
            return fail("amount.minSompi", "must not be larger than maxSompi");
        }
        self.destinations.check()?;
        self.batch.check()?;
        if self.consolidate.as_ref().is_some_and(|rule| rule.coins < LEAST_CONSOLIDATED) {
            return fail(
                "consolidate.coins",
                "must be at least 8: consolidating fewer UTXOs is not worth the fee",
            );
        }
        if self.internal_fees.as_ref().is_some_and(|fees| fees.seconds == 0) {
            return fail("internalFees.seconds", "at least 1 second is needed");
        }
        if self.fee.replace_after_ms.is_some_and(|after| after < LEAST_REPLACE_AFTER_MS) {
            return fail(
                "fee.replaceAfterMs",
                "must be at least 1000: the fee estimate changes with every block",
            );
        }
        no_doubles("volumes", self.volumes.iter().map(|rule| &rule.name))?;
        no_doubles("sources", self.sources.iter().map(|source| &source.name))?;
        check_keys("approvers", &self.approvers)?;
        source::check_all(self)?;
        reserve::check(self)?;
        let names = self.approvers.iter().map(|approver| &approver.name).collect();
        let deadline = self.sources.iter().map(|source| source.deadline_seconds).min().unwrap_or(u64::MAX);
        self.restrictions
            .check(&names, deadline)
            .or_else(|(key, what)| fail(format!("restrictions.{key}"), what))
    }

    /// Checks what depends on the group that enforces the policy. Problems are reported as by [`Self::check`].
    pub fn check_for(&self, group: &Group) -> Result<(), Problem> {
        self.check_at(group.network(), &group.wallet().address().to_string())
    }

    fn check_at(&self, network: Network, own_address: &str) -> Result<(), Problem> {
        let successor = self.successor.as_deref().and_then(|text| Address::try_from(text).ok());
        if successor.is_some_and(|successor| successor.to_string() == own_address) {
            return fail("successor", "must not be this group's own address");
        }
        if let Some(rule) = &self.restrictions.reserve {
            reserve::descriptor(rule, network, own_address)?;
        }
        let for_testnet = |source: &SourceRule| matches!(&source.kind, SourceKind::Hyperlane(bridge) if bridge.has_testnet_prefix());
        if network == Network::Mainnet
            && let Some(at) = self.sources.iter().position(for_testnet)
        {
            return fail(
                format!("sources.{at}.hyperlane.exit.idPrefix"),
                "97b4 is for testnet; mainnet has 97b1",
            );
        }
        Ok(())
    }
}

/// Checks that each key can sign, and that nobody counts twice.
fn check_keys(list: &str, keys: &[Approver]) -> Result<(), Problem> {
    no_doubles(list, keys.iter().map(|key| &key.name))?;
    for (at, key) in keys.iter().enumerate() {
        let is_hex = |b: u8| b.is_ascii_digit() || (b'a'..=b'f').contains(&b);
        if key.public_key.len() != 64 || !key.public_key.bytes().all(is_hex) {
            return fail(format!("{list}.{at}.publicKey"), "not 64 digits of lower-case hex");
        }
        if PublicKey::of(key).is_none() {
            return fail(
                format!("{list}.{at}.publicKey"),
                "not a valid public key of its scheme, so no signature could match it",
            );
        }
    }
    no_doubles(&format!("{list}.publicKey"), keys.iter().map(|key| &key.public_key))
}

fn no_doubles<T: Clone + Ord + std::fmt::Display>(
    key: &str,
    names: impl Iterator<Item = T>,
) -> Result<(), Problem> {
    let mut seen = std::collections::BTreeSet::new();
    for name in names {
        if !seen.insert(name.clone()) {
            return fail(key, format!("\"{name}\" is listed twice"));
        }
    }
    Ok(())
}

fn fail<T>(key: impl Into<String>, what: impl std::fmt::Display) -> Result<T, Problem> {
    Err(Problem::at(Path::new(""), key, what))
}

/// YAML has no enums that carry values, so the file has a map with one of two keys.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct WindowForm {
    /// The length of a rolling window, at least 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    seconds: Option<u64>,
    /// With `true`, the window runs from midnight to midnight, UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    utc_day: Option<bool>,
}

impl TryFrom<WindowForm> for Window {
    type Error = &'static str;

    fn try_from(form: WindowForm) -> Result<Self, Self::Error> {
        match (form.seconds, form.utc_day) {
            (Some(seconds @ 1..), None) => Ok(Self::Rolling { seconds }),
            (None, Some(true)) => Ok(Self::UtcDay),
            (_, _) => Err("a window is either seconds: N, with N at least 1, or utcDay: true"),
        }
    }
}

impl From<Window> for WindowForm {
    fn from(window: Window) -> Self {
        match window {
            Window::Rolling { seconds } => Self { seconds: Some(seconds), utc_day: None },
            Window::UtcDay => Self { seconds: None, utc_day: Some(true) },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = "
amount: {minSompi: 20000000, maxSompi: 150000000000}
volumes:
- {name: day, window: {utcDay: true}, limitSompi: 20000000000000, scope: group}
- {name: hour, window: {seconds: 3600}, limitSompi: 5, scope: destination}
destinations: {allow: ['kaspasim:abc'], names: {shop: 'kaspasim:abc'}}
approvers:
- {name: anna, scheme: ed25519, publicKey: 1111111111111111111111111111111111111111111111111111111111111111}
sources:
- {name: desk, deadlineSeconds: 3600, maxWaiting: 50, api: {approvers: [anna], approvals: 1}}
fee: {maxSompiPerGram: 100, maxSompi: 100000000, replaceAfterMs: 60000}
batch: {most: 16, waitMs: 250}
consolidate: {coins: 20, maxSompiPerGram: 120}
successor: 'kaspasim:def'
internalFees: {maxSompi: 1000, seconds: 86400}
restrictions:
  above: [{amount: '0.5', approvers: [ anna ], approvals:  1}, {amount: '900', wait: 59m}]
  guardians: [anna]
";

    fn load(text: &str) -> Result<PolicyFile, ConfigError> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("policy.yaml");
        std::fs::write(&file, text).unwrap();
        PolicyFile::load(file)
    }

    fn refusal(text: &str) -> Problem {
        match load(text).unwrap_err() {
            ConfigError::Invalid(problem) => *problem,
            ConfigError::Read { file, source } => panic!("{}: {source}", file.display()),
        }
    }

    #[test]
    fn a_key_file_that_is_named_as_the_policy_is_not_repeated_in_the_error() {
        let key = "c0ffee12".repeat(8);
        for content in [format!("{key}\nborn 5\nnetwork simnet\n"), key] {
            let error = PolicyFile::parse(Path::new("signing.key"), content.as_bytes()).unwrap_err();
            assert!(!format!("{error} {error:?}").contains("c0ffee"), "{error}");
        }
    }

    #[test]
    fn a_policy_reads_back_as_it_was_written() {
        let policy = load(SAMPLE).unwrap();
        assert_eq!(policy.volumes[1].window, Window::Rolling { seconds: 3600 });
        assert_eq!(load(&policy.to_yaml()).unwrap(), policy);
    }

    #[test]
    fn an_empty_policy_allows_nothing() {
        assert!(load("{}").unwrap().destinations.allow.is_empty());
    }

    #[test]
    fn each_mistake_is_reported_with_its_key() {
        for (from, to, key) in [
            ("minSompi: 20000000", "minSompi: 150000000001", "amount.minSompi"),
            ("{utcDay: true}", "{utcDay: false}", "volumes.0"),
            ("{utcDay: true}", "{utcDay: true, seconds: 1}", "volumes.0"),
            ("scope: destination", "scop: destination", "volumes.1.scop"),
            ("{name: hour", "{name: day", "volumes"),
            ("approvers: [anna]", "approvers: [bo]", "sources.0.api.approvers"),
            ("approvals: 1", "approvals: 2", "sources.0.api.approvals"),
            ("approvals: 1", "approvals: 0", "sources.0.api.approvals"),
            ("approvals: 1", "approvals: 1, trustIngress: true", "sources.0.api.trustIngress"),
            ("publicKey: 1", "publicKey: x", "approvers.0.publicKey"),
            ("fee:", "fees:", "fees"),
            ("maxSompi: 100000000", "maxSompi: -1", "fee.maxSompi"),
            ("replaceAfterMs: 60000", "replaceAfterMs: 999", "fee.replaceAfterMs"),
            ("most: 16", "most: 65", "batch.most"),
            ("coins: 20", "coins: 7", "consolidate.coins"),
            ("seconds: 86400", "seconds: 0", "internalFees.seconds"),
            ("most: 16", "most: 0", "batch.most"),
            ("waitMs: 250", "waitMs: 600001", "batch.waitMs"),
            ("shop:", "'kaspasim:shop':", "destinations.names"),
            ("shop: 'kaspasim:abc'", "shop: 'kaspasim:abd'", "destinations.names"),
            ("names: {", "names: {till: 'kaspasim:abc', ", "destinations.names"),
            ("[ anna ]", "[bo]", "restrictions.above.0.approvers"),
            ("[ anna ]", "[anna, anna]", "restrictions.above.0.approvers"),
            ("approvals:  1", "approvals:  2", "restrictions.above.0.approvals"),
            ("approvals:  1", "wait: 1s", "restrictions.above.0.approvals"),
            (", wait: 59m", "", "restrictions.above.1.approvals"),
            ("wait: 59m", "wait: 1h", "restrictions.above.1.wait"),
            ("wait: 59m", "wait: 59m, wiat: 1m", "restrictions.above.1.wiat"),
            ("guardians: [anna]", "guardians: [bo]", "restrictions.guardians"),
            ("guardians: [anna]", "administrators: [bo]", "restrictions.administrators"),
            ("guardians: [anna]", "guardians:", "restrictions.guardians"),
        ] {
            let text = SAMPLE.replace(from, to);
            assert_ne!(text, SAMPLE);
            assert_eq!(refusal(&text).key, key, "{to}");
        }
    }

    #[test]
    fn an_approvers_key_is_a_point_of_its_curve() {
        let small_order = format!("01{}", "00".repeat(31));
        for (scheme, key, taken) in [
            ("schnorr", "ff".repeat(32), false),
            ("schnorr", "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798".to_owned(), true),
            ("ed25519", "ab".repeat(32), false),
            ("ed25519", small_order, false),
            ("ed25519", "11".repeat(32), true),
        ] {
            let text = format!("approvers: [{{name: anna, scheme: {scheme}, publicKey: '{key}'}}]");
            assert_eq!(load(&text).is_ok(), taken, "{scheme} {key}");
        }
    }

    #[test]
    fn an_error_about_an_unknown_key_names_the_line() {
        assert_eq!(refusal(&SAMPLE.replace("fee:", "fees:")).place, Some((11, 1)));
    }
}
