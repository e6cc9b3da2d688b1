# Runs the checks for every change. For a tag, it also runs the long ones, makes the packages, installs Igra from them,
# and publishes them.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

env:
  # Outside of the container's own file system, because the cluster's containers need an overlay of their own.
  IGRA_CACHE: /cache

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: docker.io/library/rust:1.95-bookworm
      # The scenarios make a network namespace and control groups.
      options: --privileged --cgroupns=host --volume /mnt/igra:/cache
    steps:
    - uses: actions/checkout@v5
      # The long checks compare the Rust API with that of the last release.
      with: {persist-credentials: false, fetch-depth: 0}
    - uses: mamba-org/setup-micromamba@v2
    - run: git config --global --add safe.directory "$PWD"
    - run: .ci/run
      if: github.ref_type != 'tag'
    - run: cargo xtask test --all
      if: github.ref_type == 'tag'

  release:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write
      packages: write
    container:
      image: docker.io/library/rust:1.95-bookworm
      options: --privileged --cgroupns=host --volume /mnt/igra:/cache
    defaults:
      run: {shell: bash}
    steps:
    - uses: actions/checkout@v5
      with: {persist-credentials: false, fetch-depth: 0}
    # This job can publish, so it runs nobody else's action. Without micromamba, Kubernetes is compiled.
    - name: Make the packages, and install Igra from them
      run: |
        git config --global --add safe.directory '*'
        cargo xtask package --registry "ghcr.io/${GITHUB_REPOSITORY,,}"
        test -f "dist/igra-operator-${GITHUB_REF_NAME#v}.tgz" || { echo "the tag is not the version of Cargo.toml"; exit 1; }
        tar -xzf dist/igra-[0-9]*.tar.gz -C /tmp igra
        /tmp/igra --version | grep --fixed-strings "(${GITHUB_SHA::12})"
        cargo xtask e2e --packages dist
    - name: Publish them
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        apt-get install --yes --no-remove --no-install-recommends gh skopeo
        version="${GITHUB_REF_NAME#v}"
        skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
        for image in operator signer; do
          skopeo copy "oci-archive:dist/$image-image-$version.oci.tar" "docker://ghcr.io/${GITHUB_REPOSITORY,,}/$image:$version"
        done
        gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/*
