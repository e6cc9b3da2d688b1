//! Finds the programs that cargo has built along with a test.

use std::{env, path::PathBuf};

/// A program such as `igra` or `examples/pay`. Cargo puts it into a folder above the test program.
pub fn program(name: &str) -> PathBuf {
    let own = env::current_exe().expect("a test is a program");
    let found = own.ancestors().map(|folder| folder.join(name)).find(|file| file.is_file());
    found.unwrap_or_else(|| panic!("{name} is missing: run `cargo build --workspace --bins --examples`"))
}
