//! Tests how a rescue is planned and signed, and which doctored files are refused.

use std::collections::BTreeMap;

use igra_group::{
    Group, Member, Network,
    SignatureScheme::{Ecdsa, Schnorr},
    Sompi, TransportId,
};
use igra_scripts::{
    deposit::{
        Account, MINIMUM,
        rescue::{self, Plan, RescueError},
    },
    signing::{FileError, MAX_INPUTS, Misleading, SigningFile, Spend},
};
use igra_tx::{FeeRate, Script, Signature};

use crate::{
    attempts::{Members, elsewhere, key, public_key},
    outpoint, run, run_file, sign, utxo,
};

const LARGE: u64 = 2_500_000_000;
const SMALL: u64 = 10_000_000;
/// Too small for an output of its own.
const TINY: u64 = 2_300_000;

#[test]
fn any_m_members_rescue_large_and_small_utxos() {
    for (needed, count) in [(1, 1), (2, 3), (8, 15), (15, 15)] {
        let members = Members::new(Schnorr, needed, count);
        let utxos = [vec![(0, LARGE), (0, MINIMUM.0)], vec![(u32::MAX, SMALL); 30]].concat();
        let plan = plan(&members, &utxos);
        assert_eq!(plan.spends.iter().flat_map(|spend| &spend.inputs).count(), 32);
        let mut file = SigningFile::new(members.wallet.clone(), plan.spends).unwrap();

        for key in members.keys.iter().rev().take(usize::from(needed)) {
            sign(&mut file, key);
        }

        assert_eq!(run_file(&file), Ok(()), "{needed} of {count}");
        assert!(file.spends().iter().all(|spend| spend.fee_rate(file.wallet()) == 100));
        assert!(rescue::check(&file).unwrap().iter().all(|it| it.credited.is_some()));
    }
}

#[test]
fn accounts_share_a_transaction_only_if_their_utxos_cannot_be_sent_otherwise() {
    let plan = plan(&members(), &[(3, LARGE), (7, SMALL), (7, TINY), (12, TINY), (13, TINY), (14, 391_700)]);

    assert_eq!(Vec::from_iter(plan.too_small.iter().map(|input| input.outpoint)), [outpoint(5)]);
    assert_eq!(Vec::from_iter(plan.spends.iter().map(|spend| spend.fee().0)), [391_700, 731_700, 731_700]);
    let attributions = rescue::check(&SigningFile::new(members().wallet, plan.spends).unwrap()).unwrap();
    assert_eq!(attributions[2].inputs, [Account(12), Account(13)]);
    assert_eq!(
        Vec::from_iter(attributions.iter().map(|it| it.credited)),
        [Some(Account(3)), Some(Account(7)), None]
    );
}

#[test]
fn no_output_is_below_the_dust_limit() {
    let plan = plan(&members(), &[(1, TINY)]);

    assert_eq!((plan.spends.len(), plan.too_small.len()), (0, 1));
}

#[test]
fn no_output_is_below_a_raised_dust_limit() {
    let usual = group(&members());
    let (entries, dust) = (usual.members().to_vec(), Sompi(SMALL));
    let raised = Group::new(Network::Simnet, Schnorr, 2, None, entries, usual.depths(), dust).unwrap();
    let utxos = BTreeMap::from([(outpoint(0), (Account(1), dust))]);
    let to = Script::of_wallet(usual.wallet());

    let plans = [usual, raised].map(|group| rescue::plan(&group, &utxos, &to, FeeRate::new(100)));

    assert_eq!(plans.map(|plan| (plan.spends.len(), plan.too_small.len())), [(1, 0), (0, 1)]);
}

#[test]
fn a_full_file_leaves_the_smallest_utxos_for_the_next() {
    let plan = plan(&members(), &[vec![(1, SMALL)], vec![(2, LARGE); MAX_INPUTS]].concat());

    assert_eq!((plan.postponed, plan.spends.len()), (1, MAX_INPUTS));
    assert!(plan.spends.iter().all(|spend| spend.total() == Sompi(LARGE)));
}

#[test]
fn copies_are_merged_and_signing_twice_changes_nothing() {
    let signed = |secret| {
        let mut file = doctored(|_| ()).unwrap();
        sign(&mut file, &key(secret));
        file
    };
    let mut file = signed(1);
    sign(&mut file, &key(1));
    assert_eq!((&file, file.lacks()), (&signed(1), 1));

    file.merge(signed(2)).unwrap();
    file.merge(signed(3)).unwrap();

    assert_eq!(run_file(&file), Ok(()));
    assert_eq!(file.merge(doctored(|spends| spends[0].amount.0 -= 1).unwrap()), Err(FileError::NotACopy));
}

#[test]
fn a_stranger_and_a_wrong_signature_are_refused() {
    let mut file = doctored(|_| ()).unwrap();
    let [member, stranger] = [1, 9].map(|secret| public_key(Schnorr, &key(secret)));

    assert_eq!(file.sign(stranger.clone(), |_| Signature([1; 64])), Err(FileError::NotAMember(stranger)));
    assert_eq!(file.sign(member.clone(), |_| Signature([1; 64])), Err(FileError::Signature(member)));
    assert_eq!(file.lacks(), 2);
}

#[test]
fn a_doctored_file_is_not_a_rescue() {
    let refusal = |change: fn(&mut Vec<Spend>)| rescue::check(&doctored(change).unwrap()).unwrap_err();

    let own_funds = refusal(|spends| spends[1].inputs[1].redeem_script = members().wallet.redeem_script());
    assert_eq!(own_funds, RescueError::NotADeposit(2));
    assert_eq!(refusal(|spends| spends[0].inputs[0].branch = true), RescueError::NotADeposit(1));
    assert_eq!(
        refusal(|spends| spends[1].inputs[1].amount = MINIMUM),
        RescueError::from(Misleading::Combined(2))
    );
    assert_eq!(
        refusal(|spends| spends[1].to = elsewhere()),
        RescueError::from(Misleading::OtherDestination(2))
    );
}

#[test]
fn signatures_are_useless_for_a_larger_utxo_or_one_of_the_groups_own() {
    let mut file = doctored(|_| ()).unwrap();
    sign(&mut file, &key(1));
    sign(&mut file, &key(2));
    let (transaction, input) = (&file.transactions().unwrap()[0], &file.spends()[0].inputs[0]);
    let mut own = transaction.clone();
    let signatures = own.inputs[0].signature_script[..2 * 66].to_vec();
    own.inputs[0].signature_script =
        kaspa_txscript::pay_to_script_hash_signature_script(file.wallet().redeem_script(), signatures)
            .unwrap();

    let understated = run(transaction, vec![utxo(&input.script(), Sompi(100 * LARGE))]);
    let disguised = run(&own, vec![utxo(&Script::of_wallet(file.wallet()), input.amount)]);

    assert!(understated.unwrap_err().contains("failed checkmultisig"));
    assert!(disguised.unwrap_err().contains("failed checkmultisig"));
}

#[test]
fn a_file_that_no_node_would_accept_is_refused() {
    let refusal = |change: fn(&mut Vec<Spend>)| doctored(change).unwrap_err().to_string();

    assert!(refusal(Vec::clear).contains("must spend from 1 to"));
    assert!(refusal(|spends| spends[1].inputs[0].outpoint = outpoint(0)).contains("is spent twice"));
    assert!(refusal(|spends| spends[0].inputs[0].amount = Sompi(u64::MAX)).contains("than can exist"));
    assert!(refusal(|spends| spends[1].inputs[0].amount = Sompi::ZERO).contains("the amount 0"));
    assert_eq!(refusal(|spends| spends[0].amount = Sompi(1)), "transaction 1 sends less than 0.02 KAS");
    assert_eq!(refusal(|spends| spends[0].inputs.clear()), "transaction 1 leaves nothing for the fee");
    assert_eq!(refusal(|spends| spends[0].to.bytes.clear()), "transaction 1 does not pay an address");
    assert_eq!(
        refusal(|spends| spends[0].inputs[0].redeem_script = vec![0; 2_000_000]),
        "transaction 1 is too large"
    );
    let spends = doctored(|_| ()).unwrap().spends().to_vec();
    assert_eq!(SigningFile::new(Members::new(Ecdsa, 2, 3).wallet, spends), Err(FileError::Ecdsa));
}

fn members() -> Members {
    Members::new(Schnorr, 2, 3)
}

/// A file with one large UTXO in the first transaction and two small ones in the second, after a change.
fn doctored(change: fn(&mut Vec<Spend>)) -> Result<SigningFile, FileError> {
    let mut spends = plan(&members(), &[(3, LARGE), (7, SMALL), (7, SMALL)]).spends;
    change(&mut spends);
    SigningFile::new(members().wallet, spends)
}

/// Plans a rescue to the group. Each UTXO is an account and an amount.
fn plan(members: &Members, utxos: &[(u32, u64)]) -> Plan {
    let utxos =
        (0..).zip(utxos).map(|(at, (account, amount))| (outpoint(at), (Account(*account), Sompi(*amount))));
    rescue::plan(
        &group(members),
        &BTreeMap::from_iter(utxos),
        &Script::of_wallet(&members.wallet),
        FeeRate::new(100),
    )
}

fn group(members: &Members) -> Group {
    let entries = (0_u8..).zip(members.wallet.keys()).map(|(at, key)| Member {
        name: format!("member-{at}"),
        key: key.clone(),
        transport: TransportId::from_bytes([at; 32]),
    });
    Group::schnorr(Network::Simnet, members.wallet.threshold().needed(), entries.collect()).unwrap()
}
