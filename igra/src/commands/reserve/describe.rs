//! Puts a reserve's rules, amounts and times into words.

use igra_group::Sompi;
use igra_scripts::reserve::{DAA_PER_SECOND, Reserve};
use igra_tx::Coin;
use k8s_openapi::jiff::{Span, SpanRound, Unit};
use serde_json::{Value, json};

use crate::offline::summary;

pub fn rules(reserve: &Reserve) -> String {
    let parameters = reserve.parameters();
    let keys = Vec::from_iter(parameters.owners.iter().map(ToString::to_string));
    let owners = keys.len();
    let recovery = match parameters.recovery {
        Some(it) => format!("{} of {owners} owners, {} after a lock", it.threshold, span(it.after_daa)),
        None => "none".to_owned(),
    };
    [
        format!("Reserve:       {}", reserve.address()),
        format!("Cold address:  {}", reserve.cold_address()),
        format!("Group:         {}", reserve.group_address()),
        format!("Owners:        {}", keys.join("\n               ")),
        format!("Refills:       at most {} every {}", parameters.share, span(parameters.window_daa)),
        format!("Take:          {} of {owners} owners", parameters.threshold),
        format!("Recovery:      {recovery}"),
    ]
    .join("\n")
}

pub fn with_addresses(reserve: &Reserve, mut report: Value) -> Value {
    report["address"] = json!(reserve.address());
    report["coldAddress"] = json!(reserve.cold_address());
    report["groupAddress"] = json!(reserve.group_address());
    report
}

/// For example "12 KAS in 3 UTXOs".
pub fn utxos(utxos: &[Coin]) -> String {
    summary::utxos(utxos.iter().map(|utxo| utxo.amount))
}

pub fn balance(utxos: &[Coin]) -> Sompi {
    summary::sum(utxos.iter().map(|utxo| utxo.amount))
}

/// When the chain reaches a DAA score.
pub fn when(daa_score: u64, now: u64) -> String {
    match daa_score.saturating_sub(now) {
        0 => "now".to_owned(),
        wait => format!("in about {} (DAA score {daa_score})", span(wait)),
    }
}

/// The time that so many DAA scores take, in days at most, because months have no fixed length.
pub fn span(daa_scores: u64) -> String {
    let in_days = SpanRound::new().largest(Unit::Day).days_are_24_hours();
    let seconds = Span::new().try_seconds(daa_scores.div_ceil(DAA_PER_SECOND).cast_signed());
    seconds.and_then(|it| it.round(in_days)).map_or("millennia".to_owned(), |span| format!("{span:#}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wait_is_rounded_up_to_seconds() {
        assert_eq!([1, 864_000, 77_796_610].map(span), ["1s", "1d", "90d 1h 1m 1s"]);
        assert_eq!([when(5, 9), when(29, 9)], ["now", "in about 2s (DAA score 29)"]);
    }
}
