//! `igra cancel`: asks the members of this cluster never to make a payment.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use clap::{Args, builder::ArgPredicate::IsPresent};
use igra_api::{ErrorCode, EventAnswer};
use igra_config::text::{plural, visible};
use igra_core::SessionState;
use igra_events::{
    command::{self, Command},
    event_key,
};
use igra_tx::{EventKey, ProposalKind};
use serde_json::json;

use crate::{
    approvals::list::keys_of,
    connect::{Failures, Signer, Target, admin_commands, binding, group_view, is_refusal, target::Members},
    keys::{Credentials, KeyFile},
    members::trust::strictest_witnesses,
    payments::{
        Payment, is_done, known_sources,
        lists::{
            Format, ListPayment,
            review::{Review, ReviewedLine, count_and_total},
        },
        lookup::Which,
        replacements::arguments_for,
        transaction_of,
        views::views_of_many,
    },
    terminal::{Output, Progress, confirm},
};

pub const EXAMPLES: &str = "Examples:
  igra cancel invoice-17 --reason \"sent twice by mistake\"
  igra cancel --file payouts.csv --reason \"last month's list\"
  igra cancel invoice-17 --reason \"unknown invoice\" --sign-with anna.key
  igra cancel invoice-17 --reason mistake --url alpha=https://alpha:8080 --url beta=https://beta:8080 --access anna

A cancel results in a void: a transaction that marks the request as never to be paid. Until the void is final, a payment
that members have already signed may still go through. `igra pay --replaces` waits until the void is final before it
sends a new request. With --source or --key, you can also cancel a payment that no member knows yet.

You can cancel a request that you have signed. For any other request, you need admin tokens (`igra access request --admin`).
If the group has owners, the policy must list your key under `administrators` instead.

The command fails unless a quorum of the whole group accepts the cancel, or the request is already void. It also fails
if the payment is already signed, or if a member without the cancel may have the signatures to complete it.";

#[derive(Args, Debug)]
// `--key` says that the payment is given by its key.
#[command(mut_arg("key", |key| key.long("sign-with")))]
#[command(mut_arg("payment", |it| it.required(false).required_unless_present("file").default_value_if("file", IsPresent, "").conflicts_with("Format")))]
pub struct Cancel {
    #[command(flatten)]
    which: Which,
    /// Cancel every open request under the ids of this list
    #[arg(long, value_name = "FILE", conflicts_with_all = ["payment", "is_key", "is_id"])]
    file: Option<PathBuf>,
    /// The reason for the cancel; it is recorded permanently
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// Send the command only to this member; can be repeated [default: all members in this cluster, or all URLs]
    #[arg(long, value_name = "NAME")]
    member: Vec<String>,
    /// Do not ask for confirmation before cancelling a list, or a payment that no member knows
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    key_file: KeyFile,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    target: Target,
    #[command(flatten)]
    format: Format,
}

impl Cancel {
    pub async fn run(self) -> Result<()> {
        let mut group = self.target.administered(&self.member).await?;
        if let Some(file) = &self.file {
            return self.cancel_list(file, &mut group).await;
        }
        let keys = self.which.keys_to_stop(group.wallet.network, &mut group.signers).await?;
        let mut results = Vec::new();
        for (place, key) in keys.into_iter().enumerate() {
            // A failure for one meaning of a key must not leave the other one payable.
            results.push(self.cancel(key, &mut group, place > 0).await?);
        }
        results.into_iter().collect()
    }

    async fn cancel_list(&self, file: &Path, group: &mut Members) -> Result<()> {
        let (Members { signers, wallet, access, .. }, progress) = (group, Progress::new());
        let witnesses =
            strictest_witnesses(&group_view::of_each(signers).await, wallet.network, 0).min(signers.len());
        let review = Review::read(
            (file, &self.format),
            self.which.source.as_deref(),
            (wallet.network, witnesses),
            signers,
        )
        .await?;
        review.show();
        let all_arrived = review.check_all_arrived();
        let open = review.with(ReviewedLine::is_open);
        if !open.is_empty() {
            confirm::ask(&format!("Cancel {} permanently?", count_and_total(&open)), self.yes)?;
            let cancels = Vec::from_iter(open.iter().map(|ListPayment { key, request, .. }| {
                let request = (request.source.clone(), request.id.clone());
                command::Cancel::new(*key, self.reason.clone(), Some(request))
            }));
            let key = || Credentials::key(access.as_ref(), &self.key_file);
            let (accepted, failures) =
                admin_commands::cancel_all(signers, &cancels, wallet.group, key).await?;
            failures.print(&progress);
            if accepted.is_empty() {
                failures.check("did not cancel all requests")?;
            }
            signers.sort_by_key(|signer| !accepted.contains(&signer.member));
            let missing = check_binding(&mut signers[..accepted.len()], &failures).await?;
            let is_late = |views: &[EventAnswer]| {
                views.iter().any(|view| is_done(view.state) || is_on_its_way(view))
                    || !missing.is_empty() && !has_no_signatures(&Vec::from_iter(views), accepted.len())
            };
            let (views, _) = views_of_many(signers, &keys_of(&open)).await?;
            let late = Vec::from_iter(
                open.iter()
                    .zip(views)
                    .filter(|(_, views)| is_late(views))
                    .map(|(it, _)| it.request.id.as_str()),
            );
            ensure!(
                late.is_empty(),
                "the cancels may be too late for {}: see igra why",
                visible(&late.join(", "))
            );
        }
        let paid = review.with(|line| line.views.iter().any(EventAnswer::is_paid)).len();
        match self.output {
            Output::Json => println!("{}", json!({"cancelled": open.len(), "paid": paid})),
            Output::Text => println!("Cancelled: {}.", count_and_total(&open)),
        }
        ensure!(paid == 0, "it is too late for {}", plural(paid, "line that is paid", "lines that are paid"));
        all_arrived
    }

    /// The inner error says that the cancel was sent, and may not hold. `is_second` marks the other meaning of a key.
    async fn cancel(&self, key: EventKey, group: &mut Members, is_second: bool) -> Result<Result<()>> {
        let (signers, progress) = (&mut group.signers, Progress::new());
        let payment = Payment::ask(key, self.which.source.clone(), signers).await;
        let (id, sources) = (&self.which.payment, known_sources(signers).await?);
        if is_second {
            progress.warn("the key may be the GUID of a LayerZero packet, so that packet is cancelled too");
        } else if !payment.is_known() {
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
        // A member that does not know the request must not accept it later.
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
        let (mut accepted, mut failures) = (Vec::new(), Failures::default());
        for (signer, answer) in signers.iter().zip(answers) {
            match answer {
                Ok(()) => accepted.push(signer.member.clone()),
                Err(error) => failures.add(&signer.member, error),
            }
        }
        failures.print(&progress);
        let payment = Payment::ask(key, self.which.source.clone(), signers).await;
        let verdict = verdict(&payment, key, signers, &accepted, &failures).await;
        // One member cannot tell whether the cancel is binding, so its explanation would cast doubt on the verdict.
        match (self.output, &verdict) {
            (Output::Text, Ok(_)) => payment.print_request(),
            (Output::Json, _) if is_second => {}
            (output, _) => payment.print(output),
        }
        Ok(verdict.map(|verdict| progress.done(verdict)))
    }
}

/// Fails unless the group will sign no payment for the request.
async fn verdict(
    payment: &Payment,
    key: EventKey,
    signers: &mut [Signer],
    accepted: &[String],
    failures: &Failures,
) -> Result<String> {
    ensure_unpaid(payment)?;
    let accepted_by =
        if accepted.is_empty() { String::new() } else { format!(" (accepted by {})", accepted.join(", ")) };
    if payment.events().filter(|event| event.state == SessionState::Void).count() > signers.len() / 2 {
        return Ok(format!("the request is void, so it can never be paid{accepted_by}"));
    }
    if accepted.is_empty() {
        failures.check("did not cancel the request")?;
    }
    if let Some(signed) = payment.events().find(|event| is_on_its_way(event)) {
        bail!(
            "the cancel is recorded, but cannot recall the signed transaction {}, which pays the request. \
             `igra why {key} --key` shows the outcome",
            transaction_of(signed)
        );
    }
    signers.sort_by_key(|signer| !accepted.contains(&signer.member));
    let missing = check_binding(&mut signers[..accepted.len()], failures).await?;
    ensure!(
        missing.is_empty() || has_no_signatures(&Vec::from_iter(payment.events()), accepted.len()),
        "a quorum has the cancel, but signatures may have been sent before it, with which {} could still pay \
         the request. `igra why {key} --key` shows the outcome",
        missing.join(", ")
    );
    Ok(format!(
        "the cancel is binding, so the group signs no payment for the request{accepted_by}. It is not void yet: \
         to correct the payment, use igra pay --replaces"
    ))
}

/// These members have accepted the cancel. Fails unless they are a quorum, and returns the names of the others.
async fn check_binding(accepted: &mut [Signer], failures: &Failures) -> Result<Vec<String>> {
    let views = group_view::of_each(accepted).await;
    // A dishonest member could understate the quorum.
    let view = views.iter().max_by_key(|view| view.quorum);
    let view = view.context("could not read the group's quorum: run this command again")?;
    let members = Vec::from_iter(view.members.iter().map(|member| member.name.as_str()));
    let accepted = Vec::from_iter(accepted.iter().map(|signer| signer.member.as_str()));
    let next = match failures.is_empty() {
        true => {
            "Run this command without --member in each cluster of the group, or with a --url for each member; it \
             succeeds everywhere once the request is void"
        }
        false => failures.advice(),
    };
    let advice = format!("{next}. A guardian can veto the request through any member with `igra veto`");
    binding::check("cancel", &members, &accepted, usize::from(view.quorum), &advice)?;
    Ok(members.into_iter().filter(|name| !accepted.contains(name)).map(str::to_owned).collect())
}

/// Whether the members that accepted the cancel show that no partial signature is out. A member without the cancel could
/// add its own to those. A view shows only one proposal, so the signatures of a void count until it is in the chain.
fn has_no_signatures(views: &[&EventAnswer], accepted: usize) -> bool {
    let is_signed = |view: &&EventAnswer| {
        view.state < SessionState::Accepted
            && (view.state >= SessionState::Signed || !view.partials.is_empty())
    };
    views.len() >= accepted && !views.iter().any(is_signed)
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
    fn a_missing_member_matters_only_if_signatures_may_be_out() {
        let view = |state: &str, partials: &[&str]| -> EventAnswer {
            from_value(json!({"event": "11".repeat(32), "state": state, "partials": partials})).unwrap()
        };
        let denied = view("denied", &[]);

        assert!(has_no_signatures(&[&denied, &view("approved", &[])], 2));
        assert!(has_no_signatures(&[&denied, &view("accepted", &["alpha"])], 2));
        assert!(!has_no_signatures(&[&denied, &view("signed", &[])], 2));
        assert!(!has_no_signatures(&[&denied, &view("approved", &["gamma"])], 2));
        assert!(!has_no_signatures(&[&denied], 2));
    }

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
