//! Tests the selection of steps, and runs steps on a small crate with the real cargo and Git.

use clap::{Args, Command, FromArgMatches};
use tempfile::TempDir;

use super::*;
use crate::{
    places::{self, SAMPLE_MANIFEST},
    programs::{command, output},
    workspace,
};

#[test]
fn the_two_commands_of_ci_run_each_step_of_the_gate_once() {
    assert_eq!(selected(""), ["format", "unit", "smoke"]);
    assert_eq!([selected(""), selected("--ci --without-quick")].concat(), selected("--ci"));
    assert_eq!(selected("--all").len(), table::steps().count());
}

#[test]
fn a_family_includes_its_long_suites_only_with_all() {
    assert_eq!(selected("--only end-to-end"), ["smoke", "cluster"]);
    assert_eq!(selected("--only tests"), ["unit", "doc-tests", "simulations", "integration"]);
    assert_eq!(selected("--only tests --all")[4..], ["groups", "companions", "long-tests"]);
    assert_eq!(selected("--only moves,ruff"), ["ruff", "moves"]);
}

#[test]
fn a_step_runs_only_its_own_tests_and_fails_without_any() {
    let (_folder, places) = sample(&[(
        "src/lib.rs",
        r#"#[test] fn pays() {}
           #[test] #[ignore = "slow; cargo xtask test --only companions"] fn pays_twice() { panic!() }
           #[test] #[ignore = "slow; cargo xtask test --only integration"] #[should_panic] fn refuses() { panic!() }
           #[test] #[ignore = "slow; cargo xtask test --only simulations"] fn exits() { std::process::exit(0) }"#,
    )]);

    let results = ["unit", "integration", "companions", "simulations", "long-tests"]
        .map(|step| result(&places, step, &[]));

    assert_eq!(
        results,
        ["1 passed", "1 passed", "sample pays_twice", "sample exits", "no test belongs to this step"]
    );
}

#[test]
fn an_ignored_test_must_name_a_step() {
    for attribute in
        ["#[ignore]", r#"#[ignore = "slow"]"#, r#"#[ignore = "slow; cargo xtask test --only ruff"]"#]
    {
        let (_folder, places) = sample(&[("src/lib.rs", &format!("#[test] {attribute} fn lost() {{}}"))]);

        assert!(result(&places, "unit", &[]).starts_with("no step runs the test lost of src/lib.rs: write"));
    }
}

#[test]
fn tests_that_cargo_leaves_out_are_noticed() {
    let manifest = format!("{SAMPLE_MANIFEST}[lib]\ntest = false\n[[test]]\nname = 'slow'\ntest = false");
    let test = "#[test]\nfn lost() {}";
    let (_folder, places) = sample(&[
        ("Cargo.toml", &manifest),
        ("src/lib.rs", "mod inner;"),
        ("src/inner.rs", test),
        ("tests/slow.rs", test),
    ]);

    let in_library = tiers::no_test_is_left_unbuilt(&places).unwrap_err();
    let in_program = test_programs::compile(&places, &[&["--test=*"]]).unwrap()[0].tests().err().unwrap();

    assert!(in_library.to_string().contains("src/inner.rs"), "{in_library}");
    assert_eq!(in_program.to_string(), "no step runs the test lost of tests/slow.rs");
}

#[test]
fn a_test_program_that_cargo_overlooks_is_noticed() {
    let manifest = format!("{SAMPLE_MANIFEST}autotests = false");
    let (_folder, places) = sample(&[("Cargo.toml", &manifest), ("src/lib.rs", ""), ("tests/new.rs", "")]);

    assert!(tiers::no_test_is_left_unbuilt(&places).unwrap_err().to_string().contains("tests/new.rs"));
}

#[test]
fn a_pass_is_reused_only_by_all_and_only_for_the_same_files() {
    let (_folder, places) = sample(&[("src/lib.rs", "#[test] fn pays() {}")]);
    result(&places, "unit", &[]);
    let before = Passed::of(&places).unwrap();
    assert!(matches!(flags("--all").reason_against(step("unit"), Some(&before)), Some(Outcome::Reused)));
    let reuses =
        ["--all", "", "--ci", "--all --ci", "--all --only unit"].map(|line| flags(line).reuses_results());
    assert_eq!(reuses, [true, false, false, false, false]);

    places::write(&places.root.join("new"), "").unwrap();
    before.record("moves", true).unwrap();
    assert!(Passed::of(&places).is_none() && !before.contains("moves"));

    commit(&places);
    assert!(!Passed::of(&places).unwrap().contains("unit"));
}

#[test]
fn a_step_that_skipped_a_test_has_not_passed() {
    let test =
        |name| format!(r#"#[test] #[ignore = "slow; cargo xtask test --only integration"] fn {name}() {{}}"#);
    let (_folder, places) = sample(&[("src/lib.rs", &(test("pays") + &test("browses")))]);
    let missing = [Missing { tool: "chromium", tests: &["browses"], why: String::new() }];
    let has_passed = || Passed::of(&places).unwrap().contains("integration");

    assert_eq!((result(&places, "integration", &[]).as_str(), has_passed()), ("2 passed", true));
    assert_eq!((result(&places, "integration", &missing).as_str(), has_passed()), ("1 passed", false));
}

fn flags(line: &str) -> Test {
    let command = Test::augment_args(Command::new("test").no_binary_name(true));
    Test::from_arg_matches(&command.try_get_matches_from(line.split_whitespace()).unwrap()).unwrap()
}

fn selected(line: &str) -> Vec<&'static str> {
    table::steps()
        .filter(|(tier, step)| flags(line).selects(*tier, step))
        .map(|(_, step)| step.name)
        .collect()
}

fn step(name: &str) -> &'static Step {
    table::steps().find(|(_, step)| step.name == name).unwrap().1
}

fn sample(files: &[(&str, &str)]) -> (TempDir, Places) {
    let folder = tempfile::tempdir().unwrap();
    let places = Places::sample(&folder.path().canonicalize().unwrap(), "clone", files);
    output(&mut workspace::cargo(&places, &["generate-lockfile", "--offline"])).unwrap();
    commit(&places);
    (folder, places)
}

fn commit(places: &Places) {
    let script =
        "git init && git add . && git -c user.name=test -c user.email=test@localhost commit -m files";
    let mut shell = command("sh", &["-c", script]);
    // Neither the user's settings nor the variables of a Git hook may reach this repository.
    shell.env_clear().envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
    output(shell.current_dir(&places.root)).unwrap();
}

fn result(places: &Places, name: &str, missing: &[Missing]) -> String {
    let programs = &test_programs::compile(places, &[&["--tests"]]).unwrap();
    let bench = Bench { places, tools: None, missing, programs };
    match run(step(name), &bench, Passed::of(places).as_ref()).unwrap() {
        Outcome::Passed(_, count) => format!("{count} passed"),
        Outcome::Failed(_, reason) => reason,
        _ => "not run".to_owned(),
    }
}
