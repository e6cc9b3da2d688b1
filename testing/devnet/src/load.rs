//! Sends events at a fixed rate, whether or not the group keeps up. The chain shows how many of them are paid. A sample
//! of the events is followed until the node has their transactions.

pub(crate) mod meter;

use std::{net::Ipv4Addr, time::Duration};

use anyhow::bail;
use futures::{StreamExt, stream};
use igra_group::Sompi;
use serde::Serialize;
use tokio::{
    sync::Semaphore,
    time::{MissedTickBehavior, interval_at, sleep_until, timeout},
};

use self::meter::{Meter, Totals};
use crate::{
    ApiClient, Fleet, Node,
    fleet::cpu_time,
    percentiles::{Percentiles, percentiles},
    progress::Progress,
    up::fresh_address,
};

/// Followed events a second.
const FOLLOWED: u32 = 20;
const GIVE_UP: Duration = Duration::from_secs(60);
/// A new group needs this long to split its deposit.
pub(crate) const WARM_UP: Duration = Duration::from_secs(25);
/// A request that still has no connection this long after the end of a run is not sent.
const OVERTIME: Duration = Duration::from_secs(2);
/// In a comparison, each request comes one part in so many earlier than the rate says. Otherwise all requests of a group
/// would meet the miner and the looks at the mempool at the same point of their cycles, which would decide the latency.
const DRIFT: u32 = 200;

/// Smaller coins cost nodes so much storage that the chain takes only some hundred such payments a second.
pub(crate) const AMOUNT: Sompi = Sompi(10 * igra_group::SOMPI_PER_KAS);

/// The number of clients, each with its own address, and the most requests that each has open at once. Together these
/// are fewer than the connections that the API accepts.
const CLIENTS: u8 = 32;
const AT_ONCE: usize = 8;

/// The results of one rate.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LoadReport {
    pub events_per_second: u32,
    pub taken: usize,
    /// Requests with another answer than 202, or with none.
    pub refused: usize,
    /// Followed events that were not submitted within a minute.
    pub not_submitted: usize,
    /// For the followed events, the time from when an event was due until the node had its transaction.
    pub event_to_submitted_ms: Percentiles,
    /// Payments that the chain accepted a second while events came.
    pub paid_per_second: f64,
    /// Events that were taken, divided by the time until the last followed one was submitted.
    pub submitted_per_second: f64,
    /// How late the client sent the events. Above a tenth of a second, the client itself was too slow for this rate.
    pub client_late_ms: Percentiles,
    /// Processor cores that the signers used together.
    pub signers_cores: f64,
    /// Processor cores that this program used. It runs the client and the Kaspa node.
    pub bench_cores: f64,
}

impl LoadReport {
    /// The processor time that all signers together spent on one payment.
    pub(crate) fn signers_ms_per_payment(&self) -> f64 {
        1_000.0 * self.signers_cores / self.paid_per_second
    }
}

/// A [`LoadReport`] with the course of the run.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Run {
    #[serde(flatten)]
    pub report: LoadReport,
    #[serde(flatten)]
    pub totals: Totals,
    /// Requests that were left at the end, because the group had slowed its clients down.
    pub not_sent: usize,
    /// The latency of the requests that were due after the warm-up.
    pub warm_ms: Option<Percentiles>,
    /// The rate from then until the end of the load.
    pub warm_paid_per_second: Option<f64>,
}

/// Sends events to the first signer at one rate for this many seconds. Nobody else may pay the recipient.
pub async fn run(
    fleet: &Fleet,
    node: &Node,
    recipient: &str,
    rate: u32,
    seconds: u32,
    progress: &Progress,
) -> anyhow::Result<LoadReport> {
    Ok(measure(fleet, node, recipient, rate, seconds, progress).await?.report)
}

pub(crate) async fn measure(
    fleet: &Fleet,
    node: &Node,
    recipient: &str,
    rate: u32,
    seconds: u32,
    progress: &Progress,
) -> anyhow::Result<Run> {
    send(Load::new(fleet, node, recipient, rate, seconds).await?, progress).await
}

/// Sends the same load to two groups at once. They take turns, so that their payments do not compete for the machine.
pub(crate) async fn compare(
    [group, control]: [&Fleet; 2],
    node: &Node,
    rate: u32,
    seconds: u32,
    progress: &Progress,
) -> anyhow::Result<[LoadReport; 2]> {
    let (recipient, other) = (fresh_address(), fresh_address());
    let mut first = Load::new(group, node, &recipient, rate, seconds).await?;
    let mut second = Load::new(control, node, &other, rate, seconds).await?;
    first.meter.start = second.meter.start;
    first.period -= first.period / DRIFT;
    second.period = first.period;
    second.meter.start += first.period / 2;
    let of_control = progress.about("control group");
    let (measured, floor) = tokio::try_join!(send(first, progress), send(second, &of_control))?;
    Ok([measured.report, floor.report])
}

async fn send(load: Load<'_>, progress: &Progress) -> anyhow::Result<Run> {
    let Load { rate, lasts, .. } = load;
    let seconds = lasts.as_secs() as u32;
    let total = rate * seconds;
    let mut clock = interval_at(load.meter.start.into(), load.period);
    clock.set_missed_tick_behavior(MissedTickBehavior::Burst);
    let ticks = stream::unfold((clock, 0), |(mut clock, number)| async move {
        clock.tick().await;
        (number < total).then_some((number, (clock, number + 1)))
    });
    let (mut events, mut sent_in) = (Vec::new(), lasts);
    let sending = async {
        let sent = ticks.map(|number| load.one(number)).buffer_unordered(usize::MAX);
        events = sent.filter_map(std::future::ready).collect::<Vec<Event>>().await;
        sent_in = load.meter.start.elapsed();
        Ok(events.iter().filter(|event| event.taken).count())
    };
    let every = Duration::from_secs(if seconds > 300 { 60 } else { 5 });
    let (totals, usage) = tokio::join!(load.meter.measure(every, progress, sending), load.usage());
    let totals = totals?;
    let times: Vec<Duration> = events.iter().filter_map(|event| event.submitted).collect();
    if times.is_empty() {
        bail!("no event was submitted at {rate} events a second");
    }
    let taken = events.iter().filter(|event| event.taken).count();
    progress.say(format!("{rate} events a second for {seconds} s: {taken} taken"));
    let followed = events.iter().filter(|event| event.taken && event.followed).count();
    let report = LoadReport {
        events_per_second: rate,
        taken,
        refused: events.len() - taken,
        not_submitted: followed - times.len(),
        event_to_submitted_ms: percentiles(times),
        paid_per_second: usage.paid_per_second,
        submitted_per_second: taken as f64 / sent_in.as_secs_f64(),
        client_late_ms: percentiles(events.iter().map(|event| event.late).collect()),
        signers_cores: usage.signers_cores,
        bench_cores: usage.bench_cores,
    };
    let warm: Vec<Duration> =
        events.iter().filter(|event| event.is_warm).filter_map(|event| event.submitted).collect();
    let warm_seconds = (WARM_UP + every).as_secs()..=lasts.as_secs();
    let intervals = totals.intervals.iter().filter(|interval| warm_seconds.contains(&interval.end_seconds));
    let rates: Vec<f64> = intervals.map(|interval| interval.paid_per_second).collect();
    Ok(Run {
        report,
        totals,
        not_sent: total as usize - events.len(),
        warm_ms: (!warm.is_empty()).then(|| percentiles(warm)),
        warm_paid_per_second: (!rates.is_empty()).then(|| rates.iter().sum::<f64>() / rates.len() as f64),
    })
}

/// Each followed event has its own amount, by which its payment is found.
fn amount_of(number: u32, rate: u32) -> Sompi {
    let is_followed = number.is_multiple_of(rate.div_ceil(FOLLOWED));
    Sompi(AMOUNT.0 + if is_followed { u64::from(number) + 1 } else { 0 })
}

/// The events of one rate.
struct Load<'a> {
    fleet: &'a Fleet,
    recipient: &'a str,
    clients: Vec<(ApiClient, Semaphore)>,
    meter: Meter<'a>,
    rate: u32,
    /// The time between two requests.
    period: Duration,
    lasts: Duration,
}

/// The result of one event.
struct Event {
    /// How late the client sent it.
    late: Duration,
    taken: bool,
    followed: bool,
    /// It was due after the warm-up.
    is_warm: bool,
    /// The time from when it was due until the node had its transaction.
    submitted: Option<Duration>,
}

/// Measurements while events come.
struct Usage {
    paid_per_second: f64,
    signers_cores: f64,
    bench_cores: f64,
}

impl<'a> Load<'a> {
    async fn new(
        fleet: &'a Fleet,
        node: &'a Node,
        recipient: &'a str,
        rate: u32,
        seconds: u32,
    ) -> anyhow::Result<Self> {
        let (clients, meter) = (clients(fleet)?, Meter::start(fleet, node, recipient).await?);
        let (period, lasts) = (Duration::from_secs(1) / rate, Duration::from_secs(seconds.into()));
        Ok(Self { fleet, recipient, clients, meter, rate, period, lasts })
    }

    /// None if the run ended before the request was sent.
    async fn one(&self, number: u32) -> Option<Event> {
        let offset = self.period * number;
        let due = self.meter.start + offset;
        let late = due.elapsed();
        let amount = amount_of(number, self.rate);
        let (followed, taken) = (amount != AMOUNT, self.is_taken(number, amount).await?);
        let submitted = match taken && followed {
            true => timeout(GIVE_UP, self.meter.arrivals.first(amount.0)).await.ok().flatten(),
            false => None,
        };
        let submitted =
            submitted.map(|at| at.duration_since(due)).inspect(|latency| self.meter.note_latency(*latency));
        Some(Event { late, taken, followed, is_warm: offset >= WARM_UP, submitted })
    }

    async fn is_taken(&self, number: u32, amount: Sompi) -> Option<bool> {
        let (client, room) = &self.clients[number as usize % self.clients.len()];
        let _place = room.acquire().await;
        if self.meter.start.elapsed() > self.lasts + OVERTIME {
            return None;
        }
        let id = format!("load-{}-{number}", &self.recipient[self.recipient.len() - 8..]);
        let request = self.fleet.request(&id, self.recipient, amount);
        Some(client.post_event(&request).await.is_ok_and(|answer| answer.status.is_success()))
    }

    /// Measures only the last four fifths of the time, because the first payments need a moment to reach the chain.
    async fn usage(&self) -> Usage {
        let (start, lasts) = (self.meter.start, self.lasts);
        let look = || (self.meter.arrivals.accepted().payments, self.fleet.cpu_time(), cpu_time("self"));
        sleep_until((start + lasts / 5).into()).await;
        let (paid, signers, bench) = look();
        sleep_until((start + lasts).into()).await;
        let (paid_then, signers_then, bench_then) = look();
        let seconds = (lasts * 4 / 5).as_secs_f64();
        let cores = |before: Duration, then: Duration| then.saturating_sub(before).as_secs_f64() / seconds;
        Usage {
            paid_per_second: (paid_then - paid) as f64 / seconds,
            signers_cores: cores(signers, signers_then),
            bench_cores: cores(bench, bench_then),
        }
    }
}

fn clients(fleet: &Fleet) -> anyhow::Result<Vec<(ApiClient, Semaphore)>> {
    let client = |host| {
        let address = Ipv4Addr::new(127, 0, 5, host).into();
        Ok((fleet.signers[0].api.from_address(address)?, Semaphore::new(AT_ONCE)))
    };
    (1..=CLIENTS).map(client).collect()
}
