# The policy of the group in group.yaml: which payments are allowed, and who may request them.
apiVersion: igra.dev/v1alpha1
kind: GroupPolicy
metadata:
  name: treasury
spec:
  # Amounts are in KAS, as quoted strings.
  amount: {min: "0.2", max: "1000"}
  # Spending limits: the most that the group pays within a time window, in total or to one destination.
  volumes:
  - {name: day, window: {utcDay: true}, limit: "5000", scope: group}
  - {name: hour, window: {seconds: 3600}, limit: "2500", scope: destination}
  destinations:
    # The group pays only these addresses. Replace this example address with your own.
    allow:
    - kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg
  sources:
  # trustIngress is for tests only: anyone with an API token can request payments without an approver's signature.
  # Otherwise, list approvers below and set how many must sign: api: {approvers: [anna], approvals: 1}
  - name: treasury-api
    deadline: 24h
    api: {trustIngress: true}
  # approvers:
  # - {name: anna, scheme: ed25519, publicKey: …}
  fee: {maxSompiPerGram: 1000, max: "1", replaceAfter: 60s}
  # Up to 64 payments share a transaction. waitMs is how long a payment waits for others to join its batch.
  batch: {most: 64, waitMs: 0}
