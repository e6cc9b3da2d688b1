//! Tests the operator and its custom resources against a real API server. All cases share one server, so this program
//! has its own main function. As with other tests, an argument chooses the cases whose name has it, and `--skip`
//! leaves them out.

mod cases;
mod proxy;
mod samples;
mod server;

use std::{env, process::ExitCode, time::Instant};

use anyhow::Result;

fn main() -> ExitCode {
    if env::args().any(|argument| argument == "--list") {
        return ExitCode::SUCCESS;
    }
    if env::var_os("IGRA_WITHOUT_CLUSTER").is_some_and(|value| value == "1") {
        println!("skipped because IGRA_WITHOUT_CLUSTER=1: the operator on a real API server");
        return ExitCode::SUCCESS;
    }
    let runtime = tokio::runtime::Runtime::new().expect("the tests need a runtime");
    match runtime.block_on(all()) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("{error:#}");
            ExitCode::FAILURE
        }
    }
}

async fn all() -> Result<bool> {
    // By this prefix `cargo xtask test` leaves the cases to a step of their own.
    let named = cases::all().into_iter().map(|(name, case)| (format!("api_server::{name}"), case));
    let chosen = Vec::from_iter(named.filter(|(name, _)| is_chosen(name)));
    if chosen.is_empty() {
        return Ok(true);
    }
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

fn is_chosen(name: &str) -> bool {
    let (mut arguments, mut filters) = (env::args().skip(1), Vec::new());
    while let Some(argument) = arguments.next() {
        match argument.as_str() {
            "--skip" if arguments.next().is_some_and(|part| name.contains(&part)) => return false,
            option if option.starts_with('-') => {}
            _ => filters.push(argument),
        }
    }
    filters.is_empty() || filters.iter().any(|filter| name.contains(filter))
}
