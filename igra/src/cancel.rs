//! `igra cancel`: asks the members of this cluster never to make a payment.

use anyhow::{Result, bail, ensure};
use clap::Args;
use igra_core::SessionState;
use igra_events::{command::Command, event_key};

use crate::{
    admin::{self, Failures},
    confirm,
    output::Output,
    own_key::KeyFile,
    progress::Progress,
    reach::Reach,
    signer::Refused,
    why::{Payment, Which, known_sources},
};

pub const EXAMPLES: &str = "Examples:
  igra cancel invoice-17 --reason \"sent twice by mistake\"
  igra cancel invoice-17 --reason \"unknown invoice\" --sign-with anna.key

A cancel ends in a void: a transaction that marks the request as never to be paid. Until the void is final, a payment that
members have signed may still go through. `igra pay --replaces` waits for that before it sends a new request.
With --source or --key, it also cancels a payment that no member knows yet.

You can cancel a request that you have signed. For any other you need admin tokens (`igra access --admin`). With owners,
the policy must name your key under `administrators` instead.";

#[derive(Args, Debug)]
// `--key` says that the payment is given by its key.
#[command(mut_arg("key", |key| key.long("sign-with")))]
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
    key_file: KeyFile,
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
        let (id, sources) = (&self.which.payment, known_sources(signers).await?);
        if payment.events().next().is_none() {
            // A void invites a new id, although it says nothing about the same id under another source.
            for source in sources.iter().filter(|_| self.which.source.is_some()) {
                let other = Payment::ask(event_key(group.wallet.network, source, id), None, signers).await;
                if other.events().any(|event| event.state != SessionState::Void) {
                    progress.warn(format!(
                        "the source {source} has the id {id}, and this cancel does not affect it there. Before you give \
                         the payment a new id, see igra why {id} --source {source}"
                    ));
                }
            }
            progress.warn(
                "no member that answers knows this payment, so a wrong id or source would not be noticed",
            );
            confirm::ask("Forbid it for ever?", self.yes)?;
        }
        ensure_unpaid(&payment)?;
        // A member that does not know the event must not take it later.
        let mut requests = sources.into_iter().map(|source| (source, id.clone()));
        let request =
            requests.find(|(source, id)| event_key(group.wallet.network, source, id) == payment.key);
        let command = Command::Cancel { event: payment.key, reason: self.reason.clone(), request };
        let commands = signers.iter_mut().map(|signer| (signer, command.clone())).collect();
        let answers =
            admin::send(commands, group.wallet.group, || self.key_file.read(Some(&group.access))).await?;
        if answers.iter().any(|answer| answer.as_ref().is_err_and(|error| Refused::is(error, "group_moved")))
        {
            let successor = group.successor().await.unwrap_or_else(|| "SUCCESSOR".to_owned());
            bail!(
                "the group is moving or has moved, and its successor may pay it: run this command with --group {successor}"
            );
        }
        let mut failures = Failures::default();
        for (signer, answer) in signers.iter().zip(answers) {
            match answer {
                Ok(()) => progress.done(format!("{} has the order", signer.member)),
                Err(error) => failures.add(&signer.member, error, &progress),
            }
        }
        let payment = payment.ask_again(signers).await;
        payment.print(self.output);
        ensure_unpaid(&payment)?;
        if !payment.events().any(|event| event.state == SessionState::Void) {
            group.warn_of_remote_members(&progress, "may still pay it");
            progress.warn("it is not void yet, and may still be paid. To send it under a new id, use igra pay --replaces");
        }
        failures.check("did not cancel it")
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
