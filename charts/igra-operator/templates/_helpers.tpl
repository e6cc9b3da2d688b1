{{/* All objects are named after the release, so that two releases in one namespace do not conflict. */}}
{{- define "igra-operator.name" -}}
{{- if contains .Chart.Name .Release.Name -}}
{{ .Release.Name | trunc 52 | trimSuffix "-" }}
{{- else -}}
{{ printf "%s-operator" .Release.Name | trunc 52 | trimSuffix "-" }}
{{- end -}}
{{- end -}}

{{- define "igra-operator.selector" -}}
app.kubernetes.io/name: igra-operator
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "igra-operator.ownLabels" -}}
{{ include "igra-operator.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* The labels of an object. Takes root, and the user's labels for this object as more. Selectors need ours, so they win. */}}
{{- define "igra-operator.labelsWith" -}}
{{- $own := include "igra-operator.ownLabels" .root | fromYaml }}
{{- merge $own (.more | default dict) (.root.Values.commonLabels | default dict) | toYaml }}
{{- end -}}

{{- define "igra-operator.labels" -}}
{{ include "igra-operator.labelsWith" (dict "root" .) }}
{{- end -}}

{{/* A security context. Takes our settings as usual, and the user's as given. The defaults are not in values.yaml, because
an upgrade with --reuse-values would lack them. */}}
{{- define "igra-operator.security" -}}
securityContext: {{ mergeOverwrite .usual (.given | default dict) | toJson }}
{{- end -}}

{{/* The operator and its test run in the same kind of pod. */}}
{{- define "igra-operator.pod" -}}
serviceAccountName: {{ include "igra-operator.name" . }}
automountServiceAccountToken: true
enableServiceLinks: false
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- /* The image names its user, and OpenShift chooses another one. */}}
{{- $usual := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{ include "igra-operator.security" (dict "usual" $usual "given" .Values.securityContext) }}
{{- range $field := list "nodeSelector" "affinity" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Not empty for an image that is loaded by hand. That domain is not ours, so nothing is pulled from it. */}}
{{- define "igra-operator.isLocal" -}}
{{ if hasPrefix "igra.dev/" . }}yes{{ end }}
{{- end -}}

{{- define "igra-operator.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ include "igra-operator.isLocal" .Values.image.repository | empty | ternary .Values.image.pullPolicy "Never" }}
resources: {{- toYaml .Values.resources | nindent 2 }}
{{- $usual := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
{{ include "igra-operator.security" (dict "usual" $usual "given" .Values.containerSecurityContext) }}
{{- end -}}

{{- define "igra-operator.reach" -}}
- --lease={{ .Release.Namespace }}/{{ include "igra-operator.name" . }}
{{- range .Values.watchNamespaces }}
- --watch-namespace={{ . }}
{{- end }}
{{- end -}}

{{/* The monitors of the signers and of the companions. Takes root, kind, its values as monitor, and the name of its list as
endpoints. Alerts and dashboards need the labels that are set here. */}}
{{- define "igra-operator.monitors" -}}
{{- range $pod := list "signer" "companion" }}
---
apiVersion: monitoring.coreos.com/v1
kind: {{ $.kind }}
metadata:
  name: {{ include "igra-operator.name" $.root }}-{{ $pod }}s
  namespace: {{ $.root.Release.Namespace }}
  labels: {{- include "igra-operator.labelsWith" (dict "root" $.root "more" $.monitor.labels) | nindent 4 }}
spec:
  {{- with $.root.Values.watchNamespaces }}
  namespaceSelector: {matchNames: {{ toJson . }}}
  {{- else }}
  namespaceSelector: {any: true}
  {{- end }}
  selector:
    matchLabels: {app.kubernetes.io/name: igra-{{ $pod }}}
  {{ $.endpoints }}:
  - port: admin
    path: /metrics
    interval: {{ $.monitor.interval | default "30s" }}
    relabelings:
    - {sourceLabels: [__meta_kubernetes_pod_label_igra_dev_group], targetLabel: group}
    {{- if eq $pod "signer" }}
    - {sourceLabels: [__meta_kubernetes_pod_label_igra_dev_member], targetLabel: member}
    - {targetLabel: job, replacement: igra-signer}
    {{- else }}
    - {sourceLabels: [__meta_kubernetes_pod_label_igra_dev_companion], targetLabel: job, replacement: igra-$1}
    - {sourceLabels: [job], regex: igra-relayer, targetLabel: job, replacement: igra-relay}
    {{- end }}
{{- end }}
{{- end -}}

{{/* The binding of an admission policy, and the head of the policy. Takes root, name, keep and paramRef. */}}
{{- define "igra-operator.admission" -}}
{{- $name := printf "%s.%s.%s" .name (include "igra-operator.name" .root) .root.Release.Namespace }}
{{- range $kind := list "ValidatingAdmissionPolicyBinding" "ValidatingAdmissionPolicy" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  labels: {{- include "igra-operator.labels" $.root | nindent 4 }}
  {{- if $.keep }}
  annotations: {helm.sh/resource-policy: keep}
  {{- end }}
{{- if hasSuffix "Binding" $kind }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  {{- with $.paramRef }}
  paramRef: {{ . }}
  {{- end }}
{{- end }}
{{- end }}
{{- end -}}
