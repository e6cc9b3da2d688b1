//! Defines the sources of a policy. Each source says which proof its payment requests need.

use serde::{Deserialize, Serialize};

use super::{fail, no_doubles};
use crate::{HyperlaneSource, LayerZeroSource, PolicyFile, Problem, defaults};

/// The longest deadline of a source of requests. Without a limit, requests that can never be paid would pile up.
/// `longest_deadline` in `crds/src/rules.rs` has both limits too.
const MAX_DEADLINE_DAYS: u64 = 30;
/// A bridge's user cannot ask again, so a longer deadline than the default must be able to revive an expired message.
const MAX_BRIDGE_DEADLINE_DAYS: u64 = 3_650;
const DAY_SECONDS: u64 = 86_400;

/// A source of payment requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "SourceForm", into = "SourceForm")]
pub struct SourceRule {
    /// The name of the source, as each request gives it.
    pub name: String,
    /// How long after a request was first seen it may still get its first approval.
    pub deadline_seconds: u64,
    /// How many of the source's requests may wait for a transaction at one time.
    pub max_waiting: u32,
    /// The proof that the source's requests need.
    pub kind: SourceKind,
}

/// The kind of a source with its settings. In the file it is the key `api`, `hyperlane` or `layerzero`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum SourceKind {
    /// Requests that approvers sign.
    Api(ApiSource),
    /// Messages that Hyperlane validators sign.
    Hyperlane(HyperlaneSource),
    /// Packets that LayerZero verifiers sign.
    LayerZero(LayerZeroSource),
}

/// A source of signed requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ApiSource {
    /// Who may sign this source's requests, as names from the policy's `approvers`. Default: `[]`.
    pub approvers: Vec<String>,
    /// How many of these approvers must sign each request. At least 1, unless `trustIngress` is set. Default: `0`.
    pub approvals: u8,
    /// For development only. With `true`, a request that arrives through a member's API needs no signatures. Not
    /// allowed on mainnet, in a signed policy, or together with `approvals` or `withoutToken`. If the API requires no
    /// tokens, the signer also rejects it on testnet, and the operator rejects it on every network. Default: `false`.
    pub trust_ingress: bool,
    /// With `true`, anyone who can reach the API may submit a fully signed request without a bearer token.
    /// PaymentRequests need this, because the operator has no token. Default: `false`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub without_token: bool,
}

impl SourceRule {
    /// A source of requests with the default limits.
    pub fn new(name: impl Into<String>, api: ApiSource) -> Self {
        let (deadline_seconds, max_waiting) = (defaults::DEADLINE_SECONDS, defaults::MAX_WAITING);
        Self { name: name.into(), deadline_seconds, max_waiting, kind: SourceKind::Api(api) }
    }

    /// The settings of a source of requests. A bridge has none.
    pub fn api(&self) -> Option<&ApiSource> {
        match &self.kind {
            SourceKind::Api(api) => Some(api),
            SourceKind::Hyperlane(_) | SourceKind::LayerZero(_) => None,
        }
    }

    /// Whether the source pays without anybody's signature.
    pub fn trusts_ingress(&self) -> bool {
        self.api().is_some_and(|api| api.trust_ingress)
    }

    fn check(&self, policy: &PolicyFile) -> Result<(), Problem> {
        if self.deadline_seconds == 0 {
            return fail("deadlineSeconds", "at least 1 second is needed");
        }
        let days = if self.api().is_some() { MAX_DEADLINE_DAYS } else { MAX_BRIDGE_DEADLINE_DAYS };
        if self.deadline_seconds > days * DAY_SECONDS {
            return fail("deadlineSeconds", format!("must be at most {} ({days} days)", days * DAY_SECONDS));
        }
        if self.max_waiting == 0 {
            return fail("maxWaiting", "must be at least 1, or nothing could be paid");
        }
        match &self.kind {
            SourceKind::Api(api) => below("api", api.check(policy)),
            SourceKind::Hyperlane(bridge) => below("hyperlane", bridge.check(self.deadline_seconds)),
            SourceKind::LayerZero(bridge) => below("layerzero", bridge.check()),
        }
    }

    /// The route of a bridge. It must be unique, because a message names no source, and is matched by its route.
    fn route(&self) -> Option<String> {
        let (bridge, from, sender, to) = match &self.kind {
            SourceKind::Api(_) => return None,
            SourceKind::Hyperlane(it) => ("hyperlane", it.origin, it.sender, it.destination),
            SourceKind::LayerZero(it) => ("layerzero", it.origin, it.sender, it.destination),
        };
        Some(format!("{bridge} from {sender} on {from} to {to}"))
    }
}

impl SourceKind {
    /// A bridge's user cannot ask again, so a message waits longer than a request.
    pub fn default_deadline_seconds(&self) -> u64 {
        match self {
            Self::Api(_) => defaults::DEADLINE_SECONDS,
            Self::Hyperlane(_) | Self::LayerZero(_) => MAX_DEADLINE_DAYS * DAY_SECONDS,
        }
    }

    /// The one kind that is set.
    pub fn one_of(
        api: Option<ApiSource>,
        hyperlane: Option<HyperlaneSource>,
        layerzero: Option<LayerZeroSource>,
    ) -> Result<Self, &'static str> {
        match (api, hyperlane, layerzero) {
            (Some(api), None, None) => Ok(Self::Api(api)),
            (None, Some(bridge), None) => Ok(Self::Hyperlane(bridge)),
            (None, None, Some(bridge)) => Ok(Self::LayerZero(bridge)),
            (_, _, _) => Err("a source needs exactly one of api, hyperlane and layerzero"),
        }
    }
}

impl ApiSource {
    /// All of these approvers must sign each request.
    pub fn signed_by(approvers: impl IntoIterator<Item = impl Into<String>>) -> Self {
        let approvers: Vec<String> = approvers.into_iter().map(Into::into).collect();
        let approvals = u8::try_from(approvers.len()).unwrap_or(u8::MAX);
        Self { approvers, approvals, ..Self::default() }
    }

    /// For development: a member's API replaces all approvals.
    pub fn open() -> Self {
        Self { trust_ingress: true, ..Self::default() }
    }

    fn check(&self, policy: &PolicyFile) -> Result<(), Problem> {
        if let Some(unknown) = self.approvers.iter().find(|name| policy.approver(name).is_none()) {
            return fail("approvers", format!("\"{unknown}\" is not among the approvers"));
        }
        no_doubles("approvers", self.approvers.iter())?;
        if usize::from(self.approvals) > self.approvers.len() {
            return fail("approvals", "must not be more than the number of approvers");
        }
        if self.approvals == 0 && !self.trust_ingress {
            return fail("approvals", "at least 1 is needed, or trustIngress: true for development");
        }
        if self.approvals > 0 && self.trust_ingress {
            return fail(
                "trustIngress",
                "cannot be combined with approvals: with trustIngress, no approvals are required",
            );
        }
        if self.without_token && self.trust_ingress {
            return fail("withoutToken", "needs approvers: together with trustIngress, everyone could pay");
        }
        Ok(())
    }
}

pub(super) fn check_all(policy: &PolicyFile) -> Result<(), Problem> {
    for (at, source) in policy.sources.iter().enumerate() {
        below(&format!("sources.{at}"), source.check(policy))?;
    }
    no_doubles("sources", policy.sources.iter().filter_map(SourceRule::route))
}

/// Puts the key of a problem below another key.
fn below(parent: &str, checked: Result<(), Problem>) -> Result<(), Problem> {
    checked.map_err(|problem| Problem { key: format!("{parent}.{}", problem.key), ..problem })
}

/// A source as the file has it. Some keys are left out while they have their default, so that signed texts keep their bytes.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct SourceForm {
    /// The name by which requests refer to the source.
    name: String,
    /// A request expires at a member that has approved no transaction for it this long after first seeing it. From 1 to
    /// 2592000 (30 days), or to ten years for a bridge. Default: 24 hours for `api`, 30 days for a bridge.
    deadline_seconds: Option<u64>,
    /// How many requests of this source may wait at the same time. Further requests are rejected with
    /// `too_many_waiting`. Default: `10000`.
    #[serde(default = "defaults::max_waiting", skip_serializing_if = "defaults::is_max_waiting")]
    max_waiting: u32,
    /// Makes this a source of requests that approvers sign. See docs/reference/sources.md#signed-requests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    api: Option<ApiSource>,
    /// Makes this a source of Hyperlane messages. See docs/reference/policy.md#bridges.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    hyperlane: Option<HyperlaneSource>,
    /// Makes this a source of LayerZero packets. See docs/reference/policy.md#bridges.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    layerzero: Option<LayerZeroSource>,
}

impl TryFrom<SourceForm> for SourceRule {
    type Error = &'static str;

    fn try_from(form: SourceForm) -> Result<Self, Self::Error> {
        let SourceForm { name, deadline_seconds, max_waiting, api, hyperlane, layerzero } = form;
        let kind = SourceKind::one_of(api, hyperlane, layerzero)?;
        Ok(Self {
            name,
            deadline_seconds: deadline_seconds.unwrap_or(kind.default_deadline_seconds()),
            max_waiting,
            kind,
        })
    }
}

impl From<SourceRule> for SourceForm {
    fn from(SourceRule { name, deadline_seconds, max_waiting, kind }: SourceRule) -> Self {
        let (api, hyperlane, layerzero) = match kind {
            SourceKind::Api(api) => (Some(api), None, None),
            SourceKind::Hyperlane(bridge) => (None, Some(bridge), None),
            SourceKind::LayerZero(bridge) => (None, None, Some(bridge)),
        };
        Self { name, deadline_seconds: Some(deadline_seconds), max_waiting, api, hyperlane, layerzero }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLE: &str = include_str!("../../../../docs/examples/policy.yaml");

    #[test]
    fn a_bridge_has_thirty_days_and_is_written_as_it_is_read() {
        let policy = parse(EXAMPLE).unwrap();
        assert!(policy.sources.iter().all(|source| source.deadline_seconds == 30 * 86_400));
        assert_eq!(parse(&policy.to_yaml()), Ok(policy));
    }

    #[test]
    fn the_default_deadline_of_a_bridge_can_be_extended() {
        let with = |days: u64| {
            parse(&EXAMPLE.replacen(
                "  hyperlane:",
                &format!("  deadlineSeconds: {}\n  hyperlane:", days * 86_400),
                1,
            ))
        };

        assert_eq!(with(60).map(|policy| policy.sources[0].deadline_seconds), Ok(60 * 86_400));
        assert!(with(3_651).unwrap_err().contains("3650 days"));
    }

    #[test]
    fn each_mistake_in_a_bridge_is_named() {
        let keys: Vec<&str> = EXAMPLE
            .split('"')
            .filter(|text| text.starts_with("0x") && text.contains(char::is_uppercase))
            .collect();
        for (good, bad, words) in [
            ("    threshold: 2\n", "", "missing field `threshold`"),
            ("    firstNonce: 0\n", "", "missing field `firstNonce`"),
            ("threshold: 2", "threshold: 0", "sources.0.hyperlane.threshold"),
            ("    decimals: 18\n", "", "sources.0.hyperlane.decimals"),
            ("origin: 8453", "origin: 1", "is listed twice"),
            ("optionalThreshold: 1", "optionalThreshold: 0", "layerzero.optionalThreshold"),
            (keys[0], &keys[1].to_lowercase(), "hyperlane.validators"),
            (keys[keys.len() - 1], keys[keys.len() - 2], "layerzero.verifiers"),
        ] {
            let error = parse(&EXAMPLE.replacen(good, bad, 1)).unwrap_err();
            assert!(error.contains(words), "{error}");
        }
    }

    fn parse(text: &str) -> Result<PolicyFile, String> {
        PolicyFile::parse("policy.yaml".as_ref(), text.as_bytes()).map_err(|error| error.to_string())
    }
}
