//! Shows a quarantine, the owners' policy, and the move between two groups.

use igra_group::GroupId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    coordinator::Coordinator,
    facts::{predecessor::Awaited, recovery::quarantine::Missing},
    prelude::*,
};

/// The state of a member's quarantine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QuarantineView {
    /// All causes that were detected.
    pub causes: BTreeSet<QuarantineCause>,
    /// When the first cause was detected.
    pub since: UnixSeconds,
    /// The random tag that the transactions which sweep the group's UTXOs must carry. Not set until the signer has
    /// generated it.
    pub tag: Option<Tag>,
    /// Everything that the signer is still waiting for. If the list is empty, the signer leaves quarantine with the
    /// next update from its Kaspa node.
    pub missing: Vec<Missing>,
    /// Whether the database is a copy whose original may still run. The signer then stays disconnected from the other
    /// members, until an administrator lets it rejoin them.
    #[serde(default)]
    pub copy: bool,
}

/// The state of the move from the group's predecessor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct PredecessorView {
    /// The predecessor's id.
    pub group: GroupId,
    /// The predecessor's address, from which the funds come.
    pub address: String,
    /// When this signer was first allowed to approve and sign.
    pub begun: Option<UnixSeconds>,
    /// Everything that the signer is still waiting for. If the list is empty, the signer starts to approve and sign
    /// with the next update from its Kaspa node.
    pub awaited: Vec<Awaited>,
}

/// The successor that the policy names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SuccessorView {
    /// The address that the policy names.
    pub address: String,
    /// Whether this member's administrator has confirmed it.
    pub confirmed: bool,
}

/// The newest policy that this member's owners signed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SignedPolicyView {
    /// The owners, and the text that they signed.
    #[serde(flatten)]
    pub signature: PolicySignature,
    /// Whether an administrator or the other members have confirmed this policy or an earlier one. Until then this member signs nothing.
    pub confirmed: bool,
    /// Whether this version of the signer can read the policy's rules. If not, this member signs nothing.
    pub readable: bool,
    /// When the timelock (`delay`) ends, unless the member is halted then. Until it ends, a payment must also satisfy
    /// the previous policy. Not set if there is no timelock, or if it has ended.
    #[serde(rename = "delayedUntil")]
    pub delayed_until: Option<UnixSeconds>,
    /// The hash of the previous policy, which is the last policy whose timelock has ended.
    pub baseline: Option<igra_group::Digest>,
}

impl QuarantineView {
    /// Whether the member waits for [`Missing::Confirmation`].
    pub fn needs_confirmation(&self) -> bool {
        self.missing.contains(&Missing::Confirmation)
    }
}

impl<R: Rules> Coordinator<R> {
    /// Whether the database is a copy whose original may still run. The caller must then neither connect to the other
    /// members nor accept their connections, because they would take this signer for the original.
    pub fn is_copy(&self) -> bool {
        self.readiness.is_copy
    }

    /// The previous policy and its file, while a later policy waits for its timelock.
    pub fn baseline(&self) -> Option<(&PolicySignature, &str)> {
        let baseline = self.policy.previous.as_ref().filter(|baseline| baseline.next.is_some())?;
        Some((&baseline.signature, &baseline.file))
    }

    /// Whether a request of this source is held unless the previous policy verifies it too ([`Input::ProvenByBoth`]).
    pub fn needs_baseline_proof(&self, source: &SourceName) -> bool {
        self.policy.verifies_differently(source)
    }

    pub(crate) fn signed_policy_view(&self) -> Option<SignedPolicyView> {
        let SignedPolicyRecord { signature, file: _, confirmed } = self.readiness.signed_policy.as_ref()?;
        let readable = !self.readiness.is_policy_unread;
        Some(SignedPolicyView {
            signature: signature.clone(),
            confirmed: confirmed.is_some(),
            readable,
            delayed_until: self.facts().timelock_end_utc(),
            baseline: self.baseline().map(|(signature, _)| signature.hash),
        })
    }

    pub(crate) fn quarantine_view(&self) -> Option<QuarantineView> {
        let Quarantine { causes, since, tag } = self.readiness.quarantine.clone()?;
        Some(QuarantineView {
            causes,
            since,
            tag,
            missing: self.facts().missing(),
            copy: self.readiness.is_copy,
        })
    }

    pub(crate) fn predecessor_view(&self) -> Option<PredecessorView> {
        let (predecessor, succession) = (self.setup.group.predecessor()?, self.readiness.succession?);
        let awaited = if succession.begun.is_some() { Vec::new() } else { self.facts().awaited() };
        Some(PredecessorView {
            group: succession.from,
            address: predecessor.wallet.address().to_string(),
            begun: succession.begun,
            awaited,
        })
    }

    pub(crate) fn successor_view(&self) -> Option<SuccessorView> {
        let proposed = self.policy.rules.internal.successor.as_ref()?;
        Some(SuccessorView {
            address: self.setup.format_address(proposed),
            confirmed: self.readiness.confirmed_successor.as_ref() == Some(proposed),
        })
    }
}
