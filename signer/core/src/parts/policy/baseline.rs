//! Keeps the baseline: the last policy of the owners that was this member's newest for a whole delay.
//!
//! A payment must fit the newest policy and the baseline. So what a policy tightens holds at once, and what it loosens
//! waits. Nothing is classified as tighter or looser.

use igra_group::{ConfigDigest, Digest};

use super::PolicyInForce;
use crate::prelude::*;

impl PolicyInForce {
    /// The rules of the baseline, if they are not the newest ones.
    pub(crate) fn earlier(&self) -> Option<&Policy> {
        self.baseline.as_ref().filter(|_| self.differs).map(|baseline| &baseline.rules)
    }

    /// The policies that a payment must fit.
    pub(crate) fn both(&self) -> impl Iterator<Item = &Policy> + Clone {
        std::iter::once(&self.rules).chain(self.earlier())
    }

    /// When the newest policy becomes the baseline, if it is not yet.
    pub(crate) fn delayed_until(&self) -> Option<UnixSeconds> {
        self.baseline.as_ref()?.next.map(|(_, until)| until)
    }

    /// Whether the baseline proves the events of a source in another way than the newest policy.
    pub(crate) fn proves_otherwise(&self, source: &SourceName) -> bool {
        self.earlier().is_some_and(|earlier| {
            earlier.requests.get(source) != self.rules.requests.get(source)
                || earlier.settings.get(source) != self.rules.settings.get(source)
        })
    }

    pub(crate) fn has_baseline(&self, config: ConfigDigest) -> bool {
        self.baseline.as_ref().is_some_and(|baseline| baseline.config == config)
    }

    /// Begins the delay of the newest policy, unless it has begun or ended.
    pub(crate) fn begin_delay(&mut self, newest: Digest, until: u64, out: &mut Out) {
        let is_new = |baseline: &&mut Baseline| {
            baseline.signature.hash != newest && baseline.next.is_none_or(|(hash, _)| hash != newest)
        };
        if let Some(baseline) = self.baseline.as_mut().filter(is_new) {
            baseline.next = Some((newest, UnixSeconds(until)));
            out.write(Row::baseline(baseline));
        }
    }

    pub(crate) fn make_baseline(&mut self, newest: &Owned, config: ConfigDigest, out: &mut Out) {
        let (signature, file, rules) = (newest.signature.clone(), newest.file.clone(), self.rules.clone());
        out.note(Note::BaselineMoved(signature.clone()));
        out.write(Row::baseline(self.baseline.insert(Baseline {
            signature,
            file,
            config,
            next: None,
            rules,
        })));
        self.compare();
    }

    pub(crate) fn forget_baseline_of_others(&mut self, owners: Digest, out: &mut Out) {
        let other = self.baseline.take_if(|baseline| baseline.signature.owners != owners);
        out.write_all(other.map(|_| Row::forget_baseline()));
        self.compare();
    }

    pub(super) fn compare(&mut self) {
        self.differs = self.baseline.as_ref().is_some_and(|baseline| baseline.rules != self.rules);
        let earlier = self.earlier().map_or(self.rules.fee, |earlier| earlier.fee);
        self.fee.max = self.rules.fee.max.min(earlier.max);
        self.fee.max_sompi_per_gram = self.rules.fee.max_sompi_per_gram.min(earlier.max_sompi_per_gram);
    }
}
