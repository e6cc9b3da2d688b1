# Who may request payments from treasury, and what it may pay. Amounts are in KAS.
apiVersion: igra.dev/v1alpha1
kind: GroupPolicy
metadata:
  name: treasury
  namespace: treasury
spec:
  # The only addresses that the group pays.
  destinations:
    allow: []
  amount: {max: "100"}
  # Spending limits.
  volumes:
  - {name: day, window: {seconds: 86400}, limit: "1000", scope: group}
  # The keys of people and applications. `igra access grant` and `igra access create` add entries with --policy.
  approvers:
  - {name: "anna", scheme: schnorr, publicKey: "e054ea3b5162fe2bb405af6fdccbb5223313fead77f24f067b19a9c7dc284515"}
  # A request needs an API token, and the signature of one of these approvers.
  sources:
  - name: desk
    api: {approvers: ["anna"], approvals: 1}
  # A larger payment waits, so that a guardian can veto it.
  above:
  - {amount: "50", wait: 1h}
  # Guardians can veto a payment, and freeze the group.
  guardians: ["anna"]
  # If owners sign this policy, administrators can cancel a payment, and resume the group after a halt.
  administrators: ["anna"]
