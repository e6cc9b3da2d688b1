{{- if gt (int .Values.replicas) 1 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "igra-operator.name" $ }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "igra-operator.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "igra-operator.selector" . | nindent 6 }}
{{- end }}
