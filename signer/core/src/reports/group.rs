//! Shows the group and its members, as plain values for the API.

use igra_group::{ConfigDigest, Depths, GroupId};
use serde::Serialize;

use super::{
    health::MemberHealth,
    held::StopView,
    history::HistoryView,
    readiness::{PredecessorView, QuarantineView, SignedPolicyView, SuccessorView},
};
use crate::{coordinator::Coordinator, prelude::*};

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GroupView {
    pub group: GroupId,
    pub address: String,
    pub me: MemberIndex,
    /// m, the signatures that a transaction needs.
    pub threshold: u8,
    /// The quorum: the number of approvals that a proposal needs.
    pub quorum: u8,
    /// How many blocks deep a transaction has to be for each purpose.
    pub depths: Depths,
    /// All members in the order of the script, this signer included.
    pub members: Vec<MemberView>,
    /// The digest of the configuration. Approvals form a quorum only if their members have the same digest.
    pub config: ConfigDigest,
    /// The digest of the policy. Members with equal digests have the same policy.
    pub policy: PolicyDigest,
    /// How often this signer has started on its database.
    pub epoch: u64,
    /// The sequence number of this signer's last approval.
    pub promise: u64,
    /// The present view, which is one member's turn to propose.
    pub view: u64,
    pub proposer: MemberIndex,
    /// Whether this signer's Kaspa node is synced. If it is not, this signer approves nothing.
    pub node_synced: bool,
    /// DAA score of the tip of the chain, as this signer's Kaspa node shows it.
    pub virtual_daa: u64,
    /// The sum of the group's UTXOs, in sompi.
    pub balance: Sompi,
    pub coins: usize,
    /// The sum of the UTXOs that can be spent now, in sompi.
    pub spendable: Sompi,
    /// The number of open requests: those that are neither final nor closed.
    pub live_sessions: usize,
    /// The number of requests in the state `held`.
    pub held_sessions: usize,
    /// The number of cancelled requests of which only the event key is known, and whose void is not final.
    pub cancelled_keys: usize,
    /// The total number of requests that a final transaction has paid or voided.
    pub final_events: u64,
    /// Whether this signer is halted, so that it signs no payment.
    pub stopped: bool,
    pub halt: Option<Halt>,
    /// The alarms, commands and holds that the halt consists of, the oldest first.
    pub halt_stops: Vec<Stop>,
    /// Whether this member has a stop without a mark on the chain, which the rollback of all members would undo.
    pub has_unmarked_stop: bool,
    /// The admin commands that overrode a safeguard, the oldest first.
    pub interventions: Vec<Intervention>,
    /// The quarantine, if this signer's database may have lost signing records.
    pub quarantine: Option<QuarantineView>,
    /// Whether this signer runs without part of its payment history, and so holds all requests not declared unpaid.
    pub lacks_history: bool,
    /// The sources that this signer or a peer has or had.
    pub known_sources: Vec<SourceName>,
    /// The sweep tags that the group's transactions carry for members in quarantine.
    pub tags: BTreeSet<Tag>,
    /// The group whose funds move to this group.
    pub predecessor: Option<PredecessorView>,
    /// The group to which the policy moves this group's funds.
    pub successor: Option<SuccessorView>,
    /// The signed policy, if this member's key is pinned to owners.
    pub signed_policy: Option<SignedPolicyView>,
    /// The guardians' freezes and vetoes that are in force, the freezes first.
    pub stops: Vec<StopView>,
    /// The public keys that may sign admin commands.
    pub administrators: BTreeSet<String>,
    /// The address of each named recipient.
    pub recipient_names: BTreeMap<String, String>,
    pub history: HistoryView,
}

/// A member as this signer sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MemberView {
    /// The member's position in the multisig script.
    pub index: MemberIndex,
    pub name: String,
    /// Whether a stream to the member is open. For this signer itself this is always true.
    pub up: bool,
    /// The view that the member reported last.
    pub view: u64,
    /// How often the member has started on its database.
    pub epoch: u64,
    /// The highest promise number (the sequence number of an approval) that the member has used.
    pub promise: u64,
    /// The configuration digest that the member reported. None before its first handshake.
    pub config: Option<ConfigDigest>,
    pub policy: Option<PolicyDigest>,
    pub software: Option<String>,
    /// When this signer last heard from the member. None if it has not since it started.
    pub last_heard: Option<UnixSeconds>,
    /// The health that the member reports while it is connected.
    pub health: Option<MemberHealth>,
    pub quarantined: bool,
    /// The first reason why the member would not sign a payment now, as far as this signer knows.
    pub trouble: Option<Trouble>,
    /// The newest entry of the member's audit log, as last reported.
    pub audit: Option<AuditHead>,
    /// Proofs that the member gave two approvals the same promise number.
    pub equivocations: Vec<Equivocation>,
}

impl<R: Rules> Coordinator<R> {
    /// How many payable requests are in no proposal yet.
    pub fn backlog(&self) -> usize {
        self.turns.unproposed.len()
    }

    /// How many allowed requests wait until the group can spend its own change.
    pub fn awaiting_change(&self) -> usize {
        self.turns.awaiting_change.len()
    }

    /// The group as this signer sees it.
    pub fn view(&self) -> GroupView {
        let held = |event: &&EventKey| self.facts().state_of(event) == SessionState::Held;
        GroupView {
            group: self.setup.group.id(),
            address: self.setup.group.wallet().address().to_string(),
            me: self.setup.me,
            threshold: self.setup.group.threshold().needed(),
            quorum: self.setup.group.quorum().get(),
            depths: self.setup.group.depths(),
            members: self.setup.group.indices().map(|member| self.member_view(member)).collect(),
            config: self.setup.config,
            policy: self.policy.digest,
            epoch: self.out.epoch,
            promise: self.signing_records.last,
            view: self.turns.views.view,
            proposer: self.turns.views.proposer(&self.setup.group),
            node_synced: self.chain.synced,
            virtual_daa: self.chain.virtual_daa(),
            balance: self.chain.balance,
            coins: self.chain.view.coins.len(),
            spendable: self.chain.spendable_sum(&self.setup.group),
            live_sessions: self.open_count(),
            held_sessions: self.events.held.iter().filter(held).count(),
            cancelled_keys: self.events.cancelled.len(),
            final_events: self.archive.count(Family::Tombstone),
            stopped: self.readiness.is_halted(),
            halt: self.readiness.halt.clone(),
            halt_stops: self.readiness.halt_stops.0.clone(),
            has_unmarked_stop: self.facts().has_unmarked_stop(),
            interventions: self.readiness.interventions.clone(),
            quarantine: self.quarantine_view(),
            lacks_history: self.facts().lacks_history(),
            known_sources: self.policy.source_names.0.keys().cloned().collect(),
            tags: self.readiness.served_tags(),
            predecessor: self.predecessor_view(),
            successor: self.successor_view(),
            signed_policy: self.signed_policy_view(),
            stops: self.stops(),
            administrators: self.administrators(),
            recipient_names: self.recipient_names(),
            history: self.history_view(),
        }
    }

    fn member_view(&self, index: MemberIndex) -> MemberView {
        let name = self.setup.group.member(index).map(|member| member.name.clone()).unwrap_or_default();
        if index == self.setup.me {
            return MemberView {
                index,
                name,
                up: true,
                view: self.turns.views.view,
                epoch: self.out.epoch,
                promise: self.signing_records.last,
                config: Some(self.setup.config),
                policy: Some(self.policy.digest),
                software: Some(env!("CARGO_PKG_VERSION").to_owned()),
                last_heard: Some(self.setup.now.utc),
                health: self.health_of(index),
                quarantined: self.readiness.quarantine.is_some(),
                trouble: self.trouble(index),
                audit: Some(self.audit_head()),
                equivocations: Vec::new(),
            };
        }
        let peer = self.peers.known.get(&index);
        let hello = peer.and_then(|peer| peer.hello.as_ref());
        MemberView {
            index,
            name,
            up: peer.is_some_and(|peer| peer.up),
            view: self.turns.views.reported(index),
            epoch: self.peers.duplicates.epoch(index),
            promise: self.facts().promise_seen(index),
            config: hello.map(|hello| hello.config),
            policy: hello.map(|hello| hello.policy),
            last_heard: peer.and_then(|peer| peer.reported.last_heard),
            health: self.health_of(index),
            quarantined: hello.is_some_and(|hello| hello.tag.is_some()),
            trouble: self.trouble(index),
            software: hello.map(|hello| hello.software.clone()),
            audit: self.audit.peers.get(&index).map(|log| log.head),
            equivocations: self.peers.equivocations.get(&index).cloned().unwrap_or_default(),
        }
    }

    pub fn halted(&self) -> Option<&Halt> {
        self.readiness.halt.as_ref()
    }

    /// The newest entry of this signer's audit log.
    pub fn audit_head(&self) -> AuditHead {
        self.audit.log.head
    }

    /// The newest entry that a power failure cannot remove, once the last step's writes are durable.
    pub fn audit_on_disk(&self) -> AuditHead {
        self.audit.durable
    }

    /// How often [`Coordinator::watched`] has changed since the start.
    pub fn watched_changes(&self) -> u64 {
        self.signing_records.parents.changes
    }

    /// The inputs of the deposits that approved proposals build on. The caller must report any transaction that spends
    /// one.
    pub fn watched(&self) -> impl Iterator<Item = Outpoint> + '_ {
        let deposits = self.signing_records.parents.by_id.values().filter(|parent| !parent.by_group);
        deposits.flat_map(|parent| parent.record.spends.iter().copied())
    }

    /// The inputs that were added to [`Coordinator::watched`] since [`Coordinator::watched_changes`] had this value.
    pub fn watched_since(&self, changes: u64) -> impl Iterator<Item = Outpoint> + '_ {
        let deposits = self.signing_records.parents.deposits_since(changes);
        deposits.flat_map(|parent| parent.record.spends.iter().copied())
    }

    /// The epoch of this start. It is part of every signed message.
    pub fn epoch(&self) -> u64 {
        self.out.epoch
    }
}

impl GroupView {
    /// The first reason why a member cannot take part, as far as this signer knows.
    pub fn trouble_of(&self, member: &MemberView) -> Option<Trouble> {
        member.trouble
    }

    /// The words for the successor, for example `its successor kaspa:pq…`.
    pub fn successor_in_words(&self) -> String {
        self.successor
            .as_ref()
            .map_or("its successor".to_owned(), |it| format!("its successor {}", it.address))
    }

    pub fn freezes(&self) -> impl Iterator<Item = &StopView> {
        self.stops.iter().filter(|stop| stop.ruling.says.event().is_none())
    }

    /// The number of members that report that they can approve and sign, this member included.
    pub fn members_able(&self) -> usize {
        self.able_names().count()
    }

    /// The names of the members that report that they can approve and sign.
    pub fn able_names(&self) -> impl Iterator<Item = &str> {
        self.members
            .iter()
            .filter(|member| self.trouble_of(member).is_none())
            .map(|member| member.name.as_str())
    }
}
