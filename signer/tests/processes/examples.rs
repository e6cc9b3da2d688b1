//! Tests the examples in `signer/examples` that need no Kaspa node. `igra-devnet` tests the other one.

use igra_test_kit::examples::prints_what_its_head_says;

#[test]
fn every_example_prints_what_its_head_says() {
    for name in ["standalone_service", "embedded_coordinator", "custom_event_source"] {
        prints_what_its_head_says(format!("examples/{name}.rs").as_ref());
    }
}
