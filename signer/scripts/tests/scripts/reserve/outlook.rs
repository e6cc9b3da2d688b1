//! Tests the forecast of refills and the thief's bound against sequences of refills.

use igra_group::Sompi;
use igra_scripts::reserve::Reserve;

use super::{
    Dice, EVERYTHING, NOW, accept,
    attempts::{Attempt, COIN, KAS, REFILL_KEY, changed, example, public, total},
    coins, lowest_rate, share,
};
use crate::run;

#[test]
fn the_outlook_tells_both_balances_and_the_next_refill_and_recovery() {
    let reserve = example(3);
    let mut utxos = coins(reserve.script(), &[COIN, 7 * KAS]);
    (utxos[0].daa_score, utxos[1].script) = (100, reserve.cold_script().clone());

    let (early, ripe) = (reserve.outlook(&utxos, 139), reserve.outlook(&utxos, 150));

    assert_eq!((early.balance.0, early.cold_balance.0, early.recovery_at), (COIN, 7 * KAS, Some(130)));
    assert_eq!((early.available.0, early.next_refill), (0, Some(140)));
    assert_eq!((ripe.available.0, ripe.next_refill), (50 * KAS - 255_300, Some(150)));
    let arrivals = [0, 49, 50, 1000, 1001].map(|kas| early.arrival(Sompi(kas * KAS)));
    assert_eq!(arrivals, [Some(139), Some(140), Some(180), None, None]);
}

#[test]
fn each_amount_arrives_exactly_when_the_outlook_says() {
    let (reserve, key) = (changed(&example(3), |it| it.share = share(3000)), public(REFILL_KEY));
    for seed in 0..10 {
        let mut dice = Dice(seed);
        let mut utxos = coins(reserve.script(), &[COIN; 20]);
        for utxo in &mut utxos[1..] {
            (utxo.amount, utxo.daa_score) = (Sompi(dice.magnitude(16) << 18), NOW - dice.below(160));
        }
        let outlook = reserve.outlook(&utxos, NOW);
        let (mut now, mut arrived) = (NOW, 0);

        while let Some(next) = reserve.outlook(&utxos, now).next_refill {
            let refill = reserve.refill(&utxos, next, EVERYTHING, lowest_rate(), &key).unwrap();
            accept(&reserve, &mut utxos, &refill, next);
            (now, arrived) = (next, arrived + refill.amount.0);

            assert_eq!(outlook.arrival(Sompi(arrived)), Some(now), "seed {seed}");
            assert_eq!(arrived <= outlook.available.0, now == NOW, "seed {seed}");
        }

        assert!(arrived > outlook.balance.0 - 2 * KAS, "seed {seed}");
        assert_eq!(outlook.arrival(Sompi(arrived + 1)), None, "seed {seed}");
    }
}

#[test]
fn the_bound_of_a_day_counts_each_window_that_begins_in_it() {
    for (window_daa, per_day) in
        [(7 * 864_000, 50 * KAS), (864_000, 50 * KAS), (863_999, 975 * KAS / 10), (1, COIN - 19)]
    {
        let bound = changed(&example(3), |it| it.window_daa = window_daa).bound(Sompi(COIN));

        assert_eq!((bound.at_once.0, bound.per_day.0), (50 * KAS, per_day));
    }
}

#[test]
fn no_window_releases_more_than_the_share_of_its_opening_balance_even_amid_deposits() {
    for seed in 0..5 {
        let reserve = example(3);

        let history = theft(&reserve, Dice(seed), 3);

        assert_within_bound(&reserve, &history, 40);
    }
}

#[test]
fn no_longer_span_releases_more_than_its_bound() {
    for seed in 0..5 {
        let reserve = example(3);

        let history = theft(&reserve, Dice(seed), 0);

        for span in [40, 80, 115] {
            assert_within_bound(&reserve, &history, span);
        }
    }
}

/// A thief refills from random UTXOs whenever consensus allows, and often tries more than the share or a shorter
/// timelock. Returns the opening balance and the released amount of each DAA score.
fn theft(reserve: &Reserve, mut dice: Dice, deposit_percent: u64) -> Vec<(u64, u64)> {
    // The DAA score and the amount of each UTXO.
    let mut utxos = Vec::from_iter((0..12).map(|_| (0, COIN + dice.magnitude(40))));
    let mut history = Vec::new();
    for now in NOW..NOW + 160 {
        let (opening, mut released) = (total(&utxos), 0);
        for _ in 0..4 {
            let (sequence, extra) = dice.pick(&[(40, 0), (40, 0), (40, KAS), (35, 0)]);
            let (spent, kept): (Vec<(u64, u64)>, Vec<_>) =
                utxos.iter().copied().partition(|(at, _)| at + sequence <= now && dice.below(3) == 0);
            if spent.is_empty() {
                continue;
            }
            let attempt = Attempt::refill(reserve, &Vec::from_iter(spent.iter().map(|utxo| utxo.1)))
                .with(|it| (it.sequence, it.outputs[0].1) = (sequence, it.outputs[0].1 - extra));
            if run(&attempt.with_invented_outpoints(), attempt.utxos(1)).is_ok() {
                released += total(&spent) - attempt.outputs[0].1;
                utxos = [kept, vec![(now, attempt.outputs[0].1)]].concat();
            }
        }
        if dice.below(100) < deposit_percent {
            utxos.push((now, 5 * COIN));
        }
        history.push((opening, released));
    }
    history
}

fn assert_within_bound(reserve: &Reserve, history: &[(u64, u64)], span: usize) {
    let slack = |scores: &[(u64, u64)]| {
        let bound = reserve.most_released(Sompi(scores[0].0), span as u64);
        bound.0.checked_sub(total(scores)).expect("the thief stays within the bound")
    };
    assert!(history.windows(span).map(slack).min().unwrap() < KAS / 1000, "the thief reaches the bound");
}
