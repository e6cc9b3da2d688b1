//! Follows `docs/quick-start.md`: saves its manifests, fills in their placeholders, and runs its commands.
//!
//! The stage has the operator already, so `first_day` runs the step that installs it.

use std::fs;

use anyhow::{Context, Result, ensure};

use crate::{recipient, runbook, shell::Shell, stage::Stage};

const PAGE: &str = "quick-start.md";
/// The stage's own group has the name that the page uses.
const GROUP: &str = "quick";
const MONITORING: &str = "8. Enable monitoring";
/// The short depths of the samples, so that the test need not mine thousands of blocks.
const SIMNET: &str = "network: simnet\n  depths: {coin: 10, deposit: 20, settled: 20, final: 200}";

pub async fn leads_to_a_payment(stage: &Stage) -> Result<String> {
    let (shell, shop) = (Shell::new(stage, GROUP)?, recipient::new_address());
    let page = fs::read_to_string(shell.folder.join("docs").join(PAGE))?;
    let ours = [
        ("treasury", GROUP),
        ("network: testnet-10", SIMNET),
        ("testnet-10", "simnet"),
        ("grpc://kaspad.kaspa:16210", &stage.node.endpoint()),
        ("ADDRESS", &shop),
    ];
    let mut placeholders = Vec::from(ours.map(|(word, ours)| (word.to_owned(), ours.to_owned())));

    let follow = async {
        let mut printed = String::new();
        let steps = steps(&page).skip(1).take_while(|step| !step.starts_with(MONITORING));
        for block in steps.flat_map(|step| step.split("```")) {
            let block =
                placeholders.iter().fold(block.to_owned(), |block, (word, ours)| block.replace(word, ours));
            if let Some(manifest) = block.strip_prefix("yaml\n") {
                let name = manifest.lines().next().and_then(|line| line.strip_prefix("# "));
                fs::write(shell.folder.join(name.context("a manifest does not name its file")?), manifest)?;
            }
            let Some(commands) = block.strip_prefix("sh\n") else { continue };
            let told = shell.run(commands).await?;
            placeholders.extend(values_in(&told));
            if let Some(address) = told.lines().find(|line| line.starts_with("kaspasim:")) {
                stage.node.fund(address, "10").await?;
            }
            printed += &told;
        }
        Ok(printed)
    };
    let printed = stage.with_more_blocks(follow).await?;

    for shown in blocks(&page, "text").flat_map(str::lines).filter(|line| line.contains("igra.dev/")) {
        let shown = shown.replace("treasury", GROUP).replace("testnet-10", "simnet");
        ensure!(has_row(&printed, &shown), "the page shows {shown}, and kubectl has printed {printed}");
    }
    let again = shell.run(&format!("igra pay {shop} 1.5 --id invoice-1 --group {GROUP} 2>&1")).await?;
    ensure!(again.contains("invoice-1 was paid earlier"), "{again}");
    shell.refused(&format!("igra pay {shop} 101 --group {GROUP}"), "100 KAS").await?;
    let coins = stage.node.coins(&shop).await?;
    ensure!(matches!(coins[..], [(_, 150_000_000)]), "the recipient has {coins:?}");
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok("keys, Secrets and manifests as on the page; the recipient has the payment once".to_owned())
}

/// Runs the step that enables monitoring, for a Prometheus that selects by this `release`, and with further chart values.
pub async fn enable_monitoring(stage: &Stage, release: &str, values: &str) -> Result<()> {
    let environment = &stage.environment;
    let step = runbook::section(stage, PAGE, &format!("## {MONITORING}"))?;
    let commands = String::from_iter(blocks(&step, "sh"))
        .replace("helm upgrade", &format!("{:?} upgrade --set {values}", environment.helm))
        .replace(
            concat!("igra-operator-", env!("CARGO_PKG_VERSION"), ".tgz"),
            &format!("{:?}", environment.chart),
        )
        .replace("RELEASE", release);
    runbook::run(stage, &format!("set -e\n{commands}"), "").await.map(drop)
}

/// The numbered sections of a tutorial, each from its heading on.
pub fn steps(page: &str) -> impl Iterator<Item = &str> {
    page.split("\n## ").filter(|section| section.starts_with(char::is_numeric))
}

/// The code blocks of one language.
pub fn blocks<'a>(text: &'a str, language: &'a str) -> impl Iterator<Item = &'a str> {
    text.split("```").filter_map(move |block| block.strip_prefix(language)?.strip_prefix('\n'))
}

/// The values that a reader copies from the output of `keygen` and `access`, each with its placeholder.
fn values_in(output: &str) -> Vec<(String, String)> {
    let (mut member, mut values) = (String::new(), Vec::new());
    for (key, value) in output.lines().filter_map(|line| line.trim().split_once(": ")) {
        let placeholder = match key {
            "- name" => {
                member = value.to_uppercase();
                continue;
            }
            "publicKey" => format!("{member}_PUBLIC_KEY"),
            "transportId" => format!("{member}_TRANSPORT_ID"),
            "approverKey" => "APPROVER_KEY".to_owned(),
            "apiToken" => "API_TOKEN".to_owned(),
            "haltToken" => "HALT_TOKEN".to_owned(),
            _ => continue,
        };
        values.push((placeholder, value.to_owned()));
    }
    values
}

/// Whether a table has a row with the same first five cells. The later ones, such as balance and age, change with time.
fn has_row(table: &str, row: &str) -> bool {
    let cells = |line: &str| Vec::from_iter(line.split_whitespace().take(5).map(str::to_owned));
    table.lines().any(|line| cells(line) == cells(row))
}
