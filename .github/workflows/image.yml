# Builds both images on both architectures and runs the smoke test on them. Only release.yml publishes images.
name: image
on:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  image:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
        runtime: [jvm, native]
    name: ${{ matrix.runtime }} on ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Build the image
        run: make ${{ matrix.runtime == 'native' && 'image-native' || 'image' }} ENGINE=docker TAG=incumbent:test
      - name: Run the smoke test
        run: make test SUITE=smoke ENGINE=docker ARTIFACTS=incumbent:test
