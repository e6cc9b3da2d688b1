//! The command line. Each command has a module under its own name.

mod access;
mod approve;
mod backup;
mod cancel;
mod check;
mod database;
mod deposits;
mod freeze;
mod grammar;
mod halt;
mod init;
mod keys;
mod r#move;
mod pay;
mod policy;
mod recover;
mod relay;
mod reserve;
mod resume;
mod show;
mod status;
mod veto;
mod why;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

use crate::cluster::ClusterFlags;

/// The commands as `igra --help` lists them.
const TASKS: [(&str, &[&str]); 6] = [
    ("Set up a group", &["init", "check", "policy", "access", "keys"]),
    ("Pay", &["pay", "approve", "cancel"]),
    ("Inspect", &["status", "why", "show"]),
    ("Stop payments", &["halt", "resume", "freeze", "veto"]),
    ("Back up, recover and move", &["backup", "recover", "database", "move"]),
    ("Optional features", &["deposits", "reserve", "relay"]),
];

/// Create, inspect and pay from Kaspa multisig wallets whose signers run on Kubernetes.
#[derive(Debug, Parser)]
#[command(name = "igra", version = igra_version::VERSION, arg_required_else_help = true)]
struct Cli {
    /// As with kubectl, these flags may come before the command, to which clap passes them on.
    #[command(flatten)]
    _cluster: ClusterFlags,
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
    /// Add a recipient to a policy, sign or confirm a policy, or pin the members to its owners.
    #[command(subcommand, after_help = policy::EXAMPLES)]
    Policy(policy::Policy),
    /// Request, grant, list and revoke the access of people and applications.
    #[command(after_help = access::EXAMPLES)]
    Access(access::Access),
    /// Create a personal key or a member's keys, restore a member's keys, or wrap them with Vault.
    #[command(subcommand, after_help = keys::EXAMPLES)]
    Keys(keys::Keys),
    /// Pay one address, or a list of payments from a file.
    #[command(after_help = pay::EXAMPLES)]
    Pay(pay::Pay),
    /// Approve a held payment, or sign another person's payment request.
    #[command(after_help = approve::EXAMPLES)]
    Approve(approve::Approve),
    /// Cancel a payment, so that it is never paid.
    #[command(after_help = cancel::EXAMPLES)]
    Cancel(cancel::Cancel),
    /// Show whether a group can pay, its balance and waiting payments, and the next step if it cannot.
    #[command(after_help = status::EXAMPLES)]
    Status(status::Status),
    /// Explain what a payment is waiting for.
    #[command(after_help = why::EXAMPLES)]
    Why(why::Why),
    /// Show the held payments, spending limits, a statement, the audit log, versions or shell completions.
    #[command(subcommand, alias = "get", after_help = show::EXAMPLES)]
    Show(show::Show),
    /// Halt the members, to stop all payments immediately.
    #[command(after_help = halt::EXAMPLES)]
    Halt(halt::Halt),
    /// Resume halted members, so that they sign again.
    #[command(after_help = resume::EXAMPLES)]
    Resume(resume::Resume),
    /// Freeze all payments, as a guardian, until a policy lifts the freeze.
    #[command(after_help = freeze::EXAMPLES)]
    Freeze(freeze::Freeze),
    /// Veto one payment, as a guardian.
    #[command(after_help = veto::EXAMPLES)]
    Veto(veto::Veto),
    /// Back up a group's resources, payment history and audit logs (no keys).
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
    /// Derive a deposit address for each customer, and collect the funds at those addresses.
    #[command(subcommand, after_help = deposits::EXAMPLES)]
    Deposits(deposits::Deposits),
    /// Keep most funds in a reserve that stolen online keys cannot empty (unaudited).
    #[command(subcommand, after_help = reserve::EXAMPLES)]
    Reserve(reserve::Reserve),
    /// Run a relayer that delivers Hyperlane messages from another chain to the group (needs no key).
    #[command(after_help = relay::EXAMPLES)]
    Relay(relay::Relay),
}

pub async fn run() -> anyhow::Result<()> {
    match Cli::from_arg_matches(&grammar::parse(cli(), std::env::args_os()).unwrap_or_else(|it| it.exit()))?
        .command
    {
        Command::Init(command) => command.run().await,
        Command::Check(command) => command.run().await,
        Command::Policy(command) => command.run().await,
        Command::Access(command) => command.run().await,
        Command::Keys(command) => command.run().await,
        Command::Pay(command) => command.run().await,
        Command::Approve(command) => command.run().await,
        Command::Cancel(command) => command.run().await,
        Command::Status(command) => command.run().await,
        Command::Why(command) => command.run().await,
        Command::Show(command) => command.run(cli).await,
        Command::Halt(command) => command.run().await,
        Command::Resume(command) => command.run().await,
        Command::Freeze(command) => command.run().await,
        Command::Veto(command) => command.run().await,
        Command::Backup(command) => command.run().await,
        Command::Recover(command) => command.run().await,
        Command::Database(command) => command.run().await,
        Command::Move(command) => command.run().await,
        Command::Deposits(command) => command.run().await,
        Command::Reserve(command) => command.run().await,
        Command::Relay(command) => command.run().await,
    }
}

fn cli() -> clap::Command {
    // A command that needs a cluster lists those flags itself.
    with_tasks(grammar::apply(Cli::command().mut_args(|flag| flag.hide(true))))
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
            template += &format!("  {literal}{name:<9}{literal:#} {about}\n");
        }
    }
    template += &format!(
        "\n{heading}Options:{heading:#}\n{{options}}\n\n\
         --group, --namespace, --context and --kubeconfig select the group, if there are several.\n\
         `igra COMMAND --help` shows a command's subcommands, flags and examples."
    );
    cli.help_template(template)
}

#[cfg(test)]
mod tests {
    use clap::ArgMatches;

    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        cli().debug_assert();
    }

    #[test]
    fn the_help_lists_at_most_22_commands_and_each_has_an_example() {
        let cli = cli();
        let listed = Vec::from_iter(cli.get_subcommands().filter(|command| !command.is_hide_set()));

        assert_eq!(listed.len(), TASKS.iter().map(|(_, names)| names.len()).sum::<usize>());
        assert!(listed.len() <= 22);
        for command in listed {
            let (name, examples) = (command.get_name(), command.get_after_help().unwrap().to_string());
            assert!(examples.contains(&format!("igra {name}")), "{name}");
        }
    }

    #[test]
    fn every_command_that_reaches_a_cluster_names_its_group_in_the_same_way() {
        for (path, command) in leaves(&built()) {
            let shown =
                |long| command.get_arguments().any(|it| it.get_long() == Some(long) && !it.is_hide_set());
            if shown("context") {
                assert!(shown("group") && shown("namespace") && shown("kubeconfig"), "{path}");
            }
            assert!(!shown("group") || command.get_positionals().next().is_some(), "{path}");
        }
    }

    #[test]
    fn a_group_can_be_named_with_or_without_its_flag() {
        for line in [
            "resume till --reason over",
            "resume --reason over -- till",
            "resume -g till --reason over",
            "halt till --reason stolen",
            "freeze till --reason stolen",
            "show limits till -o json",
            "show version till",
            "access list till",
            "access --group till list",
            "database save till --to copies",
            "keys unwrap till --without-vault",
            "move till --to till2",
            "veto big-1 --group till --reason forged",
        ] {
            assert_eq!(value(line, "group").as_deref(), Some("till"), "{line}");
        }
        assert!(parse("status till --group other").is_err());
    }

    #[test]
    fn the_flags_of_the_cluster_may_come_before_or_after_the_command() {
        for line in ["-n shop status", "status -n shop", "-n shop access list", "policy -n shop confirm file"]
        {
            assert_eq!(value(line, "namespace").as_deref(), Some("shop"), "{line}");
        }
    }

    #[test]
    fn every_example_in_the_help_is_accepted() {
        let cli = built();
        let helps = cli.get_subcommands().chain(leaves(&cli).into_iter().map(|(_, command)| command));
        for help in helps.filter_map(|command| Some(command.get_after_help()?.to_string())) {
            for example in help.replace("\\\n", " ").lines().filter_map(|line| line.strip_prefix("  igra ")) {
                let error = parse(&one_command(example)).err().map(|error| error.kind());
                // Placeholders and connection files are no valid values.
                assert!(matches!(error, None | Some(clap::error::ErrorKind::ValueValidation)), "{example}");
            }
        }
    }

    /// Drops what follows a pipe or a redirection, and makes each quoted text one word.
    fn one_command(example: &str) -> String {
        let quote = if example.contains(" '") { '\'' } else { '"' };
        let parts =
            example.split(quote).enumerate().map(|(at, part)| if at % 2 == 0 { part } else { "text" });
        String::from_iter(parts).split(['|', '>']).next().unwrap().to_owned()
    }

    fn built() -> clap::Command {
        let mut cli = cli();
        cli.build();
        cli
    }

    fn leaves(command: &clap::Command) -> Vec<(String, &clap::Command)> {
        let name = command.get_name();
        let inner = command.get_subcommands().filter(|it| it.get_name() != "help").flat_map(leaves);
        let inner = Vec::from_iter(inner.map(|(path, leaf)| (format!("{name} {path}"), leaf)));
        if inner.is_empty() { vec![(name.to_owned(), command)] } else { inner }
    }

    fn value(line: &str, flag: &str) -> Option<String> {
        grammar::innermost(&parse(line).unwrap()).get_one(flag).cloned()
    }

    fn parse(line: &str) -> Result<ArgMatches, clap::Error> {
        grammar::parse(cli(), ["igra"].into_iter().chain(line.split_whitespace()).map(Into::into))
    }
}
