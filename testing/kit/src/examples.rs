//! Runs an example, and compares what it prints with what its head says that it prints.

use std::{fs, path::Path, process::Command};

use crate::built;

/// The example in this file, which cargo has built along with the tests.
pub fn prints_what_its_head_says(file: &Path) {
    let name = file.file_stem().expect("an example has a name");
    let program = built::program(&format!("examples/{}", name.display()));

    let done = Command::new(program).output().expect("the example starts");

    let (printed, told) = (String::from_utf8_lossy(&done.stdout), String::from_utf8_lossy(&done.stderr));
    assert!(done.status.success(), "{name:?} failed\n{printed}{told}");
    let text = fs::read_to_string(file).expect("the example's file is there");
    assert_eq!(printed, head(&text), "{name:?} prints something else than its head says\n{told}");
}

/// The first block of text in an example's head.
fn head(text: &str) -> String {
    let (_, block) = text.split_once("//! ```text\n").expect("the head shows what is printed");
    let lines = block.lines().take_while(|line| *line != "//! ```");
    lines.map(|line| format!("{}\n", line.strip_prefix("//! ").unwrap_or_default())).collect()
}
