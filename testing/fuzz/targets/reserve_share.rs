//! See [`igra_fuzz::reserve::share`].
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| igra_fuzz::reserve::share(bytes));
