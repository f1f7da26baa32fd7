# Runs the third tier of tests each week, before a release, and on request. CONTRIBUTING.md describes the tiers.
name: system
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
  workflow_call:
permissions: {}

jobs:
  system:
    strategy:
      fail-fast: false
      matrix:
        part: [product, units, guide, containers, measurements, kernels]
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml
    with:
      part: ${{ matrix.part }}
