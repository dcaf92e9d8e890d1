# Tests the chart's rendering, validation and packaging without a cluster. kube.yml tests it on a cluster.
name: chart
on:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  render:
    strategy:
      fail-fast: false
      matrix:
        # The oldest supported version and the current one.
        helm: [v3.19.0, v4.0.0]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: azure/setup-helm@v4
        with:
          version: ${{ matrix.helm }}
      - run: make test SUITE=chart
      - run: helm package helm/incumbent --destination target
