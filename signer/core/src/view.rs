//! Shows the state of a coordinator to people and programs, as plain values for the API.

use std::{collections::BTreeSet, ops::Bound};

use igra_group::{ConfigDigest, Depths, GroupId, MemberIndex, Sompi};
use igra_tx::{EventKey, Outpoint, PayloadHash, ProposalId, ProposalKind, Script, Tag, TransactionId};
use serde::Serialize;

use crate::{
    AuditHead, Coordinator, Denial, Equivocation, Family, Halt, Intervention, MemberHealth, PolicyDigest,
    PredecessorView, QuarantineView, RefusalCode, SessionState, Shortage, SourceName, SuccessorView,
    TransactionFee, Trouble, UnixSeconds, Verdict,
    closed::{Closed, UNKNOWN_PAYLOAD},
    records::Tombstone,
    rules::Rules,
    session::Session,
    tracked::TrackedProposal,
};

/// The state of one event, as this signer sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SessionView {
    /// The event's key. Clients get it when they send the event.
    pub event: EventKey,
    /// How far it is.
    pub state: SessionState,
    /// The source that asked for it. None for an event that has ended or was closed, and for one that only the chain
    /// shows.
    pub source: Option<SourceName>,
    /// The id that the client gave a request. None for a bridge's message, and once the evidence is gone.
    pub id: Option<String>,
    /// The amount in sompi.
    pub amount: Option<Sompi>,
    /// The recipient's address, or the script in hex if there is no address for it.
    pub recipient: Option<String>,
    /// The client's note.
    pub memo: Option<String>,
    /// The hash of all that it asks for. None if only the chain showed the event.
    pub payload: Option<PayloadHash>,
    /// When this signer first saw it.
    pub first_seen: Option<UnixSeconds>,
    /// Until when it may get its first approval.
    pub deadline: Option<UnixSeconds>,
    /// The rule that holds or denies it now.
    pub denial: Option<Denial>,
    /// The reason why it is not paid yet.
    pub blocked: Option<String>,
    /// Whether the group has the money for it, and waits until it can spend it.
    pub funds_under_way: bool,
    /// Why the group's coins cannot pay it now.
    pub shortage: Option<Shortage>,
    /// Members that are known to hold another payment under its id.
    pub told_otherwise: Vec<MemberIndex>,
    /// Whether members hold different payments of it, and none of these can get a quorum.
    pub contradicted: bool,
    /// Whether the transaction pays the event or makes sure that it is never paid.
    pub kind: Option<ProposalKind>,
    /// The proposal that is furthest.
    pub proposal: Option<ProposalId>,
    /// The transaction of that proposal, or the one in the chain.
    pub transaction: Option<TransactionId>,
    /// The fee of that transaction, if this signer approved it or saw it signed.
    pub fee: Option<TransactionFee>,
    /// Members known to have approved the proposal.
    pub approvals: Vec<MemberIndex>,
    /// Members whose partials this signer has.
    pub partials: Vec<MemberIndex>,
    /// The proposals that this signer approved and that are not dead, in the order of their ids.
    pub own_approvals: Vec<ProposalId>,
    /// The code of each member's last refusal.
    pub refusals: Vec<(MemberIndex, RefusalCode)>,
    /// The cause that each of these members gave, in at most 100 printable ASCII characters.
    pub refusal_details: Vec<(MemberIndex, String)>,
    /// Coins that live approvals need and that this member's node does not show. No accepted transaction is known to
    /// have spent them.
    pub missing_coins: Vec<Outpoint>,
    /// For how many blocks the node has shown none of the coins that may be lost, in DAA score. None if none may be lost.
    pub missing_for: Option<u64>,
    /// A transaction that may have paid the event while this member's node showed nothing.
    pub maybe_paid_by: Option<TransactionId>,
    /// DAA score of the block that accepted the transaction.
    pub accepted_daa: Option<u64>,
    /// How deep that block is now, in DAA score. None if the node does not show whether it stayed in the chain.
    pub depth: Option<u64>,
}

/// The group as this signer sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GroupView {
    /// The group's id.
    pub group: GroupId,
    /// The address of the group.
    pub address: String,
    /// The member that this signer is.
    pub me: MemberIndex,
    /// m, the signatures that a transaction needs.
    pub threshold: u8,
    /// q, the approvals that a proposal needs.
    pub quorum: u8,
    /// How many blocks deep a transaction has to be for each purpose.
    pub depths: Depths,
    /// All members in the order of the script, this signer included.
    pub members: Vec<MemberView>,
    /// The digest of the configuration. Approvals of members with another one do not count together with this member's.
    pub config: ConfigDigest,
    /// The digest of the policy. Members with equal ones have the same policy.
    pub policy: PolicyDigest,
    /// How often this signer has started on its store.
    pub epoch: u64,
    /// The last promise number given.
    pub promise: u64,
    /// The present view.
    pub view: u64,
    /// The member that proposes in this view.
    pub proposer: MemberIndex,
    /// Whether its node follows the network. If it does not, this signer approves nothing.
    pub node_synced: bool,
    /// DAA score of the tip of the chain, as its node shows it.
    pub virtual_daa: u64,
    /// The sum of the group's coins, in sompi.
    pub balance: Sompi,
    /// How many coins the group has.
    pub coins: usize,
    /// The sum of the coins that can be spent now, in sompi.
    pub spendable: Sompi,
    /// Events that have not ended.
    pub live_sessions: usize,
    /// Events that wait until a limit has room.
    pub held_sessions: usize,
    /// Events that have ended since the beginning.
    pub final_events: u64,
    /// Whether this signer is halted, so that it makes no promises.
    pub stopped: bool,
    /// The cause of the halt.
    pub halt: Option<Halt>,
    /// The interventions of administrators, the first one first.
    pub interventions: Vec<Intervention>,
    /// The quarantine, if this signer's store may have lost promises.
    pub quarantine: Option<QuarantineView>,
    /// Whether this signer goes on without its history, and holds the requests that nobody has called unpaid.
    pub lacks_history: bool,
    /// The sources that this signer or a peer has or had.
    pub known_sources: Vec<crate::SourceName>,
    /// The tags that the group's transactions carry for members in quarantine.
    pub tags: BTreeSet<Tag>,
    /// The group whose coins move here.
    pub predecessor: Option<PredecessorView>,
    /// The successor to which the policy wants the group's coins to move.
    pub successor: Option<SuccessorView>,
}

/// A member as this signer sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MemberView {
    /// Its place in the order of the script.
    pub index: MemberIndex,
    /// Its name in the configuration.
    pub name: String,
    /// Whether a stream to it is open. For this signer itself this is always true.
    pub up: bool,
    /// The view that it reported last.
    pub view: u64,
    /// How often it has started on its store.
    pub epoch: u64,
    /// The highest promise number that it has used.
    pub promise: u64,
    /// The configuration digest that it reported. None before its first hello.
    pub config: Option<ConfigDigest>,
    /// The policy digest that it reported.
    pub policy: Option<PolicyDigest>,
    /// The version that it runs.
    pub software: Option<String>,
    /// When it was last heard, since this signer started.
    pub last_heard: Option<UnixSeconds>,
    /// Its health, as it reports it while it is connected. None for a member of an earlier version.
    pub health: Option<MemberHealth>,
    /// Whether it says that it is in quarantine.
    pub quarantined: bool,
    /// The first reason why it would not sign a payment now, as far as this signer knows.
    pub trouble: Option<Trouble>,
    /// The end of its audit log, as it last reported it.
    pub audit: Option<AuditHead>,
    /// Proofs that it gave two promises the same number.
    pub equivocations: Vec<Equivocation>,
}

impl<R: Rules> Coordinator<R> {
    /// The state of one event. Events that have ended are found too.
    pub fn session(&self, event: &EventKey) -> Option<SessionView> {
        match (self.sessions.get(event), self.tombstone(event)) {
            (_, Some(tombstone)) => Some(self.finished(event, &tombstone)),
            (Some(session), None) => Some(self.live(event, session)),
            (None, None) if self.unloaded.events.contains(event) => self.unloaded_view(event),
            // Only the chain shows the event. The others paid it while this signer was away.
            (None, None) if self.chain.link(event).is_some() => Some(self.with_chain(self.blank(event))),
            (None, None) => self.closed_as_shown(event).map(|note| self.noted(event, &note)),
        }
    }

    /// The events of a proposal that is still in memory, and its transaction if this signer has the body.
    pub fn proposal(&self, id: &igra_tx::ProposalId) -> Option<(Vec<EventKey>, Option<TransactionId>)> {
        self.proposals.get(id).map(|tracked| (tracked.events.clone(), tracked.transaction))
    }

    /// Sessions in ascending order of their event keys, after the given one, at most `limit`.
    pub fn sessions(&self, after: Option<EventKey>, limit: usize) -> Vec<SessionView> {
        let range = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        let live = self.open_keys(range, limit).into_iter();
        let finished = self.tombstones_after(after, limit).into_iter().map(|(event, _)| event);
        let closed = self.closed_after(after, limit).into_iter().map(|(event, _)| event);
        let events: BTreeSet<EventKey> = live.chain(finished).chain(closed).collect();
        events.iter().take(limit).filter_map(|event| self.session(event)).collect()
    }

    /// How many payments could be made now and are in no proposal yet.
    pub fn backlog(&self) -> usize {
        self.unproposed.len()
    }

    /// The same as [`Coordinator::sessions`], but without events that have ended or were closed.
    pub fn open_sessions(&self, after: Option<EventKey>, limit: usize) -> Vec<SessionView> {
        let range = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        let view = |event: &EventKey| match self.sessions.get(event) {
            Some(session) => Some(self.live(event, session)),
            None => self.unloaded_view(event),
        };
        self.open_keys(range, limit).iter().filter_map(view).collect()
    }

    /// The group as this signer sees it.
    pub fn view(&self) -> GroupView {
        let held = |event: &&EventKey| self.state_of(event) == SessionState::Held;
        GroupView {
            group: self.group.id(),
            address: self.group.wallet().address().to_string(),
            me: self.me,
            threshold: self.group.threshold().needed(),
            quorum: self.group.quorum().get(),
            depths: self.group.depths(),
            members: self.group.indices().map(|member| self.member_view(member)).collect(),
            config: self.config,
            policy: self.policy_digest,
            epoch: self.epoch,
            promise: self.promise,
            view: self.views.view,
            proposer: self.views.proposer(&self.group),
            node_synced: self.chain.synced,
            virtual_daa: self.chain.virtual_daa(),
            balance: self.chain.balance,
            coins: self.chain.view.coins.len(),
            spendable: self.chain.spendable_sum(&self.group),
            live_sessions: self.open_count(),
            held_sessions: self.held.iter().filter(held).count(),
            final_events: self.archive.count(Family::Tombstone),
            stopped: self.is_halted(),
            halt: self.halt.clone(),
            interventions: self.interventions.clone(),
            quarantine: self.quarantine_view(),
            lacks_history: self.lacks_history(),
            known_sources: self.source_names.0.keys().cloned().collect(),
            tags: self.served_tags(),
            predecessor: self.predecessor_view(),
            successor: self.successor_view(),
        }
    }

    fn member_view(&self, index: MemberIndex) -> MemberView {
        let name = self.group.member(index).map(|member| member.name.clone()).unwrap_or_default();
        if index == self.me {
            return MemberView {
                index,
                name,
                up: true,
                view: self.views.view,
                epoch: self.epoch,
                promise: self.promise,
                config: Some(self.config),
                policy: Some(self.policy_digest),
                software: Some(env!("CARGO_PKG_VERSION").to_owned()),
                last_heard: Some(self.now.utc),
                health: self.health_of(index),
                quarantined: self.quarantine.is_some(),
                trouble: self.trouble(index),
                audit: Some(self.audit_head()),
                equivocations: Vec::new(),
            };
        }
        let peer = self.peers.get(&index);
        let hello = peer.and_then(|peer| peer.hello.as_ref());
        MemberView {
            index,
            name,
            up: peer.is_some_and(|peer| peer.up),
            view: self.views.reported(index),
            epoch: self.duplicates.epoch(index),
            promise: self.promise_seen(index),
            config: hello.map(|hello| hello.config),
            policy: hello.map(|hello| hello.policy),
            last_heard: peer.and_then(|peer| peer.told.last_heard),
            health: self.health_of(index),
            quarantined: hello.is_some_and(|hello| hello.tag.is_some()),
            trouble: self.trouble(index),
            software: hello.map(|hello| hello.software.clone()),
            audit: self.audit.peers.get(&index).map(|log| log.head),
            equivocations: self.equivocations.get(&index).cloned().unwrap_or_default(),
        }
    }

    fn blank(&self, event: &EventKey) -> SessionView {
        let unseen = self.maybe_paid(event);
        SessionView {
            event: *event,
            state: self.state_of(event),
            source: None,
            id: None,
            amount: None,
            recipient: None,
            memo: None,
            payload: None,
            first_seen: None,
            deadline: None,
            denial: None,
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

    fn finished(&self, event: &EventKey, tombstone: &Tombstone) -> SessionView {
        let payment = tombstone.payment.as_ref();
        let kept = tombstone.fee.map(|(amount, events)| TransactionFee { amount, events });
        SessionView {
            amount: payment.map(|payment| payment.amount),
            recipient: payment.map(|payment| self.shown(&payment.recipient)),
            payload: payment.map(|payment| payment.payload).filter(|payload| *payload != UNKNOWN_PAYLOAD),
            kind: Some(tombstone.kind),
            transaction: Some(tombstone.transaction),
            fee: kept.or_else(|| self.fee_of(event, &tombstone.transaction)),
            accepted_daa: Some(tombstone.daa_score),
            depth: Some(self.chain.tip_daa.saturating_sub(tombstone.daa_score)),
            maybe_paid_by: None,
            missing_coins: Vec::new(),
            ..self.blank(event)
        }
    }

    fn noted(&self, event: &EventKey, note: &Closed) -> SessionView {
        SessionView {
            id: note.event.as_ref().and_then(|kept| kept.evidence.request_id()),
            payload: note.known_payload(),
            first_seen: Some(note.seen),
            denial: Some(note.denial.clone()),
            ..self.blank(event)
        }
    }

    pub(crate) fn live(&self, event: &EventKey, session: &Session) -> SessionView {
        let (told, blank) = (&session.event, self.blank(event));
        let lost = self.missing_coins(event);
        let missing = lost.iter().chain(&blank.missing_coins).copied();
        let view = SessionView {
            source: Some(told.source.clone()),
            id: told.evidence.request_id(),
            amount: Some(told.payment.amount),
            recipient: Some(self.shown(&told.payment.recipient)),
            memo: Some(told.memo.clone()),
            payload: Some(told.payment.payload),
            first_seen: Some(session.seen),
            deadline: self.deadline_of(told, session.dates()),
            denial: self.denial_of(event),
            blocked: session.shortage.as_ref().map(Shortage::to_string).or_else(|| session.blocked.clone()),
            funds_under_way: session.shortage.as_ref().is_some_and(Shortage::passes),
            shortage: session.shortage.clone(),
            told_otherwise: self.told_otherwise(event).collect(),
            contradicted: self.is_split(event),
            own_approvals: self.own_live_approvals(event).collect(),
            refusals: session.refusals.iter().map(|(member, (code, _))| (*member, *code)).collect(),
            refusal_details: session
                .refusals
                .iter()
                .map(|(member, (_, why))| (*member, why.clone()))
                .collect(),
            missing_coins: missing.collect::<BTreeSet<Outpoint>>().into_iter().collect(),
            missing_for: self.missing_for(&lost),
            ..blank
        };
        self.with_chain(self.with_proposal(view, session))
    }

    fn denial_of(&self, event: &EventKey) -> Option<Denial> {
        match self.verdict_on(event)? {
            Verdict::Allow => None,
            Verdict::Hold { denial, .. } | Verdict::Deny { denial } => Some(denial),
        }
    }

    /// Adds the proposal that has got furthest. If several are signed, it is the one with the highest fee.
    fn with_proposal(&self, view: SessionView, session: &Session) -> SessionView {
        let all_tracked =
            session.proposals.iter().filter_map(|id| self.proposals.get(id).map(|tracked| (id, tracked)));
        let fee =
            |tracked: &TrackedProposal| tracked.body.as_ref().filter(|_| tracked.assembled.is_some())?.fee();
        let rank = |tracked: &TrackedProposal| {
            (
                tracked.assembled.is_some(),
                fee(tracked),
                tracked.partials.len(),
                tracked.approvers(self.me).len(),
            )
        };
        let furthest = all_tracked
            .filter(|(_, tracked)| tracked.is_live())
            .max_by_key(|(id, tracked)| (rank(tracked), **id));
        let Some((id, tracked)) = furthest else { return view };
        SessionView {
            proposal: Some(*id),
            kind: tracked.body.as_ref().map(|body| body.kind),
            transaction: tracked.transaction,
            fee: tracked.transaction.and_then(|transaction| self.fee_of(&view.event, &transaction)),
            approvals: tracked.approvers(self.me).into_iter().collect(),
            partials: tracked.partials.keys().copied().collect(),
            ..view
        }
    }

    fn with_chain(&self, view: SessionView) -> SessionView {
        let Some((transaction, record)) = self.chain.link(&view.event) else { return view };
        let view = self.with_payment(view);
        SessionView {
            kind: record.link.as_ref().map(|link| link.kind),
            transaction: Some(transaction),
            fee: self.fee_of(&view.event, &transaction),
            accepted_daa: Some(record.daa_score),
            depth: (!record.unseen).then(|| self.chain.depth(record)),
            ..view
        }
    }

    /// Shows what the chain pays for the event, if this signer holds no request for it or another one.
    fn with_payment(&self, view: SessionView) -> SessionView {
        let Some(paid) = self.accepted_payment(&view.event) else { return view };
        let (amount, recipient) = (Some(paid.amount), Some(self.shown(&paid.recipient)));
        if (view.amount, &view.recipient) == (amount, &recipient) {
            return view;
        }
        let payload = view.payload.map(|_| PayloadHash::derive(&paid.recipient, paid.amount, &[]));
        SessionView { amount, recipient, memo: None, payload, ..view }
    }

    pub(crate) fn shown(&self, script: &Script) -> String {
        script.to_address(self.group.network()).unwrap_or_else(|| hex::encode(&script.bytes))
    }
}
