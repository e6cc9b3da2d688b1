//! Records a line as paid or void only when enough members agree. After a false void, a caller would refund a payment that
//! is made, and after a false `settled` it would never send the line again.

use std::collections::BTreeMap;

use igra_api::{EventAnswer, rpc};
use igra_core::SessionState;
use igra_events::limits::MAX_SUBMISSIONS;
use igra_group::Network;

use super::{batches, lines::ListPayment};
use crate::{
    connect::Signer,
    payments::{
        follow::{Likeness, is_done},
        payer::Payer,
    },
    terminal::Progress,
};

/// The rule by which the members' views of a line are believed.
#[derive(Clone, Copy, Debug)]
pub struct Witnesses {
    /// The number of members that must show the same end.
    pub needed: usize,
    network: Network,
}

/// An outcome on which a caller acts.
#[derive(Debug, PartialEq, Eq)]
enum End {
    /// The value is the transaction.
    Paid(String),
    Void,
}

/// One member's view of a line, without the fields on which members need not agree.
struct Vote {
    end: Option<End>,
    state: SessionState,
    likeness: Likeness,
}

impl Witnesses {
    pub async fn of(payer: &mut Payer) -> Self {
        let (needed, present) = (payer.witnesses_at_hand().await, payer.signers.len());
        if present < needed {
            Progress::new().warn(format!(
                "{needed} members must confirm that a line is settled or void, but only {present} can be reached, so \
                 the lines stay pending. Run the same command again when more members respond"
            ));
        }
        Self { needed, network: payer.wallet.network }
    }

    /// Notes one member's view of a line. An end waits for [`Self::confirm`], and one member cannot change it afterwards.
    pub fn hear(self, payment: &mut ListPayment, event: EventAnswer) {
        payment.note_stops(&event);
        let shown = End::shown_in(&event);
        match End::of_line(payment) {
            _ if self.needed <= 1 => payment.note(event, self.network),
            Some(end) if shown.as_ref() == Some(&end) => {
                let state = payment.state;
                payment.note(event, self.network);
                payment.state = state;
            }
            Some(_) => {}
            None if shown.is_some() => payment.has_unconfirmed_end = true,
            None => payment.note(event, self.network),
        }
    }

    /// Asks each member in turn about lines with an unconfirmed end. Returns the indexes of lines that too few know.
    pub async fn confirm(self, payments: &mut [ListPayment], signers: &mut [Signer]) -> Vec<usize> {
        let unconfirmed = (0..payments.len()).filter(|at| payments[*at].has_unconfirmed_end);
        let mut votes: BTreeMap<usize, Vec<Vote>> = unconfirmed.map(|at| (at, Vec::new())).collect();
        for signer in signers {
            let asked = votes.keys().map(|at| (payments[*at].key, *at)).collect();
            // A member that repeats an event in its pages still has one vote.
            let mut earlier = std::mem::take(&mut votes);
            batches::look_up_once(signer, asked, |at, event| {
                let Some(mut of_line) = earlier.remove(&at) else { return };
                self.count(&mut payments[at], &mut of_line, event);
                if payments[at].has_unconfirmed_end {
                    votes.insert(at, of_line);
                }
            })
            .await;
            votes.append(&mut earlier);
        }
        votes.into_iter().filter(|(_, of_line)| of_line.len() < self.needed).map(|(at, _)| at).collect()
    }

    /// Sends these lines to every member, because the member that accepted them may not have forwarded them.
    pub async fn send_to_all(self, payments: &mut [ListPayment], places: &[usize], payer: &mut Payer) {
        let places = Vec::from_iter(places.iter().copied().filter(|at| payments[*at].is_signed(payer)));
        for batch in places.chunks(MAX_SUBMISSIONS) {
            let signed = batch.iter().map(|at| payments[*at].signed(&payer.source, payer.wallet));
            let Ok(requests) = signed.collect::<anyhow::Result<Vec<_>>>() else { return };
            for signer in &mut payer.signers {
                // After a failure, the lines come back in the next round.
                let receipts = signer.batch(&rpc::SUBMIT, &requests).await.unwrap_or_default();
                for (at, receipt) in batch.iter().zip(receipts) {
                    if let Ok(receipt) = receipt {
                        self.hear(&mut payments[*at], receipt.into());
                    }
                }
            }
        }
    }

    fn count(self, payment: &mut ListPayment, votes: &mut Vec<Vote>, event: EventAnswer) {
        let likeness = Likeness::of(&event, &payment.request, self.network);
        let vote = Vote { end: End::shown_in(&event), state: event.state, likeness };
        let agreeing = || votes.iter().filter(|other| vote.end.is_some() && other.end == vote.end);
        if vote.end.is_none() || agreeing().count() + 1 < self.needed {
            self.hear(payment, event);
            votes.push(vote);
            return;
        }
        payment.note(event, self.network);
        // A line is `paid` only if none of its witnesses says that it is merely `settled`.
        payment.state = Some(agreeing().map(|other| other.state).fold(vote.state, Ord::min));
        payment.likeness = agreeing().map(|other| other.likeness).fold(likeness, Ord::max);
        payment.has_unconfirmed_end = false;
    }
}

impl End {
    fn shown_in(event: &EventAnswer) -> Option<Self> {
        Self::of(event.state, event.transaction.map(|id| id.to_string()))
    }

    fn of_line(payment: &ListPayment) -> Option<Self> {
        Self::of(payment.state?, payment.transaction.clone())
    }

    fn of(state: SessionState, transaction: Option<String>) -> Option<Self> {
        match state {
            SessionState::Void => Some(Self::Void),
            _ => transaction.filter(|_| is_done(state)).map(Self::Paid),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::payments::lists::results::tests::payment;

    const TWO: Witnesses = Witnesses { needed: 2, network: Network::Simnet };

    #[test]
    fn one_member_ends_no_line() {
        for lie in ["void", "settled", "paid"] {
            let line = polled(&[(lie, 1), ("held", 1), ("held", 1)]);

            assert_eq!(line.state, Some(SessionState::Held), "{lie}");
            assert!(line.is_under_way() && !line.is_settled(), "{lie}");
        }
    }

    #[test]
    fn a_line_that_only_one_member_knows_has_no_state_and_stays_under_way() {
        let line = polled(&[("void", 1)]);

        assert_eq!(line.state, None);
        assert!(line.is_under_way() && line.doubt().is_some());
    }

    #[test]
    fn two_members_that_show_the_same_end_outvote_a_third() {
        for (views, state) in [
            ([("void", 1), ("settled", 2), ("paid", 2)], SessionState::Settled),
            ([("paid", 1), ("paid", 2), ("paid", 2)], SessionState::Paid),
            ([("paid", 1), ("void", 2), ("void", 2)], SessionState::Void),
        ] {
            let mut line = polled(&views);

            TWO.hear(&mut line, view(views[0]));

            assert_eq!((line.state, &line.transaction), (Some(state), &Some("02".repeat(32))));
            assert!(!line.is_under_way());
            assert_eq!(line.is_settled(), state != SessionState::Void);
        }
    }

    #[test]
    fn the_only_member_at_hand_is_believed_at_once() {
        let mut line = payment(("a", "5", ""));

        Witnesses { needed: 1, ..TWO }.hear(&mut line, view(("settled", 1)));

        assert!(line.is_settled());
    }

    #[test]
    fn a_cancel_is_known_before_its_void_is_final_and_a_view_without_stops_does_not_erase_it() {
        let (mut line, mut voiding) = (payment(("a", "5", "")), view(("accepted", 1)));
        voiding.stops = Some(vec![igra_api::RequestStop::cancel("anna: wrong amount")]);

        TWO.hear(&mut line, voiding);
        TWO.hear(&mut line, view(("accepted", 1)));

        assert!(line.is_stopped());
    }

    /// A line whose end the first member has reported, after each member was asked once.
    fn polled(views: &[(&str, u8)]) -> ListPayment {
        let (mut line, mut votes) = (payment(("a", "5", "")), Vec::new());
        TWO.hear(&mut line, view(views[0]));
        assert!(line.state.is_none() && line.has_unconfirmed_end);
        for shown in views {
            TWO.count(&mut line, &mut votes, view(*shown));
        }
        line
    }

    fn view((state, transaction): (&str, u8)) -> EventAnswer {
        let event = json!({
            "event": "11".repeat(32), "state": state, "transaction": hex::encode([transaction; 32]),
            "recipient": "anna", "amountSompi": "500000000",
        });
        serde_json::from_value(event).unwrap()
    }
}
