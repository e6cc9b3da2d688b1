{{- /*
A guard on the group alone is not enough. Deleting its namespace destroys Secrets and claims even if the group stays, and
deleting the definition removes all groups without asking any guard.
*/}}
{{- if .Values.admission.deletionGuards }}
{{- $keep := .Values.crds.keep }}
{{- $confirmation := "metadata.?annotations[?'igra.dev/confirm-delete'].orValue('')" }}
{{- include "igra-operator.admission" (dict "root" . "name" "delete-group" "keep" $keep) }}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [igra.dev], apiVersions: ["*"], resources: [signergroups], operations: [DELETE]}
  validations:
  - expression: oldObject.{{ $confirmation }} == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('deleting this SignerGroup would stop its signers; its key Secrets and PVCs would be kept. ' +
      'To confirm, first run: kubectl annotate signergroup %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, request.namespace, oldObject.metadata.name])

{{- $groups := "{selector: {}, parameterNotFoundAction: Allow}" }}
{{- include "igra-operator.admission" (dict "root" . "name" "delete-namespace" "keep" $keep "paramRef" $groups) }}
spec:
  # With Fail, no namespace of the cluster could be deleted while the definition of SignerGroup is missing.
  failurePolicy: Ignore
  paramKind: {apiVersion: igra.dev/v1alpha1, kind: SignerGroup}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
  - expression: >-
      params.{{ $confirmation }} == params.metadata.name &&
      oldObject.{{ $confirmation }} == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('deleting this namespace would destroy the keys and PVCs of SignerGroup %s (balance: %s). ' +
      'Without key backups, its funds would be lost. To confirm, first run: ' +
      'kubectl annotate signergroup %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s && ' +
      'kubectl annotate namespace %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([params.metadata.name, params.?status.?balance.orValue('unknown'), params.metadata.name,
      oldObject.metadata.name, params.metadata.name, oldObject.metadata.name, oldObject.metadata.name])

{{- $claims := "{selector: {matchLabels: {app.kubernetes.io/managed-by: igra-operator}}, parameterNotFoundAction: Allow}" }}
{{- include "igra-operator.admission" (dict "root" . "name" "delete-volumes" "keep" $keep "paramRef" $claims) }}
spec:
  # This one guards the namespace after its group is deleted.
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: PersistentVolumeClaim}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
  - expression: oldObject.{{ $confirmation }} == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('deleting this namespace would destroy the keys and PVCs of Igra signers. ' +
      'Without key backups, the funds of their group would be lost. ' +
      'To confirm, first run: kubectl annotate namespace %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, oldObject.metadata.name])

{{- include "igra-operator.admission" (dict "root" . "name" "delete-chains" "keep" $keep) }}
spec:
  matchConstraints:
    objectSelector:
      matchLabels: {igra.dev/kaspa-chain: "true"}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
  - expression: oldObject.{{ $confirmation }} == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('deleting this namespace would destroy the chains of Kaspa nodes. Their group cannot pay until new nodes have synced. ' +
      'To confirm, first run: kubectl annotate namespace %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, oldObject.metadata.name])

{{- include "igra-operator.admission" (dict "root" . "name" "delete-keys" "keep" $keep) }}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [DELETE]}
  matchConditions:
  - name: made-by-igra
    expression: oldObject.metadata.?annotations[?'igra.dev/public-key'].hasValue()
  validations:
  - expression: >-
      oldObject.{{ $confirmation }} == oldObject.metadata.name ||
      namespaceObject.status.phase == 'Terminating'
    reason: Forbidden
    messageExpression: >-
      ('this Secret holds the keys of a member, which can only be restored from a key backup. ' +
      'To confirm, first run: kubectl annotate secret %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, request.namespace, oldObject.metadata.name])

{{- include "igra-operator.admission" (dict "root" . "name" "delete-secrets" "keep" $keep "paramRef" $groups) }}
spec:
  # With Fail, no Secret of the cluster could be deleted while the definition of SignerGroup is missing.
  failurePolicy: Ignore
  paramKind: {apiVersion: igra.dev/v1alpha1, kind: SignerGroup}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [DELETE]}
  variables:
  - name: name
    expression: oldObject.metadata.name
  # An issuer such as cert-manager replaces a certificate that is deleted.
  - name: isNeeded
    expression: >-
      variables.name == params.spec.api.?tokensSecretRef.?name.orValue('') ||
      variables.name == params.spec.api.?tlsSecretRef.?name.orValue('') &&
      oldObject.metadata.?annotations[?'igra.dev/self-signed'].hasValue() ||
      ['backup', 'relayer', 'forwarder', 'reserve'].exists(companion,
      companion in params.spec && variables.name == params.metadata.name + '--' + companion)
  validations:
  - expression: >-
      !variables.isNeeded || oldObject.{{ $confirmation }} == variables.name ||
      namespaceObject.status.phase == 'Terminating'
    reason: Forbidden
    messageExpression: >-
      ('the pods of SignerGroup %s cannot restart without this Secret. ' +
      'To confirm, first run: kubectl annotate secret %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([params.metadata.name, variables.name, request.namespace, variables.name])

{{- include "igra-operator.admission" (dict "root" . "name" "delete-database" "keep" $keep) }}
spec:
  matchConstraints:
    objectSelector:
      matchLabels: {app.kubernetes.io/managed-by: igra-operator}
      matchExpressions: [{key: igra.dev/member, operator: Exists}]
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [persistentvolumeclaims], operations: [DELETE]}
  matchConditions:
  - name: has-a-volume
    expression: oldObject.spec.?volumeName.orValue('') != ''
  validations:
  - expression: >-
      oldObject.{{ $confirmation }} == oldObject.metadata.name ||
      namespaceObject.status.phase == 'Terminating'
    reason: Forbidden
    messageExpression: >-
      ('this PVC holds the database of a member, with its halts, freezes, cancels and audit log. ' +
      'To confirm, first run: kubectl annotate pvc %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, request.namespace, oldObject.metadata.name])

{{- if $keep }}
{{- include "igra-operator.admission" (dict "root" . "name" "delete-definition" "keep" $keep) }}
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: [apiextensions.k8s.io]
      apiVersions: [v1]
      resources: [customresourcedefinitions]
      resourceNames: [signergroups.igra.dev, grouppolicies.igra.dev]
      operations: [DELETE]
  validations:
  - expression: oldObject.{{ $confirmation }} == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('deleting this CRD would delete all objects of its kind in all namespaces. To confirm, first run: ' +
      'kubectl annotate crd %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, oldObject.metadata.name])
{{- end }}
{{- end }}
