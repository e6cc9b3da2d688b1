//! Finds the fees of transactions. A member knows one only if it took part in the payment.

use std::collections::BTreeMap;

use igra_events::limits::MAX_SUBMISSIONS;
use igra_tx::EventKey;
use serde_json::json;

use crate::{follow::Event, signer::Signer};

/// Asks one member after the other. `wanted` has the key of one event of each transaction. Returns a view of that event
/// for each transaction whose fee a member knows.
pub async fn find(signers: &mut [Signer], mut wanted: BTreeMap<String, EventKey>) -> BTreeMap<String, Event> {
    let mut found = BTreeMap::new();
    for signer in signers {
        let questions = Vec::from_iter(wanted.values().map(|key| json!({"event": key})));
        for batch in questions.chunks(MAX_SUBMISSIONS) {
            // The payments are made, so a member that does not answer is no failure.
            let Ok(answers) = signer.batch::<Event>("events.status", batch).await else { break };
            for event in answers.into_iter().flatten().filter(|event| event.fee().is_some()) {
                let entry =
                    event.transaction.as_ref().and_then(|transaction| wanted.remove_entry(transaction));
                found.extend(entry.map(|(transaction, _)| (transaction, event)));
            }
        }
    }
    found
}

/// Adds the fee to a member's view of a payment, if it lacks it.
pub async fn complete(signers: &mut [Signer], event: Event) -> Event {
    let wanted =
        event.transaction.iter().filter(|_| event.fee().is_none()).map(|id| (id.clone(), event.event));
    match find(signers, wanted.collect()).await.pop_first() {
        Some((_, Event { fee_sompi, fee_shared_by, .. })) => Event { fee_sompi, fee_shared_by, ..event },
        None => event,
    }
}
