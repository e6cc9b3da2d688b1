# A 2-of-3 group on simnet whose members all run in this cluster. The keys are only examples. `igra init` creates such a
# group with new keys.
apiVersion: igra.dev/v1alpha1
kind: SignerGroup
metadata:
  name: treasury
spec:
  network: simnet
  threshold: 2
  members:
  - name: alpha
    publicKey: dda6fcb4697c52b9755b2ed2dacff1b12895ff309be5c5b9d89223f4742a7ed4
    transportId: a67b321589c6083c8eecb738b0f7edf0ab4d2e6cf2ade4b1f5af864b5e3f8444
    local:
      keySecretRef: {name: treasury-alpha}
  - name: beta
    publicKey: d407af710ed011910c2d288cdd572a73723ab468b7158f49603505dc1f361bf4
    transportId: 09ee852f414be7173d0212d89dd5ec65bdfc50d6d05257a07cb1b15343b9a2a8
    local:
      keySecretRef: {name: treasury-beta}
  - name: gamma
    publicKey: ac21eb46a97717bb83a308744fb9a10e2f1fc8c5400a3d8b9916fb6c58b65703
    transportId: fc561f1c5491464189e037f2131912cd258fa1ff3db9d3145f3904333a933af1
    local:
      keySecretRef: {name: treasury-gamma}
  policyRef: {name: treasury}
  kaspaNode:
    endpoints: ["grpc://kaspad:16510"]
  storage:
    size: 1Gi
  api:
    # A Secret with the API tokens in tokens.yaml. `igra init` creates the Secret, and `igra access` edits it.
    tokensSecretRef: {name: treasury-tokens}
  # These low depths are for tests on simnet. Remove them on other networks.
  depths: {coin: 10, deposit: 20, settled: 20, final: 200}
