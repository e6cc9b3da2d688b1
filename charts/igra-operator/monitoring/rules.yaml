# Igra's alerts. Each alert needs action from an administrator, except IgraApprovalRequested, which is for approvers. The
# annotation `runbook` names the section to follow.
#
# `cargo xtask gen` makes the chart's PrometheusRule from this file. rules.test.yaml shows when each alert fires. Alerts
# about a whole group have the labels namespace and group. Alerts about one signer also have the label member. If a
# signer reports on another member, the label exported_member names that member.
groups:
- name: igra-payments
  rules:
  # Each signer counts the members that can approve, wherever they run, so scraping one signer is enough. With several
  # signers, the highest count is used.
  # A signer that has not started yet, for example because it waits for Vault, reports 0 for both gauges.
  - alert: IgraBelowQuorum
    expr: max by (namespace, group) (igra_members_able - clamp_min(igra_members_needed, 1)) < 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Group {{ $labels.group }} cannot pay
      description: >-
        Too few members of {{ $labels.namespace }}/{{ $labels.group }} can approve payments to reach the quorum. The
        other members are down, halted, quarantined, or without a synced Kaspa node.
      runbook: docs/runbook.md#a-group-cannot-pay

  - alert: IgraPaymentsStuck
    expr: max by (namespace, group) (igra_open_events{state="stuck"}) > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Payments of group {{ $labels.group }} are stuck
      description: >-
        The policy and the funds of {{ $labels.namespace }}/{{ $labels.group }} allow these payments, but no transaction
        for them was accepted within ten minutes. Payments waiting: {{ $value }}.
      runbook: docs/runbook.md#payments-are-stuck

  # Fires only if there were at least three payments in the last hour.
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
      summary: Payments of group {{ $labels.group }} are slow
      description: >-
        The median time from a payment request to the submission of its transaction is {{ humanizeDuration $value }} in
        group {{ $labels.namespace }}/{{ $labels.group }}.
      runbook: docs/runbook.md#a-group-is-slow

  - alert: IgraFundsMissing
    expr: max by (namespace, group) (igra_open_events{state="lacks_funds"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Group {{ $labels.group }} has insufficient funds
      description: >-
        The group {{ $labels.namespace }}/{{ $labels.group }} does not have enough spendable funds for its payments.
        Payments waiting: {{ $value }}.
      runbook: docs/runbook.md#funds-are-missing

  - alert: IgraPaymentsHeld
    expr: time() - min by (namespace, group) (igra_oldest_open_event_timestamp_seconds{state="held"}) > 3600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Payments of group {{ $labels.group }} are held
      description: >-
        The group {{ $labels.namespace }}/{{ $labels.group }} is holding payments, and the oldest has waited for
        {{ humanizeDuration $value }}. Run `igra show held` to see why.
      runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

  - alert: IgraBudgetNearlyUsed
    expr: max by (namespace, group, rule) (igra_volume_used_sompi / igra_volume_limit_sompi) > 0.9
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Spending limit {{ $labels.rule }} of group {{ $labels.group }} is nearly reached
      description: >-
        The group {{ $labels.namespace }}/{{ $labels.group }} has used {{ humanizePercentage $value }} of its spending
        limit {{ $labels.rule }}. Payments that would exceed the limit are held.
      runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

- name: igra-policy
  rules:
  # The counter detects a change that was reverted between two scrapes. The digest detects a change across a restart.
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
        Within the last hour, signers of {{ $labels.namespace }}/{{ $labels.group }} that have no owners loaded a
        different policy. The SignerGroup's Events show which rules it loosens.
      runbook: docs/runbook.md#a-policy-was-changed

  - alert: IgraPolicyDelayed
    expr: min by (namespace, group) (igra_policy_delayed_until_timestamp_seconds)
    labels: {severity: warning}
    annotations:
      summary: The timelock on a new policy of group {{ $labels.group }} is running
      description: >-
        Any looser rules in the newest policy of {{ $labels.namespace }}/{{ $labels.group }} take effect at
        {{ humanizeTimestamp $value }}. If the owners do not recognise this policy, halt the group before then.
      runbook: docs/runbook.md#a-policy-was-changed

  - alert: IgraApproverAwaited
    expr: max by (namespace, group, approver) (igra_payments_awaiting) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: Payments of group {{ $labels.group }} are waiting for approver {{ $labels.approver }}
      description: >-
        Payments of {{ $labels.namespace }}/{{ $labels.group }} need more approvals, and {{ $labels.approver }} has not
        approved them yet. Payments waiting: {{ $value }}.
      runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

  - alert: IgraGroupFrozen
    expr: max by (namespace, group) (igra_stops{kind="freeze"}) > 0
    labels: {severity: critical}
    annotations:
      summary: Group {{ $labels.group }} is frozen
      description: >-
        A guardian has frozen {{ $labels.namespace }}/{{ $labels.group }}. The group makes no payments until a new
        policy lifts the freeze.
      runbook: docs/runbook.md#a-guardian-has-frozen-the-group

- name: igra-approvals
  interval: 15s
  rules:
  # Alertmanager notifies only of new alerts, so each payment has its own, with the same labels at every member.
  # The severity is not info, which kube-prometheus-stack inhibits.
  - alert: IgraApprovalRequested
    expr: max by (namespace, group, approver, event) (igra_awaited_approval_info)
    labels: {severity: none}
    annotations:
      summary: Payments of group {{ $labels.group }} are waiting for approver {{ $labels.approver }}
      description: >-
        A payment of {{ $labels.namespace }}/{{ $labels.group }} needs more approvals. To review it, run:
        igra approve --event {{ $labels.event }} --group {{ $labels.group }} --namespace {{ $labels.namespace }}
      runbook: docs/runbook.md#payments-are-held-or-a-spending-limit-is-nearly-reached

- name: igra-members
  rules:
  # The operator also sees unscheduled pods, which Prometheus does not discover. The operator's metric identifies the
  # group by the labels exported_namespace and group.
  - alert: IgraNoSignerRuns
    expr: |
      max by (namespace, group) (up{job="igra-signer"}) == 0
      or max by (namespace, group) (
        label_replace(igra_operator_signers_running, "namespace", "$1", "exported_namespace", "(.+)")
      ) == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: No signer of group {{ $labels.group }} is running
      description: >-
        No signer of {{ $labels.namespace }}/{{ $labels.group }} is running in this cluster. The group can pay only if
        it has enough members in other clusters.
      runbook: docs/runbook.md#no-signer-is-running

  # The range keeps a restart of the operator from resetting the 12 hours.
  - alert: IgraSuspendedTooLong
    expr: |
      max by (namespace, group) (
        label_replace(last_over_time(igra_operator_group_suspended[10m]), "namespace", "$1", "exported_namespace", "(.+)")
      ) == 1
    for: 12h
    labels: {severity: warning}
    annotations:
      summary: Group {{ $labels.group }} is still suspended
      description: >-
        All signers of {{ $labels.namespace }}/{{ $labels.group }} in this cluster have been suspended for 12 hours.
        If no member runs within the Kaspa node's pruning window, payments will need a manual repair.
      runbook: docs/runbook.md#no-signer-is-running

  - alert: IgraSignerDown
    expr: up{job="igra-signer"} == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} is down
      description: >-
        Prometheus cannot scrape the signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }}.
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
        The other signers of {{ $labels.namespace }}/{{ $labels.group }} cannot reach the member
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
      summary: Member {{ $labels.exported_member }} of group {{ $labels.group }} is not approving payments
      description: >-
        The member {{ $labels.exported_member }} of {{ $labels.namespace }}/{{ $labels.group }} last approved a
        transaction {{ humanizeDuration $value }} ago, although other members have approved transactions since.
      runbook: docs/runbook.md#a-member-approves-nothing

  - alert: IgraMemberDiffers
    expr: max by (namespace, group, exported_member, in) (igra_member_differs) == 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: Member {{ $labels.exported_member }} of group {{ $labels.group }} has a different {{ $labels.in }}
      description: >-
        The {{ $labels.in }} of the member {{ $labels.exported_member }} of {{ $labels.namespace }}/{{ $labels.group }}
        differs from that of the other members.
      runbook: docs/runbook.md#a-members-policy-differs

  # Signers keep the proofs permanently. The alert resolves six hours after the newest proof.
  - alert: IgraEquivocation
    expr: |
      time() - max by (namespace, group, exported_member) (igra_member_last_equivocation_timestamp_seconds)
        < 6 * 3600
    labels: {severity: critical}
    annotations:
      summary: Member {{ $labels.exported_member }} of group {{ $labels.group }} signed conflicting approvals
      description: >-
        There is proof that the member {{ $labels.exported_member }} of {{ $labels.namespace }}/{{ $labels.group }}
        approved two different proposals under the same sequence number. Either someone else has its key, or two copies
        of its signer are running.
      runbook: docs/runbook.md#a-member-contradicts-itself

  # Also resolves after six hours. A restarted signer loses the timestamp, so the rule reads it from Prometheus's
  # history.
  - alert: IgraAuditLogCut
    expr: |
      time() - max by (namespace, group) (max_over_time(igra_last_alarm_timestamp_seconds{kind="log_cut"}[6h]))
        < 6 * 3600
    labels: {severity: critical}
    annotations:
      summary: An audit log of group {{ $labels.group }} is missing entries
      description: >-
        The audit log of a member of {{ $labels.namespace }}/{{ $labels.group }} is shorter than before, or its entries
        have changed. Either the member was restored from a backup, or someone modified the log.
      runbook: docs/runbook.md#an-audit-log-is-missing-entries

  - alert: IgraSignerHalted
    expr: igra_halted == 1
    labels: {severity: critical}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} is halted
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} was halted by an administrator or
        by a failed safety check. It signs no payment until an administrator resumes it.
      runbook: docs/runbook.md#a-signer-is-halted

  - alert: IgraQuarantineTooLong
    expr: time() - igra_quarantined_since_timestamp_seconds > 3 * 3600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} is still in quarantine
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} has been in quarantine for
        {{ humanizeDuration $value }}. A quarantine normally lasts one to two hours.
      runbook: docs/runbook.md#a-member-is-quarantined
  - alert: IgraPolicyUnconfirmed
    expr: igra_awaits_policy == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} is waiting for policy confirmation
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} signs nothing, because
        nobody has confirmed the owners' policy, or because the signer cannot read that policy.
      runbook: docs/runbook.md#a-member-waits-for-policy-confirmation

  # A signer that has not loaded its key yet reports neither a pin nor a quorum.
  - alert: IgraOwnersLost
    expr: |
      min by (namespace, group, member) (igra_pinned) == 0
      and max by (namespace, group, member) (max_over_time(igra_pinned[7d])) == 1
      unless on (namespace, group, member) igra_members_needed == 0
    labels: {severity: critical}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} has lost its owners
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} is running with a key that is not
        pinned to owners. Anyone who can edit its policy can change the rules without the owners' signatures.
      runbook: docs/runbook.md#a-member-has-lost-its-owners

- name: igra-surroundings
  rules:
  # A signer that waits for its keys has not tried its Kaspa node yet.
  - alert: IgraNodeNotSynced
    expr: |
      (igra_node_synced == 0 or time() - igra_node_last_block_timestamp_seconds > 600)
      unless on (namespace, group, member) rate(igra_errors_total{kind="keys"}[5m]) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} has no working Kaspa node
      description: >-
        The Kaspa node of the signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} is down, is not
        synced, or reports no new blocks.
      runbook: docs/runbook.md#a-kaspa-node-is-down-or-not-synced

  # The alert above covers a Kaspa node that is completely down. The kind api is excluded, because it also counts the
  # 503 responses of a halted or busy signer.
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
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} has a high error rate
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} reports {{ humanize $value }}
        errors of kind {{ $labels.kind }} per minute.
      runbook: docs/runbook.md#a-signer-has-many-errors

  - alert: IgraClockWrong
    expr: igra_clock_error_seconds > 60
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The clock of signer {{ $labels.member }} of group {{ $labels.group }} is wrong
      description: >-
        The system clock of the signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} differs from
        the Kaspa chain's time by {{ humanizeDuration $value }}. Deadlines and spending limits depend on this clock.
      runbook: docs/runbook.md#a-clock-is-wrong

  # The score jumps when a Kaspa node returns or catches up, so `for` is longer than the range.
  - alert: IgraChainTooFast
    expr: max by (namespace, group) (delta(igra_node_virtual_daa_score[10m]) / 600 and igra_node_synced == 1) > 15
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: The Kaspa chain of group {{ $labels.group }} is faster than Igra assumes
      description: >-
        The chain of {{ $labels.namespace }}/{{ $labels.group }} grows by {{ humanize $value }} blocks per second instead
        of ten. Confirmation depths and a reserve's timelocks end sooner than intended.
      runbook: docs/runbook.md#the-chain-is-too-fast

  - alert: IgraFileRefused
    expr: igra_file_refused == 1
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} rejected its new {{ $labels.file }} file
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} cannot load its new
        {{ $labels.file }} file, and keeps using the last valid version.
      runbook: docs/runbook.md#a-policy-or-configuration-is-rejected

  - alert: IgraFeedStandsStill
    expr: changes(igra_feed_through_timestamp_seconds[15m]) == 0
    for: 2h
    labels: {severity: warning}
    annotations:
      summary: The feed of signer {{ $labels.member }} of group {{ $labels.group }} is not advancing
      description: >-
        The feed of the signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} has not advanced for
        two hours, so applications that read it receive no updates.
      runbook: docs/runbook.md#the-feed-does-not-advance

  - alert: IgraCertificateEnds
    expr: min by (namespace, group) (igra_certificate_end_timestamp_seconds) - time() < 7 * 86400
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The TLS certificate of group {{ $labels.group }} is expiring
      description: >-
        The TLS certificate for the API of {{ $labels.namespace }}/{{ $labels.group }} has expired or expires within a
        week.
      runbook: docs/runbook.md#the-tls-certificate-is-expiring

  - alert: IgraVaultFailing
    expr: igra_vault_failing == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Vault does not accept the login of signer {{ $labels.member }} of group {{ $labels.group }}
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} keeps paying, but could not start
        again.
      runbook: docs/runbook.md#a-signer-waits-for-vault

  # Signers never receive a configuration or policy that the operator rejects, so only the operator can report it.
  - alert: IgraGroupRefused
    expr: |
      max by (namespace, group) (
        label_replace(igra_operator_group_refused, "namespace", "$1", "exported_namespace", "(.+)")
      ) == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The operator rejected group {{ $labels.group }} or its policy
      description: >-
        The SignerGroup {{ $labels.namespace }}/{{ $labels.group }} or its GroupPolicy is invalid. The signers keep
        using the last valid configuration and policy.
      runbook: docs/runbook.md#a-policy-or-configuration-is-rejected

  # Fires only if this Prometheus has had the operator as a target within the last week.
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
        Changes to SignerGroups and GroupPolicies have no effect until the operator is running again. Signers continue
        to pay under their current policy.
      runbook: docs/runbook.md#the-operator-is-down

  # The operator stays ready if only some of its namespaces are affected.
  - alert: IgraOperatorCannotWatch
    expr: sum(rate(igra_operator_watch_errors_total{kind="SignerGroup"}[5m])) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The Igra operator cannot watch all groups
      description: >-
        The operator has lost its permissions in a namespace, or the namespace was deleted. Changes to SignerGroups and
        GroupPolicies in that namespace have no effect.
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
      summary: The wallet of group {{ $labels.group }} has too many UTXOs
      description: >-
        The wallet of {{ $labels.namespace }}/{{ $labels.group }} has {{ humanizePercentage $value }} of the UTXOs that
        the signer {{ $labels.member }} can hold in memory. Above that limit, the signer approves no payments.
      runbook: docs/runbook.md#the-wallet-has-too-many-utxos

  - alert: IgraDiskNearlyFull
    expr: igra_disk_free_bytes / igra_disk_size_bytes < 0.15
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The data volume of signer {{ $labels.member }} of group {{ $labels.group }} is nearly full
      description: >-
        Only {{ humanizePercentage $value }} of the data volume of the signer {{ $labels.member }} of
        {{ $labels.namespace }}/{{ $labels.group }} is free. Below about 10%, the signer accepts no new payment
        requests.
      runbook: docs/runbook.md#memory-or-disk-is-running-out

  - alert: IgraAuditFilesUnwritten
    expr: igra_audit_unwritten_entries > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Signer {{ $labels.member }} of group {{ $labels.group }} cannot copy its audit log
      description: >-
        The signer {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.group }} cannot write its audit log to the
        daily files or to standard output. The entries are safe in its database. Entries waiting: {{ $value }}.
      runbook: docs/runbook.md#memory-or-disk-is-running-out

  # 15 hours is half of a Kaspa node's default pruning window. `for: 1h` gives a new group time for its first backup.
  - alert: IgraBackupOld
    expr: time() - max by (namespace, group) (igra_last_backup_timestamp_seconds) > 15 * 3600
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: Group {{ $labels.group }} has no recent backup
      description: >-
        No backup of {{ $labels.namespace }}/{{ $labels.group }} has been saved in the last 15 hours. If the cluster is
        lost, you may have to reconstruct the group's payment history by hand.
      runbook: docs/runbook.md#backups-are-old

  # The operator reports this, because a pod that cannot start has no metrics.
  - alert: IgraCompanionNotReady
    expr: |
      max by (namespace, group, companion) (
        label_replace(igra_operator_companion_ready, "namespace", "$1", "exported_namespace", "(.+)")
      ) == 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The {{ $labels.companion }} of group {{ $labels.group }} is not ready
      description: >-
        The {{ $labels.companion }} of {{ $labels.namespace }}/{{ $labels.group }} cannot start or keeps failing. The
        SignerGroup's conditions name the cause.
      runbook: docs/runbook.md#a-companion-is-not-ready

- name: igra-relay
  rules:
  - alert: IgraRelayStopped
    expr: max by (namespace, group) (igra_relay_trouble{kind=~"reorganisation|flag"}) == 1
    labels: {severity: critical}
    annotations:
      summary: A relayer of group {{ $labels.group }} has stopped after a chain reorganisation
      description: >-
        A reorganisation of the origin chain of {{ $labels.namespace }}/{{ $labels.group }} has reverted blocks that the
        relayer or a validator relied on.
      runbook: docs/runbook.md#a-relayer-has-stopped

  - alert: IgraRelayUnconfirmedReport
    expr: max by (namespace, group) (igra_relay_trouble{kind="unconfirmed"}) == 1
    labels: {severity: critical}
    annotations:
      summary: A member of group {{ $labels.group }} reports a bridge message that it cannot prove
      description: >-
        A member of {{ $labels.namespace }}/{{ $labels.group }} reports a message that a relayer has not found on the
        origin chain. Either the member is dishonest, or the message was reverted and could be paid twice.
      runbook: docs/runbook.md#a-member-reports-an-unproven-message

  - alert: IgraRelayStuck
    expr: |
      max by (namespace, group) (
        igra_relay_trouble{kind=~"origin|members|validator|decimals"} == 1
        or time() - (igra_relay_oldest_timestamp_seconds > 0) > 1800
        or time() - (igra_relay_head_timestamp_seconds > 0) > 1800
        or igra_relay_blocks_behind > 0
        or up{job="igra-relay"} == 0
      )
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Bridge messages for group {{ $labels.group }} are not being paid
      description: >-
        A relayer of {{ $labels.namespace }}/{{ $labels.group }} is down or lagging, cannot reach the origin chain, a
        validator or the group, has found wrong decimals, or has a message that has waited for more than 30 minutes.
      runbook: docs/runbook.md#a-bridge-message-is-not-paid

  # Anybody can send an unpayable message. So their sum must grow by 1 KAS and by a tenth, which nobody can keep up.
  - alert: IgraRelayUnpayable
    expr: |
      max by (namespace, group) (igra_relay_unpayable_sompi - 1.1 * min_over_time(igra_relay_unpayable_sompi[1h])) >= 1e8
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Group {{ $labels.group }} has rejected bridge messages
      description: >-
        Within the last hour, users have burned tokens for messages that {{ $labels.namespace }}/{{ $labels.group }}
        rejects.
      runbook: docs/runbook.md#a-bridge-message-is-rejected

  - alert: IgraRelayValidatorSilent
    expr: max by (namespace, group, location) (igra_relay_validator_silent_seconds) > 1800
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: A validator of the bridge of group {{ $labels.group }} has stopped signing
      description: >-
        {{ $labels.location }} lacks the checkpoints of confirmed messages. If more validators stop,
        {{ $labels.namespace }}/{{ $labels.group }} cannot pay.
      runbook: docs/runbook.md#a-bridge-message-is-not-paid

  - alert: IgraBridgeUnderbacked
    expr: |
      max by (namespace, group) (igra_relay_supply_sompi + igra_relay_unpaid_sompi - igra_relay_backing_sompi) / 1e8 > 0
    for: 30m
    labels: {severity: critical}
    annotations:
      summary: Group {{ $labels.group }} cannot cover the supply of its bridge's token
      description: >-
        The tokens and the unpaid messages exceed the funds of {{ $labels.namespace }}/{{ $labels.group }} by
        {{ $value }} KAS, so the last holders could not withdraw.
      runbook: docs/runbook.md#a-bridge-is-not-fully-backed

# Several forwarders may run for one group. One that works is enough.
- name: igra-forwarder
  rules:
  - alert: IgraForwarderDown
    expr: |
      max by (namespace, group) (max_over_time(up{job="igra-forwarder"}[1d]))
        unless max by (namespace, group) (up{job="igra-forwarder"}) == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The forwarder of group {{ $labels.group }} is down
      description: >-
        No forwarder of {{ $labels.namespace }}/{{ $labels.group }} responds. Deposits wait at their addresses, and are
        not credited.
      runbook: docs/runbook.md#deposits-are-not-forwarded

  - alert: IgraForwarderPaused
    expr: min by (namespace, group) (max without (kind) (igra_forwarder_trouble{kind=~"node|members|capacity"})) == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The forwarder of group {{ $labels.group }} is paused
      description: >-
        The forwarder of {{ $labels.namespace }}/{{ $labels.group }} cannot use its Kaspa node, too few members would record
        which account has paid, or the members need more memory. Deposits wait at their addresses, and are not credited.
      runbook: docs/runbook.md#deposits-are-not-forwarded

  # A paused forwarder has its own alert. Pauses for `capacity` count here too, because they can be many short ones.
  - alert: IgraDepositsWaiting
    expr: |
      max by (namespace, group) (
        igra_forwarder_oldest_waiting_seconds > 600
        unless ignoring (kind) igra_forwarder_trouble{kind=~"node|members"} == 1
      )
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: A deposit of group {{ $labels.group }} is not being forwarded
      description: >-
        A deposit for {{ $labels.namespace }}/{{ $labels.group }} has been deep enough for
        {{ humanizeDuration $value }}, but the chain has not accepted its forward.
      runbook: docs/runbook.md#deposits-are-not-forwarded

  # A forwarder forgets the highest account when it restarts.
  - alert: IgraAccountsRunningOut
    expr: |
      max by (namespace, group) (max_over_time(igra_forwarder_highest_account[1d]))
        / min by (namespace, group) (igra_forwarder_accounts) >= 0.9
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The forwarder of group {{ $labels.group }} needs a higher number of accounts
      description: >-
        A deposit for {{ $labels.namespace }}/{{ $labels.group }} has arrived at an account whose number is
        {{ humanizePercentage $value }} of the forwarder's --accounts. Deposits far beyond that number are not noticed.
      runbook: docs/runbook.md#the-forwarder-is-running-out-of-accounts

# The signers watch the reserve themselves, so only the alerts about the refill job depend on that job.
- name: igra-reserve
  rules:
  # A single signer that is halted or cut off misjudges refills, so half of the signers must agree on those.
  - alert: IgraReserveUnexpectedSpend
    expr: |
      time() - max by (namespace, group, kind) (
        igra_reserve_last_spend_timestamp_seconds{kind=~"lock|take|outside_spend"} > 0
      ) < 3600
      or avg by (namespace, group, kind) (
        igra_reserve_last_spend_timestamp_seconds{kind="unneeded_refill"} > bool scalar(clamp_min(vector(time() - 3600), 0))
      ) >= 0.5
    labels: {severity: critical}
    annotations:
      summary: Funds of group {{ $labels.group }} or its reserve were spent unexpectedly
      description: >-
        The chain shows a spend by {{ $labels.namespace }}/{{ $labels.group }} or its reserve that Igra would
        not make: {{ $labels.kind }}. If no key holder made it, a key is stolen.
      runbook: docs/runbook.md#the-reserve-was-spent-unexpectedly

  - alert: IgraReserveRefillWhileFrozen
    expr: |
      avg by (namespace, group) (
        igra_reserve_last_spend_timestamp_seconds{kind="frozen_refill"} > bool scalar(clamp_min(vector(time() - 3600), 0))
      ) >= 0.5
    labels: {severity: critical}
    annotations:
      summary: The stopped group {{ $labels.group }} was refilled
      description: >-
        Funds left the reserve of {{ $labels.namespace }}/{{ $labels.group }} during a freeze, halt or move,
        in which the refill job pauses. If no owner did that, lock the reserve now.
      runbook: docs/runbook.md#the-reserve-was-spent-unexpectedly

  # Anyone can pay to the cold address, so less than 1 KAS or a thousandth of the reserve is ignored.
  - alert: IgraReserveLocked
    expr: max by (namespace, group) (igra_reserve_cold_balance_sompi >= igra_reserve_balance_sompi / 1000) >= 1e8
    labels: {severity: warning}
    annotations:
      summary: Funds of the reserve of group {{ $labels.group }} are locked
      description: >-
        The cold address of {{ $labels.namespace }}/{{ $labels.group }} holds funds. They cannot refill the group until
        the owners take them.
      runbook: docs/runbook.md#the-reserve-is-locked

  - alert: IgraReserveRecoveryNear
    expr: |
      min by (namespace, group) (
        igra_reserve_recovery_timestamp_seconds unless igra_reserve_cold_balance_sompi < igra_reserve_balance_sompi / 1000
      ) - time() < 7 * 86400
    labels: {severity: critical}
    annotations:
      summary: Fewer owners can soon take the reserve of group {{ $labels.group }}
      description: >-
        Locked funds of {{ $labels.namespace }}/{{ $labels.group }} open to recovery within a week, or are open already.
      runbook: docs/runbook.md#the-reserve-is-locked

  - alert: IgraReserveShareInsufficient
    expr: |
      max by (namespace, group) (
        igra_reserve_shortfall_sompi > igra_reserve_available_sompi or igra_reserve_uncovered_payments > 0
      )
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The reserve of group {{ $labels.group }} cannot cover its payments
      description: >-
        Waiting payments of {{ $labels.namespace }}/{{ $labels.group }} need more than the reserve can release now.
      runbook: docs/runbook.md#the-reserve-does-not-refill-the-group

  # This also fires if no job was ever started. Mining rewards can be returned only after an hour.
  - alert: IgraSurplusNotReturned
    expr: max by (namespace, group) (igra_wallet_sompi > ignoring (mark) igra_reserve_mark_sompi{mark="high"})
    for: 2h
    labels: {severity: warning}
    annotations:
      summary: Group {{ $labels.group }} keeps funds that belong in its reserve
      description: >-
        The balance of {{ $labels.namespace }}/{{ $labels.group }} has been above reserve.high for two hours. If a request
        keeps the funds there, `igra status` names it.
      runbook: docs/runbook.md#the-reserve-does-not-refill-the-group

  - alert: IgraRefillJobDown
    expr: |
      max by (namespace, group) (max_over_time(up{job="igra-reserve"}[1d]))
        unless max by (namespace, group) (up{job="igra-reserve"}) == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The refill job of group {{ $labels.group }} is down
      description: >-
        No refill job of {{ $labels.namespace }}/{{ $labels.group }} responds. The group gets no refills, and keeps any
        surplus.
      runbook: docs/runbook.md#the-reserve-does-not-refill-the-group

  # The kind `stopped` is the intended pause during a halt, freeze or move.
  - alert: IgraRefillJobFailing
    expr: min by (namespace, group) (max without (kind) (igra_refill_trouble{kind!="stopped"})) == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The refill job of group {{ $labels.group }} is failing
      description: >-
        The refill job of {{ $labels.namespace }}/{{ $labels.group }} cannot refill the group or return its surplus. Its
        log names the cause.
      runbook: docs/runbook.md#the-reserve-does-not-refill-the-group

  - alert: IgraReserveUnwatched
    expr: min by (namespace, group) (igra_reserve_stale) == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: No signer of group {{ $labels.group }} can read its reserve
      description: >-
        The signers of {{ $labels.namespace }}/{{ $labels.group }} cannot show the reserve's balance.
      runbook: docs/runbook.md#a-kaspa-node-is-down-or-not-synced
