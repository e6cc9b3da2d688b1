//! Checks the structure of the shipped crates: no import circles, and no import from a higher layer.

use std::{fs, path::Path};

use igra_test_kit::imports::{self, Imports, between_children, circles, upward};

const SHIPPED: [&str; 14] = [
    "crds",
    "igra",
    "igra/lists",
    "operator",
    "signer",
    "signer/api",
    "signer/config",
    "signer/core",
    "signer/events",
    "signer/group",
    "signer/keys",
    "signer/scripts",
    "signer/status",
    "signer/tx",
];

const NONE: [&str; 0] = [];

#[test]
fn no_shipped_crate_has_an_import_circle() {
    let found =
        SHIPPED.iter().flat_map(|name| circles(&of(name)).into_iter().map(move |it| format!("{name}: {it}")));

    assert_eq!(Vec::from_iter(found).join("\n"), "");
}

#[test]
fn the_core_has_layers_and_no_part_uses_another() {
    let (imports, layers): (_, &[&[&str]]) = (
        of("signer/core"),
        &[
            &["values", "rules"],
            &["messages"],
            &["records"],
            &["step", "setup"],
            &["parts"],
            &["facts", "gate"],
            &["coordinator"],
            &["flows", "restore", "reports"],
        ],
    );
    // The promises take the gate's permit, which is plain data.
    let mut upward = upward(&imports, layers);
    upward.retain(|import| !import.ends_with("gate::permit"));

    assert_eq!(upward, NONE);
    assert_eq!(between_children(&imports, "parts"), NONE);
}

#[test]
fn the_edges_of_the_signer_know_only_the_handle_of_its_loop() {
    let layers: &[&[&str]] = &[
        &["exit", "date", "disk", "log", "memory", "metrics", "watched_file"],
        &["store", "chain", "gossip", "audit", "ledger"],
        &["reserve"],
        &["error", "health", "policy"],
        &["api"],
        &["runtime"],
        &["app"],
        &["cli", "node"],
    ];

    let mut imports = upward(&of("signer"), layers);
    imports.retain(|it| !(it.starts_with("api") && it.contains(" uses runtime::handle")));
    assert_eq!(imports, NONE);
}

#[test]
fn nothing_in_igra_uses_a_command_and_only_commands_use_a_job() {
    let imports = of("igra");
    let shared = [
        "approvals",
        "backup",
        "checklist",
        "cluster",
        "connect",
        "deposits",
        "file",
        "kaspad",
        "keys",
        "members",
        "offline",
        "payments",
        "policy",
        "replacement",
        "reserve",
        "terminal",
        "wallet",
        "web",
    ];
    let mut between_jobs = between_children(&imports, "jobs");
    between_jobs.retain(|import| !["jobs::health", "jobs::run"].iter().any(|it| import.ends_with(it)));

    assert_eq!(between_jobs, NONE);
    assert_eq!(upward(&imports, &[&shared, &["jobs"], &["commands"]]), NONE);
    assert_eq!(between_children(&imports, "commands"), NONE);
}

#[test]
fn a_circle_is_found_however_it_is_written() {
    for (back, is_circle) in [
        ("use crate::a::A;", true),
        ("pub(crate) use crate::a::A;", true),
        ("fn f(_: crate::a::A) {}", true),
        ("fn f() { println!(\"{:?}\", super::a::A); }", true),
        ("fn f() { use crate::{a::{A as Other}}; }", true),
        ("use crate::Again;", true),
        ("use crate::*; fn f(_: Again) {}", true),
        ("use crate::*; fn f(a: u8) -> u8 { a }", false),
        ("#[cfg(test)] mod tests { use crate::a::A; }", false),
        ("use crate::Root;", false),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let write = |file: &str, text: &str| fs::write(folder.path().join(file), text).unwrap();
        write("lib.rs", "mod a; mod b; pub use a::A as Again; struct Root(b::B);");
        write("a.rs", "use crate::b::B; pub struct A;");
        write("b.rs", &format!("pub struct B; {back}"));

        assert_eq!(
            !circles(&imports::of_crate(&folder.path().join("lib.rs"))).is_empty(),
            is_circle,
            "{back}"
        );
    }
}

fn of(name: &str) -> Imports {
    let sources = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(name).join("src");
    imports::of_crate(&sources.join(if name == "igra" { "main.rs" } else { "lib.rs" }))
}
