//! Reads a list of payments, and keeps what is known of each line.

use std::{collections::HashSet, iter, path::Path};

use anyhow::{Context, Result, bail, ensure};
use igra_api::{EventAnswer, RequestStop};
use igra_config::text::visible;
use igra_core::SessionState;
use igra_events::{ApprovalJson, Request, RequestJson};
use igra_group::{Network, Sompi};
use igra_lists::{Line, List, Reading, Statuses};
use igra_tx::EventKey;

use super::{BLOCKS_A_SECOND, Format, file};
use crate::{
    payments::{
        follow::{Likeness, is_done},
        payer::Payer,
        replacements::{id_after, is_replacement},
        request::{Source, Wallet},
    },
    terminal::{Progress, now},
};

/// Problems that are printed one by one.
pub const MAX_SHOWN: usize = 20;

/// What is wrong with a line, after its number.
pub type Problem = (usize, String);

#[derive(Debug)]
pub struct ListPayment {
    pub line: usize,
    pub request: Request,
    pub key: EventKey,
    /// The ids that it would have if another column were chosen.
    pub other_ids: Vec<String>,
    /// The length of the list's name in front of the line's own id, with its separator.
    pub scope_bytes: usize,
    /// The id in the file, if the request is a replacement of that one.
    pub listed_id: Option<String>,
    /// The signatures, if the source needs more than one.
    pub signatures: Vec<ApprovalJson>,
    /// The other payment that a member has under its id.
    pub other: Option<Box<EventAnswer>>,
    /// Since when a member has had its id, in seconds since 1970.
    pub since: Option<u64>,
    /// When it expires.
    pub deadline: Option<u64>,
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
            scope_bytes: 0,
            listed_id: None,
            signatures: Vec::new(),
            other: None,
            since: None,
            deadline: None,
            state: None,
            has_unconfirmed_end: false,
            likeness: Likeness::Unknown,
            transaction: None,
            fee: None,
            paid_earlier: false,
            recorded: Recorded::Nothing,
            refused: None,
            stops: Vec::new(),
        }
    }

    /// The same line as a request that nothing is known of.
    pub fn under(&self, source: &str, id: String, network: Network) -> Self {
        let request = Request { source: source.to_owned(), id, ..self.request.clone() };
        Self { scope_bytes: self.scope_bytes, ..Self::new(self.line, request, network) }
    }

    pub fn replacement(&self, network: Network) -> Self {
        let listed_id = self.listed_id.clone().or_else(|| Some(self.request.id.clone()));
        Self {
            listed_id,
            recorded: Recorded::Seen,
            ..self.under(&self.request.source, id_after(&self.request.id), network)
        }
    }

    /// The list's name with its separator, and the id that the file has.
    pub fn scope_and_id(&self) -> (&str, &str) {
        self.request.id.split_at_checked(self.scope_bytes).unwrap_or(("", &self.request.id))
    }

    pub fn signed(&self, source: &Source, wallet: Wallet) -> Result<RequestJson> {
        let mut signed = source.sign(wallet, self.request.clone())?;
        if !self.signatures.is_empty() {
            signed.approvals.clone_from(&self.signatures);
        }
        Ok(signed)
    }

    /// Whether it has enough signatures to be sent.
    pub fn is_signed(&self, payer: &Payer) -> bool {
        payer.source.needed <= self.signatures.len().max(1)
    }

    /// Keeps a view of it that [`super::ends::Witnesses`] believes, unless another member knew more.
    pub fn note(&mut self, event: EventAnswer, network: Network) {
        let likeness = Likeness::of(&event, &self.request, network);
        if self.has_paid_id() && (!is_done(event.state) || likeness < self.likeness) {
            return;
        }
        self.other = (likeness == Likeness::Other).then(|| Box::new(event.clone()));
        let accepted = event.depth.map(|depth| now().saturating_sub(depth / BLOCKS_A_SECOND));
        self.since = [self.since, accepted, event.first_seen.map(|it| it.0)].into_iter().flatten().min();
        self.deadline = event.deadline.map(|it| it.0).or(self.deadline);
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

/// The content of a list's file.
pub struct ReadList {
    pub payments: Vec<ListPayment>,
    /// Those of the other lines.
    pub problems: Vec<Problem>,
    pub statuses: Statuses,
    /// See [`Reading::guessed_id_column`].
    pub guessed_id_column: Option<String>,
}

pub fn read(file: &Path, source: &str, network: Network, format: &Format) -> Result<ReadList> {
    let Reading {
        list: List { lines, ignored, notes },
        overview,
        other_ids,
        statuses,
        scope,
        guessed_id_column,
    } = file::read(file, source, network, format)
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
                payments.push(ListPayment {
                    other_ids,
                    scope_bytes: scope.len(),
                    ..ListPayment::new(number, request, network)
                });
            }
            Err(problem) => problems.push((number, problem)),
        }
    }
    Ok(ReadList { payments, problems, statuses, guessed_id_column })
}

/// The indexes of the chosen lines, unless the list has their replacement as a line of its own.
pub fn replaceable(payments: &[ListPayment], is_chosen: impl Fn(&ListPayment) -> bool) -> Vec<usize> {
    let listed = HashSet::<&str>::from_iter(
        payments.iter().map(|it| it.request.id.as_str()).filter(|id| is_replacement(id)),
    );
    let is_free = |it: &ListPayment| listed.is_empty() || !listed.contains(id_after(&it.request.id).as_str());
    (0..payments.len()).filter(|at| is_chosen(&payments[*at]) && is_free(&payments[*at])).collect()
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
