//! See [`igra_fuzz::messages::envelope`].
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| igra_fuzz::messages::envelope(bytes));
