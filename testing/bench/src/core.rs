//! Measures the coordinator with many live sessions: the time for one input and the memory of one session.

use std::{fs, time::Instant};

use igra_core::{
    BatchRules, ChainUpdate, Coordinator, Input, InternalRules, Millis, Now, Policy, Records, SourceName,
    SourceRules, Timing, UnixSeconds,
};
use igra_group::{MemberIndex, Sompi};
use igra_harness::{Harness, Keyed, chain};

use crate::{
    kit::{LIMITS, event, recipient, view},
    timing::{bench, report},
};

const SESSIONS: u64 = 100_000;
const MEASURED: u64 = 2_000;
/// Timeouts that never pass, so that only the measured inputs cause work.
pub const PATIENT: Timing = Timing {
    view_timeout: Millis(1_000_000_000),
    view_timeout_cap: Millis(1_000_000_000),
    rank_delay: Millis(200),
    catch_up: Millis(1_000_000_000),
};

pub fn benches() {
    let mut now = Now { monotonic: Millis(1), utc: UnixSeconds(1_000) };
    let mut empty = signer(now);
    bench("handle a tick, no sessions", || {
        now.monotonic.0 += 1;
        empty.handle(now, Input::Tick)
    });
    many_sessions();
}

/// Measures inputs that change the coordinator, so none of them can be repeated.
fn many_sessions() {
    let mut now = Now { monotonic: Millis(1), utc: UnixSeconds(1_000) };
    let mut coordinator = signer(now);
    let before = resident_kib();
    for number in 0..SESSIONS {
        coordinator.handle(now, Input::Event(event(number)));
    }
    assert_eq!(coordinator.open_count() as u64, SESSIONS);
    let after = resident_kib();
    let each = (after.saturating_sub(before) * 1024) / SESSIONS;
    println!("{SESSIONS} live sessions: {each} bytes each, {after} KiB resident");
    // After a move of the chain all waiting events are rechecked, some with each input.
    coordinator.handle(now, Input::Chain(moved(0)));
    let mut measure = |name: &str, input: &dyn Fn(u64) -> Input| {
        let mut times = Vec::new();
        for number in 0..MEASURED {
            now.monotonic.0 += 1;
            let input = input(number);
            let start = Instant::now();
            let step = coordinator.handle(now, input);
            times.push(start.elapsed());
            assert_eq!(step.ignored, None, "{name}");
        }
        report(&format!("handle {name}, {SESSIONS} sessions"), times);
    };
    measure("a tick that rechecks events", &|_| Input::Tick);
    measure("a new event", &|number| Input::Event(event(SESSIONS + number)));
    measure("a move of the chain", &|number| Input::Chain(moved(number)));
}

/// A move of the chain in which nothing concerns the group.
pub fn moved(number: u64) -> ChainUpdate {
    chain::reached(10_000_000 + number)
}

/// A signer whose turn it is not to propose, so that each input is handled by itself.
fn signer(now: Now) -> Coordinator {
    let (mut alone, me) = (Harness::new(Keyed::new(2, 3), (), now), MemberIndex(1));
    alone.start(me, policy(), PATIENT, Records::default());
    alone.meet();
    alone.chain.coins = view(&alone.keyed.group, 100).coins;
    alone.show_wallet();
    alone.deliver(|_, _, _| {});
    alone.members.remove(&me).expect("it was started")
}

pub fn policy() -> Policy {
    Policy {
        amount_min: Sompi::ZERO,
        amount_max: None,
        volumes: Vec::new(),
        allow: [recipient()].into(),
        sources: [(
            SourceName("bench".to_owned()),
            SourceRules { deadline_seconds: 1_000_000, most_waiting: 1_000_000 },
        )]
        .into(),
        fee: LIMITS,
        batch: BatchRules::default(),
        replace_after: Millis(60_000),
        internal: InternalRules::default(),
        ..Policy::default()
    }
}

/// The resident memory of this process; 0 if the system does not say.
pub fn resident_kib() -> u64 {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    line.and_then(|rest| rest.split_whitespace().next()?.parse().ok()).unwrap_or(0)
}
