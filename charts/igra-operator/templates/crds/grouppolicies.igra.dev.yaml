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
{{- end }}
