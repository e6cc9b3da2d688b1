//! See [`igra_fuzz::sources::hyperlane`].
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| igra_fuzz::sources::hyperlane(bytes));
