# The configuration of a Prometheus in the cluster, if you do not use the Prometheus operator. It finds the signers and
# companions of all SignerGroups, and the Igra operator, by the labels and ports of their pods. Its service account needs
# the right to get, list and watch pods.
#
# Alerts and dashboards need the labels that are set here: job, namespace, group and member. The chart's PodMonitor sets
# the same ones.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [rules.yaml]

# To send notifications, name your Alertmanager. ../samples/alertmanager.yaml has a configuration for it.
# alerting:
#   alertmanagers:
#   - static_configs: [{targets: ["alertmanager:9093"]}]

scrape_configs:
- job_name: igra-signer
  kubernetes_sd_configs: [{role: pod}]
  relabel_configs:
  # A pod has a target for each of its ports; metrics are on the port "admin".
  - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name, __meta_kubernetes_pod_container_port_name]
    regex: igra-signer;admin
    action: keep
  - source_labels: [__meta_kubernetes_pod_phase]
    regex: Succeeded|Failed
    action: drop
  - {source_labels: [__meta_kubernetes_namespace], target_label: namespace}
  - {source_labels: [__meta_kubernetes_pod_label_igra_dev_group], target_label: group}
  - {source_labels: [__meta_kubernetes_pod_label_igra_dev_member], target_label: member}
  - {source_labels: [__meta_kubernetes_pod_name], target_label: pod}

- job_name: igra-companion
  kubernetes_sd_configs: [{role: pod}]
  relabel_configs:
  - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name, __meta_kubernetes_pod_container_port_name]
    regex: igra-companion;admin
    action: keep
  - {source_labels: [__meta_kubernetes_namespace], target_label: namespace}
  - {source_labels: [__meta_kubernetes_pod_label_igra_dev_group], target_label: group}
  - {source_labels: [__meta_kubernetes_pod_name], target_label: pod}
  - {source_labels: [__meta_kubernetes_pod_label_igra_dev_companion], target_label: job, replacement: igra-$1}
  - {source_labels: [job], regex: igra-relayer, target_label: job, replacement: igra-relay}

- job_name: igra-operator
  kubernetes_sd_configs: [{role: pod}]
  relabel_configs:
  - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name, __meta_kubernetes_pod_container_port_name]
    regex: igra-operator;admin
    action: keep
  - {source_labels: [__meta_kubernetes_namespace], target_label: namespace}
  - {source_labels: [__meta_kubernetes_pod_name], target_label: pod}
