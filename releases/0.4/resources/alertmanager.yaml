# A configuration file for Alertmanager 0.25 or newer. It emails each approver when a payment waits for their approval,
# and sends all other alerts to the operators. With the Prometheus Operator, apply alertmanager-config.yaml instead.
#
# Replace example.org and the SMTP settings, or replace the email receiver with your chat's. If you already have a
# configuration, copy the receiver igra-approvers, and put its route first, so that no other route gets the alert.
#
# - The first email arrives within about a minute if Prometheus scrapes the signers every 30 seconds, the chart's default.
#   It has no amount or recipient, because `igra approve` shows the details that the approver signs.
# - Each further payment causes one more email, which names the newest 20 payments that wait for its recipient. `igra show held`
#   lists them all. If more than 1 000 payments are held, a further payment may cause no email of its own.
# - Two warnings still go to the operators on call: IgraApproverAwaited once a payment has waited a minute for an approver,
#   and IgraPaymentsHeld once a payment has been held for an hour.
#
# See docs/guides/approve-and-veto-payments.md.
global:
  smtp_smarthost: smtp.example.org:587
  smtp_from: igra@example.org
  smtp_auth_username: igra
  smtp_auth_password_file: /etc/alertmanager/smtp-password

route:
  receiver: operators
  group_by: [alertname, namespace, group]
  routes:
  - matchers: [alertname = IgraApprovalRequested]
    receiver: igra-approvers
    group_by: [namespace, group, approver]
    # The longest delays for the first payment and for each further payment, and the time between reminders.
    group_wait: 5s
    group_interval: 15s
    repeat_interval: 4h

receivers:
- name: operators
  email_configs:
  - to: operators@example.org

- name: igra-approvers
  email_configs:
  # The label approver is the person's name in the policy.
  - to: "{{ .GroupLabels.approver }}@example.org"
    send_resolved: false
    headers:
      Subject: "{{ .CommonAnnotations.summary }}"
    html: ""
    text: |
      {{ range .Alerts.Firing }}{{ .Annotations.description }}

      {{ end }}
