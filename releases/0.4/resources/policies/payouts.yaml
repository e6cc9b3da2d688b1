# A payout service whose recipients are not known in advance. The service signs its requests with its own approver key.
# A thief who has that key and an API token can steal up to the daily spending limit, every day, until someone halts the
# group. Replace the key and the address with your own.
apiVersion: igra.dev/v1alpha1
kind: GroupPolicy
metadata:
  name: payouts
spec:
  amount: {min: "1", max: "5000"}
  volumes:
  - {name: day, window: {seconds: 86400}, limit: "200000", scope: group}
  - {name: each, window: {seconds: 86400}, limit: "10000", scope: destination}
  destinations:
    anyone: true
    deny:
    - kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg
  approvers:
  - {name: service, scheme: schnorr, publicKey: f6932ea94ae15472e74dbc2e3185604290b3f10bc8eef1c97c1074b6e41ae274}
  sources:
  - name: payouts
    deadline: 48h
    api: {approvers: [service], approvals: 1}
  batch: {most: 64, waitMs: 300}
