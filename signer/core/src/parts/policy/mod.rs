//! The policy in force, and the payments that count against its spending limits (`volumes`).

pub(crate) mod previous;
mod reserve;
pub(crate) mod spending;
pub(crate) mod sums;
pub(crate) mod verdict;
pub(crate) mod volumes;

use igra_tx::FeeLimits;

use self::volumes::Volumes;
use crate::prelude::*;

// Maximum number of source names that are kept from one peer, and their greatest length in bytes.
const MAX_NAMES_PER_PEER: usize = 64;
const MAX_NAME_BYTES: usize = 128;
const MAX_NAMES_SENT: usize = 256;

/// The policy, with the past payments and source names that its rules need.
#[readonly::make]
pub(crate) struct PolicyInForce {
    pub rules: Policy,
    pub digest: PolicyDigest,
    /// The previous policy. Only a member whose owners have set a timelock keeps one.
    pub previous: Option<PreviousPolicy>,
    /// Whether the previous policy's rules differ from the newest rules.
    differs: bool,
    /// The timelock does not end before this monotonic time.
    earliest_end: Option<Millis>,
    /// The fee limits that satisfy both the newest and the previous policy.
    pub fee: FeeLimits,
    /// The reserve addresses of the newest and the previous policy.
    pub present_reserves: BTreeSet<Script>,
    pub volumes: Volumes,
    pub source_names: SourceNames,
}

impl PolicyInForce {
    /// `volumes` is restored later, because it depends on the chain.
    pub(crate) fn restore(
        rules: Policy,
        previous: Option<PreviousPolicy>,
        source_names: SourceNames,
    ) -> Self {
        let (digest, fee, volumes) = (rules.digest(), rules.fee, Volumes::unread());
        let mut policy = Self {
            rules,
            digest,
            previous,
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

    /// Records source names that this signer knows itself, not from a peer.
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

    /// Records former source names from a peer. One peer suffices, because a false name matches no event.
    pub(crate) fn take_names(
        &mut self,
        from: MemberIndex,
        mut names: Vec<SourceName>,
        out: &mut Out,
    ) -> Result<(), Ignored> {
        let known = &mut self.source_names.0;
        names.retain(|name| name.0.len() <= MAX_NAME_BYTES && !known.contains_key(name));
        names.truncate(
            MAX_NAMES_PER_PEER.saturating_sub(known.values().filter(|teller| **teller == from).count()),
        );
        if names.is_empty() {
            return Err(Ignored::Duplicate);
        }
        known.extend(names.into_iter().map(|name| (name, from)));
        out.write(Row::source_names(&self.source_names));
        Ok(())
    }

    /// Sends a peer the former source names, which it lacks if its database is newer than the renaming of a source.
    pub(crate) fn send_former_names(&self, peer: MemberIndex, me: MemberIndex, out: &mut Out) {
        let mut former: Vec<_> =
            self.source_names.0.iter().filter(|(name, _)| !self.rules.sources.contains_key(name)).collect();
        // A dishonest member's names must not displace the names that this signer knows itself.
        former.sort_by_key(|(_, teller)| **teller != me);
        let names: Vec<SourceName> =
            former.into_iter().take(MAX_NAMES_SENT).map(|(name, _)| name.clone()).collect();
        if !names.is_empty() {
            out.send(To::Member(peer), &Message::FormerSources(names));
        }
    }
}
