//! Approves the held payments of a list, and sends many approvals or vetoes at once.

use std::{cell::RefCell, path::Path};

use anyhow::{Result, bail, ensure};
use futures::future::join_all;
use igra_api::{Rulings, routes};
use igra_config::text::{plural, visible};
use igra_core::{Ruling, Says};
use igra_lists::Standing;
use igra_tx::EventKey;

use super::{Contact, KeyFile};
use crate::{
    connect::Signer,
    payments::lists::{
        Format, ListPayment, refuse,
        review::{Review, Verdict, count_and_total},
    },
    terminal::{Progress, confirm, in_words},
};

impl Contact {
    pub async fn review(&mut self, list: (&Path, &Format), source: Option<&str>) -> Result<Review> {
        Review::read(list, source, (self.group.network(), self.witnesses()), &mut self.signers).await
    }

    /// Signs what this person's copy of the list says, so no member can obtain an approval for anything else.
    pub async fn approve_list(&mut self, review: &Review, file: &KeyFile, is_agreed: bool) -> Result<()> {
        let (differences, held) = (review.show(), review.with(|line| line.verdict == Verdict::NeedsApproval));
        let is_held = |line| held.binary_search_by_key(&line, |it| it.line).is_ok();
        refuse(
            review.statuses.objections(|line| if is_held(line) { Standing::New } else { Standing::Other }),
        )?;
        if held.is_empty() {
            println!("No payment of the list needs an approval.");
        } else {
            confirm::ask(&format!("Approve {}?", count_and_total(&held)), is_agreed)?;
            let approval = |ListPayment { key, request, .. }: &&ListPayment| {
                let payload = request.payload_hash(&request.check(self.group.network())?);
                self.sign(Says::Yes { event: *key, payload }, file)
            };
            let rulings = held.iter().map(approval).collect::<Result<Vec<_>>>()?;
            self.send_all(&rulings, &held).await?;
            println!("Approved {}.", count_and_total(&held));
        }
        ensure!(differences == 0, "{} not approved: see above", plural(differences, "line is", "lines are"));
        Ok(())
    }

    /// Sends each approval or veto until so many members have it that an honest one forwards it. Fails if one reaches none.
    pub async fn send_all(&mut self, rulings: &[Ruling], lines: &[&ListPayment]) -> Result<()> {
        let (needed, members) = (self.witnesses(), self.signers.len());
        // For each, the number of members that have it, and the last refusal.
        let outcomes = RefCell::new(vec![(0, String::new()); rulings.len()]);
        let send = async |signer: &mut Signer, share: Vec<usize>| {
            let mut failure = None;
            for part in share.chunks(Rulings::MOST) {
                let request = Rulings::new(part.iter().map(|at| rulings[*at].clone()).collect());
                let response = match failure.take() {
                    Some(failure) => Err(failure),
                    None => signer.call(routes::RULE_MANY, &request).await.map_err(|error| in_words(&error)),
                };
                let mut refusals = response.as_ref().map(|it| it.refusals.iter()).ok();
                failure = response.as_ref().err().cloned();
                for at in part {
                    let (taken, why) = &mut outcomes.borrow_mut()[*at];
                    match refusals.as_mut().and_then(Iterator::next) {
                        Some(None) => *taken += 1,
                        refusal => {
                            *why = format!(
                                "{}: {}",
                                signer.member,
                                refusal
                                    .and_then(Option::as_ref)
                                    .or(failure.as_ref())
                                    .map_or("no response", String::as_str)
                            )
                        }
                    }
                }
            }
        };
        for round in 0..members {
            let share = |member: usize| {
                let is_its_turn = |at: &usize| (at / Rulings::MOST + round) % members == member;
                (0..rulings.len())
                    .filter(is_its_turn)
                    .filter(|at| outcomes.borrow()[*at].0 < needed)
                    .collect()
            };
            join_all(self.signers.iter_mut().enumerate().map(|(member, signer)| send(signer, share(member))))
                .await;
        }
        let outcomes = outcomes.into_inner();
        let mut refused = outcomes.iter().zip(lines).filter(|((taken, _), _)| *taken == 0);
        if let Some(((_, why), first)) = refused.next() {
            bail!(
                "no member accepted your signature for {} of {} lines. Line {}: {}",
                refused.count() + 1,
                lines.len(),
                first.line,
                visible(why)
            );
        }
        if outcomes.iter().any(|(taken, _)| *taken < needed) {
            Progress::new()
                .warn("few members have accepted some signatures: check the result with `igra show held`");
        }
        Ok(())
    }

    /// How many members must say a thing, so that an honest one is among them.
    pub(super) fn witnesses(&self) -> usize {
        let liars = self.group.quorum().tolerates_lying(self.group.threshold());
        (usize::from(liars) + 1).min(self.signers.len())
    }
}

pub fn keys_of(payments: &[&ListPayment]) -> Vec<EventKey> {
    payments.iter().map(|payment| payment.key).collect()
}
