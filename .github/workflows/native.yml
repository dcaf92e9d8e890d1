# Builds the native binary with the runner's container engine and tests it, on both architectures.
name: native
on:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  binary:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: ./.github/actions/toolchains
      - run: .ci/install-packages native
      - name: Build the binary
        run: make native
        env:
          QUARKUS_NATIVE_CONTAINER_BUILD: "true"
      - name: Run the process tests
        run: make test SUITE=native BINARY="$(echo target/*-runner)"
      - uses: actions/upload-artifact@v6
        with:
          name: incumbent-${{ matrix.architecture }}
          path: target/*-runner
          retention-days: 7
