//! Reports the state of payment requests, as plain values for the API.

use serde::Serialize;

use super::held::AboveView;
use crate::{
    coordinator::Coordinator,
    facts::{chain::paid::TransactionFee, tracked::Tracked},
    parts::events::{Stage, session::Session},
    prelude::*,
};

/// The state of one payment request, as this signer sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SessionView {
    /// The request's event key. Clients get it when they send the request.
    pub event: EventKey,
    pub state: SessionState,
    /// The request's source. None for a request that is final or closed, or that only the chain shows.
    pub source: Option<SourceName>,
    /// The id that the client gave a request. None for a bridge's message, and once the evidence is gone.
    pub id: Option<String>,
    /// The amount in sompi.
    pub amount: Option<Sompi>,
    /// The recipient's address, or the script in hex if there is no address for it.
    pub recipient: Option<String>,
    pub recipient_name: Option<String>,
    /// The client's note.
    pub memo: Option<String>,
    /// The hash of the request's content. None if only the chain showed the request.
    pub payload: Option<PayloadHash>,
    pub first_seen: Option<UnixSeconds>,
    /// The latest time for a member's first approval of the request.
    pub deadline: Option<UnixSeconds>,
    /// The deadline that the request itself has. It is part of the payload.
    pub own_deadline: Option<UnixSeconds>,
    /// The approval tiers (`above`) that apply to the request, while it waits.
    pub above: Vec<AboveView>,
    /// The rule that holds or denies the request now.
    pub denial: Option<Denial>,
    /// The cancels and vetoes of the request. None if this signer cannot know them.
    pub stops: Option<Vec<Stop>>,
    /// The reason why the request is not paid yet.
    pub blocked: Option<String>,
    /// Whether the group has the funds for the payment, but cannot spend them yet.
    pub funds_under_way: bool,
    /// Why the group's UTXOs cannot pay the request now.
    pub shortage: Option<Shortage>,
    /// Members that are known to have received a different payment with the same id.
    pub told_otherwise: Vec<MemberIndex>,
    /// Whether members have received different payments with this id, and none of these can get a quorum.
    pub contradicted: bool,
    /// Whether the transaction pays or voids the request.
    pub kind: Option<ProposalKind>,
    /// The most advanced proposal for the request.
    pub proposal: Option<ProposalId>,
    /// The transaction of that proposal, or the one in the chain.
    pub transaction: Option<TransactionId>,
    /// The fee of that transaction, if this signer approved it or saw it signed.
    pub fee: Option<TransactionFee>,
    /// Members known to have approved the proposal.
    pub approvals: Vec<MemberIndex>,
    /// Members whose partial signatures this signer has.
    pub partials: Vec<MemberIndex>,
    /// The proposals that this signer approved and that no final transaction has invalidated, sorted by id.
    pub own_approvals: Vec<ProposalId>,
    /// The code of each member's last refusal.
    pub refusals: Vec<(MemberIndex, RefusalCode)>,
    /// The cause that each of these members gave, in at most 100 printable ASCII characters.
    pub refusal_details: Vec<(MemberIndex, String)>,
    /// UTXOs of approved, still possible proposals that this member's node does not show, although no known transaction
    /// spent them.
    pub missing_coins: Vec<Outpoint>,
    /// For how long, in DAA score, the node has shown none of the UTXOs that may be lost. None without such UTXOs.
    pub missing_for: Option<u64>,
    /// A transaction that may have paid the request during a gap in this member's chain data.
    pub maybe_paid_by: Option<TransactionId>,
    /// DAA score of the block that accepted the transaction.
    pub accepted_daa: Option<u64>,
    /// How deep that block is now, in DAA score. None if the node does not show whether it stayed in the chain.
    pub depth: Option<u64>,
}

impl<R: Rules> Coordinator<R> {
    /// The state of one payment request. Paid and void requests are found too.
    pub fn session(&self, event: &EventKey) -> Option<SessionView> {
        match self.facts().stage(event) {
            Stage::Ended(tombstone) => Some(self.final_view(event, &tombstone)),
            Stage::Open(session) => Some(self.open_view(event, session)),
            Stage::Unloaded => self.unloaded_view(event),
            // Only the chain shows the request: the other members paid it while this signer was offline.
            Stage::Closed(_) | Stage::Unknown if self.chain.link(event).is_some() => {
                Some(self.with_chain(self.blank(event)))
            }
            Stage::Closed(_) | Stage::Unknown => {
                self.facts().closed_as_shown(event).map(|note| self.closed_view(event, &note))
            }
        }
    }

    /// The requests that a proposal in memory names, and its transaction id if this signer has the full proposal.
    pub fn proposal(&self, id: &igra_tx::ProposalId) -> Option<(Vec<EventKey>, Option<TransactionId>)> {
        self.facts().tracked(id).map(|tracked| (tracked.events().to_vec(), tracked.transaction))
    }

    /// At most `limit` payment requests, in ascending order of their event keys, after the given key.
    pub fn sessions(&self, after: Option<EventKey>, limit: usize) -> Vec<SessionView> {
        let mut events = self.open_and_closed_keys(after, limit);
        events.extend(self.archive.tombstones_after(after, limit).into_iter().map(|(event, _)| event));
        events.iter().take(limit).filter_map(|event| self.session(event)).collect()
    }

    /// The first `limit` keys of open requests after the given key, and as many of closed ones.
    pub fn open_and_closed_keys(&self, after: Option<EventKey>, limit: usize) -> BTreeSet<EventKey> {
        let closed = self.archive.closed_after(after, limit).into_iter().map(|(event, _)| event);
        self.facts().open_keys(keys_after(after), limit).into_iter().chain(closed).collect()
    }

    /// The same as [`Coordinator::sessions`], but without final or closed requests.
    pub fn open_sessions(&self, after: Option<EventKey>, limit: usize) -> Vec<SessionView> {
        let open = self.facts().open_keys(keys_after(after), limit);
        open.iter().filter_map(|event| self.session(event)).collect()
    }

    /// The same as [`Coordinator::sessions`], but only the requests that were held at their last check.
    pub fn held_sessions(&self, after: Option<EventKey>, limit: usize) -> Vec<SessionView> {
        let held = self.events.held.range(keys_after(after));
        held.take(limit).filter_map(|event| self.session(event)).collect()
    }

    fn blank(&self, event: &EventKey) -> SessionView {
        let unseen = self.facts().maybe_paid(event);
        SessionView {
            event: *event,
            state: self.facts().state_of(event),
            source: None,
            id: None,
            amount: None,
            recipient: None,
            recipient_name: None,
            memo: None,
            payload: None,
            first_seen: None,
            deadline: None,
            own_deadline: None,
            above: Vec::new(),
            denial: None,
            stops: if self.is_being_paid(event) { Some(Vec::new()) } else { self.facts().stops_of(event) },
            blocked: None,
            funds_under_way: false,
            shortage: None,
            told_otherwise: Vec::new(),
            fee: None,
            contradicted: false,
            kind: None,
            proposal: None,
            transaction: None,
            approvals: Vec::new(),
            partials: Vec::new(),
            own_approvals: Vec::new(),
            refusals: Vec::new(),
            refusal_details: Vec::new(),
            missing_for: None,
            maybe_paid_by: unseen.as_ref().map(|unseen| unseen.transaction),
            missing_coins: unseen.map_or(Vec::new(), |unseen| unseen.coins),
            accepted_daa: None,
            depth: None,
        }
    }

    /// Clients poll such requests, so their stops are not looked up. None of them has held.
    fn is_being_paid(&self, event: &EventKey) -> bool {
        let link = self.chain.link(event).and_then(|(_, record)| record.link.as_ref());
        link.is_some_and(|link| link.kind == ProposalKind::Pay)
    }

    fn final_view(&self, event: &EventKey, tombstone: &Tombstone) -> SessionView {
        let (payment, blank) = (tombstone.payment.as_ref(), self.blank(event));
        let kept = tombstone.fee.map(|(amount, events)| TransactionFee { amount, events });
        SessionView {
            amount: payment.map(|payment| payment.amount),
            recipient: payment.map(|payment| self.setup.format_address(&payment.recipient)),
            recipient_name: payment.and_then(|payment| self.name_of(&payment.recipient)),
            payload: payment.map(|payment| payment.payload).filter(|payload| *payload != UNKNOWN_PAYLOAD),
            kind: Some(tombstone.kind),
            transaction: Some(tombstone.transaction),
            fee: kept.or_else(|| self.facts().fee_of(event, &tombstone.transaction)),
            accepted_daa: Some(tombstone.daa_score),
            depth: Some(self.chain.highest_daa().saturating_sub(tombstone.daa_score)),
            stops: if tombstone.kind == ProposalKind::Pay { Some(Vec::new()) } else { blank.stops.clone() },
            maybe_paid_by: None,
            missing_coins: Vec::new(),
            ..blank
        }
    }

    fn closed_view(&self, event: &EventKey, note: &Closed) -> SessionView {
        SessionView {
            id: note.event.as_ref().and_then(|kept| kept.evidence.request_id()),
            payload: note.known_payload(),
            first_seen: Some(note.seen),
            denial: Some(note.denial.clone()),
            ..self.blank(event)
        }
    }

    pub(crate) fn open_view(&self, event: &EventKey, session: &Session) -> SessionView {
        let (told, blank) = (&session.event, self.blank(event));
        let refusals = || self.proposals.rounds.get(event).into_iter().flat_map(|round| &round.refusals);
        let lost = self.facts().missing_coins(event);
        let missing = lost.iter().chain(&blank.missing_coins).copied();
        let view = SessionView {
            source: Some(told.source.clone()),
            id: told.evidence.request_id(),
            amount: Some(told.payment.amount),
            recipient: Some(self.setup.format_address(&told.payment.recipient)),
            recipient_name: self.name_of(&told.payment.recipient),
            memo: Some(told.memo.clone()),
            payload: Some(told.payment.payload),
            first_seen: Some(session.seen),
            deadline: self.facts().deadline_of(told, session.dates()),
            own_deadline: told.deadline,
            above: if self.events.waiting.contains(event) { self.above(session) } else { Vec::new() },
            denial: self.denial_of(event),
            blocked: session.shortage.as_ref().map(Shortage::to_string).or_else(|| session.blocked.clone()),
            funds_under_way: session.shortage.as_ref().is_some_and(Shortage::is_transient),
            shortage: session.shortage.clone(),
            told_otherwise: self.facts().contradicting_members(event).collect(),
            contradicted: self.facts().is_split(event),
            own_approvals: self
                .facts()
                .own_approvals(event)
                .filter(Tracked::is_live)
                .map(|tracked| tracked.id)
                .collect(),
            refusals: refusals().map(|(member, (code, _))| (*member, *code)).collect(),
            refusal_details: refusals().map(|(member, (_, why))| (*member, why.clone())).collect(),
            missing_coins: missing.collect::<BTreeSet<Outpoint>>().into_iter().collect(),
            missing_for: self.facts().missing_for(&lost),
            ..blank
        };
        self.with_chain(self.with_proposal(view))
    }

    fn denial_of(&self, event: &EventKey) -> Option<Denial> {
        match self.facts().verdict_on(event)? {
            Verdict::Allow => None,
            Verdict::Hold { denial, .. } | Verdict::Deny { denial } => Some(denial),
        }
    }

    /// Adds the most advanced proposal. Among fully signed proposals, that is the one with the highest fee.
    fn with_proposal(&self, view: SessionView) -> SessionView {
        let fee = |tracked: &Tracked| tracked.body().filter(|_| tracked.assembled.is_some())?.fee();
        let rank = |tracked: &Tracked| {
            (
                tracked.assembled.is_some(),
                fee(tracked),
                tracked.signers().len(),
                tracked.approvers().len(),
                tracked.id,
            )
        };
        let Some(tracked) = self.facts().listed(&view.event).filter(Tracked::is_live).max_by_key(rank) else {
            return view;
        };
        SessionView {
            proposal: Some(tracked.id),
            kind: tracked.body().map(|body| body.kind),
            transaction: tracked.transaction,
            fee: tracked.transaction.and_then(|transaction| self.facts().fee_of(&view.event, &transaction)),
            approvals: tracked.approvers().into_iter().collect(),
            partials: tracked.signers().into_iter().collect(),
            ..view
        }
    }

    fn with_chain(&self, view: SessionView) -> SessionView {
        let Some((transaction, record)) = self.chain.link(&view.event) else { return view };
        let view = self.with_payment(view);
        SessionView {
            kind: record.link.as_ref().map(|link| link.kind),
            transaction: Some(transaction),
            fee: self.facts().fee_of(&view.event, &transaction),
            accepted_daa: Some(record.daa_score),
            depth: (!record.unseen).then(|| self.chain.depth(record)),
            ..view
        }
    }

    /// Shows the amount and recipient that the chain paid, if this signer lacks the request or has a different one.
    fn with_payment(&self, view: SessionView) -> SessionView {
        let Some(paid) = self.facts().accepted_payment(&view.event) else { return view };
        let (amount, recipient) = (Some(paid.amount), Some(self.setup.format_address(&paid.recipient)));
        if (view.amount, &view.recipient) == (amount, &recipient) {
            return view;
        }
        let payload = view.payload.map(|_| PayloadHash::derive(&paid.recipient, paid.amount, &[]));
        SessionView {
            amount,
            recipient,
            recipient_name: self.name_of(&paid.recipient),
            memo: None,
            payload,
            ..view
        }
    }

    fn unloaded_view(&self, event: &EventKey) -> Option<SessionView> {
        let session = Session::new(self.facts().unloaded_event(event)?, self.setup.now.monotonic);
        let (_, unloaded) = self.facts().unloaded_with(event)?;
        let known = unloaded.proposal.as_ref();
        let members = |bits: Option<u16>| -> Vec<MemberIndex> {
            self.setup.group.indices().filter(|member| bits.unwrap_or(0) & member_bit(*member) != 0).collect()
        };
        let own: BTreeSet<ProposalId> =
            unloaded.promises.iter().filter_map(|promise| self.archive.promised(*promise)).collect();
        Some(SessionView {
            proposal: known.map(|known| known.proposal),
            approvals: members(known.map(|known| known.approvals)),
            partials: members(known.map(|known| known.partials)),
            own_approvals: own.into_iter().collect(),
            ..self.open_view(event, &session)
        })
    }
}
