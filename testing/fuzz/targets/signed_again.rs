//! See [`igra_fuzz::messages::signed_again`].
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| igra_fuzz::messages::signed_again(bytes));
