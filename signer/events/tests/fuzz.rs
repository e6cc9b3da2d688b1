//! Runs the fuzz targets of this crate again, on every input that is kept for them.

#[path = "../../../fuzz/src/bounds.rs"]
mod bounds;
#[path = "../../../fuzz/src/replay.rs"]
mod replay;
#[path = "../../../fuzz/src/sources.rs"]
mod sources;

#[test]
fn every_input_that_is_kept_for_a_target_of_sources_passes() {
    for (target, check) in sources::TARGETS {
        assert!(replay::replay(target, check) > 0, "no input is kept for {target}");
    }
}
