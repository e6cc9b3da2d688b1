//! `igra cancel`: asks the members of this cluster never to make a payment.

use anyhow::{Result, bail, ensure};
use clap::Args;
use futures::future::join_all;
use igra_core::SessionState;
use serde_json::{Value, json};

use crate::{
    confirm,
    output::{Output, in_words},
    progress::Progress,
    reach::Reach,
    signer::Refused,
    why::{Payment, Which},
};

pub const EXAMPLES: &str = "Examples:
  igra cancel invoice-17 --reason \"sent twice by mistake\"

A cancel ends in a void: a transaction that marks the request as never to be paid. Until the void is final, a payment that
members have signed may still go through. `igra pay --replaces` waits for that before it sends a new request.
With --source or --key, it also cancels a payment that no member knows yet. The command needs an administrator's
tokens: see `igra access --help`.";

#[derive(Args, Debug)]
pub struct Cancel {
    #[command(flatten)]
    which: Which,
    /// Why; it is kept forever
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// Give the order only to this member; repeat it for more [default: all of this cluster]
    #[arg(long, value_name = "NAME")]
    member: Vec<String>,
    /// Do not ask before cancelling a payment that no member knows
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    reach: Reach,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Cancel {
    pub async fn run(self) -> Result<()> {
        let (group, progress) = (self.reach.open().await?, Progress::new());
        let signers = &mut group.administered(&self.member)?;
        let key = self.which.key(group.wallet.network, signers).await?;
        let payment = Payment::ask(key, self.which.source.clone(), signers).await;
        if payment.events().next().is_none() {
            progress.warn(
                "no member that answers knows this payment, so a wrong id or source would not be noticed",
            );
            confirm::ask("Forbid it for ever?", self.yes)?;
        }
        ensure_unpaid(&payment)?;
        // A member that does not know the event must not take it later.
        let (path, order) = (format!("/v1/events/{}/forbid", payment.key), json!({"reason": self.reason}));
        let answers = join_all(signers.iter_mut().map(|signer| signer.post::<Value>(&path, &order))).await;
        if answers.iter().any(|answer| answer.as_ref().is_err_and(|error| Refused::is(error, "group_moved")))
        {
            let successor = group.successor().await.unwrap_or_else(|| "SUCCESSOR".to_owned());
            bail!(
                "the group is moving or has moved, and its successor may pay it: run this command with --group {successor}"
            );
        }
        let mut missed = Vec::new();
        for (signer, answer) in signers.iter().zip(answers) {
            match answer {
                Err(error) if !Refused::is(&error, "nothing_to_do") => {
                    progress.warn(format!("{}: {}", signer.member, in_words(&error)));
                    missed.push(signer.member.clone());
                }
                Ok(_) | Err(_) => progress.done(format!("{} has the order", signer.member)),
            }
        }
        let payment = payment.ask_again(signers).await;
        payment.print(self.output);
        ensure_unpaid(&payment)?;
        if !payment.events().any(|event| event.state == SessionState::Void) {
            group.warn_of_remote_members(&progress, "may still pay it");
            progress.warn("it is not void yet, and may still be paid. To send it under a new id, use igra pay --replaces");
        }
        ensure!(missed.is_empty(), "the order has not reached {}: run this command again", missed.join(", "));
        Ok(())
    }
}

fn ensure_unpaid(payment: &Payment) -> Result<()> {
    let paid = payment.events().find(|event| crate::follow::is_done(event.state));
    let transaction = paid.map(|event| event.transaction.as_deref().unwrap_or("of another member"));
    ensure!(
        paid.is_none(),
        "it is too late: it is paid, by the transaction {}",
        transaction.unwrap_or_default()
    );
    Ok(())
}
