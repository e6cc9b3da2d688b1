//! Tests the refills and locks that the crate builds.

use igra_group::Sompi;
use igra_scripts::reserve::{Transfer, TransferError};
use igra_tx::{Coin, FeeRate};

use super::{
    Dice, EVERYTHING, NOW,
    attempts::{COIN, KAS, REFILL_KEY, STRANGER, changed, example, grams, public},
    coins, lowest_rate, relayed, share,
};

#[test]
fn a_refill_brings_the_wanted_amount_as_far_as_the_share_allows() {
    for (wanted, brought) in [(0, KAS / 5), (7 * KAS, 7 * KAS), (COIN, 50 * KAS - 255_300)] {
        let refill = refill(&utxos(&[COIN]), Sompi(wanted), lowest_rate()).unwrap();

        assert_eq!((relayed(&refill, REFILL_KEY).outputs[1].value, refill.amount.0), (brought, brought));
    }
}

#[test]
fn a_refill_spends_the_eight_largest_ripe_utxos_of_the_reserve_address() {
    let mut utxos = utxos(&Vec::from_iter((1..=12).rev().map(|it| it * COIN)));
    utxos[0].script = example(3).cold_script().clone();
    (utxos[1].daa_score, utxos[2].daa_score) = (NOW - 39, NOW - 40);
    utxos.push(utxos[2].clone());

    assert_eq!(refill(&utxos, EVERYTHING, lowest_rate()).unwrap().inputs, utxos[2..10]);
}

#[test]
fn the_dust_of_strangers_does_not_change_a_refill() {
    let dusted = utxos(&[vec![KAS], vec![KAS / 50; 500], vec![1, 0]].concat());

    assert_eq!(refill(&dusted, EVERYTHING, lowest_rate()).unwrap().inputs, dusted[..1]);
}

#[test]
fn a_refusal_says_whether_waiting_helps() {
    let refusal = |utxos: &[Coin]| refill(utxos, EVERYTHING, lowest_rate()).unwrap_err();
    let mut halves = utxos(&[KAS / 2; 2]);
    halves[1].daa_score = NOW;

    assert_eq!(refusal(&[]), TransferError::TooSmall { balance: Sompi::ZERO });
    assert_eq!(refusal(&halves[..1]), TransferError::TooSmall { balance: Sompi(KAS / 2) });
    assert_eq!(refusal(&halves), TransferError::NotRipe { ripe_at: NOW + 40 });
}

#[test]
fn the_fee_follows_the_rate_between_the_relay_fee_and_the_cap() {
    let fee = |rate| refill(&utxos(&[COIN]), EVERYTHING, FeeRate::new(rate)).unwrap().fee.0;

    assert_eq!([1, 100, 1000, u64::MAX].map(fee), [255_300, 255_300, 2_553_000, 2 * KAS]);
}

#[test]
fn on_a_busy_network_a_small_refill_pays_for_its_storage_mass() {
    let refill = refill(&utxos(&[COIN]), Sompi(KAS), FeeRate::new(200)).unwrap();

    assert_eq!((relayed(&refill, REFILL_KEY).storage_mass(), refill.fee.0), (10_000, 200 * 10_000));
}

#[test]
fn a_lock_moves_each_utxo_alone_and_at_once_beginning_with_the_largest() {
    let mut utxos = utxos(&[KAS, COIN, KAS / 10, KAS / 10, KAS / 50]);
    utxos[1].daa_score = NOW + 1;

    let locks = example(3).lock(&utxos, NOW, lowest_rate(), &public(3)).unwrap();

    let inputs = Vec::from_iter(locks.transfers.iter().map(|lock| &lock.inputs[..]));
    assert_eq!(
        inputs,
        [&utxos[1..2], &utxos[..1], &utxos[2..4]],
        "only UTXOs that cannot pay alone are combined"
    );
    assert_eq!(locks.too_small, utxos[4..]);
    assert_eq!(grams(&relayed(&locks.transfers[0], 3)), 5130);
}

#[test]
fn a_mining_reward_waits_until_it_is_mature() {
    let mut utxos = utxos(&[COIN]);
    (utxos[0].coinbase, utxos[0].daa_score) = (true, NOW - 999);
    let lock = |daa_score| example(3).lock(&utxos, daa_score, lowest_rate(), &public(1)).unwrap();

    assert_eq!(refill(&utxos, EVERYTHING, lowest_rate()), Err(TransferError::NotRipe { ripe_at: NOW + 1 }));
    assert_eq!(lock(NOW).immature, utxos);
    assert_eq!(lock(NOW + 1).transfers[0].inputs, utxos);
}

#[test]
fn the_key_of_a_stranger_is_refused() {
    let (reserve, key) = (example(3), public(STRANGER));

    assert_eq!(reserve.lock(&[], NOW, lowest_rate(), &key), Err(TransferError::UnknownKey(key.clone())));
    assert_eq!(
        reserve.refill(&[], NOW, EVERYTHING, lowest_rate(), &key),
        Err(TransferError::UnknownKey(key))
    );
}

#[test]
fn the_smallest_refillable_utxo_can_be_refilled_from_and_then_locked() {
    for points in [1, 33, 500, 5000] {
        let reserve = changed(&example(7), |it| it.share = share(points));
        let refill = |amount| {
            reserve.refill(&coins(reserve.script(), &[amount]), NOW, EVERYTHING, lowest_rate(), &public(7))
        };
        let smallest = reserve.smallest_refillable().0;

        let remainder = relayed(&refill(smallest).unwrap(), 7).outputs[0].value;
        let locks =
            reserve.lock(&coins(reserve.script(), &[remainder]), NOW, lowest_rate(), &public(7)).unwrap();

        relayed(&locks.transfers[0], 7);
        assert!(refill(smallest - 1).is_err());
    }
}

#[test]
fn a_node_would_relay_every_transfer_for_random_reserves_utxos_keys_and_rates() {
    let mut refills = 0;
    for seed in 0..400 {
        println!("seed {seed}");
        let mut dice = Dice(seed);
        let owners = dice.pick(&[3, 5, 7]);
        let reserve = changed(&example(owners), |it| {
            (it.share, it.window_daa) = (share(dice.pick(&[1, 16, 128, 500, 5000])), dice.magnitude(13));
            it.max_fee = Sompi(KAS / 10 + dice.magnitude(36));
        });
        let bits = dice.pick(&[14, 20, 44]);
        let amounts = Vec::from_iter((0..dice.below(14)).map(|_| 4099 * dice.magnitude(bits)));
        let (utxos, key) = (coins(reserve.script(), &amounts), dice.pick(&[REFILL_KEY, 1, owners]));
        let (rate, wanted) = (FeeRate::new(dice.magnitude(24)), Sompi(dice.magnitude(60)));

        let refill = reserve.refill(&utxos, NOW, wanted, rate, &public(key));
        let locks = reserve.lock(&utxos, NOW, rate, &public(key)).unwrap();

        let locked: usize = locks.transfers.iter().map(|lock| relayed(lock, key).inputs.len()).sum();
        assert_eq!(locked + locks.too_small.len(), utxos.len());
        if let Ok(refill) = refill {
            relayed(&refill, key);
            refills += 1;
        }
    }
    assert!(refills > 100, "{refills}");
}

fn utxos(amounts: &[u64]) -> Vec<Coin> {
    coins(example(3).script(), amounts)
}

fn refill(utxos: &[Coin], wanted: Sompi, rate: FeeRate) -> Result<Transfer, TransferError> {
    example(3).refill(utxos, NOW, wanted, rate, &public(REFILL_KEY))
}
