//! Reads a list of payments, and keeps what is known of each line.

use std::{iter, path::Path};

use anyhow::{Context, Result, bail, ensure};
use igra_api::{EventAnswer, RequestStop};
use igra_config::text::visible;
use igra_core::SessionState;
use igra_events::Request;
use igra_group::{Network, Sompi};
use igra_lists::{Line, List, Reading};
use igra_tx::EventKey;

use super::{Options, file};
use crate::{
    payments::{
        follow::{Likeness, is_done},
        payer::Payer,
    },
    terminal::Progress,
};

/// Problems that are printed one by one.
const MAX_SHOWN: usize = 20;

/// What is wrong with a line, after its number.
pub type Problem = (usize, String);

#[derive(Debug)]
pub struct ListPayment {
    pub line: usize,
    pub request: Request,
    pub key: EventKey,
    /// The ids that it would have if another column were chosen.
    pub other_ids: Vec<String>,
    /// Why its status column forbids sending it as a new payment.
    pub objection: Option<String>,
    /// The state of its id. `None` until a member has it.
    pub state: Option<SessionState>,
    /// Whether a member has shown it as paid or void, and too few others have confirmed that.
    pub has_unconfirmed_end: bool,
    /// Whether the payment under that id is this one.
    pub likeness: Likeness,
    pub transaction: Option<String>,
    /// The fee of that whole transaction.
    pub fee: Option<Sompi>,
    /// Whether it was settled before this run.
    pub paid_earlier: bool,
    pub recorded: Recorded,
    /// Whether it is void, and another request has taken its place.
    pub is_replaced: bool,
    /// Why a member did not accept it, the rule that holds it, or what follows its void.
    pub refused: Option<String>,
    /// Who has cancelled or vetoed it, according to the last member that could tell.
    pub stops: Vec<RequestStop>,
}

/// What the results of earlier runs say of a line's id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recorded {
    Nothing,
    /// It was in the list before.
    Seen,
    /// A member had accepted it, and it had not ended.
    Sent,
    /// It was paid, with another address, amount or memo.
    OtherPayment,
}

impl ListPayment {
    pub fn new(line: usize, request: Request, network: Network) -> Self {
        Self {
            line,
            key: request.event_key(network),
            request,
            other_ids: Vec::new(),
            objection: None,
            state: None,
            has_unconfirmed_end: false,
            likeness: Likeness::Unknown,
            transaction: None,
            fee: None,
            paid_earlier: false,
            recorded: Recorded::Nothing,
            is_replaced: false,
            refused: None,
            stops: Vec::new(),
        }
    }

    /// Keeps a view of it that [`super::ends::Witnesses`] believes, unless another member knew more.
    pub fn note(&mut self, event: EventAnswer, network: Network) {
        let likeness = Likeness::of(&event, &self.request, network);
        if self.has_paid_id() && (!is_done(event.state) || likeness < self.likeness) {
            return;
        }
        let transaction = event.transaction.map(|id| id.to_string());
        let known_fee = self.fee.filter(|_| self.transaction == transaction);
        (self.state, self.likeness, self.fee) =
            (Some(event.state), likeness, event.fee_sompi.map(|fee| fee.0).or(known_fee));
        self.transaction = transaction;
        self.refused = event.denial.map(|denial| format!("{} ({})", denial.code, denial.rule));
    }

    /// One member's word is enough, because a stop is only shown and ends no line.
    pub fn note_stops(&mut self, event: &EventAnswer) {
        let stops = event.all_stops();
        if event.stops.is_some() || !stops.is_empty() {
            self.stops = stops;
        }
    }

    /// Whether somebody has cancelled or vetoed it, and it has not ended yet.
    pub fn is_stopped(&self) -> bool {
        !self.stops.is_empty() && self.is_under_way()
    }

    /// Whether its id is paid, with this payment or with another one.
    pub fn has_paid_id(&self) -> bool {
        self.state.is_some_and(is_done) && self.transaction.is_some()
    }

    pub fn is_settled(&self) -> bool {
        self.has_paid_id() && self.doubt().is_none()
    }

    /// Why a member's word that it has ended does not show its outcome.
    pub fn doubt(&self) -> Option<String> {
        if self.has_unconfirmed_end {
            return Some(
                "a member shows it as paid or void, but too few members have confirmed that".to_owned(),
            );
        }
        self.likeness.doubt(&self.request.id, self.transaction.as_deref().filter(|_| self.has_paid_id())?)
    }

    /// A payment that one member denies is under way too, because the others may pay it. So is a settled one whose
    /// transaction is not known here yet.
    pub fn is_under_way(&self) -> bool {
        self.has_unconfirmed_end
            || self.state.is_some_and(|state| !self.has_paid_id() && state != SessionState::Void)
    }
}

/// Reads the whole list. Returns its good lines, and the problems of the others.
pub fn read(file: &Path, desk: &Payer, options: &Options) -> Result<(Vec<ListPayment>, Vec<Problem>)> {
    let network = desk.wallet.network;
    let Reading { list: List { lines, ignored, notes }, overview, other_ids, mut objections, .. } =
        file::read(file, &desk.source.name, network, options)
            .with_context(|| format!("could not read {}", file.display()))?;
    let is_results = ["payer", "transaction"].iter().all(|name| ignored.iter().any(|column| column == name));
    ensure!(!is_results, "{} is the results file of a list: pass the list itself", file.display());
    overview.iter().for_each(|line| eprintln!("{}", visible(line)));
    let progress = Progress::new();
    // A template can have hundreds of numbered rows above its footer.
    let omitted = MAX_SHOWN / 2..notes.len().saturating_sub(MAX_SHOWN / 2);
    for (at, note) in notes.iter().enumerate() {
        if !omitted.contains(&at) {
            progress.warn(note);
        } else if at == omitted.start {
            progress.warn(format!("{} more lines have no payment", omitted.len()));
        }
    }
    ensure!(!lines.is_empty(), "{} has no payments", file.display());
    let (mut payments, mut problems) = (Vec::new(), Vec::new());
    payments.try_reserve_exact(lines.len()).with_context(|| {
        format!(
            "there is not enough memory for {} lines: split {} into shorter lists",
            lines.len(),
            file.display()
        )
    })?;
    let mut others = other_ids.into_iter().peekable();
    for Line { number, request } in lines {
        let of_line = iter::from_fn(|| others.next_if(|(line, _)| *line == number));
        let other_ids = of_line.map(|(_, id)| id).collect();
        match request {
            Ok(request) => {
                let objection = objections.remove(&number);
                payments.push(ListPayment {
                    other_ids,
                    objection,
                    ..ListPayment::new(number, request, network)
                });
            }
            Err(problem) => problems.push((number, problem)),
        }
    }
    Ok((payments, problems))
}

pub fn refuse(mut problems: Vec<Problem>) -> Result<()> {
    problems.sort();
    problems.dedup_by_key(|(line, _)| *line);
    let show = |(line, problem): &Problem| format!("\nline {line}: {}", visible(problem));
    let shown: String = problems.iter().take(MAX_SHOWN).map(show).collect();
    match problems.len() {
        0 => Ok(()),
        1 => bail!("nothing was sent, because the list has a problem:{shown}"),
        count @ ..=MAX_SHOWN => bail!("nothing was sent, because the list has {count} problems:{shown}"),
        count => bail!("nothing was sent, because the list has {count} problems. The first ones:{shown}"),
    }
}
