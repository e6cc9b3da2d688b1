//! Puts a signed policy into words. Owners sign what they read here, so no field may be left out.

use std::collections::BTreeSet;

use igra_config::{
    ApiSource, Approver, Binding, FeeRule, PolicyFile, SharedSettings, SignedPolicy, SourceKind, SourceRule,
};
use igra_group::Above;
use serde_json::json;

use crate::terminal::time;

type Both<'a> = (&'a SignedPolicy, &'a PolicyFile);

pub fn policy(signed: &SignedPolicy, rules: &PolicyFile) -> Vec<String> {
    let Binding { group: _, settings, owners: _, serial: _, nodes } = signed.binding();
    let mut lines = [vec![name(signed)], shared(settings), vec![owners(signed)]].concat();
    lines.extend(signed.owners().keys.iter().map(|owner| key("owner", owner)));
    for (member, urls) in nodes {
        lines.extend(urls.iter().map(|url| node(member, url)));
    }
    lines.extend(limits(rules));
    lines
}

/// The lines of [`policy`] that only one of the two has.
pub fn changes((new, rules): Both<'_>, (old, old_rules): Both<'_>) -> Vec<String> {
    let (after, before) = (policy(new, rules).split_off(1), policy(old, old_rules).split_off(1));
    let only_in = |lines: &[String], others: &[String], mark: &str| {
        let others = BTreeSet::from_iter(others);
        Vec::from_iter(
            lines.iter().filter(|line| !others.contains(line)).map(|line| format!("{mark} {line}")),
        )
    };
    let head = format!("{}, for the wallet {}", name(new), new.binding().settings.address);
    [vec![head], only_in(&before, &after, "removed:"), only_in(&after, &before, "added:  ")].concat()
}

/// What loosens in the rules, and in who and what the members trust.
pub fn loosens((new, rules): Both<'_>, (old, old_rules): Both<'_>) -> Vec<String> {
    let (binding, before) = (new.binding(), old.binding());
    let mut found = rules.loosens(old_rules);
    if binding.owners != before.owners {
        found.push(format!("the owners change: {}", owners(new)));
    }
    let known = shared(&before.settings);
    found.extend(shared(&binding.settings).into_iter().filter(|line| !known.contains(line)));
    for (member, urls) in &binding.nodes {
        let is_new = |url: &&String| before.nodes.get(member).is_none_or(|known| !known.contains(*url));
        found.extend(urls.iter().filter(is_new).map(|url| node(member, url)));
    }
    found
}

/// A member that has none of the nodes that it may use signs nothing, and does not start.
pub fn warnings(signed: &SignedPolicy, rules: &PolicyFile, old: Option<&SignedPolicy>) -> Vec<String> {
    let Binding { settings, nodes, .. } = signed.binding();
    let warning = |member: &String| match (
        nodes.get(member),
        old.and_then(|old| old.binding().nodes.get(member)),
    ) {
        (None, _) => Some(format!(
            "Warning: the policy lists no Kaspa node for the member with the key {member}. Pass that \
             member's configuration with --config too."
        )),
        (Some(new), Some(old)) if new.is_disjoint(old) => Some(format!(
            "Warning: the policy removes all current Kaspa nodes of the member with the key {member}. That \
             member cannot sign until it is configured with the new Kaspa nodes and any timelock has ended."
        )),
        (Some(_), _) => None,
    };
    let delayed =
        old.filter(|old| old.owners().delay.is_some() && old.binding().owners == signed.binding().owners);
    let before = delayed.and_then(|old| old.rules("".as_ref()).ok());
    let mut found = Vec::from_iter(settings.transport_ids.keys().filter_map(warning));
    if let Some(old) = &before {
        found.extend(rules.sources.iter().filter_map(|source| gap(source, rules, old)));
        found.extend(old.restrictions.above.iter().filter_map(|line| former_line(line, rules, old)));
    }
    found.extend(rules.restrictions.above.iter().flat_map(|line| idle_line(line, rules)));
    found.extend(without_administrator(rules, before.as_ref()));
    found
        .extend(changed_reserve(rules, &old.and_then(|old| old.rules("".as_ref()).ok()).unwrap_or_default()));
    found
}

fn changed_reserve(rules: &PolicyFile, old: &PolicyFile) -> Option<String> {
    match (&rules.restrictions.reserve, &old.restrictions.reserve) {
        (_, None) => None,
        (Some(new), Some(old)) if new.address == old.address => None,
        (_, Some(old)) => Some(format!(
            "Warning: this policy moves no funds out of the previous reserve {}. Keep its descriptor, and \
             have its owners empty it with `igra reserve lock` and `igra reserve take`.",
            old.address
        )),
    }
}

/// A removed administrator stops counting at once, and a new one only after the timelock.
fn without_administrator(rules: &PolicyFile, during_timelock: Option<&PolicyFile>) -> Option<String> {
    let new = keys(rules, &rules.restrictions.administrators);
    let need = "only a person who may exec in the members' pods can end a halt";
    if new.is_empty() {
        return Some(format!("Note: the policy lists no `administrators`, so {need}."));
    }
    let old = during_timelock?;
    let keeps_one = keys(old, &old.restrictions.administrators).iter().any(|key| new.contains(key));
    (!keeps_one).then(|| {
        format!(
            "Warning: the policy keeps none of the previous policy's administrators, so until the timelock \
             ends, {need}."
        )
    })
}

/// During the timelock, a payment must still meet the approval tiers of the previous policy.
fn former_line(line: &Above, rules: &PolicyFile, old: &PolicyFile) -> Option<String> {
    let is_kept = |known: &&Approver| rules.approvers.iter().any(|new| new.public_key == known.public_key);
    let kept = line.approvers.iter().filter_map(|name| old.approver(name)).filter(is_kept).count();
    (kept < usize::from(line.approvals)).then(|| {
        format!(
            "Warning: until the timelock ends, {line}, although this policy removes approver keys that are \
             needed for those approvals."
        )
    })
}

/// Warns of an approval tier that holds fewer payments than it seems to.
fn idle_line(line: &Above, rules: &PolicyFile) -> Vec<String> {
    igra_crds::checklist::why_idle(line, rules).iter().map(|why| format!("Warning: {why}.")).collect()
}

/// During the timelock, a request needs a proof that both policies accept.
fn gap(source: &SourceRule, rules: &PolicyFile, old: &PolicyFile) -> Option<String> {
    let (name, before) = (&source.name, old.source(&source.name)?);
    let Some((api, old_api)) = source.api().zip(before.api()) else {
        let warning = format!(
            "Warning: until the timelock ends, a message of the source {name} must also satisfy the \
             source's previous settings."
        );
        return (source.kind != before.kind).then_some(warning);
    };
    let new = keys(rules, &api.approvers);
    let kept = keys(old, &old_api.approvers).iter().filter(|&key| new.contains(key)).count();
    (kept < usize::from(old_api.approvals)).then(|| {
        format!(
            "Warning: the source {name} keeps too few of its previous approvers, so none of its requests is \
             paid until the timelock ends. To avoid this, add the new approvers one timelock period before \
             you remove the old ones."
        )
    })
}

fn keys(policy: &PolicyFile, names: &[String]) -> Vec<String> {
    names.iter().filter_map(|name| policy.approver(name)).map(|person| person.public_key.clone()).collect()
}

/// The old policy is named, because against a looser one of long ago nothing would loosen.
pub fn comparison(compared: Option<(&SignedPolicy, &[String])>) -> Vec<String> {
    let Some((old, loosens)) = compared else {
        return vec![
            String::new(),
            "This policy was not compared with an earlier policy. If there is one, pass it with --old."
                .to_owned(),
        ];
    };
    let head = if loosens.is_empty() { "It loosens nothing." } else { "It loosens:" };
    let mut lines =
        vec![String::new(), format!("This policy was compared with {}.", name(old)), head.to_owned()];
    lines.extend(loosens.iter().map(|line| format!("- {line}")));
    lines
}

pub fn name(signed: &SignedPolicy) -> String {
    format!("the policy {} dated {}", signed.hash(), time(signed.binding().serial))
}

fn shared(settings: &SharedSettings) -> Vec<String> {
    let SharedSettings { network, address, quorum, depths, dust_sompi, transport_ids, predecessor } =
        settings;
    let mut lines = vec![
        format!("the wallet is {address} on {network}"),
        format!("{quorum} members must approve a transaction"),
        format!("the depths are {}", json!(depths)),
        format!("UTXOs below {dust_sompi} are never spent"),
        predecessor.as_ref().map_or("the group has no predecessor".to_owned(), |(from, dust)| {
            format!("the group waits for the funds of its predecessor {from}, except for UTXOs below {dust}")
        }),
    ];
    lines.extend(
        transport_ids
            .iter()
            .map(|(member, id)| format!("the member with the key {member} has the transport id {id}")),
    );
    lines
}

pub fn limits(rules: &PolicyFile) -> Vec<String> {
    let PolicyFile {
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
    } = rules;
    let mut lines: Vec<String> = approvers.iter().map(|approver| key("approver", approver)).collect();
    lines.extend(sources.iter().map(source));
    lines.extend(amount.min_sompi.map(|min| format!("a payment is at least {min}")));
    lines.push(
        amount.max_sompi.map_or("a payment has no maximum amount".to_owned(), |max| {
            format!("a payment is at most {max}")
        }),
    );
    lines.extend(volumes.iter().map(|volume| format!("spending limit {}: at most {volume}", volume.name)));
    lines.extend(volumes.is_empty().then(|| "no spending limit restricts the total of payments".to_owned()));
    lines.extend(destinations.anyone.then(|| "anyone may be paid".to_owned()));
    lines.extend(destinations.allow.iter().map(|to| format!("{to} may be paid")));
    lines.extend(destinations.deny.iter().map(|to| format!("{to} is never paid")));
    lines.extend(destinations.names.iter().map(|(name, to)| format!("the name {name} stands for {to}")));
    lines.extend(restrictions.sentences());
    let FeeRule { max_sompi_per_gram, max_sompi, replace_after_ms } = fee;
    lines.extend(max_sompi.map(|max| format!("a fee is at most {max}")));
    lines.extend(max_sompi_per_gram.map(|max| format!("the fee rate is at most {max} sompi per gram")));
    lines.extend(replace_after_ms.map(|after| format!("a fee may be raised after {after} ms")));
    lines.extend(batch.most.map(|most| format!("at most {most} payments share a transaction")));
    lines.extend(
        batch
            .wait_ms
            .map(|wait| format!("a payment waits {wait} ms for other payments to share its transaction")),
    );
    lines.extend(consolidate.iter().map(|rule| {
        format!(
            "UTXOs are consolidated once there are at least {}, at a fee rate of up to {} sompi per gram",
            rule.coins, rule.max_sompi_per_gram
        )
    }));
    lines.extend(internal_fees.iter().map(|fees| {
        format!(
            "the fees of consolidations and repeated sweeps total at most {} in any {} seconds",
            fees.max_sompi, fees.seconds
        )
    }));
    lines.extend(successor.iter().map(|to| {
        format!("all funds may move to the successor {to}, once the members' administrators confirm the move")
    }));
    lines
}

fn source(SourceRule { name, deadline_seconds, max_waiting, kind }: &SourceRule) -> String {
    let proof = match kind {
        // A policy with `trustIngress` cannot be signed.
        SourceKind::Api(ApiSource { approvers, approvals, trust_ingress: _, without_token }) => {
            let token = if *without_token { ", which then needs no token" } else { "" };
            format!("{approvals} of {} must approve a request{token}", approvers.join(", "))
        }
        SourceKind::Hyperlane(_) | SourceKind::LayerZero(_) => {
            format!("bridge messages with the settings {}", json!(kind))
        }
    };
    format!(
        "source {name}: {proof}; at most {max_waiting} payments may wait at a time, and each must get its \
         first member approval within {deadline_seconds} seconds"
    )
}

pub fn owners(signed: &SignedPolicy) -> String {
    let (owners, hash) = (signed.owners(), signed.binding().owners);
    let delay = owners.delay.map_or("immediately".to_owned(), |delay| format!("after a timelock of {delay}"));
    let (needed, all) = (owners.threshold, owners.keys.len());
    format!(
        "{needed} of {all} owners must sign a policy, and looser rules take effect {delay}; the hash of the \
         owners is {hash}"
    )
}

fn key(role: &str, Approver { name, scheme, public_key }: &Approver) -> String {
    format!("{role} {name} has the {scheme:?} key {public_key}")
}

fn node(member: &str, url: &str) -> String {
    format!("the member with the key {member} may trust the Kaspa node {url}")
}
