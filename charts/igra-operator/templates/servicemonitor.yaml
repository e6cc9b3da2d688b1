{{- if .Values.serviceMonitor.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "igra-operator.name" . }}-metrics
  namespace: {{ .Release.Namespace }}
  labels: {{- include "igra-operator.labels" . | nindent 4 }}
spec:
  selector: {{- include "igra-operator.selector" . | nindent 4 }}
  ports:
  - {name: admin, port: 8081, targetPort: admin, protocol: TCP}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "igra-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "igra-operator.labelsWith" (dict "root" . "more" .Values.serviceMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "igra-operator.selector" . | nindent 6 }}
  endpoints:
  - port: admin
    path: /metrics
    interval: {{ .Values.serviceMonitor.interval | default "30s" }}
    relabelings: [{targetLabel: job, replacement: igra-operator}]
{{- if not .Values.podMonitor.enabled }}
{{- include "igra-operator.monitors" (dict "root" . "kind" "ServiceMonitor" "monitor" .Values.serviceMonitor "endpoints" "endpoints") }}
{{- end }}
{{- end }}
