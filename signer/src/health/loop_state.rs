//! Shares the main loop's state with the health checks: why this signer cannot sign, and details for the operator.

use std::sync::{Arc, Mutex, MutexGuard};

use igra_api::HealthCheck;
use igra_config::health::Remedy;
use igra_core::{
    Awaited, GroupView, Halt, HighFeeRate, Missing, PredecessorView, QuarantineView, SignedPolicyView, Stop,
    StopKind, SuccessorView, Trouble,
};

/// The main loop writes this state, and the health checks read it.
#[derive(Clone, Default)]
pub(crate) struct LoopHealth(Arc<Mutex<LoopSnapshot>>);

const STRANDED: &str = "the group has moved, but its policy names no successor, so deposits stay at the old \
                        address: add the successor to the policy again, and run igra move";

const IS_COPY: &str = "an administrator, because its database is a copy. If the original will never run again, \
                       run igra-signer quarantine rejoin";

#[derive(Clone, Default)]
pub(crate) struct LoopSnapshot {
    pub(crate) halt: Option<String>,
    pub(crate) halt_remedy: Option<Remedy>,
    pub(crate) is_copy: bool,
    /// Why the signer is quarantined and what it waits for, if it is.
    pub(crate) quarantine: Option<String>,
    /// Whether the group may need a recovery, which comes before any other command.
    pub(crate) needs_confirmation: bool,
    /// Why funds would not move: nobody has confirmed the successor here, or the policy no longer names it.
    pub(crate) successor: Option<String>,
    pub(crate) has_moved: bool,
    /// The predecessor whose funds the signer waits for, and what is missing, if it waits.
    pub(crate) predecessor: Option<String>,
    /// Whether the signer would pay, but holds every request because it may have been paid.
    pub(crate) lacks_history: bool,
    /// With an exhausted approval counter, the signer can approve nothing.
    pub(crate) is_approval_counter_exhausted: bool,
    pub(crate) is_frozen: bool,
    pub(crate) signed_policy: Option<SignedPolicyView>,
    pub(crate) high_fee_rate: Option<HighFeeRate>,
    pub(crate) policy_hash: String,
    pub(crate) balance_sompi: u64,
    /// The members that can approve payments.
    pub(crate) able: Vec<String>,
    /// The members whose release is too old for this one, if there are any.
    pub(crate) too_old: Option<String>,
}

impl LoopHealth {
    pub(crate) fn set(&self, view: &GroupView, policy_hash: &str, high_fee_rate: Option<HighFeeRate>) {
        let before = self.known().high_fee_rate;
        match (before, high_fee_rate) {
            (None, Some(high)) => tracing::warn!(
                network_sompi_per_gram = high.network_sompi_per_gram,
                max_sompi_per_gram = high.max_sompi_per_gram,
                "the network's fee rate is above fee.maxSompiPerGram: transactions may wait until you raise that limit"
            ),
            (Some(_), None) if view.node_synced => {
                tracing::info!("the network's fee rate is within fee.maxSompiPerGram again");
            }
            (_, _) => {}
        }
        let successor = view.successor.as_ref().filter(|successor| !successor.confirmed).map(unconfirmed);
        let is_stranded = view.history.migrated && view.successor.is_none();
        let own = view.members.iter().find(|member| member.index == view.me);
        *self.known() = LoopSnapshot {
            halt: view.halt.as_ref().map(|halt| describe_halt(halt, &view.halt_stops)),
            halt_remedy: HealthCheck::remedy_for(&view.halt_stops),
            is_copy: view.quarantine.as_ref().is_some_and(|quarantine| quarantine.copy),
            quarantine: view.quarantine.as_ref().map(|it| describe_quarantine(it, view.halt.is_some())),
            needs_confirmation: view.quarantine.as_ref().is_some_and(QuarantineView::needs_confirmation),
            successor: successor.or_else(|| is_stranded.then(|| STRANDED.to_owned())),
            has_moved: view.history.moved,
            predecessor: view.predecessor.as_ref().filter(|from| from.begun.is_none()).map(awaits),
            lacks_history: own.is_some_and(|own| own.trouble == Some(Trouble::LacksHistory)),
            is_approval_counter_exhausted: view.promise == u64::MAX,
            is_frozen: view.freezes().next().is_some(),
            signed_policy: view.signed_policy.clone(),
            high_fee_rate,
            policy_hash: policy_hash.to_owned(),
            balance_sompi: view.balance.0,
            able: view.able_names().map(str::to_owned).collect(),
            too_old: too_old(view),
        };
    }

    pub(crate) fn get(&self) -> LoopSnapshot {
        self.known().clone()
    }

    fn known(&self) -> MutexGuard<'_, LoopSnapshot> {
        self.0.lock().expect("nothing panics while it holds these texts")
    }
}

/// `/health` needs no token, so it shows neither who has halted the signer nor why.
fn describe_halt(halt: &Halt, stops: &[Stop]) -> String {
    let is_by_person = stops.iter().any(|stop| stop.kind == StopKind::Halt);
    let text = if is_by_person { "a person has stopped this signer" } else { &halt.text };
    format!("halted ({}): {text}", halt.cause.as_str())
}

fn too_old(view: &GroupView) -> Option<String> {
    let old = view.members.iter().filter(|member| member.trouble == Some(Trouble::TooOld));
    let old =
        Vec::from_iter(old.filter_map(|it| Some(format!("{} runs {:?}", it.name, it.software.as_ref()?))));
    (!old.is_empty()).then(|| format!("{}: {}", old.join(", "), igra_group::UPGRADE_FIRST))
}

fn describe_quarantine(view: &QuarantineView, is_halted: bool) -> String {
    let causes: Vec<&str> = view.causes.iter().map(|cause| cause.as_str()).collect();
    let missing: Vec<String> = view.missing.iter().map(waits_for).collect();
    let missing = if view.copy {
        IS_COPY.to_owned()
    } else if missing.is_empty() {
        "the next response from its Kaspa node".to_owned()
    } else {
        missing.join(", ")
    };
    let sweeps = view.missing.iter().any(|it| matches!(it, Missing::Coins { .. }));
    let halt = if is_halted && sweeps { ". A halted group sweeps only after it is resumed" } else { "" };
    format!("quarantined ({}): waits for {missing}{halt}", causes.join(", "))
}

fn waits_for(missing: &Missing) -> String {
    match missing {
        Missing::Hello => "a handshake with enough other members".to_owned(),
        Missing::Node => "its Kaspa node to provide the group's UTXOs and the chain".to_owned(),
        Missing::Tag => "its recovery tag to be generated".to_owned(),
        Missing::Coins { of: 0, .. } => "a UTXO to sweep: send a few KAS to the group's address".to_owned(),
        Missing::Coins { unswept, of } => format!("the sweeps of {unswept} of {of} UTXOs to be final"),
        Missing::History => "the payment history of a period that its Kaspa node has pruned".to_owned(),
        Missing::Tombstone { event } => format!("payment request {event} to be final"),
        Missing::Confirmation => {
            "the cancels, vetoes, freezes and timelock that it may have lost. If other members still have their \
             databases, start them. Otherwise run igra recover, or without a backup or Kubernetes see \
             igra-signer quarantine status"
                .to_owned()
        }
    }
}

fn unconfirmed(view: &SuccessorView) -> String {
    let address = &view.address;
    format!(
        "moves no funds to {address} until its administrator confirms that address with igra-signer \
         successor confirm"
    )
}

fn awaits(view: &PredecessorView) -> String {
    let awaited: Vec<String> = view.awaited.iter().map(describe_awaited).collect();
    let awaited = if awaited.is_empty() {
        "the next response from its Kaspa node".to_owned()
    } else {
        awaited.join(", ")
    };
    format!(
        "approves and signs nothing until the funds of {} have moved to this group: waits for {awaited}",
        view.address
    )
}

fn describe_awaited(awaited: &Awaited) -> String {
    match awaited {
        Awaited::Node => "a synced Kaspa node".to_owned(),
        Awaited::Migration => "a migration transaction to be final".to_owned(),
        Awaited::Elsewhere => "an administrator, because funds also moved to another group".to_owned(),
        Awaited::Coins { unmoved } => format!("the move of {unmoved} UTXOs to be final"),
        Awaited::History => {
            "the part of the old group's payment history that the Kaspa node does not have: export it with \
             igra-signer successor history at a member of the old group, and import it here with \
             igra-signer predecessor history"
                .to_owned()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use igra_core::{QuarantineCause, UnixSeconds};

    #[test]
    fn the_wait_for_a_predecessor_is_reported_with_its_address_and_what_is_missing() {
        let view = PredecessorView {
            group: igra_group::GroupId::from_bytes([1; 32]),
            address: "kaspasim:pq".to_owned(),
            begun: None,
            awaited: vec![Awaited::Coins { unmoved: 2 }],
        };
        let expected = "approves and signs nothing until the funds of kaspasim:pq have moved to this group: \
                        waits for the move of 2 UTXOs to be final";
        assert_eq!(awaits(&view), expected);
    }

    #[test]
    fn a_quarantine_is_reported_with_its_causes_and_what_it_waits_for() {
        let view = |missing| QuarantineView {
            causes: [QuarantineCause::Backup, QuarantineCause::StoreEmpty].into(),
            since: UnixSeconds(5),
            tag: None,
            copy: false,
            missing,
        };
        let sweeping = view(vec![Missing::Tag, Missing::Coins { unswept: 2, of: 3 }]);
        assert!(describe_quarantine(&sweeping, true).ends_with("only after it is resumed"));
        let told_of = describe_quarantine(&sweeping, false);
        let expected = "quarantined (store_empty, backup): waits for its recovery tag to be generated, the \
                        sweeps of 2 of 3 UTXOs to be final";
        assert_eq!(told_of, expected);
        assert!(
            describe_quarantine(&view(vec![]), true)
                .ends_with("waits for the next response from its Kaspa node")
        );
    }
}
