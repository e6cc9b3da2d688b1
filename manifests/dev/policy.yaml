# The policy of the group in compose.yaml. Changes take effect within seconds. Amounts are in sompi (1 KAS is 100000000
# sompi).
amount: {maxSompi: 100000000000}
volumes:
- {name: day, window: {utcDay: true}, limitSompi: 2000000000000, scope: group}
- {name: hour, window: {seconds: 3600}, limitSompi: 100000000000, scope: destination}
destinations:
  allow:
  # An example address. Its key is unknown.
  - kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg
sources:
- name: client
  api: {trustIngress: true}
