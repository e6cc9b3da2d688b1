//! Starts the built program. Because this file exists, `cargo test` builds it for the scenarios of other packages too.

use std::process::Command;

#[test]
fn the_program_names_its_version() {
    let output = Command::new(env!("CARGO_BIN_EXE_igra")).arg("--version").output().unwrap();

    let text = String::from_utf8(output.stdout).unwrap();
    assert!(text.starts_with(concat!("igra ", env!("CARGO_PKG_VERSION"), " (")), "{text}");
}
