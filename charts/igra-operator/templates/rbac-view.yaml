{{- /* Only reading is added to the usual roles of a namespace, because whoever edits these resources can move money. */}}
{{- if and .Values.crds.enabled (empty .Values.watchNamespaces) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "igra-operator.name" . }}-view
  {{- $aggregated := dict "rbac.authorization.k8s.io/aggregate-to-view" "true" }}
  labels: {{- include "igra-operator.labelsWith" (dict "root" . "more" $aggregated) | nindent 4 }}
rules:
- apiGroups: [igra.dev]
  resources: [signergroups, grouppolicies, paymentrequests]
  verbs: [get, list, watch]
{{- end }}
