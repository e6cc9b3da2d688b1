text: |
  group: 2b33fd20d4396d216afd67a7a9302fcb3404bd4aef36b4b1e6ac0ea7e463a9d9
  settings:
    network: simnet
    address: kaspasim:ppezh4mparweyjkjm8c7me9qa69nns4jrhcu5spwrxfqt7nfj9g36rsh00c0m
    quorum: 2
    depths:
      coin: 2
      deposit: 4
      settled: 4
      final: 30
    dustSompi: 2000000
    transportIds:
      25df776fd8d4397c98e849060fb81cbfbb679bf8f859e78dcf26f9baf469b50a: f3284c7f4d6add4a14be7a3c7fcd7db6d993e18db490ea4f6e79aed8eeaca9da
      4c0103a0ef5a04079a7c5f97ab66a27c0fb5b0ce78aae70dca091a408ad6f5ae: 32ed535aa55e9bc16c54b14f1e04894e0c6d7c56d1778680c3c1d3b17ee9b252
      66298a7003ef42375122f25b5d88279a817513e4082cc246c3a031a5d6bdc39d: 17e9cc2ebd8a52953adca2084a7f6a330be2b4057f6ec6b4ec76f3bd64b79381
    predecessor: null
  owners: bfa3e01638737cee7f8425e742049376d93b6d791620fa05a1b91f206afb6013
  serial: 1799186188
  nodes:
    25df776fd8d4397c98e849060fb81cbfbb679bf8f859e78dcf26f9baf469b50a:
    - grpc://127.0.0.1:26001
  amount:
    minSompi: 100000000
    maxSompi: 300000000000
  volumes:
  - name: day
    window:
      seconds: 86400
    limitSompi: 200000000000
    scope: group
  destinations:
    allow:
    - kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg
  sources:
  - name: desk
    deadlineSeconds: 86400
    api:
      approvers:
      - anna
      approvals: 1
      trustIngress: false
  approvers:
  - name: anna
    scheme: schnorr
    publicKey: d169291c690d7b6764c19abb53656b3da133d727b3f0ff77de3302feae8b5e6f
  fee:
    maxSompiPerGram: 1000
    maxSompi: 100000000
    replaceAfterMs: 600000
owners:
  threshold: 2
  delay: 24h
  keys:
  - name: bo
    scheme: schnorr
    publicKey: 41e938c99db32dbc6462583bbccd20fa55d1c315b4ae55d32b830c3e2ebc7353
  - name: cy
    scheme: schnorr
    publicKey: 21e30e966dcfa4a70e1df497699eddfd5d94250fbb39b09113bebca22af06584
  - name: di
    scheme: schnorr
    publicKey: 89a84625bbcbde3e309e0e5d6881be370768c7becbbcc5839b996ed951a0e57a
signatures:
- owner: bo
  signature: 91f78c2375d422d980a220c9140cfd83ba2d6edeaf540b1cdc598c5ba91dafeafee0a8cea58c985ce939b98aa3329bc755d50e1e4b9b85f938300f845c890e7a
- owner: cy
  signature: 557e0060012cd72bd14bcd228f6fc8a2956b49b5f5eea331467664782da1b115dad6d3310a8f95f86357f27a58bcb79098815735e9bc4f90765e072b62a0ed7a
