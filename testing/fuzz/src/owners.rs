//! The fuzz check for signed policies.

use std::sync::LazyLock;

use igra_config::SignedPolicy;

use super::bounds::Target;

pub const TARGETS: [Target; 1] = [("signed_policy", signed_policy)];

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

fn parse(bytes: &[u8]) -> Option<SignedPolicy> {
    SignedPolicy::parse("signed-policy.yaml".as_ref(), bytes).ok()
}
