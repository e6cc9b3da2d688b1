//! Asks the members which ids of a list they have, and whether the payments under these ids are those of the list.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use igra_api::{Consolidation, EventAnswer};
use igra_core::UnixSeconds;
use igra_events::event_key;
use igra_tx::EventKey;

use super::{
    batches,
    ends::Witnesses,
    lines::{self, ListPayment, Recorded},
};
use crate::{
    connect::Signer,
    payments::{
        fees,
        follow::{Likeness, OTHER_ID, is_done, summary},
        known_ids,
        payer::Payer,
    },
    terminal::Progress,
};

/// Learns which lines the group has already, and returns since when it has the oldest one that is not settled.
pub async fn find(
    payments: &mut [ListPayment],
    payer: &mut Payer,
    witnesses: Witnesses,
    former_sources: &BTreeSet<String>,
) -> Result<Option<UnixSeconds>> {
    let asked = keys(payments, |payment| !payment.paid_earlier);
    let mut oldest: Option<UnixSeconds> = None;
    let known = |at: usize, event: EventAnswer| {
        oldest = oldest.into_iter().chain(event.first_seen.filter(|_| !is_done(event.state))).min();
        witnesses.hear(&mut payments[at], event);
    };
    batches::look_up(&mut payer.signers, asked, known).await?;
    confirm(payments, payer, witnesses).await;
    for source in former_sources {
        find_under(source, payments, payer, witnesses).await?;
    }
    Ok(oldest)
}

/// Marks the lines that are settled already. Fails if the group has paid something else under one of the ids.
pub fn check_paid(payments: &mut [ListPayment]) -> Result<()> {
    let mut problems = Vec::new();
    for payment in payments {
        payment.paid_earlier = payment.is_settled();
        // Only the group can show that a spreadsheet has changed the results, and not the user the list.
        let is_other = payment.recorded == Recorded::OtherPayment && payment.likeness != Likeness::Same;
        if is_other || payment.has_paid_id() && payment.likeness == Likeness::Other {
            let other = payment.other.as_ref().map(|it| format!(" ({})", summary(it))).unwrap_or_default();
            let advice = match payment.listed_id {
                Some(_) => "It has replaced this line: remove the line, or make it match".to_owned(),
                None => format!(
                    "If the list's ids only happen to be those of an earlier list, add a new --name. {OTHER_ID}"
                ),
            };
            let problem =
                format!("another payment with the id {} was paid{other}. {advice}", payment.request.id);
            problems.push((payment.line, problem));
        }
    }
    lines::refuse(problems)
}

/// Asks each member about the ends that leave a doubt. One that was away knows from the chain or from a history that an id
/// was paid, but not all that it asked for.
pub async fn confirm(payments: &mut [ListPayment], payer: &mut Payer, witnesses: Witnesses) {
    witnesses.confirm(payments, &mut payer.signers).await;
    for member in payer.signers.chunks_mut(1) {
        let asked = keys(payments, |payment| payment.has_paid_id() && payment.likeness < Likeness::Same);
        ask_if_there(member, asked, |at, event| witnesses.hear(&mut payments[at], event)).await;
    }
}

/// Asks each member for the refused lines. One member may have accepted a line that another has refused.
pub async fn find_taken(payments: &mut [ListPayment], payer: &mut Payer, witnesses: Witnesses) {
    let network = payer.wallet.network;
    for member in payer.signers.chunks_mut(1) {
        let asked = keys(payments, |payment| payment.state.is_none());
        ask_if_there(member, asked, |at, event| {
            if Likeness::of(&event, &payments[at].request, network) != Likeness::Other {
                witnesses.hear(&mut payments[at], event);
            }
        })
        .await;
    }
}

/// The keys of the chosen payments, each with its index in the list.
pub fn keys(payments: &[ListPayment], is_chosen: impl Fn(&ListPayment) -> bool) -> Vec<(EventKey, usize)> {
    payments
        .iter()
        .zip(0..)
        .filter(|(payment, _)| is_chosen(payment))
        .map(|(payment, at)| (payment.key, at))
        .collect()
}

/// Looks for the new ids under a source that the policy has no more. Lines that were paid there stay with that source.
async fn find_under(
    source: &str,
    payments: &mut [ListPayment],
    payer: &mut Payer,
    witnesses: Witnesses,
) -> Result<()> {
    let network = payer.wallet.network;
    let key_of = |payment: &ListPayment| event_key(network, source, &payment.request.id);
    // The line as that source has it, and its problem unless it is settled there.
    let mut found: BTreeMap<usize, (ListPayment, String)> = BTreeMap::new();
    // Each member is asked, because only one may have an event that waits.
    for member in payer.signers.chunks_mut(1) {
        let is_new = |at: &usize| {
            payments[*at].state.is_none() && found.get(at).is_none_or(|(old, _)| !old.is_settled())
        };
        let asked = (0..payments.len()).filter(is_new).map(|at| (key_of(&payments[at]), at)).collect();
        batches::look_up(member, asked, |at, event| {
            let payment = &payments[at];
            let (old, _) = found.entry(at).or_insert_with(|| {
                let old = ListPayment::new(payment.line, payment.request.clone(), network);
                let problem = known_ids::under_former_source(&payment.request.id, source, &event);
                (ListPayment { key: key_of(payment), recorded: payment.recorded, ..old }, problem)
            });
            witnesses.hear(old, event);
        })
        .await?;
    }
    let (mut olds, places): (Vec<ListPayment>, Vec<(usize, String)>) =
        found.into_iter().map(|(at, (old, problem))| (old, (at, problem))).unzip();
    confirm(&mut olds, payer, witnesses).await;
    let mut problems = Vec::new();
    for (mut old, (at, problem)) in olds.into_iter().zip(places) {
        if old.is_settled() {
            source.clone_into(&mut old.request.source);
            payments[at] = old;
        } else {
            problems.push((old.line, problem));
        }
    }
    lines::refuse(problems)
}

/// The silence of one member only leaves lines in doubt.
pub async fn ask_if_there(
    signers: &mut [Signer],
    asked: Vec<(EventKey, usize)>,
    known: impl FnMut(usize, EventAnswer),
) {
    if let Err(error) = batches::look_up(signers, asked, known).await {
        Progress::new().warn(format!("{error:#}"));
    }
}

/// Finds the fees that the members which were asked did not know, for the lines that this run has settled.
pub async fn complete_fees(payments: &mut [ListPayment], signers: &mut [Signer]) {
    let mut lacking = Vec::from_iter(
        payments
            .iter_mut()
            .filter(|payment| payment.is_settled() && !payment.paid_earlier && payment.fee.is_none()),
    );
    let wanted = lacking.iter().filter_map(|payment| Some((payment.transaction.clone()?, payment.key)));
    let found = fees::find(signers, wanted.collect()).await;
    for payment in &mut lacking {
        payment.fee =
            payment.transaction.as_ref().and_then(|transaction| Some(found.get(transaction)?.fee_sompi?.0));
    }
}

/// The consolidations for the lines that this run has settled. None if no member can tell.
pub async fn consolidations(
    payments: &[ListPayment],
    signers: &mut [Signer],
    since_daa_score: u64,
) -> Option<Vec<Consolidation>> {
    let settled = payments.iter().filter(|payment| payment.is_settled() && !payment.paid_earlier);
    let transactions = settled.filter_map(|payment| payment.transaction.as_ref()?.parse().ok());
    fees::consolidations(signers, transactions.collect(), since_daa_score).await
}
