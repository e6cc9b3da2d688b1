{{- if .Values.crds.enabled }}
# Written by `igra-operator crds`; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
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
{{- end }}
