# Runs the gate for every change, and the long suites weekly and for a tag. For a tag, it then makes the packages,
# installs Igra from them, and publishes them. The weekly run also simulates random seeds.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
  - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

env:
  # Outside of the container's own file system, because the cluster's containers need an overlay of their own.
  IGRA_CACHE: /cache
  # Each job builds once, and a runner has little disk space.
  CARGO_INCREMENTAL: "0"

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: docker.io/library/rust:1.100-bookworm
      # The scenarios make a network namespace and control groups.
      options: --privileged --cgroupns=host --volume /mnt/igra:/cache
    steps:
    - uses: actions/checkout@v5
      with: {persist-credentials: false}
    - uses: mamba-org/setup-micromamba@v3
    - run: git config --global --add safe.directory "$PWD"
    - run: .ci/run

  suite:
    if: github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        # The last two share a job, so that the Dockerfile links the RocksDB that its own builder has compiled.
        suite: [groups, companions, long-tests, faults, lifecycle, recovery, moves, machines, platform, semver, macos, packages, "rocksdb,dockerfile"]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: docker.io/library/rust:1.100-bookworm
      options: --privileged --cgroupns=host --volume /mnt/igra:/cache
    steps:
    - uses: actions/checkout@v5
      # The suite semver needs the commits of the releases.
      with: {persist-credentials: false, fetch-depth: 0}
    - uses: mamba-org/setup-micromamba@v3
    - run: git config --global --add safe.directory '*'
    - run: cargo xtask test --ci --only ${{ matrix.suite }}

  random:
    # Its seeds are random, so a release does not depend on it.
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        task: [sim --minutes 60, test --ci --only new-faults]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: docker.io/library/rust:1.100-bookworm
      options: --volume /mnt/igra:/cache
    steps:
    - uses: actions/checkout@v5
      with: {persist-credentials: false}
    - uses: mamba-org/setup-micromamba@v3
    - run: git config --global --add safe.directory "$PWD"
    - run: cargo xtask ${{ matrix.task }}

  release:
    if: github.ref_type == 'tag' && github.event_name == 'push'
    needs: [test, suite]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    permissions:
      contents: write
      packages: write
    container:
      image: docker.io/library/rust:1.100-bookworm
      options: --privileged --cgroupns=host --volume /mnt/igra:/cache
    defaults:
      run: {shell: bash}
    steps:
    - uses: actions/checkout@v5
      with: {persist-credentials: false, fetch-depth: 0}
    # This job can publish, so it runs only GitHub's own actions. Without micromamba, Kubernetes is compiled.
    - uses: actions/setup-node@v5
      with: {node-version: 26, package-manager-cache: false}
    - name: Make the packages, and install Igra from them
      run: |
        git config --global --add safe.directory '*'
        cargo xtask package --simnet --registry "ghcr.io/${GITHUB_REPOSITORY,,}"
        test -f "dist/igra-operator-${GITHUB_REF_NAME#v}.tgz" || { echo "the tag is not the version of Cargo.toml"; exit 1; }
        tar -xzf dist/igra-[0-9]*.tar.gz -C /tmp igra
        /tmp/igra --version | grep --fixed-strings "(${GITHUB_SHA::12})"
        cargo xtask e2e --packages dist
    - name: Publish them
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        apt-get install --yes --no-remove --no-install-recommends gh
        # Helm reads this file too.
        skopeo login ghcr.io --authfile ~/.docker/config.json --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
        cargo xtask package --simnet --registry "ghcr.io/${GITHUB_REPOSITORY,,}" --push
        rm dist/igra
        gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/*
