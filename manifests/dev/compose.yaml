# Runs a complete group on this machine: a Kaspa node on simnet, the three signers of a 2-of-3 wallet, a client that
# requests payments, Prometheus and Grafana.
#
#   docker compose --file manifests/dev/compose.yaml up --build
#
# The first start compiles a Kaspa node and the signer, which takes a while. Then open
#
#   http://localhost:3000   dashboards
#   http://localhost:9090   Prometheus, with the alerts
#   http://localhost:8080   the API of the first signer
#
# To stop one member, run the same command with `stop beta` instead of `up --build`. The other two members keep paying,
# and an alert fires after a few minutes. Changes to policy.yaml take effect within seconds. `down --volumes` removes
# everything.
#
# For development only: the funds are worthless, and anyone who can reach a signer's port can request payments.
name: igra-dev

x-build: &build
  context: ../..
  # Both images build the same programs, so they share one compilation.
  args: {PROGRAMS: igra-signer igra-devnet}

# Each image is built by one service. Neither is pulled, because the project does not own the domain igra.dev.
x-devnet: &devnet
  image: igra.dev/devnet:dev
  pull_policy: never
  user: "0:0"
  stop_grace_period: 30s

x-signer: &signer
  image: igra.dev/signer:dev
  pull_policy: never
  # Docker creates volumes that belong to root.
  user: "0:0"
  environment:
    IGRA_POLICY_FILE: /etc/igra/policy.yaml
  volumes: ["group:/group", ".:/etc/igra:ro"]
  depends_on:
    keys: {condition: service_completed_successfully}
  stop_grace_period: 30s

services:
  # A Kaspa node on simnet with a miner and a faucet.
  kaspad:
    <<: *devnet
    build: {<<: *build, target: devnet}
    pull_policy: build
    command: [node, "--rpc-listen=0.0.0.0:16510", "--control=0.0.0.0:16511", "--data=/chain"]
    volumes: ["chain:/chain"]

  # Creates the members' keys and configuration files on the first start, then exits.
  keys:
    <<: *devnet
    command: [prepare, "--folder=/group", "--kaspa-node=grpc://kaspad:16510", alpha, beta, gamma]
    volumes: ["group:/group"]

  alpha:
    <<: *signer
    build: {<<: *build, target: signer}
    pull_policy: build
    command: [run, "--config=/group/alpha/config.yaml"]
    ports: ["127.0.0.1:8080:8080"]
  beta:
    <<: *signer
    command: [run, "--config=/group/beta/config.yaml"]
  gamma:
    <<: *signer
    command: [run, "--config=/group/gamma/config.yaml"]

  # Funds the group, then requests a payment every few seconds.
  client:
    <<: *devnet
    command:
    - client
    - --signer=http://alpha:8080
    - --signer=http://beta:8080
    - --signer=http://gamma:8080
    - --faucet=http://kaspad:16511
    - --source=client
    - --recipient=kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg

  prometheus:
    image: docker.io/prom/prometheus:v2.42.0
    command:
    - --config.file=/etc/prometheus/prometheus.yaml
    - --storage.tsdb.path=/prometheus
    - --web.listen-address=0.0.0.0:9090
    volumes:
    - ./prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
    - ../monitoring/rules.yaml:/etc/prometheus/rules.yaml:ro
    - numbers:/prometheus
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    image: docker.io/grafana/grafana:11.2.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Admin
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/group.json
    volumes:
    - ./grafana:/etc/grafana/provisioning:ro
    - ../monitoring/dashboards:/dashboards:ro
    ports: ["127.0.0.1:3000:3000"]

volumes:
  chain: {}
  group: {}
  numbers: {}
