//! Finds out which members a payment waits for, and what keeps each of them from approving or signing it.

use super::case::{Explanation, PaymentContext, Reason, list};
use crate::{prelude::*, reports::group::MemberView};

/// After this wait, the explanation names members that have not responded, even if no reason is known.
const PATIENCE_SECONDS: u64 = 60;

/// The tolerated lag in DAA score. A node within it may only have been queried a little earlier than the others.
const TOLERATED_LAG_DAA: u64 = 200;

/// The reason why one member does not approve or sign a payment.
enum Obstacle {
    /// The member is halted. Holds the halt's text, if it is known.
    Halted(Option<String>),
    AwaitsPolicy,
    Quarantined,
    /// The member is in a quarantine that the sweep alone does not end.
    Unconfirmed,
    AwaitsPredecessor,
    NodeDown,
    SignerDown,
    Away,
    OtherConfiguration,
    OtherPolicy,
    OtherPayment,
    Refuses(String),
    /// The member has not responded, and no reason is known.
    Silent,
}

impl PaymentContext<'_> {
    pub(super) fn lacks_approvals(&self) -> bool {
        self.event.approvals.len() < usize::from(self.group.quorum)
    }

    pub(super) fn waits_for_members(&self) -> Explanation {
        let (what, given, needed) = match self.lacks_approvals() {
            true => ("approvals", &self.event.approvals, self.group.quorum),
            false => ("signatures", &self.event.partials, self.group.threshold),
        };
        let known = format!("The payment has {} of the {needed} {what} that it needs", given.len());
        let missing = usize::from(needed).saturating_sub(given.len());
        let mut open: Vec<&MemberView> =
            self.group.members.iter().filter(|member| !given.contains(&member.index)).collect();
        // This member is listed first, because the reader can act on it directly.
        open.sort_by_key(|member| member.index != self.group.me);
        let (mut kept, mut free) = (Vec::new(), Vec::new());
        for member in open {
            match self.obstacle(member) {
                Some(obstacle) => kept.push((member.name.clone(), obstacle)),
                None => free.push(member.name.as_str()),
            }
        }
        let Some(now) = self.now else { return self.explain_from_database(&known, &kept) };
        let waits = self.event.first_seen.map_or(0, |seen| now.0.saturating_sub(seen.0));
        if free.len() >= missing && waits < PATIENCE_SECONDS {
            let text = format!(
                "{known}, and nothing is known to block the other members, so they should follow within \
                 moments."
            );
            return Explanation::new(Reason::WaitsForMembers, text);
        }
        if !free.is_empty() {
            kept.push((list(&free, "and"), Obstacle::Silent));
        }
        because(&known, &kept)
    }

    fn explain_from_database(&self, known: &str, kept: &[(String, Obstacle)]) -> Explanation {
        if kept.is_empty() { self.signer_down(known) } else { because(known, kept) }
    }

    fn obstacle(&self, member: &MemberView) -> Option<Obstacle> {
        let refusal = self.event.refusals.iter().find(|(of, _)| *of == member.index);
        let refused = || refusal.and_then(|(_, code)| self.refused(member, *code));
        if member.index == self.group.me
            && self.group.quarantine.as_ref().is_some_and(|it| it.needs_confirmation())
        {
            return Some(Obstacle::Unconfirmed);
        }
        if member.trouble == Some(Trouble::AwaitsPolicy) {
            return Some(Obstacle::AwaitsPolicy);
        }
        if member.index == self.group.me {
            return self.own_obstacle().or_else(refused);
        }
        self.now?;
        if !member.up {
            return Some(Obstacle::Away);
        }
        if member.config.is_some_and(|config| config != self.group.config) {
            return Some(Obstacle::OtherConfiguration);
        }
        if self.event.told_otherwise.contains(&member.index) && self.event.kind != Some(ProposalKind::Void) {
            return Some(Obstacle::OtherPayment);
        }
        if member.quarantined {
            return Some(Obstacle::Quarantined);
        }
        let told = member.health.as_ref();
        if told.is_some_and(|health| health.halted) {
            return Some(Obstacle::Halted(None));
        }
        if told.is_some_and(|health| !health.node_synced) {
            return Some(Obstacle::NodeDown);
        }
        refused()
    }

    fn own_obstacle(&self) -> Option<Obstacle> {
        if let Some(halt) = &self.group.halt {
            return Some(Obstacle::Halted(Some(halt.text.clone())));
        }
        if self.group.quarantine.is_some() {
            return Some(Obstacle::Quarantined);
        }
        if self.group.predecessor.as_ref().is_some_and(|from| from.begun.is_none()) {
            return Some(Obstacle::AwaitsPredecessor);
        }
        if self.now.is_none() {
            return Some(Obstacle::SignerDown);
        }
        (!self.group.node_synced).then_some(Obstacle::NodeDown)
    }

    /// The obstacle that a member's last refusal indicates. A transient refusal is not an obstacle.
    fn refused(&self, member: &MemberView, code: RefusalCode) -> Option<Obstacle> {
        match code {
            RefusalCode::Stopped => Some(Obstacle::Halted(None)),
            RefusalCode::Quarantined => Some(Obstacle::Quarantined),
            RefusalCode::Predecessor => Some(Obstacle::AwaitsPredecessor),
            RefusalCode::NodeNotSynced => Some(Obstacle::NodeDown),
            RefusalCode::Policy | RefusalCode::Held | RefusalCode::Expired
                if self.has_other_policy(member) =>
            {
                Some(Obstacle::OtherPolicy)
            }
            RefusalCode::Policy
            | RefusalCode::Held
            | RefusalCode::Expired
            | RefusalCode::Check
            | RefusalCode::Spent
            | RefusalCode::Anchor
            | RefusalCode::SameTransaction
            | RefusalCode::Final
            | RefusalCode::Accepted
            | RefusalCode::NoVoidReason
            | RefusalCode::Moved => {
                let detail = self.event.refusal_details.iter().find(|(of, _)| *of == member.index);
                Some(Obstacle::Refuses(cause(code, detail.map_or("", |(_, detail)| detail))))
            }
            RefusalCode::UnknownEvent | RefusalCode::Starting | RefusalCode::Tags | RefusalCode::Reserved => {
                None
            }
        }
    }

    /// Names the Kaspa nodes that lag although they report being synced, while the payment waits for the members or for
    /// a block. Such a node shows different UTXOs and fees, which would otherwise look like the cause.
    pub(super) fn lagging_nodes(&self) -> Option<String> {
        use SessionState::{Approved, Assembled, Signed, Submitted, Verified};
        let lag = |member: &MemberView| {
            let health = member
                .health
                .filter(|health| health.node_synced && health.node_behind > TOLERATED_LAG_DAA)?;
            Some(format!("{}'s Kaspa node is {} blocks behind", member.name, health.node_behind))
        };
        let lags = Vec::from_iter(self.group.members.iter().filter_map(lag));
        let waits = [Verified, Approved, Signed, Assembled, Submitted].contains(&self.event.state);
        (waits && !lags.is_empty()).then(|| list(&lags, "and"))
    }

    pub(super) fn with_other_policy(&self) -> Vec<&str> {
        let others = self.group.members.iter().filter(|member| self.has_other_policy(member));
        others.map(|member| member.name.as_str()).collect()
    }

    fn has_other_policy(&self, member: &MemberView) -> bool {
        member.policy.is_some_and(|policy| policy != self.group.policy)
    }
}

impl Obstacle {
    fn reason(&self) -> Reason {
        match self {
            Self::Halted(_) => Reason::Halted,
            Self::AwaitsPolicy => Reason::AwaitsPolicy,
            Self::Quarantined | Self::Unconfirmed => Reason::Quarantined,
            Self::AwaitsPredecessor => Reason::AwaitsPredecessor,
            Self::NodeDown => Reason::NodeDown,
            Self::SignerDown => Reason::SignerDown,
            Self::Away => Reason::MemberAway,
            Self::OtherConfiguration => Reason::ConfigurationDiffers,
            Self::OtherPolicy => Reason::PolicyDiffers,
            Self::OtherPayment | Self::Refuses(_) => Reason::Refused,
            Self::Silent => Reason::WaitsForMembers,
        }
    }

    fn why(&self, name: &str) -> String {
        match self {
            Self::Halted(Some(text)) => format!("{name} is halted ({text})"),
            Self::Halted(None) => format!("{name} is halted"),
            Self::AwaitsPolicy => {
                format!("{name} has not had its owners' policy confirmed or cannot read it")
            }
            Self::Quarantined => format!("{name} is in quarantine"),
            Self::Unconfirmed => {
                format!("{name} is in quarantine and may have lost cancels, vetoes and freezes")
            }
            Self::AwaitsPredecessor => format!("{name} is waiting for the funds of the group's predecessor"),
            Self::NodeDown => format!("{name}'s Kaspa node is down, stalled or not synced"),
            Self::SignerDown => format!("{name}'s signer is not responding"),
            Self::Away => format!("{name} cannot be reached"),
            Self::OtherConfiguration => format!("{name} has a different group configuration"),
            Self::OtherPolicy => format!("{name} has a different policy and refuses"),
            Self::OtherPayment => format!("{name} received a different payment with this id"),
            Self::Refuses(cause) => format!("{name} refuses ({cause})"),
            Self::Silent => format!("there is no response from {name}"),
        }
    }

    fn remedy(&self, name: &str) -> String {
        match self {
            Self::Halted(_) => format!("clear the halt at {name} once its cause is fixed"),
            Self::AwaitsPolicy => format!("run `igra-signer policy status` at {name}"),
            Self::Quarantined => {
                format!("wait until the group has swept its UTXOs, which ends the quarantine of {name}")
            }
            Self::Unconfirmed => {
                format!(
                    "run `igra-signer quarantine status` at {name} to see whether the group needs `igra recover`"
                )
            }
            Self::AwaitsPredecessor => {
                format!("run `igra-signer predecessor status` at {name} to see which UTXOs are missing")
            }
            Self::NodeDown => format!("bring {name}'s Kaspa node back"),
            Self::SignerDown => format!("start {name}"),
            Self::Away => format!("start {name} (or repair the network to it)"),
            Self::OtherConfiguration => {
                format!("give {name} the same members, quorum and depths as the other members")
            }
            Self::OtherPolicy => format!("give {name} the same policy as the other members"),
            Self::OtherPayment => {
                format!("compare the request with the one at {name} and cancel it if it is wrong")
            }
            Self::Refuses(_) | Self::Silent => format!("look up the payment at {name}"),
        }
    }
}

/// Formats a refusal's code and detail. The detail of a failed check is a code too, so common ones are spelled out.
fn cause(code: RefusalCode, detail: &str) -> String {
    let words = match (code, detail) {
        (_, "") => return code.as_str().to_owned(),
        (RefusalCode::Check, "amount") => "it received a different amount with this id",
        (RefusalCode::Check, "recipient") => "it received a different recipient with this id",
        (RefusalCode::Check, "unknown-coin") => {
            "its Kaspa node does not show a UTXO that the transaction spends"
        }
        (RefusalCode::Check, "coin-differs") => {
            "its Kaspa node shows different details for a UTXO that the transaction spends"
        }
        (RefusalCode::Check, "too-young") => {
            "a UTXO that the transaction spends is not deep enough on its Kaspa node"
        }
        (RefusalCode::Check, "fee-too-high") => "the fee is higher than its policy allows",
        (RefusalCode::Check, "fee-too-low") => "the fee is below the minimum relay fee",
        (_, detail) => detail,
    };
    format!("{}: {words}", code.as_str())
}

fn because(known: &str, kept: &[(String, Obstacle)]) -> Explanation {
    let reason = kept.first().map_or(Reason::WaitsForMembers, |(_, first)| first.reason());
    let whys: Vec<String> = kept.iter().map(|(name, obstacle)| obstacle.why(name)).collect();
    let remedies: Vec<String> = kept.iter().map(|(name, obstacle)| obstacle.remedy(name)).collect();
    Explanation::new(reason, format!("{known}, because {}: {}.", list(&whys, "and"), list(&remedies, "or")))
}
