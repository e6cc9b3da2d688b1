//! `igra-devnet client` lets a group pay a little every few seconds, so that there is something to see.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, ensure};
use igra_group::Sompi;
use reqwest::{Client, RequestBuilder};
use serde_json::{Value, json};
use tokio::time::interval;

use crate::{ApiClient, http_client, progress::Progress};

const AMOUNT: Sompi = Sompi(igra_group::SOMPI_PER_KAS);

/// A group that has less than this gets more coins.
const LOW: Sompi = Sompi(20 * igra_group::SOMPI_PER_KAS);
const GIFT_KAS: &str = "1000";

const LIMIT: Duration = Duration::from_secs(10);

/// The options of the command line.
#[derive(Clone, Debug)]
pub struct ClientOptions {
    /// `http://host:port` of each signer's API.
    pub signers: Vec<String>,
    /// `http://host:port` of the control interface of `igra-devnet node`.
    pub faucet: String,
    /// The address that is paid.
    pub recipient: String,
    /// The source that the requests come from, as the policy names it.
    pub source: String,
    pub every: Duration,
}

/// Pays until `stop`. Errors are printed, and the client tries again.
pub async fn run(options: ClientOptions, stop: impl Future<Output = ()>) {
    let progress = Progress::start();
    let customer = Customer { http: http_client(), options };
    let work = async {
        let mut clock = interval(customer.options.every);
        let mut last = String::new();
        for turn in 0..usize::MAX {
            clock.tick().await;
            let told = match customer.take_turn(turn).await {
                Ok(told) => told,
                Err(error) => format!("{error:#}"),
            };
            if told != last {
                progress.say(&told);
                last = told;
            }
        }
    };
    tokio::select! {
        () = work => {}
        () = stop => {}
    }
}

struct Customer {
    http: Client,
    options: ClientOptions,
}

impl Customer {
    /// Asks for one payment, or gives the group coins if it has too few. Returns a line that says what was done.
    async fn take_turn(&self, turn: usize) -> anyhow::Result<String> {
        let signers = &self.options.signers;
        // Each turn asks another member, so a member that is down stops only its own turns.
        let signer = &signers[turn % signers.len()];
        let group = self.group(signer).await?;
        if sompi(&group, "balanceSompi")? < LOW {
            return self.fund(&group).await;
        }
        let since_1970 = SystemTime::now().duration_since(UNIX_EPOCH)?;
        let id = format!("client-{}", since_1970.as_millis());
        let body = ApiClient::request(&self.options.source, &id, &self.options.recipient, AMOUNT);
        let receipt = answer(self.http.post(format!("{signer}/v1/events")).json(&body)).await?;
        ensure!(receipt["event"].is_string(), "{signer} rejected the payment request: {receipt}");
        Ok(format!("requesting a payment of {AMOUNT} every {} s", self.options.every.as_secs()))
    }

    /// A member is quarantined if it starts with an empty store while the chain shows coins of the group. So all
    /// members must be ready before the first coin comes.
    async fn fund(&self, group: &Value) -> anyhow::Result<String> {
        for signer in &self.options.signers {
            let group = self.group(signer).await?;
            let ready = group["nodeSynced"] == true && group["quarantine"].is_null();
            ensure!(ready, "waiting for {signer} to be ready before funding the group");
        }
        let gift = json!({ "address": group["address"], "amountKas": GIFT_KAS });
        let given = answer(self.http.post(format!("{}/fund", self.options.faucet)).json(&gift)).await?;
        ensure!(given["transaction"].is_string(), "the faucet sent no funds: {given}");
        Ok(format!("funded the group with {GIFT_KAS} KAS"))
    }

    async fn group(&self, signer: &str) -> anyhow::Result<Value> {
        answer(self.http.get(format!("{signer}/v1/group")))
            .await
            .with_context(|| format!("waiting for {signer}"))
    }
}

fn sompi(group: &Value, field: &str) -> anyhow::Result<Sompi> {
    let text = group[field].as_str().with_context(|| format!("no {field} in {group}"))?;
    Ok(Sompi(text.parse()?))
}

async fn answer(request: RequestBuilder) -> anyhow::Result<Value> {
    Ok(request.timeout(LIMIT).send().await?.json().await?)
}
