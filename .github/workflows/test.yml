# Runs the tests for each push, and before a release. CONTRIBUTING.md describes the tiers.
name: test
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:
    inputs:
      part:
        description: A part of the third tier, which needs x86_64, to run in place of the second tier.
        type: string
permissions: {}

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        runner: ${{ fromJSON(inputs.part && '["ubuntu-24.04"]' || '["ubuntu-24.04", "ubuntu-24.04-arm"]') }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: ${{ inputs.part && 150 || 60 }}
    permissions:
      contents: read
    container:
      # It also selects the version of containerd, which must suit the Kubernetes of .ci/run.
      image: debian:12
      # Tests create namespaces, mount file systems and boot a Debian.
      options: --privileged --init --ulimit nofile=20000:20000
      # Container engines cannot put their overlays on the overlay of this container.
      volumes: [/tmp, /var/lib/containers]
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends git ca-certificates
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          fetch-depth: 0 # tests build the last release
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      - run: git config --global --add safe.directory "$PWD" && .ci/run ${PART:+system "$PART"}
        env:
          PART: ${{ inputs.part }}
