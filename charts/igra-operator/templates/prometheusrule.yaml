{{- if .Values.prometheusRule.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "igra-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "igra-operator.labelsWith" (dict "root" . "more" .Values.prometheusRule.labels) | nindent 4 }}
spec:
  {{- .Files.Get "monitoring/rules.yaml" | nindent 2 }}
{{- end }}
