{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "igra-operator.name" . }}-signers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "igra-operator.labelsWith" (dict "root" . "more" .Values.podMonitor.labels) | nindent 4 }}
spec:
  {{- include "igra-operator.signers" (dict "root" . "monitor" .Values.podMonitor "endpoints" "podMetricsEndpoints") | nindent 2 }}
{{- end }}
