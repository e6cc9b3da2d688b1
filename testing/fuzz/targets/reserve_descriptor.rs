//! See [`igra_fuzz::reserve::descriptor`].
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| igra_fuzz::reserve::descriptor(bytes));
