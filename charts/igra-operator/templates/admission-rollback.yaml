{{- /*
An older definition makes the API server erase the fields that it lacks, and an early operator ignores them. Either way a
limit would vanish. The charts that `helm rollback` goes back to may lack this guard, so helm must keep it.

Both signs are inside lists that an update replaces as a whole. A label would survive the rollback of all around it.
*/}}
{{- if or .Values.crds.enabled .Values.admission.deletionGuards .Values.admission.operatorBounds }}
{{- $keep := .Values.crds.keep }}
{{- $release := printf "%s.%s" (include "igra-operator.name" .) .Release.Namespace }}
{{- $way := "Before you roll back, read docs/guides/upgrade.md. To accept this risk, first run: kubectl delete validatingadmissionpolicybinding" }}
{{- include "igra-operator.admission" (dict "root" . "name" "older-definition" "keep" $keep) }}
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: [apiextensions.k8s.io]
      apiVersions: [v1]
      resources: [customresourcedefinitions]
      resourceNames: [signergroups.igra.dev, grouppolicies.igra.dev, paymentrequests.igra.dev]
      operations: [UPDATE]
  variables:
  # The description of a schema ends with the number of its fields, which only grows. Without one, it counts as 0.
  - name: fields
    expression: >-
      [oldObject, object].map(it, it.spec.versions[0].schema.openAPIV3Schema.?description.orValue(''))
      .map(text, int('0' + string(text).find('[0-9]+ fields$').split(' ')[0]))
  validations:
  - expression: variables.fields[1] >= variables.fields[0]
    reason: Forbidden
    message: >-
      this CRD is older than the installed one, so the API server would erase the fields that it does not define,
      including policy limits. {{ $way }} older-definition.{{ $release }}

{{- include "igra-operator.admission" (dict "root" . "name" "older-operator" "keep" $keep) }}
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: [apps]
      apiVersions: [v1]
      resources: [deployments]
      resourceNames: [{{ include "igra-operator.name" . }}]
      operations: [CREATE, UPDATE]
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
  matchConditions:
  # An older operator still runs while this chart is being installed over it, and it may be scaled or deleted.
  - name: new-or-strict
    expression: >-
      oldObject == null ||
      oldObject.spec.template.spec.containers.exists(it, '--refuse-unknown-fields' in it.?args.orValue([]))
  validations:
  - expression: object.spec.template.spec.containers.exists(it, '--refuse-unknown-fields' in it.?args.orValue([]))
    reason: Forbidden
    message: >-
      this older operator ignores GroupPolicy fields that it does not know, so their limits would not be enforced.
      {{ $way }} older-operator.{{ $release }}
{{- end }}
