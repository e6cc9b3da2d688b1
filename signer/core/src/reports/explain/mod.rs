//! Explains in one sentence why a payment is in its current state, and what would let it continue.
//!
//! The API, the commands and the web page show the same sentence. It reflects one member's knowledge, and names another
//! member where that one may know more.

pub(crate) mod case;
pub(crate) mod funds;
pub(crate) mod held;
pub(crate) mod members;

use self::case::{Explanation, PaymentContext, Reason, duration, list};
use super::{
    group::{GroupView, MemberView},
    requests::SessionView,
};
use crate::{facts::events::surplus::KEEPS_LOW, prelude::*};

/// Two people who each chose a new id would pay twice. This command derives the id, and waits for the void.
const REPLACE: &str = "`igra pay --replaces ID`, which pays only once";

impl Explanation {
    /// Explains a payment as a running signer sees it.
    pub fn of(event: &SessionView, group: &GroupView, now: UnixSeconds) -> Self {
        let case = PaymentContext { event, group, now: Some(now) };
        let explanation = case.explain();
        match case.lagging_nodes() {
            Some(lag) => Self { text: format!("{} Note that {lag}.", explanation.text), ..explanation },
            None => explanation,
        }
    }

    /// Explains a payment from the database of an unresponsive signer. The views must come from a read-only
    /// coordinator.
    pub fn from_store(event: &SessionView, group: &GroupView) -> Self {
        PaymentContext { event, group, now: None }.explain()
    }
}

impl PaymentContext<'_> {
    fn explain(&self) -> Explanation {
        if let Some(transaction) = self.event.maybe_paid_by {
            return self.maybe_paid(transaction);
        }
        match self.event.state {
            SessionState::Paid => Explanation::new(
                Reason::Paid,
                format!("The payment is complete: transaction {} is final.", self.transaction()),
            ),
            SessionState::Void => Explanation::new(
                Reason::Void,
                format!(
                    "Transaction {} voided the request, so it can never be paid: if the payment is still \
                     due and is not from a bridge, use {REPLACE}.",
                    self.transaction()
                ),
            ),
            SessionState::Accepted | SessionState::Settled => self.in_chain(),
            SessionState::Submitted | SessionState::Assembled => self.signed(),
            _ if self.group.history.moved && !self.is_cancelled() => Explanation::new(
                Reason::Moved,
                format!(
                    "The group has moved to {}: send the request there with the same id, so that it is paid \
                     at most once.",
                    self.group.successor_in_words()
                ),
            ),
            SessionState::Expired => self.expired(),
            SessionState::Denied | SessionState::Held => self.denied_or_held(),
            SessionState::Verified | SessionState::Approved | SessionState::Signed => self.open(),
        }
    }

    fn is_cancelled(&self) -> bool {
        self.event.denial.as_ref().is_some_and(|denial| denial.code == DenialCode::Cancelled)
    }

    /// Explains a payment whose transaction may have been accepted during a gap in the chain data.
    fn maybe_paid(&self, transaction: TransactionId) -> Explanation {
        let me = self.me();
        let next = match self.now.is_some() && self.group.node_synced {
            true => "look up that transaction in a block explorer; if it is there, record that at each \
                     member with `igra-signer paid`; if it is not, read the runbook before anyone requests \
                     the payment again"
                .to_owned(),
            false => {
                format!("{me} will check the group's UTXOs once it is running and its Kaspa node is synced")
            }
        };
        Explanation::new(
            Reason::MaybePaid,
            format!(
                "Transaction {transaction} may have paid the request during a gap in the chain data from \
                 {me}'s Kaspa node: {next}."
            ),
        )
    }

    fn in_chain(&self) -> Explanation {
        let (does, transaction) = (self.does(), self.transaction());
        let depth = self.event.depth.unwrap_or(0);
        let text = if self.now.is_none() || !self.group.node_synced {
            format!(
                "Transaction {transaction} {does} the request and was {depth} blocks deep when {} last heard \
                 from its Kaspa node: {} will catch up once it is running and its Kaspa node is synced.",
                self.me(),
                self.me()
            )
        } else {
            let depths = self.group.depths;
            let (name, wanted) = match self.event.state == SessionState::Settled
                || self.event.kind == Some(ProposalKind::Void)
            {
                true => ("final", depths.final_),
                false => ("settled", depths.settled),
            };
            format!(
                "Transaction {transaction} {does} the request and is {depth} blocks deep in the chain: \
                 {wanted} blocks make it {name}, and no action is needed."
            )
        };
        let text = match self.is_cancelled() && self.event.kind == Some(ProposalKind::Pay) {
            true => format!("The request was cancelled too late. {text}"),
            false => text,
        };
        Explanation::new(Reason::WaitsForBlocks, text)
    }

    /// Explains a payment whose transaction is signed, but not accepted by a block yet.
    fn signed(&self) -> Explanation {
        if let Some(explanation) = self.without_coin() {
            return explanation;
        }
        let (transaction, me) = (self.transaction(), self.me());
        if self.now.is_none() {
            return self.signer_down(&format!("Transaction {transaction} is signed"));
        }
        if !self.group.node_synced {
            return Explanation::new(
                Reason::NodeDown,
                format!(
                    "Transaction {transaction} is signed, but {me}'s Kaspa node is down, stalled or not synced: the \
                     transaction will be submitted when that node is back, or through another member's Kaspa \
                     node."
                ),
            );
        }
        match self.event.state == SessionState::Submitted {
            true => Explanation::new(
                Reason::Submitted,
                format!(
                    "{me}'s Kaspa node has transaction {transaction}, and one of the next blocks should \
                     accept it, unless the network requires a higher fee than the policy allows."
                ),
            ),
            false => Explanation::new(
                Reason::NotSubmitted,
                format!(
                    "Transaction {transaction} is signed, and {me} keeps submitting it to its Kaspa node \
                     until it is in the chain: if that takes long, see the Kaspa node's response in {me}'s \
                     log."
                ),
            ),
        }
    }

    fn without_coin(&self) -> Option<Explanation> {
        let coin = self.event.missing_coins.first()?;
        let (missing_for, enough) = (self.event.missing_for.unwrap_or(0), self.group.depths.final_);
        let next = match enough.checked_sub(missing_for).filter(|left| *left > 0) {
            Some(left) => {
                format!(
                    "such a UTXO usually reappears, and you only need to act if it is still missing in \
                     {left} blocks"
                )
            }
            None => "if another transaction has spent the funds, declare the UTXO lost at each member with \
                     `igra-signer lost`; the group then pays from other UTXOs, but may pay twice if the lost \
                     UTXO reappears"
                .to_owned(),
        };
        let (transaction, me) = (self.transaction(), self.me());
        let text = format!(
            "Transaction {transaction} spends UTXO {coin}, which {me}'s Kaspa node does not show: {next}."
        );
        Some(Explanation::new(Reason::CoinsMissing, text))
    }

    fn expired(&self) -> Explanation {
        let since = match (self.event.deadline, self.now) {
            (Some(deadline), Some(now)) => format!(" {} ago", duration(now.0.saturating_sub(deadline.0))),
            (_, _) => String::new(),
        };
        // Only a closed request has no source.
        let next = match self.event.source.is_none() {
            true => {
                "it has not been voided, so send it again with the same id, and the members will void it (but \
                 not a bridge message)"
            }
            false => {
                "the members will void it (a bridge message only if you cancel it), which needs funds in the \
                 wallet for the fee"
            }
        };
        Explanation::new(
            Reason::DeadlinePassed,
            format!(
                "The request's deadline passed{since}, before enough members had approved it: {next}; \
                 if the payment is still due and is not from a bridge, use {REPLACE}."
            ),
        )
    }

    /// Explains a payment that is denied or held, by the policy or by this member's records of the request.
    fn denied_or_held(&self) -> Explanation {
        let Some(denial) = &self.event.denial else { return self.open() };
        let Denial { code, rule, actual, allowed } = denial;
        let me = self.me();
        let (reason, text) = match code {
            DenialCode::Cancelled => return self.cancelled(actual),
            DenialCode::DeadlinePassed => return self.expired(),
            DenialCode::AwaitsApprovers => return self.awaits_approvers(),
            DenialCode::Wait => return self.waits(denial),
            DenialCode::Baseline => return self.awaits_timelock(denial),
            DenialCode::VolumeExceeded if rule == KEEPS_LOW => return self.exceeds_spare(denial),
            DenialCode::RefusedByGuardian | DenialCode::Frozen => return self.vetoed_or_frozen(denial),
            DenialCode::ClocksDisagree => (
                Reason::Held,
                format!(
                    "The clock of {me} and the time of the chain disagree on whether the request's deadline has \
                     passed, so it is neither paid nor voided: synchronise that host's clock with NTP."
                ),
            ),
            DenialCode::Unproven if actual == "unknown_source" => (
                Reason::ApproversMissing,
                "The request's source is no longer in the policy: restore the source under the same name, or \
                 cancel the payment."
                    .to_owned(),
            ),
            DenialCode::Unproven => (
                Reason::ApproversMissing,
                format!(
                    "The request lacks signatures that the current policy requires ({actual}): restore the \
                     previous approvers in the policy, or send the request again with the same id and the \
                     signatures of the new approvers."
                ),
            ),
            DenialCode::Disputed => (
                Reason::Disputed,
                format!(
                    "An imported history or too few members report that transaction {actual} may have paid or \
                     voided the request, so {me} does neither: if a block explorer shows that it paid the \
                     request, record that with `igra-signer paid`."
                ),
            ),
            DenialCode::HistoryMissing => (Reason::MaybePaid, self.without_history()),
            DenialCode::IdOfOtherSource => (
                Reason::Denied,
                format!(
                    "The source {actual} has used the same id, and that request may have been paid: look it \
                     up with `igra-signer debug inspect-request --source {actual} --id ID`, and use another \
                     id only for a different invoice."
                ),
            ),
            DenialCode::VolumeExceeded if self.event.state == SessionState::Held => (
                Reason::Held,
                format!(
                    "{me}'s policy holds the payment because it would bring the {} to {actual}, and the \
                     spending limit is {allowed}: the payment continues automatically when earlier payments \
                     have left the limit's window, or when the limit is raised.",
                    // Programs and stored denials know the rule as `volume (WINDOW)`.
                    rule.replacen("volume", "total", 1)
                ),
            ),
            DenialCode::DestinationNotAllowed | DenialCode::DestinationDenied => (
                Reason::Denied,
                format!(
                    "{me}'s policy {} {} under `{rule}`: {}.",
                    if *code == DenialCode::DestinationDenied { "lists" } else { "does not list" },
                    self.event.recipient.as_deref().unwrap_or(actual),
                    self.other_rule()
                ),
            ),
            // A denial names its rule and both values, so a new rule needs no sentence of its own.
            _ => {
                let (reason, does) =
                    if code.only_holds() { (Reason::Held, "holds") } else { (Reason::Denied, "denies") };
                let next = self.other_rule();
                (
                    reason,
                    format!(
                        "{me}'s policy {does} the payment under the rule `{rule}`, which allows {allowed} \
                         and not {actual}: {next}."
                    ),
                )
            }
        };
        Explanation::new(reason, text)
    }

    fn without_history(&self) -> String {
        let has_successor =
            self.group.history.moved || self.group.successor.as_ref().is_some_and(|it| it.confirmed);
        if has_successor && self.group.history.incomplete.is_none() {
            return format!(
                "The request's deadline has passed, but {} does not see the payments of the group's \
                 successor: look up the request at the successor, and if the payment is still due, replace \
                 it there with {REPLACE}.",
                self.me()
            );
        }
        let next = if !self.group.node_synced {
            "its Kaspa node may provide the missing part once it is synced"
        } else if self.group.lacks_history && self.group.quarantine.is_none() {
            "if your own records or a block explorer show that it was not paid, record that at each member \
             with `igra-signer unpaid`"
        } else {
            "the other members may still provide the missing part, and if they cannot, `igra-signer \
             quarantine status` shows what to do"
        };
        format!(
            "{} lacks part of the group's payment history, in which this id may have been paid: do not \
             request the payment again with a new id; {next}.",
            self.me()
        )
    }

    fn other_rule(&self) -> String {
        let others = self.with_other_policy();
        match others.is_empty() {
            true => "change the policy, or cancel the payment".to_owned(),
            false => format!(
                "give {} the policy that {} now has, or cancel the payment",
                self.me(),
                list(&others, "or")
            ),
        }
    }

    fn cancelled(&self, by: &str) -> Explanation {
        let quorum = self.group.quorum;
        let is_approved = !self.event.approvals.is_empty() && self.event.kind != Some(ProposalKind::Void);
        // This member does not know how many other members have stored the cancel.
        let next = match (quorum, is_approved) {
            (..=1, _) => "it becomes void when the transaction that voids it is final".to_owned(),
            (_, false) => format!(
                "once {quorum} members have the cancel, they void it within about a minute, with a transaction \
                 whose fee the wallet must pay; the outcome is certain when that transaction is final"
            ),
            (_, true) => format!(
                "once {quorum} members have the cancel, they void it; members had already approved the \
                 payment, so signatures that were sent before the cancel may pay it until the void is final"
            ),
        };
        let doubt = match self.group.lacks_history {
            true => {
                "; unless its id was declared unpaid, it may have been paid in the lost payment history and \
                 will not be voided"
            }
            false => "",
        };
        Explanation::new(Reason::Cancelled, format!("The request was cancelled {by}, and {next}{doubt}."))
    }

    /// Explains an allowed payment, which usually lacks funds or members' approvals.
    fn open(&self) -> Explanation {
        if self.event.contradicted {
            return Explanation::new(
                Reason::Contradicted,
                format!(
                    "Members received different payments with this id, and too few members received the same \
                     one: cancel the request and send the right payment with {REPLACE}."
                ),
            );
        }
        if let Some(Denial { code: DenialCode::Cancelled, actual, .. }) = &self.event.denial {
            return self.cancelled(actual);
        }
        if let Some(stop @ Denial { code: DenialCode::RefusedByGuardian | DenialCode::Frozen, .. }) =
            &self.event.denial
        {
            return self.vetoed_or_frozen(stop);
        }
        if let Some(explanation) = self.without_coin() {
            return explanation;
        }
        if self.lacks_approvals()
            && self.may_draft()
            && let Some(blocked) = &self.event.blocked
        {
            return self.without_transaction(blocked);
        }
        self.waits_for_members()
    }

    /// Whether this member could build a transaction if the group had the UTXOs for it.
    fn may_draft(&self) -> bool {
        let view = self.group;
        let waits = view.predecessor.as_ref().is_some_and(|from| from.begun.is_none());
        self.now.is_some() && view.node_synced && !view.stopped && view.quarantine.is_none() && !waits
    }

    fn signer_down(&self, known: &str) -> Explanation {
        let me = self.me();
        Explanation::new(
            Reason::SignerDown,
            format!(
                "{known}, and {me}'s signer is not responding: start it, or query another member, because \
                 the others may continue without {me}."
            ),
        )
    }

    fn does(&self) -> &'static str {
        match self.event.kind {
            Some(ProposalKind::Void) => "voids",
            Some(
                ProposalKind::Pay | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate,
            )
            | None => "pays",
        }
    }

    fn transaction(&self) -> String {
        self.event.transaction.map_or_else(|| "(unknown)".to_owned(), |id| id.to_string())
    }

    /// The name of the member that gives the explanation.
    fn me(&self) -> &str {
        self.member().map_or("this member", |member| &member.name)
    }

    fn member(&self) -> Option<&MemberView> {
        self.group.members.iter().find(|member| member.index == self.group.me)
    }
}
