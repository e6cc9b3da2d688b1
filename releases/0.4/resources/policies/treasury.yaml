# A treasury run by three people. It pays only a few known addresses, and two of the three must sign each payment
# request. Replace the keys and the address with your own.
apiVersion: igra.dev/v1alpha1
kind: GroupPolicy
metadata:
  name: treasury
spec:
  amount: {max: "100000"}
  volumes:
  - {name: week, window: {seconds: 604800}, limit: "250000", scope: group}
  destinations:
    allow:
    - kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg
  approvers:
  - {name: anna, scheme: schnorr, publicKey: e054ea3b5162fe2bb405af6fdccbb5223313fead77f24f067b19a9c7dc284515}
  - {name: bo, scheme: schnorr, publicKey: d638c9c869cde067419aa280f5ffc3bfc87855c1c0588e2568c2d2a3117b8821}
  - {name: cy, scheme: schnorr, publicKey: 345f9458a013111edd02a518bdb9fc021bb59cdb2a347a2e8530faee6b52742e}
  sources:
  - name: desk
    deadline: 72h
    # withoutToken lets you submit payments as PaymentRequest resources, for example from Git.
    api: {approvers: [anna, bo, cy], approvals: 2, withoutToken: true}
