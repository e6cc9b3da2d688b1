{{/* The start of an admission policy for the StatefulSets that the operator writes, with the validations that hold for
members and companions alike. Takes root, account and isCompanion. */}}
{{- define "igra-operator.podBounds" }}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == '{{ .account }}'
  # Only a companion's name ends like this. The name also fixes the pod's service account and PVC.
  - name: member-or-companion
    expression: object.metadata.name.matches('--[a-z0-9]+$') == {{ .isCompanion }}
  # Stopping a member must work whatever its pod looks like.
  - name: not-only-stopping
    expression: oldObject == null || object.spec.replicas != 0 || object.spec.template != oldObject.spec.template
  variables:
  - {name: pod, expression: dyn(object.spec.template.spec)}
  - {name: container, expression: "variables.pod.containers[0]"}
  validations:
  - message: a StatefulSet may have only one pod, with one container
    expression: >-
      object.spec.replicas <= 1 && size(variables.pod.containers) == 1 && !has(variables.pod.initContainers)
  - message: the image must be signerImage or one of signerImages in the values of the operator's chart
    expression: >-
      variables.container.image in {{ toJson (prepend .root.Values.signerImages .root.Values.signerImage) }}
  - message: hooks and probes may run no other command, and may contact no other host
    expression: >-
      !has(variables.container.lifecycle) && ['startupProbe', 'livenessProbe', 'readinessProbe'].all(p,
      !(p in variables.container) || has(variables.container[p].httpGet) && !has(variables.container[p].httpGet.host))
  - message: volumes and the termination message must be at their usual paths
    expression: >-
      variables.container.terminationMessagePath == '/dev/termination-log' &&
      variables.container.?volumeMounts.orValue([]).all(m, !has(m.subPath) && !has(m.subPathExpr) &&
      m.mountPath == (m.name == 'data' ? '/var/lib/igra' : m.name == 'tmp' ? '/tmp' : '/etc/igra/' + m.name))
  - message: the pod may not change DNS resolution, because the owners identify Kaspa nodes by host name
    expression: >-
      !has(variables.pod.hostAliases) && !has(variables.pod.dnsConfig) && variables.pod.dnsPolicy == 'ClusterFirst'
  - message: the pod may have no privileges, no service account token and no access to its Kubernetes node
    expression: >-
      !variables.pod.?automountServiceAccountToken.orValue(true) &&
      variables.pod.?serviceAccountName.orValue('') == object.metadata.name &&
      !has(variables.pod.hostNetwork) && !has(variables.pod.hostPID) && !has(variables.pod.hostIPC) &&
      variables.container.?ports.orValue([]).all(p, !has(p.hostPort)) &&
      variables.pod.?securityContext.?runAsNonRoot.orValue(false) &&
      size(variables.container.securityContext) == 3 && variables.container.securityContext.readOnlyRootFilesystem &&
      !variables.container.securityContext.allowPrivilegeEscalation &&
      !has(variables.container.securityContext.capabilities.add)
{{- end -}}
