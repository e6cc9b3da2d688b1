//! The lines of `igra status` about the reserve.

use igra_api::ReserveStatus;
use igra_config::text::visible;
use igra_group::Sompi;

use crate::{payments::refills, terminal::time};

pub(super) fn print(reserve: &ReserveStatus) {
    println!("reserve  {}", visible(&reserve.address));
    for line in details(reserve) {
        println!("         {}", visible(&line));
    }
}

fn details(reserve: &ReserveStatus) -> Vec<String> {
    let ReserveStatus { low_sompi: low, target_sompi: target, high_sompi: high, cold_address, .. } = reserve;
    let mut lines = Vec::from_iter(reserve.stale.iter().map(|why| format!("not up to date: {why}")));
    if let Some(funds) = &reserve.funds {
        lines.push(format!("holds {}, and {}", funds.balance_sompi, refills::next(funds)));
        if funds.cold_balance_sompi.0 != Sompi::ZERO {
            lines.push(format!("{} are locked at {cold_address}", funds.cold_balance_sompi));
        }
        lines.extend(funds.recovery_at.map(|at| format!("fewer owners can take them from {}", time(at.0))));
    }
    lines.push(format!("below {low} and above {high}, the refill job brings the group to {target}"));
    lines
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn locked_funds_and_old_figures_are_mentioned_only_if_there_are_some() {
        let funds = json!({"coldBalanceSompi": "700000000", "recoveryAt": 60});

        let usual = details(&refills::sample(json!({})));
        let locked = details(&refills::sample(json!({"funds": funds, "stale": "no node"}))).join("\n");

        assert_eq!((usual.len(), &*usual[0]), (2, "holds 1000 KAS, and refills can bring 50 KAS now"));
        for words in ["not up to date: no node", "7 KAS are locked", "from 1970-01-01T00:01:00Z"] {
            assert!(locked.contains(words), "{locked}");
        }
    }
}
