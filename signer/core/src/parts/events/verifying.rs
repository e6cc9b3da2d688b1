//! Remembers the evidence from peers that the verifier is judging, or has found useless.

use std::collections::VecDeque;

use crate::prelude::*;

// Maximum number of events whose evidence is with the verifier at one time.
pub(crate) const MAX_VERIFYING: usize = 1_000;
// If the verifier has not answered after this time, it may be asked again.
pub(crate) const VERIFY_AGAIN: Millis = Millis(30_000);
const MAX_USELESS: usize = 1_000;

/// Evidence from peers that this signer's verifiers are judging, by hash.
#[derive(Clone, Debug, Default)]
pub(crate) struct Verifying {
    since: BTreeMap<[u8; 32], Millis>,
    /// Evidence that will never prove anything new. The oldest is forgotten first.
    useless: VecDeque<[u8; 32]>,
}

impl Verifying {
    pub(crate) fn never_again(&mut self, evidence: [u8; 32]) {
        self.useless.push_back(evidence);
        if self.useless.len() > MAX_USELESS {
            self.useless.pop_front();
        }
    }

    /// Asks the verifier about evidence from a peer, unless it is already judging it.
    pub(crate) fn ask(
        &mut self,
        from: MemberIndex,
        evidence: Evidence,
        now: Millis,
        out: &mut Out,
    ) -> Result<(), Ignored> {
        if evidence.bytes.len() > MAX_EVIDENCE_BYTES {
            return Err(Ignored::TooLarge);
        }
        let hash = evidence_hash(&evidence);
        if self.useless.contains(&hash) {
            return Err(Ignored::VerifyFailed);
        }
        self.since.retain(|_, since| now < since.plus(VERIFY_AGAIN));
        if self.since.contains_key(&hash) {
            return Err(Ignored::Duplicate);
        }
        if self.since.len() >= MAX_VERIFYING {
            return Err(Ignored::TooMany);
        }
        self.since.insert(hash, now);
        out.verify(from, evidence);
        Ok(())
    }

    /// Notes that the verifier has answered. Returns the hash of the evidence.
    pub(crate) fn take_answer(&mut self, evidence: &Evidence) -> [u8; 32] {
        let hash = evidence_hash(evidence);
        self.since.remove(&hash);
        hash
    }
}
