//! Finds lines that were sent under another kind of id. A list takes its ids from a column or from its name, and the group
//! would pay it once under each.

use std::collections::HashMap;

use anyhow::Result;
use igra_core::SessionState;
use igra_events::event_key;
use igra_lists::is_derived_id;
use igra_scripts::reserve::DAA_PER_SECOND;

use crate::payments::{
    follow::moves_same_money,
    lists::{
        batches, check,
        lines::{ListPayment, Problem, Recorded},
        results::Fate,
    },
    payer::Payer,
};

/// Recurring lists repeat addresses and amounts, so an older payment under another kind of id stops no list.
pub(super) const RECENT_SECONDS: u64 = 31 * 24 * 3600;

pub(super) const FROM_NAME: &str = "the name of a list";
const FROM_COLUMN: &str = "a column";

/// The new lines whose address is in results that have only the other kind of id. The amount does not count, because
/// its column may have changed too.
pub fn in_results(payments: &[ListPayment], left: &[Fate]) -> Vec<Problem> {
    let Some(first) = payments.first() else { return Vec::new() };
    let is_named = is_derived_id(&first.request.id, &first.request.recipient);
    if payments.iter().any(|payment| payment.recorded != Recorded::Nothing)
        || left.iter().any(|fate| is_derived_id(&fate.id, &fate.address) == is_named)
    {
        return Vec::new();
    }
    let live = left.iter().filter(|fate| fate.state() != Some(SessionState::Void));
    let sent: HashMap<&str, &str> = live.map(|fate| (fate.address.as_str(), fate.id.as_str())).collect();
    let origin = if is_named { FROM_COLUMN } else { FROM_NAME };
    let new = payments.iter().filter(|payment| payment.state.is_none());
    new.filter_map(|payment| Some(problem(payment, sent.get(payment.request.recipient.as_str())?, origin)))
        .collect()
}

/// The new lines that the group got lately under the id in another of their columns. This needs no results, and also works if the
/// members know only the hashes of the ids.
pub async fn in_group(payments: &[ListPayment], payer: &mut Payer) -> Result<Vec<Problem>> {
    let new = payments.iter().filter(|payment| payment.state.is_none());
    let twins = Vec::from_iter(new.flat_map(|payment| payment.other_ids.iter().map(move |id| (payment, id))));
    let keys = twins.iter().map(|(payment, id)| event_key(payer.wallet.network, &payment.request.source, id));
    let (asked, mut problems) = (keys.zip(0..).collect(), Vec::new());
    batches::look_up(&mut payer.signers, asked, |at, event| {
        let (payment, id) = twins[at];
        // A name says that the list's own ids recur.
        let recent = if payment.scope_bytes > 0 && id == payment.scope_and_id().1 {
            check::DAY
        } else {
            RECENT_SECONDS
        };
        let is_recent = event.depth.is_none_or(|depth| depth <= recent * DAA_PER_SECOND);
        if is_recent
            && event.state != SessionState::Void
            && moves_same_money(&event, &payment.request) != Some(false)
        {
            problems.push(problem(payment, id, FROM_COLUMN));
        }
    })
    .await?;
    Ok(problems)
}

pub(super) fn problem(ListPayment { line, request, .. }: &ListPayment, old: &str, origin: &str) -> Problem {
    let problem = format!(
        "the id {} is new, but the line may repeat the payment {old}, whose id came from {origin}. Finish a list with \
         the kind of id with which it was begun, and remove its payments from later lists. If this is another \
         payment, add --allow-repeats",
        request.id
    );
    (*line, problem)
}

#[cfg(test)]
pub(super) mod tests {
    use igra_group::Network;
    use igra_lists::{self as list, Options};

    use super::*;
    use crate::payments::lists::results::tests::resume;

    const ADDRESS: &str = "kaspasim:qp4cdvnnlu60ecvadwqyal668at50tdya23z782fcq099hdhsad5kmcw4uhd7";

    #[test]
    fn results_stop_the_other_kind_of_id_in_both_directions_whatever_the_amount_is() {
        for (before, after, words) in [
            (named("may", "5"), with_id("w-1", "5"), Some(FROM_NAME)),
            (named("may", "100"), with_id("w-1", "112.5"), Some(FROM_NAME)),
            (with_id("w-1", "5"), named("may", "6"), Some(FROM_COLUMN)),
            (named("may", "5"), named("june", "6"), None),
            (with_id("w-1", "5"), with_id("w-2", "6"), None),
        ] {
            let found = after_runs(vec![before], after);
            assert_eq!(found.len(), usize::from(words.is_some()), "{found:?}");
            assert!(found.iter().all(|(_, why)| words.is_some_and(|words| why.contains(words))), "{found:?}");
        }
    }

    #[test]
    fn a_confirmed_change_of_the_kind_of_id_stops_no_later_list() {
        assert!(after_runs(vec![named("may", "5"), with_id("w-1", "6")], with_id("w-2", "7")).is_empty());
    }

    /// The problems of a list of one line, after earlier ones under the same file name.
    fn after_runs(earlier: Vec<ListPayment>, last: ListPayment) -> Vec<Problem> {
        let folder = tempfile::tempdir().unwrap();
        for payment in earlier {
            let mut list = [payment];
            resume(&folder, &mut list).unwrap().write(&list).unwrap();
        }
        let mut list = [last];
        let results = resume(&folder, &mut list).unwrap();
        in_results(&list, &results.left)
    }

    pub fn named(name: &str, kas: &str) -> ListPayment {
        let options = Options { name: Some(name.to_owned()), ..Options::default() };
        only_line(&format!("{ADDRESS},{kas}\n"), &options)
    }

    pub fn with_id(id: &str, kas: &str) -> ListPayment {
        only_line(&format!("id,address,amount\n{id},{ADDRESS},{kas}\n"), &Options::default())
    }

    fn only_line(text: &str, options: &Options) -> ListPayment {
        let line = list::read(text.as_bytes(), "desk", Network::Simnet, options, &Default::default())
            .unwrap()
            .list
            .lines
            .remove(0);
        ListPayment::new(line.number, line.request.unwrap(), Network::Simnet)
    }
}
