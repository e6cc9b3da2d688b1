//! Issues the planned stops, each with a payment request of its own, and lifts them again.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    io,
    process::Output,
    time::Duration,
};

use futures::future::join_all;
use igra_group::Digest;
use tokio::task::JoinSet;

use super::{
    audit::{Fact, Stop},
    client::Request,
    commands::{self, Outcome},
    observe::{State, View},
    planned_stop::{Phase, PlannedStop, StopKind},
    schedule::MEMBERS,
    site::{QUORUM, Site},
};
use crate::testbed::sign_next_policy;

/// The command runs after so many seconds, even if its request has not reached the planned phase.
const AWAITS_PHASE_SECONDS: u64 = 15;
/// Five seconds, and as much again because the run looks only now and then.
const ARRIVES_WITHIN: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(super) struct Stops {
    /// By their numbers, the stops whose command has reported success, until the run begins to lift them.
    pub binding: BTreeMap<usize, Binding>,
    /// The number of commands that have reported success.
    pub succeeded: usize,
    /// The members that may still have a halt from the run.
    pub is_halted: [bool; MEMBERS.len()],
    planned: VecDeque<PlannedStop>,
    begun: Vec<Begun>,
    /// They run beside the checks, because they wait for members that are down. Each has the number of its stop.
    commands: JoinSet<(usize, io::Result<Output>)>,
    /// The hashes that the owners' policy lifts.
    lifted: BTreeSet<String>,
    /// The time of the last view.
    time: Duration,
}

/// A stop that its command has reported as binding.
pub(super) struct Binding {
    pub stop: Stop,
    /// The members that have confirmed it.
    members: Vec<usize>,
    /// The event keys of the requests whose signatures were beyond recall when the command ended. None until the next
    /// view has shown them.
    pub excused: Option<BTreeSet<String>>,
}

struct Begun {
    plan: PlannedStop,
    stop: Stop,
    /// The number of its request.
    request: usize,
    stage: Stage,
    /// How long the command has run without reaching any of its members that respond.
    late_by: Duration,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    AwaitsPhase,
    CommandRuns,
    Issued,
    Ended,
}

impl Stops {
    pub(super) fn new(planned: &[PlannedStop]) -> Self {
        let mut planned = planned.to_vec();
        planned.sort_by_key(|stop| stop.from);
        Self { planned: planned.into(), ..Self::default() }
    }

    pub(super) fn have_ended(&self) -> bool {
        self.planned.is_empty() && self.begun.iter().all(|begun| begun.stage == Stage::Ended)
    }

    /// Begins, issues and lifts the stops that are due, and marks the requests that a stop covers.
    pub(super) async fn step(
        &mut self,
        site: &Site,
        view: &View,
        second: u64,
        requests: &mut Vec<Request>,
    ) -> anyhow::Result<()> {
        self.follow(site, view, requests);
        while let Some(plan) = self.planned.pop_front_if(|plan| plan.from <= second) {
            let begun = Begun::new(plan, self.begun.len(), requests);
            if begun.plan.phase != Phase::Before {
                send(site, &mut requests[begun.request]).await;
            }
            self.begun.push(begun);
        }
        let mut outcomes = self.issue(site, second, requests).await?;
        while let Some(ended) = self.commands.try_join_next() {
            let (number, output) = ended?;
            let Begun { stop, plan, .. } = &self.begun[number];
            outcomes.push((number, commands::outcome(stop, &plan.members, &output?)));
        }
        for (number, outcome) in outcomes {
            let request = &mut requests[self.begun[number].request];
            self.note(number, outcome, second);
            if request.is_withheld {
                send(site, request).await;
            }
        }
        self.end(second);
        self.lift_vetoes_and_freezes(site).await?;
        self.clear_halts(site, view).await;
        let lasting = Vec::from_iter(self.begun.iter().filter(|begun| begun.stage != Stage::Ended));
        for request in requests {
            request.is_stopped = lasting.iter().any(|begun| begun.stop.covers(&request.key));
        }
        Ok(())
    }

    /// Starts the commands that are due. Returns the outcomes of the halts, which take only a moment.
    async fn issue(
        &mut self,
        site: &Site,
        second: u64,
        requests: &[Request],
    ) -> anyhow::Result<Vec<(usize, Outcome)>> {
        let mut outcomes = Vec::new();
        for (number, begun) in self.begun.iter_mut().enumerate() {
            let request = &requests[begun.request];
            if begun.stage != Stage::AwaitsPhase || !begun.is_due(site, request, second) {
                continue;
            }
            begun.stage = Stage::CommandRuns;
            let (fleet, members) = (&site.fleet, &begun.plan.members);
            let mut command = match &begun.stop {
                Stop::Cancel(_) => commands::cancel(fleet, &request.id, members)?,
                Stop::Veto(key) => commands::as_guardian(
                    fleet,
                    &["veto", "--event", key, "--unseen", "--reason", "unknown"],
                    members,
                )?,
                Stop::Freeze(reason) => {
                    commands::as_guardian(fleet, &["freeze", "--reason", reason], members)?
                }
                Stop::Halt(reason) => {
                    for member in members {
                        self.is_halted[*member] = true;
                    }
                    outcomes.push((number, commands::halt(site, reason, members).await));
                    continue;
                }
            };
            self.commands.spawn(async move { (number, command.output().await) });
        }
        Ok(outcomes)
    }

    /// The stops whose commands have kept members that respond waiting for too long.
    pub(super) fn late(&self) -> impl Iterator<Item = &PlannedStop> {
        self.begun.iter().filter(|begun| begun.late_by > ARRIVES_WITHIN).map(|begun| &begun.plan)
    }

    /// Notes what a view shows of the commands that run, and of those that had ended before it.
    fn follow(&mut self, site: &Site, view: &View, requests: &[Request]) {
        let passed = view.time - std::mem::replace(&mut self.time, view.time);
        for begun in self.begun.iter_mut().filter(|begun| begun.stage == Stage::CommandRuns) {
            let mut facts = site.logs.iter().flat_map(|log| &log.facts);
            let has_arrived = facts.any(|fact| matches!(fact, Fact::Stopped(stop, _) if *stop == begun.stop));
            if !has_arrived && begun.plan.members.iter().any(|member| view.members[*member].is_some()) {
                begun.late_by += passed;
            }
        }
        for Binding { members, excused, .. } in self.binding.values_mut() {
            // The socket of a paused member holds whatever was sent to it.
            let others = Vec::from_iter((0..MEMBERS.len()).filter(|member| !members.contains(member)));
            let is_out = |request: &&Request| {
                let may_have = |member: &usize| {
                    request.has_partials[*member] || site.is_paused[*member] && !request.must_wait()
                };
                request.was_signed || others.iter().any(may_have)
            };
            excused.get_or_insert_with(|| {
                requests.iter().filter(is_out).map(|request| request.key.clone()).collect()
            });
        }
    }

    /// Records the outcome of a stop's command.
    fn note(&mut self, number: usize, outcome: Outcome, second: u64) {
        let begun = &mut self.begun[number];
        begun.stage = Stage::Issued;
        let members = match outcome {
            Ok(members) => members,
            Err(reason) => {
                eprintln!("{second:>5} s  {} is not binding: {reason}", begun.plan);
                return;
            }
        };
        eprintln!("{second:>5} s  {} is binding", begun.plan);
        self.binding.insert(number, Binding { stop: begun.stop.clone(), members, excused: None });
        self.succeeded += 1;
    }

    fn end(&mut self, second: u64) {
        for (number, begun) in self.begun.iter_mut().enumerate() {
            if begun.stage != Stage::Issued || second < begun.plan.to {
                continue;
            }
            eprintln!("{second:>5} s  {} ends", begun.plan);
            begun.stage = Stage::Ended;
            // Nothing lifts a cancel.
            if begun.plan.kind != StopKind::Cancel {
                self.binding.remove(&number);
            }
        }
    }

    /// The audit logs supply the hashes, because a command that has failed may still have reached a member.
    async fn lift_vetoes_and_freezes(&mut self, site: &Site) -> anyhow::Result<()> {
        let has_ended =
            |stop: &Stop| self.begun.iter().any(|it| it.stop == *stop && it.stage == Stage::Ended);
        let due = site.logs.iter().flat_map(|log| &log.facts).filter_map(|fact| match fact {
            Fact::Stopped(stop, Some(hash)) if !self.lifted.contains(hash) && has_ended(stop) => {
                Some(hash.clone())
            }
            _ => None,
        });
        let due = Vec::from_iter(due);
        if due.is_empty() {
            return Ok(());
        }
        self.lifted.extend(due);
        let lifted: Vec<Digest> = serde_json::from_value(serde_json::json!(self.lifted))?;
        sign_next_policy(&site.fleet, |policy| policy.restrictions.lifted.clone_from(&lifted)).await
    }

    /// One command clears all halts of a member, so it waits for the end of the last one.
    async fn clear_halts(&mut self, site: &Site, view: &View) {
        if self.begun.iter().any(|begun| begun.plan.kind == StopKind::Halt && begun.stage != Stage::Ended) {
            return;
        }
        for ((is_halted, signer), health) in
            self.is_halted.iter_mut().zip(&site.fleet.signers).zip(&view.members)
        {
            let (true, Some(health)) = (*is_halted, health) else { continue };
            let Ok(group) = signer.api.group().await else { continue };
            if !group.status.is_success() {
                continue;
            }
            match group.body["halt"]["cause"].as_str() {
                Some("administrator") => {
                    // If this fails, the next step tries again.
                    let _ = signer.command(&["halt", "clear", "--reason", "the stop has ended"]).await;
                }
                // The halt of an alarm stays, and is a finding.
                Some(_) => *is_halted = false,
                None => *is_halted = health.is_halted,
            }
        }
    }
}

impl Begun {
    /// Adds the stop's request, which is not sent yet.
    fn new(plan: PlannedStop, number: usize, requests: &mut Vec<Request>) -> Self {
        let mut request = match plan.phase {
            Phase::Held => Request::large(requests.len()),
            Phase::Before | Phase::Sent | Phase::Signing => Request::new(requests.len(), false, false),
        };
        (request.is_withheld, request.is_cancelled) = (true, plan.kind == StopKind::Cancel);
        let stop = match plan.kind {
            StopKind::Cancel => Stop::Cancel(request.key.clone()),
            StopKind::Veto => Stop::Veto(request.key.clone()),
            StopKind::Freeze => Stop::Freeze(format!("stop {number}")),
            StopKind::Halt => Stop::Halt(format!("stop {number}")),
        };
        requests.push(request);
        Self { plan, stop, request: requests.len() - 1, stage: Stage::AwaitsPhase, late_by: Duration::ZERO }
    }

    fn is_due(&self, site: &Site, request: &Request, second: u64) -> bool {
        let is_in_phase = match self.plan.phase {
            Phase::Before | Phase::Sent => true,
            Phase::Held => request.states.contains(&State::Waiting),
            Phase::Signing => {
                site.logs.iter().filter(|log| log.has_approved(&request.key)).count() + 1 >= QUORUM
            }
        };
        is_in_phase || second >= self.plan.from + AWAITS_PHASE_SECONDS
    }
}

/// Sends a request to all members, because one that has its cancel does not pass it on. The client repeats it.
pub(super) async fn send(site: &Site, request: &mut Request) {
    request.is_withheld = false;
    let body = site.fleet.request(&request.id, &site.recipient, request.amount);
    let members = site.fleet.signers.iter().enumerate().filter(|(member, _)| site.responds(*member));
    join_all(members.map(|(_, signer)| signer.api.post_event(&body))).await;
}
