//! Asks the user before money moves.

use std::io::IsTerminal;

use anyhow::{Result, ensure};

/// Fails unless the user agrees, now or with `--yes`.
pub fn ask(question: &str, yes: bool) -> Result<()> {
    if yes {
        return Ok(());
    }
    ensure!(
        std::io::stdin().is_terminal(),
        "cannot ask for confirmation because standard input is not a terminal: add --yes if you agree"
    );
    eprint!("{question} [y/N] ");
    let mut answer = String::new();
    std::io::stdin().read_line(&mut answer)?;
    ensure!(matches!(answer.trim(), "y" | "Y" | "yes"), "aborted: you did not confirm");
    Ok(())
}
