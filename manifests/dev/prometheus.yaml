# The Prometheus configuration for compose.yaml. In a cluster, use ../monitoring/prometheus.yaml, which discovers the
# signers and sets the same labels.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [rules.yaml]

scrape_configs:
- job_name: igra-signer
  static_configs:
  - {targets: ["alpha:9090"], labels: {namespace: dev, group: dev, member: alpha}}
  - {targets: ["beta:9090"], labels: {namespace: dev, group: dev, member: beta}}
  - {targets: ["gamma:9090"], labels: {namespace: dev, group: dev, member: gamma}}
