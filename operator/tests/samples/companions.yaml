# Fields for the spec of the sample group. Together they use every flag, variable and volume that a companion can have.
api:
  tlsSecretRef: {name: treasury-tls}
backup:
  to: s3://backups/igra
  every: 30m
  keep: 7
  s3:
    roleArn: arn:aws:iam::1:role/backup
    endpoint: https://s3.example:9000
    region: north
    checksum: true
    ca: "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
relayer:
  source: igra
  mailbox: "0x4444444444444444444444444444444444444444"
  fromBlock: 1
  checkpoints: [https://first.example/igra, s3://second/north/igra, gs://third/igra]
  depth: 10
  callsPerSecond: 2
  maxBlocks: 100
  poll: 5s
  dismiss: ["0x1111111111111111111111111111111111111111111111111111111111111111"]
  remoteUrls: [https://delta.example]
  egressPorts: [8545]
forwarder:
  accounts: 1000
  resources:
    requests: {cpu: "0.5"}
reserve:
  keySecretRef: {name: refill}
