//! Reads `/health` of a signer, and keeps what the group's status shows of it.

pub(crate) mod poll;
mod reserve;

use std::{net::SocketAddr, time::Duration};

use igra_api::{CheckStatus, Client, HealthCheck, routes};
use igra_config::health::{
    ABLE, BALANCE, ChainRead, GOSSIP, KASPA_NODE, LAG, OWNERS, POLICY, POLICY_HASH, REMEDY, RESERVE,
    TOKENS_REFUSED, VAULT,
};
use igra_crds::ReserveStatus;
use igra_group::Sompi;
use serde::Deserialize;
use serde_json::{Map, Value, json};

/// The longest version or hash that is repeated in a status.
const MAX_FACT_BYTES: usize = 64;
/// A new balance or lag alone is written into the status at most this often.
const FIGURES_EVERY: Duration = Duration::from_secs(50);

/// The health of one signer. A fact is `None` while the signer starts, and if its version does not report the fact.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Health {
    pub version: Option<String>,
    /// The hash of the policy file that it enforces.
    pub policy_hash: Option<String>,
    /// Whether its key is pinned to owners. The file that it enforces is then the signed one.
    pub is_pinned: bool,
    /// The members that can approve payments, as it sees them.
    pub able: Option<Vec<String>>,
    /// Whether it can use its Kaspa node.
    pub has_node: Option<bool>,
    pub balance: Option<Sompi>,
    pub node_lag_minutes: Option<u32>,
    pub(crate) reserve: Option<Box<ReserveStatus>>,
    /// `None` also if it runs without Vault.
    pub(crate) has_wrapped_keys: Option<bool>,
    troubles: Vec<HealthCheck>,
}

impl Health {
    /// Asks the signer at this address.
    pub async fn read(address: SocketAddr) -> anyhow::Result<Self> {
        let answer = client(address)?.call(routes::HEALTH, &()).await?;
        let (version, checks) = (answer.version, answer.checks);
        let find = |name: &str| checks.iter().find(|check| check.name == name);
        let detail =
            |check, name: &str| find(check).and_then(|check| check.details.get(name)).unwrap_or(&Value::Null);
        let short = |text: &String| text.len() <= MAX_FACT_BYTES;
        // Other details and the latency change with each response.
        let bare = |check: &HealthCheck| {
            let remedy = check.details.get(REMEDY).map(|_| (REMEDY.to_owned(), json!(check.remedy())));
            HealthCheck::new(
                check.name.clone(),
                check.status,
                check.message.clone(),
                Map::from_iter(remedy),
                0,
            )
        };
        let troubles =
            Vec::from_iter(checks.iter().filter(|check| check.status != CheckStatus::Pass).map(bare));
        let knows_coins = troubles.iter().all(|check| check.name != KASPA_NODE);
        Ok(Self {
            has_node: find(KASPA_NODE).map(|_| knows_coins),
            version: version.filter(short),
            policy_hash: detail(POLICY, POLICY_HASH).as_str().map(str::to_owned).filter(short),
            is_pinned: find(OWNERS).is_some(),
            able: Vec::deserialize(detail(GOSSIP, ABLE)).ok(),
            balance: detail(KASPA_NODE, BALANCE)
                .as_str()
                .filter(|_| knows_coins)
                .and_then(|text| text.parse().ok())
                .map(Sompi),
            node_lag_minutes: detail(KASPA_NODE, LAG)
                .as_u64()
                .and_then(|seconds| (seconds / 60).try_into().ok()),
            reserve: find(RESERVE).and_then(reserve::read).map(Box::new),
            has_wrapped_keys: find(VAULT).map(|check| check.status == CheckStatus::Pass),
            troubles,
        })
    }

    /// Whether the check with this name fails or warns.
    pub(crate) fn has_trouble(&self, check: &str) -> bool {
        self.troubles.iter().any(|found| found.name == check)
    }

    pub(crate) fn troubles(&self) -> &[HealthCheck] {
        &self.troubles
    }

    /// Whether any check fails. A warning does not count.
    pub(crate) fn fails(&self) -> bool {
        self.troubles.iter().any(|check| check.status == CheckStatus::Fail)
    }

    /// Whether the signer still accepts tokens that its file may not have any more.
    pub(crate) fn refuses_tokens(&self) -> bool {
        self.troubles.iter().any(|check| check.message.starts_with(TOKENS_REFUSED))
    }

    /// Whether the signer reaches too few other members to be ready.
    pub fn lacks_peers(&self) -> bool {
        self.troubles.iter().any(|check| check.name == GOSSIP && check.status == CheckStatus::Fail)
    }

    /// The messages of the checks that fail or warn, as the signer wrote them.
    pub fn words(&self) -> Option<String> {
        (!self.troubles.is_empty()).then(|| in_words(&self.troubles))
    }

    /// Whether a new answer is worth a write of the status, which has shown this one for `age`.
    pub(crate) fn is_outdated_by(&self, new: &Self, age: Duration) -> bool {
        let Self {
            version,
            policy_hash,
            is_pinned,
            able,
            has_node: _,
            balance,
            node_lag_minutes,
            reserve,
            has_wrapped_keys,
            troubles,
        } = self;
        (version, policy_hash, is_pinned, able) != (&new.version, &new.policy_hash, &new.is_pinned, &new.able)
            || age >= FIGURES_EVERY && (*balance, *node_lag_minutes) != (new.balance, new.node_lag_minutes)
            || *has_wrapped_keys != new.has_wrapped_keys
            || age >= FIGURES_EVERY && reserve::differs(reserve.as_deref(), new.reserve.as_deref())
            || age >= stands_for(troubles, &new.troubles)
    }

    #[cfg(test)]
    pub fn failure(name: &str, message: &str) -> Self {
        let mut health = Self::warning(name, message);
        health.troubles[0].status = CheckStatus::Fail;
        health
    }

    #[cfg(test)]
    pub fn warning(name: &str, message: &str) -> Self {
        let check = HealthCheck::new(name.to_owned(), CheckStatus::Warn, message.to_owned(), Map::new(), 0);
        Self { troubles: vec![check], ..Self::default() }
    }
}

/// The client for a port of a signer's pod. A pod must not be able to use up the operator's memory.
pub(crate) fn client(address: SocketAddr) -> anyhow::Result<Client> {
    Ok(Client::at(format!("http://{address}").parse()?).with_max_body_bytes(64 * 1024))
}

/// How long the old messages stay in the status before the new ones replace them. Each change is a write to the API
/// server, and some messages change all the time, because they contain sizes or counters.
fn stands_for(old: &[HealthCheck], new: &[HealthCheck]) -> Duration {
    let verdicts = |checks: &[HealthCheck]| -> Vec<(String, CheckStatus)> {
        checks.iter().map(|check| (check.name.clone(), check.status)).collect()
    };
    let words = |checks: &[HealthCheck]| -> Vec<String> {
        let words = checks.iter().flat_map(|check| check.message.split_whitespace());
        words.filter(|word| !is_number(word)).map(str::to_owned).collect()
    };
    let read = |checks: &[HealthCheck]| checks.iter().find_map(|check| ChainRead::in_message(&check.message));
    if old == new {
        Duration::MAX
    } else if verdicts(old) != verdicts(new) {
        Duration::ZERO
    } else if read(old) != read(new) {
        // People watch this number, and `igra init` waits only while it grows.
        Duration::from_secs(10)
    } else if words(old) != words(new) {
        Duration::from_secs(60)
    } else {
        Duration::from_secs(600)
    }
}

fn is_number(word: &str) -> bool {
    word.contains(|c: char| c.is_ascii_digit()) && !word.contains(char::is_alphabetic)
}

/// Failures come before warnings, because a long text is cut at its end.
fn in_words(checks: &[HealthCheck]) -> String {
    let (fail, warn): (Vec<&HealthCheck>, Vec<&HealthCheck>) =
        checks.iter().partition(|check| check.status == CheckStatus::Fail);
    let each = fail.into_iter().chain(warn).map(|HealthCheck { name, message, .. }| {
        // For example, the message "quarantined (backup): …" needs no "quarantine: " before it.
        if message.starts_with(name.as_str()) { message.clone() } else { format!("{name}: {message}") }
    });
    let text = each.collect::<Vec<_>>().join("; ");
    text.replace(char::is_control, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(name: &str, status: &str, message: &str) -> HealthCheck {
        HealthCheck::new(
            name.to_owned(),
            serde_json::from_value(status.into()).unwrap(),
            message.to_owned(),
            Map::new(),
            0,
        )
    }

    #[test]
    fn failures_come_before_warnings_in_the_signers_own_words() {
        let checks = [
            check("successor", "warn", "kaspa:qx waits for your confirmation"),
            check("quarantine", "fail", "quarantined (backup): waits for\n3 coins"),
        ];
        let expected =
            "quarantined (backup): waits for 3 coins; successor: kaspa:qx waits for your confirmation";
        assert_eq!(in_words(&checks), expected);
    }

    #[test]
    fn a_changed_number_waits_longest_and_a_changed_verdict_does_not_wait() {
        let old = [check("memory", "warn", "400 of 512 MiB in use")];
        let seconds = |new| stands_for(&old, &[new]).as_secs();
        assert_eq!(seconds(check("memory", "warn", "401 of 512 MiB in use")), 600);
        assert_eq!(seconds(check("memory", "warn", "400 of 512 MiB in use, growing")), 60);
        assert_eq!(seconds(check("memory", "fail", "400 of 512 MiB in use")), 0);
        assert_eq!(seconds(check("alarm", "warn", "400 of 512 MiB in use")), 0);
        assert_eq!(stands_for(&old, &old), Duration::MAX);
        // Digits inside a word count: two addresses may differ only in them.
        let address = |text| [check("successor", "warn", text)];
        assert_eq!(stands_for(&address("kaspa:q1"), &address("kaspa:q2")).as_secs(), 60);
    }

    #[test]
    fn a_reserve_in_which_only_time_passes_causes_no_write() {
        let health = |balance: &str, time: &str| {
            let (balance, next_refill) = (Some(balance.to_owned()), Some(format!("2027-01-01T{time}Z")));
            let reserve = ReserveStatus { balance, next_refill, ..ReserveStatus::default() };
            Health { reserve: Some(Box::new(reserve)), ..Health::default() }
        };
        let writes = |new, age| health("9 KAS", "12:00:00").is_outdated_by(&new, age);

        assert!(!writes(health("9 KAS", "11:58:30"), FIGURES_EVERY * 1_000));
        assert!(writes(health("9 KAS", "12:11:00"), FIGURES_EVERY));
        assert!(writes(health("8 KAS", "12:00:00"), FIGURES_EVERY));
        assert!(!writes(health("8 KAS", "12:00:00"), Duration::ZERO));
        assert!(writes(Health::default(), FIGURES_EVERY));
    }

    #[test]
    fn the_share_of_the_chain_that_is_read_reaches_the_status_within_seconds() {
        let read = |share| {
            [check(
                "kaspa-node",
                "fail",
                &format!("it is synced, and the chain it knows is being read: {share}"),
            )]
        };
        assert_eq!(stands_for(&read("41.9%"), &read("42.0%")).as_secs(), 10);
    }
}
