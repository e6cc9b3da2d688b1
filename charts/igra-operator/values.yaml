image:
  # The operator's image. Images under igra.dev/ are never pulled: see Images in the chart's README.
  repository: igra.dev/operator
  # The tag of the operator's image. Defaults to the chart's appVersion.
  tag: ""
  # The pull policy of the operator's image: Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
# Pull secrets for the operator's image. A SignerGroup sets its own in spec.pod.imagePullSecrets.
imagePullSecrets: []

# The default signer image, for SignerGroups that do not set spec.image.
signerImage: igra.dev/signer:0.5.0
# Additional images that a SignerGroup may set in spec.image. A signer can read its member's keys, so the operator
# rejects any other image.
signerImages: []

# Restricts the operator and its permissions to these namespaces, which must exist. Empty means all namespaces.
watchNamespaces: []
# The number of operator replicas. One is elected leader, and the others stand by.
replicas: 2
# The Kubernetes groups that may read the operator's Lease, by which igra status sees that the operator has stopped.
leaseReaders: []

crds:
  # Installs and upgrades Igra's three CRDs. Enable this in only one Helm release per cluster.
  enabled: true
  # Keeps the CRDs, and the admission policies against deletion and rollback and for Kaspa nodes, when the chart is
  # uninstalled. If false, uninstalling the chart deletes every SignerGroup.
  keep: true

admission:
  # Installs admission policies that require the annotation igra.dev/confirm-delete before a SignerGroup, its
  # Secrets, its members' PVCs, its namespace, or the SignerGroup or GroupPolicy CRD can be deleted.
  deletionGuards: true
  # Installs admission policies that restrict the operator's service account. It can then write only objects that belong
  # to a SignerGroup, and only pods that run an allowed signer image with the standard volumes.
  operatorBounds: true
  # Installs an admission policy that makes a rollout of the Kaspa nodes from igra init respect their
  # PodDisruptionBudget. It is omitted if crds.enabled, deletionGuards and operatorBounds are all false.
  nodeGuard: true

networkPolicy:
  # Installs a NetworkPolicy for the operator. It allows egress only to signer and companion pods, for health checks
  # and PaymentRequests, and to the DNS and API server ports of any host.
  enabled: true
  # The ports on which the Kubernetes API server itself listens. To find them, run kubectl get endpointslice kubernetes
  # -n default.
  apiServerPorts: [443, 6443, 8443, 16443]

# The operator's log format: json or text.
logFormat: json
# The operator's log level, or a filter such as info,igra_operator=debug.
logLevel: info

resources:
  # The resource requests of each operator replica. On a busy Kubernetes node, the CPU request sets the operator's share,
  # and with too small a share the leader cannot renew its Lease in time.
  requests: {cpu: 250m, memory: 32Mi}
  # The resource limits of each operator replica. Memory use grows with the number of groups and pods: see
  # docs/performance.md.
  limits: {memory: 128Mi}
# Schedules the operator only on Kubernetes nodes with these labels.
nodeSelector: {}
# The tolerations of the operator's pods.
tolerations: []
# The PriorityClass of the operator's pods.
priorityClassName: ""
# The affinity of the operator's pods.
affinity: {}
# The topology spread constraints of the operator's pods. By default, the replicas prefer different Kubernetes nodes. A
# constraint without labelSelector selects the operator's pods.
topologySpreadConstraints: []
# The security context of the operator's pods, merged over defaults that meet the restricted Pod Security Standard. The
# image runs as user 65532.
securityContext: {}
# The security context of the operator's container, merged over defaults that meet the restricted Pod Security Standard
# and make the root file system read-only.
containerSecurityContext: {}

# Labels for all of the chart's objects except the CRDs.
commonLabels: {}
# Labels for the operator's pods.
podLabels: {}
# Annotations for the operator's pods.
podAnnotations: {}
# Annotations for the operator's Deployment.
deploymentAnnotations: {}

serviceMonitor:
  # Creates ServiceMonitors for the operator and for the signers and companions of all managed groups. Requires the
  # Prometheus operator.
  enabled: false
  # The labels by which your Prometheus selects the ServiceMonitors.
  labels: {}
  # The scrape interval.
  interval: 30s

podMonitor:
  # Scrapes signers and companions with PodMonitors instead of ServiceMonitors. Requires the Prometheus operator.
  enabled: false
  # The labels by which your Prometheus selects the PodMonitor.
  labels: {}
  # The scrape interval.
  interval: 30s

prometheusRule:
  # Creates a PrometheusRule with Igra's alerts. Requires the Prometheus operator.
  enabled: false
  # The labels by which your Prometheus selects the PrometheusRule.
  labels: {}
  # The URL at which your team reads docs/runbook.md. Each alert then has a `runbook_url` that leads to its section.
  runbookUrl: ""

dashboards:
  # Creates a ConfigMap with the Grafana dashboards.
  enabled: false
  # The labels by which the dashboard sidecar of the Grafana chart finds the ConfigMap.
  labels: {grafana_dashboard: "1"}
