//! The answers of the API: the core's views, with members by name, and with amounts as text because some programs
//! cannot hold such large numbers exactly.

use std::collections::BTreeSet;

use igra_core::{
    AuditHead, Denial, DenialCode, Equivocation, Explanation, GroupView, Halt, Intervention, MemberHealth,
    MemberView, PredecessorView, QuarantineView, RefusalCode, SessionState, SessionView, SourceName,
    SuccessorView, UnixSeconds,
};
use igra_group::{ConfigDigest, Depths, Group, GroupId, MemberIndex, Network, Sompi, TransportId};
use igra_tx::{EventKey, Outpoint, PayloadHash, ProposalId, ProposalKind, Tag, TransactionId};
use schemars::JsonSchema;
use serde::Serialize;

/// The identity of this signer.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Identity {
    /// The name of the member that this signer runs for.
    pub member: String,
    /// The member's public key in the group's script, in hex.
    pub public_key: String,
    /// The Ed25519 public key by which peers check the member's messages.
    pub transport_id: TransportId,
    /// The Kaspa network that the group pays on. Approvers sign it with each request.
    pub network: Network,
    /// The id of the group. Approvers sign it with each request.
    pub group: GroupId,
    /// The address at which the group can be paid.
    pub address: String,
    /// The version of the signer's program.
    pub version: &'static str,
    /// Names of the members in script order.
    #[serde(skip)]
    names: Vec<String>,
}

impl Identity {
    /// The identity of a member of a group. `None` if the group has no such member.
    pub fn new(group: &Group, me: MemberIndex) -> Option<Self> {
        let member = group.member(me)?;
        Some(Self {
            member: member.name.clone(),
            public_key: member.key.to_string(),
            transport_id: member.transport,
            network: group.network(),
            group: group.id(),
            address: group.wallet().address().to_string(),
            version: env!("CARGO_PKG_VERSION"),
            names: group.members().iter().map(|member| member.name.clone()).collect(),
        })
    }

    fn name(&self, index: MemberIndex) -> String {
        self.names.get(usize::from(index.0)).cloned().unwrap_or_else(|| index.0.to_string())
    }

    fn names(&self, indices: &[MemberIndex]) -> Vec<String> {
        indices.iter().map(|index| self.name(*index)).collect()
    }
}

/// The answer to a sent event.
#[derive(Debug, Serialize, JsonSchema)]
pub struct Receipt {
    pub event: EventKey,
    pub source: SourceName,
    /// The id that the client gave a request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    pub state: SessionState,
    /// Whether the state can never change, which is so only for `paid` and `void`.
    #[serde(rename = "final")]
    pub is_final: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transaction: Option<TransactionId>,
}

/// A page of events.
#[derive(Debug, Serialize, JsonSchema)]
pub struct Page {
    pub events: Vec<EventAnswer>,
    /// The value of `after` for the next page. Absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<EventKey>,
}

/// One event.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EventAnswer {
    event: EventKey,
    state: SessionState,
    /// Whether the state can never change, which is so only for `paid` and `void`.
    #[serde(rename = "final")]
    is_final: bool,
    source: Option<SourceName>,
    /// The id that the client gave a request. Null for a bridge's message, and if this member never had the request.
    id: Option<String>,
    amount_sompi: Option<String>,
    recipient: Option<String>,
    /// The name that the policy gives the recipient.
    recipient_name: Option<String>,
    memo: Option<String>,
    /// The hash of recipient, amount, deadline and memo. Null if this member knows the event only from the chain.
    payload_hash: Option<PayloadHash>,
    first_seen: Option<UnixSeconds>,
    deadline: Option<UnixSeconds>,
    /// The deadline that the request itself has. It is part of the payload.
    own_deadline: Option<UnixSeconds>,
    /// The lines of the policy's `above` that it must meet, while it waits.
    above: Vec<igra_core::AboveView>,
    denial: Option<Denial>,
    blocked: Option<String>,
    contradicted: bool,
    /// The purpose of the transaction.
    kind: Option<ProposalKind>,
    proposal: Option<ProposalId>,
    transaction: Option<TransactionId>,
    /// The fee of that whole transaction. Null if this member neither approved it nor saw it signed.
    fee_sompi: Option<String>,
    /// The number of events that share this fee.
    fee_shared_by: Option<u32>,
    approvals: Vec<String>,
    partials: Vec<String>,
    own_approvals: Vec<ProposalId>,
    refusals: Vec<RefusalAnswer>,
    missing_coins: Vec<String>,
    /// For how many blocks the node has shown none of them.
    missing_for: Option<u64>,
    /// A transaction that may have paid the event while this member's node showed nothing.
    maybe_paid_by: Option<TransactionId>,
    accepted_daa: Option<u64>,
    depth: Option<u64>,
    /// Explains what the payment waits for. Only in the answer for one event.
    #[serde(skip_serializing_if = "Option::is_none")]
    explanation: Option<Explanation>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct RefusalAnswer {
    member: String,
    code: RefusalCode,
    /// The cause, as that member gave it.
    detail: String,
}

/// The answer to an order to halt.
#[derive(Debug, Serialize, JsonSchema)]
pub struct HaltAnswer {
    pub member: String,
    /// Why and since when the signer is halted. An earlier cause stays.
    pub halt: Option<Halt>,
}

/// The group.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct GroupAnswer {
    group: GroupId,
    network: Network,
    address: String,
    member: String,
    threshold: u8,
    quorum: u8,
    depths: Depths,
    members: Vec<MemberAnswer>,
    config_digest: ConfigDigest,
    policy_digest: igra_core::PolicyDigest,
    epoch: u64,
    promise: u64,
    view: u64,
    proposer: String,
    node_synced: bool,
    virtual_daa: u64,
    balance_sompi: String,
    coins: usize,
    spendable_sompi: String,
    live_sessions: usize,
    held_sessions: usize,
    final_events: u64,
    stopped: bool,
    /// Why the signer is halted.
    halt: Option<Halt>,
    /// Why this member's store may have lost promises, and what the recovery sweep waits for.
    quarantine: Option<QuarantineView>,
    /// Whether this member goes on without its history, and holds the requests that nobody has called unpaid.
    lacks_history: bool,
    /// The sources that the policy has or had. The member looks for a new id under each of them.
    known_sources: Vec<igra_core::SourceName>,
    /// The tags that the group's transactions carry for members in quarantine.
    tags: BTreeSet<Tag>,
    /// The address to which the coins shall move by the policy, and whether this member's administrator confirmed it.
    successor: Option<SuccessorView>,
    /// The group whose coins move here, and what this signer still waits for.
    predecessor: Option<PredecessorView>,
    /// The decisions that administrators made on their own word.
    interventions: Vec<Intervention>,
    /// The policy of this member's owners. Null if its key is not pinned to any.
    signed_policy: Option<igra_core::SignedPolicyView>,
    /// The guardians' stops that are in force at this member, the freezes first.
    stops: Vec<igra_core::StopView>,
    /// The public keys whose signed commands this member obeys now.
    administrators: BTreeSet<String>,
    /// The address for which each name stands. During a delay it has only those on which both policies agree.
    recipient_names: std::collections::BTreeMap<String, String>,
    /// What this member knows of the group's past.
    history: igra_core::HistoryView,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct MemberAnswer {
    index: MemberIndex,
    name: String,
    up: bool,
    view: u64,
    epoch: u64,
    promise: u64,
    config_digest: Option<ConfigDigest>,
    policy_digest: Option<igra_core::PolicyDigest>,
    version: Option<String>,
    last_heard: Option<UnixSeconds>,
    health: Option<MemberHealth>,
    quarantined: bool,
    /// The first reason why the member would not sign a payment now. Null if it would.
    trouble: Option<igra_core::Trouble>,
    /// The newest entry of the member's audit log, as far as the member has said so.
    audit: Option<AuditHead>,
    equivocations: Vec<Equivocation>,
}

/// Every other state is one member's view, and a quorum of the others may still pay.
pub fn is_final(state: SessionState) -> bool {
    matches!(state, SessionState::Paid | SessionState::Void)
}

impl EventAnswer {
    /// Makes the answer from the core's view, with members by name. [`Self::explained`] adds the explanation.
    pub fn new(view: SessionView, identity: &Identity) -> Self {
        let SessionView {
            event,
            state,
            source,
            id,
            amount,
            recipient,
            recipient_name,
            memo,
            payload,
            first_seen,
            deadline,
            own_deadline,
            above,
            denial,
            blocked,
            // The explanation says these.
            funds_under_way: _,
            shortage: _,
            told_otherwise: _,
            fee,
            refusal_details,
            contradicted,
            kind,
            proposal,
            transaction,
            approvals,
            partials,
            own_approvals,
            refusals,
            missing_coins,
            missing_for,
            maybe_paid_by,
            accepted_daa,
            depth,
        } = view;
        let refusal = |(member, code)| {
            let detail =
                refusal_details.iter().find(|(of, _)| *of == member).map(|(_, detail)| detail.clone());
            RefusalAnswer { member: identity.name(member), code, detail: detail.unwrap_or_default() }
        };
        Self {
            event,
            state,
            is_final: is_final(state),
            source,
            id,
            amount_sompi: amount.map(sompi),
            payload_hash: payload,
            memo,
            first_seen,
            deadline,
            own_deadline,
            above,
            denial: denial.map(|denial| legible(denial, recipient.as_deref())),
            recipient,
            recipient_name,
            blocked,
            contradicted,
            kind,
            proposal,
            transaction,
            fee_sompi: fee.map(|fee| sompi(fee.amount)),
            fee_shared_by: fee.map(|fee| fee.events),
            approvals: identity.names(&approvals),
            partials: identity.names(&partials),
            own_approvals,
            refusals: refusals.into_iter().map(refusal).collect(),
            missing_coins: missing_coins.iter().map(Outpoint::to_string).collect(),
            missing_for,
            maybe_paid_by,
            accepted_daa,
            depth,
            explanation: None,
        }
    }

    /// Adds the source and the id from which the event's key was made.
    pub(super) fn of_request(self, source: String, id: String) -> Self {
        Self { source: Some(SourceName(source)), id: Some(id), ..self }
    }

    /// Adds the explanation.
    pub fn explained(self, explanation: Explanation) -> Self {
        Self { explanation: Some(explanation), ..self }
    }
}

impl GroupAnswer {
    pub fn new(view: GroupView, identity: &Identity) -> Self {
        let GroupView {
            group,
            address,
            me,
            threshold,
            quorum,
            depths,
            members,
            config,
            policy,
            epoch,
            promise,
            view,
            proposer,
            node_synced,
            virtual_daa,
            balance,
            coins,
            spendable,
            live_sessions,
            held_sessions,
            final_events,
            stopped,
            halt,
            quarantine,
            lacks_history,
            known_sources,
            tags,
            successor,
            predecessor,
            interventions,
            signed_policy,
            stops,
            administrators,
            recipient_names,
            history,
            cancelled_keys: _,
        } = view;
        Self {
            group,
            network: identity.network,
            address,
            member: identity.name(me),
            threshold,
            quorum,
            depths,
            members: members.into_iter().map(MemberAnswer::new).collect(),
            config_digest: config,
            policy_digest: policy,
            epoch,
            promise,
            view,
            proposer: identity.name(proposer),
            node_synced,
            virtual_daa,
            balance_sompi: sompi(balance),
            coins,
            spendable_sompi: sompi(spendable),
            live_sessions,
            held_sessions,
            final_events,
            stopped,
            halt,
            quarantine,
            lacks_history,
            known_sources,
            tags,
            successor,
            predecessor,
            interventions,
            signed_policy,
            stops,
            administrators,
            recipient_names,
            history,
        }
    }
}

impl MemberAnswer {
    fn new(view: MemberView) -> Self {
        let MemberView {
            index,
            name,
            up,
            view,
            epoch,
            promise,
            config,
            policy,
            software,
            last_heard,
            health,
            quarantined,
            trouble,
            audit,
            equivocations,
        } = view;
        Self {
            index,
            name,
            up,
            view,
            epoch,
            promise,
            config_digest: config,
            policy_digest: policy,
            version: software,
            last_heard,
            health,
            quarantined,
            trouble,
            audit,
            equivocations,
        }
    }
}

/// The core knows only scripts, but people know addresses.
pub fn legible(denial: Denial, recipient: Option<&str>) -> Denial {
    match (denial.code, recipient) {
        (DenialCode::DestinationNotAllowed | DenialCode::DestinationDenied, Some(address)) => {
            Denial { actual: address.to_owned(), ..denial }
        }
        (_, _) => denial,
    }
}

pub fn sompi(amount: Sompi) -> String {
    amount.0.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_denied_destination_is_shown_as_an_address_and_other_denials_stay() {
        let denial =
            |code| Denial { code, rule: String::new(), actual: "20ab".to_owned(), allowed: String::new() };
        let shown = |code, address| legible(denial(code), address).actual;
        assert_eq!(shown(DenialCode::DestinationNotAllowed, Some("kaspasim:qq")), "kaspasim:qq");
        assert_eq!(shown(DenialCode::DestinationNotAllowed, None), "20ab");
        assert_eq!(shown(DenialCode::VolumeExceeded, Some("kaspasim:qq")), "20ab");
    }
}
