//! Reads `/health` of a signer, and keeps what the group's status shows of it.

pub(crate) mod poll;
mod reserve;

use std::{net::SocketAddr, time::Duration};

use igra_api::{CheckStatus, Client, routes};
use igra_crds::ReserveStatus;
use igra_group::Sompi;
use igra_status::{
    ChainRead, Effect, Finding,
    check::{self, GOSSIP, KASPA_NODE, OWNERS, RESERVE, VAULT},
};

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
    pub(crate) findings: Vec<Finding>,
}

impl Health {
    pub async fn read(address: SocketAddr) -> anyhow::Result<Self> {
        let health = client(address)?.call(routes::HEALTH, &()).await?;
        let passes = |name| check::find(&health, name).map(|check| check.status == CheckStatus::Pass);
        let short = |text: &String| text.len() <= MAX_FACT_BYTES;
        let balance =
            check::BALANCE_SOMPI.read::<String>(&health).filter(|_| passes(KASPA_NODE) == Some(true));
        Ok(Self {
            has_node: passes(KASPA_NODE),
            version: health.version.clone().filter(short),
            policy_hash: check::POLICY_HASH.read(&health).filter(short),
            is_pinned: passes(OWNERS).is_some(),
            able: check::ABLE.read(&health),
            balance: balance.and_then(|text| text.parse().ok()).map(Sompi),
            node_lag_minutes: check::LAG_SECONDS.read(&health).map(|seconds: u32| seconds / 60),
            reserve: check::find(&health, RESERVE).and_then(reserve::read).map(Box::new),
            has_wrapped_keys: passes(VAULT),
            findings: check::findings(&health),
        })
    }

    /// Whether the check with this name fails or warns.
    pub(crate) fn has_trouble(&self, check: &str) -> bool {
        self.findings.iter().any(|finding| finding.is(check))
    }

    /// Whether any check fails. A warning does not count.
    pub(crate) fn fails(&self) -> bool {
        self.findings.iter().any(|finding| finding.effect() == Effect::Fails)
    }

    /// Whether the signer reaches too few other members to be ready.
    pub fn lacks_peers(&self) -> bool {
        self.findings.iter().any(|finding| finding.is(GOSSIP) && finding.blocks())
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
            findings,
        } = self;
        (version, policy_hash, is_pinned, able) != (&new.version, &new.policy_hash, &new.is_pinned, &new.able)
            || age >= FIGURES_EVERY && (*balance, *node_lag_minutes) != (new.balance, new.node_lag_minutes)
            || *has_wrapped_keys != new.has_wrapped_keys
            || age >= FIGURES_EVERY && reserve::differs(reserve.as_deref(), new.reserve.as_deref())
            || age >= stands_for(findings, &new.findings)
    }

    #[cfg(test)]
    pub fn with(finding: Finding) -> Self {
        Self { findings: vec![finding], ..Self::default() }
    }
}

/// The client for a port of a signer's pod. A pod must not be able to use up the operator's memory.
pub(crate) fn client(address: SocketAddr) -> anyhow::Result<Client> {
    Ok(Client::at(format!("http://{address}").parse()?).with_max_body_bytes(64 * 1024))
}

/// How long the old findings stay in the status before the new ones replace them. Each change is a write to the API
/// server, and some findings change all the time, because they contain sizes or counters.
fn stands_for(old: &[Finding], new: &[Finding]) -> Duration {
    let same_class =
        |(old, new): (&Finding, &Finding)| (old.check(), old.effect()) == (new.check(), new.effect());
    if old == new {
        Duration::MAX
    } else if old.len() != new.len() || !old.iter().zip(new).all(same_class) {
        Duration::ZERO
    } else if ChainRead::among(old) != ChainRead::among(new) {
        // People watch this number, and `igra init` waits only while it grows.
        Duration::from_secs(10)
    } else {
        Duration::from_secs(60)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changed_number_waits_and_a_changed_verdict_does_not() {
        let memory = |used_mib| Finding::MemoryShort { used_mib, limit_mib: 512 };
        let peers = |connected| Finding::PeersMissing { connected, others: 3, needed: 2 };
        let seconds = |old, new| stands_for(&[old], &[new]).as_secs();

        assert_eq!(seconds(memory(400), memory(401)), 60);
        assert_eq!(seconds(peers(2), peers(1)), 0);
        assert_eq!(seconds(memory(400), peers(2)), 0);
        assert_eq!(stands_for(&[memory(400)], &[memory(400)]), Duration::MAX);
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
        let read =
            |done| [Finding::CatchingUp { endpoint: String::new(), read: Some(ChainRead::of(done, 1_000)) }];
        assert_eq!(stands_for(&read(419), &read(420)).as_secs(), 10);
    }
}
