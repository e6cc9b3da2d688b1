//! `igra-signer budget` and `simulate`: show what the group may still pay, and what would happen to a payment now.

use std::{fs, path::PathBuf};

use anyhow::Context;
use clap::Args;
use igra_api::routes::{self, Route};
use serde_json::Value;

use crate::cli::{
    Output,
    admin_commands::{Status, show},
    connect::Target,
};

pub(crate) const BUDGET_EXAMPLES: &str = "Examples:
  igra-signer budget
  kubectl exec treasury-alpha-0 -- igra-signer budget --output json";

pub(crate) const SIMULATE_EXAMPLES: &str = "Examples:
  igra-signer simulate signed.json
  igra-signer simulate --api treasury.example.org:8080 --token-file desk.token signed.json

The request has the same format as the body of `POST /v1/events`, including the approvers' signatures. The signer
does not store it. `result` shows whether the payment would be allowed, until when it would be held, or what
prevents it.";

#[derive(Debug, Args)]
pub(super) struct Simulate {
    #[command(flatten)]
    target: Target,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    /// The JSON file with the payment request
    #[arg(value_name = "REQUEST")]
    request: PathBuf,
}

pub(super) async fn budget(Status { target, output }: Status) -> anyhow::Result<()> {
    show(&target.call(routes::BUDGETS.verbatim(), &()).await?.json, output)
}

impl Simulate {
    pub(super) async fn run(self) -> anyhow::Result<()> {
        let file = self.request.display();
        let body = fs::read(&self.request).with_context(|| format!("could not read {file}"))?;
        let request: Value = serde_json::from_slice(&body).with_context(|| format!("{file} is not JSON"))?;
        // The file is sent unvalidated, so that the signer reports what is wrong with it.
        let route = Route::untyped(routes::SIMULATE.method, &routes::SIMULATE.path);
        show(&self.target.call(route, &request).await?, self.output)
    }
}
