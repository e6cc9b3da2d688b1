# Rendered from charts/igra-operator by `cargo xtask gen`; not to be edited.
---
apiVersion: v1
kind: Namespace
metadata:
  name: igra-system
---
# Source: igra-operator/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: igra-operator
  namespace: igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: igra-operator
      app.kubernetes.io/instance: igra
  policyTypes: [Ingress, Egress]
  ingress:
  - ports: [{port: admin, protocol: TCP}]
  egress:
  - ports:
    - {port: 53, protocol: UDP}
    - {port: 53, protocol: TCP}
    - {port: 5353, protocol: UDP}
    - {port: 443, protocol: TCP}
    - {port: 6443, protocol: TCP}
    - {port: 8443, protocol: TCP}
    - {port: 16443, protocol: TCP}
  # Each group chooses the port of its API. Cilium drops a rule with a named port if another pod gives the name another
  # number. A signer has no other TCP ports than these two.
  - ports: [{protocol: TCP}]
    to:
    - namespaceSelector: {}
      podSelector:
        matchLabels: {app.kubernetes.io/name: igra-signer}
---
# Source: igra-operator/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: igra-operator
  namespace: igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: igra-operator
      app.kubernetes.io/instance: igra
---
# Source: igra-operator/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: igra-operator
  namespace: igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
automountServiceAccountToken: false
---
# Source: igra-operator/templates/crds/grouppolicies.igra.dev.yaml
# Written by `igra-operator crds`; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  name: grouppolicies.igra.dev
spec:
  group: igra.dev
  names:
    categories:
    - igra
    kind: GroupPolicy
    plural: grouppolicies
    shortNames:
    - gpol
    singular: grouppolicy
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: the largest payment, in KAS
      jsonPath: .spec.amount.max
      name: Max
      type: string
    - jsonPath: .status.conditions[?(@.type=="Accepted")].status
      name: Accepted
      type: string
    - jsonPath: .status.conditions[?(@.type=="Accepted")].reason
      name: Reason
      type: string
    - description: whether all local members enforce this version
      jsonPath: .status.conditions[?(@.type=="Programmed")].status
      name: Programmed
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'The rules for a group''s payments: what it may pay, and who may ask. This version has 94 fields'
        properties:
          metadata:
            properties:
              name:
                maxLength: 63
                type: string
            type: object
          spec:
            description: 'The rules for a group''s payments: what it may pay, and who may ask.'
            properties:
              above:
                description: What larger payments need besides their source's proof. A payment must meet each line whose amount it exceeds.
                items:
                  description: 'What a payment of more than an amount needs: people, time, or both.'
                  properties:
                    amount:
                      description: The line concerns payments of more than this amount, in KAS and in quotes.
                      pattern: ^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$
                      type: string
                    approvals:
                      description: How many of `approvers` must say yes. The signatures of the request count too.
                      format: int32
                      maximum: 32
                      minimum: 0
                      type: integer
                    approvers:
                      description: Names from the policy's `approvers`.
                      items:
                        maxLength: 40
                        type: string
                      maxItems: 32
                      type: array
                    wait:
                      description: |-
                        How long a member holds the payment after it has first seen it, for example `12h`. It must be shorter than the
                        deadline of each source.
                      pattern: ^[1-9][0-9]{0,4}(h([0-9]{1,5}m)?([0-9]{1,5}s)?|m([0-9]{1,5}s)?|s)$
                      type: string
                  required:
                  - amount
                  type: object
                maxItems: 16
                type: array
              administrators:
                description: Names from `approvers`. In a group with owners, each of them alone can cancel any payment, and resume halted members.
                items:
                  maxLength: 40
                  type: string
                maxItems: 32
                type: array
              amount:
                description: The smallest and the largest payment.
                properties:
                  max:
                    description: The largest payment, in KAS.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: max is KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                  min:
                    description: The smallest payment, in KAS.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: min is KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                type: object
                x-kubernetes-validations:
                - fieldPath: .min
                  message: min is larger than max
                  reason: FieldValueInvalid
                  rule: '!has(self.min) || !has(self.max) || !isQuantity(self.min) || !isQuantity(self.max) || quantity(self.min).compareTo(quantity(self.max)) <= 0'
              approvers:
                description: Keys that can approve payment requests. Each source names the approvers that count for it.
                items:
                  description: A named key that can sign payment requests. It counts only for the sources that name it.
                  properties:
                    name:
                      description: Sources and requests name the approver by this name.
                      maxLength: 40
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a name has lower-case letters, digits, dashes and dots, and begins and ends with a letter or digit
                        rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    publicKey:
                      description: 'The approver''s public key: 64 digits of lower-case hex in both schemes.'
                      maxLength: 64
                      type: string
                      x-kubernetes-validations:
                      - message: publicKey must be 64 digits of lower-case hex
                        rule: self.matches('^[0-9a-f]{64}$')
                    scheme:
                      description: The signature scheme of the approver's key.
                      enum:
                      - schnorr
                      - ed25519
                      type: string
                  required:
                  - name
                  - publicKey
                  - scheme
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: publicKey must differ between approvers
                  rule: self.all(a, self.exists_one(o, o.publicKey == a.publicKey))
              batch:
                description: How payments share a transaction.
                properties:
                  most:
                    description: The most payments in one transaction. By default 64.
                    format: int32
                    maximum: 64
                    minimum: 1
                    type: integer
                  waitMs:
                    description: |-
                      How long a payment waits for others that can share its transaction, in milliseconds. By default 0. While the
                      members approve another transaction, new payments wait in any case.
                    format: int64
                    maximum: 600000
                    minimum: 0
                    type: integer
                type: object
              consolidate:
                description: When the group makes one coin out of many. If this is absent, it never does.
                properties:
                  coins:
                    description: The group consolidates only if it can spend at least this many coins.
                    format: int64
                    maximum: 1000000
                    minimum: 8
                    type: integer
                  maxSompiPerGram:
                    description: The group consolidates only if the Kaspa node asks for at most this fee rate.
                    format: int64
                    maximum: 1000000
                    minimum: 1
                    type: integer
                required:
                - coins
                - maxSompiPerGram
                type: object
              destinations:
                description: The addresses that the group may pay.
                properties:
                  allow:
                    description: Addresses that the group may pay. Without them and without `anyone`, the group pays nobody.
                    items:
                      maxLength: 90
                      type: string
                    maxItems: 256
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''not a Kaspa address; wrong: %s''.format([self.filter(e, !e.matches(''^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$''))])'
                      rule: self.all(e, e.matches('^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$'))
                  anyone:
                    description: With true, the group may pay every address. Set this instead of `allow`, and limit the loss with `volumes`.
                    type: boolean
                  deny:
                    description: Addresses that the group never pays, whatever `allow` and `anyone` say.
                    items:
                      maxLength: 90
                      type: string
                    maxItems: 256
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''not a Kaspa address; wrong: %s''.format([self.filter(e, !e.matches(''^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$''))])'
                      rule: self.all(e, e.matches('^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$'))
                  names:
                    additionalProperties:
                      type: string
                    description: |-
                      Names for addresses that may be paid, as `name: address`. Approvers see the name beside the address, and
                      `igra pay` takes it.
                    maxProperties: 256
                    type: object
                type: object
                x-kubernetes-validations:
                - fieldPath: .anyone
                  message: 'with anyone: true the list allow would limit nothing: set only one of them'
                  reason: FieldValueInvalid
                  rule: '!has(self.anyone) || !self.anyone || !has(self.allow) || size(self.allow) == 0'
              fee:
                description: Limits on the fees of transactions.
                properties:
                  max:
                    description: The highest fee of one transaction, in KAS. By default 1 KAS.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: max is KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                  maxSompiPerGram:
                    description: 'The highest fee rate: sompi for each gram of a transaction''s mass. By default 1000.'
                    format: int64
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  replaceAfter:
                    description: |-
                      How long a submitted transaction may pay less than the fee rate that the Kaspa node asks for. After that, the
                      group raises the fee. By default `60s`.
                    maxLength: 24
                    type: string
                    x-kubernetes-validations:
                    - message: replaceAfter is a duration, for example 30s, 90m, 24h or 1h30m
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                type: object
              guardians:
                description: Names from `approvers`. Each of them alone can refuse a payment, or freeze the group.
                items:
                  maxLength: 40
                  type: string
                maxItems: 32
                type: array
              internalFees:
                description: |-
                  A limit on the fees of consolidations, of merges of coins that a payment needs, and of sweeps that spend coins
                  of an earlier sweep. By default 10 KAS in 24 hours.
                properties:
                  max:
                    description: The most that these transactions may cost within the window, in KAS.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: max is KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                  window:
                    description: The length of the rolling window, for example `24h`.
                    maxLength: 24
                    type: string
                    x-kubernetes-validations:
                    - message: window is a duration, for example 30s, 90m, 24h or 1h30m
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                required:
                - max
                - window
                type: object
              lifted:
                description: The hashes of the guardians' stops that have ended. A stop is in force again if its hash is taken off this list.
                items:
                  pattern: ^[0-9a-f]{64}$
                  type: string
                maxItems: 1024
                type: array
              signed:
                description: |-
                  The same rules with the signatures of the group's owners, as `igra policy sign` writes them. A member whose key
                  is pinned to owners follows only this.
                maxLength: 400000
                type: string
              sources:
                description: The sources that may ask for payments.
                items:
                  description: A source that may ask for payments. Set exactly one of `api`, `hyperlane` and `layerzero`.
                  properties:
                    api:
                      description: Set this for a source of requests that clients send to the API. It says which approvers must sign them.
                      properties:
                        approvals:
                          default: 0
                          description: How many of them must sign.
                          format: int32
                          maximum: 32
                          minimum: 0
                          type: integer
                        approvers:
                          default: []
                          description: 'The approvers that may sign a request: names from the policy''s `approvers`.'
                          items:
                            maxLength: 40
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: set
                        trustIngress:
                          default: false
                          description: |-
                            For development only: a valid token of one member's API is enough, and no approver signs. Not allowed together
                            with `approvals`, on mainnet, or with an API that is open to everyone.
                          type: boolean
                        withoutToken:
                          description: |-
                            With true, a request with its approvals needs no token of the API. PaymentRequests need this, because the operator
                            has no token.
                          type: boolean
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .approvals
                        message: approvals is larger than the number of approvers
                        reason: FieldValueInvalid
                        rule: self.approvals <= size(self.approvers)
                      - fieldPath: .approvals
                        message: 'at least 1 approval is needed, or trustIngress: true for development'
                        reason: FieldValueInvalid
                        rule: self.approvals >= 1 || self.trustIngress
                      - fieldPath: .trustIngress
                        message: 'trustIngress replaces approvals: set only one of them'
                        reason: FieldValueInvalid
                        rule: '!self.trustIngress || self.approvals == 0'
                      - fieldPath: .withoutToken
                        message: 'withoutToken needs approvers: together with trustIngress, everyone could pay'
                        reason: FieldValueInvalid
                        rule: '!self.trustIngress || !has(self.withoutToken) || !self.withoutToken'
                    deadline:
                      description: |-
                        How long after first seeing an event a member may still approve it for the first time. If a request has its own
                        deadline, the earlier of the two counts. At most `720h`, which is the default for a bridge. For `api` the
                        default is `24h`.
                      maxLength: 24
                      type: string
                      x-kubernetes-validations:
                      - message: deadline is a duration, for example 30s, 90m, 24h or 1h30m
                        rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                      - message: deadline is at most 720h, which is 30 days
                        rule: '!self.matches(''^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$'') || self == '''' || duration(self) <= duration(''720h'')'
                    hyperlane:
                      description: Set this for a source of Hyperlane messages from one contract. Write all hex in quotes.
                      properties:
                        decimals:
                          description: 'With the decoder `warp`: how many decimals the amounts in the messages have.'
                          format: int32
                          maximum: 24
                          minimum: 0
                          type: integer
                        decoder:
                          description: The format of the messages' bodies.
                          enum:
                          - warp
                          - igra-v1
                          - igra-exit
                          type: string
                        destination:
                          description: The domain under which that contract knows Kaspa.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                        exit:
                          description: 'With the decoder `igra-exit`: the form of the transactions.'
                          properties:
                            idPrefix:
                              description: 'The first four hex digits of each transaction id: "97b1" on mainnet, "97b4" on testnet.'
                              pattern: ^(0x)?[0-9a-fA-F]{4}$
                              type: string
                            lane:
                              description: |-
                                The first eight hex digits of the subnetwork that the L2 reads: "97b10000" on mainnet. Transactions then have
                                version 1. Without it they have version 0, on the native subnetwork.
                              pattern: ^(0x)?[0-9a-fA-F]{8}$
                              type: string
                            waitMs:
                              description: Replaces `batch.waitMs` for these exits. Other payments do not wait with them.
                              format: int64
                              maximum: 600000
                              minimum: 0
                              type: integer
                          required:
                          - idPrefix
                          type: object
                        firstNonce:
                          description: |-
                            The nonce of the first message that this group pays. Old proofs stay valid, so it must be above every message that
                            somebody else has paid. 0 for a new bridge.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                          x-kubernetes-validations:
                          - message: a lower firstNonce may pay old messages again. If the higher one was a mistake, remove the source, and then add it again
                            reason: FieldValueForbidden
                            rule: self >= oldSelf
                        origin:
                          description: The domain of the other chain.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                        recipient:
                          description: The recipient under which that contract knows this group. Not with the decoder `igra-v1`.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: 40 or 64 digits of hex are needed
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        sender:
                          description: The contract there that may ask for payments.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: 40 or 64 digits of hex are needed
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        threshold:
                          description: How many validators must sign a message. So many of them can make the group pay.
                          format: int32
                          maximum: 50
                          minimum: 1
                          type: integer
                        treeHook:
                          description: The merkle tree hook there.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: 40 or 64 digits of hex are needed
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        validators:
                          description: The validators, by their EVM addresses.
                          items:
                            maxLength: 42
                            pattern: ^(0x)?[0-9a-fA-F]{40}$
                            type: string
                          maxItems: 50
                          minItems: 1
                          type: array
                      required:
                      - decoder
                      - destination
                      - firstNonce
                      - origin
                      - sender
                      - threshold
                      - treeHook
                      - validators
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .threshold
                        message: threshold is larger than the number of validators
                        reason: FieldValueInvalid
                        rule: self.threshold <= size(self.validators)
                      - fieldPath: .recipient
                        message: set recipient with the decoder warp or igra-exit, and with no other
                        reason: FieldValueInvalid
                        rule: has(self.recipient) == (self.decoder in ["warp", "igra-exit"])
                      - fieldPath: .decimals
                        message: set decimals with the decoder warp, and with no other
                        reason: FieldValueInvalid
                        rule: has(self.decimals) == (self.decoder in ["warp"])
                      - fieldPath: .exit
                        message: set exit with the decoder igra-exit, and with no other
                        reason: FieldValueInvalid
                        rule: has(self.exit) == (self.decoder in ["igra-exit"])
                    layerzero:
                      description: |-
                        Set this for a source of LayerZero v2 packets from one token contract. LayerZero has no endpoint for Kaspa yet.
                        Write all hex in quotes.
                      properties:
                        confirmations:
                          description: The fewest confirmations on the other chain that an attestation may state.
                          format: int64
                          minimum: 0
                          type: integer
                        decimals:
                          description: The token's shared decimals, usually 6.
                          format: int32
                          maximum: 24
                          minimum: 0
                          type: integer
                        destination:
                          description: The endpoint id under which that contract knows Kaspa.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                        firstNonce:
                          description: The nonce of the first packet that this group pays. It must be above every packet that somebody else has paid.
                          format: int64
                          minimum: 0
                          type: integer
                          x-kubernetes-validations:
                          - message: a lower firstNonce may pay old messages again. If the higher one was a mistake, remove the source, and then add it again
                            reason: FieldValueForbidden
                            rule: self >= oldSelf
                        optionalThreshold:
                          default: 0
                          description: How many optional verifiers must attest it too.
                          format: int32
                          maximum: 255
                          minimum: 0
                          type: integer
                        origin:
                          description: The endpoint id of the other chain.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                        receiver:
                          description: The peer under which that contract knows this group.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: 40 or 64 digits of hex are needed
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        sender:
                          description: The token contract there.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: 40 or 64 digits of hex are needed
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        target:
                          description: The address of the receive library, which is part of what they sign.
                          pattern: ^(0x)?[0-9a-fA-F]{40}$
                          type: string
                        verifiers:
                          description: The verifiers (DVNs). Each one that is not optional must attest a packet.
                          items:
                            description: A LayerZero verifier (DVN). It attests a packet when enough of its keys sign.
                            properties:
                              name:
                                description: The name that its attestations give.
                                maxLength: 40
                                minLength: 1
                                type: string
                              optional:
                                default: false
                                description: With true, it counts towards `optionalThreshold`.
                                type: boolean
                              signers:
                                description: Its keys, by their EVM addresses. A key may belong to one verifier only.
                                items:
                                  maxLength: 42
                                  pattern: ^(0x)?[0-9a-fA-F]{40}$
                                  type: string
                                maxItems: 50
                                minItems: 1
                                type: array
                              threshold:
                                description: How many of its keys must sign.
                                format: int32
                                maximum: 50
                                minimum: 1
                                type: integer
                            required:
                            - name
                            - signers
                            - threshold
                            type: object
                            x-kubernetes-validations:
                            - fieldPath: .threshold
                              message: threshold is larger than the number of signers
                              reason: FieldValueInvalid
                              rule: self.threshold <= size(self.signers)
                          maxItems: 16
                          minItems: 1
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        vid:
                          description: The verifiers' id of the destination, which is part of what they sign.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                      required:
                      - confirmations
                      - decimals
                      - destination
                      - firstNonce
                      - origin
                      - receiver
                      - sender
                      - target
                      - verifiers
                      - vid
                      type: object
                    maxWaiting:
                      description: |-
                        How many events of this source may wait at the same time, by default 10000. Further requests are told to come
                        later.
                      format: int64
                      maximum: 1000000
                      minimum: 1
                      type: integer
                    name:
                      description: Each request names its source by this name.
                      maxLength: 40
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a name has lower-case letters, digits, dashes and dots, and begins and ends with a letter or digit
                        rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: a source needs exactly one of api, hyperlane and layerzero
                    rule: '[has(self.api), has(self.hyperlane), has(self.layerzero)].exists_one(set, set)'
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              successor:
                description: |-
                  The address of the group that takes over this group's coins. A member moves coins there only after its
                  administrator has confirmed the address.
                maxLength: 90
                type: string
              volumes:
                description: Limits on how much may be paid within a time window. A payment needs room in all of them.
                items:
                  description: A limit on how much may be paid within a time window. A payment is held until the window has room for it.
                  properties:
                    limit:
                      description: The most that may be paid within the window, in KAS.
                      maxLength: 20
                      type: string
                      x-kubernetes-validations:
                      - message: limit is KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                        rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                    name:
                      description: A name for metrics and alerts.
                      maxLength: 40
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a name has lower-case letters, digits, dashes and dots, and begins and ends with a letter or digit
                        rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    scope:
                      description: |-
                        Which payments are added up: all payments of the group, or those of each source or to each destination by
                        itself.
                      enum:
                      - group
                      - source
                      - destination
                      type: string
                    window:
                      description: 'The time within which payments are added up. Set either `seconds` or `utcDay: true`.'
                      properties:
                        seconds:
                          description: The length of a rolling window, in seconds.
                          format: int64
                          maximum: 31536000
                          minimum: 60
                          type: integer
                        utcDay:
                          description: With true, the window is a day from midnight to midnight, UTC.
                          type: boolean
                      type: object
                      x-kubernetes-validations:
                      - message: 'exactly one of seconds and utcDay: true is needed'
                        rule: has(self.seconds) != (has(self.utcDay) && self.utcDay)
                  required:
                  - limit
                  - name
                  - scope
                  - window
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
            x-kubernetes-validations:
            - fieldPath: .sources
              message: a source names an approver that is not among the approvers
              reason: FieldValueInvalid
              rule: '!has(self.sources) || self.sources.all(s, !has(s.api) || s.api.approvers.all(a, has(self.approvers) && self.approvers.exists(p, p.name == a)))'
          status:
            description: Whether signers can enforce the policy.
            properties:
              conditions:
                description: The policy's conditions, for example `Accepted` and `Programmed`.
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
              observedGeneration:
                description: The generation of the specification that this status describes.
                format: int64
                type: integer
            type: object
        required:
        - spec
        title: GroupPolicy
        type: object
    served: true
    storage: true
    subresources:
      status: {}
---
# Source: igra-operator/templates/crds/paymentrequests.igra.dev.yaml
# Written by `igra-operator crds`; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  name: paymentrequests.igra.dev
spec:
  group: igra.dev
  names:
    categories:
    - igra
    kind: PaymentRequest
    plural: paymentrequests
    shortNames:
    - payreq
    singular: paymentrequest
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.groupRef.name
      name: Group
      type: string
    - jsonPath: .spec.amount
      name: KAS
      type: string
    - jsonPath: .status.state
      name: State
      type: string
    - jsonPath: .status.refusal.code
      name: Refusal
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.transaction
      name: Transaction
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: One payment of a SignerGroup. Deleting it does not cancel the payment. This version has 29 fields
        properties:
          metadata:
            properties:
              name:
                type: string
            type: object
          spec:
            description: A payment with the signatures of its approvers. `igra pay --manifest` makes one. Only `approvals` can be changed.
            properties:
              amount:
                description: KAS in quotes.
                maxLength: 20
                type: string
                x-kubernetes-validations:
                - message: amount is KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                  rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
              approvals:
                description: The signatures. `igra approve` adds one.
                items:
                  description: One approver's signature of the request.
                  properties:
                    approver:
                      description: The approver's name in the policy.
                      maxLength: 40
                      minLength: 1
                      type: string
                    signature:
                      description: 128 digits of hex.
                      pattern: ^[0-9a-f]{128}$
                      type: string
                  required:
                  - approver
                  - signature
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - approver
                x-kubernetes-list-type: map
              deadline:
                description: No member approves the payment after this time. It is required, so that an old file in Git is harmless.
                format: date-time
                type: string
              groupRef:
                description: The SignerGroup that pays. It is in the same namespace.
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
              id:
                description: The group pays each id of a source once, on whatever way it comes.
                maxLength: 128
                minLength: 1
                type: string
              memo:
                default: ''
                description: A note for people.
                maxLength: 1024
                type: string
              recipient:
                description: The address to pay.
                maxLength: 90
                type: string
              source:
                description: 'A source of the group''s policy. It needs `api.withoutToken: true`.'
                maxLength: 40
                minLength: 1
                type: string
            required:
            - amount
            - approvals
            - deadline
            - groupRef
            - id
            - recipient
            - source
            type: object
            x-kubernetes-validations:
            - message: only approvals can change, because the group may have taken this request already
              reason: FieldValueForbidden
              rule: self.groupRef == oldSelf.groupRef && self.source == oldSelf.source && self.id == oldSelf.id && self.recipient == oldSelf.recipient && self.amount == oldSelf.amount && self.deadline == oldSelf.deadline && self.memo == oldSelf.memo
          status:
            description: The payment as the local members see it.
            properties:
              conditions:
                description: The condition `Paid`. Its message says what the payment waits for.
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
              event:
                description: The key of the event, once the group has one with this id.
                type: string
              observedGeneration:
                description: The generation of the request that the members were asked about.
                format: int64
                type: integer
              refusal:
                description: Why the members refuse it, or the rule that holds it.
                properties:
                  code:
                    description: The code of the signers' API, for example `amount_above_max`.
                    type: string
                  message:
                    description: The same in words, with the rule.
                    type: string
                required:
                - code
                - message
                type: object
              state:
                default: ''
                description: |-
                  `pending` until a member has answered, `denied` if none took it, `refused` once none can ever pay it, `unknown` if
                  the members here cannot say whether it was or will be paid, `conflict` if its id came before with another
                  request, `voiding` while a void is not final, `moved` if only the successor can still pay it, and otherwise its state in the signers' API.
                type: string
              transaction:
                description: The id of its transaction. It can change until the state is `settled`.
                type: string
            type: object
        required:
        - spec
        title: PaymentRequest
        type: object
    served: true
    storage: true
    subresources:
      status: {}
---
# Source: igra-operator/templates/crds/signergroups.igra.dev.yaml
# Written by `igra-operator crds`; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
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
---
# Source: igra-operator/templates/rbac-view.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: igra-operator-view
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [igra.dev]
  resources: [signergroups, grouppolicies, paymentrequests]
  verbs: [get, list, watch]
---
# Source: igra-operator/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: igra-operator
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
rules:
- apiGroups: [igra.dev]
  resources: [signergroups]
  verbs: [get, list, watch]
- apiGroups: [igra.dev]
  resources: [grouppolicies, paymentrequests]
  verbs: [list, watch]
- apiGroups: [igra.dev]
  resources: [signergroups/status, grouppolicies/status, paymentrequests/status]
  verbs: [patch]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [services, configmaps, serviceaccounts]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
# The operator must not delete a claim, because it holds a signer's promises.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, create, patch]
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
# To restart members with new settings, one at a time.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create]
# To say why a claim gets no volume.
- apiGroups: [""]
  resources: [events]
  verbs: [list]
---
# Source: igra-operator/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: igra-operator
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: igra-operator
subjects:
- kind: ServiceAccount
  name: igra-operator
  namespace: igra-system
---
# Source: igra-operator/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: igra-operator-election
  namespace: igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [igra-operator]
  verbs: [get, update]
---
# Source: igra-operator/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: igra-operator-election
  namespace: igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: igra-operator-election
subjects:
- kind: ServiceAccount
  name: igra-operator
  namespace: igra-system
---
# Source: igra-operator/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: igra-operator
  namespace: igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  replicas: 2
  # Operators of two versions must not take turns, because each would restart the signers with its own settings.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      app.kubernetes.io/name: igra-operator
      app.kubernetes.io/instance: igra
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: igra
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: igra-operator
        app.kubernetes.io/version: 0.2.0
        helm.sh/chart: igra-operator-0.2.0
    spec:
      serviceAccountName: igra-operator
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext: {"runAsNonRoot":true,"seccompProfile":{"type":"RuntimeDefault"}}
      topologySpreadConstraints:
      - {"labelSelector":{"matchLabels":{"app.kubernetes.io/instance":"igra","app.kubernetes.io/name":"igra-operator"}},"maxSkew":1,"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway"}
      containers:
      - name: operator
        image: "igra.dev/operator:0.2.0"
        imagePullPolicy: Never
        resources:
          limits:
            memory: 128Mi
          requests:
            cpu: 20m
            memory: 32Mi
        securityContext: {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true}
        args:
        - run
        - --refuse-unknown-fields
        - --lease=igra-system/igra-operator
        - --signer-image=igra.dev/signer:0.2.0
        - --log-format=json
        - --log-level=info
        ports:
        - {name: admin, containerPort: 8081, protocol: TCP}
        livenessProbe:
          httpGet: {path: /livez, port: admin}
          initialDelaySeconds: 10
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet: {path: /readyz, port: admin}
          initialDelaySeconds: 3
          periodSeconds: 2
          timeoutSeconds: 5
---
# Source: igra-operator/templates/admission-bounds.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: signer-pods.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == 'system:serviceaccount:igra-system:igra-operator'
  # Stopping a member must work whatever its pod looks like.
  - name: not-only-stopping
    expression: oldObject == null || object.spec.replicas != 0 || object.spec.template != oldObject.spec.template
  variables:
  - {name: pod, expression: dyn(object.spec.template.spec)}
  - {name: signer, expression: "variables.pod.containers[0]"}
  validations:
  - message: a member has one pod with one container
    expression: >-
      object.spec.replicas <= 1 && size(variables.pod.containers) == 1 && !has(variables.pod.initContainers)
  - message: the image must be signerImage or one of signerImages in the values of the operator's chart
    expression: >-
      variables.signer.image in ["igra.dev/signer:0.2.0"]
  - message: the container may run no other command than the signer
    expression: >-
      !has(variables.signer.command) && !has(variables.signer.lifecycle) &&
      variables.signer.?args.orValue([]) == ['run', '--config', '/etc/igra/config/config.yaml'] &&
      !variables.signer.?startupProbe.?exec.hasValue() && !variables.signer.?livenessProbe.?exec.hasValue() &&
      !variables.signer.?readinessProbe.?exec.hasValue()
  - message: the container may have no other variables than the signer's, and none from a Secret
    expression: >-
      !has(variables.signer.envFrom) && variables.signer.?env.orValue([]).all(e,
      e.name in ['IGRA_LOG_SETTINGS_FILE', 'IGRA_VOLUME_ID'] &&
      (!has(e.valueFrom) || has(e.valueFrom.configMapKeyRef)))
  - message: the pod may have no other volumes than its settings, its keys, its tokens, its certificate and its own claim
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
  - message: the pod may not look names up in another way, because owners name the Kaspa nodes
    expression: >-
      !has(variables.pod.hostAliases) && !has(variables.pod.dnsConfig) && variables.pod.dnsPolicy == 'ClusterFirst'
  - message: the pod may have no privileges, no token and no access to its machine
    expression: >-
      !variables.pod.?automountServiceAccountToken.orValue(true) &&
      variables.pod.?serviceAccountName.orValue('') == object.metadata.name &&
      !has(variables.pod.hostNetwork) && !has(variables.pod.hostPID) && !has(variables.pod.hostIPC) &&
      variables.signer.?ports.orValue([]).all(p, !has(p.hostPort)) &&
      variables.pod.?securityContext.?runAsNonRoot.orValue(false) &&
      size(variables.signer.securityContext) == 3 && variables.signer.securityContext.readOnlyRootFilesystem &&
      !variables.signer.securityContext.allowPrivilegeEscalation &&
      !has(variables.signer.securityContext.capabilities.add)
---
# Source: igra-operator/templates/admission-bounds.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: own-objects.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: ["", apps, policy, networking.k8s.io]
      apiVersions: [v1]
      resources: [configmaps, services, serviceaccounts, statefulsets, poddisruptionbudgets, networkpolicies]
      operations: [CREATE, UPDATE, DELETE]
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == 'system:serviceaccount:igra-system:igra-operator'
  validations:
  - message: the operator may change only objects that belong to a SignerGroup
    expression: >-
      [dyn(object), dyn(oldObject)].all(o, o == null ||
      o.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'igra-operator' ||
      o.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind == 'SignerGroup'))
---
# Source: igra-operator/templates/admission-bounds.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: own-claims.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [persistentvolumeclaims], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == 'system:serviceaccount:igra-system:igra-operator'
  validations:
  - message: the operator may not give a claim an owner, because the claim would be deleted with it
    expression: >-
      object.metadata.?ownerReferences.orValue([]) ==
      (oldObject == null ? [] : oldObject.metadata.?ownerReferences.orValue([]))
  - message: the operator may not choose the content of a volume
    expression: >-
      oldObject == null ? !has(object.spec.dataSource) && !has(object.spec.dataSourceRef) && !has(object.spec.volumeName) :
      object.spec.?volumeName == oldObject.spec.?volumeName
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-group.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [igra.dev], apiVersions: ["*"], resources: [signergroups], operations: [DELETE]}
  validations:
  - expression: oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('this would stop the signers of the group; its keys and volumes would stay. To confirm, first run: ' +
      'kubectl annotate signergroup %s -n %s --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, request.namespace, oldObject.metadata.name])
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-namespace.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  # With Fail, no namespace of the cluster could be deleted while the definition of SignerGroup is missing.
  failurePolicy: Ignore
  paramKind: {apiVersion: igra.dev/v1alpha1, kind: SignerGroup}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
  - expression: >-
      params.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == params.metadata.name &&
      oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('this would destroy the keys and volumes of SignerGroup %s (balance: %s). Without backups of the keys, ' +
      'its coins would be lost. To confirm, first run: ' +
      'kubectl annotate signergroup %s -n %s --overwrite igra.dev/confirm-delete=%s && ' +
      'kubectl annotate namespace %s --overwrite igra.dev/confirm-delete=%s')
      .format([params.metadata.name, params.?status.?balance.orValue('unknown'), params.metadata.name,
      oldObject.metadata.name, params.metadata.name, oldObject.metadata.name, oldObject.metadata.name])
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-volumes.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  # This one guards the namespace after its group is deleted.
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: PersistentVolumeClaim}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
  - expression: oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('this would destroy the keys and volumes of signers. Without backups of the keys, their coins would be lost. ' +
      'To confirm, first run: kubectl annotate namespace %s --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, oldObject.metadata.name])
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-keys.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [DELETE]}
  matchConditions:
  - name: made-by-igra
    expression: oldObject.metadata.?annotations[?'igra.dev/public-key'].hasValue()
  validations:
  - expression: >-
      oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == oldObject.metadata.name ||
      namespaceObject.status.phase == 'Terminating'
    reason: Forbidden
    messageExpression: >-
      ('this Secret has the keys of a member, and only a backup can bring them back. To confirm, first run: ' +
      'kubectl annotate secret %s -n %s --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, request.namespace, oldObject.metadata.name])
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-definition.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: [apiextensions.k8s.io]
      apiVersions: [v1]
      resources: [customresourcedefinitions]
      resourceNames: [signergroups.igra.dev, grouppolicies.igra.dev]
      operations: [DELETE]
  validations:
  - expression: oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('this would delete all objects of this kind in all namespaces. To confirm, first run: ' +
      'kubectl annotate crd %s --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, oldObject.metadata.name])
---
# Source: igra-operator/templates/admission-rollback.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: older-definition.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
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
      this definition is older than the installed one, so the API server would erase the fields that it lacks, limits
      among them. Read "Go back" in docs/guides/upgrade.md. To accept the loss, first run: kubectl delete validatingadmissionpolicybinding older-definition.igra-operator.igra-system
---
# Source: igra-operator/templates/admission-rollback.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: older-operator.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  matchConstraints:
    resourceRules:
    - apiGroups: [apps]
      apiVersions: [v1]
      resources: [deployments]
      resourceNames: [igra-operator]
      operations: [CREATE, UPDATE]
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: "igra-system"}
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
      this older operator ignores the fields of a policy that it does not know, so limits would stop working.
      Read "Go back" in docs/guides/upgrade.md. To accept the loss, first run: kubectl delete validatingadmissionpolicybinding older-operator.igra-operator.igra-system
---
# Source: igra-operator/templates/admission-bounds.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: signer-pods.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  policyName: signer-pods.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-bounds.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: own-objects.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  policyName: own-objects.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-bounds.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: own-claims.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
spec:
  policyName: own-claims.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-group.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-group.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-namespace.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-namespace.igra-operator.igra-system
  validationActions: [Deny]
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-volumes.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-volumes.igra-operator.igra-system
  validationActions: [Deny]
  paramRef: {selector: {matchLabels: {app.kubernetes.io/managed-by: igra-operator}}, parameterNotFoundAction: Allow}
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-keys.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-keys.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-definition.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-definition.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-rollback.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: older-definition.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: older-definition.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-rollback.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: older-operator.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: igra-operator-0.2.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: older-operator.igra-operator.igra-system
  validationActions: [Deny]
