{{- if .Values.crds.enabled }}
# Written by `igra-operator crds`; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
  name: signergroups.igra.dev
spec:
  group: igra.dev
  names:
    categories:
    - igra
    kind: SignerGroup
    plural: signergroups
    shortNames:
    - sg
    singular: signergroup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.network
      name: Network
      type: string
    - description: signatures that a payment needs, of all members
      jsonPath: .status.threshold
      name: Threshold
      type: string
    - description: ready members, of all members that this cluster runs
      jsonPath: .status.readyMembers
      name: Members
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.balance
      name: Balance
      type: string
    - jsonPath: .status.policyInForce
      name: Policy
      type: string
    - jsonPath: .status.address
      name: Address
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.quorum
      name: Quorum
      priority: 1
      type: integer
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: An m-of-n Kaspa multisig wallet and its signers. This version has 435 fields
        properties:
          metadata:
            properties:
              name:
                maxLength: 36
                pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                type: string
            type: object
          spec:
            description: An m-of-n Kaspa multisig wallet and its signers.
            properties:
              api:
                description: 'The HTTP API of the members, and the Service in front of them. Set either `tokensSecretRef` or `auth: none`.'
                properties:
                  auth:
                    description: With `none`, everyone who can reach the port may call the API. Set either this or `tokensSecretRef`.
                    enum:
                    - none
                    type: string
                  port:
                    default: 8080
                    description: The port of the API, at the Service and at the pods.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                    x-kubernetes-validations:
                    - message: 9090 is the port of health and metrics
                      rule: self != 9090
                  rateLimit:
                    description: |-
                      How many requests each member answers from one client address. Halts, other admin commands, payment requests and
                      reads count separately. By default 10 a second, and 20 at once.
                    properties:
                      burst:
                        description: Requests at once.
                        format: int64
                        maximum: 1000000
                        minimum: 1
                        type: integer
                      perSecond:
                        description: Requests a second in the long run.
                        format: int64
                        maximum: 1000000
                        minimum: 1
                        type: integer
                    required:
                    - burst
                    - perSecond
                    type: object
                  tlsSecretRef:
                    description: A Secret of the type `kubernetes.io/tls`. With it, clients must use TLS. A renewed certificate needs no restart.
                    properties:
                      name:
                        description: The name of the object.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: a name has lower-case letters, digits, dashes and dots, and begins and ends with a letter or digit
                          rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    required:
                    - name
                    type: object
                  tokensSecretRef:
                    description: The Secret with the key `tokens.yaml`, which says who may call the API and for what.
                    properties:
                      name:
                        description: The name of the object.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: a name has lower-case letters, digits, dashes and dots, and begins and ends with a letter or digit
                          rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    required:
                    - name
                    type: object
                  trustedProxies:
                    description: |-
                      Networks of the proxies in front of the API, for example `10.0.0.0/8`. For requests from these networks, the
                      client's address is the one in `X-Forwarded-For`.
                    items:
                      maxLength: 43
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''a network is written as 10.0.0.0/8 or fd00::/8; wrong: %s''.format([self.filter(e, !isCIDR(e) || string(cidr(e)) != e)])'
                      rule: '!self.exists(e, !isCIDR(e) || string(cidr(e)) != e)'
                type: object
                x-kubernetes-validations:
                - message: 'set tokensSecretRef, or set auth: none if everyone who can reach the port may call the API'
                  rule: has(self.tokensSecretRef) != has(self.auth)
              audit:
                description: |-
                  Copies of each local member's audit log, on standard output or in files on its volume. After a change the
                  operator restarts the members one after another.
                properties:
                  files:
                    description: |-
                      While true, each member writes its audit log to daily files in `/var/lib/igra/audit` too. They are on its volume,
                      and stay there until you move them away.
                    type: boolean
                  stdout:
                    default: false
                    description: |-
                      While true, each member writes every entry of its audit log to standard output too, where the cluster's log
                      collector takes it. The entries say who was paid, how much, and who approved it.
                    type: boolean
                type: object
              depths:
                description: |-
                  How deep in the chain a transaction must be before it counts. Cannot be changed, because members with different
                  depths could pay an event twice. By default `coin` is 100, `deposit` and `settled` are 1000, and `final` is
                  36000. The chain grows by about ten a second.
                properties:
                  coin:
                    description: The depth at which the group may spend its own change.
                    format: int64
                    maximum: 1000000000
                    minimum: 0
                    type: integer
                  deposit:
                    description: The depth at which the group may spend a coin that came from outside.
                    format: int64
                    maximum: 1000000000
                    minimum: 0
                    type: integer
                  final:
                    description: The depth at which nothing is expected to undo a transaction any more. On mainnet at least 36000.
                    format: int64
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                  settled:
                    description: The depth at which an accepted payment is reported as settled.
                    format: int64
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                required:
                - coin
                - deposit
                - final
                - settled
                type: object
                x-kubernetes-validations:
                - message: depths must satisfy coin <= settled <= final and deposit <= final
                  rule: self.coin <= self.settled && self.settled <= self.final && self.deposit <= self.final
              expectedAddress:
                description: The address that the group must have. If its keys give another one, the group is invalid and gets no pods.
                maxLength: 90
                type: string
              gossip:
                default:
                  port: 31120
                description: The messages between the members.
                properties:
                  expose:
                    description: Gives each local member a Service through which members in other clusters reach it.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations of the Services, for example for a cloud's load balancer.
                        type: object
                      loadBalancerSourceRanges:
                        description: The networks that a load balancer lets in. By default all.
                        items:
                          maxLength: 43
                          type: string
                        maxItems: 16
                        type: array
                        x-kubernetes-validations:
                        - messageExpression: '''a network is written as 10.0.0.0/8 or fd00::/8; wrong: %s''.format([self.filter(e, !isCIDR(e) || string(cidr(e)) != e)])'
                          rule: '!self.exists(e, !isCIDR(e) || string(cidr(e)) != e)'
                      type:
                        description: The type of the Services.
                        enum:
                        - LoadBalancer
                        - NodePort
                        type: string
                    required:
                    - type
                    type: object
                  port:
                    default: 31120
                    description: The UDP port of each local member.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                type: object
              image:
                description: |-
                  The signer's image. It gets the members' keys, so it must be one that the operator was installed with:
                  `signerImage` or one of `signerImages` in the chart's values. By default `signerImage`.
                maxLength: 512
                minLength: 1
                type: string
              imagePullPolicy:
                description: The `imagePullPolicy` of the signer's container. An image under `igra.dev/` is never pulled.
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              kaspaNode:
                description: The Kaspa node of all local members that do not name their own.
                properties:
                  endpoints:
                    description: Endpoints, as `grpc://host:port`. With several of them, the signer prefers the healthiest.
                    items:
                      maxLength: 268
                      type: string
                    maxItems: 8
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''an endpoint is grpc://host:port; wrong: %s''.format([self.filter(e, !e.matches(''^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$''))])'
                      rule: self.all(e, e.matches('^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$'))
                required:
                - endpoints
                type: object
              log:
                description: The log of each local member. A change takes effect within about a minute, without a restart.
                properties:
                  format:
                    description: '`json` writes JSON objects, `text` writes lines for people. By default `json`.'
                    enum:
                    - json
                    - text
                    type: string
                  level:
                    description: The least important level that is logged. By default `info`.
                    enum:
                    - error
                    - warn
                    - info
                    - debug
                    - trace
                    type: string
                type: object
              members:
                description: |-
                  All members of the group, also those that other clusters run. The group's address depends on them, so they
                  cannot be added, removed or renamed.
                items:
                  description: One member of the group. This cluster or another one runs it.
                  properties:
                    local:
                      description: Set this if this cluster runs the member.
                      properties:
                        expose:
                          description: Settings of the Service that `gossip.expose` makes for this member.
                          properties:
                            annotations:
                              additionalProperties:
                                type: string
                              description: More annotations of this member's Service, for example its DNS name.
                              type: object
                            nodePort:
                              description: The port on the cluster's machines. By default Kubernetes chooses one.
                              format: int32
                              maximum: 65535
                              minimum: 1
                              type: integer
                          type: object
                        kaspaNode:
                          description: This member's Kaspa node, instead of the group's.
                          properties:
                            endpoints:
                              description: Endpoints, as `grpc://host:port`. With several of them, the signer prefers the healthiest.
                              items:
                                maxLength: 268
                                type: string
                              maxItems: 8
                              minItems: 1
                              type: array
                              x-kubernetes-list-type: set
                              x-kubernetes-validations:
                              - messageExpression: '''an endpoint is grpc://host:port; wrong: %s''.format([self.filter(e, !e.matches(''^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$''))])'
                                rule: self.all(e, e.matches('^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$'))
                          required:
                          - endpoints
                          type: object
                        keyPasswordSecretRef:
                          description: 'If `signing.key` is encrypted: the Secret that has its password under the key `key.password`.'
                          properties:
                            name:
                              description: The name of the object.
                              maxLength: 253
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - message: a name has lower-case letters, digits, dashes and dots, and begins and ends with a letter or digit
                                rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          required:
                          - name
                          type: object
                        keySecretRef:
                          description: |-
                            The Secret with this member's `signing.key` and `transport.key`. Each member needs its own Secret. Only the
                            member's pod mounts it, and the operator cannot read it.
                          properties:
                            name:
                              description: The name of the object.
                              maxLength: 253
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - message: a name has lower-case letters, digits, dashes and dots, and begins and ends with a letter or digit
                                rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          required:
                          - name
                          type: object
                        pod:
                          description: The fields in which this member's pod differs from the group's.
                          properties:
                            affinity:
                              description: See `kubectl explain pod.spec.affinity`. Without `podAntiAffinity`, members prefer different machines.
                              properties:
                                nodeAffinity:
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          preference:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                type: array
                                              matchFields:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                type: array
                                            type: object
                                          weight:
                                            format: int32
                                            type: integer
                                        required:
                                        - preference
                                        - weight
                                        type: object
                                      type: array
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      properties:
                                        nodeSelectorTerms:
                                          items:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                type: array
                                              matchFields:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                type: array
                                            type: object
                                          type: array
                                      required:
                                      - nodeSelectorTerms
                                      type: object
                                  type: object
                                podAffinity:
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          podAffinityTerm:
                                            properties:
                                              labelSelector:
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          type: array
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                    type: array
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    type: object
                                                type: object
                                              matchLabelKeys:
                                                items:
                                                  type: string
                                                type: array
                                              mismatchLabelKeys:
                                                items:
                                                  type: string
                                                type: array
                                              namespaceSelector:
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          type: array
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                    type: array
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    type: object
                                                type: object
                                              namespaces:
                                                items:
                                                  type: string
                                                type: array
                                              topologyKey:
                                                type: string
                                            required:
                                            - topologyKey
                                            type: object
                                          weight:
                                            format: int32
                                            type: integer
                                        required:
                                        - podAffinityTerm
                                        - weight
                                        type: object
                                      type: array
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          labelSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                          matchLabelKeys:
                                            items:
                                              type: string
                                            type: array
                                          mismatchLabelKeys:
                                            items:
                                              type: string
                                            type: array
                                          namespaceSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                          namespaces:
                                            items:
                                              type: string
                                            type: array
                                          topologyKey:
                                            type: string
                                        required:
                                        - topologyKey
                                        type: object
                                      type: array
                                  type: object
                                podAntiAffinity:
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          podAffinityTerm:
                                            properties:
                                              labelSelector:
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          type: array
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                    type: array
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    type: object
                                                type: object
                                              matchLabelKeys:
                                                items:
                                                  type: string
                                                type: array
                                              mismatchLabelKeys:
                                                items:
                                                  type: string
                                                type: array
                                              namespaceSelector:
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          type: array
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                    type: array
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    type: object
                                                type: object
                                              namespaces:
                                                items:
                                                  type: string
                                                type: array
                                              topologyKey:
                                                type: string
                                            required:
                                            - topologyKey
                                            type: object
                                          weight:
                                            format: int32
                                            type: integer
                                        required:
                                        - podAffinityTerm
                                        - weight
                                        type: object
                                      type: array
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          labelSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                          matchLabelKeys:
                                            items:
                                              type: string
                                            type: array
                                          mismatchLabelKeys:
                                            items:
                                              type: string
                                            type: array
                                          namespaceSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                          namespaces:
                                            items:
                                              type: string
                                            type: array
                                          topologyKey:
                                            type: string
                                        required:
                                        - topologyKey
                                        type: object
                                      type: array
                                  type: object
                              type: object
                            annotations:
                              additionalProperties:
                                type: string
                              description: More annotations for the pod.
                              type: object
                            imagePullSecrets:
                              description: Secrets with which the signer's image is pulled.
                              items:
                                properties:
                                  name:
                                    type: string
                                required:
                                - name
                                type: object
                              type: array
                            labels:
                              additionalProperties:
                                type: string
                              description: More labels for the pod.
                              type: object
                            nodeSelector:
                              additionalProperties:
                                type: string
                              description: The pod runs only on machines with these labels.
                              type: object
                            priorityClassName:
                              description: The PriorityClass of the pod.
                              type: string
                            securityContext:
                              description: The user and the groups of the pod. Without it, all are 65532. `{}` is only for platforms that choose them, such as OpenShift.
                              properties:
                                fsGroup:
                                  description: The group that may read the keys and write to the volume. By default `runAsGroup`, or `runAsUser`.
                                  format: int64
                                  maximum: 2147483647
                                  minimum: 0
                                  type: integer
                                runAsGroup:
                                  description: The group of the signer's process.
                                  format: int64
                                  maximum: 2147483647
                                  minimum: 0
                                  type: integer
                                runAsUser:
                                  description: The user of the signer's process.
                                  format: int64
                                  maximum: 2147483647
                                  minimum: 1
                                  type: integer
                              type: object
                            tolerations:
                              description: See `kubectl explain pod.spec.tolerations`.
                              items:
                                properties:
                                  effect:
                                    type: string
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  tolerationSeconds:
                                    format: int64
                                    type: integer
                                  value:
                                    type: string
                                type: object
                              type: array
                            topologySpreadConstraints:
                              description: See `kubectl explain pod.spec.topologySpreadConstraints`. By default members prefer different zones.
                              items:
                                properties:
                                  labelSelector:
                                    properties:
                                      matchExpressions:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              items:
                                                type: string
                                              type: array
                                          required:
                                          - key
                                          - operator
                                          type: object
                                        type: array
                                      matchLabels:
                                        additionalProperties:
                                          type: string
                                        type: object
                                    type: object
                                  matchLabelKeys:
                                    items:
                                      type: string
                                    type: array
                                  maxSkew:
                                    format: int32
                                    type: integer
                                  minDomains:
                                    format: int32
                                    type: integer
                                  nodeAffinityPolicy:
                                    type: string
                                  nodeTaintsPolicy:
                                    type: string
                                  topologyKey:
                                    type: string
                                  whenUnsatisfiable:
                                    type: string
                                required:
                                - maxSkew
                                - topologyKey
                                - whenUnsatisfiable
                                type: object
                              type: array
                          type: object
                        resources:
                          description: This member's resources, instead of the group's.
                          properties:
                            limits:
                              description: The most that the container may use.
                              properties:
                                cpu:
                                  description: For example `500m`, half of a core.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: cpu must be a positive quantity, for example 10Gi or 500m
                                    rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                                memory:
                                  description: For example `512Mi`.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: memory must be a positive quantity, for example 10Gi or 500m
                                    rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                              type: object
                            requests:
                              description: The amounts that are reserved for the container.
                              properties:
                                cpu:
                                  description: For example `500m`, half of a core.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: cpu must be a positive quantity, for example 10Gi or 500m
                                    rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                                memory:
                                  description: For example `512Mi`.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: memory must be a positive quantity, for example 10Gi or 500m
                                    rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                              type: object
                          type: object
                        storage:
                          description: The fields in which this member's volume differs from the group's.
                          properties:
                            accessMode:
                              description: The access mode of a new claim.
                              enum:
                              - ReadWriteOncePod
                              - ReadWriteOnce
                              type: string
                            size:
                              description: The size of the volume.
                              maxLength: 20
                              type: string
                              x-kubernetes-validations:
                              - message: size must be a positive quantity, for example 10Gi or 500m
                                rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                            storageClassName:
                              description: The storage class of a new claim.
                              maxLength: 253
                              minLength: 1
                              type: string
                          type: object
                        suspend:
                          default: false
                          description: While true, this member does not run.
                          type: boolean
                      required:
                      - keySecretRef
                      type: object
                    name:
                      description: 'The member''s name: lower-case letters and digits.'
                      maxLength: 15
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a member's name has lower-case letters and digits only
                        rule: self.matches('^[a-z0-9]+$')
                      - message: this name is reserved (api, gossip, node, policy)
                        rule: '!(self in [''api'', ''gossip'', ''node'', ''policy''])'
                    publicKey:
                      description: |-
                        The member's public signing key in lower-case hex: 64 digits (x-only) with schnorr, or 66 digits that start with
                        02 or 03 with ecdsa. Cannot be changed.
                      maxLength: 66
                      type: string
                      x-kubernetes-validations:
                      - message: 'publicKey must be lower-case hex: 64 digits (x-only, schnorr), or 66 starting with 02 or 03 (ecdsa)'
                        rule: self.matches('^(0[23])?[0-9a-f]{64}$')
                      - message: publicKey is immutable, because the group's address depends on it. If the group never had coins, delete it and its claims, and apply it again
                        reason: FieldValueForbidden
                        rule: self == oldSelf
                    remote:
                      description: Set this if another cluster runs the member.
                      properties:
                        addresses:
                          description: Addresses of the member's gossip port, as `host:port`. The host is a DNS name or an IP address.
                          items:
                            maxLength: 261
                            type: string
                          maxItems: 8
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: set
                          x-kubernetes-validations:
                          - messageExpression: '''an address is host:port, for example gamma.example.org:31120; wrong: %s''.format([self.filter(e, !e.matches(''^(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$''))])'
                            rule: self.all(e, e.matches('^(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$'))
                      required:
                      - addresses
                      type: object
                    transportId:
                      description: 'The member''s public key for gossip: 64 digits of lower-case hex. `igra join` prints it.'
                      maxLength: 64
                      type: string
                      x-kubernetes-validations:
                      - message: transportId must be 64 digits of lower-case hex
                        rule: self.matches('^[0-9a-f]{64}$')
                  required:
                  - name
                  - publicKey
                  - transportId
                  type: object
                  x-kubernetes-validations:
                  - messageExpression: '''member '' + self.name + (has(self.local) ? '' has both local and remote'' : '' has neither local nor remote'') + ''; exactly one is needed'''
                    rule: has(self.local) != has(self.remote)
                maxItems: 15
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - messageExpression: '''publicKey must differ between members; these share one: %s''.format([self.filter(m, !self.exists_one(o, o.publicKey == m.publicKey)).map(m, m.name)])'
                  reason: FieldValueInvalid
                  rule: self.all(m, self.exists_one(o, o.publicKey == m.publicKey))
                - messageExpression: '''transportId must differ between members; these share one: %s''.format([self.filter(m, !self.exists_one(o, o.transportId == m.transportId)).map(m, m.name)])'
                  reason: FieldValueInvalid
                  rule: self.all(m, self.exists_one(o, o.transportId == m.transportId))
                - message: members cannot be added, removed or renamed (the address depends on them); make a new group and migrate
                  reason: FieldValueForbidden
                  rule: size(self) == size(oldSelf) && self.all(m, oldSelf.exists(o, o.name == m.name))
              network:
                description: The Kaspa network of the wallet. Cannot be changed.
                enum:
                - mainnet
                - testnet-10
                - devnet
                - simnet
                type: string
                x-kubernetes-validations:
                - message: network is immutable, because the group's address depends on it. If the group never had coins, delete it and its claims, and apply it again
                  reason: FieldValueForbidden
                  rule: self == oldSelf
              networkPolicy:
                description: |-
                  The signers' NetworkPolicy. They may connect only to DNS, to the ports of their Kaspa nodes, and to each other.
                  If the group has remote members, the signers may also reach every UDP port and the API's TCP port of any host,
                  and every host may reach their gossip port.
                properties:
                  apiFrom:
                    description: The clients that may connect to the API, written as `from` in a NetworkPolicy. By default everybody.
                    items:
                      properties:
                        ipBlock:
                          properties:
                            cidr:
                              type: string
                            except:
                              items:
                                type: string
                              type: array
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                        podSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                      type: object
                    type: array
                  enabled:
                    description: With false, the group has no NetworkPolicy. By default true.
                    type: boolean
                  extraEgress:
                    description: |-
                      More connections that signers may open, written as `egress` in a NetworkPolicy. You need this if the Service of
                      a Kaspa node has another port than its pods.
                    items:
                      properties:
                        ports:
                          items:
                            properties:
                              endPort:
                                format: int32
                                type: integer
                              port:
                                x-kubernetes-int-or-string: true
                              protocol:
                                type: string
                            type: object
                          type: array
                        to:
                          items:
                            properties:
                              ipBlock:
                                properties:
                                  cidr:
                                    type: string
                                  except:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - cidr
                                type: object
                              namespaceSelector:
                                properties:
                                  matchExpressions:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          items:
                                            type: string
                                          type: array
                                      required:
                                      - key
                                      - operator
                                      type: object
                                    type: array
                                  matchLabels:
                                    additionalProperties:
                                      type: string
                                    type: object
                                type: object
                              podSelector:
                                properties:
                                  matchExpressions:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          items:
                                            type: string
                                          type: array
                                      required:
                                      - key
                                      - operator
                                      type: object
                                    type: array
                                  matchLabels:
                                    additionalProperties:
                                      type: string
                                    type: object
                                type: object
                            type: object
                          type: array
                      type: object
                    type: array
                  metricsFrom:
                    description: The clients that may read health and metrics, besides the operator. By default everybody.
                    items:
                      properties:
                        ipBlock:
                          properties:
                            cidr:
                              type: string
                            except:
                              items:
                                type: string
                              type: array
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                        podSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                      type: object
                    type: array
                type: object
              paused:
                description: 'Deprecated: use the annotation `igra.dev/reconcile: disabled`, which does the same. `suspend` still stops members.'
                type: boolean
              pod:
                description: Settings of each local member's pod, for example on which machines it runs.
                properties:
                  affinity:
                    description: See `kubectl explain pod.spec.affinity`. Without `podAntiAffinity`, members prefer different machines.
                    properties:
                      nodeAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                preference:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                  type: object
                                weight:
                                  format: int32
                                  type: integer
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            properties:
                              nodeSelectorTerms:
                                items:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                  type: object
                                type: array
                            required:
                            - nodeSelectorTerms
                            type: object
                        type: object
                      podAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  format: int32
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                        type: object
                      podAntiAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  format: int32
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                        type: object
                    type: object
                  annotations:
                    additionalProperties:
                      type: string
                    description: More annotations for the pod.
                    type: object
                  imagePullSecrets:
                    description: Secrets with which the signer's image is pulled.
                    items:
                      properties:
                        name:
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                  labels:
                    additionalProperties:
                      type: string
                    description: More labels for the pod.
                    type: object
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: The pod runs only on machines with these labels.
                    type: object
                  priorityClassName:
                    description: The PriorityClass of the pod.
                    type: string
                  securityContext:
                    description: The user and the groups of the pod. Without it, all are 65532. `{}` is only for platforms that choose them, such as OpenShift.
                    properties:
                      fsGroup:
                        description: The group that may read the keys and write to the volume. By default `runAsGroup`, or `runAsUser`.
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      runAsGroup:
                        description: The group of the signer's process.
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      runAsUser:
                        description: The user of the signer's process.
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  tolerations:
                    description: See `kubectl explain pod.spec.tolerations`.
                    items:
                      properties:
                        effect:
                          type: string
                        key:
                          type: string
                        operator:
                          type: string
                        tolerationSeconds:
                          format: int64
                          type: integer
                        value:
                          type: string
                      type: object
                    type: array
                  topologySpreadConstraints:
                    description: See `kubectl explain pod.spec.topologySpreadConstraints`. By default members prefer different zones.
                    items:
                      properties:
                        labelSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                        matchLabelKeys:
                          items:
                            type: string
                          type: array
                        maxSkew:
                          format: int32
                          type: integer
                        minDomains:
                          format: int32
                          type: integer
                        nodeAffinityPolicy:
                          type: string
                        nodeTaintsPolicy:
                          type: string
                        topologyKey:
                          type: string
                        whenUnsatisfiable:
                          type: string
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                      type: object
                    type: array
                type: object
              policyRef:
                description: The GroupPolicy that the local members enforce. It is in the same namespace.
                properties:
                  name:
                    description: The name of the object.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: a name has lower-case letters, digits, dashes and dots, and begins and ends with a letter or digit
                      rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                required:
                - name
                type: object
              predecessor:
                description: |-
                  The group whose coins move to this one. The members of this group sign nothing until the coins have moved, and
                  they do not pay an event that the predecessor has paid. Cannot be added, changed or removed later.
                properties:
                  publicKeys:
                    description: The public signing keys of all members of that group, in any order.
                    items:
                      maxLength: 66
                      type: string
                    maxItems: 15
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''a public key is 64 digits of lower-case hex, or 66 starting with 02 or 03; wrong: %s''.format([self.filter(e, !e.matches(''^(0[23])?[0-9a-f]{64}$''))])'
                      rule: self.all(e, e.matches('^(0[23])?[0-9a-f]{64}$'))
                  scriptOrder:
                    description: 'If that group has a `scriptOrder`: the same public keys in that order.'
                    items:
                      maxLength: 66
                      type: string
                    maxItems: 15
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - messageExpression: '''a public key is 64 digits of lower-case hex, or 66 starting with 02 or 03; wrong: %s''.format([self.filter(e, !e.matches(''^(0[23])?[0-9a-f]{64}$''))])'
                      rule: self.all(e, e.matches('^(0[23])?[0-9a-f]{64}$'))
                  signatureScheme:
                    default: schnorr
                    description: The signature scheme of that wallet.
                    enum:
                    - schnorr
                    - ecdsa
                    type: string
                  threshold:
                    description: 'm: how many signatures its payments need.'
                    format: int32
                    maximum: 15
                    minimum: 1
                    type: integer
                required:
                - publicKeys
                - threshold
                type: object
              quorum:
                description: |-
                  q: how many members must approve a payment before anyone signs it. By default a bare majority, or the threshold
                  if that is larger. Cannot be changed.
                format: int32
                maximum: 15
                minimum: 1
                type: integer
              resources:
                description: |-
                  CPU and memory of each local member that has no `resources` of its own. By default a member requests `50m` of
                  CPU and `64Mi` of memory, and its memory is limited to `512Mi`.
                properties:
                  limits:
                    description: The most that the container may use.
                    properties:
                      cpu:
                        description: For example `500m`, half of a core.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: cpu must be a positive quantity, for example 10Gi or 500m
                          rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                      memory:
                        description: For example `512Mi`.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: memory must be a positive quantity, for example 10Gi or 500m
                          rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                    type: object
                  requests:
                    description: The amounts that are reserved for the container.
                    properties:
                      cpu:
                        description: For example `500m`, half of a core.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: cpu must be a positive quantity, for example 10Gi or 500m
                          rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                      memory:
                        description: For example `512Mi`.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: memory must be a positive quantity, for example 10Gi or 500m
                          rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                    type: object
                type: object
              restartRevision:
                description: Any text. When it changes, the members restart one after another, as after a change of their settings.
                type: string
              rollout:
                description: How new settings reach the members, which restart one after another.
                properties:
                  deadline:
                    description: |-
                      If a member is not ready this long after it restarted with new settings, the condition `Progressing` is False. The
                      next member waits for it in any case. By default `5m`.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: deadline is a duration, for example 30s, 90m, 24h or 1h30m
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                type: object
              scriptOrder:
                description: |-
                  For a wallet that exists already: the names of all members, in the order of their keys in its script. By default the
                  keys are sorted. The address depends on the order, so it cannot be added, changed or removed later.
                items:
                  maxLength: 15
                  type: string
                maxItems: 15
                type: array
                x-kubernetes-list-type: atomic
              signatureScheme:
                default: schnorr
                description: The signature scheme of the wallet. Signers support only `schnorr` so far. Cannot be changed.
                enum:
                - schnorr
                - ecdsa
                type: string
                x-kubernetes-validations:
                - message: signatureScheme is immutable, because the group's address depends on it. If the group never had coins, delete it and its claims, and apply it again
                  reason: FieldValueForbidden
                  rule: self == oldSelf
              storage:
                default:
                  accessMode: ReadWriteOncePod
                  size: 10Gi
                description: The volume of each local member.
                properties:
                  accessMode:
                    default: ReadWriteOncePod
                    description: |-
                      ReadWriteOncePod lets only one pod use the volume, and needs a storage driver that supports it. A claim that
                      exists keeps its mode.
                    enum:
                    - ReadWriteOncePod
                    - ReadWriteOnce
                    type: string
                  size:
                    default: 10Gi
                    description: |-
                      The size of the volume. It can grow if the storage class allows that. It never shrinks: a claim that is larger
                      already keeps its size.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: size must be a positive quantity, for example 10Gi or 500m
                      rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                  storageClassName:
                    description: The storage class of the volume. By default the cluster's default class. A claim that exists keeps its class.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
              suspend:
                default: false
                description: |-
                  While true, no local member runs. This also works if the group is invalid. When the last pod is gone,
                  the condition `Ready` has the reason `Suspended`.
                type: boolean
              threshold:
                description: 'm: how many signatures a payment needs. Cannot be changed.'
                format: int32
                maximum: 15
                minimum: 1
                type: integer
                x-kubernetes-validations:
                - message: threshold is immutable, because the group's address depends on it. If the group never had coins, delete it and its claims, and apply it again
                  reason: FieldValueForbidden
                  rule: self == oldSelf
            required:
            - api
            - members
            - network
            - policyRef
            - threshold
            type: object
            x-kubernetes-validations:
            - fieldPath: .threshold
              messageExpression: '''threshold %d is larger than the number of members, %d''.format([self.threshold, size(self.members)])'
              reason: FieldValueInvalid
              rule: self.threshold <= size(self.members)
            - fieldPath: .quorum
              messageExpression: '''quorum must be from %d to %d: at least the threshold and more than half of the members''.format([[self.threshold, size(self.members) / 2 + 1].max(), size(self.members)])'
              reason: FieldValueInvalid
              rule: '!has(self.quorum) || self.quorum >= self.threshold && self.quorum <= size(self.members) && 2 * self.quorum > size(self.members)'
            - fieldPath: .threshold
              message: mainnet needs a threshold of at least 2
              reason: FieldValueInvalid
              rule: self.network != 'mainnet' || self.threshold >= 2
            - fieldPath: .members
              message: publicKey must have 64 hex digits with schnorr, and 66 starting with 02 or 03 with ecdsa
              reason: FieldValueInvalid
              rule: 'self.members.all(m, m.publicKey.size() == (self.signatureScheme == ''schnorr'' ? 64 : 66))'
            - fieldPath: .members
              message: 'two members have keys that differ only in their first byte: one secret would count twice'
              reason: FieldValueInvalid
              rule: self.signatureScheme != 'ecdsa' || self.members.all(m, m.publicKey.size() != 66 || self.members.exists_one(o, o.publicKey.size() == 66 && o.publicKey.substring(2) == m.publicKey.substring(2)))
            - fieldPath: .quorum
              message: quorum is immutable
              reason: FieldValueForbidden
              rule: 'has(self.quorum) ? self.quorum == (has(oldSelf.quorum) ? oldSelf.quorum : [oldSelf.threshold, size(oldSelf.members) / 2 + 1].max()) : !has(oldSelf.quorum) || oldSelf.quorum == [oldSelf.threshold, size(oldSelf.members) / 2 + 1].max()'
            - fieldPath: .kaspaNode
              message: 'every local member needs a Kaspa node: its own, or the group''s'
              reason: FieldValueInvalid
              rule: has(self.kaspaNode) || self.members.all(m, !has(m.local) || has(m.local.kaspaNode))
            - fieldPath: .members
              messageExpression: '''every local member needs its own keySecretRef; these share one: %s''.format([self.members.filter(m, has(m.local) && !self.members.exists_one(o, has(o.local) && o.local.keySecretRef.name == m.local.keySecretRef.name)).map(m, m.name)])'
              reason: FieldValueInvalid
              rule: self.members.all(m, !has(m.local) || self.members.exists_one(o, has(o.local) && o.local.keySecretRef.name == m.local.keySecretRef.name))
            - fieldPath: .api.tokensSecretRef
              message: 'every pod mounts the tokens: they need a Secret that holds no member''s keys'
              reason: FieldValueInvalid
              rule: '!has(self.api.tokensSecretRef) || self.members.all(m, !has(m.local) || m.local.keySecretRef.name != self.api.tokensSecretRef.name)'
            - fieldPath: .depths
              message: depths are immutable
              reason: FieldValueForbidden
              rule: 'has(self.depths) ? (has(oldSelf.depths) ? self.depths == oldSelf.depths : self.depths.coin == 100 && self.depths.deposit == 1000 && self.depths.settled == 1000 && self.depths.final == 36000) : !has(oldSelf.depths) || oldSelf.depths.coin == 100 && oldSelf.depths.deposit == 1000 && oldSelf.depths.settled == 1000 && oldSelf.depths.final == 36000'
            - fieldPath: .predecessor
              message: predecessor is immutable
              reason: FieldValueForbidden
              rule: has(self.predecessor) == has(oldSelf.predecessor) && (!has(self.predecessor) || self.predecessor == oldSelf.predecessor)
            - fieldPath: .scriptOrder
              message: scriptOrder is immutable
              reason: FieldValueForbidden
              rule: has(self.scriptOrder) == has(oldSelf.scriptOrder) && (!has(self.scriptOrder) || self.scriptOrder == oldSelf.scriptOrder)
            - fieldPath: .scriptOrder
              message: scriptOrder must name each member exactly once
              reason: FieldValueInvalid
              rule: '!has(self.scriptOrder) || size(self.scriptOrder) == size(self.members) && self.members.all(m, m.name in self.scriptOrder)'
          status:
            description: The state of the group, as the operator sees it.
            properties:
              address:
                description: The group's Kaspa address. It is known before any pod runs.
                type: string
              balance:
                description: The group's coins as a local member saw them within the last minute, for example `12.5 KAS`.
                type: string
              conditions:
                description: The group's conditions, for example `Ready`.
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      type: string
                    observedGeneration:
                      format: int64
                      type: integer
                    reason:
                      type: string
                    status:
                      type: string
                    type:
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              groupId:
                description: The group's id, in hex. It is known before any pod runs.
                type: string
              knownSources:
                description: The names that the sources of its policies ever had. Members refuse the ids of a former source, also with new volumes.
                items:
                  type: string
                type: array
              members:
                description: One line for each local member.
                items:
                  description: The state of one local member, as its pod and its signer report it.
                  properties:
                    gossipAddress:
                      description: The address at which other clusters reach it, with `gossip.expose`. `NODE` stands for any machine of the cluster.
                      type: string
                    halted:
                      description: Whether its signer is halted.
                      type: boolean
                    message:
                      description: Why the member is not ready, or a warning about it.
                      type: string
                    name:
                      description: The member's name.
                      type: string
                    nodeLagMinutes:
                      description: The age of the last block that its Kaspa node showed, in whole minutes. Missing on simnet and devnet.
                      format: int64
                      minimum: 0
                      type: integer
                    policyHash:
                      description: A hash of the policy file that its signer enforces.
                      type: string
                    quarantined:
                      description: Whether its signer is in quarantine.
                      type: boolean
                    ready:
                      default: false
                      description: Whether the member's pod is ready.
                      type: boolean
                    settings:
                      description: How far new settings have come at a member.
                      enum:
                      - updated
                      - updating
                      - outdated
                      type: string
                    transportId:
                      description: The member's public key for gossip.
                      type: string
                    version:
                      description: The version of its signer.
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 15
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              observedGeneration:
                description: The generation of the specification that this status describes.
                format: int64
                type: integer
              policyInForce:
                description: The name and generation of the last policy that all local members enforced, for example `treasury@3`.
                type: string
              quorum:
                description: 'q: how many members must approve a payment.'
                format: int32
                maximum: 255
                minimum: 0
                type: integer
              readyMembers:
                description: How many of the local members are ready, for example `2/3`. Members in other clusters are not counted.
                type: string
              threshold:
                description: m and n, for example `2-of-3`.
                type: string
              tolerates:
                description: How many members may be stopped, and how many may lie. It follows from m, n and the quorum.
                properties:
                  lying:
                    description: How many members may lie without causing a second payment.
                    format: int32
                    maximum: 255
                    minimum: 0
                    type: integer
                  stopped:
                    description: How many members may be stopped while the group still pays.
                    format: int32
                    maximum: 255
                    minimum: 0
                    type: integer
                required:
                - lying
                - stopped
                type: object
            type: object
        required:
        - spec
        title: SignerGroup
        type: object
    selectableFields:
    - jsonPath: .spec.network
    - jsonPath: .spec.policyRef.name
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
