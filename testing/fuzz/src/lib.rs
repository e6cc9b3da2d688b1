//! The checks of the fuzz targets: one function for each target, which takes any bytes. The ordinary tests run the same
//! functions over `corpus/` and `regressions/`.

pub mod bounds;
pub mod keys;
pub mod listener;
pub mod messages;
pub mod owners;
pub mod records;
pub mod reserve;
pub mod signing;
pub mod sources;
pub mod talk;
pub mod tx;
pub mod world;

/// The targets of `igra-core`; those of `igra-tx` are in [`tx::TARGETS`].
pub const CORE_TARGETS: [bounds::Target; 5] = [
    ("envelope", messages::envelope),
    ("signed_again", messages::signed_again),
    ("body", messages::body),
    ("rows", records::rows),
    ("talk", talk::talk),
];
