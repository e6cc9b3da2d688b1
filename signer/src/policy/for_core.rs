//! Turns the content of a policy file into the core's rules.

use std::collections::BTreeSet;

use igra_config::{
    ApiSource, Approver, ApproverScheme, BatchRule, ExitRule, FeeRule, PolicyFile, Scope, SourceKind,
    SourceRule, VolumeRule, Window,
};
use igra_core::{
    ApproverKey, BatchRules, Consolidate, ExitRules, FeeWindow, InternalRules, Millis, Policy, RequestRules,
    SourceName, SourceRules, SourceSettings, Volume, VolumeScope, VolumeWindow,
};
use igra_group::Group;
use igra_tx::{
    FeeLimits, Script,
    exit::{IdPrefix, Lane},
};
use serde_json::json;

/// The names of the policy's spending limits (`volumes`), in the order in which the core has them.
pub(crate) type RuleNames = std::sync::Arc<[String]>;

/// The rules of the file, with the core's defaults for all that it leaves out.
pub(crate) fn policy(file: &PolicyFile, group: &Group) -> Result<Policy, igra_tx::AddressError> {
    let default = Policy::default();
    let named = |(name, to): (&String, &String)| Ok((Script::of_address(group.network(), to)?, name.clone()));
    let sources = file.sources_with_keys();
    Ok(Policy {
        amount_min: file.amount.min_sompi.unwrap_or(default.amount_min),
        amount_max: file.amount.max_sompi,
        volumes: file.volumes.iter().flat_map(|rule| volumes(rule, file)).collect(),
        allow: scripts(&file.destinations.allow, group)?,
        sources: sources.iter().map(|(rule, _)| source(rule)).collect(),
        fee: fees(&file.fee),
        batch: batch(&file.batch),
        replace_after: file.fee.replace_after_ms.map_or(default.replace_after, Millis),
        internal: internal(file, group)?,
        requests: sources.iter().filter_map(|(rule, keys)| requests(rule, keys)).collect(),
        anyone: file.destinations.anyone,
        deny: scripts(&file.destinations.deny, group)?,
        exits: file.sources.iter().filter_map(|source| exits(source, &file.batch)).collect(),
        lanes: file.sources.iter().filter_map(lane).collect(),
        settings: file.sources.iter().filter_map(settings).collect(),
        restrictions: file.restrictions.clone(),
        people: file
            .restrictions
            .names()
            .into_iter()
            .filter_map(|name| file.approver(name))
            .cloned()
            .collect(),
        names: file.destinations.names.iter().map(named).collect::<Result<_, _>>()?,
    })
}

fn scripts(addresses: &[String], group: &Group) -> Result<BTreeSet<Script>, igra_tx::AddressError> {
    addresses.iter().map(|text| Script::of_address(group.network(), text)).collect()
}

/// The core's spending limits for one rule. A rule with the scope `Source` becomes one limit per source.
fn volumes(rule: &VolumeRule, file: &PolicyFile) -> Vec<Volume> {
    let window = match rule.window {
        Window::Rolling { seconds } => VolumeWindow::Rolling { seconds },
        Window::UtcDay => VolumeWindow::UtcDay,
    };
    let volume = |scope| Volume { window, limit: rule.limit_sompi, scope };
    match rule.scope {
        Scope::Group => vec![volume(VolumeScope::Group)],
        Scope::Destination => vec![volume(VolumeScope::Destination)],
        Scope::Source => file
            .sources
            .iter()
            .map(|source| volume(VolumeScope::Source(SourceName(source.name.clone()))))
            .collect(),
    }
}

/// One name for each of the core's spending limits.
pub(super) fn volume_names(file: &PolicyFile) -> RuleNames {
    let names = |rule: &VolumeRule| vec![rule.name.clone(); volumes(rule, file).len()];
    file.volumes.iter().flat_map(names).collect()
}

fn source(rule: &SourceRule) -> (SourceName, SourceRules) {
    (
        SourceName(rule.name.clone()),
        SourceRules { deadline_seconds: rule.deadline_seconds, most_waiting: rule.max_waiting },
    )
}

/// Who may ask for payments of a source.
fn requests(rule: &SourceRule, known: &[Approver]) -> Option<(SourceName, RequestRules)> {
    let ApiSource { approvers, approvals, trust_ingress, without_token: _ } = rule.api()?;
    let approvers = known.iter().filter(|approver| approvers.contains(&approver.name)).map(approver);
    let (approvers, approvals, trust_ingress) = (approvers.collect(), *approvals, *trust_ingress);
    Some((SourceName(rule.name.clone()), RequestRules { approvers, approvals, trust_ingress }))
}

fn exits(rule: &SourceRule, batch_rule: &BatchRule) -> Option<(SourceName, ExitRules)> {
    let SourceKind::Hyperlane(bridge) = &rule.kind else { return None };
    let ExitRule { id_prefix, wait_ms, lane: _ } = bridge.exit.as_ref()?;
    let rules =
        ExitRules { prefix: IdPrefix(id_prefix.0), wait: wait_ms.map_or(batch(batch_rule).wait, Millis) };
    Some((SourceName(rule.name.clone()), rules))
}

fn lane(rule: &SourceRule) -> Option<(SourceName, Lane)> {
    let SourceKind::Hyperlane(bridge) = &rule.kind else { return None };
    Some((SourceName(rule.name.clone()), Lane(bridge.exit.as_ref()?.lane?.0)))
}

fn settings(rule: &SourceRule) -> Option<(SourceName, SourceSettings)> {
    let json = match &rule.kind {
        SourceKind::Api(api) => api.without_token.then(|| json!({"withoutToken": true}))?,
        bridge @ (SourceKind::Hyperlane(_) | SourceKind::LayerZero(_)) => json!(bridge),
    };
    Some((SourceName(rule.name.clone()), SourceSettings(json.to_string())))
}

fn approver(Approver { name, scheme, public_key }: &Approver) -> (String, ApproverKey) {
    let key = match scheme {
        ApproverScheme::Schnorr => ApproverKey::Schnorr,
        ApproverScheme::Ed25519 => ApproverKey::Ed25519,
    };
    (name.clone(), key(public_key.clone()))
}

fn batch(rule: &BatchRule) -> BatchRules {
    let default = BatchRules::default();
    BatchRules { most: rule.most.unwrap_or(default.most), wait: rule.wait_ms.map_or(default.wait, Millis) }
}

fn internal(file: &PolicyFile, group: &Group) -> Result<InternalRules, igra_tx::AddressError> {
    let consolidate = file
        .consolidate
        .as_ref()
        .map(|rule| Consolidate { coins: rule.coins, max_sompi_per_gram: rule.max_sompi_per_gram });
    let successor =
        file.successor.as_ref().map(|text| Script::of_address(group.network(), text)).transpose()?;
    let fees = file.internal_fees.as_ref();
    let fees = fees.map(|fees| FeeWindow { max: fees.max_sompi, seconds: fees.seconds }).unwrap_or_default();
    Ok(InternalRules { consolidate, successor, fees })
}

fn fees(rule: &FeeRule) -> FeeLimits {
    let default = FeeLimits::default();
    FeeLimits {
        max_sompi_per_gram: rule.max_sompi_per_gram.unwrap_or(default.max_sompi_per_gram),
        max: rule.max_sompi.unwrap_or(default.max),
    }
}

#[cfg(test)]
mod tests {
    use igra_group::{ReserveRule, Sompi};

    use super::*;
    use crate::keys::test_keys::group;

    #[test]
    fn a_file_that_says_nothing_leaves_the_defaults() {
        let silent = policy(&PolicyFile::default(), &group()).unwrap();
        assert_eq!(silent, Policy::default());
        let file = PolicyFile {
            batch: BatchRule { most: Some(3), wait_ms: Some(250) },
            fee: FeeRule { replace_after_ms: Some(5_000), ..FeeRule::default() },
            ..PolicyFile::default()
        };
        let told = policy(&file, &group()).unwrap();
        assert_eq!((told.batch.most, told.batch.wait, told.replace_after), (3, Millis(250), Millis(5_000)));
    }

    #[test]
    fn a_policy_that_names_no_destination_allows_none() {
        let policy = policy(&PolicyFile::default(), &group()).unwrap();
        assert!(policy.allow.is_empty());
    }

    #[test]
    fn a_reserve_adds_a_source_for_its_refill_key() {
        let mut file = PolicyFile::default();
        file.restrictions.reserve =
            Some(ReserveRule::new(String::new(), Vec::new(), 1, "key".to_owned(), Default::default()));

        let (policy, source) = (policy(&file, &group()).unwrap(), SourceName("reserve".to_owned()));

        assert!(policy.sources.contains_key(&source) && policy.people.is_empty());
        assert_eq!(policy.requests[&source].approvers["refill"], ApproverKey::Schnorr("key".to_owned()));
    }

    #[test]
    fn a_spending_limit_for_each_source_becomes_one_rule_per_source() {
        let source = |name: &str| SourceRule::new(name, ApiSource::open());
        let rule = VolumeRule {
            name: "daily".to_owned(),
            window: Window::UtcDay,
            limit_sompi: Sompi(5),
            scope: Scope::Source,
        };
        let file = PolicyFile {
            volumes: vec![rule],
            sources: vec![source("a"), source("b")],
            ..PolicyFile::default()
        };

        assert_eq!(*volume_names(&file), ["daily", "daily"]);
        let volumes = policy(&file, &group()).unwrap().volumes;

        let scopes: Vec<_> = volumes.into_iter().map(|volume| volume.scope).collect();
        assert_eq!(scopes, ["a", "b"].map(|name| VolumeScope::Source(SourceName(name.to_owned()))));
    }
}
