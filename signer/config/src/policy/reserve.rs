//! Checks the `reserve` block of a policy, and converts between the block and the reserve's descriptor.

use std::collections::BTreeSet;

use igra_group::{
    Approver, ApproverScheme, Kas, MemberKey, Network, Period, ReserveRecovery, ReserveRule, SOMPI_PER_KAS,
    SignatureScheme, Sompi,
};
use igra_scripts::reserve::{DAA_PER_SECOND, Parameters, Recovery, Reserve, Share};
use igra_tx::Script;
use kaspa_addresses::{Address, Version};

use super::no_doubles;
use crate::{ApiSource, PolicyFile, Problem, SourceRule};

const KEY: &str = "restrictions.reserve";
const MAX_FORMER_ADDRESSES: usize = 16;
/// The fee of a smaller payment is a large part of its amount.
const LEAST_SURPLUS: Sompi = Sompi(SOMPI_PER_KAS);
/// The refill job sends one request at a time.
const MAX_WAITING: u32 = 16;

/// The descriptor of a group's reserve. This fails unless it has the address that the block names.
pub fn descriptor(rule: &ReserveRule, network: Network, group_address: &str) -> Result<Reserve, Problem> {
    let group = Script::of_address(network, group_address).or_else(|error| super::fail(KEY, error))?;
    let (owners, refill_key) = keys(rule)?;
    let daa = |period: Period| period.seconds().saturating_mul(DAA_PER_SECOND);
    let mut parameters = Parameters::new(network, group, owners, rule.threshold, refill_key);
    parameters.share = share(rule)?;
    parameters.window_daa = daa(rule.window);
    parameters.max_fee = rule.max_fee.0;
    parameters.recovery = rule.recovery.map(|it| Recovery::new(it.threshold, daa(it.after)));
    let reserve = Reserve::new(parameters).or_else(|error| super::fail(KEY, error))?;
    if reserve.address() != rule.address {
        // The derived address is not shown. Pasting it would send funds to a reserve whose descriptor no owner has.
        let what = format!(
            "does not follow from the reserve's other fields and the group's address {group_address}: a \
             field was changed, or the reserve belongs to another group. Restore the block, or create a new \
             reserve with `igra reserve new`"
        );
        return fail("address", what);
    }
    Ok(reserve)
}

/// The policy's `reserve` block for a reserve, with the balance thresholds `low`, `target` and `high`.
pub fn rule(reserve: &Reserve, marks: [Sompi; 3]) -> Result<ReserveRule, Problem> {
    let Parameters { owners, threshold, refill_key, share, window_daa, max_fee, recovery, .. } =
        reserve.parameters();
    let owners = owners.iter().map(ToString::to_string).collect();
    let mut rule = ReserveRule::new(reserve.address(), owners, *threshold, refill_key.to_string(), marks);
    rule.share = share.to_string();
    rule.window = period("window", *window_daa)?;
    rule.max_fee = Kas(*max_fee);
    if let Some(recovery) = recovery {
        let after = period("recovery.after", recovery.after_daa)?;
        rule.recovery = Some(ReserveRecovery::new(recovery.threshold, after));
    }
    check_marks(&rule)?;
    Ok(rule)
}

/// The addresses of the old block's present and former reserves that the new block does not know. The oldest are left
/// out if `formerAddresses` has no room for them.
pub fn missing_former_addresses(
    new: &ReserveRule,
    old: &ReserveRule,
    network: Network,
    group_address: &str,
) -> Vec<String> {
    let all = |rule| addresses(rule, network, group_address);
    let (mut known, mut missing) = (BTreeSet::from_iter(all(new)), all(old));
    missing.retain(|address| known.insert(address.clone()));
    let room = MAX_FORMER_ADDRESSES.saturating_sub(new.former_addresses.len());
    missing.split_off(missing.len().saturating_sub(room))
}

/// The addresses of the block's former reserves, and both addresses of the present one.
pub fn addresses(rule: &ReserveRule, network: Network, group_address: &str) -> Vec<String> {
    let cold = descriptor(rule, network, group_address).ok().map(|reserve| reserve.cold_address());
    rule.former_addresses.iter().cloned().chain(cold).chain([rule.address.clone()]).collect()
}

impl PolicyFile {
    /// The declared sources and the one that a reserve implies, each with the keys that its approvers' names refer to.
    /// The refill key is not among [`Self::approvers`], so no other rule or command can accept it.
    pub fn sources_with_keys(&self) -> Vec<(SourceRule, Vec<Approver>)> {
        let declared = self.sources.iter().map(|source| (source.clone(), self.approvers.clone()));
        declared.chain(self.restrictions.reserve.as_ref().map(implied_source)).collect()
    }
}

fn implied_source(rule: &ReserveRule) -> (SourceRule, Vec<Approver>) {
    let source = SourceRule::new(ReserveRule::SOURCE, ApiSource::signed_by([ReserveRule::APPROVER]));
    let (name, public_key) = (ReserveRule::APPROVER.to_owned(), rule.refill_key.clone());
    let approver = Approver { name, scheme: ApproverScheme::Schnorr, public_key };
    (SourceRule { max_waiting: MAX_WAITING, ..source }, vec![approver])
}

/// Checks the fields of the `reserve` block that do not depend on the group.
pub(super) fn check(policy: &PolicyFile) -> Result<(), Problem> {
    let Some(rule) = &policy.restrictions.reserve else { return Ok(()) };
    check_addresses(rule)?;
    keys(rule)?;
    share(rule)?;
    check_marks(rule)?;
    if let Some(at) = policy.sources.iter().position(|source| source.name == ReserveRule::SOURCE) {
        let what = "a policy with a reserve already has a source of this name: remove or rename this one";
        return super::fail(format!("sources.{at}.name"), what);
    }
    check_refill_key(policy, "approver", &policy.approvers)
}

/// The refill key is online, so it must not be the key of one of these people.
pub(super) fn check_refill_key(policy: &PolicyFile, role: &str, people: &[Approver]) -> Result<(), Problem> {
    let Some(rule) = &policy.restrictions.reserve else { return Ok(()) };
    match people.iter().find(|person| person.public_key == rule.refill_key) {
        Some(Approver { name, .. }) => {
            fail("refillKey", format!("is also the key of the {role} {name}: use a separate key for refills"))
        }
        None => Ok(()),
    }
}

/// One sentence for each way in which the new policy's reserve is looser than the old one.
pub(super) fn loosens(new: &PolicyFile, old: &PolicyFile) -> Vec<String> {
    let opened = open_reserve(new).filter(|address| open_reserve(old) != Some(*address));
    let mut found =
        Vec::from_iter(opened.map(|to| format!("every source may pay the reserve {to} without any limit")));
    let (new, old) = (new.restrictions.reserve.as_ref(), old.restrictions.reserve.as_ref());
    match (new, old) {
        (Some(new), Some(old)) if new.address == old.address => found.extend(marks_loosen(new, old)),
        (_, _) => {
            found.extend(new.map(|new| {
                let (address, threshold, owners) = (&new.address, new.threshold, new.owners.join(", "));
                let recovery =
                    new.recovery.map(|it| format!(" ({} after a lock of {})", it.threshold, it.after));
                let recovery = recovery.unwrap_or_default();
                format!(
                    "all funds may move to the new reserve {address} without any limit, and {threshold} of \
                     these keys can take them{recovery}: {owners}"
                )
            }));
            found.extend(old.map(|old| {
                format!("the reserve {} gets no more surplus, and is no longer watched", old.address)
            }));
        }
    }
    let added = former_unknown_to(new, old)
        .map(|to| format!("past payments to {to} no longer count in spending limits"));
    let dropped =
        former_unknown_to(old, new).map(|to| format!("{to} is no longer denied as a former reserve"));
    found.into_iter().chain(added).chain(dropped).collect()
}

/// The reserve address, if `destinations.allow` lists it.
fn open_reserve(policy: &PolicyFile) -> Option<&String> {
    let address = &policy.restrictions.reserve.as_ref()?.address;
    policy.destinations.allow.contains(address).then_some(address)
}

fn marks_loosen(new: &ReserveRule, old: &ReserveRule) -> Vec<String> {
    let marks = [("low", new.low, old.low), ("target", new.target, old.target), ("high", new.high, old.high)];
    let raised = marks.into_iter().filter(|(_, new, old)| new.0 > old.0).map(|(mark, Kas(new), Kas(old))| {
        format!("more funds stay outside the reserve: {mark} rises from {old} to {new}")
    });
    let (least, before) = (new.least_surplus(), old.least_surplus());
    let smaller = (least < before).then(|| format!("the smallest surplus falls from {before} to {least}"));
    let (Kas(low), Kas(old_low)) = (new.low, old.low);
    let lower =
        (low < old_low).then(|| format!("a surplus may leave less: low falls from {old_low} to {low}"));
    raised.chain(smaller).chain(lower).collect()
}

/// The former addresses of one block that the other does not name at all.
fn former_unknown_to<'a>(
    one: Option<&'a ReserveRule>,
    other: Option<&'a ReserveRule>,
) -> impl Iterator<Item = &'a String> {
    let former = one.into_iter().flat_map(|one| &one.former_addresses);
    former.filter(move |address| other.is_none_or(|other| other.addresses().all(|known| known != *address)))
}

fn check_addresses(rule: &ReserveRule) -> Result<(), Problem> {
    let Some(network) = network_of(&rule.address) else {
        return fail("address", "not a reserve address: copy it from the reserve's descriptor");
    };
    if rule.former_addresses.len() > MAX_FORMER_ADDRESSES {
        let what = format!("at most {MAX_FORMER_ADDRESSES} are allowed: remove the oldest");
        return fail("formerAddresses", what);
    }
    if let Some(at) = rule.former_addresses.iter().position(|former| network_of(former) != Some(network)) {
        return fail(&format!("formerAddresses.{at}"), format!("not a reserve address on {network}"));
    }
    no_doubles(&format!("{KEY}.formerAddresses"), rule.addresses())
}

/// None unless it is the address of a script.
fn network_of(address: &str) -> Option<Network> {
    Address::try_from(address).ok().filter(|address| address.version == Version::ScriptHash)?;
    Network::ALL.into_iter().find(|network| Script::of_address(*network, address).is_ok())
}

fn check_marks(rule: &ReserveRule) -> Result<(), Problem> {
    if rule.low.0 == Sompi::ZERO || rule.low.0 > rule.target.0 {
        return fail("low", "must be more than 0, and at most `target`");
    }
    if rule.least_surplus() < LEAST_SURPLUS {
        return fail("high", format!("must be at least {LEAST_SURPLUS} above `target`"));
    }
    Ok(())
}

/// The owners' keys and the refill key.
fn keys(rule: &ReserveRule) -> Result<(Vec<MemberKey>, MemberKey), Problem> {
    let owners = rule.owners.iter().enumerate().map(|(at, owner)| key(&format!("owners.{at}"), owner));
    Ok((owners.collect::<Result<_, _>>()?, key("refillKey", &rule.refill_key)?))
}

/// Keys are compared as texts, so each has only one spelling.
fn key(field: &str, text: &str) -> Result<MemberKey, Problem> {
    match MemberKey::from_hex(SignatureScheme::Schnorr, text) {
        Ok(key) if key.to_string() == text => Ok(key),
        Ok(_) | Err(_) => fail(field, "not a Schnorr public key in 64 digits of lower-case hex"),
    }
}

fn share(rule: &ReserveRule) -> Result<Share, Problem> {
    rule.share.parse::<Share>().or_else(|error| fail("share", error))
}

fn period(field: &str, daa: u64) -> Result<Period, Problem> {
    match Period::from_seconds(daa / DAA_PER_SECOND) {
        Some(period) if period.seconds() * DAA_PER_SECOND == daa => Ok(period),
        Some(_) | None => fail(field, format!("{daa} DAA scores are not a whole number of seconds")),
    }
}

fn fail<T>(field: &str, what: impl std::fmt::Display) -> Result<T, Problem> {
    super::fail(format!("{KEY}.{field}"), what)
}

#[cfg(test)]
mod tests;
