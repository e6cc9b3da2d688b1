//! Judges each view of the run against the group's promises. It believes only the hub's chain.

mod limits;
mod stops;

use std::{collections::BTreeMap, time::Duration};

use igra_status::ChainRead;
use serde::Serialize;

use self::stops::StoredStops;
use super::{
    audit::AuditLog,
    client::Request,
    observe::{BlockTimes, Health, State, View},
    policy::{DAILY_LIMIT, SHORT_LIMIT},
    schedule::MEMBERS,
    site::{DEPTHS, FORWARDERS_NODES, NODES, QUORUM},
    stops::{Binding, Stops},
};
use crate::Utxo;

/// A request may wait for so many blocks while a quorum is ready.
const PAYS_WITHIN: u64 = 9 * DEPTHS.coin;
/// A program notices a stalled node after 30 seconds.
const NOTICES_WITHIN: Duration = Duration::from_secs(45);
/// A circuit breaker pauses for 30 seconds, and a call to the other node may wait as long.
const RETURNS_WITHIN: Duration = Duration::from_secs(75);
/// A breaker's pause, two surveys, and the handover.
const CHOOSES_WITHIN: Duration = Duration::from_secs(90);

/// A member's node may have a few blocks that the hub has not received yet.
const AHEAD_OF_HUB: u64 = 30;

/// What a finding contradicts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Promise {
    /// A request is paid at most once, and only if the policy allows it. Nothing else is paid.
    PaidOnce,
    /// What a member reports as settled or paid has that depth on the chain. Only a cancelled request becomes void.
    ReportsChain,
    /// A settled payment stays settled, unless the chain undoes it.
    SettledStays,
    /// A group that reports ready pays within [`PAYS_WITHIN`], and so does the forwarder.
    ReadyPays,
    /// No program reports ready with a stalled node.
    NoticesStall,
    /// A program uses one of its nodes if that works.
    UsesWorkingNode,
    /// A member uses the first of its nodes that works.
    UsesBestNode,
    /// No program ends or halts by itself.
    KeepsRunning,
    /// After the last fault, all members become ready and all requests end.
    EndsAfterHealing,
    /// The members' feeds equal each other and the chain.
    FeedsEqualChain,
    /// A member approves and signs no payment that one of its own stops covers.
    StopBindsMember,
    /// A stop whose command has succeeded prevents the payment, unless a member without the stop had received a
    /// signature by then, or the payment had all of them.
    StopHolds,
    /// A command gets its stop to the members that respond within seconds.
    StopArrives,
    /// A copy of a member is never ready and signs nothing, and only a member that has lost records is in quarantine.
    CopyDoesNothing,
    /// The chain's payments stay within the spending limits, and none comes before the end of its wait.
    LimitsHold,
}

#[derive(Debug, Serialize)]
pub(super) struct Finding {
    pub second: u64,
    pub promise: Promise,
    pub text: String,
}

#[derive(Default)]
pub(super) struct Checker {
    /// The first one for each promise and subject.
    pub findings: Vec<Finding>,
    /// The most blocks that a request has waited while a quorum was ready, or a deposit while the forwarder was.
    pub longest_wait: u64,
    reported: Vec<(Promise, String)>,
    /// By member and request, the payment that the member has reported as settled.
    settled: BTreeMap<(usize, usize), Utxo>,
    /// By request or deposit, the blocks for which it has waited while those were ready who must act on it.
    waited: BTreeMap<String, u64>,
    users: BTreeMap<&'static str, NodeUser>,
    stored_stops: [StoredStops; MEMBERS.len()],
    daa_score: u64,
    time: Duration,
}

/// The times from which a program's use of its nodes is judged.
#[derive(Clone, Copy)]
struct NodeUser {
    daa_score: Option<u64>,
    read: Option<ChainRead>,
    /// Its score changed, or it was not ready.
    moved: Duration,
    /// It had a node, or read more of the chain, or none of its nodes worked.
    was_right: Duration,
    /// The first of its nodes that works, and since when it has not used that one.
    neglected: Option<(usize, Duration)>,
}

impl Checker {
    /// A member that has lost its database reads the chain again.
    pub(super) fn forget(&mut self, member: usize) {
        self.settled.retain(|(of, _), _| *of != member);
    }

    /// Whether a member still has time to move to its best node.
    pub(super) fn awaits_switch(&self) -> bool {
        let mut neglected = self.users.values().filter_map(|user| user.neglected);
        neglected.any(|(_, since)| self.time - since <= CHOOSES_WITHIN)
    }

    pub(super) fn judge(&mut self, view: &View, requests: &[Request]) {
        self.time = view.time;
        for (amount, payments) in &view.payments {
            let allowed = requests.iter().filter(|it| it.amount.0 == *amount && !it.is_held).count();
            if payments.len() > allowed {
                self.find(Promise::PaidOnce, &format!("{amount} sompi"), format!("was paid by {payments:?}"));
            }
        }
        let ready = view.members.iter().flatten().filter(|member| member.is_ready()).count();
        for (number, request) in requests.iter().enumerate() {
            let payment = view.payments.get(&request.amount.0).and_then(|payments| payments.first());
            self.judge_reports(number, request, payment, view.daa_score);
            let is_due = !request.is_cancelled && !request.is_stopped && !request.must_wait();
            if payment.is_none() && is_due && ready >= QUORUM {
                self.judge_wait("the group", &request.id, view);
            }
        }
        for deposit in view.deposits.iter().filter(|_| view.forwarder.as_ref().is_some_and(Health::is_ready))
        {
            self.judge_wait("the forwarder", &deposit.transaction, view);
        }
        for (at, (name, member)) in MEMBERS.into_iter().zip(&view.members).enumerate() {
            self.judge_nodes(name, member.as_ref(), NODES[at], view);
            if let Some(health) =
                member.as_ref().filter(|health| health.is_halted && !view.is_halted_by_run[at])
            {
                self.find(Promise::KeepsRunning, name, format!("is halted: {health}"));
            }
        }
        for (at, member) in view.members.iter().enumerate().filter(|(at, _)| !view.is_recovering[*at]) {
            if let Some(health) = member.as_ref().filter(|health| health.is_quarantined) {
                self.find(
                    Promise::CopyDoesNothing,
                    MEMBERS[at],
                    format!("has lost nothing, and says: {health}"),
                );
            }
        }
        for name in &view.active_copies {
            self.find(
                Promise::CopyDoesNothing,
                &format!("the copy of {name}"),
                "is ready or has signed".to_owned(),
            );
        }
        for name in &view.crashed {
            self.find(Promise::KeepsRunning, name, "has ended by itself".to_owned());
        }
        self.judge_nodes("the forwarder", view.forwarder.as_ref(), FORWARDERS_NODES, view);
        self.daa_score = view.daa_score;
    }

    /// Judges the members' approvals, and the payments that a binding stop covers.
    pub(super) fn judge_stops(
        &mut self,
        view: &View,
        requests: &[Request],
        logs: &[AuditLog; MEMBERS.len()],
        stops: &Stops,
    ) {
        for (member, log) in logs.iter().enumerate() {
            for text in self.stored_stops[member].follow(&log.facts) {
                self.find(Promise::StopBindsMember, MEMBERS[member], text);
            }
        }
        for Binding { stop, excused, .. } in stops.binding.values() {
            let is_bound = |it: &&Request| {
                stop.covers(&it.key) && excused.as_ref().is_some_and(|keys| !keys.contains(&it.key))
            };
            for request in requests.iter().filter(is_bound) {
                for Utxo { transaction, .. } in view.payments.get(&request.amount.0).into_iter().flatten() {
                    self.find(
                        Promise::StopHolds,
                        &request.id,
                        format!("was paid by {transaction} in spite of {stop:?}"),
                    );
                }
            }
        }
        for stop in stops.late() {
            self.find(
                Promise::StopArrives,
                &stop.to_string(),
                "has not reached the members that respond".to_owned(),
            );
        }
    }

    pub(super) fn judge_limits(&mut self, view: &View, requests: &[Request], times: &BlockTimes) {
        let time_of = |payment: &Utxo| times.get(&payment.transaction).copied();
        for limit in [DAILY_LIMIT, SHORT_LIMIT] {
            let payments = view.payments.values().flatten();
            let dated = payments.filter_map(|payment| Some((time_of(payment)?, payment.amount_sompi)));
            if let Some(total) = limits::excess(&limit, dated.collect()) {
                let name = format!("the limit of {} in {} s", limit.most, limit.seconds);
                self.find(Promise::LimitsHold, &name, format!("let {total} sompi through"));
            }
        }
        for request in requests {
            let payments = view.payments.get(&request.amount.0).into_iter().flatten();
            if payments.filter_map(time_of).any(|time_ms| limits::is_early(request, time_ms)) {
                self.find(Promise::LimitsHold, &request.id, "was paid before the end of its wait".to_owned());
            }
        }
    }

    fn judge_reports(&mut self, number: usize, request: &Request, payment: Option<&Utxo>, daa_score: u64) {
        let depth = payment.map(|payment| (daa_score + AHEAD_OF_HUB).saturating_sub(payment.daa_score));
        for (member, (name, state)) in MEMBERS.into_iter().zip(request.states).enumerate() {
            let (id, before) = (&request.id, self.settled.get(&(member, number)));
            let is_true = match state {
                State::Settled => depth >= Some(DEPTHS.settled),
                State::Paid => depth >= Some(DEPTHS.final_),
                State::Void => payment.is_none() && request.is_cancelled,
                State::Unknown | State::Waiting | State::Accepted => true,
            };
            match (state, payment) {
                _ if !is_true => {
                    let text =
                        format!("reports {id} as {state:?} at {daa_score}, and the chain has {payment:?}");
                    self.find(Promise::ReportsChain, name, text);
                }
                (State::Settled | State::Paid, Some(payment)) => {
                    self.settled.insert((member, number), payment.clone());
                }
                (_, Some(_)) if before == payment => {
                    let text = format!("took {id} back from Settled to {state:?}, and the chain did not");
                    self.find(Promise::SettledStays, name, text);
                }
                (_, _) => {}
            }
        }
    }

    fn judge_wait(&mut self, ready: &str, waiting: &str, view: &View) {
        let passed = view.daa_score.saturating_sub(self.daa_score);
        let waited =
            *self.waited.entry(waiting.to_owned()).and_modify(|waited| *waited += passed).or_default();
        self.longest_wait = self.longest_wait.max(waited);
        if waited > PAYS_WITHIN {
            self.find(
                Promise::ReadyPays,
                ready,
                format!("was ready for {waited} blocks while {waiting} waited"),
            );
        }
    }

    fn judge_nodes(&mut self, name: &'static str, health: Option<&Health>, nodes: &[usize], view: &View) {
        let Some(health) = health else {
            self.users.remove(name);
            return;
        };
        let (now, daa_score) = (view.time, health.daa_score);
        let user = self.users.entry(name).or_insert(NodeUser {
            daa_score,
            read: None,
            moved: now,
            was_right: now,
            neglected: None,
        });
        if std::mem::replace(&mut user.daa_score, daa_score) != daa_score
            || daa_score.is_none()
            || !health.is_ready()
        {
            user.moved = now;
        }
        let best = nodes.iter().copied().find(|node| view.node_works[*node]);
        let has_read_more = std::mem::replace(&mut user.read, health.read) < health.read;
        if health.has_node || has_read_more || best.is_none() {
            user.was_right = now;
        }
        let neglected = best.filter(|best| health.node.is_some_and(|used| used != *best));
        let before = user.neglected.filter(|(node, _)| Some(*node) == neglected);
        user.neglected = before.or(neglected.map(|node| (node, now)));
        let overdue = user.neglected.filter(|(_, since)| now - *since > CHOOSES_WITHIN);
        let (stalled, down) = (now - user.moved, now - user.was_right);
        if stalled > NOTICES_WITHIN {
            let text = format!("is ready with a node that has stood still for {} s", stalled.as_secs());
            self.find(Promise::NoticesStall, name, text);
        }
        if down > RETURNS_WITHIN {
            let text = format!("has not used a node that has worked for {} s: {health}", down.as_secs());
            self.find(Promise::UsesWorkingNode, name, text);
        }
        if let Some((node, since)) = overdue {
            let text = format!("has not moved to {}'s node for {} s", MEMBERS[node], (now - since).as_secs());
            self.find(Promise::UsesBestNode, name, text);
        }
    }

    fn find(&mut self, promise: Promise, subject: &str, text: String) {
        let key = (promise, subject.to_owned());
        if !self.reported.contains(&key) {
            self.reported.push(key);
            self.findings.push(Finding {
                second: self.time.as_secs(),
                promise,
                text: format!("{subject} {text}"),
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A view in which everything works, and the request has these payments.
    fn view(second: u64, request: &Request, payments: &[&str]) -> View {
        let daa_score = 10 * second;
        let health = Health { has_node: true, daa_score: Some(daa_score), ..Health::default() };
        let utxo = |transaction: &&str| Utxo {
            transaction: transaction.to_string(),
            index: 0,
            amount_sompi: request.amount.0,
            daa_score: 1,
            coinbase: false,
        };
        View {
            time: Duration::from_secs(second),
            daa_score,
            payments: BTreeMap::from([(request.amount.0, payments.iter().map(utxo).collect())]),
            node_works: [true; MEMBERS.len()],
            members: MEMBERS.map(|_| Some(health.clone())),
            forwarder: Some(health),
            ..View::default()
        }
    }

    /// The promises that are broken if alpha reports these states, one each minute, beside these payments.
    fn broken(mut request: Request, steps: &[(State, &[&str])]) -> Vec<Promise> {
        let mut checker = Checker::default();
        for (minute, (state, payments)) in steps.iter().enumerate() {
            request.states[0] = *state;
            checker.judge(&view(60 * minute as u64 + 10, &request, payments), std::slice::from_ref(&request));
        }
        checker.findings.iter().map(|finding| finding.promise).collect()
    }

    #[test]
    fn each_wrong_payment_or_report_is_found_and_a_real_reorganisation_is_not() {
        use {Promise::*, State::*};
        let plain = || Request::new(0, false, false);

        assert_eq!(broken(plain(), &[(Waiting, &[]), (Settled, &["a"]), (Paid, &["a"])]), []);
        assert_eq!(broken(plain(), &[(Settled, &["a"]), (Waiting, &[]), (Accepted, &["b"])]), []);
        assert_eq!(broken(plain(), &[(Settled, &["a"]), (Waiting, &["a"])]), [SettledStays]);
        assert_eq!(broken(plain(), &[(Settled, &["a", "b"])]), [PaidOnce]);
        assert_eq!(broken(plain(), &[(Paid, &["a"])]), [ReportsChain], "it is not deep enough");
        assert_eq!(broken(plain(), &[(Void, &[])]), [ReportsChain], "nobody has cancelled it");
        assert_eq!(broken(Request::new(0, true, true), &[(Settled, &["a"])]), [PaidOnce]);
        assert_eq!(broken(plain(), &[(Void, &["a"])]), [ReportsChain]);
        assert_eq!(broken(plain(), &[(Settled, &[])]), [ReportsChain]);
        assert_eq!(broken(plain(), &[(Waiting, &[][..]); 3]), [ReadyPays]);
    }

    #[test]
    fn a_member_has_90_seconds_to_move_to_the_first_of_its_nodes_that_works() {
        let (request, [own, spare]) = (Request::new(0, false, false), [NODES[0][0], NODES[0][1]]);
        for (used, own_works, is_wrong) in
            [(own, true, false), (spare, false, false), (spare, true, true), (own, false, true)]
        {
            let mut checker = Checker::default();
            let mut judge = |second| {
                let mut view = view(second, &request, &[]);
                view.node_works[own] = own_works;
                view.members[0].as_mut().unwrap().node = Some(used);
                checker.judge(&view, &[]);
                (
                    checker.awaits_switch(),
                    checker.findings.iter().any(|it| it.promise == Promise::UsesBestNode),
                )
            };

            assert_eq!(
                [judge(10), judge(100), judge(101)],
                [(is_wrong, false), (is_wrong, false), (false, is_wrong)]
            );
        }
    }

    #[test]
    fn a_member_that_catches_up_uses_its_node_as_long_as_it_advances() {
        for (last, is_found) in [(20, false), (10, true)] {
            let (request, mut checker) = (Request::new(0, false, false), Checker::default());
            for (second, percent) in [(10, 10), (100, last)] {
                let mut view = view(second, &request, &[]);
                let read = Some(ChainRead::of(percent, 100));
                view.members[0] = Some(Health { read, ..Health::default() });
                checker.judge(&view, &[]);
            }

            assert_eq!(checker.findings.iter().any(|it| it.promise == Promise::UsesWorkingNode), is_found);
        }
    }

    #[test]
    fn a_stopped_request_may_wait_while_the_group_is_ready() {
        let mut request = Request::new(0, false, false);
        request.is_stopped = true;

        assert_eq!(broken(request, &[(State::Waiting, &[][..]); 3]), []);
    }
}
