//! Lists the ways in which a new policy is looser than an old one. A change that is not clearly tighter is listed too.

use std::collections::BTreeSet;

use igra_group::{Above, ApproverScheme, Restrictions, Sompi};

use crate::{
    ApiSource, DestinationRule, PolicyFile, Scope, SourceKind, SourceRule, VolumeRule, Window, text::plural,
};

const DAY_SECONDS: u64 = 86_400;

impl PolicyFile {
    /// One sentence for each way in which this policy is looser than the old one. User-chosen names are not escaped.
    pub fn loosens(&self, old: &Self) -> Vec<String> {
        // Batches change no limit, and approvers count only through sources and restrictions.
        let Self {
            amount,
            volumes,
            destinations,
            sources,
            approvers: _,
            fee,
            batch: _,
            consolidate,
            successor,
            internal_fees,
            restrictions: _,
        } = self;
        let mut found = Vec::new();
        let [min, old_min] = [amount, &old.amount].map(|amount| amount.min_sompi.unwrap_or(Sompi::ZERO));
        found.extend((min < old_min).then(|| format!("the smallest payment falls from {old_min} to {min}")));
        found.extend(match (old.amount.max_sompi, amount.max_sompi) {
            (Some(old), None) => Some(format!("a payment is no longer limited to {old}")),
            (Some(old), Some(max)) if max > old => {
                Some(format!("the largest payment rises from {old} to {max}"))
            }
            (Some(_) | None, _) => None,
        });
        let dropped = old.volumes.iter().filter(|old| !volumes.iter().any(|volume| volume.implies(old)));
        found.extend(
            dropped
                .map(|old| format!("more can be paid than the spending limit {} allowed: {old}", old.name)),
        );
        found.extend(destinations.loosens(&old.destinations));
        found.extend(sources.iter().flat_map(|source| self.source_loosens(source, old)));
        let is_lower = |new: Option<u64>, old: Option<u64>| {
            new == old || new.zip(old).is_some_and(|(new, old)| new < old)
        };
        if !is_lower(fee.max_sompi.map(|max| max.0), old.fee.max_sompi.map(|max| max.0)) {
            found.push("the fee of a transaction may be higher".to_owned());
        }
        if !is_lower(fee.max_sompi_per_gram, old.fee.max_sompi_per_gram) {
            found.push("the fee rate per gram may be higher".to_owned());
        }
        if consolidate.is_some() && *consolidate != old.consolidate {
            found.push("UTXOs are consolidated under different conditions, which costs fees".to_owned());
        }
        let fees = internal_fees.as_ref().zip(old.internal_fees.as_ref());
        let is_tighter =
            fees.is_some_and(|(new, old)| new.max_sompi <= old.max_sompi && new.seconds >= old.seconds);
        if *internal_fees != old.internal_fees && !is_tighter {
            found.push("the group's internal transactions may cost more in fees".to_owned());
        }
        let moves = successor.iter().filter(|_| *successor != old.successor);
        found.extend(moves.map(|to| format!("all funds may move to {to}, once administrators confirm it")));
        found.extend(self.restrictions_loosen(old));
        found
    }

    fn restrictions_loosen(&self, old: &Self) -> Vec<String> {
        let Restrictions { above, guardians, lifted, administrators, reserve: _ } = &self.restrictions;
        let (before, guardians) = (&old.restrictions, self.keys(guardians));
        let is_kept = |line: &Above| {
            let mut wider = above.iter().filter(|new| new.amount.0 <= line.amount.0);
            let known = old.keys(&line.approvers);
            // Each new key can stand in for one of the former approvers.
            let strangers = |new: &Above| self.keys(&new.approvers).difference(&known).count();
            let is_as_hard =
                |new: &Above| usize::from(new.approvals) >= usize::from(line.approvals) + strangers(new);
            (line.approvals == 0 || wider.clone().any(is_as_hard))
                && (line.wait.is_none() || wider.any(|new| new.wait >= line.wait))
        };
        let lines = before.above.iter().filter(|line| !is_kept(line));
        let gone = before.guardians.iter().filter(|name| !old.keys([*name]).is_subset(&guardians));
        let ended = lifted.iter().filter(|stop| !before.lifted.contains(stop));
        let known = old.keys(&before.administrators);
        let promoted = administrators.iter().filter(|name| !self.keys([*name]).is_subset(&known));
        lines
            .map(|line| format!("this approval tier is removed or weakened: {line}"))
            .chain(gone.map(|name| match self.restrictions.guardians.contains(name) {
                true => format!("{name} has another key, and the former one can no longer veto or freeze"),
                false => format!("{name} is no longer a guardian, and cannot veto or freeze"),
            }))
            .chain(ended.map(|stop| format!("the veto or freeze {stop} is lifted immediately")))
            .chain(promoted.map(|name| {
                format!("{name} becomes a policy administrator, who can cancel payments and clear a halt")
            }))
            .chain(super::reserve::loosens(self, old))
            .collect()
    }

    fn keys<'a>(&self, names: impl IntoIterator<Item = &'a String>) -> BTreeSet<(ApproverScheme, &String)> {
        let known = names.into_iter().filter_map(|name| self.approver(name));
        known.map(|approver| (approver.scheme, &approver.public_key)).collect()
    }

    fn source_loosens(&self, source: &SourceRule, old: &Self) -> Vec<String> {
        let SourceRule { name, deadline_seconds, max_waiting: _, kind } = source;
        let Some(before) = old.source(name) else {
            return vec![format!(
                "the source {name} is new. If it replaces another source, its spending limit starts from \
                 zero and old ids may be paid again"
            )];
        };
        let mut found = match (kind, &before.kind) {
            (SourceKind::Api(api), SourceKind::Api(old_api)) => self.api_loosens(api, (old, old_api)),
            _ if *kind == before.kind => Vec::new(),
            _ => vec!["has different validators or settings".to_owned()],
        };
        if kind.first_nonce().zip(before.kind.first_nonce()).is_some_and(|(new, old)| new < old) {
            found.push(
                "has a lower firstNonce, so bridge messages that predate the group can be paid".to_owned(),
            );
        }
        if *deadline_seconds > before.deadline_seconds {
            found.push(format!(
                "has a deadline of {deadline_seconds} seconds, not {}",
                before.deadline_seconds
            ));
        }
        found.into_iter().map(|what| format!("the source {name} {what}")).collect()
    }

    fn api_loosens(&self, api: &ApiSource, (old, old_api): (&Self, &ApiSource)) -> Vec<String> {
        let ApiSource { approvers, approvals, trust_ingress, without_token } = api;
        let known = old.keys(&old_api.approvers);
        let added = approvers.iter().filter_map(|name| self.approver(name));
        let added = added.filter(|approver| !known.contains(&(approver.scheme, &approver.public_key)));
        let mut found: Vec<String> = added
            .filter(|_| !old_api.trust_ingress)
            .map(|approver| {
                format!("accepts signatures from a new key of {}: {}", approver.name, approver.public_key)
            })
            .collect();
        if *trust_ingress && !old_api.trust_ingress {
            found.push("pays without any signature".to_owned());
        } else if *approvals < old_api.approvals {
            let needed = plural(*approvals, "approval", "approvals");
            found.push(format!("needs {needed}, not {}", old_api.approvals));
        }
        found.extend((*without_token && !old_api.without_token).then(|| "needs no token".to_owned()));
        found
    }
}

impl DestinationRule {
    fn loosens(&self, old: &Self) -> Vec<String> {
        let is_moved = |(name, to): &(&String, &String)| old.names.get(*name).is_some_and(|old| old != *to);
        let moved = self
            .names
            .iter()
            .filter(is_moved)
            .map(|(name, to)| format!("the name {name} now stands for {to}"));
        if self.anyone && !old.anyone {
            return moved.chain(["anyone may be paid".to_owned()]).collect();
        }
        let (now, before) = (self.payable(), old.payable());
        let named: BTreeSet<&String> = self.allow.iter().chain(&old.deny).collect();
        let added = named.into_iter().filter(|to| now(to) && !before(to));
        moved.chain(added.map(|to| format!("{to} may be paid"))).collect()
    }
}

impl VolumeRule {
    /// Whether all payments that satisfy this spending limit also satisfy `other`.
    fn implies(&self, other: &Self) -> bool {
        let covers = match (self.window, other.window) {
            (Window::Rolling { seconds }, Window::Rolling { seconds: other }) => seconds >= other,
            (Window::Rolling { seconds }, Window::UtcDay) => seconds >= DAY_SECONDS,
            (Window::UtcDay, other) => other == Window::UtcDay,
        };
        covers
            && self.limit_sompi <= other.limit_sompi
            && (self.scope == other.scope || self.scope == Scope::Group)
    }
}

/// The rule without its name, for people.
impl std::fmt::Display for VolumeRule {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.window {
            Window::Rolling { seconds } => write!(f, "{} in any {seconds} seconds", self.limit_sompi)?,
            Window::UtcDay => write!(f, "{} each day in UTC", self.limit_sompi)?,
        }
        f.write_str(match self.scope {
            Scope::Group => "",
            Scope::Source => ", for each source",
            Scope::Destination => ", for each recipient",
        })
    }
}

impl SourceKind {
    fn first_nonce(&self) -> Option<u64> {
        match self {
            Self::Api(_) => None,
            Self::Hyperlane(bridge) => Some(bridge.first_nonce.into()),
            Self::LayerZero(bridge) => Some(bridge.first_nonce),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANNA: &str = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798";
    const BO: &str = "c6047f9441ed7d6d3045406e95c07cd85c778e4b8cef3ca7abac09b95c709ee5";
    const EVE: &str = "f9308a019258c31049344f85f89d5229b531c845836f99b08601f113bce036f9";

    fn text() -> String {
        format!(
            "amount: {{minSompi: 100000000, maxSompi: 500000000}}
volumes: [{{name: daily, window: {{seconds: 86400}}, limitSompi: 900000000, scope: group}}]
destinations: {{allow: [shop, bank], deny: [bank]}}
approvers: [{{name: anna, scheme: schnorr, publicKey: {ANNA}}}, {{name: bo, scheme: schnorr, publicKey: {BO}}}]
sources: [{{name: desk, deadlineSeconds: 600, api: {{approvers: [anna, bo], approvals: 2}}}}]
fee: {{maxSompi: 7000, maxSompiPerGram: 200}}
internalFees: {{maxSompi: 8000, seconds: 3600}}
"
        )
    }

    fn parse(text: &str) -> PolicyFile {
        PolicyFile::parse("policy.yaml".as_ref(), text.as_bytes()).unwrap()
    }

    fn edited(from: &str, to: &str) -> PolicyFile {
        assert!(text().contains(from), "{from}");
        parse(&text().replace(from, to))
    }

    #[test]
    fn each_looser_rule_is_named_and_undoing_it_loosens_nothing() {
        let volume = "more can be paid than the spending limit daily allowed: 9 KAS in any 86400 seconds";
        for (from, to, expected) in [
            ("minSompi: 100000000, ", "", "the smallest payment falls from 1 KAS to 0 KAS"),
            ("500000000", "600000000", "the largest payment rises from 5 KAS to 6 KAS"),
            (", maxSompi: 500000000", "", "a payment is no longer limited to 5 KAS"),
            ("900000000", "900000001", volume),
            ("seconds: 86400", "seconds: 3600", volume),
            ("seconds: 86400", "utcDay: true", volume),
            ("scope: group", "scope: destination", volume),
            ("[shop, bank]", "[shop, bank, thief]", "thief may be paid"),
            (", deny: [bank]", "", "bank may be paid"),
            ("allow: [shop, bank]", "anyone: true", "anyone may be paid"),
            ("approvals: 2", "approvals: 1", "the source desk needs 1 approval, not 2"),
            (
                "approvers: [anna, bo], approvals: 2",
                "trustIngress: true",
                "the source desk pays without any signature",
            ),
            ("approvals: 2", "approvals: 2, withoutToken: true", "the source desk needs no token"),
            ("Seconds: 600", "Seconds: 700", "the source desk has a deadline of 700 seconds, not 600"),
            ("7000", "7001", "the fee of a transaction may be higher"),
            ("Gram: 200", "Gram: 300", "the fee rate per gram may be higher"),
            ("seconds: 3600", "seconds: 60", "the group's internal transactions may cost more in fees"),
            ("fee:", "successor: heir\nfee:", "all funds may move to heir, once administrators confirm it"),
            (
                "fee:",
                "consolidate: {coins: 8, maxSompiPerGram: 100}\nfee:",
                "UTXOs are consolidated under different conditions, which costs fees",
            ),
        ] {
            let (old, new) = (parse(&text()), edited(from, to));
            assert_eq!(new.loosens(&old), [expected]);
            assert_eq!(old.loosens(&new), [""; 0], "{expected}");
        }
    }

    #[test]
    fn each_looser_restriction_is_named_and_undoing_it_loosens_nothing() {
        let strict = "above: [{amount: '2', approvers: [anna], approvals: 1, wait: 5m}], guardians: [bo]";
        let with = |rules: &str| parse(&format!("{}restrictions: {{{rules}}}", text()));
        let (line, stop) = (
            "this approval tier is removed or weakened: a payment above 2 KAS needs 1 of anna, and waits 5m",
            "ab".repeat(32),
        );
        for (from, to, expected) in [
            ("'2'", "'2.1'", line),
            ("5m", "4m", line),
            ("[anna]", "[anna, bo]", line),
            ("approvers: [anna], approvals: 1, ", "", line),
            ("[bo]", "[]", "bo is no longer a guardian, and cannot veto or freeze"),
            (
                "[bo]",
                "[bo], administrators: [bo]",
                "bo becomes a policy administrator, who can cancel payments and clear a halt",
            ),
            (
                "[bo]",
                &format!("[bo], lifted: [{stop}]"),
                &format!("the veto or freeze {stop} is lifted immediately"),
            ),
        ] {
            let (old, new) = (with(strict), with(&strict.replace(from, to)));
            assert_eq!(new.loosens(&old), [expected]);
            assert_eq!(old.loosens(&new), [""; 0], "{to}");
        }
    }

    #[test]
    fn a_name_that_stands_for_another_address_is_named() {
        let named = |to: &str| edited("deny: [bank]", &format!("names: {{rent: {to}}}"));
        assert_eq!(named("bank").loosens(&named("shop")), ["the name rent now stands for bank"]);
    }

    #[test]
    fn another_key_under_a_known_name_is_named_and_another_name_of_a_known_key_is_not() {
        let expected = format!("the source desk accepts signatures from a new key of bo: {EVE}");
        assert_eq!(edited(BO, EVE).loosens(&parse(&text())), [expected]);
        assert_eq!(edited("anna", "anne").loosens(&parse(&text())), [""; 0]);
    }

    #[test]
    fn a_renamed_source_and_a_lower_first_nonce_say_what_can_be_paid_again() {
        assert!(edited("desk", "till").loosens(&parse(&text()))[0].ends_with("old ids may be paid again"));
        let bridges = include_str!("../../../../docs/examples/policy.yaml");
        let later = parse(&bridges.replacen("firstNonce: 0", "firstNonce: 5", 1));

        let found = parse(bridges).loosens(&later);

        assert!(found.len() == 2 && found[1].contains("has a lower firstNonce"), "{found:?}");
    }
}
