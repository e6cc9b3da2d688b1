//! Hands out the nonces that keep a signed command from being replayed.
//!
//! A nonce carries its own age under a keyed hash, so anonymous callers cannot fill any memory by asking for nonces. The
//! key lives only in this process: no nonce survives a restart, and none depends on a clock that can be set.

use std::{
    collections::BTreeSet,
    sync::{Mutex, PoisonError},
    time::Duration,
};

use rand::{Rng, rngs::OsRng};
use tokio::time::Instant;

const LIFETIME: Duration = Duration::from_secs(60);

/// When a nonce was issued, in milliseconds since the start, and a random number.
type Nonce = (u64, u64);

pub(crate) struct Challenges {
    key: [u8; 32],
    started: Instant,
    /// The redeemed nonces that have not expired.
    used: Mutex<BTreeSet<Nonce>>,
}

impl Challenges {
    pub(crate) fn new() -> Self {
        Self { key: OsRng.r#gen(), started: Instant::now(), used: Mutex::default() }
    }

    pub(crate) fn issue(&self) -> String {
        let nonce @ (issued_ms, random) = (self.now_ms(), OsRng.r#gen());
        format!("{issued_ms}.{random}.{}", self.mac(nonce).to_hex())
    }

    /// Returns true at most once for each nonce, and only during its lifetime.
    pub(crate) fn redeem(&self, text: &str) -> bool {
        let mut used = self.used.lock().unwrap_or_else(PoisonError::into_inner);
        let oldest_ms = self.now_ms().saturating_sub(LIFETIME.as_millis() as u64);
        used.retain(|(issued_ms, _)| *issued_ms >= oldest_ms);
        self.read(text).is_some_and(|nonce @ (issued_ms, _)| issued_ms >= oldest_ms && used.insert(nonce))
    }

    fn read(&self, text: &str) -> Option<Nonce> {
        let (issued_ms, rest) = text.split_once('.')?;
        let (random, mac) = rest.split_once('.')?;
        let nonce = (issued_ms.parse().ok()?, random.parse().ok()?);
        // This comparison takes constant time.
        (blake3::Hash::from_hex(mac).ok()? == self.mac(nonce)).then_some(nonce)
    }

    fn mac(&self, (issued_ms, random): Nonce) -> blake3::Hash {
        blake3::keyed_hash(&self.key, &[issued_ms.to_le_bytes(), random.to_le_bytes()].concat())
    }

    fn now_ms(&self) -> u64 {
        self.started.elapsed().as_millis() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_nonce_counts_once_and_only_for_a_minute() {
        let challenges = Challenges::new();
        let [used, prompt, late] = [(); 3].map(|()| challenges.issue());
        assert!(challenges.redeem(&used));

        tokio::time::advance(LIFETIME).await;
        assert!(!challenges.redeem(&used) && !challenges.redeem(&format!("0{used}")));
        assert!(challenges.redeem(&prompt));

        tokio::time::advance(Duration::from_millis(1)).await;
        assert!(!challenges.redeem(&late) && !challenges.redeem(&used));
        assert!(challenges.used.lock().unwrap().is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn a_nonce_of_another_process_or_with_another_age_does_not_count() {
        let challenges = Challenges::new();

        for nonce in [Challenges::new().issue(), format!("9{}", challenges.issue()), "..".to_owned()] {
            assert!(!challenges.redeem(&nonce), "{nonce}");
        }
    }
}
