//! Asks all members what they know of one id, so that `igra` neither pays it again nor reports another payment as this one.

use anyhow::{Result, bail};
use igra_api::EventAnswer;
use igra_events::{Request, event_key};

use crate::payments::{
    follow::{Likeness, OTHER_ID, SEE_WHY, is_done, transaction_of},
    payer::Payer,
    views::views_of,
};

/// Says why an id of a former source is not sent.
pub fn under_former_source(id: &str, source: &str, event: &EventAnswer) -> String {
    let gone = format!("the source {source} (removed from the policy)");
    match event.transaction.as_ref().filter(|_| is_done(event.state)) {
        Some(transaction) => {
            format!("the id {id} was paid under {gone}, by the transaction {transaction}. {OTHER_ID}")
        }
        None if event.state == igra_core::SessionState::Void => {
            format!("the id {id} is void under {gone}: remove the line. {SEE_WHY}")
        }
        None => format!(
            "the id {id} was sent under {gone}, and has not been paid so far. To continue, restore the \
             source's old name. The request has the event key {}",
            event.event
        ),
    }
}

/// `paid` is the payment of an id on which enough members agree. Of the views with its transaction, this returns the one that
/// shows best that this request was paid. Fails if none shows it.
pub fn confirmed(
    payer: &Payer,
    request: &Request,
    paid: &EventAnswer,
    views: &[EventAnswer],
) -> Result<EventAnswer> {
    let likeness = |event: &EventAnswer| Likeness::of(event, request, payer.wallet.network);
    let agreeing = views
        .iter()
        .filter(|view| is_done(view.state) && paid.transaction.is_none_or(|id| view.transaction == Some(id)));
    let event = agreeing.fold(paid, |best, view| if likeness(view) > likeness(best) { view } else { best });
    match likeness(event).doubt(&request.id, &transaction_of(event)) {
        Some(doubt) => bail!(doubt),
        None => Ok(event.clone()),
    }
}

/// The same with the current views of all members, because one member could hide that the id has paid something else.
pub async fn confirm(payer: &mut Payer, request: &Request, paid: &EventAnswer) -> Result<EventAnswer> {
    let views = ask_all(payer, &request.source, &request.id).await.unwrap_or_default();
    confirmed(payer, request, paid, &views)
}

/// A colleague whose key is in another source would pay the same id there.
pub async fn check_other_sources(payer: &mut Payer, ids: &[&str]) -> Result<()> {
    let others =
        payer.rules.sources().map(|(name, _)| name.clone()).filter(|name| *name != payer.source.name);
    for source in Vec::from_iter(others) {
        let keys = Vec::from_iter(ids.iter().map(|id| event_key(payer.wallet.network, &source, id)));
        let (views, _) = super::views::views_of_many(&mut payer.signers, &keys).await?;
        let is_live =
            |views: &[EventAnswer]| views.iter().any(|event| event.state != igra_core::SessionState::Void);
        if let Some((id, _)) = ids.iter().zip(&views).find(|(_, views)| is_live(views)) {
            bail!(
                "the source {source} has the id {id} too. For a different invoice, add --source {}",
                payer.source.name
            );
        }
    }
    Ok(())
}

/// What each member has under an id. Fails only if no member answers.
pub async fn ask_all(payer: &mut Payer, source: &str, id: &str) -> Result<Vec<EventAnswer>> {
    let key = event_key(payer.wallet.network, source, id);
    let mut answers = views_of(&mut payer.signers, key).await;
    if answers.iter().all(Result::is_err) {
        answers.pop().transpose()?;
    }
    Ok(answers.into_iter().filter_map(|answer| answer.ok()?).collect())
}
