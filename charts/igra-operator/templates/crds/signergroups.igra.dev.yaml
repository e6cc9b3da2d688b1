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
    - description: the signatures that a transaction needs, out of all members
      jsonPath: .status.threshold
      name: Threshold
      type: string
    - description: the ready members, out of all members in this cluster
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
    - description: whether the backups of spec.backup succeed
      jsonPath: .status.conditions[?(@.type=="BackupReady")].reason
      name: Backup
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
        description: An m-of-n Kaspa multisig wallet and its signers. This version has 526 fields
        properties:
          metadata:
            properties:
              name:
                maxLength: 36
                pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                type: string
            type: object
          spec:
            description: The desired state of an m-of-n Kaspa multisig wallet and of the signers that run its members.
            properties:
              acceptedRisks:
                description: |-
                  The items of `igra check` whose risk you accept. On mainnet, the operator creates no pod for a new group while
                  its manifests fail an item that is not listed here.
                items:
                  enum:
                  - group-size
                  - depths
                  - shared-nodes
                  - policy
                  - owners
                  - timelock
                  - administrators
                  - guardians
                  - spending-limit
                  - approvers
                  - large-payments
                  - tokens
                  - tls
                  - network-policy
                  - consolidation
                  - refill-job
                  - backups
                  - plain-keys
                  - image
                  type: string
                type: array
                x-kubernetes-list-type: set
              api:
                description: |-
                  The HTTP API of the members, and the Service `GROUP-api` in front of them. Set either `tokensSecretRef` or
                  `auth: none`.
                properties:
                  auth:
                    description: |-
                      Set to `none` to turn off token authentication, so that anyone who can reach the port may call the API. Set either
                      this field or `tokensSecretRef`.
                    enum:
                    - none
                    type: string
                  inheritServices:
                    description: |-
                      The names of earlier groups in this namespace whose Service `NAME-api` this group takes over, so that its
                      clients keep their URL after a move. This happens once this group can pay, and the group that has the Service
                      names a `successor` in its policy or is deleted. The Service gets this group's `port`. A client with one URL
                      per member, which is the default of Igra's packages, needs the new members' URLs instead.
                    items:
                      maxLength: 36
                      pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  port:
                    default: 8080
                    description: |-
                      The TCP port of the API, on both the Service and the pods. It cannot be 9090, which serves health checks and
                      metrics.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                    x-kubernetes-validations:
                    - message: port 9090 is reserved for health checks and metrics
                      rule: self != 9090
                  rateLimit:
                    description: |-
                      The rate limit that each member applies to each client address. Halts, other admin commands, payment requests
                      and reads are counted separately. Defaults to 10 requests per second with a burst of 20.
                    properties:
                      burst:
                        description: The number of requests that a client may send in one burst.
                        format: int64
                        maximum: 1000000
                        minimum: 1
                        type: integer
                      perSecond:
                        description: The sustained rate, in requests per second.
                        format: int64
                        maximum: 1000000
                        minimum: 1
                        type: integer
                    required:
                    - burst
                    - perSecond
                    type: object
                  tlsSecretRef:
                    description: |-
                      A Secret of type `kubernetes.io/tls` with the API's certificate and private key. If it is set, clients must use
                      TLS. Members load a renewed certificate without a restart.
                    properties:
                      name:
                        description: The name of the object, which must be in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                          rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    required:
                    - name
                    type: object
                  tokensSecretRef:
                    description: |-
                      The Secret whose key `tokens.yaml` defines the API tokens and their permissions. All pods of the group mount this
                      Secret, so it cannot be one that holds a member's keys.
                    properties:
                      name:
                        description: The name of the object, which must be in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                          rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    required:
                    - name
                    type: object
                  trustedProxies:
                    description: |-
                      The CIDR ranges of the proxies in front of the API, for example `10.0.0.0/8`. For a request from one of these
                      ranges, the member takes the client's address from the `X-Forwarded-For` header.
                    items:
                      maxLength: 43
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''a network must be a canonical CIDR such as 10.0.0.0/8 or fd00::/8; wrong: %s''.format([self.filter(e, !isCIDR(e) || string(cidr(e)) != e)])'
                      rule: '!self.exists(e, !isCIDR(e) || string(cidr(e)) != e)'
                type: object
                x-kubernetes-validations:
                - message: 'set tokensSecretRef, or set auth: none if everyone who can reach the port may call the API'
                  rule: has(self.tokensSecretRef) != has(self.auth)
              audit:
                description: |-
                  Where each local member writes copies of its audit log: to standard output, to files on its PVC, or both. A
                  change restarts the members one at a time.
                properties:
                  files:
                    description: |-
                      If true, each member also writes its audit log to daily files in `/var/lib/igra/audit`, on its PVC. The files
                      stay there until you remove them. Defaults to false.
                    type: boolean
                  stdout:
                    default: false
                    description: |-
                      If true, each member also writes every audit log entry to standard output, for the cluster's log collector. The
                      entries show who was paid, how much, and who approved the payment.
                    type: boolean
                type: object
              backup:
                description: |-
                  Backs the group up to an S3 bucket at a fixed interval, from the pod `GROUP--backup-0`. The condition
                  `BackupReady` shows whether the last backup succeeded. The Secret `GROUP--backup` holds the pod's credentials, and
                  its key `ALLOW` must permit `to`, `keep` and `every`.
                properties:
                  egressPorts:
                    description: |-
                      Additional TCP ports to which the pod's NetworkPolicy allows connections. List the port of any URL that is in a
                      Secret, because the operator cannot read it.
                    items:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    maxItems: 16
                    type: array
                  every:
                    description: |-
                      The time between two backups, for example `30m`. Keep it well below a Kaspa node's pruning window of about 30
                      hours. Defaults to `1h`.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: every must be a duration, for example 30s, 90m, 24h or 1h30m
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                  keep:
                    description: |-
                      How many of the latest backups to keep. The first backup of each hour is also kept, for `keep` times `every`. Each
                      contains the full payment history. Audit logs are never deleted. Defaults to 48.
                    format: int64
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  resources:
                    description: The CPU and memory requests and limits of the pod. The defaults are the same as for `spec.resources`.
                    properties:
                      limits:
                        description: The maximum CPU and memory that the container may use.
                        properties:
                          cpu:
                            description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cpu must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                          memory:
                            description: Memory as a Kubernetes quantity, for example `512Mi`.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: memory must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                        type: object
                      requests:
                        description: The CPU and memory that are reserved for the container.
                        properties:
                          cpu:
                            description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cpu must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                          memory:
                            description: Memory as a Kubernetes quantity, for example `512Mi`.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: memory must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                        type: object
                    type: object
                  s3:
                    description: The S3 server and the credentials for it.
                    properties:
                      ca:
                        description: The PEM certificate of the server's private CA. Public CAs are always trusted.
                        maxLength: 16384
                        minLength: 1
                        type: string
                      checksum:
                        description: Set to true to send a SHA-256 checksum with each upload, which a bucket with Object Lock requires.
                        type: boolean
                      endpoint:
                        description: The URL of a server other than Amazon's. Replaces `AWS_ENDPOINT_URL` of the Secret.
                        maxLength: 512
                        pattern: ^https?://[^\s@]+$
                        type: string
                      region:
                        description: The bucket's region. Replaces `AWS_REGION` of the Secret.
                        maxLength: 64
                        pattern: ^[-_a-zA-Z0-9]+$
                        type: string
                      roleArn:
                        description: |-
                          For workload identity, if the companion's Secret has no `AWS_ACCESS_KEY_ID`: the IAM role that the pod assumes
                          with a token of its ServiceAccount. The token's audience is `sts.amazonaws.com`.
                        maxLength: 2048
                        pattern: ^arn:\S+$
                        type: string
                    type: object
                  to:
                    description: The backup location, as `s3://BUCKET/PREFIX`. Each group gets its own subdirectory.
                    maxLength: 512
                    pattern: ^s3://[^\s/]+(/\S*)?$
                    type: string
                required:
                - to
                type: object
              depths:
                description: |-
                  How deep in the chain a transaction must be before the group relies on it. Depths are measured in DAA score,
                  which grows by about 10 per second. By default `coin` is 100, `deposit` and `settled` are 1000, and `final` is
                  36000. Cannot be changed, because members with different depths could pay a request twice.
                properties:
                  coin:
                    description: The depth at which the group may spend its own change outputs. At most `settled`.
                    format: int64
                    maximum: 1000000000
                    minimum: 0
                    type: integer
                  deposit:
                    description: |-
                      The depth at which the group may spend a deposit, which is a UTXO that it received from outside. At most
                      `final`.
                    format: int64
                    maximum: 1000000000
                    minimum: 0
                    type: integer
                  final:
                    description: |-
                      The depth at which a transaction is final: no reorganisation of the chain is expected to undo it. At least 36000
                      (about an hour) on mainnet.
                    format: int64
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                  settled:
                    description: The depth at which a payment is reported as `settled`. At most `final`.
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
                description: |-
                  The Kaspa address that the group is expected to have, as a check against mistakes. If the keys, their order and
                  the threshold result in a different address, the group is invalid and the operator creates no pods for it.
                maxLength: 90
                type: string
              forwarder:
                description: |-
                  Moves deposits from their deposit addresses to the group, from the pod `GROUP--forwarder-0`. The condition
                  `ForwarderReady` shows whether the forwarder works.
                  The Secret `GROUP--forwarder` holds the pod's `api.token`.
                properties:
                  accounts:
                    description: How many accounts you have, from account 0. A tenth more, and at least 1000 more, are forwarded as a margin.
                    format: int64
                    maximum: 100000000
                    minimum: 1
                    type: integer
                  egressPorts:
                    description: |-
                      Additional TCP ports to which the pod's NetworkPolicy allows connections. List the port of any URL that is in a
                      Secret, because the operator cannot read it.
                    items:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    maxItems: 16
                    type: array
                  kaspaNode:
                    description: The Kaspa nodes of the forwarder. Defaults to those of the local members.
                    properties:
                      endpoints:
                        description: |-
                          The gRPC endpoints of the Kaspa nodes, as `grpc://host:port`. If there are several, the first one that
                          works and keeps up is used.
                        items:
                          maxLength: 268
                          type: string
                        maxItems: 8
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                        x-kubernetes-validations:
                        - messageExpression: '''an endpoint must be grpc://host:port; wrong: %s''.format([self.filter(e, !e.matches(''^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$''))])'
                          rule: self.all(e, e.matches('^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$'))
                    required:
                    - endpoints
                    type: object
                  remoteUrls:
                    description: The API URL of each member that runs in another cluster. The forwarder sends its token to these URLs.
                    items:
                      maxLength: 512
                      pattern: ^https?://[^\s@]+$
                      type: string
                    maxItems: 15
                    type: array
                  resources:
                    description: The CPU and memory requests and limits of the pod. The defaults are the same as for `spec.resources`.
                    properties:
                      limits:
                        description: The maximum CPU and memory that the container may use.
                        properties:
                          cpu:
                            description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cpu must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                          memory:
                            description: Memory as a Kubernetes quantity, for example `512Mi`.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: memory must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                        type: object
                      requests:
                        description: The CPU and memory that are reserved for the container.
                        properties:
                          cpu:
                            description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cpu must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                          memory:
                            description: Memory as a Kubernetes quantity, for example `512Mi`.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: memory must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                        type: object
                    type: object
                required:
                - accounts
                type: object
              gossip:
                default:
                  port: 31120
                description: The peer-to-peer network (gossip) over which the members exchange proposals, approvals and partial signatures.
                properties:
                  expose:
                    description: |-
                      Creates a Service for each local member, through which members in other clusters can reach it. The resulting
                      address appears in `status.members[].gossipAddress`.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations for the Services, for example to configure a cloud provider's load balancer.
                        type: object
                      loadBalancerSourceRanges:
                        description: The CIDR ranges from which the load balancers accept traffic. By default they accept traffic from any address.
                        items:
                          maxLength: 43
                          type: string
                        maxItems: 16
                        type: array
                        x-kubernetes-validations:
                        - messageExpression: '''a network must be a canonical CIDR such as 10.0.0.0/8 or fd00::/8; wrong: %s''.format([self.filter(e, !isCIDR(e) || string(cidr(e)) != e)])'
                          rule: '!self.exists(e, !isCIDR(e) || string(cidr(e)) != e)'
                      type:
                        description: |-
                          The type of the Services. With `LoadBalancer`, the load balancer must support UDP. With `NodePort`, each member
                          gets a UDP port on every Kubernetes node.
                        enum:
                        - LoadBalancer
                        - NodePort
                        type: string
                    required:
                    - type
                    type: object
                  port:
                    default: 31120
                    description: The UDP port on which each local member receives messages from the other members.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                type: object
              image:
                description: |-
                  The container image of the signers. The container can read a member's keys, so the image must be one that the
                  operator was installed with: `signerImage` or one of `signerImages` in the Helm chart's values. Defaults to
                  `signerImage`.
                maxLength: 512
                minLength: 1
                type: string
              imagePullPolicy:
                description: |-
                  The `imagePullPolicy` of the signer's container. An image whose name starts with `igra.dev/` is never pulled,
                  whatever this field says.
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              kaspaNode:
                description: |-
                  The Kaspa nodes from which the signers read the chain and to which they submit transactions. Required unless
                  every local member has its own `kaspaNode`.
                properties:
                  endpoints:
                    description: |-
                      The gRPC endpoints of the Kaspa nodes, as `grpc://host:port`. If there are several, the first one that
                      works and keeps up is used.
                    items:
                      maxLength: 268
                      type: string
                    maxItems: 8
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''an endpoint must be grpc://host:port; wrong: %s''.format([self.filter(e, !e.matches(''^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$''))])'
                      rule: self.all(e, e.matches('^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$'))
                required:
                - endpoints
                type: object
              log:
                description: The log level and format of the local members. A change takes effect within about a minute, without a restart.
                properties:
                  format:
                    description: 'The log format: `json` writes one JSON object per line, and `text` writes human-readable lines. Defaults to `json`.'
                    enum:
                    - json
                    - text
                    type: string
                  level:
                    description: The lowest severity that is logged. Defaults to `info`.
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
                  All members of the group (the n of m-of-n), including those that run in other clusters. The group's address
                  depends on the members, so they cannot be added, removed or renamed.
                items:
                  description: One member of the group. Set `local` if the member runs in this cluster, or `remote` if it runs elsewhere.
                  properties:
                    local:
                      description: Set this if the member runs in this cluster. Each member needs exactly one of `local` and `remote`.
                      properties:
                        expose:
                          description: Settings for the Service that `spec.gossip.expose` creates for this member. Requires `spec.gossip.expose`.
                          properties:
                            annotations:
                              additionalProperties:
                                type: string
                              description: Additional annotations for this member's Service, for example to give it a DNS name.
                              type: object
                            nodePort:
                              description: The Service's UDP port on the Kubernetes nodes. By default Kubernetes chooses a port.
                              format: int32
                              maximum: 65535
                              minimum: 1
                              type: integer
                          type: object
                        kaspaNode:
                          description: The Kaspa nodes of this member. Replaces `spec.kaspaNode`.
                          properties:
                            endpoints:
                              description: |-
                                The gRPC endpoints of the Kaspa nodes, as `grpc://host:port`. If there are several, the first one that
                                works and keeps up is used.
                              items:
                                maxLength: 268
                                type: string
                              maxItems: 8
                              minItems: 1
                              type: array
                              x-kubernetes-list-type: set
                              x-kubernetes-validations:
                              - messageExpression: '''an endpoint must be grpc://host:port; wrong: %s''.format([self.filter(e, !e.matches(''^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$''))])'
                                rule: self.all(e, e.matches('^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$'))
                          required:
                          - endpoints
                          type: object
                        keyPasswordSecretRef:
                          description: |-
                            The Secret that holds the password of `signing.key` under the key `key.password`. Needed only if `signing.key`
                            is encrypted.
                          properties:
                            name:
                              description: The name of the object, which must be in the same namespace.
                              maxLength: 253
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                                rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          required:
                          - name
                          type: object
                        keySecretRef:
                          description: |-
                            The Secret that holds this member's private keys, `signing.key` and `transport.key`. Each member needs its own
                            Secret. Only the member's pod mounts the Secret, and the operator cannot read it.
                          properties:
                            name:
                              description: The name of the object, which must be in the same namespace.
                              maxLength: 253
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                                rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          required:
                          - name
                          type: object
                        pod:
                          description: |-
                            Settings for this member's pod. Each field that is set here replaces the same field of `spec.pod`, except that
                            labels and annotations are merged.
                          properties:
                            affinity:
                              description: |-
                                The pod's affinity rules. Unless you set `podAntiAffinity`, the members prefer different Kubernetes nodes. Unless
                                you set `podAffinity`, a member prefers the Kubernetes node of its first Kaspa node, if that is a StatefulSet's pod
                                and no other member's first node. See `kubectl explain pod.spec.affinity`.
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
                              description: Additional annotations for the pod. Keys that start with `igra.dev/` are reserved.
                              type: object
                            imagePullSecrets:
                              description: The Secrets with registry credentials for pulling the signer's image.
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
                              description: |-
                                Additional labels for the pod. Keys that start with `igra.dev/` are reserved, as are `app.kubernetes.io/name`
                                and `app.kubernetes.io/managed-by`.
                              type: object
                            nodeSelector:
                              additionalProperties:
                                type: string
                              description: The labels that a Kubernetes node must have for the pod to be scheduled on it.
                              type: object
                            priorityClassName:
                              description: The name of the pod's PriorityClass.
                              type: string
                            securityContext:
                              description: |-
                                The user and group ids of the pod: `runAsUser`, `runAsGroup` and `fsGroup`. If this field is omitted, all three
                                are 65532. Set it to `{}` only on a platform that assigns the ids itself, such as OpenShift.
                              properties:
                                fsGroup:
                                  description: |-
                                    The id of the group that may read the keys and write to the PVC. Defaults to `runAsGroup`, or else to
                                    `runAsUser`.
                                  format: int64
                                  maximum: 2147483647
                                  minimum: 0
                                  type: integer
                                runAsGroup:
                                  description: The group id of the signer's process. If it is omitted, the platform or the image chooses the id.
                                  format: int64
                                  maximum: 2147483647
                                  minimum: 0
                                  type: integer
                                runAsUser:
                                  description: The user id of the signer's process. If it is omitted, the platform or the image chooses the id.
                                  format: int64
                                  maximum: 2147483647
                                  minimum: 1
                                  type: integer
                              type: object
                            tolerations:
                              description: The pod's tolerations. See `kubectl explain pod.spec.tolerations`.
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
                              description: |-
                                The pod's topology spread constraints. By default the members prefer different zones. See `kubectl explain
                                pod.spec.topologySpreadConstraints`.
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
                          description: The CPU and memory requests and limits of this member. Replaces `spec.resources` as a whole.
                          properties:
                            limits:
                              description: The maximum CPU and memory that the container may use.
                              properties:
                                cpu:
                                  description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: cpu must be a positive quantity, for example 10Gi or 500m
                                    rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                                memory:
                                  description: Memory as a Kubernetes quantity, for example `512Mi`.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: memory must be a positive quantity, for example 10Gi or 500m
                                    rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                              type: object
                            requests:
                              description: The CPU and memory that are reserved for the container.
                              properties:
                                cpu:
                                  description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: cpu must be a positive quantity, for example 10Gi or 500m
                                    rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                                memory:
                                  description: Memory as a Kubernetes quantity, for example `512Mi`.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: memory must be a positive quantity, for example 10Gi or 500m
                                    rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                              type: object
                          type: object
                        storage:
                          description: Settings for this member's PVC. Each field that is set here replaces the same field of `spec.storage`.
                          properties:
                            accessMode:
                              description: The access mode of this member's PVC. An existing PVC keeps its mode. Defaults to `spec.storage.accessMode`.
                              enum:
                              - ReadWriteOncePod
                              - ReadWriteOnce
                              type: string
                            size:
                              description: The size of this member's PVC. Defaults to `spec.storage.size`.
                              maxLength: 20
                              type: string
                              x-kubernetes-validations:
                              - message: size must be a positive quantity, for example 10Gi or 500m
                                rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                            storageClassName:
                              description: |-
                                The storage class of this member's PVC. An existing PVC keeps its class. Defaults to
                                `spec.storage.storageClassName`.
                              maxLength: 253
                              minLength: 1
                              type: string
                          type: object
                        suspend:
                          default: false
                          description: Set to true to stop this member's pod.
                          type: boolean
                        vault:
                          description: |-
                            The Vault server that unwraps this member's keys when its signer starts. `igra keys wrap` wraps the keys. The
                            audience of the member's token depends on `address`, `ca`, `namespace` and the mounts, so update the role in Vault before you
                            change one of them.
                          properties:
                            address:
                              description: The server's URL, as `https://host` or `https://host:port`.
                              maxLength: 270
                              pattern: ^https://[^\s/@?#]+/?$
                              type: string
                            authMount:
                              default: jwt
                              description: The mount path of the JWT auth method.
                              maxLength: 255
                              pattern: ^[A-Za-z0-9][A-Za-z0-9_.-]*(/[A-Za-z0-9][A-Za-z0-9_.-]*)*$
                              type: string
                            ca:
                              description: The PEM certificates of the only CAs that the member trusts for this server.
                              maxLength: 16384
                              minLength: 1
                              type: string
                            key:
                              description: The name of the member's transit key.
                              maxLength: 255
                              pattern: ^[A-Za-z0-9][A-Za-z0-9_.-]*$
                              type: string
                            namespace:
                              description: The namespace in Vault Enterprise or HCP Vault, such as `admin`.
                              maxLength: 255
                              pattern: ^[A-Za-z0-9][A-Za-z0-9_.-]*(/[A-Za-z0-9][A-Za-z0-9_.-]*)*$
                              type: string
                            role:
                              description: The role with which the member logs in. Bind it to the member's ServiceAccount, `GROUP-MEMBER`.
                              maxLength: 255
                              pattern: ^[A-Za-z0-9][A-Za-z0-9_.-]*$
                              type: string
                            transitMount:
                              default: transit
                              description: The mount path of the transit engine.
                              maxLength: 255
                              pattern: ^[A-Za-z0-9][A-Za-z0-9_.-]*(/[A-Za-z0-9][A-Za-z0-9_.-]*)*$
                              type: string
                          required:
                          - address
                          - ca
                          - key
                          - role
                          type: object
                      required:
                      - keySecretRef
                      type: object
                    name:
                      description: |-
                        The member's name: up to 15 lower-case letters and digits. The names `api`, `gossip`, `node` and `policy` are
                        reserved.
                      maxLength: 15
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a member's name may contain lower-case letters and digits only
                        rule: self.matches('^[a-z0-9]+$')
                      - message: this name is reserved (api, gossip, node, policy)
                        rule: '!(self in [''api'', ''gossip'', ''node'', ''policy''])'
                    publicKey:
                      description: |-
                        The member's public signing key in lower-case hex: 64 digits (x-only) for `schnorr`, or 66 digits starting with
                        02 or 03 for `ecdsa`. Cannot be changed.
                      maxLength: 66
                      type: string
                      x-kubernetes-validations:
                      - message: 'publicKey must be lower-case hex: 64 digits (x-only, schnorr), or 66 starting with 02 or 03 (ecdsa)'
                        rule: self.matches('^(0[23])?[0-9a-f]{64}$')
                      - message: publicKey is immutable, because the group's address depends on it. If the group has never held funds, delete the SignerGroup and its PVCs, then create the SignerGroup again
                        reason: FieldValueForbidden
                        rule: self == oldSelf
                    remote:
                      description: Set this if the member runs outside this cluster. Each member needs exactly one of `local` and `remote`.
                      properties:
                        addresses:
                          description: |-
                            The addresses at which the member's gossip port (UDP) can be reached, as `host:port`. The host is a DNS name or
                            an IP address.
                          items:
                            maxLength: 261
                            type: string
                          maxItems: 8
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: set
                          x-kubernetes-validations:
                          - messageExpression: '''an address must be host:port, for example gamma.example.org:31120; wrong: %s''.format([self.filter(e, !e.matches(''^(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$''))])'
                            rule: self.all(e, e.matches('^(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$'))
                      required:
                      - addresses
                      type: object
                    transportId:
                      description: |-
                        The Ed25519 public key with which the other members authenticate this member's messages, as 64 lower-case hex
                        digits. `igra keys join` prints it.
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
                - message: members cannot be added, removed or renamed (the address depends on them); create a new group and move the funds to it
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
                - message: network is immutable, because the group's address depends on it. If the group has never held funds, delete the SignerGroup and its PVCs, then create the SignerGroup again
                  reason: FieldValueForbidden
                  rule: self == oldSelf
              networkPolicy:
                description: |-
                  The NetworkPolicy that the operator creates for the signers. It lets them connect only to each other, to DNS and
                  to the ports of their Kaspa nodes and of Vault. If the group has remote members, the signers may also connect to any UDP port
                  and to the API's TCP port on any host, and any host may connect to their gossip port.
                properties:
                  apiFrom:
                    description: |-
                      The clients that may connect to the API, in the format of `from` in a NetworkPolicy. The group's own pods are
                      always allowed, and so is the operator if a source has `withoutToken`. By default any client may connect.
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
                    description: Set to false to create no NetworkPolicy for the group. Defaults to true.
                    type: boolean
                  extraEgress:
                    description: |-
                      Additional connections that the signers may open, in the format of `egress` in a NetworkPolicy. You need a rule
                      here if the port of a Kaspa node's Service differs from the port of its pods.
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
                    description: |-
                      The clients that may connect to port 9090 (health checks and metrics), in the format of `from` in a
                      NetworkPolicy. The operator is always allowed. By default any client may connect.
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
                description: |-
                  The same as the annotation `igra.dev/reconcile: disabled`. While true, the
                  operator applies no changes to the group or its policy, but `suspend` still stops members.
                type: boolean
              pod:
                description: |-
                  Settings for the pod of each local member, such as labels and scheduling constraints. The pods of `backup`,
                  `relayer`, `forwarder` and `reserve` get them too, except for pod affinity, pod anti-affinity and topology spread.
                properties:
                  affinity:
                    description: |-
                      The pod's affinity rules. Unless you set `podAntiAffinity`, the members prefer different Kubernetes nodes. Unless
                      you set `podAffinity`, a member prefers the Kubernetes node of its first Kaspa node, if that is a StatefulSet's pod
                      and no other member's first node. See `kubectl explain pod.spec.affinity`.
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
                    description: Additional annotations for the pod. Keys that start with `igra.dev/` are reserved.
                    type: object
                  imagePullSecrets:
                    description: The Secrets with registry credentials for pulling the signer's image.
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
                    description: |-
                      Additional labels for the pod. Keys that start with `igra.dev/` are reserved, as are `app.kubernetes.io/name`
                      and `app.kubernetes.io/managed-by`.
                    type: object
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: The labels that a Kubernetes node must have for the pod to be scheduled on it.
                    type: object
                  priorityClassName:
                    description: The name of the pod's PriorityClass.
                    type: string
                  securityContext:
                    description: |-
                      The user and group ids of the pod: `runAsUser`, `runAsGroup` and `fsGroup`. If this field is omitted, all three
                      are 65532. Set it to `{}` only on a platform that assigns the ids itself, such as OpenShift.
                    properties:
                      fsGroup:
                        description: |-
                          The id of the group that may read the keys and write to the PVC. Defaults to `runAsGroup`, or else to
                          `runAsUser`.
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      runAsGroup:
                        description: The group id of the signer's process. If it is omitted, the platform or the image chooses the id.
                        format: int64
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      runAsUser:
                        description: The user id of the signer's process. If it is omitted, the platform or the image chooses the id.
                        format: int64
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                    type: object
                  tolerations:
                    description: The pod's tolerations. See `kubectl explain pod.spec.tolerations`.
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
                    description: |-
                      The pod's topology spread constraints. By default the members prefer different zones. See `kubectl explain
                      pod.spec.topologySpreadConstraints`.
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
                description: |-
                  The GroupPolicy, in the same namespace, that the local members enforce. Local members are those that run in this
                  cluster.
                properties:
                  name:
                    description: The name of the object, which must be in the same namespace.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                      rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                required:
                - name
                type: object
              predecessor:
                description: |-
                  The group that this group replaces, and whose funds move to this group. This group's members sign nothing until
                  the funds have moved, and do not pay a request that the predecessor has already paid. Cannot be added, changed
                  or removed later.
                properties:
                  publicKeys:
                    description: The public signing keys of all members of the predecessor, in lower-case hex and in any order.
                    items:
                      maxLength: 66
                      type: string
                    maxItems: 15
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''a public key must be 64 digits of lower-case hex, or 66 starting with 02 or 03; wrong: %s''.format([self.filter(e, !e.matches(''^(0[23])?[0-9a-f]{64}$''))])'
                      rule: self.all(e, e.matches('^(0[23])?[0-9a-f]{64}$'))
                  scriptOrder:
                    description: |-
                      Only if the predecessor has a `scriptOrder`: the same keys as in `publicKeys`, in the order of its redeem
                      script.
                    items:
                      maxLength: 66
                      type: string
                    maxItems: 15
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - messageExpression: '''a public key must be 64 digits of lower-case hex, or 66 starting with 02 or 03; wrong: %s''.format([self.filter(e, !e.matches(''^(0[23])?[0-9a-f]{64}$''))])'
                      rule: self.all(e, e.matches('^(0[23])?[0-9a-f]{64}$'))
                  signatureScheme:
                    default: schnorr
                    description: The signature scheme of the predecessor's wallet.
                    enum:
                    - schnorr
                    - ecdsa
                    type: string
                  threshold:
                    description: 'The predecessor''s `threshold`: the number of its members that must sign a transaction.'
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
                  The number of members that must approve a transaction before any member signs it. This step keeps a request from
                  being paid twice. It must be at least `threshold` and more than half of the members. Defaults to the smallest
                  such number. Cannot be changed.
                format: int32
                maximum: 15
                minimum: 1
                type: integer
              relayer:
                description: |-
                  Delivers the messages of a Hyperlane bridge to the group, from the pod `GROUP--relayer-0`. The condition
                  `RelayerReady` shows whether the relayer works. Its PVC is kept when you remove this field. The Secret
                  `GROUP--relayer` holds the pod's `api.token` and `ORIGIN_RPC`, and its key `ALLOW` must permit `mailbox` and `depth`.
                properties:
                  callsPerSecond:
                    description: The maximum number of calls per second to the origin chain's node. Defaults to 5.
                    format: int64
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  checkpoints:
                    description: 'The location of each validator''s checkpoints: an HTTP URL, `s3://BUCKET/REGION/FOLDER` or `gs://BUCKET/FOLDER`.'
                    items:
                      maxLength: 512
                      pattern: ^(https?|s3|gs)://\S+$
                      type: string
                    maxItems: 50
                    minItems: 1
                    type: array
                  depth:
                    description: |-
                      How many blocks must follow a message before it is delivered. No reorganisation may ever be this deep. By
                      default the relayer waits until the message's block is finalized.
                    format: int64
                    minimum: 0
                    type: integer
                  dismiss:
                    description: The ids of messages to skip. Each must be cancelled, permanently unpayable, or reverted on the origin chain.
                    items:
                      maxLength: 66
                      pattern: ^(0x)?[0-9a-fA-F]{64}$
                      type: string
                    maxItems: 5000
                    type: array
                  egressPorts:
                    description: |-
                      Additional TCP ports to which the pod's NetworkPolicy allows connections. List the port of any URL that is in a
                      Secret, because the operator cannot read it.
                    items:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    maxItems: 16
                    type: array
                  fromBlock:
                    description: A block before the bridge's first message. A relayer without saved state starts to read there.
                    format: int64
                    minimum: 0
                    type: integer
                  mailbox:
                    description: The address of the Mailbox contract on the origin chain.
                    maxLength: 42
                    pattern: ^(0x)?[0-9a-fA-F]{40}$
                    type: string
                  maxBlocks:
                    description: The maximum number of blocks per call. Defaults to 2000.
                    format: int64
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                  poll:
                    description: How long the relayer waits when there is nothing to do. Defaults to `2s`.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: poll must be a duration, for example 30s, 90m, 24h or 1h30m
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                  remoteUrls:
                    description: The API URL of each member that runs in another cluster. The relayer sends its token to these URLs.
                    items:
                      maxLength: 512
                      pattern: ^https?://[^\s@]+$
                      type: string
                    maxItems: 15
                    type: array
                  requireProofs:
                    description: Has no effect, because the relayer always requires proofs.
                    type: boolean
                  resources:
                    description: The CPU and memory requests and limits of the pod. The defaults are the same as for `spec.resources`.
                    properties:
                      limits:
                        description: The maximum CPU and memory that the container may use.
                        properties:
                          cpu:
                            description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cpu must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                          memory:
                            description: Memory as a Kubernetes quantity, for example `512Mi`.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: memory must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                        type: object
                      requests:
                        description: The CPU and memory that are reserved for the container.
                        properties:
                          cpu:
                            description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cpu must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                          memory:
                            description: Memory as a Kubernetes quantity, for example `512Mi`.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: memory must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                        type: object
                    type: object
                  s3:
                    description: The S3 server and the credentials, for checkpoints in a private bucket.
                    properties:
                      ca:
                        description: The PEM certificate of the server's private CA. Public CAs are always trusted.
                        maxLength: 16384
                        minLength: 1
                        type: string
                      checksum:
                        description: Set to true to send a SHA-256 checksum with each upload, which a bucket with Object Lock requires.
                        type: boolean
                      endpoint:
                        description: The URL of a server other than Amazon's. Replaces `AWS_ENDPOINT_URL` of the Secret.
                        maxLength: 512
                        pattern: ^https?://[^\s@]+$
                        type: string
                      region:
                        description: The bucket's region. Replaces `AWS_REGION` of the Secret.
                        maxLength: 64
                        pattern: ^[-_a-zA-Z0-9]+$
                        type: string
                      roleArn:
                        description: |-
                          For workload identity, if the companion's Secret has no `AWS_ACCESS_KEY_ID`: the IAM role that the pod assumes
                          with a token of its ServiceAccount. The token's audience is `sts.amazonaws.com`.
                        maxLength: 2048
                        pattern: ^arn:\S+$
                        type: string
                    type: object
                  source:
                    description: |-
                      The name of a `hyperlane` source in the group's policy. The relayer uses its `treeHook`, `sender` and
                      `destination`.
                    maxLength: 64
                    minLength: 1
                    type: string
                required:
                - checkpoints
                - fromBlock
                - mailbox
                - source
                type: object
              reserve:
                description: |-
                  Refills the group from the `reserve` of its policy, and returns a surplus, from the pod `GROUP--reserve-0`. The
                  condition `ReserveReady` shows whether the job works. The Secret `GROUP--reserve` holds the pod's `api.token`.
                properties:
                  egressPorts:
                    description: |-
                      Additional TCP ports to which the pod's NetworkPolicy allows connections. List the port of any URL that is in a
                      Secret, because the operator cannot read it.
                    items:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    maxItems: 16
                    type: array
                  kaspaNode:
                    description: The Kaspa nodes of the job. Defaults to those of the local members.
                    properties:
                      endpoints:
                        description: |-
                          The gRPC endpoints of the Kaspa nodes, as `grpc://host:port`. If there are several, the first one that
                          works and keeps up is used.
                        items:
                          maxLength: 268
                          type: string
                        maxItems: 8
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                        x-kubernetes-validations:
                        - messageExpression: '''an endpoint must be grpc://host:port; wrong: %s''.format([self.filter(e, !e.matches(''^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$''))])'
                          rule: self.all(e, e.matches('^grpc://(\\[[0-9a-fA-F:.]+\\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[1-9][0-9]{0,4}$'))
                    required:
                    - endpoints
                    type: object
                  keySecretRef:
                    description: |-
                      The Secret whose key `refill.key` holds the private key for `reserve.refillKey` of the group's policy. If that key
                      is encrypted, `refill.password` holds its passphrase.
                    properties:
                      name:
                        description: The name of the object, which must be in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                          rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    required:
                    - name
                    type: object
                  remoteUrls:
                    description: The API URL of each member that runs in another cluster. The job sends its token to these URLs.
                    items:
                      maxLength: 512
                      pattern: ^https?://[^\s@]+$
                      type: string
                    maxItems: 15
                    type: array
                  resources:
                    description: The CPU and memory requests and limits of the pod. The defaults are the same as for `spec.resources`.
                    properties:
                      limits:
                        description: The maximum CPU and memory that the container may use.
                        properties:
                          cpu:
                            description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cpu must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                          memory:
                            description: Memory as a Kubernetes quantity, for example `512Mi`.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: memory must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                        type: object
                      requests:
                        description: The CPU and memory that are reserved for the container.
                        properties:
                          cpu:
                            description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cpu must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                          memory:
                            description: Memory as a Kubernetes quantity, for example `512Mi`.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: memory must be a positive quantity, for example 10Gi or 500m
                              rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                        type: object
                    type: object
                required:
                - keySecretRef
                type: object
              resources:
                description: |-
                  The CPU and memory requests and limits of each local member that has no `resources` of its own. By default a
                  member requests `50m` of CPU and `64Mi` of memory, and has a memory limit of `512Mi` and no CPU limit.
                properties:
                  limits:
                    description: The maximum CPU and memory that the container may use.
                    properties:
                      cpu:
                        description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: cpu must be a positive quantity, for example 10Gi or 500m
                          rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                      memory:
                        description: Memory as a Kubernetes quantity, for example `512Mi`.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: memory must be a positive quantity, for example 10Gi or 500m
                          rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                    type: object
                  requests:
                    description: The CPU and memory that are reserved for the container.
                    properties:
                      cpu:
                        description: CPU as a Kubernetes quantity, for example `500m` for half a core.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: cpu must be a positive quantity, for example 10Gi or 500m
                          rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                      memory:
                        description: Memory as a Kubernetes quantity, for example `512Mi`.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: memory must be a positive quantity, for example 10Gi or 500m
                          rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                    type: object
                type: object
              restartRevision:
                description: |-
                  An arbitrary string. Change it to restart the local members one at a time. The pods of `backup`, `relayer`,
                  `forwarder` and `reserve` restart too.
                type: string
              rollout:
                description: Settings for rollouts, in which the operator restarts the local members one at a time to apply a change.
                properties:
                  deadline:
                    description: |-
                      How long a restarted member may take to become ready before the condition `Progressing` becomes False with the
                      reason `Stalled`. The rollout keeps waiting for the member even after this deadline. Defaults to `5m`.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: deadline must be a duration, for example 30s, 90m, 24h or 1h30m
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                type: object
              scriptOrder:
                description: |-
                  Only for importing an existing wallet: the names of all members, in the order of their keys in the wallet's
                  redeem script. By default the keys are sorted. The address depends on the order, so this field cannot be added,
                  changed or removed later.
                items:
                  maxLength: 15
                  type: string
                maxItems: 15
                type: array
                x-kubernetes-list-type: atomic
              signatureScheme:
                default: schnorr
                description: |-
                  The signature scheme of the wallet. Signers support only `schnorr` (BIP-340): a group with `ecdsa` is invalid.
                  Cannot be changed.
                enum:
                - schnorr
                - ecdsa
                type: string
                x-kubernetes-validations:
                - message: signatureScheme is immutable, because the group's address depends on it. If the group has never held funds, delete the SignerGroup and its PVCs, then create the SignerGroup again
                  reason: FieldValueForbidden
                  rule: self == oldSelf
              storage:
                default:
                  accessMode: ReadWriteOncePod
                  size: 10Gi
                description: The PVC on which each local member keeps its database. The PVCs are kept when the group is deleted.
                properties:
                  accessMode:
                    default: ReadWriteOncePod
                    description: |-
                      The access mode of new PVCs. `ReadWriteOncePod` guarantees that only one pod uses the PVC, and needs a CSI
                      driver that supports this mode. An existing PVC keeps its mode.
                    enum:
                    - ReadWriteOncePod
                    - ReadWriteOnce
                    type: string
                  size:
                    default: 10Gi
                    description: |-
                      The size of each PVC. You can increase it if the storage class allows volume expansion. A PVC never shrinks: one
                      that is already larger keeps its size.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: size must be a positive quantity, for example 10Gi or 500m
                      rule: self.matches('^[0-9]{1,15}([.][0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$') && quantity(self).isGreaterThan(quantity('0'))
                  storageClassName:
                    description: The storage class of new PVCs. An existing PVC keeps its class. Defaults to the cluster's default storage class.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
              suspend:
                default: false
                description: |-
                  Set to true to stop the pods of all local members. This works even if the group is invalid. When the last pod is
                  gone, the condition `Ready` has the reason `Suspended`. It also stops `backup`, `relayer`, `forwarder` and
                  `reserve`.
                type: boolean
              threshold:
                description: 'The number of members that must sign a transaction: the m of m-of-n. At least 2 on mainnet. Cannot be changed.'
                format: int32
                maximum: 15
                minimum: 1
                type: integer
                x-kubernetes-validations:
                - message: threshold is immutable, because the group's address depends on it. If the group has never held funds, delete the SignerGroup and its PVCs, then create the SignerGroup again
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
              message: two members have public keys that differ only in the first byte, so one private key would count twice
              reason: FieldValueInvalid
              rule: self.signatureScheme != 'ecdsa' || self.members.all(m, m.publicKey.size() != 66 || self.members.exists_one(o, o.publicKey.size() == 66 && o.publicKey.substring(2) == m.publicKey.substring(2)))
            - fieldPath: .quorum
              message: quorum is immutable
              reason: FieldValueForbidden
              rule: 'has(self.quorum) ? self.quorum == (has(oldSelf.quorum) ? oldSelf.quorum : [oldSelf.threshold, size(oldSelf.members) / 2 + 1].max()) : !has(oldSelf.quorum) || oldSelf.quorum == [oldSelf.threshold, size(oldSelf.members) / 2 + 1].max()'
            - fieldPath: .kaspaNode
              message: 'every local member needs a Kaspa node: set spec.kaspaNode, or local.kaspaNode for each member'
              reason: FieldValueInvalid
              rule: has(self.kaspaNode) || self.members.all(m, !has(m.local) || has(m.local.kaspaNode))
            - fieldPath: .members
              messageExpression: '''every local member needs its own keySecretRef; these share one: %s''.format([self.members.filter(m, has(m.local) && !self.members.exists_one(o, has(o.local) && o.local.keySecretRef.name == m.local.keySecretRef.name)).map(m, m.name)])'
              reason: FieldValueInvalid
              rule: self.members.all(m, !has(m.local) || self.members.exists_one(o, has(o.local) && o.local.keySecretRef.name == m.local.keySecretRef.name))
            - fieldPath: .api.tokensSecretRef
              message: every pod of the group mounts the API tokens, so they need a Secret that holds no member's keys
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
            default:
              observedGeneration: -1
            description: The state of the group, as observed by the operator.
            properties:
              address:
                description: |-
                  The Kaspa address of the group's wallet. The operator computes it from the spec, so it is available before any
                  pod runs.
                type: string
              balance:
                description: The wallet's balance as a local member reported it within the last minute, for example `12.5 KAS`.
                type: string
              conditions:
                description: |-
                  The group's conditions. `Available` is True when enough members are ready to make payments. `Ready` is True when
                  all local members are ready and run with the current settings and policy.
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
                description: The group's id, in hex. The operator computes it from the spec, so it is available before any pod runs.
                type: string
              knownSources:
                description: |-
                  The names of all sources that the group's policies have ever had. Members use the list to reject ids that were
                  already used under a former source name, even after their PVCs are replaced.
                items:
                  type: string
                type: array
              members:
                description: The state of each member that runs in this cluster.
                items:
                  description: The state of one local member, as its pod and its signer report it.
                  properties:
                    findings:
                      description: |-
                        The content of `message` for `igra status`, as objects with a `code` and further fields. The codes may change
                        with each release.
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    gossipAddress:
                      description: |-
                        The `host:port` at which members in other clusters can reach this member, if `spec.gossip.expose` is set. The
                        host `NODE` stands for the address of any Kubernetes node in this cluster.
                      type: string
                    halted:
                      description: Whether the member is halted. A halted member signs no payment until an administrator resumes it.
                      type: boolean
                    message:
                      description: Why the member is not ready, or a warning about the member.
                      type: string
                    name:
                      description: The member's name.
                      type: string
                    nodeLagMinutes:
                      description: |-
                        The age of the latest block that the member's Kaspa node has reported, in whole minutes. Omitted on simnet and
                        devnet.
                      format: int64
                      minimum: 0
                      type: integer
                    policyHash:
                      description: The hash of the policy file that the member enforces.
                      type: string
                    quarantined:
                      description: |-
                        Whether the member is in quarantine. A member is quarantined when its database may lack signing records, and
                        approves no payments until the quarantine ends.
                      type: boolean
                    ready:
                      default: false
                      description: Whether the member's pod is ready.
                      type: boolean
                    settings:
                      description: |-
                        Whether the member runs with the group's current settings: `updated` if it does, `updating` while it is being
                        restarted with them, and `outdated` while it still has older settings. Omitted while the member is suspended.
                      enum:
                      - updated
                      - updating
                      - outdated
                      type: string
                    transportId:
                      description: The public key with which the other members authenticate this member's messages.
                      type: string
                    version:
                      description: The version of the member's signer.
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
                description: The `metadata.generation` that this status describes. It is -1 until the operator has written a status.
                format: int64
                type: integer
              operator:
                description: The operator that wrote this status.
                properties:
                  lease:
                    description: |-
                      The Lease that the operator renews, as `NAMESPACE/NAME`. While nobody renews it, this status is out of date.
                      Omitted if the operator runs without leader election.
                    type: string
                  version:
                    description: The operator's version.
                    type: string
                required:
                - version
                type: object
              policyInForce:
                description: |-
                  The name and generation of the most recent GroupPolicy that all local members enforced, for example
                  `treasury@3`.
                type: string
              quorum:
                description: The number of members that must approve a transaction before any member signs it.
                format: int32
                maximum: 255
                minimum: 0
                type: integer
              readyMembers:
                description: How many of the local members are ready, for example `2/3`. Members in other clusters are not counted.
                type: string
              reserve:
                description: |-
                  The reserve of the policy in force, as a local member reported it within the last minute. It does not depend on
                  the refill job. The amounts are omitted while no local member can read them.
                properties:
                  address:
                    description: The Kaspa address of the reserve.
                    type: string
                  available:
                    description: The amount that refills can release now.
                    type: string
                  balance:
                    description: The balance of the reserve address, for example `1000 KAS`.
                    type: string
                  coldBalance:
                    description: The balance of the cold address, which holds the locked funds.
                    type: string
                  nextRefill:
                    description: |-
                      The time of the next possible refill in RFC 3339 format, estimated to within ten minutes. Omitted if a refill is
                      possible now, or never.
                    type: string
                required:
                - address
                type: object
              threshold:
                description: The number of signatures that a transaction needs and the number of members, for example `2-of-3`.
                type: string
              tolerates:
                description: |-
                  How many stopped and how many dishonest members the group tolerates. Both numbers follow from the threshold, the
                  quorum and the number of members.
                properties:
                  lying:
                    description: The number of members that can be dishonest without causing a request to be paid twice.
                    format: int32
                    maximum: 255
                    minimum: 0
                    type: integer
                  stopped:
                    description: The number of members that can be down while the group still makes payments.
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
