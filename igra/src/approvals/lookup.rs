//! Finds the payment that an approver or a guardian names, without waiting for a member that hangs.

use std::collections::BTreeSet;

use anyhow::{Result, bail};
use igra_api::routes;
use igra_events::event_key;
use igra_group::Network;
use igra_tx::EventKey;

use super::Contact;
use crate::{
    connect::{Signer, ask_each},
    payments::{lookup::check_source, views::view_of},
};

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
        match (source, payment.trim_start_matches("0x").parse(), &with_id[..]) {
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

    async fn sources_of(&mut self, id: &str) -> Sources {
        let (network, mut sources) = (self.group.network(), Sources::default());
        let responses =
            ask_each(&mut self.signers, async |signer| sources_at(signer, network, id).await).await;
        for Sources { all, with_id } in responses.into_iter().flatten() {
            sources.all.extend(all);
            sources.with_id.extend(with_id);
        }
        sources
    }
}

async fn sources_at(signer: &mut Signer, network: Network, id: &str) -> Result<Sources> {
    let known = signer.call(routes::GROUP, &()).await?.known_sources.into_iter().flatten();
    let (all, mut with_id) = (BTreeSet::from_iter(known.map(|name| name.0)), BTreeSet::new());
    for source in &all {
        if view_of(signer, event_key(network, source, id)).await?.is_some() {
            with_id.insert(source.clone());
        }
    }
    Ok(Sources { all, with_id })
}
