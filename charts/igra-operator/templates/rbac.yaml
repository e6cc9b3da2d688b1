{{- /* The operator has no right on Secrets. admission-bounds.yaml keeps it from reaching them through a pod. */}}
{{- $kind := ternary "ClusterRole" "Role" (empty .Values.watchNamespaces) }}
{{- range $namespace := .Values.watchNamespaces | default (list "") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ include "igra-operator.name" $ }}
  {{- with $namespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels: {{- include "igra-operator.labels" $ | nindent 4 }}
rules:
- apiGroups: [igra.dev]
  resources: [signergroups]
  verbs: [get, list, watch]
- apiGroups: [igra.dev]
  resources: [grouppolicies, paymentrequests]
  verbs: [list, watch]
- apiGroups: [igra.dev]
  resources: [signergroups/status, grouppolicies/status, paymentrequests/status]
  verbs: [patch]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [services, configmaps, serviceaccounts]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
# The operator must not delete a claim, because it holds a signer's promises.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, create, patch]
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
# To restart members with new settings, one at a time.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create]
# To say why a claim gets no volume.
- apiGroups: [""]
  resources: [events]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ include "igra-operator.name" $ }}
  {{- with $namespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels: {{- include "igra-operator.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ include "igra-operator.name" $ }}
subjects:
- kind: ServiceAccount
  name: {{ include "igra-operator.name" $ }}
  namespace: {{ $.Release.Namespace }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "igra-operator.name" $ }}-election
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "igra-operator.labels" $ | nindent 4 }}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [{{ include "igra-operator.name" $ }}]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "igra-operator.name" $ }}-election
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "igra-operator.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "igra-operator.name" $ }}-election
subjects:
- kind: ServiceAccount
  name: {{ include "igra-operator.name" $ }}
  namespace: {{ $.Release.Namespace }}
