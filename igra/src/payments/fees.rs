//! Finds the fees of payments, and of the consolidations for them. A member knows a payment's fee only if it took part.

use std::collections::{BTreeMap, BTreeSet};

use igra_api::{
    Consolidation, ConsolidationQuery, EventAnswer, routes,
    rpc::{self, ByEvent},
};
use igra_events::limits::MAX_SUBMISSIONS;
use igra_tx::{EventKey, TransactionId};

use crate::connect::Signer;

/// Asks one member after the other. `wanted` has the key of one event of each transaction. Returns a view of that event
/// for each transaction whose fee a member knows.
pub async fn find(
    signers: &mut [Signer],
    mut wanted: BTreeMap<String, EventKey>,
) -> BTreeMap<String, EventAnswer> {
    let mut found = BTreeMap::new();
    for signer in signers {
        let questions = Vec::from_iter(wanted.values().map(|key| ByEvent::new(*key)));
        for batch in questions.chunks(MAX_SUBMISSIONS) {
            // The payments are made, so a member that does not answer is no failure.
            let Ok(answers) = signer.batch(&rpc::STATUS, batch).await else { break };
            for event in answers.into_iter().flatten().filter(|event| event.fee_sompi.is_some()) {
                let entry =
                    event.transaction.and_then(|transaction| wanted.remove_entry(&transaction.to_string()));
                found.extend(entry.map(|(transaction, _)| (transaction, event)));
            }
        }
    }
    found
}

/// Adds the fee to a member's view of a payment, if it lacks it.
pub async fn complete(signers: &mut [Signer], mut event: EventAnswer) -> EventAnswer {
    let wanted = event
        .transaction
        .iter()
        .filter(|_| event.fee_sompi.is_none())
        .map(|id| (id.to_string(), event.event));
    if let Some((_, known)) = find(signers, wanted.collect()).await.pop_first() {
        (event.fee_sompi, event.fee_shared_by) = (known.fee_sompi, known.fee_shared_by);
    }
    event
}

/// The consolidations from a DAA score on whose outputs these transactions spend. None if no member can tell.
pub async fn consolidations(
    signers: &mut [Signer],
    transactions: BTreeSet<TransactionId>,
    since_daa_score: u64,
) -> Option<Vec<Consolidation>> {
    let (transactions, mut found) = (Vec::from_iter(transactions), Vec::new());
    'batches: for batch in transactions.chunks(ConsolidationQuery::MOST_TRANSACTIONS) {
        let query = ConsolidationQuery::new(batch.to_vec(), since_daa_score);
        for _ in 0..signers.len() {
            let answer = signers[0].call(routes::CONSOLIDATIONS, &query).await;
            if let Some(known) = answer.ok().and_then(|answer| answer.consolidations) {
                found.extend(known);
                continue 'batches;
            }
            signers.rotate_left(1);
        }
        return None;
    }
    Some(found)
}
