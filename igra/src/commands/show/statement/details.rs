//! Adds the details that one member's feed may lack: the requests of payments, and how deposits arrived.

use std::{collections::BTreeMap, time::Duration};

use igra_api::{EventAnswer, FeedItem, FeedItemKind, FeedQuery, FeedVia, Open, routes};
use igra_config::text::plural;
use igra_tx::EventKey;
use tokio::time::{Instant, sleep};

use super::rows::lacks_via;
use crate::{
    connect::Signer,
    payments::{stops::stops_of, views::views_of_many},
    terminal::{Progress, in_words, time},
};

/// How long a page waits for members whose ledgers have not reached its items.
const PATIENCE: Duration = Duration::from_secs(15);
const POLL: Duration = Duration::from_secs(1);

pub struct Details {
    /// The other members that respond.
    others: Vec<Signer>,
    /// The members that have failed or stayed behind. They are not asked again.
    skipped: Vec<String>,
    address: String,
    unknown_requests: usize,
    unknown_deposits: usize,
}

impl Details {
    pub fn new(others: Vec<Signer>, address: String) -> Self {
        Self { others, skipped: Vec::new(), address, unknown_requests: 0, unknown_deposits: 0 }
    }

    /// Cursors are the same at every member, so the same page of another member has the same items, once its ledger has
    /// reached them.
    pub async fn add(&mut self, items: &mut [FeedItem], query: &FeedQuery, progress: &Progress) {
        let deadline = Instant::now() + PATIENCE;
        let mut pending = std::mem::take(&mut self.others);
        while !pending.is_empty() {
            for (signer, through) in self.ask(std::mem::take(&mut pending), items, query, progress).await {
                if !items.iter().any(|item| lacks_details(item) && item.time.0 >= through) {
                    self.others.push(signer);
                } else if Instant::now() < deadline {
                    pending.push(signer);
                } else {
                    self.skip(signer, &format!("its ledger is final only up to {}", time(through)), progress);
                }
            }
            if let Some(signer) = pending.first() {
                progress.doing(format!("waiting for the ledger of {}", signer.member));
                sleep(POLL).await;
            }
        }
        items.iter_mut().for_each(|item| self.mark(item));
    }

    /// Why each void among the items was made, by its event key. `own` is the member whose items they are.
    pub async fn void_reasons(&mut self, items: &[FeedItem], own: &mut Signer) -> BTreeMap<EventKey, String> {
        let voids = items.iter().filter(|item| item.kind == FeedItemKind::Void);
        let keys = Vec::from_iter(voids.filter_map(|item| item.event));
        let (mut views, _) = views_of_many(std::slice::from_mut(own), &keys).await.unwrap_or_default();
        views.resize_with(keys.len(), Vec::new);
        let (more, _) = views_of_many(&mut self.others, &keys).await.unwrap_or_default();
        views.iter_mut().zip(more).for_each(|(views, more)| views.extend(more));
        let reason = |views: Vec<EventAnswer>| match stops_of(&views) {
            stops if !stops.is_empty() => Vec::from_iter(stops.iter().map(ToString::to_string)).join(" and "),
            _ if views.iter().any(|view| view.stops.is_some()) => "expired".to_owned(),
            _ => "unknown".to_owned(),
        };
        keys.into_iter().zip(views.into_iter().map(reason)).collect()
    }

    pub fn warn(&self, progress: &Progress) {
        let why = |otherwise: &str| {
            if self.skipped.is_empty() {
                return otherwise.to_owned();
            }
            format!("{} may know more, so run the command again later", self.skipped.join(" or "))
        };
        if self.unknown_requests > 0 {
            progress.warn(format!(
                "{} no source, id or memo: {}",
                plural(self.unknown_requests, "payment has", "payments have"),
                why("the queried members know such payments only from the chain")
            ));
        }
        if self.unknown_deposits > 0 {
            progress.warn(format!(
                "{} an unknown account: {}",
                plural(self.unknown_deposits, "deposit has", "deposits have"),
                why("the queried members did not record how such deposits arrived")
            ));
        }
    }

    /// Asks members until no detail is missing. Returns those that responded, each with the time that its ledger has reached.
    async fn ask(
        &mut self,
        signers: Vec<Signer>,
        items: &mut [FeedItem],
        query: &FeedQuery,
        progress: &Progress,
    ) -> Vec<(Signer, u64)> {
        let mut responded = Vec::new();
        for mut signer in signers {
            if !items.iter().any(lacks_details) {
                self.others.push(signer);
                continue;
            }
            match signer.call(routes::FEED, query).await {
                Ok(page) => {
                    merge(items, page.items);
                    responded.push((signer, page.through.0));
                }
                Err(error) => self.skip(signer, &in_words(&error), progress),
            }
        }
        responded
    }

    fn skip(&mut self, signer: Signer, why: &str, progress: &Progress) {
        progress.warn(format!("ids and accounts that only {} knows are missing: {why}", signer.member));
        self.skipped.push(signer.member);
    }

    fn mark(&mut self, item: &mut FeedItem) {
        self.unknown_requests += usize::from(lacks_request(item));
        if lacks_via(item) {
            self.unknown_deposits += 1;
            item.via = Some(Open::Known(FeedVia::Unknown));
        }
        // The feed marks only the deposit that such a payment causes.
        if item.kind == FeedItemKind::Paid && item.recipient.as_ref() == Some(&self.address) {
            item.via = Some(Open::Known(FeedVia::OwnPayment));
        }
    }
}

fn merge(items: &mut [FeedItem], theirs: Vec<FeedItem>) {
    let mut theirs = BTreeMap::from_iter(theirs.into_iter().map(|item| (item.key.clone(), item)));
    for item in items {
        let Some(other) = theirs.remove(&item.key) else { continue };
        if other.reserve && lacks_details(item) {
            (item.reserve, item.origin) = (true, other.origin);
        }
        if lacks_request(item) {
            (item.source, item.id, item.memo) = (other.source, other.id, other.memo);
            (item.requested_by, item.approved_by) = (other.requested_by, other.approved_by);
        }
        if lacks_via(item) {
            (item.via, item.account, item.deposit_outpoint) =
                (other.via, other.account, other.deposit_outpoint);
        }
    }
}

fn lacks_details(item: &FeedItem) -> bool {
    lacks_request(item) || lacks_via(item)
}

/// Whether the member knows a payment only from the chain, because it was down.
fn lacks_request(item: &FeedItem) -> bool {
    item.kind == FeedItemKind::Paid && item.source.is_none()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::commands::show::statement::rows::{StatementCell, of_item};

    #[test]
    fn each_deposit_says_how_it_arrived() {
        let forwarded = json!({"via": "account", "account": 0, "depositOutpoint": "ab:1"});

        assert_eq!(marks(item("deposit", forwarded)), ["account", "0", "ab:1"]);
        for via in ["direct", "mining", "own_payment", "of_a_later_signer"] {
            assert_eq!(marks(item("deposit", json!({"via": via}))), [via, "", ""]);
        }
    }

    #[test]
    fn a_deposit_of_an_older_signer_has_an_unknown_account() {
        for fields in [json!({}), json!({"via": "unknown"})] {
            assert_eq!(marks(item("deposit", fields)), ["unknown", "unknown", ""]);
        }
    }

    #[test]
    fn only_a_payment_to_the_groups_address_is_its_own() {
        assert_eq!(marks(item("paid", json!({"recipient": "ours"}))), ["own_payment", "", ""]);
        assert_eq!(marks(item("paid", json!({"recipient": "theirs"}))), ["", "", ""]);
        assert_eq!(marks(item("fee", json!({}))), ["", "", ""]);
    }

    #[test]
    fn another_member_names_only_an_account_that_is_unknown() {
        let theirs = item("deposit", json!({"via": "account", "account": 7, "depositOutpoint": "ab:1"}));

        for (via, shown) in [("unknown", ["account", "7", "ab:1"]), ("direct", ["direct", "", ""])] {
            let mut items = [item("deposit", json!({"via": via}))];
            merge(&mut items, vec![theirs.clone()]);
            assert_eq!(marks(items[0].clone()), shown);
        }
    }

    #[test]
    fn another_member_shows_that_a_deposit_of_unknown_origin_is_a_refill() {
        let refill = item("deposit", json!({"via": "direct", "origin": "reserve", "reserve": true}));
        let mut items = [item("deposit", json!({"via": "unknown"}))];

        merge(&mut items, vec![refill.clone()]);

        assert_eq!(items, [refill]);
    }

    fn item(kind: &str, fields: Value) -> FeedItem {
        let mut item =
            json!({"key": kind, "kind": kind, "time": 1, "daaScore": 1, "transaction": "ab".repeat(32)});
        item.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        serde_json::from_value(item).unwrap()
    }

    /// The columns `via`, `account` and `deposit_outpoint`.
    fn marks(mut item: FeedItem) -> [String; 3] {
        Details::new(Vec::new(), "ours".to_owned()).mark(&mut item);
        let [.., via, account, outpoint, _, _, _, _, _] = of_item(&item, None, "", None);
        [via, account, outpoint]
            .map(|cell| if let StatementCell::Text(text) = cell { text } else { String::new() })
    }
}
