# Adds metrics scraping, alerts and dashboards to the defaults. Requires the Prometheus operator.
serviceMonitor: {enabled: true}
podMonitor: {enabled: true}
prometheusRule: {enabled: true}
dashboards: {enabled: true}
