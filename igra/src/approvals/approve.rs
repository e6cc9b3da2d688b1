//! `igra approve PAYMENT`: approves a payment that the group holds.

use anyhow::{Context, Result, bail, ensure};
use igra_api::{EventAnswer, routes};
use igra_config::text::visible;
use igra_core::Says;
use igra_events::Request;
use igra_group::Network;
use igra_tx::{EventKey, PayloadHash, Script};

use super::{Contact, KeyFile};
use crate::{
    connect::first_answer,
    payments::{
        lists::review::{warn_of_stops, why_dead},
        summary,
        views::views_of,
    },
    terminal::{Progress, confirm, time},
};

impl Contact {
    /// Shows the payment, asks for confirmation, and sends this person's approval to the members.
    pub async fn approve(&mut self, key: EventKey, file: &KeyFile, is_agreed: bool) -> Result<()> {
        let (route, progress) = (routes::EVENT.of(key), Progress::new());
        let event = first_answer(&mut self.signers, route.clone(), &()).await?;
        let views = Vec::from_iter(views_of(&mut self.signers, key).await.into_iter().flatten().flatten());
        let id = event.id.as_deref().unwrap_or("the request");
        if let Some(why) = why_dead(id, &views, self.witnesses()) {
            bail!("{why}, so nothing was signed");
        }
        warn_of_stops(id, &views);
        ensure!(
            !views.iter().all(EventAnswer::is_paid) || views.is_empty(),
            "the payment is settled already, so nothing was signed"
        );
        let payload = payload(&event, key, self.group.network())?;
        eprintln!("{}", summary(&event));
        eprintln!(
            "from {}, requested by the source {}",
            self.group.wallet().address(),
            visible(event.source.as_ref().map_or("?", |source| &source.0))
        );
        if let Some(deadline) = event.own_deadline {
            eprintln!("valid until {}", time(deadline.0));
        }
        eprintln!(
            "You are approving the address and the amount. A name or a memo is only an unverified claim."
        );
        confirm::ask("Approve this payment?", is_agreed)?;
        let ruling = self.sign(Says::Yes { event: key, payload }, file)?;
        progress.done(format!("{} accepted your approval", self.send(&ruling, &progress).await?.join(", ")));
        match first_answer(&mut self.signers, route, &()).await {
            Ok(event) if event.denial.is_some() => println!("{}", visible(event.why())),
            Ok(_) => println!("The policy no longer holds the payment."),
            Err(_) => {}
        }
        Ok(())
    }
}

/// The hash to sign, computed from what is shown. The member's own hash is never signed.
fn payload(event: &EventAnswer, key: EventKey, network: Network) -> Result<PayloadHash> {
    let over = || format!("the payment is not waiting for approval: {}", event.why());
    let (source, recipient) = event.source.clone().zip(event.recipient.clone()).with_context(over)?;
    let amount = event.amount_sompi.with_context(over)?.0;
    let script = Script::of_address(network, &recipient)?;
    let payload = match event.id.clone() {
        Some(id) => {
            let memo = event.memo.clone().unwrap_or_default();
            let request = Request {
                source: source.0,
                id,
                recipient,
                amount,
                deadline: event.own_deadline.map(|at| at.0),
                memo,
            };
            ensure!(
                request.event_key(network) == key,
                "the member reports an id that does not match the event key: do not trust this member"
            );
            request.payload_hash(&script)
        }
        // A bridge's message has only a recipient and an amount.
        None => PayloadHash::derive(&script, amount, &[]),
    };
    ensure!(
        event.payload_hash == Some(payload),
        "the member reports details that do not match the payment that it holds: do not trust this member"
    );
    Ok(payload)
}

#[cfg(test)]
mod tests {
    use igra_group::Sompi;
    use igra_keys::test_keys::address;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_member_that_shows_another_payment_gets_no_approval_for_the_real_one() {
        let (network, to) = (Network::Simnet, address(Network::Simnet, 9).to_string());
        let (source, id, memo) = ("desk".to_owned(), "rent".to_owned(), "May".to_owned());
        let real = Request { source, id, recipient: to.clone(), amount: Sompi(900), deadline: Some(7), memo };
        let (key, hash) = (real.event_key(network), real.payload_hash(&real.check(network).unwrap()));
        let honest = json!({
            "event": key, "state": "held", "source": "desk", "id": "rent", "recipient": to, "amountSompi": "900",
            "ownDeadline": 7, "memo": "May", "payloadHash": hash,
        });
        let signed = |shown| payload(&serde_json::from_value(shown).unwrap(), key, network).ok();
        assert_eq!(signed(honest.clone()), Some(hash));

        for (field, lie) in [
            ("amountSompi", json!("9")),
            ("recipient", json!(address(network, 8).to_string())),
            ("memo", json!("June")),
            ("id", json!("wages")),
            ("id", json!(null)),
            ("ownDeadline", json!(null)),
        ] {
            let mut shown = honest.clone();
            shown[field] = lie;
            assert_eq!(signed(shown), None, "{field}");
        }
    }
}
