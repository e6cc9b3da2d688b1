//! See [`igra_fuzz::sources::submission`].
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| igra_fuzz::sources::submission(bytes));
