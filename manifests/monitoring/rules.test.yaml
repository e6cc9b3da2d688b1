# Tests when each alert of rules.yaml fires, when it does not, and what it says: promtool test rules rules.test.yaml
#
# `0+1x10` is a series that starts at 0 and grows by 1 every minute, ten times.
rule_files: [rules.yaml]
evaluation_interval: 1m

tests:
# Each member runs in a cluster of its own, and this Prometheus knows only alpha. Then both others are halted.
- interval: 1m
  input_series:
  - {series: 'igra_members_able{namespace="treasury", group="desk", member="alpha"}', values: 2+0x10 1+0x30}
  - {series: 'igra_members_needed{namespace="treasury", group="desk", member="alpha"}', values: 2+0x40}
  alert_rule_test:
  - {alertname: IgraBelowQuorum, eval_time: 15m, exp_alerts: []}
  - alertname: IgraBelowQuorum
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: critical}
      exp_annotations:
        summary: Group desk cannot pay
        description: >-
          Too few members of treasury/desk can approve payments to reach the quorum. The other members are down, halted,
          quarantined, or without a synced Kaspa node.
        runbook: docs/runbook.md#a-group-cannot-pay

# Only alpha runs. Beta waits for Vault, so its gauges are still 0.
- interval: 1m
  input_series:
  - {series: 'igra_members_able{namespace="treasury", group="desk", member="alpha"}', values: 1+0x20}
  - {series: 'igra_members_needed{namespace="treasury", group="desk", member="alpha"}', values: 2+0x20}
  - {series: 'igra_members_able{namespace="treasury", group="desk", member="beta"}', values: 0+0x20}
  - {series: 'igra_members_needed{namespace="treasury", group="desk", member="beta"}', values: 0+0x20}
  - {series: 'igra_node_synced{namespace="treasury", group="desk", member="beta"}', values: 0+0x20}
  - {series: 'igra_errors_total{namespace="treasury", group="desk", member="beta", kind="keys"}', values: 0+6x20}
  - {series: 'igra_pinned{namespace="treasury", group="desk", member="beta"}', values: 1 0+0x19}
  alert_rule_test:
  - {alertname: IgraOwnersLost, eval_time: 10m, exp_alerts: []}
  - {alertname: IgraNodeNotSynced, eval_time: 10m, exp_alerts: []}
  - alertname: IgraBelowQuorum
    eval_time: 10m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: critical}
      exp_annotations:
        summary: Group desk cannot pay
        description: >-
          Too few members of treasury/desk can approve payments to reach the quorum. The other members are down, halted,
          quarantined, or without a synced Kaspa node.
        runbook: docs/runbook.md#a-group-cannot-pay

# Vault fails one test of alpha, and every test of beta.
- interval: 1m
  input_series:
  - {series: 'igra_vault_failing{namespace="treasury", group="desk", member="alpha"}', values: 0+0x8 1 1 0}
  - {series: 'igra_vault_failing{namespace="treasury", group="desk", member="beta"}', values: 0 1+0x10}
  alert_rule_test:
  - {alertname: IgraVaultFailing, eval_time: 4m, exp_alerts: []}
  - alertname: IgraVaultFailing
    eval_time: 10m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: beta, severity: warning}
      exp_annotations:
        summary: Vault does not accept the login of signer beta of group desk
        description: The signer beta of treasury/desk keeps paying, but could not start again.
        runbook: docs/runbook.md#a-signer-waits-for-vault

# A member is cut off from the others, and they pay.
- interval: 1m
  input_series:
  - {series: 'igra_members_able{namespace="treasury", group="desk", member="alpha"}', values: 1+0x40}
  - {series: 'igra_members_able{namespace="treasury", group="desk", member="beta"}', values: 2+0x40}
  - {series: 'igra_members_needed{namespace="treasury", group="desk", member="alpha"}', values: 2+0x40}
  - {series: 'igra_members_needed{namespace="treasury", group="desk", member="beta"}', values: 2+0x40}
  alert_rule_test:
  - {alertname: IgraBelowQuorum, eval_time: 30m, exp_alerts: []}

# Payments wait although the group should be able to pay.
- interval: 1m
  input_series:
  - {series: 'igra_open_events{namespace="treasury", group="desk", member="alpha", state="stuck"}', values: 0+0x10 2+0x30}
  - {series: 'igra_open_events{namespace="treasury", group="desk", member="beta", state="stuck"}', values: 0+0x10 3+0x30}
  alert_rule_test:
  - {alertname: IgraPaymentsStuck, eval_time: 10m, exp_alerts: []}
  - alertname: IgraPaymentsStuck
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: critical}
      exp_annotations:
        summary: Payments of group desk are stuck
        description: >-
          The policy and the funds of treasury/desk allow these payments, but no transaction for them was accepted
          within ten minutes. Payments waiting: 3.
        runbook: docs/runbook.md#payments-are-stuck

# Payments wait for coins.
- interval: 1m
  input_series:
  - {series: 'igra_open_events{namespace="treasury", group="desk", member="alpha", state="lacks_funds"}', values: 0+0x10 1+0x30}
  alert_rule_test:
  - {alertname: IgraFundsMissing, eval_time: 10m, exp_alerts: []}
  - alertname: IgraFundsMissing
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: Group desk has insufficient funds
        description: >-
          The group treasury/desk does not have enough spendable funds for its payments. Payments waiting: 1.
        runbook: docs/runbook.md#funds-are-missing

# The oldest held payment came at the start.
- interval: 1m
  input_series:
  - {series: 'igra_oldest_open_event_timestamp_seconds{namespace="treasury", group="desk", member="alpha", state="held"}', values: 0+0x90}
  alert_rule_test:
  - {alertname: IgraPaymentsHeld, eval_time: 60m, exp_alerts: []}
  - alertname: IgraPaymentsHeld
    eval_time: 70m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: Payments of group desk are held
        description: >-
          The group treasury/desk is holding payments, and the oldest has waited for 1h 10m 0s. Run `igra show held` to see
          why.
        runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

# A volume fills.
- interval: 1m
  input_series:
  - {series: 'igra_volume_used_sompi{namespace="treasury", group="desk", member="alpha", rule="day"}', values: 80+0x10 95+0x30}
  - {series: 'igra_volume_limit_sompi{namespace="treasury", group="desk", member="alpha", rule="day"}', values: 100+0x40}
  alert_rule_test:
  - {alertname: IgraBudgetNearlyUsed, eval_time: 10m, exp_alerts: []}
  - alertname: IgraBudgetNearlyUsed
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, rule: day, severity: warning}
      exp_annotations:
        summary: Spending limit day of group desk is nearly reached
        description: >-
          The group treasury/desk has used 95% of its spending limit day. Payments that would exceed the limit are held.
        runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

# One signer is down, and then all are.
- interval: 1m
  input_series:
  - {series: 'up{namespace="treasury", group="desk", member="alpha", job="igra-signer"}', values: 1+0x10 0+0x30}
  - {series: 'up{namespace="treasury", group="desk", member="beta", job="igra-signer"}', values: 0+0x40}
  alert_rule_test:
  - {alertname: IgraNoSignerRuns, eval_time: 15m, exp_alerts: []}
  - alertname: IgraNoSignerRuns
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: critical}
      exp_annotations:
        summary: No signer of group desk is running
        description: >-
          No signer of treasury/desk is running in this cluster. The group can pay only if it has enough members in
          other clusters.
        runbook: docs/runbook.md#no-signer-is-running

# All pods of a group wait for a machine, so Prometheus does not know them. Another group runs.
- interval: 1m
  input_series:
  - {series: 'igra_operator_signers_running{namespace="igra-system", exported_namespace="treasury", group="desk"}', values: 3+0x10 0+0x30}
  - {series: 'igra_operator_signers_running{namespace="igra-system", exported_namespace="treasury", group="shop"}', values: 1+0x40}
  alert_rule_test:
  - {alertname: IgraNoSignerRuns, eval_time: 15m, exp_alerts: []}
  - alertname: IgraNoSignerRuns
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: critical}
      exp_annotations:
        summary: No signer of group desk is running
        description: >-
          No signer of treasury/desk is running in this cluster. The group can pay only if it has enough members in
          other clusters.
        runbook: docs/runbook.md#no-signer-is-running

# A group stays suspended, and the operator restarts meanwhile. Another group is started in time.
- interval: 1m
  input_series:
  - {series: 'igra_operator_group_suspended{namespace="igra-system", exported_namespace="treasury", group="desk"}', values: 1+0x300 stale _x3 1+0x450}
  - {series: 'igra_operator_group_suspended{namespace="igra-system", exported_namespace="treasury", group="shop"}', values: 1+0x600 0+0x150}
  alert_rule_test:
  - {alertname: IgraSuspendedTooLong, eval_time: 11h, exp_alerts: []}
  - alertname: IgraSuspendedTooLong
    eval_time: 12h5m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: Group desk is still suspended
        description: >-
          All signers of treasury/desk in this cluster have been suspended for 12 hours.
          If no member runs within the Kaspa node's pruning window, payments will need a manual repair.
        runbook: docs/runbook.md#no-signer-is-running

# A signer stops answering.
- interval: 1m
  input_series:
  - {series: 'up{namespace="treasury", group="desk", member="alpha", job="igra-signer"}', values: 1+0x10 0+0x30}
  alert_rule_test:
  - {alertname: IgraSignerDown, eval_time: 15m, exp_alerts: []}
  - alertname: IgraSignerDown
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, job: igra-signer, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk is down
        description: >-
          Prometheus cannot scrape the signer alpha of treasury/desk.
        runbook: docs/runbook.md#a-signer-is-down

# Both others lose gamma. Prometheus does not know its signer, because the pod has no machine or runs in another
# cluster.
- interval: 1m
  input_series:
  - {series: 'igra_member_connected{namespace="treasury", group="desk", member="alpha", exported_member="gamma"}', values: 1+0x10 0+0x30}
  - {series: 'igra_member_connected{namespace="treasury", group="desk", member="beta", exported_member="gamma"}', values: 1+0x10 0+0x30}
  - {series: 'igra_member_connected{namespace="treasury", group="desk", member="alpha", exported_member="beta"}', values: 1+0x40}
  - {series: 'igra_member_connected{namespace="treasury", group="desk", member="beta", exported_member="beta"}', values: 1+0x40}
  alert_rule_test:
  - {alertname: IgraMemberUnreachable, eval_time: 20m, exp_alerts: []}
  - alertname: IgraMemberUnreachable
    eval_time: 22m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, exported_member: gamma, severity: warning}
      exp_annotations:
        summary: Member gamma of group desk cannot be reached
        description: >-
          The other signers of treasury/desk cannot reach the member gamma.
        runbook: docs/runbook.md#a-member-cannot-be-reached

# Both others and Prometheus lose gamma. One alert is enough.
- interval: 1m
  input_series:
  - {series: 'igra_member_connected{namespace="treasury", group="desk", member="alpha", exported_member="gamma"}', values: 0+0x40}
  - {series: 'igra_member_connected{namespace="treasury", group="desk", member="beta", exported_member="gamma"}', values: 0+0x40}
  - {series: 'up{namespace="treasury", group="desk", member="gamma", job="igra-signer"}', values: 0+0x40}
  alert_rule_test:
  - {alertname: IgraMemberUnreachable, eval_time: 30m, exp_alerts: []}

# The group approves a payment every minute, but gamma has approved none since the start.
- interval: 1m
  input_series:
  - {series: 'igra_member_last_approval_timestamp_seconds{namespace="treasury", group="desk", member="alpha", exported_member="gamma"}', values: 0+0x90}
  - {series: 'igra_member_last_approval_timestamp_seconds{namespace="treasury", group="desk", member="alpha", exported_member="beta"}', values: 0+60x90}
  - {series: 'igra_proposals_accepted_total{namespace="treasury", group="desk", member="alpha"}', values: 0+1x90}
  alert_rule_test:
  - {alertname: IgraNoApprovals, eval_time: 60m, exp_alerts: []}
  - alertname: IgraNoApprovals
    eval_time: 70m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, exported_member: gamma, severity: warning}
      exp_annotations:
        summary: Member gamma of group desk is not approving payments
        description: >-
          The member gamma of treasury/desk last approved a transaction 1h 10m 0s ago, although other members have
          approved transactions since.
        runbook: docs/runbook.md#a-member-approves-nothing

# No member approves anything, because there are no payments.
- interval: 1m
  input_series:
  - {series: 'igra_member_last_approval_timestamp_seconds{namespace="treasury", group="desk", member="alpha", exported_member="gamma"}', values: 0+0x90}
  - {series: 'igra_proposals_accepted_total{namespace="treasury", group="desk", member="alpha"}', values: 7+0x90}
  alert_rule_test:
  - {alertname: IgraNoApprovals, eval_time: 80m, exp_alerts: []}

# A new policy has reached all members but gamma.
- interval: 1m
  input_series:
  - {series: 'igra_member_differs{namespace="treasury", group="desk", member="alpha", exported_member="gamma", in="policy"}', values: 0+0x10 1+0x30}
  alert_rule_test:
  - {alertname: IgraMemberDiffers, eval_time: 25m, exp_alerts: []}
  - alertname: IgraMemberDiffers
    eval_time: 27m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, exported_member: gamma, in: policy, severity: warning}
      exp_annotations:
        summary: Member gamma of group desk has a different policy
        description: >-
          The policy of the member gamma of treasury/desk differs from that of the other members.
        runbook: docs/runbook.md#a-members-policy-differs

# There is a new proof against gamma, ten minutes after the start. Six hours later it is not news any more.
- interval: 1m
  input_series:
  - {series: 'igra_member_last_equivocation_timestamp_seconds{namespace="treasury", group="desk", member="alpha", exported_member="gamma"}', values: _x10 600+0x400}
  alert_rule_test:
  - {alertname: IgraEquivocation, eval_time: 9m, exp_alerts: []}
  - {alertname: IgraEquivocation, eval_time: 370m, exp_alerts: []}
  - alertname: IgraEquivocation
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, exported_member: gamma, severity: critical}
      exp_annotations:
        summary: Member gamma of group desk signed conflicting approvals
        description: >-
          There is proof that the member gamma of treasury/desk approved two different proposals under the same sequence
          number. Either someone else has its key, or two copies of its signer are running.
        runbook: docs/runbook.md#a-member-contradicts-itself
  - alertname: IgraEquivocation
    eval_time: 369m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, exported_member: gamma, severity: critical}
      exp_annotations:
        summary: Member gamma of group desk signed conflicting approvals
        description: >-
          There is proof that the member gamma of treasury/desk approved two different proposals under the same sequence
          number. Either someone else has its key, or two copies of its signer are running.
        runbook: docs/runbook.md#a-member-contradicts-itself

# An administrator halts a signer.
- interval: 1m
  input_series:
  - {series: 'igra_halted{namespace="treasury", group="desk", member="alpha"}', values: 0+0x10 1+0x30}
  alert_rule_test:
  - {alertname: IgraSignerHalted, eval_time: 10m, exp_alerts: []}
  - alertname: IgraSignerHalted
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: critical}
      exp_annotations:
        summary: Signer alpha of group desk is halted
        description: >-
          The signer alpha of treasury/desk was halted by an administrator or by a failed safety check. It signs no payment
          until an administrator resumes it.
        runbook: docs/runbook.md#a-signer-is-halted

# A quarantine began at the start.
- interval: 1m
  input_series:
  - {series: 'igra_quarantined_since_timestamp_seconds{namespace="treasury", group="desk", member="alpha"}', values: 0+0x210}
  alert_rule_test:
  - {alertname: IgraQuarantineTooLong, eval_time: 180m, exp_alerts: []}
  - alertname: IgraQuarantineTooLong
    eval_time: 190m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk is still in quarantine
        description: >-
          The signer alpha of treasury/desk has been in quarantine for 3h 10m 0s. A quarantine normally lasts one to two
          hours.
        runbook: docs/runbook.md#a-member-is-quarantined

# Alpha gets owners and waits for their policy. Beta comes back in another pod, with a key from before its pin.
- interval: 1m
  input_series:
  - {series: 'igra_awaits_policy{namespace="treasury", group="desk", member="alpha"}', values: 0+0x10 1+0x30}
  - {series: 'igra_pinned{namespace="treasury", group="desk", member="alpha"}', values: 0+0x10 1+0x30}
  - {series: 'igra_pinned{namespace="treasury", group="desk", member="beta", instance="first"}', values: 1+0x10 stale}
  - {series: 'igra_pinned{namespace="treasury", group="desk", member="beta", instance="second"}', values: _x12 0+0x28}
  alert_rule_test:
  - {alertname: IgraPolicyUnconfirmed, eval_time: 15m, exp_alerts: []}
  - {alertname: IgraOwnersLost, eval_time: 10m, exp_alerts: []}
  - alertname: IgraPolicyUnconfirmed
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk is waiting for policy confirmation
        description: >-
          The signer alpha of treasury/desk signs nothing, because nobody has confirmed the owners' policy, or
          because the signer cannot read that policy.
        runbook: docs/runbook.md#a-member-waits-for-policy-confirmation
  - alertname: IgraOwnersLost
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: beta, severity: critical}
      exp_annotations:
        summary: Signer beta of group desk has lost its owners
        description: >-
          The signer beta of treasury/desk is running with a key that is not pinned to owners. Anyone who can edit its
          policy can change the rules without the owners' signatures.
        runbook: docs/runbook.md#a-member-has-lost-its-owners

# Desk's policy is changed and changed back between two scrapes. Till's changes while its signer restarts. Safe has owners,
# and the signer of shop only restarts.
- interval: 1m
  input_series:
  - {series: 'igra_policy_changes_total{namespace="treasury", group="desk", member="alpha"}', values: 0+0x10 2+0x90}
  - {series: 'igra_policy_info{namespace="treasury", group="desk", member="alpha", digest="aa"}', values: 1+0x100}
  - {series: 'igra_policy_info{namespace="treasury", group="till", member="alpha", digest="aa", instance="first"}', values: 1+0x10 stale}
  - {series: 'igra_policy_info{namespace="treasury", group="till", member="alpha", digest="bb", instance="second"}', values: _x12 1+0x88}
  - {series: 'igra_policy_info{namespace="treasury", group="shop", member="alpha", digest="aa", instance="first"}', values: 1+0x10 stale}
  - {series: 'igra_policy_info{namespace="treasury", group="shop", member="alpha", digest="aa", instance="second"}', values: _x12 1+0x88}
  - {series: 'igra_policy_changes_total{namespace="treasury", group="safe", member="alpha"}', values: 0+0x10 1+0x90}
  - {series: 'igra_pinned{namespace="treasury", group="safe", member="alpha"}', values: 1+0x100}
  alert_rule_test:
  - {alertname: IgraPolicyChanged, eval_time: 10m, exp_alerts: []}
  - alertname: IgraPolicyChanged
    eval_time: 13m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: The policy of group desk was changed
        description: >-
          Within the last hour, signers of treasury/desk that have no owners loaded a different policy. The
          SignerGroup's Events show which rules it loosens.
        runbook: docs/runbook.md#a-policy-was-changed
    - exp_labels: {namespace: treasury, group: till, severity: warning}
      exp_annotations:
        summary: The policy of group till was changed
        description: >-
          Within the last hour, signers of treasury/till that have no owners loaded a different policy. The
          SignerGroup's Events show which rules it loosens.
        runbook: docs/runbook.md#a-policy-was-changed
  - {alertname: IgraPolicyChanged, eval_time: 80m, exp_alerts: []}

# Owners sign a policy with a delay of a day. A payment waits for bo, and anna freezes the group.
- interval: 1m
  input_series:
  - {series: 'igra_policy_delayed_until_timestamp_seconds{namespace="treasury", group="desk", member="alpha"}', values: _x10 87000+0x30}
  - {series: 'igra_payments_awaiting{namespace="treasury", group="desk", member="alpha", approver="anna"}', values: 0+0x40}
  - {series: 'igra_payments_awaiting{namespace="treasury", group="desk", member="alpha", approver="bo"}', values: 0+0x10 2+0x30}
  - {series: 'igra_stops{namespace="treasury", group="desk", member="alpha", kind="refusal"}', values: 1+0x40}
  - {series: 'igra_stops{namespace="treasury", group="desk", member="alpha", kind="freeze"}', values: 0+0x10 1+0x30}
  alert_rule_test:
  - {alertname: IgraPolicyDelayed, eval_time: 9m, exp_alerts: []}
  - {alertname: IgraApproverAwaited, eval_time: 11m, exp_alerts: []}
  - {alertname: IgraGroupFrozen, eval_time: 10m, exp_alerts: []}
  - alertname: IgraPolicyDelayed
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: The timelock on a new policy of group desk is running
        description: >-
          Any looser rules in the newest policy of treasury/desk take effect at 1970-01-02 00:10:00 +0000 UTC. If the
          owners do not recognise this policy, halt the group before then.
        runbook: docs/runbook.md#a-policy-was-changed
  - alertname: IgraApproverAwaited
    eval_time: 13m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, approver: bo, severity: warning}
      exp_annotations:
        summary: Payments of group desk are waiting for approver bo
        description: >-
          Payments of treasury/desk need more approvals, and bo has not approved them yet. Payments waiting: 2.
        runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached
  - alertname: IgraGroupFrozen
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: critical}
      exp_annotations:
        summary: Group desk is frozen
        description: >-
          A guardian has frozen treasury/desk. The group makes no payments until a new policy lifts the freeze.
        runbook: docs/runbook.md#a-guardian-has-frozen-the-group

# A payment waits for bo, and then a second one. Two members report both, and the first one is approved.
- interval: 1m
  input_series:
  - {series: 'igra_awaited_approval_info{namespace="treasury", group="desk", member="alpha", approver="bo", event="4f0c"}', values: _ 1 1 stale}
  - {series: 'igra_awaited_approval_info{namespace="treasury", group="desk", member="beta", approver="bo", event="4f0c"}', values: _ 1 1 stale}
  - {series: 'igra_awaited_approval_info{namespace="treasury", group="desk", member="alpha", approver="bo", event="9c1d"}', values: _ _ 1 1 stale}
  - {series: 'igra_awaited_approval_info{namespace="treasury", group="desk", member="beta", approver="bo", event="9c1d"}', values: _ _ _ 1 stale}
  alert_rule_test:
  - {alertname: IgraApprovalRequested, eval_time: 0m, exp_alerts: []}
  - alertname: IgraApprovalRequested
    eval_time: 2m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, approver: bo, event: 4f0c, severity: none}
      exp_annotations:
        summary: Payments of group desk are waiting for approver bo
        description: >-
          A payment of treasury/desk needs more approvals. To review it, run:
          igra approve --event 4f0c --group desk --namespace treasury
        runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached
    - exp_labels: {namespace: treasury, group: desk, approver: bo, event: 9c1d, severity: none}
      exp_annotations:
        summary: Payments of group desk are waiting for approver bo
        description: >-
          A payment of treasury/desk needs more approvals. To review it, run:
          igra approve --event 9c1d --group desk --namespace treasury
        runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached
  - {alertname: IgraApprovalRequested, eval_time: 4m, exp_alerts: []}

# A Kaspa node is not synced any more.
- interval: 1m
  input_series:
  - {series: 'igra_node_synced{namespace="treasury", group="desk", member="alpha"}', values: 1+0x10 0+0x30}
  alert_rule_test:
  - {alertname: IgraNodeNotSynced, eval_time: 15m, exp_alerts: []}
  - alertname: IgraNodeNotSynced
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk has no working Kaspa node
        description: >-
          The Kaspa node of the signer alpha of treasury/desk is down, is not synced, or reports no new blocks.
        runbook: docs/runbook.md#a-kaspa-node-is-down-or-not-synced

# A Kaspa node says that it is synced, and shows no block after the tenth minute.
- interval: 1m
  input_series:
  - {series: 'igra_node_synced{namespace="treasury", group="desk", member="alpha"}', values: 1+0x40}
  - {series: 'igra_node_last_block_timestamp_seconds{namespace="treasury", group="desk", member="alpha"}', values: 0+60x10 600+0x30}
  alert_rule_test:
  - {alertname: IgraNodeNotSynced, eval_time: 20m, exp_alerts: []}
  - alertname: IgraNodeNotSynced
    eval_time: 27m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk has no working Kaspa node
        description: >-
          The Kaspa node of the signer alpha of treasury/desk is down, is not synced, or reports no new blocks.
        runbook: docs/runbook.md#a-kaspa-node-is-down-or-not-synced

# A clock is right, and then it is set to a wrong time. The signer needs five minutes to be sure.
- interval: 1m
  input_series:
  - {series: 'igra_clock_error_seconds{namespace="treasury", group="desk", member="alpha"}', values: 2+0x9 _x5 600+0x30}
  alert_rule_test:
  - {alertname: IgraClockWrong, eval_time: 19m, exp_alerts: []}
  - alertname: IgraClockWrong
    eval_time: 21m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: The clock of signer alpha of group desk is wrong
        description: >-
          The system clock of the signer alpha of treasury/desk differs from the Kaspa chain's time by 10m 0s. Deadlines
          and spending limits depend on this clock.
        runbook: docs/runbook.md#a-clock-is-wrong

# One chain goes from 10 to 25 blocks per second. The score of another Kaspa node jumps, and a third node is syncing.
- interval: 1m
  input_series:
  - {series: 'igra_node_virtual_daa_score{namespace="treasury", group="desk", member="alpha"}', values: 0+600x19 12000+1500x50}
  - {series: 'igra_node_synced{namespace="treasury", group="desk", member="alpha"}', values: 1+0x70}
  - {series: 'igra_node_virtual_daa_score{namespace="treasury", group="returned", member="alpha"}', values: 0+0x19 9000000+600x50}
  - {series: 'igra_node_synced{namespace="treasury", group="returned", member="alpha"}', values: 1+0x70}
  - {series: 'igra_node_virtual_daa_score{namespace="treasury", group="syncing", member="alpha"}', values: 0+60000x70}
  - {series: 'igra_node_synced{namespace="treasury", group="syncing", member="alpha"}', values: 0+0x70}
  alert_rule_test:
  - {alertname: IgraChainTooFast, eval_time: 25m, exp_alerts: []}
  - {alertname: IgraChainTooFast, eval_time: 50m, exp_alerts: []}
  - alertname: IgraChainTooFast
    eval_time: 60m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: The Kaspa chain of group desk is faster than Igra assumes
        description: >-
          The chain of treasury/desk grows by 25 blocks per second instead of ten. Confirmation depths and a reserve's
          timelocks end sooner than intended.
        runbook: docs/runbook.md#the-chain-is-too-fast

# Strangers send dust.
- interval: 1m
  input_series:
  - {series: 'igra_node_utxos{namespace="treasury", group="desk", member="alpha"}', values: 1000+0x9 122880+0x30}
  - {series: 'igra_node_utxos_limit{namespace="treasury", group="desk", member="alpha"}', values: 204800+0x40}
  alert_rule_test:
  - {alertname: IgraTooManyUtxos, eval_time: 14m, exp_alerts: []}
  - alertname: IgraTooManyUtxos
    eval_time: 16m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: The wallet of group desk has too many UTXOs
        description: >-
          The wallet of treasury/desk has 60% of the UTXOs that the signer alpha can hold in memory. Above that limit,
          the signer approves no payments.
        runbook: docs/runbook.md#the-wallet-has-too-many-utxos

# A change of the policy has a mistake.
- interval: 1m
  input_series:
  - {series: 'igra_file_refused{namespace="treasury", group="desk", member="alpha", file="policy"}', values: 0+0x10 1+0x30}
  alert_rule_test:
  - {alertname: IgraFileRefused, eval_time: 12m, exp_alerts: []}
  - alertname: IgraFileRefused
    eval_time: 14m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, file: policy, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk rejected its new policy file
        description: >-
          The signer alpha of treasury/desk cannot load its new policy file, and keeps using the last valid version.
        runbook: docs/runbook.md#a-policy-or-configuration-is-rejected

# One member can no longer compare its books.
- interval: 1m
  input_series:
  - {series: 'igra_feed_through_timestamp_seconds{namespace="treasury", group="desk", member="alpha"}', values: 0+60x10 600+0x170}
  - {series: 'igra_feed_through_timestamp_seconds{namespace="treasury", group="desk", member="beta"}', values: 0+60x180}
  alert_rule_test:
  - {alertname: IgraFeedStandsStill, eval_time: 130m, exp_alerts: []}
  - alertname: IgraFeedStandsStill
    eval_time: 150m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: The feed of signer alpha of group desk is not advancing
        description: >-
          The feed of the signer alpha of treasury/desk has not advanced for two hours, so applications that read it
          receive no updates.
        runbook: docs/runbook.md#the-feed-does-not-advance

# A certificate is not renewed.
- interval: 1m
  input_series:
  - {series: 'igra_certificate_end_timestamp_seconds{namespace="treasury", group="desk", member="alpha"}', values: 605400+0x30}
  alert_rule_test:
  - {alertname: IgraCertificateEnds, eval_time: 19m, exp_alerts: []}
  - alertname: IgraCertificateEnds
    eval_time: 23m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: The TLS certificate of group desk is expiring
        description: >-
          The TLS certificate for the API of treasury/desk has expired or expires within a week.
        runbook: docs/runbook.md#the-tls-certificate-is-expiring

# Memory fills. A signer without a limit has no such series.
- interval: 1m
  input_series:
  - {series: 'igra_memory_used_bytes{namespace="treasury", group="desk", member="alpha"}', values: 70+0x10 85+0x30}
  - {series: 'igra_memory_limit_bytes{namespace="treasury", group="desk", member="alpha"}', values: 100+0x40}
  - {series: 'igra_memory_used_bytes{namespace="treasury", group="desk", member="beta"}', values: 900+0x40}
  alert_rule_test:
  - {alertname: IgraMemoryNearlyUsed, eval_time: 20m, exp_alerts: []}
  - alertname: IgraMemoryNearlyUsed
    eval_time: 22m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk needs more memory
        description: >-
          The signer alpha of treasury/desk uses 85% of its memory limit. At the limit it is killed and restarted.
        runbook: docs/runbook.md#memory-or-disk-is-running-out

# A volume fills.
- interval: 1m
  input_series:
  - {series: 'igra_disk_free_bytes{namespace="treasury", group="desk", member="alpha"}', values: 20+0x10 10+0x30}
  - {series: 'igra_disk_size_bytes{namespace="treasury", group="desk", member="alpha"}', values: 100+0x40}
  alert_rule_test:
  - {alertname: IgraDiskNearlyFull, eval_time: 20m, exp_alerts: []}
  - alertname: IgraDiskNearlyFull
    eval_time: 22m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: The data volume of signer alpha of group desk is nearly full
        description: >-
          Only 10% of the data volume of the signer alpha of treasury/desk is free. Below about 10%, the signer accepts
          no new payment requests.
        runbook: docs/runbook.md#memory-or-disk-is-running-out

# A member shows a shorter audit log than before, ten minutes after the start. The signer that noticed it restarts soon
# after.
- interval: 1m
  input_series:
  - {series: 'igra_last_alarm_timestamp_seconds{namespace="treasury", group="desk", member="alpha", kind="log_cut"}', values: _x10 600+0x10 stale}
  alert_rule_test:
  - {alertname: IgraAuditLogCut, eval_time: 9m, exp_alerts: []}
  - {alertname: IgraAuditLogCut, eval_time: 370m, exp_alerts: []}
  - alertname: IgraAuditLogCut
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: critical}
      exp_annotations:
        summary: An audit log of group desk is missing entries
        description: >-
          The audit log of a member of treasury/desk is shorter than before, or its entries have changed. Either the
          member was restored from a backup, or someone modified the log.
        runbook: docs/runbook.md#an-audit-log-is-missing-entries
  - alertname: IgraAuditLogCut
    eval_time: 369m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: critical}
      exp_annotations:
        summary: An audit log of group desk is missing entries
        description: >-
          The audit log of a member of treasury/desk is shorter than before, or its entries have changed. Either the
          member was restored from a backup, or someone modified the log.
        runbook: docs/runbook.md#an-audit-log-is-missing-entries

# The folder of the audit files fills.
- interval: 1m
  input_series:
  - {series: 'igra_audit_unwritten_entries{namespace="treasury", group="desk", member="alpha"}', values: 0+0x10 5+0x30}
  alert_rule_test:
  - {alertname: IgraAuditFilesUnwritten, eval_time: 15m, exp_alerts: []}
  - alertname: IgraAuditFilesUnwritten
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk cannot copy its audit log
        description: >-
          The signer alpha of treasury/desk cannot write its audit log to the daily files or to standard output. The
          entries are safe in its database. Entries waiting: 5.
        runbook: docs/runbook.md#memory-or-disk-is-running-out

# The operator refuses a change of one group.
- interval: 1m
  input_series:
  - {series: 'igra_operator_group_refused{namespace="igra-system", exported_namespace="treasury", group="desk"}', values: 0+0x10 1+0x30}
  - {series: 'igra_operator_group_refused{namespace="igra-system", exported_namespace="treasury", group="shop"}', values: 0+0x40}
  alert_rule_test:
  - {alertname: IgraGroupRefused, eval_time: 15m, exp_alerts: []}
  - alertname: IgraGroupRefused
    eval_time: 17m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: The operator rejected group desk or its policy
        description: >-
          The SignerGroup treasury/desk or its GroupPolicy is invalid. The signers keep using the last valid
          configuration and policy.
        runbook: docs/runbook.md#a-policy-or-configuration-is-rejected

# The operator's pod is gone, so Prometheus has no target for it any more.
- interval: 1m
  input_series:
  - {series: 'up{namespace="igra-system", job="igra-operator"}', values: 1+0x10 stale}
  alert_rule_test:
  - {alertname: IgraOperatorDown, eval_time: 20m, exp_alerts: []}
  - alertname: IgraOperatorDown
    eval_time: 22m
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: The Igra operator is down
        description: >-
          Changes to SignerGroups and GroupPolicies have no effect until the operator is running again. Signers continue
          to pay under their current policy.
        runbook: docs/runbook.md#the-operator-is-down

# All payments of the desk take between 30 s and a minute. The shop is quick, except for twenty that were held.
- interval: 1m
  input_series:
  - {series: 'igra_event_phase_duration_seconds_bucket{namespace="treasury", group="desk", member="alpha", phase="submitted", le="30"}', values: 0+0x40}
  - {series: 'igra_event_phase_duration_seconds_bucket{namespace="treasury", group="desk", member="alpha", phase="submitted", le="60"}', values: 0+2x40}
  - {series: 'igra_event_phase_duration_seconds_bucket{namespace="treasury", group="desk", member="alpha", phase="submitted", le="+Inf"}', values: 0+2x40}
  - {series: 'igra_event_phase_duration_seconds_bucket{namespace="treasury", group="shop", member="alpha", phase="submitted", le="30"}', values: 0+2x40}
  - {series: 'igra_event_phase_duration_seconds_bucket{namespace="treasury", group="shop", member="alpha", phase="submitted", le="60"}', values: 0+2x40}
  - {series: 'igra_event_phase_duration_seconds_bucket{namespace="treasury", group="shop", member="alpha", phase="submitted", le="+Inf"}', values: 0+2x10 42+2x30}
  alert_rule_test:
  - {alertname: IgraGroupSlow, eval_time: 15m, exp_alerts: []}
  - alertname: IgraGroupSlow
    eval_time: 35m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: Payments of group desk are slow
        description: >-
          The median time from a payment request to the submission of its transaction is 45s in group treasury/desk.
        runbook: docs/runbook.md#a-group-is-slow

# Alpha cannot write its audit files, and its node misses calls. Beta had a burst of errors, and its node is down.
- interval: 1m
  input_series:
  - {series: 'igra_errors_total{namespace="treasury", group="desk", member="alpha", kind="audit"}', values: 0+3x40}
  - {series: 'igra_errors_total{namespace="treasury", group="desk", member="beta", kind="gossip"}', values: 0+0x10 50+0x30}
  - {series: 'igra_rpc_requests_total{namespace="treasury", group="desk", member="alpha", outcome="silent"}', values: 0+6x40}
  - {series: 'igra_rpc_requests_total{namespace="treasury", group="desk", member="beta", outcome="unreachable"}', values: 0+6x40}
  - {series: 'igra_node_synced{namespace="treasury", group="desk", member="alpha"}', values: 1+0x40}
  - {series: 'igra_node_synced{namespace="treasury", group="desk", member="beta"}', values: 0+0x40}
  alert_rule_test:
  - {alertname: IgraErrorRateHigh, eval_time: 9m, exp_alerts: []}
  - alertname: IgraErrorRateHigh
    eval_time: 22m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, member: alpha, kind: audit, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk has a high error rate
        description: >-
          The signer alpha of treasury/desk reports 3 errors of kind audit per minute.
        runbook: docs/runbook.md#a-signer-has-many-errors
    - exp_labels: {namespace: treasury, group: desk, member: alpha, kind: node, severity: warning}
      exp_annotations:
        summary: Signer alpha of group desk has a high error rate
        description: >-
          The signer alpha of treasury/desk reports 6 errors of kind node per minute.
        runbook: docs/runbook.md#a-signer-has-many-errors

# The operator's rights in a namespace are gone.
- interval: 1m
  input_series:
  - {series: 'igra_operator_watch_errors_total{namespace="igra-system", kind="SignerGroup"}', values: 1+0x10 7+6x30}
  alert_rule_test:
  - {alertname: IgraOperatorCannotWatch, eval_time: 15m, exp_alerts: []}
  - alertname: IgraOperatorCannotWatch
    eval_time: 25m
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: The Igra operator cannot watch all groups
        description: >-
          The operator has lost its permissions in a namespace, or the namespace was deleted. Changes to SignerGroups
          and GroupPolicies in that namespace have no effect.
        runbook: docs/runbook.md#the-operator-is-down

# Desk was never backed up. Of the members of till, only beta has heard of the backup in the tenth hour.
- interval: 1m
  input_series:
  - {series: 'igra_last_backup_timestamp_seconds{namespace="treasury", group="desk", member="alpha"}', values: 0+0x1000}
  - {series: 'igra_last_backup_timestamp_seconds{namespace="treasury", group="till", member="alpha"}', values: 0+0x1000}
  - {series: 'igra_last_backup_timestamp_seconds{namespace="treasury", group="till", member="beta"}', values: 0+0x600 36000+0x400}
  alert_rule_test:
  - {alertname: IgraBackupOld, eval_time: 950m, exp_alerts: []}
  - alertname: IgraBackupOld
    eval_time: 970m
    exp_alerts:
    - exp_labels: {namespace: treasury, group: desk, severity: warning}
      exp_annotations:
        summary: Group desk has no recent backup
        description: >-
          No backup of treasury/desk has been saved in the last 15 hours. If the cluster is lost, you may have to
          reconstruct the group's payment history by hand.
        runbook: docs/runbook.md#backups-are-old

# A validator publishes its flag.
- interval: 1m
  input_series:
  - {series: 'igra_relay_trouble{namespace="bridge", group="exits", kind="flag"}', values: 0+0x10 1+0x10}
  - {series: 'igra_relay_trouble{namespace="bridge", group="exits", kind="validator"}', values: 1+0x20}
  alert_rule_test:
  - {alertname: IgraRelayStopped, eval_time: 10m, exp_alerts: []}
  - alertname: IgraRelayStopped
    eval_time: 12m
    exp_alerts:
    - exp_labels: {namespace: bridge, group: exits, severity: critical}
      exp_annotations:
        summary: A relayer of group exits has stopped after a chain reorganisation
        description: >-
          A reorganisation of the origin chain of bridge/exits has reverted blocks that the relayer or a validator
          relied on.
        runbook: docs/runbook.md#a-relayer-has-stopped

# A member reports a message without a proof.
- interval: 1m
  input_series:
  - {series: 'igra_relay_trouble{namespace="bridge", group="exits", kind="unconfirmed"}', values: 0+0x10 1+0x10}
  alert_rule_test:
  - {alertname: IgraRelayUnconfirmedReport, eval_time: 10m, exp_alerts: []}
  - alertname: IgraRelayUnconfirmedReport
    eval_time: 12m
    exp_alerts:
    - exp_labels: {namespace: bridge, group: exits, severity: critical}
      exp_annotations:
        summary: A member of group exits reports a bridge message that it cannot prove
        description: >-
          A member of bridge/exits reports a message that a relayer has not found on the origin chain. Either the
          member is dishonest, or the message was reverted and could be paid twice.
        runbook: docs/runbook.md#a-member-reports-an-unproven-message

# Each of four relays has another reason, and a fifth has nothing to do.
- interval: 1m
  input_series:
  - {series: 'igra_relay_trouble{namespace="bridge", group="cut", kind="origin"}', values: 0+0x30 1+0x30}
  - {series: 'igra_relay_trouble{namespace="bridge", group="refused", kind="decimals"}', values: 0+0x30 1+0x30}
  - {series: 'igra_relay_oldest_timestamp_seconds{namespace="bridge", group="slow"}', values: 60+0x60}
  - {series: 'igra_relay_head_timestamp_seconds{namespace="bridge", group="stale"}', values: 60+0x60}
  - {series: 'igra_relay_head_timestamp_seconds{namespace="bridge", group="idle"}', values: 60+60x60}
  - {series: 'igra_relay_messages{namespace="bridge", group="idle", state="unpayable"}', values: 1+0x60}
  - {series: 'up{namespace="bridge", group="down", job="igra-relay"}', values: 1+0x30 0+0x30}
  - {series: 'igra_relay_oldest_timestamp_seconds{namespace="bridge", group="idle"}', values: 0+0x60}
  alert_rule_test:
  - {alertname: IgraRelayStuck, eval_time: 39m, exp_alerts: []}
  - alertname: IgraRelayStuck
    eval_time: 45m
    exp_alerts:
    - exp_labels: {namespace: bridge, group: cut, severity: warning}
      exp_annotations:
        summary: Bridge messages for group cut are not being paid
        description: >-
          A relayer of bridge/cut is down or lagging, cannot reach the origin chain, a validator or the group, has found wrong
          decimals, or has a message that has waited for more than 30 minutes.
        runbook: docs/runbook.md#a-bridge-message-is-not-paid
    - exp_labels: {namespace: bridge, group: refused, severity: warning}
      exp_annotations:
        summary: Bridge messages for group refused are not being paid
        description: >-
          A relayer of bridge/refused is down or lagging, cannot reach the origin chain, a validator or the group, has found wrong
          decimals, or has a message that has waited for more than 30 minutes.
        runbook: docs/runbook.md#a-bridge-message-is-not-paid
    - exp_labels: {namespace: bridge, group: slow, severity: warning}
      exp_annotations:
        summary: Bridge messages for group slow are not being paid
        description: >-
          A relayer of bridge/slow is down or lagging, cannot reach the origin chain, a validator or the group, has found wrong
          decimals, or has a message that has waited for more than 30 minutes.
        runbook: docs/runbook.md#a-bridge-message-is-not-paid
    - exp_labels: {namespace: bridge, group: stale, severity: warning}
      exp_annotations:
        summary: Bridge messages for group stale are not being paid
        description: >-
          A relayer of bridge/stale is down or lagging, cannot reach the origin chain, a validator or the group, has found wrong
          decimals, or has a message that has waited for more than 30 minutes.
        runbook: docs/runbook.md#a-bridge-message-is-not-paid
    - exp_labels: {namespace: bridge, group: down, severity: warning}
      exp_annotations:
        summary: Bridge messages for group down are not being paid
        description: >-
          A relayer of bridge/down is down or lagging, cannot reach the origin chain, a validator or the group, has found wrong
          decimals, or has a message that has waited for more than 30 minutes.
        runbook: docs/runbook.md#a-bridge-message-is-not-paid

# One bridge gets an unpayable message of 5 KAS, which stays on the list. Two others get a steady stream.
- interval: 1m
  input_series:
  - {series: 'igra_relay_unpayable_sompi{namespace="bridge", group="wrong"}', values: 0+0x10 500000000+0x90}
  - {series: 'igra_relay_unpayable_sompi{namespace="bridge", group="teased"}', values: 0+1x100}
  - {series: 'igra_relay_unpayable_sompi{namespace="bridge", group="steady"}', values: 60000000000+100000000x100}
  alert_rule_test:
  - {alertname: IgraRelayUnpayable, eval_time: 14m, exp_alerts: []}
  - alertname: IgraRelayUnpayable
    eval_time: 20m
    exp_alerts:
    - exp_labels: {namespace: bridge, group: wrong, severity: warning}
      exp_annotations:
        summary: Group wrong has rejected bridge messages
        description: Within the last hour, users have burned tokens for messages that bridge/wrong rejects.
        runbook: docs/runbook.md#a-bridge-message-is-rejected
  - {alertname: IgraRelayUnpayable, eval_time: 75m, exp_alerts: []}

# One validator stops signing.
- interval: 1m
  input_series:
  - {series: 'igra_relay_validator_silent_seconds{namespace="bridge", group="warp", location="https://a.example"}', values: 0+60x50}
  - {series: 'igra_relay_validator_silent_seconds{namespace="bridge", group="warp", location="https://b.example"}', values: 60+0x50}
  alert_rule_test:
  - {alertname: IgraRelayValidatorSilent, eval_time: 39m, exp_alerts: []}
  - alertname: IgraRelayValidatorSilent
    eval_time: 45m
    exp_alerts:
    - exp_labels: {namespace: bridge, group: warp, location: "https://a.example", severity: warning}
      exp_annotations:
        summary: A validator of the bridge of group warp has stopped signing
        description: >-
          https://a.example lacks the checkpoints of confirmed messages. If more validators stop, bridge/warp cannot pay.
        runbook: docs/runbook.md#a-bridge-message-is-not-paid

# The funds cover the supply, but not the unpaid messages as well. Another bridge has no supply to compare.
- interval: 1m
  input_series:
  - {series: 'igra_relay_supply_sompi{namespace="bridge", group="warp"}', values: 900000000+0x50}
  - {series: 'igra_relay_unpaid_sompi{namespace="bridge", group="warp"}', values: 100000000+0x10 300000000+0x40}
  - {series: 'igra_relay_backing_sompi{namespace="bridge", group="warp"}', values: 1000000000+0x50}
  - {series: 'igra_relay_unpaid_sompi{namespace="bridge", group="exits"}', values: 5+0x50}
  - {series: 'igra_relay_backing_sompi{namespace="bridge", group="exits"}', values: 0+0x50}
  alert_rule_test:
  - {alertname: IgraBridgeUnderbacked, eval_time: 39m, exp_alerts: []}
  - alertname: IgraBridgeUnderbacked
    eval_time: 45m
    exp_alerts:
    - exp_labels: {namespace: bridge, group: warp, severity: critical}
      exp_annotations:
        summary: Group warp cannot cover the supply of its bridge's token
        description: >-
          The tokens and the unpaid messages exceed the funds of bridge/warp by 2 KAS, so the last holders could not
          withdraw.
        runbook: docs/runbook.md#a-bridge-is-not-fully-backed

# Both replicas of the operator report a backup that keeps failing. The relayer recovers, and the forwarder is removed.
- interval: 1m
  input_series:
  - series: 'igra_operator_companion_ready{namespace="igra-system", exported_namespace="shop", group="till", companion="backup", pod="a"}'
    values: 1+0x10 0+0x30
  - series: 'igra_operator_companion_ready{namespace="igra-system", exported_namespace="shop", group="till", companion="backup", pod="b"}'
    values: 1+0x10 0+0x30
  - series: 'igra_operator_companion_ready{namespace="igra-system", exported_namespace="shop", group="till", companion="relayer", pod="a"}'
    values: 1+0x10 0+0x10 1+0x20
  - series: 'igra_operator_companion_ready{namespace="igra-system", exported_namespace="shop", group="till", companion="forwarder", pod="a"}'
    values: 1+0x10 0+0x10 stale
  alert_rule_test:
  - {alertname: IgraCompanionNotReady, eval_time: 25m, exp_alerts: []}
  - alertname: IgraCompanionNotReady
    eval_time: 27m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, companion: backup, severity: warning}
      exp_annotations:
        summary: The backup of group till is not ready
        description: The backup of shop/till cannot start or keeps failing. The SignerGroup's conditions name the cause.
        runbook: docs/runbook.md#a-companion-is-not-ready

# The only forwarder of one group stops, and one of the two of another group.
- interval: 1m
  input_series:
  - {series: 'up{namespace="shop", group="till", job="igra-forwarder", pod="a"}', values: 1+0x10 0+0x20}
  - {series: 'up{namespace="shop", group="twins", job="igra-forwarder", pod="a"}', values: 1+0x10 0+0x20}
  - {series: 'up{namespace="shop", group="twins", job="igra-forwarder", pod="b"}', values: 1+0x31}
  alert_rule_test:
  - {alertname: IgraForwarderDown, eval_time: 20m, exp_alerts: []}
  - alertname: IgraForwarderDown
    eval_time: 22m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: The forwarder of group till is down
        description: No forwarder of shop/till responds. Deposits wait at their addresses, and are not credited.
        runbook: docs/runbook.md#deposits-are-not-forwarded

# The only forwarder of one group has no pod any more, and the pod of another is replaced.
- interval: 1m
  input_series:
  - {series: 'up{namespace="shop", group="till", job="igra-forwarder", pod="a"}', values: 1+0x10 stale}
  - {series: 'up{namespace="shop", group="rolled", job="igra-forwarder", pod="a"}', values: 1+0x10 stale}
  - {series: 'up{namespace="shop", group="rolled", job="igra-forwarder", pod="b"}', values: _x12 1+0x20}
  alert_rule_test:
  - alertname: IgraForwarderDown
    eval_time: 22m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: The forwarder of group till is down
        description: No forwarder of shop/till responds. Deposits wait at their addresses, and are not credited.
        runbook: docs/runbook.md#deposits-are-not-forwarded

# The forwarder of one group is paused, that of the second has its forwards rejected, and the third group has a paused
# forwarder beside one that works.
- interval: 1m
  input_series:
  - {series: 'igra_forwarder_trouble{namespace="shop", group="till", kind="node"}', values: 0+0x30}
  - {series: 'igra_forwarder_trouble{namespace="shop", group="till", kind="members"}', values: 1+0x30}
  - {series: 'igra_forwarder_oldest_waiting_seconds{namespace="shop", group="till"}', values: 0+60x30}
  - {series: 'igra_forwarder_trouble{namespace="shop", group="full", kind="node"}', values: 0+0x30}
  - {series: 'igra_forwarder_trouble{namespace="shop", group="full", kind="rejected"}', values: 1+0x30}
  - {series: 'igra_forwarder_oldest_waiting_seconds{namespace="shop", group="full"}', values: 0+60x30}
  - {series: 'igra_forwarder_trouble{namespace="shop", group="twins", pod="a", kind="node"}', values: 1+0x30}
  - {series: 'igra_forwarder_trouble{namespace="shop", group="twins", pod="b", kind="node"}', values: 0+0x30}
  - {series: 'igra_forwarder_oldest_waiting_seconds{namespace="shop", group="twins", pod="a"}', values: 900+0x30}
  - {series: 'igra_forwarder_oldest_waiting_seconds{namespace="shop", group="twins", pod="b"}', values: 1+0x30}
  alert_rule_test:
  - {alertname: IgraForwarderPaused, eval_time: 9m, exp_alerts: []}
  - alertname: IgraForwarderPaused
    eval_time: 20m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: The forwarder of group till is paused
        description: >-
          The forwarder of shop/till cannot use its Kaspa node, too few members would record which account has paid, or the
          members need more memory. Deposits wait at their addresses, and are not credited.
        runbook: docs/runbook.md#deposits-are-not-forwarded
  - {alertname: IgraDepositsWaiting, eval_time: 15m, exp_alerts: []}
  - alertname: IgraDepositsWaiting
    eval_time: 20m
    exp_alerts:
    - exp_labels: {namespace: shop, group: full, severity: warning}
      exp_annotations:
        summary: A deposit of group full is not being forwarded
        description: A deposit for shop/full has been deep enough for 20m 0s, but the chain has not accepted its forward.
        runbook: docs/runbook.md#deposits-are-not-forwarded

# The members' memory is half full.
- interval: 1m
  input_series:
  - {series: 'igra_forwarder_trouble{namespace="shop", group="till", kind="members"}', values: 0+0x30}
  - {series: 'igra_forwarder_trouble{namespace="shop", group="till", kind="capacity"}', values: 1+0x30}
  alert_rule_test:
  - alertname: IgraForwarderPaused
    eval_time: 20m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: The forwarder of group till is paused
        description: >-
          The forwarder of shop/till cannot use its Kaspa node, too few members would record which account has paid, or the
          members need more memory. Deposits wait at their addresses, and are not credited.
        runbook: docs/runbook.md#deposits-are-not-forwarded

# A deposit arrives at a high account. Then the forwarder restarts, and later it gets more accounts.
- interval: 1m
  input_series:
  - {series: 'igra_forwarder_highest_account{namespace="shop", group="till"}', values: 899+0x10 950+0x2 0+0x30}
  - {series: 'igra_forwarder_accounts{namespace="shop", group="till"}', values: 1000+0x30 2000+0x10}
  alert_rule_test:
  - {alertname: IgraAccountsRunningOut, eval_time: 10m, exp_alerts: []}
  - alertname: IgraAccountsRunningOut
    eval_time: 25m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: The forwarder of group till needs a higher number of accounts
        description: >-
          A deposit for shop/till has arrived at an account whose number is 95% of the forwarder's --accounts. Deposits
          far beyond that number are not noticed.
        runbook: docs/runbook.md#the-forwarder-is-running-out-of-accounts
  - {alertname: IgraAccountsRunningOut, eval_time: 35m, exp_alerts: []}

# An ordinary refill after one minute, and one that the group did not need after ten.
- interval: 1m
  input_series:
  - {series: 'igra_reserve_last_spend_timestamp_seconds{namespace="shop", group="till", kind="refill"}', values: 0 60+0x80}
  - {series: 'igra_reserve_last_spend_timestamp_seconds{namespace="shop", group="till", kind="unneeded_refill"}', values: 0+0x9 600+0x70}
  alert_rule_test:
  - {alertname: IgraReserveUnexpectedSpend, eval_time: 5m, exp_alerts: []}
  - {alertname: IgraReserveUnexpectedSpend, eval_time: 75m, exp_alerts: []}
  - alertname: IgraReserveUnexpectedSpend
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, kind: unneeded_refill, severity: critical}
      exp_annotations:
        summary: Funds of group till or its reserve were spent unexpectedly
        description: >-
          The chain shows a spend by shop/till or its reserve that Igra would
          not make: unneeded_refill. If no key holder made it, a key is stolen.
        runbook: docs/runbook.md#the-reserve-was-spent-unexpectedly

# A thief spends the group's UTXOs.
- interval: 1m
  input_series:
  - {series: 'igra_reserve_last_spend_timestamp_seconds{namespace="shop", group="till", kind="refill"}', values: 0 60+0x80}
  - {series: 'igra_reserve_last_spend_timestamp_seconds{namespace="shop", group="till", kind="outside_spend"}', values: 0+0x9 600+0x70}
  alert_rule_test:
  - {alertname: IgraReserveUnexpectedSpend, eval_time: 5m, exp_alerts: []}
  - {alertname: IgraReserveUnexpectedSpend, eval_time: 75m, exp_alerts: []}
  - alertname: IgraReserveUnexpectedSpend
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, kind: outside_spend, severity: critical}
      exp_annotations:
        summary: Funds of group till or its reserve were spent unexpectedly
        description: >-
          The chain shows a spend by shop/till or its reserve that Igra would
          not make: outside_spend. If no key holder made it, a key is stolen.
        runbook: docs/runbook.md#the-reserve-was-spent-unexpectedly

# A refill during a freeze. In another group, only one of three members is halted.
- interval: 1m
  input_series:
  - {series: 'igra_reserve_last_spend_timestamp_seconds{namespace="shop", group="safe", member="a", kind="frozen_refill"}', values: 60+0x20}
  - {series: 'igra_reserve_last_spend_timestamp_seconds{namespace="shop", group="safe", member="b", kind="frozen_refill"}', values: 0+0x20}
  - {series: 'igra_reserve_last_spend_timestamp_seconds{namespace="shop", group="safe", member="c", kind="frozen_refill"}', values: 0+0x20}
  - {series: 'igra_reserve_last_spend_timestamp_seconds{namespace="shop", group="till", kind="frozen_refill"}', values: 0+0x9 600+0x70}
  alert_rule_test:
  - {alertname: IgraReserveRefillWhileFrozen, eval_time: 5m, exp_alerts: []}
  - {alertname: IgraReserveRefillWhileFrozen, eval_time: 75m, exp_alerts: []}
  - alertname: IgraReserveRefillWhileFrozen
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: critical}
      exp_annotations:
        summary: The stopped group till was refilled
        description: >-
          Funds left the reserve of shop/till during a freeze, halt or move,
          in which the refill job pauses. If no owner did that, lock the reserve now.
        runbook: docs/runbook.md#the-reserve-was-spent-unexpectedly

# A stranger pays to the cold address. Then the owners lock the reserve, and take it.
- interval: 1m
  input_series:
  - {series: 'igra_reserve_cold_balance_sompi{namespace="shop", group="till"}', values: 2e8+0x9 5e11+0x9 0+0x9}
  - {series: 'igra_reserve_balance_sompi{namespace="shop", group="till"}', values: 5e11+0x9 0+0x19}
  alert_rule_test:
  - {alertname: IgraReserveLocked, eval_time: 5m, exp_alerts: []}
  - {alertname: IgraReserveLocked, eval_time: 25m, exp_alerts: []}
  - alertname: IgraReserveLocked
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: Funds of the reserve of group till are locked
        description: >-
          The cold address of shop/till holds funds. They cannot refill the group until the owners take them.
        runbook: docs/runbook.md#the-reserve-is-locked

# A recovery opens in a week and ten minutes.
- interval: 1m
  input_series:
  - {series: 'igra_reserve_recovery_timestamp_seconds{namespace="shop", group="till"}', values: 605400+0x20}
  alert_rule_test:
  - {alertname: IgraReserveRecoveryNear, eval_time: 9m, exp_alerts: []}
  - alertname: IgraReserveRecoveryNear
    eval_time: 11m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: critical}
      exp_annotations:
        summary: Fewer owners can soon take the reserve of group till
        description: >-
          Locked funds of shop/till open to recovery within a week, or are open already.
        runbook: docs/runbook.md#the-reserve-is-locked

# A refill covers the shortfall at first. Later it does not, and then a payment can never be covered.
- interval: 1m
  input_series:
  - {series: 'igra_reserve_shortfall_sompi{namespace="shop", group="till"}', values: 50+0x24 0+0x20}
  - {series: 'igra_reserve_available_sompi{namespace="shop", group="till"}', values: 60+0x19 0+0x25}
  - {series: 'igra_reserve_uncovered_payments{namespace="shop", group="till"}', values: 0+0x24 1+0x9 0+0x10}
  alert_rule_test:
  - {alertname: IgraReserveShareInsufficient, eval_time: 29m, exp_alerts: []}
  - {alertname: IgraReserveShareInsufficient, eval_time: 36m, exp_alerts: []}
  - alertname: IgraReserveShareInsufficient
    eval_time: 31m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: The reserve of group till cannot cover its payments
        description: >-
          Waiting payments of shop/till need more than the reserve can release now.
        runbook: docs/runbook.md#the-reserve-does-not-refill-the-group

# The balance passes the mark `high`, and stays there.
- interval: 1m
  input_series:
  - {series: 'igra_wallet_sompi{namespace="shop", group="till"}', values: 600+0x9 601+0x130}
  - {series: 'igra_reserve_mark_sompi{namespace="shop", group="till", mark="low"}', values: 100+0x140}
  - {series: 'igra_reserve_mark_sompi{namespace="shop", group="till", mark="high"}', values: 600+0x140}
  alert_rule_test:
  - {alertname: IgraSurplusNotReturned, eval_time: 125m, exp_alerts: []}
  - alertname: IgraSurplusNotReturned
    eval_time: 131m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: Group till keeps funds that belong in its reserve
        description: >-
          The balance of shop/till has been above reserve.high for two hours. If a request keeps the funds there,
          `igra status` names it.
        runbook: docs/runbook.md#the-reserve-does-not-refill-the-group

# The refill job disappears.
- interval: 1m
  input_series:
  - {series: 'up{namespace="shop", group="till", job="igra-reserve"}', values: 1+0x14 stale}
  alert_rule_test:
  - {alertname: IgraRefillJobDown, eval_time: 20m, exp_alerts: []}
  - alertname: IgraRefillJobDown
    eval_time: 26m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: The refill job of group till is down
        description: >-
          No refill job of shop/till responds. The group gets no refills, and keeps any surplus.
        runbook: docs/runbook.md#the-reserve-does-not-refill-the-group

# The job pauses for a halt. Then its surplus request is denied.
- interval: 1m
  input_series:
  - {series: 'igra_refill_trouble{namespace="shop", group="till", kind="stopped"}', values: 1+0x14 0+0x20}
  - {series: 'igra_refill_trouble{namespace="shop", group="till", kind="surplus"}', values: 0+0x14 1+0x20}
  alert_rule_test:
  - {alertname: IgraRefillJobFailing, eval_time: 14m, exp_alerts: []}
  - alertname: IgraRefillJobFailing
    eval_time: 26m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: The refill job of group till is failing
        description: >-
          The refill job of shop/till cannot refill the group or return its surplus. Its log names the cause.
        runbook: docs/runbook.md#the-reserve-does-not-refill-the-group

# One signer loses sight of the reserve, and then the other.
- interval: 1m
  input_series:
  - {series: 'igra_reserve_stale{namespace="shop", group="till", member="alpha"}', values: 1+0x35}
  - {series: 'igra_reserve_stale{namespace="shop", group="till", member="beta"}', values: 0+0x14 1+0x20}
  alert_rule_test:
  - {alertname: IgraReserveUnwatched, eval_time: 14m, exp_alerts: []}
  - alertname: IgraReserveUnwatched
    eval_time: 26m
    exp_alerts:
    - exp_labels: {namespace: shop, group: till, severity: warning}
      exp_annotations:
        summary: No signer of group till can read its reserve
        description: >-
          The signers of shop/till cannot show the reserve's balance.
        runbook: docs/runbook.md#a-kaspa-node-is-down-or-not-synced
