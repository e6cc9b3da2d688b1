{{- if .Values.podMonitor.enabled }}
# Finds the signers of all managed groups. Alerts and dashboards need the labels that are set here.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "igra-operator.name" . }}-signers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "igra-operator.labelsWith" (dict "root" . "more" .Values.podMonitor.labels) | nindent 4 }}
spec:
  {{- with .Values.watchNamespaces }}
  namespaceSelector: {matchNames: {{ toJson . }}}
  {{- else }}
  namespaceSelector: {any: true}
  {{- end }}
  selector:
    matchLabels: {app.kubernetes.io/name: igra-signer}
  podMetricsEndpoints:
  - port: admin
    path: /metrics
    interval: {{ .Values.podMonitor.interval | default "30s" }}
    relabelings:
    - {targetLabel: job, replacement: igra-signer}
    - {sourceLabels: [__meta_kubernetes_pod_label_igra_dev_group], targetLabel: group}
    - {sourceLabels: [__meta_kubernetes_pod_label_igra_dev_member], targetLabel: member}
{{- end }}
