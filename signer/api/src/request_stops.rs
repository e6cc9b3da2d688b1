//! The cancels and vetoes of one payment request: who stopped it, and why.

use std::fmt;

use igra_core::{Denial, DenialCode, Reason, Stop, StopKind, UnixSeconds};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::values::Open;

/// A cancel or a veto of a payment request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RequestStop {
    /// Whether it is a cancel or a veto.
    pub kind: Open<StopKind>,
    /// The name of the guardian, approver or token, or `console` for a command in a member's pod. Null for a cancel
    /// through an API that needs no token.
    pub by: Option<String>,
    /// The reason that this person gave. Show it as plain text.
    pub reason: String,
}

impl RequestStop {
    /// `recorded` is `NAME: REASON`, as the audit log has it.
    pub fn cancel(recorded: &str) -> Self {
        Stop::of_command(StopKind::Cancel, recorded, UnixSeconds(0)).into()
    }

    pub fn veto(by: &str, reason: &str) -> Self {
        Self { kind: Open::Known(StopKind::Veto), by: Some(by.to_owned()), reason: reason.to_owned() }
    }

    /// The cancel or veto that the core's explanation with this reason names.
    pub fn named_by(reason: Reason, denial: &Denial) -> Option<Self> {
        let stop = Self::of_denial(&Open::Known(denial.code), &denial.actual);
        stop.filter(|_| matches!(reason, Reason::Cancelled | Reason::Held))
    }

    /// The cancel or veto that denies or holds an open request. `actual` has it in the form of the database.
    pub(crate) fn of_denial(code: &Open<DenialCode>, actual: &str) -> Option<Self> {
        match code.known()? {
            DenialCode::Cancelled => Some(Self::cancel(actual.strip_prefix("by ").unwrap_or(actual))),
            DenialCode::RefusedByGuardian => {
                Some(Self { kind: Open::Known(StopKind::Veto), ..Self::cancel(actual) })
            }
            _ => None,
        }
    }
}

impl From<Stop> for RequestStop {
    fn from(Stop { kind, by, reason, .. }: Stop) -> Self {
        Self { kind: Open::Known(kind), by, reason }
    }
}

/// For example `vetoed by cy ("forged invoice")`. It escapes nothing.
impl fmt::Display for RequestStop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.kind.known() {
            Some(StopKind::Cancel) => "cancelled",
            Some(StopKind::Veto) => "vetoed",
            _ => "stopped",
        })?;
        if let Some(by) = &self.by {
            write!(f, " by {by}")?;
        }
        write!(f, " (\"{}\")", self.reason)
    }
}
