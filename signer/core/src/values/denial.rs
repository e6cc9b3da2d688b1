//! The policy's result for a payment, and the stable codes with which it denies or holds one.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

use super::time::UnixSeconds;

/// The policy's result for a payment request: allow, hold or deny.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize)]
#[serde(rename_all = "snake_case", tag = "verdict")]
pub enum Verdict {
    Allow,
    /// The group may not pay the request now, but perhaps later.
    Hold {
        denial: Denial,
        /// When the hold ends, if that is known.
        until: Option<UnixSeconds>,
    },
    /// The group may not pay the request under this policy.
    Deny {
        denial: Denial,
    },
}

/// The rule that forbids a payment, with the actual and the allowed value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Denial {
    /// The reason as a code for applications.
    pub code: DenialCode,
    /// The rule's path in the policy, for example `amount.max`.
    pub rule: String,
    /// The value that the payment request has.
    pub actual: String,
    /// The value that the rule allows.
    pub allowed: String,
}

/// The stable codes of denials.
// A new code goes last, because records store the variant's index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum DenialCode {
    /// The policy has no source of that name.
    SourceUnknown,
    /// The amount is zero.
    AmountZero,
    /// No transaction can pay the amount, because it is below 0.02 KAS or above Kaspa's total supply.
    AmountUnpayable,
    /// The amount is below the policy's `amount.min`.
    AmountBelowMin,
    /// The amount is above the policy's `amount.max`.
    AmountAboveMax,
    /// The recipient is not in the policy's `destinations.allow`.
    DestinationNotAllowed,
    /// The request is denied if its amount alone exceeds a spending limit, and held while it exceeds what remains of
    /// one. With the rule `reserve.low`, a payment to the reserve is held because the group cannot spare it.
    VolumeExceeded,
    /// The deadline passed before this member approved the payment.
    DeadlinePassed,
    /// An administrator, or an approver who signed the request, has cancelled it.
    Cancelled,
    /// The request's signatures are not sufficient under the current policy, for example because an approver was
    /// removed. Send the request again with valid signatures.
    Unproven,
    /// Some members report that the request was paid or voided while this member was offline, but too few to rule out a
    /// false report.
    Disputed,
    /// The recipient is in the policy's `destinations.deny`.
    DestinationDenied,
    /// Held: the request may have been paid in a part of the payment history that this member lacks. It stays held,
    /// even after its deadline, until the history is restored or the id is declared unpaid (see
    /// docs/runbook.md#the-payment-history-is-lost). A member with a confirmed successor also holds requests that are
    /// past their deadline; look these up at the successor. At a gap, the feeds return this code with the status 409
    /// and the details `from` and `to`.
    HistoryMissing,
    /// The source in `actual` has already used the id, and may have paid it. That may be this source under its former
    /// name.
    IdOfOtherSource,
    /// Held: an approval tier (`above`) requires approvals from more approvers.
    AwaitsApprovers,
    /// Held: an approval tier (`above`) makes the payment wait. `allowed` is when the wait ends.
    Wait,
    /// Held: the owners' newest policy allows the payment, but the previous policy does not. `allowed` is when the
    /// timelock ends.
    Baseline,
    /// Held: a guardian has vetoed this payment. `allowed` is the hash of the veto.
    RefusedByGuardian,
    /// Held: a guardian has frozen the group. `allowed` is the hash of the freeze.
    Frozen,
    /// Held: the deadline has passed by this member's clock or by the time of the chain, but not by both. Synchronise the
    /// host's clock.
    ClocksDisagree,
}

impl Verdict {
    /// The code of the hold or denial. None if the payment is allowed.
    pub(crate) fn code(&self) -> Option<DenialCode> {
        match self {
            Self::Allow => None,
            Self::Hold { denial, .. } | Self::Deny { denial } => Some(denial.code),
        }
    }
}

impl Denial {
    pub(crate) fn new(code: DenialCode, rule: &str, actual: impl ToString, allowed: impl ToString) -> Self {
        Self { code, rule: rule.to_owned(), actual: actual.to_string(), allowed: allowed.to_string() }
    }

    pub(crate) fn deadline_passed(now: UnixSeconds, deadline: UnixSeconds) -> Self {
        Self::new(DenialCode::DeadlinePassed, "deadline", now.0, deadline.0)
    }
}

impl DenialCode {
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The stable name in API responses, metrics and the reference.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether a payment with this code is always held, and never denied.
    pub fn only_holds(self) -> bool {
        match self {
            Self::HistoryMissing
            | Self::AwaitsApprovers
            | Self::Wait
            | Self::Baseline
            | Self::RefusedByGuardian
            | Self::Frozen
            | Self::ClocksDisagree => true,
            Self::SourceUnknown
            | Self::AmountZero
            | Self::AmountUnpayable
            | Self::AmountBelowMin
            | Self::AmountAboveMax
            | Self::DestinationNotAllowed
            | Self::DestinationDenied
            | Self::VolumeExceeded
            | Self::DeadlinePassed
            | Self::Cancelled
            | Self::Unproven
            | Self::IdOfOtherSource
            | Self::Disputed => false,
        }
    }
}
