//! The command line.

mod admin_commands;
mod approve;
mod audit;
mod budgets;
mod config;
mod connect;
mod debug;
mod halt;
mod keygen;
mod moving;
mod owners;
mod policy_file;
mod probe;
mod requests;
mod run;
mod socket;
mod table;
mod test;
mod token;
mod unpaid;

use std::{fmt::Display, process::ExitCode};

use clap::{CommandFactory, Parser, Subcommand, ValueEnum};
use clap_complete::{Shell, generate};
use igra_api::routes;
use serde::Serialize;

use self::connect::wait_for;

#[cfg(test)]
pub(crate) use {
    halt::tests::clear_halt,
    moving::tests::{print_history, read_cancelled},
};

/// Runs and administers the signer of one member of a Kaspa multisig group.
#[derive(Debug, Parser)]
#[command(name = "igra-signer", version = igra_version::VERSION, arg_required_else_help = true)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Runs the signer until SIGTERM or Ctrl-C.
    #[command(after_help = run::EXAMPLES)]
    Run(run::Run),
    /// Creates a signing key and a transport key, and prints the member entry for the group.
    #[command(after_help = keygen::EXAMPLES)]
    Keygen(keygen::Keygen),
    /// Creates an API token. Prints the token once, and its entry for tokens.yaml.
    #[command(after_help = token::EXAMPLES)]
    Token(token::NewToken),
    /// Checks or prints configuration files.
    #[command(subcommand)]
    Config(config::ConfigCommand),
    /// Prints the OpenAPI description that every signer serves as openapi.json.
    #[command(after_help = OPENAPI_EXAMPLES)]
    Openapi,
    /// Signs a payment request as one of the policy's approvers.
    #[command(after_help = approve::EXAMPLES)]
    Approve(approve::Approve),
    /// Shows how much of each spending limit is used, and when more becomes available.
    #[command(after_help = budgets::BUDGET_EXAMPLES)]
    Budget(admin_commands::Status),
    /// Shows what would happen to a payment request now, without changing anything.
    #[command(after_help = budgets::SIMULATE_EXAMPLES)]
    Simulate(budgets::Simulate),
    /// Shows the audit log, which records everything that concerns funds, or verifies its integrity.
    #[command(after_help = audit::EXAMPLES)]
    Audit(audit::Audit),
    /// Tells the local signer never to pay a request.
    #[command(after_help = admin_commands::CANCEL_EXAMPLES)]
    Cancel(admin_commands::ForEvent),
    /// Cancels a request, even if the signer has refused it or has not received it yet.
    #[command(after_help = admin_commands::FORBID_EXAMPLES)]
    Forbid(admin_commands::ForEvent),
    /// Declares vanished UTXOs lost, so that a request that depends on them can be paid from other UTXOs.
    #[command(after_help = admin_commands::LOST_EXAMPLES)]
    Lost(admin_commands::ForEvent),
    /// Marks a request as paid although no member's Kaspa node showed the payment, so that it is not paid again.
    #[command(after_help = admin_commands::PAID_EXAMPLES)]
    Paid(admin_commands::ForEvent),
    /// Releases requests that are held because the signer lacks part of the group's payment history.
    #[command(after_help = unpaid::EXAMPLES)]
    Unpaid(unpaid::Unpaid),
    /// Halts the local signer or all members of its group immediately, or shows or clears a halt.
    #[command(after_help = halt::EXAMPLES)]
    Halt(halt::Halt),
    /// Inspects payments and signing records, even while the signer runs, or backs up or compacts its database.
    #[command(subcommand, after_help = debug::EXAMPLES)]
    Debug(debug::Debug),
    /// Tests what a signer needs before it goes live: its Kaspa nodes, its disk and its peers.
    #[command(subcommand, after_help = test::EXAMPLES)]
    Test(test::Test),
    /// Serves a readiness probe for a Kaspa node, which succeeds only while the node has caught up.
    #[command(after_help = probe::EXAMPLES)]
    Probe(probe::Probe),
    /// Shows or ends the quarantine of the local signer.
    #[command(subcommand, after_help = admin_commands::QUARANTINE_EXAMPLES)]
    Quarantine(admin_commands::Quarantine),
    /// Pins the member's key to a set of owners, so that the member accepts only policies that they signed.
    #[command(after_help = owners::PIN_EXAMPLES)]
    Pin(owners::Pin),
    /// Shows or confirms the policy that the member's owners signed.
    #[command(subcommand, after_help = owners::POLICY_EXAMPLES)]
    Policy(owners::Policy),
    /// Shows or confirms the address to which the group's funds may move, or exports the payment history.
    #[command(subcommand, after_help = moving::SUCCESSOR_EXAMPLES)]
    Successor(moving::Successor),
    /// Shows or ends the local signer's wait for the predecessor's funds, or imports a payment history.
    #[command(subcommand, after_help = moving::PREDECESSOR_EXAMPLES)]
    Predecessor(moving::Predecessor),
    /// Joins standard input and output to the local signer's API socket. `igra` uses it in a member's pod.
    #[command(after_help = socket::EXAMPLES)]
    Socket(socket::Socket),
    /// Prints a shell completion script.
    #[command(after_help = COMPLETIONS_EXAMPLES)]
    Completions { shell: Shell },
}

const OPENAPI_EXAMPLES: &str = "Examples:
  igra-signer openapi > openapi.json";

const COMPLETIONS_EXAMPLES: &str = "Examples:
  source <(igra-signer completions bash)
  igra-signer completions zsh > ~/.zfunc/_igra-signer
  igra-signer completions fish > ~/.config/fish/completions/igra-signer.fish";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Output {
    /// Human-readable text.
    #[default]
    Text,
    /// Machine-readable JSON.
    Json,
}

impl Output {
    fn say(self, data: &impl Serialize, text: impl Display) -> anyhow::Result<()> {
        match self {
            Self::Text => table::say(text),
            Self::Json => table::say_json(data),
        }
    }
}

/// Runs the program. An error goes to stderr with its causes, in one line.
pub fn main() -> ExitCode {
    let done = match Cli::parse().command {
        Command::Run(run) => return run.run(),
        Command::Keygen(keygen) => keygen.run(),
        Command::Token(token) => token.run(),
        Command::Config(config) => config.run(),
        Command::Openapi => table::say_json(&crate::api::document()),
        Command::Approve(approve) => approve.run(),
        Command::Budget(status) => wait_for(budgets::budget(status)),
        Command::Simulate(simulate) => wait_for(simulate.run()),
        Command::Audit(audit) => audit.run(),
        Command::Cancel(order) => wait_for(order.send(routes::CANCEL)),
        Command::Forbid(order) => wait_for(order.send(routes::FORBID)),
        Command::Lost(order) => wait_for(order.send(routes::LOST)),
        Command::Paid(order) => wait_for(order.send(routes::PAID)),
        Command::Unpaid(order) => wait_for(order.run()),
        Command::Halt(halt) => wait_for(halt.run()),
        Command::Quarantine(quarantine) => wait_for(quarantine.run()),
        Command::Pin(pin) => pin.run(),
        Command::Policy(policy) => wait_for(policy.run()),
        Command::Successor(successor) => wait_for(successor.run()),
        Command::Predecessor(predecessor) => wait_for(predecessor.run()),
        Command::Debug(debug) => debug.run(),
        Command::Test(test) => test.run(),
        Command::Probe(probe) => wait_for(probe.run()),
        Command::Socket(socket) => socket.run(),
        Command::Completions { shell } => {
            let mut script = Vec::new();
            generate(shell, &mut Cli::command(), "igra-signer", &mut script);
            table::say(String::from_utf8_lossy(&script))
        }
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }

    #[test]
    fn every_command_shows_an_example() {
        for command in [
            "run",
            "keygen",
            "token",
            "openapi",
            "approve",
            "budget",
            "simulate",
            "audit",
            "cancel",
            "lost",
            "paid",
            "unpaid",
            "halt",
            "quarantine",
            "pin",
            "policy",
            "successor",
            "predecessor",
            "debug",
            "test",
            "probe",
            "completions",
        ] {
            let help =
                Cli::command().find_subcommand(command).unwrap().clone().render_long_help().to_string();
            assert!(help.contains(&format!("igra-signer {command}")), "{help}");
        }
    }
}
