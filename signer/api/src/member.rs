//! The state of one member: the conditions that keep it from paying, and its payment history.

use igra_core::{
    Awaited, HaltCause, HistoryView, InterventionKind, PredecessorView, QuarantineView, SignedPolicyView,
    Stop, StopKind, StopView, SuccessorView, UnixSeconds,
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
    /// The name of this member.
    pub member: String,
    /// The DAA score of the tip of the chain, as this member's Kaspa node shows it.
    pub virtual_daa: u64,
    /// Whether this member is halted.
    pub stopped: bool,
    /// Why the signer is halted.
    pub halt: Option<Halt>,
    /// Why this member's database may have lost signing records, and what the recovery sweep is waiting for.
    pub quarantine: Option<Open<QuarantineView>>,
    /// Whether this member runs without its payment history, and so holds every request that is not declared unpaid.
    pub lacks_history: bool,
    /// The address to which the policy moves the funds, and whether this member's administrator has confirmed it.
    pub successor: Option<SuccessorView>,
    /// The group whose funds move to this group, and what this signer is still waiting for.
    pub predecessor: Option<Predecessor>,
    /// The admin commands that overrode a safety check, with their reasons. A halt appears here after it has been
    /// cleared.
    pub interventions: Vec<Intervention>,
    /// The policy signed by this member's owners. Null if the member's key is not pinned to owners.
    pub signed_policy: Option<SignedPolicyView>,
    /// The guardians' freezes and vetoes that are in force at this member. Freezes come first.
    pub stops: Vec<StopView>,
    /// Whether this member has a stop whose mark is not on the chain yet. A rollback of all volumes would undo it.
    pub has_unmarked_stop: bool,
    /// The state of this member's payment history.
    #[schemars(with = "HistoryView")]
    pub history: Option<Open<HistoryView>>,
}

/// Why a signer is halted, and so signs no payment. A halt persists across restarts until it is cleared.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Halt {
    /// The first alarm, or an administrator if no alarm was raised.
    pub cause: Open<HaltCause>,
    /// A description of the alarm, or the administrator's reason. Later alarms and halt reasons are appended.
    pub text: String,
    /// When the signer halted. Later reasons do not change this time.
    pub since: UnixSeconds,
    /// The alarms, commands and holds that the halt consists of, the oldest first.
    #[serde(default)]
    pub stops: Vec<Open<Stop>>,
}

/// The permanent record of an admin command that overrode a safety check.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Intervention {
    /// When the command was received.
    pub utc: UnixSeconds,
    /// The kind of command.
    pub kind: Open<InterventionKind>,
    /// What the command applied to, for example the text of the halt.
    pub about: String,
    /// The administrator's reason.
    pub reason: String,
}

/// The state of the move from the predecessor to this group.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PredecessorView")]
#[non_exhaustive]
pub struct Predecessor {
    /// The predecessor's id.
    pub group: GroupId,
    /// The address that the funds come from.
    pub address: String,
    /// When this signer was first allowed to approve and sign.
    pub begun: Option<UnixSeconds>,
    /// What the signer is still waiting for. If the list is empty, it starts at the next update from its Kaspa node.
    pub awaited: Vec<Open<Awaited>>,
}

impl MemberState {
    /// The state of the payment history. `None` for a signer of the first two releases.
    pub fn history(&self) -> Option<&HistoryView> {
        self.history.as_ref()?.known()
    }

    /// Whether the member stays in quarantine because it may have lost cancels, vetoes, freezes or a timelock.
    pub fn needs_confirmation(&self) -> bool {
        self.quarantine.as_ref().and_then(Open::known).is_some_and(QuarantineView::needs_confirmation)
    }

    /// Whether the member stays disconnected from the others, because its database is a copy.
    pub fn is_copy(&self) -> bool {
        self.quarantine.as_ref().and_then(Open::known).is_some_and(|quarantine| quarantine.copy)
    }

    /// Whether the group has moved to its successor.
    pub fn has_moved(&self) -> bool {
        self.history().is_some_and(|history| history.moved)
    }

    /// The predecessor, once its balance has arrived.
    pub fn succeeded(&self) -> Option<GroupId> {
        self.predecessor.as_ref().filter(|it| it.begun.is_some()).map(|it| it.group)
    }

    /// The first guardian's freeze that is in force at this member.
    pub fn freeze(&self) -> Option<&StopView> {
        self.stops.iter().find(|stop| stop.ruling.says.event().is_none())
    }
}

impl Halt {
    pub fn new(igra_core::Halt { cause, text, since }: igra_core::Halt, stops: Vec<Stop>) -> Self {
        Self { cause: Open::Known(cause), text, since, stops: stops.into_iter().map(Open::Known).collect() }
    }

    /// The value of `stops`, also for a member of version 0.4. A stop of an unknown kind counts as an alarm.
    pub fn all_stops(&self) -> Vec<Stop> {
        let (text, since) = (self.text.clone(), self.since);
        let alarm = Stop { kind: StopKind::Alarm, by: None, reason: text.clone(), since, hash: None };
        match self.cause.known() {
            _ if !self.stops.is_empty() => {
                self.stops.iter().map(|it| it.known().unwrap_or(&alarm).clone()).collect()
            }
            Some(&cause) => igra_core::Halt { cause, text, since }.stops_in_text(),
            None => vec![alarm],
        }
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
