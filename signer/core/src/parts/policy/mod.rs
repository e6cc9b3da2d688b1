//! The policy in force, and the payments that count against its volumes.

pub(crate) mod baseline;
mod reserve;
pub(crate) mod spending;
pub(crate) mod sums;
pub(crate) mod verdict;
pub(crate) mod volumes;

use igra_tx::FeeLimits;

use self::volumes::Volumes;
use crate::prelude::*;

// Maximum number of names that are kept on the word of one peer, and their greatest length in bytes.
const MAX_NAMES_TOLD: usize = 64;
const MAX_NAME_BYTES: usize = 128;
// Maximum number of names in one message.
const MAX_NAMES_SENT: usize = 256;

/// The policy, with what its rules need to know of the past.
#[readonly::make]
pub(crate) struct PolicyInForce {
    /// The newest rules.
    pub rules: Policy,
    pub digest: PolicyDigest,
    /// Only a member whose owners have a delay keeps one.
    pub baseline: Option<Baseline>,
    /// Whether the baseline has other rules than the newest ones.
    differs: bool,
    /// The delay does not end before this time of the process.
    earliest_end: Option<Millis>,
    /// The fees that both allow.
    pub fee: FeeLimits,
    /// The reserve of each of them.
    pub present_reserves: BTreeSet<Script>,
    pub volumes: Volumes,
    pub source_names: SourceNames,
}

impl PolicyInForce {
    /// The volumes are restored later, because they depend on the chain.
    pub(crate) fn restore(rules: Policy, baseline: Option<Baseline>, source_names: SourceNames) -> Self {
        let (digest, fee, volumes) = (rules.digest(), rules.fee, Volumes::unread());
        let mut policy = Self {
            rules,
            digest,
            baseline,
            differs: false,
            earliest_end: None,
            fee,
            present_reserves: BTreeSet::new(),
            volumes,
            source_names,
        };
        policy.combine();
        policy
    }

    pub(crate) fn replace(&mut self, rules: Policy) {
        (self.digest, self.rules) = (rules.digest(), rules);
        self.combine();
    }

    /// Records names on this signer's own word.
    pub(crate) fn keep_names(
        &mut self,
        names: impl IntoIterator<Item = SourceName>,
        me: MemberIndex,
        out: &mut Out,
    ) {
        let before = self.source_names.clone();
        self.source_names
            .0
            .extend(names.into_iter().filter(|name| !name.0.is_empty()).map(|name| (name, me)));
        out.write_all((self.source_names != before).then(|| Row::source_names(&self.source_names)));
    }

    /// One member's word is enough. A name that no source ever had finds no event.
    pub(crate) fn take_names(
        &mut self,
        from: MemberIndex,
        mut names: Vec<SourceName>,
        out: &mut Out,
    ) -> Result<(), Ignored> {
        let known = &mut self.source_names.0;
        names.retain(|name| name.0.len() <= MAX_NAME_BYTES && !known.contains_key(name));
        names.truncate(
            MAX_NAMES_TOLD.saturating_sub(known.values().filter(|teller| **teller == from).count()),
        );
        if names.is_empty() {
            return Err(Ignored::Duplicate);
        }
        known.extend(names.into_iter().map(|name| (name, from)));
        out.write(Row::source_names(&self.source_names));
        Ok(())
    }

    /// Tells a peer the former names, which it lacks if its store is younger than a rename.
    pub(crate) fn tell_former_names(&self, peer: MemberIndex, me: MemberIndex, out: &mut Out) {
        let mut former: Vec<_> =
            self.source_names.0.iter().filter(|(name, _)| !self.rules.sources.contains_key(name)).collect();
        // A liar's names must not push out those that this signer had itself.
        former.sort_by_key(|(_, teller)| **teller != me);
        let names: Vec<SourceName> =
            former.into_iter().take(MAX_NAMES_SENT).map(|(name, _)| name.clone()).collect();
        if !names.is_empty() {
            out.send(To::Member(peer), &Message::FormerSources(names));
        }
    }
}
