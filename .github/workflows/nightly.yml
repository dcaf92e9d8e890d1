# Runs the slow tests, the next slice of the seeded searches, and the tests with other versions of third-party
# software. A release calls it with every slice.
name: nightly
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
  workflow_call:
    inputs:
      slice:
        type: string
        required: true
permissions:
  contents: read
env:
  SLICE: ${{ inputs.slice || github.run_number }}
jobs:
  build:
    uses: ./.github/workflows/build.yml
    with:
      slice: ${{ inputs.slice || github.run_number }}

  combinations:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
      # The Patroni test builds the native binary.
      - uses: graalvm/setup-graalvm@v1
        with:
          distribution: mandrel
          java-version: "25"
          github-token: ${{ github.token }}
      - uses: ./.github/actions/toolchains
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/install-packages tests native platforms patroni
      - run: make test SUITE=release
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: combination-reports
          path: target/surefire-reports
          retention-days: 7
