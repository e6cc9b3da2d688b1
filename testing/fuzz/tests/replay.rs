//! Runs the stored inputs of the fuzz targets in the ordinary tests.

use std::{fs, path::Path};

use igra_core::Family;
use igra_fuzz::{CORE_TARGETS, bounds::Target, owners, reserve, signing, sources, talk, tx};

#[test]
fn invariant_16_every_input_that_is_kept_for_a_target_of_the_core_passes() {
    replay_all(&CORE_TARGETS);
}

#[test]
fn invariant_16_every_input_that_is_kept_for_a_target_of_transactions_passes() {
    replay_all(&tx::TARGETS);
}

#[test]
fn every_input_that_is_kept_for_a_target_of_sources_passes() {
    replay_all(&sources::TARGETS);
}

#[test]
fn every_policy_and_ruling_that_is_kept_passes() {
    replay_all(&owners::TARGETS);
}

#[test]
fn every_signing_file_that_is_kept_passes() {
    replay_all(&signing::TARGETS);
}

#[test]
fn every_descriptor_and_share_that_is_kept_passes() {
    replay_all(&reserve::TARGETS);
}

/// Stores keep such files. So this one must stay valid, and must never be written anew.
#[test]
fn a_policy_that_was_signed_once_keeps_its_hash_and_its_rules() {
    let file = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/corpus/signed_policy/two_of_two"));
    let signed = igra_config::SignedPolicy::load(file).unwrap();

    assert_eq!(signed.hash().to_string(), "a47614c64216ac5e767bc76ff400ccf890b030dfd834f50d0ca4c727c19ea280");
    assert_eq!((signed.lacks(), signed.rules(file).unwrap().sources.len()), (0, 4));
}

/// Stores keep these too, and policies lift a stop by its hash.
#[test]
fn a_yes_and_a_stop_that_were_signed_once_stay_valid() {
    for signed in [include_str!("../corpus/ruling/yes"), include_str!("../corpus/ruling/stop")] {
        assert!(owners::is_signed_by_anna(&serde_json::from_str(signed).unwrap()), "{signed}");
    }
}

#[test]
fn conversations_come_as_far_as_a_certificate_and_a_tombstone() {
    let families = |input: &[u8]| talk::after(input).expect("it has a first byte").families();
    let certified = include_bytes!("../corpus/talk/certified");
    // Four bytes that accept the transaction, three that make it final.
    let before = families(&certified[..certified.len() - 7]);
    let paid = [families(certified), families(include_bytes!("../corpus/talk/paid"))];
    assert!(before.contains(&Family::Certificate) && before.contains(&Family::Partial), "{before:?}");
    assert!(paid.iter().all(|families| families.contains(&Family::Tombstone)), "{paid:?}");
}

fn replay_all(targets: &[Target]) {
    for (target, check) in targets {
        assert!(replay(target, *check) > 0, "no input is kept for {target}");
    }
}

/// Runs a target's function over all its stored inputs. Returns their number.
fn replay(target: &str, check: fn(&[u8])) -> usize {
    let fuzz = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut inputs = 0;
    for folder in ["corpus", "regressions"] {
        for file in fs::read_dir(fuzz.join(folder).join(target)).into_iter().flatten() {
            let file = file.expect("a folder can be read").path();
            // The last name that is printed belongs to the input that panics.
            println!("{}", file.display());
            check(&fs::read(&file).expect("an input can be read"));
            inputs += 1;
        }
    }
    inputs
}
