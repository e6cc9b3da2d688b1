//! Tests with LayerZero's published vector, and with the example of the reference. It has attestations of the required
//! verifier and of one of two optional ones.

use igra_config::SourceKind;

use super::*;
use crate::{
    Submission,
    test_kit::{self, NOW, SPOILED, each_byte_changed, policy, sign, validator},
};

#[test]
fn the_published_guid_fits_its_header() {
    let packet = format!("01{:016x}{:08x}{:064x}{:08x}{:064x}", 0x1234, 1, 3, 2, 4);
    let mut packet =
        hex::decode(packet + "4e80f6fdccb10b2634b15fd900819c9d609ae2c61047ed47718f1dcca05587e4").unwrap();
    assert_eq!(Packet::parse(&packet).map(|packet| packet.nonce), Ok(0x1234));
    packet[8] += 1;
    assert!(Packet::parse(&packet).is_err());
}

#[test]
fn the_example_pays_its_amount() {
    assert_eq!(verify(|_, _| ()), Ok("40".to_owned()));
}

#[test]
fn no_byte_of_a_packet_or_of_its_proof_can_be_changed() {
    for packet in each_byte_changed(&example().packet.0) {
        assert!(verify(|delivery, _| delivery.packet = packet).is_err());
    }
    for at in 0..2 {
        for signatures in each_byte_changed(&example().attestations[at].signatures.0) {
            assert!(verify(|delivery, _| delivery.attestations[at].signatures = signatures).is_err());
        }
        assert!(verify(|delivery, _| delivery.attestations[at].confirmations += 1).is_err());
        assert!(verify(|delivery, _| delivery.attestations[at].expiration += 1).is_err());
    }
}

#[test]
fn a_high_s_a_signer_twice_and_one_signature_too_few_are_refused() {
    for (spoil, code) in SPOILED {
        assert_eq!(verify(|delivery, _| spoil(&mut delivery.attestations[0].signatures.0)), Err(code));
    }
}

#[test]
fn each_required_verifier_and_enough_optional_ones_must_attest() {
    for missing in 0..2 {
        assert_eq!(
            verify(|delivery, _| drop(delivery.attestations.remove(missing))),
            Err(VerifyCode::TooFewSignatures)
        );
    }
    let twice = verify(|delivery, source| {
        source.optional_threshold = 2;
        delivery.attestations.push(delivery.attestations[1].clone());
    });
    assert_eq!(twice, Err(VerifyCode::TooFewSignatures));
}

#[test]
fn a_packet_or_an_attestation_for_other_settings_is_refused() {
    assert_eq!(verify(|_, source| source.origin += 1), Err(VerifyCode::UnknownRoute));
    assert_eq!(verify(|_, source| source.destination += 1), Err(VerifyCode::UnknownRoute));
    assert_eq!(verify(|_, source| source.sender.0[31] ^= 1), Err(VerifyCode::UnknownRoute));
    assert_eq!(verify(|_, source| source.receiver.0[31] ^= 1), Err(VerifyCode::UnknownRoute));
    assert_eq!(verify(|_, source| source.first_nonce += 1), Err(VerifyCode::NonceTooLow));
    assert_eq!(verify(|_, source| source.vid += 1), Err(VerifyCode::TooFewSignatures));
    assert_eq!(verify(|_, source| source.target.0[0] ^= 1), Err(VerifyCode::TooFewSignatures));
    assert_eq!(verify(|_, source| source.confirmations += 1), Err(VerifyCode::TooFewSignatures));
}

#[test]
fn an_attestation_must_arrive_before_it_expires() {
    assert!(signed_again(|delivery| delivery.attestations[0].expiration = NOW.0 + 1).is_ok());
    assert_eq!(
        signed_again(|delivery| delivery.attestations[0].expiration = NOW.0),
        Err(VerifyCode::AttestationExpired)
    );
}

#[test]
fn a_recipient_on_an_evm_network_is_refused() {
    assert_eq!(
        signed_again(|delivery| delivery.packet.0[113..125].fill(0)),
        Err(VerifyCode::InvalidRecipient)
    );
}

fn signed_again(change: fn(&mut Delivery)) -> Result<String, VerifyCode> {
    verify(|delivery, source| {
        change(delivery);
        (source.verifiers[0].signers, source.optional_threshold) = (vec![validator(1), validator(2)], 0);
        let hash =
            Packet::parse(&delivery.packet.0).unwrap().instruction_hash(&delivery.attestations[0], source);
        delivery.attestations[0].signatures.0 = [sign(1, &hash), sign(2, &hash)].concat();
    })
}

/// Changes the example or its source, and returns the KAS that it pays.
fn verify(change: impl FnOnce(&mut Delivery, &mut LayerZeroSource)) -> Result<String, VerifyCode> {
    let (mut policy, mut delivery) = (policy(), example());
    let SourceKind::LayerZero(source) = &mut policy.sources[3].kind else {
        panic!("the source is another kind")
    };
    change(&mut delivery, source);
    test_kit::verify(&policy, Submission::LayerZero(delivery)).map(|event| event.payment.amount.to_kas())
}

fn example() -> Delivery {
    let Submission::LayerZero(delivery) = test_kit::example("layerzero") else {
        panic!("the example is another kind")
    };
    delivery
}
