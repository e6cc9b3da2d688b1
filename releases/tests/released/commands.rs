//! Tests that each released command line is still understood. `--help` at its end keeps it from doing anything.

use crate::{
    frozen,
    lists::{self, Names},
};

#[test]
#[ignore = "needs igra-sim; cargo xtask test --only integration"]
fn every_command_flag_and_value_is_still_taken_and_no_flag_has_become_necessary() {
    lists::assert_all_kept("commands.txt", |release, command| {
        let all = lists::read(release, "commands.txt");
        let released = all.iter().find(|(place, _)| place == command)?.1.clone();
        // A command with subcommands did nothing by itself.
        let ran = !all.iter().any(|(place, _)| place.starts_with(&format!("{command} ")));
        let help = answer(command, None).ok()?;
        let usage = help.lines().find(|line| line.starts_with("Usage: "))?;
        for flag in usage.split(' ').filter(|word| ran && word.starts_with("--")) {
            assert!(
                released.contains(&format!("needs {flag}"))
                    || (command, flag) == ("igra-signer keygen", "--network"),
                "`{command}` worked without {flag} in {release:?}"
            );
        }
        let is_kept =
            |name: &String| name.starts_with("needs ") || is_listed(&help, name) || is_taken(command, name);
        Some(released.into_iter().filter(is_kept).collect::<Names>())
    });
}

#[test]
fn a_flag_or_value_that_never_existed_is_not_taken() {
    let taken = ["--out", "--output=json", "--no-such-flag", "--output=xml"]
        .map(|flag| is_taken("igra-signer keygen", flag));
    assert_eq!(taken, [true, true, false, false]);
    assert!(answer("igra-signer no-such-command", None).is_err());
}

#[test]
fn an_order_takes_a_configuration_beside_an_address() {
    let nobody = igra_ports::free_port().unwrap().to_string();
    let arguments = ["halt", "status", "--config", "config.yaml", "--api", &nobody];

    let done = frozen::program("igra-signer").args(arguments).output().unwrap();

    let told = String::from_utf8_lossy(&done.stderr);
    assert_eq!(done.status.code(), Some(1), "{told}");
    assert!(told.contains(&nobody), "{told}");
}

/// Saves a start of the program for each flag that its help shows.
fn is_listed(help: &str, flag: &str) -> bool {
    let flags = help.lines().filter(|line| line.starts_with("      --") || line.starts_with("  -"));
    flags.flat_map(|line| line.split_whitespace().take(2)).any(|word| word == flag)
}

fn is_taken(command: &str, flag: &str) -> bool {
    answer(command, Some(flag)).err().is_none_or(|error| error.contains("a value is required"))
}

fn answer(command: &str, flag: Option<&str>) -> Result<String, String> {
    let mut words = command.split(' ');
    let done = frozen::program(words.next().unwrap()).args(words).args(flag).arg("--help").output().unwrap();
    match done.status.success() {
        true => Ok(String::from_utf8(done.stdout).unwrap()),
        false => Err(String::from_utf8(done.stderr).unwrap()),
    }
}
