//! Finds the payment that an approver or a guardian names, without waiting for a member that hangs.

use std::{collections::BTreeSet, slice, time::Duration};

use anyhow::{Result, bail};
use futures::future::join_all;
use igra_events::event_key;
use igra_group::Network;
use igra_tx::EventKey;
use tokio::time::timeout;

use super::Contact;
use crate::{
    connect::Signer,
    payments::{
        lookup::{check_source, known_sources},
        views::view_of,
    },
};

/// The time for one request to a member. Looking up a payment must not delay its veto for long.
pub const LOOK: Duration = Duration::from_secs(2);

#[derive(Default)]
struct Sources {
    all: BTreeSet<String>,
    with_id: BTreeSet<String>,
}

impl Contact {
    /// Resolves an id or an event key. A requester can choose the event key of one payment as the id of another, so an
    /// id that looks like a key needs its source.
    pub async fn event_of(&mut self, payment: &str, source: Option<&str>) -> Result<EventKey> {
        let (network, sources) = (self.group.network(), self.sources_of(payment).await);
        let with_id = Vec::from_iter(sources.with_id.iter().map(String::as_str));
        match (source, payment.parse(), &with_id[..]) {
            (Some(source), ..) => {
                check_source(source, &sources.all).map(|()| event_key(network, source, payment))
            }
            (None, ..) if sources.all.is_empty() => bail!(
                "no member could look up this payment: add --source NAME if you passed its id, or pass its event \
                 key as --event KEY"
            ),
            (None, Ok(key), []) => Ok(key),
            (None, Ok(_), [source, ..]) => bail!(
                "this is the id of a payment, but looks like an event key: add --source {source} if you mean the \
                 id, or pass the key as --event KEY"
            ),
            (None, Err(_), [source]) => Ok(event_key(network, source, payment)),
            (None, Err(_), []) => bail!(
                "no responding member knows a payment {payment}: check the id against `igra show held`, or add \
                 --source NAME"
            ),
            (None, Err(_), _) => {
                bail!("the sources {} each have this id: choose one with --source", with_id.join(" and "))
            }
        }
    }

    /// Asks each member separately, and moves the members that respond in time to the front.
    async fn sources_of(&mut self, id: &str) -> Sources {
        let network = self.group.network();
        let ask = async |mut signer: Signer| {
            (timeout(2 * LOOK, sources_at(&mut signer, network, id)).await.ok().and_then(Result::ok), signer)
        };
        let mut responses = join_all(self.signers.drain(..).map(ask)).await;
        responses.sort_by_key(|(response, _)| response.is_none());
        let mut sources = Sources::default();
        for (response, signer) in responses {
            let Sources { all, with_id } = response.unwrap_or_default();
            sources.all.extend(all);
            sources.with_id.extend(with_id);
            self.signers.push(signer);
        }
        sources
    }
}

async fn sources_at(signer: &mut Signer, network: Network, id: &str) -> Result<Sources> {
    let (all, mut with_id) = (known_sources(slice::from_mut(signer)).await?, BTreeSet::new());
    for source in &all {
        if view_of(signer, event_key(network, source, id)).await?.is_some() {
            with_id.insert(source.clone());
        }
    }
    Ok(Sources { all, with_id })
}
