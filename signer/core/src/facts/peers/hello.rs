//! Builds this signer's handshake message (`Hello`), and checks those of peers.
//!
//! After a start, a signer needs a hello from enough peers to form a quorum with it, none of which has seen an approval
//! of this signer that its database lacks.

use crate::{facts::Facts, prelude::*};

impl<R: Rules> Facts<'_, R> {
    pub(crate) fn hello(&self, answer: bool) -> Hello {
        Hello {
            promise: self.signing_records.last,
            seen: self.setup.group.indices().map(|member| self.promise_seen(member)).collect(),
            view: self.turns.views.view,
            config: self.setup.config,
            policy: self.policy.digest,
            software: env!("CARGO_PKG_VERSION").to_owned(),
            tag: self.readiness.own_tag().map(|tag| *tag.as_bytes()),
            standing: Standing {
                heard: self.setup.group.indices().map(|member| self.heard_of(member)).collect(),
                answer,
            },
        }
    }

    fn heard_of(&self, member: MemberIndex) -> Heard {
        if member == self.setup.me { self.out.last_sent() } else { self.peers.duplicates.heard(member) }
    }

    /// Whether a hello counts for the handshake. Its sender must have seen this signer's current epoch, and no higher
    /// promise number than this signer has. A hello that claims a higher number counts only once the peer has shown
    /// that signed approval, because a claim alone proves nothing.
    pub(crate) fn hello_counts(&self, hello: &Hello) -> bool {
        let place = usize::from(self.setup.me.0);
        let Some(seen) = hello.seen.get(place) else { return false };
        let own = self.out.last_sent();
        let since = |heard: &Heard| heard.epoch == own.epoch && heard.sequence <= own.sequence;
        hello.standing.heard.get(place).is_some_and(since) && *seen <= self.signing_records.last
    }

    pub(crate) fn promise_seen(&self, member: MemberIndex) -> u64 {
        if member == self.setup.me {
            self.signing_records.last
        } else {
            self.peers.known.get(&member).map_or(0, |peer| peer.promise)
        }
    }

    pub(crate) fn may_answer(&self, member: MemberIndex) -> Result<(), Ignored> {
        self.peers.may_answer(member, self.setup.now.monotonic)
    }
}
