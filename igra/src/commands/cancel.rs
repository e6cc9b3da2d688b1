//! `igra cancel`: asks the members of this cluster never to make a payment.

use anyhow::{Context, Result, bail};
use clap::Args;
use igra_api::{ErrorCode, EventAnswer};
use igra_core::SessionState;
use igra_events::{command::Command, event_key};
use igra_tx::ProposalKind;

use crate::{
    connect::{Failures, Signer, Target, admin_commands, binding, group_view, is_refusal},
    keys::{Credentials, KeyFile},
    payments::{Payment, is_done, known_sources, lookup::Which, replacements::arguments_for, transaction_of},
    terminal::{Output, Progress, confirm},
};

pub const EXAMPLES: &str = "Examples:
  igra cancel invoice-17 --reason \"sent twice by mistake\"
  igra cancel invoice-17 --reason \"unknown invoice\" --sign-with anna.key
  igra cancel invoice-17 --reason mistake --url alpha=https://alpha:8080 --url beta=https://beta:8080 --access anna

A cancel results in a void: a transaction that marks the request as never to be paid. Until the void is final, a payment
that members have already signed may still go through. `igra pay --replaces` waits until the void is final before it
sends a new request. With --source or --key, you can also cancel a payment that no member knows yet.

You can cancel a request that you have signed. For any other request, you need admin tokens (`igra access --admin`).
If the group has owners, the policy must list your key under `administrators` instead.

The command fails unless a quorum of the whole group accepts the cancel, or the request is already void.";

#[derive(Args, Debug)]
// `--key` says that the payment is given by its key.
#[command(mut_arg("key", |key| key.long("sign-with")))]
pub struct Cancel {
    #[command(flatten)]
    which: Which,
    /// The reason for the cancel; it is recorded permanently
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// Send the command only to this member; can be repeated [default: all members in this cluster, or all URLs]
    #[arg(long, value_name = "NAME")]
    member: Vec<String>,
    /// Do not ask for confirmation before cancelling a payment that no member knows
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    key_file: KeyFile,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    target: Target,
}

impl Cancel {
    pub async fn run(self) -> Result<()> {
        let (mut group, progress) = (self.target.administered(&self.member).await?, Progress::new());
        let signers = &mut group.signers;
        let key = self.which.key(group.wallet.network, signers).await?;
        let payment = Payment::ask(key, self.which.source.clone(), signers).await;
        let (id, sources) = (&self.which.payment, known_sources(signers).await?);
        if !payment.is_known() {
            // A void invites a new id, although it says nothing about the same id under another source.
            for source in sources.iter().filter(|_| self.which.source.is_some()) {
                let other = Payment::ask(event_key(group.wallet.network, source, id), None, signers).await;
                if other.events().any(|event| event.is_known() && event.state != SessionState::Void) {
                    progress.warn(format!(
                        "the source {source} has the id {id}, and this cancel does not affect that \
                         request. See igra why {}",
                        arguments_for(source, id)
                    ));
                }
            }
            progress.warn(
                "none of the responding members knows this payment, so a wrong id or source would go unnoticed",
            );
            let is_repeated = payment.events().next().is_some();
            confirm::ask("Cancel this payment permanently?", self.yes || is_repeated)?;
        }
        ensure_unpaid(&payment)?;
        // A member that does not know the event must not take it later.
        let mut requests = sources.into_iter().map(|source| (source, id.clone()));
        let request = requests.find(|(source, id)| event_key(group.wallet.network, source, id) == key);
        let command = Command::Cancel { event: key, reason: self.reason.clone(), request };
        let commands = signers.iter_mut().map(|signer| (signer, command.clone())).collect();
        let answers = admin_commands::send(commands, group.wallet.group, || {
            Credentials::key(group.access.as_ref(), &self.key_file)
        })
        .await?;
        if answers
            .iter()
            .any(|answer| answer.as_ref().is_err_and(|error| is_refusal(error, ErrorCode::GroupMoved)))
        {
            let successor = match &group.in_cluster {
                Some(group) => {
                    format!("--group {}", group.successor().await.as_deref().unwrap_or("SUCCESSOR"))
                }
                None => "the successor's --url".to_owned(),
            };
            bail!(
                "the group is moving or has moved, and its successor may pay the request: run this \
                 command with {successor}"
            );
        }
        let mut failures = Failures::default();
        for (signer, answer) in signers.iter().zip(answers) {
            match answer {
                Ok(()) => progress.done(format!("{} accepted the cancel", signer.member)),
                Err(error) => failures.add(&signer.member, error, &progress),
            }
        }
        let payment = Payment::ask(key, self.which.source.clone(), signers).await;
        payment.print(self.output);
        ensure_unpaid(&payment)?;
        let is_void =
            payment.events().filter(|event| event.state == SessionState::Void).count() > signers.len() / 2;
        if !is_void {
            group.warn_of_others(&progress, "may still pay the request");
            progress.warn(
                "the request is not void yet, and may still be paid. To correct the payment, use igra \
                 pay --replaces",
            );
        }
        failures.check("did not cancel the request")?;
        if is_void {
            return Ok(());
        }
        if let Some(signed) = payment.events().find(|event| is_on_its_way(event)) {
            bail!(
                "the cancel is recorded, but cannot recall the signed transaction {}, which pays the request. \
                 `igra why {key} --key` shows the outcome",
                transaction_of(signed)
            );
        }
        group.check_all_reached(&self.member)?;
        check_binding(&mut group.signers).await
    }
}

/// These members have accepted the cancel. Only the void shows that members elsewhere have it too.
async fn check_binding(accepted: &mut [Signer]) -> Result<()> {
    let views = group_view::of_each(accepted).await;
    // A dishonest member could understate the quorum.
    let view = views.iter().max_by_key(|view| view.quorum);
    let view = view.context("could not read the group's quorum: run this command again")?;
    let members = Vec::from_iter(view.members.iter().map(|member| member.name.as_str()));
    let accepted = Vec::from_iter(accepted.iter().map(|signer| signer.member.as_str()));
    let advice = "Run this command without --member in each cluster of the group; it succeeds everywhere once the \
                  request is void. A guardian can veto the request through any member with `igra refuse`";
    binding::check("cancel", &members, &accepted, usize::from(view.quorum), advice)
}

fn ensure_unpaid(payment: &Payment) -> Result<()> {
    match payment.events().find(|event| is_done(event.state)) {
        Some(paid) => bail!(
            "it is too late to cancel: the request was paid by the transaction {}",
            transaction_of(paid)
        ),
        None => Ok(()),
    }
}

/// Whether a fully signed transaction pays the request. A void passes through the same states.
fn is_on_its_way(event: &EventAnswer) -> bool {
    matches!(event.state, SessionState::Assembled | SessionState::Submitted | SessionState::Accepted)
        && event.kind.as_ref().is_some_and(|kind| *kind == ProposalKind::Pay)
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn a_signed_payment_defeats_a_cancel_and_a_signed_void_does_not() {
        let defeats = |state: &str, kind: ProposalKind| {
            is_on_its_way(
                &from_value(json!({"event": "11".repeat(32), "state": state, "kind": kind})).unwrap(),
            )
        };

        assert!(defeats("submitted", ProposalKind::Pay) && defeats("accepted", ProposalKind::Pay));
        assert!(!defeats("submitted", ProposalKind::Void) && !defeats("approved", ProposalKind::Pay));
    }
}
