apiVersion: igra.dev/v1alpha1
kind: SignerGroup
metadata:
  annotations: {}
  labels: {}
  name: till
spec:
  api:
    port: 8080
    tokensSecretRef:
      name: till-tokens
  depths:
    coin: 10
    deposit: 20
    final: 200
    settled: 20
  gossip:
    port: 31120
  kaspaNode:
    endpoints:
    - grpc://10.77.1.1:23109
  members:
  - local:
      keySecretRef:
        name: till-alpha
      suspend: false
    name: alpha
    publicKey: 9da56c3a966e7479429e21ee78d89fa7aa275be7476831ef61851aade66144e9
    transportId: 73105bdda3413092bced03dc8f994c06d69e1d73b254d64c563879f4693bab4a
  - local:
      keySecretRef:
        name: till-beta
      suspend: false
    name: beta
    publicKey: e996e10c605663002efb1665698bb564388e702e4365790dca2cf2190bf7b7a4
    transportId: c540934fc08e206d79ae8aec36e64a876bc7c1b69b8172ab424eac2542bf57c1
  - local:
      keySecretRef:
        name: till-gamma
      suspend: false
    name: gamma
    publicKey: d73f2f82f4220cc8cc288b15232e8b1d42a887c29bd88b904fb195c2237c8743
    transportId: e62fe22fa5908d0fbfaf4340e174a0bd07cfdd7907a75c866da9c09655e23f26
  network: simnet
  paused: false
  policyRef:
    name: till
  signatureScheme: schnorr
  storage:
    accessMode: ReadWriteOncePod
    size: 1Gi
  suspend: false
  threshold: 2
