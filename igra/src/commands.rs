//! The command line. Each command has a module under its own name.

mod access;
mod approve;
mod audit;
mod backup;
mod budget;
mod cancel;
mod completions;
mod freeze;
mod halt;
mod held;
mod init;
mod join;
mod keygen;
mod r#move;
mod owners;
mod pay;
mod policy;
mod recover;
mod refuse;
mod relay;
mod restore;
mod resume;
mod statement;
mod status;
mod token;
mod why;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

/// The commands as `igra --help` lists them.
const TASKS: [(&str, &[&str]); 7] = [
    ("Set up a group", &["init", "join", "policy", "owners"]),
    ("Give people and programs access", &["access", "token", "keygen"]),
    ("Pay", &["pay", "approve", "cancel", "relay"]),
    ("Inspect", &["status", "why", "held", "budget", "statement", "audit"]),
    ("Stop payments", &["halt", "resume", "freeze", "refuse"]),
    ("Back up, recover and move", &["backup", "restore", "recover", "move"]),
    ("Shell", &["completions"]),
];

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
    #[command(after_help = r#move::EXAMPLES)]
    Move(r#move::Move),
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
    #[command(after_help = held::EXAMPLES)]
    Held(held::Held),
    /// Stop one payment, as a guardian.
    #[command(after_help = refuse::EXAMPLES)]
    Refuse(refuse::Refuse),
    /// Stop all payments, as a guardian, until a policy lifts that.
    #[command(after_help = freeze::EXAMPLES)]
    Freeze(freeze::Freeze),
    /// Create the key of an owner, a guardian or an administrator.
    #[command(after_help = keygen::EXAMPLES)]
    Keygen(keygen::Keygen),
    /// Sign a policy as one of its owners, or confirm it at the members.
    #[command(subcommand, after_help = policy::EXAMPLES)]
    Policy(policy::Policy),
    /// Give a group owners, of whom several must sign each policy.
    #[command(subcommand, after_help = owners::EXAMPLES)]
    Owners(owners::Owners),
    /// Stop all payments now.
    #[command(after_help = halt::EXAMPLES)]
    Halt(halt::Halt),
    /// Let halted members sign again.
    #[command(after_help = resume::EXAMPLES)]
    Resume(resume::Resume),
    /// Say what a payment waits for.
    #[command(after_help = why::EXAMPLES)]
    Why(why::Why),
    /// Ask the members never to make a payment.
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
    #[command(after_help = access::EXAMPLES)]
    Access(access::Access),
    /// List, add and remove the tokens of people and programs.
    #[command(after_help = token::EXAMPLES)]
    Token(token::Token),
    /// Print a script with which a shell completes these commands.
    #[command(after_help = completions::EXAMPLES)]
    Completions(completions::Completions),
}

/// Reads the arguments, and runs their command.
pub async fn run() -> anyhow::Result<()> {
    match Cli::from_arg_matches(&with_tasks(Cli::command()).get_matches())?.command {
        Command::Init(command) => command.run().await,
        Command::Join(command) => command.run().await,
        Command::Restore(command) => command.run().await,
        Command::Backup(command) => command.run().await,
        Command::Recover(command) => command.run().await,
        Command::Move(command) => command.run().await,
        Command::Status(command) => command.run().await,
        Command::Pay(command) => command.run().await,
        Command::Approve(command) => command.run().await,
        Command::Held(command) => command.run().await,
        Command::Refuse(command) => command.run().await,
        Command::Freeze(command) => command.run().await,
        Command::Keygen(command) => command.run(),
        Command::Policy(policy::Policy::Sign(command)) => command.run(),
        Command::Policy(policy::Policy::Confirm(command)) => command.run().await,
        Command::Owners(owners::Owners::Set(command)) => command.run().await,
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

    #[test]
    fn every_command_has_a_task_and_an_example() {
        for command in Cli::command().get_subcommands() {
            let (name, examples) = (command.get_name(), command.get_after_help().unwrap().to_string());
            assert_eq!(TASKS.iter().filter(|(_, names)| names.contains(&name)).count(), 1, "{name}");
            assert!(examples.contains(&format!("igra {name}")), "{name}");
        }
    }
}
