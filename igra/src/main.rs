//! `igra`: the command with which people make a group of signers on Kubernetes, look at it, and pay from it.
//!
//! It uses the kubeconfig, and reaches the signers through the API server. Installed as `kubectl-igra`, it is also
//! `kubectl igra`. With `--url` it also works with signers that run without Kubernetes.

// These two do not panic if the reader has closed the pipe, as `head` does. Keys and manifests are written with the
// standard `print!`, because a command that has lost them must fail.
#[macro_use(eprintln, println)]
extern crate anstream;

mod access;
mod admin;
mod applied;
mod approve;
mod audit;
mod backup;
mod beside;
mod budget;
mod cancel;
mod card;
mod cluster;
mod confirm;
mod desk;
mod earlier;
mod fees;
mod follow;
mod group_answer;
mod group_file;
mod halt;
mod history;
mod init;
mod join;
mod keygen;
mod keys;
mod manifest;
mod members;
mod moving;
mod output;
mod own_key;
mod owners;
mod passphrase;
mod pay;
mod payouts;
mod policy;
mod progress;
mod reach;
mod ready;
mod recover;
mod relay;
mod request;
mod restore;
mod resume;
mod rules;
mod rulings;
mod signer;
mod statement;
mod status;
mod suspension;
mod token;
mod url;
mod web;
mod why;

use clap::{CommandFactory, Parser, Subcommand};
use clap_complete::{Shell, generate};
use std::process::ExitCode;

use crate::output::in_words;

/// Make groups of signers on Kubernetes, look at them, and pay from them.
#[derive(Debug, Parser)]
#[command(name = "igra", version = igra_version::VERSION, arg_required_else_help = true)]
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
    /// Save what a lost cluster needs besides the keys, now or on a schedule.
    #[command(after_help = backup::EXAMPLES)]
    Backup(backup::BackUp),
    /// Make a lost group again, from such a backup and the backups of its keys.
    #[command(after_help = recover::EXAMPLES)]
    Recover(recover::Recover),
    /// Move the coins and the history of a group to its successor, to replace members.
    #[command(after_help = moving::EXAMPLES)]
    Move(moving::Move),
    /// Show a group: its members, its money, and the payments that wait.
    #[command(after_help = status::EXAMPLES)]
    Status(status::Status),
    /// Pay an address, or a whole list of payments.
    #[command(after_help = pay::EXAMPLES)]
    Pay(pay::Pay),
    /// Sign a payment request of somebody else, or say yes to a payment that the group holds.
    #[command(after_help = approve::EXAMPLES)]
    Approve(approve::Approve),
    /// Show which payments are held and for whom, and the guardians' stops.
    #[command(after_help = rulings::held::EXAMPLES)]
    Held(rulings::held::Held),
    /// Stop one payment, as a guardian.
    #[command(after_help = rulings::stop::REFUSE_EXAMPLES)]
    Refuse(rulings::stop::Refuse),
    /// Stop all payments, as a guardian, until a policy lifts that.
    #[command(after_help = rulings::stop::FREEZE_EXAMPLES)]
    Freeze(rulings::stop::Freeze),
    /// Create the key of an owner, a guardian or an administrator.
    #[command(after_help = keygen::EXAMPLES)]
    Keygen(keygen::Keygen),
    /// Sign a policy as one of its owners, or confirm it at the members.
    #[command(subcommand)]
    Policy(policy::Policy),
    /// Give a group owners, of whom several must sign each policy.
    #[command(subcommand)]
    Owners(owners::Owners),
    /// Stop all payments now, at every member of this cluster.
    #[command(after_help = halt::EXAMPLES)]
    Halt(halt::Halt),
    /// Let the halted members of this cluster go on.
    #[command(after_help = resume::EXAMPLES)]
    Resume(resume::Resume),
    /// Say what a payment waits for.
    #[command(after_help = why::EXAMPLES)]
    Why(why::Why),
    /// Ask the members of this cluster never to make a payment.
    #[command(after_help = cancel::EXAMPLES)]
    Cancel(cancel::Cancel),
    /// Show how much the group may still pay.
    #[command(after_help = budget::EXAMPLES)]
    Budget(budget::Budget),
    /// List the deposits, payments and fees of a period, between its opening and its closing balance.
    #[command(after_help = statement::EXAMPLES)]
    Statement(statement::Statement),
    /// Show a member's audit log.
    #[command(after_help = audit::EXAMPLES)]
    Audit(audit::Audit),
    /// Deliver the Hyperlane messages of another chain to the group. It needs no key.
    #[command(after_help = relay::EXAMPLES)]
    Relay(relay::Relay),
    /// Make your tokens and your approver key for a group that exists.
    #[command(after_help = card::EXAMPLES)]
    Access(card::NewCard),
    /// List, add and remove the tokens of people and programs.
    #[command(after_help = token::EXAMPLES)]
    Token(token::Token),
    /// Print a script with which a shell completes these commands.
    Completions { shell: Shell },
}

fn main() -> ExitCode {
    igra_keys::forbid_core_dumps();
    let done = match Cli::parse().command {
        Command::Init(init) => block_on(init.run()),
        Command::Join(join) => block_on(join.run()),
        Command::Restore(restore) => block_on(restore.run()),
        Command::Backup(backup) => block_on(backup.run()),
        Command::Recover(recover) => block_on(recover.run()),
        Command::Move(moving) => block_on(moving.run()),
        Command::Status(status) => block_on(status.run()),
        Command::Pay(pay) => block_on(pay.run()),
        Command::Approve(approve) => block_on(approve.run()),
        Command::Held(held) => block_on(held.run()),
        Command::Refuse(refuse) => block_on(refuse.run()),
        Command::Freeze(freeze) => block_on(freeze.run()),
        Command::Keygen(keygen) => keygen.run(),
        Command::Policy(policy) => block_on(policy.run()),
        Command::Owners(owners) => block_on(owners.run()),
        Command::Halt(halt) => block_on(halt.run()),
        Command::Resume(resume) => block_on(resume.run()),
        Command::Why(why) => block_on(why.run()),
        Command::Cancel(cancel) => block_on(cancel.run()),
        Command::Budget(budget) => block_on(budget.run()),
        Command::Statement(statement) => block_on(statement.run()),
        Command::Audit(audit) => block_on(audit.run()),
        Command::Relay(relay) => block_on(relay.run()),
        Command::Access(card) => block_on(card.run()),
        Command::Token(token) => block_on(token.run()),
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

    #[test]
    fn every_command_takes_the_group_as_an_option() {
        let (cli, needs_no_group) =
            (Cli::command(), ["completions", "policy", "sign", "owners", "relay", "keygen"]);
        let inner = ["policy", "owners"]
            .into_iter()
            .flat_map(|name| cli.find_subcommand(name).unwrap().get_subcommands());
        for command in
            cli.get_subcommands().chain(inner).filter(|command| !needs_no_group.contains(&command.get_name()))
        {
            assert!(
                command.get_arguments().any(|argument| argument.get_long() == Some("group")),
                "{command}"
            );
        }
    }
}
