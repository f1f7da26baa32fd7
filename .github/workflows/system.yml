# Runs the third tier of tests each week, and on request. CONTRIBUTING.md describes the tiers.
name: system
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions: {}

jobs:
  system:
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml
    with:
      system: true
