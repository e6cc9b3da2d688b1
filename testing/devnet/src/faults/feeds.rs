//! Compares the members' feeds with each other, and with the hub's chain.

use std::collections::BTreeSet;

use anyhow::Context;
use serde_json::Value;

use super::{client::Client, site::Site};
use crate::ApiClient;

/// A member with a new disk lacks these fields of earlier requests, and the recipient of those that are void.
const NOT_ON_CHAIN: [&str; 3] = ["source", "id", "memo"];

/// The first difference. There is one as long as a transaction of the group is not final.
pub(super) async fn difference(site: &Site, client: &Client) -> anyhow::Result<Option<String>> {
    let balance = site.dag.hub.balance(&site.fleet.address()).await?.0.to_string();
    let (on_chain, mut first) = (expected(site, client).await?, None);
    for signer in &site.fleet.signers {
        let name = &signer.name;
        let (items, end) = match read(&signer.api).await {
            Ok(feed) => feed,
            Err(error) => return Ok(Some(format!("{name} has no feed: {error:#}"))),
        };
        let mut listed = Vec::from_iter(items.iter().filter_map(summary));
        listed.sort();
        if !listed.iter().eq(&on_chain) {
            let listed = BTreeSet::from_iter(listed);
            let (lacks, adds) = (on_chain.difference(&listed).next(), listed.difference(&on_chain).next());
            return Ok(Some(format!(
                "the feed of {name} lacks {lacks:?}, adds {adds:?}, or repeats an item"
            )));
        }
        if end != balance.as_str() {
            return Ok(Some(format!(
                "the feed of {name} ends with {end} sompi, and the chain with {balance}"
            )));
        }
        let (other, theirs) = first.get_or_insert((name, items.clone()));
        if items != *theirs {
            let pair = items.iter().zip(theirs).find(|(own, theirs)| own != theirs);
            return Ok(Some(format!("the feeds of {name} and {other} differ: {pair:?}")));
        }
    }
    Ok(None)
}

/// A summary of each payment, void and customer's deposit.
async fn expected(site: &Site, client: &Client) -> anyhow::Result<BTreeSet<String>> {
    let payments = site.dag.hub.utxos(&site.recipient).await?;
    let ends = client.requests.iter().map(|request| {
        match payments.iter().find(|utxo| utxo.amount_sompi == request.amount.0) {
            Some(utxo) => format!("paid {} {} by {}", request.key, utxo.amount_sompi, utxo.transaction),
            None => format!("void {}", request.key),
        }
    });
    let deposits = client.deposits.iter().map(|(account, utxo)| format!("deposit {utxo} for {account}"));
    Ok(ends.chain(deposits).collect())
}

/// None for fees and for the group's first funds, which the balance covers.
fn summary(item: &Value) -> Option<String> {
    let text = |field: &str| item[field].as_str().unwrap_or("?");
    match text("kind") {
        "paid" => Some(format!("paid {} {} by {}", text("event"), text("amountSompi"), text("transaction"))),
        "void" => Some(format!("void {}", text("event"))),
        "deposit" if text("via") == "direct" => None,
        "deposit" => Some(format!("deposit {} for {}", text("depositOutpoint"), item["account"])),
        "fee" => None,
        _ => Some(item.to_string()),
    }
}

/// All items of a feed, and the balance after them.
async fn read(api: &ApiClient) -> anyhow::Result<(Vec<Value>, Value)> {
    let (mut items, mut after) = (Vec::<Value>::new(), String::new());
    loop {
        let page = api.get(&format!("/v1/feed?limit=2000{after}")).await?.body;
        items.extend(page["items"].as_array().with_context(|| page.to_string())?.iter().cloned());
        if page["more"] != true {
            for item in items.iter_mut().filter_map(Value::as_object_mut) {
                item.retain(|field, _| !NOT_ON_CHAIN.contains(&field.as_str()));
                if item["kind"] == "void" {
                    item.remove("recipient");
                }
            }
            return Ok((items, page["balanceSompi"].clone()));
        }
        after = format!("&after={}", page["next"].as_str().context("the page has no cursor")?);
    }
}
