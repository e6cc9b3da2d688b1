apiVersion: v1
kind: Pod
metadata:
  name: {{ include "igra-operator.name" $ }}-check
  namespace: {{ .Release.Namespace }}
  annotations: {helm.sh/hook: test}
spec:
  restartPolicy: Never
  {{- include "igra-operator.pod" . | nindent 2 }}
  containers:
  - name: check
    {{- include "igra-operator.container" . | nindent 4 }}
    args:
    - check
    {{- include "igra-operator.reach" . | nindent 4 }}
