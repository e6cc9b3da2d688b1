//! The state of one member: what keeps it from paying, and what it knows of the group's past.

use igra_core::{
    Awaited, HaltCause, HistoryView, InterventionKind, PredecessorView, QuarantineView, SignedPolicyView,
    StopView, SuccessorView, UnixSeconds,
};
use igra_group::GroupId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::values::Open;

/// The fields of `GET /v1/group` that the `status` commands of `igra-signer` print. Each command prints only some.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, rename_all = "camelCase")]
#[non_exhaustive]
pub struct MemberState {
    pub member: String,
    pub virtual_daa: u64,
    pub stopped: bool,
    /// Why the signer is halted.
    pub halt: Option<Halt>,
    /// Why this member's store may have lost promises, and what the recovery sweep waits for.
    pub quarantine: Option<Open<QuarantineView>>,
    /// Whether this member goes on without its history, and holds the requests that nobody has called unpaid.
    pub lacks_history: bool,
    /// The address to which the coins shall move by the policy, and whether this member's administrator confirmed it.
    pub successor: Option<SuccessorView>,
    /// The group whose coins move here, and what this signer still waits for.
    pub predecessor: Option<Predecessor>,
    /// The decisions that administrators made on their own word.
    pub interventions: Vec<Intervention>,
    /// The policy of this member's owners. Null if its key is not pinned to any.
    pub signed_policy: Option<SignedPolicyView>,
    /// The guardians' stops that are in force at this member, the freezes first.
    pub stops: Vec<StopView>,
    /// What this member knows of the group's past.
    #[schemars(with = "HistoryView")]
    pub history: Option<Open<HistoryView>>,
}

/// The reason why a signer promises nothing. It is on disk until it is cleared.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Halt {
    /// The first alarm, or an administrator if there was none.
    pub cause: Open<HaltCause>,
    /// The alarm in words, or the administrator's reason. Later alarms and orders are added to it.
    pub text: String,
    /// When the signer stopped. Later reasons do not change it.
    pub since: UnixSeconds,
}

/// An order of an administrator that removed a protection. It is never deleted.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Intervention {
    /// When the order came.
    pub utc: UnixSeconds,
    /// The kind of order.
    pub kind: Open<InterventionKind>,
    /// The subject of the order in words, for example the text of the halt.
    pub about: String,
    /// The administrator's reason.
    pub reason: String,
}

/// The state of the predecessor's move, as the API shows it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PredecessorView")]
#[non_exhaustive]
pub struct Predecessor {
    /// The predecessor's id.
    pub group: GroupId,
    /// The address that the coins come from.
    pub address: String,
    /// When this signer was first allowed to make promises.
    pub begun: Option<UnixSeconds>,
    /// Everything that it still waits for. If the list is empty, it begins with the next update from its node.
    pub awaited: Vec<Open<Awaited>>,
}

impl MemberState {
    /// `None` for a signer of the first two releases.
    pub fn history(&self) -> Option<&HistoryView> {
        self.history.as_ref()?.known()
    }

    /// Whether the group has moved to its successor.
    pub fn has_moved(&self) -> bool {
        self.history().is_some_and(|history| history.moved)
    }

    /// The predecessor, once its balance has arrived.
    pub fn succeeded(&self) -> Option<GroupId> {
        self.predecessor.as_ref().filter(|it| it.begun.is_some()).map(|it| it.group)
    }

    /// The first of the guardians' stops that freezes the whole group.
    pub fn freeze(&self) -> Option<&StopView> {
        self.stops.iter().find(|stop| stop.ruling.says.event().is_none())
    }
}

impl From<igra_core::Halt> for Halt {
    fn from(igra_core::Halt { cause, text, since }: igra_core::Halt) -> Self {
        Self { cause: Open::Known(cause), text, since }
    }
}

impl From<igra_core::Intervention> for Intervention {
    fn from(igra_core::Intervention { utc, kind, about, reason }: igra_core::Intervention) -> Self {
        Self { utc, kind: Open::Known(kind), about, reason }
    }
}

impl From<PredecessorView> for Predecessor {
    fn from(PredecessorView { group, address, begun, awaited }: PredecessorView) -> Self {
        Self { group, address, begun, awaited: awaited.into_iter().map(Open::Known).collect() }
    }
}
