apiVersion: igra.dev/v1alpha1
kind: GroupPolicy
metadata:
  annotations: {}
  labels: {}
  name: till
spec:
  amount:
    max: '100'
  approvers:
  - name: owner
    publicKey: c53e2f993f1e9e4ff11a252bfa28910740d026168d27adb578cf4f4dd105d9f3
    scheme: schnorr
  destinations:
    allow:
    - kaspasim:qrlxccuutvx5penx9z0sj300wu0z9vm52dzml5urvz9k4rannht85zdfxzjl7
  sources:
  - api:
      approvals: 1
      approvers:
      - owner
      trustIngress: false
    name: desk
  volumes:
  - limit: '1000'
    name: month
    scope: group
    window:
      seconds: 2592000
