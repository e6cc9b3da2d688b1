//! Sends the job's questions to all members at once.

use anyhow::{Context, Result, ensure};
use futures::future::join_all;
use igra_api::{EventAnswer, GroupAnswer, RequestQuery, ReserveStatus, routes};
use igra_group::{GroupId, ReserveRule, Sompi};
use igra_scripts::reserve::Reserve;
use tokio::time::timeout;

use super::{
    agreement::{RefillReport, RefillReports},
    decide::Watermarks,
};
use crate::{
    connect::Signer,
    members::pool::{PATIENCE, ask_all},
};

pub async fn reports(signers: &mut [Signer], group: GroupId) -> RefillReports {
    ask_all(signers, async |signer| report(signer, group).await).await
}

/// A surplus request as each member that has it shows it. Silent members are removed from the list.
pub async fn look_up(signers: &mut Vec<&mut Signer>, id: String) -> Vec<EventAnswer> {
    let query = RequestQuery::new(ReserveRule::SOURCE.to_owned(), id);
    let asked = signers.iter_mut().map(|signer| timeout(PATIENCE, signer.call(routes::REQUEST, &query)));
    let responses = join_all(asked).await;
    let mut in_time = responses.iter().map(Result::is_ok);
    signers.retain(|_| in_time.next() == Some(true));
    responses.into_iter().flatten().flatten().collect()
}

async fn report(signer: &mut Signer, group: GroupId) -> Result<RefillReport> {
    let view = signer.call(routes::GROUP, &()).await?;
    ensure!(view.group == group, "it is a member of another group, so correct --url");
    let stop = stop(&view);
    ensure!(view.node_synced || stop.is_some(), "its Kaspa node is down, stalled or not synced");
    let reserve = view.reserve.as_deref();
    let needed = reserve.map_or(Sompi::ZERO, |reserve| needed(reserve, view.balance_sompi.0));
    let spare =
        reserve.and_then(|reserve| reserve.spare_sompi).filter(|_| !view.is_troubled()).unwrap_or_default().0;
    let terms = reserve.map(terms).transpose()?;
    Ok(RefillReport { name: view.member.clone(), daa_score: view.virtual_daa, stop, terms, needed, spare })
}

fn stop(view: &GroupAnswer) -> Option<String> {
    if let Some(freeze) = view.freeze() {
        Some(freeze.to_string())
    } else if let Some(halt) = &view.halt {
        Some(format!("it is halted: {}", halt.text))
    } else if view.successor.is_some() || view.has_moved() {
        Some("the group is moving, or has moved, to a successor".to_owned())
    } else if view.predecessor.is_some() && view.succeeded().is_none() {
        Some("it waits for the move from its predecessor".to_owned())
    } else {
        None
    }
}

/// The balance that the waiting payments need. Unlike the shortfall, it stays true while a refill is on its way.
fn needed(reserve: &ReserveStatus, balance: Sompi) -> Sompi {
    match reserve.shortfall_sompi.0 {
        Sompi::ZERO => reserve.waiting_sompi.0,
        shortfall => reserve.waiting_sompi.0.max(balance.saturating_add(shortfall)),
    }
}

fn terms(status: &ReserveStatus) -> Result<(Reserve, Watermarks)> {
    let reserve =
        status.descriptor.known().context("this version cannot read its reserve, so upgrade the job")?;
    let marks = Watermarks {
        low: status.low_sompi.0,
        target: status.target_sompi.0,
        high: status.high_sompi.0,
        least_surplus: status.least_surplus_sompi.map(|least| least.0),
    };
    Ok((reserve.clone(), marks))
}
