//! Runs two members of a group of three.

use igra_core::{Millis, Now, Policy, Records, UnixSeconds};
use igra_group::MemberIndex;
use igra_harness::{Harness, Keyed};
use igra_tx::{Coin, FeeLimits};

use crate::core::{PATIENT, policy};

pub const PROPOSER: MemberIndex = MemberIndex(0);
pub const APPROVER: MemberIndex = MemberIndex(1);

pub fn begin(keyed: Keyed, coins: impl IntoIterator<Item = Coin>) -> Harness {
    let mut pair = Harness::new(keyed, (), Now { monotonic: Millis(1), utc: UnixSeconds(1_000) });
    for member in [PROPOSER, APPROVER] {
        pair.start(member, Policy { fee: FeeLimits::default(), ..policy() }, PATIENT, Records::default());
    }
    pair.meet();
    pair.chain.coins.extend(coins.into_iter().map(|coin| (coin.outpoint, coin)));
    pair.show_wallet();
    pair.deliver(|_, _, _| {});
    pair
}
