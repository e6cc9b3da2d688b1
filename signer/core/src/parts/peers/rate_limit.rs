//! Limits how many messages one member can make this signer send.
//!
//! Every message that this signer sends because of a member counts. The count falls at a steady rate. While it is too
//! high, this signer does not answer the member's questions. So a member that asks without end delays only itself: the
//! next regular exchange asks again for what is missing.

use crate::prelude::*;

// Both are twice what the transport accepts from one member, per millisecond and at once. A member that catches up
// cannot receive more than that, so the limit does not delay it.
pub(crate) const FORGOTTEN_A_MS: u64 = 4;
pub(crate) const MAX_UNFORGOTTEN: u64 = 16_000;

/// How many messages this signer sent lately because of one member.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Answered {
    messages: u64,
    at: Millis,
}

impl Answered {
    pub(crate) fn left(self, now: Millis) -> u64 {
        let passed = now.0.saturating_sub(self.at.0);
        self.messages.saturating_sub(passed.saturating_mul(FORGOTTEN_A_MS))
    }

    pub(super) fn add(&mut self, messages: usize, now: Millis) {
        *self = Self { messages: self.left(now).saturating_add(messages as u64), at: now };
    }
}
