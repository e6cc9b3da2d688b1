//! `igra completions`: prints a script with which a shell completes the commands.

use clap::Args;
use clap_complete::{Shell, generate};

pub const EXAMPLES: &str = "Examples:
  source <(igra completions bash)
  igra completions zsh > ~/.zfunc/_igra";

#[derive(Args, Debug)]
pub struct Completions {
    shell: Shell,
}

impl Completions {
    pub fn run(self, mut cli: clap::Command) -> anyhow::Result<()> {
        let mut script = Vec::new();
        generate(self.shell, &mut cli, "igra", &mut script);
        println!("{}", String::from_utf8_lossy(&script).trim_end());
        Ok(())
    }
}
