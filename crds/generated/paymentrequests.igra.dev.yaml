# Written by `igra-operator crds`; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
