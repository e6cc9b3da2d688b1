{{- /*
The StatefulSet controller ignores PodDisruptionBudgets. With parallel pods it waits only for those with a higher ordinal, so
after a revert in the middle of a rollout it would delete a ready Kaspa node while another still catches up.

An upgrade with --reuse-values lacks the switch. A release without any other policy may lack the permission to create one.
Helm keeps the binding, because an API server never restarts its cache of a parameter's kind (kubernetes#130887).
*/}}
{{- $isOn := ne (toString .Values.admission.nodeGuard) "false" }}
{{- if and $isOn (or .Values.crds.enabled .Values.admission.deletionGuards .Values.admission.operatorBounds) }}
{{- $budget := "{name: kaspad, parameterNotFoundAction: Allow}" }}
{{- include "igra-operator.admission" (dict "root" . "name" "kaspa-nodes" "keep" .Values.crds.keep "paramRef" $budget) }}
spec:
  # With Fail, nobody could delete these pods while the API server cannot read PodDisruptionBudgets.
  failurePolicy: Ignore
  paramKind: {apiVersion: policy/v1, kind: PodDisruptionBudget}
  matchConstraints:
    objectSelector:
      matchLabels: {igra.dev/kaspa-node: "true"}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
  matchConditions:
  # Without --use-service-account-credentials, all controllers share one user. Then the garbage collector and the
  # namespace controller differ by their propagation policy.
  - name: statefulset-controller
    expression: >-
      request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller' ||
      request.userInfo.username == 'system:kube-controller-manager' && !has(request.options.propagationPolicy)
  # A pod without a grace period is checked twice, and by the second time the budget may count it as gone.
  - name: not-terminating
    expression: "!has(oldObject.metadata.deletionTimestamp)"
  - name: ready
    expression: oldObject.status.?conditions.orValue([]).exists(it, it.type == 'Ready' && it.status == 'True')
  variables:
  - name: isCurrent
    expression: params.status.?observedGeneration.orValue(0) == params.metadata.generation
  # The budget of a StatefulSet without replicas allows no disruption.
  - name: isScaledAway
    expression: int(oldObject.metadata.labels['apps.kubernetes.io/pod-index']) >= params.status.expectedPods
  validations:
  - expression: variables.isCurrent && (params.status.disruptionsAllowed > 0 || variables.isScaledAway)
    reason: Forbidden
    messageExpression: >-
      ('this Kaspa node is ready, and the PodDisruptionBudget kaspad allows no disruption. ' +
      'The StatefulSet continues when the other nodes are ready. If one of them never becomes ready, ' +
      'find it with kubectl get pods -n %s, and replace it with: kubectl delete pod -n %s NAME')
      .format([request.namespace, request.namespace])
{{- end }}
