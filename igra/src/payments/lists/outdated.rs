//! Brings the group in line with an edited list. Nothing is sent while a request that the list no longer has can be paid.
//!
//! A line keeps its id in the file. Once the request under that id is void, the line stands for its replacement.

use std::{collections::HashSet, time::Duration};

use anyhow::{Context, Result, bail, ensure};
use igra_api::{EventAnswer, EventQuery};
use igra_config::text::{plural, visible};
use igra_core::SessionState;
use igra_events::command::Cancel;
use igra_tx::EventKey;

use super::{
    Run, check, known,
    lines::{self, ListPayment, MAX_SHOWN, Recorded},
    results::Fate,
};
use crate::{
    connect::admin_commands,
    payments::{
        consent::is_interactive,
        follow::{Likeness, is_done, read_events, summary, transaction_of},
        replacements::{arguments_for, id_after},
        stops::{Past, reason_for},
        views::{agreed_end, views_of_many},
    },
    terminal::{Progress, confirm},
};

const LEFT_REASON: &str = "removed from its list";
/// The most pages of open requests that are searched for those of a named list.
const MAX_PAGES: usize = 200;

/// A request that the group has, or may have, and that does not match the list.
pub struct Outdated {
    key: EventKey,
    source: String,
    id: String,
    /// The index of the line that needs a replacement. `None` if the request has left the list.
    line: Option<usize>,
    /// Whether the list would otherwise pay something that it does not have.
    stops_list: bool,
    described: String,
}

impl Run<'_> {
    /// Asks every member about the open lines of earlier runs, because one may have missed or may hide what they were.
    pub async fn compare_sent_lines(&mut self) -> Result<()> {
        let is_open = |it: &ListPayment| {
            it.recorded != Recorded::Nothing && !it.has_paid_id() && it.state != Some(SessionState::Void)
        };
        let (keys, places): (Vec<_>, Vec<_>) = known::keys(&self.payments, is_open).into_iter().unzip();
        for (at, mut views) in places.into_iter().zip(views_of_many(&mut self.payer.signers, &keys).await?.0)
        {
            let (payment, network) = (&mut self.payments[at], self.payer.wallet.network);
            let is_other =
                |view: &EventAnswer| Likeness::of(view, &payment.request, network) == Likeness::Other;
            let has_changed =
                views.iter().filter(|view| is_other(view)).count() >= self.witnesses.needed.min(views.len());
            // The last view counts.
            views.sort_by_key(|view| is_other(view) == has_changed);
            views.into_iter().for_each(|view| self.witnesses.hear(payment, view));
        }
        self.witnesses.confirm(&mut self.payments, &mut self.payer.signers).await;
        Ok(())
    }

    /// Lets each void line stand for its replacement, as far as the group has one.
    pub async fn follow_replacements(&mut self) -> Result<()> {
        let network = self.payer.wallet.network;
        loop {
            let void = lines::replaceable(&self.payments, |it| it.state == Some(SessionState::Void));
            let keys = Vec::from_iter(void.iter().map(|at| self.payments[*at].replacement(network).key));
            let (views, _) = views_of_many(&mut self.payer.signers, &keys).await?;
            // A single member could make up a replacement, which this run would then send.
            let mut found = Vec::from_iter(void.into_iter().zip(views));
            found.retain(|(_, views)| views.len() >= self.witnesses.needed);
            if found.is_empty() {
                return Ok(());
            }
            for (at, views) in found {
                self.payments[at] = self.payments[at].replacement(network);
                views.into_iter().for_each(|view| self.witnesses.hear(&mut self.payments[at], view));
            }
            self.witnesses.confirm(&mut self.payments, &mut self.payer.signers).await;
        }
    }

    /// Compares the list with the group, and gives the results the current state of the requests that have left it.
    pub async fn find_outdated(&mut self) -> Result<Vec<Outdated>> {
        let recorded = self.results.left.len();
        self.find_left_by_name().await;
        let left = self.results.open_left(self.payer.wallet.network);
        let keys = Vec::from_iter(left.iter().map(|(_, _, _, key)| *key));
        let (views, responded) = views_of_many(&mut self.payer.signers, &keys).await?;
        let (mut outdated, mut never_sent) = (Vec::new(), HashSet::new());
        for ((at, source, id, key), views) in left.into_iter().zip(views) {
            let (fate, end) = (&mut self.results.left[at], agreed_end(&views, self.witnesses.needed));
            let open = views.iter().find(|view| !is_done(view.state) && view.state != SessionState::Void);
            end.or(open).inspect(|view| fate.update(view));
            // With several signatures, the next approver can still send a request.
            let is_unknown = views.is_empty()
                && responded >= self.payer.members
                && (self.payer.source.needed <= 1 || fate.state().is_some());
            ensure!(
                !views.is_empty() || fate.state().is_none() || at >= recorded || self.consent.allow_repeats,
                "nothing was sent, because the results file has the pending request {id}, which neither the list nor a responding \
                 member has. If a spreadsheet has changed the ids, restore them. To forget that request, add --allow-repeats"
            );
            if is_unknown || at >= recorded && views.len() < self.witnesses.needed {
                never_sent.insert(at);
            } else if end.is_none() {
                let described = format!(
                    "{id} has left the list, but can still be paid: {} KAS to {}",
                    fate.amount, fate.address
                );
                outdated.push(Outdated { key, source, id, line: None, stops_list: true, described });
            }
        }
        let left = std::mem::take(&mut self.results.left).into_iter().enumerate();
        self.results.left = left.filter(|(at, _)| !never_sent.contains(at)).map(|(_, fate)| fate).collect();
        for at in lines::replaceable(&self.payments, |it| {
            !it.has_paid_id() && (!it.has_unconfirmed_end || it.other.is_some())
        }) {
            let payment = &self.payments[at];
            let ListPayment { line, key, request, .. } = payment;
            let what = match (&payment.other, payment.state) {
                (Some(other), _) => {
                    format!("has changed: the group has {}, which is {}", summary(other), other.state_name())
                }
                (None, Some(SessionState::Expired)) => "has expired".to_owned(),
                (None, Some(SessionState::Void)) => "is void".to_owned(),
                (None, _) => continue,
            };
            outdated.push(Outdated {
                key: *key,
                source: request.source.clone(),
                id: request.id.clone(),
                line: Some(at),
                stops_list: payment.likeness == Likeness::Other,
                described: format!("line {line} {what}"),
            });
        }
        Ok(outdated)
    }

    /// Shows the differences, and returns whether the user wants them corrected. Fails if the list cannot be paid otherwise.
    pub fn agree_to_correct(&self, outdated: &[Outdated]) -> Result<bool> {
        let progress = Progress::new();
        outdated.iter().take(MAX_SHOWN).for_each(|it| progress.warn(visible(&it.described)));
        if outdated.len() > MAX_SHOWN {
            progress.warn(format!("and {} more", outdated.len() - MAX_SHOWN));
        }
        let (options, replaced) = (self.options, outdated.iter().filter(|it| it.line.is_some()).count());
        let question = format!(
            "Cancel {}, replace {}, and then pay the list's {}?",
            plural(outdated.len() - replaced, "removed line", "removed lines"),
            plural(replaced, "line", "lines"),
            check::total(self.payments.iter().filter(|it| !it.has_paid_id()))
        );
        let is_agreed = match (options.check, options.yes) {
            (true, _) => false,
            (false, true) => options.correct,
            (false, false) => is_interactive() && confirm::ask(&question, false).is_ok(),
        };
        ensure!(
            is_agreed || outdated.iter().all(|it| !it.stops_list),
            "nothing was sent, because the group has requests that differ from the list. To cancel those and pay the list as it \
             is now, add --yes --correct. If they belong to another list and are still due, give this one its own file name, \
             and a new --name if the ids are the same"
        );
        Ok(is_agreed)
    }

    /// Cancels the requests, waits until they are void, and gives their lines the ids of the replacements.
    pub async fn correct(&mut self, outdated: &[Outdated], timeout: Duration) -> Result<()> {
        let (progress, keys) = (Progress::new(), Vec::from_iter(outdated.iter().map(|it| it.key)));
        let needed = self.payer.witnesses().await.max(self.payer.members / 2 + 1);
        ensure!(
            needed <= self.payer.members,
            "{needed} members must show the voids: pass a --url for each member"
        );
        let is_void = |views: &[EventAnswer]| {
            agreed_end(views, needed).is_some_and(|end| end.state == SessionState::Void)
        };
        let (views, _) = views_of_many(&mut self.payer.signers, &keys).await?;
        for (it, views) in outdated.iter().zip(&views).filter(|(it, _)| it.line.is_some()) {
            self.consent.ask_about_stops(&it.id, &Past::of(views), &self.payer.names, &progress)?;
        }
        let open = outdated.iter().zip(&views).filter(|(_, views)| !is_void(views));
        let cancels = Vec::from_iter(open.map(|(it, _)| {
            let reason = it.line.map_or(LEFT_REASON.to_owned(), |_| reason_for(&id_after(&it.id)));
            Cancel::new(it.key, reason, Some((it.source.clone(), it.id.clone())))
        }));
        if !cancels.is_empty() {
            let mut members = self.target.administered(&[]).await?;
            members.warn_of_others(&progress, "may have to cancel the requests too");
            let key = || Ok(self.payer.source.key());
            let (accepted, failures) =
                admin_commands::cancel_all(&mut members.signers, &cancels, self.payer.wallet.group, key)
                    .await?;
            failures.print(&progress);
            let unsent = outdated
                .iter()
                .zip(&views)
                .find(|(_, views)| views.is_empty() && self.payer.source.needed > 1);
            ensure!(
                accepted.len() >= needed,
                "too few members have cancelled the requests, so they may still be paid. {}",
                unsent.map_or_else(
                    || failures.advice().to_string(),
                    |(it, _)| format!(
                        "Only an administrator can cancel a line that was signed and not sent, as in: igra cancel {} --reason TEXT",
                        arguments_for(&it.source, &it.id)
                    )
                )
            );
            progress.done(format!("cancelled {}", plural(cancels.len(), "request", "requests")));
        }
        let awaited = async || {
            let Ok((views, _)) = views_of_many(&mut self.payer.signers, &keys).await else {
                return Ok(Some("a member to respond".to_owned()));
            };
            let ends =
                outdated.iter().zip(&views).filter_map(|(it, views)| Some((it, agreed_end(views, needed)?)));
            if let Some((it, paid)) = ends.into_iter().find(|(_, end)| is_done(end.state)) {
                bail!(
                    "the cancel of {} came too late: the transaction {} has paid it. Check the list, and run it again",
                    it.id,
                    transaction_of(paid)
                );
            }
            let open = views.iter().filter(|views| !is_void(views)).count();
            Ok((open > 0).then(|| {
                format!("{} to be void, which takes an hour on mainnet", plural(open, "request", "requests"))
            }))
        };
        progress.wait(timeout, awaited).await.context("the list was not sent")?;
        for at in outdated.iter().filter_map(|it| it.line) {
            self.payments[at] = self.payments[at].replacement(self.payer.wallet.network);
        }
        Ok(())
    }

    /// The ids of a named list show its requests, also those that a copy of the file has sent.
    async fn find_left_by_name(&mut self) {
        let Some(name) = &self.options.format.name else { return };
        let listed = self
            .payments
            .iter()
            .map(|it| it.request.id.as_str())
            .chain(self.results.left.iter().map(Fate::request_id));
        let mut seen = HashSet::<String>::from_iter(listed.map(str::to_owned));
        let (source, mut found) = (&self.payer.source.name, Vec::new());
        for member in self.payer.signers.chunks_mut(1) {
            // The other members have the same requests, unless they were away.
            let _ = read_events(member, EventQuery::open, MAX_PAGES, |event| {
                if let (Some(id), Some(to)) = (&event.id, &event.recipient)
                    && event.source.as_ref().is_some_and(|it| it.0 == *source)
                    && !is_done(event.state)
                    && igra_lists::is_of_list(name, id, to)
                    && seen.insert(id.clone())
                {
                    found.push(Fate::of_event(id, &event, &self.payer.wallet.group.to_string(), source));
                }
            })
            .await;
        }
        self.results.left.extend(found);
    }
}
