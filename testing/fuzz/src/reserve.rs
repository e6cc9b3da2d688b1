//! The fuzz checks for a reserve's descriptor and share.

use igra_group::Sompi;
use igra_scripts::reserve::{Reserve, ReserveError, Share};
use igra_tx::{Coin, FeeRate, Outpoint, TransactionId};
use serde_json::Value;

use super::bounds::Target;

pub const TARGETS: [Target; 2] = [("reserve_descriptor", descriptor), ("reserve_share", share)];

/// A descriptor. No accepted parameters may keep an owner from refilling or locking.
pub fn descriptor(bytes: &[u8]) {
    let Some(reserve) = parse_with_any_addresses(bytes) else { return };
    assert_eq!(Reserve::parse(reserve.to_json().as_bytes()).as_ref(), Ok(&reserve));
    let outpoint = Outpoint { transaction: TransactionId::from_bytes([7; 32]), index: 0 };
    let (amount, script) = (reserve.smallest_refillable(), reserve.script().clone());
    let utxos = [Coin { outpoint, amount, script, daa_score: 0, coinbase: false }];
    let (now, rate) = (reserve.parameters().window_daa, FeeRate::default());
    let owner = reserve.parameters().owners.last().expect("a reserve has an owner");
    let refill = reserve.refill(&utxos, now, Sompi(u64::MAX), rate, owner).expect("an owner can refill");
    assert!(refill.amount.saturating_add(refill.fee) <= reserve.most_released(amount, 1));
    assert_eq!(reserve.lock(&utxos, now, rate, owner).map(|locks| locks.transfers.len()), Ok(1));
}

/// A percentage.
pub fn share(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let Ok(share) = text.parse::<Share>() else { return };
    let percent: f64 = text.trim_end_matches('%').parse().expect("a share is a decimal number");
    assert_eq!((100.0 * percent).round() as u64, share.basis_points());
    assert_eq!(share.to_string().parse::<Share>(), Ok(share));
}

/// Anybody who doctors a descriptor can derive its new addresses.
fn parse_with_any_addresses(bytes: &[u8]) -> Option<Reserve> {
    match Reserve::parse(bytes) {
        Err(ReserveError::Damaged { address, cold_address }) => {
            let mut json: Value = serde_json::from_slice(bytes).ok()?;
            *json.get_mut("address")? = address.into();
            *json.get_mut("coldAddress")? = cold_address.into();
            Reserve::parse(json.to_string().as_bytes()).ok()
        }
        parsed => parsed.ok(),
    }
}
