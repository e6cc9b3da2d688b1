//! Gauges for this signer's view of its group: members, halt and quarantine, open payment requests, spending limits.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use igra_core::{BudgetView, DenialCode, GroupView, OpenEvents, OpenState, SessionView, UnixSeconds};
use igra_group::{Group, Sompi};
use prometheus::{IntGauge, IntGaugeVec, Registry};

use super::{
    build::{gauge, gauges, now_seconds, number},
    optional::OptionalGauge,
};

/// The most payments that are named for one approver. Clients cause these label values, so their number is bounded.
const NAMED_PAYMENTS: usize = 20;

/// The gauges for the group's state. The main loop updates them every few seconds.
#[derive(Clone)]
pub struct GroupGauges {
    peers_connected: IntGauge,
    peers_needed: IntGauge,
    members_able: IntGauge,
    members_needed: IntGauge,
    connected: IntGaugeVec,
    last_approval: IntGaugeVec,
    equivocations: IntGaugeVec,
    last_equivocation: IntGaugeVec,
    differs: IntGaugeVec,
    halted: IntGauge,
    halted_since: OptionalGauge,
    quarantined: IntGauge,
    quarantined_since: OptionalGauge,
    policy: IntGaugeVec,
    pinned: IntGauge,
    awaits_policy: IntGauge,
    delayed_until: OptionalGauge,
    stops: IntGaugeVec,
    awaited: IntGaugeVec,
    awaited_approvals: IntGaugeVec,
    active_sessions: IntGauge,
    open_events: IntGaugeVec,
    oldest_event: IntGaugeVec,
    wallet_sompi: IntGauge,
    wallet_utxos: IntGauge,
    volume_used: IntGaugeVec,
    volume_limit: IntGaugeVec,
}

impl GroupGauges {
    pub(super) fn new(r: &Registry) -> Self {
        let plain = |name: &str, help: &str| gauge(r, name, help);
        let of_member = |name: &str, help: &str| gauges(r, name, help, &["member"]);
        let since = |name: &str, help: &str| OptionalGauge::new(r, name, help);
        Self {
            peers_connected: plain("peers_connected", "Other members that this signer can reach."),
            peers_needed: plain("peers_needed", "Other members that a payment needs: the quorum minus one."),
            members_able: plain(
                "members_able",
                "Members, including this one, that report no problem and could sign a payment. Updated \
                 without delay.",
            ),
            members_needed: plain(
                "members_needed",
                "The quorum. The group cannot pay while `igra_members_able` is lower.",
            ),
            connected: of_member(
                "member_connected",
                "1 if this signer can reach the `member`, or is that member.",
            ),
            last_approval: of_member(
                "member_last_approval_timestamp_seconds",
                "When the `member` last approved a transaction, or when this signer started if that is \
                 later.",
            ),
            equivocations: of_member(
                "member_equivocations",
                "Proofs that the `member` approved two different transactions under one sequence number. \
                 They survive a restart. See docs/runbook.md#a-member-contradicts-itself.",
            ),
            last_equivocation: of_member(
                "member_last_equivocation_timestamp_seconds",
                "When the latest proof of an equivocation by the `member` arrived.",
            ),
            differs: gauges(
                r,
                "member_differs",
                "1 if the `member` differs from this signer `in` its `policy` or its group `config`.",
                &["member", "in"],
            ),
            halted: plain("halted", "1 while the signer is halted."),
            halted_since: since("igra_halted_since_timestamp_seconds", "When the halt began."),
            quarantined: plain("quarantined", "1 while the signer is in quarantine."),
            quarantined_since: since(
                "igra_quarantined_since_timestamp_seconds",
                "When the quarantine began.",
            ),
            policy: gauges(
                r,
                "policy_info",
                "Always 1. The label `digest` is the hash of the newest policy that the signer has loaded.",
                &["digest"],
            ),
            pinned: plain("pinned", "1 if the member's key file names owners."),
            awaits_policy: plain(
                "awaits_policy",
                "1 while the signer waits for its peers or an administrator to confirm the owners' policy, or cannot read \
                 that policy.",
            ),
            delayed_until: since(
                "igra_policy_delayed_until_timestamp_seconds",
                "When the timelock of the owners' latest policy ends.",
            ),
            stops: gauges(
                r,
                "stops",
                "Guardians' freezes and vetoes that are in force, by `kind`: `freeze`, or `refusal` for a \
                 veto.",
                &["kind"],
            ),
            awaited: gauges(
                r,
                "payments_awaiting",
                "Held payments that wait for an approval that this `approver` can give.",
                &["approver"],
            ),
            awaited_approvals: gauges(
                r,
                "awaited_approval_info",
                "Always 1. The label `event` is the event key of a held payment that this `approver` can \
                 approve. Each approver has a series for the newest 20, out of at most 1000 held payments.",
                &["approver", "event"],
            ),
            active_sessions: plain("active_sessions", "All open payment requests."),
            open_events: gauges(
                r,
                "open_events",
                "Payment requests that are neither final nor closed as denied or expired, by `state`.",
                &["state"],
            ),
            oldest_event: gauges(
                r,
                "oldest_open_event_timestamp_seconds",
                "When the signer first saw the oldest open payment request in this `state`.",
                &["state"],
            ),
            wallet_sompi: plain("wallet_sompi", "The group's balance."),
            wallet_utxos: plain("wallet_utxos", "The number of the group's UTXOs."),
            volume_used: gauges(
                r,
                "volume_used_sompi",
                "The used amount of the spending limit `rule`: pending payments that this member has \
                 approved, plus payments within the limit's window. For a limit on each source or recipient, \
                 it is the highest amount.",
                &["rule"],
            ),
            volume_limit: gauges(
                r,
                "volume_limit_sompi",
                "The total amount of the spending limit `rule`.",
                &["rule"],
            ),
        }
    }

    /// Sets every member's last approval time to now, at startup.
    pub fn begin(&self, group: &Group) {
        group.members().iter().for_each(|member| self.approved(&member.name));
    }

    /// Sets the member's last approval time to now.
    pub fn approved(&self, member: &str) {
        self.last_approval.with_label_values(&[member]).set(now_seconds());
    }

    /// Updates the gauges for the members and the wallet.
    pub fn show(&self, view: &GroupView) {
        for member in &view.members {
            let name = member.name.as_str();
            self.connected.with_label_values(&[name]).set(member.up.into());
            self.equivocations.with_label_values(&[name]).set(member.equivocations.len() as i64);
            if let Some(last) = member.equivocations.iter().map(|proof| proof.utc.0).max() {
                self.last_equivocation.with_label_values(&[name]).set(number(last));
            }
            // A member whose handshake has not arrived yet does not count as different.
            let policy = member.policy.is_some_and(|policy| policy != view.policy);
            let config = member.config.is_some_and(|config| config != view.config);
            self.differs.with_label_values(&[name, "policy"]).set(policy.into());
            self.differs.with_label_values(&[name, "config"]).set(config.into());
        }
        let peers_up = view.members.iter().filter(|member| member.up && member.index != view.me).count();
        self.peers_connected.set(peers_up as i64);
        self.peers_needed.set(i64::from(view.quorum) - 1);
        self.wallet_sompi.set(number(view.balance.0));
        self.wallet_utxos.set(view.coins as i64);
        self.active_sessions.set(view.live_sessions as i64);
    }

    /// Updates the gauges for halt, quarantine, policy, vetoes and freezes, and for how many members can sign.
    pub(crate) fn show_standing(&self, view: &GroupView) {
        self.members_able.set(view.members_able() as i64);
        self.members_needed.set(view.quorum.into());
        self.halted.set(view.halt.is_some().into());
        self.halted_since.set(view.halt.as_ref().map(|halt| halt.since.0));
        self.policy.with_label_values(&[view.policy.to_string()]).set(1);
        self.pinned.set(view.signed_policy.is_some().into());
        self.awaits_policy
            .set(view.signed_policy.as_ref().is_some_and(|it| !it.confirmed || !it.readable).into());
        self.delayed_until
            .set(view.signed_policy.as_ref().and_then(|it| it.delayed_until).map(|until| until.0));
        let freezes = view.freezes().count();
        self.stops.with_label_values(&["freeze"]).set(freezes as i64);
        self.stops.with_label_values(&["refusal"]).set((view.stops.len() - freezes) as i64);
        self.quarantined.set(view.quarantine.is_some().into());
        self.quarantined_since.set(view.quarantine.as_ref().map(|quarantine| quarantine.since.0));
    }

    /// Shows how many payment requests are open in each state, and when the oldest was first seen. A state that is not
    /// in the map shows 0 and no time.
    pub(crate) fn show_events(&self, open: &BTreeMap<OpenState, OpenEvents>) {
        for state in OpenState::ALL {
            let (events, label) = (open.get(&state), [state.as_str()]);
            self.open_events.with_label_values(&label).set(events.map_or(0, |events| events.count as i64));
            match events {
                Some(OpenEvents { oldest: UnixSeconds(oldest), .. }) => {
                    self.oldest_event.with_label_values(&label).set(number(*oldest));
                }
                // The series may not exist.
                None => drop(self.oldest_event.remove_label_values(&label)),
            }
        }
    }

    /// Shows how many payments wait for each approver.
    pub(crate) fn show_awaited(&self, awaited: &BTreeMap<String, usize>) {
        awaited.iter().for_each(|(name, count)| self.awaited.with_label_values(&[name]).set(*count as i64));
    }

    /// Names the newest payments that wait for each approver, so that each payment gets an alert of its own.
    pub(crate) fn show_awaited_approvals(&self, mut held: Vec<SessionView>) {
        held.retain(|payment| {
            payment.denial.as_ref().is_some_and(|it| it.code == DenialCode::AwaitsApprovers)
        });
        held.sort_by_key(|payment| Reverse(payment.first_seen));
        let mut named: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
        for payment in &held {
            let tiers = payment.above.iter().filter(|tier| tier.lacks() > 0);
            for approver in tiers.flat_map(|tier| &tier.unanswered) {
                let events = named.entry(approver.as_str()).or_default();
                if events.len() < NAMED_PAYMENTS {
                    events.insert(payment.event.to_string());
                }
            }
        }
        self.awaited_approvals.reset();
        for (approver, events) in named {
            for event in events {
                self.awaited_approvals.with_label_values(&[approver, event.as_str()]).set(1);
            }
        }
    }

    /// Shows the usage of each spending limit. For a limit on each source or recipient, shows the highest usage.
    pub(crate) fn show_budgets<'a>(&self, budgets: impl Iterator<Item = (&'a str, &'a BudgetView)>) {
        let mut most: BTreeMap<&str, (Sompi, Sompi)> = BTreeMap::new();
        for (rule, budget) in budgets {
            let used = most.entry(rule).or_insert((Sompi::ZERO, budget.limit));
            used.0 = used.0.max(budget.used);
        }
        for (rule, (used, limit)) in most {
            self.volume_used.with_label_values(&[rule]).set(number(used.0));
            self.volume_limit.with_label_values(&[rule]).set(number(limit.0));
        }
    }

    /// Removes the series of the old policy: its digest, spending limits and approvers.
    pub(crate) fn forget_budgets(&self) {
        self.policy.reset();
        self.awaited.reset();
        self.volume_used.reset();
        self.volume_limit.reset();
    }
}
