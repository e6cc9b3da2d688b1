//! Runs the end-to-end scenarios, one after the other on the same real cluster, with a real Kaspa node.

mod table;

use anyhow::{Result, ensure};
use clap::Args;
use serde_json::json;
use table::{BENCHMARK, CLUSTER, Need, SMOKE, Scenario};

use crate::{environment::Environment, progress::Progress, stage::Stage, status};

/// The flags that select scenarios. Without any, the short ones are selected.
#[derive(Args)]
pub struct Selection {
    /// Also those that take more than a minute.
    #[arg(long)]
    all: bool,
    /// Only the scenarios whose name contains this text.
    #[arg(long)]
    only: Option<String>,
    /// Only the scenarios of this suite.
    #[arg(long, conflicts_with_all = ["all", "only"])]
    suite: Option<String>,
    /// The cluster has workers: run the selected scenarios that need them, instead of the others.
    #[arg(long)]
    on_workers: bool,
}

/// Runs the scenarios, or those whose name contains `only`.
pub async fn test(environment: Environment, all: bool, only: Option<&str>) -> Result<()> {
    Selection { all, only: only.map(str::to_owned), suite: None, on_workers: false }.run(environment).await
}

impl Selection {
    /// Prints the name, the suite and the needs of each scenario, as JSON.
    pub fn list(&self) -> Result<()> {
        println!("{}", json!(self.scenarios()?));
        Ok(())
    }

    /// Prints a line for each scenario, and fails if one failed.
    pub async fn run(&self, environment: Environment) -> Result<()> {
        let (mut scenarios, progress) = (self.scenarios()?, Progress::new());
        scenarios.retain(|one| one.needs.contains(&Need::Workers) == self.on_workers);
        let stage = &mut Stage::set(environment, &progress).await?;
        let after_last =
            |need| scenarios.iter().rposition(|one| one.needs.contains(&need)).map_or(0, |at| at + 1);
        let mut failed = Vec::new();
        for (at, scenario) in scenarios.iter().enumerate() {
            if at == after_last(Need::Group) {
                stage.fleet.change(json!({"suspend": true})).await?;
            }
            if at == after_last(Need::Group).max(after_last(Need::Node)) {
                stage.node.halt().await?;
            }
            let run = async {
                let summary = (scenario.run)(stage).await?;
                if scenario.needs.contains(&Need::Group) {
                    status::is_ready_and_pays(stage).await?;
                }
                Ok(((), summary))
            };
            if let Err(error) = progress.step(scenario.name, run).await {
                println!("          {error:#}");
                failed.push(format!("{error:#}"));
            }
        }
        ensure!(failed.is_empty(), "{}", failed.join("\n"));
        Ok(())
    }

    fn scenarios(&self) -> Result<Vec<&'static Scenario>> {
        let selected = Vec::from_iter(table::ALL.iter().filter(|scenario| match (&self.only, &self.suite) {
            (Some(part), _) => scenario.name.contains(part),
            (None, Some(suite)) => scenario.suite == suite,
            (None, None) if self.all => scenario.suite != BENCHMARK,
            (None, None) => [SMOKE, CLUSTER].contains(&scenario.suite),
        }));
        ensure!(
            !selected.is_empty(),
            "no scenario has such a name or suite; testing/e2e/src/scenarios/table.rs lists them"
        );
        Ok(selected)
    }
}
