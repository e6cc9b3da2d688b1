//! Checks a GroupPolicy and converts it to the policy file of a signer: KAS in quotes become sompi, durations become
//! seconds.

use std::ops::RangeInclusive;

use crate::{
    AmountSpec, ApproverSchemeName, ApproverSpec, BatchSpec, ConsolidateSpec, DestinationsSpec, FeeSpec,
    GroupPolicySpec, InternalFeesSpec, ScopeName, SourceSpec, VolumeSpec, WindowSpec,
};
use igra_config::{
    AmountRule, Approver, ApproverScheme, BatchRule, ConsolidateRule, DestinationRule, FeeRule, InternalFees,
    PolicyFile, Scope, SourceKind, SourceRule, VolumeRule, Window,
};
use igra_group::{Group, Network, Period, Sompi};
use kaspa_addresses::Address;
use serde::{Serialize, de::DeserializeOwned};

use super::problems::{Problem, Problems};

/// The same limits as in the custom resource definition.
const WINDOW: RangeInclusive<u32> = 60..=31_536_000;
const FEE_RATE: RangeInclusive<u32> = 1..=1_000_000;
/// Kaspa nodes relay no transaction that pays less.
const LEAST_FEE_RATE: u32 = 100;
const NAME_MAX: usize = 40;
const MOST_CONSOLIDATED: u32 = 1_000_000;

/// The rules of a policy as signers read them, or the first thing that is wrong with them. Signatures are not looked at.
pub fn rules_of(spec: &GroupPolicySpec) -> Result<PolicyFile, Problem> {
    let mut problems = Problems::default();
    rules(spec, None, &mut problems).ok_or_else(|| {
        let first = problems.0.remove(0);
        Problem { field: first.field.trim_start_matches("policy.").to_owned(), ..first }
    })
}

/// The policy file, or `None` if something is wrong. Without a network, addresses of any network are allowed.
pub fn rules(
    spec: &GroupPolicySpec,
    network: Option<Network>,
    problems: &mut Problems,
) -> Option<PolicyFile> {
    let before = problems.0.len();
    let file = readable_rules(spec, network, problems);
    if problems.0.len() > before {
        return None;
    }
    file.check().map_err(|problem| problems.policy(field_of(&problem.key), problem.what)).ok()?;
    Some(file)
}

/// The policy file without the values that cannot be read. Never give it to a signer, because it may lack a limit.
pub fn readable_rules(
    spec: &GroupPolicySpec,
    network: Option<Network>,
    problems: &mut Problems,
) -> PolicyFile {
    let GroupPolicySpec {
        amount,
        volumes,
        destinations,
        sources,
        approvers,
        fee,
        batch,
        consolidate,
        successor,
        internal_fees,
        restrictions,
        signed: _,
    } = spec;
    PolicyFile {
        amount: self::amount(amount.clone().unwrap_or_default(), problems),
        volumes: volumes.iter().enumerate().filter_map(|(at, rule)| volume(at, rule, problems)).collect(),
        destinations: self::destinations(destinations.clone().unwrap_or_default(), network, problems),
        sources: sources
            .iter()
            .enumerate()
            .filter_map(|(at, source)| self::source(at, source, problems))
            .collect(),
        approvers: approvers.iter().enumerate().map(|(at, one)| approver(at, one, problems)).collect(),
        fee: self::fee(fee.clone().unwrap_or_default(), problems),
        batch: self::batch(batch.clone().unwrap_or_default()),
        consolidate: consolidate.clone().map(|spec| self::consolidate(spec, problems)),
        successor: successor.clone().inspect(|text| {
            check_address(text, "policy.spec.successor", network, problems);
        }),
        internal_fees: internal_fees.as_ref().and_then(|spec| self::internal_fees(spec, problems)),
        restrictions: restrictions.clone(),
    }
}

/// Checks the rules that depend on the group.
pub fn fits(file: &PolicyFile, group: &Group, problems: &mut Problems) {
    if let Err(problem) = file.check_for(group) {
        problems.policy(field_of(&problem.key), problem.what);
    }
}

/// Why no payment can go through under a policy, although its rules can be enforced.
pub fn pays_nothing(spec: &GroupPolicySpec) -> Option<&'static str> {
    let fee = spec.fee.clone().unwrap_or_default();
    if spec.sources.is_empty() {
        return Some("`sources` is empty, so nobody can request a payment");
    }
    if spec
        .destinations
        .as_ref()
        .is_none_or(|destinations| destinations.allow.is_empty() && !destinations.anyone)
    {
        return Some("`destinations.allow` is empty");
    }
    if fee.max.is_some_and(|text| text.parse() == Ok(Sompi::ZERO))
        || fee.max_sompi_per_gram.is_some_and(|rate| rate < LEAST_FEE_RATE)
    {
        return Some(
            "`fee` allows less than the minimum fee rate of Kaspa nodes, which is 100 sompi per gram",
        );
    }
    None
}

/// Whether anyone may be paid and no volume limits the total. A volume for each destination does not, because new addresses
/// cost nothing.
pub fn is_unlimited(spec: &GroupPolicySpec) -> bool {
    spec.destinations.as_ref().is_some_and(|destinations| destinations.anyone)
        && spec.volumes.iter().all(|volume| volume.scope == ScopeName::Destination)
}

fn amount(spec: AmountSpec, problems: &mut Problems) -> AmountRule {
    let AmountSpec { min, max } = spec;
    AmountRule {
        min_sompi: min.and_then(|text| kas(&text, "policy.spec.amount.min", problems)),
        max_sompi: max.and_then(|text| kas(&text, "policy.spec.amount.max", problems)),
    }
}

fn volume(at: usize, spec: &VolumeSpec, problems: &mut Problems) -> Option<VolumeRule> {
    let VolumeSpec { name, window, limit, scope } = spec;
    check_name(name, &format!("policy.spec.volumes[{at}].name"), problems);
    let window = match window {
        WindowSpec { seconds: Some(seconds), utc_day: None | Some(false) } if WINDOW.contains(seconds) => {
            Some(Window::Rolling { seconds: u64::from(*seconds) })
        }
        WindowSpec { seconds: Some(_), utc_day: None | Some(false) } => {
            let what = format!("the window must be from {} to {} seconds", WINDOW.start(), WINDOW.end());
            problems.policy(format!("policy.spec.volumes[{at}].window.seconds"), what);
            None
        }
        WindowSpec { seconds: None, utc_day: Some(true) } => Some(Window::UtcDay),
        WindowSpec { seconds: _, utc_day: _ } => {
            let what = "set exactly one of seconds and utcDay: true";
            problems.policy(format!("policy.spec.volumes[{at}].window"), what);
            None
        }
    };
    let limit_sompi = kas(limit, &format!("policy.spec.volumes[{at}].limit"), problems);
    let scope = match scope {
        ScopeName::Group => Scope::Group,
        ScopeName::Source => Scope::Source,
        ScopeName::Destination => Scope::Destination,
    };
    Some(VolumeRule { name: name.clone(), window: window?, limit_sompi: limit_sompi?, scope })
}

fn destinations(
    spec: DestinationsSpec,
    network: Option<Network>,
    problems: &mut Problems,
) -> DestinationRule {
    let DestinationsSpec { allow, anyone, deny, names } = spec;
    for text in &allow {
        check_address(text, "policy.spec.destinations.allow", network, problems);
    }
    for text in &deny {
        check_address(text, "policy.spec.destinations.deny", network, problems);
    }
    for text in names.values() {
        check_address(text, "policy.spec.destinations.names", network, problems);
    }
    DestinationRule { allow, anyone, deny, names }
}

fn check_address(text: &str, field: &str, network: Option<Network>, problems: &mut Problems) {
    let prefix = network.map(Network::address_prefix);
    let ours =
        Address::try_from(text).is_ok_and(|address| prefix.is_none_or(|prefix| prefix == address.prefix));
    if !ours {
        let where_ = network.map_or("Kaspa", Network::as_str);
        problems.policy(field, format!("\"{text}\" is not a valid {where_} address"));
    }
}

fn source(at: usize, spec: &SourceSpec, problems: &mut Problems) -> Option<SourceRule> {
    let SourceSpec { name, deadline, max_waiting, api: _, hyperlane: _, layerzero: _ } = spec;
    let field = format!("policy.spec.sources[{at}]");
    check_name(name, &format!("{field}.name"), problems);
    let kind = source_kind(spec).map_err(|what| problems.policy(&field, what)).ok()?;
    let deadline_seconds = match deadline {
        Some(text) => duration(text, &field, "deadline", problems)?,
        None => kind.default_deadline_seconds(),
    };
    Some(SourceRule {
        name: name.clone(),
        deadline_seconds,
        max_waiting: max_waiting.unwrap_or(igra_config::defaults::MAX_WAITING),
        kind,
    })
}

fn source_kind(spec: &SourceSpec) -> Result<SourceKind, String> {
    Ok(SourceKind::one_of(
        same_fields(&spec.api)?,
        same_fields(&spec.hyperlane)?,
        same_fields(&spec.layerzero)?,
    )?)
}

/// Converts settings that have the same fields in the resource and in the file. The file refuses a field that it lacks.
fn same_fields<T: DeserializeOwned>(spec: &impl Serialize) -> Result<T, String> {
    serde_json::to_value(spec).and_then(serde_json::from_value).map_err(|error| error.to_string())
}

fn approver(at: usize, spec: &ApproverSpec, problems: &mut Problems) -> Approver {
    let ApproverSpec { name, scheme, public_key } = spec;
    check_name(name, &format!("policy.spec.approvers[{at}].name"), problems);
    let scheme = match scheme {
        ApproverSchemeName::Schnorr => ApproverScheme::Schnorr,
        ApproverSchemeName::Ed25519 => ApproverScheme::Ed25519,
    };
    Approver { name: name.clone(), scheme, public_key: public_key.clone() }
}

fn fee(spec: FeeSpec, problems: &mut Problems) -> FeeRule {
    let FeeSpec { max_sompi_per_gram, max, replace_after } = spec;
    if max_sompi_per_gram.is_some_and(|rate| !FEE_RATE.contains(&rate)) {
        let what =
            format!("the fee rate must be from {} to {} sompi per gram", FEE_RATE.start(), FEE_RATE.end());
        problems.policy("policy.spec.fee.maxSompiPerGram", what);
    }
    FeeRule {
        max_sompi_per_gram: max_sompi_per_gram.map(u64::from),
        max_sompi: max.and_then(|text| kas(&text, "policy.spec.fee.max", problems)),
        replace_after_ms: replace_after.and_then(|text| {
            duration(&text, "policy.spec.fee", "replaceAfter", problems)?.checked_mul(1_000)
        }),
    }
}

fn consolidate(spec: ConsolidateSpec, problems: &mut Problems) -> ConsolidateRule {
    let ConsolidateSpec { coins, max_sompi_per_gram } = spec;
    if !FEE_RATE.contains(&max_sompi_per_gram) {
        let what =
            format!("the fee rate must be from {} to {} sompi per gram", FEE_RATE.start(), FEE_RATE.end());
        problems.policy("policy.spec.consolidate.maxSompiPerGram", what);
    }
    if coins > MOST_CONSOLIDATED {
        problems.policy("policy.spec.consolidate.coins", format!("must be at most {MOST_CONSOLIDATED}"));
    }
    ConsolidateRule { coins, max_sompi_per_gram: u64::from(max_sompi_per_gram) }
}

fn internal_fees(spec: &InternalFeesSpec, problems: &mut Problems) -> Option<InternalFees> {
    let InternalFeesSpec { max, window } = spec;
    let max_sompi = kas(max, "policy.spec.internalFees.max", problems);
    let seconds = duration(window, "policy.spec.internalFees", "window", problems);
    Some(InternalFees { max_sompi: max_sompi?, seconds: seconds? })
}

/// `PolicyFile::check` checks the bounds.
fn batch(spec: BatchSpec) -> BatchRule {
    let BatchSpec { most, wait_ms } = spec;
    BatchRule { most, wait_ms: wait_ms.map(u64::from) }
}

fn duration(text: &str, parent: &str, name: &str, problems: &mut Problems) -> Option<u64> {
    let seconds = seconds(text);
    if seconds.is_none() {
        let what = format!("{name} must be a duration, for example 30s, 90m, 24h or 1h30m");
        problems.policy(format!("{parent}.{name}"), what);
    }
    seconds
}

/// Reads a duration such as `1h30m`.
pub fn seconds(text: &str) -> Option<u64> {
    text.parse().ok().map(Period::seconds)
}

fn kas(text: &str, field: &str, problems: &mut Problems) -> Option<Sompi> {
    // An amount with a leading zero may be a typing mistake. The API server refuses it too.
    let plain = text == "0" || text.starts_with("0.") || !text.starts_with('0');
    match Sompi::from_kas(text) {
        Ok(amount) if plain => Some(amount),
        Ok(_) => {
            problems.policy(field, format!("\"{text}\" has a leading zero"));
            None
        }
        Err(error) => {
            problems.policy(field, error.to_string());
            None
        }
    }
}

fn check_name(name: &str, field: &str, problems: &mut Problems) {
    let edge = |b: Option<u8>| b.is_some_and(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
    let inner = |b: u8| edge(Some(b)) || b == b'-' || b == b'.';
    let good = edge(name.bytes().next()) && edge(name.bytes().last()) && name.bytes().all(inner);
    if !good || name.len() > NAME_MAX {
        let what = format!(
            "a name must have 1 to {NAME_MAX} lower-case letters, digits, dashes and dots, and must start \
             and end with a letter or digit"
        );
        problems.policy(field, what);
    }
}

/// The field of the GroupPolicy that a key of the policy file comes from.
fn field_of(key: &str) -> String {
    let key =
        key.replace("minSompi", "min").replace("deadlineSeconds", "deadline").replace("restrictions.", "");
    let mut field = "policy.spec".to_owned();
    for part in key.split('.') {
        match part.parse::<usize>() {
            Ok(at) => field.push_str(&format!("[{at}]")),
            Err(_) => field.push_str(&format!(".{part}")),
        }
    }
    field
}
