network: simnet
signatureScheme: schnorr
threshold: 2
depths:
  coin: 2
  deposit: 4
  settled: 4
  final: 30
dustSompi: 2000000
members:
- name: alpha
  publicKey: 25df776fd8d4397c98e849060fb81cbfbb679bf8f859e78dcf26f9baf469b50a
  transportId: f3284c7f4d6add4a14be7a3c7fcd7db6d993e18db490ea4f6e79aed8eeaca9da
  addresses:
  - 127.0.0.1:45685
- name: beta
  publicKey: 4c0103a0ef5a04079a7c5f97ab66a27c0fb5b0ce78aae70dca091a408ad6f5ae
  transportId: 32ed535aa55e9bc16c54b14f1e04894e0c6d7c56d1778680c3c1d3b17ee9b252
  addresses:
  - 127.0.0.1:47805
- name: gamma
  publicKey: 66298a7003ef42375122f25b5d88279a817513e4082cc246c3a031a5d6bdc39d
  transportId: 17e9cc2ebd8a52953adca2084a7f6a330be2b4057f6ec6b4ec76f3bd64b79381
  addresses:
  - 127.0.0.1:52481
member: alpha
dataDir: data
volumeId: the-first-volume
keys:
  signingKeyFile: signing.key
  transportKeyFile: transport.key
kaspaNode:
  endpoints:
  - grpc://127.0.0.1:26001
gossip:
  listen: 127.0.0.1:45685
api:
  listen: 127.0.0.1:37247
  auth: tokens
  tokensFile: tokens.yaml
  rateLimitPerSecond: 500
  rateLimitBurst: 20
admin:
  listen: 127.0.0.1:33751
policyFile: policy.yaml
timing:
  viewTimeoutMs: 1000
  viewTimeoutCapMs: 30000
  rankDelayMs: 500
  catchUpIntervalMs: 5000
log:
  format: json
  level: info
audit:
  dir: audit
