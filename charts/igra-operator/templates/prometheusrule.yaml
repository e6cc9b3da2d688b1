{{- if .Values.prometheusRule.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "igra-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "igra-operator.labelsWith" (dict "root" . "more" .Values.prometheusRule.labels) | nindent 4 }}
spec:
  {{- $rules := .Files.Get "monitoring/rules.yaml" }}
  {{- with .Values.prometheusRule.runbookUrl }}
  {{- $both := printf "${0}\n${1}runbook_url: \"%s${2}\"" (replace "$" "$$" .) }}
  {{- $rules = regexReplaceAll "(?m)^( +)runbook: [^#\\n]+(#.+)$" $rules $both }}
  {{- end }}
  {{- $rules | nindent 2 }}
{{- end }}
