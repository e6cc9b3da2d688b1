//! Tests of the log of a running signer.

use std::{
    fs,
    time::{Duration, Instant},
};

use crate::running::{Group, Running};

const PATIENCE: Duration = Duration::from_secs(30);

/// Waits until the log has a line with this text.
fn says(signer: &Running, text: &str) {
    let file = signer.config_file.with_file_name("signer.log");
    let begun = Instant::now();
    while !fs::read_to_string(&file).unwrap().contains(text) {
        assert!(begun.elapsed() < PATIENCE, "{text} is not in\n{}", fs::read_to_string(&file).unwrap());
        std::thread::sleep(Duration::from_millis(100));
    }
}

#[test]
fn the_log_changes_with_the_configuration_and_a_broken_one_changes_nothing() {
    let group = Group::new(None);
    let alpha = group.start("alpha");
    let file = alpha.config_file.with_file_name("signer.log");
    assert!(!fs::read_to_string(&file).unwrap().contains("\"level\":\"DEBUG\""));

    let mut louder = alpha.config.clone();
    louder.log.level = "debug".to_owned();
    fs::write(&alpha.config_file, louder.to_yaml()).unwrap();

    says(&alpha, "the log settings have changed");
    assert!(alpha.command(&["halt", "status"]).status.success());
    says(&alpha, "\"level\":\"DEBUG\",\"message\":\"answered\"");
    fs::write(&alpha.config_file, "log: {level: igra_signer=loud}").unwrap();
    says(&alpha, "could not load the new configuration");
}
