//! The values that define a reserve, and their limits.

use std::{collections::BTreeSet, iter::once};

use igra_group::{MemberKey, Network, SOMPI_PER_KAS, SignatureScheme, Sompi, Wallet};
use igra_tx::Script;

use super::{DAA_PER_DAY, MAX_OWNERS, Recovery, ReserveError, Share};

const HIGHEST_FEE_CAP: Sompi = Sompi(1000 * SOMPI_PER_KAS);

/// The unchecked values for [`super::Reserve::new`]. A change to any of them gives another address.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Parameters {
    pub network: Network,
    /// The output script that refills pay.
    pub group: Script,
    /// The owners' Schnorr keys, in script order.
    pub owners: Vec<MemberKey>,
    /// The number of owners who can take the funds.
    pub threshold: u8,
    /// The online Schnorr key that signs refills.
    pub refill_key: MemberKey,
    /// The most that a refill releases of its inputs, including the fee.
    pub share: Share,
    /// The age that a UTXO needs for a refill.
    pub window_daa: u64,
    /// The highest fee of a refill or a lock.
    pub max_fee: Sompi,
    /// Lets fewer owners spend old UTXOs of the cold address.
    pub recovery: Option<Recovery>,
}

impl Parameters {
    /// A share of 5% in 24 hours, a fee cap of 2 KAS, and no recovery.
    pub fn new(
        network: Network,
        group: Script,
        owners: Vec<MemberKey>,
        threshold: u8,
        refill_key: MemberKey,
    ) -> Self {
        let (share, window_daa, max_fee) = (Share::DEFAULT, DAA_PER_DAY, Sompi(2 * SOMPI_PER_KAS));
        Self { network, group, owners, threshold, refill_key, share, window_daa, max_fee, recovery: None }
    }

    /// The keys that can sign a refill or a lock, in script order.
    pub(super) fn keys(&self) -> impl Iterator<Item = &MemberKey> {
        once(&self.refill_key).chain(&self.owners)
    }

    /// Checks everything that does not depend on the size of the script. Returns the owners' multisig.
    pub(super) fn check(&self) -> Result<Wallet, ReserveError> {
        self.check_keys()?;
        let owners = Wallet::new(self.network, SignatureScheme::Schnorr, self.threshold, self.owners.clone())
            .and_then(|wallet| wallet.in_order(self.owners.clone()))
            .map_err(|_| ReserveError::Threshold { threshold: self.threshold, owners: self.owners.len() })?;
        if self.group.to_address(self.network).is_none() {
            return Err(ReserveError::Group);
        }
        if self.max_fee > HIGHEST_FEE_CAP {
            return Err(ReserveError::FeeCapTooHigh { max_fee: self.max_fee, most: HIGHEST_FEE_CAP });
        }
        check_timelock("window", self.window_daa)?;
        self.check_recovery()?;
        Ok(owners)
    }

    fn check_keys(&self) -> Result<(), ReserveError> {
        if !(1..=MAX_OWNERS).contains(&self.owners.len()) {
            return Err(ReserveError::Owners(self.owners.len()));
        }
        let mut seen = BTreeSet::new();
        for key in self.keys() {
            if key.as_bytes() != key.x_only() {
                return Err(ReserveError::NotSchnorr(key.clone()));
            }
            if !seen.insert(key) {
                return Err(ReserveError::SameKey(key.clone()));
            }
        }
        Ok(())
    }

    fn check_recovery(&self) -> Result<(), ReserveError> {
        let Some(Recovery { threshold: recovery, after_daa }) = self.recovery else { return Ok(()) };
        let (threshold, owners) = (self.threshold, self.owners.len());
        if !(1..threshold).contains(&recovery) || usize::from(recovery) + usize::from(threshold) > owners {
            return Err(ReserveError::RecoveryThreshold { recovery, threshold, owners });
        }
        check_timelock("recovery delay", after_daa)
    }
}

fn check_timelock(name: &'static str, daa: u64) -> Result<(), ReserveError> {
    if Recovery::AGES_DAA.contains(&daa) { Ok(()) } else { Err(ReserveError::Timelock { name, daa }) }
}
