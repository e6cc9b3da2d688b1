{{- /*
Anybody who may write a StatefulSet can mount any key of its namespace in any program. These policies hold the operator's
account to the pods that operator/src/group/build/set.rs builds. The operator's tests run under them.
*/}}
{{- if .Values.admission.operatorBounds }}
{{- $account := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "igra-operator.name" .) }}
{{- include "igra-operator.admission" (dict "root" . "name" "signer-pods") }}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == '{{ $account }}'
  # Stopping a member must work whatever its pod looks like.
  - name: not-only-stopping
    expression: oldObject == null || object.spec.replicas != 0 || object.spec.template != oldObject.spec.template
  variables:
  - {name: pod, expression: dyn(object.spec.template.spec)}
  - {name: signer, expression: "variables.pod.containers[0]"}
  validations:
  - message: a member may have only one pod, with one container
    expression: >-
      object.spec.replicas <= 1 && size(variables.pod.containers) == 1 && !has(variables.pod.initContainers)
  - message: the image must be signerImage or one of signerImages in the values of the operator's chart
    expression: >-
      variables.signer.image in {{ toJson (prepend .Values.signerImages .Values.signerImage) }}
  - message: the container may run no other command than the signer
    expression: >-
      !has(variables.signer.command) && !has(variables.signer.lifecycle) &&
      variables.signer.?args.orValue([]) == ['run', '--config', '/etc/igra/config/config.yaml'] &&
      !variables.signer.?startupProbe.?exec.hasValue() && !variables.signer.?livenessProbe.?exec.hasValue() &&
      !variables.signer.?readinessProbe.?exec.hasValue()
  - message: the container may have no other environment variables than the signer's own, and none from a Secret
    expression: >-
      !has(variables.signer.envFrom) && variables.signer.?env.orValue([]).all(e,
      e.name in ['IGRA_LOG_SETTINGS_FILE', 'IGRA_VOLUME_ID'] &&
      (!has(e.valueFrom) || has(e.valueFrom.configMapKeyRef)))
  - message: the pod may have no other volumes than its configuration, keys, tokens, TLS certificate and own PVC
    expression: >-
      !has(object.spec.volumeClaimTemplates) && variables.pod.?volumes.orValue([]).all(v,
      v.name == 'config' ? has(v.projected) && v.projected.sources.all(s, has(s.configMap)) :
      v.name == 'data' ? v.?persistentVolumeClaim.?claimName.orValue('') == object.metadata.name :
      v.name == 'keys' ? v.?secret.?items.orValue([]).map(i, i.key) == ['signing.key', 'transport.key'] :
      v.name == 'password' ? v.?secret.?items.orValue([]).map(i, i.key) == ['key.password'] :
      v.name == 'tls' ? v.?secret.?items.orValue([]).map(i, i.key) == ['tls.crt', 'tls.key'] :
      v.name == 'tokens' && v.?secret.?items.orValue([]).map(i, i.key) == ['tokens.yaml'])
  - message: volumes and the termination message must be at their usual paths
    expression: >-
      variables.signer.terminationMessagePath == '/dev/termination-log' &&
      variables.signer.?volumeMounts.orValue([]).all(m, !has(m.subPath) && !has(m.subPathExpr) &&
      m.mountPath == (m.name == 'data' ? '/var/lib/igra' : '/etc/igra/' + m.name))
  - message: the pod may not change DNS resolution, because the owners identify Kaspa nodes by host name
    expression: >-
      !has(variables.pod.hostAliases) && !has(variables.pod.dnsConfig) && variables.pod.dnsPolicy == 'ClusterFirst'
  - message: the pod may have no privileges, no service account token and no access to its Kubernetes node
    expression: >-
      !variables.pod.?automountServiceAccountToken.orValue(true) &&
      variables.pod.?serviceAccountName.orValue('') == object.metadata.name &&
      !has(variables.pod.hostNetwork) && !has(variables.pod.hostPID) && !has(variables.pod.hostIPC) &&
      variables.signer.?ports.orValue([]).all(p, !has(p.hostPort)) &&
      variables.pod.?securityContext.?runAsNonRoot.orValue(false) &&
      size(variables.signer.securityContext) == 3 && variables.signer.securityContext.readOnlyRootFilesystem &&
      !variables.signer.securityContext.allowPrivilegeEscalation &&
      !has(variables.signer.securityContext.capabilities.add)

{{- include "igra-operator.admission" (dict "root" . "name" "own-objects") }}
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: ["", apps, policy, networking.k8s.io]
      apiVersions: [v1]
      resources: [configmaps, services, serviceaccounts, statefulsets, poddisruptionbudgets, networkpolicies]
      operations: [CREATE, UPDATE, DELETE]
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == '{{ $account }}'
  validations:
  - message: the operator may change only objects that belong to a SignerGroup
    expression: >-
      [dyn(object), dyn(oldObject)].all(o, o == null ||
      o.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'igra-operator' ||
      o.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind == 'SignerGroup'))

{{- include "igra-operator.admission" (dict "root" . "name" "own-claims") }}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [persistentvolumeclaims], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == '{{ $account }}'
  validations:
  - message: the operator may not change the owner references of a PVC, because a PVC is deleted with its owner
    expression: >-
      object.metadata.?ownerReferences.orValue([]) ==
      (oldObject == null ? [] : oldObject.metadata.?ownerReferences.orValue([]))
  - message: the operator may not set the dataSource, dataSourceRef or volumeName of a PVC
    expression: >-
      oldObject == null ? !has(object.spec.dataSource) && !has(object.spec.dataSourceRef) && !has(object.spec.volumeName) :
      object.spec.?volumeName == oldObject.spec.?volumeName
{{- end }}
