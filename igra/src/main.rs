//! `igra`: the command with which people make a group of signers on Kubernetes, look at it, and pay from it.
//!
//! It uses the kubeconfig, and reaches the signers through the API server. Installed as `kubectl-igra`, it is also
//! `kubectl igra`. It can also pay from signers that run without Kubernetes.

// These two do not panic if the reader has closed the pipe, as `head` does. Keys and manifests are written with the
// standard `print!`, because a command that has lost them must fail.
#[macro_use(eprintln, println)]
extern crate anstream;

mod access;
mod approve;
mod cluster;
mod confirm;
mod desk;
mod earlier;
mod fees;
mod follow;
mod halt;
mod init;
mod join;
mod keys;
mod manifest;
mod members;
mod passphrase;
mod pay;
mod payouts;
mod progress;
mod ready;
mod request;
mod restore;
mod rules;
mod signer;
mod status;

use std::process::ExitCode;

use clap::{CommandFactory, Parser, Subcommand, ValueEnum};
use clap_complete::{Shell, generate};

/// Make groups of signers on Kubernetes, look at them, and pay from them.
#[derive(Debug, Parser)]
#[command(name = "igra", version, arg_required_else_help = true)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Make a group: keys, backups, Secrets, a policy that pays nobody yet, and the signers.
    #[command(after_help = init::EXAMPLES)]
    Init(init::Init),
    /// Make one member's keys, or take them from a kaspawallet, and print its entry for `init`.
    #[command(after_help = join::EXAMPLES)]
    Join(join::Join),
    /// Bring a member's keys back from their backup.
    #[command(after_help = restore::EXAMPLES)]
    Restore(restore::Restore),
    /// Show a group: its members, its money, and the payments that wait.
    #[command(after_help = status::EXAMPLES)]
    Status(status::Status),
    /// Pay an address, or a whole list of payments.
    #[command(after_help = pay::EXAMPLES)]
    Pay(pay::Pay),
    /// Sign a payment request of somebody else, and send it if it has enough signatures.
    #[command(after_help = approve::EXAMPLES)]
    Approve(approve::Approve),
    /// Stop all payments now, at every member of this cluster.
    #[command(after_help = halt::EXAMPLES)]
    Halt(halt::Halt),
    /// Print a script with which a shell completes these commands.
    Completions { shell: Shell },
}

/// How results are printed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Output {
    /// For people.
    #[default]
    Text,
    /// For programs.
    Json,
}

fn main() -> ExitCode {
    igra_keys::forbid_core_dumps();
    let done = match Cli::parse().command {
        Command::Init(init) => block_on(init.run()),
        Command::Join(join) => block_on(join.run()),
        Command::Restore(restore) => block_on(restore.run()),
        Command::Status(status) => block_on(status.run()),
        Command::Pay(pay) => block_on(pay.run()),
        Command::Approve(approve) => block_on(approve.run()),
        Command::Halt(halt) => block_on(halt.run()),
        Command::Completions { shell } => {
            let mut script = Vec::new();
            generate(shell, &mut Cli::command(), "igra", &mut script);
            println!("{}", String::from_utf8_lossy(&script).trim_end());
            Ok(())
        }
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {}", progress::lines_as_text(&in_words(&error)));
            ExitCode::FAILURE
        }
    }
}

/// The error and its causes. Only the message is taken from an answer of the API server.
fn in_words(error: &anyhow::Error) -> String {
    let mut words = Vec::new();
    for cause in error.chain() {
        if let Some(kube::Error::Api(status)) = cause.downcast_ref() {
            words.push(status.message.clone());
            break;
        }
        words.push(cause.to_string());
    }
    words.join(": ")
}

fn block_on(work: impl Future<Output = anyhow::Result<()>>) -> anyhow::Result<()> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(work)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }
}
