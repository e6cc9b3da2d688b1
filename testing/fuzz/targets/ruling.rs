//! See [`igra_fuzz::owners::ruling`].
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| igra_fuzz::owners::ruling(bytes));
