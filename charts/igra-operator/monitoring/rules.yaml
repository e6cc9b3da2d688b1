# Alerts for signers. Each one needs an administrator to act. `runbook` names the section that says what to do.
#
# `cargo xtask gen` makes the chart's PrometheusRule from this file. rules.test.yaml shows when each alert fires. Alerts
# about a whole group have the labels namespace and group. Alerts about one signer also have the label member. If a
# signer reports on another member, the label exported_member names that member.
groups:
- name: igra-payments
  rules:
  # Each signer counts the members that can approve, wherever they run. So one signer that this Prometheus knows is
  # enough. If there are several, the one that reaches most members is right.
  - alert: IgraBelowQuorum
    expr: max by (namespace, group) (igra_members_able - igra_members_needed) < 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Group {{ $labels.group }} cannot pay
      description: >-
        Too few members of {{ $labels.namespace }}/{{ $labels.group }} can approve payments. The others are down,
        halted, quarantined, or without a synced Kaspa node.
      runbook: docs/runbook.md#a-group-cannot-pay

  - alert: IgraPaymentsStuck
    expr: max by (namespace, group) (igra_open_events{state="stuck"}) > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Payments of group {{ $labels.group }} are stuck
      description: >-
        The group {{ $labels.namespace }}/{{ $labels.group }} should be able to pay, but no transaction was accepted
        within ten minutes. Payments waiting: {{ $value }}.
      runbook: docs/runbook.md#payments-are-stuck

  # It needs three payments within the hour.
  - alert: IgraGroupSlow
    expr: |
      histogram_quantile(0.5,
        sum by (namespace, group, le) (rate(igra_event_phase_duration_seconds_bucket{phase="submitted"}[1h]))
      ) > 30
      and on (namespace, group)
        max by (namespace, group) (increase(igra_event_phase_duration_seconds_bucket{phase="submitted", le="+Inf"}[1h])) >= 3
    for: 20m
    labels: {severity: warning}
    annotations:
      summary: Group {{ $labels.group }} pays slowly
      description: >-
        Half of the payments of {{ $labels.namespace }}/{{ $labels.group }} take more than
        {{ humanizeDuration $value }} from the request to the Kaspa node.
      runbook: docs/runbook.md#a-group-is-slow

  - alert: IgraFundsMissing
    expr: max by (namespace, group) (igra_open_events{state="lacks_funds"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Group {{ $labels.group }} has too few coins
      description: >-
        The group {{ $labels.namespace }}/{{ $labels.group }} has payments that need more money than it has. Payments
        waiting: {{ $value }}.
      runbook: docs/runbook.md#funds-are-missing

  - alert: IgraPaymentsHeld
    expr: time() - min by (namespace, group) (igra_oldest_open_event_timestamp_seconds{state="held"}) > 3600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Payments of group {{ $labels.group }} are held
      description: >-
        The policy holds payments of {{ $labels.namespace }}/{{ $labels.group }}. The oldest has waited for
        {{ humanizeDuration $value }}. `igra held` says for what.
      runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

  - alert: IgraBudgetNearlyUsed
    expr: max by (namespace, group, rule) (igra_volume_used_sompi / igra_volume_limit_sompi) > 0.9
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Volume {{ $labels.rule }} of group {{ $labels.group }} is nearly used
      description: >-
        {{ humanizePercentage $value }} of the volume {{ $labels.rule }} of {{ $labels.namespace }}/{{ $labels.group }}
        is used. Payments that do not fit are held.
      runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

- name: igra-policy
  rules:
  # The counter shows a change that was undone between two scrapes, and the digest one that came with a restart.
  - alert: IgraPolicyChanged
    expr: |
      max by (namespace, group) (
        (
          sum by (namespace, group, member) (increase(igra_policy_changes_total[1h])) > 0
          or count by (namespace, group, member) (
            max by (namespace, group, member, digest) (max_over_time(igra_policy_info[1h]))
          ) > 1
        )
        unless on (namespace, group, member) igra_pinned == 1
      )
    labels: {severity: warning}
    annotations:
      summary: The policy of group {{ $labels.group }} was changed
      description: >-
        Within the last hour, signers of {{ $labels.namespace }}/{{ $labels.group }} took a policy that no owners
        signed. The group's Events say what it loosens.
      runbook: docs/runbook.md#a-policy-was-changed

  - alert: IgraPolicyDelayed
    expr: min by (namespace, group) (igra_policy_delayed_until_timestamp_seconds)
    labels: {severity: warning}
    annotations:
      summary: A new policy of group {{ $labels.group }} is in its delay
      description: >-
        What the newest policy of {{ $labels.namespace }}/{{ $labels.group }} loosens is allowed from
        {{ humanizeTimestamp $value }} on. If its owners do not know it, halt the group before then.
      runbook: docs/runbook.md#a-policy-was-changed

  - alert: IgraApproverAwaited
    expr: max by (namespace, group, approver) (igra_payments_awaiting) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: Payments of group {{ $labels.group }} wait for {{ $labels.approver }}
      description: >-
        Payments of {{ $labels.namespace }}/{{ $labels.group }} need more approvals, and {{ $labels.approver }} has not
        answered. Payments waiting: {{ $value }}.
      runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

  - alert: IgraGroupFrozen
    expr: max by (namespace, group) (igra_stops{kind="freeze"}) > 0
    labels: {severity: critical}
    annotations:
      summary: Group {{ $labels.group }} is frozen
      description: >-
        A guardian has frozen {{ $labels.namespace }}/{{ $labels.group }}. It pays nothing until a new policy lifts the
        stop.
      runbook: docs/runbook.md#a-guardian-has-frozen-the-group

- name: igra-members
  rules:
  # The operator sees the pods that wait for a machine, which Prometheus does not know. Its labels for the group are
  # exported_namespace and group.
  - alert: IgraNoSignerRuns
    expr: |
      max by (namespace, group) (up{job="igra-signer"}) == 0
      or max by (namespace, group) (
        label_replace(igra_operator_signers_running, "namespace", "$1", "exported_namespace", "(.+)")
      ) == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: No signer of group {{ $labels.group }} runs
      description: >-
        No signer of {{ $labels.namespace }}/{{ $labels.group }} runs in this cluster. The group pays only if it has
        enough members in other clusters.
      runbook: docs/runbook.md#no-signer-is-running

  - alert: IgraSignerDown
    expr: up{job="igra-signer"} == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} is down
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} does not answer Prometheus.
      runbook: docs/runbook.md#a-signer-is-down

  # Fires if at most half of the signers reach the member. If Prometheus knows that its signer is down, IgraSignerDown
  # fires instead.
  - alert: IgraMemberUnreachable
    expr: |
      avg by (namespace, group, exported_member) (igra_member_connected) <= 0.5
      unless on (namespace, group, exported_member)
        label_replace(up{job="igra-signer"} == 0, "exported_member", "$1", "member", "(.*)")
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Member {{ $labels.exported_member }} of group {{ $labels.group }} cannot be reached
      description: >-
        The other signers of {{ $labels.namespace }}/{{ $labels.group }} do not reach the member
        {{ $labels.exported_member }}.
      runbook: docs/runbook.md#a-member-cannot-be-reached

  # Fires only if the group has approved several proposals in the last hour.
  - alert: IgraNoApprovals
    expr: |
      time() - max by (namespace, group, exported_member) (igra_member_last_approval_timestamp_seconds) > 3600
      and on (namespace, group)
        max by (namespace, group) (increase(igra_proposals_accepted_total[1h])) > 5
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Member {{ $labels.exported_member }} of group {{ $labels.group }} approves nothing
      description: >-
        The last approval by the member {{ $labels.exported_member }} of {{ $labels.namespace }}/{{ $labels.group }}
        came {{ humanizeDuration $value }} ago, and others have approved payments since.
      runbook: docs/runbook.md#a-member-approves-nothing

  - alert: IgraMemberDiffers
    expr: max by (namespace, group, exported_member, in) (igra_member_differs) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: Member {{ $labels.exported_member }} of group {{ $labels.group }} has another {{ $labels.in }}
      description: >-
        The member {{ $labels.exported_member }} of {{ $labels.namespace }}/{{ $labels.group }} has another
        {{ $labels.in }} than the other members.
      runbook: docs/runbook.md#a-members-policy-differs

  # The proofs stay for ever. The alert ends six hours after the newest one.
  - alert: IgraEquivocation
    expr: |
      time() - max by (namespace, group, exported_member) (igra_member_last_equivocation_timestamp_seconds)
        < 6 * 3600
    labels: {severity: critical}
    annotations:
      summary: Member {{ $labels.exported_member }} of group {{ $labels.group }} gave contradicting promises
      description: >-
        There is proof that the member {{ $labels.exported_member }} of {{ $labels.namespace }}/{{ $labels.group }} used
        the same promise number for two proposals. Somebody else has its key, or two copies of the signer run.
      runbook: docs/runbook.md#a-member-contradicts-itself

  # It also ends after six hours. A signer that restarts forgets the time, and Prometheus still knows it.
  - alert: IgraAuditLogCut
    expr: |
      time() - max by (namespace, group) (max_over_time(igra_last_alarm_timestamp_seconds{kind="log_cut"}[6h]))
        < 6 * 3600
    labels: {severity: critical}
    annotations:
      summary: An audit log of group {{ $labels.group }} lacks entries
      description: >-
        The audit log of a member of {{ $labels.namespace }}/{{ $labels.group }} is shorter than before, or has other
        entries. The member was restored from a backup, or somebody changed the log.
      runbook: docs/runbook.md#an-audit-log-is-missing-entries

  - alert: IgraSignerHalted
    expr: igra_halted == 1
    labels: {severity: critical}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} is halted
      description: >-
        An alarm or an administrator has halted the signer {{ $labels.member }} of
        {{ $labels.namespace }}/{{ $labels.group }}. It signs nothing until an administrator clears the halt.
      runbook: docs/runbook.md#a-signer-is-halted

  - alert: IgraQuarantineTooLong
    expr: time() - igra_quarantined_since_timestamp_seconds > 3 * 3600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} stays in quarantine
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} has been in quarantine for
        {{ humanizeDuration $value }}. Normally that takes one to two hours.
      runbook: docs/runbook.md#a-member-is-quarantined
  - alert: IgraPolicyUnconfirmed
    expr: igra_awaits_policy == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} waits for its owners' policy
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} signs nothing until an administrator
        confirms the policy, or until it can read it.
      runbook: docs/runbook.md#a-member-waits-for-policy-confirmation
  - alert: IgraOwnersLost
    expr: |
      min by (namespace, group, member) (igra_pinned) == 0
      and max by (namespace, group, member) (max_over_time(igra_pinned[7d])) == 1
    labels: {severity: critical}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} has no owners any more
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} runs with a key that is not pinned, so
        it follows whoever may edit its policy.
      runbook: docs/runbook.md#a-member-has-lost-its-owners

- name: igra-surroundings
  rules:
  - alert: IgraNodeNotSynced
    expr: igra_node_synced == 0 or time() - igra_node_last_block_timestamp_seconds > 600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} has no working Kaspa node
      description: >-
        The Kaspa node of the signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} is down, not
        synced, or shows no new blocks.
      runbook: docs/runbook.md#a-kaspa-node-is-down-or-not-synced

  # A node that is down altogether has the alert above. The kind api also counts the 503 of a halted or busy signer.
  - alert: IgraErrorRateHigh
    expr: |
      60 * (
        sum by (namespace, group, member, kind) (rate(igra_errors_total{kind!="api"}[5m]))
        or label_replace(
          sum by (namespace, group, member) (rate(igra_rpc_requests_total{outcome=~"unreachable|silent"}[5m]))
          and on (namespace, group, member) max_over_time(igra_node_synced[5m]) == 1,
          "kind", "node", "", ""
        )
      ) > 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} has many errors
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} has {{ humanize $value }} errors
        of the kind {{ $labels.kind }} a minute.
      runbook: docs/runbook.md#a-signer-has-many-errors

  - alert: IgraClockWrong
    expr: igra_clock_error_seconds > 60
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The clock of signer {{ $labels.member }} of group {{ $labels.group }} is wrong
      description: >-
        The clock of the machine that runs the signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }}
        differs from the Kaspa chain by {{ humanizeDuration $value }}. Deadlines and volumes depend on it.
      runbook: docs/runbook.md#a-clock-is-wrong

  - alert: IgraFileRefused
    expr: igra_file_refused == 1
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} refuses its new {{ $labels.file }} file
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} cannot use its new
        {{ $labels.file }} file. It still uses the last good one.
      runbook: docs/runbook.md#a-policy-or-configuration-is-rejected

  - alert: IgraFeedStandsStill
    expr: changes(igra_feed_through_timestamp_seconds[15m]) == 0
    for: 2h
    labels: {severity: warning}
    annotations:
      summary: The feed of signer {{ $labels.member }} of group {{ $labels.group }} stands still
      description: Clients of {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} have got no news for two hours.
      runbook: docs/runbook.md#the-feed-does-not-advance

  - alert: IgraCertificateEnds
    expr: min by (namespace, group) (igra_certificate_end_timestamp_seconds) - time() < 7 * 86400
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The certificate of group {{ $labels.group }} ends
      description: The API of {{ $labels.namespace }}/{{ $labels.group }} has a certificate that has ended, or ends within a week.
      runbook: docs/runbook.md#the-tls-certificate-is-expiring

  # Signers never get settings or rules that the operator refuses, so they cannot report them.
  - alert: IgraGroupRefused
    expr: |
      max by (namespace, group) (
        label_replace(igra_operator_group_refused, "namespace", "$1", "exported_namespace", "(.+)")
      ) == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The operator refuses group {{ $labels.group }} or its policy
      description: >-
        The SignerGroup {{ $labels.namespace }}/{{ $labels.group }} or its GroupPolicy is invalid. The signers still use
        the last good settings and rules.
      runbook: docs/runbook.md#a-policy-or-configuration-is-rejected

  # Fires only if this Prometheus has known the operator within the last week.
  - alert: IgraOperatorDown
    expr: |
      count(max_over_time(up{job="igra-operator"}[1w])) > 0
      unless on () count(up{job="igra-operator"} == 1) > 0
      or max(igra_operator_leader) == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The Igra operator is down
      description: >-
        Changes of SignerGroups and GroupPolicies have no effect until the operator runs again. Signers continue to pay
        by the rules that they have.
      runbook: docs/runbook.md#the-operator-is-down

  # The operator stays ready if this concerns only some of its namespaces.
  - alert: IgraOperatorCannotWatch
    expr: sum(rate(igra_operator_watch_errors_total{kind="SignerGroup"}[5m])) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The Igra operator cannot see all groups
      description: >-
        It has lost its rights in a namespace, or the namespace was deleted. Changes of groups and policies there have no
        effect.
      runbook: docs/runbook.md#the-operator-is-down

  - alert: IgraMemoryNearlyUsed
    expr: igra_memory_used_bytes / igra_memory_limit_bytes > 0.8
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} needs more memory
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} uses
        {{ humanizePercentage $value }} of its memory limit. At the limit it is killed and restarted.
      runbook: docs/runbook.md#memory-or-disk-is-running-out

  - alert: IgraTooManyUtxos
    expr: igra_node_utxos / igra_node_utxos_limit > 0.5
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The wallet of group {{ $labels.group }} has very many UTXOs
      description: >-
        The wallet of {{ $labels.namespace }}/{{ $labels.group }} has {{ humanizePercentage $value }} of the UTXOs that
        fit into the memory of signer {{ $labels.member }}. Beyond that limit the signer approves nothing.
      runbook: docs/runbook.md#the-wallet-has-too-many-utxos

  - alert: IgraDiskNearlyFull
    expr: igra_disk_free_bytes / igra_disk_size_bytes < 0.15
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The volume of signer {{ $labels.member }} of group {{ $labels.group }} is nearly full
      description: >-
        Only {{ humanizePercentage $value }} of the volume of the signer {{ $labels.member }} of
        {{ $labels.namespace }}/{{ $labels.group }} is free. With less than a tenth, the signer takes no new events.
      runbook: docs/runbook.md#memory-or-disk-is-running-out

  - alert: IgraAuditFilesUnwritten
    expr: igra_audit_unwritten_entries > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} cannot copy its audit log
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} cannot write its audit log to
        its daily files or to standard output. The entries are safe in its store. Entries waiting: {{ $value }}.
      runbook: docs/runbook.md#memory-or-disk-is-running-out

  # Half of what a Kaspa node remembers. The hour gives a new group time for its first backup.
  - alert: IgraBackupOld
    expr: time() - max by (namespace, group) (igra_last_backup_timestamp_seconds) > 15 * 3600
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: Group {{ $labels.group }} has no recent backup
      description: >-
        No backup of {{ $labels.namespace }}/{{ $labels.group }} was saved for 15 hours. If the cluster is lost, a person
        may have to find out what the group paid.
      runbook: docs/runbook.md#backups-are-old

- name: igra-relay
  rules:
  - alert: IgraRelayStopped
    expr: max by (namespace, group) (igra_relay_trouble{kind=~"reorganisation|flag"}) == 1
    labels: {severity: critical}
    annotations:
      summary: A relay of group {{ $labels.group }} has stopped at a reorganisation
      description: >-
        The origin of the messages for {{ $labels.namespace }}/{{ $labels.group }} has undone blocks that the relay or a
        validator had relied on.
      runbook: docs/runbook.md#a-relayer-has-stopped

  - alert: IgraRelayStuck
    expr: |
      max by (namespace, group) (
        igra_relay_trouble{kind=~"origin|members|validator"} == 1
        or igra_relay_messages{state="unpayable"} > 0
        or time() - (igra_relay_oldest_timestamp_seconds > 0) > 1800
        or time() - (igra_relay_head_timestamp_seconds > 0) > 1800
        or igra_relay_blocks_behind > 0
        or up{job="igra-relay"} == 0
      )
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Messages for group {{ $labels.group }} are not paid
      description: >-
        A relay of {{ $labels.namespace }}/{{ $labels.group }} is down or behind, cannot reach the origin, a validator or the
        group, or has a message that cannot be paid or has waited for half an hour.
      runbook: docs/runbook.md#a-bridge-message-is-not-paid
