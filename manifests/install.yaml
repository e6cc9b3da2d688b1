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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
  - ports: [{port: 9090, protocol: TCP}]
    to:
    - namespaceSelector: {}
      podSelector:
        matchLabels: {app.kubernetes.io/name: igra-companion}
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    - description: the maximum amount of one payment, in KAS
      jsonPath: .spec.amount.max
      name: Max
      type: string
    - jsonPath: .status.conditions[?(@.type=="Accepted")].status
      name: Accepted
      type: string
    - jsonPath: .status.conditions[?(@.type=="Accepted")].reason
      name: Reason
      type: string
    - description: whether all local members enforce the current generation of the policy
      jsonPath: .status.conditions[?(@.type=="Programmed")].status
      name: Programmed
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'The rules for a SignerGroup''s payments: what the group may pay, and who may request payments. This version has 109 fields'
        properties:
          metadata:
            properties:
              name:
                maxLength: 63
                type: string
            type: object
          spec:
            description: |-
              The rules for a group's payments: what the group may pay, and who may request payments. Amounts are in KAS, written
              as quoted strings such as "12.5". An empty policy allows no payments.
            properties:
              above:
                description: |-
                  Up to 16 approval tiers: what larger payments need in addition to the signatures that their source requires. A
                  payment must satisfy every tier whose `amount` it exceeds. Default: `[]`.
                items:
                  description: 'An approval tier: payments above an amount need approvals, a waiting time, or both.'
                  properties:
                    amount:
                      description: The tier applies to payments of more than this amount, in KAS and in quotes.
                      pattern: ^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$
                      type: string
                    approvals:
                      description: |-
                        How many of `approvers` must approve the payment. Their signatures on the request count as approvals.
                        Default: `0`.
                      format: int32
                      maximum: 32
                      minimum: 0
                      type: integer
                    approvers:
                      description: 'Who may approve, as names from the policy''s `approvers`. Default: `[]`.'
                      items:
                        maxLength: 40
                        type: string
                      maxItems: 32
                      type: array
                    wait:
                      description: |-
                        How long a member holds the payment after first seeing it, for example `12h`. It must be shorter than the
                        deadline of every source.
                      pattern: ^[1-9][0-9]{0,4}(h([0-9]{1,5}m)?([0-9]{1,5}s)?|m([0-9]{1,5}s)?|s)$
                      type: string
                  required:
                  - amount
                  type: object
                maxItems: 16
                type: array
              administrators:
                description: |-
                  The policy administrators, as names from `approvers`. In a group with owners, each of them alone can cancel any
                  payment and resume halted members. Default: `[]`.
                items:
                  maxLength: 40
                  type: string
                maxItems: 32
                type: array
              amount:
                description: The minimum and maximum amount of a single payment. A request outside these bounds is denied.
                properties:
                  max:
                    description: The maximum amount in KAS, inclusive, for example "1500". By default there is no maximum.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: max must be an amount of KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                  min:
                    description: |-
                      The minimum amount in KAS, inclusive, for example "0.5". Defaults to 0, but no transaction can pay less than
                      0.02 KAS.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: min must be an amount of KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                type: object
                x-kubernetes-validations:
                - fieldPath: .min
                  message: min is larger than max
                  reason: FieldValueInvalid
                  rule: '!has(self.min) || !has(self.max) || !isQuantity(self.min) || !isQuantity(self.max) || quantity(self.min).compareTo(quantity(self.max)) <= 0'
              approvers:
                description: |-
                  The public keys of the people and applications that can approve payment requests. An approver's signature counts
                  only where the policy names the approver, for example in a source.
                items:
                  description: 'An approver: a named public key that can sign payment requests.'
                  properties:
                    name:
                      description: The name by which requests and the other fields of the policy refer to this approver.
                      maxLength: 40
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                        rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    publicKey:
                      description: The approver's public key, as 64 lower-case hex digits in either scheme. No two approvers may have the same key.
                      maxLength: 64
                      type: string
                      x-kubernetes-validations:
                      - message: publicKey must be 64 digits of lower-case hex
                        rule: self.matches('^[0-9a-f]{64}$')
                    scheme:
                      description: 'The signature scheme of the approver''s key: `schnorr` (BIP-340 over secp256k1) or `ed25519`.'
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
                description: How the group batches several payments into one transaction.
                properties:
                  most:
                    description: The maximum number of payments in one transaction. Defaults to 64.
                    format: int32
                    maximum: 64
                    minimum: 1
                    type: integer
                  waitMs:
                    description: |-
                      How long a payment waits for other payments that can share its transaction, in milliseconds. Regardless of this
                      setting, new payments wait while the members approve another transaction. Defaults to 0.
                    format: int64
                    maximum: 600000
                    minimum: 0
                    type: integer
                type: object
              consolidate:
                description: |-
                  Lets the group consolidate many UTXOs into one or a few while no payment is waiting. If this field is omitted,
                  the group consolidates UTXOs only when a payment needs it.
                properties:
                  coins:
                    description: The minimum number of spendable UTXOs at which the group consolidates.
                    format: int64
                    maximum: 1000000
                    minimum: 8
                    type: integer
                  maxSompiPerGram:
                    description: |-
                      The group consolidates only while the Kaspa node asks for at most this fee rate, in sompi per gram of
                      transaction mass.
                    format: int64
                    maximum: 1000000
                    minimum: 1
                    type: integer
                required:
                - coins
                - maxSompiPerGram
                type: object
              destinations:
                description: The addresses that the group may pay. If this field is omitted, the group pays nobody.
                properties:
                  allow:
                    description: The addresses that the group may pay. If this list is empty and `anyone` is not true, the group pays nobody.
                    items:
                      maxLength: 90
                      type: string
                    maxItems: 6000
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''not a Kaspa address; wrong: %s''.format([self.filter(e, !e.matches(''^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$''))])'
                      rule: self.all(e, e.matches('^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$'))
                  anyone:
                    description: |-
                      If true, the group may pay any address that is not in `deny`. Cannot be combined with `allow`. Add a spending
                      limit (`volumes`) to bound what a stolen approver key can pay. Defaults to false.
                    type: boolean
                  deny:
                    description: The addresses that the group never pays. This list takes precedence over `allow` and `anyone`.
                    items:
                      maxLength: 90
                      type: string
                    maxItems: 6000
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''not a Kaspa address; wrong: %s''.format([self.filter(e, !e.matches(''^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$''))])'
                      rule: self.all(e, e.matches('^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$'))
                  names:
                    additionalProperties:
                      type: string
                    description: |-
                      An address book for addresses that may be paid, as `name: address`. Approvers see the name next to the address,
                      and `igra pay` accepts the name in place of the address.
                    maxProperties: 6000
                    type: object
                type: object
                x-kubernetes-validations:
                - fieldPath: .anyone
                  message: 'anyone: true allows every address, so allow would have no effect: set only one of them'
                  reason: FieldValueInvalid
                  rule: '!has(self.anyone) || !self.anyone || !has(self.allow) || size(self.allow) == 0'
              fee:
                description: Limits on the fee of each transaction, and when the group raises a fee.
                properties:
                  max:
                    description: The maximum fee of one transaction, in KAS. Defaults to "1".
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: max must be an amount of KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                  maxSompiPerGram:
                    description: |-
                      The maximum fee rate, in sompi per gram of transaction mass. One KAS is 100000000 sompi. Kaspa nodes relay no
                      transaction that pays less than 100 sompi per gram. Defaults to 1000.
                    format: int64
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  replaceAfter:
                    description: |-
                      How long a submitted transaction may stay below the fee rate that the Kaspa node currently asks for, before the
                      group replaces it with one that pays a higher fee. Defaults to `60s`.
                    maxLength: 24
                    type: string
                    x-kubernetes-validations:
                    - message: replaceAfter must be a duration, for example 30s, 90m, 24h or 1h30m
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                type: object
              guardians:
                description: |-
                  The guardians, as names from `approvers`. Each guardian alone can veto a payment or freeze the group.
                  Default: `[]`.
                items:
                  maxLength: 40
                  type: string
                maxItems: 32
                type: array
              internalFees:
                description: |-
                  A limit on the total fees of transactions that pay no recipient: consolidations (including those that a payment
                  needs), and sweeps that spend the outputs of an earlier sweep. A sweep moves the group's UTXOs to its own
                  address during a recovery. Defaults to 10 KAS in 24 hours.
                properties:
                  max:
                    description: The maximum total of these fees within the window, in KAS.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: max must be an amount of KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                  window:
                    description: The length of the rolling window, for example `24h`.
                    maxLength: 24
                    type: string
                    x-kubernetes-validations:
                    - message: window must be a duration, for example 30s, 90m, 24h or 1h30m
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                required:
                - max
                - window
                type: object
              lifted:
                description: |-
                  The hashes of the vetoes and freezes that are lifted. A veto or freeze is in force again if its hash is removed
                  from this list. Default: `[]`.
                items:
                  pattern: ^[0-9a-f]{64}$
                  type: string
                maxItems: 1024
                type: array
              reserve:
                description: |-
                  A reserve holds most funds at an address from which the chain releases only a share to the group in each window.
                  `igra reserve new` prints this block. Payments to the reserve skip the maximum amount, approval tiers and
                  spending limits. See docs/reference/policy.md#reserve.

                  The reserve is optional and unaudited.
                properties:
                  address:
                    description: |-
                      The reserve address. The policy is rejected unless the address follows from the group's address, `owners`,
                      `threshold`, `refillKey`, `share`, `window`, `maxFee` and `recovery`.
                    maxLength: 90
                    type: string
                  formerAddresses:
                    description: |-
                      Up to 16 addresses of earlier reserves, including a predecessor's. Past payments to them do not count in
                      spending limits, and new payments to them are denied. See docs/reference/policy.md#former-reserves.
                      Default: `[]`.
                    items:
                      maxLength: 90
                      type: string
                    maxItems: 16
                    type: array
                  high:
                    description: |-
                      The refill job returns the surplus to the reserve when the group's balance is above this amount, in KAS and in
                      quotes, unless the reserve holds less than that surplus. At least 1 KAS above `target`.
                    pattern: ^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$
                    type: string
                  low:
                    description: |-
                      The refill job refills the group when its balance is below this amount, in KAS and in quotes. More than 0, and
                      at most `target`.
                    pattern: ^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$
                    type: string
                  maxFee:
                    default: '2'
                    description: 'The maximum fee of a refill or lock, in KAS and in quotes. Default: `"2"`.'
                    pattern: ^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$
                    type: string
                  owners:
                    description: The Schnorr public keys of the reserve's 1 to 7 owners, in lower-case hex and in the descriptor's order.
                    items:
                      pattern: ^[0-9a-f]{64}$
                      type: string
                    maxItems: 7
                    minItems: 1
                    type: array
                  recovery:
                    description: Lets fewer owners take funds that have been locked for a long time.
                    properties:
                      after:
                        description: How long the funds must have been at the cold address, for example `4320h`.
                        pattern: ^[1-9][0-9]{0,4}(h([0-9]{1,5}m)?([0-9]{1,5}s)?|m([0-9]{1,5}s)?|s)$
                        type: string
                      threshold:
                        description: How many owners must sign a recovery.
                        format: int32
                        maximum: 7
                        minimum: 1
                        type: integer
                    required:
                    - after
                    - threshold
                    type: object
                  refillKey:
                    description: |-
                      The Schnorr public key of the refill job, in lower-case hex. It cannot also be the key of an approver, or of an
                      owner of the reserve or the policy.
                    pattern: ^[0-9a-f]{64}$
                    type: string
                  share:
                    default: 5%
                    description: 'The share of the reserve that refills can release in one window, from `0.01%` to `50%`. Default: `5%`.'
                    pattern: ^[0-9]{1,2}([.][0-9]{1,2})?%$
                    type: string
                  target:
                    description: The balance that a refill or the return of a surplus aims for, in KAS and in quotes.
                    pattern: ^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$
                    type: string
                  threshold:
                    description: How many owners must sign to take funds out of the reserve. At least 2 on mainnet.
                    format: int32
                    maximum: 7
                    minimum: 1
                    type: integer
                  window:
                    default: 24h
                    description: |-
                      How old a UTXO of the reserve must be before a refill can spend it. One second is ten DAA scores.
                      Default: `24h`.
                    pattern: ^[1-9][0-9]{0,4}(h([0-9]{1,5}m)?([0-9]{1,5}s)?|m([0-9]{1,5}s)?|s)$
                    type: string
                required:
                - address
                - high
                - low
                - owners
                - refillKey
                - target
                - threshold
                type: object
              signed:
                description: |-
                  A copy of these rules with the signatures of the group's owners, written by `igra policy sign`. A member whose
                  key is pinned to owners enforces only this copy. The policy is invalid if the other fields differ from it.
                maxLength: 400000
                type: string
              sources:
                description: |-
                  The sources of payment requests: clients of the API, or bridges. A request from a source that is not listed here
                  is denied.
                items:
                  description: A source of payment requests. Set exactly one of `api`, `hyperlane` and `layerzero`.
                  properties:
                    api:
                      description: |-
                        Makes this a source of signed requests, which clients send to the API or create as PaymentRequests, and defines
                        which approvers must sign them.
                      properties:
                        approvals:
                          default: 0
                          description: The number of these approvers that must sign each request. At least 1, unless `trustIngress` is true.
                          format: int32
                          maximum: 32
                          minimum: 0
                          type: integer
                        approvers:
                          default: []
                          description: The approvers that may sign this source's requests, as names from the policy's `approvers`.
                          items:
                            maxLength: 40
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: set
                        trustIngress:
                          default: false
                          description: |-
                            For development only. If true, a request needs no approver's signature: a valid token for any one member's API
                            is enough. Not allowed on mainnet, together with `approvals` or `withoutToken`, or for a group with `api.auth:
                            none`.
                          type: boolean
                        withoutToken:
                          description: |-
                            If true, a request that has the required approvers' signatures needs no API token. PaymentRequests need this
                            setting, because the operator has no token. Defaults to false.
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
                        message: 'withoutToken cannot be combined with trustIngress: with neither a token nor an approver''s signature required, everyone could pay'
                        reason: FieldValueInvalid
                        rule: '!self.trustIngress || !has(self.withoutToken) || !self.withoutToken'
                    deadline:
                      description: |-
                        How long after first seeing a request a member may still approve it for the first time, for example `90m`. If
                        the request has its own deadline, the earlier one applies. For an `api` source it is at most `720h` (30 days),
                        and defaults to `24h`. For a bridge it is at most `87600h`, and defaults to `720h`.
                      maxLength: 24
                      type: string
                      x-kubernetes-validations:
                      - message: deadline must be a duration, for example 30s, 90m, 24h or 1h30m
                        rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                    hyperlane:
                      description: Makes this a bridge source that pays Hyperlane messages from one contract. Quote all hex values in YAML.
                      properties:
                        decimals:
                          description: |-
                            The number of decimals of the amounts in the messages. Required with the decoder `warp`, and not allowed with
                            the others.
                          format: int32
                          maximum: 24
                          minimum: 0
                          type: integer
                        decoder:
                          description: |-
                            The format of the message bodies. `warp` is a transfer on a warp route to a Schnorr key. `igra-v1` is an amount
                            in sompi and a Kaspa address as text. `igra-exit` is an exit: a withdrawal from the Igra L2.
                          enum:
                          - warp
                          - igra-v1
                          - igra-exit
                          type: string
                        destination:
                          description: The Hyperlane domain id that the sending contract uses for Kaspa.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                        exit:
                          description: |-
                            Settings for the transactions that pay exits (withdrawals from the Igra L2). Required with the decoder
                            `igra-exit`, and not allowed with the others.
                          properties:
                            idPrefix:
                              description: 'The four hex digits with which the id of each exit transaction must start: "97b1" on mainnet, "97b4" on testnet.'
                              pattern: ^(0x)?[0-9a-fA-F]{4}$
                              type: string
                            lane:
                              description: |-
                                The first eight hex digits of the id of the subnetwork on which the L2 reads exits: "97b10000" on mainnet. If it
                                is set, exit transactions have version 1. Otherwise they have version 0 and use the native subnetwork.
                              pattern: ^(0x)?[0-9a-fA-F]{8}$
                              type: string
                            waitMs:
                              description: |-
                                How long an exit waits for other exits that can share its transaction, in milliseconds. Other payments are not
                                delayed. Defaults to `batch.waitMs`.
                              format: int64
                              maximum: 600000
                              minimum: 0
                              type: integer
                          required:
                          - idPrefix
                          type: object
                        firstNonce:
                          description: |-
                            The nonce of the first message that this group pays. Messages with a lower nonce are rejected. The proofs of old
                            messages stay valid, so this must be higher than the nonce of every message that anyone else has already paid.
                            Use 0 for a new bridge. Cannot be lowered.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                          x-kubernetes-validations:
                          - message: firstNonce cannot be lowered, because the group may pay old messages again. If the higher value was a mistake, remove the source and then add it again
                            reason: FieldValueForbidden
                            rule: self >= oldSelf
                        origin:
                          description: The Hyperlane domain id of the origin chain, from which the messages are sent.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                        recipient:
                          description: |-
                            The value of each message's recipient field, by which the sending contract addresses this group, as 40 or 64 hex
                            digits. Required with the decoders `warp` and `igra-exit`, and not allowed with `igra-v1`.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: must be 40 or 64 digits of hex, with or without 0x
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        sender:
                          description: The address of the contract on the origin chain whose messages may request payments, as 40 or 64 hex digits.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: must be 40 or 64 digits of hex, with or without 0x
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        threshold:
                          description: |-
                            The number of validators that must sign a message. Anyone who controls this many validators can make the group
                            pay.
                          format: int32
                          maximum: 50
                          minimum: 1
                          type: integer
                        treeHook:
                          description: The address of Hyperlane's merkle tree hook on the origin chain, as 40 or 64 hex digits.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: must be 40 or 64 digits of hex, with or without 0x
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        validators:
                          description: The EVM addresses of the Hyperlane validators whose signatures the group accepts.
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
                        Makes this a bridge source that pays LayerZero v2 packets from one token contract. LayerZero has no endpoint for
                        Kaspa yet. Quote all hex values in YAML.
                      properties:
                        confirmations:
                          description: The minimum number of block confirmations on the origin chain that a verifier's attestation must state.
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
                          description: The LayerZero endpoint id that the token contract uses for Kaspa.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                        firstNonce:
                          description: |-
                            The nonce of the first packet that this group pays. Packets with a lower nonce are rejected. It must be higher
                            than the nonce of every packet that anyone else has already paid. Cannot be lowered.
                          format: int64
                          minimum: 0
                          type: integer
                          x-kubernetes-validations:
                          - message: firstNonce cannot be lowered, because the group may pay old messages again. If the higher value was a mistake, remove the source and then add it again
                            reason: FieldValueForbidden
                            rule: self >= oldSelf
                        optionalThreshold:
                          default: 0
                          description: The number of optional verifiers that must also attest each packet. At least 1 if any verifier is optional.
                          format: int32
                          maximum: 255
                          minimum: 0
                          type: integer
                        origin:
                          description: The LayerZero endpoint id of the origin chain, from which the packets are sent.
                          format: int64
                          maximum: 4294967295
                          minimum: 0
                          type: integer
                        receiver:
                          description: |-
                            The value of each packet's receiver field, which the token contract has as its peer for this group, as 40 or 64
                            hex digits.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: must be 40 or 64 digits of hex, with or without 0x
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        sender:
                          description: |-
                            The address of the token contract on the origin chain whose packets may request payments, as 40 or 64 hex
                            digits.
                          maxLength: 66
                          type: string
                          x-kubernetes-validations:
                          - message: must be 40 or 64 digits of hex, with or without 0x
                            rule: self.matches('^(0x)?([0-9a-fA-F]{24})?[0-9a-fA-F]{40}$')
                        target:
                          description: The EVM address of the receive library. It is part of the data that the verifiers sign.
                          pattern: ^(0x)?[0-9a-fA-F]{40}$
                          type: string
                        verifiers:
                          description: The verifiers (DVNs). Every verifier that is not `optional` must attest each packet.
                          items:
                            description: A LayerZero verifier (DVN). It attests a packet when `threshold` of its keys have signed the packet.
                            properties:
                              name:
                                description: The name by which attestations refer to this verifier.
                                maxLength: 40
                                minLength: 1
                                type: string
                              optional:
                                default: false
                                description: If true, the verifier counts towards `optionalThreshold`. If false, it must attest every packet.
                                type: boolean
                              signers:
                                description: The EVM addresses of the verifier's keys. A key may belong to only one verifier.
                                items:
                                  maxLength: 42
                                  pattern: ^(0x)?[0-9a-fA-F]{40}$
                                  type: string
                                maxItems: 50
                                minItems: 1
                                type: array
                              threshold:
                                description: The number of the verifier's keys that must sign a packet.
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
                          description: The id that the verifiers use for the destination. It is part of the data that they sign.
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
                        The maximum number of this source's requests that may be waiting for payment at the same time. Further requests
                        get the error `too_many_waiting` and can be retried later. Defaults to 10000.
                      format: int64
                      maximum: 1000000
                      minimum: 1
                      type: integer
                    name:
                      description: The name by which requests refer to this source.
                      maxLength: 40
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                        rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: a source needs exactly one of api, hyperlane and layerzero
                    rule: '[has(self.api), has(self.hyperlane), has(self.layerzero)].exists_one(set, set)'
                  - fieldPath: .deadline
                    message: deadline must be at most 720h (30 days), or 87600h for a bridge
                    reason: FieldValueInvalid
                    rule: '!has(self.deadline) || !self.deadline.matches(''^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$'') || self.deadline == '''' || duration(self.deadline) <= duration(has(self.api) ? ''720h'' : ''87600h'')'
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              successor:
                description: |-
                  The address of the group that replaces this group and takes over its funds. A member moves funds there only
                  after the member's administrator has confirmed the address.
                maxLength: 90
                type: string
              volumes:
                description: |-
                  Spending limits: how much the group may pay within a time window. A payment is held until it fits into the
                  remaining amount of every limit. A payment that is larger than a whole limit is denied.
                items:
                  description: 'A spending limit: how much the group may pay within a time window.'
                  properties:
                    limit:
                      description: The maximum total of the payments within the window, in KAS, for example "10000".
                      maxLength: 20
                      type: string
                      x-kubernetes-validations:
                      - message: limit must be an amount of KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                        rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                    name:
                      description: The name of the spending limit, which appears in metrics and alerts.
                      maxLength: 40
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a name may contain only lower-case letters, digits, dashes and dots, and must start and end with a letter or digit
                        rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    scope:
                      description: |-
                        Which payments count together. `group` applies the limit to all payments of the group, `source` to each source
                        separately, and `destination` to each recipient address separately.
                      enum:
                      - group
                      - source
                      - destination
                      type: string
                    window:
                      description: 'The time window over which payments are added up. Set either `seconds` or `utcDay: true`.'
                      properties:
                        seconds:
                          description: The length of a rolling window, in seconds.
                          format: int64
                          maximum: 31536000
                          minimum: 60
                          type: integer
                        utcDay:
                          description: If true, the window is the calendar day, from midnight to midnight UTC.
                          type: boolean
                      type: object
                      x-kubernetes-validations:
                      - message: 'set exactly one of seconds and utcDay: true'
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
              message: a source names an approver that is not listed in spec.approvers
              reason: FieldValueInvalid
              rule: '!has(self.sources) || self.sources.all(s, !has(s.api) || s.api.approvers.all(a, has(self.approvers) && self.approvers.exists(p, p.name == a)))'
          status:
            default:
              observedGeneration: -1
            description: Whether the policy is valid, and whether the members enforce it.
            properties:
              conditions:
                description: |-
                  The policy's conditions. `Accepted` is True when the rules are valid. `Programmed` is True when the running
                  local members of every group that uses the policy enforce its current generation.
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
                description: The `metadata.generation` that this status describes. It is -1 until the operator has written a status.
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
        description: A signed request for one payment by a SignerGroup. Deleting the resource does not cancel the payment. This version has 30 fields
        properties:
          metadata:
            properties:
              name:
                type: string
            type: object
          spec:
            description: |-
              A payment request with the signatures of its approvers. Create one with `igra pay --manifest`. Only `approvals` can
              be changed afterwards.
            properties:
              amount:
                description: The amount in KAS, as a quoted string with at most 8 decimals, for example "12.5".
                maxLength: 20
                type: string
                x-kubernetes-validations:
                - message: amount must be an amount of KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                  rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
              approvals:
                description: The approvers' signatures of this request. `igra approve` adds one.
                items:
                  description: One approver's signature of the request.
                  properties:
                    approver:
                      description: The approver's name, from `approvers` in the group's policy.
                      maxLength: 40
                      minLength: 1
                      type: string
                    signature:
                      description: The approver's signature, as 128 lower-case hex digits.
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
                description: |-
                  The time after which no member approves the payment for the first time. A payment that members have approved by
                  then can still be made. The deadline is required so that an old manifest in Git cannot cause a payment.
                format: date-time
                type: string
              groupRef:
                description: The SignerGroup, in the same namespace, that makes the payment.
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
              id:
                description: |-
                  Your identifier for the payment, for example an invoice number. The group pays each id of a source at most once,
                  whether the request arrives as a PaymentRequest or through the API.
                maxLength: 128
                minLength: 1
                type: string
              memo:
                default: ''
                description: A free-text note about the payment.
                maxLength: 1024
                type: string
              recipient:
                description: The Kaspa address to pay.
                maxLength: 90
                type: string
              source:
                description: |-
                  The name of the source in the group's policy to which the request is submitted. The source must have
                  `api.withoutToken: true`.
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
            - message: only approvals can change, because the group may already have accepted this request
              reason: FieldValueForbidden
              rule: self.groupRef == oldSelf.groupRef && self.source == oldSelf.source && self.id == oldSelf.id && self.recipient == oldSelf.recipient && self.amount == oldSelf.amount && self.deadline == oldSelf.deadline && self.memo == oldSelf.memo
          status:
            default:
              observedGeneration: -1
            description: The state of the payment, as reported by the members in this cluster.
            properties:
              conditions:
                description: |-
                  The request's conditions. `Paid` becomes True when the payment is settled. Until then, its message says what the
                  payment is waiting for.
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
                description: |-
                  The event key (the hash of source and id) by which the signers' API and commands identify the request. It is set
                  once the group has a request with this id.
                type: string
              observedGeneration:
                description: The `metadata.generation` that this status describes. It is -1 until the operator has written a status.
                format: int64
                type: integer
              refusal:
                description: Why the members deny or refuse the request, or the policy rule that holds it.
                properties:
                  code:
                    description: The error code from the signers' API, for example `amount_above_max`.
                    type: string
                  final:
                    description: Whether no member can ever pay the request.
                    type: boolean
                  message:
                    description: A human-readable explanation, which names the rule that applies.
                    type: string
                required:
                - code
                - message
                type: object
              state:
                default: ''
                description: |-
                  The state of the request. `pending`: no member has accepted or denied it yet. `denied`: the members denied it
                  when it was submitted. After a policy change, the operator resubmits it only if its `approvals` change or the
                  resource is recreated, and it can then still be paid. `refused`: no member can ever pay it. `unknown`: the
                  members in this cluster cannot tell whether it was or will be paid. `conflict`: a different request has already
                  used its id. `voiding`: a void, which is a transaction that makes the request unpayable, is not final yet.
                  `moved`: only the group's successor can still pay it. Any other value is the request's state in the signers'
                  API, for example `held`, `settled` or `paid`.
                type: string
              transaction:
                description: The id of the request's Kaspa transaction. It can change until the state is `settled`.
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
        app.kubernetes.io/version: 0.5.0
        helm.sh/chart: igra-operator-0.5.0
    spec:
      serviceAccountName: igra-operator
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext: {"runAsNonRoot":true,"seccompProfile":{"type":"RuntimeDefault"}}
      topologySpreadConstraints:
      - {"labelSelector":{"matchLabels":{"app.kubernetes.io/instance":"igra","app.kubernetes.io/name":"igra-operator"}},"maxSkew":1,"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway"}
      containers:
      - name: operator
        image: "igra.dev/operator:0.5.0"
        imagePullPolicy: Never
        resources:
          limits:
            memory: 128Mi
          requests:
            cpu: 250m
            memory: 32Mi
        securityContext: {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true}
        args:
        - run
        - --refuse-unknown-fields
        - --lease=igra-system/igra-operator
        - --signer-image=igra.dev/signer:0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == 'system:serviceaccount:igra-system:igra-operator'
  # Only a companion's name ends like this. The name also fixes the pod's service account and PVC.
  - name: member-or-companion
    expression: object.metadata.name.matches('--[a-z0-9]+$') == false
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
      variables.container.image in ["igra.dev/signer:0.5.0"]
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
---
# Source: igra-operator/templates/admission-bounds.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: companion-pods.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == 'system:serviceaccount:igra-system:igra-operator'
  # Only a companion's name ends like this. The name also fixes the pod's service account and PVC.
  - name: member-or-companion
    expression: object.metadata.name.matches('--[a-z0-9]+$') == true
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
      variables.container.image in ["igra.dev/signer:0.5.0"]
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
      e.name in ["ALLOW","ORIGIN_RPC","AWS_ACCESS_KEY_ID","AWS_SECRET_ACCESS_KEY","AWS_SESSION_TOKEN","AWS_REGION","AWS_ENDPOINT_URL","AWS_ENDPOINT_URL_STS","AWS_PROXY_URL","AWS_CHECKSUM_ALGORITHM","AWS_SERVER_SIDE_ENCRYPTION","AWS_SSE_KMS_KEY_ID","AWS_SSE_BUCKET_KEY_ENABLED","AWS_VIRTUAL_HOSTED_STYLE_REQUEST"] &&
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
      v.secret.items.all(i, i.key in ["ALLOW","ORIGIN_RPC","AWS_ACCESS_KEY_ID","AWS_SECRET_ACCESS_KEY","AWS_SESSION_TOKEN","AWS_REGION","AWS_ENDPOINT_URL","AWS_ENDPOINT_URL_STS","AWS_PROXY_URL","AWS_CHECKSUM_ALGORITHM","AWS_SERVER_SIDE_ENCRYPTION","AWS_SSE_KMS_KEY_ID","AWS_SSE_BUCKET_KEY_ENABLED","AWS_VIRTUAL_HOSTED_STYLE_REQUEST"]) :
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [persistentvolumeclaims], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: by-the-operator
    expression: request.userInfo.username == 'system:serviceaccount:igra-system:igra-operator'
  validations:
  - message: the operator may not change the owner references of a PVC, because a PVC is deleted with its owner
    expression: >-
      object.metadata.?ownerReferences.orValue([]) ==
      (oldObject == null ? [] : oldObject.metadata.?ownerReferences.orValue([]))
  - message: the operator may not set the dataSource, dataSourceRef or volumeName of a PVC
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [igra.dev], apiVersions: ["*"], resources: [signergroups], operations: [DELETE]}
  validations:
  - expression: oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('deleting this SignerGroup would stop its signers; its key Secrets and PVCs would be kept. ' +
      'To confirm, first run: kubectl annotate signergroup %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
      ('deleting this namespace would destroy the keys and PVCs of SignerGroup %s (balance: %s). ' +
      'Without key backups, its funds would be lost. To confirm, first run: ' +
      'kubectl annotate signergroup %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s && ' +
      'kubectl annotate namespace %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
      ('deleting this namespace would destroy the keys and PVCs of Igra signers. ' +
      'Without key backups, the funds of their group would be lost. ' +
      'To confirm, first run: kubectl annotate namespace %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, oldObject.metadata.name])
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-chains.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  matchConstraints:
    objectSelector:
      matchLabels: {igra.dev/kaspa-chain: "true"}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
  - expression: oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == oldObject.metadata.name
    reason: Forbidden
    messageExpression: >-
      ('deleting this namespace would destroy the chains of Kaspa nodes. Their group cannot pay until new nodes have synced. ' +
      'To confirm, first run: kubectl annotate namespace %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
      ('this Secret holds the keys of a member, which can only be restored from a key backup. ' +
      'To confirm, first run: kubectl annotate secret %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, request.namespace, oldObject.metadata.name])
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-secrets.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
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
      !variables.isNeeded || oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == variables.name ||
      namespaceObject.status.phase == 'Terminating'
    reason: Forbidden
    messageExpression: >-
      ('the pods of SignerGroup %s cannot restart without this Secret. ' +
      'To confirm, first run: kubectl annotate secret %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([params.metadata.name, variables.name, request.namespace, variables.name])
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-database.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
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
      oldObject.metadata.?annotations[?'igra.dev/confirm-delete'].orValue('') == oldObject.metadata.name ||
      namespaceObject.status.phase == 'Terminating'
    reason: Forbidden
    messageExpression: >-
      ('this PVC holds the database of a member, with its halts, freezes, cancels and audit log. ' +
      'To confirm, first run: kubectl annotate pvc %s -n %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
      ('deleting this CRD would delete all objects of its kind in all namespaces. To confirm, first run: ' +
      'kubectl annotate crd %s --field-manager=igra --overwrite igra.dev/confirm-delete=%s')
      .format([oldObject.metadata.name, oldObject.metadata.name])
---
# Source: igra-operator/templates/admission-nodes.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: kaspa-nodes.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
      this CRD is older than the installed one, so the API server would erase the fields that it does not define,
      including policy limits. Before you roll back, read docs/guides/upgrade.md. To accept this risk, first run: kubectl delete validatingadmissionpolicybinding older-definition.igra-operator.igra-system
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
      this older operator ignores GroupPolicy fields that it does not know, so their limits would not be enforced.
      Before you roll back, read docs/guides/upgrade.md. To accept this risk, first run: kubectl delete validatingadmissionpolicybinding older-operator.igra-operator.igra-system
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
spec:
  policyName: signer-pods.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-bounds.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: companion-pods.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
spec:
  policyName: companion-pods.igra-operator.igra-system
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
  name: delete-chains.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-chains.igra-operator.igra-system
  validationActions: [Deny]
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-keys.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-secrets.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-secrets.igra-operator.igra-system
  validationActions: [Deny]
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
---
# Source: igra-operator/templates/admission-deletion.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-database.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-database.igra-operator.igra-system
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: delete-definition.igra-operator.igra-system
  validationActions: [Deny]
---
# Source: igra-operator/templates/admission-nodes.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: kaspa-nodes.igra-operator.igra-system
  labels:
    app.kubernetes.io/instance: igra
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: igra-operator
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: kaspa-nodes.igra-operator.igra-system
  validationActions: [Deny]
  paramRef: {name: kaspad, parameterNotFoundAction: Allow}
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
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
    app.kubernetes.io/version: 0.5.0
    helm.sh/chart: igra-operator-0.5.0
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: older-operator.igra-operator.igra-system
  validationActions: [Deny]
