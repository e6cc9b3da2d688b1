{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "igra-operator.name" $ }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "igra-operator.labels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "igra-operator.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
  - ports: [{port: admin, protocol: TCP}]
  egress:
  - ports:
    - {port: 53, protocol: UDP}
    - {port: 53, protocol: TCP}
    - {port: 5353, protocol: UDP}
    {{- range .Values.networkPolicy.apiServerPorts }}
    - {port: {{ . }}, protocol: TCP}
    {{- end }}
  # Each group chooses the port of its API. Cilium drops a rule with a named port if another pod gives the name another
  # number. A signer has no other TCP ports than these two.
  - ports: [{protocol: TCP}]
    to:
    - namespaceSelector: {}
      podSelector:
        matchLabels: {app.kubernetes.io/name: igra-signer}
  - ports: [{port: 9090, protocol: TCP}]
    to:
    - namespaceSelector: {}
      podSelector:
        matchLabels: {app.kubernetes.io/name: igra-companion}
{{- end }}
