//! The operator's own metrics, `igra_operator_*`. The values of labels come only from our enums and from the names of
//! groups.

pub(crate) mod fleet;

use prometheus::{
    Encoder, Histogram, HistogramOpts, IntCounter, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry,
    TextEncoder, core::Collector, proto::MetricFamily,
};

use self::fleet::{ByGroup, Facts};
use crate::{Class, group::build::kind::Kind};

pub(crate) struct Metrics {
    registry: Registry,
    pub leader: IntGauge,
    pub reconciles: IntCounter,
    pub duration: Histogram,
    errors: IntCounterVec,
    writes: IntCounterVec,
    pub status_writes: IntCounter,
    watch_errors: IntCounterVec,
}

impl Metrics {
    pub fn new() -> Self {
        let opts = |name: &str, help: &str| Opts::new(format!("igra_operator_{name}"), help);
        let count = |name: &str, help: &str| IntCounter::with_opts(opts(name, help)).expect(STATIC);
        let counts = |name: &str, help: &str, label: &str| {
            IntCounterVec::new(opts(name, help), &[label]).expect(STATIC)
        };
        let metrics = Self {
            registry: Registry::new(),
            leader: IntGauge::with_opts(opts("leader", "Whether this replica manages the groups"))
                .expect(STATIC),
            reconciles: count("reconciles_total", "Groups looked at"),
            duration: Histogram::with_opts(HistogramOpts::new(
                "igra_operator_reconcile_duration_seconds",
                "One look at one group",
            ))
            .expect(STATIC),
            errors: counts("errors_total", "Failed reconciles", "class"),
            writes: counts("writes_total", "Objects written or deleted", "kind"),
            status_writes: count("status_writes_total", "Statuses written"),
            watch_errors: counts("watch_errors_total", "Watches that broke and were started again", "kind"),
        };
        metrics.register();
        metrics
    }

    fn register(&self) {
        let Self { registry, leader, reconciles, duration, errors, writes, status_writes, watch_errors } =
            self;
        let collectors: [Box<dyn Collector>; 7] = [
            Box::new(leader.clone()),
            Box::new(reconciles.clone()),
            Box::new(duration.clone()),
            Box::new(errors.clone()),
            Box::new(writes.clone()),
            Box::new(status_writes.clone()),
            Box::new(watch_errors.clone()),
        ];
        for collector in collectors {
            registry.register(collector).expect(STATIC);
        }
        for class in Class::ALL {
            errors.with_label_values(&[class.as_str()]);
        }
        for kind in Kind::ALL {
            writes.with_label_values(&[kind.as_str()]);
        }
    }

    pub fn error(&self, class: Class) {
        self.errors.with_label_values(&[class.as_str()]).inc();
    }

    pub fn write(&self, kind: Kind) {
        self.writes.with_label_values(&[kind.as_str()]).inc();
    }

    pub fn watch_error(&self, kind: &'static str) {
        self.watch_errors.with_label_values(&[kind]).inc();
    }

    /// All metrics in the text format of Prometheus.
    pub fn text(&self, Facts { running, refused }: &Facts) -> String {
        let mut families = self.registry.gather();
        families.extend(by_group("signers_running", "Signers of a group that run in this cluster", running));
        families.extend(by_group("group_refused", "Whether the group or its policy is invalid", refused));
        let mut text = Vec::new();
        // This fails only for a family without metrics, and there is none.
        let _ = TextEncoder::new().encode(&families, &mut text);
        String::from_utf8_lossy(&text).into_owned()
    }
}

/// A gauge that is made anew for each reader, so that it never shows a group that was deleted.
fn by_group(name: &str, help: &str, values: &ByGroup) -> Vec<MetricFamily> {
    if values.is_empty() {
        return Vec::new();
    }
    let opts = Opts::new(format!("igra_operator_{name}"), help);
    let gauge = IntGaugeVec::new(opts, &["namespace", "group"]).expect(STATIC);
    for ((namespace, group), value) in values {
        gauge.with_label_values(&[namespace, group]).set(*value);
    }
    gauge.collect()
}

const STATIC: &str = "the names of metrics are valid and unique";
