# The wallet kaspatest:prfwfmecvqrdve0dkp92g4ymm8wmmvh8smczt8rhmuejme4c4uewur96jx6ck
# Its network, threshold, depths and members' keys can never change.
apiVersion: igra.dev/v1alpha1
kind: SignerGroup
metadata:
  name: treasury
  namespace: treasury
spec:
  network: testnet-10
  signatureScheme: schnorr
  threshold: 3
  members:
  - name: alpha
    publicKey: dda6fcb4697c52b9755b2ed2dacff1b12895ff309be5c5b9d89223f4742a7ed4
    transportId: a67b321589c6083c8eecb738b0f7edf0ab4d2e6cf2ade4b1f5af864b5e3f8444
    local:
      keySecretRef:
        name: treasury-alpha
      kaspaNode:
        endpoints:
        - grpc://kaspad-0.kaspad.treasury-kaspa:16210
  - name: beta
    publicKey: d407af710ed011910c2d288cdd572a73723ab468b7158f49603505dc1f361bf4
    transportId: 09ee852f414be7173d0212d89dd5ec65bdfc50d6d05257a07cb1b15343b9a2a8
    local:
      keySecretRef:
        name: treasury-beta
      kaspaNode:
        endpoints:
        - grpc://kaspad-1.kaspad.treasury-kaspa:16210
  - name: gamma
    publicKey: ac21eb46a97717bb83a308744fb9a10e2f1fc8c5400a3d8b9916fb6c58b65703
    transportId: fc561f1c5491464189e037f2131912cd258fa1ff3db9d3145f3904333a933af1
    local:
      keySecretRef:
        name: treasury-gamma
      kaspaNode:
        endpoints:
        - grpc://kaspad-2.kaspad.treasury-kaspa:16210
  - name: delta
    publicKey: a2ac1405c5dfa4e6af894e760b860cda6330594aed740bfd20499e5ebe616a96
    transportId: 58e3d933b0c75f448a2144badb664a8293343ec0b1525160788085c6700988a4
    local:
      keySecretRef:
        name: treasury-delta
      kaspaNode:
        endpoints:
        - grpc://kaspad-3.kaspad.treasury-kaspa:16210
  policyRef:
    name: treasury
  storage:
    size: 10Gi
    accessMode: ReadWriteOncePod
  networkPolicy:
    apiFrom:
    - namespaceSelector:
        matchLabels:
          igra.dev/client-of: treasury
    metricsFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
  api:
    port: 8080
    tokensSecretRef:
      name: treasury-tokens
    tlsSecretRef:
      name: treasury-tls
  gossip:
    port: 31120
  backup:
    to: s3://BUCKET/igra
    every: 1h
    keep: 48
