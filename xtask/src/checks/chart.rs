//! Checks the Helm chart without a cluster.

use std::path::Path;

use anyhow::{Result, bail};

use super::{
    Bench,
    steps::{Report, WITHOUT_KUBERNETES, whole_output},
};
use crate::{
    generate::chart_readme,
    places,
    programs::{command, output, succeeds},
    setup::Tools,
};

pub fn check(bench: &Bench) -> Result<Report> {
    let Some(tools) = bench.tools else { return Ok(WITHOUT_KUBERNETES) };
    let chart = bench.places.root.join("charts/igra-operator");
    whole_output(bench, "chart-lint", command(&tools.helm, &["lint", "--strict"]).arg(&chart))?;
    whole_output(bench, "chart-template", command(&tools.helm, &["template", "igra"]).arg(&chart))?;
    for profile in chart_readme::profiles(&chart)? {
        whole_output(
            bench,
            "chart-lint",
            command(&tools.helm, &["lint", "--strict", "--values"]).arg(profile).arg(&chart),
        )?;
    }
    // The schema must refuse a misspelt value.
    let mut misspelt = command(&tools.helm, &["template", "igra", "--set", "noSuchValue=1"]);
    if succeeds(misspelt.arg(&chart)) {
        bail!("the chart accepts an unknown value: its values.schema.json is not strict");
    }
    monitoring_is_whole(bench, tools, &chart)?;
    Ok(Report::Passed)
}

/// Checks that the chart contains the whole monitoring files, and links each alert to the runbook. Helm reports no error
/// if a template includes a missing file.
fn monitoring_is_whole(bench: &Bench, tools: &Tools, chart: &Path) -> Result<()> {
    let mut template = command(&tools.helm, &["template", "igra"]);
    for part in ["serviceMonitor", "podMonitor", "prometheusRule", "dashboards"] {
        template.args(["--set", &format!("{part}.enabled=true")]);
    }
    let runbook = "https://wiki.example.org/$1/runbook.md";
    let rendered =
        output(template.args(["--set", &format!("prometheusRule.runbookUrl={runbook}")]).arg(chart))?;
    let links = rendered.matches(&format!("runbook_url: \"{runbook}#")).count();
    if links != rendered.matches("- alert: ").count() {
        bail!("only {links} alerts have a runbook_url");
    }
    for file in ["rules.yaml", "dashboards/fleet.json", "dashboards/group.json"] {
        let text = places::read(&bench.places.root.join("manifests/monitoring").join(file))?;
        if let Some(line) = text.lines().find(|line| !rendered.contains(line)) {
            bail!("the chart lacks a line of {file}: {line}");
        }
    }
    Ok(())
}
