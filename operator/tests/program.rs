//! Tests the program `igra-operator`. Because of this file, `cargo test` builds the program, which the tests of
//! releases run too.

use std::process::Command;

#[test]
fn the_program_names_its_version() {
    let output = Command::new(env!("CARGO_BIN_EXE_igra-operator")).arg("--version").output().unwrap();

    let printed = String::from_utf8(output.stdout).unwrap();
    assert!(printed.starts_with(concat!("igra-operator ", env!("CARGO_PKG_VERSION"), " (")), "{printed}");
}
