//! Finds the commit from which the programs are built. `IGRA_COMMIT` names it where git cannot, for example in Docker.

use std::{env, process::Command};

fn main() {
    println!("cargo:rerun-if-env-changed=IGRA_COMMIT");
    let given = env::var("IGRA_COMMIT").ok().filter(|commit| !commit.is_empty());
    // A development build names none, or each commit would have all programs and their tests linked again.
    let is_release = env::var("PROFILE").is_ok_and(|profile| profile == "release");
    let commit = given.or_else(|| if is_release { head() } else { Some("development build".to_owned()) });
    println!("cargo:rustc-env=IGRA_COMMIT={}", commit.as_deref().unwrap_or("unknown commit"));
}

fn head() -> Option<String> {
    // Git writes this file whenever HEAD moves.
    println!("cargo:rerun-if-changed={}", git(&["rev-parse", "--git-path", "logs/HEAD"])?);
    git(&["rev-parse", "--short=12", "HEAD"])
}

fn git(arguments: &[&str]) -> Option<String> {
    let done = Command::new("git").args(arguments).output().ok().filter(|done| done.status.success())?;
    Some(String::from_utf8(done.stdout).ok()?.trim().to_owned())
}
