//! Tests the operator and its custom resources against a real API server. All cases share one server, so this program
//! has its own main function. It takes the usual arguments of a test program.

mod cases;
mod proxy;
mod samples;
mod server;

use std::{env, process::ExitCode, time::Instant};

use anyhow::Result;
use clap::Parser;

#[derive(Parser)]
#[command(args_override_self = true)]
struct Arguments {
    filters: Vec<String>,
    #[arg(long)]
    skip: Vec<String>,
    #[arg(long)]
    exact: bool,
    #[arg(long)]
    list: bool,
    #[arg(long)]
    ignored: bool,
    #[arg(long)]
    include_ignored: bool,
    /// Has no effect.
    #[arg(long = "quiet", short = 'q', aliases = ["nocapture", "no-capture", "show-output"])]
    _flag: bool,
    /// Has no effect.
    #[arg(long = "test-threads", aliases = ["format", "color"])]
    _option: Option<String>,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let mut chosen = if arguments.ignored { Vec::new() } else { arguments.choose(cases::all()) };
    for (name, case) in arguments.choose(cases::long_cases()) {
        if arguments.list || arguments.ignored || arguments.include_ignored {
            chosen.push((name, case));
        } else {
            println!("test {name} ... ignored, takes minutes; cargo xtask test --only long-tests");
        }
    }
    if arguments.list || chosen.is_empty() {
        chosen.iter().for_each(|(name, _)| println!("{name}: test"));
        return ExitCode::SUCCESS;
    }
    if env::var_os("IGRA_WITHOUT_CLUSTER").is_some_and(|value| value == "1") {
        println!("skipped because IGRA_WITHOUT_CLUSTER=1: the operator on a real API server");
        return ExitCode::SUCCESS;
    }
    let runtime = tokio::runtime::Runtime::new().expect("the tests need a runtime");
    match runtime.block_on(run(chosen)) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("{error:#}");
            ExitCode::FAILURE
        }
    }
}

async fn run(chosen: Vec<(String, cases::Case)>) -> Result<bool> {
    let server = server::Server::start(&server::programs()?).await?;
    let stage = cases::Stage::prepare(server).await?;
    let (mut passed, mut failed) = (0, 0);
    for (name, case) in chosen {
        let began = Instant::now();
        match case(&stage).await {
            Ok(()) => {
                passed += 1;
                println!("test {name} ... ok ({:.1?})", began.elapsed());
            }
            Err(error) => {
                failed += 1;
                println!("test {name} ... FAILED\n    {error:#}");
            }
        }
    }
    let verdict = if failed == 0 { "ok" } else { "FAILED" };
    println!("\ntest result: {verdict}. {passed} passed; {failed} failed");
    Ok(failed == 0)
}

impl Arguments {
    fn choose(&self, cases: Vec<(&str, cases::Case)>) -> Vec<(String, cases::Case)> {
        let named = cases.into_iter().map(|(name, case)| (format!("api_server::{name}"), case));
        named.filter(|(name, _)| self.select(name)).collect()
    }

    fn select(&self, name: &str) -> bool {
        let matches = |filter: &String| if self.exact { name == filter } else { name.contains(filter) };
        let is_named = self.filters.is_empty() || self.filters.iter().any(matches);
        is_named && !self.skip.iter().any(matches)
    }
}
