{{- if .Values.crds.enabled }}
# Written by `igra-operator crds`; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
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
{{- end }}
