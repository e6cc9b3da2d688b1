//! The operator's own metrics, `igra_operator_*`. The values of labels come only from our enums and from the names of
//! groups.

pub(crate) mod fleet;

use prometheus::{
    Histogram, IntCounter, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry, TextEncoder,
    core::Collector, proto::MetricFamily,
};

use self::fleet::{ByGroup, FleetMetrics};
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
    pub(crate) fn new() -> Self {
        let registry = Registry::new();
        let count = |name, help| registered(&registry, IntCounter::with_opts(opts(name, help)));
        let counts =
            |name, help, label: &str| registered(&registry, IntCounterVec::new(opts(name, help), &[label]));
        let leader = IntGauge::with_opts(opts(
            "leader",
            "1 on the replica that manages the groups, and 0 on a standby.",
        ));
        let duration = Histogram::with_opts(
            opts("reconcile_duration_seconds", "Histogram of the time taken to reconcile one SignerGroup.")
                .into(),
        );
        let metrics = Self {
            leader: registered(&registry, leader),
            reconciles: count("reconciles_total", "Reconciliations of SignerGroups."),
            duration: registered(&registry, duration),
            errors: counts("errors_total", "Failed reconciliations, by `class` of error.", "class"),
            writes: counts("writes_total", "Kubernetes objects written or deleted, by `kind`.", "kind"),
            status_writes: count(
                "status_writes_total",
                "Status updates written to SignerGroups, GroupPolicies and PaymentRequests.",
            ),
            watch_errors: counts(
                "watch_errors_total",
                "Watches that failed and were restarted, by `kind`.",
                "kind",
            ),
            registry,
        };
        for class in Class::ALL {
            metrics.errors.with_label_values(&[class.as_str()]);
        }
        for kind in Kind::ALL {
            metrics.writes.with_label_values(&[kind.as_str()]);
        }
        metrics
    }

    pub(crate) fn error(&self, class: Class) {
        self.errors.with_label_values(&[class.as_str()]).inc();
    }

    pub(crate) fn write(&self, kind: Kind) {
        self.writes.with_label_values(&[kind.as_str()]).inc();
    }

    pub(crate) fn watch_error(&self, kind: &'static str) {
        self.watch_errors.with_label_values(&[kind]).inc();
    }

    /// All metrics in the text format of Prometheus.
    pub(crate) fn text(
        &self,
        FleetMetrics { running, refused, suspended, companions }: &FleetMetrics,
    ) -> String {
        let mut families = self.registry.gather();
        families.extend(by_group(
            "signers_running",
            "Signers that are running in this cluster, by `namespace` and `group`. Absent if all of them are \
             suspended.",
            running,
        ));
        families.extend(by_group(
            "group_refused",
            "1 if the operator rejects the SignerGroup or its GroupPolicy, by `namespace` and `group`.",
            refused,
        ));
        families.extend(by_group(
            "group_suspended",
            "1 if all local members are suspended, by `namespace` and `group`.",
            suspended,
        ));
        let ready = opts(
            "companion_ready",
            "1 if the companion's condition is True, by `namespace`, `group` and `companion`. Absent while \
             the group is suspended.",
        );
        let ready = IntGaugeVec::new(ready, &["namespace", "group", "companion"]).expect(STATIC);
        for (group, role, is_ready) in companions {
            ready
                .with_label_values(&[&group.namespace, &group.name, &role.to_string()])
                .set((*is_ready).into());
        }
        if !companions.is_empty() {
            families.extend(ready.collect());
        }
        // This fails only for a family without metrics, and there is none.
        TextEncoder::new().encode_to_string(&families).unwrap_or_default()
    }
}

fn registered<M: Collector + Clone + 'static>(registry: &Registry, metric: prometheus::Result<M>) -> M {
    let metric = metric.expect(STATIC);
    registry.register(Box::new(metric.clone())).expect(STATIC);
    metric
}

/// A gauge that is made anew for each reader, so that it never shows a group that was deleted.
fn by_group(name: &str, help: &str, values: &ByGroup) -> Vec<MetricFamily> {
    if values.is_empty() {
        return Vec::new();
    }
    let gauge = IntGaugeVec::new(opts(name, help), &["namespace", "group"]).expect(STATIC);
    for (group, value) in values {
        gauge.with_label_values(&[&group.namespace, &group.name]).set(*value);
    }
    gauge.collect()
}

fn opts(name: &str, help: &str) -> Opts {
    Opts::new(format!("igra_operator_{name}"), help)
}

const STATIC: &str = "the names of metrics are valid and unique";
