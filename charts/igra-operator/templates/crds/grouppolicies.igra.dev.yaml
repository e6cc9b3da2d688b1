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
        description: 'The rules for a group''s payments: what it may pay, and who may ask'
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
                    description: Addresses that the group may pay. If the list is empty or absent, the group pays nobody.
                    items:
                      maxLength: 90
                      type: string
                    maxItems: 256
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - messageExpression: '''not a Kaspa address; wrong: %s''.format([self.filter(e, !e.matches(''^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$''))])'
                      rule: self.all(e, e.matches('^(kaspa|kaspatest|kaspadev|kaspasim):[a-z0-9]{60,70}$'))
                type: object
              fee:
                description: Limits on the fees of transactions.
                properties:
                  max:
                    description: The highest fee of one transaction, in KAS.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: max is KAS in quotes with at most 8 decimals, for example "1500" or "0.5"
                      rule: self.matches('^(0|[1-9][0-9]{0,10})([.][0-9]{1,8})?$')
                  maxSompiPerGram:
                    description: 'The highest fee rate: sompi for each gram of a transaction''s mass.'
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
              internalFees:
                description: |-
                  A limit on the fees of consolidations, and of sweeps that spend coins of an earlier sweep. By default 10 KAS in
                  24 hours.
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
              sources:
                description: The sources that may ask for payments.
                items:
                  properties:
                    api:
                      description: The approvers of this source's requests.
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
                    deadline:
                      default: 24h
                      description: |-
                        The deadline of events that have none of their own: how long after first seeing an event a member may still
                        approve it for the first time. At most 30 days.
                      maxLength: 24
                      type: string
                      x-kubernetes-validations:
                      - message: deadline is a duration, for example 30s, 90m, 24h or 1h30m
                        rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$') && self != '' && duration(self) >= duration('1s')
                      - message: deadline is at most 720h, which is 30 days
                        rule: '!self.matches(''^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$'') || self == '''' || duration(self) <= duration(''720h'')'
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
                  - api
                  - name
                  type: object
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
              rule: '!has(self.sources) || self.sources.all(s, s.api.approvers.all(a, has(self.approvers) && self.approvers.exists(p, p.name == a)))'
          status:
            description: Whether signers can enforce the policy.
            properties:
              conditions:
                description: 'The policy''s conditions: `Accepted` and `Programmed`.'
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
