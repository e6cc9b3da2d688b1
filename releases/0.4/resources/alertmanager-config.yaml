# For the Prometheus Operator: emails each approver when a payment waits for their approval. Without the Prometheus
# Operator, use alertmanager.yaml instead.
#
# Replace example.org and the SMTP settings, or replace the email receiver with your chat's. Apply the resource in the
# namespace of the group. Your Alertmanager's alertmanagerConfigSelector and alertmanagerConfigNamespaceSelector must match it.
#
#   kubectl create secret generic smtp -n treasury --from-file=password=smtp-password.txt
#   kubectl apply -n treasury -f alertmanager-config.yaml
#
# - The Prometheus Operator also passes the alert on to your other routes. It has the label `severity: none`, so routes for
#   warning and critical ignore it. If a route matches all of Igra's alerts, add the matcher `severity != none` to it.
# - The first email arrives within about a minute if Prometheus scrapes the signers every 30 seconds, the chart's default.
#   It has no amount or recipient, because `igra approve` shows the details that the approver signs.
# - Each further payment causes one more email, which names the newest 20 payments that wait for its recipient. `igra show held`
#   lists them all. If more than 1 000 payments are held, a further payment may cause no email of its own.
# - Two warnings still go to the operators on call: IgraApproverAwaited once a payment has waited a minute for an approver,
#   and IgraPaymentsHeld once a payment has been held for an hour.
#
# See docs/guides/approve-and-veto-payments.md.
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  name: igra-approvers
spec:
  route:
    matchers:
    - {name: alertname, matchType: "=", value: IgraApprovalRequested}
    receiver: igra-approvers
    groupBy: [namespace, group, approver]
    # The longest delays for the first payment and for each further payment, and the time between reminders.
    groupWait: 5s
    groupInterval: 15s
    repeatInterval: 4h
  receivers:
  - name: igra-approvers
    emailConfigs:
    # The label approver is the person's name in the policy.
    - to: "{{ .GroupLabels.approver }}@example.org"
      from: igra@example.org
      smarthost: smtp.example.org:587
      authUsername: igra
      authPassword: {name: smtp, key: password}
      sendResolved: false
      headers:
      - {key: Subject, value: "{{ .CommonAnnotations.summary }}"}
      html: ""
      text: |
        {{ range .Alerts.Firing }}{{ .Annotations.description }}

        {{ end }}
