//! The command line. Each command has a module under its own name.

mod access;
mod approve;
mod audit;
mod backup;
mod budget;
mod cancel;
mod check;
mod completions;
mod database;
mod deposits;
mod freeze;
mod halt;
mod held;
mod init;
mod join;
mod keygen;
mod keys;
mod r#move;
mod owners;
mod pay;
mod policy;
mod recover;
mod refuse;
mod relay;
mod reserve;
mod restore;
mod resume;
mod statement;
mod status;
mod token;
mod why;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

/// The commands as `igra --help` lists them.
const TASKS: [(&str, &[&str]); 9] = [
    ("Set up a group", &["init", "check", "join", "policy", "owners", "keys"]),
    ("Grant access to people and applications", &["access", "token", "keygen"]),
    ("Pay", &["pay", "approve", "cancel", "relay"]),
    ("Receive", &["deposits"]),
    ("Limit the loss from stolen keys", &["reserve"]),
    ("Inspect", &["status", "why", "held", "budget", "statement", "audit"]),
    ("Stop payments", &["halt", "resume", "freeze", "refuse"]),
    ("Back up, recover and move", &["backup", "restore", "recover", "database", "move"]),
    ("Shell", &["completions"]),
];

/// Create, inspect and pay from Kaspa multisig wallets whose signers run on Kubernetes.
#[derive(Debug, Parser)]
#[command(name = "igra", version = igra_version::VERSION, arg_required_else_help = true)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Create a group: keys, key backups, Secrets, signers and a policy that allows no recipient yet.
    #[command(after_help = init::EXAMPLES)]
    Init(init::Init),
    /// Check that a group, its manifests or its key backups are fit for production.
    #[command(after_help = check::EXAMPLES)]
    Check(check::Check),
    /// Create one member's keys, or import its kaspawallet key, and print its member entry for `init`.
    #[command(after_help = join::EXAMPLES)]
    Join(join::Join),
    /// Restore a member's Secret from its key backup.
    #[command(after_help = restore::EXAMPLES)]
    Restore(restore::Restore),
    /// Back up a group's resources, payment history and audit logs (no keys), once or on a schedule.
    #[command(after_help = backup::EXAMPLES)]
    Backup(backup::BackUp),
    /// Recover a lost group from a backup and its key backups.
    #[command(after_help = recover::EXAMPLES)]
    Recover(recover::Recover),
    /// Save members' databases, restore one, or rescue them from PVCs that are being deleted.
    #[command(after_help = database::EXAMPLES)]
    Database(database::Database),
    /// Move a group's funds and payment history to a successor group, to replace members.
    #[command(after_help = r#move::EXAMPLES)]
    Move(r#move::Move),
    /// Show a group's members, funds and waiting payments.
    #[command(after_help = status::EXAMPLES)]
    Status(status::Status),
    /// Pay one address, or a list of payments from a file.
    #[command(after_help = pay::EXAMPLES)]
    Pay(pay::Pay),
    /// Sign another person's payment request, or approve a held payment.
    #[command(after_help = approve::EXAMPLES)]
    Approve(approve::Approve),
    /// Derive a deposit address for each customer, and collect the funds at those addresses.
    #[command(subcommand, after_help = deposits::EXAMPLES)]
    Deposits(deposits::Deposits),
    /// Keep most funds in a reserve that stolen online keys cannot empty (optional, unaudited).
    #[command(subcommand, after_help = reserve::EXAMPLES)]
    Reserve(reserve::Reserve),
    /// List held payments, the approvals that they need, and guardians' vetoes and freezes.
    #[command(after_help = held::EXAMPLES)]
    Held(held::Held),
    /// Veto one payment, as a guardian.
    #[command(after_help = refuse::EXAMPLES)]
    Refuse(refuse::Refuse),
    /// Freeze all payments, as a guardian, until a policy lifts the freeze.
    #[command(after_help = freeze::EXAMPLES)]
    Freeze(freeze::Freeze),
    /// Create the key of an owner, a guardian or an administrator.
    #[command(after_help = keygen::EXAMPLES)]
    Keygen(keygen::Keygen),
    /// Sign a policy as an owner, or confirm a signed policy at the members.
    #[command(subcommand, after_help = policy::EXAMPLES)]
    Policy(policy::Policy),
    /// Set a group's owners, several of whom must sign each policy.
    #[command(subcommand, after_help = owners::EXAMPLES)]
    Owners(owners::Owners),
    /// Wrap the members' keys with Vault, so that their Secrets hold only ciphertexts.
    #[command(subcommand, after_help = keys::EXAMPLES)]
    Keys(keys::Keys),
    /// Halt the members, to stop all payments immediately.
    #[command(after_help = halt::EXAMPLES)]
    Halt(halt::Halt),
    /// Resume halted members, so that they sign again.
    #[command(after_help = resume::EXAMPLES)]
    Resume(resume::Resume),
    /// Explain what a payment is waiting for.
    #[command(after_help = why::EXAMPLES)]
    Why(why::Why),
    /// Ask the members to cancel a payment, so that it is never paid.
    #[command(after_help = cancel::EXAMPLES)]
    Cancel(cancel::Cancel),
    /// Show the remaining amount of each spending limit.
    #[command(after_help = budget::EXAMPLES)]
    Budget(budget::Budget),
    /// List the deposits, payments and fees of a period, with its opening and closing balances.
    #[command(after_help = statement::EXAMPLES)]
    Statement(statement::Statement),
    /// Show a member's audit log.
    #[command(after_help = audit::EXAMPLES)]
    Audit(audit::Audit),
    /// Run a relayer that delivers Hyperlane messages from another chain to the group (needs no key).
    #[command(after_help = relay::EXAMPLES)]
    Relay(relay::Relay),
    /// Create your tokens and approver key for an existing group, and print an access request.
    #[command(after_help = access::EXAMPLES)]
    Access(access::Access),
    /// List, add and remove the API tokens of people and applications.
    #[command(after_help = token::EXAMPLES)]
    Token(token::Token),
    /// Print a shell completion script.
    #[command(after_help = completions::EXAMPLES)]
    Completions(completions::Completions),
}

/// Reads the arguments, and runs their command.
pub async fn run() -> anyhow::Result<()> {
    match Cli::from_arg_matches(&with_tasks(Cli::command()).get_matches())?.command {
        Command::Init(command) => command.run().await,
        Command::Check(command) => command.run().await,
        Command::Join(command) => command.run().await,
        Command::Restore(command) => command.run().await,
        Command::Backup(command) => command.run().await,
        Command::Recover(command) => command.run().await,
        Command::Database(command) => command.run().await,
        Command::Move(command) => command.run().await,
        Command::Status(command) => command.run().await,
        Command::Pay(command) => command.run().await,
        Command::Approve(command) => command.run().await,
        Command::Deposits(command) => command.run().await,
        Command::Reserve(command) => command.run().await,
        Command::Held(command) => command.run().await,
        Command::Refuse(command) => command.run().await,
        Command::Freeze(command) => command.run().await,
        Command::Keygen(command) => command.run(),
        Command::Policy(policy::Policy::Sign(command)) => command.run(),
        Command::Policy(policy::Policy::Confirm(command)) => command.run().await,
        Command::Owners(owners::Owners::Set(command)) => command.run().await,
        Command::Keys(command) => command.run().await,
        Command::Halt(command) => command.run().await,
        Command::Resume(command) => command.run().await,
        Command::Why(command) => command.run().await,
        Command::Cancel(command) => command.run().await,
        Command::Budget(command) => command.run().await,
        Command::Statement(command) => command.run().await,
        Command::Audit(command) => command.run().await,
        Command::Relay(command) => command.run().await,
        Command::Access(command) => command.run().await,
        Command::Token(command) => command.run().await,
        Command::Completions(command) => command.run(Cli::command()),
    }
}

/// clap has no headings for commands, so this writes their list itself.
fn with_tasks(cli: clap::Command) -> clap::Command {
    let (heading, literal) = (cli.get_styles().get_header(), cli.get_styles().get_literal());
    let mut template = "{about}\n\n{usage-heading} {usage}\n".to_owned();
    for (task, names) in TASKS {
        template += &format!("\n{heading}{task}:{heading:#}\n");
        for (name, about) in
            names.iter().filter_map(|name| Some((name, cli.find_subcommand(name)?.get_about()?)))
        {
            template += &format!("  {literal}{name:<12}{literal:#} {about}\n");
        }
    }
    template += &format!(
        "\n{heading}Options:{heading:#}\n{{options}}\n\n`igra COMMAND --help` shows a command's flags and examples."
    );
    cli.help_template(template)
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
        let cli = Cli::command();
        let needs_no_group = [
            "completions",
            "policy",
            "sign",
            "owners",
            "keys",
            "relay",
            "keygen",
            "deposits",
            "rescue",
            "reserve",
        ];
        let inner = ["policy", "owners", "keys", "deposits"]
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

    #[test]
    fn every_command_has_a_task_and_an_example() {
        for command in Cli::command().get_subcommands() {
            let (name, examples) = (command.get_name(), command.get_after_help().unwrap().to_string());
            assert_eq!(TASKS.iter().filter(|(_, names)| names.contains(&name)).count(), 1, "{name}");
            assert!(examples.contains(&format!("igra {name}")), "{name}");
        }
    }
}
