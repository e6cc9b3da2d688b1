//! Tests of the signer's commands for administrators.

use std::{
    fs::{self, Permissions},
    io::{Read, Write},
    os::unix::fs::PermissionsExt,
    process::{Command, Output, Stdio},
    time::Duration,
};

use serde_json::{Value, json};

use crate::running::{Group, PROGRAM, Running, signer};

fn refusal(done: &Output) -> String {
    assert!(!done.status.success());
    String::from_utf8(done.stderr.clone()).unwrap()
}

/// Makes a token with these arguments. Returns the token and its entry for the configuration.
fn token(arguments: &[&str]) -> (String, String) {
    let made = signer(&[&["token", "--output", "json"], arguments].concat(), None);
    let made: Value = serde_json::from_slice(&made.stdout).unwrap();
    (made["token"].as_str().unwrap().to_owned(), made["entry"].to_string())
}

#[test]
fn the_socket_serves_a_slow_reader_and_ends_with_its_input() {
    let group = Group::new(None);
    let alpha = group.start("alpha");
    let mut socket = Command::new("timeout");
    socket.args(["20", PROGRAM, "socket", "--config"]).arg(&alpha.config_file);
    let mut socket = socket.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let (mut input, mut output) = (socket.stdin.take().unwrap(), socket.stdout.take().unwrap());
    let (mut connected, mut status) = ([0; 1], [0; 12]);

    std::thread::sleep(Duration::from_secs(1));
    output.read_exact(&mut connected).unwrap();
    input.write_all(b"GET /v1/group HTTP/1.1\r\n\r\n").unwrap();
    output.read_exact(&mut status).unwrap();
    drop(input);

    assert_eq!(&status, b"HTTP/1.1 200");
    assert!(socket.wait().unwrap().success());
}

#[test]
fn an_administrator_on_the_signers_machine_sends_admin_commands_without_a_token() {
    let (_, entry) = token(&["--name", "desk", "--role", "submit"]);
    let group = Group::new(Some(format!("tokens: [{entry}]")));
    let alpha = group.start("alpha");

    let (done, halted) = alpha.json(&["halt", "--reason", "anna: the desk's laptop was stolen"]);

    assert!(done, "{halted}");
    let (_, status) = alpha.json(&["halt", "status"]);
    assert_eq!((&status["stopped"], &status["halt"]), (&json!(true), &halted["halt"]));
    assert_eq!(halted["halt"]["cause"], "administrator");
    assert_eq!(halted["halt"]["text"], "console: anna: the desk's laptop was stolen");
    let (_, cleared) = alpha.json(&["halt", "clear", "--reason", "bo: it was found"]);
    assert_eq!(
        (&cleared["stopped"], &cleared["interventions"][0]["reason"]),
        (&json!(false), &json!("console: bo: it was found"))
    );
    for order in ["quarantine", "predecessor"] {
        assert!(alpha.command(&[order, "status"]).status.success());
        let nothing = alpha.command(&[order, "release", "--reason", "anna: to be sure"]);
        assert!(refusal(&nothing).contains("nothing_to_do"));
    }
    for order in ["cancel", "lost"] {
        let unknown = alpha.command(&[order, "--reason", "anna: by mistake", &"00".repeat(32)]);
        assert!(refusal(&unknown).contains("unknown_event"));
    }
}

#[test]
fn one_command_halts_all_members_and_names_those_that_did_not_answer() {
    let (secret, entry) = token(&["--name", "stop", "--role", "halt"]);
    let group = Group::new(Some(format!("tokens: [{entry}]")));
    let (alpha, beta) = (group.start("alpha"), group.start("beta"));
    let at = |member: &str, running: &Running| format!("{member}={}", running.config.api.listen);
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("halt.token");
    fs::write(&file, secret + "\n").unwrap();
    let all = ["halt", "--all", "--reason", "anna: stop", "--token-file", file.to_str().unwrap()];

    // Beta answers at gamma's address, and must not pass for gamma.
    let places = ["--at", &at("beta", &beta), "--at", &at("gamma", &beta)];
    let (all_halted, report) = alpha.json(&[&all[..], &places[..]].concat());

    assert!(!all_halted);
    assert_eq!(report["halted"], json!(["alpha", "beta"]));
    assert_eq!(report["notHalted"][0]["member"], "gamma");
    assert_eq!(beta.json(&["halt", "status"]).1["halt"]["text"], "stop: anna: stop");
    let gamma = group.start("gamma");
    let places = ["--at", &at("beta", &beta), "--at", &at("gamma", &gamma)];
    let (all_halted, report) = alpha.json(&[&all[..], &places[..]].concat());
    assert!(all_halted, "{report}");
    assert_eq!(report["halted"], json!(["alpha", "beta", "gamma"]));
}

#[test]
fn a_token_is_shown_once_and_its_entry_does_not_hold_it() {
    let made = signer(&["token", "--name", "anna", "--role", "admin", "--member", "alpha"], None);
    let (shown, entry) = (String::from_utf8(made.stderr).unwrap(), String::from_utf8(made.stdout).unwrap());
    let secret = shown.trim().rsplit(' ').next().unwrap();
    assert!(secret.starts_with("igra_") && secret.len() == 45, "{shown}");
    assert!(
        entry.contains("name: anna") && entry.contains("member: alpha") && !entry.contains(secret),
        "{entry}"
    );
    let without_member = signer(&["token", "--name", "anna", "--role", "read,admin"], None);
    assert!(refusal(&without_member).contains("--member"));
}

#[test]
fn each_shell_gets_its_completions_and_every_command_is_in_them() {
    for shell in ["bash", "zsh", "fish"] {
        let made = signer(&["completions", shell], None);
        let script = String::from_utf8(made.stdout).unwrap();
        assert!(script.contains("inspect-request") && script.contains("kaspad"), "{shell}: {script}");
    }
}

#[test]
fn commands_that_only_read_say_what_to_do_if_there_is_nothing_to_show() {
    let group = Group::new(None);
    let alpha = group.start("alpha");
    let unknown = alpha.command(&["debug", "inspect-request", "--source", "desk", "--id", "rent"]);
    assert!(refusal(&unknown).contains("query the member that received it"));
    let short = alpha.command(&["debug", "inspect-request", "4f"]);
    assert!(refusal(&short).contains("--source and --id"));
    let (found, sessions) = alpha.json(&["debug", "list-sessions"]);
    assert_eq!((found, sessions), (true, json!([])));
    let nowhere = alpha.command(&["debug", "verify-database", "--store", "/nowhere"]);
    assert!(refusal(&nowhere).contains("there is no database in /nowhere"));
    let taken = alpha.config.data_dir.join("store");
    assert!(
        refusal(&alpha.command(&["debug", "backup", taken.to_str().unwrap()])).contains("does not exist yet")
    );
    let down = alpha.command(&["test", "kaspad"]);
    assert!(String::from_utf8_lossy(&down.stdout).contains("--rpclisten"), "{down:?}");
    assert!(refusal(&down).contains("1 of 1 checks failed"));
}

#[test]
fn a_signer_that_may_not_make_its_socket_does_not_start() {
    let group = Group::new(None);
    let alpha = group.start("alpha");
    let (folder, file) = (alpha.config.data_dir.clone(), alpha.config_file.clone());
    drop(alpha);
    fs::set_permissions(&folder, Permissions::from_mode(0o500)).unwrap();
    let mut run = Command::new("timeout");
    run.arg("60");
    if rustix::process::geteuid().is_root() {
        run.args(["setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"]);
    }

    let done = run.args([PROGRAM, "run", "--config"]).arg(file).output().unwrap();

    fs::set_permissions(&folder, Permissions::from_mode(0o700)).unwrap();
    assert!(refusal(&done).contains("may not write to the data directory"), "{done:?}");
}

#[test]
fn the_named_termination_log_has_only_the_reason_of_the_last_run() {
    let folder = tempfile::tempdir().unwrap();
    let log = folder.path().join("reason");
    fs::write(&log, "").unwrap();

    for config in ["the-first-missing-file.yaml", "second.yaml"] {
        let mut run = Command::new(PROGRAM);
        run.args(["run", "--config", config]).current_dir(&folder).env("IGRA_TERMINATION_LOG", &log);
        let said = refusal(&run.output().unwrap());

        assert_eq!(format!("error: {}\n", fs::read_to_string(&log).unwrap()), said);
    }
}
