{{- if .Values.podMonitor.enabled }}
{{- include "igra-operator.monitors" (dict "root" . "kind" "PodMonitor" "monitor" .Values.podMonitor "endpoints" "podMetricsEndpoints") }}
{{- end }}
