//! Tests of the order of keys in a wallet.

use serde_json::{Value, json};

use crate::{
    SignerImages,
    group::validate::{group_of, validate},
    samples,
};

#[test]
fn a_group_without_the_order_of_its_expected_address_is_invalid() {
    let ordered = group_of(&samples::group(in_given_order).spec).unwrap();
    let expecting =
        |group: &mut Value| group["spec"]["expectedAddress"] = ordered.wallet().address().to_string().into();
    let checked = |group| validate(&group, Some(&samples::policy(|_| ())), &SignerImages::only("image"));

    assert_eq!(checked(samples::group(expecting)).unwrap_err()[0].field, "spec.expectedAddress");
    assert!(
        checked(samples::group(|group| {
            expecting(group);
            in_given_order(group);
        }))
        .is_ok()
    );
}

#[test]
fn a_predecessor_keeps_its_order_up_to_the_signers() {
    let ordered = group_of(&samples::group(in_given_order).spec).unwrap();
    let keys = ordered.wallet().keys();
    let next = samples::group(|group| {
        group["spec"]["predecessor"] = json!({"threshold": 2, "publicKeys": keys, "scriptOrder": keys})
    });

    let config = igra_config::PredecessorConfig::from(group_of(&next.spec).unwrap().predecessor().unwrap());

    assert_eq!(config.checked(ordered.network()).unwrap().id(), ordered.id());
}

fn in_given_order(group: &mut Value) {
    group["spec"]["scriptOrder"] = json!(["alpha", "beta", "gamma"]);
}
