{{- if .Values.dashboards.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "igra-operator.name" . }}-dashboards
  namespace: {{ .Release.Namespace }}
  labels: {{- include "igra-operator.labelsWith" (dict "root" . "more" .Values.dashboards.labels) | nindent 4 }}
data:
  {{- range $file, $_ := .Files.Glob "monitoring/dashboards/*.json" }}
  igra-{{ base $file }}: |
    {{- $.Files.Get $file | nindent 4 }}
  {{- end }}
{{- end }}
