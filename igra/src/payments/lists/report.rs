//! Sums up what became of a list. It calls a line paid or refused only if that is so for good.

use std::{collections::BTreeMap, path::Path, time::Duration};

use igra_api::Consolidation;
use igra_config::text::plural;
use igra_core::SessionState;
use igra_group::Sompi;
use serde_json::json;

use super::{check::Outlook, lines::ListPayment};
use crate::terminal::{Output, duration};

/// The numbers of lines by their ends.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct ListReport {
    settled: usize,
    earlier: usize,
    under_way: usize,
    /// A part of those under way.
    held: usize,
    /// The lines under way that somebody has cancelled or vetoed.
    stopped: usize,
    /// No member here has accepted these lines, or none knows for what their ids were paid.
    not_known: usize,
    void: usize,
    transactions: usize,
    /// Of all those transactions and the known consolidations, if each transaction's fee is known.
    fee: Option<Sompi>,
    /// The number of consolidations for those transactions and their fees, if a member can tell.
    consolidations: Option<(usize, Sompi)>,
}

impl ListReport {
    pub fn of(payments: &[ListPayment], consolidations: Option<&[Consolidation]>) -> Self {
        let (mut report, mut fees) = (Self::default(), BTreeMap::new());
        for payment in payments {
            match payment.state {
                _ if payment.paid_earlier => report.earlier += 1,
                _ if payment.is_settled() => {
                    report.settled += 1;
                    let fee = fees.entry(&payment.transaction).or_insert(None);
                    *fee = payment.fee.or(*fee);
                }
                Some(SessionState::Void) => report.void += 1,
                state if payment.is_under_way() => {
                    report.under_way += 1;
                    report.held += usize::from(state == Some(SessionState::Held));
                    report.stopped += usize::from(payment.is_stopped());
                }
                _ => report.not_known += 1,
            }
        }
        let transactions = fees.len();
        let consolidations = consolidations
            .and_then(|all| Some((all.len(), Sompi::checked_sum(all.iter().map(|it| it.fee_sompi.0))?)));
        let fees = fees.into_values().chain(consolidations.map(|(_, fee)| Some(fee)));
        let fee = fees.collect::<Option<Vec<_>>>().and_then(Sompi::checked_sum);
        Self { transactions, fee, consolidations, ..report }
    }

    /// Lines that are under way are no failure for a user who did not want to wait.
    pub fn is_success(&self, has_waited: bool) -> bool {
        self.void == 0 && self.not_known == 0 && (self.under_way == 0 || !has_waited)
    }

    pub fn print(&self, outlook: &Outlook, results: &Path, took: Duration, output: Output) {
        let Self {
            settled,
            earlier,
            under_way,
            held,
            stopped,
            not_known,
            void,
            transactions,
            fee,
            consolidations,
        } = *self;
        let seconds = took.as_secs();
        if output == Output::Json {
            let report = json!({
                "settled": settled, "paidEarlier": earlier, "waiting": under_way + not_known, "refused": void,
                "held": held, "stopped": stopped, "notKnown": not_known, "transactions": transactions,
                "feeSompi": fee.map(|fee| fee.0.to_string()), "seconds": seconds, "results": results.to_string_lossy(),
                "consolidations": consolidations.map(|(count, _)| count),
                "consolidationFeeSompi": consolidations.map(|(_, fee)| fee.0.to_string()),
            });
            println!("{}", outlook.add_to(report));
            return;
        }
        let held = if held > 0 { format!(" ({held} of them held)") } else { String::new() };
        let not_known =
            if not_known > 0 { format!(", {not_known} with an unknown outcome") } else { String::new() };
        let fee =
            fee.filter(|_| transactions > 0).map(|fee| format!(", with {fee} in fees")).unwrap_or_default();
        let merged = match consolidations {
            Some((count @ 1.., _)) => format!(" after {}", plural(count, "consolidation", "consolidations")),
            Some(_) | None => String::new(),
        };
        println!(
            "{settled} settled now, {earlier} paid earlier, {under_way} pending{held}, {void} \
             void{not_known}.\nThat took {} and {}{merged}{fee}. The result of each \
             line is in {}.",
            duration(seconds),
            plural(transactions, "transaction", "transactions"),
            results.display()
        );
        if stopped > 0 {
            println!(
                "{} cancelled or vetoed. The column \"problem\" says by whom and why.",
                plural(stopped, "pending line was", "pending lines were")
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::{follow::Likeness, lists::results::tests::payment};

    #[test]
    fn only_a_confirmed_line_is_settled_only_a_void_one_is_refused_and_a_shared_fee_counts_once() {
        use {Likeness::*, SessionState::*};
        let line = |(state, likeness)| ListPayment {
            state,
            likeness,
            transaction: Some("t".into()),
            fee: Some(Sompi(7)),
            ..payment(("a", "1", ""))
        };
        let payments = [
            (Some(Settled), Same),
            (Some(Paid), SameMoney),
            (Some(Paid), Unknown),
            (Some(Paid), Other),
            (None, Unknown),
            (Some(Held), Same),
            (Some(Expired), Same),
            (Some(Void), Same),
        ];

        let report = ListReport::of(&payments.map(line), None);

        let fee = Some(Sompi(7));
        assert_eq!(
            report,
            ListReport {
                settled: 2,
                earlier: 0,
                under_way: 2,
                held: 1,
                stopped: 0,
                not_known: 3,
                void: 1,
                transactions: 1,
                fee,
                consolidations: None
            }
        );
    }

    #[test]
    fn the_fee_includes_the_consolidations() {
        let line = ListPayment {
            state: Some(SessionState::Settled),
            likeness: Likeness::Same,
            transaction: Some("t".into()),
            fee: Some(Sompi(7)),
            ..payment(("a", "1", ""))
        };
        let merge =
            Consolidation::new(igra_tx::TransactionId::from_bytes([1; 32]), igra_api::Amount(Sompi(20)));

        let report = ListReport::of(&[line], Some([merge, merge].as_slice()));

        assert_eq!((report.fee, report.consolidations), (Some(Sompi(47)), Some((2, Sompi(40)))));
    }
}
