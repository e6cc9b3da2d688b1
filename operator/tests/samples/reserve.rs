//! A reserve for any simnet group.

use igra_crds::{SignerGroup, convert::group_of};
use igra_group::{ReserveRule, SOMPI_PER_KAS, Sompi};
use igra_scripts::reserve::Reserve;

pub(crate) fn descriptor(group: &SignerGroup) -> Reserve {
    let frozen = Reserve::parse(include_bytes!("../../../releases/formats/0.2/reserve-1.json"));
    let mut parameters = frozen.expect("the frozen descriptor is valid").parameters().clone();
    parameters.group.bytes = group_of(&group.spec).expect("the group is valid").wallet().output_script();
    Reserve::new(parameters).expect("any group can have this reserve")
}

/// The block for the group's policy.
pub(crate) fn rule(group: &SignerGroup) -> ReserveRule {
    let marks = [100, 200, 300].map(|kas| Sompi(kas * SOMPI_PER_KAS));
    igra_config::reserve::rule(&descriptor(group), marks).expect("the marks ascend")
}
