//! The fuzz checks for policies, and for what people sign.

use std::sync::LazyLock;

use igra_config::{Approver, ApproverScheme, PolicyFile, SignedPolicy};
use igra_core::Ruling;
use igra_keys::test_keys::{group, schnorr_key};

use super::bounds::Target;

pub const TARGETS: [Target; 3] = [("signed_policy", signed_policy), ("policy", policy), ("ruling", ruling)];

static SIGNED: LazyLock<SignedPolicy> = LazyLock::new(|| {
    parse(include_bytes!("../corpus/signed_policy/two_of_two")).expect("the corpus has a signed policy")
});

/// A `signed-policy.yaml`. The owners in the corpus have signed only one text.
pub fn signed_policy(bytes: &[u8]) {
    let Some(signed) = parse(bytes) else { return };
    assert_eq!(
        parse(signed.to_yaml().as_bytes()).as_ref(),
        Some(&signed),
        "a member stores what it has read"
    );
    if let Ok(rules) = signed.rules("signed-policy.yaml".as_ref()) {
        assert!(rules.loosens(&rules).is_empty());
    }
    let is_theirs = signed.binding().owners == SIGNED.binding().owners;
    assert!(!is_theirs || signed.signed_by().is_empty() || signed.hash() == SIGNED.hash());
}

/// A `policy.yaml`.
pub fn policy(bytes: &[u8]) {
    let parse = |bytes: &[u8]| PolicyFile::parse("policy.yaml".as_ref(), bytes).ok();
    let Some(policy) = parse(bytes) else { return };
    assert_eq!(parse(policy.to_yaml().as_bytes()).as_ref(), Some(&policy), "owners sign what they have read");
    assert_eq!(policy.loosens(&policy), [""; 0]);
    let stored = borsh::to_vec(&policy.restrictions).expect("a vector takes all bytes");
    assert_eq!(borsh::from_slice(&stored).ok(), Some(policy.restrictions), "the baseline is stored whole");
}

/// A body of `POST /v1/rulings`. Anna has signed only the two in the corpus.
pub fn ruling(bytes: &[u8]) {
    let parse = |bytes: &[u8]| serde_json::from_slice::<Ruling>(bytes).ok();
    let Some(ruling) = parse(bytes) else { return };
    let sent = borsh::to_vec(&ruling).expect("a vector takes all bytes");
    assert_eq!(borsh::from_slice(&sent).ok().as_ref(), Some(&ruling), "peers get what the person sent");
    let signed = [include_bytes!("../corpus/ruling/yes").as_slice(), include_bytes!("../corpus/ruling/stop")];
    let is_hers = signed.into_iter().filter_map(parse).any(|signed| signed.says == ruling.says);
    assert!(is_hers || !is_signed_by_anna(&ruling));
}

pub fn is_signed_by_anna(ruling: &Ruling) -> bool {
    let public_key = igra_keys::ApproverKey::Schnorr(schnorr_key(11)).public_key();
    ruling.is_signed_by(
        &Approver { name: "anna".to_owned(), scheme: ApproverScheme::Schnorr, public_key },
        group().id(),
    )
}

fn parse(bytes: &[u8]) -> Option<SignedPolicy> {
    SignedPolicy::parse("signed-policy.yaml".as_ref(), bytes).ok()
}
