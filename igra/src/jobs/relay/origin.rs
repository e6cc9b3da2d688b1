//! Calls a node of an EVM chain, no faster than its provider allows. No error shows the URL, which often holds a secret.

use std::{num::NonZeroU32, time::Duration};

use anyhow::{Context, Result, anyhow, bail};
use backoff::{ExponentialBackoff, ExponentialBackoffBuilder, backoff::Backoff};
use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use igra_config::{HexBytes, text::visible};
use igra_events::Bytes;
use reqwest::{StatusCode, Url, header::RETRY_AFTER};
use serde::{Deserialize, Deserializer, de::DeserializeOwned};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep_until};

use crate::web;

const TIMEOUT: Duration = Duration::from_secs(30);
const LONGEST_PAUSE: Duration = Duration::from_secs(60);
/// The selector of the tree hook's `count()`.
const COUNT: &str = "0x06661abd";
/// The selector of the Mailbox's `localDomain()`.
const LOCAL_DOMAIN: &str = "0x8d3638f4";
/// The selector of the Mailbox's `latestDispatchedId()`.
const LATEST_DISPATCHED_ID: &str = "0x134fbb4f";
/// The attempts for a rejected `eth_call`. Some providers report a rate limit with the same error as a pruned block.
const TRIES: u8 = 4;
const MAX_ANSWER_BYTES: usize = 16 * 1024 * 1024;
/// No chain reaches this height, and the scanner can add any range of blocks to it without an overflow.
const MAX_BLOCK_NUMBER: u64 = u64::MAX / 2;

pub struct Origin {
    client: reqwest::Client,
    url: Url,
    limit: DefaultDirectRateLimiter,
    pauses: ExponentialBackoff,
    /// The end of the backoff after a failed call.
    paused_until: Instant,
}

/// The provider's rate limit or quota is exceeded. A call for fewer blocks would not help.
#[derive(Debug, thiserror::Error)]
#[error(
    "the origin chain's node limits calls (429): {:.200}. For a limit per second, lower --calls-per-second. For a \
     daily or monthly quota, raise --poll",
    visible(.0)
)]
pub struct RateLimited(String);

/// The origin chain's node has responded with a JSON-RPC error.
#[derive(Debug, thiserror::Error)]
#[error("the origin chain's node rejected the call: {:.200}", visible(.0))]
pub struct CallRejected(String);

/// The contract has run, and has refused the call. Unlike a [`CallRejected`], no other node would respond otherwise.
#[derive(Debug, thiserror::Error)]
#[error("the contract reverted the call")]
struct Reverted;

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Log {
    pub address: HexBytes<20>,
    pub topics: Vec<HexBytes<32>>,
    pub data: Bytes,
    #[serde(deserialize_with = "quantity")]
    pub block_number: u64,
    pub transaction_hash: HexBytes<32>,
    #[serde(deserialize_with = "quantity")]
    transaction_index: u64,
    #[serde(deserialize_with = "quantity")]
    log_index: u64,
}

#[derive(Clone, Copy, Debug, Deserialize)]
pub struct Block {
    #[serde(deserialize_with = "block_number")]
    pub number: u64,
    #[serde(deserialize_with = "quantity")]
    pub timestamp: u64,
    pub hash: HexBytes<32>,
}

#[derive(Deserialize)]
struct RpcResponse {
    #[serde(default)]
    result: Value,
    error: Option<Fault>,
}

#[derive(Deserialize)]
struct Fault {
    #[serde(default)]
    code: i64,
    message: String,
}

impl Origin {
    pub fn new(url: &str, calls_per_second: NonZeroU32) -> Result<Self> {
        let url = Url::parse(url.trim()).ok().filter(|url| ["http", "https"].contains(&url.scheme()));
        let pauses = ExponentialBackoffBuilder::new()
            .with_initial_interval(Duration::from_millis(250))
            .with_max_interval(LONGEST_PAUSE)
            .with_max_elapsed_time(None)
            .build();
        Ok(Self {
            client: web::http(TIMEOUT)?,
            url: url.context("ORIGIN_RPC must be a URL that begins with https:// or http://")?,
            limit: RateLimiter::direct(Quota::per_second(calls_per_second).allow_burst(NonZeroU32::MIN)),
            pauses,
            paused_until: Instant::now(),
        })
    }

    pub async fn head(&mut self) -> Result<Block> {
        self.call("eth_getBlockByNumber", json!(["latest", false])).await
    }

    pub async fn finalized(&mut self) -> Result<Block> {
        let block: Result<Option<Block>> =
            self.call("eth_getBlockByNumber", json!(["finalized", false])).await;
        let advice = "could not get the origin chain's finalized block. If its node does not report finalized \
             blocks, pass --depth";
        block.context(advice)?.context(advice)
    }

    pub async fn block(&mut self, number: u64) -> Result<Block> {
        let block: Option<Block> =
            self.call("eth_getBlockByNumber", json!([format!("{number:#x}"), false])).await?;
        block.with_context(|| {
            format!(
                "the origin chain's node has no block {number}: the node is behind, or belongs to another \
                 chain"
            )
        })
    }

    pub async fn time_of(&mut self, block: u64) -> Result<u64> {
        Ok(self.block(block).await?.timestamp)
    }

    pub async fn has_contract(&mut self, address: HexBytes<20>) -> Result<bool> {
        Ok(!self.call::<Bytes>("eth_getCode", json!([address, "latest"])).await?.0.is_empty())
    }

    pub async fn domain(&mut self, mailbox: HexBytes<20>) -> Result<u32> {
        let word =
            self.call::<Bytes>("eth_call", json!([{"to": mailbox, "data": LOCAL_DOMAIN}, "latest"])).await;
        let word = word.context("could not query --mailbox for its domain")?;
        word.0
            .last_chunk()
            .copied()
            .map(u32::from_be_bytes)
            .context("--mailbox is not a Mailbox contract: it returned no domain")
    }

    /// The number of leaves in the Merkle tree after a block. For an old block, this needs an archive node.
    pub async fn count(&mut self, tree_hook: HexBytes<20>, block: u64) -> Result<u64> {
        let word = self.word_at(tree_hook, COUNT, block).await;
        let word = word.context("could not count the messages of --tree-hook")?;
        Ok(word.0.last_chunk().copied().map_or(0, u64::from_be_bytes))
    }

    /// The id of the Mailbox's latest message after a block. For an old block, this needs an archive node.
    pub async fn latest_sent(&mut self, mailbox: HexBytes<20>, block: u64) -> Result<Option<HexBytes<32>>> {
        let word = self.word_at(mailbox, LATEST_DISPATCHED_ID, block).await;
        let word = word.context("could not query --mailbox for its latest message")?;
        Ok(word.0.last_chunk().copied().map(HexBytes))
    }

    /// The result of a contract's getter at the newest block. `None` if the contract has no such getter, which the node
    /// must say twice.
    pub async fn get(&mut self, contract: HexBytes<20>, selector: &str) -> Result<Option<[u8; 32]>> {
        for _ in 0..2 {
            match self.call::<Bytes>("eth_call", json!([{"to": contract, "data": selector}, "latest"])).await
            {
                Ok(result) if result.0.len() >= 32 => return Ok(result.0.first_chunk().copied()),
                Err(error) if !error.is::<Reverted>() => return Err(error),
                Ok(_) | Err(_) => {}
            }
        }
        Ok(None)
    }

    /// The logs of the contracts `of` that match `topics`, in the order of the chain. The range includes both ends.
    pub async fn logs(
        &mut self,
        (from, to): (u64, u64),
        of: &[HexBytes<20>],
        topics: Value,
    ) -> Result<Vec<Log>> {
        let filter = json!({"fromBlock": format!("{from:#x}"), "toBlock": format!("{to:#x}"), "address": of, "topics": topics});
        let mut logs: Vec<Log> = self.call("eth_getLogs", json!([filter])).await?;
        logs.sort_by_key(|log| (log.block_number, log.transaction_index, log.log_index));
        Ok(logs)
    }

    /// Calls a contract's getter at a block. The result is empty if the contract did not exist yet.
    async fn word_at(&mut self, contract: HexBytes<20>, selector: &str, block: u64) -> Result<Bytes> {
        let params = json!([{"to": contract, "data": selector}, format!("{block:#x}")]);
        for _ in 1..TRIES {
            match self.call("eth_call", params.clone()).await {
                Err(error) if error.is::<CallRejected>() => {}
                result => return result,
            }
        }
        self.call("eth_call", params).await
    }

    async fn call<T: DeserializeOwned>(&mut self, method: &str, params: Value) -> Result<T> {
        sleep_until(self.paused_until).await;
        self.limit.until_ready().await;
        let result = self.send(json!({"jsonrpc": "2.0", "id": 1, "method": method, "params": params})).await;
        match result {
            Err(ref error) if !error.is::<Reverted>() => self.pause(Duration::ZERO),
            Ok(_) | Err(_) => self.pauses.reset(),
        }
        let result = result.with_context(|| format!("could not call {method}"))?;
        serde_json::from_value(result).with_context(|| format!("could not parse the response to {method}"))
    }

    async fn send(&mut self, call: Value) -> Result<Value> {
        let answer = self
            .client
            .post(self.url.clone())
            .json(&call)
            .send()
            .await
            .map_err(reqwest::Error::without_url)?;
        let status = answer.status();
        if status == StatusCode::TOO_MANY_REQUESTS {
            let seconds =
                answer.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
            self.pause(Duration::from_secs(seconds.unwrap_or(1)).min(10 * LONGEST_PAUSE));
            bail!(RateLimited(reason(&web::body(answer, MAX_ANSWER_BYTES).await.unwrap_or_default())));
        }
        match serde_json::from_slice(&web::body(answer, MAX_ANSWER_BYTES).await?) {
            Ok(RpcResponse { error: Some(fault), .. }) if fault.is_revert() => bail!(Reverted),
            Ok(RpcResponse { error: Some(fault), .. }) => bail!(CallRejected(fault.message)),
            Ok(RpcResponse { result, .. }) if status.is_success() => Ok(result),
            Ok(_) | Err(_) => {
                Err(anyhow!("the origin chain's node responded with {status} and no JSON-RPC result"))
            }
        }
    }

    fn pause(&mut self, least: Duration) {
        let growing = self.pauses.next_backoff().unwrap_or(LONGEST_PAUSE);
        self.paused_until = self.paused_until.max(Instant::now() + least.max(growing));
    }
}

impl Fault {
    /// Nodes share no code for a revert without data, as of an unknown method. Nethermind's is -32015.
    fn is_revert(&self) -> bool {
        [3, -32015].contains(&self.code) || self.message.to_lowercase().contains("revert")
    }
}

/// The provider's error message. An HTML page may show the secret URL, so it is left out.
fn reason(body: &[u8]) -> String {
    let text = match serde_json::from_slice(body) {
        Ok(RpcResponse { error: Some(fault), .. }) => fault.message,
        _ => String::from_utf8_lossy(body).into_owned(),
    };
    let text = text.trim().trim_end_matches('.');
    String::from(if text.is_empty() || text.starts_with('<') { "it gives no reason" } else { text })
}

fn block_number<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    let number = quantity(deserializer)?;
    if number > MAX_BLOCK_NUMBER {
        return Err(serde::de::Error::custom(format!("the block number {number} is too large")));
    }
    Ok(number)
}

fn quantity<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    let text = String::deserialize(deserializer)?;
    u64::from_str_radix(text.trim_start_matches("0x"), 16).map_err(serde::de::Error::custom)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_limit_error_quotes_the_provider_unless_the_response_is_a_web_page() {
        let shown = |body: &str| RateLimited(reason(body.as_bytes())).to_string();

        let quota = shown(r#"{"error": {"code": 429, "message": "Monthly capacity limit exceeded."}}"#);

        assert!(
            quota.contains(": Monthly capacity limit exceeded. For") && quota.contains("--poll"),
            "{quota}"
        );
        assert!(shown("slow down").contains("slow down"));
        assert!(!shown("<html>/secret-key</html>").contains("secret-key"));
    }

    #[test]
    fn a_block_number_that_no_chain_reaches_is_refused() {
        let read = |number: u64| {
            let hash = HexBytes([1_u8; 32]);
            let block = json!({"number": format!("{number:#x}"), "timestamp": "0x1", "hash": hash});
            serde_json::from_value::<Block>(block).ok().map(|block| block.number)
        };

        assert_eq!(read(u64::MAX / 2), Some(u64::MAX / 2));
        assert_eq!([read(u64::MAX / 2 + 1), read(u64::MAX)], [None, None]);
    }
}
