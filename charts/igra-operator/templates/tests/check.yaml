apiVersion: v1
kind: Pod
metadata:
  name: {{ include "igra-operator.name" $ }}-check
  namespace: {{ .Release.Namespace }}
  {{- /* Without our own labels, so that the operator's Service does not select it. */}}
  labels: {{ omit (merge (dict) (.Values.podLabels | default dict) (.Values.commonLabels | default dict)) "app.kubernetes.io/name" | toJson }}
  annotations: {{ merge (dict "helm.sh/hook" "test") (.Values.podAnnotations | default dict) | toJson }}
spec:
  restartPolicy: Never
  {{- include "igra-operator.pod" . | nindent 2 }}
  containers:
  - name: check
    {{- include "igra-operator.container" . | nindent 4 }}
    args:
    - check
    {{- include "igra-operator.reach" . | nindent 4 }}
