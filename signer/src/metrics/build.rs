//! Makes and registers metrics with our prefix and our buckets.

use prometheus::{
    Histogram, HistogramOpts, HistogramVec, IntCounter, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry,
    core::Collector,
};

use crate::date::utc_now;

const PREFIX: &str = "igra";

/// 1 ms to 10 s, in seconds. That shows how fast payments are between machines that are close to each other.
pub(crate) const BUCKETS: [f64; 13] =
    [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0];

/// 30 s to a day, in seconds. On the main network a payment is settled after two minutes and final after an hour.
const LONG_BUCKETS: [f64; 13] = [
    30.0, 60.0, 120.0, 180.0, 300.0, 600.0, 1_800.0, 3_600.0, 4_500.0, 7_200.0, 14_400.0, 43_200.0, 86_400.0,
];

pub(super) fn counter(registry: &Registry, name: &str, help: &str) -> IntCounter {
    registered(registry, IntCounter::with_opts(Opts::new(name, help).namespace(PREFIX)))
}

pub(super) fn counters(registry: &Registry, name: &str, help: &str, labels: &[&str]) -> IntCounterVec {
    registered(registry, IntCounterVec::new(Opts::new(name, help).namespace(PREFIX), labels))
}

pub(super) fn gauge(registry: &Registry, name: &str, help: &str) -> IntGauge {
    registered(registry, IntGauge::with_opts(Opts::new(name, help).namespace(PREFIX)))
}

pub(super) fn gauges(registry: &Registry, name: &str, help: &str, labels: &[&str]) -> IntGaugeVec {
    registered(registry, IntGaugeVec::new(Opts::new(name, help).namespace(PREFIX), labels))
}

pub(crate) fn histogram(registry: &Registry, name: &str, help: &str) -> Histogram {
    registered(registry, Histogram::with_opts(histogram_opts(name, help)))
}

/// A histogram for durations of up to a day.
pub(crate) fn long_histogram(registry: &Registry, name: &str, help: &str) -> Histogram {
    registered(registry, Histogram::with_opts(long_histogram_opts(name, help)))
}

pub(crate) fn long_histograms(registry: &Registry, name: &str, help: &str, labels: &[&str]) -> HistogramVec {
    registered(registry, HistogramVec::new(long_histogram_opts(name, help), labels))
}

fn histogram_opts(name: &str, help: &str) -> HistogramOpts {
    HistogramOpts::new(name, help).namespace(PREFIX).buckets(BUCKETS.to_vec())
}

fn long_histogram_opts(name: &str, help: &str) -> HistogramOpts {
    histogram_opts(name, help).buckets([BUCKETS, LONG_BUCKETS].concat())
}

fn registered<C: Collector + Clone + 'static>(registry: &Registry, made: prometheus::Result<C>) -> C {
    let metric = made.expect("names and labels are written here, and fit Prometheus");
    register(registry, metric).expect("each name is registered once")
}

/// Registers a metric and returns it; fails if its name is taken.
pub(crate) fn register<C: Collector + Clone + 'static>(
    registry: &Registry,
    metric: C,
) -> prometheus::Result<C> {
    registry.register(Box::new(metric.clone()))?;
    Ok(metric)
}

/// An amount, a size or a time as the value of a gauge.
pub(super) fn number(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

pub(crate) fn now_seconds() -> i64 {
    number(utc_now().0)
}
