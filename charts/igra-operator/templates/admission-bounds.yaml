{{- /*
Anybody who may write a StatefulSet can mount any key of its namespace in any program. These policies hold the operator's
account to the pods that operator/src/group builds. The operator's tests run under them.
*/}}
{{- if .Values.admission.operatorBounds }}
{{- $account := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "igra-operator.name" .) }}
{{- include "igra-operator.admission" (dict "root" . "name" "signer-pods") }}
{{- include "igra-operator.podBounds" (dict "root" . "account" $account "isCompanion" false) }}
  - message: the container may run no other command than the signer
    expression: >-
      !has(variables.container.command) &&
      variables.container.?args.orValue([]) == ['run', '--config', '/etc/igra/config/config.yaml']
  - message: the container may have no other environment variables than the signer's own, and none from a Secret
    expression: >-
      !has(variables.container.envFrom) && variables.container.?env.orValue([]).all(e,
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
      v.name == 'vault' ? has(v.projected) :
      v.name == 'tokens' && v.?secret.?items.orValue([]).map(i, i.key) == ['tokens.yaml'])
  # The API server accepts no token with such an audience.
  - message: the volume vault may hold only one service account token, for an igra audience and for 600 seconds
    expression: >-
      variables.pod.?volumes.orValue([]).all(v, v.name != 'vault' ||
      v.?projected.?sources.orValue([]).map(s, s.?serviceAccountToken.?audience.orValue('').startsWith('igra:') &&
      s.serviceAccountToken.expirationSeconds == 600 && s.serviceAccountToken.path == 'token') == [true])

{{- /* A companion gets fixed keys of the Secret with its own name. Of other Secrets it gets only certificates, and the refill
job also its key. */}}
{{- $keys := toJson (list "ALLOW" "ORIGIN_RPC" "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" "AWS_SESSION_TOKEN" "AWS_REGION"
  "AWS_ENDPOINT_URL" "AWS_ENDPOINT_URL_STS" "AWS_PROXY_URL" "AWS_CHECKSUM_ALGORITHM" "AWS_SERVER_SIDE_ENCRYPTION" "AWS_SSE_KMS_KEY_ID"
  "AWS_SSE_BUCKET_KEY_ENABLED" "AWS_VIRTUAL_HOSTED_STYLE_REQUEST") }}
{{- include "igra-operator.admission" (dict "root" . "name" "companion-pods") }}
{{- include "igra-operator.podBounds" (dict "root" . "account" $account "isCompanion" true) }}
  - message: a companion may run no other command than that of its kind
    expression: >-
      {'backup': ['igra', 'backup'], 'relayer': ['igra', 'relay'], 'forwarder': ['igra', 'deposits', 'forward'],
      'reserve': ['igra', 'reserve', 'run']}[?object.metadata.name.find('[a-z0-9]+$')] ==
      optional.of(variables.container.?command.orValue([]))
  - message: a companion may have no other arguments than its usual flags, with files at their usual paths
    expression: >-
      variables.container.?args.orValue([]).all(a,
      a in ['--access=/etc/igra/access', '--member-cert=/etc/igra/tls/tls.crt', '--config=/etc/igra/config/group.yaml',
      '--policy=/etc/igra/config/grouppolicy.yaml', '--state=/var/lib/igra/relay.json', '--require-proofs',
      '--key=/etc/igra/refill/refill.key'] ||
      a.matches('^--(to=s3|checkpoints=(https?|s3|gs))://') ||
      a.find('^--[a-z-]+=') in ['--url=', '--metrics=', '--keep=', '--every=', '--accounts=', '--node=', '--expect-address=',
      '--mailbox=', '--tree-hook=', '--sender=', '--destination=', '--from-block=', '--depth=', '--calls-per-second=',
      '--max-blocks=', '--poll=', '--dismiss=', '--allowed-by='])
  - message: a companion must check its settings against its Secret
    expression: >-
      ('--allowed-by=' + object.metadata.name) in variables.container.?args.orValue([])
  # A region becomes part of a host name.
  - message: a companion may have no other environment variables than its usual ones, and none from another Secret than its own
    expression: >-
      !has(variables.container.envFrom) && variables.container.?env.orValue([]).all(e,
      has(e.valueFrom) ?
      e.name in {{ $keys }} &&
      e.valueFrom.?secretKeyRef.?key.orValue('') == e.name &&
      e.valueFrom.secretKeyRef.name == object.metadata.name :
      e.name == 'AWS_CA_BUNDLE' ? e.?value.orValue('') == '/etc/igra/config/s3-ca.crt' :
      e.name == 'AWS_WEB_IDENTITY_TOKEN_FILE' ? e.?value.orValue('') == '/etc/igra/identity/token' :
      e.name == 'IGRA_KEY_PASSPHRASE_FILE' ? e.?value.orValue('') == '/etc/igra/refill/refill.password' :
      e.name == 'AWS_REGION' ? e.?value.orValue('').matches('^[-_a-zA-Z0-9]+$') :
      e.name in ['AWS_ENDPOINT_URL_S3', 'AWS_CHECKSUM_ALGORITHM', 'AWS_ROLE_ARN'])
  # The kubelet would replace $(NAME) with a credential, for example inside a URL. $$ stands for a plain $.
  - message: a companion's arguments and values may not refer to a variable
    expression: >-
      (variables.container.?args.orValue([]) + variables.container.?env.orValue([]).map(e, e.?value.orValue('')))
      .all(text, !text.replace('$$', '').contains('$('))
  - message: a companion may have no other volumes than its configuration, variables, API token, certificates, AWS token, /tmp and own PVC, and the refill job its key
    expression: >-
      !has(object.spec.volumeClaimTemplates) && variables.pod.?volumes.orValue([]).all(v,
      v.name == 'config' ? v.?configMap.?name.orValue('') == object.metadata.name :
      v.name == 'data' ? v.?persistentVolumeClaim.?claimName.orValue('') == object.metadata.name :
      v.name == 'access' ? v.?secret.?items.orValue([]).map(i, i.key) == ['api.token'] &&
      v.secret.secretName == object.metadata.name :
      v.name == 'variables' ? size(v.?secret.?items.orValue([])) > 0 && v.secret.secretName == object.metadata.name &&
      v.secret.items.all(i, i.key in {{ $keys }}) :
      v.name == 'refill' ? object.metadata.name.endsWith('--reserve') &&
      v.?secret.?items.orValue([]).map(i, i.key + ' ' + i.path) == ['refill.key refill.key', 'refill.password refill.password'] :
      v.name == 'tls' ? v.?secret.?items.orValue([]).map(i, i.key) == ['tls.crt', 'ca.crt'] :
      v.name == 'identity' ?
      v.?projected.?sources.orValue([]).map(s, s.?serviceAccountToken.?audience.orValue('')) == ['sts.amazonaws.com'] :
      v.name == 'tmp' && has(v.emptyDir))
  - message: a companion may not have the labels of a member, by which Services and NetworkPolicies select signers
    expression: >-
      object.spec.template.metadata.labels[?'app.kubernetes.io/name'].orValue('') == 'igra-companion' &&
      !('igra.dev/member' in object.spec.template.metadata.labels)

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
